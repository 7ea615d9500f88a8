using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace Labs.Grader.Files;

/// <summary>Rewrites the cells of an .xlsx file that the library ExcelDataReader would misread.</summary>
/// <remarks>
/// <para>The library's result shows neither of these faults, so they must be mended in the sheet's XML, before the library reads it:</para>
/// <list type="bullet">
/// <item>It parses text in a cell with a date format, with the machine's zone and with the month before the day. So text loses its
/// format.</item>
/// <item>It takes a formula without a stored value for an empty cell. So such a cell gets the error <c>#GETTING_DATA</c>.</item>
/// </list>
/// </remarks>
internal static partial class SheetRewriter
{
    /// <summary>Returns a copy of the archive, whose sheets have only their filled rows, mended, and their merged ranges.</summary>
    public static MemoryStream Rewrite(ZipArchive book)
    {
        var result = new MemoryStream();
        bool isUncalculated = AsksForCalculation(book);
        using (var copy = new ZipArchive(result, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var entry in book.Entries)
            {
                using var source = entry.Open();
                using var target = copy.CreateEntry(entry.FullName, CompressionLevel.NoCompression).Open();
                if (SheetPath().IsMatch(entry.FullName)) RewriteSheet(source, target, isUncalculated);
                else source.CopyTo(target);
            }
        }

        result.Position = 0;
        return result;
    }

    // Libraries that can't calculate set this flag, and a spreadsheet removes it when it saves the file.
    private static bool AsksForCalculation(ZipArchive book)
    {
        using var settings = book.GetEntry("xl/workbook.xml")?.Open();
        return settings is not null && XElement.Load(settings).Elements()
            .Any(element => element.Name.LocalName == "calcPr" && element.Attribute("fullCalcOnLoad")?.Value is "1" or "true");
    }

    // A sheet may be large, so only one row is in memory at a time. The namespace differs in Excel's Strict format.
    private static void RewriteSheet(Stream source, Stream target, bool isUncalculated)
    {
        using var reader = XmlReader.Create(source);
        using var writer = XmlWriter.Create(target);
        reader.MoveToContent();
        XNamespace space = reader.NamespaceURI;
        var rows = new XStreamingElement(space + "sheetData", FilledRows(Children("sheetData").Select(MendRow)));
        var merges = new XStreamingElement(space + "mergeCells", Children("mergeCells"));
        new XStreamingElement(space + "worksheet", rows, merges).WriteTo(writer);

        XElement MendRow(XElement row)
        {
            foreach (var cell in row.Elements(space + "c")) MendCell(cell, space, isUncalculated);
            return row;
        }

        IEnumerable<XElement> Children(string parent)
        {
            if (!reader.ReadToFollowing(parent, space.NamespaceName)) yield break;
            using var part = reader.ReadSubtree();
            while (!part.EOF)
            {
                if (part is { NodeType: XmlNodeType.Element, Depth: 1 }) yield return (XElement)XNode.ReadFrom(part);
                else part.Read();
            }
        }
    }

    // A spreadsheet may save an empty row at the very end of the sheet, and the library would then return the million rows before it. A row
    // without the attribute r follows the previous one, so it must get its number before any rows are left out.
    private static IEnumerable<XElement> FilledRows(IEnumerable<XElement> rows)
    {
        int number = 0;
        foreach (var row in rows)
        {
            number = (int?)row.Attribute("r") ?? number + 1;
            row.SetAttributeValue("r", number);
            if (row.Elements().Any(cell => cell.HasElements)) yield return row;
        }
    }

    // The attribute t is the cell's type: "str" and "inlineStr" are text, "d" is a date in ISO 8601, and "e" is an error. The attribute s
    // is its format, the element f its formula, and the element v its stored value.
    private static void MendCell(XElement cell, XNamespace space, bool isUncalculated)
    {
        var (type, value) = (cell.Attribute("t")?.Value, (cell.Element(space + "v") ?? cell.Element(space + "is"))?.Value);
        // A formula may result in the empty text. Some libraries store 0 for each formula, in place of its result.
        bool lacksValue = value is null || (value is "" && type is not ("str" or "inlineStr")) || (value is "0" && isUncalculated);
        if (lacksValue && cell.Element(space + "f") is not null)
        {
            cell.SetAttributeValue("t", "e");
            cell.ReplaceNodes(new XElement(space + "v", "#GETTING_DATA"));
        }
        else if (type is "d" && value is [_, _, ':', ..])
        {
            // The library would give a time of day today's date. A transitional file has it on this day.
            cell.SetElementValue(space + "v", $"1899-12-31T{value}");
        }
        else if (type is "str" or "inlineStr" || (type is "d" && EndsWithZone().IsMatch(value ?? "")))
        {
            cell.SetAttributeValue("s", null);
        }
    }

    [GeneratedRegex(@"worksheets[/\\][^/\\]+\.xml$", RegexOptions.IgnoreCase, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SheetPath();

    [GeneratedRegex("T.*[Z+-]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EndsWithZone();
}
