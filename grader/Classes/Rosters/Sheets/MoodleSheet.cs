using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>The grading worksheet of an assignment in Moodle.</summary>
/// <remarks>Its headings are in the instructor's language, so columns with unknown names are found by their content.</remarks>
internal sealed partial class MoodleSheet : GradeSheet
{
    private const int TimeDigitsMin = 6;

    private static readonly string[] Identifiers = ["Identifier", "ID", "Identifiant", "Identificador", "Identificativo"];
    private static readonly string[] Grades = ["Grade", "Bewertung", "Note", "Calificación", "Valutazione", "Avaliação"];
    private static readonly string[] Maximums = ["Maximum grade", "Bestwertung", "Note maximale", "Calificación máxima", "Valutazione massima", "Nota máxima"];
    private static readonly string[] Locks = ["Grade can be changed", "Bewertung kann geändert werden"];
    private static readonly string[] Noes = ["No", "Nein", "Non", "Não", "Nee", "否"];

    private readonly int _id;
    private readonly int? _maximum;
    private readonly int? _email;
    private readonly TableRow[] _students;

    private MoodleSheet(NamedColumns columns)
        : base(columns)
    {
        _id = columns.IndexOf(Identifiers) ?? 0;
        _students = [.. columns.Rows.Where(row => Participant().IsMatch(row[_id].Trim()))];
        var all = Enumerable.Range(0, columns.Head.Cells.Count).Select(column => (int?)column).ToArray();
        // The maximum is the same in all rows, and the grade comes right before it.
        _maximum = columns.IndexOf(Maximums) ?? all.Skip(1).LastOrDefault(
            column => _students.Select(row => PointsText.Read(row[column!.Value])).Distinct().ToArray() is [> 0]);
        _email = all.FirstOrDefault(column => _students.All(row => Address().IsMatch(row[column!.Value].Trim())));
    }

    public override string Platform => "Moodle";

    public override IReadOnlyList<GradeColumn> Assignments =>
        (Columns.IndexOf(Grades) ?? _maximum - 1) is { } grade ? [new(grade, Columns.Head[grade], Columns.Head[grade], "", Maximum)] : [];

    // The time of the submission comes before that of the grade.
    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
    [
        (RosterField.Id, _id),
        (RosterField.Name, _email == _id + 2 ? _id + 1 : null),
        (RosterField.Email, _email),
        (RosterField.Group, Columns.IndexOf("Groupe", "Grupo", "Gruppo", "Groep")),
        (RosterField.Submitted, Times is [.., var submitted, _] ? submitted : null),
    ];

    public override IReadOnlyList<int> StatusColumns => field ??=
        Columns.IndexOf("Status", "Statut", "Estado", "Stato", "状态", "狀態") is { } status ? [status]
        : [.. Enumerable.Range(0, Assignments is [var grade] ? grade.Index : 0).Where(column => column > _id && column != _email)];

    /// <summary>The column with each student's due date; null if the assignment has no overrides.</summary>
    /// <remarks>Overrides add three columns after the status: when submissions open, are due, and close.</remarks>
    public int? DueColumn => (StatusColumns is [var status] ? status : _email + 1) + 2 is { } due
        && Assignments is [var grade] && due + 1 < grade.Index ? due : null;

    public override bool IsCertain =>
        HasParticipants() && (HasKnownWord() || Columns.IndexOf(Maximums) is not null || HasLayoutOfWorksheet());

    public override IReadOnlyList<string> ExactNames => ["Identifier", "Grade", "Last modified (grade)"];

    public override bool IsCapped => true;

    private string Maximum =>
        _maximum is { } column ? _students.Select(row => row[column].Trim()).FirstOrDefault(cell => cell.Length > 0, "") : "";

    // The time of the last grade, which Moodle requires, has the last heading with parentheses in all languages.
    private int? LastModified => Times is [.., var last] ? last : null;

