using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Reproduces the text that releases before 1.18.0 hashed for a grade file (the table of grades from the learning
/// platform).</summary>
/// <remarks><see cref="BatchInputs"/> compares those stored hashes with the current file, to see whether a gradebook is out of date. The
/// text and its order must therefore stay exactly as they are, quirks included, or all results of those releases would look out of
/// date.</remarks>
internal static class FormerGradeFileCells
{
    /// <summary>Lists the lines to hash for one row of an old <c>inputs.csv</c>, the table of stored hashes.</summary>
    /// <param name="heading">The grade file's column that the row names. There are two cases. For the column with Moodle's submission
    /// times, the lines are those times. For the column that got the scores, the lines are the excuses in it, and all deadline extensions
    /// in other columns.</param>
    public static IEnumerable<string> In(GradeSheet sheet, string heading)
    {
        // Fields has the columns that the platform's format locates. Column is null if there are no submission times.
        int? timesColumn = sheet.Fields.FirstOrDefault(one => one.Field == RosterField.Submitted).Column;
        return timesColumn is { } column && PlainText.Line(sheet.Columns.HeaderRow[column]) == heading
            ? sheet.Columns.Rows.Select(row => $"{row[0]}|{row[column]}").Order(StringComparer.Ordinal)
            : ExtensionsAndExcusesIn(sheet, heading);
    }

    // Lists the non-empty cells in the columns of extensions, and the excuses (such as 'EX') in the column that got the scores. Each line
    // begins with the first two cells of its row, which identify the student.
    private static IEnumerable<string> ExtensionsAndExcusesIn(GradeSheet sheet, string gradeColumn) =>
        from column in sheet.Columns.HeaderRow.Cells.Index()
            // An assignment is a column that takes scores. This is null for any other column.
        let assignment = sheet.Assignments.FirstOrDefault(one => one.Index == column.Index)
        where assignment is null ? WasTakenForExtensions(column.Item) : PlainText.Line(assignment.Heading) == gradeColumn
        from row in sheet.Columns.Rows
        where assignment is null ? row[column.Index].Trim().Length > 0 : GradeSheet.IsExcused(row[column.Index])
        select $"{row[0]}|{row[1]}|{column.Item}|{row[column.Index]}";

    // Those releases matched 'due' even inside a word, as in 'Purdue ID'. Inserting a space makes today's SuggestsExtension do the same. A
    // change to the vocabulary of SuggestsExtension can change the hashed lines, too.
    private static bool WasTakenForExtensions(string heading) =>
        RosterWords.SuggestsExtension(heading.Replace("due", " due", StringComparison.OrdinalIgnoreCase));
}
