using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Recognizes Moodle's grading worksheet, the table of one assignment's students and grades, and locates its columns so that the
/// grader can read the students and enter their scores.</summary>
/// <remarks>
/// <para>The headings are in the instructor's language, and we know only some translations. So a column may have to be found by its content
/// (the e-mail address, the maximum), by the shape of its heading (the two 'Last modified' times), or by its distance from such a column.
/// The order is the same in all languages:</para>
/// <code>
/// Identifier                   Participant 70
/// Full name                    Ana Lima
/// Email address                ana@example.edu
/// Status                       Submitted for grading - 2 days late
/// (three dates: when submissions open, are due, and close; only if some students have their own dates, which Moodle calls overrides)
/// Grade                        9.33
/// Maximum Grade                10.00
/// Grade can be changed         Yes
/// Last modified (submission)   Thursday, 15 October 2026, 9:30 PM
/// Last modified (grade)        -
/// Feedback comments
/// </code>
/// <para>A column's index is null if the column was not found. The code relies on C#'s nullable arithmetic: an index computed from null is
/// null, and a less-than or greater-than comparison with null is false.</para>
/// </remarks>
internal sealed partial class MoodleSheet : GradeSheet
{
    // The header is the first row with at least this many filled cells. That skips a title above it, in any language.
    private const int HeadingsMin = 4;

    // A date with a time of day has at least this many digits.
    private const int TimeDigitsMin = 6;

    // Translations of the headings that are looked up by name, and of the 'No' under 'Grade can be changed'.
    private static readonly string[] IdHeadings = ["Identifier", "ID", "Identifiant", "Identificador", "Identificativo"];
    private static readonly string[] GradeHeadings = ["Grade", "Bewertung", "Note", "Calificación", "Valutazione", "Avaliação"];
    private static readonly string[] MaximumHeadings =
        ["Maximum grade", "Bestwertung", "Note maximale", "Calificación máxima", "Valutazione massima", "Nota máxima"];
    private static readonly string[] CanBeChangedHeadings = ["Grade can be changed", "Bewertung kann geändert werden"];
    private static readonly string[] WordsForNo = ["No", "Nein", "Non", "Não", "Nee", "否"];

    // A worksheet has these columns only with certain settings, so they can be found only by name.
    private static readonly string[] OptionalColumns =
    [
        "Department", "Institution", "Marker", "Marking workflow state", "Scale", "Online text", "Feedback comments",
        "Texteingabe online", "Feedback als Kommentar", "Texte en ligne", "Texto en línea",
    ];

    private readonly int _idIndex;
    private readonly int? _maximumIndex;
    private readonly int? _emailIndex;
    private readonly TableRow[] _studentRows;

    private MoodleSheet(NamedColumns columns)
        : base(columns)
    {
        // IndexOf returns the column of the first listed heading that the file has, ignoring case, spaces and punctuation.
        _idIndex = columns.IndexOf(IdHeadings) ?? 0;
        _studentRows = [.. columns.Rows.Where(row => Participant().IsMatch(row[_idIndex].Trim()))];
        int[] all = [.. Enumerable.Range(0, columns.HeaderRow.Cells.Count)];
        // Under an unknown heading, the maximum is the last column with the same positive number for every student. It can't be the first
        // column, because the grade comes before it.
        _maximumIndex = columns.IndexOf(MaximumHeadings) ?? all.Skip(1).Where(HasSamePointsInAllRows).Cast<int?>().LastOrDefault();
        _emailIndex = all.Where(HasEmailInAllRows).Cast<int?>().FirstOrDefault();
    }

    public override string Platform => "Moodle";

    // The only column that takes scores is 'Grade'. Unlike a Canvas heading, its heading has no assignment number.
    public override IReadOnlyList<GradeColumn> Assignments =>
        GradeIndex is { } grade ? [new(grade, Columns.HeaderRow[grade], Columns.HeaderRow[grade], Id: "", PointsPossible: Maximum)] : [];

    // Tells the roster's reader where each student's data is, in case it doesn't know the headings. RosterWords has the headings that the
    // reader knows, including other translations of 'Group'.
    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
    [
        (RosterField.Id, _idIndex),
        (RosterField.Name, NameIndex),
        (RosterField.Email, _emailIndex),
        (RosterField.Group, Columns.IndexOf("Groupe", "Grupo", "Gruppo", "Groep")),
        (RosterField.Submitted, SubmissionTimeIndex),
    ];