    // The instructor may have added columns such as 'Extension (LAB)'.
    private int[] Times => field ??=
    [
        .. from column in Columns.Head.Cells.Index()
           where column.Item.Trim() is [.., ')' or '）'] && !RosterWords.SuggestsExtension(column.Item, cell: "")
           where !RosterWords.Headings[RosterField.Group].Contains(Names.Letters(column.Item.Split('(', '（')[0]))
           select column.Index,
    ];

    /// <summary>Recognizes the file; null if it is not from Moodle.</summary>
    public static GradeSheet? Find(Table table)
    {
        var columns = NamedColumns.Find(table, head => head.Head.Cells.Count(cell => cell.Trim().Length > 0) >= 4);
        if (columns is null || new MoodleSheet(columns) is not { _students.Length: > 0, IsCertain: true } sheet) return null;
        return sheet.LastModified is not null || columns.IndexOf(Maximums) is not null ? sheet : null;
    }

    public override bool IsStudent(TableRow row) => Participant().IsMatch(row[_id].Trim());

    public override IdKind? KindOf(int column) => column == _id ? IdKind.Moodle : null;

    // The columns of comments come last, and importing them would replace newer comments.
    public override IEnumerable<int> Kept(GradeColumn assignment) => Enumerable
        .Range(0, LastModified > Math.Max(assignment.Index, _id) ? LastModified.Value + 1 : Columns.Head.Cells.Count)
        .Where(column => column != Columns.IndexOf("Feedback comments", "Feedback als Kommentar"));

    public override string? LockOf(TableRow row, GradeColumn assignment) =>
        (Columns.IndexOf(Locks) ?? _maximum + 1) is { } column && Noes.Contains(row[column].Trim(), StringComparer.OrdinalIgnoreCase)
            ? "The grade is locked in Moodle"
            : base.LockOf(row, assignment);

    public override void Check(string path, GradeColumn assignment)
    {
        if (Maximum.Length == 0)
            throw new InputException($"{path} has no maximum grade; set the assignment's grade type to Point, then download it again");
    }

    private bool HasKnownWord() => MoodleParticipant.NumberIn(_students[0][_id].Trim()) is not null;

    // Logins may end in digits, too, but they seldom begin with the same word.
    private bool HasParticipants()
    {
        int alike = _students.CountBy(row => string.Concat(Names.Letters(row[_id]).Where(char.IsLetter))).Max(word => word.Value);
        return !HasUniversityIds(_id) && (HasKnownWord() || alike * 3 >= Columns.Rows.Count() * 2);
    }

    // In any language, the status, the grade, its maximum and its lock come before two times. A time that is missing is a dash.
    private bool HasLayoutOfWorksheet() => Times is [.., var submitted, var graded] && _maximum > _id + 2 && _maximum + 1 < submitted
        && _students.All(row => row[graded].Trim() == "-" || row[graded].Count(char.IsDigit) >= TimeDigitsMin);

    [GeneratedRegex(@"^\p{L}[^0-9]+[0-9]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Participant();

    [GeneratedRegex(@"^[^@\s]+@[^@\s]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}

/// <summary>Moodle's name for a student in one assignment, such as <c>Participant 501</c>.</summary>
internal static class MoodleParticipant
{
    private static readonly string[] Words =
    [
        "participant", "participante", "partecipante", "teilnehmerin", "teilnehmer", "deelnemer", "uczestnik", "deltagare", "deltaker",
        "участник", "参与者", "参与人", "參與者", "参加者", "참여자",
    ];

    /// <summary>Whether a text is the word for a participant, in some language.</summary>
    public static bool IsWord(string text) => Words.Contains(Names.Letters(text));

    /// <summary>Returns the number in a cell of a grading worksheet; null if the cell has another form.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="isAnyWord">Whether the cell is known to be a participant's, so that its language doesn't matter.</param>
    public static string? NumberIn(string cell, bool isAnyWord = false)
    {
        string word = cell.TrimEnd(['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);
        return word.Length < cell.Length && (isAnyWord || IsWord(word)) ? cell[word.Length..] : null;
    }
}
