namespace Labs.Grader.Classes;

/// <summary>Looks for evidence about a submission's time that would lead to another score, and turns it into a question.</summary>
/// <param name="classDeadline">The class's deadline, with the shared late days that the student spends.</param>
/// <param name="teamDeadline">The same, after the team's extensions.</param>
internal sealed class TimeDoubts(string name, SubmittedVersion version, VersionTimes times, Deadline classDeadline, Deadline teamDeadline)
{
    private const string WriteTime = $"write its time in the column 'submitted' of {Decisions.FileName}";

    // A time that is further from the deadline probably has a wrong year, or its numbers in another order.
    private static readonly TimeSpan DistanceMax = TimeSpan.FromDays(180);

    /// <summary>The points of the scenarios.</summary>
    public required int Score { get; init; }

    /// <summary>What the time that counts leaves of them.</summary>
    public required decimal Kept { get; init; }

    private bool CostsPoints => Kept < Score;

    /// <summary>Returns the question about a submission that has no time; null if it can count as on time.</summary>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public OpenQuestion? WithoutTime(bool othersHaveTimes)
    {
        if (version.IsLate == false)
            return null;

        var unread = times.RosterRows.SelectMany(row => row.UnreadTimes).FirstOrDefault();
        string fix = unread is null ? WriteTime : $"{WriteTime}; or {unread.Fix}";

        if (version.OverrideOfReplaced is { } old)
            return Ask($"has changed since its time {old} was read from the {DeclaredTime.FromDecision}", $"keep the old row, and {fix}");

        if (version.IsLate == true)
            return Ask("is marked as late, but the time is unknown", fix);

        if (version.Uploads is [{ UnreadTime: { } text }, ..])
            return Question($"{name}'s submission time '{text}' can't be read", fix);

        if (unread is not null)
            return Ask($"has no known time, but {unread.Problem}", fix);

        if (version.Git is not null)
            return Ask("has no known time, because its clone has no commit with these sources that Git can read", fix);

        return othersHaveTimes && version.Recorded is null ? Ask("has no known time, although most submissions have one", fix) : null;
    }

    /// <summary>Returns the question about the time that counts; null if nothing speaks against it.</summary>
    public OpenQuestion? AboutTime(DateTimeOffset at)
    {
        if (times.BoundToOtherSources is { } old)
        {
            string fix = $"{WriteTime}; if the old time is still right, delete the lines of {old.Name} in {ResultsLayout.Times}";
            if (old.Origin != DeclaredTime.FromDecision)
                fix = $"use a roster that is as new as the download, or {fix}";
            if (times.Overrides.CommitWithCloneOverride is not null)
                fix = $"in {Decisions.FileName}, move the time to the commit that it is for, as in {times.Overrides.RowName}";
            return Ask($"has changed since its time {old.ClockText} was read from the {old.Origin}", fix);
        }

        if (Contradiction(at) is { } problem)
            return Question(problem, WriteTime);

        return PlatformsMark(at) is { } mark ? Question($"{name}'s submission time is {times.All[0]}, but {mark}", WriteTime) : null;
    }

    /// <summary>Returns the question about an extension that can't be read, or that looks like a slip; null if there is none.</summary>
    /// <param name="at">The time that counts.</param>
    /// <param name="team">The roster's rows of all who share the score.</param>
    public OpenQuestion? AboutExtensions(DateTimeOffset at, IReadOnlyList<RosterStudent> team)
    {
        var unread = team.SelectMany(row => row.UnreadExtensions).FirstOrDefault(cell => CouldHelp(cell.Value, at));
        if (unread is not null)
            return new OpenQuestion(QuestionKind.Score, $"{name} is late, but {unread.Problem}", unread.Fix, []);

        // Moodle lists everyone's due date, and has its own marks.
        foreach (var row in team.Where(row => !row.IsFromMoodle))
        {
            foreach (var extension in row.Extensions)
            {
                if (OddEnd(extension, at) is not { } end) continue;
                string problem = $"{name} is late, and {row.Place} has an extension {extension}, which ends {end} the deadline";
                return new OpenQuestion(
                    QuestionKind.Score, problem, "correct the date in the roster, or write the extension as a number of days", []);
            }
        }

        return null;
    }

