namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that groups ignore duplicates of a controller's <i>orders</i> (freeze, install and delete) that arrive after the move is
/// complete.</summary>
/// <remarks>A group that obeys such a copy may overwrite newer values, drop a shard that has come back, or serve a shard that it no longer
/// owns. The cluster's history detects the wrong results, and the time limits detect a shard that nobody serves.</remarks>
internal static class RepeatedOrders
{
    /// <summary>Moves a shard away and back. Each order arrives a second time, when clients have already put newer values.</summary>
    /// <remarks>The protection against old orders must also survive in snapshots. But a copy goes to the same server as the original, and
    /// has an effect only if that server still leads. So only the followers restart from their snapshots before the copies arrive.
    /// Afterwards the leader crashes, so that one of those followers serves the final gets.</remarks>
    public static async Task MoveAwayAndBackAsync(ShardCluster cluster, Controller controller)
    {
        // The copies from the move away arrive after the copies from the move back.
        var (returnCopyDelay, awayCopyDelay) = (Between(800, 1100), Between(1200, 1600));
        for (var round = 0; round < 2; round++)
        {
            using var story = cluster.World.Announce("a shard moves away and back, and a copy of each order arrives about a second late");
            int shard = cluster.World.RandomFor("shards", round).Next(Shards.Count);
            int owner = (await controller.QueryAsync()).Owners[shard];
            var client = cluster.Clients[^1];

            // Move the shard to the next group (group numbers start at 1), and duplicate every request meanwhile.
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = awayCopyDelay };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner % cluster.Groups.Count]));
            cluster.Profile = cluster.Reliable;

            // Make the client learn of the temporary owner, and give that owner a newer value than the one in its install order.
            string[] keys = [.. ShardCluster.Keys.Where(key => Shards.Of(key) == shard)];
            var found = client.GetAsync(keys[0]);
            await cluster.FinishAsync($"{client}", found);
            await cluster.FinishAsync($"{client}", client.PutAsync(keys[0], $"between two moves, {round}", (await found).Version));

            // A client that rereads the configuration before each request would never ask the temporary owner again. Delay the store's
            // reply, so that such a client also asks that group after the copies have arrived.
            cluster.Network.SetLatency(cluster.Store, client.Node, awayCopyDelay.Most, awayCopyDelay.Most);
            var delayedGet = client.GetAsync(keys[0]);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Network.Heal();

            // Move the shard back, again with duplicates, and restart the followers while the copies are in flight.
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = returnCopyDelay };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner - 1]));
            cluster.Profile = cluster.Reliable;
            await cluster.PassAsync(500.Milliseconds());
            cluster.World.Announce("a shard has moved away and back; followers restart, and copies of the orders arrive");
            foreach (var server in cluster.Groups.SelectMany(group => group.Servers).Where(server => !server.Leads))
            {
                server.Crash();
                server.Restart();
            }

            await cluster.PassAsync(awayCopyDelay.Most);
            await cluster.FinishAsync($"{client}", delayedGet);
            // The client still believes in the temporary owner, which must refuse this get.
            await cluster.FinishAsync($"{client}", client.GetAsync(keys[1]));
            cluster.World.Announce("after the copies of old orders, the leaders crash, and a client gets the shard's keys");
            foreach (var group in cluster.Groups)
                group.Leader?.Crash();
            foreach (var key in keys)
                await cluster.WithinAsync(Rules.Rerouted, "a key after a controller's delayed request", key, client.GetAsync(key));

            foreach (var group in cluster.Groups)
                group.RestartAll();
        }

        static NetworkProfile.Range Between(int least, int most) => new(least.Milliseconds(), most.Milliseconds());
    }
}
