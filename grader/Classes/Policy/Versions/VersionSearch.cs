namespace Labs.Grader.Classes;

/// <summary>Finds which of a student's uploads, folders and commits gets the most points after the late penalty, while grading as few as
/// possible, because each may take minutes.</summary>
/// <remarks>
/// <para><see cref="GradeContenders"/> is a branch-and-bound search. A version's <i>upper bound</i> is full points minus its late penalty.
/// Take a lab of 30 points, and three commits with the bounds 30 (on time), 27 and 24. The first is graded, and gets 25. The second could
/// beat that, so it is graded, and gets 26. The third is skipped. The versions are tried in this order:</para>
/// <list type="number">
/// <item>The highest bound comes first.</item>
/// <item>With equal bounds, uploads and folders (<see cref="HandedInByPreference"/>) come before commits
/// (<see cref="CommitsByPreference"/>).</item>
/// <item>If a commit doesn't compile or has no work, its parents jump the queue.</item>
/// </list>
/// <para>Of two versions with equal points, the one that was tried first wins. The only exception is the <i>favorite</i>: the version that
/// the instructor has chosen, or else the preferred upload or folder. It wins if nothing gets points and, without late days, in any
/// tie.</para>
/// <para>Changing the order can change scores, so keep all sorts stable. The reason is that a submission has a budget of
/// <see cref="VersionResults.CommitsMax"/> graded commits, apart from the checked-out one. Once that is spent, a further commit gets no
/// result: its points are null, and it can't become the best. A version's <c>Grade</c>, <c>GradeForPoints</c> and <c>GradeToBeat</c> all
/// draw on the budget. <c>VersionChoiceTests</c> checks both what counts and what is graded.</para>
/// </remarks>
/// <param name="LateDays">The penalty-free days that the student spends on this lab. They raise the bounds of late versions.</param>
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

    /// <summary>Grades the versions whose upper bound is above the given points, and returns those that beat these points, or still could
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

    /// <summary>Runs the search over the uploads, the folders, and the last commit before each rise in the penalty.</summary>
    /// <param name="chosen">The version that the instructor has chosen, whose points must be beaten; null if there is none.</param>
    /// <returns>The best version, and all versions that were not skipped. If no version wins, the best is the favorite, which may have no
    /// result.</returns>
    public (WorkVersion Best, List<WorkVersion> Tried) GradeContenders(WorkVersion? chosen)
    {
        var handedIn = HandedInByPreference();
        // There is always an entry, because HandedInByPreference keeps the latest version.
        var favorite = chosen ?? handedIn[0];
        var best = favorite;
        // Until a version has a result, as in a dry run, nothing can be ruled out except versions that are too late for any points.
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
            // Only a version with a result can become the best; in a dry run, RecallPoints may be null. A version that needs the
            // instructor's approval, such as a commit of an unmerged branch, is tried but never wins.
            if (!version.CountsOnlyIfChosen && version.RecallPoints(LateDays) is { } points && Wins(version, points))
            {
                best = version;
                toBeat = points;
            }

            // A commit that doesn't compile, or has no work, must not hide the working code before it, so try its parents next.
            // TriesParents is false if the instructor has pinned the version, by choosing a commit or with --attempts latest.
            if (grade.IsUnfinished && Versions.TriesParents)
            {
                foreach (var parent in version.Parents().Where(Includes)) pending.Push(parent);
            }
        }

        return (best, tried);

        // Whether a version with these points would displace the best so far. The favorite may be tried after a less late version, so it
        // needs its own rule to win a tie. With late days, only the points are used and not which version gets them, so a possible tie is
        // not worth grading.
        bool Wins(WorkVersion version, decimal points) =>
            points > toBeat || (points == toBeat && points > 0 && version == favorite && LateDays == 0);
    }

    /// <summary>Grades a few commits of unmerged branches whose upper bound is above the given points, and returns them all, even those
    /// that turn out to get fewer points.</summary>
    /// <remarks>This and <see cref="GradeEarlier"/> run after the main search, to find work that the instructor should be asked about. Work
    /// that is later than the checked-out commit comes first, and then the latest commits of a few other branches.</remarks>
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
        return [.. TakeAndGrade(laterWork, LaterWorkMax), .. TakeAndGrade(latestOfEachBranch.Except(laterWork), OldBranchesMax)];
    }

    /// <summary>Grades the latest few ancestors of the checked-out commit whose upper bound is above the given points, and returns them
    /// all, even those that turn out to get fewer points.</summary>
    /// <remarks>These bounds ignore late days. Otherwise each additional day could bring more commits to grade.</remarks>
    public List<WorkVersion> GradeEarlier(decimal points) =>
        TakeAndGrade(EarlyEnoughToBeat(points, Versions.AllCommits, lateDays: 0).Where(commit => commit.Branch is null), EarlierMax);

    // Grades and returns the first few commits that have work, skipping those with the same sources (ResultKey) as an earlier entry. They
    // are exempt from the budget, which the main search may have spent.
    private static List<WorkVersion> TakeAndGrade(IEnumerable<WorkVersion> commits, int count)
    {
        var first = commits.Where(commit => commit.LoadSources().MayHaveWork).DistinctBy(commit => commit.LoadSources().ResultKey)
            .Take(count).ToList();
        foreach (var commit in first) commit.GradeWithoutLimit();
        return first;
    }

    private IEnumerable<WorkVersion> EarlyEnoughToBeat(decimal points, IEnumerable<WorkVersion> commits, int lateDays) =>
        commits.Except(Versions.HandedIn).Where(commit => Includes(commit) && commit.PointsUpperBound(lateDays) > points);

    // Orders the uploads and folders so that the first one wins a tie. The criteria, the most important first, are:
    // 1. It doesn't need the instructor's approval.
    // 2. It has work, and can be opened (Refusal is null).
    // 3. Canvas doesn't mark it as late. Canvas gives no times, so the penalty can't tell such attempts apart.
    // 4. It is the latest, which is the original order.
    private List<WorkVersion> HandedInByPreference()
    {
        // Drop an unreadable upload if the student has since replaced it. But keep unreadable work that an earlier run has recorded,
        // because it is not the student's fault if our saved copy is missing.
        var kept =
            Versions.HandedIn.Where(one => one == Versions.Latest || one.LoadSources() is { Refusal: null } or { PastRecord: not null });
        var gradableFirst = kept.OrderBy(version => version.CountsOnlyIfChosen)
            .ThenBy(version => version.LoadSources() is not { MayHaveWork: true, Refusal: null });
        return [.. gradableFirst.ThenBy(version => version.LoadSources().IsLate == true)];
    }

    // CompetingCommits has the earliest commit first. But among commits with the same penalty, as during an extension, the last one usually
    // has the most points, so it is moved to the front of its group.
    private IEnumerable<WorkVersion> CommitsByPreference() =>
        Versions.CompetingCommits.GroupBy(commit => commit.PointsUpperBound(LateDays))
            .SelectMany(samePenalty => samePenalty.SkipLast(1).Prepend(samePenalty.Last()));
}
