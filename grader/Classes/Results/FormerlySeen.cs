using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds out what a results folder had seen before release 1.12.0, which began to keep a record.</summary>
/// <remarks>Such a folder lists the attempts of its last download, and has the results of the folders and commits that it graded.</remarks>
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
        HashSet<string> listed = [.. columns?.Rows.Select(row => columns.Text(row, "item")) ?? []];
        return SeenWork.Of(
            from submission in answered
            from sources in SourcesOf(submission, results.Of(submission), listed)
            select (submission.Name, sources));
    }

    private static bool IsAnswered(ClassSubmission submission, ClassImport import) =>
        submission.Choice is not null || import.Authorship.Replaced.ContainsKey(submission.Name)
        || import.Settings.Decisions.All.Any(one => one.Submission.StartsWith($"{submission.Name}~", StringComparison.Ordinal));

    private static IEnumerable<string> SourcesOf(ClassSubmission submission, SubmissionFolder folder, HashSet<string> listed)
    {
        // A share of this release may have graded newer work, without writing the record.
        var graded = folder.FindAll().Where(result => ReleaseOrder.OldestFirst.Compare(result.Framework, RecordedSince) < 0)
            .Select(result => result.SubmissionHash).Except([""]).ToHashSet();
        bool hasAttempts = submission.Versions.DistinctBy(version => version.AttemptsAgo).Count() > 1;
        foreach (var version in submission.Versions.Where(one => one.Entries.All(entry => listed.Contains(entry.Trim()))))
        {
            // An attempt's name tells it from the others, but a student's own folder or clone changes under the same name.
            if (hasAttempts || graded.Count == 0)
            {
                foreach (string sources in version.ListSources()) yield return sources;
                continue;
            }

            if (graded.Contains(version.Hash)) yield return version.ListSources().First();
            if (version.Git?.Value.Commits is not { } commits) continue;

            var latestFirst = commits.History.Snapshots.OrderByDescending(snapshot => snapshot.First.At);
            foreach (var snapshot in latestFirst.SkipWhile(later => !graded.Contains(commits.Open(later).Hash)))
                yield return snapshot.First.Sources;
        }
    }
}
