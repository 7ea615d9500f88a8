using Labs.Framework;

namespace Labs.KvRaftLab;

/// <summary>The state machine that holds the data: a value and a version for each key.</summary>
/// <remarks><see cref="LabCodec"/> turns commands, answers and snapshots into bytes, and back.</remarks>
internal sealed class KeyValueMachine : IStateMachine
{
    // TODO(B): add the table. The same commands must lead to the same state on every server.

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        // TODO(B): execute a get or a put. LabCodec.Decode<YourCommand>(command) returns the record that the server has encoded, and
        // LabCodec.Encode(answer) turns your answer into bytes.
        throw new NotImplementedException("KeyValueMachine.Apply: part B is not written yet");
    }

    public ReadOnlyMemory<byte> Snapshot()
    {
        // TODO(C): encode everything that the machine knows. What would go wrong without the versions?
        throw new NotImplementedException("KeyValueMachine.Snapshot: part C is not written yet");
    }

    public void Restore(ReadOnlyMemory<byte> snapshot)
    {
        // TODO(C): replace everything with the content of the snapshot.
        throw new NotImplementedException("KeyValueMachine.Restore: part C is not written yet");
    }
}
