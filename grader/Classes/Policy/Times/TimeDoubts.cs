namespace Labs.Grader.Classes;

/// <summary>Turns a missing or doubtful submission time, or a doubtful extension, into a question for the instructor, so that the grader
/// never has to guess a late penalty.</summary>
/// <remarks>
/// <para>For example, the deadline is midnight, the roster says 23:50, and the download says 00:10. The two times give different scores, so
/// the instructor is asked. With 23:50 and 23:55, nobody is asked. The usual answer is an <i>override</i>: a time entered in
/// <c>decisions.csv</c>, which replaces all other evidence.</para>
/// <para><c>times.All</c> lists the evidence, and its first entry is the <i>time that counts</i>. Every parameter <c>at</c> must be that
/// time. <see cref="Lateness.FindQuestion"/> calls <see cref="WithoutTime"/> if the list is empty. Otherwise it reports the first problem
/// that these checks find, of which 1 to 3 are <see cref="AboutTime"/> and 4 is <see cref="AboutExtensions"/>:</para>
/// <list type="number">
/// <item>The time may be stale, because an earlier run saw it with other sources.</item>
/// <item>Other evidence gives another score, or the time looks like a typo.</item>
/// <item>The learning platform (Canvas or Moodle) disagrees about whether the work is late.</item>
/// <item>An extension can't be read, or looks like a typo.</item>
/// </list>
/// <para>A new check must also be covered by <see cref="ScoreUpperBound"/>. Run <c>CourseRulesTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
/// <param name="name">The submission's name.</param>
/// <param name="classDeadline">The deadline without extensions, against which dates and extensions are checked for plausibility.</param>
/// <param name="teamDeadline">The deadline with the team's longest extension, from which the score is computed. In both deadlines, the
/// penalty already allows for any free late days that the student spends on this lab.</param>
internal sealed class TimeDoubts(string name, SubmittedVersion version, VersionTimes times, Deadline classDeadline, Deadline teamDeadline)
{
    private const string EnterTimeFix = $"write its time in the column 'submitted' of {Decisions.FileName}";

    // A heuristic: a date that is further than this from the deadline probably has the wrong year, or its day and month swapped.
    private static readonly TimeSpan DistanceMax = TimeSpan.FromDays(180);

    /// <summary>The points of the scenarios, before the late penalty.</summary>
    public required int Score { get; init; }

    /// <summary>The current score, which must equal <c>teamDeadline.ScoreAfterPenalty(Score, at)</c> if there is a time.</summary>
    public required decimal ScoreAfterPenalty { get; init; }

    private bool CostsPoints => ScoreAfterPenalty < Score;

    /// <summary>Returns the question about a submission that has no time, or null if it can simply count as on time.</summary>
    /// <param name="othersHaveTimes">Whether most submissions have a time, which makes a missing time suspicious.</param>
    public OpenQuestion? WithoutTime(bool othersHaveTimes)
    {
        // Canvas exports no times, and only marks work as late or on time. IsLate is that mark, and is null on other platforms.
        if (version.IsLate == false)
            return null;

        // If a cell of the roster should have held the time but gave none, offer correcting that cell as a second fix.
        var unreadCell = times.RosterRows.SelectMany(row => row.UnreadTimes).FirstOrDefault();
        string fix = unreadCell is null ? EnterTimeFix : $"{EnterTimeFix}; or {unreadCell.Fix}";

        // The submission has an override, but that was entered for an earlier upload, which this upload has replaced.
        if (version.OverrideRows.OfReplaced is { } old)
            return Ask($"has changed since its time {old} was read from the {DeclaredTime.FromDecision}", $"keep the old row, and {fix}");

        if (version.IsLate == true)
            return Ask("is marked as late, but the time is unknown", fix);

        if (version.Uploads is [{ UnreadTime: { } text }, ..])
            return AskWithSentence($"{name}'s submission time '{text}' can't be read", fix);

        if (unreadCell is not null)
            return Ask($"has no known time, but {unreadCell.Problem}", fix);

        if (version.Git is not null)
            return Ask("has no known time, because its clone has no commit with these sources that Git can read", fix);

        // Work from an earlier download (PastRecord) is exempt: without a time, it counts only if the instructor chooses it anyway.
        return othersHaveTimes && version.PastRecord is null ? Ask("has no known time, although most submissions have one", fix) : null;
    }

