using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the header of a roster, which may be below some rows with a title.</summary>
internal static class RosterHeader
{
    // A stray is a student who is the only member of a team in some section. A column is taken for the sections only if there are at least
    // this many teams for each stray.
    private const int TeamsPerStrayMin = 5;

    /// <summary>Finds the header, and the meaning of its columns.</summary>
    /// <param name="sheet">The platform's grade file that the table is, which knows its header; null for any other table.</param>
    /// <exception cref="InputException">No column identifies the students, or a named column is missing.</exception>
    public static RosterColumns Find(string path, IReadOnlyList<TableRow> rows, RosterOptions options, GradeSheet? sheet)
    {
        if (rows.Count == 0) throw new InputException($"{path} is empty; write login,name,email in its first line, and a line for each student");

        var columns = BestWith(options);
        if (HeadingOfUnrecognizedSections(columns, rows) is { } sections)
        {
            var withSections = new Dictionary<RosterField, string>(options.Columns) { [RosterField.Section] = sections };
            columns = BestWith(options with { Columns = withSections });
        }

        return columns.HasIds ? columns : throw new InputException(
            $"{path} has no column with logins, e-mail addresses or student numbers; {Quote(columns.Header)}. Name the column, as in --roster-column login=HEADING");

        RosterColumns BestWith(RosterOptions given)
        {
            var best = sheet is null ? BestOfTopRows(rows, given) : RosterColumns.Of(sheet, given);
            CheckNamedColumns(path, best);
            return best;
        }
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

    // If Monday and Tuesday each have a 'Team 1', then the column with the days tells these teams apart. So it is taken for the
    // sections, whatever its heading. Returns null if there is no such column, or if the sections are already known.
    private static string? HeadingOfUnrecognizedSections(RosterColumns columns, IReadOnlyList<TableRow> rows)
    {
        if (columns.Has(RosterField.Section) || columns[RosterField.Group] is not [var teamColumn]) return null;

        var inTeams = rows.Where(row => row.Line > columns.Header.Line)
            .Where(row => Names.Letters(row[teamColumn]) != "" && !RosterWords.MayMeanNoTeam(row[teamColumn]));
        return columns.Spare(RosterField.Section)
            .Where(column => Names.Letters(columns.Header[column]) != "" && TellsTeamsApart(inTeams, teamColumn, column))
            .Select(column => columns.Header[column])
            .FirstOrDefault();
    }

    // Nearly all teams must lie within one value of the column, and some team's name must occur with two values.
    private static bool TellsTeamsApart(IEnumerable<TableRow> rows, int teamColumn, int column)
    {
        var sizes = rows.CountBy(row => (Team: Names.Letters(row[teamColumn]), Section: row[column].Trim())).ToList();
        string[] teams = [.. sizes.Where(size => size.Value > 1).Select(size => size.Key.Team)];
        int strays = sizes.Count - teams.Length;
        bool hasRepeatedName = teams.Distinct().Count() < teams.Length;
        return hasRepeatedName && teams.Length >= strays * TeamsPerStrayMin;
    }
}
