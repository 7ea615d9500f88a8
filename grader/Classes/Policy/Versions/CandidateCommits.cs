namespace Labs.Grader.Classes;

/// <summary>Finds the other commits that the instructor may have meant when entering a time for a student's whole Git clone.</summary>
/// <remarks>
/// <para>Such a time (a <see cref="SubmissionOverride"/>) names no commit, so Labs applies it to the checked-out commit, its <i>target</i>.
/// That guess can be wrong in two ways:</para>
/// <para>1. Ana pushes an hour late, and the instructor enters the deadline to forgive her. She goes on committing for two days, and that
/// later work now counts as on time.</para>
/// <para>2. Under <c>--attempts best</c>, which is the default for such a clone, the last commit of each <i>period</i> (a span with a
/// constant late penalty, usually a day) normally competes for the score. The override turns that competition off, so it could hide a
/// better commit.</para>
/// <para>The commits that are affected in either way are the <i>candidates</i>, about which the instructor is asked. Grading a commit may
/// take minutes, so only a few are tried. <c>Recall</c> grades nothing, and returns the result that is known so far.</para>
/// </remarks>
internal static class CandidateCommits
{
    // A commit less than this long after the override's time is taken to be the late work that the instructor meant to forgive.
    private static readonly TimeSpan ForgivenDelayMax = TimeSpan.FromDays(1);

    /// <summary>Grades the candidates, to see whether the instructor must say which commit the override is for.</summary>
    /// <returns>The candidates that have a result, and then the checked-out commit. The list is empty if the clone has no such override, or
    /// if the instructor's answer could not change the score.</returns>
    public static List<WorkVersion> Grade(CommitVersions clone, AttemptPolicy policy)
    {
        var target = clone.CheckedOut;
        var targetLateness = target.Lateness;
        // CommitWithCloneOverride is the commit that got the time of a whole clone, or null. In a team, it may be in a teammate's clone.
        bool hasOverrideForThisClone = targetLateness.Times.Override.CommitWithCloneOverride == clone.Head;
        if (!hasOverrideForThisClone || targetLateness.At is not { } at)
            return [];

        // Case 1. GradeAndCompare grades the target and the nearby commits, and says whether it matters which of them gets the time.
        var periodEnds = clone.AncestorsAmong(clone.PeriodEndsByDate());
        var nearby = FindNear(at, clone, periodEnds);
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, nearby);
        var candidates = changesPoints ? nearby : [];

        // Case 2: add the commits that could beat the target's points. This doesn't apply if the roster has a time for the submission,
        // because commits would then not compete even without the override.
        if (policy == AttemptPolicy.Best && !targetLateness.Times.HasRosterTime)
        {
            var better = VersionSearch.GradeForWinners(periodEnds, targetLateness.ScoreAfterPenalty(target.Recall().Score), lateDays: 0);
            candidates = [.. candidates.Union(better)];
        }

        var graded = candidates.FindAll(commit => commit.Recall().HasResult);
        return graded.Count == 0 ? [] : [.. graded, target];
    }

    // Finds the ancestors of the checked-out commit that the override's time could refer to:
    // - the last commit before that time, if it may have been pushed at that time;
    // - the first few commits after that time;
    // - the first few commits after that time that end a period.
    private static List<WorkVersion> FindNear(DateTimeOffset at, CommitVersions clone, List<WorkVersion> periodEnds)
    {
        var timeOverride = new SubmissionOverride(clone.CheckedOut, at, commit => commit.CommittedAt);
        // An override forgives nothing unless it moves the target into an earlier period.
        if (!timeOverride.ReducesLateness)
            return [];

        // AncestorsAmong also sorts the commits, the earliest first.
        var ancestors = clone.AncestorsAmong(clone.All);
        var after = timeOverride.FirstFewAfter(ancestors).ToList();

        var firstAfter = after.FirstOrDefault(clone.CheckedOut);
        var before = ancestors.Where(commit => commit.CommittedAt <= at).TakeLast(1).Where(MayBePushTimeOf);
        return [.. before.Union(after).Union(timeOverride.FirstFewAfter(periodEnds)).Where(commit => commit.LoadSources().MayHaveWork)];

        // The override may be the time at which this commit was pushed: committed on Monday, pushed on Wednesday. Either sign suffices:
        // - The override would move the commit into another period.
        // - No commit follows soon after the override's time, so there is no slightly late commit that it could be meant to forgive.
        bool MayBePushTimeOf(WorkVersion commit) => timeOverride.ChangesPeriodOf(commit) || firstAfter.CommittedAt >= at + ForgivenDelayMax;
    }
}
