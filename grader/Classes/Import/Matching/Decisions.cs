using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reads and updates <c>decisions.csv</c>, the table in the results folder in which the instructor settles what the grader can't,
/// such as whose work a submission is.</summary>
/// <remarks>
/// <para>A run adds rows for its open questions, the instructor fills them in, and the next run reads the answers. For example:</para>
/// <code>
/// submission,student,submitted,question
/// final-version,alice,,final-version is not on the roster
/// raft-ana-1,counts,,
/// template,ignore,,
/// bob,,2026-10-17 09:30,
/// </code>
/// <para><c>submission</c> names what the row is about: a submission, a file or folder in the class's download, or one version of a
/// submission, such as an attempt or a commit. <c>student</c> names the students who get the points, or says 'counts' to select this work,
/// or 'ignore' to leave it out. A row that names students or says 'counts' is a <i>choice</i>. <c>submitted</c> overrides the submission
/// time. <c>question</c> says why the grader added the row.</para>
/// <para>The file is edited by hand, so two rules apply. A row with any text of the instructor is never changed. And an answer that would
/// be overlooked, such as a time in the wrong column, is an error.</para>
/// </remarks>
internal sealed class Decisions
{
    /// <summary>The file's name.</summary>
    public const string FileName = "decisions.csv";

    private static readonly string[] Header = ["submission", "student", "submitted", "question"];

    // Stands in for the deadline if times are only compared. It is in the middle of a leap year, so that every day gets that year.
    private static readonly Moment AnyDeadline = Moment.Parse("2000-07-01");

    private readonly Dictionary<string, Decision> _decisionsByName = [];
    private readonly List<string> _ambiguousTimes = [];
    private readonly NamedColumns _columns;

    private Decisions(NamedColumns columns) => _columns = columns;

    /// <summary>Stands for a file that is missing or empty. <see cref="ToCsv"/> recognizes this instance by reference.</summary>
    public static Decisions None { get; } = new(new NamedColumns(new Table([], Form: ""), new TableRow(Line: 1, Header)));

    /// <summary>The instructor's decisions. Several rows with the same name are merged into one.</summary>
    public IEnumerable<Decision> All => _decisionsByName.Values;

    /// <summary>A sentence that tells the instructor how ambiguous dates, such as 10/11/2026, were read; empty if there are none.</summary>
    public IEnumerable<string> Facts =>
        NameList.SentenceIfAny($"These times in {FileName} are read as follows", _ambiguousTimes.Distinct());

    /// <summary>Reads the decisions in a results folder; returns <see cref="None"/> if the file is missing or empty.</summary>
    /// <param name="seen">The record of earlier runs, which gives each decision its <see cref="Decision.Round"/>: a number that is higher
    /// if the decision was made after more work had arrived. Pass null to treat all decisions as equally old.</param>
    /// <param name="deadline">The lab's deadline, which tells day from month in an ambiguous date, and supplies a missing year; null if
    /// there is none.</param>
    /// <exception cref="InputException">A required column is missing, a time is invalid or misplaced, or two rows contradict each
    /// other.</exception>
    public static Decisions Read(UserPath folder, VersionRounds? seen = null, Moment? deadline = null) =>
        Read(folder, seen ?? VersionRounds.None, deadline, times => Moment.InferDateOrder(times, deadline));

    /// <summary>Reads the decisions for uses in which the exact times don't matter, such as detecting that the file has changed.</summary>
    /// <remarks>This needs no deadline: if no date shows the order of day and month, the month is assumed to come first.</remarks>
    public static Decisions ReadToCompare(UserPath folder) =>
        Read(folder, VersionRounds.None, AnyDeadline,
            times => Moment.InferDateOrder(times) == DateOrder.DayFirst ? DateOrder.DayFirst : DateOrder.MonthFirst);

