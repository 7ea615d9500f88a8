using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A replicated state machine on a server that needs some time for each command, like a disk. Without it, computing takes no time
/// in the simulation, and one group could serve any number of clients.</summary>
/// <param name="node">The server's node.</param>
/// <param name="machine">The student's replicated state machine.</param>
/// <param name="commandTime">The time for one command.</param>
internal sealed class SlowStateMachine(INode node, IReplicatedStateMachine machine, TimeSpan commandTime) : IReplicatedStateMachine
{
    private readonly long _start = node.Clock.GetTimestamp();
    private TimeSpan _free;

    public async Task<ReadOnlyMemory<byte>?> SubmitAsync(ReadOnlyMemory<byte> command)
    {
        var now = node.Clock.GetElapsedTime(_start);
        _free = (_free > now ? _free : now) + commandTime;
        await node.Delay(_free - now);
        return await machine.SubmitAsync(command);
    }
}
