using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Tells which lab, and which of its parts, a heading names, because one roster may serve the whole course.</summary>
/// <remarks>A letter stands for a part only if it follows the lab's name or the word 'part', as in 'Extension (raft B)'. Elsewhere it may
/// mean something else, as in 'Extension (d)'.</remarks>
/// <param name="Own">The lab that is graded.</param>
/// <param name="All">The labs of the course.</param>
internal sealed partial record LabNames(string Own, IReadOnlyList<string> All)
{
    /// <summary>The parts that are graded.</summary>
    public GradedParts Parts { get; init; } = GradedParts.Unknown;

    /// <summary>What is graded, for messages: the lab, or some of its parts.</summary>
    public string Title => Parts.IsWhole ? Own : $"{Coverage.NameOf(Parts.Graded)} of {Own}";

    /// <summary>Whether a heading names the lab that is graded.</summary>
    public bool NamesOwn(string heading) => In(heading).Contains(Own);

    /// <summary>Whether a heading names the lab with exactly the graded parts.</summary>
    public bool NamesOwnParts(string heading) => PartsIn(heading) is [_, ..] parts && parts.ToHashSet().SetEquals(Parts.Graded);

    /// <summary>Whether a heading names only other labs, or only parts of this lab that are not graded.</summary>
    public bool NamesOtherWork(string heading) => NamesOwn(heading)
        ? PartsIn(heading) is [_, ..] parts && !parts.Intersect(Parts.Graded).Any()
        : In(heading).Length > 0;

    /// <summary>Removes the name of the graded lab from a heading, and also its parts if they are exactly the graded ones.</summary>
    public string WithoutOwn(string heading) => NamesOwnParts(heading) ? WithoutLabs(heading) : Replace(heading, Own, " ");

    /// <summary>Removes the names of all labs from a heading, together with the letters of their parts.</summary>
    public string WithoutLabs(string heading) => Mention().Replace(WithLabsAsWordPart(heading), " ");

    // A name may have other spaces and hyphens, as in 'KeyValue'.
    private static Range[] PlacesOf(string lab, string text) =>
        [.. Names.PartsOf(text).Where(place => Names.Letters(text[place]) == Names.Letters(lab))];

    private static string Replace(string text, string lab, string replacement) =>
        PlacesOf(lab, text) is [var place, ..] ? text[..place.Start] + replacement + text[place.End..] : text;

    private string WithLabsAsWordPart(string heading) => In(heading).Aggregate(heading, (text, lab) => Replace(text, lab, "part"));

    private string[] PartsIn(string heading)
    {
        if (Parts.IsWhole || !NamesOwn(heading)) return [];
        var letters = Mention().Matches(WithLabsAsWordPart(heading)).SelectMany(mention => mention.Groups["letter"].Captures);
        return [.. letters.Select(letter => letter.Value.ToUpperInvariant()).Where(Parts.All.Contains)];
    }

    // One lab's name may be a part of another's.
    private string[] In(string heading)
    {
        string[] found = [.. All.Union([Own]).Where(lab => PlacesOf(lab, heading).Length > 0)];
        return Array.FindAll(found, lab => !found.Any(longer => longer != lab && PlacesOf(lab, longer).Length > 0));
    }

    // The word 'part' in some language, and the letters that follow it, as in 'part B' or 'parts A and B'.
    [GeneratedRegex(
        @"(?<!\p{L})(parts?|pt|teil|partie|parte|deel)([ _-]+(?<letter>[a-z])( *([+&,/]| and ) *(?<letter>[a-z]))*)?(?!\p{L})",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Mention();
}
