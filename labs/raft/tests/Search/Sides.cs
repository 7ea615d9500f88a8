namespace Labs.RaftLab.Tests;

/// <summary>Two majorities that share only one server, the witness. Each decision then rests on the witness's memory.</summary>
internal sealed class Sides(RaftCluster cluster)
{
    public RaftServer Witness { get; private set; } = cluster.Servers[0];

    /// <summary>The side whose turn it is, without the witness.</summary>
    public IReadOnlyList<RaftServer> Active { get; private set; } = [];

    /// <summary>The side that waits, without the witness.</summary>
    public IReadOnlyList<RaftServer> Waiting { get; private set; } = [];

    /// <summary>Makes the first server the witness, the next ones the active side, and the last ones the waiting side.</summary>
    public void Assign(IEnumerable<RaftServer> order)
    {
        var servers = order.Distinct().ToList();
        int size = Math.Max(1, cluster.Majority - 1);
        Witness = servers[0];
        Active = [.. servers.Skip(1).Take(size).DefaultIfEmpty(Witness)];
        Waiting = [.. servers.TakeLast(size)];
    }

    public void Swap() => (Active, Waiting) = (Waiting, Active);

    /// <summary>Returns the others that make a majority with a server: those of its side, and the witness.</summary>
    public List<RaftServer> Quorum(RaftServer server)
    {
        var side = Waiting.Contains(server) && !Active.Contains(server) ? Waiting : Active;
        return [.. side.Append(Witness).Distinct().Where(one => one != server)];
    }
}
