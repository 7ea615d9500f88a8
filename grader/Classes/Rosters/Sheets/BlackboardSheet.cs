using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Recognizes the gradebook that the learning platform Blackboard exports for offline work, and says which columns a file of
/// scores needs for Blackboard to import it.</summary>
/// <remarks>
/// <para>The grader reads the export as a list of students. It then copies some columns to a new file and enters the scores, and the
/// instructor imports that file into Blackboard.</para>
/// <para>An assignment's heading looks like 'Raft [Total Pts: 100 Score] |4711', and such a heading identifies the file as Blackboard's. On
/// import, Blackboard finds a student by the user name, and an assignment by the number after the bar.</para>
/// <para>Headings are translated into the instructor's language. So the columns about students are found by heading where possible, and
/// otherwise by their standard position.</para>
/// </remarks>
internal sealed partial class BlackboardSheet : GradeSheet
{
    // The last part in a heading's brackets says how Blackboard displays the column. With these displays, the cells are not plain points.
    private static readonly string[] DisplaysWithoutPoints =
        ["Percentage", "Letter", "Complete/Incomplete", "Text", "Prozentsatz", "Porcentaje", "Pourcentage", "百分比"];

    // Column indexes; null if the file lacks the column. A missing user name is -1 instead, and Find then rejects the file.
    private readonly int? _lastName;
    private readonly int? _firstName;
    private readonly int _login;
    private readonly int? _number;

    // In every language, an export begins with the last name (column 0), the first name (1), the user name (2) and the student number (3).
    // But the file may have been edited, so these positions are trusted only if no heading contradicts them.
    private BlackboardSheet(NamedColumns columns)
        : base(columns)
    {
        int? login = columns.IndexOf("Username", "Benutzername", "Nombre de usuario", "Nom d'utilisateur", "用户名");
        // The order is not standard if the user name is elsewhere, if column 0 is headed as a login, e-mail address or student number
        // (HasUniversityIds), or if one of the four columns holds grades.
        bool hasStandardOrder = login is null or 2 && !HasUniversityIds(0)
            && !columns.HeaderRow.Cells.Take(4).Any(GradeHeading().IsMatch);
        _login = login ?? (hasStandardOrder ? 2 : -1);
        // Apart from the user name, only English headings are looked up. If 'Last Name' is missing but 'First Name' is there, the file is
        // not translated, and column 0 is not taken for the last name. Likewise, an English file without 'Student ID' has no student
        // number.
        _lastName = columns.IndexOf("Last Name") ?? (hasStandardOrder && columns.IndexOf("First Name") is null ? 0 : null);
        _firstName = columns.IndexOf("First Name") ?? (_lastName == 0 && hasStandardOrder ? 1 : null);
        _number = columns.IndexOf("Student ID") ?? (hasStandardOrder && columns.IndexOf("Last Name") is null ? 3 : null);
    }

    public override string Platform => "Blackboard";

    // A calculated total is not an assignment. Its heading has words before the points, as in '[Total Pts: up to 130 Score]'.
    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.HeaderRow.Cells.Index()
           let heading = GradeHeading().Match(column.Item.Trim())
           where heading.Success && heading.Groups["total"].Length == 0
           select new GradeColumn(column.Index, heading.Value, heading.Groups["name"].Value, heading.Groups["id"].Value, PointsOf(heading)),
    ];

    // Tells the roster's reader where these fields are, in case it doesn't know their translated headings.
    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
    [
        (RosterField.Login, _login), (RosterField.FirstName, _firstName), (RosterField.LastName, _lastName), (RosterField.Number, _number)
    ];

    // The columns that Blackboard itself adds, so that the grader needn't ask the instructor what they mean. OtherColumns skips the
    // assignments, so the grade headings that it finds are totals. In a translated file, 'Last Access' and 'Availability' are recognized by
    // their positions, right after the student number.
    public override IEnumerable<int> OwnColumns =>
        Indexes("Last Access", "Availability", "Child Course ID", "Grading Notes", "Notes Format", "Feedback to Learner", "Feedback Format")
            .Concat(OtherColumns((heading, column) => GradeHeading().IsMatch(heading) || (column is 4 or 5 && IsTranslated)));

    // The file to import spells these headings exactly like this, however the export spelled them.
    public override IReadOnlyList<string> ExactNames => ["Last Name", "First Name", "Username", "Student ID"];

    private bool IsTranslated => Columns.IndexOf("Last Name") is null;

    /// <summary>Recognizes the file; null if it is not from Blackboard.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.HeaderRow.Cells.Any(cell => GradeHeading().IsMatch(cell.Trim()))) is { } columns
        && new BlackboardSheet(columns) is { _login: >= 0 } sheet
            ? sheet
            : null;

    public override bool IsStudent(TableRow row) => !string.IsNullOrWhiteSpace(row[_login]);

    public override IEnumerable<int> ColumnsToImport(GradeColumn assignment) =>
        new[] { _lastName, _firstName, _login, _number, assignment.Index }.OfType<int>();

    // Rejects the assignment chosen for the lab's scores if its column doesn't take plain points.
    public override void Check(string path, GradeColumn assignment)
    {
        string display = GradeHeading().Match(assignment.Heading).Groups["display"].Value.Trim();
        if (!DisplaysWithoutPoints.Contains(display, StringComparer.OrdinalIgnoreCase)) return;
        throw new InputException(
            $"{path}: the column '{PlainText.Line(assignment.Name.Trim())}' shows '{display}', not points; make it show the score, then download the file again");
    }

    // Returns the assignment's maximum points without a thousands separator. A comma or period before three digits is ambiguous, because
    // its meaning depends on the language. It is taken for a thousands separator in two cases:
    // - It is a comma, and the heading is English.
    // - The last digit is 0, as in '1,000' or '1.250'. Blackboard never writes trailing zeros in a fraction.
    private static string PointsOf(Match heading) => heading.Groups["points"].Value switch
    {
        var points when heading.Value.Contains("Total Pts", StringComparison.OrdinalIgnoreCase) && points is [_, .., ',', _, _, _] =>
            points.Replace(",", "", StringComparison.Ordinal),
        [_, .., '.' or ',', _, _, '0'] points => points.Remove(points.Length - 4, 1),
        var points => points,
    };

    // Matches the heading of an assignment or a total. In 'Raft [Total Pts: 100 Score] |4711', the name is 'Raft', the points are 100, the
    // display is 'Score', and the id is 4711. The group 'total' captures any words before the points. The brackets are optional.
    [GeneratedRegex(
        @"^(?<name>.*?)(\[[^\[\]:：]*[:：]\s*(?<total>[^0-9\[\]]*)(?<points>[0-9][0-9.,]*)(?<display>[^\[\]]*)\])?\s*\|(?<id>[0-9]+)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GradeHeading();
}
