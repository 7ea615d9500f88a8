namespace Labs.KvServerLab.Tests;

/// <summary>Part C: tests the student's distributed lock while links fail in one direction and clients crash.</summary>
/// <remarks>
/// <para>The lock is stored in one key of the key/value server, and is taken and freed by puts. The hard case is a lost reply:</para>
/// <list type="number">
/// <item>Clients A and B both try to take the lock, and the reply to A's put is lost.</item>
/// <item>A's put is resent and returns <c>Maybe</c>: it may or may not have been executed.</item>
/// <item>If A just goes ahead, both clients may hold the lock. If A just waits, it may be waiting for itself.</item>
/// </list>
/// <para>The cluster fails the trial as soon as two clients hold the same lock. So to check that a client has to wait, a scenario just
/// starts its Acquire in the background (<c>RunAsync</c>) and lets time pass. To check progress, it waits with a time limit, as
/// <c>GetsLockAsync</c>, <c>ReleasesLockAsync</c> and <c>FinishAsync</c> do.</para>
/// </remarks>
public sealed class LockFaultScenarios
{
    /// <summary>A client that is cut off in one direction while it acquires or releases the lock finds out whether it succeeded.</summary>
    /// <remarks>Usual bugs: treating <c>Maybe</c> as success, which gives the lock two holders; treating <c>Maybe</c> as a refusal, and
    /// waiting for a lock that the client already has; repeating a release, which frees the lock after it was acquired again; returning
    /// from a release although no request can reach the server.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task A_client_finds_out_what_a_maybe_means(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 4);
        // Permits Maybe, and lifts the time limit of each get and put.
        cluster.ExpectFaults();
        foreach (var client in clients)
            client.SlowDown(1.Milliseconds(), 12.Milliseconds());
        // Names the phase for failure reports. The name lasts until the next Announce or, with "using", until the block ends.
        cluster.World.Announce("four clients take turns with a lock while their links keep failing in one direction");
        // In the background, each client keeps acquiring the lock, sleeping for up to StayMax, and releasing it.
        var users = new LockUsers(cluster, "l") { StayMax = 60.Milliseconds() };
        users.Start(clients);
        // Each round briefly cuts some links in one direction. Most cuts hit the replies, because a put that is executed but not answered
        // ends in Maybe.
        for (var round = 0; round < 60; round++)
        {
            var random = cluster.RandomFor(round);
            foreach (var client in clients.Where(_ => random.Next(2) == 0))
            {
                if (random.Next(4) == 0)
                    client.CutRequests();
                else
                    client.CutReplies();
            }

            await cluster.PassAsync(random.Between(5.Milliseconds(), 60.Milliseconds()));
            foreach (var client in clients)
                client.Reconnect();
            await cluster.PassAsync(random.Between(20.Milliseconds(), 150.Milliseconds()));
        }

