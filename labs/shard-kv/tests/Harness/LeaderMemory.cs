using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that the student's client library (the <i>clerk</i>) remembers the leader of each group of servers, and asks it
/// first.</summary>
/// <remarks>
/// <para>The test puts a key with a wrong version, because the result reveals a forgotten leader. Suppose that server 2 leads:</para>
/// <list type="bullet">
/// <item>A good clerk asks server 2, is told that the version is wrong, and returns <c>VersionMismatch</c>.</item>
/// <item>A forgetful clerk first asks server 0, which says "I don't lead". That is no refusal, because a former leader may still have
/// proposed the put. When server 2 then reports a wrong version, the first request could be the cause. So the clerk returns
/// <c>Maybe</c>.</item>
/// </list>
/// <para>Each check first does something that might make a clerk forget, and then calls <c>MismatchesAsync</c>, which makes such a put, and
/// fails the trial on <c>Maybe</c>. The put's value, such as "after a get", is never stored. It only names the situation in the
/// report.</para>
/// <para>The client under test is the cluster's first. The scenario must set <c>cluster.Asked = []</c> before it starts the clients, to
/// record which servers that client asks. All of <see cref="ShardCluster.Keys"/> must exist, so that version 0 is wrong.</para>
/// <para>A new step needs a time limit. <see cref="CheckAfterEachResultAsync"/> relies on the cluster's limit for each operation
/// (<c>PatienceRule</c>). The other checks run with that limit off, so they wrap their steps in <c>FinishAsync</c> or <c>WithinAsync</c>,
/// which fail the trial on a timeout. <c>RunAsync</c> sets no limit: it starts a sequence of steps in the background.</para>
/// </remarks>
internal static class LeaderMemory
{
    // A move stays stalled for this long before a put begins, and for as long again afterwards.
    private static readonly TimeSpan HalfOfSlowMove = 500.Milliseconds();

    // Slows a transaction down, so that its locks last long enough for puts to run into them.
    private static readonly TimeSpan SlowLinkDelay = 20.Milliseconds();

    /// <summary>Checks that no result of a get or put makes the clerk forget the leader, and that the clerk remembers a new leader
    /// too.</summary>
    /// <remarks>A single group must serve all shards, and the first of <see cref="ShardCluster.Keys"/> must have version 1.</remarks>
    public static async Task CheckAfterEachResultAsync(ShardCluster cluster)
    {
        var (client, group, key) = (cluster.Clients[0], cluster.Groups[0], ShardCluster.Keys[0]);
        // PutsAsync, GetsAsync and FindsNoKeyAsync also assert their results. A put must return Ok unless another result is given.
        await client.PutsAsync("missing", "too early", version: 1, PutResult.NoKey);
        await client.MismatchesAsync(key, "after NoKey", version: 0);
        await client.MismatchesAsync(key, "ahead", version: 2); // A version that is too high is wrong too.
        await client.PutsAsync(key, "second", version: 1);
        await client.MismatchesAsync(key, "after Ok", version: 0);
        await client.GetsAsync(key, "second", 2);
        await client.MismatchesAsync(key, "after a get", version: 0);
        await client.FindsNoKeyAsync("missing");
        await client.MismatchesAsync(key, "after a get of a missing key", version: 0);

        // Crash the leader, wait for a new one, and restart the old one. The last wait lasts until the old leader has become a follower.
        (await group.LeaderAsync()).Crash();
        await group.LeaderAsync();
        group.RestartAll();
        await group.LeaderAsync();
        // The next put has to find the new leader, so it uses PutAsync, which accepts Maybe. The longer time limit stays in force until the
        // scenario sets another.
        cluster.PatienceRule = Rules.Rerouted;
        await client.PutAsync(key, "to the old leader", version: 0);
        await client.MismatchesAsync(key, "after a change of leader", version: 0);
    }

    /// <summary>Checks that the clerk remembers a separate leader for each group, and that it doesn't return <c>Maybe</c> just because an
    /// old owner has refused a request.</summary>
    public static async Task CheckAmongGroupsAsync(ShardCluster cluster, Controller controller)
    {
        var client = cluster.Clients[0];
        await cluster.FinishAsync("one client", cluster.RunAsync(() => MismatchEachKeyAsync(client)));

        // After a move, a clerk may forget its leaders, so newOwner excuses a Maybe if the clerk asked a follower of that group. The excuse
        // can hide a clerk that counts the old owner's refusal as a lost request. Most clerks begin with server 0, so prefer a group that
        // server 0 leads: they then ask no follower, and the excuse doesn't apply.
        var target = cluster.Groups.FirstOrDefault(group => group.Leader is { Id: 0 }) ?? cluster.Groups[0];
        var key = await KeyNotOwnedByAsync(controller, target);
        await cluster.MoveAsync(controller, Shards.Of(key), target);
        await cluster.FinishAsync("one client", client.MismatchesAsync(key, "after a move", version: 0, newOwner: target));
        await PutDuringMoveAsync(cluster, controller, target);
    }

