namespace Labs.ShardKvLab.Tests;

/// <summary>A transaction whose messages are so slow that another client would see each of its puts, if they were separate.</summary>
internal static class SlowTransaction
{
    /// <summary>Lets a client change new keys of two groups twice: first alone, and then over slow links, while another client keeps
    /// reading them.</summary>
    /// <param name="cluster">The service, with at least two groups and without faults. Its last two clients must be idle.</param>
    /// <param name="log">The operations of all clients.</param>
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
        // With different delays, even requests that are sent together arrive apart.
        await SlowDownAsync(keys[0], 20.Milliseconds());
        await SlowDownAsync(keys[1], 50.Milliseconds());
        var watched = log.TransactAsync(writer, await reads, _ => true);
        var both = Task.WhenAll(watched, ReadAsync());
        await cluster.WithinAsync(Rules.OldLocks, "a transaction and the gets of its keys to finish", $"{writer} and {reader}", both);
        cluster.Network.Heal();
        log.Check();

        async Task SlowDownAsync(string key, TimeSpan delay)
        {
            int owner = (await cluster.AddController().QueryAsync()).Owners[Shards.Of(key)];
            foreach (var server in cluster.Groups[owner - 1].Servers)
                cluster.Network.SetLatency(writer.Node, server.Node, delay, delay);
        }

        async Task ReadAsync()
        {
            while (!watched.IsCompleted)
            {
                await log.ReadAsync(reader, keys);
                await cluster.PassAsync(5.Milliseconds());
            }
        }
    }
}
