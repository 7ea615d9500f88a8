namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that controllers and clerks wait for a slow configuration store, instead of relying on what they remember.</summary>
/// <remarks>A fallback to memory does harm only if the memory is outdated while the store is slow. So a second controller makes a change
/// just before each outage. Only one controller works at a time. A call may return during an outage, provided that its result is right, but
/// no call has to.</remarks>
internal static class SlowStore
{
    /// <summary>How long the store stays slow or unreachable. This outlasts a timeout of half a minute.</summary>
    public static readonly TimeSpan Outage = 45.Seconds();

    // Below the 10 s after which the StoreClerk resends a request, so each call to the store succeeds, but takes this long.
    private static readonly TimeSpan RequestDelay = 8.Seconds();

    /// <summary>Lets the first group leave, join and leave, and asks an outdated controller after each of the first two changes.</summary>
    /// <param name="cluster">A cluster without faults, with two idle clients, and two groups that both own shards.</param>
    /// <param name="outdated">The idle controller that has made all changes so far.</param>
    public static async Task MissChangesAsync(ShardCluster cluster, Controller outdated)
    {
        var other = cluster.AddController();
        cluster.Patience = null;
        await QueryWhileCutOffAsync(cluster, outdated, other, cluster.Groups[0]);
        await LeaveOverSlowLinkAsync(cluster, outdated, other, cluster.Groups[0]);
    }

    private static async Task QueryWhileCutOffAsync(ShardCluster cluster, Controller outdated, Controller other, Group group)
    {
        using var phase = cluster.World.Announce($"a second controller lets {group} leave; the first one and a client miss that change");
        var (writer, reader) = (cluster.Clients[0], cluster.Clients[1]);
        var before = await outdated.QueryAsync();
        string key = ShardCluster.Keys.First(key => before.Owners[Shards.Of(key)] == group.Id);
        var firstGet = reader.GetAsync(key);
        await cluster.FinishAsync($"{reader}", firstGet);
        await cluster.LeaveAsync(other, group);
        group.CrashAll();
        await cluster.FinishAsync($"{writer}", writer.PutAsync(key, "after the leave", (await firstGet).Version));

        cluster.World.Announce("a controller and a client that have missed a change are called, and can't reach the store");
        cluster.Network.Cut(outdated.Node, cluster.Store);
        cluster.Network.Cut(reader.Node, cluster.Store);
        var query = outdated.QueryAsync();
        var get = reader.GetAsync(key); // The history fails the trial if this returns the value of the first get.
        await Task.WhenAny(query, cluster.PassAsync(Outage));
        cluster.EndFaults();
        await cluster.FinishAsync("a controller and a client that were cut off from the store", query, get);

        var (found, latest) = (await query, before.Without(group.Id));
        if (found.Number != latest.Number)
            outdated.Node.NoteWrongResult(query);
        Rules.RightConfiguration.Check(
            found.Number == latest.Number,
            $"{outdated} returns configuration {found.Number}, but the change to configuration {latest.Number} was complete before the call");
    }

    // The outdated controller remembers that the group has left, so it may wrongly think that there is nothing to do. Every request is
    // slow, so this also catches a controller that returns without waiting until the store has its new configuration.
    private static async Task LeaveOverSlowLinkAsync(ShardCluster cluster, Controller outdated, Controller other, Group group)
    {
        using var phase = cluster.World.Announce($"the second controller lets {group} join again, and the first one misses that change");
        await cluster.JoinAsync(other, group);
        var expected = (await other.QueryAsync()).Without(group.Id);

        cluster.World.Announce($"a controller that has missed the join of {group} lets it leave, over a slow link to the store");
        cluster.Network.SetLatency(outdated.Node, cluster.Store, RequestDelay, RequestDelay);
        var leave = outdated.LeaveAsync(group);
        await Task.WhenAny(leave, cluster.PassAsync(Outage));
        cluster.EndFaults();
        await cluster.ChangedAsync($"{outdated}", leave, Rules.SlowChange);

        var found = await other.QueryAsync();
        if (found.Number != expected.Number)
            outdated.Node.NoteWrongResult(leave);
        Rules.RightConfiguration.Check(
            found.Number == expected.Number,
            $"{outdated} says that {group} has left, but {other} then finds {ShardCluster.Text(found)} instead of {ShardCluster.Text(expected)}");
    }
}
