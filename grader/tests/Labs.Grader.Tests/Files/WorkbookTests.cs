using System.IO.Compression;
using CsCheck;
using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests that a workbook is read as a spreadsheet shows it, and in the same way on any machine.</summary>
public sealed class WorkbookTests
{
    private const string NoValue = "<c><f>B2</f><v/></c>";

    [Test]
    public void A_cell_that_is_merged_over_rows_holds_for_each_of_them() => Gen.Int[1, 4].Array[1, 6].Sample(
        sizes =>
        {
            string[] teams = [.. sizes.SelectMany((size, team) => Enumerable.Repeat($"Team {team}", size))];
            var rows = teams.Select((team, i) => Row($"s{i}", Array.IndexOf(teams, team) == i ? team : ""));
            var ranges = teams.Distinct().Select(team => $"B{Array.IndexOf(teams, team) + 1}:B{Array.LastIndexOf(teams, team) + 1}");

            Assert.That(Read([.. rows, Row("last", "")], [.. ranges.Reverse()]).Rows.Select(row => row[1]), Is.EqualTo(teams.Append("")));
        },
        seed: "0N0XIzNsQ0O2",
        iter: 30);

    [Test]
    public void A_merged_cell_hides_the_values_below_it_and_does_not_spread_sideways()
    {
        var table = Read([Row("Class", ""), Row("ana", "2"), Row("bo", "5")], "A1:B1", "B2:B3");

        Assert.That(table.Rows.Select(row => string.Join('|', row.Cells)), Is.EqualTo(["Class|", "ana|2", "bo|2"]));
    }

    [Test]
    public void A_row_that_is_merged_as_a_whole_counts_once() =>
        Assert.That(Read([Row("ana", "2"), Row("", ""), Row("bo", "1")], "A1:A2", "B1:B2").Rows[1].IsBlank);

    [Test]
    public void The_lower_row_of_a_merged_header_is_not_a_student()
    {
        using var folder = new ScratchFolder();
        string path = Save(folder, [Row("login", "section"), Row("", "weekday"), Row("ana", "Mo")], "A1:A2");

        Assert.That(RosterFile.Read(path).Members.Select(student => student.Login), Is.EqualTo(["ana"]));
    }

    [TestCase("extension", "in hours", "line 2: 'in hours' in the column 'extension'")]
    [TestCase("raft", "extension", "line 1: 'raft' in the column 'extension'")]
    public void A_merged_header_of_two_rows_is_refused_above_extensions(string upper, string lower, string message)
    {
        using var folder = new ScratchFolder();
        string path = Save(folder, [Row("login", upper), Row("", lower), Row("ana", "2")], "A1:A2");

        Assert.That(() => RosterFile.Read(path), Throws.TypeOf<InputException>().With.Message.Contains(message));
    }

    [Test]
    public void An_empty_row_at_the_end_of_the_sheet_does_not_count()
    {
        string wide = Row([.. Enumerable.Repeat("text", 30)]);
        byte[] book = TableTests.Book($"<row r='2'/><row>{wide}</row><row r='1048576' ht='15.75' customHeight='true'><c s='1'/></row>");

        Assert.That(Table.Parse("t.xlsx", book).Rows.Where(row => !row.IsBlank).Select(row => row.Line), Is.EqualTo([3]));
    }

    [Test]
    public void The_other_sheets_come_with_their_rows_and_a_hidden_one_is_never_the_first()
    {
        byte[] book = Edited(
            TwoSheets.Of("ana|2", "login/ana"), xml => xml.Replace("name='Empty'", "name='Days' state='hidden'", StringComparison.Ordinal));

        var other = Table.Parse("t.xlsx", book).OtherSheets.Single();

        Assert.That((other.Name, other.IsHidden, other.Rows![0][1]), Is.EqualTo(("Days", true, "2")));
    }

    // Style 4 is a date, and style 5 a date with a time.
    [TestCase("<c t='inlineStr' s='5'><is><t>2026-10-16 01:30</t></is></c>", "2026-10-16 01:30")]
    [TestCase("<c t='str' s='4'><f>A9</f><v>11.10.2026</v></c>", "11.10.2026")]
    [TestCase("<c t='str' s='5'><f>A9</f><v>2026-10-16 01:30 +02:00</v></c>", "2026-10-16 01:30 +02:00")]
    [TestCase("<c t='d' s='5'><v>2026-10-15T22:30:00</v></c>", "2026-10-15 22:30")]
    [TestCase("<c t='d' s='5'><v>2026-10-15T22:29:59.99999979045242400</v></c>", "2026-10-15 22:30")]
    [TestCase("<c t='d' s='5'><v>2026-10-16T02:30:00Z</v></c>", "2026-10-16T02:30:00Z")]
    [TestCase("<c t='d' s='5'><v>2026-10-16T02:30:00-04:00</v></c>", "2026-10-16T02:30:00-04:00")]
    [TestCase("<c t='d' s='4'><v>2026-10-18</v></c>", "2026-10-18")]
    [TestCase("<c t='d' s='5'><v>22:30:00</v></c>", "22:30")]
    public void A_date_that_is_stored_as_text_gets_no_zone_or_order_from_the_machine(string cell, string text)
    {
        byte[] book = TableTests.Book($"<row r='1'>{cell}</row>");

        Assert.That(new[] { book, AsStrict(book) }.Select(content => Table.Parse("t.xlsx", content).Rows[0][0]), Is.All.EqualTo(text));
    }

