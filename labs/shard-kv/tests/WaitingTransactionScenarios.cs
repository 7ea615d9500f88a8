namespace Labs.ShardKvLab.Tests;

/// <summary>Part D: a transaction has faults while it waits for the lock of another one.</summary>
public sealed class WaitingTransactionScenarios
{
    /// <summary>A transaction on three groups finds one key locked, and loses contact with the group of another key. Its client pauses, and
    /// another client uses that other key. The transaction is still done as a whole, or not at all. Before that, puts with old versions
    /// meet locks, and must be refused. Afterwards, a waiting transaction has a late request, and a client reads during a slow
    /// one.</summary>
    /// <remarks>Usual bugs: the transaction begins again with the same name but another home, and one of its old locks remains; it begins
    /// again with the same name, and a late release frees its new lock; a clerk that finds a lock forgets who leads, or treats its next put
    /// as a resend.</remarks>
    [Scenario(Part = "D", AddedIn = "1.4.0", ChangedIn = "1.13.0")]
    public async Task A_transaction_that_waits_for_a_lock_stays_whole(ShardCluster cluster)
    {
        cluster.Asked = [];
        var controller = await cluster.StartAsync(3, 3);
        cluster.Patience = null;
        cluster.World.Announce("a client puts with old versions while another client's slow transactions use the same keys");
        await LeaderMemory.CheckAtLocksAsync(cluster, controller);
        var log = new TransactionLog(cluster);
        cluster.World.Announce("a transaction needs a crashed client's key, loses contact with another group, and pauses");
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

    /// <summary>Lets a transaction on a key of each of three groups meet an old lock, and cuts its client off from another of these groups.
    /// Then that client pauses, and a second one reads the key there.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="log">The operations of all clients.</param>
    /// <param name="locked">The place of the locked key among the sorted keys.</param>
    /// <param name="unreachable">The place of the key whose group the client can't reach.</param>
    private static async Task WaitAndLoseContactAsync(ShardCluster cluster, TransactionLog log, int locked, int unreachable)
    {
        var (lost, slow, other) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        string[] keys = [.. (await LockedKeys.KeysAsync(cluster, $"three {locked}{unreachable}")).Order(StringComparer.Ordinal)];
        string last = (await LockedKeys.KeysAsync(cluster, $"two {locked}{unreachable}"))
            .First(key => OwnerOf(key) != OwnerOf(keys[locked]));
        var reads = await log.ReadAsync(slow, keys);
        // Most clerks lock the keys in their order, so this one has sent only the lock for the first key when it crashes.
        var blocking = await log.ReadAsync(lost, [keys[locked], last]);
        lost.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(lost, blocking, _ => true));

        // The client gets its earlier locks, and is cut off before it hears of the old lock.
        foreach (var server in OwnerOf(keys[locked]).Servers)
            cluster.Network.SetLatency(slow.Node, server.Node, 30.Milliseconds(), 30.Milliseconds());
        var transaction = log.TransactAsync(slow, reads, _ => true);
        await cluster.PassAsync(20.Milliseconds());
        cluster.Network.Heal();
        foreach (var server in OwnerOf(keys[unreachable]).Servers)
            cluster.Network.Cut(slow.Node, server.Node);
        await cluster.PassAsync(2.Seconds());
        slow.Node.Pause();
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, keys[unreachable]));
        cluster.EndFaults();
        await TransactionScenarios.UseLockedAsync(cluster, slow, transaction);
        // The second reads show half a transaction, whichever half is missing.
        await TransactionScenarios.UseLockedAsync(cluster, other, log.ReadAsync(other, [.. keys, .. keys]));
        log.Check();

        Group OwnerOf(string key) => cluster.Groups[owners[Shards.Of(key)] - 1];
    }
}
