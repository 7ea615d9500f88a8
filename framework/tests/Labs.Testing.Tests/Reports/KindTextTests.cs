using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks that a report keeps the kinds of an abstract record apart, even if they have the same members.</summary>
public sealed class KindTextTests
{
    [Test]
    public void A_shortened_message_names_its_kinds()
    {
        string value = new('v', 200);

        string text = ShortText.Of($$"""Push { Log = [Op.Get { Key = 1 }], Next = Op.Put { Value = "{{value}}", Key = 2 } }""");

        Assert.That(text, Does.StartWith("Push(Log=[Op.Get(Key=1)], Next=Op.Put(Value=").And.EndWith("Key=2))"));
    }

    [TestCase("Answer.Yes { Term = 1 }", "Answer.No { Term = 1 }", "Answer.No(Term=1) and others")]
    [TestCase("Ask { Op = Op.Get { Key = 1 } }", "Ask { Op = Op.Delete { Key = 1 } }", "Ask(Op=<varies>)")]
    public void Messages_of_two_kinds_are_not_shown_as_one(string first, string second, string expected)
    {
        var messages = new[] { first, second }.Select(text => new TraceEvent(default, "", "", "") { Value = text });

        Assert.That(MessageSeries.Summarize(messages), Is.EqualTo(expected));
        Assert.That(MessageSeries.SeriesKeyOf(first), Is.Not.EqualTo(MessageSeries.SeriesKeyOf(second)));
    }
}
