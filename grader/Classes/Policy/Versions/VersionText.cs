using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Puts a choice among versions into words. It grades nothing.</summary>
internal static class VersionText
{
    private const int NamedMax = 4;

    private const string Choose = $"in {Decisions.FileName}, write 'counts' beside one of them";

    private const string ChooseAgain = $"in {Decisions.FileName}, keep your old row, and write 'counts' in the new row of one of them";

    private const string RestoreAdvice =
        "; or resume once with the download and the roster that had the missing sources, and then with the latest ones";

    private const string ReplaceAdvice = "put its sources into a folder that is named after the student's login, in place of that file "
        + $"(if the download is an archive, unpack it first, and grade that folder); or set its score in {ResultsLayout.Adjustments}";

    /// <summary>Asks for the sources of a submission that can't be opened.</summary>
    public static OpenQuestion Unopened(string name, SubmittedVersion version)
    {
        string fix = version.IsEmpty ? $"{ReplaceAdvice}, to 0 if the student has not begun the lab" : ReplaceAdvice;
        return new OpenQuestion(QuestionKind.Content, $"{name} can't be opened: {version.Refusal}", fix, []);
    }

    /// <summary>Asks about the commits of a clone's upstream branch that would change its score.</summary>
    public static OpenQuestion OutOfDate(string name, CloneState head, Selection selection, List<WorkVersion> unpulled, int lateDays)
    {
        List<WorkVersion> all = [.. unpulled.Prepend(selection.Counted).Union(selection.Rivals)];
        string problem = $"the clone of {name} is out of date, and its upstream branch {PlainText.Line($"{head.Unpulled?.Name}")} could "
            + $"change the score: {Outcomes(all, NameOf, lateDays)}";
        string fix = $"run 'git pull --ff-only' in the clone; or, {Choose}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. all.Where(version => !CannotBeChosen(version)).Select(NameOf)]);
    }

    /// <summary>Asks which commit an override for a whole clone is meant for.</summary>
    public static OpenQuestion WhichCommitHasTime(string name, List<WorkVersion> commits, AttemptPolicy policy) =>
        WhichHasTime(name, "commit", [.. commits.Select(commit => (commit, NameOf(commit), commit.CommittedAt))], policy);

    /// <summary>Asks which attempt an override for a whole submission is meant for.</summary>
    public static OpenQuestion WhichAttemptHasTime(string name, List<WorkVersion> attempts, AttemptPolicy policy) => WhichHasTime(
        name, "attempt", [.. attempts.Select(one => (one, one.Lateness.Version.LastingName, CandidateAttempts.OwnTimeOf(one)))], policy);

    /// <summary>Asks about a student whose work only earlier downloads had. The latest version comes first.</summary>
    public static OpenQuestion Missing(RosterStudent member, List<WorkVersion> gone)
    {
        var copy = gone[0].Open().Path;
        string fix = $"copy {(Directory.Exists(copy) ? copy.Shown : "that work")} into the download as the folder {member.Login}";
        if (gone[0].Lateness.At is not null || gone[0].Open().IsLate == true)
            fix += $", and write its time beside {member.Login} in {Decisions.FileName}";
        fix += $"; or write 'ignore' beside each such attempt in {Decisions.FileName}; or set the score in {ResultsLayout.Adjustments}";
        string problem = $"{member.Label} has no submission, but an earlier download had {NameList.Of(gone.Select(Describe))}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. gone.Select(NameOf)]);
    }

