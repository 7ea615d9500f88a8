using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Reconstructs which versions a results folder had seen before release 1.12.0, which began to keep a record.</summary>
/// <remarks>An answer covers only the versions that were seen, so it must not pass to work that has arrived since. Such a folder has two
/// clues: <c>matching.csv</c> lists the entries of its last download, and its results have the hashes of what it graded.</remarks>
internal static class FormerlySeen
{
    private const string RecordedSince = "1.12.0";

    /// <summary>Makes the record for a folder that lacks one. It covers only the submissions that an answer is about.</summary>
    public static SeenWork In(ResultsFolder results, ClassImport import)
    {
        var path = results.Folder.Combine(MatchingTable.FileName);
        var answered = import.Listing.Submissions.Where(submission => IsAnswered(submission, import)).ToList();
        if (answered.Count == 0 || !File.Exists(path)) return SeenWork.None;

        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("item") is not null);
        HashSet<string> listedEntries = [.. columns?.Rows.Select(row => columns.Text(row, "item")) ?? []];
        return SeenWork.Of(
            from submission in answered
            from fingerprint in SeenFingerprints(submission, results.Of(submission), listedEntries)
            select (submission.Name, fingerprint));
    }

    // An answer chooses an attempt or a folder, or one of a student's submissions, or it is in a commit's row such as 'ana~3f2a91c'.
    private static bool IsAnswered(ClassSubmission submission, ClassImport import) =>
        submission.Choice is not null
        || import.Authorship.Replaced.ContainsKey(submission.Name)
        || import.Settings.Decisions.All.Any(row => row.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal));

    private static IEnumerable<string> SeenFingerprints(ClassSubmission submission, SubmissionFolder folder, HashSet<string> listedEntries)
    {
        var gradedHashes = HashesGradedBeforeRecord(folder);
        var listed = submission.Versions.Where(version => version.Entries.All(entry => listedEntries.Contains(entry.Trim())));

        // An attempt's name tells it from the others, so the list is enough. And without results, the list is the only clue.
        bool hasSeveralAttempts = submission.Versions.DistinctBy(version => version.AttemptsAgo).Count() > 1;
        if (hasSeveralAttempts || gradedHashes.Count == 0)
            return listed.SelectMany(version => version.ListFingerprints());

        // A student's own folder or clone changes under the same name, so only the results show what it had.
        return listed.SelectMany(version => FingerprintsShownByResults(version, gradedHashes));
    }

    // Later releases are left out: a run with --shard may have graded newer work, and such a run doesn't write the record.
    private static HashSet<string> HashesGradedBeforeRecord(SubmissionFolder folder) =>
    [
        .. folder.FindAll()
            .Where(result => ReleaseOrder.OldestFirst.Compare(result.Framework, RecordedSince) < 0)
            .Select(result => result.SubmissionHash)
            .Where(hash => hash != ""),
    ];

    private static IEnumerable<string> FingerprintsShownByResults(SubmittedVersion version, HashSet<string> gradedHashes)
    {
        if (gradedHashes.Contains(version.Hash)) yield return version.Fingerprint;
        if (version.Git?.Value.Commits is not { } commits) yield break;

        // The clone then had the latest commit that was graded, and so it is taken to have had all older ones.
        var latestFirst = commits.History.AllSnapshots.OrderByDescending(snapshot => snapshot.First.At);
        foreach (var snapshot in latestFirst.SkipWhile(later => !gradedHashes.Contains(commits.Open(later).Hash)))
            yield return snapshot.Fingerprint;
    }
}
