namespace Labs.Simulation;

/// <summary>Gives each event of a node a priority, so that the seed decides the order of events that are due at the same virtual
/// time.</summary>
/// <remarks>
/// <para>The lowest number runs first. The seed chooses one strategy for the whole run (<see cref="Interleaving"/>). Usually, each event
/// gets its own random priority. In probabilistic concurrency testing (PCT), all events of a node share one priority instead, so that a
/// node can be starved. That priority changes at a few random events, the <i>change points</i>, and the time between two of them is an
/// <i>epoch</i>. This class supplies both the event's own random number and the epoch's priority. <see cref="SchedulingStrategy.Priority"/>
/// makes the event's priority from one of them, according to the run's strategy.</para>
/// <para>A node gets a new object of this class at each start. Each random number is a hash of the seed, the node, the number of its
/// starts, and the number of its events since the last start. So the events of other nodes don't shift this node's priorities. Stored seeds
/// must still replay their runs, so don't change what goes into these hashes.</para>
/// </remarks>
internal sealed class EventPriorities
{
    private readonly SchedulingStrategy _strategy;

    // Identifies this start of this node in the hashes: the node's index in the high half, and the number of the start in the low half.
    private readonly ulong _incarnationKey;

    // The hash of the seed and _incarnationKey. KeyedRandom.Draw hashes it with an event's number to get that event's random number.
    private readonly ulong _prioritySeries;
    private readonly bool _isFirstInFirstOut;
    private ulong _eventCount;
    private ulong _epoch;
    private ulong _priorityOfEpoch;

    public EventPriorities(SimulatedNode node, int startNumber)
    {
        var kernel = node.Kernel;
        _strategy = kernel.Exploration;
        _incarnationKey = ((ulong)node.Index << 32) | (uint)startNumber;
        _prioritySeries = KeyedRandom.Series(kernel.Seed, RandomPurpose.Priority, _incarnationKey);
        _priorityOfEpoch = _strategy.PriorityOfEpoch(_incarnationKey, _epoch);
        // To shrink a failure, Labs repeats its run with a list of the disturbances that may happen. A node's random order is one of them,
        // and TryRecord returns whether the list allows it. If not, the node's events run in the order in which they were queued. An
        // ordinary run has no filter. The lists are stored in files, so the key 'order ...' must not change.
        bool isOrderRandom = kernel.DeviationFilter?.TryRecord(
            $"order {node.Address}", () => $"activities of {node.Address} that are ready at the same time run in a random order") ?? true;
        _isFirstInFirstOut = !isOrderRandom;
    }

    /// <summary>Returns the priority of the next event that the node queues, such as a timer or the code after an await.</summary>
    public ulong Next()
    {
        ulong eventNumber = _eventCount++;
        if (_isFirstInFirstOut)
            return SchedulingStrategy.FirstInFirstOut;
        if (_strategy.IsChangePoint(_incarnationKey, eventNumber))
        {
            _epoch++;
            _priorityOfEpoch = _strategy.PriorityOfEpoch(_incarnationKey, _epoch);
        }

        return _strategy.Priority(KeyedRandom.Draw(_prioritySeries, eventNumber), _priorityOfEpoch);
    }

    /// <summary>Returns the priority of a message's arrival at the node. Unlike <see cref="Next"/>, it doesn't count as an event.</summary>
    /// <param name="draw">A random number derived from the message.</param>
    public ulong OfArrival(ulong draw) => _isFirstInFirstOut
        ? SchedulingStrategy.FirstInFirstOut
        : _strategy.Priority(draw, _priorityOfEpoch);
}
