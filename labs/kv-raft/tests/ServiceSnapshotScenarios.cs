namespace Labs.KvRaftLab.Tests;

/// <summary>Part C, with the key/value service: answers stay true through any number of snapshots.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable. At the end, it crashes two leaders,
/// one after the other; their successors must have everything that the clients were told. The same holds after all servers have restarted
/// from their snapshots. Without faults, all logs must be short.</remarks>
public sealed class ServiceSnapshotScenarios
{
    // This is 6.5840's value, which lets the log grow to eight times of it.
    private const long LogLimit = 1000;

    private static readonly string OddValue = " a|b,c:d;e=f\n\"g\"\th\\i \u00e9\ud83d\ude00 " + ServiceScenarios.Ascii;

    private enum Meanwhile { MinutesPass, ClientRestarts, OthersPut }

    /// <summary>A server that missed more than the others' logs contain gets a snapshot, and then serves all data from it.</summary>
    /// <remarks>6.5840: TestSnapshotRPC4C. Usual bugs: the server doesn't restore its machine; a snapshot lacks the versions, or keys with
    /// an empty value; a key or value that contains a separator, or letters of several bytes, breaks the format of the snapshot; JSON
    /// options change the case of keys.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_server_that_lagged_behind_serves_from_a_snapshot(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(1))[0];
        await client.PutsAsync("a", OddValue, 0, PutResult.Ok);
        await client.PutsAsync("A", "another key", 0, PutResult.Ok);
        // A key can be as odd as a value, and a value can be empty.
        await client.PutsAsync(OddValue, "", 0, PutResult.Ok);
        cluster.PatienceRule = Rules.AfterFaults;
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var (lagging, other) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
            using var story = cluster.World.Announce("a follower is cut off while a client puts 50 values");
            cluster.ConnectOnly([leader, other]);
            for (var i = 0; i < 50; i++)
                await client.PutsAsync($"{round}.{i % 25}", $"{i}", i / 25, PutResult.Ok);
            await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
            var applied = leader.LastApplied;
            cluster.World.Announce("a follower that has missed 50 puts is connected again");
            cluster.EndFaults();
            // The client continues to ask, because the leader may change. A new leader commits earlier puts only together with a command of
            // its own term.
            await cluster.UntilAsync(
                Rules.Agreement,
                "a server to catch up",
                async () =>
                {
                    await client.GetAsync("a");
                    return lagging.LastApplied;
                },
                index => index >= applied,
                index => $"{lagging} applied up to index {index} of {applied}");

