using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>An already graded version of a student's work (an upload, a folder or a commit) that would beat the student's score.</summary>
/// <remarks>This is a safety net for the rules that choose which version counts. For example, Bob's late upload counts with 24 points
/// because it is the latest, but an earlier run gave 28 to the upload that it replaced. The score stays 24, and its explanation names the
/// better version. The search starts from the stored results rather than from the versions that may count, so no rule or decision can hide
/// such work.</remarks>
/// <param name="Points">The version's points after the late penalty, or the most that they could be if its time is unclear.</param>
/// <param name="Text">A clause for the explanation, which names the version and says what it would get.</param>
/// <param name="IsLeftOutOnPurpose">Whether the instructor excluded the version, by choosing another one or writing 'ignore' in
/// <c>decisions.csv</c>, or with <c>--attempts latest</c>.</param>
internal sealed record BetterWork(decimal Points, string Text, bool IsLeftOutOnPurpose)
{
    /// <summary>Lists the versions that would get more than the given points, the best first. It runs no trials.</summary>
    /// <param name="pointsToBeat">The student's points after the late penalty, or the score that the instructor has set.</param>
    /// <param name="allRecorded">All of the student's work that earlier runs have recorded.</param>
    /// <param name="versions">This run's versions, whose times are more exact than the recorded ones; null without a submission.</param>
    public static List<BetterWork> Find(
        decimal pointsToBeat, IEnumerable<WorkVersion> allRecorded, VersionList? versions, CourseRules rules)
    {
        List<BetterWork> found = [];
        foreach (var recorded in allRecorded)
        {
            if (recorded.PastRecord is not { LatestResult: { } result, IsIgnored: var isIgnored }) continue;
            int storedScore = rules.Rubric.Rescore(result).Score;
            if (storedScore <= pointsToBeat) continue;

            // The penalty depends on the time, so prefer this run's versions with the same sources. If there are none, use the record.
            foreach (var current in CurrentVersionsOf(recorded, result, versions).DefaultIfEmpty(recorded))
            {
                // If this run has graded the version again, its new score replaces the stored one.
                int score = current.Recall() is { HasResult: true } grade ? grade.Score : storedScore;
                decimal afterPenalty = current.Lateness.ScoreUpperBound(score, lateDays: 0);
                if (afterPenalty <= pointsToBeat) continue;

                bool isOnPurpose = isIgnored || WasPassedOverKnowingly(current, versions, rules.AttemptsOption);
                found.Add(new BetterWork(afterPenalty, VersionText.WouldGet(current, score, afterPenalty), isOnPurpose));
            }
        }

        return [.. found.Distinct().OrderByDescending(better => better.Points).ThenBy(better => better.Text, StringComparer.Ordinal)];
    }

    // True if the instructor asked for the latest attempt, or chose another version when this one was already known. An "answer" is such a
    // choice in decisions.csv.
    private static bool WasPassedOverKnowingly(WorkVersion version, VersionList? versions, AttemptPolicy policy) =>
        versions is not null && (policy == AttemptPolicy.Latest || versions.Answers.Any(answer => !answer.Predates(version)));

    // Finds this run's versions that have the same sources as the recorded work, even among those that the instructor has left out.
    private static IEnumerable<WorkVersion> CurrentVersionsOf(WorkVersion recorded, LabResult result, VersionList? versions)
    {
        if (versions is null)
            return [];

        VersionList[] lists = [versions, .. versions.Answers.Select(answer => answer.ExcludedVersions)];
        var handedIn = lists.SelectMany(list => list.HandedIn);
        if (recorded.PastRecord is { IsMissingFromDownload: false })
            return handedIn.Where(version => version.LoadSources().ResultKey == recorded.LoadSources().ResultKey);

        // The work is no longer among the download's uploads and folders, but may be in a clone's history. Opening a commit runs Git, so
        // the likely ones are tried first. A commit that the instructor has chosen is listed in HandedIn.
        var commits = handedIn.Concat(lists.SelectMany(list => list.CompetingCommits)).Concat(lists.SelectMany(list => list.AllCommits));
        return commits.Where(version => version.LoadSources().IsCommitNotCheckedOut && version.LoadSources().IsSourceOf(result)).Take(1);
    }
}
