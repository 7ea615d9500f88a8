namespace Labs.RaftLab.Tests;

/// <summary>Splits the servers into two majorities that overlap in only one server, the <i>witness</i>, so that a search can make Raft's
/// safety depend on that server alone.</summary>
/// <remarks>
/// <para>With five servers in the order 0 to 4, server 0 is the witness, 1 and 2 are the active side, and 3 and 4 are the waiting side.
/// Either side needs the witness for a majority. So if the witness forgets a vote or an entry, the sides can contradict each other.</para>
/// <para>With an even number of servers, majorities share at least two servers, so one server is on both sides. Once assigned, a side
/// is never empty: in a group of one, both sides consist of the witness itself.</para>
/// </remarks>
internal sealed class Sides(RaftCluster cluster)
{
    public RaftServer Witness { get; private set; } = cluster.Servers[0];

    /// <summary>The side that currently gets to elect a leader and commit, not counting the witness.</summary>
    public IReadOnlyList<RaftServer> Active { get; private set; } = [];

    /// <summary>The side that becomes active at the next <see cref="Swap"/>, not counting the witness.</summary>
    public IReadOnlyList<RaftServer> Waiting { get; private set; } = [];

    /// <summary>Makes the first server the witness, the next servers the active side, and the last servers the waiting side.</summary>
    /// <param name="order">All servers. Only a server's first occurrence counts, so <c>[a, b, .. all]</c> fixes just the first two
    /// places.</param>
    public void Assign(IEnumerable<RaftServer> order)
    {
        var servers = order.Distinct().ToList();
        int size = Math.Max(1, cluster.Majority - 1);
        Witness = servers[0];
        Active = [.. servers.Skip(1).Take(size).DefaultIfEmpty(Witness)];
        Waiting = [.. servers.TakeLast(size)];
    }

    public void Swap() => (Active, Waiting) = (Waiting, Active);

    /// <summary>Returns the other servers that a server needs for a majority: the rest of its side, and the witness. The witness itself, or
    /// a server on both sides, counts as part of the active side.</summary>
    public List<RaftServer> QuorumPeersOf(RaftServer server)
    {
        var side = Waiting.Contains(server) && !Active.Contains(server) ? Waiting : Active;
        return [.. side.Append(Witness).Distinct().Where(other => other != server)];
    }
}
