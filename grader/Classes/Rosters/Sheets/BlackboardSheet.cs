using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A gradebook that Blackboard writes for working offline.</summary>
/// <remarks>Blackboard finds a student by the user name, and a column by the number after the bar in its heading.</remarks>
internal sealed partial class BlackboardSheet : GradeSheet
{
    private static readonly string[] DisplaysWithoutPoints =
        ["Percentage", "Letter", "Complete/Incomplete", "Text", "Prozentsatz", "Porcentaje", "Pourcentage", "百分比"];

    private readonly int? _lastName;
    private readonly int? _firstName;
    private readonly int _login;
    private readonly int? _number;

    // In all languages, the file begins with the last name, the first name, the user name and the student number.
    private BlackboardSheet(NamedColumns columns)
        : base(columns)
    {
        int? login = columns.IndexOf("Username", "Benutzername", "Nombre de usuario", "Nom d'utilisateur", "用户名");
        bool isInOrder = login is null or 2 && !HasUniversityIds(0) && !columns.Head.Cells.Take(4).Any(Assignment().IsMatch);
        _login = login ?? (isInOrder ? 2 : -1);
        _lastName = columns.IndexOf("Last Name") ?? (isInOrder && columns.IndexOf("First Name") is null ? 0 : null);
        _firstName = columns.IndexOf("First Name") ?? (_lastName == 0 && isInOrder ? 1 : null);
        _number = columns.IndexOf("Student ID") ?? (isInOrder && columns.IndexOf("Last Name") is null ? 3 : null);
    }

    public override string Platform => "Blackboard";

    // A total has words before its points, such as 'up to'.
    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.Head.Cells.Index()
           let heading = Assignment().Match(column.Item.Trim())
           where heading.Success && heading.Groups["total"].Length == 0
           select new GradeColumn(column.Index, heading.Value, heading.Groups["name"].Value, heading.Groups["id"].Value, PointsOf(heading)),
    ];

    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
        [(RosterField.Login, _login), (RosterField.FirstName, _firstName), (RosterField.LastName, _lastName),
            (RosterField.Number, _number)];

    // In other languages, the time of the last access and the availability are known by their places after the student number.
    public override IEnumerable<int> OwnColumns =>
        Indexes("Last Access", "Availability", "Child Course ID", "Grading Notes", "Notes Format", "Feedback to Learner", "Feedback Format")
            .Concat(OtherColumns((heading, column) => Assignment().IsMatch(heading) || (column is 4 or 5 && IsTranslated)));

    public override IReadOnlyList<string> ExactNames => ["Last Name", "First Name", "Username", "Student ID"];

    private bool IsTranslated => Columns.IndexOf("Last Name") is null;

    /// <summary>Recognizes the file; null if it is not from Blackboard.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.Head.Cells.Any(cell => Assignment().IsMatch(cell.Trim()))) is { } columns
        && new BlackboardSheet(columns) is { _login: >= 0 } sheet
            ? sheet
            : null;

    public override bool IsStudent(TableRow row) => !string.IsNullOrWhiteSpace(row[_login]);

    public override IEnumerable<int> Kept(GradeColumn assignment) =>
        new[] { _lastName, _firstName, _login, _number, assignment.Index }.OfType<int>();

    public override void Check(string path, GradeColumn assignment)
    {
        string display = Assignment().Match(assignment.Heading).Groups["display"].Value.Trim();
        if (!DisplaysWithoutPoints.Contains(display, StringComparer.OrdinalIgnoreCase)) return;
        throw new InputException(
            $"{path}: the column '{PlainText.Line(assignment.Name.Trim())}' shows '{display}', not points; make it show the score, then download the file again");
    }

    // Blackboard shows no zeros after the decimal mark, so in '1,000' they are thousands. In English, a comma always is.
    private static string PointsOf(Match heading) => heading.Groups["points"].Value switch
    {
        var points when heading.Value.Contains("Total Pts", StringComparison.OrdinalIgnoreCase) && points is [_, .., ',', _, _, _] =>
            points.Replace(",", "", StringComparison.Ordinal),
        [_, .., '.' or ',', _, _, '0'] points => points.Remove(points.Length - 4, 1),
        var points => points,
    };

    // For example, 'Raft [Total Pts: 100 Score] |4711'.
    [GeneratedRegex(
        @"^(?<name>.*?)(\[[^\[\]:：]*[:：]\s*(?<total>[^0-9\[\]]*)(?<points>[0-9][0-9.,]*)(?<display>[^\[\]]*)\])?\s*\|(?<id>[0-9]+)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Assignment();
}
