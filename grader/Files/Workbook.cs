using System.IO.Compression;
using System.Text;
using ExcelDataReader;
using ExcelDataReader.Exceptions;

namespace Labs.Grader.Files;

/// <summary>Reads one sheet of an Excel workbook (.xlsx or .xls) into a <see cref="Table"/>.</summary>
/// <remarks>The library ExcelDataReader does the parsing. This class chooses the sheet, guards against files that are corrupted or would
/// exhaust memory, and turns the library's exceptions into advice for the user.</remarks>
internal static class Workbook
{
    /// <summary>The limit on the total unpacked size of an .xlsx file, which is a zip archive. It guards against zip bombs.</summary>
    public const int UnpackedBytesMax = 100 * 1024 * 1024;

    private const string Fix = "save it as an Excel workbook (.xlsx) or as CSV UTF-8";

    /// <summary>Whether the content begins with the signature of a zip archive (.xlsx) or of an OLE compound file (.xls).</summary>
    public static bool IsWorkbook(byte[] content) => IsZip(content) || content is [0xD0, 0xCF, 0x11, 0xE0, ..];

    /// <summary>Reads the given sheet or, if <paramref name="sheet"/> is null, the first sheet that is visible and not empty.</summary>
    /// <param name="name">The file's name, for error messages.</param>
    /// <exception cref="InputException">The workbook is damaged or too large, or has no such sheet.</exception>
    public static Table Read(string name, byte[] content, string? sheet)
    {
        // The library asks for Windows-1252, which .NET supplies only after this registration.
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        try
        {
            using var reader = ExcelReaderFactory.CreateReader(IsZip(content) ? OpenArchive(name, content) : new MemoryStream(content));
            return Read(name, reader, sheet);
        }
        catch (InvalidPasswordException)
        {
            throw new InputException($"{name} is protected by a password; save it without one");
        }
        // The library reports damage with many kinds of exceptions.
        catch (Exception error) when (error is not (InputException or OutOfMemoryException))
        {
            throw new InputException($"{name} is damaged, or is not a workbook; {Fix}");
        }
    }

    private static bool IsZip(byte[] content) => content is [(byte)'P', (byte)'K', 3, 4, ..];

    private static MemoryStream OpenArchive(string name, byte[] content)
    {
        using var zip = new ZipArchive(new MemoryStream(content), ZipArchiveMode.Read);
        if (zip.GetEntry("content.xml") is not null) throw new InputException($"{name} is an OpenDocument file; {Fix}");
        // The stated lengths can be trusted, because ZipArchive never unpacks more. The check of each entry keeps the sum from overflowing.
        if (zip.Entries.Any(entry => entry.Length is < 0 or > UnpackedBytesMax)
            || zip.Entries.Sum(entry => entry.Length) > UnpackedBytesMax)
        {
            throw new InputException(
                $"{name} unpacks to more than the limit of {UnpackedBytesMax / (1024 * 1024)} MB; save only the sheet that is needed, as CSV UTF-8");
        }

        // The library would accept a corrupted entry that is still valid XML. So read each entry to its end, where CheckedStream throws if
        // the checksum is wrong.
        foreach (var entry in zip.Entries)
        {
            using var part = new CheckedStream(entry.Open(), entry.FullName, entry.Length, entry.Crc32);
            part.CopyTo(Stream.Null);
        }

        return SheetRewriter.Rewrite(zip);
    }

    // The reader is a cursor: NextResult moves to the next sheet, Read moves to that sheet's next row, and FieldCount is its number of
    // columns. Visit all sheets, so that the user can be told what was not read.
    private static Table Read(string name, IExcelDataReader reader, string? sheet)
    {
        (string Name, List<TableRow> Rows)? chosen = null;
        List<OtherSheet> others = [];
        do
        {
            bool isHidden = reader.VisibleState is not (null or "visible"), isEmpty = reader.FieldCount == 0;
            bool isWanted = sheet is null ? !isHidden && !isEmpty : string.Equals(reader.Name, sheet, StringComparison.OrdinalIgnoreCase);
            if (chosen is null && isWanted) chosen = (reader.Name, Rows(name, reader));
            else if (!isEmpty) others.Add(new(reader.Name, isHidden, RowsIfSmall(name, reader, others)));
        }
        while (reader.NextResult());

        string visible = string.Join(", ", others.Where(other => !other.IsHidden).Select(other => $"'{other.Name}'"));
        if (chosen is not var (title, rows))
            throw new InputException(visible is "" ? $"{name} is empty" : $"{name} has no sheet '{sheet}'; choose one of {visible}");
        return new Table(rows, $"workbook, sheet '{title}'{(visible is "" ? "" : $" (not read: {visible})")}")
        {
            Name = name,
            Sheet = title,
            OtherSheets = others,
        };
    }

    // A large sheet that nobody has asked for is no reason to refuse the file. Many of them must not exhaust memory, either.
    private static List<TableRow>? RowsIfSmall(string name, IExcelDataReader reader, List<OtherSheet> earlier)
    {
        if (earlier.SelectMany(sheet => sheet.Rows ?? []).Sum(row => row.Cells.Count + 1) > Table.CellsMax) return null;
        try
        {
            return Rows(name, reader);
        }
        catch (InputException)
        {
            return null;
        }
    }

    // A sheet can have formatted but empty rows far below its last value. These trailing rows are dropped, and don't count toward the
    // table's limits. Scanning them still takes time, so the loop gives up at ten times the table's limit on cells.
    private static List<TableRow> Rows(string name, IExcelDataReader reader)
    {
        var rows = new List<TableRow>();
        int width = reader.FieldCount;
        var merged = new MergedCells(reader.MergeCells ?? []);
        for (int line = 1; (long)line * width <= 10L * Table.CellsMax; line++)
        {
            if (!reader.Read()) return rows;
            // Skip a blank row for now. A formula that has failed is null too, but its cell is not blank.
            if (Enumerable.Range(0, width).All(column => reader.IsDBNull(column) && reader.GetCellError(column) is null)) continue;
            Table.CheckSize(name, rows: line, cells: (long)line * width);
            // This row has a value, so the blank rows that were skipped before it belong to the table after all.
            while (rows.Count < line - 1) rows.Add(new TableRow(rows.Count + 1, []));
            string[] cells = [.. Enumerable.Range(0, width).Select(column => WorkbookCell.Text(reader, column))];
            merged.FillIn(cells, row: line - 1);
            rows.Add(new TableRow(line, cells));
        }

        // The loop gave up. This check includes the blank rows, so it throws and reports the sheet as too large.
        Table.CheckSize(name, rows: reader.RowCount, cells: (long)reader.RowCount * width);
        return rows;
    }
}

/// <summary>Repeats the value of a cell that is merged over several rows, such as a team's name, in each of those rows.</summary>
/// <remarks>A value is not repeated sideways, because a title across all columns would then look like a header.</remarks>
internal sealed class MergedCells(IEnumerable<CellRange> ranges)
{
    private readonly ILookup<int, CellRange> _byFirstRow = ranges.ToLookup(range => range.FromRow);
    private readonly Dictionary<int, (int LastRow, string Text)> _latestByColumn = [];

    /// <summary>Completes a row, whose number begins at 0. The rows must be passed from top to bottom.</summary>
    public void FillIn(string[] cells, int row)
    {
        foreach (var range in _byFirstRow[row].Where(range => range.FromColumn < cells.Length))
            _latestByColumn[range.FromColumn] = (range.ToRow, cells[range.FromColumn]);
        foreach (var (column, merge) in _latestByColumn)
        {
            if (row <= merge.LastRow) cells[column] = merge.Text;
        }
    }
}
