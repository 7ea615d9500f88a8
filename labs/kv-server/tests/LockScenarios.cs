namespace Labs.KvServerLab.Tests;

/// <summary>Part C: the lock with clients that don't crash, on reliable and unreliable networks.</summary>
/// <remarks>Every scenario also checks that a lock has only one holder at a time, from the moment when Acquire returns until Release is
/// called.</remarks>
public sealed class LockScenarios
{
    /// <summary>A client can acquire and release a lock many times, and must wait when another client has acquired it.</summary>
    /// <remarks>Usual bugs: a lock can be acquired only once; it isn't free after the release; each acquisition leaves a timer
    /// behind.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task One_client_acquires_the_lock_repeatedly(KvCluster cluster)
    {
        var clients = await cluster.StartWithLocksAsync(2);
        var idle = await cluster.CountIdleTurnsAsync();
        await TakeTurnsAsync(cluster, clients, 2.Seconds(), 20);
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
        await TakeTurnsAsync(cluster, clients, 20.Seconds(), 3);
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
        string[] names = ["a", "aa", "A", "a lock"];
        foreach (var (client, name) in clients.Zip(names))
            await cluster.GetsLockAsync(client, name);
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
        // Operations that are under way when the network becomes unreliable can take longer, too.
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        cluster.World.Announce("two clients with three holders each take turns with one lock, without faults");
        for (var holder = 0; holder < 3; holder++)
            users.Start(clients.Take(2), holder);
        await cluster.PassAsync(2.Seconds());
        cluster.World.Announce("two clients with three holders each take turns with one lock while messages are lost");
        // After Maybe, a holder must not mistake the mark of another holder on its client for its own.
        cluster.Profile = cluster.Unreliable;
        await cluster.PassAsync(8.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= 10);
        await users.FinishAsync();

        cluster.World.Announce("one holder acquires a lock, and then 1,000 other holders on its client ask for it");
        // If marks are numbers from a small range, one of these holders probably has that of the first. Each reads the key once.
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
        await WaitsAloneAsync(cluster, clients[0], clients[1], 60.Seconds());
        cluster.World.Announce("one client holds a lock, and no client waits for one");
        await cluster.PassAsync(15.Seconds());
        var before = cluster.Network.Calls;
        await cluster.PassAsync(15.Seconds());
        Rules.Quiet.Check(cluster.World, cluster.Network.Calls - before, "requests in 15 s while no client waits for a lock");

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

    // Waits long enough for growing pauses to become long.
    private static async Task WaitsAloneAsync(KvCluster cluster, KvClient holder, KvClient other, TimeSpan time)
    {
        await cluster.GetsLockAsync(holder, "alone");
        var waiting = cluster.RunAsync(() => other.AcquireAsync("alone"));
        await cluster.PassAsync(time);
        // Before the holder can look at the lock again, the other client has acquired it.
        holder.SlowDown(30.Milliseconds(), 60.Milliseconds());
        var releasing = cluster.RunAsync(() => holder.ReleaseAsync("alone"));
        // This wait includes the release, which has the same limit.
        await cluster.WithinAsync(Rules.FreeLock.Plus(Rules.FreeLock.Limit), "a lock that was released", "\"alone\"", waiting);
        await cluster.WithinAsync(Rules.FreeLock, "a release to return", $"{holder}, \"alone\"", releasing);
        cluster.Network.Heal();
    }

    private static async Task TakeTurnsAsync(KvCluster cluster, IReadOnlyList<KvClient> clients, TimeSpan time, int least)
    {
        using var story = cluster.World.Announce("one client acquires and releases a lock many times");
        var users = new LockUsers(cluster, "l");
        users.Start([clients[0]]);
        await cluster.PassAsync(time);
        await cluster.PassUntilAsync(Limits.SlowWork, () => users.Sections >= least);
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
