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
    private readonly List<string> _readings = [];
    private readonly NamedColumns _columns;

    private Decisions(NamedColumns columns) => _columns = columns;

    /// <summary>The decisions of a class that has none.</summary>
    public static Decisions None { get; } = new(new NamedColumns(new Table([], Form: ""), new TableRow(1, Header)));

    /// <summary>The rows that the instructor has filled in.</summary>
    public IEnumerable<Decision> All => _decisions.Values;

    /// <summary>The sentence that says how ambiguous dates were read; none if there are none.</summary>
    public IEnumerable<string> Facts => NameList.Note($"These times in {FileName} are read as follows", _readings.Distinct());

    /// <summary>Reads the decisions in a folder of results; none if it has no such file.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="seen">The folder's record of what its answers are about; null to treat all answers as equally old.</param>
    /// <param name="deadline">The deadline, which settles the order of day and month; null if there is none.</param>
    /// <exception cref="InputException">The file has other columns, a wrong time, or two rows that contradict each other.</exception>
    public static Decisions Read(UserPath folder, SeenWork? seen = null, Moment? deadline = null) =>
        Read(folder, seen ?? SeenWork.None, times => Moment.OrderOf(times, deadline));

    /// <summary>Reads the decisions only to notice changes, for which an ambiguous date may have either meaning.</summary>
    public static Decisions ReadToCompare(UserPath folder) =>
        Read(folder, SeenWork.None, times => Moment.OrderOf(times) == DateOrder.DayFirst ? DateOrder.DayFirst : DateOrder.MonthFirst);

    private static Decisions Read(UserPath folder, SeenWork seen, Func<IEnumerable<string>, DateOrder> orderOf)
    {
        var path = ResultsLayout.Find(folder, FileName);
        if (new FileInfo(path) is not { Exists: true, Length: > 0 }) return None;
        var table = Table.Read(path);
        if (table.Rows.FirstOrDefault(row => !row.IsBlank) is not { } first) return None;
        var columns = NamedColumns.Find(table, head => head.IndexOf("submission") is not null && head.IndexOf("student") is not null)
            ?? throw new InputException($"{path}, line {first.Line}: the columns 'submission' and 'student' are needed; write {string.Join(',', Header)} there");
        var decisions = new Decisions(columns);
        var order = orderOf(columns.Rows.Select(row => columns.Cell(row, "submitted")));
        foreach (var row in columns.Rows) decisions.Add(path.Shown, row, order, seen);
        return decisions;
    }

    /// <summary>Returns the decision about a submission's students; null if there is none.</summary>
    public Decision? Of(ClassSubmission submission) => _decisions.Count == 0
        ? null
        : submission.Names.Select(name => _decisions.GetValueOrDefault(name.Trim())).FirstOrDefault(one => one is { NamesStudents: true });

    /// <summary>Returns the decision that prefers a submission to the others of its students, not only one of its versions.</summary>
    public Decision? ChoiceOf(ClassSubmission submission)
    {
        var names = submission.Labels.Count < 2 ? submission.Names : [submission.Name];
        return names.Select(ChoiceOf).Append(Of(submission)).OfType<Decision>().MaxBy(decision => decision.Round);
    }

    /// <summary>Returns the decision that a submission, an entry or a folder counts; null if there is none.</summary>
    public Decision? ChoiceOf(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Chooses: true } decision ? decision : null;

    /// <summary>Returns the time that a decision gives a submission, an entry or a folder; null if there is none.</summary>
    public Moment? TimeOf(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: false } decision ? decision.At : null;

    /// <inheritdoc cref="Decision.AnswersWithTime"/>
    public bool AnswersWithTime(string name) => _decisions.GetValueOrDefault(name.Trim()) is { AnswersWithTime: true };

    /// <summary>Returns the reason why a submission or an entry is not graded; null if no decision says so.</summary>
    public string? Ignoring(string name) => _decisions.GetValueOrDefault(name.Trim()) is { Ignores: true } ? $"{FileName} says so" : null;

    /// <summary>Returns the file with a row for each open question; null if it needs no change.</summary>
    public byte[]? ToCsv(IEnumerable<OpenQuestion> questions)
    {
        var (table, head) = _columns;
        var (name, question) = (_columns.IndexOf("submission"), _columns.IndexOf("question"));
        var kept = _columns.Rows.Where(row => row.Cells.Where((_, i) => i != name && i != question).Any(cell => cell.Trim().Length > 0))
            .ToList();
        var filledIn = kept.Select(row => _columns.Text(row, "submission")).ToHashSet();
        var asked =
            from open in questions
            from submission in open.Rows
            where !filledIn.Contains(submission) || open.IsRepeated || DecidesSomethingElse(submission, open)
            select (Submission: submission, Question: open.Problem);
        var added = asked.DistinctBy(one => one.Submission).Select(one =>
            head.Cells.Select((_, i) => CsvFile.Plain(i == name ? one.Submission : i == question ? one.Question : "")));
        string text = Write(kept) + CsvFile.Write(added, table.Separator);
        // The byte order mark tells Excel the encoding.
        return this != None && text == Write(_columns.Rows)
            ? null
            : Encoding.UTF8.GetBytes("\uFEFF" + Write(table.Rows.Where(row => row.Line < head.Line).Append(head)) + text);

        string Write(IEnumerable<TableRow> rows) => CsvFile.Write(rows.Select(row => row.Cells), table.Separator);
    }

    // If a row already has the cell that a question asks for, a second row could contradict it.
    private bool DecidesSomethingElse(string name, OpenQuestion question)
    {
        if (_decisions.GetValueOrDefault(name) is not { } decision) return false;
        return question.AsksForTime ? decision.At is null : decision.Students.Length == 0;
    }

    private void Add(string path, TableRow row, DateOrder order, SeenWork seen)
    {
        string submission = _columns.Text(row, "submission"), students = _columns.Text(row, "student");
        string time = _columns.Text(row, "submitted");
        if (students.Length + time.Length == 0) return;
        string place = $"{path}, line {row.Line}";
        var at = time.Length == 0 ? null : InputException.OnFormatError($"{place}: ", () => Moment.Parse(time, order));
        if (at is not null && Moment.TryParse(time) is null) _readings.Add($"'{time}' as {at}");
        var decision = new Decision(place, submission, students, at)
        {
            AnswersWithTime = students.Length == 0 && _columns.Cell(row, "question").Length > 0,
        };
        if (_decisions.GetValueOrDefault(submission) is { } first)
        {
            decision = first.With(decision)
                ?? throw new InputException($"{first.Place} and line {row.Line} both decide '{PlainText.Line(submission)}'; keep one line");
        }

        _decisions[submission] = decision with { Round = seen.RoundOf(decision) };
    }
}

