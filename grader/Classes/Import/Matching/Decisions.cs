using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The table in the results in which the instructor answers open questions.</summary>
/// <remarks>The grader adds a row for each name that an open question needs an answer about. It never changes a row that the instructor has
/// filled in, such as these:
/// <code>
/// submission,student,submitted,question
/// final-version,alice,,final-version is not on the roster
/// raft-ana-1,counts,,
/// template,ignore,,
/// bob,,2026-10-17 09:30,
/// </code>
/// The first two rows are <i>choices</i>: they say that something counts. The name in the first column may be that of a submission, of an
/// entry of the download, or of a version.</remarks>
internal sealed class Decisions
{
    /// <summary>The file's name.</summary>
    public const string FileName = "decisions.csv";

    private static readonly string[] Header = ["submission", "student", "submitted", "question"];

    private readonly Dictionary<string, Decision> _decisionsByName = [];
    private readonly List<string> _ambiguousTimes = [];
    private readonly NamedColumns _columns;

    private Decisions(NamedColumns columns) => _columns = columns;

    /// <summary>The decisions of a class that has none.</summary>
    public static Decisions None { get; } = new(new NamedColumns(new Table([], Form: ""), new TableRow(1, Header)));

    /// <summary>The instructor's decisions. Several rows with the same name are merged into one.</summary>
    public IEnumerable<Decision> All => _decisionsByName.Values;

    /// <summary>The sentence that says how ambiguous dates were read; none if there are none.</summary>
    public IEnumerable<string> Facts => NameList.Note($"These times in {FileName} are read as follows", _ambiguousTimes.Distinct());

    /// <summary>Reads the decisions in a folder of results; none if it has no such file.</summary>
    /// <param name="seen">The folder's record of what its answers are about; null to treat all answers as equally old.</param>
    /// <param name="deadline">The deadline, which settles the order of day and month; null if there is none.</param>
    /// <exception cref="InputException">The file has other columns, a wrong time, or two rows that contradict each other.</exception>
    public static Decisions Read(UserPath folder, SeenWork? seen = null, Moment? deadline = null) =>
        Read(folder, seen ?? SeenWork.None, times => Moment.OrderOf(times, deadline));

    /// <summary>Reads the decisions only to notice changes, for which an ambiguous date may have either meaning.</summary>
    public static Decisions ReadToCompare(UserPath folder) =>
        Read(folder, SeenWork.None, times => Moment.OrderOf(times) == DateOrder.DayFirst ? DateOrder.DayFirst : DateOrder.MonthFirst);

    private static Decisions Read(UserPath folder, SeenWork seen, Func<IEnumerable<string>, DateOrder> dateOrderOf)
    {
        var path = ResultsLayout.Find(folder, FileName);
        if (folder.Combine(Path.ChangeExtension(FileName, "xlsx")) is var workbook && File.Exists(workbook))
            throw new InputException($"{workbook} would not count, because Labs reads and writes only {FileName}; save the workbook as CSV under that name, and delete it");
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return None;
        var table = Table.Read(path);
        if (table.Rows.FirstOrDefault(row => !row.IsBlank) is not { } first) return None;
        var columns = NamedColumns.Find(table, head => head.IndexOf("submission") is not null && head.IndexOf("student") is not null)
            ?? throw new InputException($"{path}, line {first.Line}: the columns 'submission' and 'student' are needed; write {string.Join(',', Header)} there");
        WrittenTable.Check(path.Shown, columns, Header);
        var decisions = new Decisions(columns);
        var dateOrder = dateOrderOf(columns.Rows.Select(row => columns.Cell(row, "submitted")));
        foreach (var row in columns.Rows) decisions.ReadRow(path.Shown, row, dateOrder, seen);
        return decisions;
    }

    /// <summary>Returns the decision that names a submission's students, beside any of its names; null if there is none.</summary>
    public Decision? AboutStudentsOf(ClassSubmission submission) => _decisionsByName.Count == 0
        ? null
        : submission.Names.Select(Beside).FirstOrDefault(decision => decision is { NamesStudents: true });

    /// <summary>Returns the latest choice that prefers a submission to the others of its students; null if there is none.</summary>
    public Decision? ChoiceOfWhole(ClassSubmission submission)
    {
        // If the submission has several versions, 'counts' beside one of them only picks that version.
        bool hasSeveralVersions = submission.Labels.Count > 1;
        var names = hasSeveralVersions ? [submission.Name] : submission.Names;
        return names.Select(ChoiceOf).Append(AboutStudentsOf(submission)).OfType<Decision>().MaxBy(decision => decision.Round);
    }

    /// <summary>Returns the choice beside exactly this name; null if there is none.</summary>
    public Decision? ChoiceOf(string name) => Beside(name) is { IsChoice: true } decision ? decision : null;

    /// <summary>Returns the time override beside a name; null if there is none, or if the name is ignored.</summary>
    public Moment? TimeOf(string name) => Beside(name) is { Ignores: false } decision ? decision.At : null;

    /// <inheritdoc cref="Decision.AnswersWithTime"/>
    public bool AnswersWithTime(string name) => Beside(name) is { AnswersWithTime: true };

    /// <summary>Returns the reason why a submission or an entry is not graded; null if no decision says so.</summary>
    public string? ReasonToIgnore(string name) => Beside(name) is { Ignores: true } ? $"{FileName} says so" : null;

