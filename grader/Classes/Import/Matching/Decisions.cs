using System.Text;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The table in the results in which the instructor resolves cases.</summary>
/// <remarks>The grader adds a row for each open question. It never changes a row that the instructor has filled in.</remarks>
internal sealed class Decisions
{
    /// <summary>The file's name.</summary>
    public const string FileName = "decisions.csv";

    private static readonly string[] Header = ["submission", "student", "submitted", "question"];

    private readonly Dictionary<string, Decision> _decisions = [];
    private readonly NamedColumns _columns;

    private Decisions(NamedColumns columns) => _columns = columns;

    /// <summary>The decisions of a class that has none.</summary>
    public static Decisions None { get; } = new(new NamedColumns(new Table([], Form: ""), new TableRow(1, Header)));

    /// <summary>The rows that the instructor has filled in.</summary>
    public IEnumerable<Decision> All => _decisions.Values;

    /// <summary>Reads the decisions in a folder of results; none if it has no such file.</summary>
    /// <exception cref="InputException">The file has other columns, a wrong time, or two rows that contradict each other.</exception>
    public static Decisions Read(UserPath folder)
    {
        var path = folder.Combine(FileName);
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return None;
        var table = Table.Read(path);
        if (table.Rows.FirstOrDefault(row => !row.IsBlank) is not { } first) return None;
        var columns = NamedColumns.Find(table, head => head.IndexOf("submission") is not null && head.IndexOf("student") is not null)
            ?? throw new InputException($"{path}, line {first.Line}: the columns 'submission' and 'student' are needed; write {string.Join(',', Header)} there");
        var decisions = new Decisions(columns);
        var order = Moment.OrderOf(columns.Rows.Select(row => columns.Cell(row, "submitted")));
        foreach (var row in columns.Rows) decisions.Add(path.Shown, row, order);
        return decisions;
    }

    /// <summary>Returns the decision about a submission's students; null if there is none.</summary>
    public Decision? Of(ClassSubmission submission) => _decisions.Count == 0
        ? null
        : submission.Names.Select(name => _decisions.GetValueOrDefault(name.Trim())).FirstOrDefault(one => one is { NamesStudents: true });

    /// <summary>Whether a decision prefers a submission to the others of its students, and not only one of its versions.</summary>
    public bool Counts(ClassSubmission submission) =>
        Chooses(submission.Name) || (submission.Labels.Count < 2 && submission.Names.Any(Chooses));

    /// <summary>Whether a decision says that a submission, an entry or a folder counts.</summary>
    public bool Chooses(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Chooses: true };

    /// <summary>Returns the time that a decision gives a submission, an entry or a folder; null if there is none.</summary>
    public Moment? TimeOf(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: false } decision ? decision.At : null;

    /// <summary>Returns the reason why a submission or an entry is not graded; null if no decision says so.</summary>
    public string? Ignoring(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: true } ? $"{FileName} says so" : null;

    /// <summary>Returns the file with a row for each open question; null if it needs no change.</summary>
    /// <param name="questions">The names of submissions, each with what the instructor should decide.</param>
    public byte[]? With(IEnumerable<(string Submission, string Question)> questions)
    {
        var (table, head) = _columns;
        var (name, question) = (_columns.IndexOf("submission"), _columns.IndexOf("question"));
        var kept = _columns.Rows.Where(row => row.Cells.Where((_, i) => i != name && i != question).Any(cell => cell.Trim().Length > 0))
            .ToList();
        var added = questions.ExceptBy(kept.Select(row => _columns.Text(row, "submission")), one => one.Submission).Select(one =>
            head.Cells.Select((_, i) => CsvFile.Plain(i == name ? one.Submission : i == question ? one.Question : "")));
        string text = Write(kept) + CsvFile.Write(added, table.Separator);
        // The byte order mark tells Excel the encoding.
        return this != None && text == Write(_columns.Rows)
            ? null
            : Encoding.UTF8.GetBytes("\uFEFF" + Write(table.Rows.Where(row => row.Line < head.Line).Append(head)) + text);

        string Write(IEnumerable<TableRow> rows) => CsvFile.Write(rows.Select(row => row.Cells), table.Separator);
    }

    private void Add(string path, TableRow row, DateOrder order)
    {
        string submission = _columns.Text(row, "submission"), students = _columns.Text(row, "student");
        string time = _columns.Text(row, "submitted");
        if (students.Length + time.Length == 0) return;
        string place = $"{path}, line {row.Line}";
        var at = time.Length == 0 ? null : InputException.OnFormatError($"{place}: ", () => Moment.Parse(time, order));
        var decision = new Decision(place, submission, students, at);
        if (!_decisions.TryAdd(submission, decision) && _decisions[submission] with { Place = place } != decision)
            throw new InputException($"{_decisions[submission].Place} and line {row.Line} both decide '{PlainText.Line(submission)}'; keep one line");
    }
}

/// <summary>A row that the instructor has filled in, in the file of decisions.</summary>
/// <param name="Place">The file and the line, for messages.</param>
/// <param name="Submission">The name of a submission, or of an entry of the download.</param>
/// <param name="Students">The students or the group that it counts for, 'counts' or 'ignore'; empty to keep what was matched.</param>
/// <param name="At">The time of the submission; null to keep it.</param>
internal sealed record Decision(string Place, string Submission, string Students, Moment? At)
{
    /// <summary>Whether the submission or the entry is not graded.</summary>
    public bool Ignores => Students.ToLowerInvariant() is "ignore" or "ignored";

    /// <summary>Whether the decision says that the submission or the version counts.</summary>
    public bool Chooses => !Ignores && Students.Length > 0;

    /// <summary>Whether the decision says whose submission it is, and not only which of its versions counts.</summary>
    public bool NamesStudents => !Ignores && Students.ToLowerInvariant() is not ("" or "counts");
}
