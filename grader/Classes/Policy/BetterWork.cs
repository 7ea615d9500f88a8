using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>An already graded version of a student's work (an upload, a folder or a commit) that would beat the student's score.</summary>
/// <remarks>This is a safety net for the rules that choose which version counts. For example, Bob's late upload counts with 24 points
/// because it is the latest, but an earlier run gave 28 to the upload that it replaced. The score stays 24, and its explanation names the
/// better version. The search starts from the stored results rather than from the versions that may count, so no rule or decision can hide
/// such work.</remarks>
/// <param name="Points">The version's points after the late penalty. If its time is unclear, the most favorable time is assumed.</param>
/// <param name="Text">A clause for the explanation, which names the version and says what it would get.</param>
/// <param name="IsLeftOutOnPurpose">Whether the instructor excluded the version: chose another version, wrote 'ignore' beside this one in
/// <c>decisions.csv</c>, or passed <c>--attempts latest</c>.</param>
internal sealed record BetterWork(decimal Points, string Text, bool IsLeftOutOnPurpose)
{
    /// <summary>Lists the versions that would get more than the given points, the best first. It runs no trials.</summary>
    /// <param name="pointsToBeat">The student's points after the late penalty, or the score that the instructor has set.</param>
    /// <param name="allRecorded">All of the student's work that earlier runs have recorded. Each version's <c>PastRecord</c> has its latest
    /// result, and says whether the download (the platform's current export of the class) still contains it.</param>
    /// <param name="versions">This run's versions, whose times are more exact than the recorded ones; null without a submission.</param>
    public static List<BetterWork> Find(
        decimal pointsToBeat, IEnumerable<WorkVersion> allRecorded, VersionList? versions, CourseRules rules)
    {
        List<BetterWork> found = [];
        foreach (var recorded in allRecorded)
        {
            if (recorded.PastRecord is not { LatestResult: { } result, IsIgnored: var isIgnored }) continue;

            // Rescore applies the scenarios' current points. A penalty only lowers a score, so most versions can be skipped here.
            int storedScore = rules.Rubric.Rescore(result).Score;
            if (storedScore <= pointsToBeat) continue;

            // The penalty depends on the time, so prefer this run's versions with the same sources. If there are none, use the record.
            foreach (var current in CurrentVersionsOf(recorded, result, versions).DefaultIfEmpty(recorded))
            {
                // Recall grades nothing. It returns the result that this run has already obtained for the version, if any.
                int score = current.Recall() is { HasResult: true } grade ? grade.Score : storedScore;

                // Apply the late penalty. lateDays are free days from the term's allowance, which pointsToBeat doesn't use either.
                decimal afterPenalty = current.Lateness.ScoreUpperBound(score, lateDays: 0);
                if (afterPenalty <= pointsToBeat) continue;

                bool isOnPurpose = isIgnored || WasPassedOverKnowingly(current, versions, rules.AttemptsOption);
                found.Add(new BetterWork(afterPenalty, VersionText.WouldGet(current, score, afterPenalty), isOnPurpose));
            }
        }

        // The same version may have been reached more than once.
        return [.. found.Distinct().OrderByDescending(better => better.Points).ThenBy(better => better.Text, StringComparer.Ordinal)];
    }

    // True if the instructor asked for the latest attempt, or chose another version when this one was already known. Answers are the
    // instructor's choices in decisions.csv. An answer that predates the version was given without knowing it.
    private static bool WasPassedOverKnowingly(WorkVersion version, VersionList? versions, AttemptPolicy policy) =>
        versions is not null && (policy == AttemptPolicy.Latest || versions.Answers.Any(answer => !answer.Predates(version)));

    // Finds this run's versions that have the same sources as the recorded work, even among those that the instructor has left out.
    private static IEnumerable<WorkVersion> CurrentVersionsOf(WorkVersion recorded, LabResult result, VersionList? versions)
    {
        if (versions is null)
            return [];

        // HandedIn has a list's uploads and folders, and any commit that the instructor has chosen. ResultKey is the hash of the sources.
        VersionList[] lists = [versions, .. versions.Answers.Select(answer => answer.ExcludedVersions)];
        var handedIn = lists.SelectMany(list => list.HandedIn);
        if (recorded.PastRecord is { IsMissingFromDownload: false })
            return handedIn.Where(version => version.LoadSources().ResultKey == recorded.LoadSources().ResultKey);

        // The download no longer has the work as an upload or a folder, but it may be a commit in a clone's history. LoadSources runs Git
        // for each commit, so stop at the first match. The likely commits come first: a chosen commit, then those that compete for the
        // score (such as the last before the deadline), and then all others.
        var commits = handedIn.Concat(lists.SelectMany(list => list.CompetingCommits)).Concat(lists.SelectMany(list => list.AllCommits));
        return commits.Where(version => version.LoadSources().IsCommitNotCheckedOut && version.LoadSources().IsSourceOf(result)).Take(1);
    }
}
