using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Tells which lab a heading is about, because one roster or grade file may serve the whole course.</summary>
/// <param name="Own">The lab that is graded.</param>
/// <param name="All">The labs of the course.</param>
internal sealed record LabNames(string Own, IReadOnlyList<string> All)
{
    /// <summary>The parts that are graded.</summary>
    public GradedParts Parts { get; init; } = GradedParts.Unknown;

    /// <summary>What is graded, for messages: the lab, or some of its parts.</summary>
    public string Title => Parts.IsWhole ? Own : $"{Coverage.NameOf(Parts.Graded)} of {Own}";

    /// <summary>Whether a heading names the lab that is graded.</summary>
    public bool NamesOwn(string heading) => In(heading).Contains(Own);

    /// <summary>Whether a heading names only other labs.</summary>
    public bool NamesOther(string heading) => In(heading) is [_, ..] labs && !labs.Contains(Own);

    /// <summary>Whether a heading names the lab with exactly the graded parts.</summary>
    public bool NamesOwnParts(string heading) => PartsIn(heading) is [_, ..] parts && parts.ToHashSet().SetEquals(Parts.Graded);

    /// <summary>Whether a heading names the lab, but only parts that are not graded.</summary>
    public bool NamesOtherParts(string heading) => PartsIn(heading) is [_, ..] parts && !parts.Intersect(Parts.Graded).Any();

    /// <summary>Returns the words of a heading without the name of the lab that is graded. Other spellings of that name stay.</summary>
    public string[] WordsBesideOwn(string heading) => Names.Words(Marked(heading).Replace(Marked(Own), "-", StringComparison.Ordinal));

    private static string Marked(string text) => $"-{Names.Slug(text)}-";

    // A name may have other spaces and hyphens, as in 'KeyValue'.
    private static bool Has(string text, string lab) => Names.PartsOf(text).Any(part => Names.Letters(text[part]) == Names.Letters(lab));

    private string[] PartsIn(string heading) => !Parts.IsWhole && NamesOwn(heading) ? Parts.ClearlyNamedIn(heading, Own) : [];

    // One lab's name may be a part of another's.
    private string[] In(string heading)
    {
        string[] found = [.. All.Union([Own]).Where(lab => Has(heading, lab))];
        return Array.FindAll(found, lab => !found.Any(longer => longer != lab && Has(longer, lab)));
    }
}
