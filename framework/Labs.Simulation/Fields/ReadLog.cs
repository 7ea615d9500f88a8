namespace Labs.Simulation;

/// <summary>Remembers which fields the student's code has read between trace events, so that a failure report can say what an action
/// depended on.</summary>
/// <remarks>Reads are added after each <i>step</i>, an uninterrupted stretch of a node's code. Each read names a field or item by a number,
/// its <i>path</i>. Memory is limited, and a failure comes at the end of a run, so the oldest reads are dropped first.</remarks>
internal sealed class ReadLog
{
    // Events are renumbered when the run ends, so AfterEvent can't be set yet. Until then, each batch of reads is stored with the
    // provisional number of the event that follows it.
    private readonly Queue<(FieldReads Reads, int NextEvent)> _kept = [];

    /// <summary>Adds the reads of one step, in batches that no event interrupts. The reads must be in the order in which they
    /// happened.</summary>
    /// <param name="afterStep">The index in <see cref="FieldLog.Steps"/> of the last step before this one; -1 if there is none.</param>
    public void Add(string node, TimeSpan at, int afterStep, List<PathRead> reads)
    {
        foreach (var batch in reads.GroupBy(read => read.NextEvent, read => read.Path))
        {
            // Keep only the last read of each path, and of those only the most recent, in their original order.
            int[] paths = [.. batch.Reverse().Distinct().Take(FieldLimits.ReadsBetweenEvents).Reverse()];
            _kept.Enqueue((new FieldReads(node, at, paths) { AfterStep = afterStep }, batch.Key));
            if (_kept.Count > FieldLimits.KeptReads)
                _kept.Dequeue();
        }
    }

    /// <summary>Returns the reads, oldest first, with <see cref="FieldReads.AfterEvent"/> filled in.</summary>
    /// <param name="finalNumbers">Maps each event's provisional number to its number in the finished trace.</param>
    public List<FieldReads> ToList(IReadOnlyDictionary<int, int> finalNumbers)
    {
        var provisionalNumbers = new Queue<int>(finalNumbers.Keys.Order());
        List<FieldReads> placed = [];
        int lastFinalNumber = 0;
        foreach (var (reads, nextEvent) in _kept.OrderBy(kept => kept.NextEvent))
        {
            // Find the highest final number among the events recorded before these reads. It need not belong to the event recorded last: an
            // event that shows a node's new state is recorded late, and inserted before the actions that the node took with that state.
            while (provisionalNumbers.Count > 0 && provisionalNumbers.Peek() < nextEvent)
                lastFinalNumber = Math.Max(lastFinalNumber, finalNumbers[provisionalNumbers.Dequeue()]);
            placed.Add(reads with { AfterEvent = lastFinalNumber });
        }

        return placed;
    }
}
