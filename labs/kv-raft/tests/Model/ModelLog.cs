using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Appoints the leaders and decides what is committed in a fake Raft, on which students can test their service without a working
/// Raft of their own.</summary>
/// <remarks>
/// <para>Despite its name, this class holds no entries. Each server, a <see cref="ModelRaft"/>, has its own log. The servers share one
/// instance of this class, which sees all disks and links at once, as no real server can. So the fake needs no voting protocol, and doesn't
/// give away how to write one. With servers A, B and C:</para>
/// <list type="number">
/// <item>A's election timeout expires. <see cref="CanLead"/> approves, and <see cref="Name"/> appoints A as the leader of term 1.</item>
/// <item>A saves a command, sends its whole log to B and C as an <see cref="Offer"/>, and reports its own save to
/// <see cref="Saved"/>.</item>
/// <item>B saves the offer, and reports that too. Two of three servers have it, so this class marks the offer as committed.</item>
/// <item>A acts on that mark only when B's reply arrives. If A crashes first, the command is still safe: B can lead, but C can't
/// unless it has saved the command too.</item>
/// </list>
/// <para>A change must keep two rules: only a server that has every committed entry may lead, and only the latest leader can commit. The
/// suite of <c>shard-kv</c> compiles this folder, too.</para>
/// </remarks>
internal sealed class ModelLog(IReadOnlyList<SimulatedNode> nodes)
{
    /// <summary>The lab that this fake, the "model of Raft", replaces.</summary>
    public const string Lab = "raft";

    // The latest incarnation of each server, by node id. It may have crashed since, and is null before the first start.
    private readonly ModelRaft?[] _servers = new ModelRaft?[nodes.Count];

    // The position of the last committed entry; Raft's type Proposal serves here as a plain pair of index and term. As in Raft, a log that
    // has this entry has all earlier ones, too.
    private Proposal _lastCommitted = new(Index: 0, Term: 0);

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
        // A term must be new so that no two entries get the same index and term. In a group of one, all entries are in this server's own
        // log, so the term after its last entry is new enough, even if the server has led in that term before a crash.
        return _term = 1 + (nodes.Count == 1 ? server.Copy.Last().Term : _term);
    }

    /// <summary>Notes that one more server, which may be the leader itself, has saved an offer. The save that completes a majority can
    /// commit all of the offer's entries.</summary>
    public void Saved(Offer offer)
    {
        var last = offer.Copy.Last();
        // Commit nothing if any of these holds:
        // - This is not the save that completes a majority.
        // - A newer leader has been appointed, which might lack these entries.
        // - The last entry is of an older term, so another leader could still overwrite it (section 5.4.2 of the Raft paper). That can't
        //   happen to a single server, which therefore commits its old entries right after a restart, without waiting for a new command.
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
