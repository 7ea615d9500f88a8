using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Reconstructs which versions of the students' work a results folder had seen, if a release before 1.12.0 wrote it.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i>: its uploads (<i>attempts</i>), the folders within an upload, or Git commits. The
/// instructor can choose in <c>decisions.csv</c> which version counts. That choice must not silently discard work that arrives later. So
/// <see cref="VersionRounds"/> records the <i>fingerprint</i> (an id) of each version that a run has seen, and any other version is
/// new.</para>
/// <para>An old folder offers two clues. The column <c>item</c> of its <c>matching.csv</c> lists the <i>entries</i> of the last download,
/// the files and folders at its top. And its stored results have the hashes of the sources that were graded.</para>
/// </remarks>
internal static class LegacyRounds
{
    private const string RecordedSince = "1.12.0";

    /// <summary>Builds the record for a folder that lacks one, covering only the submissions for which the instructor made a
    /// choice.</summary>
    /// <returns><see cref="VersionRounds.None"/> if there is no choice or no <c>matching.csv</c>. Choices then cover all current
    /// versions.</returns>
    public static VersionRounds Reconstruct(ResultsFolder results, ClassImport import)
    {
        var withChoice = import.Listing.Submissions.Where(submission => HasChoice(submission, import)).ToList();
        if (withChoice.Count == 0 || results.Layout.FindUnedited(MatchingTable.FileName) is not { } path) return VersionRounds.None;

        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("item") is not null);
        HashSet<string> listedEntries = [.. columns?.Rows.Select(row => columns.UnescapedCell(row, "item")) ?? []];
        return VersionRounds.FromFirstRound(
            from submission in withChoice
            from fingerprint in SeenFingerprints(submission, results.FolderOf(submission), listedEntries)
            select (submission.Name, fingerprint));
    }

    // The three conditions stand for these choices:
    // - An attempt or a folder of this submission.
    // - Another submission of the same student, which replaces this one.
    // - One of this submission's commits, whose row in decisions.csv has a name such as 'ana~3f2a91c'.
    private static bool HasChoice(ClassSubmission submission, ClassImport import) =>
        submission.Choice is not null
        || import.Authorship.Replaced.ContainsKey(submission.Name)
        || import.Settings.Decisions.All.Any(row => row.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal));

    // Lists the fingerprints of the submission's versions and commits that the old folder had seen.
    private static IEnumerable<string> SeenFingerprints(ClassSubmission submission, SubmissionFolder folder, HashSet<string> listedEntries)
    {
        var gradedHashes = HashesGradedBeforeRecord(folder);
        var listed = submission.Versions.Where(version => version.Entries.All(entry => listedEntries.Contains(entry.Trim())));

        // Several attempts have different file names, so matching.csv shows which of them were seen. Without results, it is the only clue.
        // ListFingerprints gives a version's own fingerprint and, for a Git clone, that of each commit.
        bool hasSeveralAttempts = submission.Versions.DistinctBy(version => version.AttemptsAgo).Count() > 1;
        if (hasSeveralAttempts || gradedHashes.Count == 0)
            return listed.SelectMany(version => version.ListFingerprints());

        // A student's folder or clone keeps its name when its content changes, so only the results show what it contained.
        return listed.SelectMany(version => FingerprintsShownByResults(version, gradedHashes));
    }

    // Only results from releases before RecordedSince count (Framework is the release). A later release may have graded newer work without
    // writing the record, in a run with --shard, which grades only part of the class.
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

        // Find the latest commit that was graded. The clone had that commit at the time, so assume that it had all older ones, too. A
        // snapshot is one state of the lab's files, which several commits may share. Open reads its files from Git, to hash them.
        var latestFirst = commits.History.AllSnapshots.OrderByDescending(snapshot => snapshot.EarliestCommit.At);
        foreach (var snapshot in latestFirst.SkipWhile(later => !gradedHashes.Contains(commits.Open(later).Hash)))
            yield return snapshot.Fingerprint;
    }
}
