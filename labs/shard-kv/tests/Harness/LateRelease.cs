namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a delayed release from a transaction's first attempt doesn't free a lock of its next attempt.</summary>
/// <remarks>
/// <para>A transaction locks its keys one by one. If it finds the second key locked, the student's clerk (the client library) may release
/// the first key and start over. This class delays that release. The clerk times out, resends the release, and locks the first key again.
/// Then the original release arrives. If it frees the new lock, the transaction writes only its second key.</para>
/// <para>A clerk that waits for the lock instead of starting over just sees one slow request, and passes. Any clerk passes if the timing
/// misses the race, because <c>PassUntilAsync</c> simply returns when its time is up. So after a change here, test with a clerk that has
/// the bug.</para>
/// <para>Each key holds a list of numbers. <c>log.TransactAsync(client, reads, _ => true)</c> appends to all lists that were read, and
/// <c>log.Check</c> detects half a transaction. <c>UseLockedAsync</c> waits for a task within the time limit for locked keys.</para>
/// </remarks>
internal static class LateRelease
{
    // The release is delayed long enough for the slowest permitted clerk to resend it, wait, and lock its first key again.
    private static readonly TimeSpan Delay = Limits.CallTimeoutMax + Limits.LockWaitMax;

    /// <summary>Leaves a lock in a transaction's way, delays the release that follows, and checks the outcome.</summary>
    /// <param name="cluster">A cluster without faults, with three groups and three idle clients. <see cref="ShardCluster.Asked"/> must be
    /// recording the first client's requests.</param>
    /// <param name="log">Records and checks the operations of all clients.</param>
    public static async Task CheckAsync(ShardCluster cluster, TransactionLog log)
    {
        var askedAddresses = cluster.Asked ?? throw new InvalidOperationException("set ShardCluster.Asked before the clients start");
        var (slow, crashing, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        // One unused key per group, in the order in which most clerks lock them. groups[i] owns keys[i]; group numbers start at 1.
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, "late")).Order(StringComparer.Ordinal)];
        Group[] groups = [.. keys.Select(key => cluster.Groups[owners[Shards.Of(key)] - 1])];
        var reads = await log.ReadAsync(slow, keys[..2]);

        // Leave a lock on the second key: another transaction locks it, can't reach the third key's group, and then its client crashes.
        var readsOfCrashing = await log.ReadAsync(crashing, keys[1..]);
        CutOff(crashing, groups[2]);
        int indexBefore = groups[1].AppliedIndex;
        var abandoned = ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, readsOfCrashing, _ => true));
        // No other client is at work, so the next command that the second group applies should be the lock.
        await cluster.PassUntilAsync(Limits.Operation, () => groups[1].AppliedIndex > indexBefore);
        crashing.Crash();
        await abandoned;

        // Start the transaction. Once it has asked the second group, its next request to the first group is the release, so delay that.
        // The link to the second group must be slower than the 1 ms at which PassUntilAsync polls, or the release could slip through.
        SlowDown(groups[1], 5.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await UntilSlowClientAsksAsync(groups[1]);
        SlowDown(groups[0], Delay);
        await UntilSlowClientAsksAsync(groups[0]);
        // The release is in flight, and keeps its delay. Heal makes the resend and all later requests fast.
        cluster.Network.Heal();

        // During the next wait, the clerk resends the release and locks the first key again. The cut then holds it in this second attempt,
        // because a third would replace the wrongly freed lock, and hide the bug. Meanwhile, the other client's read clears the leftover
        // lock, and the delayed release arrives. EndFaults removes the cut, so that the transaction can commit.
        CutOff(slow, groups[1]);
        var releaseArrival = cluster.PassAsync(Delay);
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[1]));
        await releaseArrival;
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);

        // A read that misses a write proves nothing if the transaction may have taken effect later. So the missing write must be read after
        // the applied one. Reading all keys twice ensures that, whichever write is missing.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Task UntilSlowClientAsksAsync(Group group)
        {
            askedAddresses.Clear();
            return cluster.PassUntilAsync(
                Delay, () => transaction.IsCompleted || group.Servers.Any(server => askedAddresses.Contains(server.Node.Address)));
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
