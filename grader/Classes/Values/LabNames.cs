using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Finds the labs, and the parts of a lab, that a column's heading mentions, so that the grader uses only the columns for the work
/// that it is grading.</summary>
/// <remarks>One roster may serve the whole course, with columns such as 'Extension (raft B)' and 'Extension (kv-server)'. A letter stands
/// for a part only if it follows a lab's name or the word 'part', because elsewhere it may mean something else, as the 'd' (days) in
/// 'Extension (d)' does. If the whole lab is being graded, no heading is taken to name a part.</remarks>
/// <param name="GradedLab">The name of the lab that is being graded.</param>
/// <param name="All">The names of all labs of the course.</param>
internal sealed partial record LabNames(string GradedLab, IReadOnlyList<string> All)
{
    /// <summary>The parts that are graded.</summary>
    public GradedParts Parts { get; init; } = GradedParts.Unknown;

    /// <summary>What is graded, for messages: 'raft' for the whole lab, or else a phrase such as 'part C of raft'.</summary>
    public string Title => Parts.IsWhole ? GradedLab : $"{GradedScope.NameOf(Parts.Graded)} of {GradedLab}";

    /// <summary>Whether a heading names the lab that is graded.</summary>
    public bool MentionsGradedLab(string heading) => LabsIn(heading).Contains(GradedLab);

    /// <summary>Whether a heading names the graded lab with exactly the graded parts. Always false if the whole lab is graded.</summary>
    public bool MentionsGradedParts(string heading) => PartsIn(heading) is [_, ..] parts && parts.ToHashSet().SetEquals(Parts.Graded);

    /// <summary>Whether a heading names only other labs, or only parts of this lab that are not graded.</summary>
    public bool MentionsOnlyOtherWork(string heading) => MentionsGradedLab(heading)
        ? PartsIn(heading) is [_, ..] parts && !parts.Intersect(Parts.Graded).Any()
        : LabsIn(heading).Length > 0;

    /// <summary>Removes the name of the graded lab from a heading, and also its parts if they are exactly the graded ones.</summary>
    /// <remarks>'Extension (raft B)' loses 'raft B' if just part B is graded, and otherwise only 'raft'.</remarks>
    public string WithoutGradedLab(string heading) => MentionsGradedParts(heading)
        ? WithoutLabs(heading)
        : ReplaceLab(heading, GradedLab, replacement: " ");

    /// <summary>Removes the names of all labs from a heading, together with the letters of their parts.</summary>
    public string WithoutLabs(string heading) => PartMention().Replace(ReplaceLabsWithWordPart(heading), " ");

    // Finds the runs of whole words that spell a lab's name, ignoring case, spaces and hyphens, so that 'KeyValue' matches 'key-value'.
    private static Range[] OccurrencesOf(string lab, string text) =>
        [.. NameText.WordRanges(text).Where(place => NameText.LettersAndDigits(text[place]) == NameText.LettersAndDigits(lab))];

    // Replaces only the first occurrence of the lab's name.
    private static string ReplaceLab(string text, string lab, string replacement) =>
        OccurrencesOf(lab, text) is [var place, ..] ? text[..place.Start] + replacement + text[place.End..] : text;

    // Turns 'Extension (raft B)' into 'Extension (part B)', so that one regex finds the letters after a lab's name and after 'part'.
    private string ReplaceLabsWithWordPart(string heading) =>
        LabsIn(heading).Aggregate(heading, (text, lab) => ReplaceLab(text, lab, replacement: "part"));

    // The letters of the graded lab's parts that a heading names, in uppercase.
    private string[] PartsIn(string heading)
    {
        if (Parts.IsWhole || !MentionsGradedLab(heading)) return [];
        var letters = PartMention().Matches(ReplaceLabsWithWordPart(heading)).SelectMany(mention => mention.Groups["letter"].Captures);
        return [.. letters.Select(letter => letter.Value.ToUpperInvariant()).Where(Parts.All.Contains)];
    }

    // The labs that a heading names. If one lab's name is contained in another's and both match, only the longer name counts.
    private string[] LabsIn(string heading)
    {
        string[] found = [.. All.Union([GradedLab]).Where(lab => OccurrencesOf(lab, heading).Length > 0)];
        return Array.FindAll(found, lab => !found.Any(longer => longer != lab && OccurrencesOf(lab, longer).Length > 0));
    }

    // The word 'part' in several languages, and any letters that follow it, as in 'part B' or 'parts A and B'.
    [GeneratedRegex(
        @"(?<!\p{L})(parts?|pt|teil|partie|parte|deel)([ _-]+(?<letter>[a-z])( *([+&,/]| and ) *(?<letter>[a-z]))*)?(?!\p{L})",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PartMention();
}
