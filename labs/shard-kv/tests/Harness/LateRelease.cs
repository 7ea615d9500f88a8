namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that when a transaction starts over, a delayed unlock ("release") from its first attempt can't free its new
/// lock.</summary>
/// <remarks>
/// <para>A transaction locks its keys one by one, and each lock holds the key's new value. If a key is already locked, the student's clerk
/// (client library) may release its own locks and start over. The race uses keys A, B and C, which are in three different groups:</para>
/// <list type="number">
/// <item>A client locks B for a transaction on B and C, and crashes. B stays locked.</item>
/// <item>The writer begins a transaction on A and B. It locks A, and finds B locked.</item>
/// <item>It sends a release for A, which the network delays by seconds.</item>
/// <item>It times out, resends the release, and locks A again. It gets no further, because it is now cut off from B's group.</item>
/// <item>The reader gets B. Like any client that meets an old lock, it must clear that lock.</item>
/// <item>The delayed release arrives. With the bug, it frees the new lock on A, and A's new value is lost.</item>
/// <item>The cut ends. The writer still believes that it holds A, so it locks B and commits. With the bug, only B is written.</item>
/// </list>
/// <para>A clerk that waits for B instead of starting over just sees one slow request, and passes.</para>
/// <para>Nothing asserts that the race was reached: <c>PassUntilAsync</c> simply returns when its time is up. So an edit of the timing can
/// silently disable the test.</para>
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
        var (writer, crashing, reader) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        // A, B and C: unused keys, in the order in which most clerks lock them. groups[i] owns keys[i]; group numbers start at 1.
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, "late")).Order(StringComparer.Ordinal)];
        Group[] groups = [.. keys.Select(key => cluster.Groups[owners[Shards.Of(key)] - 1])];
        // Each key holds a list of numbers. A transaction appends to the lists that were read for it, so a lost write can be detected.
        var reads = await log.ReadAsync(writer, keys[..2]);

        // Step 1. The cut keeps the transaction from locking C, so that it is still undecided at the crash.
        var readsOfCrashing = await log.ReadAsync(crashing, keys[1..]);
        CutOff(crashing, groups[2]);
        int indexBefore = groups[1].AppliedIndex;
        var abandoned = ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, readsOfCrashing, isAppended: _ => true));
        // No other client is at work, so the next command that B's group applies should be the lock.
        await cluster.PassUntilAsync(Limits.Operation, () => groups[1].AppliedIndex > indexBefore);
        crashing.Crash();
        await abandoned; // The crash ends this task without an error.

        // Steps 2 and 3. Once the writer has asked B's group, its next request to A's group is the release, so delay that. The link to B's
        // group must be slower than the 1 ms at which PassUntilAsync polls, or the release could slip through.
        SlowDown(groups[1], 5.Milliseconds());
        var transaction = log.TransactAsync(writer, reads, isAppended: _ => true);
        await UntilWriterAsksAsync(groups[1]);
        SlowDown(groups[0], Delay);
        await UntilWriterAsksAsync(groups[0]);
        // The release is in flight, and keeps its delay. Heal makes the resend and all later requests fast.
        cluster.Network.Heal();

        // Step 4. Cut the link at once, to hold the writer in its second attempt. Otherwise it could clear B's lock itself and finish
        // early, or begin a third attempt, which would replace the wrongly freed lock and hide the bug.
        CutOff(writer, groups[1]);

        // Steps 5 and 6. The release has just been sent, so it has arrived when this timer ends. UseLockedAsync only adds a time limit.
        var releaseTimer = cluster.PassAsync(Delay);
        await TransactionScenarios.UseLockedAsync(cluster, reader, log.ReadAsync(reader, keys[1]));
        await releaseTimer;

        // Step 7.
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, writer, transaction);

        // Read A, B, C, and then all three again. If only B was written, one pass would show "old A, new B", which is legal if the
        // transaction took effect between the two reads. "New B, then old A" proves the bug. Reading C covers the crashed client's
        // transaction too.
        await TransactionScenarios.UseLockedAsync(cluster, reader, log.ReadAsync(reader, [.. keys, .. keys]));
        log.Check();

        Task UntilWriterAsksAsync(Group group)
        {
            askedAddresses.Clear();
            return cluster.PassUntilAsync(
                Delay, () => transaction.IsCompleted || group.Servers.Any(server => askedAddresses.Contains(server.Node.Address)));
        }

        void SlowDown(Group group, TimeSpan delay)
        {
            foreach (var server in group.Servers)
                cluster.Network.SetLatency(writer.Node, server.Node, delay, delay);
        }

        void CutOff(Client client, Group group)
        {
            foreach (var server in group.Servers)
                cluster.Network.Cut(client.Node, server.Node);
        }
    }
}
