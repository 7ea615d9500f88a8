using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Keys that a client has locked before it crashed, and what other clients can do with them.</summary>
internal static class LockedKeys
{
    /// <summary>Crashes a client in the middle of a transaction. Another client can change the same keys in a transaction, even if this is
    /// its first operation.</summary>
    public static async Task UseInTransactionAsync(ShardCluster cluster)
    {
        var (lost, newcomer) = (cluster.Clients[0], cluster.Clients[^1]);
        List<Put> puts = [.. (await KeysAsync(cluster, "left")).Select(key => new Put(key, "new", 0))];
        // Two messages can't reach three groups, so there is no decision yet.
        lost.CrashAt(EffectKind.Send, 2, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(lost.PutAllAsync(puts));
        await TransactionScenarios.UseLockedAsync(cluster, newcomer, RepeatAsync());
        lost.Restart();

        async Task RepeatAsync()
        {
            // All versions are right, so false can only mean that another client is in the way.
            while (!await newcomer.PutAllAsync(puts))
                await cluster.PassAsync(100.Milliseconds());
        }
    }

    /// <summary>A put is executed, but the answer gets lost. Then another client locks the key, and crashes. The first client asks again,
    /// finds the lock, and must still know that its put may have been executed.</summary>
    public static async Task AskAgainAsync(ShardCluster cluster)
    {
        var (lost, writer) = (cluster.Clients[0], cluster.Clients[1]);
        string[] keys = await KeysAsync(cluster, "again");
        // Both clerks find the leader first.
        await writer.LookAsync(keys[0]);
        await lost.LookAsync(keys[0]);
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.Cut(server.Node, writer.Node);
        var put = writer.PutUnrecordedAsync(keys[0], "once", 0);
        await cluster.PassAsync(20.Milliseconds());
        var found = await lost.LookAsync(keys[0]);
        lost.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(
            lost.PutAllAsync([new Put(keys[0], "never", found.Version), new Put(keys[1], "never", 0)]));
        await cluster.PassAsync(5.Milliseconds());
        cluster.Network.Heal();
        await TransactionScenarios.UseLockedAsync(cluster, writer, put);
        lost.Restart();
        Rules.Maybe.Check(
            await put is PutResult.Ok or PutResult.Maybe,
            $"a put with the right version returned {await put}, but no other client has changed this key");
    }

    /// <summary>Returns a new key of each group.</summary>
    public static async Task<string[]> KeysAsync(ShardCluster cluster, string name)
    {
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        return [.. Enumerable.Range(0, 1000).Select(i => $"{name} {i}").DistinctBy(key => owners[Shards.Of(key)])];
    }
}
