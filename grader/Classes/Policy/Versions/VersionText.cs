using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Writes what the instructor reads about the choice among a student's versions: the open questions, and the notes that explain a
/// score.</summary>
/// <remarks>
/// <para>A <i>version</i> is an upload, a folder in an upload, or a commit. It comes from the current <i>download</i> of the class's
/// submissions, or from the record of an earlier run (<c>PastRecord</c>). One version is selected to count, and its <i>rivals</i> are the
/// versions that should perhaps count instead. Other classes decide what to ask. A parameter <c>name</c> is the submission's name.</para>
/// <para>An <see cref="OpenQuestion"/> has a problem, advice on how to fix it, and the names of the rows that are added to
/// <c>decisions.csv</c>. For example, the rows <c>ana~3f2a91c</c> and <c>ana~77b01de</c> offer two commits, and the instructor writes
/// 'counts' beside one of them. These names are read back, so they must stay exact. A <see cref="ScoreFact"/> is a note in the explanation
/// of a score. All texts are clauses without a full stop.</para>
/// <para>Nothing here may start grading, so call a version's <c>Recall</c> methods, which read known results, and never its <c>Grade</c>
/// methods.</para>
/// </remarks>
internal static class VersionText
{
    // The note about earlier work names at most this many commits.
    private const int NamedCommitsMax = 4;

    private const string Choose = $"in {Decisions.FileName}, write 'counts' beside one of them";

    private const string ChooseAgain = $"in {Decisions.FileName}, keep your old row, and write 'counts' in the new row of one of them";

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
            + $"change the score: {Outcomes(all, NameOf, lateDays)}";
        string fix = $"run 'git pull --ff-only' in the clone; or, {Choose}";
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
        string problem = $"{member.Label} has no submission, but an earlier download had {NameList.JoinShortened(gone.Select(Describe))}";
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

        string fix = Choose;
        // Add advice for each special case: a commit that can't be read, earlier work whose saved sources can't be read, earlier work
        // without a time, and a partial upload.
        if (unchoosable.Exists(version => version.PastRecord is null))
            fix += "; or fetch what the clone lacks, as with 'git fetch --unshallow'";
        if (all.Exists(version => version.LoadSources() is { PastRecord: not null, Refusal: not null })) fix += RestoreAdvice;
        if (all.Exists(HasLostItsTime)) fix += "; if an earlier download's attempt was late, write its time in that row, too";
        if (mayBelongTogether) fix += "; or, if they belong together, copy the missing files into the latest attempt";

        string problem = $"it is not clear which version of {name} counts: {Outcomes(all, RowOf, lateDays)}";
        // --attempts best never picks an unmerged branch or an unreadable version by itself, so it can't settle a question about them.
        bool areAllEligible = selection.Rivals.All(rival => rival.Branch is null && rival.LoadSources().Refusal is null);
        return new OpenQuestion(QuestionKind.Score, problem, fix, [.. all.Except(unchoosable).Select(RowOf)])
        {
            // IsRepeated adds a new row even for a name whose old row is filled in.
            // IsSettledByBest makes the grader suggest --attempts best.
            IsRepeated = all.Exists(version => version.PastRecord is not null),
            IsSettledByBest = policy == AttemptPolicy.Ask && selection.BestWouldSettle && areAllEligible && !mayBelongTogether,
        };

