using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the row of a roster that holds the column headings, which need not be the first row because exports often begin with a
/// title.</summary>
/// <remarks>Each row near the top is tried as the header, and the row in which <see cref="RosterColumns"/> recognizes the most fields wins.
/// A usable header needs a column that identifies students, such as a login.</remarks>
internal static class RosterHeader
{
    /// <summary>Finds the header, and the meaning of its columns.</summary>
    /// <param name="sheet">The table as a learning platform's grade file, whose header is already known; null for any other table.</param>
    /// <exception cref="InputException">No column identifies the students, or a column named with <c>--roster-column</c> is
    /// missing.</exception>
    public static RosterColumns Find(string path, IReadOnlyList<TableRow> rows, RosterOptions options, GradeSheet? sheet)
    {
        if (rows.Count == 0) throw new InputException($"{path} is empty; write login,name,email in its first line, and a line for each student");

        var columns = BestWith(options);
        // A class may come as two files, a roster and a grade file. options.Columns maps fields to the headings that the instructor has
        // named, and for the fields in MayLack, that heading may be in the other file. If this file lacks such a heading, drop the option
        // and match again, so that the field can still be found by its usual headings.
        var inOtherFile = options.MayLack
            .Where(field => options.Columns.GetValueOrDefault(field) is [_, ..] && !columns.Has(field)).ToList();
        if (inOtherFile.Count > 0)
            columns = BestWith(options with { Columns = options.Columns.ExceptBy(inOtherFile, named => named.Key).ToDictionary() });

        CheckNamedColumns(path, columns);
        return columns.HasIds ? columns : throw new InputException(
            $"{path} has no column with logins, e-mail addresses or student numbers; {Quote(columns.Header)}. Name the column, as in --roster-column login=HEADING. Labs needs a row for each student, even in a team");

        RosterColumns BestWith(RosterOptions given) => sheet is null ? BestOfTopRows(rows, given) : RosterColumns.Of(sheet, given);
    }

    /// <summary>Whether one of the top rows of a table has the heading of a column that identifies students.</summary>
    public static bool IsIn(IEnumerable<TableRow> rows, RosterOptions options) =>
        rows.Take(NamedColumns.TitleRowsMax).Any(row => RosterColumns.Of(row, rowBelow: null, options).HasIds);

    // Prefers a row with a heading for ids, then the row with the most recognized fields, and then the topmost row.
    private static RosterColumns BestOfTopRows(IReadOnlyList<TableRow> rows, RosterOptions options) => rows
        .Take(NamedColumns.TitleRowsMax)
        .Select((row, i) => RosterColumns.Of(row, rowBelow: rows.ElementAtOrDefault(i + 1), options))
        .MaxBy(columns => (columns.HasIds, Enum.GetValues<RosterField>().Count(columns.Has)))!;

    private static void CheckNamedColumns(string path, RosterColumns columns)
    {
        foreach (var (field, heading) in columns.Options.Columns)
        {
            // An empty heading, as in 'group=', switches the field off, so it needs no column.
            if (heading.Length > 0 && !columns.Has(field))
                throw new InputException($"{path} has no column '{heading}'; {Quote(columns.Header)}");
        }
    }

    private static string Quote(TableRow header) =>
        $"line {header.Line} has {NameList.JoinShortened(header.Cells.Select(cell => $"'{cell.Trim()}'"), ", ")}";
}