    /// <summary>Checks puts that run into a lock: for one key of each group, the clerk keeps putting while a slow transaction of the last
    /// client locks that key.</summary>
    /// <remarks>All of <see cref="ShardCluster.Keys"/> must have version 1.</remarks>
    public static async Task CheckAtLocksAsync(ShardCluster cluster, Controller controller)
    {
        var (client, writer) = (cluster.Clients[0], cluster.Clients[^1]);
        var owners = (await controller.QueryAsync()).Owners;
        string[] keys = [.. ShardCluster.Keys.DistinctBy(key => owners[Shards.Of(key)])];
        await cluster.FinishAsync("one client", cluster.RunAsync(() => FindLeadersAsync(client, keys)));
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.SetLatency(writer.Node, server.Node, SlowLinkDelay, SlowLinkDelay);
        foreach (string key in keys)
        {
            // With a null value, the transaction only locks the key and checks its version. It must not change the key, because the
            // cluster's history of gets and puts can't represent transactions. The actual write goes to a new key, which that history never
            // sees.
            var transaction = writer.PutAllAsync([new Put(key, null, 1), new Put($"beside {key}", "new", 0)]);
            var both = Task.WhenAll(transaction, cluster.RunAsync(() => MismatchUntilAsync(key, transaction)));
            await cluster.WithinAsync(Rules.OldLocks, "a transaction and the puts of its key to finish", $"{writer} and {client}", both);
        }

        cluster.Network.Heal();

        async Task MismatchUntilAsync(string key, Task end)
        {
            while (!end.IsCompleted)
            {
                // A server may hold a request for a locked key until the clerk times out. mayWait excuses a Maybe in that case.
                await client.MismatchesAsync(key, "during a transaction", version: 0, mayWait: true);
                await cluster.PassAsync(SlowLinkDelay);
            }
        }
    }

    // Gets each key twice, because during the first pass the clerk may find a new configuration, and forget its leaders. LookAsync is a get
    // that the cluster's history doesn't record.
    private static async Task FindLeadersAsync(Client client, IReadOnlyList<string> keys)
    {
        foreach (string key in keys.Concat(keys))
            await client.LookAsync(key);
    }

    private static async Task MismatchEachKeyAsync(Client client)
    {
        await FindLeadersAsync(client, ShardCluster.Keys);
        foreach (string key in ShardCluster.Keys)
            await client.MismatchesAsync(key, "too late", version: 0);
    }

    /// <summary>Puts a key while the move of its shard is stuck, because the controller, which moves shards, can't reach the new
    /// owner.</summary>
    /// <remarks>The old owner has already stopped serving ("frozen") the shard, but the configuration names it until the move is complete.
    /// So it refuses the clerk again and again, which is no reason for <c>Maybe</c>. It may instead hold a request until the clerk times
    /// out, which <c>mayWait</c> excuses.</remarks>
    private static async Task PutDuringMoveAsync(ShardCluster cluster, Controller controller, Group target)
    {
        var client = cluster.Clients[0];
        var key = await KeyNotOwnedByAsync(controller, target);
        await cluster.FinishAsync("one client", client.LookAsync(key));
        foreach (var server in target.Servers)
            cluster.Network.Cut(controller.Node, server.Node);
        var change = controller.MoveAsync(Shards.Of(key), target);
        await cluster.PassAsync(HalfOfSlowMove);
        var put = client.MismatchesAsync(key, "during a move", version: 0, newOwner: target, mayWait: true);
        await cluster.PassAsync(HalfOfSlowMove);
        cluster.Network.Heal();
        await cluster.ChangedAsync($"{controller}", change);
        await cluster.FinishAsync("one client", put);
    }

    private static async Task<string> KeyNotOwnedByAsync(Controller controller, Group group)
    {
        var owners = (await controller.QueryAsync()).Owners;
        return ShardCluster.Keys.First(key => owners[Shards.Of(key)] != group.Id);
    }
}
