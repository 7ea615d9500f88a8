using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Picks out the cells that can affect a score from a learning platform's exported table of grades, so that a relevant change to
/// the export can be told from a harmless one.</summary>
/// <remarks>
/// <para>A <i>batch</i> grades one lab for the whole class, and reads extensions, teams and excuses from the export. Its scores are out of
/// date if those change, but not if a later export merely has new scores. So this class turns each relevant, non-empty cell into a line of
/// the student's ids and the cell's text, as in "1234|ana|2 days". A new student thus changes nothing, unless the student has such a cell,
/// for example a team. <see cref="BatchInputs"/> hashes the lines, and stores these entries in <c>inputs.csv</c>:</para>
/// <code>
/// heading     where the heading comes from    lines that are hashed
/// Raft (7)    the column for the scores       Excuses
/// Extension   HeadingsReadBy                  LinesOfColumn
/// Team        HeadingsIgnoredBy               none
/// **          OtherColumns                    LinesOfOtherColumns, given all four headings
/// </code>
/// <para>The later check has only those headings and the new export, and not the batch's options. So the options may decide which headings
/// are stored, but the lines must never depend on them.</para>
/// <para>Any change to the lines makes existing results look out of date. That is also why the rules of release 1.18.0 remain. Check
/// changes with <c>ChangedGradeFileTests</c> and <c>StoredColumnsTests</c>, which has that release's results.</para>
/// </remarks>
internal sealed class GradeFileCells(GradeSheet sheet)
{
    /// <summary>The pseudo-heading under which the hash of <see cref="LinesOfOtherColumns"/> is stored.</summary>
    public const string OtherColumns = "**";

    /// <summary>What release 1.18.0 wrote instead of <see cref="OtherColumns"/>. Its hash covers fewer columns.</summary>
    public const string FormerOtherColumns = "*";

    // Which column holds which field (login, team, extension, ...) if the instructor gives no options. Its Used columns are those that have
    // a field. Its Unknown columns have none, and aren't known to be harmless either.
    private readonly RosterColumns _defaultColumns = RosterColumns.Of(sheet, new RosterOptions());

    private readonly TableRow[] _studentRows = [.. sheet.Columns.Rows.Where(sheet.IsStudent)];

    private IEnumerable<int> All => Enumerable.Range(0, sheet.Columns.HeaderRow.Cells.Count);

    /// <summary>Lists the headings of the columns that can affect a score, given how a batch has interpreted the columns.</summary>
    public IEnumerable<string> HeadingsReadBy(RosterColumns batch) => HeadingsOf(RelevantColumnsOf(batch));

    /// <summary>Lists the headings of the columns that would be relevant by default, but weren't for this batch, for example because the
    /// instructor chose to ignore them. The column that gets the scores is not listed.</summary>
    public IEnumerable<string> HeadingsIgnoredBy(RosterColumns batch) =>
        HeadingsOf(RelevantColumnsOf(_defaultColumns).Where(column => column != batch.Assignment))
            .Except(HeadingsReadBy(batch));

    /// <summary>Returns the lines to hash for the column that gets the scores.</summary>
    /// <remarks>Each upload changes the scores, so only excuses count: marks such as 'EX', which say that a student needn't do the
    /// lab.</remarks>
    /// <param name="isFormer">Whether to reproduce the lines of release 1.18.0, which treated N/A ("not assigned") like any other
    /// excuse.</param>
    public IEnumerable<string> Excuses(string heading, bool isFormer) => LinesToHash(ColumnsNamed(heading), (row, column) =>
        // IsExcused is true for N/A, too, so N/A must be tested first.
        !isFormer && GradeSheet.IsUnassigned(row[column]) ? "unassigned"
        : GradeSheet.IsExcused(row[column]) ? "excused"
        : "");

    /// <summary>Returns the lines to hash for the columns with a given heading.</summary>
    public IEnumerable<string> LinesOfColumn(string heading) => LinesToHash(ColumnsNamed(heading), TextOf);

