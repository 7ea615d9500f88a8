namespace Labs.Runtime.Tests;

/// <summary>Checks .NET's ways to wait on the clock of a real node.</summary>
public sealed class TimerTests
{
    private static readonly TimeSpan Time = TimeSpan.FromMilliseconds(2);

    [Test]
    public async Task Each_wait_on_the_clock_ends_on_the_nodes_thread()
    {
        await using var run = new TestRun("server/0");
        var server = run.Start("server/0");

        var threads = await server.InvokeAsync(async () =>
        {
            HashSet<int> seen = [Environment.CurrentManagedThreadId];
            using var source = new CancellationTokenSource(Time, server.Clock);
            source.Token.Register(() => seen.Add(Environment.CurrentManagedThreadId));
            await Task.WhenAny(server.Delay(TimeSpan.MaxValue, source.Token));
            await Task.Delay(Time, server.Clock);
            seen.Add(Environment.CurrentManagedThreadId);
            using var timer = new PeriodicTimer(Time, server.Clock);
            await timer.WaitForNextTickAsync();
            await timer.WaitForNextTickAsync();
            seen.Add(Environment.CurrentManagedThreadId);
            return seen;
        });

        Assert.That(threads, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_disposed_timer_cannot_be_set_again()
    {
        await using var run = new TestRun("server/0");
        var server = run.Start("server/0");

        bool isSet = await server.InvokeAsync(async () =>
        {
            var timer = server.Clock.CreateTimer(_ => { }, null, Time, Time);
            await timer.DisposeAsync();
            return timer.Change(Time, Time);
        });

        Assert.That(isSet, Is.False);
    }
}
