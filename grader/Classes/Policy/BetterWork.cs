using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Graded work of a student that would get more points than the final score.</summary>
/// <remarks>It is found from the stored results, so no rule and no answer can hide it.</remarks>
/// <param name="Points">Its points after the penalty, or the most that they could be if its time is unclear.</param>
/// <param name="Text">Its name and its points, as a clause.</param>
/// <param name="IsLeftOutOnPurpose">Whether an answer, an 'ignore' or <c>--attempts latest</c> is the reason why it doesn't count.</param>
internal sealed record BetterWork(decimal Points, string Text, bool IsLeftOutOnPurpose)
{
    /// <summary>Lists the work that beats some points, the best first. It grades nothing.</summary>
    /// <param name="pointsToBeat">The points after the penalty, or the score that the instructor has set.</param>
    /// <param name="allRecorded">All work of the student that earlier runs have recorded.</param>
    /// <param name="versions">The current versions, which have the exact times; null if no submission counts.</param>
    public static List<BetterWork> Find(
        decimal pointsToBeat, IEnumerable<WorkVersion> allRecorded, VersionList? versions, CourseRules rules)
    {
        List<BetterWork> found = [];
        foreach (var recorded in allRecorded)
        {
            if (recorded.Recorded is not { Result: { } result, IsIgnored: var isIgnored }) continue;
            int storedScore = rules.Rubric.Apply(result).Score;
            if (storedScore <= pointsToBeat) continue;

            foreach (var current in CurrentVersionsOf(recorded, result, versions).DefaultIfEmpty(recorded))
            {
                // If this run has graded the version again, its new score replaces the stored one.
                int score = current.Recall() is { HasResult: true } grade ? grade.Score : storedScore;
                decimal afterPenalty = current.Lateness.HighestScoreOf(score, lateDays: 0);
                if (afterPenalty <= pointsToBeat) continue;

                bool isOnPurpose = isIgnored || WasPassedOverKnowingly(current, versions, rules.Attempts);
                found.Add(new BetterWork(afterPenalty, VersionText.WouldGet(current, score, afterPenalty), isOnPurpose));
            }
        }

        return [.. found.Distinct().OrderByDescending(better => better.Points).ThenBy(better => better.Text, StringComparer.Ordinal)];
    }

    // The instructor has asked for the latest attempt, or has chosen another version at a time when this one was known.
    private static bool WasPassedOverKnowingly(WorkVersion version, VersionList? versions, AttemptPolicy policy) =>
        versions is not null && (policy == AttemptPolicy.Latest || versions.Answers.Any(answer => !answer.IsNewer(version)));

    // Finds the versions of this run that have the sources of some recorded work: uploads or folders, or else a commit.
    private static IEnumerable<WorkVersion> CurrentVersionsOf(WorkVersion recorded, LabResult result, VersionList? versions)
    {
        if (versions is null)
            return [];

        VersionList[] lists = [versions, .. versions.Answers.Select(answer => answer.LeftOut)];
        var handedIn = lists.SelectMany(list => list.HandedIn);
        if (recorded.Recorded is { IsGone: false })
            return handedIn.Where(version => version.Open().ResultKey == recorded.Open().ResultKey);

        // Opening a commit runs Git, so the likely ones come first. A commit that the instructor has chosen is among those handed in.
        var commits = handedIn.Concat(lists.SelectMany(list => list.CompetingCommits)).Concat(lists.SelectMany(list => list.AllCommits));
        return commits.Where(version => version.Open().IsOtherCommit && version.Open().IsSourceOf(result)).Take(1);
    }
}
