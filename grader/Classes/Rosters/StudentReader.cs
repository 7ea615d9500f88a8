using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Turns the rows of a roster into <see cref="RosterStudent"/> records, parsing and checking their cells on the way.</summary>
/// <remarks>
/// <para>The table is an instructor's own list, or the export of a learning platform such as Canvas or Moodle. <see cref="RosterColumns"/>
/// has already decided which columns hold which field, and its <c>Sheet</c> identifies the platform, if any. <c>row[field]</c> is a
/// field's first non-empty cell, without extra spaces and placeholders such as 'N/A'. <c>row.Raw</c> has the cells as written.</para>
/// <para>An invalid cell in a known column is usually an error that names the line. The main exception is Moodle, which writes dates in
/// more languages than the grader can parse. Such a date is kept as an <see cref="UnreadCell{T}"/>, so that the instructor can be asked
/// about it later if it matters.</para>
/// </remarks>
internal sealed class StudentReader
{
    private readonly RosterColumns _columns;
    private readonly DateOrder _dateOrder;
    private readonly ExtensionReader _extensions;
    private readonly UnknownColumn[] _ignoredColumns;
    private readonly int[][] _columnsThatMustAgree;

    /// <summary>Prepares to read a table's rows. It needs all of them up front, because one unambiguous date such as 15/10/2026 settles the
    /// order of day and month for the whole table.</summary>
    public StudentReader(RosterColumns columns, RosterRow[] rows)
    {
        _columns = columns;
        _ignoredColumns = [.. columns.All.Except(columns.Read).Where(column => columns.Options.Ignores(columns.Header[column]))
            .Select(column => new UnknownColumn(columns, column, IsAssignment: false))];
        _columnsThatMustAgree = ColumnsThatMustAgree(columns);
        var dates = rows.SelectMany(row => (string[])[row[RosterField.Submitted], row[RosterField.ExtraDays]]);
        _dateOrder = Moment.InferDateOrder(dates, columns.Options.Deadline);
        _extensions = new ExtensionReader(columns, _dateOrder);
    }

    /// <summary>Reads a student.</summary>
    /// <param name="login">The student's login. The caller chooses it, because it must differ from other students' logins.</param>
    /// <exception cref="InputException">A cell is wrong or ambiguous.</exception>
    public RosterStudent Read(RosterRow row, string login)
    {
        CheckWidth(row);
        CheckRepeatedColumns(row);
        var time = TimeOf(row, login);
        var extensions = _extensions.Read(row, login);
        var person = row.Person();
        string shownName = person.Name.Length > 0 ? person.Name : StandInForName(row, login);
        // A stand-in that looks like a real name, such as 'Ana Rivera', is also used for matching by name.
        bool looksLikeFullName = shownName.Contains(' ') && !shownName.Any(char.IsDigit);
        // Canvas lists a 'Test Student', with which instructors try out their course.
        bool isTest = _columns.Sheet is CanvasSheet && NameText.LettersAndDigits(person.Name) is "studenttest" or "teststudent";
        // A platform's export has a column of scores for each assignment. The cell for this lab may hold a mark such as 'EX' (excused).
        string scoreCell = _columns.Assignment is { } scores ? row.Raw[scores] : "";
        return new RosterStudent(login, shownName, row[RosterField.Email], row[RosterField.Section], GroupIn(row[RosterField.Group]))
        {
            Numbers = [.. row.All(RosterField.Number), .. row.All(RosterField.Id)],
            Extensions = extensions.Granted,
            UnreadExtensions = extensions.Unread,
            HandedInAt = time,
            UnreadTimes = time is null ? UnreadTimesOf(row) : [],
            // row.Status is Moodle's status text, such as 'Submitted - 2 days late'. For other files, LateRemark is null.
            LateMark = time is null ? null : row.Status.LateRemark,
            IsUnsubmitted = row.Status.IsUnsubmitted,
            // GradeSheet.IsExcused also accepts 'N/A', which only means that the lab is not assigned to the student.
            IsExcused = GradeSheet.IsExcused(scoreCell) && !GradeSheet.IsUnassigned(scoreCell),
            IsUnassigned = GradeSheet.IsUnassigned(scoreCell),
            PossibleExcuses = [.. _columns.PossibleAssignments.Where(column => GradeSheet.IsExcused(row.Raw[column.Index]))
                .Select(column => PossibleExcuseIn(row, column))],
            UnknownCells = UnreadCellsOf(row, _columns.Unknown),
            IgnoredCells = UnreadCellsOf(row, _ignoredColumns),
            IsTest = isTest,
            IsEnrolled = !isTest,
            Place = row.Place,
            Person = looksLikeFullName ? person with { Name = shownName } : person,
        };
    }

    // These cells are kept, since they may hide an extension. A unit such as 'hours' is accounted for.
    private (UnknownColumn, string)[] UnreadCellsOf(RosterRow row, IEnumerable<UnknownColumn> columns) =>
    [
        .. columns.Where(column => row.HasValue(column.Index) && !_extensions.IsUnit(row, column.Index))
            .Select(column => (column, row.WholeTextIn(column.Index))),
    ];

