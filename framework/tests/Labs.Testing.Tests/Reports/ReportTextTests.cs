using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks how reports shorten and wrap a student's values.</summary>
public sealed class ReportTextTests
{
    private static readonly string[] Pieces =
        ["(", ")", "[", "]", "{", "}", "\"", "\\", ", ", " ", " = ", "=", "Put", "Key", "null", "1234567", "... 3 more", " bytes", "::error"];

    [Test]
    public void An_id_keeps_its_last_digits_and_a_short_record_all_its_fields() => Assert.That(
        ShortText.Of("PutRequest { Clerk = 1234567890123456789, Hint = null, Note = \"\", Value = \"1234567890123456789\" }"),
        Is.EqualTo("PutRequest(Clerk=...6789, Hint=null, Note=\"\", Value=\"1234567890123456789\")"));

    [Test]
    public void A_list_that_the_trace_has_cut_keeps_its_length() => Assert.That(
        ShortText.Of("Append { Term = 2, Entries = [Entry { Text = \"a long text\" }, ... 59 more, Entry { Text = \"another lo..."),
        Is.EqualTo("Append(Term=2, Entries=[at least 61 items], ...)"));

    [Test]
    public void A_dictionary_that_varies_is_not_taken_for_a_record()
    {
        string[] replies = ["All { Keys = { \"k\": State { Seen = 1 } } }", "All { Keys = { \"k\": State { Seen = 2 } } }"];

        string text = MessageSeries.Text(replies.Select(reply => new Simulation.TraceEvent(default, "", "", "") { Value = reply }));

        Assert.That(text, Is.EqualTo("All(Keys=<varies>)"));
    }

    [Test]
    public void A_long_argument_in_JSON_keeps_all_its_fields()
    {
        string groups = string.Join(',', Enumerable.Repeat("""{"Id":1,"Servers":["a/0","a/1","a/2"]}""", 20));
        string call = $$"""PutAsync("a \"plan\"", {"Now":{"Number":2,"Groups":[{{groups}}]},"Next":null}, 4)""";

        Assert.That(ShortText.Of(call), Is.EqualTo(
            """PutAsync("a \"plan\"", {Now={Number=2, Groups=[{Id=1, Servers=["a/0","a/1","a/2"]}, ... 19 more]}, Next=null}, 4)"""));
    }

    [Test]
    public void Any_text_becomes_short()
    {
        foreach (string text in RandomTexts())
        {
            Assert.That(ShortText.Of(text), Has.Length.LessThan(330), text);
            Assert.That(ShortText.Of($"Put {{ Items = [{text}] }}"), Has.Length.LessThan(330), text);
        }
    }

    [Test]
    public void Any_list_is_split_into_its_items()
    {
        string[] forms = ["1", "\"a, b]\"", "\"\\\"[\"", "Entry(Term=1, Keys=[2, 3])", "[4, [5]]", "{a=1, b=2}"];
        var random = new Random(1);
        for (int round = 0; round < 500; round++)
        {
            string[] items = random.GetItems(forms, random.Next(1, 8));

            Assert.That(RecordText.Items($"[{string.Join(", ", items)}]"), Is.EqualTo(items));
        }
    }

    [Test]
    public void Wrapping_keeps_all_words_and_begins_no_row_with_a_workflow_command()
    {
        foreach (string text in RandomTexts())
        {
            var line = ReportLine.Labelled("note", text);

            var rows = line.Wrap(40);

            Assert.That(rows.SelectMany(WordsOf), Is.EqualTo(WordsOf(line.ToString())));
            Assert.That(rows, Has.None.Match("^ *::"));
        }
    }

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> RandomTexts()
    {
        var random = new Random(1);
        for (int round = 0; round < 500; round++)
            yield return string.Concat(random.GetItems(Pieces, random.Next(120)));
    }
}
