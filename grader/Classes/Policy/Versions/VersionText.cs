using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Writes the questions and notes that an instructor reads when a student has several uploads or commits, of which only one can
/// count.</summary>
/// <remarks>
/// <para>For example, Ana's latest upload doesn't compile. <see cref="WhichCounts"/> then returns an <see cref="OpenQuestion"/>:</para>
/// <code>
/// problem   it is not clear which version of ana counts: v2.zip gets 0 points; v1.zip gets 28 points
/// fix       in decisions.csv, write 'counts' beside one of them
/// rows      v2.zip, v1.zip      (added to decisions.csv, for the instructor to fill in)
/// </code>
/// <para><see cref="VersionQuestions"/> decides whether to ask. This class decides which versions are offered, and what advice is given.
/// The wording is free to change, as long as each text stays a clause without a full stop. But the next run reads the rows back, so each
/// row needs the right kind of name:</para>
/// <code>
///                 upload            commit            use
/// Name            lab.zip           ana~3f2a91c       the usual name of a row
/// Label           lab.zip           commit 3f2a91c    prose, and the rows of a question that offers no commits
/// LabelWithHash   lab.zip~3f2a91c                     a row that must outlast a new upload with the same file name
/// </code>
/// <para>A parameter <c>name</c> is the submission's name. <c>lateDays</c> are penalty-free days that the student spends on this lab; the
/// notes that explain a score leave them out, and so pass 0.</para>
/// <para>Nothing here may start grading, so call a version's <c>Recall</c> methods, which read known results, and never its <c>Grade</c>
/// methods. <c>AnswerTests</c>, <c>KeptAttemptTests</c> and <c>MissingWorkTests</c> check that the questions can be answered.</para>
/// </remarks>
internal static class VersionText
{
    /// <summary>What stands in place of the version that counts until the versions have their results.</summary>
    public const string OpenChoice = "the trials will decide which version counts";

    // The note about earlier work names at most this many commits.
    private const int NamedCommitsMax = 4;

    private const string ChooseAdvice = $"in {Decisions.FileName}, write 'counts' beside one of them";

    private const string ChooseAgainAdvice =
        $"in {Decisions.FileName}, keep your old row, and write 'counts' in the new row of one of them";

    private const string RestoreAdvice =
        "; or resume once with the download and the roster that had the missing sources, and then with the latest ones";

    private const string ReplaceAdvice = "put its sources into a folder that is named after the student's login, in place of that file "
        + $"(if the download is an archive, unpack it first, and grade that folder); or set its score in {ResultsLayout.Adjustments}";

    /// <summary>Asks for the sources of a submission that can't be opened, for the reason that its <c>Refusal</c> gives.</summary>
    public static OpenQuestion AskAboutUnreadable(string name, SubmittedVersion version)
    {
        string fix = version.IsEmpty ? $"{ReplaceAdvice}, to 0 if the student has not begun the lab" : ReplaceAdvice;
        return new OpenQuestion(QuestionKind.Content, $"{name} can't be opened: {version.Refusal}", fix, DecisionRowNames: []);
    }

    /// <summary>Asks the instructor to pull or to choose a version, because commits of a clone's upstream branch could change the
    /// score.</summary>
    public static OpenQuestion AskToPull(string name, CloneState head, VersionSelection selection, List<WorkVersion> unpulled, int lateDays)
    {
        List<WorkVersion> all = [.. unpulled.Prepend(selection.Counted).Union(selection.Rivals)];
        string problem = $"the clone of {name} is out of date, and its upstream branch {PlainText.Line($"{head.Unpulled?.Name}")} could "
            + $"change the score: {ListOutcomes(all, NameOf, lateDays)}";
        string fix = $"run 'git pull --ff-only' in the clone; or, {ChooseAdvice}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. all.Where(version => !CannotBeChosen(version)).Select(NameOf)]);
    }

    /// <summary>Asks which commit the instructor meant by a time that was entered for the whole clone.</summary>
    public static OpenQuestion WhichCommitHasTime(string name, List<WorkVersion> commits, AttemptPolicy policy) =>
        WhichHasTime(name, kind: "commit", [.. commits.Select(commit => (commit, NameOf(commit), commit.CommittedAt))], policy);