    /// <summary>Returns the file with the rows that are filled in, and new rows for the open questions; null if it needs no
    /// change.</summary>
    public byte[]? ToCsv(IEnumerable<OpenQuestion> questions)
    {
        var (table, header) = _columns;
        var filledIn = _columns.Rows.Where(IsFilledIn).ToList();
        string body = Write(filledIn) + CsvFile.Write(RowsToAdd(questions, filledIn), table.Separator);
        bool fileExists = this != None;
        if (fileExists && body == Write(_columns.Rows)) return null;

        // The byte order mark tells Excel the encoding.
        var aboveHeader = table.Rows.Where(row => row.Line < header.Line);
        return Encoding.UTF8.GetBytes("\uFEFF" + Write(aboveHeader.Append(header)) + body);

        string Write(IEnumerable<TableRow> rows) => CsvFile.Write(rows.Select(row => row.Cells), table.Separator);
    }

    private Decision? Beside(string name) => _decisionsByName.GetValueOrDefault(name.Trim());

    // The grader writes only two cells. Text in any other, even in a column that the instructor has added, is the instructor's.
    private bool IsFilledIn(TableRow row)
    {
        var (nameColumn, questionColumn) = (_columns.IndexOf("submission"), _columns.IndexOf("question"));
        return row.Cells.Where((_, column) => column != nameColumn && column != questionColumn).Any(cell => cell.Trim().Length > 0);
    }

    // Each name gets at most one new row, for the first question that needs one.
    private IEnumerable<IEnumerable<string>> RowsToAdd(IEnumerable<OpenQuestion> questions, List<TableRow> filledIn)
    {
        var namesWithRow = filledIn.Select(row => _columns.Text(row, "submission")).ToHashSet();
        var needed =
            from question in questions
            from name in question.Rows
            where !namesWithRow.Contains(name) || question.IsRepeated || DecidesSomethingElse(name, question)
            select (Name: name, question.Problem);
        return needed.DistinctBy(row => row.Name).Select(row => CellsOfNewRow(row.Name, row.Problem));
    }

    // If a row already has the cell that a question asks for, a second row could contradict it.
    private bool DecidesSomethingElse(string name, OpenQuestion question)
    {
        if (_decisionsByName.GetValueOrDefault(name) is not { } decision) return false;
        return question.AsksForTime ? decision.At is null : decision.StudentCell.Length == 0;
    }

    // The instructor may have reordered the columns, or deleted that of the questions.
    private IEnumerable<string> CellsOfNewRow(string name, string problem)
    {
        var (_, header) = _columns;
        string[] cells = [.. header.Cells.Select(_ => "")];
        if (_columns.IndexOf("question") is { } questionColumn) cells[questionColumn] = problem;
        if (_columns.IndexOf("submission") is { } nameColumn) cells[nameColumn] = name;
        return cells.Select(CsvFile.Plain);
    }

    private void ReadRow(string path, TableRow row, DateOrder dateOrder, SeenWork seen)
    {
        string name = _columns.Text(row, "submission");
        string studentCell = _columns.Text(row, "student");
        string time = _columns.Text(row, "submitted");
        string place = $"{path}, line {row.Line}";
        if (time.Length == 0) RefuseMisplacedTime(row, place, hasAnswer: studentCell.Length > 0);
        if (studentCell.Length == 0 && time.Length == 0) return;

        var decision = new Decision(place, name, studentCell, time.Length == 0 ? null : ReadTime(time, dateOrder, place))
        {
            AnswersWithTime = studentCell.Length == 0 && _columns.Cell(row, "question").Length > 0,
        };
        if (_decisionsByName.GetValueOrDefault(name) is { } earlier)
        {
            decision = earlier.MergeWith(decision)
                ?? throw new InputException($"{earlier.Place} and line {row.Line} both decide '{PlainText.Line(name)}'; keep one line");
        }

        _decisionsByName[name] = decision with { Round = seen.RoundOf(decision) };
    }

    // Other columns may have remarks. But a time or a number of days there is no remark if the row says nothing else, and neither is a
    // time in a table that has no column for times.
    private void RefuseMisplacedTime(TableRow row, string place, bool hasAnswer)
    {
        if (hasAnswer && _columns.IndexOf("submitted") is not null) return;
        var others = row.Cells.Where((_, column) => column != _columns.IndexOf("submission") && column != _columns.IndexOf("student"));
        if (others.FirstOrDefault(cell => IsTime(cell) || (!hasAnswer && PointsText.Read(cell) is not null)) is { } cell)
            throw new InputException($"{place}: '{PlainText.Line(cell)}' would not count in its column; write a time in a column 'submitted', an extension in the roster, and points in {ResultsLayout.Adjustments}");

        static bool IsTime(string cell) =>
            (Moment.TryParse(cell, DateOrder.DayFirst) ?? Moment.TryParse(cell, DateOrder.MonthFirst)) is not null;
    }

    private Moment ReadTime(string time, DateOrder dateOrder, string place)
    {
        var at = InputException.OnFormatError($"{place}: ", () => Moment.Parse(time, dateOrder));
        bool needsDateOrder = Moment.TryParse(time) is null;
        if (needsDateOrder) _ambiguousTimes.Add($"'{time}' as {at}");
        return at;
    }
}
