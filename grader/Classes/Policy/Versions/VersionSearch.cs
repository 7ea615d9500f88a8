namespace Labs.Grader.Classes;

/// <summary>Decides which versions of a list are worth a grade, and in which order.</summary>
/// <param name="Versions">The list.</param>
/// <param name="LateDays">The shared late days that the student spends on this lab.</param>
internal sealed record VersionSearch(VersionList Versions, int LateDays)
{
    // A branch stands for its latest commit and a few before it. A team that squashes its pull requests leaves many old branches behind.
    private const int EarlierMax = 2;
    private const int LaterWorkMax = 6;
    private const int OldBranchesMax = 2;

    /// <summary>Whether a version takes part.</summary>
    public Func<WorkVersion, bool> Includes { get; init; } = _ => true;

    /// <summary>Grades the attempts, the folders and the competing commits, and skips each one that is too late to win.</summary>
    /// <param name="chosen">The version to beat; null if the instructor has chosen none.</param>
    public (WorkVersion Best, List<WorkVersion> Tried) GradeContenders(WorkVersion? chosen)
    {
        var handedIn = HandedIn();
        var favorite = chosen ?? handedIn[0];
        var best = favorite;
        decimal toBeat = chosen?.GradeForPoints(LateDays) ?? 0;

        // A version is skipped only if it can't beat 'best'. A tie goes to the favorite, or else to the version that was tried first.
        // Parents go on top, so they are graded before the limit of commits is spent on later contenders.
        var leastLateFirst = handedIn.Concat(Commits()).Where(Includes).OrderByDescending(version => version.Ceiling(LateDays));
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

            // A commit that doesn't compile must not hide the work before it.
            if (grade.IsUnfinished && Versions.HasParents)
            {
                foreach (var parent in version.Parents().Where(Includes)) waiting.Push(parent);
            }
        }

        return (best, tried);

        // With shared late days, only the points matter, so a tie is not worth a grade.
        bool Wins(WorkVersion version, decimal points) =>
            points > toBeat || (points == toBeat && points > 0 && version == favorite && LateDays == 0);
    }

    /// <summary>Grades a few commits of unmerged branches that are early enough to beat some points. Later work comes first.</summary>
    public List<WorkVersion> GradeBranches(decimal points)
    {
        var later = InTime(Versions.Later, points, LateDays).GroupBy(version => version.Branch)
            .SelectMany(branch => branch.Take(1 + EarlierMax).Index()).OrderBy(ranked => ranked.Index).Select(ranked => ranked.Item);
        var old = InTime(Versions.History, points, LateDays).Where(version => version.Branch is not null)
            .DistinctBy(version => version.Branch);
        return [.. GradeFirst(later, LaterWorkMax), .. GradeFirst(old.Except(later), OldBranchesMax)];
    }

    /// <summary>Grades the latest few commits before the checked-out one that are early enough to beat some points.</summary>
    /// <remarks>Shared late days don't count here, or each of them could bring more commits to grade.</remarks>
    public List<WorkVersion> GradeEarlier(decimal points) =>
        GradeFirst(InTime(Versions.History, points, lateDays: 0).Where(version => version.Branch is null), EarlierMax);

    // These few must not depend on how many commits have competed.
    private static List<WorkVersion> GradeFirst(IEnumerable<WorkVersion> commits, int count)
    {
        var first = commits.Where(commit => commit.Open().MayHaveWork).DistinctBy(commit => commit.Open().Key).Take(count).ToList();
        foreach (var commit in first) commit.GradeWithoutLimit();
        return first;
    }

    private IEnumerable<WorkVersion> InTime(IEnumerable<WorkVersion> commits, decimal points, int lateDays) =>
        commits.Except(Versions.HandedIn).Where(commit => Includes(commit) && commit.Ceiling(lateDays) > points);

    // The first one wins a tie. Canvas doesn't say how late an attempt is, so an equal one that is on time is better.
    private List<WorkVersion> HandedIn()
    {
        // A student who uploads again has replaced a damaged archive. But a missing copy is not the student's fault.
        var readable = Versions.HandedIn.Where(one => one == Versions.Latest || one.Open() is { Refusal: null } or { Former: not null });
        var gradableFirst = readable.OrderBy(version => version.NeedsAnswer)
            .ThenBy(version => version.Open() is not { MayHaveWork: true, Refusal: null });
        return [.. gradableFirst.ThenBy(version => version.Open().IsLate == true)];
    }

    // Of the commits with one penalty, as during an extension, the last one usually has the most points. So it comes first.
    private IEnumerable<WorkVersion> Commits() =>
        Versions.Commits.GroupBy(commit => commit.Ceiling(LateDays)).SelectMany(same => same.SkipLast(1).Prepend(same.Last()));
}
