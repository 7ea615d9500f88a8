using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The suite's client library for the configuration store, which is handed to the constructors of the student's clerk and
/// controller.</summary>
/// <remarks>It runs on the caller's node, and resends each request until the store replies. Like a clerk of <c>kv-raft</c>, it returns
/// <c>Maybe</c> if a resent put finds another version, because the earlier attempt may have been executed.</remarks>
/// <param name="node">The caller's node.</param>
/// <param name="address">The store's address.</param>
/// <param name="isReadOnly">Whether puts throw. This is set for a student's clerk, which could otherwise cheat by keeping all keys in the
/// store, since the store never fails.</param>
/// <param name="breakpoint">Lets a scenario stop the caller just before or after a call; null if no scenario does.</param>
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
        var (reply, isFirstAttempt) = await AskAsync(key, value, version);
        if (reply.IsDone)
            return PutResult.Ok;
        if (reply.Version == 0)
            return PutResult.NoKey;
        return isFirstAttempt ? PutResult.VersionMismatch : PutResult.Maybe;
    }

    // Sends a request until the store replies. A null value makes the request a get.
    private async Task<(StoreReply Reply, bool IsFirstAttempt)> AskAsync(string key, string? value, long version)
    {
        bool hasStopPoints = breakpoint?.RecordCall(key, isPut: value is not null) ?? false;
        await PassBreakpointAsync(hasStopPoints);
        for (var isFirstAttempt = true; ; isFirstAttempt = false)
        {
            // Each attempt gets a new random ID, so the store filters out only the network's duplicates, and not these resends.
            if (await _store.CallAsync(new StoreRequest(key, value, version, node.Random.NextInt64())) is { } reply)
            {
                await PassBreakpointAsync(hasStopPoints);
                return (reply, isFirstAttempt);
            }

            await node.Delay(Pause);
        }
    }

    private Task PassBreakpointAsync(bool hasStopPoints) => hasStopPoints ? breakpoint!.PassAsync(node) : Task.CompletedTask;
}
