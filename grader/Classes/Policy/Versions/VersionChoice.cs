namespace Labs.Grader.Classes;

/// <summary>Decides which of a student's uploads, folders or commits counts for the score, and which others the instructor must be asked
/// about.</summary>
/// <remarks>
/// <para>Those others are <i>rivals</i>: versions that should perhaps count instead. The choice has three steps:</para>
/// <list type="number">
/// <item>Select the latest or the best version, depending on the <see cref="AttemptPolicy"/>, and find its rivals. For example, Ana's
/// latest upload doesn't compile, but the upload before it would get points, and so is a rival.</item>
/// <item>If there are rivals, add better work on unmerged branches to them.</item>
/// <item>If there are none, check whether the instructor's <i>answers</i>, earlier choices in <c>decisions.csv</c>, still hold. Say that
/// the instructor chose Ana's first upload, with 60 points. All her other uploads have then been moved out of <c>versions</c>, into the
/// answer's <c>ExcludedVersions</c>. If she later uploads work worth 90 points, it is excluded too, but the instructor never saw it. So it
/// becomes a rival.</item>
/// </list>
/// <para>Points are after the late penalty. Every method named <c>Grade...</c> may take minutes, whereas <c>Recall...</c> only reads the
/// results that are known so far. Only a limited number of commits are graded, so reordering the <c>Grade...</c> calls can change the
/// outcome. <c>VersionChoiceTests</c> checks the choice, the rivals, and which versions are graded.</para>
/// </remarks>
internal static class VersionChoice
{
    /// <summary>Selects a version and finds its rivals, grading only the versions that can affect the outcome.</summary>
    /// <param name="lateDays">The penalty-free days, from an allowance for all labs, that the student spends on this lab.</param>
    public static VersionSelection GradeAndChoose(VersionList versions, AttemptPolicy policy, int lateDays)
    {
        var search = SearchIn(versions, policy, lateDays);
        var selection = policy == AttemptPolicy.Best ? BestVersion.GradeAndChoose(search) : GradeAndChooseLatest(search);

        // Without a result, as in a dry run, nothing can be compared yet.
        if (selection.Counted.RecallPoints(lateDays) is not { } points)
            return selection;

        // A submission gets one question at a time, so earlier answers are checked for newer work only if there are no rivals.
        if (selection.Rivals.Count > 0)
            return GradeToAddBranches(selection, search, points);

        foreach (var answer in versions.Answers)
        {
            var rivals = GradeNewerWork(answer, SearchIn(answer.ExcludedVersions, policy, lateDays), selection.Counted, points);
            if (rivals.Count > 0) return selection with { Rivals = rivals, OvertakenAnswer = answer };
        }

        return selection;
    }

    // The instructor has to choose anyway, so the question also offers any better work on unmerged branches.
    private static VersionSelection GradeToAddBranches(VersionSelection selection, VersionSearch search, decimal points)
    {
        // Sample the commits of those branches, and keep the commits that beat the points. Here and below, GradeForWinners also keeps a
        // version that still could, because its result is missing or its time is unclear.
        var onBranches = search.GradeForWinners(search.GradeBranches(points), points);
        return selection with { Rivals = [.. selection.Rivals.Union(onBranches)] };
    }

    // In this class, the policies Ask and Latest differ only here. For Latest, the list is cut down to the folders of the latest upload
    // and any later work on unmerged branches, so earlier uploads and commits never become rivals.
    private static VersionSearch SearchIn(VersionList versions, AttemptPolicy policy, int lateDays) =>
        new(policy == AttemptPolicy.Latest ? versions.OnlyLatest() : versions, lateDays);

    // Returns the versions that the answer excludes, that arrived after it, and that beat the chosen version's points or still could.
    private static List<WorkVersion> GradeNewerWork(InstructorAnswer answer, VersionSearch excluded, WorkVersion chosen, decimal points)
    {
        var newer = excluded with { Includes = version => version != chosen && answer.Predates(version) };
        // Grading every commit would take too long, so sample from three places:
        // 1. the uploads, and the last commit of each late day or other span with a constant penalty;
        // 2. the latest commits of unmerged branches;
        // 3. the commits just before the checked-out one.
        // The best version of the first search is discarded, because the instructor is shown every version that beats the points.
        var (_, tried) = newer.GradeContenders(chosen);
        var onBranches = newer.GradeBranches(points);
        var earlier = newer.GradeEarlier(points);
        return newer.GradeForWinners(tried.Union(onBranches).Union(earlier), points);
    }

    // Step 1 for the policies Ask and Latest.
    private static VersionSelection GradeAndChooseLatest(VersionSearch search)
    {
        var latest = search.Versions.Latest;
        decimal? points = latest.GradeForPoints(search.LateDays);
        List<WorkVersion> rivals = [];
        // Check the other uploads and folders for signs that the student meant one of them, as when the latest upload lacks some files.
        foreach (var other in search.Versions.HandedIn.Skip(1))
        {
            bool mayBeMeantInstead = UploadDoubts.GradeToCompare(other, latest, search.LateDays);
            if (mayBeMeantInstead) rivals.Add(other);
        }

        // Stop here unless the points are known to be 0. They are null without a result, as in a dry run.
        // The rivals so far come from UploadDoubts, which '--attempts best' doesn't consult. So assume that this option would settle them,
        // without running its search. A wrong guess costs only a useless suggestion.
        if (points is not 0)
            return new VersionSelection(latest, rivals) { BestWouldSettle = true };

        // The latest version gets no points, which is often an accident. So run the search of '--attempts best'. Its winner and its rivals
        // become rivals here if they may get any points.
        var best = BestVersion.GradeAndChoose(search);
        var withPoints = search.GradeForWinners(best.Rivals.Prepend(best.Counted).Except([latest]), points: 0);
        return new VersionSelection(latest, [.. rivals.Union(withPoints)])
        {
            Tried = best.Tried,
            // A rival that merely awaits its result is no obstacle, because grading will decide it.
            BestWouldSettle = best.Rivals.All(rival => rival.Recall().Stage == VersionStage.NotGradedYet),
        };
    }
}

/// <summary>The version that counts, as <see cref="VersionChoice"/> has selected it.</summary>
/// <param name="Rivals">The versions that should perhaps count instead. If there are any, the instructor must decide.</param>
internal sealed record VersionSelection(WorkVersion Counted, IReadOnlyList<WorkVersion> Rivals)
{
    /// <summary>The instructor's earlier choice, if the rivals are work that arrived after it; otherwise null.</summary>
    public InstructorAnswer? OvertakenAnswer { get; init; }

    /// <summary>The versions that were tried before accepting a score of 0; empty if the version that counts gets points.</summary>
    public IReadOnlyList<WorkVersion> Tried { get; init; } = [];

    /// <summary>Whether <c>--attempts best</c> would leave no rivals, as far as the results so far show. The grader can then suggest that
    /// option to the instructor.</summary>
    public bool BestWouldSettle { get; init; }
}

/// <summary>The rule for choosing among a student's versions, as set by the option <c>--attempts</c>.</summary>
internal enum AttemptPolicy
{
    /// <summary>The latest version counts, but the instructor is asked if it gets no points and another version could, or if
    /// <see cref="UploadDoubts"/> finds signs that the student meant another version.</summary>
    Ask,

    /// <summary>The latest version counts, even if an earlier attempt or commit would get more points.</summary>
    Latest,

    /// <summary>The version with the most points after the late penalty counts.</summary>
    Best,
}