    /// <summary>Returns the most points that any answer to these questions could leave.</summary>
    /// <remarks><see cref="VersionSearch"/> skips a version if this bound can't beat the best points. So if you add a question about a
    /// time, make sure that the bound covers its most favorable answer.</remarks>
    /// <inheritdoc cref="AboutExtensions"/>
    public decimal Highest(DateTimeOffset at, IReadOnlyList<RosterStudent> team)
    {
        if (AboutExtensions(at, team) is not null)
            return Score;

        if (times.DoubtAboutCommit is { } doubt)
            return Math.Max(Kept, teamDeadline.ScoreOf(Score, doubt.At));

        return AboutTime(at) is null ? Kept : Score;
    }

    private OpenQuestion Ask(string problem, string fix) => Question($"{name} {problem}", fix);

    private OpenQuestion Question(string sentence, string fix) =>
        new(QuestionKind.Score, sentence, fix, [times.Overrides.RowName]) { AsksForTime = true };

    private bool ChangesScore(DateTimeOffset other) => teamDeadline.ScoreOf(Score, other) != Kept;

    private string? Contradiction(DateTimeOffset at)
    {
        var first = times.All[0];
        if (times.All.FirstOrDefault(time => ChangesScore(time.At.In(classDeadline.Zone))) is { } other)
            return $"{name} has two times: {first} and {other}";

        var startOfDay = first.At with { Clock = first.At.Clock.Date.AtMidnight() };
        if (first.At.IsDateOnly && ChangesScore(startOfDay.In(classDeadline.Zone)))
            return $"{name} has only a date ({first.Source}), but the penalty depends on the time of day";

        bool isLongBefore = classDeadline.End - at > DistanceMax;
        bool isLongAfter = at - classDeadline.End > DistanceMax && times.Overrides.Time is null;
        if ((times.Declared.Any() || version.OverrideKind == OverrideKind.ForSources) && (isLongBefore || isLongAfter))
            return $"{name}'s submission time is {first}, which is more than {DistanceMax.Days} days from the deadline";

        if (times.DoubtAboutCommit is { } doubt && ChangesScore(doubt.At))
            return $"{name}'s submission time is {first}, but {doubt.Reason}";

        return null;
    }

    // A platform may have another due date than the grader. It knows no grace, and counts the seconds of the deadline's minute.
    private string? PlatformsMark(DateTimeOffset at)
    {
        if (times.Overrides.Time is not null)
            return null;

        if (version.IsLate == false && CostsPoints)
            return "Canvas doesn't mark it as late";

        // The other marks are about the latest attempt.
        if (version.AttemptsAgo > 0 || version.IsOtherCommit)
            return null;

        bool isEarly = (classDeadline with { GraceMinutes = 0 }).DaysLate(at.AddMinutes(1)) == 0;
        if (version.IsLate == true && isEarly)
            return "Canvas marks it as late";

        // Only Moodle's rows have a mark, which is empty for punctual work. So this picks one that says 'late', if there is any.
        if (times.RosterRows.Max(row => row.LateMark) is not { } lateMark)
            return null;

        if (lateMark.Length == 0)
            return CostsPoints ? "Moodle doesn't mark it as late" : null;

        return isEarly || DelayChangesScore(lateMark) ? $"Moodle says '{lateMark}'" : null;
    }

    // Moodle may count the delay from the class's deadline, or from the end of an extension.
    private bool DelayChangesScore(string words) =>
        Extension.SumIn(words) is { } delay && ChangesScore(classDeadline.End + delay) && ChangesScore(teamDeadline.End + delay);

    // The argument is what an unread cell may mean; null if that is unknown.
    private bool CouldHelp(Extension? unread, DateTimeOffset at)
    {
        if (unread is not null)
            return classDeadline.With([unread]).ScoreOf(Score, at) > Kept;

        // An extension that was read answers the question about a cell that can't be.
        bool isExtended = teamDeadline.End > classDeadline.End;
        return CostsPoints && !isExtended;
    }

    // Says when an extension ends, if that is unlikely and changes the score.
    private string? OddEnd(Extension extension, DateTimeOffset at)
    {
        if (extension.Until?.In(classDeadline.Zone) is not { } until)
            return null;

        if (until < classDeadline.End)
            return CostsPoints ? "before" : null;

        bool savesPoints = classDeadline.ScoreOf(Score, at) < Kept;
        return savesPoints && until - classDeadline.End > DistanceMax ? "long after" : null;
    }
}
