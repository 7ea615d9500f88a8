using System.Text;

namespace Labs.Grader.Files;

/// <summary>A table from a text file or a workbook, such as a roster or a gradebook.</summary>
/// <remarks>
/// <para>This folder reads the files that people really have. The content decides how a file is read, and not its name:
/// <see cref="Workbook"/> reads Excel files, and <see cref="TextTable"/> finds the separator of a text file.</para>
/// <para>A change must preserve this: the same bytes give the same table on every machine, whatever its language settings.</para>
/// </remarks>
/// <param name="Rows">All rows, including titles, the header and blank rows.</param>
/// <param name="Form">How the file was read, for people: its encoding and separator, or its sheet.</param>
internal sealed record Table(IReadOnlyList<TableRow> Rows, string Form)
{
    public const int BytesMax = 20 * 1024 * 1024;

    public const int RowsMax = 100_000;

    /// <summary>The most cells, including empty ones.</summary>
    public const int CellsMax = 3_000_000;

    /// <summary>The file's text and encoding; null for a workbook.</summary>
    public DecodedText? Source { get; init; }

    /// <summary>The character between two cells; a comma for a workbook.</summary>
    public char Separator { get; init; } = ',';

    /// <summary>The name of the workbook's sheet; null for a text file.</summary>
    public string? Sheet { get; init; }

    /// <summary>The names of the workbook's other sheets that are visible and not empty.</summary>
    public IReadOnlyList<string> OtherSheets { get; init; } = [];

    /// <summary>Reads a table. The content determines the format, not the name.</summary>
    /// <param name="path">The file. Its <see cref="UserPath.Encoding"/> applies if it is a text that is not Unicode.</param>
    /// <param name="sheet">The name of a workbook's sheet; null for the first that is visible and not empty.</param>
    /// <exception cref="InputException">The file can't be read, is not a table, or is too large.</exception>
    public static Table Read(UserPath path, string? sheet = null) =>
        Parse(path.Shown, InputFile.Read(path, BytesMax), path.Encoding, sheet);

    /// <summary>Reads a table from memory, like <see cref="Read"/>.</summary>
    public static Table Parse(string name, byte[] content, Encoding? encoding = null, string? sheet = null) =>
        Workbook.IsWorkbook(content) ? Workbook.Read(name, content, sheet) : TextTable.Read(name, content, encoding);

    /// <summary>Refuses a table that is too large, before its cells are in memory.</summary>
    /// <exception cref="InputException">The table is too large.</exception>
    public static void CheckSize(string name, long rows, long cells)
    {
        const string Fix = "delete the rows and columns that are not needed";
        if (rows > RowsMax) throw new InputException($"{name} has {rows:N0} rows, but a table may have at most {RowsMax:N0}; {Fix}");
        if (cells > CellsMax) throw new InputException($"{name} has {cells:N0} cells, but a table may have at most {CellsMax:N0}; {Fix}");
    }
}

/// <summary>A row of a table.</summary>
/// <param name="Line">The number that an editor or a spreadsheet shows beside the row, from 1.</param>
internal sealed record TableRow(int Line, IReadOnlyList<string> Cells)
{
    public bool IsBlank => Cells.All(string.IsNullOrWhiteSpace);

    /// <summary>The text of a cell; empty if the row is too short to have it.</summary>
    public string this[int column] => column < Cells.Count ? Cells[column] : "";
}
