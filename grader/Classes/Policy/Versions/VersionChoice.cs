namespace Labs.Grader.Classes;

/// <summary>Decides which version of a submission counts, or which other versions the instructor must be asked about.</summary>
/// <remarks>
/// <para>The choice has three steps:</para>
/// <list type="number">
/// <item>The <see cref="AttemptPolicy"/> selects the latest version or the <see cref="BestVersion"/>, and names its <i>rivals</i>: versions
/// that should perhaps count instead. For example, Ana's latest upload doesn't compile, but the one before it would get points.</item>
/// <item>If there are rivals, better work on unmerged branches is added to them.</item>
/// <item>If there are none, better work that has arrived since the instructor last chose a version becomes a rival.</item>
/// </list>
/// <para>The policies <see cref="AttemptPolicy.Ask"/> and <see cref="AttemptPolicy.Latest"/> both select the latest version. They differ
/// only in where they look for rivals: the second one doesn't see earlier attempts and commits.</para>
/// </remarks>
internal static class VersionChoice
{
    /// <summary>Grades the versions that matter, and chooses one.</summary>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public static Selection GradeAndChoose(VersionList versions, AttemptPolicy policy, int lateDays)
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
            var rivals = GradeNewerWork(answer, SearchIn(answer.LeftOut, policy, lateDays), selection.Counted, points);
            if (rivals.Count > 0) return selection with { Rivals = rivals, OvertakenAnswer = answer };
        }

        return selection;
    }

    // The instructor must choose anyway, so better work on branches is offered, too.
    private static Selection GradeToAddBranches(Selection selection, VersionSearch search, decimal points)
    {
        var onBranches = search.GradeForWinners(search.GradeBranches(points), points);
        return selection with { Rivals = [.. selection.Rivals.Union(onBranches)] };
    }

    private static VersionSearch SearchIn(VersionList versions, AttemptPolicy policy, int lateDays) =>
        new(policy == AttemptPolicy.Latest ? versions.OnlyLatest() : versions, lateDays);

    // An answer is not about work that arrived after it. So such work is a rival if it beats the chosen version's points.
    private static List<WorkVersion> GradeNewerWork(Answer answer, VersionSearch leftOut, WorkVersion chosen, decimal points)
    {
        var newer = leftOut with { Includes = version => version != chosen && answer.IsNewer(version) };
        var (_, tried) = newer.GradeContenders(chosen);
        var onBranches = newer.GradeBranches(points);
        var earlier = newer.GradeEarlier(points);
        return newer.GradeForWinners(tried.Union(onBranches).Union(earlier), points);
    }

    private static Selection GradeAndChooseLatest(VersionSearch search)
    {
        var latest = search.Versions.Latest;
        decimal? points = latest.GradeForPoints(search.LateDays);
        List<WorkVersion> rivals = [];
        foreach (var other in search.Versions.HandedIn.Skip(1))
        {
            bool mayBeMeantInstead = UploadDoubts.GradeToCompare(other, latest, search.LateDays);
            if (mayBeMeantInstead) rivals.Add(other);
        }

        // Without a result, as in a dry run, the points are null. The latest version is then expected to get some.
        if (points is not 0)
            return new Selection(latest, rivals) { BestWouldSettle = true };

        // The latest version gets nothing. So the best version and its rivals become rivals, if they may get points.
        var best = BestVersion.GradeAndChoose(search);
        var withPoints = search.GradeForWinners(best.Rivals.Prepend(best.Counted).Except([latest]), points: 0);
        return new Selection(latest, [.. rivals.Union(withPoints)])
        {
            Tried = best.Tried,
            BestWouldSettle = best.Rivals.All(rival => rival.Recall().Stage == VersionStage.NotGradedYet),
        };
    }
}

/// <summary>The version that counts, as <see cref="VersionChoice"/> has selected it.</summary>
/// <param name="Rivals">The versions that should perhaps count instead. If there are any, the instructor must decide.</param>
internal sealed record Selection(WorkVersion Counted, IReadOnlyList<WorkVersion> Rivals)
{
    /// <summary>The instructor's answer that the rivals are newer than; null if there are no rivals, or if they have another
    /// cause.</summary>
    public Answer? OvertakenAnswer { get; init; }

    /// <summary>The versions that were tried before a 0 became final; none if the version that counts gets points.</summary>
    public IReadOnlyList<WorkVersion> Tried { get; init; } = [];

    /// <summary>Whether <c>--attempts best</c> would choose without rivals, as far as the results show. The batch then suggests
    /// it.</summary>
    public bool BestWouldSettle { get; init; }
}

/// <summary>The rules for a student with several attempts.</summary>
internal enum AttemptPolicy
{
    /// <summary>The latest counts, but the instructor is asked if it gets nothing, or if <see cref="UploadDoubts"/> has doubts.</summary>
    Ask,

    /// <summary>The latest counts, even if an earlier attempt or commit would get more points.</summary>
    Latest,

    /// <summary>The one with the most points after the penalty counts.</summary>
    Best,
}
