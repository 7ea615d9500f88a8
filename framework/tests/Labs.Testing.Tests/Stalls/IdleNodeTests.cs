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
        Stall.In(Run(hasWorkers: true))!.Lines().Last(), Does.Contain("a delay of 9 s").And.EndWith("(Subject.cs:11)."));

    [Test]
    public void A_single_server_that_sends_nothing_has_no_chain() => Assert.That(Stall.In(Run(hasWorkers: false)), Is.Null);

    private RunResult Run(bool hasWorkers)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        return world.Run(() => new JobCluster(new Trial(world, _toy, 1)).RunAsync(hasWorkers));
    }

    private sealed class Handle(SimulatedNode node) : NodeHandle(node, node.Address);

    private sealed class JobCluster(Trial trial) : Cluster(trial)
    {
        public Task RunAsync(bool hasWorkers)
        {
            var idle = World.AddGroup("boss", 1, (node, _) => Subject.Create<IToy>(node))[0];
            if (hasWorkers)
                idle = World.AddGroup("worker", 2, (node, _) => Subject.Create<IToy>(node, "boss/0"))[1];
            return UntilAsync(2.Seconds(), "work", "all", () => AllHave([new Handle(idle)], _ => false), "see the handout");
        }
    }
}
