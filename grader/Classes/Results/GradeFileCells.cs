using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The cells of a grade file that can change a score.</summary>
/// <remarks>A grade file is exported again before each upload, so <see cref="BatchInputs"/> can't compare the whole file. It records the
/// columns that the batch has read instead, and compares their cells.</remarks>
internal sealed class GradeFileCells(GradeSheet sheet)
{
    /// <summary>The heading that stands for all columns that a record doesn't name.</summary>
    public const string OtherColumns = "**";

    /// <summary>The same heading in a record of release 1.18.0, which covered an unknown column only if it suggested extensions.</summary>
    public const string FormerOtherColumns = "*";

    // What the columns mean without any option.
    private readonly RosterColumns _usual = RosterColumns.Of(sheet, new RosterOptions());
    private readonly TableRow[] _students = [.. sheet.Columns.Rows.Where(sheet.IsStudent)];

    private IEnumerable<int> All => Enumerable.Range(0, sheet.Columns.Head.Cells.Count);

    /// <summary>Lists the headings of the columns that can change a score, because a batch has read them or doesn't know them.</summary>
    public IEnumerable<string> HeadingsReadBy(RosterColumns batch) => HeadingsOf(DecidingIn(batch));

    /// <summary>Lists the headings of the columns that look as if they could change a score, but that a batch has passed over.</summary>
    public IEnumerable<string> HeadingsIgnoredBy(RosterColumns batch) =>
        HeadingsOf(DecidingIn(_usual).Where(column => column != batch.Assignment)).Except(HeadingsReadBy(batch));

    /// <summary>Lists the students who are excused in the column that gets the scores.</summary>
    /// <param name="isFormer">Whether the record is from release 1.18.0, which took N/A for any other excuse.</param>
    public IEnumerable<string> Excuses(string heading, bool isFormer) => CellsOf(Called(heading), (row, column) =>
        !isFormer && GradeSheet.IsUnassigned(row[column]) ? "unassigned" : GradeSheet.IsExcused(row[column]) ? "excused" : "");

    /// <summary>Lists the cells of a column that are not empty, each with its student.</summary>
    public IEnumerable<string> In(string heading) => CellsOf(Called(heading), TextOf);

    /// <summary>Lists the cells that a batch would read outside some columns, such as those of a new column of extensions.</summary>
    public IEnumerable<string> Outside(IReadOnlyList<string> headings)
    {
        bool isFormer = headings.Contains(FormerOtherColumns);
        var uncovered = _usual.Unknown.Where(column => isFormer && (column.IsAssignment || !RosterWords.SuggestsExtension(column.Heading)));
        return CellsOf(DecidingIn(_usual).Except(headings.SelectMany(Called)).Except(uncovered.Select(column => column.Index)), TextOf);
    }

    // Names, ids and sections are left out unless an option names them, because students join and leave a course during the term.
    private static IEnumerable<int> DecidingIn(RosterColumns columns)
    {
        List<RosterField> fields = [RosterField.Group, RosterField.Role, RosterField.ExtraDays, RosterField.Submitted];
        fields.AddRange(columns.Options.Columns.Keys);
        if (columns.Has(RosterField.Group)) fields.Add(RosterField.Section);

        return fields.SelectMany(field => columns[field])
            .Union(columns.MoodlesExtensionColumns().Except(columns.Used))
            .Union(columns.Unknown.Select(column => column.Index));
    }

    // The order of the rows is no change.
    private IEnumerable<string> CellsOf(IEnumerable<int> columns, Func<TableRow, int, string> textOf) =>
        columns.SelectMany(column => _students.Select(row => (Row: row, Text: textOf(row, column))))
            .Where(cell => cell.Text is not ("" or "-"))
            .Select(cell => $"{IdsIn(cell.Row)}|{cell.Text}")
            .Order(StringComparer.Ordinal);

    private string TextOf(TableRow row, int column)
    {
        bool isStatus = sheet.StatusColumns.Contains(column) && !_usual.Used.Contains(column);
        if (!isStatus) return row[column].Trim();

        var student = new RosterRow("", row, _usual);
        return string.Join('|', student.Status.LastingRemarksIn(column, hasSubmissionTime: student[RosterField.Submitted].Length > 0));
    }

    private string IdsIn(TableRow row) =>
        string.Join('|', RosterColumns.Ids.SelectMany(field => _usual[field]).Order().Select(column => row[column].Trim()));

    private IEnumerable<int> Called(string heading) => All.Where(column => HeadingOf(column) == heading);

    private IEnumerable<string> HeadingsOf(IEnumerable<int> columns) =>
        columns.Order().Select(HeadingOf).Except(["", OtherColumns, FormerOtherColumns]);

    private string HeadingOf(int column) => PlainText.Line(sheet.Columns.Head[column]).Trim();
}
