using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that the student's clerk (the client library) remembers the leader of each group, and asks it first.</summary>
/// <remarks>
/// <para>A put returns <c>Maybe</c> if the clerk had to resend it, and can't know whether an earlier request was executed. A clerk that
/// asks only leaders, and loses no message, gets an answer to every request, so a wrong version must give <c>VersionMismatch</c>.</para>
/// <para>Each check is a call of <c>MismatchesAsync(key, value, version)</c>, which puts with a wrong version. It fails the trial on a
/// <c>Maybe</c>, which shows that the clerk asked a follower, or mistook a refusal for a lost request. The value only labels the situation
/// in the report. Two arguments excuse a <c>Maybe</c>: <c>newOwner</c> if the clerk asked a follower of that group, and <c>mayWait</c>
/// if a request timed out, because a server may hold a request for a frozen or locked key.</para>
/// <para>The client under test is always the cluster's first, and <see cref="ShardCluster.Asked"/> must be recording its requests. All of
/// <see cref="ShardCluster.Keys"/> must exist, so that version 0 is wrong.</para>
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
        await client.PutsAsync("missing", "too early", 1, PutResult.NoKey);
        await client.MismatchesAsync(key, "after NoKey", 0);
        await client.MismatchesAsync(key, "ahead", 2);
        await client.PutsAsync(key, "second", 1);
        await client.MismatchesAsync(key, "after Ok", 0);
        await client.GetsAsync(key, "second", 2);
        await client.MismatchesAsync(key, "after a get", 0);
        await client.FindsNoKeyAsync("missing");
        await client.MismatchesAsync(key, "after a get of a missing key", 0);

        // Replace the leader, and bring the old leader back as a follower.
        (await group.LeaderAsync()).Crash();
        await group.LeaderAsync();
        group.RestartAll();
        await group.LeaderAsync();
        // The next put has to find the new leader. So it gets a longer time limit, and uses PutAsync, which accepts Maybe.
        cluster.PatienceRule = Rules.Rerouted;
        await client.PutAsync(key, "to the old leader", 0);
        await client.MismatchesAsync(key, "after a change of leader", 0);
    }

    /// <summary>Checks that the clerk remembers a separate leader for each group, and that it doesn't return <c>Maybe</c> just because an
    /// old owner has refused a request.</summary>
    public static async Task CheckAmongGroupsAsync(ShardCluster cluster, Controller controller)
    {
        var client = cluster.Clients[0];
        await cluster.FinishAsync("one client", cluster.RunAsync(() => MismatchEachKeyAsync(client)));

        // A clerk may forget its leaders when it finds a new configuration, and most clerks then begin with server 0. So prefer a group
        // that server 0 leads, where such a clerk has no excuse for Maybe.
        var target = cluster.Groups.FirstOrDefault(group => group.Leader is { Id: 0 }) ?? cluster.Groups[0];
        var key = await KeyNotOwnedByAsync(controller, target);
        await cluster.MoveAsync(controller, Shards.Of(key), target);
        await cluster.FinishAsync("one client", client.MismatchesAsync(key, "after a move", 0, newOwner: target));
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
            // cluster's history of gets and puts can't represent transactions.
            var transaction = writer.PutAllAsync([new Put(key, null, 1), new Put($"beside {key}", "new", 0)]);
            var both = Task.WhenAll(transaction, cluster.RunAsync(() => MismatchUntilAsync(key, transaction)));
            await cluster.WithinAsync(Rules.OldLocks, "a transaction and the puts of its key to finish", $"{writer} and {client}", both);
        }

        cluster.Network.Heal();

        async Task MismatchUntilAsync(string key, Task end)
        {
            while (!end.IsCompleted)
            {
                await client.MismatchesAsync(key, "during a transaction", 0, mayWait: true);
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
            await client.MismatchesAsync(key, "too late", 0);
    }

    /// <summary>Puts a key whose shard is frozen, because the controller that moves it can't reach the new owner.</summary>
    /// <remarks>The configuration changes only when the move is complete, so the old owner refuses the clerk again and again.</remarks>
    private static async Task PutDuringMoveAsync(ShardCluster cluster, Controller controller, Group target)
    {
        var client = cluster.Clients[0];
        var key = await KeyNotOwnedByAsync(controller, target);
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

    private static async Task<string> KeyNotOwnedByAsync(Controller controller, Group group)
    {
        var owners = (await controller.QueryAsync()).Owners;
        return ShardCluster.Keys.First(key => owners[Shards.Of(key)] != group.Id);
    }
}