/// <summary>A row that the instructor has filled in, in the file of decisions.</summary>
/// <param name="Place">The file and the line, for messages.</param>
/// <param name="Submission">The name of a submission, or of an entry of the download.</param>
/// <param name="Students">The students or the group that it counts for, 'counts' or 'ignore'; empty to keep what was matched.</param>
/// <param name="At">The time of the submission; null to keep it.</param>
internal sealed record Decision(string Place, string Submission, string Students, Moment? At)
{
    /// <summary>The number of rows that choose it. The instructor confirms an answer with one more.</summary>
    public int Choices { get; init; } = 1;

    /// <summary>The round of <see cref="SeenWork"/> that the decision is about.</summary>
    public int Round { get; init; }

    /// <summary>Whether it has only a time, in a row that the grader added for a question.</summary>
    public bool AnswersWithTime { get; init; }

    /// <summary>Whether the submission or the entry is not graded.</summary>
    public bool Ignores => Students.ToLowerInvariant() is "ignore" or "ignored";

    /// <summary>Whether the decision says that the submission or the version counts.</summary>
    public bool Chooses => !Ignores && Students.Length > 0;

    /// <summary>Whether the decision says whose submission it is, and not only which of its versions counts.</summary>
    public bool NamesStudents => !Ignores && Students.ToLowerInvariant() is not ("" or "counts");

    /// <summary>Whether it chooses a version. A single row with a login only says whose work it is; a second row confirms the
    /// version.</summary>
    public bool IsAboutVersion => !NamesStudents || Choices > 1;

    /// <summary>Adds a second row with the same name; returns null if the two contradict each other.</summary>
    public Decision? With(Decision other)
    {
        bool isConfirmed = Chooses && other.Chooses && !(NamesStudents && other.NamesStudents);
        bool studentsAgree = isConfirmed || Students == other.Students || Students.Length == 0 || other.Students.Length == 0;
        bool timesAgree = At is null || other.At is null || At == other.At;
        if (!studentsAgree || !timesAgree) return null;

        return this with
        {
            Students = other.NamesStudents || Students.Length == 0 ? other.Students : Students,
            At = At ?? other.At,
            Choices = Chooses && other.Chooses ? Choices + 1 : Choices,
        };
    }
}
