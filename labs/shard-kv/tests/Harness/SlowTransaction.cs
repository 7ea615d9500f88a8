namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a reader never sees only one of a transaction's two puts.</summary>
/// <remarks>On a fast network, two separate puts would land too close together for a reader to notice. So the writer's links are slowed
/// down, while another client keeps reading both keys.</remarks>
internal static class SlowTransaction
{
    /// <summary>Runs two transactions on new keys in two groups: one without competition, and then a slow one while another client
    /// reads.</summary>
    /// <param name="cluster">A cluster without faults, with at least two groups. Its last two clients must be idle.</param>
    /// <param name="log">Records and checks the operations of all clients.</param>
    public static async Task CheckAsync(ShardCluster cluster, TransactionLog log)
    {
        using var story = cluster.World.Announce(
            "a client makes a transaction on new keys of two groups, and then another client reads them");
        cluster.Patience = null;
        var (writer, reader) = (cluster.Clients[^1], cluster.Clients[^2]);
        string[] keys = (await LockedKeys.KeysAsync(cluster, "pair"))[..2];
        var alone = log.TransactAsync(writer, keys, _ => true);
        await cluster.FinishAsync($"{writer}", alone);
        Rules.AllOrNothing.Check(await alone, $"only {writer} uses its keys, and all versions are right, but PutAllAsync returned False");

        var reads = log.ReadAsync(reader, keys);
        await cluster.FinishAsync($"{reader}", reads);
        cluster.World.Announce("a client keeps reading two keys while another client's transaction changes them over slow links");
        // The delays differ, so that even requests that are sent together arrive at different times.
        await SlowDownAsync(keys[0], 20.Milliseconds());
        await SlowDownAsync(keys[1], 50.Milliseconds());
        var slowTransaction = log.TransactAsync(writer, await reads, _ => true);
        var both = Task.WhenAll(slowTransaction, KeepReadingAsync());
        await cluster.WithinAsync(Rules.OldLocks, "a transaction and the gets of its keys to finish", $"{writer} and {reader}", both);
        cluster.Network.Heal();
        log.Check();

        async Task SlowDownAsync(string key, TimeSpan delay)
        {
            int owner = (await cluster.AddController().QueryAsync()).Owners[Shards.Of(key)];
            foreach (var server in cluster.Groups[owner - 1].Servers)
                cluster.Network.SetLatency(writer.Node, server.Node, delay, delay);
        }

        async Task KeepReadingAsync()
        {
            while (!slowTransaction.IsCompleted)
            {
                await log.ReadAsync(reader, keys);
                await cluster.PassAsync(5.Milliseconds());
            }
        }
    }
}
