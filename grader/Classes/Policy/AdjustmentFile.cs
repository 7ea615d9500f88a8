using Labs.Grader.Files;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Reads and validates <c>adjustments.csv</c>, the results folder's table in which the instructor changes scores, and
/// writes remarks for students.</summary>
/// <remarks>
/// <para>A row that changes points fills in either <c>student</c> or <c>scenario</c>, either <c>add</c> or <c>set</c>, and always
/// <c>reason</c>:</para>
/// <list type="bullet">
/// <item><c>student</c>: the student, group or submission whose score changes. <see cref="AdjustmentMatcher"/> resolves the name.</item>
/// <item><c>scenario</c>: the scenario whose points change for the whole class. <see cref="Rubric"/> resolves the name.</item>
/// <item><c>add</c>: points to add to a student's score after the late penalty. A negative number takes points off.</item>
/// <item><c>set</c>: the student's new score, the word <c>excused</c>, or the scenario's new points.</item>
/// <item><c>reason</c>: the explanation for the student's report.</item>
/// </list>
/// <para>A student's row may have a <c>remark</c>, with or without such a change.</para>
/// <para>A misread row would silently change a grade, so anything ambiguous is an error that names the line and the fix.</para>
/// </remarks>
/// <param name="Path">The file's path, as messages show it.</param>
/// <param name="Rows">The rows that change points.</param>
internal sealed record AdjustmentFile(string Path, IReadOnlyList<Adjustment> Rows)
{
    /// <summary>The content of a new file. Without the byte order mark, Excel would save it in a legacy code page, not UTF-8.</summary>
    public const string Empty = $"\uFEFF{Header}\r\n";

    /// <summary>The names that the file may have, because spreadsheets like to save it as a workbook.</summary>
    public static readonly string[] Names = [ResultsLayout.Adjustments, ResultsLayout.AdjustmentsWorkbook];

    /// <summary>No adjustments.</summary>
    public static readonly AdjustmentFile None = new(ResultsLayout.Adjustments, []);

    private const string Header = "student,add,set,reason,scenario,remark";
    private const int PointsMax = 100_000;

    // No spreadsheet has a larger cell.
    private const int RemarkLengthMax = 50_000;

    /// <summary>The remarks, in the order of the file.</summary>
    public IReadOnlyList<Remark> Remarks { get; init; } = [];

    /// <summary>A sentence for each column that has text, but an unknown heading.</summary>
    public IReadOnlyList<string> UnreadColumns { get; init; } = [];

    /// <summary>Reads the adjustments of a results folder from the CSV file or the workbook, whichever has rows.</summary>
    /// <exception cref="InputException">The table is invalid, or both files have rows.</exception>
    public static AdjustmentFile ReadFromFolder(UserPath folder)
    {
        var files = Names.Select(name => ResultsLayout.PathOf(folder, name)).Where(path => File.Exists(path))
            .Select(path => Read(path.Shown, Table.Read(path))).ToList();
        var counting = files.FindAll(file => file.Rows.Count + file.Remarks.Count > 0) switch
        {
            [] => None,
            [var only] => only,
            var both => throw new InputException($"both {both[0].Path} and {both[1].Path} have adjustments; keep one of them"),
        };
        return counting with { UnreadColumns = [.. files.SelectMany(file => file.UnreadColumns)] };
    }

    /// <summary>Parses a table of adjustments. The columns may be in any order, and unused columns may be missing.</summary>
    /// <exception cref="InputException">The header or a row is invalid.</exception>
    public static AdjustmentFile Read(string path, Table table)
    {
        var file = new AdjustmentFile(path, Rows: []);
        if (table.Rows.All(row => row.IsBlank)) return file;

        // A title may come before the header.
        var columns = NamedColumns.Find(table, head => HasNames(head) && head.IndexOf("add", "set", "remark") is not null)
            ?? throw (NamedColumns.Find(table, HasNames) is { HeaderRow: var other }
                ? file.ErrorAt(other.Line, $"the header has {NameList.JoinShortened(other.Cells.Select(cell => $"'{cell}'"), ", ")}, but none of 'add', 'set' and 'remark'; rename a column, or write {Header}")
                : new InputException($"{path} has no header; write {Header} in its first line"));

        // Reject entries that would be skipped unnoticed: above the header, in a repeated column, or on another sheet.
        TableValidator.Check(path, columns, Header.Split(','));
        if (columns.HeaderRow.Cells.FirstOrDefault(IsPercentHeading) is { } heading)
            throw file.ErrorAt(columns.HeaderRow.Line, $"'{PlainText.Line(heading)}' asks for percentages, but adjustments are points; remove the %, and write points");
        var rows = columns.Rows.Select(row => (Change: file.Read(columns, row), Remark: file.ReadRemark(columns, row))).ToList();
        return file with
        {
            Rows = [.. rows.Select(row => row.Change).OfType<Adjustment>()],
            Remarks = [.. rows.Select(row => row.Remark).OfType<Remark>()],
            UnreadColumns = [.. DescribeUnread(path, columns)],
        };

        static bool HasNames(NamedColumns head) => head.IndexOf("student", "scenario") is not null;
    }

