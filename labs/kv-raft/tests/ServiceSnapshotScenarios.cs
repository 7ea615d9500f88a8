namespace Labs.KvRaftLab.Tests;

/// <summary>Part C, with the key/value service: snapshots keep the logs short, and lose nothing that clients depend on.</summary>
/// <remarks>
/// <para>A typical scenario goes through these steps:</para>
/// <list type="number">
/// <item>It sets a small log limit, so that the servers take snapshots often.</item>
/// <item>Clients work, each through the student's client library, the <i>clerk</i>. Every result must fit the operations so far.
/// <c>PutsAsync</c> and <c>GetsAsync</c>, with an s, also assert one particular result.</item>
/// <item><see cref="KvCluster.ConcludeAsync"/> reads all keys after each of two leader crashes, and checks linearizability ("see one
/// copy").</item>
/// <item>Each server's saved Raft state must shrink to the allowed size within a second (<c>CheckLogsSoonAsync</c>).</item>
/// <item>All servers restart from their snapshots, and a client reads all keys again.</item>
/// </list>
/// <para>In a <see cref="StressRun"/>, the clients do random operations under faults, up to <c>PauseMax</c> apart. The faults last five
/// seconds, or longer until the clients have completed <c>Least</c> operations. Each <c>Least</c> is a heuristic, and tends to be lower
/// under harsher faults: a higher value proves more, but may fail a slow, correct solution. It must not exceed what the text of
/// <see cref="Rules.UnderFaults"/> promises to students.</para>
/// <para>"6.5840:" names the matching test in that MIT course.</para>
/// </remarks>
public sealed class ServiceSnapshotScenarios
{
    // The size of Raft's saved state, in bytes, at which a snapshot is due, as in 6.5840. A server reads it when it starts. The checks with
    // Rules.LogSizeAt1000 are meant for exactly this value.
    private const long LogLimit = 1000;

    // Separators, escapes and multi-byte characters, which tend to break a home-made snapshot format.
    private static readonly string OddValue = " a|b,c:d;e=f\n\"g\"\th\\i \u00e9\ud83d\ude00 " + ServiceScenarios.Ascii;

    // What happens while a client whose reply was lost is cut off. Other clients put values in all three cases.
    private enum Meanwhile { MinutesPass, ClientRestarts, OthersPut }

