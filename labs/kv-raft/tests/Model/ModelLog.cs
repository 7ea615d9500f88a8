using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The all-knowing coordinator of the <i>model of Raft</i>, a stand-in that lets students test their service without a working
/// Raft of their own. It knows who may lead, hands out terms, and decides what is committed.</summary>
/// <remarks>
/// <para>Each server is a <see cref="ModelRaft"/> with its own copy of the log (<c>Copy</c>), and a group shares one instance of this
/// class. It sees all servers, disks and links at once, which no real server can. So the model needs no voting protocol, and doesn't give
/// away how to write one.</para>
/// <para>A leader sends its whole log as an <see cref="Offer"/>. Each receiver saves it, calls <see cref="Saved"/>, and replies. The offer
/// can be committed once a majority has saved it, but the leader learns of that only from a majority of replies.</para>
/// <para>Safety rests on two rules: only a server that has every committed entry may lead (<see cref="CanLead"/>), and only the latest
/// leader can commit (<see cref="Saved"/>). The suite of <c>shard-kv</c> compiles this folder, too, so check both labs after a
/// change.</para>
/// </remarks>
internal sealed class ModelLog(IReadOnlyList<SimulatedNode> nodes)
{
    /// <summary>The lab that the model replaces.</summary>
    public const string Lab = "raft";

    // The latest incarnation of each server, by node id. It may have crashed since, and is null before the first start.
    private readonly ModelRaft?[] _servers = new ModelRaft?[nodes.Count];

    // The index and term of the last committed entry. As in Raft, a log that has this entry has all earlier ones, too.
    private Proposal _lastCommitted = new(0, 0);

    // The term of the latest leader.
    private int _term;

    public IReadOnlyList<SimulatedNode> Nodes => nodes;

    /// <summary>The latest term that each server has heard of, by node id. It is kept here so that it survives the server's
    /// crashes.</summary>
    public int[] Terms { get; } = new int[nodes.Count];

    /// <summary>The latest leader, which may have crashed since; null before the first. Earlier leaders may still believe that they
    /// lead.</summary>
    public ModelRaft? Leader { get; private set; }

    /// <summary>The servers that are up.</summary>
    public IEnumerable<ModelRaft> Servers => _servers.OfType<ModelRaft>().Where(server => server.IsAlive);

    public int Majority => (nodes.Count / 2) + 1;

    /// <summary>Whether the group has a leader that reaches a majority.</summary>
    public bool IsLed => Leader is { IsAlive: true } && ReachesMajority(Leader);

    /// <summary>Adds a server that has just started.</summary>
    public void Add(ModelRaft server) => _servers[server.Node.Id] = server;

    /// <summary>Returns the server that is running on a node; null if the node is down or has not started its Raft yet.</summary>
    public ModelRaft? On(SimulatedNode node) => _servers[node.Id] is { IsAlive: true } server ? server : null;

    /// <summary>Whether a server could lead: it reaches a majority, and lacks nothing that is committed.</summary>
    public bool CanLead(ModelRaft server) => server.Copy.Has(_lastCommitted) && ReachesMajority(server);

    /// <summary>Appoints a server as the leader, and returns its new term. This takes the place of an election.</summary>
    public int Name(ModelRaft server)
    {
        Leader = server;
        // A single server has no rival, so after a restart it can reuse a term in which it saved no entry.
        return _term = 1 + (nodes.Count == 1 ? server.Copy.Last().Term : _term);
    }

    /// <summary>Notes that one more server, which may be the leader itself, has saved an offer. The save that completes a majority can
    /// commit all of the offer's entries.</summary>
    public void Saved(Offer offer)
    {
        var last = offer.Copy.Last();
        // Return without committing unless all of these hold:
        // - This save completes a majority.
        // - No newer leader has been appointed, which might lack these entries.
        // - The last entry is of the leader's own term (section 5.4.2 of the Raft paper), or the group has only one server.
        if (++offer.Saves != Majority || offer.Term != _term || (last.Term != _term && nodes.Count > 1))
            return;
        offer.IsCommitted = true;
        _lastCommitted = last.Index > _lastCommitted.Index ? last : _lastCommitted;
    }

    // The server counts itself. A paused (halted) server neither reaches a majority nor counts toward one.
    private bool ReachesMajority(ModelRaft server) => !server.Node.IsHalted && Majority <= Servers.Count(other =>
        other == server || (!other.Node.IsHalted && server.Node.World.Network.IsConnected(server.Node, other.Node)));
}

/// <summary>The model's only request: a leader's whole log and snapshot on their way to the other servers. It takes the place of Raft's
/// AppendEntries, InstallSnapshot and heartbeats.</summary>
/// <remarks>All receivers share the same object, so it also counts their responses.</remarks>
/// <param name="leader">The leader, whose state is captured when the offer is created.</param>
internal sealed class Offer(ModelRaft leader)
{
    public ModelRaft Leader => leader;

    public int Term { get; } = leader.Status.Term;

    public LogCopy Copy { get; } = leader.Copy;

    public ReadOnlyMemory<byte> Snapshot { get; } = leader.SavedSnapshot;

    /// <summary>The leader's commit index: the last index that it knew to be committed.</summary>
    public int Known { get; } = leader.Known;

    /// <summary>The number of servers that have saved the copy, including the leader.</summary>
    public int Saves { get; set; }

    /// <summary>The number of these servers whose reply has reached the leader, including the leader itself.</summary>
    public int Receipts { get; set; }

    /// <summary>Whether the whole copy is committed. The leader may act on this only once it has a majority of receipts.</summary>
    public bool IsCommitted { get; set; }

    /// <summary>An optional action to run once the leader has a majority of receipts.</summary>
    public Action? Confirmed { get; init; }
}
