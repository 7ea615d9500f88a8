using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Tests the chain of a client whose first call succeeds, and who then repeats another call forever.</summary>
public sealed class StuckClientTests
{
    private const string Source = """
        public sealed record Hello : IRequest<Pong>;
        public sealed record Ping : IRequest<Pong>;
        public sealed record Pong;

        public sealed class Toy : IToy
        {
            private readonly INode _node;

            public Toy(INode node, bool asksPeer)
            {
                _node = node;
                node.Handle(async (Hello hello) => asksPeer && node.Id == 0 ? await node.Others[0].CallAsync(hello) : new Pong());
            }

            public string Ask(string question) => question;

            public async Task PutAsync()
            {
                var server = _node.Connect("toy/0");
                await server.CallAsync(new Hello());
                while (await server.CallAsync(new Ping()) is null) // repeats
                    await _node.Delay(50.Milliseconds());
            }
        }
        """;

    private static readonly AmountRule OnePut = Rule.AtLeast("puts", "A", "At least {} put returns.", 1);
    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    private static int RepeatedLine => SourceLines.Of(Source, "repeats").Line + FieldLab.FirstLine - 1;

    [Test]
    public void The_last_line_of_the_chain_is_that_of_the_repeated_call([Values] bool asksPeer)
    {
        var run = Run(asksPeer, _ => { });

        var report = new FailureReport("A", "Puts", "liveness", new("timed out")).WithEventsOf(new TrialResult(1, Verdict.Failed, run));

        Assert.That(Stall.Explain(run)!.Clues.Last(clue => clue.Source is not null).Source!.Line, Is.EqualTo(RepeatedLine));
    }

    [Test]
    public void A_final_check_that_also_misses_progress_changes_neither_the_failure_nor_its_chain()
    {
        var plain = Run(asksPeer: false, _ => { });

        var run = Run(asksPeer: false, world => world.AtAnyEnd(() => OnePut.Check(world, 0, "puts")));

        Assert.That(run.Failure?.Reason, Is.EqualTo(plain.Failure!.Reason));
        Assert.That(Stall.Explain(run)!.Lines(), Is.EqualTo(Stall.Explain(plain)!.Lines()));
    }

    [Test]
    public void A_check_of_progress_marks_the_open_calls_as_late([Values] bool isAtTimeZero)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        var trial = new Trial(world, Toy, 1);

        var run = world.Run(async () =>
        {
            var server = world.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node, false))[0];
            if (!isAtTimeZero)
                await world.Tester.Delay(1.Seconds());
            _ = server.InvokeAsync((IToy _) => new TaskCompletionSource().Task);
            await server.InvokeAsync((IToy _) => 0);
            OnePut.Check(world, 0, "puts");
        });

        var openCall = run.Trace.Single(happened => happened.Event == EventKind.Pending);
        Assert.That(run.Trace[^1].At == TimeSpan.Zero, Is.EqualTo(isAtTimeZero));
        Assert.That(openCall.Variant, Is.EqualTo(EventVariant.Awaited));
    }

    private static RunResult Run(bool asksPeer, Action<World> prepare)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        prepare(world);
        var trial = new Trial(world, Toy, 2);
        return world.Run(() => new PutCluster(trial).RunAsync(asksPeer));
    }

    private sealed class PutCluster(Trial trial) : Cluster(trial)
    {
        public async Task RunAsync(bool asksPeer)
        {
            var server = World.AddGroup("toy", 2, (node, _) => Subject.Create<IToy>(node, asksPeer))[0];
            var client = World.AddClients("client", 1, (node, _) => Subject.Create<IToy>(node, asksPeer))[0];
            await PassAsync(5.Milliseconds());
            _ = server.CrashAtEffect(EffectKind.Reply, 1, Boundary.After);
            var put = client.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("PutAsync")!.Invoke(toy, null)!);
            await WithinAsync(3.Seconds(), "the put", "client 0", put, "see the handout");
        }
    }
}