    // The columns to search for a status, which may mention a deadline extension. Under an unknown heading, the status may be in any column
    // between the id and the grade.
    public override IReadOnlyList<int> StatusColumns => field ??=
        Columns.IndexOf("Status", "Statut", "Estado", "Stato", "状态", "狀態") is { } status
            ? [status]
            : [.. Enumerable.Range(0, GradeIndex ?? 0).Where(column => column > _idIndex && column != _emailIndex)];

    /// <summary>The column with each student's due date; null if the assignment has no overrides.</summary>
    public int? DueColumn
    {
        get
        {
            // If the status can't be pinned to one column, assume that it follows the e-mail address. The dates follow the status, and
            // the worksheet has them only if all three fit before the grade.
            int? status = StatusColumns is [var only] ? only : _emailIndex + 1;
            int? due = status + 2;
            int? closing = status + 3;
            return closing < GradeIndex ? due : null;
        }
    }

    // The columns that Moodle generates. The grader may ask the instructor whether an unknown column has deadline extensions, but never
    // asks about these. DueColumn's neighbors are the opening and closing dates. TimeColumns may include a column that the instructor has
    // added, so those count only if their cells look like times.
    public override IEnumerable<int> OwnColumns =>
    [
        .. StatusColumns,
        .. new[] { DueColumn - 1, DueColumn, DueColumn + 1, GradeIndex, _maximumIndex, CanBeChangedIndex }.OfType<int>(),
        .. TimeColumns.Where(column => _studentRows.All(row => IsTimeOrDash(row[column]))),
        .. Indexes(OptionalColumns),
    ];

    // Whether the table is really Moodle's, and not an instructor's own roster with ids of a similar shape.
    public override bool IsCertain =>
        HasParticipants() && (HasKnownWordForParticipant() || Columns.IndexOf(MaximumHeadings) is not null || HasLayoutOfWorksheet());

    // If the export has these headings, the copy that goes back to Moodle must spell them exactly like this.
    public override IReadOnlyList<string> ExactNames => ["Identifier", "Grade", "Last modified (grade)"];

    // Moodle refuses a score above the maximum.
    public override bool IsCapped => true;

    // Moodle 5.3 skips an imported 0 without a message. It stores grades with five decimals, so this is its smallest grade.
    public override string Zero => "0.00001";

    // The assignment's maximum points, as written in the file; empty if the file doesn't give them.
    private string Maximum =>
        _maximumIndex is { } column ? _studentRows.Select(row => row[column].Trim()).FirstOrDefault(cell => cell.Length > 0, "") : "";

    // The name is located only if it is the single column between the id and the e-mail address.
    private int? NameIndex => _emailIndex == _idIndex + 2 ? _idIndex + 1 : null;

    private int? GradeIndex => Columns.IndexOf(GradeHeadings) ?? _maximumIndex - 1;

    private int? CanBeChangedIndex => Columns.IndexOf(CanBeChangedHeadings) ?? _maximumIndex + 1;

    private int? SubmissionTimeIndex => TimeColumns is [.., var submission, _] ? submission : null;

    // 'Last modified (grade)', which Moodle requires in the file to import.
    private int? GradeTimeIndex => TimeColumns is [.., var last] ? last : null;

    // The candidates for 'Last modified (submission)' and 'Last modified (grade)'. In all languages, these are the last two headings that
    // end in a parenthesis. The instructor may have added other such headings, such as 'Extension (raft)' or 'Team (raft)', so those are
    // skipped.
    private int[] TimeColumns => field ??=
    [
        .. from column in Columns.HeaderRow.Cells.Index()
           where column.Item.Trim() is [.., ')' or '）'] && !RosterWords.SuggestsExtension(column.Item)
           where !RosterWords.Headings[RosterField.Group].Contains(NameText.LettersAndDigits(column.Item.Split('(', '（')[0]))
           select column.Index,
    ];

