namespace Labs.Grader.Classes;

/// <summary>Decides which version of a submission counts, or which other versions the instructor must be asked about.</summary>
/// <remarks>It grades a version only if that can change the choice, so most submissions are graded once.</remarks>
internal static class VersionChoice
{
    /// <summary>Grades the versions that matter, and chooses one.</summary>
    /// <param name="versions">The versions.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public static Choice GradeAndChoose(VersionList versions, AttemptPolicy policy, int lateDays)
    {
        var search = SearchIn(versions);
        var choice = policy == AttemptPolicy.Best ? Best(search, lateDays) : Latest(search, lateDays);
        if (choice.Counted.RecallPoints(lateDays) is not { } points)
            return choice;

        // The work that the instructor should choose may be on a branch.
        if (choice.Rivals.Count > 0)
            return choice with { Rivals = [.. choice.Rivals.Union(GradeForWinners(search.GradeBranches(points), points, lateDays))] };

        foreach (var answer in versions.Answers)
        {
            var newer = SearchIn(answer.Others) with { Includes = version => version != choice.Counted && answer.IsNewer(version) };
            var (_, tried) = newer.GradeContenders(choice.Counted);
            var all = tried.Union(newer.GradeBranches(points)).Union(newer.GradeEarlier(points));
            var rivals = GradeForWinners(all, points, lateDays);
            if (rivals.Count > 0) return choice with { Rivals = rivals, Outdated = answer };
        }

        return choice;

        VersionSearch SearchIn(VersionList list) => new(policy == AttemptPolicy.Latest ? list.OnlyLatest() : list, lateDays);
    }

    private static Choice Latest(VersionSearch search, int lateDays)
    {
        var latest = search.Versions.Latest;
        decimal? points = latest.GradeForPoints(lateDays);
        var rivals = search.Versions.HandedIn.Skip(1).Where(other => UploadDoubts.GradeToCompare(other, latest, lateDays)).ToList();
        if (points is not 0)
            return new Choice(latest, rivals) { IsClearUnderBest = true };

        var best = Best(search, lateDays);
        var winners = GradeForWinners(best.Rivals.Prepend(best.Counted).Except([latest]), points: 0, lateDays);
        return new Choice(latest, [.. rivals.Union(winners)])
        {
            Tried = best.Tried,
            IsClearUnderBest = best.Rivals.All(rival => rival.Recall().Stage == VersionStage.NotGradedYet),
        };
    }

    private static Choice Best(VersionSearch search, int lateDays)
    {
        var (best, tried) = search.GradeContenders(chosen: null);
        if (best.RecallPoints(lateDays) is not { } points)
            return new Choice(best, Rivals: []);

        // A rival can't be opened, is not graded, has an unclear time, or is on an unmerged branch.
        var rivals = GradeForWinners(tried.Except([best]), points, lateDays);

        // Many commits are no reason to ask about a student who is on time with a long extension, or who has skipped this week.
        var latest = search.Versions.Latest;
        bool isLimitFinal = points > 0 ? latest.Lateness.Days == 0 : latest.Grade().Score == 0;
        if (isLimitFinal)
            rivals.RemoveAll(other => other.Recall().Stage == VersionStage.BeyondLimit);

        if (points > 0 || rivals.Count > 0)
            return new Choice(best, rivals);

        // A 0 is final if no attempt, no branch and none of the latest commits could get points.
        var branches = search.GradeBranches(points);
        rivals = GradeForWinners(search.Versions.HandedIn.Concat(branches).Except([best]), points, lateDays);
        if (rivals.Count > 0)
            return new Choice(best, rivals);

        var earlier = search.GradeEarlier(points);
        return new Choice(best, GradeForWinners(earlier, points, lateDays)) { Tried = [.. tried.Union(branches).Union(earlier)] };
    }

    private static List<WorkVersion> GradeForWinners(IEnumerable<WorkVersion> versions, decimal points, int lateDays) =>
        [.. versions.Where(version => version.GradeToBeat(points, lateDays))];
}

/// <summary>The outcome of a choice among versions.</summary>
/// <param name="Counted">The version that counts.</param>
/// <param name="Rivals">The versions that should perhaps count instead. If there are any, the instructor must decide.</param>
internal sealed record Choice(WorkVersion Counted, IReadOnlyList<WorkVersion> Rivals)
{
    /// <summary>The answer that the rivals are newer than; null if the instructor has not been asked yet.</summary>
    public Answer? Outdated { get; init; }

    /// <summary>The versions that were tried before a 0 became final; none if the version that counts gets points.</summary>
    public IReadOnlyList<WorkVersion> Tried { get; init; } = [];

    /// <summary>Whether the rule that the best version counts would find one with points, as far as the results show.</summary>
    public bool IsClearUnderBest { get; init; }
}

/// <summary>The rules for a student with several attempts.</summary>
internal enum AttemptPolicy
{
    /// <summary>The latest counts, but the instructor is asked if it gets nothing and another gets points.</summary>
    Ask,

    /// <summary>The latest counts.</summary>
    Latest,

    /// <summary>The one with the most points after the penalty counts.</summary>
    Best,
}
