namespace Labs.Simulation;

/// <summary>Recognizes the timestamps and dates in a node's fields, and translates them into virtual times.</summary>
internal sealed class ClockReadings(SimulatedNode node)
{
    // A number is shown as a virtual time if it is at most this far after a timestamp that the code has just read.
    private const long DeadlineTicksMax = 10 * TimeSpan.TicksPerSecond;

    private readonly Dictionary<long, TimeSpan> _times = [];
    private long _lastTimestamp;
    private TimeSpan? _lastReadAt;

    public void Add(long timestamp)
    {
        // A clock may begin near zero, where its readings look like counters.
        if (timestamp < TimeSpan.TicksPerSecond)
            return;
        _lastTimestamp = timestamp;
        _lastReadAt = node.World.Now;
        _times.TryAdd(timestamp, node.World.Now);
    }

    /// <summary>Describes a value as a virtual time; returns null if it is not a time of this node's clock.</summary>
    public string? Describe(object value) => value switch
    {
        long number when TimeOf(number) is { } time => Moment(time),
        DateTimeOffset date => DescribeDate(date.UtcDateTime),
        DateTime date => DescribeDate(date),
        _ => null,
    };

    // A moment has the digits of a timeline's first column, so that a reader can find it there.
    private static string Moment(TimeSpan time) =>
        FormattableString.Invariant($"time {time.Ticks / TimeSpan.TicksPerMillisecond / 1000m:0.000} s");

    private TimeSpan? TimeOf(long number)
    {
        if (_times.TryGetValue(number, out var known))
            return known;
        // A deadline is a little more than the timestamp that the code has just got.
        bool isDeadline = _lastReadAt == node.World.Now && number > _lastTimestamp && number <= _lastTimestamp + DeadlineTicksMax;
        return isDeadline ? node.World.Now + TimeSpan.FromTicks(number - _lastTimestamp) : null;
    }

    // The time of day stays, because servers may compare it with that of another clock.
    private string? DescribeDate(DateTime date)
    {
        var ahead = date - node.Clock.TimeOfDay.UtcDateTime;
        if (ahead.Duration() > TimeSpan.FromDays(2))
            return null;
        return $"{Moment(node.World.Now + ahead)} ({date:HH:mm:ss.fff})";
    }
}
