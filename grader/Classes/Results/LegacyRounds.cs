using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Reconstructs which versions of the students' work an old results folder had seen. Releases before 1.12.0 didn't record that in
/// <see cref="VersionRounds"/>.</summary>
/// <remarks>
/// <para>When the instructor chooses in <c>decisions.csv</c> which version counts, the choice is only among the versions that existed then.
/// It must not silently extend to work that arrives later, so the grader needs to know which versions are new.</para>
/// <para>An old folder offers two clues. The column <c>item</c> of its <c>matching.csv</c> lists the files and folders of the last
/// download, and its stored results have the hashes of the sources that were graded.</para>
/// </remarks>
internal static class LegacyRounds
{
    private const string RecordedSince = "1.12.0";

    /// <summary>Builds the record for a folder that lacks one. It covers only the submissions for which the instructor made a
    /// choice.</summary>
    public static VersionRounds Reconstruct(ResultsFolder results, ClassImport import)
    {
        var path = results.Folder.Combine(MatchingTable.FileName);
        var withChoice = import.Listing.Submissions.Where(submission => HasChoice(submission, import)).ToList();
        if (withChoice.Count == 0 || !File.Exists(path)) return VersionRounds.None;

        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("item") is not null);
        HashSet<string> listedEntries = [.. columns?.Rows.Select(row => columns.UnescapedCell(row, "item")) ?? []];
        return VersionRounds.FromFirstRound(
            from submission in withChoice
            from fingerprint in SeenFingerprints(submission, results.FolderOf(submission), listedEntries)
            select (submission.Name, fingerprint));
    }

    // The instructor may have chosen an attempt or a folder of this submission, chosen another submission of the same student instead, or
    // filled in a row for one of its commits, such as 'ana~3f2a91c'.
    private static bool HasChoice(ClassSubmission submission, ClassImport import) =>
        submission.Choice is not null
        || import.Authorship.Replaced.ContainsKey(submission.Name)
        || import.Settings.Decisions.All.Any(row => row.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal));

    // Lists the fingerprints (the ids that VersionRounds uses) of the submission's versions and commits that the old folder had seen.
    private static IEnumerable<string> SeenFingerprints(ClassSubmission submission, SubmissionFolder folder, HashSet<string> listedEntries)
    {
        var gradedHashes = HashesGradedBeforeRecord(folder);
        var listed = submission.Versions.Where(version => version.Entries.All(entry => listedEntries.Contains(entry.Trim())));

        // If there are several attempts, their file names differ, so matching.csv is enough. Without results, it is the only clue anyway.
        bool hasSeveralAttempts = submission.Versions.DistinctBy(version => version.AttemptsAgo).Count() > 1;
        if (hasSeveralAttempts || gradedHashes.Count == 0)
            return listed.SelectMany(version => version.ListFingerprints());

        // A student's folder or clone keeps its name when its content changes, so only the results show what it contained.
        return listed.SelectMany(version => FingerprintsShownByResults(version, gradedHashes));
    }

    // Results from later releases are left out: a run with --shard may have graded newer work, and such a run doesn't write the record.
    private static HashSet<string> HashesGradedBeforeRecord(SubmissionFolder folder) =>
    [
        .. folder.ReadAllResults()
            .Where(result => ReleaseOrder.OldestFirst.Compare(result.Framework, RecordedSince) < 0)
            .Select(result => result.SubmissionHash)
            .Where(hash => hash != ""),
    ];

    private static IEnumerable<string> FingerprintsShownByResults(SubmittedVersion version, HashSet<string> gradedHashes)
    {
        if (gradedHashes.Contains(version.Hash)) yield return version.Fingerprint;
        if (version.Git?.Value.Commits is not { } commits) yield break;

        // Find the latest commit that was graded. The clone had that commit at the time, so assume that it had all older ones, too.
        var latestFirst = commits.History.AllSnapshots.OrderByDescending(snapshot => snapshot.EarliestCommit.At);
        foreach (var snapshot in latestFirst.SkipWhile(later => !gradedHashes.Contains(commits.Open(later).Hash)))
            yield return snapshot.Fingerprint;
    }
}
