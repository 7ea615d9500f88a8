namespace Labs.ShardKvLab.Tests;

/// <summary>A test of part D: faults hit a transaction while it waits for another transaction's lock.</summary>
/// <remarks>
/// <para>The student's <i>clerk</i> (client library) locks a transaction's keys, has the decision recorded by the group of one key, the
/// <i>home</i>, and then releases the keys. A clerk that finds a key locked may release its own locks and start over. The scenario looks
/// for leftovers of the first attempt, such as a lock or a delayed release, that break the atomicity of the second.</para>
/// <para>In a <see cref="TransactionLog"/>, each key holds a list. <c>TransactAsync</c> appends to the lists of earlier reads, unless they
/// have changed since, and <c>Check</c> fails the trial unless all results are strictly serializable.</para>
/// </remarks>
public sealed class WaitingTransactionScenarios
{
    /// <summary>A transaction executes all of its puts or none, even if it loses contact with a group while it waits for a lock.</summary>
    /// <remarks>
    /// <para>In the main phase, a transaction on three groups finds one key locked, loses contact with the group of another key, and pauses
    /// while another client reads that other key.</para>
    /// <para>Usual bugs: the transaction starts over with the same ID but another home, and one of its old locks remains; it starts over
    /// with the same ID, and a late release frees its new lock; a clerk that finds a lock forgets who leads, or treats its next put as a
    /// resend.</para>
    /// </remarks>
    [Scenario(Part = "D", AddedIn = "1.4.0", ChangedIn = "1.13.0")]
    public async Task A_transaction_that_waits_for_a_lock_stays_whole(ShardCluster cluster)
    {
        cluster.Asked = []; // Record which servers client 0 asks, for LeaderMemory and LateRelease.
        var controller = await cluster.StartAsync(3, 3); // Three groups and three clients.
        cluster.Patience = null; // No time limit for single operations.
        cluster.World.Announce("a client puts with old versions while another client's slow transactions use the same keys");
        await LeaderMemory.CheckAtLocksAsync(cluster, controller); // A lock is no reason to return Maybe instead of VersionMismatch.
        var log = new TransactionLog(cluster);
        cluster.World.Announce("a transaction needs a crashed client's key, loses contact with another group, and pauses");
        // Try all six ways to choose the locked key and a different, unreachable key.
        for (var locked = 0; locked < 3; locked++)
        {
            await WaitAndLoseContactAsync(cluster, log, locked, unreachable: (locked + 1) % 3);
            await WaitAndLoseContactAsync(cluster, log, locked, unreachable: (locked + 2) % 3);
        }

        cluster.World.Announce("a transaction needs a crashed client's key, and its next request to another group is seconds late");
        await LateRelease.CheckAsync(cluster, log); // A late release from the first attempt must not free a lock of the second.
        await SlowTransaction.CheckAsync(cluster, log); // A concurrent reader must never see half a transaction.
        await cluster.ConcludeAsync(); // Crashes each group's leader, and checks the keys that no transaction uses.
    }

    /// <summary>Runs the main phase once, with a transaction on a new key of each of the three groups.</summary>
    /// <param name="locked">The index, among the sorted keys, of the key that a crashed client has locked.</param>
    /// <param name="unreachable">The index of the key whose group the waiting client can't reach.</param>
    private static async Task WaitAndLoseContactAsync(ShardCluster cluster, TransactionLog log, int locked, int unreachable)
    {
        var (crashing, slow, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        // KeysAsync returns one unused key of each group. The keys begin with the given text.
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, $"three {locked}{unreachable}")).Order(StringComparer.Ordinal)];
        string laterKey = (await LockedKeys.KeysAsync(cluster, $"two {locked}{unreachable}"))
            .First(key => OwnerOf(key) != OwnerOf(keys[locked]));
        var reads = await log.ReadAsync(slow, keys);
        // Leave an abandoned lock on keys[locked]. The client crashes right after its first request. Most clerks lock keys in sorted order,
        // and "three" sorts before "two", so that request locks keys[locked] and not laterKey.
        var crashingReads = await log.ReadAsync(crashing, [keys[locked], laterKey]);
        crashing.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, crashingReads, _ => true));

        // Delay the request for the locked key. The slow client thus gets the locks of any earlier keys, and is cut off from the other
        // group before it learns of the abandoned lock.
        foreach (var server in OwnerOf(keys[locked]).Servers)
            cluster.Network.SetLatency(slow.Node, server.Node, 30.Milliseconds(), 30.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await cluster.PassAsync(20.Milliseconds()); // Must be shorter than the delay above.
        cluster.Network.Heal(); // Resets the delay for later requests.
        foreach (var server in OwnerOf(keys[unreachable]).Servers)
            cluster.Network.Cut(slow.Node, server.Node);
        await cluster.PassAsync(2.Seconds()); // Time to find the abandoned lock, and perhaps to start over.
        // While the slow client is paused, another client reads the unreachable key, and must resolve any lock left on it.
        slow.Node.Pause();
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[unreachable]));
        cluster.EndFaults(); // This also resumes the slow client, and restarts the crashed client.
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);
        // Half a transaction shows only if its applied put is read before its missing put. Two passes cover both orders.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Group OwnerOf(string key) => cluster.Groups[owners[Shards.Of(key)] - 1];
    }
}
