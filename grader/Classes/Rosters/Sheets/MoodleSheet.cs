using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>The grading worksheet of an assignment in Moodle.</summary>
/// <remarks>
/// <para>Its headings are in the instructor's language. If one is unknown, the column is found by its content, or by its place in this
/// order, which is the same in all languages:</para>
/// <code>
/// Identifier                   Participant 70
/// Full name                    Ana Lima
/// Email address                ana@example.edu
/// Status                       Submitted for grading - 2 days late
/// (three dates, only if the assignment has overrides: when submissions open, are due, and close)
/// Grade                        9.33
/// Maximum Grade                10.00
/// Grade can be changed         Yes
/// Last modified (submission)   Thursday, 15 October 2026, 9:30 PM
/// Last modified (grade)        -
/// Feedback comments
/// </code>
/// <para>A column's index is null if the column was not found, and so is any index that is computed from it.</para>
/// </remarks>
internal sealed partial class MoodleSheet : GradeSheet
{
    // A row with fewer headings is not taken for the header.
    private const int HeadingsMin = 4;

    // A date with a time of day has at least this many digits.
    private const int TimeDigitsMin = 6;

    private static readonly string[] Identifiers = ["Identifier", "ID", "Identifiant", "Identificador", "Identificativo"];
    private static readonly string[] Grades = ["Grade", "Bewertung", "Note", "Calificación", "Valutazione", "Avaliação"];
    private static readonly string[] Maximums = ["Maximum grade", "Bestwertung", "Note maximale", "Calificación máxima", "Valutazione massima", "Nota máxima"];
    private static readonly string[] Locks = ["Grade can be changed", "Bewertung kann geändert werden"];
    private static readonly string[] Noes = ["No", "Nein", "Non", "Não", "Nee", "否"];

    // A worksheet has these columns only with some settings, so their places say nothing.
    private static readonly string[] OptionalColumns =
    [
        "Department", "Institution", "Marker", "Marking workflow state", "Scale", "Online text", "Feedback comments",
        "Texteingabe online", "Feedback als Kommentar", "Texte en ligne", "Texto en línea",
    ];

    private readonly int _id;
    private readonly int? _maximum;
    private readonly int? _email;
    private readonly TableRow[] _students;

    private MoodleSheet(NamedColumns columns)
        : base(columns)
    {
        _id = columns.IndexOf(Identifiers) ?? 0;
        _students = [.. columns.Rows.Where(row => Participant().IsMatch(row[_id].Trim()))];
        int[] all = [.. Enumerable.Range(0, columns.Head.Cells.Count)];
        // The first column can't have the maximum, because the grade comes before it.
        _maximum = columns.IndexOf(Maximums) ?? all.Skip(1).Where(HasSamePointsInAllRows).Cast<int?>().LastOrDefault();
        _email = all.Where(HasAddressInAllRows).Cast<int?>().FirstOrDefault();
    }

    public override string Platform => "Moodle";

    public override IReadOnlyList<GradeColumn> Assignments =>
        GradeIndex is { } grade ? [new(grade, Columns.Head[grade], Columns.Head[grade], "", Maximum)] : [];

    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
    [
        (RosterField.Id, _id),
        (RosterField.Name, NameIndex),
        (RosterField.Email, _email),
        (RosterField.Group, Columns.IndexOf("Groupe", "Grupo", "Gruppo", "Groep")),
        (RosterField.Submitted, SubmissionTimeIndex),
    ];

    // Under an unknown heading, the status may be in any column between the id and the grade.
    public override IReadOnlyList<int> StatusColumns => field ??=
        Columns.IndexOf("Status", "Statut", "Estado", "Stato", "状态", "狀態") is { } status
            ? [status]
            : [.. Enumerable.Range(0, GradeIndex ?? 0).Where(column => column > _id && column != _email)];

    /// <summary>The column with each student's due date; null if the assignment has no overrides.</summary>
    public int? DueColumn
    {
        get
        {
            int? status = StatusColumns is [var only] ? only : _email + 1;
            int? due = status + 2;
            int? closing = status + 3;
            return closing < GradeIndex ? due : null;
        }
    }

    public override IEnumerable<int> OwnColumns =>
    [
        .. StatusColumns,
        .. new[] { DueColumn - 1, DueColumn, DueColumn + 1, GradeIndex, _maximum, LockIndex }.OfType<int>(),
        .. TimeColumns.Where(column => _students.All(row => IsTimeOrDash(row[column]))),
        .. Indexes(OptionalColumns),
    ];

    public override bool IsCertain =>
        HasParticipants() && (HasKnownWordForParticipant() || Columns.IndexOf(Maximums) is not null || HasLayoutOfWorksheet());

