using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The guard between a service and its Raft, which ensures that the service gets no call from inside <c>Propose</c>.</summary>
/// <remarks>A single server's Raft may apply a command there, but the service needs the command's index first.</remarks>
/// <param name="node">The server's node, simulated or real.</param>
internal sealed class ProposeGuard(INode node)
{
    private readonly Queue<Action> _held = new();
    private bool _isProposing;

    /// <summary>Passes a command of the service on to Raft.</summary>
    public Proposal? Propose(IRaft raft, ReadOnlyMemory<byte> command)
    {
        _isProposing = true;
        var place = raft.Propose(command);
        _isProposing = false;
        return place;
    }

    /// <summary>Passes a call of Raft on to the service: at once, or in order after <c>Propose</c> has returned.</summary>
    public void Pass(Action call)
    {
        if (!_isProposing && _held.Count == 0)
        {
            call();
            return;
        }

        _held.Enqueue(call);
        node.Start(() =>
        {
            _held.Dequeue().Invoke();
            return Task.CompletedTask;
        });
    }

    /// <summary>Returns the host through which Raft calls the service.</summary>
    public IRaftHost ForRaft(IRaftHost service) => new GuardedHost(this, service);

    /// <summary>Returns the Raft that the service calls.</summary>
    /// <param name="raft">The student's Raft, or the model.</param>
    /// <param name="offersReads">Whether the service may ask for read indexes, if that Raft has them.</param>
    public IRaft ForService(IRaft raft, bool offersReads) =>
        offersReads && raft is IRaftReads reads ? new GuardedReads(this, reads) : new GuardedRaft(this, raft);

    private sealed class GuardedHost(ProposeGuard guard, IRaftHost service) : IRaftHost
    {
        public void Apply(ApplyMessage message) => guard.Pass(() => service.Apply(message));

        public void ApplySnapshot(SnapshotMessage message) => guard.Pass(() => service.ApplySnapshot(message));

        public void ApplyMembers(MembersMessage message) => guard.Pass(() => service.ApplyMembers(message));
    }

    private class GuardedRaft(ProposeGuard guard, IRaft raft) : IRaft
    {
        public RaftStatus Status => raft.Status;

        public Proposal? Propose(ReadOnlyMemory<byte> command) => guard.Propose(raft, command);

        public void Snapshot(int index, ReadOnlyMemory<byte> snapshot) => raft.Snapshot(index, snapshot);
    }

    private sealed class GuardedReads(ProposeGuard guard, IRaftReads raft) : GuardedRaft(guard, raft), IRaftReads
    {
        private readonly IRaftReads _raft = raft;

        public Task<int?> ReadIndexAsync() => _raft.ReadIndexAsync();

        public void UseLeases() => _raft.UseLeases();
    }
}
