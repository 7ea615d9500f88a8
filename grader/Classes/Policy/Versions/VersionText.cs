using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Puts a choice among versions into words.</summary>
internal static class VersionText
{
    private const int NamedMax = 4;

    private const string Choose = $"in {Decisions.FileName}, write 'counts' beside one of them";

    private const string Replace = "put its sources into a folder that is named after the student's login, in place of that file "
        + $"(if the download is an archive, unpack it first, and grade that folder); or set its score in {ResultsLayout.Adjustments}";

    /// <summary>Asks for the sources of a submission that can't be opened.</summary>
    public static OpenQuestion Unopened(string name, string refusal) =>
        new(QuestionKind.Content, $"{name} can't be opened: {refusal}", Replace, []);

    /// <summary>Asks which version of a submission counts.</summary>
    public static OpenQuestion WhichCounts(string name, Choice choice, AttemptPolicy policy, int lateDays)
    {
        var all = choice.Rivals.Prepend(choice.Counted).DistinctBy(version => version.Open().Label).ToList();
        bool hasCommits = all.Exists(version => version.Open().IsOtherCommit);
        var lost = all.FindAll(version => version.Open() is { IsOtherCommit: true, Refusal: not null });

        string fix = Choose;
        if (policy == AttemptPolicy.Ask) fix += " (the option --attempts would set a rule for the whole class)";
        if (lost.Count > 0) fix += "; or clone the whole repository again, without --depth or --filter";
        if (policy != AttemptPolicy.Best && choice.Rivals.Any(other => UploadDoubts.MayComplete(other, choice.Counted)))
            fix += "; or, if they belong together, copy the missing files into the latest attempt";

        string versions = NameList.Of(all.Select(version => $"{NameOf(version)}{When(version)} {Outcome(version, lateDays)}"));
        return new OpenQuestion(
            QuestionKind.Score, $"it is not clear which version of {name} counts: {versions}", fix, [.. all.Except(lost).Select(NameOf)]);

        string NameOf(WorkVersion version) => hasCommits && version.Git?.Name is { } commit ? commit : version.Open().Label;
    }

    /// <summary>Names the commit that counts, or the commits with a smaller penalty; null if there are none.</summary>
    public static Fact? AboutCommits(VersionList versions, WorkVersion counted, AttemptPolicy policy)
    {
        if (versions.IsDecided)
            return new Fact($"{counted.Git?.Name ?? counted.Open().Label} counts ({Decisions.FileName})", Reasons.Version);

        if (counted.Open().IsOtherCommit)
            return new Fact($"{counted.Open().Label} counts, because it gets more points than the latest work", Reasons.Version);

        var earlier = versions.Commits.Where(commit => IsEarlier(commit, counted) && commit.Open().MayHaveWork)
            .Select(commit => commit.Open().Label + When(commit)).Distinct().Take(NamedMax).ToList();
        if (earlier.Count == 0)
            return null;

        string advice = policy == AttemptPolicy.Best
            ? "which counts only if it gets more points"
            : "which the instructor can grade by checking it out and resuming, or with --attempts best";
        return new Fact($"there is earlier work in {string.Join(" and ", earlier)}, {advice}", Reasons.Version);
    }

    private static bool IsMissing(WorkVersion version) => version.Git?.Snapshot?.First == GitCommit.Missing;

    private static bool IsEarlier(WorkVersion commit, WorkVersion counted) =>
        !IsMissing(commit) && (commit.Lateness.Days < counted.Lateness.Days || commit.Ceiling(0) > counted.Ceiling(0));

    private static string When(WorkVersion version)
    {
        var lateness = version.Lateness;
        if (version.Git is null || IsMissing(version) || lateness.At is not { } at)
            return lateness.Days == 0 ? "" : $" ({Count(lateness.Days, "day")} late)";

        string branch = version.Branch is null ? "" : $", on the branch {version.Branch}";
        return $" ({lateness.Describe(at)}{branch})";
    }

    private static string Outcome(WorkVersion version, int lateDays)
    {
        if (version.Open().Refusal is { } refusal)
            return $"can't be opened ({refusal})";

        if (version.Open().IsUnchanged)
            return "is the unchanged skeleton";

        if (version.RecallPoints(lateDays) is { } points)
            return $"gets {PointsText.Write(points)} {(points == 1 ? "point" : "points")}";

        string limit = version.Recall().Stage == VersionStage.BeyondLimit
            ? $", but only {VersionResults.CommitsMax} earlier commits are graded"
            : "";
        return $"may get points{limit}";
    }
}
