using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the columns and sheets of a roster that Labs doesn't understand, but that could change a score, so that the instructor
/// can be asked about them before grading.</summary>
/// <remarks>
/// <para>Ignoring an unknown column could silently give wrong scores, but asking about every such column would be a nuisance. So this class
/// tests whether any of three possible meanings of a cell would matter:</para>
/// <list type="bullet">
/// <item>An extension of the deadline matters only if some of the student's work may be late.</item>
/// <item>A submission time matters only if that time is late.</item>
/// <item>A team or a section matters only if there may be teams.</item>
/// </list>
/// <para>A column 'Major' therefore raises no question while all students are on time and work alone.</para>
/// </remarks>
/// <param name="rows">All submissions, with their times and authors. They are computed only if there is unknown input to judge.</param>
internal sealed class UnreadInput(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    private const int TimeLengthMax = 500;

    // A date that is more than this after the deadline, such as that of a graduation, is not taken for a submission time.
    private static readonly TimeSpan TermLength = TimeSpan.FromDays(180);

    /// <summary>Whether there is a late penalty, but no submission has a known time. Anyone may then be late.</summary>
    public bool LacksTimes => DeadlineWithPenalty is not null && !rules.HasAnyTime;

    // Null if lateness costs nothing, in which case neither times nor extensions matter.
    private Deadline? DeadlineWithPenalty => rules.Deadline is { HasPenalty: true } deadline ? deadline : null;

    // The non-empty cells of the unknown columns, except those of Canvas's test student. A student may have a row in several files.
    private IEnumerable<(RosterStudent Student, UnknownColumn Column, string Text)> UnknownCells =>
        from student in settings.Roster.Members
        where !student.IsTest
        from cell in student.Rows().SelectMany(row => row.UnknownCells)
        select (student, cell.Column, cell.Text);

    // The students for whom an extension could matter: the authors of work that may be late by the class's deadline. A student with a
    // known extension is included, because an unknown column may say that this extension is for another lab.
    private HashSet<string> LateLogins => field ??= DeadlineWithPenalty is null ? [] :
    [
        .. from row in rows.Value
           where row.VersionsWhoseTimeMatters.Any(version => MayBeLate(version.Lateness))
           // One member's extension holds for the whole team, so skip a submission only if all authors are excused or scored by hand.
           where row.Grades.Any(grade => !grade.Recipient.IsSetOrExcused)
           // CopiesOf returns the submission itself, and teammates' submissions with identical sources.
           from student in rules.Authorship.CopiesOf(row.Submission).SelectMany(rules.Authorship.StudentsOf)
           select student.Login,
    ];

    // The authors of work that has a time, or that Canvas has marked as on time or late.
    private HashSet<string> TimedLogins => field ??=
    [
        .. rows.Value.Where(row => row.Lateness.At is not null || row.Lateness.Version.IsLate is not null)
            .SelectMany(row => row.Authors).Select(student => student.Login),
    ];

    /// <summary>Lists the filled cells of an unknown column.</summary>
    public IEnumerable<UnknownCell> CellsOf(UnknownColumn column) =>
        from cell in UnknownCells
        where cell.Column == column
        let login = cell.Student.Login
        select new UnknownCell(login, cell.Text,
            LateLogins.Contains(login) || MayBeLateTime(cell.Text, column.Zone) ? WorkTiming.Late
            : DeadlineWithPenalty is null || TimedLogins.Contains(login) ? WorkTiming.OnTime
            : WorkTiming.Unknown);

    /// <summary>Lists the unknown columns whose headings announce excuses, with their filled cells. An excuse changes any score.</summary>
    public IEnumerable<IGrouping<UnknownColumn, UnknownCell>> ColumnsOfExcuses() =>
        from cell in UnknownCells
        where cell.Column.IsOfExcuses
        group new UnknownCell(cell.Student.Login, cell.Text, WorkTiming.OnTime) { IsExcuse = true } by cell.Column;

    /// <summary>Lists the other unknown columns that could change a score.</summary>
    public IEnumerable<UnknownColumn> ColumnsThatMatter()
    {
        bool lacksTimes = LacksTimes;
        var relevant =
            from cell in UnknownCells
            where !cell.Column.IsOfExcuses
            // A gradebook's column for an assignment may record extensions, but not times or teams.
            let mayBeTimeOrTeam = !cell.Column.IsAssignment
                && (MayHaveTeams(cell.Column.Heading) || MayBeLateTime(cell.Text, cell.Column.Zone))
            where lacksTimes || mayBeTimeOrTeam || LateLogins.Contains(cell.Student.Login)
            select cell.Column;
        return relevant.Distinct().OrderBy(column => column.Index);
    }

    /// <summary>Whether the unknown sheets of a workbook could change a score. Their rows can't be tied to students with certainty, so any
    /// late student is enough.</summary>
    public bool SheetsMatter(RosterSource source) => source.UnknownSheets.Any()
        && (LacksTimes || LateLogins.Count > 0 || source.UnknownSheets.Any(sheet => sheet.Rows is null)
            || CellsOfSheets(source).Any(cell => MayHaveTeams(cell) || MayBeLateTime(cell, zone: "")));

    /// <summary>Lists the texts in the unknown sheets of a workbook.</summary>
    public static IEnumerable<string> CellsOfSheets(RosterSource source) =>
        source.UnknownSheets.SelectMany(sheet => sheet.Rows ?? []).SelectMany(row => row.Cells);

    // Parses a cell as a time in both orders of day and month, since 10/11/2026 could mean either.
    private static IEnumerable<Moment> TimesIn(string text, Moment due) =>
        text.Length <= TimeLengthMax && (RosterCell.HasYear(text) || MomentParser.LacksYear(text))
            ? new[] { Moment.TryParse(text, DateOrder.DayFirst, due), Moment.TryParse(text, DateOrder.MonthFirst, due) }.OfType<Moment>()
            : [];

    // HasTeams is the value of --teams, or null. Without that option, teams are suggested by a group with several students in the roster,
    // or by a heading such as 'Partner'.
    private bool MayHaveTeams(string heading) =>
        settings.HasTeams ?? (settings.Roster.HasSharedGroups || RosterWords.SuggestsTeams(heading));

    // Whether a cell can be parsed as a late time. "zone" is the time zone in the column's heading, or empty. To be safe, text that
    // can't be parsed counts as late if it has both a year and a time of day, and so does a formula whose value is unknown.
    private bool MayBeLateTime(string text, string zone)
    {
        if (DeadlineWithPenalty is not { } deadline) return false;
        var times = TimesIn(text, deadline.Due).Concat(TimesIn($"{text} {zone}", deadline.Due))
            .Select(time => time.ToInstant(deadline.Zone)).ToList();
        return times.Count == 0
            ? text == Table.Uncalculated || (RosterCell.HasYear(text) && RosterCell.HasTimeOfDay(text))
            : times.Exists(at => CostsPoints(at) && at - deadline.End <= TermLength);
    }

    // The sources of a time may disagree, and an extension in an unknown column could hide that, so the latest time counts. Canvas gives no
    // times, but marks late uploads.
    private bool MayBeLate(Lateness work) => work.LatestPossibleAt is { } at ? CostsPoints(at) : work.Version.IsLate == true;

    // If the deadline's zone is still to be asked for, assume the zone in which it ends first, which is 14 hours ahead of UTC.
    private bool CostsPoints(DateTimeOffset at) => DeadlineWithPenalty is { } deadline && rules.MaxScore > deadline.ScoreAfterPenalty(
        rules.MaxScore, deadline.Due.Zone is null ? at + TimeSpan.FromHours(14) - deadline.End.Offset : at);
}

/// <summary>A student's filled cell in a column that Labs doesn't know.</summary>
internal sealed record UnknownCell(string Login, string Text, WorkTiming Timing)
{
    /// <summary>Whether the cell may excuse the student, so that it matters whatever the timing is.</summary>
    public bool IsExcuse { get; init; }
}

/// <summary>Whether a student could need an extension, the likeliest case first.</summary>
internal enum WorkTiming
{
    Late,

    /// <summary>The student has no work yet, or its time is not known.</summary>
    Unknown,

    OnTime,
}