    [TestCase(NoValue, "", true)]
    [TestCase("<c><f>B2</f></c>", "", true)]
    [TestCase("<c t='str'><f t='shared' si='0'/></c>", "", true)]
    [TestCase("<c><f>B2</f><v>0</v></c>", "<calcPr fullCalcOnLoad='1'/>", true)]
    [TestCase("<c><f>B2</f><v>0</v></c>", "<calcPr calcId='1'/>", false)]
    [TestCase("<c><v>0</v></c>", "<calcPr fullCalcOnLoad='1'/>", false)]
    [TestCase("<c t='str'><f>B2</f><v></v></c>", "", false)]
    public void A_formula_without_a_stored_value_is_not_an_empty_cell(string cell, string settings, bool lacksValue)
    {
        var table = Table.Parse("t.xlsx", TableTests.Book($"<row r='1'>{Text("ana")}{cell}</row>", settings: settings));

        Assert.That(table.Rows[0][1] == Table.Uncalculated, Is.EqualTo(lacksValue));
    }

    [Test]
    public void A_roster_is_refused_for_such_a_formula_in_a_column_that_is_used([Values("extension", "team", "submitted")] string heading)
    {
        using var folder = new ScratchFolder();
        string path = Save(folder, [Row("login", heading), Row("ana", ""), Text("bo") + NoValue]);

        Assert.That(
            () => RosterFile.Read(path),
            Throws.TypeOf<InputException>().With.Message.Contains("line 3: the formula in column 2").And.Message.Contains("save it again"));
        Assert.That(RosterFile.Read(path, RosterOptions.Parse([$"ignore={heading}"])).Members, Has.Count.EqualTo(2));
    }

    [Test]
    public void Such_a_formula_in_an_unknown_column_may_be_an_extension()
    {
        using var folder = new ScratchFolder();

        var roster = RosterFile.Read(Save(folder, [Row("login", "Granted"), Text("bo") + NoValue]));

        Assert.That(roster.Members[0].UnknownCells.Single().Text, Is.EqualTo(Table.Uncalculated));
    }

    [Test]
    public void Adjustments_are_refused_for_such_a_formula()
    {
        var table = Read([Row("student", "reason", "add"), Row("bo", "Style.") + NoValue]);

        Assert.That(() => AdjustmentFile.Read("t.xlsx", table), Throws.TypeOf<InputException>().With.Message.Contains("no stored value"));
    }

    private static string Text(string text) => $"<c t='inlineStr'><is><t>{text}</t></is></c>";

    private static string Row(params string[] cells) => string.Concat(cells.Select(Text));

    private static byte[] Book(string[] rows, string[] merges) => TableTests.Book(
        string.Concat(rows.Select((row, i) => $"<row r='{i + 1}'>{row}</row>")),
        merges: $"<mergeCells>{string.Concat(merges.Select(range => $"<mergeCell ref='{range}'/>"))}</mergeCells>");

    private static Table Read(string[] rows, params string[] merges) => Table.Parse("t.xlsx", Book(rows, merges));

    private static string Save(ScratchFolder folder, string[] rows, params string[] merges)
    {
        string path = Path.Combine(folder.Path, "roster.xlsx");
        File.WriteAllBytes(path, Book(rows, merges));
        return path;
    }

    private static byte[] AsStrict(byte[] book)
    {
        return Edited(book, xml => InStrict(InStrict(xml, "spreadsheetml"), "officeDocument"));

        static string InStrict(string xml, string space) =>
            xml.Replace($"schemas.openxmlformats.org/{space}/2006", $"purl.oclc.org/ooxml/{space}", StringComparison.Ordinal);
    }

    private static byte[] Edited(byte[] book, Func<string, string> edit)
    {
        var result = new MemoryStream();
        using (var source = new ZipArchive(new MemoryStream(book)))
        using (var target = new ZipArchive(result, ZipArchiveMode.Create))
        {
            foreach (var entry in source.Entries)
            {
                using var reader = new StreamReader(entry.Open());
                using var writer = new StreamWriter(target.CreateEntry(entry.FullName).Open());
                writer.Write(edit(reader.ReadToEnd()));
            }
        }

        return result.ToArray();
    }
}
