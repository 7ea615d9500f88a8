using Labs.Framework;
using Labs.Simulation.Tests.Crashes;

namespace Labs.Simulation.Tests;

/// <summary>Tests a paused node, which is like a suspended machine: time passes, but the node does nothing.</summary>
public sealed class PauseTests
{
    [Test]
    public void A_paused_node_does_nothing_until_it_resumes_and_then_catches_up()
    {
        var (world, seen) = (Worlds.Make(), new List<string>());
        var nodes = world.Add(2, node =>
        {
            node.Handle((Echo e) =>
            {
                Note(node, $"received {e.Number}");
                return new Echoed(e.Number);
            });
            for (var i = 1; i <= 3; i++)
            {
                var number = i;
                node.Start(async () =>
                {
                    await node.Delay((number * 10).Milliseconds());
                    Note(node, $"waited {number}");
                    if (node.Id == 1)
                        await node.Others[0].CallAsync(new Echo(number));
                });
            }
        });
        world.Run(async () =>
        {
            await world.Tester.Delay(15.Milliseconds());
            nodes[0].Pause();
            await world.Tester.Delay(35.Milliseconds());
            nodes[0].Resume();
            await world.Tester.Delay(35.Milliseconds());
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                seen.Where(s => s.StartsWith('1')), Is.EqualTo(new[] { "1 waited 1 at 10", "1 waited 2 at 20", "1 waited 3 at 30" }));
            Assert.That(seen.Where(s => s.StartsWith('0')).Take(2), Is.EqualTo(new[] { "0 waited 1 at 10", "0 received 1 at 10.5" }));
            Assert.That(
                seen.Where(s => s.StartsWith('0')).Skip(2).Order(StringComparer.Ordinal),
                Is.EqualTo(new[] { "0 received 2 at 50", "0 received 3 at 50", "0 waited 2 at 50", "0 waited 3 at 50" }));
        }

        void Note(INode node, string what) => seen.Add($"{node.Id} {what} at {world.Now.TotalMilliseconds}");
    }

