using Labs.Framework;
using Labs.Simulation.Tests.Draws;

namespace Labs.Simulation.Tests;

/// <summary>Checks that no run depends on the garbage collector, although the finalizers of the base library's timers post and dispose from
/// another thread.</summary>
[NonParallelizable]
public sealed class FinalizerTests
{
    [Test]
    public void Finalizing_a_crashed_nodes_timer_does_not_change_the_run() => AssertNotChangedByCollections(world =>
    {
        var nodes = world.Add(2, Tick);
        return async () =>
        {
            await world.Tester.Delay(25.Milliseconds());
            nodes[0].Crash();
            await world.Tester.Delay(100.Milliseconds());
            nodes[0].Start();
            await world.Tester.Delay(100.Milliseconds());
        };
    });

    [Test]
    public void Finalizing_a_live_nodes_dropped_timer_does_not_change_the_run() => AssertNotChangedByCollections(world =>
    {
        world.Add(1, node =>
        {
            Drop(node);
            node.Every(10.Milliseconds(), () => { });
        });
        return () => world.Tester.Delay(200.Milliseconds());
    });

    [Test]
    public void No_finalizer_ends_the_wait_for_a_timer_with_an_infinite_period() => AssertNotChangedByCollections(world =>
    {
        world.Add(1, node =>
        {
            node.Start(async () => await new PeriodicTimer(Timeout.InfiniteTimeSpan, node.Clock).WaitForNextTickAsync());
            node.Every(10.Milliseconds(), () => { });
        });
        return () => world.Tester.Delay(500.Milliseconds());
    });

    [Test]
    public void Finalizing_dropped_tasks_and_token_sources_does_not_change_the_run() => AssertNotChangedByCollections(world =>
    {
        world.Add(1, node => node.Every(10.Milliseconds(), () =>
        {
            _ = new CancellationTokenSource(15.Milliseconds(), node.Clock);
            _ = new TaskCompletionSource().Task.WaitAsync(15.Milliseconds(), node.Clock);
            _ = Fail();
            node.Clock.CreateTimer(_ => { }, null, 15.Milliseconds(), 15.Milliseconds());
        }));
        return () => world.Tester.Delay(200.Milliseconds());

        static async Task Fail()
        {
            await Task.Yield();
            throw new FormatException();
        }
    });

    [Test]
    public void Finalizing_the_timers_of_ended_worlds_does_not_change_another_run()
    {
        // The finalizers of one world's timers run while another world runs.
        var before = BusyWorld.Run(3);
        for (var i = 0; i < 10; i++)
        {
            var world = Worlds.Make();
            world.Add(3, Tick);
            world.RunFor(25.Milliseconds());
        }

        var during = BusyWorld.Run(3, invariant: Collector(every: 1000));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(during.Failure, Is.Null);
            Assert.That(during.TraceHash, Is.EqualTo(before.TraceHash));
        }
    }

    private static void AssertNotChangedByCollections(Func<World, Func<Task>> prepare)
    {
        var (plain, collected) = (Run(isCollected: false), Run(isCollected: true));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(plain.Failure, Is.Null);
            Assert.That(collected.Failure, Is.Null);
            Assert.That(collected.Events, Is.EqualTo(plain.Events));
            Assert.That(collected.TraceHash, Is.EqualTo(plain.TraceHash));
        }

        RunResult Run(bool isCollected)
        {
            var world = Worlds.Make(seed: 1, keepTrace: false);
            var scenario = prepare(world);
            if (isCollected)
                world.AddInvariant(Collector(every: 20));
            return world.Run(scenario);
        }
    }

    /// <summary>Creates an invariant that runs the garbage collector between events, where waiting for finalizers is allowed.</summary>
    private static Action<SimulatedNode> Collector(int every)
    {
        var count = 0;
        return _ =>
        {
            if (++count % every != 0)
                return;
            GC.Collect();
            GC.WaitForPendingFinalizers();
        };
    }

    private static void Tick(INode node) => node.Start(async () =>
    {
        using var timer = new PeriodicTimer(10.Milliseconds(), node.Clock);
        while (await timer.WaitForNextTickAsync())
            node.Log($"tick");
    });

    private static void Drop(INode node) => _ = new PeriodicTimer(10.Milliseconds(), node.Clock);
}
