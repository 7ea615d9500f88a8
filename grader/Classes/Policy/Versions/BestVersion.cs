namespace Labs.Grader.Classes;

/// <summary>Selects the version with the most points after the penalty, and finds the rivals that might still beat it.</summary>
/// <remarks>For example, Ana's punctual upload gets 20 points, and her late one 27 after the penalty. The late one counts. Then she
/// uploads an archive that can't be opened. If that latest upload is early enough for more than 27 points, it is a rival.</remarks>
internal static class BestVersion
{
    /// <summary>Grades the versions that could be the best, and selects that one.</summary>
    public static Selection GradeAndChoose(VersionSearch search)
    {
        var (best, tried) = search.GradeContenders(chosen: null);
        if (best.RecallPoints(search.LateDays) is not { } points)
            return new Selection(best, Rivals: []);

        // A version can still beat the best one for four reasons: it can't be opened, it has no result, its time is unclear, or it counts
        // only if the instructor says so.
        var rivals = search.GradeForWinners(tried.Except([best]), points);
        bool ignoresUngradedCommits = GradeToSeeIfLimitIsHarmless(search.Versions.Latest, points);
        if (ignoresUngradedCommits)
            rivals.RemoveAll(rival => rival.Recall().Stage == VersionStage.BeyondLimit);

        return points == 0 && rivals.Count == 0 ? GradeToConfirmZero(search, best, tried) : new Selection(best, rivals);
    }

    // Only a few commits are graded (VersionResults.CommitsMax). In the two situations below, the ungraded ones raise no question.
    private static bool GradeToSeeIfLimitIsHarmless(WorkVersion latest, decimal bestPoints)
    {
        // The student is on time. The limit was then reached only because a long extension spans many of the class's penalty periods.
        if (bestPoints > 0)
            return latest.Lateness.Days == 0;

        // The student has skipped the graded parts: even without a penalty, the latest work gets nothing.
        return latest.Grade().Score == 0;
    }

    // A 0 is final if no attempt, no branch and none of the latest commits could get points.
    private static Selection GradeToConfirmZero(VersionSearch search, WorkVersion best, List<WorkVersion> tried)
    {
        var onBranches = search.GradeBranches(points: 0);
        var rivals = search.GradeForWinners(search.Versions.HandedIn.Concat(onBranches).Except([best]), points: 0);
        if (rivals.Count > 0)
            return new Selection(best, rivals);

        var earlier = search.GradeEarlier(points: 0);
        return new Selection(best, search.GradeForWinners(earlier, points: 0)) { Tried = [.. tried.Union(onBranches).Union(earlier)] };
    }
}
