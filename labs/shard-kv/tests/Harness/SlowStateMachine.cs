using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Limits a server's throughput, by making commands queue up and take a fixed time each, as they would on a disk.</summary>
/// <remarks>Computing takes no virtual time. Without this wrapper, one group could serve any number of clients, and a test couldn't tell
/// whether more groups do more work.</remarks>
/// <param name="node">The server's node.</param>
/// <param name="machine">The student's replicated state machine, which receives each command after the delay.</param>
/// <param name="commandTime">The time for one command.</param>
internal sealed class SlowStateMachine(INode node, IReplicatedStateMachine machine, TimeSpan commandTime) : IReplicatedStateMachine
{
    private readonly long _start = node.Clock.GetTimestamp();

    // The time, measured from _start, at which the last queued command will be passed on.
    private TimeSpan _busyUntil;

    public async Task<ReadOnlyMemory<byte>?> SubmitAsync(ReadOnlyMemory<byte> command)
    {
        var now = node.Clock.GetElapsedTime(_start);
        _busyUntil = (_busyUntil > now ? _busyUntil : now) + commandTime;
        await node.Delay(_busyUntil - now);
        return await machine.SubmitAsync(command);
    }
}