    /// <summary>Returns the question about the time that counts (<paramref name="at"/>), or null if nothing speaks against it.</summary>
    public OpenQuestion? AboutTime(DateTimeOffset at)
    {
        // The student may have changed the work, or the instructor may have assigned other work to the student. The fix depends on where
        // the time came from:
        // - an override: enter a new time, or delete the earlier run's record to confirm the old time;
        // - the roster: the same, or export a newer roster;
        // - an override for a whole Git clone, which doesn't say which commit it is for: move it to that commit's row.
        if (times.BoundToOtherSources is { } old)
        {
            string fix = $"{EnterTimeFix}; if the old time is still right, delete the lines of {old.Name} in {ResultsLayout.Times}";
            if (old.Origin != DeclaredTime.FromDecision)
                fix = $"use a roster that is as new as the download, or {fix}";
            if (times.Override.CommitWithCloneOverride is not null)
                fix = $"in {Decisions.FileName}, move the time to the commit that it is for, as in {times.Override.RowToAsk}";
            return Ask($"has the time {old.ClockText} from the {old.Origin}, but an earlier run saw that time with other files", fix);
        }

        if (DescribeContradiction(at) is { } problem)
            return AskWithSentence(problem, EnterTimeFix);

        return DescribeConflictingMark(at) is { } mark
            ? AskWithSentence($"{name}'s submission time is {times.All[0]}, but {mark}", EnterTimeFix)
            : null;
    }

    /// <summary>Returns the question about an extension that can't be read or looks like a typo, or null if there is none.</summary>
    /// <param name="at">The time that counts.</param>
    /// <param name="team">The roster rows of everyone who shares the score.</param>
    public OpenQuestion? AboutExtensions(DateTimeOffset at, IReadOnlyList<RosterStudent> team)
    {
        // First look for a cell that may grant an extension, but could not be read with certainty.
        var unreadCell = team.SelectMany(row => row.UnreadExtensions).FirstOrDefault(cell => CouldHelp(cell.Value, at));
        if (unreadCell is not null)
            return new OpenQuestion(QuestionKind.Score, $"{name} is late, but {unreadCell.Problem}", unreadCell.Fix, DecisionRowNames: []);

        // Skip Moodle's rows. They list a due date for every student, extended or not, and Moodle's late marks are checked separately.
        foreach (var row in team.Where(row => !row.IsFromMoodle))
        {
            foreach (var extension in row.Extensions)
            {
                if (DescribeSuspiciousEnd(extension, at) is not { } end) continue;
                string problem = $"{name} is late, and {row.Place} has an extension {extension}, which ends {end} the deadline";
                return new OpenQuestion(
                    QuestionKind.Score, problem, "correct the date in the roster, or write the extension as a number of days",
                    DecisionRowNames: []);
            }
        }

        return null;
    }

    /// <summary>Returns the most points that could be left after the penalty, however the instructor answers these questions.</summary>
    /// <remarks><see cref="VersionSearch"/> skips a version if this bound can't beat the best points. So if you add a question about a
    /// time, make sure that the bound covers its most favorable answer.</remarks>
    /// <inheritdoc cref="AboutExtensions"/>
    public decimal ScoreUpperBound(DateTimeOffset at, IReadOnlyList<RosterStudent> team)
    {
        if (AboutExtensions(at, team) is not null)
            return Score;

        // The Git history suggests one other time, as after a rebase, so take the better of the two. AboutTime can be skipped: the commit's
        // date is the only evidence here, so there is no roster time, override or late mark to dispute.
        if (times.DoubtAboutCommit is { } doubt)
            return Math.Max(ScoreAfterPenalty, teamDeadline.ScoreAfterPenalty(Score, doubt.At));

        return AboutTime(at) is null ? ScoreAfterPenalty : Score;
    }

    // Asks for the time with a sentence whose subject is the submission, as in "ana is marked as late".
    private OpenQuestion Ask(string problem, string fix) => AskWithSentence($"{name} {problem}", fix);

    // Also adds a row for this version to decisions.csv, in which the instructor can enter the time.
    private OpenQuestion AskWithSentence(string sentence, string fix) =>
        new(QuestionKind.Score, sentence, fix, [times.Override.RowToAsk]) { AsksForTime = true };

    private bool ChangesScore(DateTimeOffset other) => teamDeadline.ScoreAfterPenalty(Score, other) != ScoreAfterPenalty;

