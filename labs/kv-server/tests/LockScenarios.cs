namespace Labs.KvServerLab.Tests;

/// <summary>Part C: tests the lock with clients that don't crash, on reliable and on lossy networks.</summary>
/// <remarks>
/// <para>A <i>holder</i> is one object of the student's lock class; a client can have several. The cluster fails the trial as soon as two
/// holders have the same lock, counted from the return of Acquire until the call of Release. So a scenario checks that a client has to wait
/// simply by starting its Acquire and letting time pass.</para>
/// <para><see cref="LockUsers"/> runs clients that acquire and release a lock in a loop, and its <c>Sections</c> counts their critical
/// sections. Maybe is the result of a put that may or may not have been executed.</para>
/// </remarks>
public sealed class LockScenarios
{
    /// <summary>A client can acquire and release a lock many times, and must wait when another client has acquired it.</summary>
    /// <remarks>Usual bugs: a lock can be acquired only once; it isn't free after the release; each acquisition leaves a timer
    /// behind.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task One_client_acquires_the_lock_repeatedly(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(2);
        // The baseline for the check at the end, that the acquisitions have left no timers running.
        var idle = await cluster.CountIdleTurnsAsync();
        await RepeatThenHandOverAsync(cluster, clients, 2.Seconds(), 20);
        await cluster.StaysIdleAsync(idle);
    }

    /// <summary>Ten clients that want the same lock take turns.</summary>
    /// <remarks>Usual bugs: a client checks and takes the lock in two steps, and another client comes between them; it takes a refused put
    /// for success.</remarks>
    [Scenario(Part = "C")]
    public async Task Ten_clients_take_turns(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(10);
        var users = new LockUsers(cluster, "l");
        users.Start(clients);
        await cluster.PassAsync(2.Seconds());
        await users.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>A client can acquire and release a lock many times although messages are lost.</summary>
    /// <remarks>Usual bug: a client that was told Maybe has the lock, and waits for itself.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task One_client_acquires_the_lock_on_an_unreliable_network(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(2);
        cluster.BecomeUnreliable();
        await RepeatThenHandOverAsync(cluster, clients, 20.Seconds(), 3);
    }

    /// <summary>Ten clients that want the same lock take turns although messages are lost.</summary>
    /// <remarks>Usual bugs: a client treats Maybe as success, or as a refusal; it repeats a release that returned Maybe, when another
    /// client already has the lock; all holders put the same value, so a client can't tell whether it holds the lock.</remarks>
    [Scenario(Part = "C")]
    public async Task Ten_clients_take_turns_on_an_unreliable_network(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(10);
        cluster.BecomeUnreliable();
        var users = new LockUsers(cluster, "l");
        users.Start(clients);
        await cluster.PassAsync(8.Seconds());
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
        var clients = await cluster.StartWithLocksAsync(4);
        // Each client must get its own lock, although the names are similar.
        string[] names = ["a", "aa", "A", "a lock"];
        foreach (var (client, name) in clients.Zip(names))
            await cluster.GetsLockAsync(client, name);
        // All four locks must still be held: each client asks for another client's lock, and none may get it.
        foreach (var (client, name) in clients.Reverse().Zip(names))
        {
            _ = cluster.RunAsync(() => client.AcquireAsync(name, holder: 1));
            await cluster.PassAsync(500.Milliseconds());
        }

        await cluster.KeepWaitingAsync();
    }

    /// <summary>A lock has only one holder at a time, even if several holders run on the same client.</summary>
    /// <remarks>Usual bugs: the client's number, or its clerk, identifies the holder, which in some locks matters only after Maybe; a
    /// holder's mark is a random number from a small range.</remarks>
    [Scenario(Part = "C")]
    public async Task Two_holders_on_one_client_exclude_each_other(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(3);
        var users = new LockUsers(cluster, "l");
        // Relax the time limit from the start, because operations that are under way when the losses begin can take longer, too.
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        cluster.World.Announce("two clients with three holders each take turns with one lock, without faults");
        for (var holder = 0; holder < 3; holder++)
            users.Start(clients.Take(2), holder);
        await cluster.PassAsync(2.Seconds());
        cluster.World.Announce("two clients with three holders each take turns with one lock while messages are lost");
        // After Maybe, a holder must not mistake the mark of another holder on its client for its own. A mark is the value by which a
        // holder identifies itself in the lock's key.
        cluster.Profile = cluster.Unreliable;
        await cluster.PassAsync(8.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= 10);
        await users.FinishAsync();

        cluster.World.Announce("one holder acquires a lock, and then 1,000 other holders on its client ask for it");
        // If marks come from a small range, one of these holders probably has the same mark as the first, and believes that it holds the
        // lock. The delay and the final wait leave each holder time for just one read of the key.
        cluster.Profile = cluster.Reliable;
        await cluster.GetsLockAsync(clients[2], "crowded");
        clients[2].SlowDown(50.Milliseconds(), 60.Milliseconds());
        foreach (var holder in Enumerable.Range(1, 1000))
            _ = cluster.RunAsync(() => clients[2].AcquireAsync("crowded", holder));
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
        var clients = await cluster.StartWithLocksAsync(5);
        cluster.World.Announce("one client waits a minute for a lock; then the holder releases it over a slow link");
        await HandOverAfterLongWaitAsync(cluster, clients[0], clients[1], 60.Seconds());
        cluster.World.Announce("one client holds a lock, and no client waits for one");
        await cluster.PassAsync(15.Seconds());
        // After the 15 s of grace above, there must be silence: holding a lock takes no requests.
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
        Rules.RequestsWhileWaiting.Times(4).Check(
            cluster.World, cluster.Network.Calls - calls, "requests from four clients that wait 10 s for a lock");
        cluster.World.Announce("a client releases a lock for which four others have waited ten seconds");
        await clients[0].ReleaseAsync("l");
        await cluster.WithinAsync(Rules.FreeLock, "a lock that was released", "\"l\"", Task.WhenAny(waiting));
    }

    // One client waits for the lock for so long that an unbounded backoff would have grown large, and must still get it soon after the
    // release.
    private static async Task HandOverAfterLongWaitAsync(KvCluster cluster, KvClient holder, KvClient other, TimeSpan time)
    {
        await cluster.GetsLockAsync(holder, "alone");
        var waiting = cluster.RunAsync(() => other.AcquireAsync("alone"));
        await cluster.PassAsync(time);
        // On this slower link, the other client can acquire the lock before the holder could read the key again. The release must return
        // all the same.
        holder.SlowDown(30.Milliseconds(), 60.Milliseconds());
        var releasing = cluster.RunAsync(() => holder.ReleaseAsync("alone"));
        // Allow the limit twice: once for the release, and once for the acquisition.
        await cluster.WithinAsync(Rules.FreeLock.Plus(Rules.FreeLock.Limit), "a lock that was released", "\"alone\"", waiting);
        await cluster.WithinAsync(Rules.FreeLock, "a release to return", $"{holder}, \"alone\"", releasing);
        cluster.Network.Heal();
    }

    // Client 0 acquires and releases a lock for the given time, and longer if it hasn't completed sectionsMin critical sections. Then
    // client 1 takes the lock, which must have been left free, and client 0 must wait for it like any other client.
    private static async Task RepeatThenHandOverAsync(KvCluster cluster, IReadOnlyList<KvClient> clients, TimeSpan time, int sectionsMin)
    {
        using var story = cluster.World.Announce("one client acquires and releases a lock many times");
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
