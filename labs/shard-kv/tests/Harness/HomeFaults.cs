using static Labs.ShardKvLab.Tests.TransactionScenarios;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that a transaction across several groups of servers takes effect in all of them or in none, even if the group that
/// records its outcome fails or hands its data over.</summary>
/// <remarks>
/// <para>A transaction on keys a and b usually locks a, locks b, has a's group record the decision to commit, and then writes both values.
/// Key a is called its <i>home</i>. A client that finds a leftover lock on b asks the home's group for the decision. Each method combines
/// these steps:</para>
/// <list type="number">
/// <item>One client begins a transaction, and is paused or crashed half-way, so that its locks remain.</item>
/// <item>The home's leader crashes, or the home's shard is <i>frozen</i>: a move has begun, and the old owner must refuse all requests for
/// that shard.</item>
/// <item>Another client reads the locked keys. <c>UseLockedAsync</c> fails the trial if that exceeds <see cref="Rules.OldLocks"/>.</item>
/// <item>At the end of the trial, the <see cref="TransactionLog"/> detects a transaction that took effect only in part.</item>
/// </list>
/// <para>The waits and message counts are heuristics, aimed at what most clerks (the students' client libraries) do: they lock the keys in
/// ordinal order, and take the first as the home. Other clerks are hit at another point, and must pass too. A wrong aim merely misses
/// bugs.</para>
/// <para>Each method needs three groups and two idle clients. <c>Lists</c> holds the test's keys, so named because each key's value is a
/// list of numbers. Its first two keys in ordinal order must be in different groups.</para>
/// </remarks>
internal static class HomeFaults
{
    /// <summary>Checks that a decision survives if the leader of the home's group crashes right after replying with it.</summary>
    /// <remarks>The transaction's client is paused, so another client has to get the decision from the next leader.</remarks>
    public static async Task CrashHomeAsync(ShardCluster cluster, TransactionLog log)
    {
        var (paused, other) = (cluster.Clients[0], cluster.Clients[1]);
        var owners = (await cluster.AddController().QueryAsync()).Owners;
        string[] ordered = [.. Lists.Order(StringComparer.Ordinal)];
        int homeGroupId = owners[Shards.Of(ordered[0])];
        // Use no other key of the home's group, so that its leader's first reply is for the lock, and its second is for the decision.
        string[] keys = [ordered[0], .. ordered.Where(key => owners[Shards.Of(key)] != homeGroupId)];
        var reads = await log.ReadAsync(paused, keys);
        (await cluster.Groups[homeGroupId - 1].LeaderAsync()).CrashAt(EffectKind.Reply, ordinal: 2, Boundary.After);
        var transaction = log.TransactAsync(paused, reads, isAppended: _ => true);
        // Long enough for the locks and the decision, but too short for the group to elect another leader.
        await cluster.PassAsync(100.Milliseconds());
        paused.Node.Pause();
        await UseLockedAsync(cluster, other, log.ReadAsync(other, keys));
        // Restart the crashed leader, and resume the client.
        cluster.EndFaults();
        await cluster.FinishAsync($"{paused}", transaction);
    }

    /// <summary>Checks that the home's old owner records no decision once the shard is frozen.</summary>
    /// <remarks>The new owner receives the shard as it was at the freeze. If the old owner accepted a commit after that, the new owner
    /// would not know of it, and could abort the same transaction.</remarks>
    public static async Task FreezeHomeAsync(ShardCluster cluster, TransactionLog log, Controller controller)
    {
        var (paused, other) = (cluster.Clients[0], cluster.Clients[1]);
        var owners = (await controller.QueryAsync()).Owners;
        string[] ordered = [.. Lists.Order(StringComparer.Ordinal)];
        var (homeGroupId, secondGroupId) = (owners[Shards.Of(ordered[0])], owners[Shards.Of(ordered[1])]);
        // All keys except the home are in a second group, and the home will move to the third.
        string[] keys = [ordered[0], .. ordered.Where(key => owners[Shards.Of(key)] == secondGroupId)];
        var target = cluster.Groups.First(group => group.Id != homeGroupId && group.Id != secondGroupId);
        var reads = await log.ReadAsync(paused, keys);
        var transaction = log.TransactAsync(paused, reads, isAppended: _ => true);
        // Each lock takes about a millisecond, so the client is paused before the decision.
        await cluster.PassAsync(2.Milliseconds());
        paused.Node.Pause();

        // The move freezes the home, and stalls because the new owner is down. The client then runs for a while against the frozen shard.
        target.CrashAll();
        var change = controller.MoveAsync(Shards.Of(ordered[0]), target);
        await cluster.PassAsync(100.Milliseconds());
        paused.Node.Resume();
        await cluster.PassAsync(100.Milliseconds());
        paused.Node.Pause();

        // The move completes. The other client must get past the locks, within a budget of requests for each second that it waits.
        target.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
        var (callsBefore, start) = (cluster.Network.Calls, cluster.World.Now);
        await UseLockedAsync(cluster, other, log.ReadAsync(other, keys));
        Rules.CallsForLocks.Times(1 + (long)(cluster.World.Now - start).TotalSeconds)
            .Check(cluster.World, cluster.Network.Calls - callsBefore, "requests while a client waits for locked keys");
        cluster.EndFaults();
        await cluster.FinishAsync($"{paused}", transaction);
    }

    /// <summary>Checks that a decision which was recorded before the freeze moves with the home's shard.</summary>
    /// <remarks>The transaction's client has crashed. Another client finds the second key locked, and can't learn the decision until the
    /// move is complete.</remarks>
    public static async Task FreezeDecisionAsync(ShardCluster cluster, TransactionLog log, Controller controller)
    {
        var (crashing, other) = (cluster.Clients[0], cluster.Clients[1]);
        var owners = (await controller.QueryAsync()).Owners;
        string[] keys = [.. Lists.Order(StringComparer.Ordinal).Take(2)];
        var target = cluster.Groups.First(group => keys.All(key => owners[Shards.Of(key)] != group.Id));
        var reads = await log.ReadAsync(crashing, keys);
        // Crash after the third request, which for most clerks is the decision that follows two locks. Then give it time to be executed.
        crashing.CrashAt(EffectKind.Send, ordinal: 3, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(log.TransactAsync(crashing, reads, isAppended: _ => true));
        await cluster.PassAsync(20.Milliseconds());

        // The move freezes the home and stalls, while the other client runs into the lock on the second key.
        target.CrashAll();
        var change = controller.MoveAsync(Shards.Of(keys[0]), target);
        await cluster.PassAsync(100.Milliseconds());
        var read = log.ReadAsync(other, keys[1]);
        await cluster.PassAsync(100.Milliseconds());
        // A clerk that measures its wait for the lock by the time of day would now wait an extra hour.
        other.Node.JumpClock(-3600.Seconds());
        // The read stays blocked during this wait, because no group serves the home. Then the move completes, and the read must return.
        await cluster.PassAsync(Limits.NoAnswer);
        target.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
        await UseLockedAsync(cluster, other, read);
        cluster.EndFaults();
    }
}
