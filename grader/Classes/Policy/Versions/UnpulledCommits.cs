namespace Labs.Grader.Classes;

/// <summary>Finds out whether <c>git pull</c> would change the score of a clone that was fetched, but not updated.</summary>
/// <remarks>It grades the upstream branch's commits that would take part in the choice after a pull, if they are early enough.</remarks>
/// <param name="counted">The version that counts without a pull.</param>
/// <param name="lateDays">The shared late days that the student spends on this lab.</param>
internal sealed class UnpulledCommits(CommitVersions clone, WorkVersion counted, int lateDays)
{
    // The latest first.
    private readonly List<WorkVersion> _unpulled = [.. clone.Unpulled];

    private List<WorkVersion> PeriodEnds => field ??= clone.PeriodEndsByDate();

    /// <summary>Grades the commits that matter, and returns those that would change the points, or still could.</summary>
    public List<WorkVersion> Grade(AttemptPolicy policy)
    {
        if (_unpulled.Count == 0)
            return [];

        decimal points = counted.RecallPoints(lateDays) ?? counted.Ceiling(lateDays);
        return policy == AttemptPolicy.Best ? GradeEachPeriod(points) : GradeLatest(points);
    }

    // Skips the commits that have no work, or don't compile.
    private static WorkVersion? GradeUntilOneMayCount(List<WorkVersion> latestFirst)
    {
        foreach (var commit in latestFirst)
        {
            var grade = commit.Grade();
            if (!grade.IsUnfinished) return commit;
        }

        return null;
    }

    // Unless the policy is 'best', the latest commit would count after a pull, whether it gets more points or fewer. But the instructor is
    // not asked to pull work that is too late for any points.
    private List<WorkVersion> GradeLatest(decimal points)
    {
        var latest = _unpulled[0];
        if (latest.Ceiling(lateDays) <= 0)
            return [];

        decimal? pointsAfterPull = latest.GradeForPoints(lateDays);
        return pointsAfterPull == points ? [] : [latest];
    }

    // After a pull, the last commit of each penalty period would compete.
    private List<WorkVersion> GradeEachPeriod(decimal points)
    {
        var lateness = clone.CheckedOut.Lateness;
        var earliestPeriodFirst = _unpulled.GroupBy(commit => lateness.PeriodOf(commit.Lateness.At ?? commit.CommittedAt)).Reverse();
        List<WorkVersion> found = [];
        foreach (var period in earliestPeriodFirst)
        {
            // A commit replaces the earlier ones of its period, even if it gets fewer points. So a pull can lower the score if the
            // checked-out commit counts, has points to lose, and is in this period. Otherwise only better commits matter.
            bool replacesCounted = counted == clone.CheckedOut && points > 0 && period.Key == lateness.PeriodOf(counted.CommittedAt);
            var commits = period.Where(commit => replacesCounted || commit.Ceiling(lateDays) > points).ToList();
            var last = GradeUntilOneMayCount(commits);
            if (replacesCounted && last is not null) found.AddRange(GradeReplacement(last, points));
            found.AddRange(GradeBetter(last, commits, points));
        }

        return [.. found.Distinct()];
    }

    // Returns the commit that would replace the counted one, unless it or another competing commit keeps the same points.
    private List<WorkVersion> GradeReplacement(WorkVersion replacement, decimal points)
    {
        if (replacement.RecallPoints(lateDays) == points)
            return [];

        bool anotherKeepsPoints = GradeUntilOneGets(points);
        return anotherKeepsPoints ? [] : [replacement];
    }

    // Returns the commits of one period that would raise the score. If the history has several lines of work, each has its own end.
    private List<WorkVersion> GradeBetter(WorkVersion? last, List<WorkVersion> ofPeriod, decimal points)
    {
        WorkVersion[] lastIfAny = last is null ? [] : [last];
        return VersionSearch.GradeForWinners(lastIfAny.Union(ofPeriod.Intersect(PeriodEnds)), points, lateDays);
    }

    // Returns whether any commit that would compete after a pull gets exactly these points.
    private bool GradeUntilOneGets(decimal points)
    {
        var competing = clone.AncestorsAmong(PeriodEnds).Concat(_unpulled.Intersect(PeriodEnds));
        foreach (var commit in competing.Where(commit => commit.Ceiling(lateDays) >= points))
        {
            decimal? pointsOfCommit = commit.GradeForPoints(lateDays);
            if (pointsOfCommit == points) return true;
        }

        return false;
    }
}
