using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>The header of a table, in which columns are found by name, whatever their order, case, spaces and punctuation.</summary>
internal sealed record NamedColumns(Table Table, TableRow Head)
{
    /// <summary>The most rows above the header.</summary>
    public const int TitleRowsMax = 50;

    private readonly string[] _names = [.. Head.Cells.Select(Names.Letters)];

    /// <summary>The rows below the header that are not blank.</summary>
    public IEnumerable<TableRow> Rows => Table.Rows.Where(row => row.Line > Head.Line && !row.IsBlank);

    /// <summary>Finds the header, which may be below a title; null if no row is one.</summary>
    public static NamedColumns? Find(Table table, Func<NamedColumns, bool> isHeader) =>
        table.Rows.Where(row => !row.IsBlank).Take(TitleRowsMax).Select(row => new NamedColumns(table, row)).FirstOrDefault(isHeader);

    /// <summary>Returns the index of the column with the first of these names that the table has; null if it has none.</summary>
    public int? IndexOf(params string[] names) =>
        names.Select(name => (int?)Array.IndexOf(_names, Names.Letters(name))).FirstOrDefault(index => index >= 0);

    /// <summary>Returns a cell without the spaces around it; empty if the table has no such column.</summary>
    public string Cell(TableRow row, params string[] names) => IndexOf(names) is { } column ? row[column].Trim() : "";

    /// <summary>Returns a cell of a table that the grader wrote, without the apostrophe before a text that looks like a formula.</summary>
    public string Text(TableRow row, string name) => Cell(row, name) switch
    {
        ['\'', '=' or '+' or '-' or '@', ..] text => text[1..],
        var text => text,
    };
}
