namespace Labs.PaxosLab.Tests;

/// <summary>Creates ballots whose two phases reach different acceptors, or whose second phase arrives long after newer ballots.</summary>
/// <remarks>Every message takes a millisecond, so the scenario knows when a proposer sends its second phase. Replies are never
/// lost.</remarks>
internal sealed class SplitBallot
{
    private static readonly TimeSpan Trip = 1.Milliseconds();

    private readonly PaxosCluster _cluster;
    private readonly int _sequence;

    /// <summary>Gives every message the same delay. All ballots belong to one instance.</summary>
    public SplitBallot(PaxosCluster cluster, int sequence = 0)
    {
        _cluster = cluster;
        _sequence = sequence;
        cluster.SlowDown(Trip, Trip);
    }

    /// <summary>Lets a server propose a new value, and returns when its second phase is under way.</summary>
    /// <param name="proposer">The server.</param>
    /// <param name="promising">The other servers that its first phase reaches.</param>
    /// <param name="voting">The other servers that its second phase reaches.</param>
    /// <param name="delay">The delay of the second phase.</param>
    public async Task ProposeAsync(
        PaxosServer proposer, IReadOnlyList<PaxosServer> promising, IReadOnlyList<PaxosServer> voting, TimeSpan delay)
    {
        Reach(proposer, promising, Trip);
        await _cluster.StartAsync([proposer], _sequence);
        // The promises arrive after two trips.
        await _cluster.PassAsync(1500.Microseconds());
        Reach(proposer, voting, delay);
        await _cluster.PassAsync(Trip);
        // If the proposer decides, no other server learns it.
        Reach(proposer, [], Trip);
    }

    private void Reach(PaxosServer server, IReadOnlyList<PaxosServer> reached, TimeSpan delay)
    {
        _cluster.SlowDown(server, delay, delay);
        foreach (var other in _cluster.Except(server))
        {
            if (reached.Contains(other))
                _cluster.Network.Join(server.Node, other.Node);
            else
                _cluster.CutOneWay(server, other);
        }
    }
}
