using System.Diagnostics;

namespace Labs.Runtime;

/// <summary>The real clock, with timers that run on the node's thread.</summary>
/// <remarks>The timers follow the monotonic clock, so they don't change if the system's clock is set.</remarks>
internal sealed class NodeClock(RealNode node) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <summary>The timers of each <see cref="PeriodicTimer"/> whose period is infinite.</summary>
    /// <remarks>No queue refers to them. Without this set, a finalizer could end a wait for their next tick, on another thread.</remarks>
    public HashSet<ITimer> IdleTimers { get; } = [];

    public override long GetTimestamp() => Stopwatch.GetElapsedTime(0).Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new NodeTimer(node, this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }
}
