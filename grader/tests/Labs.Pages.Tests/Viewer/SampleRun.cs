using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Pages.Tests;

/// <summary>A sample run in which three servers tell each other rumors until one has heard too many.</summary>
/// <param name="rumors">The number of rumors that break the rule.</param>
internal sealed class SampleRun(int rumors)
{
    private readonly Dictionary<SimulatedNode, int> _heard = [];

    /// <summary>The text that the servers write into their log and their messages.</summary>
    public string Text { get; init; } = "the leader has moved";

    /// <summary>Whether server 2 gets a wrong answer halfway, which the suite checks only at the end.</summary>
    public bool HasWrongAnswer { get; init; }

    /// <summary>Whether an operation returns just before the failure, although the check doesn't name it.</summary>
    public bool HasLastAnswer { get; init; }

    /// <summary>Whether the story has a sentence for each rumor.</summary>
    public bool HasLongStory { get; init; }

    /// <summary>Whether the three servers replace others, which were shut down.</summary>
    public bool HasPredecessors { get; init; }

    /// <summary>Whether the suite can't decide if too many rumors are a failure.</summary>
    public bool IsUndecided { get; init; }

    /// <summary>Whether the run fails by an exception, some time after a probe has shown a wrong state.</summary>
    public bool HasException { get; init; }

    /// <summary>Whether a server asks a question halfway, and the run fails because it gets no answer.</summary>
    public bool IsStuck { get; init; }

    /// <summary>Whether server 2 crashes early.</summary>
    public bool HasCrash { get; init; }

    /// <summary>Whether the run begins with new latencies on all links, and each rumor changes a long value of the state.</summary>
    public bool IsCrowded { get; init; }

    /// <summary>The names of further groups of three servers.</summary>
    public IReadOnlyList<string> OtherGroups { get; init; } = [];

    /// <summary>The number of events at which the trace drops its older half.</summary>
    public int TraceLimit { get; init; } = new WorldOptions { Seed = 1 }.TraceLimit;

    /// <summary>The failure's reason.</summary>
    public string Reason => $"server 1 has heard {rumors} rumors: {Text}";

    /// <summary>Runs the servers.</summary>
    public TrialResult Run()
    {
        var options = new WorldOptions { Seed = 1, KeepTrace = true, Explains = true, Schedule = Schedule.Everything };
        var world = new World(options with { TraceLimit = TraceLimit });
        world.AddGroup("server", IsCrowded ? 5 : 3, Start);
        foreach (string group in OtherGroups)
            world.AddGroup(group, 3, Start);
        world.ShowState(node =>
        [
            new("role", node.Id == 0 ? "leader" : "follower", node.Id == 0 ? StateRole.Leads : StateRole.Follows),
            new("term", $"{1 + (_heard[node] / 100)}", StateRole.Epoch),
            .. IsCrowded ? [new("rumors", $"{_heard[node]} rumors were heard since the start")] : Array.Empty<StateValue>(),
        ]);
        if (HasException)
            world.AddExplanation(node => Expect.Safety(_heard[node] < rumors / 2, "a server has heard half of the rumors"));
        var (began, ended) = (0, 0);
        world.AddInvariant(node =>
        {
            if (IsStuck && began == 0 && _heard[node] == rumors / 2)
                began = world.NoteOperation(node, "invoke", "asks for news", "news");
            if (HasWrongAnswer && ended == 0 && _heard[node] == rumors / 2)
            {
                began = world.NoteOperation(node, "invoke", "asks for news", "news");
                ended = world.NoteOperation(node, "return", "is told nothing", "news", began);
            }

            if (node.Id != 1 || _heard[node] < rumors)
                return;
            if (IsUndecided)
                throw new InconclusiveException(Reason);
            if (HasLastAnswer)
                world.NoteOperation(node, "return", "is told the news", "news", world.NoteOperation(node, "invoke", "asks", "news"));
            if (HasWrongAnswer)
                world.NoteOperation(node, "conflict", "there was news", "news", began, ended);
            world.Fail(HasException ? FailureKind.Exception : IsStuck ? FailureKind.Liveness : FailureKind.Safety, Reason, Text);
        });
        var run = world.Run(async () =>
        {
            if (HasPredecessors)
            {
                foreach (var node in world.Nodes)
                    node.Crash();
                world.AddGroup("server2", 3, Start);
            }

            foreach (var target in IsCrowded ? world.Nodes.Skip(1) : [])
                world.Network.SetLatency(world.Nodes[0], target, 1.Milliseconds(), 2.Milliseconds());

            if (HasCrash)
            {
                await world.Tester.Delay(50.Milliseconds());
                world.Nodes[2].Crash();
            }

            await world.Tester.Delay(1000.Seconds());
        });
        return new TrialResult(world.Seed, IsUndecided ? Verdict.Inconclusive : Verdict.Failed, run, Text);
    }

    private object Start(INode node, SimulatedNode server)
    {
        _heard[server] = 0;
        node.Handle((Rumor rumor) =>
        {
            node.Log($"heard {rumor.Number}: {Text}");
            if (HasLongStory)
                server.World.Tell($"rumor {rumor.Number} arrives");
            return new Heard(_heard[server]++);
        });
        var number = 0;
        node.Every(10.Milliseconds(), () => node.Others[node.Random.Next(2)].CallAsync(new Rumor(number++, $"{Text} {node.Random.Next(1000)}")));
        return node;
    }
}