    /// <summary>Asks which attempt the instructor meant by a time that was entered for the whole submission.</summary>
    /// <remarks>The rows have names such as <c>lab.zip~3f2a91c</c>, which stay valid if a new upload reuses the file name.</remarks>
    public static OpenQuestion WhichAttemptHasTime(string name, List<WorkVersion> attempts, AttemptPolicy policy) => WhichHasTime(
        name, kind: "attempt",
        [.. attempts.Select(one => (one, one.Lateness.Version.LabelWithHash, CandidateAttempts.OwnTimeOf(one)))], policy);

    /// <summary>Asks about a student who has no submission in this download, but had work in an earlier download.</summary>
    /// <param name="gone">That earlier work, the latest first. It must not be empty.</param>
    public static OpenQuestion AskAboutMissingWork(RosterStudent member, List<WorkVersion> gone)
    {
        var savedCopy = gone[0].LoadSources().Path;
        string fix = $"copy {(Directory.Exists(savedCopy) ? savedCopy.Shown : "that work")} into the download as the folder {member.Login}";
        // A plain folder has neither the upload's time nor Canvas's late mark (IsLate), so the instructor must enter the time.
        if (gone[0].Lateness.At is not null || gone[0].LoadSources().IsLate == true)
            fix += $", and write its time beside {member.Login} in {Decisions.FileName}";
        fix += $"; or write 'ignore' beside each such attempt in {Decisions.FileName}; or set the score in {ResultsLayout.Adjustments}";
        string problem =
            $"{member.Label} has no submission, but an earlier download had {NameList.JoinShortened(gone.Select(LabelAndTime))}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. gone.Select(NameOf)]);
    }

