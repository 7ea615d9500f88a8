namespace Labs.ShardKvLab.Tests;

/// <summary>A recovery that has to wait for a group at each step: the freeze, the install and the delete.</summary>
internal static class LongRecovery
{
    // Each wait is longer than a timeout of half a minute, and one of them is longer than two minutes.
    private static readonly TimeSpan[] Outages = [35.Seconds(), 35.Seconds(), 125.Seconds()];

    /// <summary>Interrupts a move, a leave or a join, and demands that the recovery completes it.</summary>
    /// <param name="cluster">The service, with two groups that both have shards. It must have no faults, and no work under way.</param>
    /// <param name="random">Chooses the change, and the step with the longest wait.</param>
    public static async Task RunAsync(ShardCluster cluster, Random random)
    {
        var (source, target) = (cluster.Groups[0], cluster.Groups[1]);
        var controller = cluster.AddController();
        int shard = (await controller.QueryAsync()).Owners.ToList().IndexOf(source.Id);
        Change[] changes = [new Change.Move(shard, target), new Change.Leave(source), new Change.Join(target)];
        var change = changes[random.Next(changes.Length)];
        if (change is Change.Join)
            await cluster.LeaveAsync(controller, target);
        var before = await controller.QueryAsync();
        var next = change.After(before);
        string key = ShardCluster.Keys.First(key => before.Owners[Shards.Of(key)] != next.Owners[Shards.Of(key)]);
        bool hasBegun = await InterruptAsync(cluster, change, target, key);

        TimeSpan[] outages = [.. Outages];
        random.Shuffle(outages);
        source.CrashAll();
        var recovery = controller.RecoverAsync();
        await cluster.PassAsync(outages[0]);
        source.RestartAll();
        await cluster.PassAsync(outages[1]);
        if (hasBegun)
        {
            controller.CheckUnfinished(
                recovery, $"RecoverAsync has returned, but it can't have completed {change}: all servers of {target} were down");
        }

        // A recovery that has already got the content may return now.
        source.CrashAll();
        target.RestartAll();
        await cluster.PassAsync(outages[2]);
        source.RestartAll();
        if (hasBegun)
            await cluster.ChangedToAsync(controller, recovery, next);
        else
            await cluster.ChangedAsync($"{controller}", recovery);
        await cluster.GetAllAsync();
    }

    /// <summary>Crashes a controller whose change waits for the new owner, which stays down.</summary>
    /// <returns>Whether the old owner has stopped serving the key. If not, the controller may have left nothing to recover.</returns>
    private static async Task<bool> InterruptAsync(ShardCluster cluster, Change change, Group target, string key)
    {
        var (controller, client) = (cluster.AddController(), cluster.Clients[^1]);
        // After this get, the clerk knows the old owner's leader.
        await cluster.GetByLastClientAsync([key]);
        target.CrashAll();
        var work = ControllerScenarios.UnlessItCrashesAsync(change.MakeAsync(controller));
        await cluster.PassAsync(Limits.NoAnswer);
        controller.Crash();
        await work;

        var get = ControllerScenarios.UnlessItCrashesAsync(client.LookAsync(key));
        await cluster.PassUntilAsync(Limits.Operation, () => get.IsCompleted);
        bool isFrozen = !get.IsCompleted;
        // The clerk would otherwise repeat its request for minutes.
        client.Crash();
        await get;
        client.Restart();
        return isFrozen;
    }
}
