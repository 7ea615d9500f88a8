using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Recognizes the grades that the learning platform Brightspace exports, and says which columns a file of scores needs for
/// Brightspace to import it.</summary>
/// <remarks>
/// <para>A typical header is <c>OrgDefinedId,Username,Raft Points Grade &lt;Numeric MaxPoints:30&gt;,End-of-Line Indicator</c>, with rows
/// such as <c>#0901,#ana,27,#</c>. Ids begin with <c>#</c>, and the last column holds only <c>#</c>. In a file with translated headings,
/// these marks identify the columns.</para>
/// <para>The grader reads the export as a roster. It also enters the scores in a copy, which the instructor imports into Brightspace. The
/// copy keeps only the ids, the lab's points and the end-of-line column.</para>
/// </remarks>
internal sealed partial class BrightspaceSheet : GradeSheet
{
    private const string PointsGrade = "Points Grade";
    private const string EndOfLine = "End-of-Line Indicator";

    private readonly (int Column, IdKind Kind)[] _ids;
    private readonly int? _endOfLineColumn;

    private BrightspaceSheet(NamedColumns columns)
        : base(columns)
    {
        // IndexOf finds a column by its heading, ignoring case, spaces and punctuation. It returns null if there is no such column.
        int[] allColumns = [.. Enumerable.Range(0, columns.HeaderRow.Cells.Count)];
        (int? Column, IdKind Kind)[] named =
            [(columns.IndexOf("OrgDefinedId"), IdKind.Number), (columns.IndexOf("Username"), IdKind.Login)];
        _ids = [.. named.Where(id => id.Column is not null).Select(id => (id.Column!.Value, id.Kind))];
        // Either of the first two columns also holds ids if a cell in it is '#' followed by text. IdKind.Any marks their kind as unknown.
        _ids = [.. _ids, .. allColumns.Take(2).Except(_ids.Select(id => id.Column))
            .Where(column => columns.Rows.Any(row => row[column].Trim() is ['#', _, ..])).Select(column => (column, IdKind.Any))];
        _endOfLineColumn = columns.IndexOf(EndOfLine)
            ?? allColumns.Select(column => (int?)column).LastOrDefault(column => columns.Rows.Any(row => row[column!.Value] == "#"));
    }

    public override string Platform => "Brightspace";

    // The columns that can take scores. One grade item can have several columns (points, weighted grade and symbol) with the same details
    // in angle brackets, but only 'Points Grade' can be imported. In a translated file we can't tell which column that is, so every column
    // that states its maximum points is listed.
    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.HeaderRow.Cells.Index()
           let heading = AssignmentHeading().Match(column.Item.Trim())
           where heading.Groups["english"].Success
               || (heading.Groups["points"].Success && Columns.IndexOf(EndOfLine) is null && !HasEnglishGradeHeading)
           select new GradeColumn(
               column.Index, heading.Value, heading.Groups["name"].Value, Id: "", PointsPossible: heading.Groups["points"].Value),
    ];

    // Points the roster's reader to the id columns that were found by their '#'. The reader finds the others by their headings.
    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
        _ids.Where(id => id.Kind == IdKind.Any).Select(id => (RosterField.Id, (int?)id.Column));

    // The columns that Brightspace generates, apart from the assignments. The grader may ask the instructor whether an unknown column has
    // deadline extensions, but never asks about these. A column with a name such as 'Slip days' is left out, because the instructor may
    // keep extensions in a grade item that holds text.
    public override IEnumerable<int> OwnColumns =>
        OtherColumns((heading, column) => column == _endOfLineColumn
            || (GeneratedHeading().IsMatch(heading) && !RosterWords.IsAboutExtensions(heading)));

    // The headings that the copy must spell exactly like this.
    public override IReadOnlyList<string> ExactNames => ["OrgDefinedId", "Username", EndOfLine];

    private bool HasEnglishGradeHeading =>
        Columns.HeaderRow.Cells.Any(cell => cell.Contains(PointsGrade, StringComparison.OrdinalIgnoreCase));

    /// <summary>Recognizes the file by its header, which may be below a title; null if it is not from Brightspace or has no ids.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.IndexOf("OrgDefinedId", EndOfLine) is not null
            || head.HeaderRow.Cells.Any(cell => AssignmentHeading().Match(cell.Trim()).Groups["points"].Success)) is { } columns
        && new BrightspaceSheet(columns) is { _ids.Length: > 0 } sheet
            ? sheet
            : null;

    // A student's row has a '#' in the end-of-line column or before the first id, and a row of totals has neither. In a file without an
    // end-of-line column, every row counts.
    public override bool IsStudent(TableRow row) =>
        _endOfLineColumn is not { } end || row[end].Trim() == "#" || row[_ids[0].Column].StartsWith('#');

    public override IEnumerable<int> ColumnsToImport(GradeColumn assignment) =>
        _ids.Select(id => (int?)id.Column).Append(assignment.Index).Append(_endOfLineColumn).OfType<int>();

    // Splits a heading such as 'Raft Points Grade <Numeric MaxPoints:30>'. Everything after the name is optional, so any heading matches,
    // and callers must check whether the group 'english' or 'points' has succeeded.
    [GeneratedRegex(
        $@"^(?<name>.*?)(?<english> {PointsGrade})?\s*(<[^<>:]*:\s*(?<points>[0-9][0-9.,]*)[^<>]*>)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AssignmentHeading();

    // Matches the other headings that Brightspace generates, such as 'Raft Weighted Grade <Numeric MaxPoints:30>' or 'Calculated Final
    // Grade Numerator'. It matches most assignments too, but OtherColumns leaves those out.
    [GeneratedRegex("(>|Numerator|Denominator|Scheme Symbol)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GeneratedHeading();
}
