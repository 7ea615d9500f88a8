namespace Labs.Simulation;

/// <summary>Applies a run's strategies for ordering simultaneous events and for delaying messages.</summary>
/// <remarks>
/// <para>No single strategy finds all bugs. A bug that random orders show once in a thousand runs may appear immediately with a steady
/// network or a starved node. So the seed also chooses the strategies, unless the options fix them. About half of all runs use both
/// defaults: a random order and uniform delays. Whatever the strategy, a delay must stay within the range that the scenario has set.</para>
/// <para>Among events that are due at the same virtual time, the lowest priority number runs first. Every random number here is a hash of
/// the seed and a key (<see cref="KeyedRandom"/>), so this class has no changing state. Changing a key or a constant changes the trials of
/// stored seeds.</para>
/// </remarks>
internal sealed class SchedulingStrategy
{
    // Interleaving and Timing each have two strategies besides their default. Each of those is used in this share of the runs.
    private const int UnusualStrategyPerMille = 150;

    // Under Interleaving.PriorityBased, all events of a node share one priority. This share of its events, the change points, redraw it.
    private const int ChangePointsPerMille = 2;

    // Under Interleaving.DelayBounded, events run first in, first out, except that this share of them waits until the end of the instant.
    private const int PostponedEventsPerMille = 20;

    /// <summary>The priority of events that must run before the others of their instant, such as a node's constructor.</summary>
    public const ulong Urgent = 0;

    /// <summary>A priority in the middle of the range. Events that share it run in the order in which they were queued.</summary>
    public const ulong FirstInFirstOut = 1UL << 63;

    private const ulong EndOfInstant = ulong.MaxValue;

    // Timing.Steady gives each link a constant delay. It chooses among this many evenly spaced delays, beginning with the shortest.
    private const int SteadyLevels = 4;

    // Timing.Extremes divides the range into this many parts, and uses only the first part or, less often, the last.
    private const int EdgeParts = 16;
    private const int UpperEdgePerMille = 100;

    private readonly ulong _seed;

    public SchedulingStrategy(WorldOptions options)
    {
        _seed = options.Seed;
        Interleaving = options.Interleaving ?? (Interleaving)Choose(key: 0);
        Timing = options.Timing ?? (Timing)Choose(key: 1);
    }

    public Interleaving Interleaving { get; }

    public Timing Timing { get; }

    /// <summary>Returns the priority that all events of a node share during one <i>epoch</i>, the time between two change points. Only
    /// <see cref="Interleaving.PriorityBased"/> uses it.</summary>
    /// <remarks>The lowest bit is set, so the result never equals <see cref="Urgent"/>.</remarks>
    /// <param name="incarnation">A key that identifies the node and its current start.</param>
    public ulong PriorityOfEpoch(ulong incarnation, ulong epoch) =>
        KeyedRandom.Draw(_seed, RandomPurpose.NodePriority, incarnation, epoch) | 1;

    /// <summary>Whether a new epoch begins with the event that the node is queuing.</summary>
    public bool IsChangePoint(ulong incarnation, ulong eventNumber) =>
        Interleaving == Interleaving.PriorityBased
        && KeyedRandom.Chance(KeyedRandom.Draw(_seed, RandomPurpose.PriorityChange, incarnation, eventNumber), ChangePointsPerMille);

    /// <summary>Returns the priority of an event or of a message's arrival, according to the run's strategy.</summary>
    /// <param name="draw">A random number that belongs to this event.</param>
    /// <param name="ofEpoch">The node's current <see cref="PriorityOfEpoch"/>.</param>
    public ulong Priority(ulong draw, ulong ofEpoch) => Interleaving switch
    {
        Interleaving.PriorityBased => ofEpoch,
        Interleaving.DelayBounded => KeyedRandom.Chance(draw, PostponedEventsPerMille) ? EndOfInstant : FirstInFirstOut,
        _ => draw,
    };

    /// <summary>Returns a random delay in ticks, from <paramref name="min"/> up to, but not including, <paramref name="max"/>.</summary>
    /// <param name="purpose">The kind of delay, such as the travel time of a request.</param>
    /// <param name="key">Identifies the message.</param>
    /// <param name="link">Identifies the sender and the receiver. A steady delay depends on this instead of on the message.</param>
    public long Delay(RandomPurpose purpose, ulong key, ulong link, long min, long max)
    {
        if (Timing == Timing.Steady)
        {
            var level = KeyedRandom.Between(KeyedRandom.Draw(_seed, RandomPurpose.SteadyDelay, link, (ulong)purpose), 0, SteadyLevels);
            return min + (Math.Max(0, max - min) * level / SteadyLevels);
        }

        var draw = KeyedRandom.Draw(_seed, purpose, key);
        if (Timing == Timing.Uniform)
            return KeyedRandom.Between(draw, min, max);
        // Timing.Extremes. The random number chooses the end of the range, and is hashed again to choose the delay within that end.
        var edgeWidth = Math.Max(1, (max - min) / EdgeParts);
        return KeyedRandom.Chance(draw, UpperEdgePerMille)
            ? KeyedRandom.Between(KeyedRandom.Mix(draw), Math.Max(min, max - edgeWidth), max)
            : KeyedRandom.Between(KeyedRandom.Mix(draw), min, Math.Min(min + edgeWidth, max));
    }

    // Returns a member of Interleaving or Timing by its number, so both enums must have three members, of which 0 is the default. The key
    // makes the two choices independent.
    private int Choose(ulong key)
    {
        var draw = KeyedRandom.Between(KeyedRandom.Draw(_seed, RandomPurpose.Exploration, key), 0, 1000);
        return draw < UnusualStrategyPerMille ? 1 : draw < 2 * UnusualStrategyPerMille ? 2 : 0;
    }
}
