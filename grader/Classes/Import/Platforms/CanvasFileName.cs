using System.Globalization;
using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>The parsed name of one file in a download from the learning platform Canvas. Only this name says whose file it is.</summary>
/// <remarks>Canvas writes <c>AUTHOR_[LATE_]ID_NUMBER_FILE</c>, as in <c>riveraana_LATE_11_2210_lab.zip</c>. If grading is anonymous, it
/// writes <c>[LATE_]anon_ID_NUMBER_FILE</c>. If the student has entered a text or a link instead of uploading a file, <c>text.html</c> or
/// <c>link.html</c> takes the place of <c>NUMBER_FILE</c>.</remarks>
/// <param name="Name">The whole name, as Canvas wrote it.</param>
/// <param name="Author">The student's or group's name, in lowercase without spaces; empty if grading is anonymous.</param>
/// <param name="AuthorId">The student's id in Canvas, or an anonymous id, which may contain letters.</param>
/// <param name="Number">The file's id in Canvas, which is higher for later uploads; 0 for a text or a link.</param>
/// <param name="IsLate">Whether Canvas marks the file as late.</param>
/// <param name="FileName">The name that the student gave the file.</param>
internal sealed partial record CanvasFileName(string Name, string Author, string AuthorId, long Number, bool IsLate, string FileName)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    // The end of both patterns below: '_2210_lab.zip', '_text.html' or '_link.html'. The group "file" is the file's id.
    private const string Ending = @"_((?<file>[0-9]+)_(?<name>.+)|(?<name>(text|link)\.html))$";

    /// <summary>The name of the submission that the file belongs to, such as <c>riveraana_11</c>. All files of one author share
    /// it.</summary>
    public string Submission => Author.Length == 0 ? $"anon_{AuthorId}" : $"{Author}_{AuthorId}";

    /// <summary>The author, to look up in the roster. An anonymous author has an id that no gradebook contains.</summary>
    public Person Person => new(Author, [new(IdKind.Canvas, AuthorId)]) { IsFamilyFirst = true };

    /// <summary>Returns the possible parses of a name, the most likely first; none if it doesn't have Canvas's form.</summary>
    /// <remarks>A group's name may end in a number, and a file's name may begin with a number. So <c>team_1_123_456_lab.zip</c> is either
    /// <c>456_lab.zip</c> from 'team' with the id 1, or <c>lab.zip</c> from 'team_1' with the id 123. There are never more than two
    /// parses, because Canvas removes other numbers between underscores from the author's name.</remarks>
    public static IReadOnlyList<CanvasFileName> PossibleParses(string name)
    {
        if (FromMatch(name, Form().Match(name)) is not { } first) return [];
        // The second parse must differ only by moving the first parse's id into the author's name. An anonymous name or a late mark already
        // shows where the id is.
        return first.Author.Length > 0 && !first.IsLate
            && FromMatch(name, AuthorEndingInNumber().Match(name)) is { } second
            && second.Author == first.Submission
            ? [first, second]
            : [first];
    }

    private static CanvasFileName? FromMatch(string name, Match match)
    {
        if (!match.Success) return null;
        // A text or a link has no file id, which leaves the number at 0.
        _ = long.TryParse(match.Groups["file"].Value, CultureInfo.InvariantCulture, out long number);
        return new CanvasFileName(
            name, match.Groups["who"].Value, match.Groups["id"].Value, number, match.Groups["late"].Success, match.Groups["name"].Value);
    }

    // The first parse: an anonymous name, or else the shortest author's name that an id and a valid ending can follow.
    [GeneratedRegex(
        "^(((?<late>late)_)?anon_(?<id>[^_]+)|(?<who>.*?)_((?<late>late)_)?(?<id>[0-9]+))" + Ending,
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();

    // The second parse, in which the author's name ends in a number, as 'team_1' does.
    [GeneratedRegex("^(?<who>.+?_[0-9]+)_(?<id>[0-9]+)" + Ending, Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AuthorEndingInNumber();
}