    /// <summary>Creates the exception for a problem in a line of this file.</summary>
    public InputException ErrorAt(int line, string problem) => new($"{Path}, line {line}: {problem}");

    // Such a column may have private notes, so it is no error. But it may also have remarks or points under the wrong heading.
    private static IEnumerable<string> DescribeUnread(string path, NamedColumns columns) =>
        from column in columns.HeaderRow.Cells.Index()
        where !Header.Split(',').Any(known => columns.IndexOf(known) == column.Index)
        let filled = columns.Rows.Where(row => !string.IsNullOrWhiteSpace(row[column.Index])).ToList()
        where filled.Count > 0
        let title = column.Item.Trim() is [_, ..] heading ? $"the column '{PlainText.Line(heading)}'" : $"column {column.Index + 1}"
        select $"{path} has text in {title} ({Count(filled.Count, "row")}, from line {filled[0].Line}), which is in no report, and changes "
            + "no score. If students should read it, write it under 'remark'.";

    // The white space around a cell is an accident, except for the indentation with which several lines of code begin.
    private static string TextOf(NamedColumns columns, TableRow row)
    {
        string trimmed = columns.Cell(row, "remark").ReplaceLineEndings("\n");
        if (!trimmed.Contains('\n')) return trimmed;
        string whole = row[columns.IndexOf("remark")!.Value].ReplaceLineEndings("\n");
        return whole[..^whole.TrimStart().Length].Split('\n')[^1] + trimmed;
    }

    // Headings are matched without their punctuation, so "add (%)" would otherwise be read as a column of points.
    private static bool IsPercentHeading(string heading) =>
        Classes.NameText.LettersAndDigits(heading) is "add" or "set"
            && Typography.Normalize(heading).Contains('%', StringComparison.Ordinal);

    // PlainText.Line makes the text safe to print in messages and reports.
    private static string LineIn(NamedColumns columns, TableRow row, string name) =>
        PlainText.Line(columns.Cell(row, name).ReplaceLineEndings(" "));

    // Returns null if the row has no remark.
    private Remark? ReadRemark(NamedColumns columns, TableRow row)
    {
        var remark = new Remark(row.Line, LineIn(columns, row, "student"), TextOf(columns, row));
        if (remark.Text.Length == 0) return null;
        if (remark.Student.Length == 0)
            throw ErrorAt(row.Line, "a remark needs a student; to explain a scenario's points, write the text under 'reason'");
        return remark.Text.Length <= RemarkLengthMax
            ? remark
            : throw ErrorAt(row.Line, $"the remark has {remark.Text.Length:N0} characters, but the limit is {RemarkLengthMax:N0}; shorten it, or look for a missing quotation mark");
    }

