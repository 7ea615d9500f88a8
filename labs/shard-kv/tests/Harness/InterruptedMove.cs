namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a recovery really completes a move, by interrupting the move at a point where it can't have finished.</summary>
/// <remarks>A controller moves a shard by freezing it at the old owner and installing it at the new owner. If the controller crashes in
/// between, nobody serves the shard until another controller's <c>RecoverAsync</c> completes the move. A crash at a random time may come
/// after the move has finished, and a later move may repair the shard. Either would hide a recovery that does nothing.</remarks>
internal static class InterruptedMove
{
    /// <summary>Crashes a controller while its move waits for the new owner, which is down, and checks that the shard is served again after
    /// a recovery.</summary>
    /// <param name="cluster">A cluster without a change under way. Its last client must be idle.</param>
    /// <param name="target">The new owner: a group that has joined, but doesn't own all shards.</param>
    public static async Task RecoverAsync(ShardCluster cluster, Group target)
    {
        var (crashing, recovering, observer) = (cluster.AddController(), cluster.AddController(), cluster.AddController());
        var before = await observer.QueryAsync();
        string key = ShardCluster.Keys.First(key => before.Owners[Shards.Of(key)] != target.Id);
        using var phase = cluster.World.Announce("a controller crashes during a move to a group that is down; another one recovers");
        target.CrashAll();
        var change = ControllerScenarios.UnlessItCrashesAsync(crashing.MoveAsync(Shards.Of(key), target));
        // Give the controller time to freeze the shard. The install then waits for the new owner.
        await cluster.PassAsync(500.Milliseconds());
        crashing.Crash();
        await change;

        // The new owner is still down, so the recovery can't complete the move yet, and queries must still return the old configuration.
        var recovery = recovering.RecoverAsync();
        await cluster.PassAsync(200.Milliseconds());
        var duringRecovery = await observer.QueryAsync();
        Rules.RightConfiguration.Check(
            duringRecovery.Number == before.Number,
            $"a controller returns configuration {duringRecovery.Number}, but the change to it is not complete");
        cluster.World.Announce("the new owner restarts after an interrupted move; when the recovery returns, a client gets a key");
        target.RestartAll();
        // Fails the trial if the recovery takes too long.
        await cluster.ChangedAsync($"{recovering}", recovery);

        // This get hangs if the shard was left frozen. Turn off Patience, the general time limit for operations, so that the timeout comes
        // from the wait below, which has a more helpful message.
        cluster.Patience = null;
        await cluster.WithinAsync(
            Rules.FirstOperation,
            "a get of a shard whose move a recovery had to complete",
            $"\"{key}\" in shard {Shards.Of(key)}",
            cluster.Clients[^1].GetAsync(key));
    }
}