    // Describes other evidence that would change the score, or a time that is implausible. Returns null if there is neither.
    private string? DescribeContradiction(DateTimeOffset at)
    {
        var first = times.All[0];
        if (times.All.FirstOrDefault(time => ChangesScore(time.At.ToInstant(classDeadline.Zone))) is { } other)
            return $"{name} has two times: {first} and {other}";

        // A date without a time of day counts as the end of that day, but the work may have arrived at its start.
        var startOfDay = first.At with { Clock = first.At.Clock.Date.AtMidnight() };
        if (first.At.IsDateOnly && ChangesScore(startOfDay.ToInstant(classDeadline.Zone)))
            return $"{name} has only a date ({first.Source}), but the penalty depends on the time of day";

        // A date long after the deadline is accepted in an override, because entering one is how the instructor confirms that the work
        // really was that late.
        bool isLongBefore = classDeadline.End - at > DistanceMax;
        bool isLongAfter = at - classDeadline.End > DistanceMax && times.Override.Time is null;
        // Look for typos only in times that the instructor may have typed. Declared has the roster's times, or an override in a row such as
        // 'ana' or 'lab.zip'. IsTiedToSources covers an override in a row for the exact sources, such as 'lab.zip~3f2a91c'.
        if ((times.Declared.Any() || times.Override.IsTiedToSources) && (isLongBefore || isLongAfter))
            return $"{name}'s submission time is {first}, which is more than {DistanceMax.Days} days from the deadline";

        if (times.DoubtAboutCommit is { } doubt && ChangesScore(doubt.At))
            return $"{name}'s submission time is {first}, but {doubt.Reason}";

        return null;
    }

    // Describes a late mark from Canvas or Moodle that contradicts the time that counts, or returns null. This happens, for example, when
    // the platform has a different due date than the grader. An override settles the matter.
    private string? DescribeConflictingMark(DateTimeOffset at)
    {
        if (times.Override.Time is not null)
            return null;

        if (version.IsLate == false && CostsPoints)
            return "Canvas doesn't mark it as late";

        // Skip earlier uploads and other commits, because the remaining checks apply only to the latest upload.
        if (version.AttemptsAgo > 0 || version.IsCommitNotCheckedOut)
            return null;

        // A platform has no grace period, and counts the seconds of the deadline's minute, so it may call 23:59:30 late when the grader
        // doesn't. Its late mark is a contradiction only if the work would be on time even a minute later and without grace.
        bool isClearlyOnTime = (classDeadline with { GraceMinutes = 0 }).DaysLate(at.AddMinutes(1)) == 0;
        if (version.IsLate == true && isClearlyOnTime)
            return "Canvas marks it as late";

        // Take any non-empty mark among the team's rows, such as "2 days late". Max does that because strings sort after "", Moodle's mark
        // for on-time work. The result is null if no row is Moodle's.
        if (times.RosterRows.Max(row => row.LateMark) is not { } lateMark)
            return null;

        if (lateMark.Length == 0)
            return CostsPoints ? "Moodle doesn't mark it as late" : null;

        return isClearlyOnTime || DelayChangesScore(lateMark) ? $"Moodle says '{lateMark}'" : null;
    }

    // Whether the delay in Moodle's mark, such as "1 day 10 hours late", would give another score. SumIn parses it as a duration. Moodle
    // may count the delay from the class's deadline or from the end of an extension, so both interpretations must disagree with our score.
    private bool DelayChangesScore(string lateMark) =>
        Extension.SumIn(lateMark) is { } delay && ChangesScore(classDeadline.End + delay) && ChangesScore(teamDeadline.End + delay);

    // Whether a doubtful cell could raise the score. apparentExtension is what the cell seems to grant, or null if it can't be parsed.
    private bool CouldHelp(Extension? apparentExtension, DateTimeOffset at)
    {
        if (apparentExtension is not null)
            return classDeadline.WithExtensions([apparentExtension]).ScoreAfterPenalty(Score, at) > ScoreAfterPenalty;

        // If the team has a readable extension, take that as the answer to what the unparsable cell means.
        bool isExtended = teamDeadline.End > classDeadline.End;
        return CostsPoints && !isExtended;
    }

    // Returns "before" or "long after" if the extension's end date is implausible, relative to the class's deadline, and matters for the
    // score. Otherwise returns null, as it does for an extension that is given as a duration.
    private string? DescribeSuspiciousEnd(Extension extension, DateTimeOffset at)
    {
        if (extension.Until?.ToInstant(classDeadline.Zone) is not { } until)
            return null;

        if (until < classDeadline.End)
            return CostsPoints ? "before" : null;

        bool savesPoints = classDeadline.ScoreAfterPenalty(Score, at) < ScoreAfterPenalty;
        return savesPoints && until - classDeadline.End > DistanceMax ? "long after" : null;
    }
}
