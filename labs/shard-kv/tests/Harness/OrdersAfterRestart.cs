namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a group still ignores late copies of a controller's orders after it has restarted from a snapshot.</summary>
/// <remarks>
/// <para>A snapshot can forget too much about a shard that its group serves, has frozen, or has handed over. So three shards move from
/// their <i>home</i> group to the other group, and get newer values there. Then each shard is brought into another state:</para>
/// <list type="bullet">
/// <item>The first shard returns. A late install must not revive it at the other group, and a late freeze must not stop it at home.</item>
/// <item>The second shard stays. A late install must not replace its newer value.</item>
/// <item>The third shard is frozen for a move back that stalls. It must stay frozen.</item>
/// </list>
/// <para>Both groups restart from snapshots, and then the copies of the first three moves arrive. The cluster checks the result of every
/// get and put. If a solution is so slow that the copies arrive too early, the trial merely tests less.</para>
/// </remarks>
internal static class OrdersAfterRestart
{
    private const int ElectionsMax = 3;

    // Long enough for the moves and a few elections.
    private static readonly TimeSpan CopyDelay = 5.Seconds();

    /// <summary>Stages the three cases, and ends without faults.</summary>
    /// <param name="cluster">A cluster without faults, with two groups, three idle clients, no time limit for operations, and a
    /// <see cref="ShardCluster.LogLimit"/> of a few hundred bytes.</param>
    /// <param name="controller">An idle controller.</param>
    public static async Task RunAsync(ShardCluster cluster, Controller controller)
    {
        using var phase = cluster.World.Announce("three shards move and get new values; a copy of each order will arrive seconds late");
        var (writer, reader, frozenUser) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await controller.QueryAsync()).Owners;
        var home = cluster.Groups.MaxBy(group => owners.Count(owner => owner == group.Id))!;
        var away = cluster.Groups.First(group => group != home);
        string[] keys = [.. ShardCluster.Keys.Where(key => owners[Shards.Of(key)] == home.Id).DistinctBy(Shards.Of).Take(3)];
        var (returning, staying, frozen) = (keys[0], keys[1], keys[2]);
        var (homeLeader, awayLeader) = (await home.LeaderAsync(), await away.LeaderAsync());

        cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = new(CopyDelay, CopyDelay) };
        foreach (string key in keys)
            await MoveAsync(key, away);
        cluster.Profile = cluster.Reliable;
        foreach (string key in keys)
            await cluster.FinishAsync($"{writer}", OverwriteAsync(writer, key, "after the move"));

        // The reader must miss the move back, even if its clerk reads the configuration before each request. So the store's reply to one
        // get arrives only after the copies, and no later request reaches the store.
        await cluster.FinishAsync($"{reader}", reader.GetAsync(returning));
        cluster.Network.SetLatency(cluster.Store, reader.Node, CopyDelay, CopyDelay);
        var delayedGet = reader.GetAsync(returning);
        await cluster.PassAsync(10.Milliseconds());
        cluster.Network.Cut(reader.Node, cluster.Store);
        var copiesHaveArrived = cluster.PassAsync(CopyDelay);

        cluster.World.Announce("one shard moves back, and the move of another one stalls; both groups restart from snapshots");
        await MoveAsync(returning, home);
        await cluster.FinishAsync($"{writer}", OverwriteAsync(writer, returning, "after the return"));
        await cluster.FinishAsync($"{writer}", CauseSnapshotAsync(cluster, writer, returning));
        var beforeFreeze = frozenUser.GetAsync(frozen);
        await cluster.FinishAsync($"{frozenUser}", beforeFreeze);
        controller.ReachOnly(reached: [], among: [.. home.Servers.Select(server => server.Node)]);
        var stalledMove = controller.MoveAsync(Shards.Of(frozen), home);
        await cluster.PassAsync(500.Milliseconds()); // Time to freeze the shard.
        var snapshotPut = CauseSnapshotAsync(cluster, writer, staying);
        await Task.WhenAny(snapshotPut, cluster.PassAsync(1.Seconds()));
        await Task.WhenAll(RestartAsLeaderAsync(home, homeLeader), RestartAsLeaderAsync(away, awayLeader));

        // A correct group refuses the operations of both clients, so they return only after the faults.
        cluster.World.Announce("copies of old orders reach the restarted groups, and then clients use the shards that had moved");
        await copiesHaveArrived;
        var readerGet = GetAfterAsync(delayedGet, reader, returning);
        var frozenGet = GetAfterAsync(frozenUser.PutAsync(frozen, "while frozen", (await beforeFreeze).Version), frozenUser, frozen);
        await cluster.PassAsync(1.Seconds());
        cluster.EndFaults();
        await cluster.FinishAsync("a controller and three clients", stalledMove, snapshotPut, readerGet, frozenGet);
        await cluster.GetAllAsync(keys);

        Task MoveAsync(string key, Group to) =>
            cluster.ChangedAsync($"{controller}", controller.MoveAsync(Shards.Of(key), to), Rules.SlowChange);
    }

    private static async Task OverwriteAsync(Client client, string key, string value) =>
        await client.PutAsync(key, value, (await client.GetAsync(key)).Version);

    private static async Task GetAfterAsync(Task previous, Client client, string key)
    {
        await previous;
        await client.GetAsync(key);
    }

    // Fills the log of the key's group. The long value goes into the shard's other key, which keeps it out of most failures' messages.
    private static Task CauseSnapshotAsync(ShardCluster cluster, Client client, string key) => OverwriteAsync(
        client, ShardCluster.Keys.Last(other => Shards.Of(other) == Shards.Of(key)), new string('x', (int)cluster.LogLimit));

    // A copy goes to the same server as its original, and has no effect unless that server leads again.
    private static async Task RestartAsLeaderAsync(Group group, Server server)
    {
        server.Crash();
        server.Restart();
        for (var election = 0; election < ElectionsMax && group.Leader != server; election++)
            await group.ElectAsync(server);
    }
}
