using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The one log of a group that runs on the model of Raft. It names the leaders, and decides what is committed.</summary>
/// <remarks>It sees all servers, disks and links at once, which no real server can. So it needs no protocol, and doesn't show how to write
/// one. Suites of other labs that run on Raft compile this folder, too.</remarks>
/// <param name="nodes">The group's nodes.</param>
internal sealed class ModelLog(IReadOnlyList<SimulatedNode> nodes)
{
    /// <summary>The lab that the model replaces.</summary>
    public const string Lab = "raft";

    private readonly ModelRaft?[] _servers = new ModelRaft?[nodes.Count];
    private Proposal _committed = new(0, 0);
    private int _term;

    /// <summary>The group's nodes.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => nodes;

    /// <summary>The latest term of which each server has heard. It survives the server's crashes.</summary>
    public int[] Terms { get; } = new int[nodes.Count];

    /// <summary>The server that was named last. Earlier leaders may still believe that they lead.</summary>
    public ModelRaft? Leader { get; private set; }

    /// <summary>The servers that are up.</summary>
    public IEnumerable<ModelRaft> Servers => _servers.OfType<ModelRaft>().Where(server => server.IsAlive);

    /// <summary>The number of servers in a majority.</summary>
    public int Majority => (nodes.Count / 2) + 1;

    /// <summary>Whether the group has a leader that reaches a majority.</summary>
    public bool IsLed => Leader is { IsAlive: true } && ReachesMajority(Leader);

    /// <summary>Adds a server that has just started.</summary>
    public void Add(ModelRaft server) => _servers[server.Node.Id] = server;

    /// <summary>Returns the server on a node; null if the node has started none since its last crash.</summary>
    public ModelRaft? On(SimulatedNode node) => _servers[node.Id] is { IsAlive: true } server ? server : null;

    /// <summary>Whether a server could lead: it reaches a majority, and lacks nothing that is committed.</summary>
    public bool CanLead(ModelRaft server) => server.Copy.Has(_committed) && ReachesMajority(server);

    /// <summary>Makes a server the leader, and returns its term.</summary>
    public int Name(ModelRaft server)
    {
        Leader = server;
        // A single server has no rival, so it can use a term again in which it has saved nothing.
        return _term = 1 + (nodes.Count == 1 ? server.Copy.Last().Term : _term);
    }

    /// <summary>Notes that one more server has saved a leader's copy, which may commit it.</summary>
    public void Saved(Offer offer)
    {
        var last = offer.Copy.Last();
        if (++offer.Saves != Majority || offer.Term != _term || (last.Term != _term && nodes.Count > 1))
            return;
        offer.IsCommitted = true;
        _committed = last.Index > _committed.Index ? last : _committed;
    }

    private bool ReachesMajority(ModelRaft server) => !server.Node.IsHalted && Majority <= Servers.Count(other =>
        other == server || (!other.Node.IsHalted && server.Node.World.Network.IsConnected(server.Node, other.Node)));
}

/// <summary>A leader's copy of the log on its way to the other servers.</summary>
/// <param name="leader">The leader, whose present state is offered.</param>
internal sealed class Offer(ModelRaft leader)
{
    public ModelRaft Leader => leader;

    public int Term { get; } = leader.Status.Term;

    public LogCopy Copy { get; } = leader.Copy;

    public ReadOnlyMemory<byte> Snapshot { get; } = leader.SavedSnapshot;

    /// <summary>The last index that the leader knew to be committed.</summary>
    public int Known { get; } = leader.Known;

    /// <summary>The number of servers that have saved the copy.</summary>
    public int Saves { get; set; }

    /// <summary>The number of these servers of which the leader has heard.</summary>
    public int Receipts { get; set; }

    /// <summary>Whether the whole copy is committed.</summary>
    public bool IsCommitted { get; set; }

    /// <summary>The action to run once the leader has heard of a majority.</summary>
    public Action? Confirmed { get; init; }
}
