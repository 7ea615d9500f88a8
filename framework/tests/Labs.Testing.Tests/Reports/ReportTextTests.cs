using System.Text;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks how reports shorten and wrap a student's values.</summary>
public sealed class ReportTextTests
{
    private static readonly string[] Pieces =
        ["(", ")", "[", "]", "{", "}", "\"", "\\", ", ", " ", " = ", "=", "Put", "Key", "null", "1234567", "... 3 more", " bytes", "::error"];

    [Test]
    public void A_short_record_keeps_all_its_fields_and_digits() => Assert.That(
        ShortText.Of("PutRequest { Clerk = -1234567890123456789, Hint = null, Note = \"\", Value = \"1234567890123456789\" }"),
        Is.EqualTo("PutRequest(Clerk=-1234567890123456789, Hint=null, Note=\"\", Value=\"1234567890123456789\")"));

    [Test]
    public void A_long_record_keeps_all_digits()
    {
        string fields = string.Join(", ", Enumerable.Range(0, 5).Select(i => $"Id{i}={Int128.MinValue}"));

        Assert.That(ShortText.Of($"Put({fields})"), Is.EqualTo($"Put({fields})"));
    }

    [Test]
    public void A_reason_keeps_all_digits()
    {
        const string Reason = "stamp 1917084671927306095 is not higher than 1917084672127346060";

        Assert.That($"{new FailureReport("B", "Puts", "safety", new(Reason))}", Does.Contain(Reason));
    }

    [Test]
    public void A_list_that_the_trace_has_cut_keeps_its_length() => Assert.That(
        ShortText.Of("Append { Term = 2, Entries = [Entry { Text = \"a text\" }, ... 59 more, Entry { Text = \"another lo...\" }], ... }"),
        Is.EqualTo("Append(Term=2, Entries=[at least 61 items], ...)"));

    [Test]
    public void A_cut_value_is_shorter_than_the_whole_and_closes_its_quotes_and_brackets()
    {
        for (int length = 1; length < 300; length++)
        {
            string text = new('x', length);
            string json = $$"""{"Put":{"Value":"{{text}}","Ids":[639028265228960478]},"State":null}""";
            string message = Describe(new Request(Encoding.ASCII.GetBytes(json)));
            string whole = $"Request {{ Command = {json} }}";

            AssertCut(message, whole);
            AssertCut(ShortText.Of(message), ShortText.InReportNotation(whole));
            AssertCut(Describe(new Note(text)), $"Note {{ Text = \"{text}\" }}");
            AssertCut(Describe(new Request(Encoding.ASCII.GetBytes(text))), $"Request {{ Command = \"{text}\" }}");
            AssertCut(TraceText.Excerpt(text, length / 2), $"\"{text}\"");
        }

        static void AssertCut(string shown, string whole)
        {
            Assert.That(shown, Is.EqualTo(whole).Or.Length.LessThan(whole.Length));
            Assert.That(shown.Count('"') % 2, Is.Zero, shown);
            Assert.That(shown.Count("([{".Contains), Is.EqualTo(shown.Count(")]}".Contains)), shown);
        }
    }

    [Test]
    public void A_dictionary_that_varies_is_not_taken_for_a_record()
    {
        string[] replies = ["All { Keys = { \"k\": State { Seen = 1 } } }", "All { Keys = { \"k\": State { Seen = 2 } } }"];

        Assert.That(Merged(replies), Is.EqualTo("All(Keys=<varies>)"));
    }

    [TestCase("@", "{$type=")]
    [TestCase("[4611686018427387904,#,@]", "[4611686018427387904, <8 to 10>, {$type=")]
    [TestCase("[@,#]", "[{$type=")]
    [TestCase("""{"Id":#,"Op":@}""", "{Id=<8 to 10>, Op={$type=")]
    public void A_command_of_any_length_keeps_its_kind_alone_and_in_a_merged_row(string form, string beginning)
    {
        for (int length = 0; length < 200; length++)
        {
            string inner = $$"""{"$type":"Lock","Tx":#,"Value":"{{new string('x', length)}}","Keys":["a","b"],"Version":3}""";
            var commands = Enumerable.Range(8, 3).Select(number => form.Replace("@", inner).Replace("#", $"{number}"));
            string[] messages = [.. commands.Select(json => Describe(new Request(Encoding.ASCII.GetBytes(json))))];

            Assert.That(ShortText.Of(messages[0]), Does.Contain("{$type=\"Lock\", Tx=8, "));
            Assert.That(Merged(messages), Does.StartWith($"Request(Command={beginning}\"Lock\", Tx=<8 to 10>, ").And.Not.Contain("varies"));
        }
    }

    [Test]
    public void Any_two_texts_become_one_short_row()
    {
        foreach (string[] pair in RandomTexts().Chunk(2))
            Assert.That(Merged(pair.Select(text => $"Put {{ Command = [1,{text}] }}")), Does.StartWith("Put").And.Length.LessThan(345));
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

    private static string Merged(IEnumerable<string> messages) =>
        MessageSeries.Summarize(messages.Select(message => new Simulation.TraceEvent(default, "", "", "") { Value = message }));

    private static string Describe<T>(T value)
    {
        var text = new StringBuilder();
        Wire.Shape.Of<T>().Describe(value, text);
        return text.ToString();
    }

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> RandomTexts()
    {
        var random = new Random(1);
        for (int round = 0; round < 500; round++)
            yield return string.Concat(random.GetItems(Pieces, random.Next(120)));
    }

    private sealed record Request(byte[] Command);

    private sealed record Note(string Text);
}
