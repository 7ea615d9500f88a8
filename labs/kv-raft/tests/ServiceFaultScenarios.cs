namespace Labs.KvRaftLab.Tests;

/// <summary>Part B: checks that the replicated key/value service gives correct answers despite network faults and crashes.</summary>
/// <remarks>
/// <para>Resending is the main difficulty. A put succeeds only if it names the key's current version, which it then raises. Suppose that a
/// put of version 3 succeeds, but its reply is lost. The <i>clerk</i>, the student's client library, resends the put, which is refused
/// because the version is now 4. The clerk can't know whose put raised the version, so it must return Maybe.</para>
/// <para>Each scenario starts clients, stages faults, and checks the answers against <see cref="Rules"/>. Finally, <c>ConcludeAsync</c>
/// checks that no write is lost, and that the history is linearizable ("clients see one copy"). (5.3) cites the Raft paper.</para>
/// <para>The counts, order and delays of rounds are heuristics, which trade running time against the chance of finding a bug. A changed
/// delay can silently remove a race.</para>
/// </remarks>
public sealed class ServiceFaultScenarios
{
    private static readonly TimeSpan LateReplyDelay = 2500.Milliseconds(); // From the followers to a leader that will be cut off.
    private static readonly TimeSpan RequestDelay = 1500.Milliseconds(); // Long enough for most clerks to resend.
    // Long enough for even the slowest permitted clerk to try the other servers and resend its request.
    private static readonly TimeSpan LongRequestDelay = Limits.SlowestResend + 300.Milliseconds();

    // When a get reaches the deposed leader, relative to its followers' delayed replies. WithoutReplies: no such replies are in flight.
    private enum Asking { WithoutReplies, BeforeLateReplies, AfterLateReplies }

    // How a put's reply is lost. ByCrash: the leader crashes just before sending it. Otherwise, the link to the client is cut, and
    // meanwhile the leader is replaced, or a delayed copy of an earlier put arrives (Latest: after LongRequestDelay).
    private enum Loss { ByCrash, WithLateCopy, WithLatestCopy, WithNewLeader }

    /// <summary>A leader that is cut off from the other servers, but not from its client, never returns a stale value (8).</summary>
    /// <remarks>In some rounds, replies that the followers sent before the cut reach the leader after it has been replaced, so it seems to
    /// have a majority. Usual bugs: a leader, or any server, answers gets from its own copy; a get relies on followers' replies to
    /// something that was sent before the get began; a lease is counted from the arrival of those replies.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.13.0")]
    public async Task A_deposed_leader_answers_no_get(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 4); // Also puts "greeting", and sets a time limit for each later operation.
        var (asker, writer) = (clients[0], clients[1]);
        var found = await asker.GetAsync("k");
        Asking[] timings =
            [Asking.WithoutReplies, Asking.BeforeLateReplies, Asking.WithoutReplies, Asking.BeforeLateReplies, Asking.AfterLateReplies];
        foreach (var (round, timing) in timings.Index())
        {
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            await asker.GetAsync("k");
            using var story = cluster.World.Announce(timing switch
            {
                Asking.BeforeLateReplies => "a leader is cut off and replaced; a client asks it while its followers' replies are late",
                Asking.AfterLateReplies => "a leader is cut off and replaced; a client asks it after its followers' late replies arrive",
                _ => "a leader is cut off and replaced; a client asks it for a key that has a newer value",
            });
            var withLateReplies = timing != Asking.WithoutReplies;
            var earlier = withLateReplies ? await StartWithDelayedRepliesAsync(cluster, leader, $"earlier {round}") : Task.CompletedTask;
            var cutAt = cluster.World.Now;
            cluster.ConnectOnly(others); // 1. Cut the leader off from the other servers, and leave the asker alone with it.
            asker.ReachOnly(leader);
            writer.ReachOnly(others);
            await cluster.PassAsync(Limits.InFlight); // Lets the ordinary messages from before the cut arrive.
            cluster.PatienceRule = Rules.AfterFaults; // Sets the time limit of each operation that starts from now on.
            // 2. Change the key through the successor. Ten gets come first, to fill the log indexes that the old leader will assign to the
            //    asker's attempts. If the old leader later mistakes one of these gets for the asker's get, it returns the old value.
            for (var i = 0; i < 10; i++)
                await writer.GetAsync("k");
            await writer.PutAsync("k", $"newer {round}", found.Version);
            cluster.Patience = null; // Lifts that time limit, because the next get must hang.
            // 3. Send a get to the old leader, just before or just after the delayed replies arrive. It must stay unanswered.
            var askAfter = LateReplyDelay + (timing == Asking.AfterLateReplies ? 20.Milliseconds() : -100.Milliseconds());
            if (withLateReplies)
                await cluster.PassUntilAsync(askAfter, () => cluster.World.Now - cutAt > askAfter);
            var get = asker.GetAsync("k");
            await cluster.PassAsync(Limits.NoAnswer);
            Rules.NeedsMajority.Check(!get.IsCompleted, $"a get returned, but its client could reach only a deposed leader: {cluster.History.LastAnswer(asker)}");
            cluster.World.Announce("the replaced leader and the client that waits for it are connected to the others again");
            cluster.EndFaults(); // 4. Restore the whole network, and resume or restart all nodes. The get must now return a fresh value.
            await cluster.RejoinAsync("one client", get, leader); // This and ReturnAsync fail the trial if the operations take too long.
            await cluster.ReturnAsync("two clients", earlier);
            found = await get;
        }

