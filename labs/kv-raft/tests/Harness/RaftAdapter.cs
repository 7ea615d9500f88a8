using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Sits between the student's service and its Raft in the simulation, so that the tests can observe the calls in both
/// directions.</summary>
/// <remarks>
/// <para>The service sees this object as its <see cref="IRaft"/>, and Raft sees it as its <see cref="IRaftHost"/>. Each start of a server
/// (an <i>incarnation</i>) gets a new adapter. A command passes through it twice:</para>
/// <list type="number">
/// <item>The service calls <c>Propose</c>, which the adapter forwards to Raft.</item>
/// <item>Raft commits the entry and calls <c>Apply</c>. The adapter has it checked first, so that a bug in Raft is not blamed on the
/// service.</item>
/// <item>If <c>Propose</c> is still running, as can happen in a group of one, the service doesn't know the entry's index yet. A
/// <see cref="ProposeGuard"/> then defers the entry until <c>Propose</c> has returned.</item>
/// <item><see cref="DeliverToService"/> hands the entry to the service.</item>
/// </list>
/// <para>Entries and snapshots must reach the service in Raft's order, so send every callback through <see cref="DeliverAfterPropose"/>.
/// The virtual methods are for <see cref="ReadingAdapter"/>, which adds read indexes and can delay the last step.</para>
/// </remarks>
/// <param name="node">The node as the student's code sees it; <c>server.Node</c> is the simulator's view of the same node.</param>
/// <param name="server">The scenario's handle on the server, which keeps the counters that outlive a crash.</param>
/// <param name="raftChecker">Fails the trial if Raft applies entries out of order, or other entries than the other servers did.</param>
internal class RaftAdapter(INode node, Server server, IRaftHost raftChecker) : IRaft, IRaftHost
{
    private readonly int _incarnation = server.Node.Incarnation;
    private readonly ProposeGuard _guard = new(node, server.Node);
    private IRaft? _raft;
    private IRaftHost? _service;

    // The service should create a snapshot when it gets an entry while Raft's saved state is at or above LogLimit. This records the first
    // such entry and the size of that state, until a snapshot resets it to null. Only failure reports use it.
    private (TimeSpan At, int Index, long Bytes)? _snapshotDueSince;

    /// <summary>The <c>logLimit</c> that this incarnation's service was given: the size in bytes of Raft's saved state at which it should
    /// create a snapshot.</summary>
    /// <remarks><see cref="ServiceCluster"/> copies its own limit here when the server starts. The adapter doesn't enforce it.</remarks>
    public long LogLimit { get; set; } = long.MaxValue;

    /// <summary>Raft's current status; <see langword="null"/> until the service has started Raft.</summary>
    public RaftStatus? Status => _raft?.Status;

    /// <summary>The last index that Raft has applied. The service may not have received it yet.</summary>
    public int LastApplied { get; private set; }

    /// <summary>The last term in which Raft has accepted a command of the service; 0 if it has accepted none.</summary>
    public int LastProposalTerm { get; private set; }

    /// <summary>The trace event in which Raft last passed a snapshot to this incarnation, for a failed check to cite; 0 if there is
    /// none.</summary>
    public int SnapshotEvent { get; private set; }

    RaftStatus IRaft.Status => Raft.Status;

    /// <summary>The wrapped Raft: the student's, or the tests' model of Raft.</summary>
    public IRaft Raft => _raft ?? throw new InvalidOperationException("Raft was called before its constructor returned");

    /// <summary>Implements the service's <c>startRaft</c>: creates Raft with this adapter as its host, and returns the adapter in Raft's
    /// place.</summary>
    public virtual IRaft Start(IRaftHost service, Func<IRaftHost, IRaft> create)
    {
        if (_service is not null)
            throw new InvalidOperationException("startRaft was called twice; a server has only one Raft");
        _service = service;
        _raft = create(this);
        return this;
    }

    /// <summary>Adds to the failure report the entry after which the service should have created a snapshot, if there is such an entry.
    /// Call it just before failing.</summary>
    public void RemarkOnMissedSnapshot()
    {
        if (_snapshotDueSince is var (at, index, bytes))
            server.Node.Remark(at, $"gets Apply of index {index} with {bytes:N0} bytes saved, and creates no snapshot from then on");
    }

    Proposal? IRaft.Propose(ReadOnlyMemory<byte> command)
    {
        var proposal = _guard.Propose(Raft, command);
        LastProposalTerm = proposal?.Term ?? LastProposalTerm;
        return proposal;
    }

    void IRaft.Snapshot(int index, ReadOnlyMemory<byte> snapshot)
    {
        // A crashed server's code runs on until its next await, without any effect. Don't count its snapshots.
        if (server.IsUp && server.Node.Incarnation == _incarnation)
            server.Snapshots++;
        _snapshotDueSince = null;
        _guard.Snapshot(Raft, index, snapshot);
    }

    void IRaftHost.Apply(ApplyMessage message)
    {
        raftChecker.Apply(message);
        LastApplied = message.Index;
        DeliverAfterPropose(() =>
        {
            // ShowApplying doesn't affect the run. It lets a failure report name the first index at which two servers' state machines
            // differ.
            server.Node.ShowApplying<IStateMachine>(message.Index, message.Term);
            if (server.Node.PersistedSize >= LogLimit)
                _snapshotDueSince ??= (server.Node.World.Now, message.Index, server.Node.PersistedSize);
            _service!.Apply(message);
        });
    }

    void IRaftHost.ApplySnapshot(SnapshotMessage message)
    {
        SnapshotEvent = server.Node.ShowRestoring(message.LastIncludedIndex, message.Snapshot);
        raftChecker.ApplySnapshot(message);
        LastApplied = message.LastIncludedIndex;
        _snapshotDueSince = null;
        DeliverAfterPropose(() =>
        {
            server.Node.ShowApplying<IStateMachine>(message.LastIncludedIndex, isSnapshot: true);
            _service!.ApplySnapshot(message);
        });
    }

    /// <summary>Delivers a callback from Raft to the service, once the guard has let it through. An override may delay callbacks, but must
    /// keep their order.</summary>
    protected virtual void DeliverToService(Action call) => call();

    private void DeliverAfterPropose(Action call) => _guard.Pass(() => DeliverToService(call));
}
