namespace Labs.Grader.Classes;

/// <summary>Finds out whether an instructor who has corrected a student's submission time must also say which Git commit that time is
/// for.</summary>
/// <remarks>
/// <para>The instructor can enter a submission time for a student, called an <i>override</i>, without naming a commit. Labs then applies it
/// to the commit that is checked out in the student's clone. That guess can give the wrong score in two ways:</para>
/// <list type="number">
/// <item>The time was meant for an earlier commit. Ana commits an hour late, and the instructor enters the deadline to forgive her. She
/// goes on committing for two days, and that later work would count as on time.</item>
/// <item>The override hides a better commit. Ben has a working commit on time, and a broken one a day later. Under <c>--attempts best</c>,
/// the last commit of each period competes for the score. But an override turns that comparison off, so the broken commit would
/// count.</item>
/// </list>
/// <para>This class finds and grades such earlier commits, the <i>candidates</i>. If there are any, the instructor is asked to choose. A
/// missed candidate can mean a wrong score, whereas a needless one costs a question, and perhaps minutes of grading.</para>
/// <para>A <i>period</i> is a span with a constant late penalty, usually a day.</para>
/// </remarks>
internal static class CandidateCommits
{
    // A heuristic: a commit less than this long after the override's time is taken to be the late work that the instructor has forgiven.
    private static readonly TimeSpan ForgivenDelayMax = TimeSpan.FromDays(1);

    /// <summary>Finds and grades the candidates, and returns the commits from which the instructor must choose.</summary>
    /// <returns>The candidates, and then the checked-out commit. The list is empty if there is nothing to ask.</returns>
    public static List<WorkVersion> Grade(CommitVersions clone, AttemptPolicy policy)
    {
        if (FindOverrideTime(clone) is not { } overrideTime)
            return [];
        var checkedOut = clone.CheckedOut;
        var lastOfEachPeriod = clone.AncestorsAmong(clone.PeriodEndsByDate());

        // Ana's case. This must come first: it also grades the checked-out commit, even if the list is empty, and Ben's case needs that
        // score.
        var possiblyMeant = FindPossiblyMeant(clone, overrideTime, lastOfEachPeriod);
        bool doesChoiceMatter = SubmissionOverride.GradeAndCompare(checkedOut, possiblyMeant);
        var candidates = doesChoiceMatter ? possiblyMeant : [];

        // Ben's case. If the class roster has a submission time for the student, commits would not be compared even without the override.
        bool wouldBestCommitCount = policy == AttemptPolicy.Best && !checkedOut.Lateness.Times.HasRosterTime;
        if (wouldBestCommitCount)
            candidates = [.. candidates.Union(GradeAndFindBetter(checkedOut, lastOfEachPeriod))];

        // Offer only commits whose points are known. Recall looks up a result without grading. In a dry run, there may be none.
        var graded = candidates.FindAll(commit => commit.Recall().HasResult);
        return graded.Count == 0 ? [] : [.. graded, checkedOut];
    }

    // Returns null unless the instructor has entered a time that names no commit, and Labs has applied it to this clone's checked-out
    // commit (Head). In a team, Labs may have applied it to a teammate's clone instead.
    private static DateTimeOffset? FindOverrideTime(CommitVersions clone)
    {
        var lateness = clone.CheckedOut.Lateness;
        bool hasOverride = lateness.Times.Override.CommitWithCloneOverride == clone.Head;
        return hasOverride ? lateness.At : null;
    }

    // Lists the earlier commits that the override may be meant for. To save grading time, only those close to its time are considered.
    private static List<WorkVersion> FindPossiblyMeant(
        CommitVersions clone, DateTimeOffset overrideTime, List<WorkVersion> lastOfEachPeriod)
    {
        // This object compares the override's time with the dates that Git has for the commits.
        var timeOverride = new SubmissionOverride(clone.CheckedOut, overrideTime, ownTimeOf: commit => commit.CommittedAt);
        // An override forgives nothing unless it moves the checked-out commit into an earlier period.
        if (!timeOverride.ReducesLateness)
            return [];

        // The instructor may have forgiven one of the next few commits, or the work of one of the next few periods.
        var earliestFirst = clone.AncestorsAmong(clone.All);
        var nextCommits = timeOverride.FirstFewAfter(earliestFirst).ToList();
        var nextPeriodEnds = timeOverride.FirstFewAfter(lastOfEachPeriod);

        // Or the instructor has entered the time at which the previous commit was pushed: committed on Monday, but pushed on Wednesday.
        List<WorkVersion> pushedLate = [];
        if (earliestFirst.FindLast(commit => commit.CommittedAt <= overrideTime) is { } previous)
        {
            // That is plausible if the time would change the previous commit's penalty, or if no commit follows soon enough to be forgiven.
            bool wouldChangePenalty = timeOverride.ChangesPeriodOf(previous);
            var next = nextCommits.FirstOrDefault(clone.CheckedOut);
            bool hasNothingToForgive = next.CommittedAt >= overrideTime + ForgivenDelayMax;
            if (wouldChangePenalty || hasNothingToForgive)
                pushedLate.Add(previous);
        }

        // Leave out commits that are empty or have only the starter code.
        return [.. pushedLate.Union(nextCommits).Union(nextPeriodEnds).Where(commit => commit.LoadSources().MayHaveWork)];
    }

    // Returns the commits that, each with its own late penalty, may get more points than the checked-out commit gets with the override.
    private static List<WorkVersion> GradeAndFindBetter(WorkVersion checkedOut, List<WorkVersion> commits)
    {
        // Both sides are compared without any of the student's free late days.
        decimal pointsToBeat = checkedOut.Lateness.ScoreAfterPenalty(checkedOut.Recall().Score);
        return VersionSearch.GradeForWinners(commits, pointsToBeat, lateDays: 0);
    }
}
