using System.IO.Compression;
using System.Text;
using ExcelDataReader;
using ExcelDataReader.Exceptions;

namespace Labs.Grader.Files;

/// <summary>Reads a sheet of an Excel workbook.</summary>
internal static class Workbook
{
    /// <summary>The largest size of a workbook's parts when they are unpacked.</summary>
    public const int UnpackedBytesMax = 100 * 1024 * 1024;

    private const string Fix = "save it as an Excel workbook (.xlsx) or as CSV UTF-8";

    /// <summary>Whether a file begins like a workbook of the new or the old format.</summary>
    public static bool IsWorkbook(byte[] content) => IsZip(content) || content is [0xD0, 0xCF, 0x11, 0xE0, ..];

    /// <summary>Reads the named sheet, or the first that is visible and not empty.</summary>
    /// <exception cref="InputException">The workbook is damaged or too large, or has no such sheet.</exception>
    public static Table Read(string name, byte[] content, string? sheet)
    {
        // The library asks for Windows-1252 by its number.
        Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);
        try
        {
            if (IsZip(content)) CheckParts(name, content);
            using var reader = ExcelReaderFactory.CreateReader(new MemoryStream(content));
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

    private static void CheckParts(string name, byte[] content)
    {
        using var zip = new ZipArchive(new MemoryStream(content), ZipArchiveMode.Read);
        if (zip.GetEntry("content.xml") is not null) throw new InputException($"{name} is an OpenDocument file; {Fix}");
        // ZipArchive never unpacks more than the stated length.
        if (zip.Entries.Any(entry => entry.Length is < 0 or > UnpackedBytesMax)
            || zip.Entries.Sum(entry => entry.Length) > UnpackedBytesMax)
        {
            throw new InputException(
                $"{name} unpacks to more than the limit of {UnpackedBytesMax / (1024 * 1024)} MB; save only the sheet that is needed, as CSV UTF-8");
        }

        // The library would read a damaged part as long as it is valid XML.
        foreach (var entry in zip.Entries)
        {
            using var part = new CheckedStream(entry.Open(), entry.FullName, entry.Length, entry.Crc32);
            part.CopyTo(Stream.Null);
        }
    }

    private static Table Read(string name, IExcelDataReader reader, string? sheet)
    {
        (string Name, List<TableRow> Rows)? chosen = null;
        var others = new List<string>();
        do
        {
            bool isShown = reader.VisibleState is null or "visible" && reader.FieldCount > 0;
            bool isWanted = sheet is null ? isShown : string.Equals(reader.Name, sheet, StringComparison.OrdinalIgnoreCase);
            if (chosen is null && isWanted) chosen = (reader.Name, Rows(name, reader));
            else if (isShown) others.Add(reader.Name);
        }
        while (reader.NextResult());

        string rest = string.Join(", ", others.Select(other => $"'{other}'"));
        if (chosen is not var (title, rows))
            throw new InputException(others.Count == 0 ? $"{name} is empty" : $"{name} has no sheet '{sheet}'; choose one of {rest}");
        return new Table(rows, $"workbook, sheet '{title}'{(others.Count == 0 ? "" : $" (not read: {rest})")}")
        {
            Sheet = title,
            OtherSheets = others,
        };
    }

    // Formats can reach far below the last value, so blank rows at the end are dropped, and don't count.
    private static List<TableRow> Rows(string name, IExcelDataReader reader)
    {
        var rows = new List<TableRow>();
        int width = reader.FieldCount;
        for (int line = 1; (long)line * width <= 10L * Table.CellsMax; line++)
        {
            if (!reader.Read()) return rows;
            if (Enumerable.Range(0, width).All(column => reader.IsDBNull(column) && reader.GetCellError(column) is null)) continue;
            Table.CheckSize(name, line, (long)line * width);
            while (rows.Count < line - 1) rows.Add(new TableRow(rows.Count + 1, []));
            rows.Add(new TableRow(line, [.. Enumerable.Range(0, width).Select(column => WorkbookCell.Text(reader, column))]));
        }

        Table.CheckSize(name, reader.RowCount, (long)reader.RowCount * width);
        return rows;
    }
}
