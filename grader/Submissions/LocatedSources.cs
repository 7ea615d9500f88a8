using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>What <see cref="SubmissionLocator"/> has found: a lab's sources, and the facts that explain why there may be none.</summary>
internal sealed record LocatedSources(string Lab)
{
    private const int ShownMax = 5;

    /// <summary>The sources of each place, including exact copies.</summary>
    public IReadOnlyList<SubmissionSources> Found { get; init; } = [];

    /// <summary>The folder of each C# file that is not the lab's; empty for the top folder.</summary>
    public IReadOnlyList<string> FoldersOfOtherFiles { get; init; } = [];

    /// <summary>A clause on each thing that the search couldn't look into, such as a damaged archive.</summary>
    public IReadOnlyList<string> UnreadReasons { get; init; } = [];

    /// <summary>Combines the results of one or more searches for the same lab, in their order.</summary>
    public static LocatedSources Combine(IReadOnlyList<LocatedSources> parts) => new(parts[0].Lab)
    {
        Found = [.. parts.SelectMany(part => part.Found)],
        FoldersOfOtherFiles = [.. parts.SelectMany(part => part.FoldersOfOtherFiles)],
        UnreadReasons = [.. parts.SelectMany(part => part.UnreadReasons)],
    };

    /// <summary>Returns the sources without exact copies. If one set is left, it has a note about its copies.</summary>
    public IReadOnlyList<SubmissionSources> Distinct()
    {
        if (Found.Count < 2) return Found;
        SubmissionSources[] distinct = [.. Found.DistinctBy(sources => SourceHash.Of(sources.Files))];
        return distinct is [var only] ? [only with { Note = $"The submission has the same {DescribePlaces()}." }] : distinct;
    }

    /// <summary>Returns the only set of sources.</summary>
    /// <exception cref="InputException">There is none, or there are different ones.</exception>
    public SubmissionSources RequireOne(string submission) => Distinct() switch
    {
        [] => throw new InputException(ExplainNotFound(submission)),
        [var only] => only,
        _ => throw new InputException($"{submission} has different {DescribePlaces()}; keep only the one that counts"),
    };

    public string ExplainNotFound(string submission)
    {
        string[] folders = [.. FoldersOfOtherFiles.Distinct().Select(folder => folder.Length == 0 ? "its top folder" : folder)];
        string otherFiles = folders.Length == 0 ? "" : $", only other files in {ShortList(folders)}";
        string advice = UnreadReasons.Count > 0
            ? string.Join("; ", UnreadReasons.Distinct().Take(ShownMax))
            : $"submit the repository, the folder {Lab}/src or a zip archive of it (grader/SUBMISSIONS.md lists all forms)";
        return $"{submission} has no C# files for the lab {Lab}{otherFiles}; {advice}";
    }

    private string DescribePlaces() => $"sources of {Lab} in {Found.Count} places: {ShortList(Found.Select(sources => sources.Place))}";

    private static string ShortList(IEnumerable<string> places)
    {
        string[] all = [.. places.Select(place => PlainText.Line(place))];
        string more = all.Length > ShownMax ? $" and {all.Length - ShownMax} more" : "";
        return string.Join(", ", all.Take(ShownMax)) + more;
    }
}
