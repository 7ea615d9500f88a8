using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The parsed <c>RELEASES.md</c>, in which an instructor names the course, numbers its releases, and tells students what has
/// changed.</summary>
/// <remarks>The title and the source are optional, and count only before the first release:
/// <code>
/// # Distributed Systems
/// Source: https://example.edu/labs.git
/// ## Release 2: Raft is out
/// The notes, up to the next release's heading.
/// </code>
/// </remarks>
/// <param name="Course">The course's name, from the title; null if there is none.</param>
/// <param name="Source">The Git URL at which students find the latest release; null if there is none.</param>
/// <param name="Notes">The text of each release by its number, beginning with the rest of its heading.</param>
internal sealed partial record ReleaseNotes(string? Course, string? Source, IReadOnlyDictionary<int, string> Notes)
{
    /// <summary>The file's path in a repository.</summary>
    public const string FilePath = "labs/RELEASES.md";

    private const string SourceLabel = "Source:";

    /// <summary>The notes of a course without the file.</summary>
    public static ReleaseNotes None { get; } = new(null, null, new Dictionary<int, string>());

    /// <summary>The highest release number. A course that lists no releases is at release 1.</summary>
    public int Latest => Notes.Keys.DefaultIfEmpty(1).Max();

    /// <summary>Parses the file's text. Every level-2 heading outside a fenced code block must begin a release.</summary>
    /// <exception cref="InputException">Such a heading has no release number, or repeats a number.</exception>
    public static ReleaseNotes Parse(string text)
    {
        string? course = null, source = null;
        var notes = new SortedDictionary<int, List<string>>();
        List<string>? releaseLines = null;
        bool isInCodeBlock = false;
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            isInCodeBlock ^= line.StartsWith("```", StringComparison.Ordinal);
            if (!isInCodeBlock && line.StartsWith("##", StringComparison.Ordinal) && !line.StartsWith("###", StringComparison.Ordinal))
            {
                var (number, title) = ParseHeading(line, index + 1);
                if (!notes.TryAdd(number, releaseLines = [title]))
                    throw new InputException($"{FilePath}, line {index + 1}: there is already a release {number}; give this one a new number");
            }
            else if (releaseLines is not null) releaseLines.Add(line);
            else if (line.StartsWith("# ", StringComparison.Ordinal)) course ??= line[1..].Trim();
            else if (line.StartsWith(SourceLabel, StringComparison.OrdinalIgnoreCase))
                source ??= line[SourceLabel.Length..].Trim(" \t<>`".ToCharArray());
        }

        return new ReleaseNotes(
            course is "" ? null : course,
            source is "" ? null : source,
            notes.ToDictionary(note => note.Key, note => string.Join('\n', note.Value).TrimStart('\n').TrimEnd()));
    }

    private static (int Number, string Title) ParseHeading(string line, int lineNumber) =>
        HeadingPattern().Match(line) is { Success: true } match
        ? (int.Parse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture), match.Groups["title"].Value.Trim())
        : throw new InputException(
            $"{FilePath}, line {lineNumber}: '{PlainText.Line(line, most: 80)}' doesn't number a release; write a whole number from 1, as in '## Release 2'");

    // Matches "## 2", "## Release 2" and "## Release 2: title". Nine digits always fit an int. The lookahead keeps the start of a version
    // such as 1.2, or of a date such as 2026-10-15, from being taken for a release number.
    [GeneratedRegex(
        @"^##\s*(release\s+)?(?<number>[1-9][0-9]{0,8})(?![.\-/]?\w)[\s:.,\-–—]*(?<title>.*)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex HeadingPattern();
}
