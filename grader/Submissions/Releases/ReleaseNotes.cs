using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The file in which an instructor names the course, numbers its releases, and tells students what has changed.</summary>
/// <param name="Course">The course's name; null if it has none.</param>
/// <param name="Source">The Git URL at which students find the latest release; null if there is none.</param>
/// <param name="Notes">The text of each release, by its number.</param>
internal sealed partial record ReleaseNotes(string? Course, string? Source, IReadOnlyDictionary<int, string> Notes)
{
    /// <summary>The file's path in a repository.</summary>
    public const string FilePath = "labs/RELEASES.md";

    private const string SourceLabel = "Source:";

    /// <summary>The notes of a course without the file.</summary>
    public static ReleaseNotes None { get; } = new(null, null, new Dictionary<int, string>());

    public int Latest => Notes.Keys.DefaultIfEmpty(1).Max();

    /// <summary>Reads the file's content.</summary>
    /// <exception cref="InputException">A heading has no number, or repeats one.</exception>
    public static ReleaseNotes Parse(string text)
    {
        string? course = null, source = null;
        var notes = new SortedDictionary<int, List<string>>();
        List<string>? current = null;
        bool isInCode = false;
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            isInCode ^= line.StartsWith("```", StringComparison.Ordinal);
            if (!isInCode && line.StartsWith("##", StringComparison.Ordinal) && !line.StartsWith("###", StringComparison.Ordinal))
            {
                var (number, title) = Heading(line, index + 1);
                if (!notes.TryAdd(number, current = [title]))
                    throw new InputException($"{FilePath}, line {index + 1}: there is already a release {number}; give this one a new number");
            }
            else if (current is not null) current.Add(line);
            else if (line.StartsWith("# ", StringComparison.Ordinal)) course ??= line[1..].Trim();
            else if (line.StartsWith(SourceLabel, StringComparison.OrdinalIgnoreCase))
                source ??= line[SourceLabel.Length..].Trim(" \t<>`".ToCharArray());
        }

        return new ReleaseNotes(
            course is "" ? null : course,
            source is "" ? null : source,
            notes.ToDictionary(note => note.Key, note => string.Join('\n', note.Value).TrimStart('\n').TrimEnd()));
    }

    private static (int Number, string Title) Heading(string line, int lineNumber) =>
        HeadingPattern().Match(line) is { Success: true } match
        ? (int.Parse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture), match.Groups["title"].Value.Trim())
        : throw new InputException(
            $"{FilePath}, line {lineNumber}: '{PlainText.Line(line, most: 80)}' doesn't number a release; write a whole number from 1, as in '## Release 2'");

    // A version such as 1.2 and a date such as 2026-10-15 are not numbers of releases.
    [GeneratedRegex(
        @"^##\s*(release\s+)?(?<number>[1-9][0-9]{0,8})(?![.\-/]?\w)[\s:.,\-–—]*(?<title>.*)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex HeadingPattern();
}
