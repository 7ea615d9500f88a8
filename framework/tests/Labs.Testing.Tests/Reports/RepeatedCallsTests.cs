using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that equal calls in a row, such as heartbeats, are reported once.</summary>
public sealed class RepeatedCallsTests
{
    private const int First = 1;
    private const int Second = 5;

    [Test]
    public void A_call_that_equals_the_previous_one_is_a_repeat() =>
        Assert.That(RepeatedCalls.FindEventIds([.. Call(First), .. Call(Second)]), Is.EqualTo(new[] { 5, 6, 7, 8 }));

    [TestCase("another request")]
    [TestCase("another reply")]
    [TestCase("another server")]
    [TestCase("a change of state")]
    [TestCase("a lost reply")]
    public void A_call_with_any_difference_is_not_a_repeat(string difference)
    {
        var second = Call(Second);
        switch (difference)
        {
            case "another request": second[0] = second[0] with { Content = 9 }; break;
            case "another reply": second[2] = second[2] with { Content = 9 }; break;
            case "another server": second[0] = second[0] with { Peer = "n/2" }; break;
            case "a change of state": second[1] = second[1] with { State = [new StateValue("term", "2")] }; break;
            default: second.RemoveAt(3); break;
        }

        Assert.That(RepeatedCalls.FindEventIds([.. Call(First), .. second]), Is.Empty);
    }

    private static List<TraceEvent> Call(int id)
    {
        return
        [
            Event(0, "n/0", "send", "n/1", content: 1),
            Event(1, "n/1", "receive", "n/0", content: 0),
            Event(2, "n/1", "reply", "n/0", content: 2),
            Event(3, "n/0", "answer", "n/1", content: 0),
        ];

        TraceEvent Event(int index, string node, string kind, string peer, ulong content) => new(TimeSpan.Zero, node, kind, "Beat")
        {
            Id = id + index,
            Call = id,
            Peer = peer,
            Type = "Beat",
            Content = content,
        };
    }
}
