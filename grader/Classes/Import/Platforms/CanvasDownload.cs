using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>The name of a file in a Canvas download of all submissions, such as <c>riveraana_LATE_11_2210_lab.zip</c>.</summary>
/// <param name="Name">The whole name.</param>
/// <param name="Author">The student's or group's name, in lowercase without spaces; empty if grading is anonymous.</param>
/// <param name="AuthorId">The student's number in Canvas.</param>
/// <param name="Number">The file's number in Canvas, which grows with each file; 0 for a text or a link.</param>
/// <param name="IsLate">Whether Canvas marks it as late.</param>
/// <param name="FileName">The name that the student gave the file.</param>
internal sealed partial record CanvasDownload(string Name, string Author, string AuthorId, long Number, bool IsLate, string FileName)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Ending = @"_((?<file>[0-9]+)_(?<name>.+)|(?<name>(text|link)\.html))$";

    /// <summary>The name for the submission.</summary>
    public string Submission => Author.Length == 0 ? $"anon_{AuthorId}" : $"{Author}_{AuthorId}";

    /// <summary>The author; an anonymous one has an id that no gradebook contains.</summary>
    public Person Person => new(Author, [new(IdKind.Canvas, AuthorId)]) { IsFamilyFirst = true };

    /// <summary>Parses a name in all possible ways, the most likely first. There are at most two.</summary>
    /// <remarks>
    /// A group's name may end in a number, and a file's may begin with one: <c>team_1_123_456_lab.zip</c> is from user 123, or from user 1.
    /// Canvas removes other numbers between underscores from the author's name.
    /// </remarks>
    public static IReadOnlyList<CanvasDownload> Readings(string name)
    {
        if (Of(name, Form().Match(name)) is not { } first) return [];
        return first.Author.Length > 0 && !first.IsLate && Of(name, AfterNumber().Match(name)) is { } second
            && second.Author == first.Submission
            ? [first, second]
            : [first];
    }

    private static CanvasDownload? Of(string name, Match match)
    {
        if (!match.Success) return null;
        _ = long.TryParse(match.Groups["file"].Value, CultureInfo.InvariantCulture, out long number);
        return new CanvasDownload(
            name, match.Groups["who"].Value, match.Groups["id"].Value, number, match.Groups["late"].Success, match.Groups["name"].Value);
    }

    [GeneratedRegex(
        "^(((?<late>late)_)?anon_(?<id>[^_]+)|(?<who>.*?)_((?<late>late)_)?(?<id>[0-9]+))" + Ending,
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();

    [GeneratedRegex("^(?<who>.+?_[0-9]+)_(?<id>[0-9]+)" + Ending, Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AfterNumber();
}
