namespace Labs.ShardKvLab.Tests;

/// <summary>A test of part D: faults hit a transaction while it waits for another transaction's lock.</summary>
/// <remarks>A clerk that finds a key locked may release its own locks and start over. The scenario looks for leftovers of the first
/// attempt, such as a lock or a delayed release, that break the atomicity of the second. A transaction's <i>home</i> is the key whose group
/// records the decision to commit or abort.</remarks>
public sealed class WaitingTransactionScenarios
{
    /// <summary>A transaction executes all of its puts or none, even if it loses contact with a group while it waits for a lock.</summary>
    /// <remarks>
    /// <para>First, puts with old versions run into locks, and must be refused. In the main phase, a transaction on three groups finds one
    /// key locked, loses contact with the group of another key, and pauses while another client reads that other key. Then a request of a
    /// waiting transaction arrives late, and finally a client reads during a slow transaction.</para>
    /// <para>Usual bugs: the transaction starts over with the same ID but another home, and one of its old locks remains; it starts over
    /// with the same ID, and a late release frees its new lock; a clerk that finds a lock forgets who leads, or treats its next put as a
    /// resend.</para>
    /// </remarks>
    [Scenario(Part = "D", AddedIn = "1.4.0", ChangedIn = "1.13.0")]
    public async Task A_transaction_that_waits_for_a_lock_stays_whole(ShardCluster cluster)
    {
        cluster.Asked = []; // Record which servers client 0 sends its requests to.
        var controller = await cluster.StartAsync(3, 3);
        cluster.Patience = null; // No time limit for single operations.
        cluster.World.Announce("a client puts with old versions while another client's slow transactions use the same keys");
        await LeaderMemory.CheckAtLocksAsync(cluster, controller);
        var log = new TransactionLog(cluster);
        cluster.World.Announce("a transaction needs a crashed client's key, loses contact with another group, and pauses");
        // Try all six ways to choose the locked key and a different, unreachable key.
        for (var locked = 0; locked < 3; locked++)
        {
            await WaitAndLoseContactAsync(cluster, log, locked, unreachable: (locked + 1) % 3);
            await WaitAndLoseContactAsync(cluster, log, locked, unreachable: (locked + 2) % 3);
        }

        cluster.World.Announce("a transaction needs a crashed client's key, and its next request to another group is seconds late");
        await LateRelease.CheckAsync(cluster, log);
        await SlowTransaction.CheckAsync(cluster, log);
        await cluster.ConcludeAsync();
    }

    /// <summary>Runs the main phase once, with a transaction on a new key of each of the three groups.</summary>
    /// <param name="locked">The index, among the sorted keys, of the key that a crashed client has locked.</param>
    /// <param name="unreachable">The index of the key whose group the waiting client can't reach.</param>
    private static async Task WaitAndLoseContactAsync(ShardCluster cluster, TransactionLog log, int locked, int unreachable)
    {
        var (crashing, slow, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, $"three {locked}{unreachable}")).Order(StringComparer.Ordinal)];
        string laterKey = (await LockedKeys.KeysAsync(cluster, $"two {locked}{unreachable}"))
            .First(key => OwnerOf(key) != OwnerOf(keys[locked]));
        var reads = await log.ReadAsync(slow, keys);
        // Leave an abandoned lock on keys[locked]. Most clerks lock keys in sorted order, and "three" sorts before "two", so that lock
        // request is the only one that the client sends before it crashes.
        var crashingReads = await log.ReadAsync(crashing, [keys[locked], laterKey]);
        crashing.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, crashingReads, _ => true));

        // Delay the request for the locked key. The slow client thus gets the locks of any earlier keys, and is cut off from the other
        // group before it learns of the abandoned lock.
        foreach (var server in OwnerOf(keys[locked]).Servers)
            cluster.Network.SetLatency(slow.Node, server.Node, 30.Milliseconds(), 30.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await cluster.PassAsync(20.Milliseconds());
        cluster.Network.Heal();
        foreach (var server in OwnerOf(keys[unreachable]).Servers)
            cluster.Network.Cut(slow.Node, server.Node);
        await cluster.PassAsync(2.Seconds());
        // While the slow client is paused, another client reads the unreachable key, and must resolve any lock left on it.
        slow.Node.Pause();
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[unreachable]));
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);
        // Half a transaction shows only if its applied put is read before its missing put. Two passes cover both orders.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Group OwnerOf(string key) => cluster.Groups[owners[Shards.Of(key)] - 1];
    }
}
