using CsCheck;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Checks properties of the CSV reader and writer on generated texts.</summary>
public sealed class CsvTests
{
    private static readonly Gen<string> Texts = Gen.String[Gen.Char["a1 ,;\t\"\r\n张"], 0, 6];
    private static readonly Gen<char> Separators = Gen.Char[",;\t"];

    [Test]
    public void A_written_table_is_read_back() => Seeded.Check(Gen.Select(Texts.Array[1, 4].Array[0, 4], Separators), given =>
        Assert.That(Rows(CsvTable.Read(CsvFile.Write(given.Item1, given.Item2), given.Item2)), Is.EqualTo(given.Item1)));

    [Test]
    public void Any_text_is_read_or_refused_with_a_line() => Seeded.Check(Gen.Select(Texts.Array[0, 4], Separators), given =>
    {
        string text = string.Concat(given.Item1);
        try
        {
            Assert.That(CsvTable.Read(text, given.Item2).Count, text.Length == 0 ? Is.Zero : Is.Positive);
        }
        catch (FormatException error)
        {
            Assert.That(error.Message, Does.Match(@"\Aa quotation mark is never closed in line \d+\z"));
        }
    });

    [TestCase("\"Bob\" Smith ,x", "Bob Smith")]
    [TestCase("5\" disk,x", "5\" disk")]
    public void Text_beside_quotation_marks_is_kept(string text, string cell) => Assert.That(CsvTable.Read(text).Row(0), Is.EqualTo([cell, "x"]));

    private static IReadOnlyList<string>[] Rows(CsvTable table) => [.. Enumerable.Range(0, table.Count).Select(table.Row)];
}
