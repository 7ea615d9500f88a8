using System.Text.Json;
using Labs.Grader.Grading;
using Labs.Simulation;

namespace Labs.Grader.Tests;

/// <summary>Checks the form in which a worker sends its events.</summary>
public sealed class TraceEventJsonTests
{
    [Test]
    public void Each_member_of_an_event_arrives()
    {
        var bare = new TraceEvent(TimeSpan.Zero, "", "", "");
        var full = new TraceEvent(TimeSpan.FromTicks(1), "raft/0", "send", "text")
        {
            Id = 2,
            Iteration = 3,
            Cause = 4,
            Activity = 5,
            Incarnation = 6,
            Call = 7,
            WrittenIn = 8,
            Size = 9,
            Content = ulong.MaxValue,
            Variant = EventVariant.Delayed,
            Value = "value",
            Peer = "raft/1",
            Type = "Vote",
            Source = new SourceLine("A.cs", 10),
            Caller = new SourceLine("B.cs", 11),
            Outer = new SourceLine("C.cs", 12),
            Operation = new OperationDetail { Place = 13 },
            Wait = new WaitDetail { What = "a task" },
            CutOff = ["raft/2"],
            State = [new StateValue("term", "3", StateRole.Epoch)],
        };
        IReadOnlyList<TraceEvent> sent = [full, bare];

        string json = JsonSerializer.Serialize(sent, WorkerJson.Default.Options);

        using var scope = Assert.EnterMultipleScope();
        Assert.That(typeof(TraceEvent).GetProperties().Where(member => Equals(member.GetValue(full), member.GetValue(bare))), Is.Empty);
        Assert.That(JsonSerializer.Deserialize<IReadOnlyList<TraceEvent>>(json, WorkerJson.Default.Options), Is.EqualTo(sent));
        Assert.That(json, Does.Not.Contain(nameof(TraceEvent.Iteration)));
    }
}