    /// <summary>Returns the lines to hash for all relevant columns except the given ones, to detect a newly added column.</summary>
    /// <param name="headings">The headings that are stored for this file. If <see cref="FormerOtherColumns"/> is among them, the rules of
    /// release 1.18.0 apply.</param>
    public IEnumerable<string> LinesOfOtherColumns(IReadOnlyList<string> headings)
    {
        bool isFormer = headings.Contains(FormerOtherColumns);
        // Release 1.18.0 skipped an unknown column if it held an assignment's scores, or if its heading didn't suggest extensions. Under
        // the current rules, this list is empty.
        var skippedByOldRules = _defaultColumns.Unknown
            .Where(column => isFormer && (column.IsAssignment || !RosterWords.SuggestsExtension(column.Heading)));
        return LinesToHash(
            RelevantColumnsOf(_defaultColumns).Except(headings.SelectMany(ColumnsNamed))
                .Except(skippedByOldRules.Select(column => column.Index)),
            TextOf);
    }

    // Lists the columns that can affect a score:
    // - Those with a team, a role (staff are not graded), an extension (ExtraDays) or a submission time.
    // - Those of any field whose column the instructor has named in an option.
    // - The sections, if there are teams, because two sections may each have their own 'Team 1'.
    // - Moodle's status and due date, which can grant an extension.
    // - The unknown columns, which might hold anything.
    // Names and ids are otherwise left out, because students join and leave a course during the term.
    private static IEnumerable<int> RelevantColumnsOf(RosterColumns columns)
    {
        List<RosterField> fields = [RosterField.Group, RosterField.Role, RosterField.ExtraDays, RosterField.Submitted];
        fields.AddRange(columns.Options.Columns.Keys);
        if (columns.Has(RosterField.Group)) fields.Add(RosterField.Section);

        return fields.SelectMany(field => columns[field])
            .Union(columns.MoodlesExtensionColumns().Except(columns.Used))
            .Union(columns.Unknown.Select(column => column.Index));
    }

    // The lines are sorted, so that reordering the rows of the file is not a change. Moodle writes "-" for a cell without a value.
    private IEnumerable<string> LinesToHash(IEnumerable<int> columns, Func<TableRow, int, string> textOf) =>
        columns.SelectMany(column => _studentRows.Select(row => (Row: row, Text: textOf(row, column))))
            .Where(cell => cell.Text is not ("" or "-"))
            .Select(cell => $"{IdsIn(cell.Row)}|{cell.Text}")
            .Order(StringComparer.Ordinal);

    // Returns the text to hash for a cell. That is the whole text, except in Moodle's status column. Parts of a status change without
    // affecting a score, such as "Graded", so LastingRemarksIn keeps only the remarks on extensions and lateness.
    private string TextOf(TableRow row, int column)
    {
        bool isStatus = sheet.StatusColumns.Contains(column) && !_defaultColumns.Used.Contains(column);
        if (!isStatus) return row[column].Trim();

        // The path is only for error messages.
        var student = new RosterRow(path: "", row, _defaultColumns);
        return string.Join('|', student.Status.LastingRemarksIn(column, hasSubmissionTime: student[RosterField.Submitted].Length > 0));
    }

    private string IdsIn(TableRow row) =>
        string.Join('|', RosterColumns.Ids.SelectMany(field => _defaultColumns[field]).Order().Select(column => row[column].Trim()));

    private IEnumerable<int> ColumnsNamed(string heading) => All.Where(column => HeadingOf(column) == heading);

    // Leaves out the headings that are reserved in inputs.csv: the two pseudo-headings, and the empty one, which stands for a whole file.
    private IEnumerable<string> HeadingsOf(IEnumerable<int> columns) =>
        columns.Order().Select(HeadingOf).Except(["", OtherColumns, FormerOtherColumns]);

    private string HeadingOf(int column) => PlainText.Line(sheet.Columns.HeaderRow[column]).Trim();
}