    // Returns null if the row changes no points, as in a list of the class in which only some students have a remark.
    private Adjustment? Read(NamedColumns columns, TableRow row)
    {
        string Cell(string name) => LineIn(columns, row, name);
        var (student, scenario, add, set, reason) = (Cell("student"), Cell("scenario"), Cell("add"), Cell("set"), Cell("reason"));

        // Cells beyond the last column suggest an unquoted comma, or a remark in a table that lacks its column.
        // Here and below, "a.Length > 0 == b.Length > 0" is true if both cells are filled in, or neither is.
        bool hasExtraCell = row.Cells.Skip(columns.HeaderRow.Cells.Count).Any(cell => cell.Trim().Length > 0);
        bool hasChange = (add + set + reason).Length > 0;
        if (!hasExtraCell && !hasChange && Cell("remark").Length == 0) return null;
        if (hasExtraCell || student.Length > 0 == scenario.Length > 0)
        {
            string forRemark = hasExtraCell && columns.IndexOf("remark") is null ? "; for a remark, add 'remark' to the header" : "";
            throw ErrorAt(row.Line, $"name either a student or a scenario, and put a text that has commas in quotation marks{forRemark}");
        }

        if (!hasChange) return null;
        if (add.Length > 0 == set.Length > 0)
        {
            string orRemark = add.Length + scenario.Length == 0 ? "; a text that changes no score belongs in a column 'remark'" : "";
            throw ErrorAt(row.Line, $"write a number in either 'add' or 'set'{orRemark}");
        }

        // Exactly one of the two cells is filled in, so the concatenation "add + set" is the text of that cell.
        bool excuses = student.Length > 0 && set.ToUpperInvariant() is "EXCUSED" or "EX";
        if ((excuses ? 0 : PointsText.TryParse(add + set)) is not { } points || (set.Length > 0 && points < 0))
            throw ErrorAt(row.Line, $"'{add}{set}' is not a number of points; write one such as {(set.Length > 0 ? "25 or 27.5, or the word excused" : "3 or -1.5")}");
        if (Math.Abs(points) >= PointsMax)
            throw ErrorAt(row.Line, $"'{add}{set}' is too large; write a number of points below {PointsMax:N0}");

        // Normalize turns variants such as a full-width plus sign into ASCII.
        if (Typography.Normalize(set).StartsWith('+'))
            throw ErrorAt(row.Line, $"'{set}' in 'set' may be the new points or points to add; leave out the sign, or move the number to 'add'");
        if (scenario.Length > 0 && (add.Length > 0 || !decimal.IsInteger(points)))
            throw ErrorAt(row.Line, "write a scenario's new points in 'set', as a whole number; 0 drops it");
        if (reason.Length == 0) throw ErrorAt(row.Line, "the reason is missing; write one sentence, which the report will show");
        return new Adjustment(row.Line, student, scenario, points, IsOverride: set.Length > 0, reason)
        {
            Excuses = excuses,
            FileName = System.IO.Path.GetFileName(Path),
        };
    }
}

/// <summary>The instructor's text for a student's report, from a row of an <see cref="AdjustmentFile"/>.</summary>
/// <param name="Student">The student, the group or the submission.</param>
/// <param name="Text">The text as it was written, with line feeds. It is not yet safe to print.</param>
internal sealed record Remark(int Line, string Student, string Text);

/// <summary>One row of an <see cref="AdjustmentFile"/>: a change to a student's score, or to the points of a scenario.</summary>
/// <param name="Student">The student, the group or the submission; empty if a scenario is changed.</param>
/// <param name="Scenario">The scenario; empty if a student's score is changed.</param>
/// <param name="Points">The points to add, or the new points; 0 for an excuse.</param>
/// <param name="IsOverride">True if the row uses the column <c>set</c>, as an excuse does, and false for <c>add</c>.</param>
/// <param name="Reason">The reason, which students see.</param>
internal sealed record Adjustment(int Line, string Student, string Scenario, decimal Points, bool IsOverride, string Reason)
{
    /// <summary>Whether the student needn't do the lab, and so has no score in it.</summary>
    public bool Excuses { get; init; }

    /// <summary>The name of the file that has the row, without its folder.</summary>
    public required string FileName { get; init; }

    /// <summary>The text for a score's explanation, such as "3 points added: Found a bug (adjustments.csv, line 2)".</summary>
    public string Fact => $"{ToString().TrimEnd('.')} ({FileName}, line {Line})";

    /// <summary>Describes the change of a score, with its reason.</summary>
    public override string ToString()
    {
        string points = $"{PointsText.Format(Math.Abs(Points))} point{(Math.Abs(Points) == 1 ? "" : "s")}";
        if (Excuses) return $"excused: {Reason}";
        if (IsOverride) return $"set to {points}: {Reason}";
        return Points < 0 ? $"{points} taken off: {Reason}" : $"{points} added: {Reason}";
    }
}
