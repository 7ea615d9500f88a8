using Labs.KvRaftLab;
using Labs.RaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Sits between Raft and the student's replicated state machine, and tracks how much of the log a server has applied.</summary>
/// <remarks>Tests use <see cref="Server.AppliedIndex"/> to tell whether a group has executed a command, without knowing the student's
/// commands. <c>ShowApplying</c> lets a failure report name the first index at which two replicas differ, and must be called before the
/// student's code gets the entry.</remarks>
internal sealed class AppliedHost(IRaftHost host, Server server) : IRaftHost
{
    public void Apply(ApplyMessage message)
    {
        server.Node.ShowApplying<IStateMachine>(message.Index, message.Term);
        host.Apply(message);
        server.AppliedIndex = message.Index;
    }

    public void ApplySnapshot(SnapshotMessage message)
    {
        server.SnapshotEvent = server.Node.ShowRestoring(message.LastIncludedIndex, message.Snapshot);
        server.Node.ShowApplying<IStateMachine>(message.LastIncludedIndex, isSnapshot: true);
        host.ApplySnapshot(message);
        server.AppliedIndex = message.LastIncludedIndex;
    }
}
