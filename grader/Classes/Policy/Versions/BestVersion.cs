namespace Labs.Grader.Classes;

/// <summary>Selects the version of a submission (an upload, folder or commit) with the most points after the late penalty.</summary>
/// <remarks>
/// <para>It also finds the <i>rivals</i>: versions that might beat the selected one, but can't be selected automatically, so that the
/// instructor must decide. For example, Ana's on-time upload gets 20 points, and her late one 27 after the penalty, so the late one counts.
/// Then she uploads an archive that can't be opened. If its penalty would leave room for more than 27 points, it is a rival.</para>
/// <para>Grading a version can take minutes. Every method whose name begins with <c>Grade</c> may do so, and should be called only if the
/// result can change the score.</para>
/// </remarks>
internal static class BestVersion
{
    /// <summary>Grades the versions that could be the best, and returns the best one with its rivals.</summary>
    public static VersionSelection GradeAndChoose(VersionSearch search)
    {
        // The search begins with the least late versions, and skips those whose penalty keeps them from winning. "tried" has the versions
        // that it did not skip.
        var (best, tried) = search.GradeContenders(chosen: null);
        // RecallPoints grades nothing, and returns null without a result, as in a dry run. There is then nothing to compare yet. LateDays
        // are the penalty-free days that the student spends on this lab.
        if (best.RecallPoints(search.LateDays) is not { } points)
            return new VersionSelection(best, Rivals: []);

        // Another version may still beat the best one if it can't be opened, has no result, has an unclear time, or counts only when the
        // instructor says so. GradeForWinners returns the versions that beat the given points, or still could.
        var rivals = search.GradeForWinners(tried.Except([best]), points);
        bool ignoresUngradedCommits = GradeToSeeIfLimitIsHarmless(search.Versions.Latest, points);
        if (ignoresUngradedCommits)
            rivals.RemoveAll(rival => rival.Recall().Stage == VersionStage.BeyondLimit);

        return points == 0 && rivals.Count == 0 ? GradeToConfirmZero(search, best, tried) : new VersionSelection(best, rivals);
    }

    // Only a limited number of commits are graded, and a commit beyond the limit that could still win is normally a rival. Returns true in
    // the two situations in which such commits are not worth a question. "latest" is the latest upload, or the checked-out commit.
    private static bool GradeToSeeIfLimitIsHarmless(WorkVersion latest, decimal bestPoints)
    {
        // If the latest work is on time (0 days late), no earlier commit is needed to avoid a penalty. The limit was then reached only
        // because of a long extension: the last commit of each day after the class's deadline competes, even if that day costs nothing.
        if (bestPoints > 0)
            return latest.Lateness.Days == 0;

        // If the latest work gets nothing even before the penalty, the student has skipped the parts that are being graded.
        return latest.Grade().Score == 0;
    }

    // A score of 0 is often an accident, such as a broken last commit or a forgotten merge. So before it becomes final, try the other
    // uploads and the unmerged branches, and then the last few commits. Any of them that could get points becomes a rival.
    private static VersionSelection GradeToConfirmZero(VersionSearch search, WorkVersion best, List<WorkVersion> tried)
    {
        // GradeBranches and GradeEarlier each grade a few commits, and return them all, even those without points. HandedIn has the uploads
        // and folders.
        var onBranches = search.GradeBranches(points: 0);
        var rivals = search.GradeForWinners(search.Versions.HandedIn.Concat(onBranches).Except([best]), points: 0);
        if (rivals.Count > 0)
            return new VersionSelection(best, rivals);

        var earlier = search.GradeEarlier(points: 0);
        return new VersionSelection(best, Rivals: search.GradeForWinners(earlier, points: 0))
        {
            Tried = [.. tried.Union(onBranches).Union(earlier)]
        };
    }
}
