using Labs.Framework;

namespace Labs.Simulation.Tests;

/// <summary>Checks each of .NET's ways to wait on a node's clock under each fault of a node.</summary>
public sealed class TimerTests
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;
    private static readonly TimeSpan Time = 110.Milliseconds();
    private static readonly string[] Ways = [nameof(ITimer), nameof(Task.Delay), nameof(CancellationTokenSource), nameof(PeriodicTimer)];

    [TestCaseSource(nameof(Ways))]
    public void A_crash_ends_the_wait(string way) =>
        Assert.That(EndsOf(way, during: node => node.Crash()), Is.Empty);

    [TestCaseSource(nameof(Ways))]
    public void A_pause_puts_off_the_end(string way) =>
        Assert.That(EndsOf(way, during: node => node.Pause(), after: node => node.Resume()), Is.EqualTo(new[] { 500 }));

    [TestCaseSource(nameof(Ways))]
    public void A_fast_clock_shortens_the_wait(string way) =>
        Assert.That(EndsOf(way, before: node => node.SetClockDrift(100_000)), Is.EqualTo(new[] { 110 }));

    [TestCaseSource(nameof(Ways))]
    public void No_time_counts_while_the_clock_is_stopped(string way) =>
        Assert.That(EndsOf(way, before: node => node.Clock.Stop(), after: node => node.Clock.Resume()), Is.EqualTo(new[] { 610 }));

    [TestCaseSource(nameof(Ways))]
    public void A_search_ends_the_wait_by_moving_a_stopped_clock(string way)
    {
        var ends =
            EndsOf(way, before: node => node.Clock.Stop(), after: node => node.Clock.StoppedClock!.AdvanceToNextTimer(long.MaxValue));

        Assert.That(ends, Is.EqualTo(new[] { 500 }));
    }

    [Test]
    public void A_disposed_timer_cannot_be_set_again()
    {
        var world = Worlds.Make();
        world.Add(1, node =>
        {
            var timer = node.Clock.CreateTimer(_ => node.Log("fired"), null, Time, Never);
            timer.Dispose();
            node.Log($"{timer.Change(Time, Never)}");
        });

        Assert.That(world.RunFor(1.Seconds()).Lines("log"), Is.EqualTo(new[] { "0 n/0 False" }));
    }

    // The wait begins at 10 ms. The three actions run at 5, 50 and 500 ms.
    private static List<double> EndsOf(
        string way, Action<SimulatedNode>? before = null, Action<SimulatedNode>? during = null, Action<SimulatedNode>? after = null)
    {
        var world = Worlds.Make();
        var ends = new List<double>();
        var server = world.Add(1, node => node.Start(async () =>
        {
            await node.Delay(10.Milliseconds());
            await WaitAsync(way, node.Clock);
            ends.Add(world.Now.TotalMilliseconds);
        }))[0];
        var result = world.Run(async () =>
        {
            await world.Tester.Delay(5.Milliseconds());
            before?.Invoke(server);
            await world.Tester.Delay(45.Milliseconds());
            during?.Invoke(server);
            await world.Tester.Delay(450.Milliseconds());
            after?.Invoke(server);
            await world.Tester.Delay(1.Seconds());
        });
        Assert.That(result.Failure, Is.Null);
        return ends;
    }

    private static async Task WaitAsync(string way, TimeProvider clock)
    {
        var ended = new TaskCompletionSource();
        if (way == nameof(ITimer))
        {
            using var timer = clock.CreateTimer(_ => ended.SetResult(), null, Time, Never);
            await ended.Task;
        }
        else if (way == nameof(CancellationTokenSource))
        {
            using var source = new CancellationTokenSource(Time, clock);
            source.Token.Register(ended.SetResult);
            await ended.Task;
        }
        else if (way == nameof(PeriodicTimer))
        {
            using var timer = new PeriodicTimer(Time, clock);
            await timer.WaitForNextTickAsync();
        }
        else
        {
            await Task.Delay(Time, clock);
        }
    }
}
