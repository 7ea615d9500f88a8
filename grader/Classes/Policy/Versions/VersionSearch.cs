namespace Labs.Grader.Classes;

/// <summary>Decides which versions of a list are worth a grade, and in which order.</summary>
/// <remarks>
/// <para>It is a branch-and-bound search. A version's <see cref="WorkVersion.Ceiling"/> is what its late penalty leaves of full points. The
/// versions are graded from the highest ceiling down, and one whose ceiling can't beat the best points so far is skipped. For example, if
/// the punctual commit gets 28 of 30 points, the search without shared late days skips a commit that loses 10 %.</para>
/// <para>The order decides ties, and also which commits get a result, because <see cref="VersionResults"/> grades only a few. So all sorts
/// here must be stable, as those of LINQ are.</para>
/// </remarks>
/// <param name="LateDays">The shared late days that the student spends on this lab.</param>
internal sealed record VersionSearch(VersionList Versions, int LateDays)
{
    // How many earlier commits are tried, in addition to a branch's latest commit or the checked-out one.
    private const int EarlierMax = 2;

    // The limits for all branches together. A team that squashes its pull requests leaves many old branches behind.
    private const int LaterWorkMax = 6;
    private const int OldBranchesMax = 2;

    /// <summary>Whether a version takes part.</summary>
    public Func<WorkVersion, bool> Includes { get; init; } = _ => true;

    /// <summary>Grades the versions that are early enough to beat some points, and returns those that beat them, or still could.</summary>
    public static List<WorkVersion> GradeForWinners(IEnumerable<WorkVersion> versions, decimal points, int lateDays)
    {
        List<WorkVersion> winners = [];
        foreach (var version in versions)
        {
            bool mayWin = version.GradeToBeat(points, lateDays);
            if (mayWin) winners.Add(version);
        }

        return winners;
    }

    /// <summary>Does the same with this search's late days.</summary>
    public List<WorkVersion> GradeForWinners(IEnumerable<WorkVersion> versions, decimal points) =>
        GradeForWinners(versions, points, LateDays);

    /// <summary>Grades the attempts, the folders and the competing commits, and skips each one that is too late to win.</summary>
    /// <param name="chosen">The version to beat; null if the instructor has chosen none.</param>
    public (WorkVersion Best, List<WorkVersion> Tried) GradeContenders(WorkVersion? chosen)
    {
        var handedIn = HandedInByPreference();
        var favorite = chosen ?? handedIn[0];
        var best = favorite;
        decimal toBeat = chosen?.GradeForPoints(LateDays) ?? 0;

        var leastLateFirst = handedIn.Concat(CommitsByPreference()).Where(Includes).OrderByDescending(version => version.Ceiling(LateDays));
        // The least late version is on top.
        var waiting = new Stack<WorkVersion>(leastLateFirst.Reverse());
        List<WorkVersion> tried = [];
        while (waiting.Count > 0)
        {
            var version = waiting.Pop();
            if (!Wins(version, version.Ceiling(LateDays)) || tried.Contains(version))
                continue;

            tried.Add(version);
            var grade = version.Grade();
            // A version without a result, as in a dry run, beats nothing. So any other could still win.
            if (!version.NeedsAnswer && version.RecallPoints(LateDays) is { } points && Wins(version, points))
            {
                best = version;
                toBeat = points;
            }

            // A commit that doesn't compile must not hide the work before it. Its parents come next, while the limit of commits lasts.
            if (grade.IsUnfinished && Versions.TriesParents)
            {
                foreach (var parent in version.Parents().Where(Includes)) waiting.Push(parent);
            }
        }

        return (best, tried);

        // A tie goes to the favorite, or else to the version that was tried first. With shared late days, only the points matter, so a
        // tie is not worth a grade.
        bool Wins(WorkVersion version, decimal points) =>
            points > toBeat || (points == toBeat && points > 0 && version == favorite && LateDays == 0);
    }

    /// <summary>Grades a few commits of unmerged branches that are early enough to beat some points. Later work comes first.</summary>
    public List<WorkVersion> GradeBranches(decimal points)
    {
        // The branches take turns: first each one's latest commit, then the commit before that, and so on.
        var laterWork = EarlyEnoughToBeat(points, Versions.LaterOnBranches, LateDays)
            .GroupBy(commit => commit.Branch)
            .SelectMany(branch => branch.Take(1 + EarlierMax).Index())
            .OrderBy(ranked => ranked.Index)
            .Select(ranked => ranked.Item);
        var latestOfEachBranch = EarlyEnoughToBeat(points, Versions.AllCommits, LateDays)
            .Where(commit => commit.Branch is not null)
            .DistinctBy(commit => commit.Branch);
        return [.. GradeFirst(laterWork, LaterWorkMax), .. GradeFirst(latestOfEachBranch.Except(laterWork), OldBranchesMax)];
    }

    /// <summary>Grades the latest few commits before the checked-out one that are early enough to beat some points.</summary>
    /// <remarks>Shared late days don't count here, or each of them could bring more commits to grade.</remarks>
    public List<WorkVersion> GradeEarlier(decimal points) =>
        GradeFirst(EarlyEnoughToBeat(points, Versions.AllCommits, lateDays: 0).Where(commit => commit.Branch is null), EarlierMax);

    // These few are graded however many commits have competed before.
    private static List<WorkVersion> GradeFirst(IEnumerable<WorkVersion> commits, int count)
    {
        var first = commits.Where(commit => commit.Open().MayHaveWork).DistinctBy(commit => commit.Open().ResultKey).Take(count).ToList();
        foreach (var commit in first) commit.GradeWithoutLimit();
        return first;
    }

    private IEnumerable<WorkVersion> EarlyEnoughToBeat(decimal points, IEnumerable<WorkVersion> commits, int lateDays) =>
        commits.Except(Versions.HandedIn).Where(commit => Includes(commit) && commit.Ceiling(lateDays) > points);

    // The first one wins a tie. Canvas doesn't say how late an attempt is, so an equal one that is on time is better.
    private List<WorkVersion> HandedInByPreference()
    {
        // A student who uploads again has replaced a damaged archive. But a missing copy is not the student's fault.
        var readable = Versions.HandedIn.Where(one => one == Versions.Latest || one.Open() is { Refusal: null } or { Recorded: not null });
        var gradableFirst = readable.OrderBy(version => version.NeedsAnswer)
            .ThenBy(version => version.Open() is not { MayHaveWork: true, Refusal: null });
        return [.. gradableFirst.ThenBy(version => version.Open().IsLate == true)];
    }

    // Of the commits with one penalty, as during an extension, the last one usually has the most points. So it comes first.
    private IEnumerable<WorkVersion> CommitsByPreference() =>
        Versions.CompetingCommits.GroupBy(commit => commit.Ceiling(LateDays)).SelectMany(same => same.SkipLast(1).Prepend(same.Last()));
}
