using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Gives access to a table's columns by heading, so that an instructor's file works whatever the order of its columns.</summary>
/// <remarks>Headings are compared without case, spaces and punctuation, so 'E-mail' matches 'email'. If two columns have the same heading,
/// only the first is found.</remarks>
/// <param name="HeaderRow">The header row, which need not be the table's first row.</param>
internal sealed record NamedColumns(Table Table, TableRow HeaderRow)
{
    /// <summary>How many non-blank rows at the top of a table are searched for the header.</summary>
    public const int TitleRowsMax = 50;

    private readonly string[] _normalizedHeadings = [.. HeaderRow.Cells.Select(NameText.LettersAndDigits)];

    /// <summary>The rows below the header that are not blank.</summary>
    public IEnumerable<TableRow> Rows => Table.Rows.Where(row => row.Line > HeaderRow.Line && !row.IsBlank);

    /// <summary>Finds the first row that <paramref name="isHeader"/> accepts, skipping any title above it; null if there is no such
    /// row.</summary>
    public static NamedColumns? Find(Table table, Func<NamedColumns, bool> isHeader) =>
        table.Rows.Where(row => !row.IsBlank).Take(TitleRowsMax).Select(row => new NamedColumns(table, row)).FirstOrDefault(isHeader);

    /// <summary>Tries the names in order, and returns the column of the first name that is a heading; null if none is.</summary>
    public int? IndexOf(params string[] names) =>
        names.Select(name => (int?)Array.IndexOf(_normalizedHeadings, NameText.LettersAndDigits(name))).FirstOrDefault(index => index >= 0);

    /// <summary>Returns a cell without the spaces around it; empty if the table has no such column.</summary>
    public string Cell(TableRow row, params string[] names) => IndexOf(names) is { } column ? Cell(row, column) : "";

    /// <summary>Returns a cell without the spaces around it.</summary>
    /// <exception cref="InputException">The cell is a formula without a stored value.</exception>
    public string Cell(TableRow row, int column)
    {
        Table.RequireValues([row], [column]);
        return row[column].Trim();
    }

    /// <summary>Returns a cell of a table that the grader wrote itself, with the escaping undone.</summary>
    /// <remarks>The grader puts an apostrophe before any text that a spreadsheet would take for a formula.</remarks>
    public string UnescapedCell(TableRow row, string name) => Cell(row, name) switch
    {
        ['\'', '=' or '+' or '-' or '@', ..] text => text[1..],
        var text => text,
    };
}
