using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>One server of a fake Raft, on which students can test their service without a working Raft of their own.</summary>
/// <remarks>
/// <para>The fake keeps the contract of <see cref="IRaft"/> without votes or log repair. A shared <i>coordinator</i>, which sees all
/// servers at once, says who may lead and what is committed. The only request is an <i>offer</i>, which carries the leader's whole log. A
/// command goes through these steps:</para>
/// <list type="number">
/// <item><see cref="Propose"/> appends it to the leader's log, and <see cref="OfferAsync"/> sends that log to all followers.</item>
/// <item>Each follower saves the log, tells the coordinator, and replies (<see cref="OnOffer"/>).</item>
/// <item>At the save that completes a majority, the coordinator sets the offer's <c>IsCommitted</c> (<see cref="ModelLog.Saved"/>).</item>
/// <item>Once a majority has replied, the leader raises its commit index, <see cref="Known"/>, and applies the command
/// (<see cref="OnReply"/>). The followers get that commit index with a later offer.</item>
/// </list>
/// <para>A service must still meet the hard cases of a real Raft. So a server may learn of commits and of newer terms only through offers
/// and replies, which the simulated links delay and lose. A deposed leader, for example, keeps accepting commands that may be lost.</para>
/// <para>An instance lasts from a start of the server to its crash. A group of one leads from its start, and commits each command as soon
/// as it is saved.</para>
/// <para>The suite of <c>shard-kv</c> compiles this file too, and any change to the timing or the random draws changes the trials of stored
/// seeds in both labs.</para>
/// </remarks>
internal class ModelRaft : IRaft
{
    // With ticks of 50 ms, the election timeout is 300 to 600 ms, and a leader repeats its offer every 100 ms.
    private const int TicksWithoutLeaderMin = 6;
    private const int TicksWithoutLeaderMax = 12;
    private const int TicksBetweenOffers = 2;

    // The contract lets Raft deliver a snapshot in place of entries that the server has stored, but hasn't applied. A service must cope
    // with that, so a follower does it at one in this many opportunities.
    private const int NeedlessSnapshotOdds = 8;

    private static readonly TimeSpan Tick = 50.Milliseconds();

    // How long the leader's own save takes before it counts as a reply.
    private static readonly TimeSpan SaveTime = TimeSpan.FromMicroseconds(100);

    private readonly ModelLog _log; // The coordinator, which holds no entries. This server's own log is Copy.
    private readonly INode _node; // The timers and the disk, as a student's Raft would get them.
    private readonly IRaftHost _service;
    private readonly Random _random;
    private readonly int _incarnation;

    // Whether the service has yet to get SavedSnapshot, which came from the disk or from a leader.
    private bool _mustDeliverSnapshot;

    // Not null while LeadAfterNextOfferAsync is waiting.
    private TaskCompletionSource? _quickElection;

    /// <summary>Starts a server from the state on its disk, and registers it with its group.</summary>
    /// <param name="host">The service, to which committed entries are delivered.</param>
    public ModelRaft(ModelLog log, INode node, IRaftHost host)
    {
        (_log, _node, _service, Node) = (log, node, host, log.Nodes[node.Id]);
        (_incarnation, _random) = (Node.Incarnation, Node.World.RandomFor($"model {Node.Address}", Node.Incarnation));
        (Copy, SavedSnapshot) = (node.Persister.Load<LogCopy>() ?? new(SnapshotIndex: 0, SnapshotTerm: 0, []), node.Persister.Snapshot);
        (Known, _mustDeliverSnapshot) = (Copy.SnapshotIndex, Copy.SnapshotIndex > 0);
        Status = new(log.Terms[node.Id], IsLeader: false);
        log.Add(this);
        if (log.Nodes.Count == 1)
            BecomeLeader();
        else
            node.Start(TickAsync);
    }

    public RaftStatus Status { get; private set; }

    /// <summary>The simulator's handle on this server's machine, which shows what real code can't see, such as crashes and links.</summary>
    public SimulatedNode Node { get; }

    /// <summary>Whether this incarnation of the server is still running.</summary>
    /// <remarks>A crash can strike in the middle of a method, as at a save, and the method then still runs to its end. So check this
    /// property before doing anything that other servers could notice.</remarks>
    public bool IsAlive => Node.IsRunning && Node.Incarnation == _incarnation;