    /// <summary>Returns the table as a Moodle worksheet; null if it is not certainly one.</summary>
    public static GradeSheet? Find(Table table)
    {
        var columns = NamedColumns.Find(table, head => head.HeaderRow.Cells.Count(cell => cell.Trim().Length > 0) >= HeadingsMin);
        if (columns is null || new MoodleSheet(columns) is not { _studentRows.Length: > 0, IsCertain: true } sheet) return null;
        return sheet.GradeTimeIndex is not null || columns.IndexOf(MaximumHeadings) is not null ? sheet : null;
    }

    public override bool IsStudent(TableRow row) => Participant().IsMatch(row[_idIndex].Trim());

    // A participant's number is not a student number: it identifies the student only within this assignment.
    public override IdKind? KindOf(int column) => column == _idIndex ? IdKind.Moodle : null;

    // The columns of the copy that goes back to Moodle. Leave out the feedback comments, because importing them would overwrite newer
    // comments. They come after 'Last modified (grade)', so cutting the row there removes them in any language. If that column is missing,
    // or the cut would lose the id or the grade, the comments can be removed only by their heading.
    public override IEnumerable<int> ColumnsToImport(GradeColumn assignment)
    {
        int count = GradeTimeIndex is { } last && last > Math.Max(assignment.Index, _idIndex) ? last + 1 : Columns.HeaderRow.Cells.Count;
        return Enumerable.Range(0, count).Where(column => column != Columns.IndexOf("Feedback comments", "Feedback als Kommentar"));
    }

    // Null means that the score may be entered. The base class protects the cell of an excused student.
    public override string? ReasonNotToOverwrite(TableRow row, GradeColumn assignment) =>
        CanBeChangedIndex is { } column && WordsForNo.Contains(row[column].Trim(), StringComparer.OrdinalIgnoreCase)
            ? "The grade is locked in Moodle"
            : base.ReasonNotToOverwrite(row, assignment);

    // An assignment that is not graded in points has no maximum.
    public override void Check(string path, GradeColumn assignment)
    {
        if (Maximum.Length == 0)
            throw new InputException($"{path} has no maximum grade; set the assignment's grade type to Point, then download it again");
    }

    // Moodle writes a dash where there is no time.
    private static bool IsTimeOrDash(string cell) => cell.Trim() == "-" || cell.Count(char.IsDigit) >= TimeDigitsMin;

    private bool HasKnownWordForParticipant() => MoodleParticipant.NumberIn(_studentRows[0][_idIndex].Trim()) is not null;

    private bool HasSamePointsInAllRows(int column) =>
        _studentRows.Select(row => PointsText.TryParse(row[column])).Distinct().ToArray() is [> 0];

    private bool HasEmailInAllRows(int column) => _studentRows.All(row => EmailAddress().IsMatch(row[column].Trim()));

    // Whether the id column has Moodle's labels, such as 'Participant 70'. A login such as 'ana12' has the same shape. So the heading must
    // not announce logins or the like (HasUniversityIds), and an unknown word counts as a translation of 'Participant' only if two thirds
    // of the rows share it.
    private bool HasParticipants()
    {
        int withSameWord = _studentRows.CountBy(row => string.Concat(NameText.LettersAndDigits(row[_idIndex]).Where(char.IsLetter)))
            .Max(word => word.Value);
        return !HasUniversityIds(_idIndex) && (HasKnownWordForParticipant() || withSameWord * 3 >= Columns.Rows.Count() * 2);
    }

    // Recognizes a worksheet without knowing any of its words, by the order of the columns shown above.
    private bool HasLayoutOfWorksheet()
    {
        if (TimeColumns is not [.., var submissionTime, var gradeTime]) return false;
        bool hasRoomForStatusAndGrade = _maximumIndex > _idIndex + 2;
        bool hasRoomForCanBeChanged = _maximumIndex + 1 < submissionTime;
        return hasRoomForStatusAndGrade && hasRoomForCanBeChanged && _studentRows.All(row => IsTimeOrDash(row[gradeTime]));
    }

    // Text followed by a number, such as 'Participant 70' or 'Teilnehmer/in70'.
    [GeneratedRegex(@"^\p{L}[^0-9]+[0-9]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Participant();

    [GeneratedRegex(@"^[^@\s]+@[^@\s]+$", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EmailAddress();
}
