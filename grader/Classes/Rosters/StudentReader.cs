using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Makes a student of each of a roster's rows.</summary>
/// <remarks>A wrong cell in a known column is usually an error. But Moodle writes dates in more languages than are known here, so such a
/// date becomes an <see cref="UnreadCell{T}"/>, about which the instructor can be asked later.</remarks>
internal sealed class StudentReader
{
    private readonly RosterColumns _columns;
    private readonly DateOrder _dateOrder;
    private readonly ExtensionReader _extensions;

    /// <summary>Looks at all students' rows first, because one date such as 15/10/2026 shows the order of day and month for all.</summary>
    public StudentReader(RosterColumns columns, RosterRow[] rows)
    {
        _columns = columns;
        var dates = rows.SelectMany(row => (string[])[row[RosterField.Submitted], row[RosterField.ExtraDays]]);
        _dateOrder = Moment.OrderOf(dates, columns.Options.Deadline);
        _extensions = new ExtensionReader(columns, _dateOrder);
    }

    /// <summary>Reads a student.</summary>
    /// <param name="login">The login, which no other student has.</param>
    /// <exception cref="InputException">A cell is wrong or ambiguous.</exception>
    public RosterStudent Read(RosterRow row, string login)
    {
        CheckWidth(row);
        CheckRepeatedColumns(row);
        var time = TimeOf(row, login);
        var extensions = _extensions.Read(row, login);
        var person = row.Person();
        string shownName = person.Name.Length > 0 ? person.Name : StandInForName(row, login);
        bool isShownLikeName = shownName.Contains(' ') && !shownName.Any(char.IsDigit);
        bool isTest = _columns.Sheet is CanvasSheet && Names.Letters(person.Name) is "studenttest" or "teststudent";
        string mark = _columns.Assignment is { } scores ? row.Raw[scores] : "";
        return new RosterStudent(login, shownName, row[RosterField.Email], row[RosterField.Section], GroupIn(row[RosterField.Group]))
        {
            Numbers = [.. row.All(RosterField.Number), .. row.All(RosterField.Id)],
            Extensions = extensions.Granted,
            UnreadExtensions = extensions.Unread,
            HandedInAt = time,
            UnreadTimes = time is null ? UnreadTimesOf(row) : [],
            LateMark = time is null ? null : row.Status.LateRemark,
            IsUnsent = row.Status.IsUnsent,
            IsExcused = GradeSheet.IsExcused(mark) && !GradeSheet.IsUnassigned(mark),
            IsUnassigned = GradeSheet.IsUnassigned(mark),
            PossibleExcuses = [.. _columns.PossibleAssignments.Where(column => GradeSheet.IsExcused(row.Raw[column.Index]))
                .Select(column => PossibleExcuseIn(row, column))],
            UnknownCells = [.. _columns.Unknown.Where(column => row.HasValue(column.Index) && !_extensions.IsUnit(row, column.Index))
                .Select(column => (column, row.TextIn(column.Index)))],
            IsTest = isTest,
            IsEnrolled = !isTest,
            Place = row.Place,
            Person = isShownLikeName ? person with { Name = shownName } : person,
        };
    }

    // Many students have no name on GitHub, and the instructor's identifier for them is often a name.
    private static string StandInForName(RosterRow row, string login) =>
        Array.Find(row.All(RosterField.Id), id => id.Any(char.IsLetter)) ?? login;

    // A cell may list all groups of the student, as in 'Tuesday lab, Team 1'. If only one of them may be a team, that one counts.
    private static string GroupIn(string cell)
    {
        if (cell.Length == 0 || RosterWords.MeansNoGroup(cell)) return "";
        return Array.FindAll(cell.Split(", "), group => !RosterWords.SoundsLikeTutorial(group)) is [var team] ? team : cell;
    }

    private UnreadCell<string> PossibleExcuseIn(RosterRow row, GradeColumn column) => new(
        row.Raw[column.Index],
        row.Describe(column.Index),
        $"add --grade-column {ShellWord.Quote(column.NameAmong(_columns.Sheet!.Assignments))} if that is the lab's assignment, "
            + $"or else {_columns.Options.ArgumentsToIgnore(column.Heading)}");

    private void CheckWidth(RosterRow row)
    {
        int width = _columns.Header.Cells.Count;
        if (row.Raw.Cells.Skip(width).Any(cell => !string.IsNullOrWhiteSpace(cell)))
            throw row.Wrong($"it has {row.Raw.Cells.Count} cells, but the header has {width}; put a cell that contains the separator in quotation marks");
    }

    // A student may have several names and ids. But two columns for the same section, group, extension or time must agree.
    private void CheckRepeatedColumns(RosterRow row)
    {
        int[][] withOneMeaning =
            [_columns[RosterField.Section], _columns[RosterField.Group], .. _columns.Extensions.Levels, _columns[RosterField.Submitted]];
        foreach (int[] repeated in withOneMeaning.Where(columns => columns.Length > 1))
        {
            if (repeated.Select(row.TextIn).Except([""]).ToArray() is [var first, var second, ..])
                throw row.Wrong($"the two columns {_columns.Heading(repeated[0])} have '{first}' and '{second}'; delete or rename one column");
        }
    }

    private int? FilledTimeColumn(RosterRow row) =>
        Array.FindAll(_columns[RosterField.Submitted], column => !RosterWords.IsNone(row.TextIn(column))) is [var first, ..] ? first : null;

    private Moment? TimeOf(RosterRow row, string login)
    {
        if (FilledTimeColumn(row) is not { } column) return null;
        try
        {
            return _columns.InZoneOf(column, Moment.Parse(row.TextIn(column), _dateOrder));
        }
        catch (FormatException) when (_columns.Sheet is MoodleSheet)
        {
            // Moodle writes dates in more languages than are known here, and without a deadline they don't matter.
            return null;
        }
        catch (FormatException error)
        {
            throw row.Wrong($"the time of {login} in the column {_columns.Heading(column)} can't be read: {error.Message}");
        }
    }

    // For a row from which no time was read.
    private UnreadCell<Moment>[] UnreadTimesOf(RosterRow row)
    {
        if (FilledTimeColumn(row) is { } filled)
            return [new(null, $"{row.Describe(filled)}, which can't be read", MoodleStatus.LanguageAdvice)];
        bool lacksMoodlesTime = _columns.Sheet is MoodleSheet && _columns.Has(RosterField.Submitted);
        return lacksMoodlesTime ? [new(null, $"{row.Place} may be older than the submission", "export the worksheet again")] : [];
    }
}