    /// <summary>This server's saved log: the index and term at which its snapshot ends, and the entries after that.</summary>
    /// <remarks>It is immutable. Its methods identify an entry by a <i>place</i>: an index and a term, in a
    /// <see cref="Proposal"/>.</remarks>
    public LogCopy Copy { get; private set; }

    public ReadOnlyMemory<byte> SavedSnapshot { get; private set; }

    /// <summary>The commit index: the last index that this server knows to be committed.</summary>
    public int Known { get; private set; }

    /// <summary>The last index that has been delivered to the service, as an entry or in a snapshot.</summary>
    public int Applied { get; private set; }

    public Proposal? Propose(ReadOnlyMemory<byte> command)
    {
        if (!Status.IsLeader)
            return null;
        var place = new Proposal(Copy.Last().Index + 1, Status.Term);
        Save(Copy with { Entries = [.. Copy.Entries, new(place.Index, place.Term, command.ToArray())] });
        _node.Start(() => OfferAsync());
        return place;
    }

    public void Snapshot(int index, ReadOnlyMemory<byte> snapshot)
    {
        // Copy.After drops the entries up to and including the index.
        if (index > Copy.SnapshotIndex && index <= Applied)
            Save(Copy.After(index), snapshot.ToArray());
    }

    /// <summary>Lets this server skip its election timeout once: it becomes the leader right after it has received an offer, provided that
    /// it can lead and that the group has no leader that reaches a majority.</summary>
    /// <remarks>A scenario uses this to make a deposed leader lead again before its service has noticed anything.</remarks>
    /// <returns>A task that completes at the instant of that election.</returns>
    public Task LeadAfterNextOfferAsync()
    {
        _quickElection = new TaskCompletionSource();
        return _quickElection.Task;
    }

    /// <summary>Sends this server's log to all other servers, if it still believes that it leads. It doesn't wait for their
    /// replies.</summary>
    /// <param name="confirmed">An action to run once a majority has acknowledged the offer. A subclass uses it to confirm that this server
    /// still leads, before it hands out a read index.</param>
    protected async Task OfferAsync(Action? confirmed = null)
    {
        if (!Status.IsLeader || !IsAlive)
            return;
        var offer = new Offer(this) { Confirmed = confirmed };
        // The leader counts toward both majorities: its save counts at once, and its own reply after SaveTime.
        _log.Saved(offer);
        // Fake a message: after the link's delay, unless the link loses it, call whichever server is running on the other node by then.
        foreach (var other in _log.Nodes.Where(other => other != Node))
            Node.World.Network.Carry(Node, other, isReply: false, () => _log.On(other)?.OnOffer(offer));
        await _node.Delay(SaveTime);
        OnReply(offer, offer.Term);
    }

    // The election timer and the heartbeat timer in one loop. Instead of waiting for heartbeats, a server asks the coordinator whether some
    // leader reaches a majority. Its election timeout runs down only while none does.
    private async Task TickAsync()
    {
        await _node.Delay(_random.Between(TimeSpan.Zero, Tick));
        // After a restart, the service gets the snapshot from the disk.
        Apply();
        for (int tick = 0, ticksLeft = RandomElectionTimeout(); IsAlive; tick++)
        {
            if (_log.IsLed)
                ticksLeft = RandomElectionTimeout();
            else if (--ticksLeft <= 0 && _log.CanLead(this))
                BecomeLeader();
            if (tick % TicksBetweenOffers == 0 && Status.IsLeader && NeedsToOffer())
                _node.Start(() => OfferAsync());
            await _node.Delay(Tick);
        }

        int RandomElectionTimeout() => _random.Next(TicksWithoutLeaderMin, TicksWithoutLeaderMax + 1);
    }

    private void BecomeLeader()
    {
        // The coordinator appoints this server, and returns its new term.
        Enter(_log.Name(this), isLeader: true);
        _node.Start(() => OfferAsync());
    }

    private void Enter(int term, bool isLeader)
    {
        if (_log.Nodes.Count > 1 && (isLeader || Status.IsLeader))
            _node.Log($"the model of Raft: this server {(isLeader ? "leads in" : "no longer leads, because it has heard of")} term {term}");
        (Status, _log.Terms[Node.Id]) = (new(term, isLeader), term);
    }

