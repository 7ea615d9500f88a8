using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

public sealed class IdleNodeTests
{
    private const string Source = """
        using Labs.Framework;
        public sealed record GetTask : IRequest<Work>;
        public sealed record Work;
        public sealed class Toy : Labs.Toy.IToy
        {
            public Toy(INode node) => node.Handle((GetTask _) => new Work());
            public Toy(INode node, string boss) => node.Start(async () =>
            {
                await node.Delay((100 - 100 * node.Id).Milliseconds());
                await node.Connect(boss).CallAsync(new GetTask());
                if (node.Id == 1) await node.Delay(9.Seconds());
            });
            public string Ask(string question) => question;
        }
        """;

    private readonly Subject _toy = Submissions.Load(Submissions.Compile(Source));

    [Test]
    public void The_chain_follows_the_idle_worker_and_not_the_one_that_sent_last() => Assert.That(
        Stall.Explain(Run(hasWorkers: true))!.Lines().Last(), Does.Contain("a delay of 9 s").And.EndWith("(Subject.cs:11)."));

    [Test]
    public void A_single_server_that_sends_nothing_has_no_chain() => Assert.That(Stall.Explain(Run(hasWorkers: false)), Is.Null);

    [Test]
    public void The_remark_about_dropped_events_follows_the_name_of_a_silent_worker()
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = 200 });

        var run = world.Run(() => new JobCluster(new Trial(world, _toy, 1)).RunWithSilentWorkerAsync());

        Assert.That(Stall.Explain(run)!.Clues[0].Text, Does.EndWith("no request is ever sent by worker 1 in the events that were kept"));
    }

    private RunResult Run(bool hasWorkers)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        return world.Run(() => new JobCluster(new Trial(world, _toy, 1)).RunAsync(hasWorkers));
    }

    private sealed record Poll : IRequest<Polled>;

    private sealed record Polled;

    private sealed class Handle(SimulatedNode node) : NodeHandle(node, node.Address);

    private sealed class JobCluster(Trial trial) : Cluster(trial)
    {
        public Task RunAsync(bool hasWorkers)
        {
            var idle = World.AddGroup("boss", 1, (node, _) => Subject.Create<IToy>(node))[0];
            if (hasWorkers)
                idle = World.AddGroup("worker", 2, (node, _) => Subject.Create<IToy>(node, "boss/0"))[1];
            return AwaitWorkAsync(idle);
        }

        public Task RunWithSilentWorkerAsync()
        {
            World.AddGroup("boss", 1, (node, _) =>
            {
                node.Handle((Poll _) => new Polled());
                return node;
            });
            var workers = World.AddClients("worker", 2, (node, _) =>
            {
                if (node.Id == 0)
                    node.Every(10.Milliseconds(), () => node.Start(() => node.Connect("boss/0").CallAsync(new Poll())));
                return node;
            });
            return AwaitWorkAsync(workers[1]);
        }

        private Task AwaitWorkAsync(SimulatedNode idle) =>
            UntilAsync(2.Seconds(), "work", "all", () => AllHave([new Handle(idle)], _ => false), "see the handout");
    }
}
