namespace Labs.Simulation;

/// <summary>Chooses the order of simultaneous events and the delays of messages.</summary>
/// <remarks>No single method finds all bugs. Some that random orders show once in a thousand runs appear immediately with a steady network
/// or a starved node. So the seed also chooses the method. About half of all runs are random and uniform. Whatever the method, a delay must
/// stay within the range that the scenario has set.</remarks>
internal sealed class Exploration
{
    private const int UnusualPerMille = 150;
    private const int ChangesPerMille = 2;
    private const int WaitsPerMille = 20;

    /// <summary>The priority of events that must run before the others of their instant, such as a node's constructor.</summary>
    public const ulong Urgent = 0;

    /// <summary>The priority of events that run first in, first out.</summary>
    public const ulong FirstInFirstOut = 1UL << 63;

    private const ulong AtTheEnd = ulong.MaxValue;

    private const int SteadySteps = 4;
    private const int EdgeParts = 16;
    private const int UpperEdgePerMille = 100;

    private readonly ulong _seed;

    public Exploration(WorldOptions options)
    {
        _seed = options.Seed;
        Interleaving = options.Interleaving ?? (Interleaving)Choose(0);
        Timing = options.Timing ?? (Timing)Choose(1);
    }

    public Interleaving Interleaving { get; }

    public Timing Timing { get; }

    /// <summary>Returns the priority that all posts of an incarnation share within an epoch.</summary>
    /// <remarks>An epoch ends at a change point.</remarks>
    public ulong PriorityOfEpoch(ulong incarnation, ulong epoch) =>
        KeyedRandom.Next(_seed, RandomStream.NodePriority, incarnation, epoch) | 1;

    /// <summary>Whether the incarnation's priority changes with this post.</summary>
    public bool IsChangePoint(ulong incarnation, ulong post) =>
        Interleaving == Interleaving.PriorityBased
        && KeyedRandom.Chance(KeyedRandom.Next(_seed, RandomStream.PriorityChange, incarnation, post), ChangesPerMille);

    /// <summary>Returns the priority of a post or of a message's arrival.</summary>
    public ulong Priority(ulong draw, ulong ofEpoch) => Interleaving switch
    {
        Interleaving.PriorityBased => ofEpoch,
        Interleaving.DelayBounded => KeyedRandom.Chance(draw, WaitsPerMille) ? AtTheEnd : FirstInFirstOut,
        _ => draw,
    };

    /// <summary>Draws a delay from a range, in ticks.</summary>
    /// <param name="key">The message.</param>
    /// <param name="max">The end of the range, which is not included.</param>
    public long Delay(RandomStream purpose, ulong key, ulong link, long min, long max)
    {
        if (Timing == Timing.Steady)
        {
            var step = KeyedRandom.Between(KeyedRandom.Next(_seed, RandomStream.SteadyDelay, link, (ulong)purpose), 0, SteadySteps);
            return min + (Math.Max(0, max - min) * step / SteadySteps);
        }

        var draw = KeyedRandom.Next(_seed, purpose, key);
        if (Timing == Timing.Uniform)
            return KeyedRandom.Between(draw, min, max);
        var edge = Math.Max(1, (max - min) / EdgeParts);
        return KeyedRandom.Chance(draw, UpperEdgePerMille)
            ? KeyedRandom.Between(KeyedRandom.Mix(draw), Math.Max(min, max - edge), max)
            : KeyedRandom.Between(KeyedRandom.Mix(draw), min, Math.Min(min + edge, max));
    }

    private int Choose(ulong which)
    {
        var draw = KeyedRandom.Between(KeyedRandom.Next(_seed, RandomStream.Exploration, which), 0, 1000);
        return draw < UnusualPerMille ? 1 : draw < 2 * UnusualPerMille ? 2 : 0;
    }
}
