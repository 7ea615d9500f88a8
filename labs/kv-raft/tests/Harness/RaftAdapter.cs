using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The connection between a service and its Raft until the server crashes. Each calls the other through this object.</summary>
/// <remarks>Calls from Raft are checked first, so that a failure names the part with the bug.</remarks>
/// <param name="node">The server's node.</param>
/// <param name="server">The server.</param>
/// <param name="watch">The tester's observer, which checks everything that Raft applies.</param>
internal class RaftAdapter(INode node, Server server, IRaftHost watch) : IRaft, IRaftHost
{
    private readonly int _life = server.Node.Incarnation;
    private readonly ProposeGuard _guard = new(node);
    private IRaft? _raft;
    private IRaftHost? _service;

    // The first entry since the last snapshot that the service got while a snapshot was due.
    private (TimeSpan At, int Index, long Bytes)? _firstDue;

    /// <summary>The limit that the service has got.</summary>
    public long LogLimit { get; set; } = long.MaxValue;

    /// <summary>The Raft's current status; <see langword="null"/> if none was started.</summary>
    public RaftStatus? Status => _raft?.Status;

    /// <summary>The last index that Raft has applied.</summary>
    public int LastApplied { get; private set; }

    /// <summary>The last term in which Raft has accepted a command of the service; 0 if it has accepted none.</summary>
    public int LastProposalTerm { get; private set; }

    RaftStatus IRaft.Status => Raft.Status;

    /// <summary>The student's Raft.</summary>
    public IRaft Raft => _raft ?? throw new InvalidOperationException("Raft was called before its constructor returned");

    /// <summary>Starts Raft for a service.</summary>
    public virtual IRaft Start(IRaftHost service, Func<IRaftHost, IRaft> create)
    {
        if (_service is not null)
            throw new InvalidOperationException("startRaft was called twice; a server has only one Raft");
        _service = service;
        _raft = create(this);
        return this;
    }

    /// <summary>Lets the report of the failure that follows show the first entry after which the service should have created a
    /// snapshot.</summary>
    public void RemarkOnMissedSnapshot()
    {
        if (_firstDue is var (at, index, bytes))
            server.Node.Remark(at, $"gets Apply of index {index} with {bytes:N0} bytes saved, and creates no snapshot from then on");
    }

    Proposal? IRaft.Propose(ReadOnlyMemory<byte> command)
    {
        var place = _guard.Propose(Raft, command);
        LastProposalTerm = place?.Term ?? LastProposalTerm;
        return place;
    }

    void IRaft.Snapshot(int index, ReadOnlyMemory<byte> snapshot)
    {
        // Snapshots of a crashed server don't count.
        if (server.IsUp && server.Node.Incarnation == _life)
            server.Snapshots++;
        _firstDue = null;
        Raft.Snapshot(index, snapshot);
    }

    void IRaftHost.Apply(ApplyMessage message)
    {
        watch.Apply(message);
        LastApplied = message.Index;
        PassAfterPropose(() =>
        {
            server.Node.ShowApplying<IStateMachine>(message.Index);
            if (server.Node.PersistedSize >= LogLimit)
                _firstDue ??= (server.Node.World.Now, message.Index, server.Node.PersistedSize);
            _service!.Apply(message);
        });
    }

    void IRaftHost.ApplySnapshot(SnapshotMessage message)
    {
        watch.ApplySnapshot(message);
        LastApplied = message.LastIncludedIndex;
        _firstDue = null;
        PassAfterPropose(() =>
        {
            server.Node.ShowApplying<IStateMachine>(message.LastIncludedIndex, isSnapshot: true);
            _service!.ApplySnapshot(message);
        });
    }

    /// <summary>Passes a call of Raft on to the service.</summary>
    protected virtual void Pass(Action call) => call();

    private void PassAfterPropose(Action call) => _guard.Pass(() => Pass(call));
}
