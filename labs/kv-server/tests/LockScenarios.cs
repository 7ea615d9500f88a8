namespace Labs.KvServerLab.Tests;

/// <summary>Part C: tests the student's distributed lock with clients that don't crash, on reliable and on lossy networks.</summary>
/// <remarks>
/// <para>The lock is stored in one key of the key/value server, and is taken and freed by puts. The hard case is a put that returns
/// <c>Maybe</c>: after a lost message, it may or may not have been executed.</para>
/// <para>A <i>holder</i> is one lock object. A client can have several for the same lock, numbered from 0. The cluster fails the trial as
/// soon as two holders have the same lock, so the scenarios need no assertion for that. For example, with clients a and b:</para>
/// <code>
/// await cluster.GetsLockAsync(a, "l");                       // fails unless a gets the free lock in time
/// var waiting = cluster.RunAsync(() => b.AcquireAsync("l")); // runs in the background
/// await cluster.KeepWaitingAsync();                          // time passes; fails if b gets the lock
/// await cluster.ReleasesLockAsync(a, "l");                   // fails unless the release returns in time
/// await cluster.WithinAsync(Rules.FreeLock, "a lock", "l", waiting); // fails unless b now gets it in time
/// </code>
/// </remarks>
public sealed class LockScenarios
{
    /// <summary>A client can acquire and release a lock many times, and must wait when another client has acquired it.</summary>
    /// <remarks>Usual bugs: a lock can be acquired only once; the lock isn't free after the release; each acquisition leaves a timer
    /// behind.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task One_client_acquires_the_lock_repeatedly(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 2);
        // Count how often the nodes' code runs while they are idle. StaysIdleAsync fails if that count has grown much, which means that the
        // acquisitions have left timers running.
        var idle = await cluster.CountIdleTurnsAsync();
        await RepeatThenHandOverAsync(cluster, clients, 2.Seconds(), sectionsMin: 20);
        await cluster.StaysIdleAsync(idle);
    }

    /// <summary>Ten clients that want the same lock take turns.</summary>
    /// <remarks>Usual bugs: checking and taking the lock in two steps, between which another client can take it; mistaking a refused put
    /// for success.</remarks>
    [Scenario(Part = "C")]
    public async Task Ten_clients_take_turns(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 10);
        // In the background, each client keeps acquiring the lock, using a shared key in its critical section, and releasing the lock.
        var users = new LockUsers(cluster, "l");
        users.Start(clients);
        await cluster.PassAsync(2.Seconds());
        await users.FinishAsync();

        // Checks that the gets and puts of the shared key are linearizable. The lock's own gets and puts are not recorded, so scenarios
        // without LockUsers don't need this call.
        cluster.CheckHistory();
    }

    /// <summary>A client can acquire and release a lock many times although messages are lost.</summary>
    /// <remarks>Usual bug: a put that takes the lock is executed but returns <c>Maybe</c>, and the client then waits for a lock that it
    /// already has.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task One_client_acquires_the_lock_on_an_unreliable_network(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 2);
        cluster.BecomeUnreliable(); // Loses messages, and also allows Maybe and slower operations.
        await RepeatThenHandOverAsync(cluster, clients, 20.Seconds(), sectionsMin: 3);
    }

    /// <summary>Ten clients that want the same lock take turns although messages are lost.</summary>
    /// <remarks>Usual bugs: treating <c>Maybe</c> as success, or as a refusal; repeating a release that returned <c>Maybe</c>, when another
    /// client already has the lock; putting the same value for all holders, so that a client can't tell whether it holds the
    /// lock.</remarks>
    [Scenario(Part = "C")]
    public async Task Ten_clients_take_turns_on_an_unreliable_network(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 10);
        cluster.BecomeUnreliable();
        var users = new LockUsers(cluster, "l");
        users.Start(clients);
        await cluster.PassAsync(8.Seconds());
        // Give a slow solution extra time to complete enough critical sections; ten is a heuristic. This wait can't fail.
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= 10);
        await users.FinishAsync();
        cluster.Profile = cluster.Reliable;

        cluster.CheckHistory();
    }

    /// <summary>Locks with different names are independent.</summary>
    /// <remarks>Usual bug: the lock's key doesn't depend on its name, or only on part of it.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task Locks_with_different_names_are_independent(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 4);
        // Each client must get its own lock, although the names are similar.
        string[] names = ["a", "aa", "A", "a lock"];
        foreach (var (client, name) in clients.Zip(names))
            await cluster.GetsLockAsync(client, name);
        // All four locks must still be held: each client asks for another client's lock, and none may get it. It asks through its lock
        // object number 1, whereas the calls above used the default, number 0.
        foreach (var (client, name) in clients.Reverse().Zip(names))
        {
            _ = cluster.RunAsync(() => client.AcquireAsync(name, holder: 1));
            await cluster.PassAsync(500.Milliseconds());
        }

        // Waits longer than acquiring a free lock may take, so that even a slow solution would get a lock that it believes to be free.
        await cluster.KeepWaitingAsync();
    }

    /// <summary>A lock has only one holder at a time, even if several holders run on the same client.</summary>
    /// <remarks>A <i>mark</i> is the value by which a holder identifies itself in the lock's key. Usual bugs: holders on the same client
    /// share a mark, which in some solutions matters only after <c>Maybe</c>; marks are random numbers from a small range.</remarks>
    [Scenario(Part = "C")]
    public async Task Two_holders_on_one_client_exclude_each_other(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 3);
        var users = new LockUsers(cluster, "l");
        // BecomeUnreliable would relax the time limit only when the losses begin. Relax it now and set Profile later, because operations
        // that are already under way by then can take longer, too.
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        cluster.World.Announce("two clients with three holders each take turns with one lock, without faults");
        for (var holderNumber = 0; holderNumber < 3; holderNumber++)
            users.Start(clients.Take(2), holderNumber);
        await cluster.PassAsync(2.Seconds());
        cluster.World.Announce("two clients with three holders each take turns with one lock while messages are lost");
        // After a put has returned Maybe, a holder must not mistake the mark of another holder on its client for its own.
        cluster.Profile = cluster.Unreliable;
        await cluster.PassAsync(8.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= 10);
        await users.FinishAsync();

        cluster.World.Announce("one holder acquires a lock, and then 1,000 other holders on its client ask for it");
        // If marks come from a small range, one of these holders probably has the same mark as the first, and believes that it holds the
        // lock. Its first read of the key shows that, and further reads by 1,000 holders would only slow the test down. So the link gets a
        // round trip of 100 to 120 ms, and the scenario ends after 125 ms.
        cluster.Profile = cluster.Reliable;
        await cluster.GetsLockAsync(clients[2], "crowded");
        clients[2].SlowDown(50.Milliseconds(), 60.Milliseconds());
        foreach (var holderNumber in Enumerable.Range(1, 1000))
            _ = cluster.RunAsync(() => clients[2].AcquireAsync("crowded", holderNumber));
        await cluster.PassAsync(125.Milliseconds());

        cluster.CheckHistory();
    }

    /// <summary>A client that waits for a lock pauses between its requests, but still gets the lock soon after its release.</summary>
    /// <remarks>Usual bugs: a loop that asks again as soon as it has its answer; pauses that grow without a limit, so a client doesn't
    /// notice that the lock is free; a release that returns only when the lock is free, although another client has it now; a timer that
    /// still reads the key when no client waits.</remarks>
    [Scenario(Part = "C")]
    public async Task Waiting_clients_send_few_requests(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(clients: 5);
        cluster.World.Announce("one client waits a minute for a lock; then the holder releases it over a slow link");
        await HandOverAfterLongWaitAsync(cluster, clients[0], clients[1], 60.Seconds());
        cluster.World.Announce("one client holds a lock, and no client waits for one");
        await cluster.PassAsync(15.Seconds());
        // Rules.Quiet gives clients the 15 s above to stop sending. After that, it allows no request, even from a client that holds a lock.
        var before = cluster.Network.Calls;
        await cluster.PassAsync(15.Seconds());
        Rules.Quiet.Check(cluster.World, cluster.Network.Calls - before, "requests in 15 s while no client waits for a lock");

        // An empty text ends the previous phase in the failure report.
        cluster.World.Announce("");
        await cluster.GetsLockAsync(clients[0], "l");
        cluster.World.Announce("four clients wait ten seconds for a lock");
        var waiting = clients.Skip(1).Select(client => cluster.RunAsync(() => client.AcquireAsync("l"))).ToList();
        var calls = cluster.Network.Calls;
        await cluster.PassAsync(10.Seconds());
        // The rule's budget is for one client, so Times scales it to the four that wait.
        Rules.RequestsWhileWaiting.Times(4).Check(
            cluster.World, cluster.Network.Calls - calls, "requests from four clients that wait 10 s for a lock");
        cluster.World.Announce("a client releases a lock for which four others have waited ten seconds");
        await clients[0].ReleaseAsync("l");
        await cluster.WithinAsync(Rules.FreeLock, "a lock that was released", "\"l\"", Task.WhenAny(waiting));
    }

    // One client waits for the lock for so long that an unbounded backoff would have grown large, and must still get it soon after the
    // release.
    private static async Task HandOverAfterLongWaitAsync(KvCluster cluster, KvClient releaser, KvClient waiter, TimeSpan time)
    {
        await cluster.GetsLockAsync(releaser, "alone");
        var waiting = cluster.RunAsync(() => waiter.AcquireAsync("alone"));
        await cluster.PassAsync(time);
        // On this slower link, the waiter can acquire the lock before the releaser could read the key again. The release must return all
        // the same.
        releaser.SlowDown(30.Milliseconds(), 60.Milliseconds());
        var releasing = cluster.RunAsync(() => releaser.ReleaseAsync("alone"));
        // Allow the limit twice: once for the release, and once for the acquisition.
        await cluster.WithinAsync(Rules.FreeLock.Plus(Rules.FreeLock.Limit), "a lock that was released", "\"alone\"", waiting);
        await cluster.WithinAsync(Rules.FreeLock, "a release to return", $"{releaser}, \"alone\"", releasing);
        // Makes the releaser's link fast again.
        cluster.Network.Heal();
    }

    // Client 0 acquires and releases a lock for the given time, and longer if it hasn't completed sectionsMin critical sections. Then
    // client 1 takes the lock, which must have been left free, and client 0 must wait for it like any other client.
    private static async Task RepeatThenHandOverAsync(KvCluster cluster, IReadOnlyList<KvClient> clients, TimeSpan time, int sectionsMin)
    {
        using var phase = cluster.World.Announce("one client acquires and releases a lock many times");
        var users = new LockUsers(cluster, "l");
        users.Start([clients[0]]);
        await cluster.PassAsync(time);
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= sectionsMin);
        await users.FinishAsync();
        cluster.World.Announce("a second client acquires the lock, and releases it while the first one waits for it");
        cluster.Profile = cluster.Reliable;
        await cluster.GetsLockAsync(clients[1], "l");
        var waiting = cluster.RunAsync(() => clients[0].AcquireAsync("l"));
        await cluster.KeepWaitingAsync();
        await cluster.ReleasesLockAsync(clients[1], "l");
        await cluster.WithinAsync(Rules.FreeLock, "a lock that was released", "\"l\"", waiting);
        cluster.CheckHistory();
    }
}
