using Labs.Framework;

namespace Labs.Testing;

/// <summary>Injects faults of many kinds, one after the other. The seed decides which kinds a trial has and how frequent each one
/// is.</summary>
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
    private readonly Action<Random>[] _mix;

    /// <summary>Draws the mix of faults.</summary>
    /// <param name="random">The random numbers that decide the mix.</param>
    /// <param name="always">Kinds that every mix has once, such as healing the network.</param>
    /// <param name="kinds">Kinds that a mix has with a probability of one half, and then one to three times.</param>
    public FaultInjector(Cluster cluster, Random random, IEnumerable<Action<Random>> always, IEnumerable<Action<Random>> kinds)
    {
        ArgumentNullException.ThrowIfNull(random);
        _cluster = cluster;
        var drawn = kinds.Where(_ => random.Next(2) == 0).SelectMany(kind => Enumerable.Repeat(kind, random.Next(1, 4)));
        _mix = [.. always, .. drawn];
    }

    /// <summary>Draws the time from one fault to the next.</summary>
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
