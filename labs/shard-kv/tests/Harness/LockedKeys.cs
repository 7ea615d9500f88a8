using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that other clients cope with the locks that a client leaves behind when it crashes in the middle of a
/// transaction.</summary>
internal static class LockedKeys
{
    /// <summary>Checks that transactions, and not only gets and puts, clear leftover locks: another client must be able to repeat the
    /// crashed client's transaction, even as its very first operation.</summary>
    /// <remarks>The cluster needs three groups.</remarks>
    public static async Task UseInTransactionAsync(ShardCluster cluster)
    {
        var (crashing, newcomer) = (cluster.Clients[0], cluster.Clients[^1]);
        List<Put> puts = [.. (await KeysAsync(cluster, "left")).Select(key => new Put(key, "new", 0))];
        // Two messages can't lock keys in three groups, so the client crashes before its transaction is decided.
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
    /// the first client must still remember that its put may have been executed.</remarks>
    public static async Task AskAgainAsync(ShardCluster cluster)
    {
        var (crashing, writer) = (cluster.Clients[0], cluster.Clients[1]);
        string[] keys = await KeysAsync(cluster, "again");
        // Let both clients find the leader first, so that their next requests go straight to it.
        await writer.LookAsync(keys[0]);
        await crashing.LookAsync(keys[0]);

        // Cut only the direction toward the writer: its put is executed, but no reply arrives.
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.Cut(server.Node, writer.Node);
        var put = writer.PutUnrecordedAsync(keys[0], "once", 0);
        await cluster.PassAsync(20.Milliseconds());

        // The other client crashes after its first request, which for most submissions locks this key.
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

    /// <summary>Returns one key for each group that owns shards. The keys begin with <paramref name="name"/>, so a new name gives unused
    /// keys.</summary>
    public static async Task<string[]> KeysAsync(ShardCluster cluster, string name)
    {
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        return [.. Enumerable.Range(0, 1000).Select(i => $"{name} {i}").DistinctBy(key => owners[Shards.Of(key)])];
    }
}
