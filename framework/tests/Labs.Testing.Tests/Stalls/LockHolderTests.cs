using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Stalls;

/// <summary>Checks that a chain distinguishes a caller that is stuck with a lock from a queue that moves.</summary>
public sealed class LockHolderTests
{
    private const string Queue = "other callers hold the lock, one after the other";

    // Each holder keeps the lock for its number of short delays. The scenario's call queues behind all holders.
    private const string Source = """
        public sealed class Toy : IToy
        {
            private readonly AsyncLock _lock = new();
            private readonly INode _node;

            public Toy(INode node, int[] delaysOfHolders)
            {
                _node = node;
                foreach (int delays in delaysOfHolders)
                    node.Start(() => HoldAsync(delays));
            }

            public string Ask(string question) => question;

            public async Task PutAsync()
            {
                using (await _lock.EnterAsync())
                    await _node.Delay(1.Milliseconds());
                await new TaskCompletionSource().Task;
            }

            private async Task HoldAsync(int delays)
            {
                using (await _lock.EnterAsync())
                {
                    for (int i = 0; i < delays; i++)
                        await _node.Delay(17.Milliseconds());
                }
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [TestCase(1000)]
    [TestCase(1000, 1, 1)]
    [TestCase(10, 10, 1000)]
    public void A_holder_that_only_polls_is_shown_in_its_loop(params int[] delaysOfHolders) => Assert.That(
        Chain(delaysOfHolders),
        Does.Contain("while it holds the lock, sends nothing, and waits for a delay of 0.017 s again and again").And.Not.Contain(Queue));

    [Test]
    public void A_holder_that_polls_for_most_of_the_time_is_not_a_queue() =>
        Assert.That(Chain([100]), Does.Contain("for a lock").And.Not.Contain(Queue));

    [TestCase(200, 1)]
    [TestCase(100, 1)]
    [TestCase(20, 10)]
    public void Many_holders_are_a_queue(int holders, int delays) => Assert.That(
        Chain([.. Enumerable.Repeat(delays, holders)]), Does.Contain(Queue).And.Not.Contain("while it holds the lock"));

    private static string Chain(int[] delaysOfHolders)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true });
        var trial = new Trial(world, Toy, 1);
        var run = world.Run(() => new LockCluster(trial).RunAsync(delaysOfHolders));
        return string.Join('\n', Stall.Explain(run)!.Lines());
    }

    private sealed class LockCluster(Trial trial) : Cluster(trial)
    {
        public async Task RunAsync(int[] delaysOfHolders)
        {
            var server = World.AddGroup("toy", 1, (node, _) => Subject.Create<IToy>(node, delaysOfHolders))[0];
            await PassAsync(5.Milliseconds());
            var put = server.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("PutAsync")!.Invoke(toy, null)!);
            await WithinAsync(2.Seconds(), "the put", "server 0", put, "see the handout");
        }
    }
}
