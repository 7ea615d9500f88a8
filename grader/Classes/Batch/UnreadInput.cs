using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the unknown columns and the unread sheets that could change a score.</summary>
/// <remarks>Labs doesn't know what such input means, so it asks whether any meaning would matter. As an extension, a cell matters only if
/// its student's work came after the deadline. As a time, it matters only if that time is late. As a team or a section, it matters only if
/// there may be teams. So a column 'Major' costs the instructor nothing while all students are punctual and work alone.</remarks>
/// <param name="rows">All submissions, with the rules applied. They are listed only if there is something to judge.</param>
internal sealed class UnreadInput(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    // A date in a later term, such as that of a graduation, is no submission's time.
    private static readonly TimeSpan TermLength = TimeSpan.FromDays(180);

    private Deadline? Penalty => rules.Deadline is { HasPenalty: true } deadline ? deadline : null;

    private IEnumerable<(RosterStudent Student, UnknownColumn Column, string Text)> Cells =>
        from student in settings.Roster.Members
        where !student.IsTest
        from cell in student.Rows().SelectMany(row => row.UnknownCells)
        select (student, cell.Column, cell.Text);

    // A known extension doesn't take a student off this list, because an unknown column may say that it is for another lab. Nor does an
    // excuse while a teammate needs a score, because one member's extension holds for the whole team.
    private HashSet<string> LateLogins => field ??= Penalty is null ? [] :
    [
        .. from row in rows.Value
           where row.HandedIn.Any(version => version.Lateness.At is { } at ? CostsPoints(at) : version.Lateness.Version.IsLate == true)
           where row.Grades.Any(grade => !grade.Recipient.IsSet)
           from student in rules.Authorship.CopiesOf(row.Submission).SelectMany(rules.Authorship.StudentsOf)
           select student.Login,
    ];

    /// <summary>Returns the first unknown column that has times; null if none has.</summary>
    public UnknownColumn? FindColumnOfTimes() => Cells.Where(cell => TimesIn(cell.Text).Any()).Select(cell => cell.Column).FirstOrDefault();

    /// <summary>Lists the unknown columns that could change a score, each with the first of its cells that could.</summary>
    /// <param name="mayAnyoneBeLate">Whether the times of the submissions are still to be named.</param>
    public IEnumerable<(RosterStudent Student, UnknownColumn Column, string Text)> Columns(bool mayAnyoneBeLate)
    {
        var mattering =
            from cell in Cells
            let zone = cell.Column.Columns.ZoneOf(cell.Column.Index)
            let mayBeTimeOrTeam = !cell.Column.IsAssignment && (MayHaveTeams(cell.Column.Heading) || MayBeLateTime(cell.Text, zone))
            where mayAnyoneBeLate || mayBeTimeOrTeam || LateLogins.Contains(cell.Student.Login)
            select cell;
        return mattering.DistinctBy(cell => cell.Column).OrderBy(cell => cell.Column.Index);
    }

    /// <summary>Whether the unread sheets of a workbook could change a score. Their rows can't be tied to students, so any late student is
    /// enough.</summary>
    /// <inheritdoc cref="Columns"/>
    public bool SheetsMatter(RosterSource source, bool mayAnyoneBeLate)
    {
        var cells = source.UnreadSheets.SelectMany(sheet => Table.Read(source.File, sheet).Rows).SelectMany(row => row.Cells);
        return source.UnreadSheets.Count > 0
            && (mayAnyoneBeLate || LateLogins.Count > 0 || cells.Any(cell => MayHaveTeams(cell) || MayBeLateTime(cell, zone: "")));
    }

    private static IEnumerable<Moment> TimesIn(string text) => RosterCell.HasYear(text)
        ? new[] { Moment.TryParse(text, DateOrder.DayFirst), Moment.TryParse(text, DateOrder.MonthFirst) }.OfType<Moment>()
        : [];

    private bool MayHaveTeams(string heading) =>
        settings.HasTeams ?? (settings.Roster.HasSharedGroups || RosterWords.SuggestsTeams(heading));

    private bool MayBeLateTime(string text, string zone)
    {
        if (Penalty is not { } deadline) return false;
        var times = TimesIn(text).Concat(TimesIn($"{text} {zone}")).Select(time => time.In(deadline.Zone)).ToList();
        return times.Count == 0
            ? RosterCell.HasYear(text) && RosterCell.HasTimeOfDay(text)
            : times.Exists(at => CostsPoints(at) && at - deadline.End <= TermLength);
    }

    private bool CostsPoints(DateTimeOffset at) => Penalty?.ScoreOf(rules.MaxScore, at) < rules.MaxScore;
}
