namespace Labs.Simulation;

/// <summary>Guesses from which readings of the traffic counters a scenario has calculated an amount.</summary>
/// <remarks>For example, a scenario reads 100 calls at 2 s and 350 at 3 s, and then checks the amount 250. That is the difference of the
/// two readings, so it has measured that second. If no difference fits, the amount may be a sum or a rate. Then all counters that the
/// scenario has just read are taken as measured.</remarks>
internal sealed class MeasurementFinder(Kernel kernel)
{
    // Each list begins with TrafficReading.AtStart, which the scenario itself has not read.
    private readonly Dictionary<TrafficCounter, List<TrafficReading>> _readings = [];
    private int _checkCount;

    public void AddReading(TrafficCounter counter, long value, int messages)
    {
        _readings.TryAdd(counter, [TrafficReading.AtStart]);
        _readings[counter].Add(new TrafficReading(value, messages, kernel.Now, kernel.Events, _checkCount));
    }

    /// <summary>Records that an amount was compared with a budget, which has probably used up the readings so far.</summary>
    public void CountCheck() => _checkCount++;

    public List<TrafficMeasurement> Guess(long amount)
    {
        var lastReadFirst = _readings.Keys.OrderByDescending(counter => (Last(counter).Turn, Last(counter).ChecksBefore)).ToList();
        var difference = lastReadFirst.Select(counter => FindDifference(counter, amount)).FirstOrDefault(found => found is not null);
        return difference is not null ? [difference] : [.. lastReadFirst.Where(IsJustRead).Select(SinceEarlierTurn)];
    }

    // Measures from the latest reading that is lower than the last one by exactly the amount; null if there is none, or if the match
    // may be a coincidence.
    private TrafficMeasurement? FindDifference(TrafficCounter counter, long amount)
    {
        var readings = _readings[counter];
        var end = readings[^1];
        int begin = readings.FindLastIndex(reading => end.Value - reading.Value == amount);
        if (begin < 0)
            return null;

        // If the counter was last read in an earlier turn, only its last two real readings count, and only if no check has come since.
        bool isLastPair = begin > 0 && begin == readings.Count - 2;
        bool isPlausible = IsOfThisTurn(end) || (isLastPair && IsSinceLastCheck(end));
        return isPlausible ? new TrafficMeasurement(counter, readings[begin], end) : null;
    }

    // Measures from the counter's last reading in an earlier turn, or else from the start of the run.
    private TrafficMeasurement SinceEarlierTurn(TrafficCounter counter)
    {
        var end = Last(counter);
        return new TrafficMeasurement(counter, _readings[counter].FindLast(reading => reading.Turn < end.Turn), end);
    }

    private TrafficReading Last(TrafficCounter counter) => _readings[counter][^1];

    private bool IsJustRead(TrafficCounter counter) => IsOfThisTurn(Last(counter)) && IsSinceLastCheck(Last(counter));

    private bool IsOfThisTurn(TrafficReading reading) => reading.Turn == kernel.Events;

    private bool IsSinceLastCheck(TrafficReading reading) => reading.ChecksBefore == _checkCount;
}

/// <summary>A counter of bytes or of calls, for one sender or, if the node is null, for the whole network.</summary>
internal sealed record TrafficCounter(SimulatedNode? Node, bool IsBytes);

/// <summary>A counter's value, with the numbers of messages, turns and budget checks up to the time when it was read.</summary>
internal readonly record struct TrafficReading(long Value, int Messages, long Time, long Turn, int ChecksBefore)
{
    public static TrafficReading AtStart => default;
}

internal sealed record TrafficMeasurement(TrafficCounter Counter, TrafficReading Begin, TrafficReading End);