        await cluster.ConcludeAsync();
    }

    // Delays the followers' replies, and starts a put and a get on the last two clients. The inner task ends when both have returned.
    private static async Task<Task> StartWithDelayedRepliesAsync(KvCluster cluster, Server leader, string key)
    {
        var clients = cluster.Clients.Skip(2).ToList();
        foreach (var client in clients)
            await client.GetAsync(key); // So that the clerk knows the leader.
        foreach (var follower in cluster.Except(leader))
            cluster.Network.SetLatency(follower.Node, leader.Node, LateReplyDelay, LateReplyDelay);
        var put = clients[0].PutAsync(key, "done or not", version: 0);
        await cluster.PassAsync(5.Milliseconds()); // Enough to reach the leader and its followers: a message takes at most 0.5 ms.
        var get = clients[1].GetAsync("k");
        await cluster.PassAsync(5.Milliseconds());
        return Task.WhenAll(put, get);
    }

    /// <summary>If the reply to a committed put is lost, the clerk doesn't report that the put was refused.</summary>
    /// <remarks>Usual bugs of the clerk: it returns the mismatch that its own first request caused, always or until it has asked every
    /// server; it trusts a refusal of its first request after resending; it keeps waiting for a crashed server; it returns Maybe for the
    /// next put, too; it numbers its requests by the time of day.
    /// Usual bugs of the service: it executes the resent put again; it mistakes a late copy of an older request for a new one.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.13.0")]
    public async Task A_put_whose_answer_was_lost_is_not_refused(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.PatienceRule = Rules.AfterFaults;
        Loss[] usual = [Loss.ByCrash, Loss.WithLateCopy, Loss.WithNewLeader];
        Loss[] losses = [.. usual, .. usual, Loss.ByCrash, Loss.WithLatestCopy];
        foreach (var (round, loss) in losses.Index())
        {
            var leader = await cluster.LeaderAsync();
            var found = await client.GetAsync("k");
            using var story = cluster.World.Announce(loss switch
            {
                Loss.ByCrash => "a client's clock is set back, and the leader crashes just before it answers the client's put",
                Loss.WithNewLeader => "the reply to a put is lost, and the leader crashes while the client is paused",
                _ => "the first request of one put is very late, and the replies to the next put are lost for a while",
            });
            client.Node.JumpClock(-10.Seconds()); // A request that is numbered by the time of day now looks older than the previous one.
            var hasLateCopy = loss is Loss.WithLateCopy or Loss.WithLatestCopy;
            var delay = loss == Loss.WithLatestCopy ? LongRequestDelay : RequestDelay;
            var arrival = hasLateCopy ? await PutWithALateCopyAsync(cluster, leader, client, $"early {round}", delay) : TimeSpan.Zero;
            if (loss == Loss.ByCrash)
                leader.CrashAt(EffectKind.Reply, ordinal: 1, Boundary.Before); // Plans a crash just before the leader's next reply.
            else
                cluster.Network.Cut(leader.Node, client.Node); // Only in this direction, so requests still arrive.
            cluster.Patience = null;
            var put = client.PutAsync("k", $"round {round}", found.Version);
            if (loss == Loss.WithNewLeader)
                await ReplaceLeaderWhileClientIsPausedAsync(cluster, leader, client);
            else
                await cluster.PassAsync(300.Milliseconds()); // Ample time to commit the put and lose its reply.
            // Keep losing the replies until the late copy of the earlier put has arrived, if there is one.
            if (cluster.World.Now <= arrival)
                await cluster.PassAsync(arrival - cluster.World.Now + 10.Milliseconds());
            cluster.Network.Heal(); // Restores links and latencies, but unlike EndFaults restarts no server.
            await IsNotRefusedAsync(cluster, client, put, "a put with the right version");
            cluster.EndFaults();
            await client.GetsAsync("k", $"round {round}", found.Version + 1); // GetsAsync and PutsAsync assert the result.
            cluster.World.Announce("after a put whose reply was lost, the client puts with an old version, without faults");
            await client.PutsAsync("k", "outdated", found.Version, PutResult.VersionMismatch); // Sent only once, so Maybe is wrong.
        }

        cluster.World.Announce("the first request of a put is very late, and the leader's replies are lost until it arrives");
        // Clerks differ in their timeouts, so try two delays. The long one makes even the slowest clerk resend. But by then, a fast clerk
        // may have stopped listening for the reply to its first request. The short one, a heuristic, suits such a clerk.
        await OvertakeTheFirstRequestAsync(cluster, client, "overtaken", 1310.Milliseconds());
        await OvertakeTheFirstRequestAsync(cluster, client, "overtaken late", LongRequestDelay);
        await cluster.ConcludeAsync();
    }

    /// <summary>A clerk that can reach no server, for seconds or even minutes, keeps trying and then returns the right result.</summary>
    /// <remarks>Usual bugs: the clerk gives up after some attempts or seconds; its backoff grows without limit; it returns Maybe without
    /// any reply, or for a missing key; it finds the value that it wanted to put, and mistakes another client's put for its own.</remarks>
    [Scenario(Part = "B")]
    public async Task A_clerk_never_gives_up(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 5);
        cluster.World.Announce("four clients reach no server for three seconds, and are then connected again");
        foreach (var client in clients.Take(4))
            client.ReachOnly(); // An empty list: the client reaches no server.
        await cluster.PassAsync(Limits.InFlight);
        cluster.Patience = null;
        var put = clients[0].PutAsync("k", "patience", version: 0);
        var get = clients[1].GetAsync("greeting");
        var (missingKeyPut, equalPut) = (clients[2].PutAsync("no key", "too early", 2), clients[3].PutAsync("other", "equal", 0));
        await cluster.PassAsync(1.Seconds());
        await clients[4].PutsAsync("other", "equal", 0, PutResult.Ok); // The one connected client wins the race with equalPut.
        await cluster.PassAsync(2.Seconds());
        Task[] pending = [put, get, missingKeyPut, equalPut];
        Rules.NeedsMajority.Check(
            !pending.Any(operation => operation.IsCompleted),
            $"an operation returned, but its client could reach no server: {cluster.History.LastAnswer([.. clients.Take(4)])}");
        cluster.EndFaults();
        await cluster.RejoinAsync("four clients", Task.WhenAll(pending));
        var result = await put;
        Rules.Maybe.Check(
            result == PutResult.Ok,
            $"a put returned {result} after a partition of three seconds, but no other client puts this key: {cluster.History.LastAnswer(clients[0])}");
        Rules.Maybe.Check(
            await missingKeyPut == PutResult.NoKey,
            $"a put with version 2 returned {await missingKeyPut}, but the key did not exist: {cluster.History.LastAnswer(clients[2])}");
        Rules.Maybe.Check(
            await equalPut is PutResult.Maybe or PutResult.VersionMismatch,
            $"a put returned {await equalPut}, but another client had already made the same put: {cluster.History.LastAnswer(clients[3])}");

        cluster.World.Announce("a client gets a key while all servers are down for minutes; then they restart");
        cluster.CrashAll();
        cluster.Patience = null;
        var late = clients[0].GetAsync("greeting");
        await cluster.PassAsync(cluster.RandomFor(0).Between(120.Seconds(), 180.Seconds()));
        Rules.NeedsMajority.Check(!late.IsCompleted, $"a get returned, but all servers were down: {cluster.History.LastAnswer(clients[0])}");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", late);
        await cluster.ConcludeAsync();
    }

    /// <summary>Clients of a leader that is cut off from the other servers move to its successor within seconds, even though they can still
    /// reach the old leader.</summary>
    /// <remarks>MIT's course 6.5840 doesn't demand this: its calls last as long as the server works on them. Usual bugs: the clerk waits
    /// forever, or for a call's default timeout of ten seconds; its timeout grows with each silent server, and never shrinks.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Clients_leave_a_leader_that_is_cut_off(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        for (var round = 0; round < 6; round++)
        {
            cluster.PatienceRule = Rules.AfterFaults;
            foreach (var client in clients)
                await client.GetAsync("k");
            cluster.ConnectOnly(cluster.Except(await cluster.LeaderAsync()));
            cluster.PatienceRule = Rules.Rerouted; // Allows for an election and one more timeout of the clerk.
            await Task.WhenAll(clients.Select(client => client.GetAsync("k")));
            await Task.WhenAll(clients.Select(client => client.PutAsync($"{client}", "x", round)));
            cluster.EndFaults();
            await cluster.LeaderAsync();
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A clerk pauses between attempts, whether all servers refuse at once, or all are down and calls fail at once.</summary>
    /// <remarks>Usual bugs: the clerk retries thousands of times a second, and leaves the servers no time for an election; it pauses only
    /// after a reply, and not after a failed call.</remarks>
    [Scenario(Part = "B")]
    public async Task A_clerk_pauses_while_there_is_no_leader(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.World.Announce("a client gets a key while the restarted servers can't reach each other for three seconds");
        cluster.CrashAll();
        cluster.RestartAll();
        cluster.ConnectOnly([cluster.Servers[0]]);
        cluster.Patience = null;
        var before = client.Node.Calls; // The number of requests that the client has sent so far.
        var get = client.GetAsync("greeting");
        await cluster.PassAsync(3.Seconds());
        Rules.RequestsWithoutLeader.Check(cluster.World, client.Node.Calls - before, "requests from one clerk in 3 s without a leader");
        Rules.NeedsMajority.Check(!get.IsCompleted, $"a get returned, but there was no leader: {cluster.History.LastAnswer(client)}");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);

        cluster.World.Announce("all servers are down for three seconds, in which a client's calls fail immediately");
        cluster.CrashAll();
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, 1.Milliseconds()) }; // The time until a call fails.
        before = client.Node.Calls;
        get = client.GetAsync("greeting");
        await cluster.PassAsync(3.Seconds());
        Rules.RequestsWithoutLeader.Check(cluster.World, client.Node.Calls - before, "requests from one clerk in 3 s without a server");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);
        await cluster.ConcludeAsync();
    }

    /// <summary>A clerk that has found the leader asks only the leader, whatever the results of its operations are.</summary>
    /// <remarks>Usual bugs: each operation begins with the first server, or with a random one; the clerk remembers the server only if the
    /// operation succeeds.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public async Task A_clerk_remembers_the_leader(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        await CheckRequestCountAsync("puts with the right version", i => client.PutAsync("k", $"{i}", i));
        await CheckRequestCountAsync("gets", _ => client.GetAsync("k"));
        await CheckRequestCountAsync("puts with an old version", _ => client.PutAsync("k", "too late", version: 0));
        await CheckRequestCountAsync("gets of a missing key", _ => client.GetAsync("missing"));
        await CheckRequestCountAsync("puts of a missing key", _ => client.PutAsync("missing", "too early", version: 1));
        await cluster.ConcludeAsync();

        // Counts the requests for 50 operations of one kind. An uncounted operation first lets the clerk find the new leader. It is of
        // the same kind, because a faulty clerk may remember the leader only after some kinds of result.
        async Task CheckRequestCountAsync(string operations, Func<int, Task> operation)
        {
            var oldLeader = await cluster.LeaderAsync();
            using var story = cluster.World.Announce($"the leader crashes and restarts; then a client makes many {operations}");
            oldLeader.Crash();
            await cluster.LeaderAsync(cluster.Except(oldLeader));
            cluster.RestartAll();
            await cluster.LeaderAsync();
            cluster.PatienceRule = Rules.AfterFaults;
            await operation(0);

            cluster.PatienceRule = Rules.Operation;
            var before = client.Node.Calls;
            for (var i = 1; i <= 50; i++)
                await operation(i);
            Rules.RequestsToLeader.Check(cluster.World, client.Node.Calls - before, $"requests from one clerk for 50 {operations}");
        }
    }

    /// <summary>Operations stay fast although two of the four followers reply seconds late (5.3).</summary>
    /// <remarks>Usual bug: the server waits until all servers have executed a command.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task A_slow_minority_does_not_slow_operations_down(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        var leader = await cluster.LeaderAsync();
        var slow = cluster.Draw(cluster.RandomFor(0), count: 3).Where(server => server != leader).Take(2).ToList();
        cluster.RequireMajority(cluster.Except(slow)); // Ends the trial as inconclusive unless these are up and connected.
        // Only the messages that these servers send are slow. They still receive heartbeats in time, so they start no election.
        foreach (var server in slow)
            cluster.SlowDown(server, 2.Seconds(), 4.Seconds());

        var load = new KvWorkload(cluster) { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(5.Seconds());
        await cluster.ConcludeAsync(load);
    }

    /// <summary>A new clerk tries the leader before it returns to a slow follower, unless its get still takes at most 1 s.</summary>
    /// <remarks>Usual bug: after a failure, the clerk asks a random server, and so may wait for the same slow server again.</remarks>
    [Scenario(Part = "B", Servers = 5, AddedIn = "1.4.0")]
    public async Task A_new_clerk_asks_the_servers_in_turn(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.PatienceRule = Rules.AfterFaults;
        for (var round = 0; round < 12; round++)
        {
            var leader = await cluster.LeaderAsync();
            var slow = cluster.Shuffled(cluster.RandomFor(round)).Except([leader]).Take(2).ToList();
            cluster.EndFaults();
            foreach (var server in slow)
                cluster.Network.SetLatency(server.Node, client.Node, 2.Seconds(), 2.Seconds());
            var asked = cluster.Asked = []; // Starts a recording: the restarted clerk adds the address of each request to this list.
            client.Crash();
            client.Restart();

            var start = cluster.World.Now;
            await client.GetAsync("greeting");
            var time = cluster.World.Now - start;
            // The servers asked before the leader. Consecutive requests to the same server are allowed, and count as one visit.
            var visited = asked.TakeWhile(address => address != leader.Node.Address)
                .Where((address, i) => i == 0 || address != asked[i - 1]);
            var revisited = slow.Find(server => visited.Count(address => address == server.Node.Address) > 1);
            Rules.Operation.Check(
                time <= Rules.Operation.Limit || revisited is null,
                $"a get of a new clerk took {(long)time.TotalMilliseconds} ms: it went back to the slow {revisited} before it had asked the leader, {leader}");
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Clients, which can reach all servers, see one copy of the data while the connected servers keep changing from one bare
    /// majority to another, usually without the last leader (5.4, 8).</summary>
    /// <remarks>Usual bugs: a caller gets the answer to another caller's command; a deposed leader answers.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_while_majorities_alternate(KvCluster cluster) => new StressRun(cluster)
    {
        Opening = ReplacedLeader.CutOffAsync, // Runs once, before the rounds: sends a get to a leader that has just been replaced.
        Round = (200.Milliseconds(), 1200.Milliseconds()), // Each round calls Strike to inject a fault, and then lasts this long.
        Least = 2, // The fewest operations to complete during the faults. Don't exceed what Rules.UnderFaults states.
        StrikeText = "bare majorities take turns",
        Strike = random =>
        {
            cluster.ConnectBareMajority(random);
        },
    }.RunAsync();

    /// <summary>Clients see one copy of the data while links fail in one direction, so that a request may be executed although its reply is
    /// lost.</summary>
    /// <remarks>Most of these links are a leader's. Usual bug: a leader that hears from no other server still answers.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_while_links_fail_one_way(KvCluster cluster) => new StressRun(cluster)
    {
        Round = (200.Milliseconds(), 900.Milliseconds()),
        Least = 7,
        StrikeText = "links fail in one direction",
        Strike = random =>
        {
            cluster.Network.Heal();
            var victim = cluster.Servers.FirstOrDefault(server => server.Leads && random.Next(4) > 0) ?? cluster.Draw(random, 1)[0];
            var isDeaf = random.Next(2) == 0; // Whether the victim can't receive. Otherwise, it can't send.
            cluster.CutOneWay(victim, isDeaf, cluster.Except(victim).Where(_ => random.Next(4) > 0));
            foreach (var client in cluster.Clients.Where(_ => random.Next(4) == 0))
                cluster.Network.Cut(isDeaf ? client.Node : victim.Node, isDeaf ? victim.Node : client.Node);
        },
    }.RunAsync();

    /// <summary>Clients see one copy of the data while clocks drift, and paused leaders resume after they have been replaced (8).</summary>
    /// <remarks>Usual bug: a leader relies on the time since it last heard from the others, and answers gets when it resumes.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_while_leaders_pause(KvCluster cluster) => new StressRun(cluster)
    {
        Opening = ReplacedLeader.PauseAsync, // Runs once, before the rounds: a replaced leader resumes and finds a get waiting.
        Round = (200.Milliseconds(), 1200.Milliseconds()),
        Least = 7,
        StrikeText = "leaders are paused and clocks drift",
        Strike = random =>
        {
            foreach (var server in cluster.Servers)
            {
                server.ClockDrift = random.Next(-100_000, 100_001); // Parts per million, so up to 10 %.
                if (server.Node.IsPaused && random.Next(4) > 0)
                    server.Node.Resume();
            }

            if (cluster.Servers.Count(server => server.Node.IsPaused) < 2) // So that a majority keeps running after one more pause.
                cluster.Servers.FirstOrDefault(server => server.Leads && !server.Node.IsPaused)?.Node.Pause();
        },
    }.RunAsync();

    /// <summary>Requests and replies that arrive twice, or seconds late, cause no repeated put and no stale answer.</summary>
    /// <remarks>The refusal of a duplicate may overtake the original's Ok, and a clerk can't detect that. So once the network duplicates
    /// requests, the history records VersionMismatch as Maybe (see <c>VersionedClient.IsMismatchSure</c>). Usual bugs: the service doesn't
    /// compare versions; a request that arrives twice causes an exception.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Duplicated_and_late_messages_execute_nothing_twice(KvCluster cluster) => new StressRun(cluster)
    {
        Least = 3,
        StrikeText = "messages arrive twice or late",
        Strike = random => cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(perMille: random.Next(100, 400)),
    }.RunAsync();

    /// <summary>If a client crashes during a put, the put is executed once or not at all, and the other clients aren't disturbed.</summary>
    /// <remarks>Usual bug: the numbers that identify requests start over when a client restarts.</remarks>
    [Scenario(Part = "B")]
    public Task Puts_of_crashed_clients_are_executed_once_or_never(KvCluster cluster) => new StressRun(cluster)
    {
        IsUnreliable = true, // Messages are lost, too.
        PauseMax = 60.Milliseconds(), // Between two operations of a client.
        Round = (50.Milliseconds(), 400.Milliseconds()),
        Least = 25,
        StrikeText = "clients crash",
        Strike = random =>
        {
            foreach (var client in cluster.Clients.Where(client => !client.Node.IsUp))
                client.Node.Start();
            var victim = cluster.Clients[random.Next(cluster.Clients.Count)].Node; // Will crash around one of its next five sends.
            _ = victim.CrashAtEffect(EffectKind.Send, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        },
    }.RunAsync();

    /// <summary>Every client gets answers within seconds after a random mix of cut links, one-way cuts, crashes, pauses, drifting clocks
    /// and a bad network.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task The_service_survives_a_storm(KvCluster cluster)
    {
        var faults = cluster.Faults();
        return new StressRun(cluster)
        {
            Round = (50.Milliseconds(), 900.Milliseconds()),
            Least = 0,
            StrikeText = "random faults come and go",
            Strike = faults.Inject,
        }.RunAsync();
    }

    // Completes a put whose first request is delayed so long that most clerks resend it, which leaves a stale copy in flight. Returns the
    // virtual time at which that copy reaches the leader.
    private static async Task<TimeSpan> PutWithALateCopyAsync(KvCluster cluster, Server leader, KvClient client, string key, TimeSpan delay)
    {
        var arrival = cluster.World.Now + delay;
        cluster.Network.SetLatency(client.Node, leader.Node, delay, delay);
        var put = client.PutAsync(key, "early", version: 0);
        await cluster.PassAsync(1.Milliseconds());
        cluster.Network.Heal(); // Resets the latency for later requests. The request in flight keeps its delay.
        await put;
        return arrival;
    }

    // Delays a put's first request, so that a resent copy is executed before it. All of the leader's replies are lost until just before the
    // first request arrives. So the first reply to get through may be a version mismatch that the put itself has caused.
    private static async Task OvertakeTheFirstRequestAsync(KvCluster cluster, KvClient client, string key, TimeSpan delayMin)
    {
        var leader = await cluster.LeaderAsync();
        var delay = cluster.RandomFor(8).Between(delayMin, delayMin + 80.Milliseconds()); // The 8 only selects a random sequence.
        cluster.Network.SetLatency(client.Node, leader.Node, delay, delay);
        cluster.Patience = null;
        var put = client.PutAsync(key, "once", version: 0);
        await cluster.PassAsync(1.Milliseconds());
        cluster.Network.Heal();
        cluster.Network.Cut(leader.Node, client.Node);
        await cluster.PassAsync(delay - 6.Milliseconds()); // Until 5 ms before the first request arrives.
        cluster.Network.Heal();
        await IsNotRefusedAsync(cluster, client, put, "a put whose retry overtook its first request");
        await client.GetsAsync(key, "once", version: 1);
    }

    // Waits for a put that has the right version and no rival. Its reply may have been lost, so Maybe is as acceptable as Ok.
    internal static async Task IsNotRefusedAsync(KvCluster cluster, KvClient client, Task<PutResult> put, string what)
    {
        cluster.PatienceRule = Rules.AfterFaults;
        await cluster.WithinAsync(Rules.AfterFaults, "an operation to return", "one client", put);
        var result = await put;
        Rules.Maybe.Check(
            result is PutResult.Ok or PutResult.Maybe,
            $"{what} returned {result}, but no other client puts this key: {cluster.History.LastAnswer(client)}");
    }

    // The pause keeps the clerk from spending its retries on a group without a leader: its resend soon reaches the new leader.
    private static async Task ReplaceLeaderWhileClientIsPausedAsync(KvCluster cluster, Server leader, KvClient client)
    {
        await cluster.PassAsync(10.Milliseconds()); // Enough to commit the put, but usually too short for the clerk to time out.
        client.Node.Pause();
        leader.Crash();
        await cluster.LeaderAsync(cluster.Except(leader));
        if (client.Node.IsPaused)
            client.Node.Resume();
    }
}