        // A commit's label, such as "commit 3f2a91c", is not a row name in decisions.csv. Its name, such as ana~3f2a91c, is.
        string RowOf(WorkVersion version) => hasCommits ? NameOf(version) : version.LoadSources().Label;
    }

    /// <summary>Asks whether the instructor's earlier choice of a version still holds, now that newer work may get more points.</summary>
    public static OpenQuestion WhichCountsNow(string name, VersionSelection selection, InstructorAnswer answer, int lateDays)
    {
        var newer = selection.Rivals.DistinctBy(NameOf).ToList();
        string old = $"you chose {PlainText.Line(answer.RowName)}, which {Outcome(selection.Counted, lateDays)}";
        string problem = $"{name} has newer work than your answer: {old}, but {Outcomes(newer, NameOf, lateDays)}";
        // If the instructor chose between two submissions, answer.Submission names the rejected one, and its row stands for its versions.
        var rows = newer.Where(version => !CannotBeChosen(version)).Select(version => answer.Submission ?? NameOf(version));
        // The old choice gets a new row, too. Filling it in tells Labs that the instructor has seen the newer work and stands by the
        // choice.
        string[] rowNames = [.. rows.Prepend(answer.RowName).Distinct()];
        return new OpenQuestion(QuestionKind.Score, problem, ChooseAgain, rowNames) { IsRepeated = true };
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
            var outcomes = earlier.Select(commit => $"{Describe(commit)}, which {WhyNotCounted(commit, counted)}");
            return new ScoreFact($"there is earlier work in {string.Join(", and in ", outcomes)}", ReviewReasons.Version);
        }

        string advice = $"which the instructor can choose with 'counts' beside {string.Join(" or ", earlier.Select(NameOf))} in "
            + $"{Decisions.FileName}, or with --attempts best";
        return new ScoreFact($"there is earlier work in {string.Join(" and ", earlier.Select(Describe))}, {advice}", ReviewReasons.Version);
    }

    /// <summary>Points out that the instructor's choice excludes the submission's latest work; null if it doesn't.</summary>
    public static ScoreFact? AboutLaterWork(VersionList versions, WorkVersion counted)
    {
        // An answer is the instructor's choice of a version. Its Submission is null if it chose among this submission's own versions.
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
    public static string WouldGet(WorkVersion version, int score, decimal points)
    {
        // The time is uncertain in three cases:
        // - An earlier run recorded the work without a time.
        // - The evidence about the time or an extension would raise a question.
        // - The instructor entered the time for the whole clone, so it may be meant for another commit.
        bool isUnclear = HasLostItsTime(version) || version.Lateness.FindQuestion(score, othersHaveTimes: false) is not null
            || (version.Git is { } head && version.Lateness.Times.Override.CommitWithCloneOverride == head);
        return $"{PlainText.Line(version.Name)}{TimeSuffix(version)} would get {(isUnclear ? "up to " : "")}{Points(points)}";
    }

    // "kind" is the word "commit" or "attempt". Each candidate comes with the time that it has without the override, if that is known.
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

    private static string Describe(WorkVersion commit) => commit.LoadSources().Label + TimeSuffix(commit);

    // An unreadable commit, or unreadable earlier work without a stored result, could never be scored, so it is not offered as a choice.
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
            places.Add($"{Count(earlier.Count, "earlier commit")}, back to {Describe(oldest)}");

        places.AddRange(tried.Select(commit => commit.Branch).OfType<string>().Distinct().Select(branch => $"the branch {branch}"));
        return $"the grader also tried {string.Join(", and ", places)}, but found no points";
    }

    // Returns the words that follow "which" in the note about an earlier commit. RecallPoints is null if the commit has no result.
    private static string WhyNotCounted(WorkVersion commit, WorkVersion counted)
    {
        if (commit.RecallPoints(lateDays: 0) is not null)
            return Outcome(commit, lateDays: 0);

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

    // Joins each version's name, time and points. Only a limited number of commits are graded, and those beyond the limit come last,
    // because JoinShortened cuts off the end of a long list.
    private static string Outcomes(List<WorkVersion> versions, Func<WorkVersion, string> nameOf, int lateDays)
    {
        var byLimit = versions.ToLookup(version => version.Recall().Stage == VersionStage.BeyondLimit);
        var outcomes = byLimit[false].Concat(byLimit[true]).Select(one => $"{nameOf(one)}{TimeSuffix(one)} {Outcome(one, lateDays)}");
        return NameList.JoinShortened(outcomes)
            + (byLimit.Contains(true) ? $"; only {VersionResults.CommitsMax} earlier commits are graded" : "");
    }

    private static string Outcome(WorkVersion version, int lateDays)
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
