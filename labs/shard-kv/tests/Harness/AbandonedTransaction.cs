using static Labs.ShardKvLab.Tests.TransactionScenarios;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a transaction on two groups stays atomic if its client crashes late in the two-phase commit.</summary>
/// <remarks>
/// <para>The student's <i>clerk</i> (client library) locks the keys, has one group record the decision, and then releases each key with its
/// new value. So after a late crash, the transaction may be decided while only one key has changed. Another client then reads the keys, and
/// must see both puts or neither.</para>
/// <para>The cluster must have three groups and no faults, and clients 0 and 1 must be idle. The <see cref="TransactionLog"/> records all
/// reads and transactions, and its <c>Check</c> fails the trial unless they are strictly serializable. <c>FinishAsync</c> and
/// <c>UseLockedAsync</c> wait for a task, and fail on timeout. The latter allows time for clearing the crashed client's locks.</para>
/// </remarks>
internal static class AbandonedTransaction
{
    // The client crashes after this many messages. Most clerks send two locks, the decision, and two releases, so the crash follows the
    // decision or the first release. In other designs, the first release is itself the decision.
    private static readonly int[] SendsBeforeCrash = [3, 4];

    /// <summary>Lets the other client read right after the crash.</summary>
    public static Task ReadAsync(ShardCluster cluster, TransactionLog log) => CrashAndReadAsync(cluster, log, _ => Task.CompletedTask);

    /// <summary>Moves the shards of both keys before the other client reads.</summary>
    public static Task MoveAndReadAsync(ShardCluster cluster, TransactionLog log, Controller controller) =>
        CrashAndReadAsync(cluster, log, keys => MoveToThirdGroupAsync(cluster, controller, keys));

    /// <summary>Restarts all servers from snapshots before the other client reads.</summary>
    /// <remarks>The groups must have been started with a <see cref="ShardCluster.LogLimit"/> of 500 bytes.</remarks>
    public static Task RestartAndReadAsync(ShardCluster cluster, TransactionLog log) =>
        CrashAndReadAsync(cluster, log, _ => RestartFromSnapshotsAsync(cluster));

    private static async Task CrashAndReadAsync(ShardCluster cluster, TransactionLog log, Func<string[], Task> beforeReading)
    {
        var (crashing, reader) = (cluster.Clients[0], cluster.Clients[1]);
        foreach (int sends in SendsBeforeCrash)
        {
            // KeysAsync returns one key of each group, beginning with this text, so each round has unused keys.
            string[] keys = (await LockedKeys.KeysAsync(cluster, $"abandoned {sends}"))[..2];
            // These reads also let the clerk find the leaders, so that no counted message goes to a follower.
            var reads = log.ReadAsync(crashing, keys);
            await cluster.FinishAsync($"{crashing}", reads);

            // The transaction writes both keys. The wait also ends, without an exception, when the client crashes.
            crashing.CrashAt(EffectKind.Send, sends, Boundary.After);
            await cluster.FinishAsync(
                $"{crashing}", ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, await reads, _ => true)));
            await cluster.PassAsync(20.Milliseconds()); // Let the last message take effect.
            // A clerk that needs fewer messages has not crashed, and must not crash in a later phase instead.
            crashing.Node.CancelPlannedCrash();
            crashing.Restart();

            await beforeReading(keys);
            // Half a transaction shows only if its applied put is read before its missing put. Two passes cover both orders.
            await UseLockedAsync(cluster, reader, log.ReadAsync(reader, [.. keys, .. keys]));
            log.Check();
        }
    }

    private static async Task MoveToThirdGroupAsync(ShardCluster cluster, Controller controller, string[] keys)
    {
        var owners = (await controller.QueryAsync()).Owners;
        var target = cluster.Groups.First(group => keys.All(key => owners[Shards.Of(key)] != group.Id));
        foreach (string key in keys)
            await cluster.MoveAsync(controller, Shards.Of(key), target);
    }

    private static async Task RestartFromSnapshotsAsync(ShardCluster cluster)
    {
        // Trigger a snapshot in each group, by putting a value whose length equals the log limit. The put expects version 1 of a key that
        // doesn't exist, so it is refused and only grows the log.
        var client = cluster.Clients[1];
        foreach (string key in await LockedKeys.KeysAsync(cluster, "missing"))
            await cluster.FinishAsync($"{client}", client.PutAsync(key, new string('x', 500), 1));
        // Wait for the next heartbeat, with which the followers learn that the put is committed and take their snapshots, too.
        await cluster.PassAsync(200.Milliseconds());
        foreach (var group in cluster.Groups)
        {
            group.CrashAll();
            group.RestartAll();
        }
    }
}
