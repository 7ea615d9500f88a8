using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Checks that a run that would never end fails at a limit, with a message that says what it was doing.</summary>
public sealed class LimitTests
{
    private const string EndlessLoop =
        "is stuck in a loop that never ends, so virtual time doesn't advance; fix its condition, or await node.Delay in it if it should continue";

    [Test]
    public void A_deadlock_names_what_the_scenario_is_waiting_for()
    {
        var world = Worlds.Make();
        world.WaitingFor = "a leader";
        var result = world.Run(() => new TaskCompletionSource().Task);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.Liveness));
            Assert.That(result.Failure?.Reason, Is.EqualTo("deadlock: no event is left, but the scenario is still waiting for a leader"));
        }
    }

    [Test]
    public void The_text_of_a_failure_has_a_limited_length()
    {
        string text = new string('x', 1_000_000) + "; read the handout";

        var result = Worlds.Make().Run(() => throw new FailureException(FailureKind.Safety, text));

        string reason = result.Failure?.Reason ?? "";
        Assert.That(reason, Does.EndWith("x; read the handout"));
        Assert.That(reason, Has.Length.LessThan(50_000));
    }

    [Test]
    public void A_deadlock_is_reported_even_if_the_wait_has_no_description()
    {
        var result = Worlds.Make().Run(() => new TaskCompletionSource().Task);
        Assert.That(result.Failure?.Reason, Is.EqualTo("deadlock: no event is left, but the scenario is still waiting"));
    }

    [Test]
    public void A_run_that_reaches_its_time_limit_fails()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, TimeLimit = 5.Seconds() });
        world.Add(1, node => node.Every(1.Seconds(), () => { }));
        var result = world.Run(async () =>
        {
            world.WaitingFor = "five commits";
            await new TaskCompletionSource().Task;
        });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
            result.Failure,
            Is.EqualTo(new Failure(
                FailureKind.Liveness, "the scenario was still waiting for five commits after 5 s, the limit of a run", 5.Seconds())));
            Assert.That(result.VirtualTime, Is.EqualTo(5.Seconds()));
        }
    }

    [Test]
    public void A_wait_without_a_description_is_located_by_the_last_successful_one()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, TimeLimit = 5.Seconds() });
        var result = world.Run(async () =>
        {
            world.NoteMargin("a leader", 1.Seconds(), 2.Seconds());
            await world.Tester.Delay(10.Seconds());
        });
        Assert.That(
            result.Failure?.Reason,
            Is.EqualTo("the scenario was still waiting after 5 s, the limit of a run; its last successful wait was for a leader"));
    }

    [Test]
    public void A_run_that_lasts_exactly_its_time_limit_passes()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, TimeLimit = 5.Seconds() });
        Assert.That(world.RunFor(5.Seconds()).Failure, Is.Null);
    }

    [Test]
    public void Too_many_events_at_one_instant_are_a_busy_loop()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, EventLimitPerInstant = 1000 });
        world.Add(1, node => node.Start(async () =>
        {
            await node.Delay(3.Milliseconds());
            while (true)
                await Task.Yield();
        }));
        var result = world.RunFor(1.Seconds());
        Assert.That(result.Failure, Is.EqualTo(new Failure(
            FailureKind.BusyLoop,
            "n/0 ran 1,001 events without any virtual time passing; wait with node.Delay instead of Task.Yield",
            3.Milliseconds())));
    }

    [Test]
    public void A_standstill_names_both_of_its_usual_causes()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, LoopLimitDivisor = 100 });
        world.Add(1, node => node.Start(async () =>
        {
            while (true)
                await node.Delay(TimeSpan.Zero);
        }));

        var result = world.RunFor(1.Seconds());

        Assert.That(result.Failure?.Reason, Does.Contain("messages that multiply").And.Contain("a delay or timer of zero or less"));
    }

    [Test]
    public void The_shortest_delay_advances_virtual_time()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, EventLimitPerInstant = 1000 });
        var count = 0;
        world.Add(1, node => node.Start(async () =>
        {
            for (; count < 10_000; count++)
                await node.Delay(TimeSpan.Zero);
        }));
        var result = world.RunFor(1.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(count, Is.EqualTo(10_000));
        }
    }

    [Test]
    public void The_total_number_of_events_is_limited()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, EventLimit = 500 });
        world.Add(1, node => node.Every(1.Milliseconds(), () => { }));
        var result = world.RunFor(10.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
            Assert.That(result.Failure?.Reason, Is.EqualTo("the run reached its limit of 500 events; look for messages or timers that repeat too often"));
            Assert.That(result.Events, Is.EqualTo(500));
        }
    }

    private static IEnumerable<TestCaseData> Loops =>
    [
        new TestCaseData(() => Loop()).SetArgDisplayNames("a plain loop"),
        new TestCaseData(() =>
        {
            try
            {
                throw new FormatException();
            }
            catch (FormatException)
            {
                Loop();
            }
        }).SetArgDisplayNames("in a catch block"),
        new TestCaseData(() =>
        {
            try
            {
                Loop();
            }
            finally
            {
                Loop();
            }
        }).SetArgDisplayNames("in try and finally blocks"),
    ];

    [TestCaseSource(nameof(Loops))]
    public void An_endless_loop_is_found_by_counting_its_steps(Action loop)
    {
        var parked = StepBudget.ParkedThreads;
        var results = new List<RunResult>();
        for (var run = 0; run < 2; run++)
        {
            var world = Worlds.Make(new WorldOptions { Seed = 1, StepLimitPerInstant = 10_000 });
            world.Add(2, node => node.Start(async () =>
            {
                await node.Delay(node.Id == 0 ? 3.Milliseconds() : 5.Milliseconds());
                loop();
            }));
            results.Add(world.RunFor(1.Seconds()));
        }

        using (Assert.EnterMultipleScope())
        {
            Assert.That(results[0].Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
            Assert.That(results[0].Failure?.Reason, Is.EqualTo($"n/0 {EndlessLoop}"));
            Assert.That(results[0].Failure?.At, Is.EqualTo(3.Milliseconds()));
            Assert.That(results[0].Failure?.Details, Does.Match(@"at LimitTests\.Loop in .+LimitTests\.cs:line \d+"));
            Assert.That(results[1], Is.EqualTo(results[0] with { Trace = results[1].Trace, Margins = results[1].Margins }));
            Assert.That(StepBudget.ParkedThreads, Is.EqualTo(parked + 2));
        }
    }

    [Test]
    public void An_endless_loop_in_a_constructor_is_found()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, StepLimitPerInstant = 10_000 });
        world.Add(1, _ => Loop());
        Assert.That(world.RunFor(1.Seconds()).Failure?.Reason, Is.EqualTo($"n/0 {EndlessLoop}"));
    }

    [Test]
    public void The_step_count_restarts_at_each_instant()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, StepLimitPerInstant = 1000 });
        world.Add(1, node => node.Every(1.Milliseconds(), () => TakeSteps(900)));
        Assert.That(world.RunFor(1.Seconds()).Failure, Is.Null);
    }

    [Test]
    public void The_steps_of_all_events_at_one_instant_add_up()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, StepLimitPerInstant = 1000 });
        world.Add(2, node => node.Every(1.Milliseconds(), () => TakeSteps(600)));
        Assert.That(world.RunFor(1.Seconds()).Failure?.Reason, Does.EndWith(EndlessLoop));
    }

    [Test]
    public void The_total_number_of_steps_is_limited()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, StepLimit = 100_000 });
        world.Add(1, node => node.Every(1.Milliseconds(), () => TakeSteps(1000)));
        var result = world.RunFor(1.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
            Assert.That(result.Failure?.Reason, Is.EqualTo("the submission's code took 101,000 steps, but a run can have at most 100,000; look for a loop that does too much work"));
        }
    }

    [Test]
    public void Infinite_recursion_is_found_before_the_stack_overflows()
    {
        var world = Worlds.Make();
        world.Add(1, node => node.Start(async () =>
        {
            await node.Delay(3.Milliseconds());
            try
            {
                Recurse();
            }
            catch (InsufficientExecutionStackException)
            {
                node.Log("caught");
            }
        }));
        var result = world.RunFor(1.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure?.Kind, Is.EqualTo(FailureKind.BusyLoop));
            Assert.That(result.Failure?.Reason, Is.EqualTo("n/0 filled its stack: a method calls itself without end; end the recursion"));
            Assert.That(result.Lines("log"), Is.Empty);
        }
    }

    [Test]
    public void A_full_trace_drops_its_earliest_events()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = 100 });
        world.Add(1, node => node.Start(async () =>
        {
            for (var i = 1; i <= 1000; i++)
            {
                node.Log($"line {i}");
                await node.Delay(1.Milliseconds());
            }
        }));
        var result = world.RunFor(2.Seconds());
        var kept = result.Lines("log").Count;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(kept, Is.InRange(50, 100));
            // In addition to the log lines, the starts of the tester and the node were dropped.
            Assert.That(result.Trace[0].Text, Is.EqualTo($"{1002 - kept} earlier events were dropped"));
            Assert.That(result.Trace[^1].Text, Is.EqualTo("line 1000"));
        }
    }

    [Test]
    public void A_tiny_trace_can_drop_repeated_messages([Range(8, 21)] int limit)
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = limit });
        world.Add(1, node =>
        {
            node.Handle((Echo echo) => new Echoed(echo.Number));
            node.Every(10.Milliseconds(), () => node.Start(() => node.Connect("n/0").CallAsync(new Echo(1))));
        });

        var result = world.RunFor(1.Seconds());

        Assert.That(result.Failure, Is.Null);
        Assert.That(result.Trace, Has.Count.LessThan(2 * limit));
    }

    [Test]
    public void A_trace_without_its_earliest_events_still_has_the_state_of_each_node()
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = 100 });
        world.ShowState(_ => [new StateValue("role", "leader")]);
        world.Add(1, node => node.Every(1.Milliseconds(), () => node.Log($"again")));
        var trace = world.RunFor(1.Seconds()).Trace;
        using (Assert.EnterMultipleScope())
        {
            Assert.That(trace[1].State, Is.EqualTo(new[] { new StateValue("role", "leader") }));
            Assert.That(trace.Select(happened => happened.Id), Is.EqualTo(Enumerable.Range(trace[0].Id, trace.Count)));
        }
    }

    [Test]
    public void At_the_limit_of_log_lines_the_log_stops_and_the_run_goes_on([Values] bool keepTrace)
    {
        var world = Worlds.Make(new WorldOptions { Seed = 1, KeepTrace = keepTrace, LogLineLimit = 100 });
        world.Add(1, node => node.Every(1.Milliseconds(), () => node.Log($"again")));
        var result = world.RunFor(1.Seconds());
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(result.VirtualTime, Is.EqualTo(1.Seconds()));
            Assert.That(result.Trace.Count(line => line.Event == EventKind.Log), Is.EqualTo(keepTrace ? 100 : 0));
        }
    }

    private static void Loop()
    {
        while (true)
            StepBudget.Tick();
    }

    private static void TakeSteps(int count)
    {
        for (var i = 0; i < count; i++)
            StepBudget.Tick();
    }

    // The thread keeps its stack, and each later collection walks all of its frames. So they are few and large.
    private static int Recurse()
    {
        StepBudget.Enter();
        Span<byte> frame = stackalloc byte[4096];
        return Recurse() + frame[0];
    }
}
