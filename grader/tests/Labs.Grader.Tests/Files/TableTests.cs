using System.IO.Compression;
using System.Text;
using CsCheck;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Tests;

public sealed class TableTests
{
    private const string Spreadsheet = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
    private const string Relationships = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

    [TestCase("id,name\n1,\"Doe, J\"")]
    [TestCase("id, name\r1, \"Doe, J\"\r")]
    [TestCase("id;name\r\n1;Doe, J\r\n")]
    [TestCase("id\tname\n1\tDoe, J")]
    [TestCase("id|name\n1|Doe, J\n")]
    [TestCase("Systems, 2026\n\nid;name\n1;Doe, J")]
    [TestCase("id,name,notes\n0,Roe,\"a;\nb;\nc;\nd;\ne;\"\n1,\"Doe, J\"")]
    [TestCase("id;name;notes\n0;Roe;\"a,\nb,c\nd,e\nf,g\nh,i\"\n1;Doe, J")]
    [TestCase("sep=:\r\nid:name\n1:Doe, J")]
    [TestCase("\uFEFF\"sep=;\"\nid;name\n1;Doe, J")]
    public void The_separator_is_found(string text) =>
        Assert.That(Parse(text).Rows[^1].Cells, Is.EqualTo(["1", "Doe, J"]));

    [Test]
    public void Rows_have_the_line_numbers_of_the_file()
    {
        var table = Parse("sep=;\na;\"two\r\nlines\"\n\nb;c\n");

        Assert.That(
            table.Rows.Select(row => (row.Line, row[0], row.IsBlank)),
            Is.EqualTo([(2, "a", false), (4, "", true), (5, "b", false)]));
        Assert.That(table.Form, Is.EqualTo("UTF-8, separated by semicolons"));
    }

    [Test]
    public void A_table_in_any_form_is_read_back()
    {
        var cells = Gen.OneOf("s01", "", "Doe, J", "1,5", "a;b", "say \"x\"", "张伟", "x\ty");
        var tables = Gen.Int[2, 5].SelectMany(width => cells.Array[width].Array[1, 6]);
        Seeded.Check(Gen.Select(tables, Gen.Char[",;\t|"], Gen.OneOf("utf-8", "utf-16", "gbk")), given =>
        {
            string[][] rows = [[.. given.Item1[0].Select((_, column) => $"column {column}")], .. given.Item1];
            byte[] content = Encodings.Named(given.Item3).GetBytes(CsvFile.Write(rows, given.Item2));

            var table = Table.Parse("t.csv", content, Encodings.Named(given.Item3));

            Assert.That(table.Rows.Select(row => row.Cells), Is.EqualTo(rows));
        });
    }

    [TestCase("a;b\n1;\"Bob\n2;\"Al\"\n", "never closed in line 2")]
    [TestCase("%PDF-1.7", "is not a table")]
    [TestCase("<html><body><table><tr><th>ID</th></tr></table></body></html>", "is not a table, but a web page")]
    [TestCase("\r\n<h1>Class</h1>\r\n<TABLE><TR><TD>ID", "is not a table, but a web page")]
    [TestCase("<?xml version='1.0'?><Workbook><Worksheet><Table>", "as an Excel workbook (.xlsx)")]
    [TestCase("MIME-Version: 1.0\n\n<html>", "is not a table, but a web page")]
    public void A_damaged_table_is_refused(string text, string message) =>
        Assert.That(() => Parse(text), Throws.TypeOf<InputException>().With.Message.Contains(message));

    // The test runner drops a test case whose name has a control character.
    [Test]
    public void A_workbook_that_is_cut_off_is_refused() =>
        Assert.That(() => Table.Parse("t.xlsx", Book("")[..100]), Throws.TypeOf<InputException>().With.Message.Contains("is damaged"));

    [Test]
    public void A_table_whose_end_is_filled_with_zeros_is_damaged() =>
        Assert.That(() => Parse("login\nana\0\0\0\0"), Throws.TypeOf<InputException>().With.Message.Contains("is damaged"));

    [Test]
    public void The_end_mark_of_DOS_is_not_a_row() => Assert.That(Parse("id,name\n\u001A").Rows, Has.Count.EqualTo(1));

    [Test]
    public void A_table_past_a_limit_is_refused()
    {
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, "large.csv");
        using (var file = File.Create(path)) file.SetLength(Table.BytesMax + 1);

