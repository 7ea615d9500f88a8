namespace Labs.Simulation;

/// <summary>Recognizes timestamps and dates in a node's fields, so that a failure report can show them in the run's virtual time.</summary>
/// <remarks>
/// <para>A node's clock has its own offset, so a raw timestamp means nothing to a reader. And a timestamp is just a <c>long</c>, like any
/// counter. This class therefore remembers the timestamps that the clock has returned. A number counts as a time if it equals one of them,
/// or looks like a deadline, as after <c>_deadline = GetTimestamp() + timeout</c>.</para>
/// <para>Be careful about accepting more numbers. Reports ignore a field that holds a time when they compare states, so a counter that is
/// mistaken for a time can hide a bug.</para>
/// </remarks>
internal sealed class ClockReadings(SimulatedNode node)
{
    // A number counts as a deadline if it is at most this far after a timestamp that the code got at the current virtual time.
    private const long DeadlineTicksMax = 10 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<long, TimeSpan> _virtualTimesByTimestamp = [];
    private long _lastTimestamp;
    private TimeSpan? _lastReadAt;

    /// <summary>Remembers a timestamp, in ticks, that the node's clock has just returned.</summary>
    public void Add(long timestamp)
    {
        // A clock may start near zero, and such small timestamps could be confused with counters.
        if (timestamp < TimeSpan.TicksPerSecond)
            return;
        _lastTimestamp = timestamp;
        _lastReadAt = node.World.Now;
        _virtualTimesByTimestamp.TryAdd(timestamp, node.World.Now);
    }

    /// <summary>Formats a value as a virtual time, or returns null if it doesn't look like a time from this node's clock.</summary>
    public string? Describe(object value) => value switch
    {
        long number when VirtualTimeOf(number) is { } time => FormatTime(time),
        DateTimeOffset date => DescribeDate(date.UtcDateTime),
        DateTime date => DescribeDate(date),
        _ => null,
    };

    // Uses the same digits as the first column of the report's timeline, so that a reader can look the time up there.
    private static string FormatTime(TimeSpan time) =>
        FormattableString.Invariant($"time {time.Ticks / TimeSpan.TicksPerMillisecond / 1000m:0.000} s");

    private TimeSpan? VirtualTimeOf(long number)
    {
        if (_virtualTimesByTimestamp.TryGetValue(number, out var known))
            return known;
        bool isDeadline = _lastReadAt == node.World.Now && number > _lastTimestamp && number <= _lastTimestamp + DeadlineTicksMax;
        return isDeadline ? node.World.Now + TimeSpan.FromTicks(number - _lastTimestamp) : null;
    }

    // A date counts as a time only if it is near the node's current time of day. Its raw value is shown too, because servers may compare
    // that value with a time from another node's clock.
    private string? DescribeDate(DateTime date)
    {
        var ahead = date - node.Clock.TimeOfDay.UtcDateTime;
        if (ahead.Duration() > TimeSpan.FromDays(2))
            return null;
        return $"{FormatTime(node.World.Now + ahead)} ({date:HH:mm:ss.fff})";
    }
}