    // A leader sends its periodic offer only in these cases, so that the diagram of a run isn't cluttered with heartbeats:
    // - It has an entry of its own term that it doesn't know to be committed.
    // - Some running server is in another term, has a lower commit index, or lacks entries.
    private bool NeedsToOffer() => (Copy.Last() is var last && last.Term == Status.Term && last.Index > Known)
        || _log.Servers.Any(other => other.Status.Term != Status.Term || other.Known < Known || !other.Copy.Has(last));

    // Runs on the receiver of an offer. An offer from an older term is ignored, but gets a reply, which tells its sender the newer term.
    private void OnOffer(Offer offer)
    {
        if (offer.Term > Status.Term)
            Enter(offer.Term, isLeader: false);
        int term = Status.Term;
        if (offer.Term == term)
            AcceptOffer(offer);
        if (IsAlive)
            Node.World.Network.Carry(Node, offer.Leader.Node, isReply: true, () => offer.Leader.OnReply(offer, term));
        Apply();
        if (_quickElection is { } election && IsAlive && !_log.IsLed && _log.CanLead(this))
        {
            _quickElection = null;
            BecomeLeader();
            election.SetResult();
        }
    }

    // Brings this server's log and commit index up to date with an offer of the current term.
    private void AcceptOffer(Offer offer)
    {
        var (offered, snapshotIndex) = (offer.Copy, offer.Copy.SnapshotIndex);
        // First choose the entries. Copy.Has also counts every index that this server's snapshot covers. There are three cases:
        // - This log has the offer's last entry. Keep the log, because a longer offer may have overtaken this one.
        // - This log has the last entry of the leader's snapshot. Keep the local snapshot, and adopt the leader's entries (Copy.Like).
        // - Otherwise this server is too far behind, and must take the leader's log.
        var merged = Copy.Has(offered.Last()) ? Copy : Copy.Has(offered.PlaceOf(snapshotIndex)) ? Copy.Like(offered) : offered;
        // Then choose the snapshot to save with them. A server that is too far behind needs the leader's. Any other server takes it only
        // now and then, and never if the service has applied entries beyond it, because the contract forbids rolling the service back.
        if (!Copy.Has(offered.PlaceOf(snapshotIndex)))
            InstallSnapshot(offered);
        else if (snapshotIndex > Copy.SnapshotIndex && snapshotIndex >= Applied && _random.Next(NeedlessSnapshotOdds) == 0)
            InstallSnapshot(merged.After(snapshotIndex));
        else if (!ReferenceEquals(merged, Copy))
            Save(merged);
        Known = Math.Max(Known, offer.Known);
        if (IsAlive)
            _log.Saved(offer);

        void InstallSnapshot(LogCopy compacted)
        {
            Save(compacted, offer.Snapshot);
            _mustDeliverSnapshot = true;
        }
    }

    // Runs on the sender of an offer, with the term of the server that replied. Only the reply that completes a majority, while the sender
    // is still in the offer's term, can advance the commit index.
    private void OnReply(Offer offer, int term)
    {
        if (!IsAlive)
            return;
        if (term > Status.Term)
            Enter(term, isLeader: false);
        if (Status.Term != offer.Term || ++offer.Receipts != _log.Majority)
            return;
        Known = Math.Max(Known, offer.IsCommitted ? offer.Copy.Last().Index : 0);
        offer.Confirmed?.Invoke();
        Apply();
    }

    // Gives the service a pending snapshot, and then the committed entries that it lacks. The service gets copies of the bytes, because the
    // originals are shared with other servers.
    private void Apply()
    {
        if (_mustDeliverSnapshot)
        {
            (_mustDeliverSnapshot, Applied) = (false, Copy.SnapshotIndex);
            _service.ApplySnapshot(new(Applied, Copy.SnapshotTerm, SavedSnapshot.ToArray()));
        }

        while (Applied < Known)
        {
            var entry = Copy.At(++Applied);
            _service.Apply(entry with { Command = entry.Command.ToArray() });
        }
    }

    private void Save(LogCopy copy) => _node.Persister.Save(Copy = copy);

    private void Save(LogCopy copy, ReadOnlyMemory<byte> snapshot) => _node.Persister.Save(Copy = copy, SavedSnapshot = snapshot);
}
