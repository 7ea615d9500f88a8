namespace Labs.Grader.Classes;

/// <summary>Finds the other commits that the instructor may have meant when entering a time for a student's whole Git clone.</summary>
/// <remarks>
/// <para>Such a time (a <see cref="SubmissionOverride"/>) names no commit, so Labs applies it to the checked-out commit, its <i>target</i>.
/// But a student who was forgiven a late push may have gone on committing, and the later work would then wrongly count as on time.</para>
/// <para>The override also stops earlier commits from competing with the checked-out commit, so it could hide a better one. Commits of both
/// kinds are <i>candidates</i>, about which the instructor is asked. A <i>period</i> is a span with a constant late penalty, usually a
/// day.</para>
/// </remarks>
internal static class CandidateCommits
{
    private static readonly TimeSpan NearbyWindow = TimeSpan.FromDays(1);

    /// <summary>Grades the candidates, to see whether the instructor must say which commit the override is for.</summary>
    /// <returns>The candidates that have a result, and then the checked-out commit. The list is empty if the clone has no such override, or
    /// if the instructor's answer could not change the score.</returns>
    public static List<WorkVersion> Grade(CommitVersions clone, AttemptPolicy policy)
    {
        var target = clone.CheckedOut;
        var targetLateness = target.Lateness;
        // In a team, the override may belong to a teammate's clone.
        bool hasOverrideForThisClone = targetLateness.Times.Override.CommitWithCloneOverride == clone.Head;
        if (!hasOverrideForThisClone || targetLateness.At is not { } at)
            return [];

        var periodEnds = clone.AncestorsAmong(clone.PeriodEndsByDate());
        var nearby = FindNear(at, clone, periodEnds);
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, nearby);
        var candidates = changesPoints ? nearby : [];

        // Under this policy, the last commit of each period would compete if there were no override, so add those that beat the target. If
        // the roster has a time for the submission, commits would not compete anyway.
        if (policy == AttemptPolicy.Best && !targetLateness.Times.HasRosterTime)
        {
            var better = VersionSearch.GradeForWinners(periodEnds, targetLateness.ScoreAfterPenalty(target.Recall().Score), lateDays: 0);
            candidates = [.. candidates.Union(better)];
        }

        var graded = candidates.FindAll(commit => commit.Recall().HasResult);
        return graded.Count == 0 ? [] : [.. graded, target];
    }

    // Finds the ancestors of the checked-out commit that the override's time could refer to: perhaps the last commit before that time, the
    // first few commits after it, and the first few commits after it that end a period.
    private static List<WorkVersion> FindNear(DateTimeOffset at, CommitVersions clone, List<WorkVersion> periodEnds)
    {
        var timeOverride = new SubmissionOverride(clone.CheckedOut, at, commit => commit.CommittedAt);
        if (!timeOverride.ReducesLateness)
            return [];

        var ancestors = clone.AncestorsAmong(clone.All);
        var after = timeOverride.FirstFewAfter(ancestors).ToList();

        var firstAfter = after.FirstOrDefault(clone.CheckedOut);
        var before = ancestors.Where(commit => commit.CommittedAt <= at).TakeLast(1).Where(MayBePushTimeOf);
        return [.. before.Union(after).Union(timeOverride.FirstFewAfter(periodEnds)).Where(commit => commit.LoadSources().MayHaveWork)];

        // The override may be the time at which the commit before it was pushed: committed on Monday, pushed on Wednesday. That is
        // plausible if the override would move the commit into another period. It is also plausible if no commit follows within a day of
        // the override, because then there is no nearby commit that it could be meant to forgive.
        bool MayBePushTimeOf(WorkVersion commit) => timeOverride.ChangesPeriodOf(commit) || firstAfter.CommittedAt >= at + NearbyWindow;
    }
}