    // Chooses what to display for a student without a name. In a roster from GitHub, many students have none, but the identifier that the
    // instructor gave them is often their name.
    private static string StandInForName(RosterRow row, string login) =>
        Array.Find(row.All(RosterField.Id), id => id.Any(char.IsLetter)) ?? login;

    // A cell may list all of the student's groups, as in 'Tuesday lab, Team 1'. If exactly one of them could be a team, that group is used.
    private static string GroupIn(string cell)
    {
        if (cell.Length == 0 || RosterWords.MeansNoGroup(cell)) return "";
        return Array.FindAll(cell.Split(", "), group => !RosterWords.SoundsLikeTutorial(group)) is [var team] ? team : cell;
    }

    // The student is excused from an assignment that mentions the lab, but only the instructor can say whether that assignment is the lab.
    private UnreadCell<string> PossibleExcuseIn(RosterRow row, GradeColumn column) => new(
        Value: row.Raw[column.Index],
        Problem: row.Describe(column.Index),
        Fix: $"add --grade-column {ShellWord.Quote(column.NameAmong(_columns.Sheet!.Assignments))} if that is the lab's assignment, "
            + $"or else --roster-column {ShellWord.Quote($"{RosterOptions.Ignore}={RosterCell.Text(column.Heading)}")}");

    // Text beyond the last heading suggests that a cell contains an unquoted separator, which shifts all later cells into the wrong
    // columns.
    private void CheckWidth(RosterRow row)
    {
        int width = _columns.Header.Cells.Count;
        if (row.Raw.Cells.Skip(width).Any(cell => !string.IsNullOrWhiteSpace(cell)))
            throw row.CreateError($"it has {row.Raw.Cells.Count} cells, but the header has {width}; put a cell that contains the separator in quotation marks");
    }

    // If a section, group, extension or time has two columns, their filled cells must agree. Extension columns are grouped into levels by
    // their scope, and are compared only within a level, because 'Extension (raft)' may override a general 'Extension'. A student may have
    // several names and ids, but not under the same heading, which is the sign of a second table beside the first.
    private static int[][] ColumnsThatMustAgree(RosterColumns columns)
    {
        var namesAndIds = columns[RosterField.Login].Concat(columns[RosterField.Number]).Concat(columns[RosterField.Name]);
        int[][] sets =
        [
            columns[RosterField.Section], columns[RosterField.Group], .. columns.Extensions.Levels, columns[RosterField.Submitted],
            .. namesAndIds.GroupBy(column => NameText.LettersAndDigits(columns.Header[column])).Select(same => same.ToArray()),
        ];
        return Array.FindAll(sets, set => set.Length > 1);
    }

    private void CheckRepeatedColumns(RosterRow row)
    {
        foreach (int[] repeated in _columnsThatMustAgree)
        {
            if (repeated.Select(row.TextIn).Except([""]).ToArray() is [var first, var second, ..])
                throw row.CreateError($"the two columns {_columns.Heading(repeated[0])} have '{first}' and '{second}'; Labs needs one table, with a row for each student. Move the entries of any second table or teammate into their students' rows, and then delete or rename one column");
        }
    }

    private int? FilledTimeColumn(RosterRow row) =>
        Array.FindAll(_columns[RosterField.Submitted], column => !RosterWords.IsNone(row.TextIn(column))) is [var first, ..] ? first : null;

    // Returns when the student submitted. A time without a zone gets the zone in the column's heading, as in 'Submitted (UTC)'.
    private Moment? TimeOf(RosterRow row, string login)
    {
        if (FilledTimeColumn(row) is not { } column || _columns.Options.CannotDate(row.TextIn(column))) return null;
        try
        {
            return _columns.InZoneOf(column, Moment.Parse(row.TextIn(column), _dateOrder, _columns.Options.Deadline));
        }
        catch (FormatException) when (_columns.Sheet is MoodleSheet)
        {
            // The date may be in an unknown language, and it doesn't matter unless there is a deadline. UnreadTimesOf records it.
            return null;
        }
        catch (FormatException error)
        {
            throw row.CreateError($"the time of {login} in the column {_columns.Heading(column)} can't be read: {error.Message}");
        }
    }

    // Explains why a row has no time, in case the student turns out to have a submission that needs one. Either Moodle's date is
    // unreadable, or the cell is empty because the worksheet may have been exported before the student submitted.
    private UnreadCell<Moment>[] UnreadTimesOf(RosterRow row)
    {
        if (FilledTimeColumn(row) is { } filled)
            return [new(Value: null, Problem: $"{row.Describe(filled)}, which can't be read", Fix: MoodleStatus.LanguageAdvice)];
        bool isMoodleTimeEmpty = _columns.Sheet is MoodleSheet && _columns.Has(RosterField.Submitted);
        return isMoodleTimeEmpty
            ? [new(Value: null, Problem: $"{row.Place} may be older than the submission", Fix: "export the worksheet again")]
            : [];
    }
}