            cluster.World.Announce("the follower that lagged behind has caught up, and the other follower is cut off");
            cluster.ConnectOnly([lagging, leader]);
            await client.GetsAsync("a", OddValue, 1);
            await client.PutsAsync($"{round}", "one more", 0, PutResult.Ok);
            cluster.World.Announce("after a follower has caught up, the leader crashes, and a client gets the keys");
            cluster.EndFaults();
            leader.Crash();
            await client.GetsAsync("a", OddValue, 1);
            await client.GetsAsync("A", "another key", 1);
            await client.GetsAsync(OddValue, "", 1);
            for (var i = 0; i < 25; i++)
                await client.GetsAsync($"{round}.{i}", $"{i + 25}", 2);
            cluster.EndFaults();
        }

        await cluster.ConcludeAsync();
        await RestartFromSnapshotsAsync(cluster);
    }

    /// <summary>Hundreds of puts and gets of one key make neither the log nor the snapshot longer. The snapshots still have all data when
    /// the servers restart from them.</summary>
    /// <remarks>6.5840: TestSnapshotSize4C. Usual bug: a snapshot contains old values, an entry for every request, or keys that a client
    /// has only asked for.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task Snapshots_are_as_small_as_the_data(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(1))[0];
        cluster.World.Announce("a client asks for 30 missing keys, and then puts and gets one key hundreds of times");
        // Keys that don't exist need no space.
        for (var i = 0; i < 30; i++)
            await client.FindsNoKeyAsync($"no key {i}");
        for (var version = 0; version < 200; version += 2)
        {
            await client.PutsAsync("x", "0", version, PutResult.Ok);
            await client.GetsAsync("x", "0", version + 1);
            await client.PutsAsync("x", "1", version + 1, PutResult.Ok);
            await client.GetsAsync("x", "1", version + 2);
        }

        // Gets don't change the data, but they make the log longer.
        for (var i = 0; i < 150; i++)
            await client.GetsAsync("x", "1", 200);

        await cluster.PassAsync(Limits.InFlight);
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
        foreach (var server in cluster.Servers)
        {
            Rules.SnapshotSize.CheckDisk(
                server.Node, (_, snapshot) => snapshot, "bytes in a snapshot of two keys", $"look at the last save of {server}");
        }

        await cluster.ConcludeAsync();
        await RestartFromSnapshotsAsync(cluster);
    }

    /// <summary>Each of two hundred puts of one client takes at most 33 ms on average, even while servers create
    /// snapshots. After a restart with a far higher limit for their logs, they create no more snapshots.</summary>
    /// <remarks>6.5840: TestSpeed4C. Usual bug: a new leader refuses a put because its own copy has an older version.</remarks>
    [Scenario(Part = "C")]
    public async Task An_operation_takes_a_third_of_a_heartbeat_with_snapshots(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(1))[0];
        cluster.World.Announce("one client puts 200 values, one after the other, without faults");
        var start = cluster.World.Now;
        for (var version = 0; version < 200; version++)
            await client.PutsAsync("k", $"{version}", version, PutResult.Ok);
        Rules.PutTime.Check(
            cluster.World,
            (long)(cluster.World.Now - start).TotalMilliseconds,
            "ms for 200 puts, one after the other",
            "check what a put waits for");
        cluster.World.Announce("");
        await cluster.ConcludeAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);

        // The next leader has this put in its log, but mostly not in its machine.
        await client.PutAsync("k", "200", 200);
        cluster.World.Announce("right after a put, all servers restart with a far higher logLimit, and the client goes on");
        cluster.CrashAll();
        cluster.LogLimit = 100_000;
        cluster.EndFaults();
        var before = cluster.Servers.Sum(server => server.Snapshots);
        for (var version = 201; version < 300; version++)
            await client.PutAsync("k", $"{version}", version);
        await client.GetsAsync("k", "299", 300);
        Rules.EarlySnapshots.Check(
            cluster.World,
            cluster.Servers.Sum(server => server.Snapshots) - before,
            "snapshots taken while the logs were far below their size limit",
            "pass logLimit on to the replicated state machine");
    }

    /// <summary>If the answer to a put is lost, and all servers restart from snapshots before the clerk asks again, the put is neither
    /// repeated nor refused.</summary>
    /// <remarks>Usual bugs: a snapshot lacks the versions, or the table of requests if there is one; the table forgets a client that waits
    /// for long, or while many others put values; after the restart, a new client is taken for an old one; two clerks draw the same
    /// number.</remarks>
    [Scenario(Part = "C", LimitSeconds = 1200)]
    public async Task A_retry_is_recognized_after_a_restart_from_snapshots(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var clients = await cluster.StartAsync(40);
        var others = clients.Skip(1).ToList();
        foreach (var (round, meanwhile) in Enum.GetValues<Meanwhile>().Index())
        {
            using var story = cluster.World.Announce(meanwhile switch
            {
                Meanwhile.MinutesPass => "a put's reply is lost; its client stays cut off for five minutes, and others put values",
                Meanwhile.ClientRestarts => "a put's reply is lost; its client stays cut off while another one restarts 200 times",
                _ => "a put's reply is lost; its client stays cut off while others put 40 values",
            });
            foreach (var server in cluster.Servers)
                cluster.Network.Cut(server.Node, clients[0].Node);
            cluster.Patience = null;
            var put = clients[0].PutAsync($"lost {round}", "once", 0);
            await cluster.PassAsync(200.Milliseconds());
            clients[0].ReachOnly();
            if (meanwhile == Meanwhile.MinutesPass)
                await SleepAsync(cluster, [clients[0].Node, .. cluster.Servers.Select(server => server.Node)], 300.Seconds());
            cluster.PatienceRule = Rules.AfterFaults;
            if (meanwhile == Meanwhile.ClientRestarts)
                await RestartOftenAsync(others[0]);
            for (var i = 0; i < 40; i++)
                await others[i % others.Count].PutAsync("other", $"{round}.{i}", (40 * round) + i);
            cluster.World.Announce("all servers restart, and a client whose put lost its reply, many puts ago, reaches them again");
            cluster.CrashAll();
            cluster.EndFaults();
            await cluster.WithinAsync(Rules.AfterFaults, "the operations of a reconnected client", "one client", put);
            var result = await put;
            Rules.Maybe.Check(
                result is PutResult.Ok or PutResult.Maybe,
                $"a put with the right version returned {result}, but no other client puts this key: {cluster.History.LastAnswer(clients[0])}");
            cluster.World.Announce("after all servers have restarted, a client restarts, and gets the key whose put lost its reply");
            clients[1].Crash();
            clients[1].Restart();
            await clients[1].GetsAsync($"lost {round}", "once", 1);
        }

        await cluster.ConcludeAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
    }

    /// <summary>A put waits at a leader that is replaced. That server gets a snapshot which contains the put, and the clerk doesn't report
    /// that the put was refused.</summary>
    /// <remarks>Usual bug: the server tells the callers whose indexes a snapshot covers that their commands were dropped.</remarks>
    [Scenario(Part = "C", AddedIn = "1.9.0")]
    public async Task A_put_that_ends_up_in_a_snapshot_is_not_refused(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var clients = await cluster.StartAsync(2);
        for (var round = 0; round < 3; round++)
            await PutBeforeSnapshotAsync(cluster, clients[0], clients[1], round);
        await cluster.ConcludeAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
        await RestartFromSnapshotsAsync(cluster);
    }

    /// <summary>A client gets answers although all servers crash and restart from snapshots every second.</summary>
    /// <remarks>6.5840: TestSnapshotRecover4C.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task A_client_gets_answers_while_all_servers_restart_from_snapshots(KvCluster cluster) =>
        RunAsync(cluster, new StressRun(cluster) { Clients = 1, HasRestarts = true, PauseMax = 30.Milliseconds(), Least = 7 });

    /// <summary>Twenty clients see one copy of the data although all servers crash and restart from snapshots every second.</summary>
    /// <remarks>6.5840: TestSnapshotRecoverManyClients4C.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Twenty_clients_see_one_copy_while_all_servers_restart_from_snapshots(KvCluster cluster) =>
        RunAsync(cluster, new StressRun(cluster) { Clients = 20, Keys = 5, HasRestarts = true, PauseMax = 300.Milliseconds(), Least = 30 });

    /// <summary>Clients see one copy of the data while servers create snapshots and messages are lost.</summary>
    /// <remarks>6.5840: TestSnapshotUnreliable4C.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_with_snapshots_on_an_unreliable_network(KvCluster cluster) =>
        RunAsync(cluster, new StressRun(cluster) { IsUnreliable = true, PauseMax = 80.Milliseconds(), Least = 30 });

    /// <summary>Clients see one copy of the data through snapshots, lost messages and restarts.</summary>
    /// <remarks>6.5840: TestSnapshotUnreliableRecover4C.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_with_snapshots_lost_messages_and_restarts(KvCluster cluster) =>
        RunAsync(cluster, new StressRun(cluster) { IsUnreliable = true, HasRestarts = true, PauseMax = 80.Milliseconds(), Least = 12 });

    /// <summary>Clients see one copy of the data through snapshots, lost messages, restarts and partitions.</summary>
    /// <remarks>6.5840: TestSnapshotUnreliableRecoverConcurrentPartition4C.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_with_snapshots_through_all_faults(KvCluster cluster) => RunAsync(
        cluster,
        new StressRun(cluster) { IsUnreliable = true, HasRestarts = true, HasPartitions = true, PauseMax = 80.Milliseconds(), Least = 2 });

    /// <summary>Fifteen clients of seven servers see one copy of many keys through snapshots, lost messages, restarts and
    /// partitions.</summary>
    /// <remarks>6.5840: TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable4C.</remarks>
    [Scenario(Part = "C", Servers = 7, ChangedIn = "1.8.0")]
    public Task Fifteen_clients_see_one_copy_with_snapshots_through_all_faults(KvCluster cluster) => RunAsync(cluster, new(cluster)
    {
        Clients = 15,
        Keys = 20,
        IsUnreliable = true,
        HasRestarts = true,
        HasPartitions = true,
        PauseMax = 300.Milliseconds(),
        Least = 6,
    });

    /// <summary>Clients see one copy of the data while bare majorities take turns, and returning servers lack entries that are no longer
    /// in any log.</summary>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public Task Alternating_majorities_serve_from_snapshots(KvCluster cluster) => RunAsync(cluster, new StressRun(cluster)
    {
        Round = (400.Milliseconds(), 1200.Milliseconds()),
        PauseMax = 60.Milliseconds(),
        Least = 10,
        StrikeText = "bare majorities take turns",
        Strike = random =>
        {
            cluster.ConnectBareMajority(random, odds: 2);
        },
    });

    /// <summary>Every client gets answers within seconds after a random mix of all faults, while servers create snapshots.</summary>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public Task The_service_survives_a_storm_with_snapshots(KvCluster cluster)
    {
        var faults = cluster.Faults();
        return RunAsync(cluster, new StressRun(cluster)
        {
            Round = (50.Milliseconds(), 900.Milliseconds()),
            PauseMax = 80.Milliseconds(),
            Least = 0,
            StrikeText = "random faults come and go",
            Strike = faults.Inject,
        });
    }

    // The followers get the put, but their leader hears nothing more until its successor sends a snapshot.
    private static async Task PutBeforeSnapshotAsync(KvCluster cluster, KvClient asker, KvClient writer, int round)
    {
        string key = $"covered {round}";
        cluster.PatienceRule = Rules.AfterFaults;
        var old = await cluster.LeaderAsync();
        var others = cluster.Except(old);
        await asker.GetAsync(key);

        using var story = cluster.World.Announce(
            "a leader is cut off during a put, and returns after its successor has stored a long value");
        cluster.CutOneWay(old, isDeaf: true, others);
        cluster.Patience = null;
        // With its slow clock, even a clerk with a short timeout still waits for this request after the election.
        asker.ClockDrift = -800_000;
        var put = asker.PutAsync(key, "once", 0);
        await cluster.PassAsync(Limits.InFlight);
        asker.ClockDrift = 0;

        cluster.ConnectOnly(others);
        writer.ReachOnly(others);
        var next = await cluster.LeaderAsync(others);
        int snapshots = next.Snapshots;
        cluster.PatienceRule = Rules.AfterFaults;
        await writer.PutAsync("long", new string('x', (int)LogLimit), round);
        await cluster.PassUntilAsync(Rules.LogSizeSeconds.Seconds(), () => next.Snapshots > snapshots);

        // The old leader still can't send, so no reply tells it of the new term before the snapshot arrives.
        cluster.Network.Join(next.Node, old.Node);
        await cluster.PassUntilAsync(Rules.Release.Limit, () => !old.Leads);
        cluster.EndFaults();
        await ServiceFaultScenarios.IsNotRefusedAsync(cluster, asker, put, "a put whose leader was replaced");
        await writer.GetsAsync(key, "once", 1);
    }

    // Time passes for these nodes, but costs no messages.
    private static async Task SleepAsync(KvCluster cluster, IReadOnlyList<SimulatedNode> nodes, TimeSpan time)
    {
        foreach (var node in nodes)
            node.Pause();
        await cluster.PassAsync(time);
        foreach (var node in nodes)
            node.Resume();
    }

    private static async Task RunAsync(KvCluster cluster, StressRun run)
    {
        cluster.LogLimit = LogLimit;
        await run.RunAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
        await RestartFromSnapshotsAsync(cluster);
    }

    // The faults may have left too few operations for a snapshot, and a server that never restarts may never read its snapshot.
    private static async Task RestartFromSnapshotsAsync(KvCluster cluster)
    {
        using var story = cluster.World.Announce("a client puts values until a server has created a snapshot", line: 0);
        await cluster.ForceSnapshotAsync();
        cluster.World.Announce("all servers restart from what they have saved, and a client gets all keys", line: 0);
        cluster.CrashAll();
        cluster.RestartAll();
        foreach (var key in cluster.History.KnownKeys.ToList())
            await cluster.Clients[0].GetAsync(key);
    }

    // After each restart, the client has a new clerk, which must differ from all others.
    private static async Task RestartOftenAsync(KvClient client)
    {
        for (var times = 0; times < 200; times++)
        {
            client.Crash();
            client.Restart();
            await client.PutAsync("often", $"{times}", times);
        }
    }
}
