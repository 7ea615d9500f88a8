using Labs.Framework;
using Labs.KvRaftLab;

namespace Labs.ShardKvLab;

/// <summary>The state machine of a group: the content of its shards, and what it has to know about all others.</summary>
/// <remarks><see cref="LabCodec"/> turns commands, answers and snapshots into bytes, and back.</remarks>
internal sealed class ShardMachine : IStateMachine
{
    // TODO(A): add what the group knows about each shard. Keep what moves with the shard in one record.

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        // TODO(A): execute gets and puts, as in kv-raft, but refuse them if this group doesn't serve the shard.
        // TODO(A): execute the controller's orders: freeze, install, delete. Each one can arrive late, or twice. What must happen then?
        // TODO(D): execute the commands of transactions: lock, decide, release.
        throw new NotImplementedException("ShardMachine.Apply: part A is not written yet");
    }

    public ReadOnlyMemory<byte> Snapshot()
    {
        // TODO(A): encode everything that the machine knows, also about shards that it doesn't serve.
        throw new NotImplementedException("ShardMachine.Snapshot: part A is not written yet");
    }

    public void Restore(ReadOnlyMemory<byte> snapshot)
    {
        // TODO(A): replace everything with the content of the snapshot.
        throw new NotImplementedException("ShardMachine.Restore: part A is not written yet");
    }
}
