namespace Labs.Simulation;

/// <summary>Guesses which traffic a scenario measured when it checked an amount against a budget, so that a report can list that
/// traffic.</summary>
/// <remarks>
/// <para>A budget check receives only a number, and not how the scenario calculated it. So this class logs each reading of a traffic
/// counter, and works backwards. If a scenario reads 100 calls at 2 s and 350 at 3 s, and then checks the amount 250, it has measured that
/// second. If no difference fits, the amount may be a sum or a rate, and all counters that were just read count as measured.</para>
/// <para>Not every budget is about messages, so old readings must not match by coincidence. Their age is judged by the <i>turn</i> (the
/// iteration of the event loop, which <c>kernel.Events</c> counts), and by whether another budget check has happened since. A wrong guess
/// misleads the report, but never changes the verdict.</para>
/// </remarks>
internal sealed class MeasurementFinder(Kernel kernel)
{
    // The readings of each counter, oldest first. Index 0 is the synthetic TrafficReading.AtStart, and the scenario's readings follow.
    private readonly Dictionary<TrafficCounter, List<TrafficReading>> _readings = [];
    private int _checkCount;

    public void AddReading(TrafficCounter counter, long value, int messages)
    {
        _readings.TryAdd(counter, [TrafficReading.AtStart]);
        _readings[counter].Add(new TrafficReading(value, messages, kernel.Now, kernel.Events, _checkCount));
    }

    /// <summary>Notes a budget check. The readings so far were probably taken for that check, and not for a later one.</summary>
    public void CountCheck() => _checkCount++;

    /// <summary>Returns the measurements that most likely produced the amount, or an empty list if no readings fit.</summary>
    public List<TrafficMeasurement> Guess(long amount)
    {
        var lastReadFirst = _readings.Keys.OrderByDescending(counter => (Last(counter).Turn, Last(counter).ChecksBefore)).ToList();
        var difference = lastReadFirst.Select(counter => FindDifference(counter, amount)).FirstOrDefault(found => found is not null);
        return difference is not null ? [difference] : [.. lastReadFirst.Where(IsJustRead).Select(MeasureSinceEarlierTurn)];
    }

    // Finds the latest reading that is lower than the counter's last reading by exactly the amount, and measures between the two. Returns
    // null if there is no such reading, or if the match may be a coincidence.
    private TrafficMeasurement? FindDifference(TrafficCounter counter, long amount)
    {
        var readings = _readings[counter];
        var end = readings[^1];
        int begin = readings.FindLastIndex(reading => end.Value - reading.Value == amount);
        if (begin < 0)
            return null;

        // A counter that was read in this turn is trusted. Otherwise the match must be between the scenario's last two readings (which
        // excludes AtStart), and no budget check may have happened since.
        bool isBetweenLastTwo = begin > 0 && begin == readings.Count - 2;
        bool isPlausible = IsFromThisTurn(end) || (isBetweenLastTwo && IsSinceLastCheck(end));
        return isPlausible ? new TrafficMeasurement(counter, readings[begin], end) : null;
    }

    // Measures from the counter's last reading in an earlier turn. If there is none, FindLast returns the default value, which is AtStart.
    private TrafficMeasurement MeasureSinceEarlierTurn(TrafficCounter counter)
    {
        var end = Last(counter);
        return new TrafficMeasurement(counter, _readings[counter].FindLast(reading => reading.Turn < end.Turn), end);
    }

    private TrafficReading Last(TrafficCounter counter) => _readings[counter][^1];

    private bool IsJustRead(TrafficCounter counter) => IsFromThisTurn(Last(counter)) && IsSinceLastCheck(Last(counter));

    private bool IsFromThisTurn(TrafficReading reading) => reading.Turn == kernel.Events;

    private bool IsSinceLastCheck(TrafficReading reading) => reading.ChecksBefore == _checkCount;
}

/// <summary>A counter of bytes or of calls, for one sender or, if the node is null, for the whole network.</summary>
internal sealed record TrafficCounter(SimulatedNode? Node, bool IsBytes);

/// <summary>A counter's value, and the point of the run at which it was read.</summary>
/// <param name="Messages">The number of messages that all nodes had sent, which is a position in <see cref="TrafficMeter"/>'s log.</param>
/// <param name="Time">The virtual time, in ticks.</param>
/// <param name="ChecksBefore">The number of budget checks up to then.</param>
internal readonly record struct TrafficReading(long Value, int Messages, long Time, long Turn, int ChecksBefore)
{
    public static TrafficReading AtStart => default;
}

/// <summary>The traffic that one counter counted between two readings.</summary>
internal sealed record TrafficMeasurement(TrafficCounter Counter, TrafficReading Begin, TrafficReading End);
