namespace Labs.Reporting.Tests;

public sealed class CsvFileTests
{
    [Test]
    public void Written_rows_can_be_read_again()
    {
        string[][] rows = [["a, b", "say \"x\"", "two\r\nlines", ""], ["1"]];

        string text = CsvFile.Write(rows);

        Assert.That(text, Is.EqualTo("\"a, b\",\"say \"\"x\"\"\",\"two\r\nlines\",\"\"\r\n\"1\"\r\n"));
        Assert.That(Rows(CsvTable.Read(text)), Is.EqualTo(rows));
        Assert.That(Rows(CsvTable.Read("a,b\n\n,c")), Is.EqualTo(new string[][] { ["a", "b"], [""], ["", "c"] }));
    }

    [Test]
    public void An_unclosed_quotation_is_refused() =>
        Assert.That(() => CsvTable.Read("a,\"b"), Throws.TypeOf<FormatException>());

    [TestCase("=1+1", "'=1+1")]
    [TestCase("-2", "'-2")]
    [TestCase("\tx", "'\tx")]
    [TestCase("a=b", "a=b")]
    [TestCase("", "")]
    public void A_cell_that_would_be_a_formula_is_escaped(string cell, string plain) =>
        Assert.That(CsvFile.EscapeFormula(cell), Is.EqualTo(plain));

    private static IEnumerable<IReadOnlyList<string>> Rows(CsvTable table) => Enumerable.Range(0, table.Count).Select(table.Row);
}
