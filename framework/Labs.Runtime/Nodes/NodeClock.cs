using System.Diagnostics;

namespace Labs.Runtime;

/// <summary>The clock that a node's code sees in a real process: real time, with timers whose callbacks run on the event loop.</summary>
/// <remarks>The timers follow the monotonic clock, so setting the system's time doesn't affect them.</remarks>
internal sealed class NodeClock(RealNode node) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>Keeps the timer of each <see cref="PeriodicTimer"/> with an infinite period from being garbage collected.</summary>
    /// <remarks>Such a timer never fires, so the event loop holds no reference to it. If it were collected, the finalizer of the
    /// <see cref="PeriodicTimer"/> could end a pending wait for the next tick, and would do so on another thread.</remarks>
    public HashSet<ITimer> IdleTimers { get; } = [];

    // Stopwatch's unit depends on the system, so convert its timestamp to TimeSpan ticks, as TimestampFrequency promises.
    public override long GetTimestamp() => Stopwatch.GetElapsedTime(startingTimestamp: 0).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new NodeTimer(node, this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }
}
