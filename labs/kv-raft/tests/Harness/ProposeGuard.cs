using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Sits between a service and its Raft, and ensures that Raft never calls back into the service from inside
/// <c>Propose</c>.</summary>
/// <remarks>
/// <para>In a group of one server, Raft may commit and apply a command before <c>Propose</c> returns. But the service needs the index that
/// <c>Propose</c> returns in order to register its waiting caller, and would miss the answer. So the guard defers such callbacks, and keeps
/// their order.</para>
/// <para>The suite of shard-kv compiles this file too, so it must not use other types of this suite.</para>
/// </remarks>
/// <param name="node">The server's node, simulated or real.</param>
/// <param name="simulated">The simulator's view of that node, which is told of each proposal and snapshot for the sake of failure reports;
/// null on a real node.</param>
internal sealed class ProposeGuard(INode node, SimulatedNode? simulated = null)
{
    private readonly Queue<Action> _deferred = new();
    private bool _isProposing;

    /// <summary>Calls Raft's <c>Propose</c>, and defers any callbacks that Raft makes meanwhile.</summary>
    public Proposal? Propose(IRaft raft, ReadOnlyMemory<byte> command)
    {
        _isProposing = true;
        var proposal = raft.Propose(command);
        _isProposing = false;
        if (proposal is not null)
            simulated?.ShowProposal(proposal.Index, proposal.Term);
        return proposal;
    }

    /// <summary>Calls Raft's <c>Snapshot</c>.</summary>
    public void Snapshot(IRaft raft, int index, ReadOnlyMemory<byte> snapshot)
    {
        using (simulated?.ShowSnapshot(index, snapshot))
            raft.Snapshot(index, snapshot);
    }

    /// <summary>Delivers a callback from Raft to the service. It runs at once, unless <c>Propose</c> is running or earlier callbacks are
    /// still deferred.</summary>
    public void Pass(Action call)
    {
        if (!_isProposing && _deferred.Count == 0)
        {
            call();
            return;
        }

        // node.Start runs a background task, never before the current code has ended or reached an await, and so after Propose has
        // returned. These tasks may run in any order, so each delivers the oldest callback, not its own.
        _deferred.Enqueue(call);
        node.Start(() =>
        {
            _deferred.Dequeue().Invoke();
            return Task.CompletedTask;
        });
    }

    /// <summary>Wraps the service in the host to hand to Raft.</summary>
    public IRaftHost ForRaft(IRaftHost service) => new GuardedHost(this, service);

    /// <summary>Wraps Raft in the object to hand to the service.</summary>
    /// <param name="raft">The student's Raft, or the tests' model of Raft.</param>
    /// <param name="offersReads">Whether the wrapper implements <see cref="IRaftReads"/>, provided that this Raft does.</param>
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

        public void Snapshot(int index, ReadOnlyMemory<byte> snapshot) => guard.Snapshot(raft, index, snapshot);
    }

    private sealed class GuardedReads(ProposeGuard guard, IRaftReads raft) : GuardedRaft(guard, raft), IRaftReads
    {
        private readonly IRaftReads _raft = raft;

        public Task<int?> ReadIndexAsync() => _raft.ReadIndexAsync();

        public void UseLeases() => _raft.UseLeases();
    }
}
