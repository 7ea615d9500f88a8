namespace Labs.Grader.Classes;

/// <summary>Searches a submission's versions for those with the most points, while grading as few as possible, because grading a version
/// may take minutes.</summary>
/// <remarks>
/// <para>This is a branch-and-bound search. The bound is a version's <see cref="WorkVersion.PointsUpperBound"/>: full points minus its late
/// penalty. Versions are graded from the highest ceiling down, and a version is skipped if its ceiling can't beat the best points so far.
/// For example, if the punctual commit gets 28 of 30 points, a commit that loses 10 % for lateness need not be graded.</para>
/// <para>The order decides ties, and also which commits get a result at all, because <see cref="VersionResults"/> grades only a few
/// commits. So all sorts here must be stable, as LINQ's are.</para>
/// </remarks>
/// <param name="LateDays">The shared late days that the student spends on this lab. They reduce the penalty, and so raise the
/// ceilings.</param>
internal sealed record VersionSearch(VersionList Versions, int LateDays)
{
    // How many earlier commits are tried, in addition to a branch's latest commit or the checked-out commit.
    private const int EarlierMax = 2;

    // The most commits that are tried from all unmerged branches together. LaterWorkMax is for work that is later than the checked-out
    // commit, and OldBranchesMax is for the rest. A team that squashes its pull requests leaves many old branches behind.
    private const int LaterWorkMax = 6;
    private const int OldBranchesMax = 2;

    /// <summary>Restricts the search to some of the versions. <c>GradeForWinners</c>, which is handed its versions, ignores this
    /// filter.</summary>
    public Func<WorkVersion, bool> Includes { get; init; } = _ => true;

    /// <summary>Grades the versions whose ceiling is above the given points, and returns those that beat these points, or still could
    /// because their result is missing or their time is unclear.</summary>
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

    /// <summary>Calls the static overload with this search's late days.</summary>
    public List<WorkVersion> GradeForWinners(IEnumerable<WorkVersion> versions, decimal points) =>
        GradeForWinners(versions, points, LateDays);

    /// <summary>Runs the search over the attempts, the folders and the competing commits.</summary>
    /// <param name="chosen">The version that the instructor has chosen, whose points must be beaten; null if there is none.</param>
    /// <returns>The best version, and all versions that were not skipped. If no version wins, the best is <paramref name="chosen"/>, or
    /// else the preferred attempt or folder, and it may have no result.</returns>
    public (WorkVersion Best, List<WorkVersion> Tried) GradeContenders(WorkVersion? chosen)
    {
        var handedIn = HandedInByPreference();
        var favorite = chosen ?? handedIn[0];
        var best = favorite;
        decimal toBeat = chosen?.GradeForPoints(LateDays) ?? 0;

        var leastLateFirst =
            handedIn.Concat(CommitsByPreference()).Where(Includes).OrderByDescending(version => version.PointsUpperBound(LateDays));
        // The least late version is on top. This is a stack so that the parents of a broken commit can be tried next.
        var pending = new Stack<WorkVersion>(leastLateFirst.Reverse());
        List<WorkVersion> tried = [];
        while (pending.Count > 0)
        {
            var version = pending.Pop();
            if (!Wins(version, version.PointsUpperBound(LateDays)) || tried.Contains(version))
                continue;

            tried.Add(version);
            var grade = version.Grade();
            // A version can't become the best if it needs the instructor's approval, or if it has no result, as in a dry run.
            if (!version.CountsOnlyIfChosen && version.RecallPoints(LateDays) is { } points && Wins(version, points))
            {
                best = version;
                toBeat = points;
            }

            // A commit that doesn't compile, or has no work, must not hide the working code before it, so try its parents next.
            if (grade.IsUnfinished && Versions.TriesParents)
            {
                foreach (var parent in version.Parents().Where(Includes)) pending.Push(parent);
            }
        }

        return (best, tried);

        // A tie above 0 goes to the favorite, and any other tie to the version that was tried first. With shared late days, only the points
        // matter and not which version gets them, so a possible tie is not worth grading.
        bool Wins(WorkVersion version, decimal points) =>
            points > toBeat || (points == toBeat && points > 0 && version == favorite && LateDays == 0);
    }

    /// <summary>Grades a few commits of unmerged branches whose ceiling is above the given points, and returns them, whatever they
    /// get.</summary>
    /// <remarks>Work that is later than the checked-out commit comes first, and then the latest commits of a few other branches.</remarks>
    public List<WorkVersion> GradeBranches(decimal points)
    {
        // Go through the branches round-robin: first the latest commit of each branch, then the commit before that, and so on.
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

    /// <summary>Grades the latest few ancestors of the checked-out commit whose ceiling is above the given points, and returns them,
    /// whatever they get.</summary>
    /// <remarks>These ceilings ignore shared late days. Otherwise each additional day could bring more commits to grade.</remarks>
    public List<WorkVersion> GradeEarlier(decimal points) =>
        GradeFirst(EarlyEnoughToBeat(points, Versions.AllCommits, lateDays: 0).Where(commit => commit.Branch is null), EarlierMax);

    // Grades and returns the first few commits that have distinct work. They are exempt from the limit in VersionResults, which the
    // competing commits may have used up.
    private static List<WorkVersion> GradeFirst(IEnumerable<WorkVersion> commits, int count)
    {
        var first = commits.Where(commit => commit.LoadSources().MayHaveWork).DistinctBy(commit => commit.LoadSources().ResultKey)
            .Take(count).ToList();
        foreach (var commit in first) commit.GradeWithoutLimit();
        return first;
    }

    private IEnumerable<WorkVersion> EarlyEnoughToBeat(decimal points, IEnumerable<WorkVersion> commits, int lateDays) =>
        commits.Except(Versions.HandedIn).Where(commit => Includes(commit) && commit.PointsUpperBound(lateDays) > points);

    // Orders the attempts and folders so that the first one wins a tie. Versions that rank equally stay in their order, the latest first.
    // Canvas marks an attempt as late without saying how late, so an attempt that is on time is preferred to one with that mark (IsLate).
    private List<WorkVersion> HandedInByPreference()
    {
        // Drop an unreadable upload if the student has since replaced it. But keep unreadable work that an earlier run has recorded,
        // because it is not the student's fault if our saved copy is missing.
        var readable =
            Versions.HandedIn.Where(one => one == Versions.Latest || one.LoadSources() is { Refusal: null } or { PastRecord: not null });
        var gradableFirst = readable.OrderBy(version => version.CountsOnlyIfChosen)
            .ThenBy(version => version.LoadSources() is not { MayHaveWork: true, Refusal: null });
        return [.. gradableFirst.ThenBy(version => version.LoadSources().IsLate == true)];
    }

    // Among commits with the same penalty, as during an extension, the last commit usually has the most points, so it is moved to the front
    // of its group.
    private IEnumerable<WorkVersion> CommitsByPreference() =>
        Versions.CompetingCommits.GroupBy(commit => commit.PointsUpperBound(LateDays))
            .SelectMany(same => same.SkipLast(1).Prepend(same.Last()));
}
