namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a recovery doesn't give up, even if the store is unreachable, or a group stays down for minutes.</summary>
/// <remarks>A controller changes the configuration (which group owns which shard) by moving shards. Each move takes three steps: a freeze
/// at the old owner, an install at the new owner, and a delete at the old owner. Here, a controller crashes during a change. Another
/// controller's <c>RecoverAsync</c> must complete the change by repeating the steps, and meets a long outage at each of them.</remarks>
internal static class LongRecovery
{
    // One outage per step, in random order. Each outlasts a timeout of half a minute, and one outlasts a timeout of two minutes.
    private static readonly TimeSpan[] Outages = [35.Seconds(), 35.Seconds(), 125.Seconds()];

    /// <summary>Interrupts a move, a leave or a join, and checks that the recovery completes it.</summary>
    /// <param name="cluster">A cluster with two groups that both own shards. It must have no faults, and no work under way.</param>
    /// <param name="random">Chooses the change, and the step with the longest outage.</param>
    public static async Task RunAsync(ShardCluster cluster, Random random)
    {
        var (source, target) = (cluster.Groups[0], cluster.Groups[1]);
        var controller = cluster.AddController();
        int shard = (await controller.QueryAsync()).Owners.ToList().IndexOf(source.Id);
        // Each of these changes moves shards from the source to the target. To be able to join, the target must leave first.
        Change[] changes = [new Change.Move(shard, target), new Change.Leave(source), new Change.Join(target)];
        var change = changes[random.Next(changes.Length)];
        if (change is Change.Join)
            await cluster.LeaveAsync(controller, target);
        var before = await controller.QueryAsync();
        // This only predicts the configuration. InterruptAsync makes the change.
        var expected = change.After(before);
        string key = ShardCluster.Keys.First(key => before.Owners[Shards.Of(key)] != expected.Owners[Shards.Of(key)]);
        bool isFrozen = await InterruptAsync(cluster, change, target, key);

        TimeSpan[] outages = [.. Outages];
        random.Shuffle(outages);

        // At first, the recovery can't reach the store. It must not rely on the controller's last query, which found no change under way.
        source.CrashAll();
        cluster.Network.Cut(controller.Node, cluster.Store);
        var recovery = controller.RecoverAsync();
        await cluster.PassAsync(SlowStore.Outage);
        cluster.Network.Join(controller.Node, cluster.Store);

        // The freeze waits for the source. Then the install waits for the target, which has been down since the interruption.
        await cluster.PassAsync(outages[0]);
        source.RestartAll();
        await cluster.PassAsync(outages[1]);
        if (isFrozen)
        {
            controller.CheckUnfinished(
                recovery, $"RecoverAsync has returned, but it can't have completed {change}: all servers of {target} were down");
        }

        // The delete waits for the source. A recovery that already has the shards' content is allowed to return during this outage.
        source.CrashAll();
        target.RestartAll();
        await cluster.PassAsync(outages[2]);
        source.RestartAll();

        // Both calls wait for the recovery within a time limit, but only ChangedToAsync checks the resulting configuration.
        if (isFrozen)
            await cluster.ChangedToAsync(controller, recovery, expected);
        else
            await cluster.ChangedAsync($"{controller}", recovery);
        // Fails the trial if a shard was left frozen, or has lost its data.
        await cluster.GetAllAsync();
    }

    /// <summary>Crashes a controller while its change waits for the new owner, and leaves the new owner down.</summary>
    /// <returns>Whether the old owner has stopped serving the key. If it hasn't, the controller may have left nothing to recover, so the
    /// caller can't demand that the change takes effect.</returns>
    private static async Task<bool> InterruptAsync(ShardCluster cluster, Change change, Group target, string key)
    {
        var (controller, client) = (cluster.AddController(), cluster.Clients[^1]);
        // Let the client find the old owner's leader now, so that a slow get below can only mean a frozen shard.
        await cluster.GetByLastClientAsync([key]);
        target.CrashAll();
        var work = ControllerScenarios.UnlessItCrashesAsync(change.RunOnAsync(controller));
        await cluster.PassAsync(Limits.NoAnswer);
        controller.Crash();
        await work;

        // See whether a get returns in the usual time. Neither call fails the trial if it doesn't.
        var get = ControllerScenarios.UnlessItCrashesAsync(client.LookAsync(key));
        await cluster.PassUntilAsync(Limits.Operation, () => get.IsCompleted);
        bool isFrozen = !get.IsCompleted;
        // Cancel the get by crashing the client, which would otherwise repeat its request for minutes.
        client.Crash();
        await get;
        client.Restart();
        return isFrozen;
    }
}