    /// <summary>A server that has missed entries which the others have already discarded gets a snapshot, and then serves all data from
    /// it.</summary>
    /// <remarks>6.5840: TestSnapshotRPC4C. Usual bugs: the server doesn't restore its machine; a snapshot omits the versions, or keys with
    /// an empty value; a key or value that contains a separator or multi-byte characters breaks the snapshot's format; JSON options change
    /// the case of keys.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_server_that_lagged_behind_serves_from_a_snapshot(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(clients: 1))[0];
        await client.PutsAsync("a", OddValue, 0, PutResult.Ok);
        await client.PutsAsync("A", "another key", 0, PutResult.Ok);
        // The snapshot must also preserve an odd key, and an empty value.
        await client.PutsAsync(OddValue, "", 0, PutResult.Ok);
        cluster.PatienceRule = Rules.AfterFaults; // From now on, each operation's time limit allows for an election.
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var (lagging, other) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
            using var phase = cluster.World.Announce("a follower is cut off while a client puts 50 values");
            cluster.ConnectOnly([leader, other]); // Cuts off the third server. Clients still reach all servers.
            // Put 25 keys twice each, so that the snapshot must also preserve versions other than 1.
            for (var i = 0; i < 50; i++)
                await client.PutsAsync($"{round}.{i % 25}", $"{i}", i / 25, PutResult.Ok);
            await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
            var leaderApplied = leader.LastApplied;
            cluster.World.Announce("a follower that has missed 50 puts is connected again");
            cluster.EndFaults();
            // Keep sending gets while waiting. The leader may change, and a new leader can commit entries of earlier terms only together
            // with a command of its own term.
            await cluster.UntilAsync(
                Rules.Agreement,
                "a server to catch up",
                async () =>
                {
                    await client.GetAsync("a");
                    return lagging.LastApplied;
                },
                index => index >= leaderApplied,
                index => $"{lagging} applied up to index {index} of {leaderApplied}");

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
            cluster.EndFaults(); // Also restarts the crashed leader.
        }

        await cluster.ConcludeAsync();
        await RestartFromSnapshotsAsync(cluster);
    }

    /// <summary>Hundreds of puts and gets of one key make neither the log nor the snapshot grow without bound, and the snapshots still hold
    /// all data when the servers restart from them.</summary>
    /// <remarks>6.5840: TestSnapshotSize4C. Usual bug: a snapshot contains old values, an entry for every request, or missing keys that a
    /// client has merely asked for.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task Snapshots_are_as_small_as_the_data(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.World.Announce("a client asks for 30 missing keys, and then puts and gets one key hundreds of times");
        // Asking for a missing key must leave nothing behind in the snapshot.
        for (var i = 0; i < 30; i++)
            await client.FindsNoKeyAsync($"no key {i}");
        for (var version = 0; version < 200; version += 2)
        {
            await client.PutsAsync("x", "0", version, PutResult.Ok);
            await client.GetsAsync("x", "0", version + 1);
            await client.PutsAsync("x", "1", version + 1, PutResult.Ok);
            await client.GetsAsync("x", "1", version + 2);
        }

        // Gets don't change the data, but if they go through the log, they must trigger snapshots too.
        for (var i = 0; i < 150; i++)
            await client.GetsAsync("x", "1", 200);

        await cluster.PassAsync(Limits.InFlight);
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
        foreach (var server in cluster.Servers)
        {
            // Count only the snapshot, and ignore the size of Raft's state. The two keys are "x" and "greeting", which StartAsync puts.
            Rules.SnapshotSize.CheckDisk(
                server.Node, (_, snapshotBytes) => snapshotBytes, "bytes in a snapshot of two keys", $"look at the last save of {server}");
        }

        await cluster.ConcludeAsync();
        await RestartFromSnapshotsAsync(cluster);
    }

    /// <summary>Puts stay fast while servers take snapshots, and keep working when all servers restart right after a put.</summary>
    /// <remarks>6.5840: TestSpeed4C. Two hundred consecutive puts may take 33 ms each on average, a third of the usual heartbeat interval.
    /// The servers then restart with a far higher <c>logLimit</c>, and must take no more snapshots. Usual bug: after the restart, the new
    /// leader refuses a put because its own copy of the data still has an older version.</remarks>
    [Scenario(Part = "C")]
    public async Task An_operation_takes_a_third_of_a_heartbeat_with_snapshots(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.World.Announce("one client puts 200 values, one after the other, without faults");
        var start = cluster.World.Now;
        for (var version = 0; version < 200; version++)
            await client.PutsAsync("k", $"{version}", version, PutResult.Ok);
        Rules.PutTime.Check(
            cluster.World,
            (long)(cluster.World.Now - start).TotalMilliseconds,
            "ms for 200 puts, one after the other",
            "check what a put waits for");
        cluster.World.Announce(""); // Ends the phase, so that a later failure report doesn't quote it.
        await cluster.ConcludeAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);

        // After the restart, the new leader has this put in its log, but usually hasn't applied it yet when the next put arrives.
        await client.PutAsync("k", "200", 200);
        cluster.World.Announce("right after a put, all servers restart with a far higher logLimit, and the client goes on");
        cluster.CrashAll();
        cluster.LogLimit = 100_000;
        cluster.EndFaults();
        var snapshotsBefore = cluster.Servers.Sum(server => server.Snapshots);
        // A clerk that has to resend a put may return Maybe instead of Ok, so assert only the final value.
        for (var version = 201; version < 300; version++)
            await client.PutAsync("k", $"{version}", version);
        await client.GetsAsync("k", "299", 300);
        Rules.EarlySnapshots.Check(
            cluster.World,
            cluster.Servers.Sum(server => server.Snapshots) - snapshotsBefore,
            "snapshots taken while the logs were far below their size limit",
            "pass logLimit on to the replicated state machine");
    }

    /// <summary>If the reply to a put is lost, and all servers restart from snapshots before the clerk's retry gets through, the put is
    /// neither executed again nor reported as refused.</summary>
    /// <remarks>This is hardest for a service that detects duplicates with a table of each clerk's latest request. Usual bugs: a snapshot
    /// omits the versions, or that table; the table forgets a client that is silent for long, or while many others put values; after the
    /// restart, a new client is mistaken for an old one; two clerks pick the same id.</remarks>
    [Scenario(Part = "C", LimitSeconds = 1200)]
    public async Task A_retry_is_recognized_after_a_restart_from_snapshots(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        // The first client will lose its reply. The others are many so that they can push it out of a table with room for only a few
        // clerks.
        var clients = await cluster.StartAsync(clients: 40);
        var others = clients.Skip(1).ToList();
        foreach (var (round, meanwhile) in Enum.GetValues<Meanwhile>().Index())
        {
            using var phase = cluster.World.Announce(meanwhile switch
            {
                Meanwhile.MinutesPass => "a put's reply is lost; its client stays cut off for five minutes, and others put values",
                Meanwhile.ClientRestarts => "a put's reply is lost; its client stays cut off while another one restarts 200 times",
                _ => "a put's reply is lost; its client stays cut off while others put 40 values",
            });

            // Cut only the direction of the replies, so that the put is executed but its client doesn't learn that. Then cut the client
            // off completely, so that its retries don't keep it fresh in the service's memory.
            foreach (var server in cluster.Servers)
                cluster.Network.Cut(server.Node, clients[0].Node);
            cluster.Patience = null; // This put has no time limit.
            var put = clients[0].PutAsync($"lost {round}", "once", 0);
            await cluster.PassAsync(200.Milliseconds()); // A heuristic: usually ample time for the put to be executed.
            clients[0].ReachOnly(); // No arguments: the client reaches no server.

            // Give the service reasons to forget the put: time, many other clerks, and enough new entries for a snapshot.
            if (meanwhile == Meanwhile.MinutesPass)
                await PauseNodesAsync(cluster, [clients[0].Node, .. cluster.Servers.Select(server => server.Node)], 300.Seconds());
            cluster.PatienceRule = Rules.AfterFaults;
            if (meanwhile == Meanwhile.ClientRestarts)
                await CreateManyClerksAsync(others[0]);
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

    /// <summary>A put is waiting at a leader that gets replaced. The old leader then receives a snapshot that contains the put, and the
    /// clerk must not report the put as refused.</summary>
    /// <remarks>Usual bug: the server tells the callers whose indexes the snapshot covers that their commands were dropped, although they
    /// may have been executed.</remarks>
    [Scenario(Part = "C", AddedIn = "1.9.0")]
    public async Task A_put_that_ends_up_in_a_snapshot_is_not_refused(KvCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        var clients = await cluster.StartAsync(clients: 2);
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

    /// <summary>Clients see one copy of the data while the connected servers keep changing from one bare majority to another, so that
    /// returning servers lack entries which the others have already discarded.</summary>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public Task Alternating_majorities_serve_from_snapshots(KvCluster cluster) => RunAsync(cluster, new StressRun(cluster)
    {
        // Each round begins with Strike, and lasts for a random time in the range Round. StrikeText describes Strike in reports.
        Round = (400.Milliseconds(), 1200.Milliseconds()),
        PauseMax = 60.Milliseconds(),
        Least = 10,
        StrikeText = "bare majorities take turns",
        Strike = random =>
        {
            // In 1 of 2 rounds (odds: 2), the leader may be drawn like any other server. In the rest it is left out, to force an election.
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
            Least = 0, // These faults may prevent all progress until they end.
            StrikeText = "random faults come and go",
            Strike = faults.Inject,
        });
    }

    // Gets a put committed in such a way that the leader which proposed it sees the result only in its successor's snapshot. The asker does
    // that put, and the writer makes the successor take the snapshot.
    private static async Task PutBeforeSnapshotAsync(KvCluster cluster, KvClient asker, KvClient writer, int round)
    {
        string key = $"covered {round}";
        cluster.PatienceRule = Rules.AfterFaults;
        var oldLeader = await cluster.LeaderAsync();
        var others = cluster.Except(oldLeader);
        await asker.GetAsync(key);

        using var phase = cluster.World.Announce(
            "a leader is cut off during a put, and returns after its successor has stored a long value");
        // 1. Make the leader deaf: the followers still receive the put, but the leader doesn't receive their acknowledgements.
        cluster.CutOneWay(oldLeader, isDeaf: true, others);
        cluster.Patience = null;
        // The clerk must still be waiting for this request after the election, so stretch its timeout. A timer's length is fixed when it
        // starts. With the client's clock 80 % slow at that moment (the unit is parts per million), a timeout of 0.5 s lasts 2.5 s, even
        // though the clock is back to normal soon afterwards.
        asker.ClockDrift = -800_000;
        var put = asker.PutAsync(key, "once", 0);
        await cluster.PassAsync(Limits.InFlight);
        asker.ClockDrift = 0;

        // 2. The followers elect a successor. A value as long as the log limit then makes it take a snapshot that covers the put.
        cluster.ConnectOnly(others);
        writer.ReachOnly(others);
        var successor = await cluster.LeaderAsync(others);
        int snapshotsBefore = successor.Snapshots;
        cluster.PatienceRule = Rules.AfterFaults;
        await writer.PutAsync("long", new string('x', (int)LogLimit), round);
        await cluster.PassUntilAsync(Rules.LogSizeSeconds.Seconds(), () => successor.Snapshots > snapshotsBefore);

        // 3. Restore only the link from the successor, which carries the snapshot. If the old leader could send too, a reply might tell it
        //    of the new term first, and it would stop waiting for the put before the snapshot arrives. Then wait until it steps down, but
        //    no longer than a deposed leader may keep a request waiting. PassUntilAsync doesn't fail if the time runs out.
        cluster.Network.Join(successor.Node, oldLeader.Node);
        await cluster.PassUntilAsync(Rules.Release.Limit, () => !oldLeader.Leads);
        cluster.EndFaults();
        // 4. The put must return Ok or Maybe.
        await ServiceFaultScenarios.IsNotRefusedAsync(cluster, asker, put, "a put whose leader was replaced");
        await writer.GetsAsync(key, "once", 1);
    }

    // Lets a long time pass with these nodes paused, so that the simulator needn't run minutes of heartbeats and retries.
    private static async Task PauseNodesAsync(KvCluster cluster, IReadOnlyList<SimulatedNode> nodes, TimeSpan time)
    {
        foreach (var node in nodes)
            node.Pause();
        await cluster.PassAsync(time);
        foreach (var node in nodes)
            node.Resume();
    }

    // Runs a stress scenario with a short log limit, and then checks the logs and the snapshots.
    private static async Task RunAsync(KvCluster cluster, StressRun run)
    {
        cluster.LogLimit = LogLimit;
        await run.RunAsync();
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt1000);
        await RestartFromSnapshotsAsync(cluster);
    }

    // Makes sure that a snapshot is both written and read: the faults may have left too few operations to trigger a snapshot, and a server
    // that never restarts may never restore one. The history checks the result of each get.
    private static async Task RestartFromSnapshotsAsync(KvCluster cluster)
    {
        // With line: 0, a failure report points to the calling scenario instead of this helper.
        using var phase = cluster.World.Announce("a client puts values until a server has created a snapshot", line: 0);
        await cluster.ForceSnapshotAsync();
        cluster.World.Announce("all servers restart from what they have saved, and a client gets all keys", line: 0);
        cluster.CrashAll();
        cluster.RestartAll();
        foreach (var key in cluster.History.KnownKeys.ToList())
            await cluster.Clients[0].GetAsync(key);
    }

    // Each restart gives the client a new clerk, which the service must tell apart from all earlier clerks. If clerks pick their ids from a
    // small range, two of these clerks may get the same id.
    private static async Task CreateManyClerksAsync(KvClient client)
    {
        for (var times = 0; times < 200; times++)
        {
            client.Crash();
            client.Restart();
            await client.PutAsync("often", $"{times}", times);
        }
    }
}
