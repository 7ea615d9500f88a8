namespace Labs.ShardKvLab.Tests;

/// <summary>Orders that arrive again after their moves are complete.</summary>
internal static class RepeatedOrders
{
    /// <summary>Moves a shard away and back. Each order arrives a second time when clients have already put newer values.</summary>
    /// <remarks>The second copy goes to the same server, which must still lead. So only the others restart from their snapshots before it
    /// arrives. Then the leader crashes, and one of them takes over.</remarks>
    public static async Task MoveAwayAndBackAsync(ShardCluster cluster, Controller controller)
    {
        // The orders of the first move come again after those of the second.
        var (late, later) = (Between(800, 1100), Between(1200, 1600));
        for (var round = 0; round < 2; round++)
        {
            using var story = cluster.World.Announce("a shard moves away and back, and a copy of each order arrives about a second late");
            int shard = cluster.World.RandomFor("shards", round).Next(Shards.Count);
            int owner = (await controller.QueryAsync()).Owners[shard];
            var client = cluster.Clients[^1];
            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = later };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner % cluster.Groups.Count]));
            cluster.Profile = cluster.Reliable;
            // Now this client knows the group that has the shard for a moment, and that group has a newer value than its install.
            string[] keys = [.. ShardCluster.Keys.Where(key => Shards.Of(key) == shard)];
            var found = client.GetAsync(keys[0]);
            await cluster.FinishAsync($"{client}", found);
            await cluster.FinishAsync($"{client}", client.PutAsync(keys[0], $"between two moves, {round}", (await found).Version));
            // A clerk that reads the configuration before each request gets this one late. So it, too, asks that group after the copies.
            cluster.Network.SetLatency(cluster.Store, client.Node, later.Most, later.Most);
            var held = client.GetAsync(keys[0]);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Network.Heal();

            cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = late };
            await cluster.ChangedAsync($"{controller}", controller.MoveAsync(shard, cluster.Groups[owner - 1]));
            cluster.Profile = cluster.Reliable;
            await cluster.PassAsync(500.Milliseconds());
            cluster.World.Announce("a shard has moved away and back; followers restart, and copies of the orders arrive");
            foreach (var server in cluster.Groups.SelectMany(group => group.Servers).Where(server => !server.Leads))
            {
                server.Crash();
                server.Restart();
            }

            await cluster.PassAsync(later.Most);
            await cluster.FinishAsync($"{client}", held);
            // This client still asks the group that had the shard between the two moves.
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
