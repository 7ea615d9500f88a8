namespace Labs.Grader.Classes;

/// <summary>Finds the other commits that a <see cref="SubmissionOverride"/> for a whole clone may be meant for, or may hide.</summary>
/// <remarks>The override's target is the checked-out commit. But a student who was forgiven a late push may have gone on committing.
/// </remarks>
internal static class CandidateCommits
{
    /// <summary>Grades the candidates, to see whether the instructor must say which commit the override is for.</summary>
    /// <returns>The candidates and the checked-out commit; none without such an override, or if the answer would change no score.</returns>
    public static List<WorkVersion> Grade(CommitVersions clone, AttemptPolicy policy)
    {
        var target = clone.CheckedOut;
        var overridden = target.Lateness;
        bool hasOverrideForThisClone = overridden.Times.Overrides.CommitWithCloneOverride == clone.Head;
        if (!hasOverrideForThisClone || overridden.At is not { } at)
            return [];

        var periodEnds = clone.AncestorsAmong(clone.PeriodEndsByDate());
        var nearby = FindNear(at, clone, periodEnds);
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, nearby);
        var candidates = changesPoints ? nearby : [];

        // Without the override, earlier commits would compete under this policy, unless the roster has a time. So the override must not
        // hide a better commit.
        if (policy == AttemptPolicy.Best && !overridden.Times.HasRosterTime)
        {
            var better = VersionSearch.GradeForWinners(periodEnds, overridden.ScoreOf(target.Recall().Score), lateDays: 0);
            candidates = [.. candidates.Union(better)];
        }

        var graded = candidates.FindAll(commit => commit.Recall().HasResult);
        return graded.Count == 0 ? [] : [.. graded, target];
    }

    // The candidates are the last commit before the override's time, and the first few commits and ends of periods after it.
    private static List<WorkVersion> FindNear(DateTimeOffset at, CommitVersions clone, List<WorkVersion> periodEnds)
    {
        var timeOverride = new SubmissionOverride(clone.CheckedOut, at, commit => commit.CommittedAt);
        if (!timeOverride.ReducesLateness)
            return [];

        var ancestors = clone.AncestorsAmong(clone.All);
        var after = timeOverride.FirstFewAfter(ancestors).ToList();

        // The override may instead say when the last commit before it was pushed. For example, a commit of Monday with an override of
        // Wednesday is a candidate, because that would make it late. With an override of Monday night, it is none if another commit
        // follows on Tuesday morning: the override would change nothing for it, so it more likely forgives that next commit.
        var next = after.FirstOrDefault(clone.CheckedOut);
        bool isNextWithinDay = next.CommittedAt < at.AddDays(1);
        var before = ancestors.Where(commit => commit.CommittedAt <= at).TakeLast(1)
            .Where(commit => timeOverride.ChangesPeriodOf(commit) || !isNextWithinDay);

        return [.. before.Union(after).Union(timeOverride.FirstFewAfter(periodEnds)).Where(commit => commit.Open().MayHaveWork)];
    }
}
