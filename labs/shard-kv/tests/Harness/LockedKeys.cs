using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that other clients cope with the locks that a client leaves behind when it crashes in the middle of a
/// transaction.</summary>
/// <remarks>A transaction (<c>PutAllAsync</c>) locks its keys before it is decided. A client that finds a leftover lock must get that
/// transaction decided, and then release the lock. <c>UseLockedAsync</c> fails the trial if this takes too long. The cluster's history
/// can't represent transactions, so gets and puts here use <c>LookAsync</c> and <c>PutUnrecordedAsync</c>, which bypass it.</remarks>
internal static class LockedKeys
{
    /// <summary>Checks that transactions, and not only gets and puts, clear leftover locks: another client must be able to repeat the
    /// crashed client's transaction, even as its very first operation.</summary>
    /// <remarks>The cluster needs three groups.</remarks>
    public static async Task UseInTransactionAsync(ShardCluster cluster)
    {
        var (crashing, newcomer) = (cluster.Clients[0], cluster.Clients[^1]);
        List<Put> puts = [.. (await KeysAsync(cluster, "left")).Select(key => new Put(key, "new", 0))];
        // Crash right after the second request. Two requests can't lock keys in three groups, so the transaction is still undecided.
        crashing.CrashAt(EffectKind.Send, 2, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(crashing.PutAllAsync(puts));
        await TransactionScenarios.UseLockedAsync(cluster, newcomer, RetryUntilCommittedAsync());
        crashing.Restart();

        async Task RetryUntilCommittedAsync()
        {
            // All versions are right, so false can only mean that the crashed client's locks are still in the way.
            while (!await newcomer.PutAllAsync(puts))
                await cluster.PassAsync(100.Milliseconds());
        }
    }

    /// <summary>Checks that a put which is resent, and then runs into a lock, is not reported as refused.</summary>
    /// <remarks>The put is executed, but its reply is lost. Then another client locks the key and crashes. When the resend finds that lock,
    /// the writer must still remember that its put may have been executed, and return <c>Ok</c> or <c>Maybe</c>.</remarks>
    public static async Task AskAgainAsync(ShardCluster cluster)
    {
        var (crashing, writer) = (cluster.Clients[0], cluster.Clients[1]);
        string[] keys = await KeysAsync(cluster, "again");
        // Let both clients find the leader first, so that their next requests go straight to it.
        await writer.LookAsync(keys[0]);
        await crashing.LookAsync(keys[0]);

        // Cut only the direction toward the writer: its put is executed during the short wait, but no reply arrives.
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.Cut(server.Node, writer.Node);
        var put = writer.PutUnrecordedAsync(keys[0], "once", 0);
        await cluster.PassAsync(20.Milliseconds());

        // The other client crashes after its first request, which for most submissions locks this key. The wait lets that request arrive.
        var found = await crashing.LookAsync(keys[0]);
        crashing.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(
            crashing.PutAllAsync([new Put(keys[0], "never", found.Version), new Put(keys[1], "never", 0)]));
        await cluster.PassAsync(5.Milliseconds());

        // The writer's next resend gets a reply, and finds the key locked.
        cluster.Network.Heal();
        await TransactionScenarios.UseLockedAsync(cluster, writer, put);
        crashing.Restart();
        Rules.Maybe.Check(
            await put is PutResult.Ok or PutResult.Maybe,
            $"a put with the right version returned {await put}, but no other client has changed this key");
    }

    /// <summary>Returns one key for each group that owns shards, in no particular order of the groups.</summary>
    /// <remarks>The keys begin with <paramref name="name"/>, so a new name gives unused keys. Each call starts a controller, to query the
    /// owners.</remarks>
    public static async Task<string[]> KeysAsync(ShardCluster cluster, string name)
    {
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        return [.. Enumerable.Range(0, 1000).Select(i => $"{name} {i}").DistinctBy(key => owners[Shards.Of(key)])];
    }
}
