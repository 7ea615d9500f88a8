using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>One server of the model of Raft, from its start to its crash. It follows the group's <see cref="ModelLog"/>, but learns of it
/// only as fast as its links allow.</summary>
/// <remarks>A group with a single server leads from its start, and commits each command as soon as it is saved.</remarks>
internal class ModelRaft : IRaft
{
    // The group is without a leader for 300 to 600 ms, and a leader repeats its offer every 100 ms.
    private const int TicksWithoutLeaderMin = 6;
    private const int TicksWithoutLeaderMax = 12;
    private const int TicksBetweenOffers = 2;

    // The contract allows a snapshot in place of commands that a server has, but hasn't applied.
    private const int NeedlessSnapshotOdds = 8;

    private static readonly TimeSpan Tick = 50.Milliseconds();
    private static readonly TimeSpan SaveTime = TimeSpan.FromMicroseconds(100);

    private readonly ModelLog _log;
    private readonly INode _node;
    private readonly IRaftHost _host;
    private readonly Random _random;
    private readonly int _life;
    private bool _isSnapshotDue;
    private TaskCompletionSource? _quickElection;

    /// <summary>Starts a server of a group.</summary>
    public ModelRaft(ModelLog log, INode node, IRaftHost host)
    {
        (_log, _node, _host, Node) = (log, node, host, log.Nodes[node.Id]);
        (_life, _random) = (Node.Incarnation, Node.World.RandomFor($"model {Node.Address}", Node.Incarnation));
        (Copy, SavedSnapshot) = (node.Persister.Load<LogCopy>() ?? new(0, 0, []), node.Persister.Snapshot);
        (Known, _isSnapshotDue) = (Copy.SnapshotIndex, Copy.SnapshotIndex > 0);
        Status = new(log.Terms[node.Id], IsLeader: false);
        log.Add(this);
        if (log.Nodes.Count == 1)
            Lead();
        else
            node.Start(TickAsync);
    }

    public RaftStatus Status { get; private set; }

    public SimulatedNode Node { get; }

    /// <summary>Whether the server has not crashed. After a crash, its code runs to the end of the event.</summary>
    public bool IsAlive => Node.IsRunning && Node.Incarnation == _life;

    public LogCopy Copy { get; private set; }

    public ReadOnlyMemory<byte> SavedSnapshot { get; private set; }

    /// <summary>The last index that this server knows to be committed.</summary>
    public int Known { get; private set; }

    /// <summary>The last index that the service has got.</summary>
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
        if (index > Copy.SnapshotIndex && index <= Applied)
            Save(Copy.After(index), snapshot.ToArray());
    }

    /// <summary>Lets this server win an election that takes no time, as soon as it has got an offer while the group has no leader that
    /// reaches a majority.</summary>
    /// <returns>A task that completes at the instant of that election.</returns>
    public Task LeadAfterNextOfferAsync()
    {
        _quickElection = new TaskCompletionSource();
        return _quickElection.Task;
    }

    /// <summary>Offers this server's copy to the others, if it still believes that it leads.</summary>
    /// <param name="confirmed">The action to run once a majority has taken it.</param>
    protected async Task OfferAsync(Action? confirmed = null)
    {
        if (!Status.IsLeader || !IsAlive)
            return;
        var offer = new Offer(this) { Confirmed = confirmed };
        _log.Saved(offer);
        foreach (var other in _log.Nodes.Where(other => other != Node))
            Node.World.Network.Carry(Node, other, isReply: false, () => _log.On(other)?.Consider(offer));
        await _node.Delay(SaveTime);
        Hear(offer, offer.Term);
    }

    private async Task TickAsync()
    {
        await _node.Delay(_random.Between(TimeSpan.Zero, Tick));
        Apply();
        for (int tick = 0, left = Patience(); IsAlive; tick++)
        {
            if (_log.IsLed)
                left = Patience();
            else if (--left <= 0 && _log.CanLead(this))
                Lead();
            if (tick % TicksBetweenOffers == 0 && Status.IsLeader && HasNews())
                _node.Start(() => OfferAsync());
            await _node.Delay(Tick);
        }

        int Patience() => _random.Next(TicksWithoutLeaderMin, TicksWithoutLeaderMax + 1);
    }

    private void Lead()
    {
        Enter(_log.Name(this), isLeader: true);
        _node.Start(() => OfferAsync());
    }

    private void Enter(int term, bool isLeader)
    {
        if (_log.Nodes.Count > 1 && (isLeader || Status.IsLeader))
            _node.Log($"the model of Raft: this server {(isLeader ? "leads in" : "no longer leads, because it has heard of")} term {term}");
        (Status, _log.Terms[Node.Id]) = (new(term, isLeader), term);
    }

    // An idle group does nothing, so that a picture shows only what matters to the service.
    private bool HasNews() => (Copy.Last() is var last && last.Term == Status.Term && last.Index > Known)
        || _log.Servers.Any(other => other.Status.Term != Status.Term || other.Known < Known || !other.Copy.Has(last));

    private void Consider(Offer offer)
    {
        if (offer.Term > Status.Term)
            Enter(offer.Term, isLeader: false);
        int term = Status.Term;
        if (offer.Term == term)
            Take(offer);
        if (IsAlive)
            Node.World.Network.Carry(Node, offer.Leader.Node, isReply: true, () => offer.Leader.Hear(offer, term));
        Apply();
        if (_quickElection is { } election && IsAlive && !_log.IsLed && _log.CanLead(this))
        {
            _quickElection = null;
            Lead();
            election.SetResult();
        }
    }

    private void Take(Offer offer)
    {
        var (theirs, index) = (offer.Copy, offer.Copy.SnapshotIndex);
        var copy = Copy.Has(theirs.Last()) ? Copy : Copy.Has(theirs.PlaceOf(index)) ? Copy.Like(theirs) : theirs;
        if (!Copy.Has(theirs.PlaceOf(index)))
            Install(theirs);
        else if (index > Copy.SnapshotIndex && index >= Applied && _random.Next(NeedlessSnapshotOdds) == 0)
            Install(copy.After(index));
        else if (!ReferenceEquals(copy, Copy))
            Save(copy);
        Known = Math.Max(Known, offer.Known);
        if (IsAlive)
            _log.Saved(offer);

        void Install(LogCopy shorter)
        {
            Save(shorter, offer.Snapshot);
            _isSnapshotDue = true;
        }
    }

    private void Hear(Offer offer, int term)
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

    private void Apply()
    {
        if (_isSnapshotDue)
        {
            (_isSnapshotDue, Applied) = (false, Copy.SnapshotIndex);
            _host.ApplySnapshot(new(Applied, Copy.SnapshotTerm, SavedSnapshot.ToArray()));
        }

        while (Applied < Known)
        {
            var entry = Copy.At(++Applied);
            _host.Apply(entry with { Command = entry.Command.ToArray() });
        }
    }

    private void Save(LogCopy copy) => _node.Persister.Save(Copy = copy);

    private void Save(LogCopy copy, ReadOnlyMemory<byte> snapshot) => _node.Persister.Save(Copy = copy, SavedSnapshot = snapshot);
}