    [Test]
    public void Timers_due_during_a_pause_run_in_order_when_it_ends()
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var (world, seen) = (Worlds.Make(seed), new List<int>());
            var node = world.Add(1, node =>
            {
                for (var i = 1; i <= 5; i++)
                {
                    var number = i;
                    node.Clock.CreateTimer(_ => seen.Add(number), null, (number * 10).Milliseconds(), Timeout.InfiniteTimeSpan);
                }
            })[0];
            world.Run(async () =>
            {
                node.Pause();
                await world.Tester.Delay(100.Milliseconds());
                node.Resume();
                await world.Tester.Delay(100.Milliseconds());
            });
            Assert.That(seen, Is.EqualTo(new[] { 1, 2, 3, 4, 5 }));
        }
    }

    [Test]
    public void A_periodic_timer_keeps_its_rhythm_after_a_pause()
    {
        var (world, seen) = (Worlds.Make(), new List<double>());
        var node = world.Add(1, node => node.Start(async () =>
        {
            using var timer = new PeriodicTimer(10.Milliseconds(), node.Clock);
            while (await timer.WaitForNextTickAsync())
                seen.Add(world.Now.TotalMilliseconds);
        }))[0];
        world.Run(async () =>
        {
            await world.Tester.Delay(15.Milliseconds());
            node.Pause();
            await world.Tester.Delay(30.Milliseconds());
            node.Resume();
            await world.Tester.Delay(30.Milliseconds());
        });
        Assert.That(seen, Is.EqualTo(new double[] { 10, 45, 50, 60, 70 }));
    }

    [Test]
    public void A_call_to_a_paused_node_times_out_but_is_still_handled_later()
    {
        var (world, handled, answers) = (Worlds.Make(), 0, new List<string>());
        var nodes = world.Add(2, node =>
        {
            node.Handle((Echo e) => new Echoed(++handled));
            if (node.Id == 1)
                node.Start(async () => answers.Add($"{await node.Others[0].CallAsync(new Echo(1), 20.Milliseconds())} at {world.Now.TotalMilliseconds}"));
        });
        world.Run(async () =>
        {
            nodes[0].Pause();
            await world.Tester.Delay(50.Milliseconds());
            Assert.That(handled, Is.Zero);
            nodes[0].Resume();
            await world.Tester.Delay(50.Milliseconds());
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(answers, Is.EqualTo(new[] { " at 20" }));
            Assert.That(handled, Is.EqualTo(1));
            Assert.That(world.Network.Recorder.LateReplies, Is.EqualTo(1));
        }
    }

    [Test]
    public void A_paused_caller_gets_a_reply_that_arrived_before_its_timeout()
    {
        var (world, answers) = (Worlds.Make(), new List<string>());
        var nodes = world.Add(2, node =>
        {
            node.Handle((Echo e) => new Echoed(e.Number));
            if (node.Id == 1)
                node.Start(async () => answers.Add($"{await node.Others[0].CallAsync(new Echo(1), 20.Milliseconds())} at {world.Now.TotalMilliseconds}"));
        });
        world.Run(async () =>
        {
            await world.Tester.Delay(100.Microseconds());
            nodes[1].Pause();
            await world.Tester.Delay(50.Milliseconds());
            nodes[1].Resume();
            await world.Tester.Delay(50.Milliseconds());
        });
        // The reply arrived first, at 1 ms.
        Assert.That(answers, Is.EqualTo(new[] { "Echoed { Number = 1 } at 50.1" }));
    }

    [Test]
    public void A_paused_caller_gets_only_one_of_two_replies()
    {
        var (world, answers) = (Worlds.Make(), 0);
        world.Network.Profile = Worlds.Steady with { DuplicateReplyPerMille = 1000 };
        var nodes = world.Add(2, node =>
        {
            node.Handle((Echo e) => new Echoed(e.Number));
            if (node.Id == 1)
                node.Start(async () => answers += (await node.Others[0].CallAsync(new Echo(1)))!.Number);
        });
        var result = world.Run(async () =>
        {
            await world.Tester.Delay(100.Microseconds());
            nodes[1].Pause();
            await world.Tester.Delay(500.Milliseconds());
            nodes[1].Resume();
            await world.Tester.Delay(1.Milliseconds());
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(answers, Is.EqualTo(1));
            Assert.That(result.Lines("answer"), Has.Count.EqualTo(1));
            Assert.That(world.Network.Recorder.LateReplies, Is.EqualTo(1));
        }
    }

    [Test]
    public void A_call_from_the_tester_waits_until_a_paused_node_resumes()
    {
        var (world, node) = ExceptionTests.WithServant();
        world.Run(async () =>
        {
            node.Pause();
            var call = node.InvokeAsync((Servant s) => s.Node.Id);
            await world.Tester.Delay(50.Milliseconds());
            Assert.That(call.IsCompleted, Is.False);
            node.Resume();
            await call;
            Assert.That(world.Now, Is.EqualTo(50.Milliseconds()));
        });
    }

    [Test]
    public void The_clock_of_a_paused_node_keeps_running()
    {
        var (world, node) = ExceptionTests.WithServant();
        var passed = TimeSpan.Zero;
        world.Run(async () =>
        {
            var stamp = await node.InvokeAsync((Servant s) => s.Node.Clock.GetTimestamp());
            node.Pause();
            await world.Tester.Delay(50.Milliseconds());
            node.Resume();
            passed = TimeSpan.FromTicks(await node.InvokeAsync((Servant s) => s.Node.Clock.GetTimestamp()) - stamp);
        });
        Assert.That(passed, Is.EqualTo(50.Milliseconds()));
    }

    [Test]
    public void A_node_that_crashes_while_paused_restarts_unpaused()
    {
        var (world, ticks) = (Worlds.Make(), new List<string>());
        SimulatedNode? self = null;
        self = world.Add(1, node =>
        {
            var number = self!.Incarnation;
            node.Every(10.Milliseconds(), () => ticks.Add($"{number} at {world.Now.TotalMilliseconds}"));
        })[0];
        world.Run(async () =>
        {
            await world.Tester.Delay(5.Milliseconds());
            self.Pause();
            await world.Tester.Delay(20.Milliseconds());
            self.Crash();
            Assert.That(self.IsPaused, Is.False);
            self.Start();
            await world.Tester.Delay(15.Milliseconds());
        });
        Assert.That(ticks, Is.EqualTo(new[] { "2 at 35" }));
    }

    [Test]
    public void Repeated_pauses_and_resumes_are_allowed_and_change_the_trace()
    {
        var hashes = new List<ulong>();
        for (var pauses = 0; pauses < 3; pauses++)
        {
            var (world, node) = ExceptionTests.WithServant();
            var result = world.Run(async () =>
            {
                await world.Tester.Delay(1.Milliseconds());
                for (var i = 0; i < pauses; i++)
                    node.Pause();
                node.Resume();
                node.Resume();
                await node.InvokeAsync((Servant s) => s.Node.Persister.Save(new Saved(1)));
            });
            Assert.That(result.Failure, Is.Null);
            hashes.Add(result.TraceHash);
        }

        Assert.That(hashes.Distinct().Count(), Is.EqualTo(3));
    }
}
