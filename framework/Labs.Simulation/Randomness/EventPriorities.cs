namespace Labs.Simulation;

/// <summary>Gives each event of a node its priority. Of the events that are due at the same virtual time, the lowest runs first.</summary>
/// <remarks>
/// <para>The seed chooses one strategy for the whole run (<see cref="Interleaving"/>). Usually, each event gets a random priority. In
/// probabilistic concurrency testing (PCT), all events of a node share one priority instead, so that a node can be starved. That priority
/// changes at a few random points, and the time between two of them is an <i>epoch</i>. <see cref="Exploration.Priority"/> picks the
/// priority that the run's strategy uses.</para>
/// <para>A node gets a new object of this class at each start. A draw depends only on the seed, the node, the number of its starts, and
/// the number of its events since the last start. So the events of other nodes use up none of its draws. Old seeds must still give their
/// runs, so keep each draw as it is.</para>
/// </remarks>
internal sealed class EventPriorities
{
    private readonly Exploration _exploration;

    // Identifies this life of the node in random draws.
    private readonly ulong _key;
    private readonly ulong _seedOfPriorities;
    private readonly bool _isFirstInFirstOut;
    private ulong _eventCount;
    private ulong _epoch;
    private ulong _priorityOfEpoch;

    public EventPriorities(SimulatedNode node, int life)
    {
        var kernel = node.Kernel;
        _exploration = kernel.Exploration;
        _key = ((ulong)node.Index << 32) | (uint)life;
        _seedOfPriorities = KeyedRandom.Series(kernel.Seed, RandomStream.Priority, _key);
        _priorityOfEpoch = _exploration.PriorityOfEpoch(_key, _epoch);
        // To simplify a failure, Labs repeats its run with a list of the disturbances that may happen. A node's random order is one of
        // them. Such lists are stored in files, so the name 'order ...' must stay.
        bool isOrderRandom = kernel.Deviations?.Happens(
            $"order {node.Address}", () => $"activities of {node.Address} that are ready at the same time run in a random order") ?? true;
        _isFirstInFirstOut = !isOrderRandom;
    }

    /// <summary>Draws the priority of the next event that the node queues, such as a timer or the code after an await.</summary>
    public ulong Next()
    {
        ulong number = _eventCount++;
        if (_isFirstInFirstOut)
            return Exploration.FirstInFirstOut;
        if (_exploration.IsChangePoint(_key, number))
        {
            _epoch++;
            _priorityOfEpoch = _exploration.PriorityOfEpoch(_key, _epoch);
        }

        return _exploration.Priority(KeyedRandom.Next(_seedOfPriorities, number), _priorityOfEpoch);
    }

    /// <summary>Returns the priority of a message's arrival at the node. The message brings its own random draw.</summary>
    public ulong OfArrival(ulong draw) => _isFirstInFirstOut ? Exploration.FirstInFirstOut : _exploration.Priority(draw, _priorityOfEpoch);
}
