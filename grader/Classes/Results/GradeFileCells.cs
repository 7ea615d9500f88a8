using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Extracts the cells that can affect a score from a grade file (the table of grades from the learning platform), so that a
/// relevant change to the file can be told from a harmless one.</summary>
/// <remarks>
/// <para>A batch's gradebook is out of date once an input changes. But the grade file is exported again before each upload, with new scores
/// and perhaps new students, so comparing the whole file would raise false alarms. Instead, <see cref="BatchInputs"/> stores a hash for
/// each relevant column, and one more to detect relevant columns that appear later.</para>
/// <para>This class supplies the lines to hash: one for each non-empty cell, made of the student's ids and the cell's text, as in
/// "ana|1234|2 days". The hashes are kept in results folders, so any change to these lines would make existing results look out of
/// date.</para>
/// </remarks>
internal sealed class GradeFileCells(GradeSheet sheet)
{
    /// <summary>The pseudo-heading under which the hash of <see cref="LinesOfOtherColumns"/> is stored.</summary>
    public const string OtherColumns = "**";

    /// <summary>What release 1.18.0 wrote instead of <see cref="OtherColumns"/>. Its hash covers fewer columns.</summary>
    public const string FormerOtherColumns = "*";

    // How the columns would be interpreted if the instructor gave no options.
    private readonly RosterColumns _defaultColumns = RosterColumns.Of(sheet, new RosterOptions());
    private readonly TableRow[] _studentRows = [.. sheet.Columns.Rows.Where(sheet.IsStudent)];

    private IEnumerable<int> All => Enumerable.Range(0, sheet.Columns.HeaderRow.Cells.Count);

    /// <summary>Lists the headings of the columns that can affect a score, given how a batch has interpreted the columns.</summary>
    public IEnumerable<string> HeadingsReadBy(RosterColumns batch) => HeadingsOf(RelevantColumnsOf(batch));

    /// <summary>Lists the headings of the columns that would be relevant by default, but weren't for this batch, for example because the
    /// instructor chose to ignore them. The column that gets the scores is not listed.</summary>
    public IEnumerable<string> HeadingsIgnoredBy(RosterColumns batch) =>
        HeadingsOf(RelevantColumnsOf(_defaultColumns).Where(column => column != batch.Assignment)).Except(HeadingsReadBy(batch));

    /// <summary>Returns the lines to hash for the column that gets the scores. Only excuses count, because each upload changes the
    /// scores.</summary>
    /// <param name="isFormer">Whether to reproduce the lines of release 1.18.0, which treated N/A ("not assigned") like any other
    /// excuse.</param>
    public IEnumerable<string> Excuses(string heading, bool isFormer) => LinesToHash(ColumnsNamed(heading), (row, column) =>
        !isFormer && GradeSheet.IsUnassigned(row[column]) ? "unassigned" : GradeSheet.IsExcused(row[column]) ? "excused" : "");

    /// <summary>Returns the lines to hash for the columns with a given heading.</summary>
    public IEnumerable<string> LinesOfColumn(string heading) => LinesToHash(ColumnsNamed(heading), TextOf);

    /// <summary>Returns the lines to hash for all relevant columns other than the given ones. This detects a column that is added later,
    /// such as a new column of extensions.</summary>
    public IEnumerable<string> LinesOfOtherColumns(IReadOnlyList<string> headings)
    {
        bool isFormer = headings.Contains(FormerOtherColumns);
        // Release 1.18.0 hashed an unknown column only if it was not an assignment and its heading suggested extensions.
        var formerlySkipped = _defaultColumns.Unknown
            .Where(column => isFormer && (column.IsAssignment || !RosterWords.SuggestsExtension(column.Heading)));
        return LinesToHash(
            RelevantColumnsOf(_defaultColumns).Except(headings.SelectMany(ColumnsNamed))
                .Except(formerlySkipped.Select(column => column.Index)),
            TextOf);
    }

    // Lists the columns that can affect a score. That includes the unknown columns, which might hold anything. Students join and leave a
    // course during the term, so names, ids and sections are left out unless an option names their columns. Sections do count if there are
    // groups, because two sections may each have their own 'Team 1'.
    private static IEnumerable<int> RelevantColumnsOf(RosterColumns columns)
    {
        List<RosterField> fields = [RosterField.Group, RosterField.Role, RosterField.ExtraDays, RosterField.Submitted];
        fields.AddRange(columns.Options.Columns.Keys);
        if (columns.Has(RosterField.Group)) fields.Add(RosterField.Section);

        return fields.SelectMany(field => columns[field])
            .Union(columns.MoodlesExtensionColumns().Except(columns.Used))
            .Union(columns.Unknown.Select(column => column.Index));
    }

    // The lines are sorted, so that reordering the rows of the file is not a change.
    private IEnumerable<string> LinesToHash(IEnumerable<int> columns, Func<TableRow, int, string> textOf) =>
        columns.SelectMany(column => _studentRows.Select(row => (Row: row, Text: textOf(row, column))))
            .Where(cell => cell.Text is not ("" or "-"))
            .Select(cell => $"{IdsIn(cell.Row)}|{cell.Text}")
            .Order(StringComparer.Ordinal);

    // Parts of Moodle's status text change by themselves, such as "Graded", so only its remarks on extensions and lateness are kept.
    private string TextOf(TableRow row, int column)
    {
        bool isStatus = sheet.StatusColumns.Contains(column) && !_defaultColumns.Used.Contains(column);
        if (!isStatus) return row[column].Trim();

        var student = new RosterRow("", row, _defaultColumns);
        return string.Join('|', student.Status.LastingRemarksIn(column, hasSubmissionTime: student[RosterField.Submitted].Length > 0));
    }

    private string IdsIn(TableRow row) =>
        string.Join('|', RosterColumns.Ids.SelectMany(field => _defaultColumns[field]).Order().Select(column => row[column].Trim()));

    private IEnumerable<int> ColumnsNamed(string heading) => All.Where(column => HeadingOf(column) == heading);

    // In inputs.csv, an empty heading stands for a whole file, so it is as unusable for a real column as the pseudo-headings are.
    private IEnumerable<string> HeadingsOf(IEnumerable<int> columns) =>
        columns.Order().Select(HeadingOf).Except(["", OtherColumns, FormerOtherColumns]);

    private string HeadingOf(int column) => PlainText.Line(sheet.Columns.HeaderRow[column]).Trim();
}