        Assert.That(() => Table.Read(path), Throws.TypeOf<InputException>().With.Message.Contains("limit of 20 MB"));
        Assert.That(() => Parse(new string('\n', Table.RowsMax + 1)), Throws.TypeOf<InputException>().With.Message.Contains("100,001 rows"));
        Assert.That(
            () => Table.Parse("t.xlsx", Book("<row r='90000'><c r='XFD90000'><v>1</v></c></row>")),
            Throws.TypeOf<InputException>().With.Message.Contains("at most 3,000,000"));
    }

    [TestCase("202601234567", 0, "202601234567")]
    [TestCase("2.02601234567E+11", 0, "202601234567")]
    [TestCase("123456789012345678", 0, "1.23456789012346E+17")]
    [TestCase("0.30000000000000004", 0, "0.3")]
    [TestCase("123", 1, "000123")]
    [TestCase("85.456", 2, "85.46")]
    [TestCase("0.25", 3, "25%")]
    [TestCase("46304", 4, "2026-10-09")]
    [TestCase("46304", 5, "2026-10-09 00:00")]
    [TestCase("46304.378472222", 5, "2026-10-09 09:05")]
    [TestCase("46304", 6, "2026-10-09")]
    public void A_number_in_a_workbook_is_read_as_people_see_it(string value, int style, string text)
    {
        var table = Table.Parse("t.xlsx", Book($"<row r='3'><c r='B3' s='{style}'><v>{value}</v></c></row>"));

        Assert.That((table.Rows[2].Line, table.Rows[2][1], table.Form), Is.EqualTo((3, text, "workbook, sheet 'Class'")));
    }

    [TestCase("0 \"hours\"", "12", "12 hours")]
    [TestCase("0 \"days\"", "1.5", "1.5 days")]
    [TestCase("General\" h\"", "12", "12 h")]
    [TestCase("0\\ \\h", "12", "12 h")]
    [TestCase("#,##0.0\\ \"Std.\"_)", "12", "12.0 Std.")]
    [TestCase("0\"小时\"", "12", "12小时")]
    [TestCase("[Red]\"+\"0\" h\";\\-0\" min\"", "12", "12 h")]
    [TestCase("[Red]\"+\"0\" h\";\\-0\" min\"", "-12", "-12 min")]
    [TestCase("0 \"h\";;\"none\"", "0", "none")]
    [TestCase("[=1]0 \"day\";0 \"days\"", "1", "1 day")]
    [TestCase("[>=24]0 \"hours\";0 \"days\"", "2", "2 days")]
    [TestCase("\"hours: \"0", "12", "hours: 12")]
    [TestCase("0\\%", "12", "12%")]
    [TestCase("_(* #,##0_);_(* \\(#,##0\\);_(* \"-\"_);_(@_)", "0", "0")]
    [TestCase("0.00E+00", "12", "12")]
    [TestCase("[$-409]General", "12", "12")]
    public void The_unit_in_a_cells_format_is_part_of_its_text(string format, string value, string text) => Assert.That(
        Table.Parse("t.xlsx", Book($"<row r='1'><c r='A1' s='1'><v>{value}</v></c></row>", format: format)).Rows[0][0],
        Is.EqualTo(text));

    [Test]
    public void A_failed_formula_is_not_an_empty_cell([Values("#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NUM!", "#N/A")] string error) =>
        Assert.That(
            Table.Parse("t.xlsx", Book($"<row r='1'><c r='A1' t='e'><f>X1</f><v>{error}</v></c></row>")).Rows[0][0], Is.EqualTo(error));

    [Test]
    public void A_workbook_with_a_changed_digit_is_refused()
    {
        byte[] book = Book("<row r='1'><c r='A1'><v>1234567</v></c></row>");
        book[book.AsSpan().IndexOf("1234567"u8)] = (byte)'9';

        Assert.That(() => Table.Parse("t.xlsx", book), Throws.TypeOf<InputException>().With.Message.Contains("is damaged"));
    }

    [Test]
    public void A_table_in_a_code_page_is_refused_with_its_line_and_both_cures() => Assert.That(
        () => Table.Parse("t.csv", Encoding.Latin1.GetBytes("name\nBo\nJosé\n")),
        Throws.TypeOf<InputException>().With.Message.EqualTo(
            "t.csv, line 3: the text is not valid UTF-8; save the file as \"CSV UTF-8\" or as an Excel workbook (.xlsx), "
            + "or pass --encoding with the file's encoding, such as windows-1252 or gbk"));

    [Test]
    public void A_table_in_UTF16_without_a_mark_is_refused_with_both_cures() => Assert.That(
        () => Table.Parse("t.csv", Encoding.Unicode.GetBytes("login\nbo\n")),
        Throws.TypeOf<InputException>().With.Message.Contains("CSV UTF-8").And.Message.Contains("--encoding"));

    private static Table Parse(string text) => Table.Parse("t.csv", Encoding.UTF8.GetBytes(text));

    /// <summary>Makes a workbook with two sheets, of which the first is usually empty.</summary>
    internal static byte[] Book(
        string rows, string cover = "", string format = "000000", string merges = "", string settings = "", string state = "visible")
    {
        var content = new MemoryStream();
        using (var zip = new ZipArchive(content, ZipArchiveMode.Create))
        {
            Add("xl/workbook.xml", $"<workbook xmlns='{Spreadsheet}' xmlns:r='{Relationships}'><sheets>"
                + $"<sheet name='Empty' sheetId='1' r:id='r1'/><sheet name='Class' state='{state}' sheetId='2' r:id='r2'/></sheets>"
                + $"{settings}</workbook>");
            Add("xl/_rels/workbook.xml.rels", "<Relationships xmlns='http://schemas.openxmlformats.org/package/2006/relationships'>"
                + $"<Relationship Id='r1' Type='{Relationships}/worksheet' Target='worksheets/sheet1.xml'/>"
                + $"<Relationship Id='r2' Type='{Relationships}/worksheet' Target='worksheets/sheet2.xml'/>"
                + $"<Relationship Id='r3' Type='{Relationships}/styles' Target='styles.xml'/></Relationships>");
            Add("xl/styles.xml", $"<styleSheet xmlns='{Spreadsheet}'>"
                + $"<numFmts><numFmt numFmtId='164' formatCode='{format}'/></numFmts><cellXfs>"
                + string.Concat(((int[])[0, 164, 2, 9, 14, 22, 31]).Select(id => $"<xf numFmtId='{id}' applyNumberFormat='1'/>"))
                + "</cellXfs></styleSheet>");
            Add("xl/worksheets/sheet1.xml", $"<worksheet xmlns='{Spreadsheet}'><sheetData>{cover}</sheetData></worksheet>");
            Add("xl/worksheets/sheet2.xml", $"<worksheet xmlns='{Spreadsheet}'><sheetData>{rows}</sheetData>{merges}</worksheet>");

            void Add(string name, string text)
            {
                using var writer = new StreamWriter(zip.CreateEntry(name, CompressionLevel.NoCompression).Open());
                writer.Write(text);
            }
        }

        return content.ToArray();
    }
}
