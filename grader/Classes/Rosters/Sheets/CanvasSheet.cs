using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>A gradebook from Canvas's <em>Grades &gt; Export</em>.</summary>
/// <remarks>Canvas imports every cell that differs from its own, even an empty one, so no other assignment is written back.</remarks>
internal sealed partial class CanvasSheet : GradeSheet
{
    private const string PointsPossible = "Points Possible";

    // Canvas finds these by their position and exact spelling.
    private static readonly string[] StudentColumns =
        ["Student", "LastName", "FirstName", "ID", "SIS User ID", "SIS Login ID", "Integration ID", "Root Account", "Section"];

    // Totals may end in the year of a grading period, which looks like an assignment's number. Canvas ignores such columns.
    private static readonly string[] Totals =
    [
        "Current Score", "Current Points", "Current Grade", "Final Score", "Final Points", "Final Grade",
        "Override Score", "Override Grade", "Override Status",
    ];

    private readonly TableRow? _possible;

    private CanvasSheet(NamedColumns columns)
        : base(columns)
    {
        // If the row's label was changed, it is still the one above the students that has numbers.
        _possible = columns.Rows.FirstOrDefault(IsPointsPossible) ?? columns.Rows
            .TakeWhile(row => Indexes("ID", "SIS User ID", "SIS Login ID").All(column => string.IsNullOrWhiteSpace(row[column])))
            .FirstOrDefault(row => row.Cells.Any(cell => PointsText.Read(cell) is not null));
    }

    public override string Platform => "Canvas";

    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.Head.Cells.Index()
           let heading = Assignment().Match(column.Item.Trim())
           let possible = _possible?[column.Index].Trim() ?? ""
           where heading.Success && !IsTotal(column.Item, column.Index)
           select new GradeColumn(column.Index, heading.Value, heading.Groups["name"].Value, heading.Groups["id"].Value, possible),
    ];

    public override IEnumerable<int> OwnColumns => Indexes(StudentColumns).Concat(OtherColumns(IsTotal));

    // An instructor's own roster may have 'Student', 'ID' and 'Extension (2)', too.
    public override bool IsCertain => _possible is not null || Columns.IndexOf("SIS User ID", "SIS Login ID") is not null
        ? Assignments.Count > 0
        : Columns.IndexOf("login") is null && Assignments.Any(one => !RosterWords.SuggestsExtension(one.Name));

    public override char Separator => Columns.Table.Separator == ';' ? ';' : ',';

    // After a byte order mark, Canvas recognizes its first column only if it is 'Student'.
    public override bool HasMark => Columns.Table.Source?.HasMark != false && Columns.IndexOf("Student") is not null;

    public override IReadOnlyList<string> ExactNames => StudentColumns;

    public override TableRow? SecondRow => _possible is null ? null : _possible with
    {
        Cells = [.. _possible.Cells.Select((cell, i) => i == Indexes(StudentColumns).First() ? $"    {PointsPossible}" : cell)],
    };

    /// <summary>Recognizes the file; null if it is not from Canvas.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.IndexOf("ID") is not null && head.IndexOf("Student", "LastName") is not null) is { } columns
            ? new CanvasSheet(columns)
            : null;

    public override bool IsStudent(TableRow row) => !IsPointsPossible(row);

    public override IdKind? KindOf(int column) => column == Columns.IndexOf("ID") ? IdKind.Canvas : null;

    public override IEnumerable<int> Kept(GradeColumn assignment) => Indexes(StudentColumns).Append(assignment.Index);

    private static bool IsPointsPossible(TableRow row) =>
        row.Cells.Any(cell => Typography.Plain(cell).Equals(PointsPossible, StringComparison.OrdinalIgnoreCase));

    // Canvas translates the text '(read only)', so only the parenthesis counts.
    private bool IsTotal(string heading, int column) => _possible?[column].Trim() is ['(', ..]
        || Totals.Any(total => heading.Contains(total, StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex(@"^(?<name>.*)\((?<id>[0-9]+)\)$", RegexOptions.Singleline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Assignment();
}