    /// <summary>Asks whether the selected version counts, or one of its rivals, which should perhaps count instead.</summary>
    public static OpenQuestion WhichCounts(string name, VersionSelection selection, AttemptPolicy policy, int lateDays)
    {
        var all = selection.Rivals.Prepend(selection.Counted).DistinctBy(version => version.LoadSources().Label).ToList();
        bool hasCommits = all.Exists(version => version.LoadSources().IsCommitNotCheckedOut);
        var unchoosable = all.FindAll(CannotBeChosen);
        // The latest attempt lacks files of an earlier attempt, so the student may have meant the two to be combined.
        bool mayBelongTogether = policy != AttemptPolicy.Best
            && selection.Rivals.Any(other => UploadDoubts.MayBePartialUpload(other, selection.Counted));

        string fix = ChooseAdvice;
        // Add advice for each special case: a commit that can't be read, earlier work whose saved sources can't be read, earlier work
        // without a time, and a partial upload.
        if (unchoosable.Exists(version => version.PastRecord is null))
            fix += "; or fetch what the clone lacks, as with 'git fetch --unshallow'";
        if (all.Exists(version => version.LoadSources() is { PastRecord: not null, Refusal: not null })) fix += RestoreAdvice;
        if (all.Exists(HasLostItsTime)) fix += "; if an earlier download's attempt was late, write its time in that row, too";
        if (mayBelongTogether) fix += "; or, if they belong together, copy the missing files into the latest attempt";

        string problem = $"it is not clear which version of {name} counts: {ListOutcomes(all, RowOf, lateDays)}";
        // --attempts best never picks an unmerged branch or an unreadable version by itself, so it can't settle a question about them.
        bool areAllEligible = selection.Rivals.All(rival => rival.Branch is null && rival.LoadSources().Refusal is null);
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. all.Except(unchoosable).Select(RowOf)])
        {
            // Work that an earlier run saw may already have a filled-in row, so ask for a new row.
            IsRepeated = all.Exists(version => version.PastRecord is not null),
            // Suggest --attempts best to an instructor who uses the default policy, if that option would end the question.
            IsSettledByBest = policy == AttemptPolicy.Ask && selection.BestWouldSettle && areAllEligible && !mayBelongTogether,
        };

        // If other commits are on offer, the checked-out sources are named by their commit, too. Otherwise the labels are valid row names.
        string RowOf(WorkVersion version) => hasCommits ? NameOf(version) : version.LoadSources().Label;
    }

    /// <summary>Asks whether the instructor's earlier choice of a version still holds, now that newer work may get more points.</summary>
    /// <remarks>For example: "ana has newer work than your answer: you chose v1.zip, which gets 20 points, but v3.zip (1 day late) gets 27
    /// points".</remarks>
    public static OpenQuestion WhichCountsNow(string name, VersionSelection selection, InstructorAnswer answer, int lateDays)
    {
        var newer = selection.Rivals.DistinctBy(NameOf).ToList();
        string old = $"you chose {PlainText.Line(answer.RowName)}, which {DescribeOutcome(selection.Counted, lateDays)}";
        string problem = $"{name} has newer work than your answer: {old}, but {ListOutcomes(newer, NameOf, lateDays)}";
        // Usually each newer version gets a row. But suppose that the instructor chose Ana's submission over her teammate Ben's, and the
        // newer work is Ben's. Then answer.Submission is "ben", and that one row stands for all of his versions.
        var rows = newer.Where(version => !CannotBeChosen(version)).Select(version => answer.Submission ?? NameOf(version));
        // The old choice gets a new row, too. Filling it in tells Labs that the instructor has seen the newer work and stands by the
        // choice.
        string[] rowNames = [.. rows.Prepend(answer.RowName).Distinct()];
        return new OpenQuestion(QuestionKind.Score, problem, ChooseAgainAdvice, rowNames) { IsRepeated = true };
    }

    /// <summary>Explains a choice that may be surprising; null if there is nothing to explain.</summary>
    /// <remarks>The note says the first of these that applies: why a version other than the latest counts, which commits were tried before
    /// accepting a 0, or which commits have a smaller penalty than the version that counts.</remarks>
    public static ScoreFact? WhyThisVersion(VersionList versions, VersionSelection selection, AttemptPolicy policy)
    {
        var counted = selection.Counted;
        // A ReviewReason puts the student on the list that the instructor checks before uploading the grades.
        if (versions.IsChosenByInstructor)
            return new ScoreFact($"{NameOf(counted)} counts ({Decisions.FileName})", ReviewReasons.Version);

        if (counted.PastRecord is not null)
            return new ScoreFact(
                $"{PlainText.Line(counted.Name)} from an earlier download counts, as the best attempt", ReviewReasons.Version);

        if (counted.LoadSources().IsCommitNotCheckedOut)
            return new ScoreFact(
                $"{counted.LoadSources().Label} counts, because it gets more points than the latest work", ReviewReasons.Version);

        var tried = selection.Tried.Where(version => version.LoadSources().IsCommitNotCheckedOut && version.Recall().HasResult).ToList();
        if (tried.Count > 0)
            return new ScoreFact(DescribeTriedCommits(tried), ReviewReasons.Version);

        return AboutEarlierWork(versions, counted, policy);
    }

    // Names the commits that have a smaller penalty than the version that counts; null if there are none. It considers only the
    // CompetingCommits: the last commit of each penalty period, such as the last before the deadline, and a few commits of unmerged
    // branches.
    private static ScoreFact? AboutEarlierWork(VersionList versions, WorkVersion counted, AttemptPolicy policy)
    {
        var earlier = versions.CompetingCommits.Where(commit => IsLessLate(commit, counted) && commit.LoadSources().MayHaveWork)
            .DistinctBy(commit => commit.LoadSources().Label).Take(NamedCommitsMax).ToList();
        if (earlier.Count == 0)
            return null;

        if (policy == AttemptPolicy.Best)
        {
            var outcomes = earlier.Select(commit => $"{LabelAndTime(commit)}, which {WhyNotCounted(commit, counted)}");
            return new ScoreFact($"there is earlier work in {string.Join(", and in ", outcomes)}", ReviewReasons.Version);
        }

        string advice = $"which the instructor can choose with 'counts' beside {string.Join(" or ", earlier.Select(NameOf))} in "
            + $"{Decisions.FileName}, or with --attempts best";
        return new ScoreFact(
            $"there is earlier work in {string.Join(" and ", earlier.Select(LabelAndTime))}, {advice}", ReviewReasons.Version);
    }

    /// <summary>Points out that the instructor's choice excludes the submission's latest work; null if it doesn't.</summary>
    public static ScoreFact? AboutLaterWork(VersionList versions, WorkVersion counted)
    {
        // Take the latest version that the choice excludes. Skip a choice between two submissions, which excludes another submission's
        // work.
        var latest = versions.Answers.FirstOrDefault(answer => answer.Submission is null)?.ExcludedVersions.Latest;
        if (latest is null) return null;
        bool isLater = latest.LoadSources().AttemptsAgo < counted.LoadSources().AttemptsAgo || latest.Lateness.At > counted.Lateness.At;
        if (!isLater) return null;

        string name = PlainText.Line(NameOf(latest));
        return new ScoreFact($"{Decisions.FileName} leaves out the later work in {name}{TimeSuffix(latest)}", ReviewReasons.Version);
    }

    /// <summary>Says how many points a version that doesn't count would get, with "up to" if its time is uncertain.</summary>
    /// <param name="score">The version's score before the late penalty.</param>
    /// <param name="points">The most that it would keep after the penalty.</param>
    public static string WouldGet(WorkVersion version, int score, decimal points) =>
        $"{PlainText.Line(version.Name)}{TimeSuffix(version)} would get {PointsOrBound(version, score, points)}";

    /// <summary>Says which points of the version that counts the instructor has replaced by setting the score.</summary>
    /// <inheritdoc cref="WouldGet"/>
    public static string Replaced(WorkVersion version, int score, decimal points) =>
        $"the set score replaces {PointsOrBound(version, score, points)}";

    private static string PointsOrBound(WorkVersion version, int score, decimal points)
    {
        // The time is uncertain in three cases, in the order of the code:
        // - An earlier run recorded the work without a time.
        // - The evidence about the time or an extension would raise a question. With othersHaveTimes: false, a missing time alone doesn't.
        // - This commit has its time from a row for the whole clone, and the instructor may have meant another commit.
        bool isUnclear = HasLostItsTime(version) || version.Lateness.FindQuestion(score, othersHaveTimes: false) is not null
            || (version.Git is { } head && version.Lateness.Times.Override.CommitWithCloneOverride == head);
        return $"{(isUnclear ? "up to " : "")}{Points(points)}";
    }

    // Asks, for example, "it is not clear which commit the time beside ana is for: ana~3f2a91c (24 Oct 20:00, on time) has 28 points before
    // any penalty; ...". Each candidate's At is the time that it would have without the instructor's entry, if that is known.
    private static OpenQuestion WhichHasTime(
        string name, string kind, List<(WorkVersion Version, string Row, DateTimeOffset? At)> candidates, AttemptPolicy policy)
    {
        var outcomes = candidates.Select(one =>
            $"{one.Row} ({(one.At is { } at ? one.Version.Lateness.DescribeTime(at) : "time unknown")}) "
            + $"has {Count(one.Version.Recall().Score, "point")} before any penalty");
        string fix = $"in {Decisions.FileName}, move the time from the submission's name to the row of that {kind}";
        if (policy != AttemptPolicy.Best) fix += ", and write 'counts' there";
        string problem = $"it is not clear which {kind} the time beside {name} is for: {NameList.JoinShortened(outcomes)}";
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. candidates.Select(one => one.Row)]) { AsksForTime = true };
    }

    // Whether work from an earlier run has no known time, and may have been late. IsLate is null on platforms other than Canvas.
    private static bool HasLostItsTime(WorkVersion version) =>
        version is { PastRecord: not null, Lateness.At: null } && version.LoadSources().IsLate != false;

    private static string Points(decimal points) => $"{PointsText.Format(points)} {(points == 1 ? "point" : "points")}";

    private static string NameOf(WorkVersion version) => version.Name;

    private static string LabelAndTime(WorkVersion commit) => commit.LoadSources().Label + TimeSuffix(commit);

    // Whether a version could never be scored, and so gets no row. Its sources can't be opened (Refusal), and one of these holds:
    // - It is a commit other than the checked-out one.
    // - An earlier run recorded it, but stored no result. The pattern doesn't match if PastRecord itself is null.
    private static bool CannotBeChosen(WorkVersion version) =>
        version.LoadSources() is { Refusal: not null } and ({ IsCommitNotCheckedOut: true } or { PastRecord.LatestResult: null });

    // Whether the version is the placeholder for the commits that a shallow clone lacks. Its date is meaningless.
    private static bool IsAbsentFromClone(WorkVersion version) => version.Git?.Snapshot?.EarliestCommit == GitCommit.Missing;

    // PointsUpperBound is what a perfect solution would get after the penalty. It can differ within a day, as with an hourly penalty.
    private static bool IsLessLate(WorkVersion commit, WorkVersion counted) =>
        !IsAbsentFromClone(commit)
            && (commit.Lateness.Days < counted.Lateness.Days
                || commit.PointsUpperBound(lateDays: 0) > counted.PointsUpperBound(lateDays: 0));

    private static string DescribeTriedCommits(List<WorkVersion> tried)
    {
        List<string> places = [];
        var earlier = tried.Where(commit => commit.Branch is null).DistinctBy(commit => commit.LoadSources().ResultKey).ToList();
        if (earlier.MinBy(commit => commit.Lateness.At) is { } oldest)
            places.Add($"{Count(earlier.Count, "earlier commit")}, back to {LabelAndTime(oldest)}");

        places.AddRange(tried.Select(commit => commit.Branch).OfType<string>().Distinct().Select(branch => $"the branch {branch}"));
        return $"the grader also tried {string.Join(", and ", places)}, but found no points";
    }

    // Returns the words that follow "which" in the note about an earlier commit. RecallPoints is null if the commit has no result.
    private static string WhyNotCounted(WorkVersion commit, WorkVersion counted)
    {
        if (commit.RecallPoints(lateDays: 0) is not null)
            return DescribeOutcome(commit, lateDays: 0);

        if (counted.RecallPoints(lateDays: 0) is { } points && commit.PointsUpperBound(lateDays: 0) <= points)
            return "can't get more points";

        return commit.Recall().Stage == VersionStage.BeyondLimit ? "is not graded" : "counts only if it gets more points";
    }

    // Returns a suffix for a version's name, such as " (24 Oct 20:00, on time)" or " (2 days late)"; empty if there is nothing to say.
    private static string TimeSuffix(WorkVersion version)
    {
        var lateness = version.Lateness;
        if (version.PastRecord is { IsMissingFromDownload: true } former)
        {
            string known = former.LatestResult is null ? "seen earlier" : "graded earlier";
            return lateness.At is { } then ? $" ({known}; {lateness.DescribeTime(then)})" : $" ({known})";
        }

        if (version.Git is null || IsAbsentFromClone(version) || lateness.At is not { } at)
            return lateness.Days == 0 ? "" : $" ({Count(lateness.Days, "day")} late)";

        string branch = version.Branch is null ? "" : $", on the branch {version.Branch}";
        return $" ({lateness.DescribeTime(at)}{branch})";
    }

    // Joins each version's name, time and points. Commits that were left ungraded because there were too many (BeyondLimit) come last,
    // because JoinShortened cuts off the end of a long list.
    private static string ListOutcomes(List<WorkVersion> versions, Func<WorkVersion, string> nameOf, int lateDays)
    {
        var byLimit = versions.ToLookup(version => version.Recall().Stage == VersionStage.BeyondLimit);
        var outcomes = byLimit[false].Concat(byLimit[true])
            .Select(one => $"{nameOf(one)}{TimeSuffix(one)} {DescribeOutcome(one, lateDays)}");
        return NameList.JoinShortened(outcomes)
            + (byLimit.Contains(true) ? $"; only {VersionResults.CommitsMax} earlier commits are graded" : "");
    }

    private static string DescribeOutcome(WorkVersion version, int lateDays)
    {
        if (version.LoadSources().Refusal is { } refusal)
            return $"can't be opened ({refusal})";

        if (version.LoadSources().IsUnchanged)
            return "is the unchanged skeleton";

        if (version.RecallPoints(lateDays) is { } points)
            return $"gets {Points(points)}";

        return "may get points";
    }
}
