namespace Labs.Grader.Classes;

/// <summary>Finds out whether <c>git pull</c> would change the score of a clone whose upstream commits were fetched, but not
/// pulled.</summary>
/// <remarks>
/// <para>Labs never changes a clone, so it has to ask the instructor to pull. To ask only when it matters, this class predicts the score
/// after a pull. Under most policies, the latest commit would simply count.</para>
/// <para>Under <c>--attempts best</c>, the history is cut into <i>periods</i> with a constant late penalty: all time before the deadline,
/// and then usually each late day. The last commit of each period competes, and the most points after the penalty win. For example, the
/// checked-out commit is on time and gets 80 points:</para>
/// <list type="bullet">
/// <item>An unpulled commit that is also on time gets 60. It would become the last commit of that period, so a pull would lower the score,
/// unless the last commit of another period also gets 80.</item>
/// <item>An unpulled commit that is a day late gets 90 after the penalty. A pull would raise the score. With 60, it would not
/// matter.</item>
/// </list>
/// <para>The prediction must agree with <see cref="VersionChoice"/> and <see cref="CommitVersions.Competing"/>. <c>TermTruthTests</c>
/// checks that a fetch raises a question exactly if a pull would change the score, and <c>PulledCloneTests</c> has small examples.</para>
/// <para>Every method named <c>Grade...</c> may take minutes for each commit. So first rule out commits by <c>PointsUpperBound</c>, the
/// points that a perfect solution with the same lateness would get.</para>
/// </remarks>
/// <param name="counted">The version that counts without a pull.</param>
/// <param name="lateDays">The penalty-free days that the student spends on this lab.</param>
internal sealed class UnpulledCommits(CommitVersions clone, WorkVersion counted, int lateDays)
{
    // The latest first.
    private readonly List<WorkVersion> _unpulled = [.. clone.Unpulled];

    // The last commit of each period. A period can have several, one on each branch.
    private List<WorkVersion> PeriodEnds => field ??= clone.PeriodEndsByDate();

    /// <summary>Returns the unpulled commits that would change the points, or that might because they have no result yet.</summary>
    public List<WorkVersion> Grade(AttemptPolicy policy)
    {
        if (_unpulled.Count == 0)
            return [];

        // RecallPoints never grades, and is null if there is no result yet, as in a dry run. Then assume the most points possible.
        decimal points = counted.RecallPoints(lateDays) ?? counted.PointsUpperBound(lateDays);
        return policy == AttemptPolicy.Best ? GradeToPredictBest(points) : GradeToPredictLatest(points);
    }

    // Returns the latest commit that would compete, or null. Like the real search, this passes over a commit that has none of the student's
    // work or is rejected, as for a compile error (IsUnfinished).
    private static WorkVersion? GradeToFindLatestUsable(List<WorkVersion> latestFirst)
    {
        foreach (var commit in latestFirst)
        {
            var grade = commit.Grade();
            if (!grade.IsUnfinished) return commit;
        }

        return null;
    }

    // Predicts a pull under the policies other than 'best'. The latest commit would count, whether it gets more points or fewer.
    private List<WorkVersion> GradeToPredictLatest(decimal points)
    {
        var latest = _unpulled[0];
        // Don't ask the instructor to pull work that is too late for any points.
        if (latest.PointsUpperBound(lateDays) <= 0)
            return [];

        // This is null if grading gives no result, as in a dry run, so that the commit is reported.
        decimal? pointsAfterPull = latest.GradeForPoints(lateDays);
        return pointsAfterPull == points ? [] : [latest];
    }

    // Predicts a pull under the policy 'best'. For each period, it asks whether the pull could lower the score, and whether it could raise
    // it.
    private List<WorkVersion> GradeToPredictBest(decimal points)
    {
        var lateness = clone.CheckedOut.Lateness;
        // Group by the time that counts (Lateness.At), which the instructor may have entered by hand. Within each group, the latest commit
        // stays first.
        var earliestPeriodFirst = _unpulled.GroupBy(commit => lateness.PeriodOf(commit.Lateness.At ?? commit.CommittedAt)).Reverse();
        List<WorkVersion> scoreChanging = [];
        foreach (var period in earliestPeriodFirst)
        {
            // A pull can lower the score only by superseding the checked-out commit, if that commit counts and has points to lose. Its
            // period is taken from Git's date, ignoring any time entered by hand. In that period every commit matters, and in the others
            // only the commits that could beat the points.
            bool mayLowerScore = counted == clone.CheckedOut && points > 0 && period.Key == lateness.PeriodOf(counted.CommittedAt);
            var commits = period.Where(commit => mayLowerScore || commit.PointsUpperBound(lateDays) > points).ToList();
            var latestUsable = GradeToFindLatestUsable(commits);
            if (mayLowerScore && latestUsable is not null) scoreChanging.AddRange(GradeToFindLoss(latestUsable, points));
            scoreChanging.AddRange(GradeToFindGains(latestUsable, commits, points));
        }

        return [.. scoreChanging.Distinct()];
    }

    // Returns the commit that would supersede the counted version, as a list of one. The list is empty if the student would keep the
    // current points, either through this commit or through another competing commit.
    private List<WorkVersion> GradeToFindLoss(WorkVersion replacement, decimal points)
    {
        if (replacement.RecallPoints(lateDays) == points)
            return [];

        bool anotherKeepsPoints = GradeToSeeIfAnyKeeps(points);
        return anotherKeepsPoints ? [] : [replacement];
    }

    // Returns the commits of one period that would raise the score, or still could because their result is missing or their time is
    // unclear. Besides the latest usable commit, it checks the period's last commit on each branch, since all of those would compete.
    private List<WorkVersion> GradeToFindGains(WorkVersion? latestUsable, List<WorkVersion> ofPeriod, decimal points)
    {
        WorkVersion[] latestIfAny = latestUsable is null ? [] : [latestUsable];
        return VersionSearch.GradeForWinners(latestIfAny.Union(ofPeriod.Intersect(PeriodEnds)), points, lateDays);
    }

    // Returns whether any commit that would compete after a pull gets exactly these points. More points would change the score, too, so
    // they don't count as keeping it.
    private bool GradeToSeeIfAnyKeeps(decimal points)
    {
        var competing = clone.AncestorsAmong(PeriodEnds).Concat(_unpulled.Intersect(PeriodEnds));
        foreach (var commit in competing.Where(commit => commit.PointsUpperBound(lateDays) >= points))
        {
            decimal? pointsOfCommit = commit.GradeForPoints(lateDays);
            if (pointsOfCommit == points) return true;
        }

        return false;
    }
}
