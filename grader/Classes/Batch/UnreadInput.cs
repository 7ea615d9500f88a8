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
    // A date that is more than this after the deadline, such as that of a graduation, is not taken for a submission time.
    private static readonly TimeSpan TermLength = TimeSpan.FromDays(180);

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

    /// <summary>Returns the first unknown column that contains a date or time with a year; null if there is none.</summary>
    public UnknownColumn? FindColumnOfTimes() =>
        UnknownCells.Where(cell => TimesIn(cell.Text).Any()).Select(cell => cell.Column).FirstOrDefault();

    /// <summary>Lists the unknown columns that could change a score, each with its first such cell as an example.</summary>
    /// <param name="mayAnyoneBeLate">True if the submission times are not known yet, so that any student's extension could matter.</param>
    public IEnumerable<(RosterStudent Student, UnknownColumn Column, string Text)> ColumnsThatMatter(bool mayAnyoneBeLate)
    {
        var relevant =
            from cell in UnknownCells
            let zone = cell.Column.Columns.ZoneOf(cell.Column.Index)
            // A gradebook's column for an assignment may record extensions, but not times or teams.
            let mayBeTimeOrTeam = !cell.Column.IsAssignment && (MayHaveTeams(cell.Column.Heading) || MayBeLateTime(cell.Text, zone))
            where mayAnyoneBeLate || mayBeTimeOrTeam || LateLogins.Contains(cell.Student.Login)
            select cell;
        return relevant.DistinctBy(cell => cell.Column).OrderBy(cell => cell.Column.Index);
    }

    /// <summary>Whether the unread sheets of a workbook could change a score. Their rows can't be tied to students, so any late student is
    /// enough.</summary>
    /// <inheritdoc cref="ColumnsThatMatter"/>
    public bool SheetsMatter(RosterSource source, bool mayAnyoneBeLate)
    {
        var cells = source.UnreadSheets.SelectMany(sheet => Table.Read(source.File, sheet).Rows).SelectMany(row => row.Cells);
        return source.UnreadSheets.Count > 0
            && (mayAnyoneBeLate || LateLogins.Count > 0 || cells.Any(cell => MayHaveTeams(cell) || MayBeLateTime(cell, zone: "")));
    }

    // Parses a cell as a time in both orders of day and month, since 10/11/2026 could mean either.
    private static IEnumerable<Moment> TimesIn(string text) => RosterCell.HasYear(text)
        ? new[] { Moment.TryParse(text, DateOrder.DayFirst), Moment.TryParse(text, DateOrder.MonthFirst) }.OfType<Moment>()
        : [];

    // HasTeams is the value of --teams, or null. Without that option, teams are suggested by a group with several students in the roster,
    // or by a heading such as 'Partner'.
    private bool MayHaveTeams(string heading) =>
        settings.HasTeams ?? (settings.Roster.HasSharedGroups || RosterWords.SuggestsTeams(heading));

    // Whether a cell can be parsed as a late time. "zone" is the time zone in the column's heading, or empty. To be safe, text that
    // can't be parsed counts as late if it has both a year and a time of day.
    private bool MayBeLateTime(string text, string zone)
    {
        if (DeadlineWithPenalty is not { } deadline) return false;
        var times = TimesIn(text).Concat(TimesIn($"{text} {zone}")).Select(time => time.ToInstant(deadline.Zone)).ToList();
        return times.Count == 0
            ? RosterCell.HasYear(text) && RosterCell.HasTimeOfDay(text)
            : times.Exists(at => CostsPoints(at) && at - deadline.End <= TermLength);
    }

    // If the evidence about a time disagrees, take the latest time, because nobody is asked about the disagreement while an extension
    // covers all the times. Canvas gives no times, but marks late uploads (IsLate).
    private bool MayBeLate(Lateness work) => work.LatestPossibleAt is { } at ? CostsPoints(at) : work.Version.IsLate == true;

    private bool CostsPoints(DateTimeOffset at) => DeadlineWithPenalty?.ScoreAfterPenalty(rules.MaxScore, at) < rules.MaxScore;
}
