using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the header of a roster, which may be below some rows with a title.</summary>
internal static class RosterHeader
{
    /// <summary>Finds the header, and the meaning of its columns.</summary>
    /// <param name="sheet">The platform's grade file that the table is, which knows its header; null for any other table.</param>
    /// <exception cref="InputException">No column identifies the students, or a named column is missing.</exception>
    public static RosterColumns Find(string path, IReadOnlyList<TableRow> rows, RosterOptions options, GradeSheet? sheet)
    {
        if (rows.Count == 0) throw new InputException($"{path} is empty; write login,name,email in its first line, and a line for each student");

        var columns = BestWith(options);
        var elsewhere = options.MayLack.Where(field => options.Columns.GetValueOrDefault(field) is [_, ..] && !columns.Has(field)).ToList();
        if (elsewhere.Count > 0)
            columns = BestWith(options with { Columns = options.Columns.ExceptBy(elsewhere, named => named.Key).ToDictionary() });

        CheckNamedColumns(path, columns);
        return columns.HasIds ? columns : throw new InputException(
            $"{path} has no column with logins, e-mail addresses or student numbers; {Quote(columns.Header)}. Name the column, as in --roster-column login=HEADING");

        RosterColumns BestWith(RosterOptions given) => sheet is null ? BestOfTopRows(rows, given) : RosterColumns.Of(sheet, given);
    }

    /// <summary>Whether one of the top rows of a table has the heading of a column that identifies students.</summary>
    public static bool IsIn(Table table, RosterOptions options) =>
        table.Rows.Take(NamedColumns.TitleRowsMax).Any(row => RosterColumns.Of(row, rowBelow: null, options).HasIds);

    // A row with ids beats one without. Then the most known fields win, and then the first row.
    private static RosterColumns BestOfTopRows(IReadOnlyList<TableRow> rows, RosterOptions options) => rows
        .Take(NamedColumns.TitleRowsMax)
        .Select((row, i) => RosterColumns.Of(row, rowBelow: rows.ElementAtOrDefault(i + 1), options))
        .MaxBy(columns => (columns.HasIds, Enum.GetValues<RosterField>().Count(columns.Has)))!;

    private static void CheckNamedColumns(string path, RosterColumns columns)
    {
        foreach (var (field, heading) in columns.Options.Columns)
        {
            if (heading.Length > 0 && !columns.Has(field))
                throw new InputException($"{path} has no column '{heading}'; {Quote(columns.Header)}");
        }
    }

    private static string Quote(TableRow header) =>
        $"line {header.Line} has {NameList.Of(header.Cells.Select(cell => $"'{cell.Trim()}'"), ", ")}";
}
