namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a delayed release from a transaction's first attempt doesn't free a lock of its next attempt.</summary>
/// <remarks>When a transaction finds its second key locked, the student's clerk (the client library) may release the first key and start
/// over. This class delays that release, so that the clerk resends it, and the original arrives when the first key is locked again. If it
/// frees the new lock, only half of the transaction takes effect. A clerk that waits for the lock instead just sees one slow
/// request.</remarks>
internal static class LateRelease
{
    // The release is delayed long enough for the slowest permitted clerk to resend it, wait, and lock its first key again.
    private static readonly TimeSpan Delay = Limits.CallTimeoutMax + Limits.LockWaitMax;

    /// <summary>Delays the first request that a transaction sends to its first key's group after running into the lock.</summary>
    /// <param name="cluster">A cluster without faults, with three groups and three idle clients. <see cref="ShardCluster.Asked"/> must be
    /// recording the first client's requests.</param>
    /// <param name="log">Records and checks the operations of all clients.</param>
    public static async Task CheckAsync(ShardCluster cluster, TransactionLog log)
    {
        var asked = cluster.Asked ?? throw new InvalidOperationException("set ShardCluster.Asked before the clients start");
        var (slow, crashing, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        // One key per group, in the order in which most clerks lock them.
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, "late")).Order(StringComparer.Ordinal)];
        Group[] groups = [.. keys.Select(key => cluster.Groups[owners[Shards.Of(key)] - 1])];
        var reads = await log.ReadAsync(slow, keys[..2]);

        // Leave a lock on the second key: another transaction locks it, can't reach the third key's group, and then its client crashes.
        var blockingReads = await log.ReadAsync(crashing, keys[1..]);
        CutOff(crashing, groups[2]);
        int indexBefore = groups[1].AppliedIndex;
        var abandoned = ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, blockingReads, _ => true));
        await cluster.PassUntilAsync(Limits.Operation, () => groups[1].AppliedIndex > indexBefore);
        crashing.Crash();
        await abandoned;

        // Start the transaction, and delay what it sends to the first group once it has asked the second. The link to the second group is
        // slightly slow, so that the scenario notices that request before the clerk learns of the lock.
        SlowDown(groups[1], 5.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await UntilSlowClientAsksAsync(groups[1]);
        SlowDown(groups[0], Delay);
        await UntilSlowClientAsksAsync(groups[0]);
        cluster.Network.Heal();

        // Every further attempt would lock the first key again, and so hide the damage. Stall the clerk at the second key until another
        // client has cleared the leftover lock, and the delayed release has arrived.
        CutOff(slow, groups[1]);
        var releaseArrival = cluster.PassAsync(Delay);
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[1]));
        await releaseArrival;
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);

        // Half a transaction shows only if its applied put is read before its missing put. Two passes cover both orders.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Task UntilSlowClientAsksAsync(Group group)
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