        cluster.World.Announce("the links work again, and four clients must finish their turns with the lock");
        cluster.EndFaults();
        // Give a slow solution extra time to complete a few critical sections; five is a heuristic. This wait can't fail.
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= 5);
        await users.FinishAsync();
        // End the named phase, so that reports don't attribute the following scripted cases to it.
        cluster.World.Announce("");
        await ReleaseWhileCutOffAsync(cluster, clients[0], clients[1]);
        // The loss should hit the reply to the release's put. A release may read the key first, so try both its first and its second reply.
        await AcquireAfterLostReplyAsync(cluster, clients[2], clients[3], repliesBeforeLoss: 0);
        await AcquireAfterLostReplyAsync(cluster, clients[2], clients[3], repliesBeforeLoss: 1);

        // Checks that the gets and puts which LockUsers made in its critical sections are linearizable. The lock's own gets and puts are
        // not recorded, so scenarios without LockUsers don't need this call.
        cluster.CheckHistory();
    }

    /// <summary>If the holder of a lock crashes, the lock stays locked, even for the same client after its restart: a dead holder looks
    /// like a slow one, which may still be at work.</summary>
    /// <remarks>Usual bugs: other clients take over the lock after some time; a restarted client recognizes its number in the lock and
    /// continues as the holder.</remarks>
    [Scenario(Part = "C")]
    public async Task A_lock_whose_holder_crashed_stays_locked(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 3);
        var random = cluster.RandomFor(0);
        var holder = cluster.Draw(random);
        await cluster.GetsLockAsync(holder, "l");
        cluster.World.Announce("a lock's holder crashes and restarts, and all clients wait five minutes for that lock");
        // The cluster fails the trial as soon as one of the waiting clients acquires the lock.
        foreach (var client in clients.Where(client => client != holder))
            _ = cluster.RunAsync(() => client.AcquireAsync("l"));
        await cluster.PassAsync(random.Between(0.Milliseconds(), 500.Milliseconds()));
        holder.Node.Crash();
        await cluster.PassAsync(random.Between(0.Milliseconds(), 500.Milliseconds()));
        holder.Restart();
        _ = cluster.RunAsync(() => holder.AcquireAsync("l"));
        // Wait for minutes, because even a long lease is wrong. Slow links keep the number of requests in that time small.
        foreach (var client in clients)
            client.SlowDown(1500.Milliseconds(), 2000.Milliseconds());
        await cluster.PassAsync(300.Seconds());
        // Makes the links fast again, as GetsLockAsync requires.
        cluster.Network.Heal();
        cluster.World.Announce("each client acquires a new lock while it still waits for that of the crashed holder");
        foreach (var client in clients)
            await cluster.GetsLockAsync(client, $"another {client.Id}");
    }

    /// <summary>When the holder releases a lock, a living client gets it, even if other clients have crashed while they waited.</summary>
    /// <remarks>Usual bug: waiting clients form a queue, which stops at a dead client.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task Waiting_clients_that_crash_do_not_block_the_lock(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 5);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var order = clients.ToArray();
            random.Shuffle(order);
            var (holder, victims, survivors) = (order[0], order[1..3], order[3..]);
            var name = $"lock {round}";
            await cluster.GetsLockAsync(holder, name);
            // The four other clients begin to wait, one after the other. Two of them will crash while they wait.
            var waiting = new List<Task>();
            foreach (var client in order[1..])
            {
                if (victims.Contains(client))
                    _ = cluster.RunAsync(() => WaitUntilCrashedAsync(client, name));
                else
                    waiting.Add(cluster.RunAsync(() => TakeOneTurnAsync(client, name)));
                await cluster.PassAsync(random.Between(0.Milliseconds(), 20.Milliseconds()));
            }

            await cluster.PassAsync(random.Between(0.Milliseconds(), 300.Milliseconds()));
            foreach (var client in victims)
                client.Node.Crash();
            await cluster.PassAsync(random.Between(20.Milliseconds(), 100.Milliseconds()));
            // One victim is back before the release, without asking for the lock again. The other stays down until the round ends.
            victims[0].Restart();
            // Check once that the crashes have not freed the lock: KeepWaitingAsync waits longer than acquiring a free lock may take.
            if (round == 0)
                await cluster.KeepWaitingAsync();
            await holder.ReleaseAsync(name);
            await cluster.WithinAsync(Rules.EverybodysTurn, "every client to get the lock", $"\"{name}\"", Task.WhenAll(waiting));
            victims[1].Restart();
        }
    }

    /// <summary>A lock has only one holder during a random mix of cut links, crashes, pauses and bad networks, and afterwards each client
    /// gets a lock in turn.</summary>
    [Scenario(Part = "C")]
    public async Task The_lock_survives_a_storm(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 5);
        cluster.ExpectFaults();
        // Each InjectAsync injects or repairs one random fault, and lets some time pass.
        var faults = cluster.Faults();
        cluster.World.Announce("five clients take turns with locks while random faults come and go");
        // A holder that crashes keeps its lock forever. So each epoch uses a new lock, and doesn't wait for its users to finish.
        for (var epoch = 0; epoch < 6; epoch++)
        {
            // IsGuarding would make the holders write and check a shared key, in which a crashed holder could leave its value behind.
            var users = new LockUsers(cluster, $"lock {epoch}") { StayMax = 300.Milliseconds(), IsGuarding = false };
            users.Start(clients.Where(client => client.Node.IsUp));
            for (var round = 1; round <= 8; round++)
                await faults.InjectAsync(cluster.RandomFor((epoch * 8) + round));
            users.Abandon();
        }

        cluster.World.Announce("all faults end, and later five clients take turns with a new lock");
        cluster.EndFaults();
        // Leave time for the operations under way, and for the clients that still hold an earlier lock or wait for one.
        await cluster.PassAsync(Rules.AfterFaults.Limit);
        var finalUsers = new LockUsers(cluster, "last lock");
        finalUsers.Start(clients);
        await cluster.PassAsync(1.Seconds());
        await finalUsers.FinishAsync();

        cluster.CheckHistory();
    }

    // A release must not return while its requests can't reach the server, and must free the lock once they can.
    private static async Task ReleaseWhileCutOffAsync(KvCluster cluster, KvClient holder, KvClient other)
    {
        await cluster.GetsLockAsync(holder, "kept");
        using var phase = cluster.World.Announce("a client releases a lock while its requests are lost for some seconds");
        holder.CutRequests();
        var releasing = cluster.RunAsync(() => holder.ReleaseAsync("kept"));
        // The calling scenario's 60 rounds use RandomFor(0) to RandomFor(59). If you add rounds there, raise this number too.
        await cluster.PassAsync(cluster.RandomFor(60).Between(3.Seconds(), 15.Seconds()));
        if (releasing.IsCompleted)
        {
            // Highlights the release in the failure report, and returns its time as text.
            string returned = cluster.Locks.MarkRelease(cluster.Locks.LastRelease("kept", holder), "the lock is still taken");
            throw Rules.Released.Broken(
                $"{holder} can't reach the server, but its release of \"kept\" returned at {returned}, although the lock is still taken");
        }

        holder.Reconnect();
        // Fails the trial unless the release now returns in time.
        await cluster.FinishAsync(releasing);
        cluster.World.Announce("a client acquires a lock after a release whose first requests were lost");
        await cluster.GetsLockAsync(other, "kept");
    }

    private static async Task TakeOneTurnAsync(KvClient client, string name)
    {
        await client.AcquireAsync(name);
        await client.ReleaseAsync(name);
    }

    // Waits for the lock on a client that is going to crash. A failed trial is rerun with fewer faults to simplify it. Such a rerun may
    // leave out the crash, and the client must then release the lock like the others.
    private static async Task WaitUntilCrashedAsync(KvClient client, string name)
    {
        try
        {
            await TakeOneTurnAsync(client, name);
        }
        catch (NodeDownException)
        {
            // This crash was planned.
        }
    }

    // Checks that a leftover of a release, such as a retry in the background, doesn't free the lock after it was acquired again.
    // 1. The holder begins to release the lock, and gets repliesBeforeLoss replies.
    // 2. Its next request reaches the server, but the reply is lost.
    // 3. Once the holder sends another request, the link is repaired, and the release returns.
    // 4. The holder acquires the lock again, and a rival must not get it.
    private static async Task AcquireAfterLostReplyAsync(KvCluster cluster, KvClient holder, KvClient rival, int repliesBeforeLoss)
    {
        const string name = "again";
        await cluster.GetsLockAsync(holder, name);
        using var phase = cluster.World.Announce("a client releases a lock, and the replies to it are lost for a moment");
        // The cut must come after one reply has arrived, and before the server sends the next. This delay leaves 5 ms for that.
        holder.SlowDown(5.Milliseconds(), 5.Milliseconds());
        // A node's CallsAnswered counts the replies that it has received, and its Calls counts the requests that it has sent.
        long repliesAtCut = holder.Node.CallsAnswered + repliesBeforeLoss;
        var release = cluster.RunAsync(() => holder.ReleaseAsync(name));
        await cluster.PassUntilAsync(Limits.FreeLock, () => release.IsCompleted || holder.Node.CallsAnswered >= repliesAtCut);
        holder.CutReplies();
        // Step 2. Let the request go out before counting, so that any further request shows that the holder has missed a reply.
        await cluster.PassAsync(1.Milliseconds());
        long callsBefore = holder.Node.Calls;
        await cluster.PassUntilAsync(Limits.Operation, () => release.IsCompleted || holder.Node.Calls > callsBefore);
        cluster.EndFaults();
        await cluster.FinishAsync([release]);

        cluster.World.Announce("after a release on a failing link, the client acquires the lock again; then a rival wants it");
        await cluster.GetsLockAsync(holder, name);
        // Give any leftover time to free the lock, and then give the rival time to take it, which would fail the trial.
        await cluster.PassAsync(Limits.FreeLock);
        var waiting = cluster.RunAsync(() => rival.AcquireAsync(name));
        await cluster.PassAsync(Limits.Operation);
        await cluster.ReleasesLockAsync(holder, name);
        await cluster.FinishAsync([waiting]);
        await cluster.ReleasesLockAsync(rival, name);
    }
}
