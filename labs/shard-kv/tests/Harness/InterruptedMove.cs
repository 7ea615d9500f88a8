namespace Labs.ShardKvLab.Tests;

/// <summary>A move that only a recovery can complete.</summary>
internal static class InterruptedMove
{
    /// <summary>Crashes a controller while its move waits for the new owner, which is down. A recovery waits, too. Afterwards, a group
    /// must serve the shard again.</summary>
    /// <param name="cluster">The service, without a change under way. Its last client must be idle.</param>
    /// <param name="target">The new owner, which has joined, but doesn't have all shards.</param>
    public static async Task RecoverAsync(ShardCluster cluster, Group target)
    {
        var (first, second, observer) = (cluster.AddController(), cluster.AddController(), cluster.AddController());
        var before = await observer.QueryAsync();
        string key = ShardCluster.Keys.First(key => before.Owners[Shards.Of(key)] != target.Id);
        using var story = cluster.World.Announce("a controller crashes during a move to a group that is down; another one recovers");
        target.CrashAll();
        var change = ControllerScenarios.UnlessItCrashesAsync(first.MoveAsync(Shards.Of(key), target));
        await cluster.PassAsync(500.Milliseconds());
        first.Crash();
        await change;

        var recovery = second.RecoverAsync();
        await cluster.PassAsync(200.Milliseconds());
        var now = await observer.QueryAsync();
        Rules.RightConfiguration.Check(
            now.Number == before.Number, $"a controller returns configuration {now.Number}, but the change to it is not complete");
        cluster.World.Announce("the new owner restarts after an interrupted move; when the recovery returns, a client gets a key");
        target.RestartAll();
        await cluster.ChangedAsync($"{second}", recovery);

        cluster.Patience = null;
        await cluster.WithinAsync(
            Rules.FirstOperation,
            "a get of a shard whose move a recovery had to complete",
            $"\"{key}\" in shard {Shards.Of(key)}",
            cluster.Clients[^1].GetAsync(key));
    }
}
