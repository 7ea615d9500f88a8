namespace Labs.ShardKvLab.Tests;

/// <summary>A transaction that finds its second key locked. If it releases its first key and begins again, a copy of that release arrives
/// during the new attempt.</summary>
internal static class LateRelease
{
    // By then, the clerk has sent its release again, has waited, and has locked its first key again.
    private static readonly TimeSpan Delay = Limits.CallTimeoutMax + Limits.LockWaitMax;

    /// <summary>Delays the first request that a transaction sends to its first key's group after it has met the lock.</summary>
    /// <param name="cluster">The service, with three groups and three idle clients, and without faults.</param>
    /// <param name="log">The operations of all clients.</param>
    public static async Task CheckAsync(ShardCluster cluster, TransactionLog log)
    {
        var asked = cluster.Asked ?? throw new InvalidOperationException("set ShardCluster.Asked before the clients start");
        var (slow, lost, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, "late")).Order(StringComparer.Ordinal)];
        Group[] groups = [.. keys.Select(key => cluster.Groups[owners[Shards.Of(key)] - 1])];
        var reads = await log.ReadAsync(slow, keys[..2]);

        // Another transaction locks the second key, can't reach the third, and loses its client.
        var blocking = await log.ReadAsync(lost, keys[1..]);
        CutOff(lost, groups[2]);
        int index = groups[1].AppliedIndex;
        var abandoned = ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(lost, blocking, _ => true));
        await cluster.PassUntilAsync(Limits.Operation, () => groups[1].AppliedIndex > index);
        lost.Crash();
        await abandoned;

        // The scenario must see the request before the clerk sees the lock.
        SlowDown(groups[1], 5.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await UntilItAsksAsync(groups[1]);
        SlowDown(groups[0], Delay);
        await UntilItAsksAsync(groups[0]);
        cluster.Network.Heal();

        // Each further attempt would lock the first key again. So this one waits until the old lock is gone, and the copy has arrived.
        CutOff(slow, groups[1]);
        var arrival = cluster.PassAsync(Delay);
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[1]));
        await arrival;
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);
        // The second reads show half a transaction, whichever half is missing.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Task UntilItAsksAsync(Group group)
        {
            asked.Clear();
            return cluster.PassUntilAsync(
                Delay, () => transaction.IsCompleted || group.Servers.Any(server => asked.Contains(server.Node.Address)));
        }

        void SlowDown(Group group, TimeSpan delay)
        {
            foreach (var server in group.Servers)
                cluster.Network.SetLatency(slow.Node, server.Node, delay, delay);
        }

        void CutOff(Client client, Group group)
        {
            foreach (var server in group.Servers)
                cluster.Network.Cut(client.Node, server.Node);
        }
    }
}
