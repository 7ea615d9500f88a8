using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>A clerk of the configuration store, for a student's clerk or controller on the same node.</summary>
/// <param name="node">The node.</param>
/// <param name="address">The store's address.</param>
/// <param name="isReadOnly">Whether the clerk refuses puts. Otherwise, a student's clerk could keep all keys in the store, which never
/// fails.</param>
/// <param name="breakpoint">The place at which a scenario stops the caller; null if it never does.</param>
internal sealed class StoreClerk(INode node, string address, bool isReadOnly, StoreBreakpoint? breakpoint = null) : IClerk
{
    private static readonly TimeSpan Pause = 10.Milliseconds();

    private readonly IPeer _store = node.Connect(address);

    public async Task<GetReply> GetAsync(string key)
    {
        var (reply, _) = await AskAsync(key, null, 0);
        return new GetReply(reply.Version > 0 ? GetStatus.Ok : GetStatus.NoKey, reply.Value, reply.Version);
    }

    public async Task<PutResult> PutAsync(string key, string value, long version)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (isReadOnly)
            throw new InvalidOperationException("a clerk can only read the configuration store; clients' keys belong in the groups");
        var (reply, isFirst) = await AskAsync(key, value, version);
        if (reply.IsDone)
            return PutResult.Ok;
        if (reply.Version == 0)
            return PutResult.NoKey;
        return isFirst ? PutResult.VersionMismatch : PutResult.Maybe;
    }

    private async Task<(StoreReply Reply, bool IsFirst)> AskAsync(string key, string? value, long version)
    {
        bool hasPlaces = breakpoint?.NoteCall(key, isPut: value is not null) ?? false;
        await PassBreakpointAsync(hasPlaces);
        for (var isFirst = true; ; isFirst = false)
        {
            if (await _store.CallAsync(new StoreRequest(key, value, version, node.Random.NextInt64())) is { } reply)
            {
                await PassBreakpointAsync(hasPlaces);
                return (reply, isFirst);
            }

            await node.Delay(Pause);
        }
    }

    private Task PassBreakpointAsync(bool hasPlaces) => hasPlaces ? breakpoint!.PassAsync(node) : Task.CompletedTask;
}
