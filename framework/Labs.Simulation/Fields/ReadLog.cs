namespace Labs.Simulation;

/// <summary>Keeps the last reads of a run, because a failure is at its end.</summary>
internal sealed class ReadLog
{
    // Until the run ends, each of these has the number that the next event got during the run.
    private readonly Queue<(FieldReads Reads, int NextEvent)> _kept = [];

    /// <summary>Adds the reads of a step, which must be in order.</summary>
    /// <param name="afterStep">The index of the last step before this one.</param>
    public void Add(string node, TimeSpan at, int afterStep, List<PathRead> reads)
    {
        foreach (var together in reads.GroupBy(read => read.NextEvent, read => read.Path))
        {
            int[] paths = [.. together.Reverse().Distinct().Take(FieldLimits.ReadsBetweenEvents).Reverse()];
            _kept.Enqueue((new FieldReads(node, at, paths) { AfterStep = afterStep }, together.Key));
            if (_kept.Count > FieldLimits.KeptReads)
                _kept.Dequeue();
        }
    }

    /// <summary>Returns the reads, oldest first.</summary>
    public List<FieldReads> ToList(IReadOnlyDictionary<int, int> finalNumbers)
    {
        var events = new Queue<int>(finalNumbers.Keys.Order());
        List<FieldReads> placed = [];
        int last = 0;
        foreach (var (reads, nextEvent) in _kept.OrderBy(kept => kept.NextEvent))
        {
            // The trace puts a change of state before the events that it has caused, although it is noted after them.
            while (events.Count > 0 && events.Peek() < nextEvent)
                last = Math.Max(last, finalNumbers[events.Dequeue()]);
            placed.Add(reads with { AfterEvent = last });
        }

        return placed;
    }
}