    public override IReadOnlyList<string> ExactNames => ["Identifier", "Grade", "Last modified (grade)"];

    public override bool IsCapped => true;

    private string Maximum =>
        _maximum is { } column ? _students.Select(row => row[column].Trim()).FirstOrDefault(cell => cell.Length > 0, "") : "";

    private int? NameIndex => _email == _id + 2 ? _id + 1 : null;

    private int? GradeIndex => Columns.IndexOf(Grades) ?? _maximum - 1;

    private int? LockIndex => Columns.IndexOf(Locks) ?? _maximum + 1;

    private int? SubmissionTimeIndex => TimeColumns is [.., var submission, _] ? submission : null;

    // Moodle requires this column in the file to import.
    private int? GradeTimeIndex => TimeColumns is [.., var last] ? last : null;

    // In all languages, the two times have the last headings that end in a parenthesis. The instructor may have added other such
    // headings, as in 'Extension (LAB)' or 'Team (LAB)', which are left out.
    private int[] TimeColumns => field ??=
    [
        .. from column in Columns.Head.Cells.Index()
           where column.Item.Trim() is [.., ')' or '）'] && !RosterWords.SuggestsExtension(column.Item)
           where !RosterWords.Headings[RosterField.Group].Contains(Names.Letters(column.Item.Split('(', '（')[0]))
           select column.Index,
    ];

    /// <summary>Recognizes the file; null if it is not from Moodle.</summary>
    public static GradeSheet? Find(Table table)
    {
        var columns = NamedColumns.Find(table, head => head.Head.Cells.Count(cell => cell.Trim().Length > 0) >= HeadingsMin);
        if (columns is null || new MoodleSheet(columns) is not { _students.Length: > 0, IsCertain: true } sheet) return null;
        return sheet.GradeTimeIndex is not null || columns.IndexOf(Maximums) is not null ? sheet : null;
    }

    public override bool IsStudent(TableRow row) => Participant().IsMatch(row[_id].Trim());

    public override IdKind? KindOf(int column) => column == _id ? IdKind.Moodle : null;

    // The columns of comments come last, and importing them would replace newer comments.
    public override IEnumerable<int> Kept(GradeColumn assignment)
    {
        int count = GradeTimeIndex is { } last && last > Math.Max(assignment.Index, _id) ? last + 1 : Columns.Head.Cells.Count;
        return Enumerable.Range(0, count).Where(column => column != Columns.IndexOf("Feedback comments", "Feedback als Kommentar"));
    }

    public override string? LockOf(TableRow row, GradeColumn assignment) =>
        LockIndex is { } column && Noes.Contains(row[column].Trim(), StringComparer.OrdinalIgnoreCase)
            ? "The grade is locked in Moodle"
            : base.LockOf(row, assignment);

    public override void Check(string path, GradeColumn assignment)
    {
        if (Maximum.Length == 0)
            throw new InputException($"{path} has no maximum grade; set the assignment's grade type to Point, then download it again");
    }

    private static bool IsTimeOrDash(string cell) => cell.Trim() == "-" || cell.Count(char.IsDigit) >= TimeDigitsMin;

    private bool HasKnownWordForParticipant() => MoodleParticipant.NumberIn(_students[0][_id].Trim()) is not null;

    private bool HasSamePointsInAllRows(int column) => _students.Select(row => PointsText.Read(row[column])).Distinct().ToArray() is [> 0];

    private bool HasAddressInAllRows(int column) => _students.All(row => Address().IsMatch(row[column].Trim()));

    // Logins may end in digits, too. So an unknown word for 'Participant' counts only if two thirds of the rows have it.
    private bool HasParticipants()
    {
        int withSameWord = _students.CountBy(row => string.Concat(Names.Letters(row[_id]).Where(char.IsLetter))).Max(word => word.Value);
        return !HasUniversityIds(_id) && (HasKnownWordForParticipant() || withSameWord * 3 >= Columns.Rows.Count() * 2);
    }

    private bool HasLayoutOfWorksheet()
    {
        if (TimeColumns is not [.., var submissionTime, var gradeTime]) return false;
        bool hasRoomForStatusAndGrade = _maximum > _id + 2;
        bool hasRoomForLock = _maximum + 1 < submissionTime;
        return hasRoomForStatusAndGrade && hasRoomForLock && _students.All(row => IsTimeOrDash(row[gradeTime]));
    }

    // For example, 'Participant 70' or 'Teilnehmer/in70'.
    [GeneratedRegex(@"^\p{L}[^0-9]+[0-9]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Participant();

    [GeneratedRegex(@"^[^@\s]+@[^@\s]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}
