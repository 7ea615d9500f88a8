using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>The grades that Brightspace exports.</summary>
/// <remarks>It imports only the ids, the points, and the column that marks the end of each line. Ids begin with <c>#</c>.</remarks>
internal sealed partial class BrightspaceSheet : GradeSheet
{
    private const string PointsGrade = "Points Grade";
    private const string EndOfLine = "End-of-Line Indicator";

    private readonly (int Column, IdKind Kind)[] _ids;
    private readonly int? _end;

    private BrightspaceSheet(NamedColumns columns)
        : base(columns)
    {
        int[] all = [.. Enumerable.Range(0, columns.Head.Cells.Count)];
        (int? Column, IdKind Kind)[] named =
            [(columns.IndexOf("OrgDefinedId"), IdKind.Number), (columns.IndexOf("Username"), IdKind.Login)];
        _ids = [.. named.Where(id => id.Column is not null).Select(id => (id.Column!.Value, id.Kind))];
        _ids = [.. _ids, .. all.Take(2).Except(_ids.Select(id => id.Column))
            .Where(column => columns.Rows.Any(row => row[column].Trim() is ['#', _, ..])).Select(column => (column, IdKind.Any))];
        _end = columns.IndexOf(EndOfLine)
            ?? all.Select(column => (int?)column).LastOrDefault(column => columns.Rows.Any(row => row[column!.Value] == "#"));
    }

    public override string Platform => "Brightspace";

    // An item's weighted grade and its symbol have the same details in their headings. In English, only 'Points Grade' can be imported.
    public override IReadOnlyList<GradeColumn> Assignments =>
    [
        .. from column in Columns.Head.Cells.Index()
           let heading = Assignment().Match(column.Item.Trim())
           where heading.Groups["english"].Success
               || (heading.Groups["points"].Success && Columns.IndexOf(EndOfLine) is null && !HasEnglish)
           select new GradeColumn(column.Index, heading.Value, heading.Groups["name"].Value, "", heading.Groups["points"].Value),
    ];

    public override IEnumerable<(RosterField Field, int? Column)> Fields =>
        _ids.Where(id => id.Kind == IdKind.Any).Select(id => (RosterField.Id, (int?)id.Column));

    // An item with text may be where the instructor keeps extensions.
    public override IEnumerable<int> OwnColumns =>
        OtherColumns((heading, column) => column == _end || (Calculated().IsMatch(heading) && !RosterWords.IsAboutExtensions(heading)));

    public override IReadOnlyList<string> ExactNames => ["OrgDefinedId", "Username", EndOfLine];

    private bool HasEnglish => Columns.Head.Cells.Any(cell => cell.Contains(PointsGrade, StringComparison.OrdinalIgnoreCase));

    /// <summary>Recognizes the file; null if it is not from Brightspace.</summary>
    public static GradeSheet? Find(Table table) =>
        NamedColumns.Find(table, head => head.IndexOf("OrgDefinedId", EndOfLine) is not null
            || head.Head.Cells.Any(cell => Assignment().Match(cell.Trim()).Groups["points"].Success)) is { } columns
        && new BrightspaceSheet(columns) is { _ids.Length: > 0 } sheet
            ? sheet
            : null;

    // A student's row has a '#' in the end-of-line column or before the first id; a row of totals has neither.
    public override bool IsStudent(TableRow row) => _end is not { } end || row[end].Trim() == "#" || row[_ids[0].Column].StartsWith('#');

    public override IEnumerable<int> Kept(GradeColumn assignment) =>
        _ids.Select(id => (int?)id.Column).Append(assignment.Index).Append(_end).OfType<int>();

    // For example, 'Raft Points Grade <Numeric MaxPoints:30>'. All after the name is optional, so any heading matches.
    [GeneratedRegex(
        $@"^(?<name>.*?)(?<english> {PointsGrade})?\s*(<[^<>:]*:\s*(?<points>[0-9][0-9.,]*)[^<>]*>)?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Assignment();

    // For example, 'Raft Weighted Grade <Numeric MaxPoints:30>' or 'Calculated Final Grade Numerator'.
    [GeneratedRegex("(>|Numerator|Denominator|Scheme Symbol)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Calculated();
}
