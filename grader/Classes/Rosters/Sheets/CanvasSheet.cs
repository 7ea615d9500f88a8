using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Recognizes a gradebook from Canvas's <em>Grades &gt; Export</em>, and describes the copy with our scores that Canvas can import
/// again.</summary>
/// <remarks>
/// <para>The export has columns that identify the student, a column for each assignment, and totals. A row between the header and the
/// students has each assignment's maximum points:</para>
/// <code>
/// Student,             ID,  SIS Login ID,  Raft (4711),  Current Score
///     Points Possible,   ,              ,  100.00,       (read only)
/// "Lima, Ana",         70,  ana,           93.50,        93.50
/// </code>
/// <para>Canvas imports every cell that differs from its current value, even an empty cell. So the copy must have no assignment but the
/// lab's, or it would overwrite grades that were entered after the export.</para>
/// </remarks>
internal sealed partial class CanvasSheet : GradeSheet
{
    private const string PointsPossible = "Points Possible";

    // The columns that identify a student. Canvas's import needs them in this order and exact spelling.
    private static readonly string[] StudentColumns =
        ["Student", "LastName", "FirstName", "ID", "SIS User ID", "SIS Login ID", "Integration ID", "Root Account", "Section"];

    // The heading of a total may end in the year of a grading period, such as '(2026)', which looks like an assignment's number. Canvas's
    // import ignores columns whose headings contain these words.
    private static readonly string[] TotalHeadings =
    [
        "Current Score", "Current Points", "Current Grade", "Final Score", "Final Points", "Final Grade",
        "Override Score", "Override Grade", "Override Status",
    ];

    // The 'Points Possible' row; null if the file has none.
    private readonly TableRow? _pointsRow;

    private CanvasSheet(NamedColumns columns)
        : base(columns)
    {
        // Find the row by its label. If the label was changed, take the first row that has a number and is above all rows with ids. Indexes
        // returns the columns with the given headings, in the order of its arguments, and skips any that the file lacks.
        _pointsRow = columns.Rows.FirstOrDefault(IsPointsPossible) ?? columns.Rows
            .TakeWhile(row => Indexes("ID", "SIS User ID", "SIS Login ID").All(column => string.IsNullOrWhiteSpace(row[column])))
            .FirstOrDefault(row => row.Cells.Any(cell => PointsText.TryParse(cell) is not null));
    }

    public override string Platform => "Canvas";

    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.HeaderRow.Cells.Index()
           let heading = AssignmentHeading().Match(column.Item.Trim())
           let possible = _pointsRow?[column.Index].Trim() ?? ""
           where heading.Success && !IsReadOnly(column.Index) && !HasHeadingOfTotal(column.Item)
           select new GradeColumn(column.Index, heading.Value, heading.Groups["name"].Value, heading.Groups["id"].Value, possible),
    ];

    // The columns that Canvas generates, apart from the assignments. The grader never asks whether these hold deadline extensions.
    // A custom column, which may hold anything, can be read-only like a total. But it comes before the assignments, and totals after them.
    public override IEnumerable<int> OwnColumns
    {
        get
        {
            int first = Assignments is [var assignment, ..] ? assignment.Index : 0;
            return Indexes(StudentColumns)
                .Concat(OtherColumns((heading, column) => HasHeadingOfTotal(heading) || (column > first && IsReadOnly(column))));
        }
    }

    public override IEnumerable<int> ReadOnlyColumns => OtherColumns((_, column) => IsReadOnly(column));

    // Whether the file is really from Canvas, since an instructor's own roster may also have the headings 'Student', 'ID' and 'Extension
    // (2)'. The 'Points Possible' row or a column of SIS (student information system) ids points to Canvas. Without those, require that
    // there is no 'login' column, and that some assignment's name doesn't sound like a deadline extension.
    public override bool IsCertain => _pointsRow is not null || Columns.IndexOf("SIS User ID", "SIS Login ID") is not null
        ? Assignments.Count > 0
        : Columns.IndexOf("login") is null && Assignments.Any(assignment => !RosterWords.SuggestsExtension(assignment.Name));

    // This and the next three properties describe the copy to import, not the export.
    public override char Separator => Columns.Table.Separator == ';' ? ';' : ',';

    // Write a byte order mark unless the export was a text file without one (Source is null for an Excel workbook). But after the mark,
    // Canvas recognizes its first column only if that column is 'Student', so a file that begins with 'LastName' gets no mark.
    public override bool HasByteOrderMark => Columns.Table.Source?.HasMark != false && Columns.IndexOf("Student") is not null;

    public override IReadOnlyList<string> ExactNames => StudentColumns;

    // The 'Points Possible' row goes below the header. Restore Canvas's own label in the first student column, in case it was changed.
    public override TableRow? SecondRow => _pointsRow is null ? null : _pointsRow with
    {
        Cells = [.. _pointsRow.Cells.Select((cell, i) => i == Indexes(StudentColumns).First() ? $"    {PointsPossible}" : cell)],
    };

    /// <summary>Returns the table as a Canvas gradebook; null if it has no header with Canvas's columns for the id and the name.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.IndexOf("ID") is not null && head.IndexOf("Student", "LastName") is not null) is { } columns
            ? new CanvasSheet(columns)
            : null;

    public override bool IsStudent(TableRow row) => !IsPointsPossible(row);

    // 'ID' has Canvas's internal user numbers, which are not the university's student numbers.
    public override IdKind? KindOf(int column) => column == Columns.IndexOf("ID") ? IdKind.Canvas : null;

    public override IEnumerable<int> ColumnsToImport(GradeColumn assignment) => Indexes(StudentColumns).Append(assignment.Index);

    private static bool IsPointsPossible(TableRow row) =>
        row.Cells.Any(cell => Typography.Normalize(cell).Equals(PointsPossible, StringComparison.OrdinalIgnoreCase));

    private static bool HasHeadingOfTotal(string heading) =>
        TotalHeadings.Any(total => heading.Contains(total, StringComparison.OrdinalIgnoreCase));

    // Such a column has '(read only)' in place of its maximum points. Canvas translates that text, so look only for the parenthesis. But
    // '(hours)' is the instructor's.
    private bool IsReadOnly(int column) => _pointsRow?[column].Trim() is ['(', ..] mark && !ExtensionHeading.Read(mark).NamesUnit;

    // The heading of an assignment: its name and its number in Canvas, as in 'Raft (4711)'.
    [GeneratedRegex(@"^(?<name>.*)\((?<id>[0-9]+)\)$", RegexOptions.Singleline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AssignmentHeading();
}
