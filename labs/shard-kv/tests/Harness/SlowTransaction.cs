namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a reader never sees only one of a transaction's two puts.</summary>
/// <remarks>
/// <para>On a fast network, two separate puts would land too close together for a reader to notice. So the writer's links are slowed down,
/// while another client keeps reading both keys.</para>
/// <para>Each key holds a list of numbers. <c>log.TransactAsync</c> appends to the lists with the student's <c>PutAllAsync</c>, and returns
/// whether that committed; <c>_ => true</c> selects all keys. Given keys instead of earlier reads, it reads the lists first. The assertion
/// is <c>log.Check</c>, which fails the trial unless all recorded reads and transactions fit one order.</para>
/// </remarks>
internal static class SlowTransaction
{
    /// <summary>Runs two transactions on new keys in two groups: one without competition, and then a slow one while another client
    /// reads.</summary>
    /// <param name="cluster">A cluster without faults, with at least two groups. Its last two clients must be idle.</param>
    /// <param name="log">Records and checks the operations of all clients.</param>
    public static async Task CheckAsync(ShardCluster cluster, TransactionLog log)
    {
        using var phase = cluster.World.Announce(
            "a client makes a transaction on new keys of two groups, and then another client reads them");
        // Turn off the time limit for single operations, and leave it off. The waits below have limits of their own.
        cluster.Patience = null;
        var (writer, reader) = (cluster.Clients[^1], cluster.Clients[^2]);
        // KeysAsync returns one key per group.
        string[] keys = (await LockedKeys.KeysAsync(cluster, "pair"))[..2];
        var firstCommit = log.TransactAsync(writer, keys, _ => true);
        await cluster.FinishAsync($"{writer}", firstCommit);
        Rules.AllOrNothing.Check(
            await firstCommit, $"only {writer} uses its keys, and all versions are right, but PutAllAsync returned False");

        var reads = log.ReadAsync(reader, keys);
        await cluster.FinishAsync($"{reader}", reads);
        cluster.World.Announce("a client keeps reading two keys while another client's transaction changes them over slow links");
        // The delays differ, so that even requests that are sent together arrive far enough apart for the reader to get in between. Don't
        // exceed 50 ms: Rules.OldLocks, the time limit for clients that compete for keys, assumes delays of at most that length.
        await SlowDownAsync(keys[0], 20.Milliseconds());
        await SlowDownAsync(keys[1], 50.Milliseconds());
        var slowTransaction = log.TransactAsync(writer, await reads, _ => true);
        var writerAndReader = Task.WhenAll(slowTransaction, KeepReadingAsync());
        await cluster.WithinAsync(
            Rules.OldLocks, "a transaction and the gets of its keys to finish", $"{writer} and {reader}", writerAndReader);
        cluster.Network.Heal();
        log.Check();

        async Task SlowDownAsync(string key, TimeSpan delay)
        {
            // The new controller only serves to query the configuration. Group numbers start at 1.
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
