using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a clerk remembers each group's leader, by puts with wrong versions. None of its messages is lost, so a clerk that
/// asks only leaders knows that these puts were not executed.</summary>
internal static class LeaderMemory
{
    private static readonly TimeSpan HalfOfSlowMove = 500.Milliseconds();
    private static readonly TimeSpan SlowWay = 20.Milliseconds();

    /// <summary>Checks the first client after each result that an operation can have. One group serves all keys, with version 1.</summary>
    public static async Task CheckAfterEachResultAsync(ShardCluster cluster)
    {
        var (client, group, key) = (cluster.Clients[0], cluster.Groups[0], ShardCluster.Keys[0]);
        await client.PutsAsync("missing", "too early", 1, PutResult.NoKey);
        await client.MismatchesAsync(key, "after NoKey", 0);
        await client.MismatchesAsync(key, "ahead", 2);
        await client.PutsAsync(key, "second", 1);
        await client.MismatchesAsync(key, "after Ok", 0);
        await client.GetsAsync(key, "second", 2);
        await client.MismatchesAsync(key, "after a get", 0);
        await client.FindsNoKeyAsync("missing");
        await client.MismatchesAsync(key, "after a get of a missing key", 0);

        (await group.LeaderAsync()).Crash();
        await group.LeaderAsync();
        group.RestartAll();
        await group.LeaderAsync();
        cluster.PatienceRule = Rules.Rerouted;
        // This put has to find the new leader, so it may return Maybe.
        await client.PutAsync(key, "to the old leader", 0);
        await client.MismatchesAsync(key, "after a change of leader", 0);
    }

    /// <summary>Checks the first client with each of several groups, and after a group has refused a shard.</summary>
    public static async Task CheckAmongGroupsAsync(ShardCluster cluster, Controller controller)
    {
        var client = cluster.Clients[0];
        await cluster.FinishAsync("one client", cluster.RunAsync(() => PutEachKeyAsync(client)));

        // A clerk that forgets its leaders with the configuration mostly begins with the first server. If that leads, Maybe has no excuse.
        var target = cluster.Groups.FirstOrDefault(group => group.Leader is { Id: 0 }) ?? cluster.Groups[0];
        var key = await KeyOutsideAsync(controller, target);
        await cluster.MoveAsync(controller, Shards.Of(key), target);
        await cluster.FinishAsync("one client", client.MismatchesAsync(key, "after a move", 0, newOwner: target));
        await PutDuringMoveAsync(cluster, controller, target);
    }

    /// <summary>Checks the first client with a key of each group, while a slow transaction of the last client locks that key.</summary>
    public static async Task CheckAtLocksAsync(ShardCluster cluster, Controller controller)
    {
        var (client, writer) = (cluster.Clients[0], cluster.Clients[^1]);
        var owners = (await controller.QueryAsync()).Owners;
        string[] keys = [.. ShardCluster.Keys.DistinctBy(key => owners[Shards.Of(key)])];
        await cluster.FinishAsync("one client", cluster.RunAsync(() => FindLeadersAsync(client, keys)));
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.SetLatency(writer.Node, server.Node, SlowWay, SlowWay);
        foreach (string key in keys)
        {
            // The transaction only checks the key, because the history of gets and puts can't represent its change.
            var transaction = writer.PutAllAsync([new Put(key, null, 1), new Put($"beside {key}", "new", 0)]);
            var both = Task.WhenAll(transaction, cluster.RunAsync(() => PutUntilAsync(key, transaction)));
            await cluster.WithinAsync(Rules.OldLocks, "a transaction and the puts of its key to finish", $"{writer} and {client}", both);
        }

        cluster.Network.Heal();

        async Task PutUntilAsync(string key, Task end)
        {
            while (!end.IsCompleted)
            {
                await client.MismatchesAsync(key, "during a transaction", 0, mayWait: true);
                await cluster.PassAsync(SlowWay);
            }
        }
    }

    // The first round may find a new configuration, with which a clerk may forget its leaders.
    private static async Task FindLeadersAsync(Client client, IReadOnlyList<string> keys)
    {
        foreach (string key in keys.Concat(keys))
            await client.LookAsync(key);
    }

    private static async Task PutEachKeyAsync(Client client)
    {
        await FindLeadersAsync(client, ShardCluster.Keys);
        foreach (string key in ShardCluster.Keys)
            await client.MismatchesAsync(key, "too late", 0);
    }

    /// <summary>Puts a key of a frozen shard. The configuration stays the same for a while, so the clerk asks the old owner again after its
    /// refusal.</summary>
    private static async Task PutDuringMoveAsync(ShardCluster cluster, Controller controller, Group target)
    {
        var client = cluster.Clients[0];
        var key = await KeyOutsideAsync(controller, target);
        await cluster.FinishAsync("one client", client.LookAsync(key));
        foreach (var server in target.Servers)
            cluster.Network.Cut(controller.Node, server.Node);
        var change = controller.MoveAsync(Shards.Of(key), target);
        await cluster.PassAsync(HalfOfSlowMove);
        var put = client.MismatchesAsync(key, "during a move", 0, newOwner: target, mayWait: true);
        await cluster.PassAsync(HalfOfSlowMove);
        cluster.Network.Heal();
        await cluster.ChangedAsync($"{controller}", change);
        await cluster.FinishAsync("one client", put);
    }

    private static async Task<string> KeyOutsideAsync(Controller controller, Group group)
    {
        var owners = (await controller.QueryAsync()).Owners;
        return ShardCluster.Keys.First(key => owners[Shards.Of(key)] != group.Id);
    }
}
