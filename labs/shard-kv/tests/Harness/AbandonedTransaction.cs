using static Labs.ShardKvLab.Tests.TransactionScenarios;

namespace Labs.ShardKvLab.Tests;

/// <summary>A transaction on two groups whose client crashes, perhaps after the decision, when only one key has its new value. Another
/// client must see both puts, or neither.</summary>
/// <remarks>The service needs three groups, two idle clients, and no faults.</remarks>
internal static class AbandonedTransaction
{
    // Most clerks send two locks, the decision, and two releases. For others, the first release is the decision.
    private static readonly int[] Sends = [3, 4];

    /// <summary>Lets the other client read right after the crash.</summary>
    public static Task ReadAsync(ShardCluster cluster, TransactionLog log) => CheckAsync(cluster, log, _ => Task.CompletedTask);

    /// <summary>Moves the shards of both keys before the other client reads.</summary>
    public static Task MoveAndReadAsync(ShardCluster cluster, TransactionLog log, Controller controller) =>
        CheckAsync(cluster, log, keys => MoveAsync(cluster, controller, keys));

    /// <summary>Restarts all servers from snapshots before the other client reads. A snapshot must be due at 500 bytes.</summary>
    public static Task RestartAndReadAsync(ShardCluster cluster, TransactionLog log) =>
        CheckAsync(cluster, log, _ => RestartAsync(cluster));

    private static async Task CheckAsync(ShardCluster cluster, TransactionLog log, Func<string[], Task> meanwhile)
    {
        var (lost, other) = (cluster.Clients[0], cluster.Clients[1]);
        foreach (int sends in Sends)
        {
            string[] keys = (await LockedKeys.KeysAsync(cluster, $"abandoned {sends}"))[..2];
            // The clerk finds the leaders first.
            var reads = log.ReadAsync(lost, keys);
            await cluster.FinishAsync($"{lost}", reads);

            lost.CrashAt(EffectKind.Send, sends, Boundary.After);
            await cluster.FinishAsync($"{lost}", ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(lost, await reads, _ => true)));
            await cluster.PassAsync(20.Milliseconds());
            lost.Node.CancelPlannedCrash();
            lost.Restart();

            await meanwhile(keys);
            // The second reads show half a transaction, whichever half is missing.
            await UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
            log.Check();
        }
    }

    private static async Task MoveAsync(ShardCluster cluster, Controller controller, string[] keys)
    {
        var owners = (await controller.QueryAsync()).Owners;
        var target = cluster.Groups.First(group => keys.All(key => owners[Shards.Of(key)] != group.Id));
        foreach (string key in keys)
            await cluster.MoveAsync(controller, Shards.Of(key), target);
    }

    private static async Task RestartAsync(ShardCluster cluster)
    {
        // These puts are refused, so they make only the logs longer.
        var client = cluster.Clients[1];
        foreach (string key in await LockedKeys.KeysAsync(cluster, "missing"))
            await cluster.FinishAsync($"{client}", client.PutAsync(key, new string('x', 500), 1));
        // The followers learn of the commit with the next heartbeat.
        await cluster.PassAsync(200.Milliseconds());
        foreach (var group in cluster.Groups)
        {
            group.CrashAll();
            group.RestartAll();
        }
    }
}