    private static Decisions Read(UserPath folder, VersionRounds seen, Moment? deadline, Func<IEnumerable<string>, DateOrder> dateOrderOf)
    {
        var path = ResultsLayout.PathOf(folder, FileName);
        if (folder.Combine(Path.ChangeExtension(FileName, "xlsx")) is var workbook && File.Exists(workbook))
            throw new InputException($"{workbook} would not count, because Labs reads and writes only {FileName}; save the workbook as CSV under that name, and delete it");
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return None;
        var table = Table.Read(path);
        if (table.Rows.FirstOrDefault(row => !row.IsBlank) is not { } first) return None;
        var columns = NamedColumns.Find(table, head => head.IndexOf("submission") is not null && head.IndexOf("student") is not null)
            ?? throw new InputException($"{path}, line {first.Line}: the columns 'submission' and 'student' are needed; write {string.Join(',', Header)} there");

        // This throws if content would be overlooked, such as a row above the header, or a second column with the same heading.
        TableValidator.Check(path.Shown, columns, Header);
        var decisions = new Decisions(columns);
        var dateOrder = dateOrderOf(columns.Rows.Select(row => columns.Cell(row, "submitted")));
        foreach (var row in columns.Rows) decisions.ReadRow(path.Shown, row, dateOrder, deadline, seen);
        return decisions;
    }

    /// <summary>Returns the decision that says whose work a submission is; null if there is none. The row may name the submission itself,
    /// or any of its files or versions.</summary>
    public Decision? AboutStudentsOf(ClassSubmission submission) => _decisionsByName.Count == 0
        ? null
        : submission.Names.Select(DecisionFor).FirstOrDefault(decision => decision is { NamesStudents: true });

    /// <summary>Returns the latest choice that prefers a submission to the other submissions of its students; null if there is
    /// none.</summary>
    public Decision? ChoiceOfWhole(ClassSubmission submission)
    {
        // Names has the submission's own name, and those of its files and versions. Labels has one label for each version. With a single
        // version, 'counts' beside any of the names selects the submission. With several, 'counts' beside a version only picks among them.
        bool hasSeveralVersions = submission.Labels.Count > 1;
        var names = hasSeveralVersions ? [submission.Name] : submission.Names;
        return names.Select(ChoiceOf).Append(AboutStudentsOf(submission)).OfType<Decision>().MaxBy(decision => decision.Round);
    }

    /// <summary>Returns the choice that is written beside exactly this name; null if there is none.</summary>
    public Decision? ChoiceOf(string name) => DecisionFor(name) is { IsChoice: true } decision ? decision : null;

    /// <summary>Returns the submission time that is written beside a name; null if there is none, or if the name is ignored.</summary>
    public Moment? TimeOf(string name) => DecisionFor(name) is { Ignores: false } decision ? decision.At : null;

    /// <inheritdoc cref="Decision.AnswersWithTime"/>
    public bool AnswersWithTime(string name) => DecisionFor(name) is { AnswersWithTime: true };

    /// <summary>Returns a reason to show to the instructor if 'ignore' is written beside a name, and otherwise null.</summary>
    public string? ReasonToIgnore(string name) => DecisionFor(name) is { Ignores: true } ? $"{FileName} says so" : null;

    /// <summary>Returns the file's new content, or null if the existing file needs no change.</summary>
    /// <remarks>Rows that the instructor has filled in are kept. All other rows are replaced by rows for the given questions.</remarks>
    /// <param name="isOwnText">Whether the grader has ever written a text, as a name or as a question.</param>
    public byte[]? ToCsv(IEnumerable<OpenQuestion> questions, Predicate<string> isOwnText)
    {
        var (table, header) = _columns;
        var filledIn = _columns.Rows.Where(row => IsFilledIn(row, isOwnText)).ToList();
        string body = Write(filledIn) + CsvFile.Write(RowsToAdd(questions, filledIn), table.Separator);
        bool fileExists = this != None;
        if (fileExists && body == Write(_columns.Rows)) return null;

        // Keep any title above the header. The byte order mark tells Excel the encoding.
        var aboveHeader = table.Rows.Where(row => row.Line < header.Line);
        return Encoding.UTF8.GetBytes("\uFEFF" + Write(aboveHeader.Append(header)) + body);

        string Write(IEnumerable<TableRow> rows) => CsvFile.Write(rows.Select(row => row.Cells), table.Separator);
    }

    private Decision? DecisionFor(string name) => _decisionsByName.GetValueOrDefault(name.Trim());

    // The grader writes only the columns 'submission' and 'question'. Text in any other column, even in a column that the instructor has
    // added, must be the instructor's. So is a note in one of those two.
    private bool IsFilledIn(TableRow row, Predicate<string> isOwnText)
    {
        string[] own = ["submission", "question"];
        return own.Select(name => _columns.UnescapedCell(row, name)).Any(text => text.Length > 0 && !isOwnText(text))
            || row.Cells.Where((_, column) => own.All(name => _columns.IndexOf(name) != column)).Any(cell => cell.Trim().Length > 0);
    }

