using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The result of searching a submission for one lab's sources with <see cref="SubmissionLocator"/>.</summary>
/// <remarks>Usually the search finds the sources in exactly one <i>place</i>, which is a folder on disk or in an archive. Several places
/// are fine if their files are identical, and are ambiguous otherwise. If there is no place, this record also keeps what the search saw
/// instead, so that the error can tell the student what to fix.</remarks>
internal sealed record LocatedSources(string Lab)
{
    private const int ShownMax = 5;

    /// <summary>One set of sources for each place, even if some of the sets are identical.</summary>
    public IReadOnlyList<SubmissionSources> Found { get; init; } = [];

    /// <summary>The folder of each C# file that was not taken as a source of this lab. An empty string stands for the submission's top
    /// folder.</summary>
    public IReadOnlyList<string> FoldersOfOtherFiles { get; init; } = [];

    /// <summary>A message for each item that the search couldn't look into, such as a damaged archive or a symbolic link. The messages are
    /// fragments, to be joined with semicolons.</summary>
    public IReadOnlyList<string> UnreadReasons { get; init; } = [];

    /// <summary>Combines the results of one or more searches for the same lab, in their order.</summary>
    public static LocatedSources Combine(IReadOnlyList<LocatedSources> parts) => new(parts[0].Lab)
    {
        Found = [.. parts.SelectMany(part => part.Found)],
        FoldersOfOtherFiles = [.. parts.SelectMany(part => part.FoldersOfOtherFiles)],
        UnreadReasons = [.. parts.SelectMany(part => part.UnreadReasons)],
    };

    /// <summary>Returns the sets of sources without duplicates. If several places collapse into a single set, that set gets a note that
    /// lists the places.</summary>
    public IReadOnlyList<SubmissionSources> Distinct()
    {
        if (Found.Count < 2) return Found;
        // The hash covers the contents and the normalized paths, such as 'raft/src/Raft.cs'. So copies in different folders are equal.
        SubmissionSources[] distinct = [.. Found.DistinctBy(sources => SourceHash.Of(sources.Files))];
        return distinct is [var only] ? [only with { Note = $"The submission has the same {DescribePlaces()}." }] : distinct;
    }

    /// <summary>Returns the only distinct set of sources.</summary>
    /// <param name="submission">The submission's name or path, for messages.</param>
    /// <exception cref="InputException">There are no sources, or several places have different sources.</exception>
    public SubmissionSources RequireOne(string submission) => Distinct() switch
    {
        [] => throw new InputException(ExplainNotFound(submission)),
        [var only] => only,
        _ => throw new InputException($"{submission} has different {DescribePlaces()}; keep only the one that counts"),
    };

    /// <summary>Builds the error message for a submission without sources: where its other C# files are, and what to do.</summary>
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
        // The names come from the submission. PlainText.Line makes them safe to print.
        string[] all = [.. places.Select(place => PlainText.Line(place))];
        string more = all.Length > ShownMax ? $" and {all.Length - ShownMax} more" : "";
        return string.Join(", ", all.Take(ShownMax)) + more;
    }
}
