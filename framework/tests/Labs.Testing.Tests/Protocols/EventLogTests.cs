using NUnit.Framework;

namespace Labs.Testing.Tests.Protocols;

/// <summary>Tests how a log finds an event by its value.</summary>
public sealed class EventLogTests
{
    [TestCase(null, "null")]
    [TestCase("null", null)]
    public void Null_differs_from_the_text_that_spells_it(string? reported, string? other)
    {
        var log = new EventLog<string?>(text => text);

        log.Add(new ProtocolEvent<string?>(log, reported));

        Assert.That(log.Find(reported), Is.SameAs(log[0]));
        Assert.That(log.Find(other), Is.Null);
    }
}
