namespace Labs.PaxosLab.Tests;

/// <summary>Lets a scenario script a ballot: which acceptors get its phase 1 (prepare), which get its phase 2 (accept), and how
/// late.</summary>
/// <remarks>
/// <para>Students design their own messages, so the phases can be told apart only by their timing. With a fixed delay of 1 ms, phase 1
/// leaves at 0 ms and phase 2 at 2 ms, when the promises arrive. The proposer's links are switched in between. A change to a link doesn't
/// affect messages that are already in flight.</para>
/// <para>Only a proposer's outgoing links are cut, so it still gets replies. These links stay cut after its ballot, until the scenario
/// repairs them.</para>
/// </remarks>
internal sealed class SplitBallot
{
    // The fixed one-way delay. The first wait in ProposeAsync must stay between one and two trips.
    private static readonly TimeSpan Trip = 1.Milliseconds();

    private readonly PaxosCluster _cluster;
    private readonly int _sequence;

    /// <summary>Gives every message between servers the fixed delay. All ballots belong to the instance
    /// <paramref name="sequence"/>.</summary>
    public SplitBallot(PaxosCluster cluster, int sequence = 0)
    {
        _cluster = cluster;
        _sequence = sequence;
        cluster.SlowDown(Trip, Trip);
    }

    /// <summary>Lets a server propose a new value, and returns when its second phase is under way.</summary>
    /// <param name="promising">The other servers that its first phase reaches.</param>
    /// <param name="voting">The other servers that its second phase reaches.</param>
    /// <param name="delay">The delay of the second phase.</param>
    public async Task ProposeAsync(
        PaxosServer proposer, IReadOnlyList<PaxosServer> promising, IReadOnlyList<PaxosServer> voting, TimeSpan delay)
    {
        Reach(proposer, promising, Trip);
        await _cluster.StartAsync([proposer], _sequence);
        // Stop after phase 1 has arrived, but before the promises are back.
        await _cluster.PassAsync(1500.Microseconds());
        Reach(proposer, voting, delay);
        await _cluster.PassAsync(Trip);
        // Phase 2 has been sent. Silence the proposer, so that it can neither announce a decision nor get another ballot through.
        Reach(proposer, [], Trip);
    }

    // Sets the delay of the server's outgoing links, and cuts all of them except those to the reached servers.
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
