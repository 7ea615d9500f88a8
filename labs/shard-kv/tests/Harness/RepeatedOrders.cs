namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that servers ignore a duplicate of a command to move data, if the duplicate arrives after the move is
/// complete.</summary>
/// <remarks>
/// <para>To move a shard, a controller sends three <i>orders</i>: freeze at the old owner, install at the new owner, and delete at the old
/// owner. A group that obeys a late duplicate may overwrite newer values, drop a shard that has come back, or serve a shard that it no
/// longer owns. For a shard of group 1, a round looks like this, with approximate times:</para>
/// <code>
/// 0 s         The shard moves to group 2, a client puts a newer value there, and the shard moves back.
/// 0.5 s       The followers of all groups restart.
/// 0.8-1.1 s   Duplicates of the move back arrive. Group 1 is told to install again.
/// 1.2-1.6 s   Duplicates of the move away arrive. Group 1 is told to freeze and delete, and group 2 to install the old value.
/// 2.1 s       The client gets a key, the leaders crash, and the client gets both keys of the shard.
/// </code>
/// <para>There are no explicit assertions. The cluster checks the result of every get and put. Each step is wrapped in a wait with a time
/// limit, which detects a shard that nobody serves; the wait's string arguments only label a timeout.</para>
/// <para>Nothing checks the timeline, so an edit can leave the test passing but useless.</para>
/// </remarks>
internal static class RepeatedOrders
{
    /// <summary>Runs two such rounds, each with a random shard.</summary>
    /// <remarks>A group's protection against old orders must also survive a restart from a snapshot. The caller must set a small
    /// <see cref="ShardCluster.LogLimit"/>, so that the servers have recent snapshots.</remarks>
    public static async Task MoveAwayAndBackAsync(ShardCluster cluster, Controller controller)
    {
        // Milliseconds from an order to its duplicate. The gap from 1100 to 1200 makes the duplicates of the move away arrive last, if the
        // two moves are less than 100 ms apart. With a slower solution, the duplicates may mix, which a correct group also survives.
        var (backDuplicateDelay, awayDuplicateDelay) = (Between(800, 1100), Between(1200, 1600));
        for (var round = 0; round < 2; round++)
        {
            using var phase = cluster.World.Announce("a shard moves away and back, and a copy of each order arrives about a second late");
            int shard = cluster.World.RandomFor("shards", round).Next(Shards.Count);
            int owner = (await controller.QueryAsync()).Owners[shard];
            var client = cluster.Clients[^1]; // The caller must keep this client out of its background workload.

            // Move the shard to a temporary owner, and duplicate every request meanwhile. Group numbers start at 1, so Groups[owner - 1] is
            // the original owner, and Groups[owner % Count] is the next group.
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = awayDuplicateDelay };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner % cluster.Groups.Count]));
            cluster.Profile = cluster.Reliable;

            // Make the client learn of the temporary owner, and give that owner a newer value than the one in its install order.
            string[] keys = [.. ShardCluster.Keys.Where(key => Shards.Of(key) == shard)];
            var firstGet = client.GetAsync(keys[0]);
            await cluster.FinishAsync($"{client}", firstGet);
            await cluster.FinishAsync($"{client}", client.PutAsync(keys[0], $"between two moves, {round}", (await firstGet).Version));

            // If the temporary owner obeys the late install, that shows only when a client asks it. A client that rereads the configuration
            // before each request would never do so. Therefore delay the configuration store's reply to one get. The reply still names the
            // temporary owner, and reaches the client after the duplicates have arrived.
            cluster.Network.SetLatency(cluster.Store, client.Node, awayDuplicateDelay.Most, awayDuplicateDelay.Most);
            var delayedGet = client.GetAsync(keys[0]);
            await cluster.PassAsync(10.Milliseconds()); // Lets the store send its reply.
            cluster.Network.Heal(); // The reply in flight keeps its delay.

            // Move the shard back, again with duplicates.
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = backDuplicateDelay };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner - 1]));
            cluster.Profile = cluster.Reliable;

            // Restart the followers before the first duplicate arrives, so keep this wait below the shortest delay. Spare the leaders: a
            // duplicate goes to the same server as the original, and has no effect unless that server still leads.
            await cluster.PassAsync(500.Milliseconds());
            cluster.World.Announce("a shard has moved away and back; followers restart, and copies of the orders arrive");
            foreach (var server in cluster.Groups.SelectMany(group => group.Servers).Where(server => !server.Leads))
            {
                server.Crash();
                server.Restart();
            }

            // Wait until all duplicates have arrived.
            await cluster.PassAsync(awayDuplicateDelay.Most);
            await cluster.FinishAsync($"{client}", delayedGet);
            // A client that caches the configuration may still ask the temporary owner, which must refuse.
            await cluster.FinishAsync($"{client}", client.GetAsync(keys[1]));

            // Crash the leaders, so that restarted servers answer the final gets. Rules.Rerouted allows time for the election.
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
