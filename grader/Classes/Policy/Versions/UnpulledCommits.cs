namespace Labs.Grader.Classes;

/// <summary>Finds out whether <c>git pull</c> would change the score of a clone whose upstream commits were fetched, but not
/// pulled.</summary>
/// <remarks>
/// <para>Labs never changes a clone, so it has to ask the instructor to pull. To ask only when it matters, this class predicts which
/// upstream commits would compete for the score after a pull, and grades those that are early enough to make a difference. The prediction
/// must agree with the rules of <see cref="VersionChoice"/> and <see cref="CommitVersions.Competing"/>:</para>
/// <para>- Under <c>--attempts best</c>, the last commit of each <i>period</i> competes, and the most points win. A period is a span with a
/// constant late penalty, usually a day. If that commit has no work or doesn't compile, the commit before it takes its place.</para>
/// <para>- Under the other policies, the latest commit counts.</para>
/// <para>Points are after the late penalty. Every method named <c>Grade...</c> may take minutes for each commit, so check
/// <c>PointsUpperBound</c> first: the points that a perfect solution with the same lateness would get.</para>
/// </remarks>
/// <param name="counted">The version that counts without a pull.</param>
/// <param name="lateDays">The shared late days that the student spends on this lab.</param>
internal sealed class UnpulledCommits(CommitVersions clone, WorkVersion counted, int lateDays)
{
    // The latest first.
    private readonly List<WorkVersion> _unpulled = [.. clone.Unpulled];

    // The last commit of each period, on all branches.
    private List<WorkVersion> PeriodEnds => field ??= clone.PeriodEndsByDate();

    /// <summary>Returns the unpulled commits that would change the points, or that might because they have no result yet.</summary>
    public List<WorkVersion> Grade(AttemptPolicy policy)
    {
        if (_unpulled.Count == 0)
            return [];

        // If the counted version has no result yet, as in a dry run, assume that it gets the most it can.
        decimal points = counted.RecallPoints(lateDays) ?? counted.PointsUpperBound(lateDays);
        return policy == AttemptPolicy.Best ? GradeEachPeriod(points) : GradeLatest(points);
    }

    // Returns the latest commit that has work and is not known to be refused, as for a compile error; null if there is none.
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
    private List<WorkVersion> GradeLatest(decimal points)
    {
        var latest = _unpulled[0];
        // Don't ask the instructor to pull work that is too late for any points.
        if (latest.PointsUpperBound(lateDays) <= 0)
            return [];

        decimal? pointsAfterPull = latest.GradeForPoints(lateDays);
        return pointsAfterPull == points ? [] : [latest];
    }

    // Under the policy 'best', the last commit of each period would compete after a pull.
    private List<WorkVersion> GradeEachPeriod(decimal points)
    {
        var lateness = clone.CheckedOut.Lateness;
        // Lateness.At is the time that counts, which the instructor may have overridden. Within each group, the latest commit stays first.
        var earliestPeriodFirst = _unpulled.GroupBy(commit => lateness.PeriodOf(commit.Lateness.At ?? commit.CommittedAt)).Reverse();
        List<WorkVersion> scoreChanging = [];
        foreach (var period in earliestPeriodFirst)
        {
            // A commit supersedes the earlier commits of its period, even if it gets fewer points. So in the period of a checked-out commit
            // that counts, a pull can also lower the score. In any other period, only better commits matter.
            bool replacesCounted = counted == clone.CheckedOut && points > 0 && period.Key == lateness.PeriodOf(counted.CommittedAt);
            var commits = period.Where(commit => replacesCounted || commit.PointsUpperBound(lateDays) > points).ToList();
            var latestUsable = GradeToFindLatestUsable(commits);
            if (replacesCounted && latestUsable is not null) scoreChanging.AddRange(GradeReplacement(latestUsable, points));
            scoreChanging.AddRange(GradeBetter(latestUsable, commits, points));
        }

        return [.. scoreChanging.Distinct()];
    }

    // Returns the commit that would supersede the counted version, as a list of one. The list is empty if the student would keep the
    // current points, either through this commit or through another competing commit.
    private List<WorkVersion> GradeReplacement(WorkVersion replacement, decimal points)
    {
        if (replacement.RecallPoints(lateDays) == points)
            return [];

        bool anotherKeepsPoints = GradeUntilAnyGets(points);
        return anotherKeepsPoints ? [] : [replacement];
    }

    // Returns the commits of one period that would raise the score, or still could because their result is missing or their time is
    // unclear. The latest usable commit is not the only one to check, because each parallel line of history has its own last commit.
    private List<WorkVersion> GradeBetter(WorkVersion? latestUsable, List<WorkVersion> ofPeriod, decimal points)
    {
        WorkVersion[] latestIfAny = latestUsable is null ? [] : [latestUsable];
        return VersionSearch.GradeForWinners(latestIfAny.Union(ofPeriod.Intersect(PeriodEnds)), points, lateDays);
    }

    // Returns whether any commit that would compete after a pull gets exactly these points.
    private bool GradeUntilAnyGets(decimal points)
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
