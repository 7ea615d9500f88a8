namespace Labs.Grader.Classes;

/// <summary>Finds the other commits that a <see cref="SubmissionOverride"/> for a whole clone may be meant for, or may hide.</summary>
/// <remarks>The override's target is the checked-out commit. But a student who was forgiven a late push may have gone on committing.
/// </remarks>
internal static class CandidateCommits
{
    private static readonly TimeSpan Nearby = TimeSpan.FromDays(1);

    /// <summary>Grades the candidates, to see whether the instructor must say which commit the override is for.</summary>
    /// <returns>The candidates and the checked-out commit; none without such an override, or if the answer would change no score.</returns>
    public static List<WorkVersion> Grade(CommitVersions clone, AttemptPolicy policy)
    {
        var target = clone.CheckedOut;
        var overridden = target.Lateness;
        // In a team, the override may belong to a teammate's clone.
        bool hasOverrideForThisClone = overridden.Times.Overrides.CommitWithCloneOverride == clone.Head;
        if (!hasOverrideForThisClone || overridden.At is not { } at)
            return [];

        var periodEnds = clone.AncestorsAmong(clone.PeriodEndsByDate());
        var nearby = FindNear(at, clone, periodEnds);
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, nearby);
        var candidates = changesPoints ? nearby : [];

        // Without the override, earlier commits would compete under this policy, and the override must not hide a better one. With a time
        // in the roster, commits never compete.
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

        var next = after.FirstOrDefault(clone.CheckedOut);
        var before = ancestors.Where(commit => commit.CommittedAt <= at).TakeLast(1).Where(MayBePushTimeOf);
        return [.. before.Union(after).Union(timeOverride.FirstFewAfter(periodEnds)).Where(commit => commit.Open().MayHaveWork)];

        // The override may be the time at which the commit before it was pushed: committed on Monday, pushed on Wednesday. That is
        // plausible if the override moves the commit into another penalty period. It is also plausible if no other commit follows within a
        // day, which the override could forgive instead.
        bool MayBePushTimeOf(WorkVersion commit) => timeOverride.ChangesPeriodOf(commit) || next.CommittedAt >= at + Nearby;
    }
}