    /// <summary>Asks which version of a submission counts.</summary>
    public static OpenQuestion WhichCounts(string name, Selection selection, AttemptPolicy policy, int lateDays)
    {
        var all = selection.Rivals.Prepend(selection.Counted).DistinctBy(version => version.Open().Label).ToList();
        bool hasCommits = all.Exists(version => version.Open().IsOtherCommit);
        var lost = all.FindAll(CannotBeChosen);
        bool mayComplete = policy != AttemptPolicy.Best
            && selection.Rivals.Any(other => UploadDoubts.MayComplete(other, selection.Counted));

        string fix = Choose;
        if (lost.Exists(version => version.Recorded is null)) fix += "; or fetch what the clone lacks, as with 'git fetch --unshallow'";
        if (all.Exists(version => version.Open() is { Recorded: not null, Refusal: not null })) fix += RestoreAdvice;
        if (all.Exists(HasLostItsTime)) fix += "; if an earlier download's attempt was late, write its time in that row, too";
        if (mayComplete) fix += "; or, if they belong together, copy the missing files into the latest attempt";

        string problem = $"it is not clear which version of {name} counts: {Outcomes(all, RowOf, lateDays)}";
        bool areAllEligible = selection.Rivals.All(rival => rival.Branch is null && rival.Open().Refusal is null);
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. all.Except(lost).Select(RowOf)])
        {
            IsRepeated = all.Exists(version => version.Recorded is not null),
            IsSettledByBest = policy == AttemptPolicy.Ask && selection.BestWouldSettle && areAllEligible && !mayComplete,
        };

        string RowOf(WorkVersion version) => hasCommits ? NameOf(version) : version.Open().Label;
    }

    /// <summary>Asks whether an answer still holds, now that there is newer work.</summary>
    public static OpenQuestion WhichCountsNow(string name, Selection selection, Answer answer, int lateDays)
    {
        var newer = selection.Rivals.DistinctBy(NameOf).ToList();
        string old = $"you chose {PlainText.Line(answer.RowName)}, which {Outcome(selection.Counted, lateDays)}";
        string problem = $"{name} has newer work than your answer: {old}, but {Outcomes(newer, NameOf, lateDays)}";
        var rows = newer.Where(version => !CannotBeChosen(version)).Select(version => answer.Submission ?? NameOf(version));
        string[] rowNames = [.. rows.Prepend(answer.RowName).Distinct()];
        return new OpenQuestion(QuestionKind.Score, problem, ChooseAgain, rowNames) { IsRepeated = true };
    }

    /// <summary>Names the earlier version that counts, the commits that were tried for a 0, or those with a smaller penalty.</summary>
    /// <returns>The fact; null if there are no such versions.</returns>
    public static Fact? WhyThisVersion(VersionList versions, Selection selection, AttemptPolicy policy)
    {
        var counted = selection.Counted;
        if (versions.IsChosenByInstructor)
            return new Fact($"{NameOf(counted)} counts ({Decisions.FileName})", Reasons.Version);

        if (counted.Recorded is not null)
            return new Fact($"{PlainText.Line(counted.Name)} from an earlier download counts, as the best attempt", Reasons.Version);

        if (counted.Open().IsOtherCommit)
            return new Fact($"{counted.Open().Label} counts, because it gets more points than the latest work", Reasons.Version);

        var tried = selection.Tried.Where(version => version.Open().IsOtherCommit && version.Recall().HasResult).ToList();
        if (tried.Count > 0)
            return new Fact(HowFar(tried), Reasons.Version);

        return AboutEarlierWork(versions, counted, policy);
    }

    private static Fact? AboutEarlierWork(VersionList versions, WorkVersion counted, AttemptPolicy policy)
    {
        var earlier = versions.CompetingCommits.Where(commit => IsEarlier(commit, counted) && commit.Open().MayHaveWork)
            .DistinctBy(commit => commit.Open().Label).Take(NamedMax).ToList();
        if (earlier.Count == 0)
            return null;

        if (policy == AttemptPolicy.Best)
        {
            var outcomes = earlier.Select(commit => $"{Describe(commit)}, which {WhyNot(commit, counted)}");
            return new Fact($"there is earlier work in {string.Join(", and in ", outcomes)}", Reasons.Version);
        }

        string advice = $"which the instructor can choose with 'counts' beside {string.Join(" or ", earlier.Select(NameOf))} in "
            + $"{Decisions.FileName}, or with --attempts best";
        return new Fact($"there is earlier work in {string.Join(" and ", earlier.Select(Describe))}, {advice}", Reasons.Version);
    }

    /// <summary>Names the latest work of a submission if an answer leaves it out; otherwise returns null.</summary>
    public static Fact? AboutLaterWork(VersionList versions, WorkVersion counted)
    {
        var latest = versions.Answers.FirstOrDefault(answer => answer.Submission is null)?.LeftOut.Latest;
        if (latest is null) return null;
        bool isLater = latest.Open().AttemptsAgo < counted.Open().AttemptsAgo || latest.Lateness.At > counted.Lateness.At;
        if (!isLater) return null;

        string name = PlainText.Line(NameOf(latest));
        return new Fact($"{Decisions.FileName} leaves out the later work in {name}{When(latest)}", Reasons.Version);
    }

    /// <summary>Says what a version would get in place of the final score.</summary>
    public static string WouldGet(WorkVersion version, int score, decimal points)
    {
        bool isUnclear = HasLostItsTime(version) || version.Lateness.Question(score, othersHaveTimes: false) is not null
            || (version.Git is { } head && version.Lateness.Times.Overrides.CommitWithCloneOverride == head);
        return $"{PlainText.Line(version.Name)}{When(version)} would get {(isUnclear ? "up to " : "")}{Points(points)}";
    }

    private static OpenQuestion WhichHasTime(
        string name, string kind, List<(WorkVersion Version, string Row, DateTimeOffset? At)> meant, AttemptPolicy policy)
    {
        var outcomes = meant.Select(one => $"{one.Row} ({(one.At is { } at ? one.Version.Lateness.DescribeTime(at) : "time unknown")}) "
            + $"has {Count(one.Version.Recall().Score, "point")} before any penalty");
        string fix = $"in {Decisions.FileName}, move the time from the submission's name to the row of that {kind}";
        if (policy != AttemptPolicy.Best) fix += ", and write 'counts' there";
        string problem = $"it is not clear which {kind} the time beside {name} is for: {NameList.Of(outcomes)}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. meant.Select(one => one.Row)]) { AsksForTime = true };
    }

    private static bool HasLostItsTime(WorkVersion version) =>
        version is { Recorded: not null, Lateness.At: null } && version.Open().IsLate != false;

    private static string Points(decimal points) => $"{PointsText.Write(points)} {(points == 1 ? "point" : "points")}";

    private static string NameOf(WorkVersion version) => version.Name;

    private static string Describe(WorkVersion commit) => commit.Open().Label + When(commit);

    private static bool CannotBeChosen(WorkVersion version) =>
        version.Open() is { Refusal: not null } and ({ IsOtherCommit: true } or { Recorded.Result: null });

    private static bool IsAbsentFromClone(WorkVersion version) => version.Git?.Snapshot?.First == GitCommit.Missing;

    private static bool IsEarlier(WorkVersion commit, WorkVersion counted) =>
        !IsAbsentFromClone(commit) && (commit.Lateness.Days < counted.Lateness.Days || commit.Ceiling(0) > counted.Ceiling(0));

    private static string HowFar(List<WorkVersion> tried)
    {
        List<string> places = [];
        var earlier = tried.Where(commit => commit.Branch is null).DistinctBy(commit => commit.Open().ResultKey).ToList();
        if (earlier.MinBy(commit => commit.Lateness.At) is { } oldest)
            places.Add($"{Count(earlier.Count, "earlier commit")}, back to {Describe(oldest)}");

        places.AddRange(tried.Select(commit => commit.Branch).OfType<string>().Distinct().Select(branch => $"the branch {branch}"));
        return $"the grader also tried {string.Join(", and ", places)}, but found no points";
    }

    private static string WhyNot(WorkVersion commit, WorkVersion counted)
    {
        if (commit.RecallPoints(lateDays: 0) is not null)
            return Outcome(commit, lateDays: 0);

        if (counted.RecallPoints(lateDays: 0) is { } points && commit.Ceiling(lateDays: 0) <= points)
            return "can't get more points";

        return commit.Recall().Stage == VersionStage.BeyondLimit ? "is not graded" : "counts only if it gets more points";
    }

    private static string When(WorkVersion version)
    {
        var lateness = version.Lateness;
        if (version.Recorded is { IsGone: true } former)
        {
            string known = former.Result is null ? "seen earlier" : "graded earlier";
            return lateness.At is { } then ? $" ({known}; {lateness.DescribeTime(then)})" : $" ({known})";
        }

        if (version.Git is null || IsAbsentFromClone(version) || lateness.At is not { } at)
            return lateness.Days == 0 ? "" : $" ({Count(lateness.Days, "day")} late)";

        string branch = version.Branch is null ? "" : $", on the branch {version.Branch}";
        return $" ({lateness.DescribeTime(at)}{branch})";
    }

    // A long list is cut, so the versions without a result come last.
    private static string Outcomes(List<WorkVersion> versions, Func<WorkVersion, string> nameOf, int lateDays)
    {
        var byLimit = versions.ToLookup(version => version.Recall().Stage == VersionStage.BeyondLimit);
        var outcomes = byLimit[false].Concat(byLimit[true]).Select(one => $"{nameOf(one)}{When(one)} {Outcome(one, lateDays)}");
        return NameList.Of(outcomes) + (byLimit.Contains(true) ? $"; only {VersionResults.CommitsMax} earlier commits are graded" : "");
    }

    private static string Outcome(WorkVersion version, int lateDays)
    {
        if (version.Open().Refusal is { } refusal)
            return $"can't be opened ({refusal})";

        if (version.Open().IsUnchanged)
            return "is the unchanged skeleton";

        if (version.RecallPoints(lateDays) is { } points)
            return $"gets {Points(points)}";

        return "may get points";
    }
}
