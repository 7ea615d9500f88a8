using Labs.KvRaftLab;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Passes what Raft commits on to the student's replicated state machine, and records the index.</summary>
internal sealed class AppliedHost(IRaftHost host, Server server) : IRaftHost
{
    public void Apply(ApplyMessage message)
    {
        server.Node.ShowApplying<IStateMachine>(message.Index);
        host.Apply(message);
        server.AppliedIndex = message.Index;
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        server.Node.ShowApplying<IStateMachine>(message.LastIncludedIndex, isSnapshot: true);
        host.ApplySnapshot(message);
        server.AppliedIndex = message.LastIncludedIndex;
    }
}
