namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that groups ignore duplicates of a controller's <i>orders</i> (freeze, install and delete) that arrive after the move is
/// complete.</summary>
/// <remarks>To move a shard, a controller freezes it at the old owner, installs its content at the new owner, and deletes it at the old
/// owner. A group that obeys a late copy of such an order may overwrite newer values, drop a shard that has come back, or serve a shard
/// that it no longer owns. The cluster checks the result of every get and put. <c>ChangedAsync</c>, <c>FinishAsync</c> and
/// <c>WithinAsync</c> wait for a task, each under its own time limit, and so detect a shard that nobody serves.</remarks>
internal static class RepeatedOrders
{
    /// <summary>Moves a shard away and back, and delivers each order a second time, after a client has put a newer value.</summary>
    /// <remarks>
    /// <para>A group's protection against old orders must also survive a restart from a snapshot. The caller must set a small
    /// <see cref="ShardCluster.LogLimit"/>, so that the servers have recent snapshots.</para>
    /// <para>Only the followers restart, because a copy goes to the same server as the original, and has no effect unless that server still
    /// leads. After the copies have arrived, the leaders crash, so that restarted servers answer the final gets.</para>
    /// </remarks>
    public static async Task MoveAwayAndBackAsync(ShardCluster cluster, Controller controller)
    {
        // Each delay counts from the original order. The copies from the move away arrive last, provided that the two moves are less than
        // 100 ms apart.
        var (returnCopyDelay, awayCopyDelay) = (Between(800, 1100), Between(1200, 1600));
        for (var round = 0; round < 2; round++)
        {
            using var phase = cluster.World.Announce("a shard moves away and back, and a copy of each order arrives about a second late");
            int shard = cluster.World.RandomFor("shards", round).Next(Shards.Count);
            int owner = (await controller.QueryAsync()).Owners[shard];
            var client = cluster.Clients[^1];

            // Move the shard to a temporary owner, and duplicate every request meanwhile. Group numbers start at 1, so Groups[owner - 1] is
            // the original owner, and this index is the group after it.
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = awayCopyDelay };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner % cluster.Groups.Count]));
            cluster.Profile = cluster.Reliable;

            // Make the client learn of the temporary owner, and give that owner a newer value than the one in its install order.
            string[] keys = [.. ShardCluster.Keys.Where(key => Shards.Of(key) == shard)];
            var firstGet = client.GetAsync(keys[0]);
            await cluster.FinishAsync($"{client}", firstGet);
            await cluster.FinishAsync($"{client}", client.PutAsync(keys[0], $"between two moves, {round}", (await firstGet).Version));

            // A client that rereads the configuration before each request would never ask the temporary owner again. So delay the reply of
            // the store, which holds the configuration, until the copies have arrived. Such a client then acts on the outdated reply.
            // The short wait lets the store send that reply, which keeps its delay when Heal resets the link.
            cluster.Network.SetLatency(cluster.Store, client.Node, awayCopyDelay.Most, awayCopyDelay.Most);
            var delayedGet = client.GetAsync(keys[0]);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Network.Heal();

            // Move the shard back, again with duplicates. Restart the followers while the copies are in flight: the wait before the restart
            // must stay below the shortest delay of a copy.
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

            // Wait until all copies have arrived.
            await cluster.PassAsync(awayCopyDelay.Most);
            await cluster.FinishAsync($"{client}", delayedGet);
            // A client that caches the configuration still asks the temporary owner, which must refuse. Keys has two keys of each shard.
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
