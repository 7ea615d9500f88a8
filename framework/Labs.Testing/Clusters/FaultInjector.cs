using Labs.Framework;

namespace Labs.Testing;

/// <summary>Injects a random sequence of faults into a cluster, like the nemesis of Jepsen.</summary>
/// <remarks>It uses swarm testing: each trial first chooses a <i>mix</i>, a random subset of the kinds of fault with random weights, and
/// takes all its faults from that mix. A kind of fault is any <c>Action&lt;Random&gt;</c>; <see cref="ServerFaults{TServer}"/> has the
/// usual ones. Repairs, such as healing the network, count as kinds too, because the injector itself never undoes a fault.</remarks>
/// <example>
/// <code>
/// var faults = new ServerFaults&lt;RaftServer&gt;(cluster);
/// var injector = new FaultInjector(
///     cluster, cluster.RandomFor(0), [faults.Heal, faults.RestartAll], [faults.CutOffSome, faults.CrashSome]);
/// for (var round = 1; round &lt;= 40; round++)
///     await injector.InjectAsync(cluster.RandomFor(round));
/// </code>
/// </example>
public sealed class FaultInjector
{
    private readonly Cluster _cluster;

    // Each fault is picked uniformly from this array, so a kind's weight is the number of times that it appears.
    private readonly Action<Random>[] _mix;

    /// <summary>Chooses the mix of faults for one trial.</summary>
    /// <param name="random">The random numbers that decide the mix.</param>
    /// <param name="always">Kinds that are in every mix with weight 1, such as healing the network.</param>
    /// <param name="kinds">Kinds that each have a 50 % chance of being in the mix, with a weight from 1 to 3.</param>
    public FaultInjector(Cluster cluster, Random random, IEnumerable<Action<Random>> always, IEnumerable<Action<Random>> kinds)
    {
        ArgumentNullException.ThrowIfNull(random);
        _cluster = cluster;
        var drawn = kinds.Where(_ => random.Next(2) == 0).SelectMany(kind => Enumerable.Repeat(kind, random.Next(1, 4)));
        _mix = [.. always, .. drawn];
    }

    /// <summary>Chooses the time from one fault to the next.</summary>
    public Func<Random, TimeSpan> Duration { get; init; } = random => random.Between(50.Milliseconds(), 1500.Milliseconds());

    /// <summary>Injects one fault of the mix.</summary>
    public void Inject(Random random)
    {
        ArgumentNullException.ThrowIfNull(random);
        _mix[random.Next(_mix.Length)](random);
    }

    /// <summary>Injects one fault of the mix, and lets time pass until the next one is due.</summary>
    public async Task InjectAsync(Random random)
    {
        Inject(random);
        await _cluster.PassAsync(Duration(random));
    }
}
