using Labs.Framework;

namespace Labs.Simulation.Tests.Crashes;

/// <summary>Checks that a restart creates a new incarnation with the saved state, and nothing else of the old one.</summary>
public sealed class RestartTests
{
    [Test]
    public void A_new_incarnation_finds_only_the_saved_state()
    {
        var world = Worlds.Make();
        var seen = new List<string>();
        var node = world.Add(1, node =>
        {
            var saved = node.Persister.Load<Saved>();
            seen.Add($"{saved?.Number} {Convert.ToHexString(node.Persister.Snapshot.Span)} {node.Persister.Size}");
            node.Persister.Save(new Saved((saved?.Number ?? 0) + 1), new[] { (byte)0xAB });
            node.Persister.Save(new Saved((saved?.Number ?? 0) + 10));
        })[0];
        var sizes = new List<long>();
        world.Run(async () =>
        {
            sizes.AddRange([node.PersistedSize, node.SnapshotSize]);
            for (var i = 0; i < 3; i++)
            {
                await world.Tester.Delay(1.Milliseconds());
                node.Crash();
                sizes.AddRange([node.PersistedSize, node.SnapshotSize]);
                node.Start();
            }

            await world.Tester.Delay(1.Milliseconds());
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(seen, Is.EqualTo(new[] { "  0", "10 AB 8", "20 AB 8", "30 AB 8" }));
            Assert.That(sizes, Is.EqualTo(new[] { 8, 1, 8, 1, 8, 1, 8, 1 }));
            Assert.That(node.Incarnation, Is.EqualTo(4));
        }
    }

    [Test]
    public void State_is_copied_when_it_is_saved_and_when_it_is_loaded()
    {
        var seen = new List<int>();
        Worlds.RunOne(async node =>
        {
            var bytes = new byte[] { 1 };
            var state = new Bytes([1]);
            node.Persister.Save(state, bytes);
            state.Values[0] = bytes[0] = 2;
            var loaded = node.Persister.Load<Bytes>()!;
            seen.AddRange([loaded.Values[0], node.Persister.Snapshot.Span[0]]);
            loaded.Values[0] = 3;
            seen.Add(node.Persister.Load<Bytes>()!.Values[0]);
        });
        Assert.That(seen, Is.EqualTo(new[] { 1, 1, 1 }));
    }

    [Test]
    public void Loading_state_as_another_type_is_refused_and_names_both_types()
    {
        var result = Worlds.RunOne(async node =>
        {
            node.Persister.Save(new Saved(1));
            node.Persister.Load<Bytes>();
        });
        Assert.That(result.Failure?.Reason, Is.EqualTo(
            "The saved state is a Labs.Simulation.Tests.Crashes.Saved, not a Labs.Simulation.Tests.Crashes.Bytes; load the same type that you saved."));
    }

    [Test]
    public void A_crash_ends_all_timers_of_the_incarnation()
    {
        var world = Worlds.Make();
        var ticks = new List<string>();
        SimulatedNode? self = null;
        self = world.Add(1, node =>
        {
            var number = self!.Incarnation;
            node.Every(10.Milliseconds(), () => ticks.Add($"{number} at {world.Now.TotalMilliseconds}"));
            node.Clock.CreateTimer(_ => ticks.Add($"timer of {number}"), null, 15.Milliseconds(), Timeout.InfiniteTimeSpan);
        })[0];
        world.Run(async () =>
        {
            await world.Tester.Delay(12.Milliseconds());
            self.Crash();
            await world.Tester.Delay(20.Milliseconds());
            self.Start();
            await world.Tester.Delay(12.Milliseconds());
        });
        Assert.That(ticks, Is.EqualTo(new[] { "1 at 10", "2 at 42" }));
    }

    [Test]
    public void A_late_reply_to_an_old_incarnation_is_dropped_and_counted()
    {
        var world = Worlds.Make();
        var answers = new List<Echoed?>();
        var nodes = world.Add(2, node =>
        {
            node.Handle((Echo e) => new Echoed(e.Number));
            if (node.Id == 0)
                node.Start(async () => answers.Add(await node.Others[0].CallAsync(new Echo(answers.Count))));
        });
        world.Network.SetLatency(nodes[1], nodes[0], 10.Milliseconds(), 10.Milliseconds());
        var result = world.Run(async () =>
        {
            await world.Tester.Delay(5.Milliseconds());
            nodes[0].Crash();
            nodes[0].Start();
            await world.Tester.Delay(1.Seconds());
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(answers, Is.EqualTo(new[] { new Echoed(0) }), "only the call of the second incarnation is answered");
            Assert.That(world.Network.Recorder.LateReplies, Is.EqualTo(1));
            Assert.That(result.Lines("late"), Is.EqualTo(new[] { "10.5 n/0 Echoed { Number = 0 } from n/1 arrives, but the caller no longer waits (the request was sent at 0.000 s)" }));
            Assert.That(result.Failure, Is.Null);
        }
    }

    [Test]
    public void Requests_in_flight_still_arrive_after_their_sender_or_target_restarts()
    {
        var world = Worlds.Make();
        var received = new List<string>();
        IReadOnlyList<SimulatedNode> nodes = [];
        nodes = world.Add(2, node =>
        {
            var number = nodes[node.Id].Incarnation;
            node.Handle((Echo e) =>
            {
                received.Add($"{e.Number} at incarnation {number} of {node.Id}");
                return new Echoed(e.Number);
            });
            node.Start(() => node.Others[0].CallAsync(new Echo(node.Id)));
        });
        world.Network.SetLatency(nodes[0], nodes[1], 10.Milliseconds(), 10.Milliseconds());
        world.Network.SetLatency(nodes[1], nodes[0], 11.Milliseconds(), 11.Milliseconds());
        world.Run(async () =>
        {
            await world.Tester.Delay(5.Milliseconds());
            nodes[0].Crash();
            nodes[0].Start();
            await world.Tester.Delay(8.Milliseconds());
        });
        Assert.That(received, Is.EqualTo(new[] { "0 at incarnation 1 of 1", "1 at incarnation 2 of 0" }));
    }

    [Test]
    public void A_node_can_be_crashed_twice_but_not_started_twice()
    {
        var node = Worlds.Make().Add(1, _ => { })[0];
        node.Crash();
        node.Crash();
        Assert.That(node.IsUp, Is.False);
        node.Start();
        Assert.That(node.IsUp, Is.True);
        Assert.That(node.Start, Throws.InvalidOperationException.With.Message.EqualTo("n/0 is already running; crash it first."));
    }

    [Test]
    public void Each_incarnation_has_different_random_numbers_fixed_by_the_seed()
    {
        var (first, second) = (new List<long>(), new List<long>());
        foreach (var seen in new[] { first, second })
        {
            var world = Worlds.Make();
            var nodes = world.Add(2, node => seen.Add(node.Random.NextInt64()));
            world.Run(async () =>
            {
                await world.Tester.Delay(1.Milliseconds());
                nodes[0].Crash();
                nodes[0].Start();
                await world.Tester.Delay(1.Milliseconds());
            });
        }

        using (Assert.EnterMultipleScope())
        {
            Assert.That(second, Is.EqualTo(first));
            Assert.That(first.Distinct().Count(), Is.EqualTo(3));
        }
    }
}