    // A question lists the names that need a row for the answer (DecisionRowNames). Each name gets at most one new row, which shows the
    // first of its questions. A name that already has a filled-in row gets another only in two cases:
    // - The question is deliberately asked again, for example because newer work has arrived.
    // - The question asks for a cell that the existing decision leaves empty.
    private IEnumerable<IEnumerable<string>> RowsToAdd(IEnumerable<OpenQuestion> questions, List<TableRow> filledIn)
    {
        var namesWithRow = filledIn.Select(row => _columns.UnescapedCell(row, "submission")).ToHashSet();
        var needed =
            from question in questions
            from name in question.DecisionRowNames
            where !namesWithRow.Contains(name) || question.IsRepeated || DecisionLacksRequestedCell(name, question)
            select (Name: name, question.Problem);
        return needed.DistinctBy(row => row.Name).Select(row => CellsOfNewRow(row.Name, row.Problem));
    }

    // For example, the decision has only a time, and the question asks for the student. If the decision already has the requested cell, a
    // second row would invite a contradiction.
    private bool DecisionLacksRequestedCell(string name, OpenQuestion question)
    {
        if (_decisionsByName.GetValueOrDefault(name) is not { } decision) return false;
        return question.AsksForTime ? decision.At is null : decision.StudentCell.Length == 0;
    }

    // Follows the file's own header, because the instructor may have reordered the columns, or deleted the column 'question'.
    // EscapeFormula adds an apostrophe to a cell that a spreadsheet would read as a formula, and UnescapedCell removes it on reading.
    private IEnumerable<string> CellsOfNewRow(string name, string problem)
    {
        var (_, header) = _columns;
        string[] cells = [.. header.Cells.Select(_ => "")];
        if (_columns.IndexOf("question") is { } questionColumn) cells[questionColumn] = problem;
        if (_columns.IndexOf("submission") is { } nameColumn) cells[nameColumn] = name;
        return cells.Select(CsvFile.EscapeFormula);
    }

    private void ReadRow(string path, TableRow row, DateOrder dateOrder, Moment? deadline, VersionRounds seen)
    {
        string name = _columns.UnescapedCell(row, "submission");
        string studentCell = _columns.UnescapedCell(row, "student");
        string time = _columns.UnescapedCell(row, "submitted");
        string place = $"{path}, line {row.Line}";
        if (time.Length == 0) RefuseMisplacedTime(row, place, hasStudentCell: studentCell.Length > 0);
        if (studentCell.Length == 0 && time.Length == 0) return;

        var decision = new Decision(place, name, studentCell, time.Length == 0 ? null : ReadTime(time, dateOrder, deadline, place))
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

    // Checks a row that has no time in the column 'submitted'. Other columns may hold remarks, which are ignored. But a cell there is
    // refused as a misplaced answer in two cases:
    // - The row's student cell is empty, and the cell is a time or a number.
    // - The table has no column 'submitted', and the cell is a time.
    private void RefuseMisplacedTime(TableRow row, string place, bool hasStudentCell)
    {
        if (hasStudentCell && _columns.IndexOf("submitted") is not null) return;
        var others = row.Cells.Where((_, column) => column != _columns.IndexOf("submission") && column != _columns.IndexOf("student"));
        if (others.FirstOrDefault(cell => IsTime(cell) || (!hasStudentCell && PointsText.TryParse(cell) is not null)) is { } cell)
            throw new InputException($"{place}: '{PlainText.Line(cell)}' would not count in its column; write a time in a column 'submitted', an extension in the roster, and points in {ResultsLayout.Adjustments}");

        static bool IsTime(string cell) =>
            (Moment.TryParse(cell, DateOrder.DayFirst, AnyDeadline) ?? Moment.TryParse(cell, DateOrder.MonthFirst)) is not null;
    }

    private Moment ReadTime(string time, DateOrder dateOrder, Moment? deadline, string place)
    {
        var at = InputException.WrapFormatErrors($"{place}: ", () => Moment.Parse(time, dateOrder, deadline));
        // Without a date order, TryParse returns null for an ambiguous date.
        bool needsDateOrder = Moment.TryParse(time, deadline: deadline) is null;
        if (needsDateOrder) _ambiguousTimes.Add($"'{time}' as {at}");
        return at;
    }
}
