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
    private readonly TableRow[] _rows;
    private readonly char _separator;
    private readonly int[] _columns;
    private TableRow[] _titles = [];

    private Decisions(TableRow[] rows, char separator)
    {
        (_rows, _separator) = (rows, separator);
        string[] header = [.. rows[0].Cells.Select(Names.Letters)];
        _columns = [.. Header.Select(name => Array.IndexOf(header, name))];
    }

    /// <summary>The decisions of a class that has none.</summary>
    public static Decisions None { get; } = new([new TableRow(1, Header)], ',');

    /// <summary>Reads the decisions in a folder of results; none if it has no such file.</summary>
    /// <exception cref="InputException">The file has other columns, a wrong time, or two rows that contradict each other.</exception>
    public static Decisions Read(UserPath folder)
    {
        var path = folder.Combine(FileName);
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return None;
        var table = Table.Read(path);
        if (table.Rows.Where(row => !row.IsBlank).ToArray() is not [_, ..] rows) return None;
        int header = Math.Max(0, Array.FindIndex(rows, row => row.Cells.Select(Names.Letters).Intersect(Header[..2]).Count() == 2));
        var decisions = new Decisions(rows[header..], table.Separator) { _titles = rows[..header] };
        rows = rows[header..];
        if (decisions._columns is [-1, ..] or [_, -1, ..])
            throw new InputException($"{path}, line {rows[0].Line}: the columns 'submission' and 'student' are needed; write {string.Join(',', Header)} there");
        var order = Moment.OrderOf(rows.Skip(1).Select(row => decisions.Cell(row, 2)));
        foreach (var row in rows.Skip(1)) decisions.Add(path.Shown, row, order);
        return decisions;
    }

    /// <summary>Returns the decision about a submission's students; null if there is none.</summary>
    public Decision? Of(ClassSubmission submission) => _decisions.Count == 0
        ? null
        : submission.Names.Select(name => _decisions.GetValueOrDefault(name.Trim())).FirstOrDefault(one => one is { NamesStudents: true });

    /// <summary>Whether a decision says that a submission, an entry or a folder counts.</summary>
    public bool Chooses(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: false, Students.Length: > 0 };

    /// <summary>Returns the time that a decision gives a submission, an entry or a folder; null if there is none.</summary>
    public Moment? TimeOf(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: false } decision ? decision.At : null;

    /// <summary>Returns the reason why a submission or an entry is not graded; null if no decision says so.</summary>
    public string? Ignoring(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: true } ? $"{FileName} says so" : null;

    /// <summary>Names the decisions that have no effect, one sentence each.</summary>
    /// <param name="known">The names of all submissions and entries.</param>
    public IEnumerable<string> Unused(IEnumerable<string> known) =>
        _decisions.Values.ExceptBy(known.Select(name => name.Trim()), one => one.Submission)
        .Select(one => $"{one.Place} has no effect: the download has no '{PlainText.Line(one.Submission)}'.");

    /// <summary>Returns the file with a row for each open question; null if it needs no change.</summary>
    /// <param name="questions">The names of submissions, each with what the instructor should decide.</param>
    public byte[]? With(IEnumerable<(string Submission, string Question)> questions)
    {
        var kept = _rows.Where((row, i) => i == 0 || IsFilledIn(row)).ToList();
        var added = questions.ExceptBy(kept.Skip(1).Select(row => Cell(row, 0)), one => one.Submission).Select(one =>
            Enumerable.Range(0, _rows[0].Cells.Count)
                .Select(i => CsvFile.Plain(i == _columns[0] ? one.Submission : i == _columns[3] ? one.Question : "")));
        string text = CsvFile.Write(kept.Select(row => row.Cells.AsEnumerable()).Concat(added), _separator);
        // The byte order mark tells Excel the encoding.
        return this != None && text == CsvFile.Write(_rows.Select(row => row.Cells), _separator)
            ? null
            : Encoding.UTF8.GetBytes("\uFEFF" + CsvFile.Write(_titles.Select(row => row.Cells), _separator) + text);
    }

    private bool IsFilledIn(TableRow row) =>
        row.Cells.Where((_, i) => i != _columns[0] && i != _columns[3]).Any(cell => !string.IsNullOrWhiteSpace(cell));

    // An apostrophe keeps a spreadsheet from reading a name as a formula.
    private string Cell(TableRow row, int column) => (_columns[column] < 0 ? "" : row[_columns[column]].Trim()) switch
    {
        ['\'', '=' or '+' or '-' or '@', ..] text => text[1..],
        var text => text,
    };

    private void Add(string path, TableRow row, DateOrder order)
    {
        var (submission, submissions, time) = (Cell(row, 0), Cell(row, 1), Cell(row, 2));
        if (submissions.Length + time.Length == 0) return;
        string place = $"{path}, line {row.Line}";
        Decision decision;
        try
        {
            decision = new Decision(place, submission, submissions, time.Length == 0 ? null : Moment.Parse(time, order));
        }
        catch (FormatException error)
        {
            throw new InputException($"{place}: {error.Message}");
        }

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

    /// <summary>Whether the decision says whose submission it is, and not only which of its versions counts.</summary>
    public bool NamesStudents => !Ignores && Students.ToLowerInvariant() is not ("" or "counts");
}
