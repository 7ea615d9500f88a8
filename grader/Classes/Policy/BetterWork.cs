using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Graded work of a student that would get more points than the final score.</summary>
/// <remarks>It is found from the stored results, so no rule and no answer can hide it.</remarks>
/// <param name="Points">Its points after the penalty, or the most that they could be if its time is unclear.</param>
/// <param name="Text">Its name and its points, as a clause.</param>
/// <param name="IsSetAside">Whether a decision or the chosen policy leaves it out.</param>
internal sealed record BetterWork(decimal Points, string Text, bool IsSetAside)
{
    /// <summary>Lists the work that beats some points, the best first. It grades nothing.</summary>
    /// <param name="points">The points after the penalty, or the score that the instructor has set.</param>
    /// <param name="stored">All graded work of the student.</param>
    /// <param name="versions">The current versions, which have the exact times; null if no submission counts.</param>
    /// <param name="rules">The course's rules.</param>
    public static List<BetterWork> Find(decimal points, IEnumerable<WorkVersion> stored, VersionList? versions, CourseRules rules)
    {
        VersionList[] lists = versions is null ? [] : [versions, .. versions.Answers.Select(answer => answer.Others)];
        List<BetterWork> found = [];
        foreach (var work in stored)
        {
            if (work.Former is not { Result: { } result } former) continue;
            int storedScore = rules.Rubric.Apply(result).Score;
            if (storedScore <= points) continue;

            foreach (var version in CurrentOf(work, result, lists).DefaultIfEmpty(work))
            {
                int score = version.Recall() is { HasResult: true } grade ? grade.Score : storedScore;
                decimal most = version.Lateness.HighestScoreOf(score, lateDays: 0);
                bool isAnswered = versions?.Answers.Any(answer => !answer.IsNewer(version)) == true;
                bool isSetAside = isAnswered || former.IsIgnored || (versions is not null && rules.Attempts == AttemptPolicy.Latest);
                if (most > points) found.Add(new BetterWork(most, VersionText.WouldGet(version, score, most), isSetAside));
            }
        }

        return [.. found.Distinct().OrderByDescending(work => work.Points).ThenBy(work => work.Text, StringComparer.Ordinal)];
    }

    // Opening a commit runs Git, so the likely ones come first.
    private static IEnumerable<WorkVersion> CurrentOf(WorkVersion work, LabResult result, VersionList[] lists)
    {
        var all = lists.SelectMany(list => list.HandedIn);
        if (work.Former is { IsGone: false }) return all.Where(version => version.Open().Key == work.Open().Key);

        all = all.Concat(lists.SelectMany(list => list.Commits)).Concat(lists.SelectMany(list => list.History));
        return all.Where(version => version.Open().IsOtherCommit && version.Open().IsSourceOf(result)).Take(1);
    }
}
