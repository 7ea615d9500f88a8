using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The cells of a grade file whose hashes the releases before 1.18.0 recorded.</summary>
/// <remarks>A change to these texts would make the results of those releases look out of date.</remarks>
internal static class FormerGradeFileCells
{
    /// <summary>Lists the cells for a row of the record, which names the column of the scores or that of Moodle's times.</summary>
    public static IEnumerable<string> In(GradeSheet sheet, string heading)
    {
        int? times = sheet.Fields.FirstOrDefault(one => one.Field == RosterField.Submitted).Column;
        return times is { } column && PlainText.Line(sheet.Columns.Head[column]) == heading
            ? sheet.Columns.Rows.Select(row => $"{row[0]}|{row[column]}").Order(StringComparer.Ordinal)
            : GrantsIn(sheet, heading);
    }

    // Lists the extensions, and who is excused in the lab's column.
    private static IEnumerable<string> GrantsIn(GradeSheet sheet, string gradeColumn) =>
        from column in sheet.Columns.Head.Cells.Index()
        let scores = sheet.Assignments.FirstOrDefault(one => one.Index == column.Index)
        where scores is null ? WasTakenForExtensions(column.Item) : PlainText.Line(scores.Heading) == gradeColumn
        from row in sheet.Columns.Rows
        where scores is null ? row[column.Index].Trim().Length > 0 : GradeSheet.IsExcused(row[column.Index])
        select $"{row[0]}|{row[1]}|{column.Item}|{row[column.Index]}";

    // Those releases found 'due' also inside a word, as in 'Purdue ID'.
    private static bool WasTakenForExtensions(string heading) =>
        RosterWords.SuggestsExtension(heading.Replace("due", " due", StringComparison.OrdinalIgnoreCase));
}
