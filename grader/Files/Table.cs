using System.Text;

namespace Labs.Grader.Files;

/// <summary>The cells of a CSV file or an Excel sheet, such as a roster or a gradebook, as plain text.</summary>
/// <remarks>
/// <para>Instructors export tables from many programs, so the content decides how a file is read, and its extension is ignored.
/// <see cref="Workbook"/> reads Excel files. <see cref="TextTable"/> reads everything else, and detects the separator.</para>
/// <para>The same bytes must give the same table on every machine, so nothing here may depend on the machine's locale.</para>
/// </remarks>
/// <param name="Rows">All rows, including titles, the header and blank rows.</param>
/// <param name="Form">Tells the user how the file was read, such as "UTF-8, separated by commas" or "workbook, sheet 'Grades'".</param>
internal sealed record Table(IReadOnlyList<TableRow> Rows, string Form)
{
    public const int BytesMax = 20 * 1024 * 1024;

    public const int RowsMax = 100_000;

    /// <summary>The limit on the number of cells, including empty ones.</summary>
    public const int CellsMax = 3_000_000;

    /// <summary>The text of a workbook's cell that has a formula, but no stored value.</summary>
    public const string Uncalculated = "#FORMULA WITHOUT A VALUE";

    /// <summary>What to do about such a cell, as the end of a sentence.</summary>
    public const string HowToCalculate = "open the file in a spreadsheet, recalculate it, and save it again";

    /// <summary>The name of the workbook's file, for messages; empty for a text file.</summary>
    public string Name { get; init; } = "";

    /// <summary>The file's text and encoding; null for a workbook.</summary>
    public DecodedText? Source { get; init; }

    /// <summary>The character between two cells; a comma for a workbook.</summary>
    public char Separator { get; init; } = ',';

    /// <summary>The name of the workbook's sheet; null for a text file.</summary>
    public string? Sheet { get; init; }

    /// <summary>The workbook's other sheets that are not empty.</summary>
    public IReadOnlyList<OtherSheet> OtherSheets { get; init; } = [];

    /// <summary>Reads a table from a file.</summary>
    /// <param name="path">The file. The path carries the value of <c>--encoding</c>, which applies to text that is not Unicode.</param>
    /// <param name="sheet">The name of a workbook's sheet; null for the first sheet that is visible and not empty.</param>
    /// <exception cref="InputException">The file can't be read, is not a table, or is too large.</exception>
    public static Table Read(UserPath path, string? sheet = null) =>
        Parse(path.Shown, InputFile.Read(path, BytesMax), path.Encoding, sheet);

    /// <summary>Like <see cref="Read"/>, for content that is already in memory. The name is used only in error messages.</summary>
    public static Table Parse(string name, byte[] content, Encoding? encoding = null, string? sheet = null) =>
        Workbook.IsWorkbook(content) ? Workbook.Read(name, content, sheet) : TextTable.Read(name, content, encoding);

    /// <summary>Checks that the cells which are about to be used have their values.</summary>
    /// <exception cref="InputException">One of the cells is a formula without a stored value.</exception>
    public void RequireValues(IEnumerable<TableRow> rows, IReadOnlyCollection<int> columns)
    {
        if (rows.FirstOrDefault(row => columns.Any(column => row[column] == Uncalculated)) is not { } found) return;
        throw new InputException(
            $"{Name}, line {found.Line}: the formula in column {columns.First(column => found[column] == Uncalculated) + 1} has no stored "
            + $"value, as when a script has saved the file; {HowToCalculate}");
    }

    /// <summary>Enforces the limits on rows and cells. Call it before building the rows, so that a huge table can't exhaust
    /// memory.</summary>
    /// <exception cref="InputException">The table is too large.</exception>
    public static void CheckSize(string name, long rows, long cells)
    {
        const string Fix = "delete the rows and columns that are not needed";
        if (rows > RowsMax) throw new InputException($"{name} has {rows:N0} rows, but a table may have at most {RowsMax:N0}; {Fix}");
        if (cells > CellsMax) throw new InputException($"{name} has {cells:N0} cells, but a table may have at most {CellsMax:N0}; {Fix}");
    }
}

/// <summary>A sheet of a workbook besides the one that was asked for.</summary>
/// <param name="Rows">All rows; null if the sheet is too large.</param>
internal sealed record OtherSheet(string Name, bool IsHidden, IReadOnlyList<TableRow>? Rows);

/// <summary>A row of a table.</summary>
/// <param name="Line">The 1-based line or row number that an editor or a spreadsheet shows, for use in messages.</param>
internal sealed record TableRow(int Line, IReadOnlyList<string> Cells)
{
    public bool IsBlank => Cells.All(string.IsNullOrWhiteSpace);

    /// <summary>The text of a cell; empty if the row is too short to have it.</summary>
    public string this[int column] => column < Cells.Count ? Cells[column] : "";
}
