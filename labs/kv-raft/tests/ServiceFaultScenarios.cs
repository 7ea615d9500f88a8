namespace Labs.KvRaftLab.Tests;

/// <summary>Part B, beyond 6.5840: old leaders, lost replies, clients that crash, clerks that must not give up, and many faults at
/// once.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable. At the end, it crashes two leaders,
/// one after the other; their successors must have everything that the clients were told.</remarks>
public sealed class ServiceFaultScenarios
{
    private static readonly TimeSpan LateReplies = 2500.Milliseconds();
    private static readonly TimeSpan LateRequest = 1500.Milliseconds();

    // By then, even the slowest clerk has asked the other servers, and has sent its request again.
    private static readonly TimeSpan LatestRequest = Limits.SlowestResend + 300.Milliseconds();

    private enum Asking { WithoutReplies, BeforeLateReplies, AfterLateReplies }

    private enum Loss { ByCrash, WithLateCopy, WithLatestCopy, WithNewLeader }

    /// <summary>A leader that is cut off from the other servers, but not from its client, never returns an old value (the paper's section
    /// 8, 'read-only operations').</summary>
    /// <remarks>Usual bugs: a leader, or any server, answers gets from its own copy; a get waits only for followers' replies to something
    /// that began before the get; a lease begins when those replies arrive.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.13.0")]
    public async Task A_deposed_leader_answers_no_get(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(4);
        var (asker, writer) = (clients[0], clients[1]);
        var found = await asker.GetAsync("k");
        Asking[] askings =
            [Asking.WithoutReplies, Asking.BeforeLateReplies, Asking.WithoutReplies, Asking.BeforeLateReplies, Asking.AfterLateReplies];
        foreach (var (round, asking) in askings.Index())
        {
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            await asker.GetAsync("k");
            using var story = cluster.World.Announce(asking switch
            {
                Asking.BeforeLateReplies => "a leader is cut off and replaced; a client asks it while its followers' replies are late",
                Asking.AfterLateReplies => "a leader is cut off and replaced; a client asks it after its followers' late replies arrive",
                _ => "a leader is cut off and replaced; a client asks it for a key that has a newer value",
            });
            var withLateReplies = asking != Asking.WithoutReplies;
            var earlier = withLateReplies ? await BeginAsync(cluster, leader, $"earlier {round}") : Task.CompletedTask;
            var cutAt = cluster.World.Now;
            cluster.ConnectOnly(others);
            asker.ReachOnly(leader);
            writer.ReachOnly(others);
            await cluster.PassAsync(Limits.InFlight);
            cluster.PatienceRule = Rules.AfterFaults;
            // The old leader will put equal gets at the same indexes.
            for (var i = 0; i < 10; i++)
                await writer.GetAsync("k");
            await writer.PutAsync("k", $"newer {round}", found.Version);

            cluster.Patience = null;
            // The clerk's first request reaches this leader just before the late replies, or just after them.
            var askAfter = LateReplies + (asking == Asking.AfterLateReplies ? 20.Milliseconds() : -100.Milliseconds());
            if (withLateReplies)
                await cluster.PassUntilAsync(askAfter, () => cluster.World.Now - cutAt > askAfter);
            var get = asker.GetAsync("k");
            await cluster.PassAsync(Limits.NoAnswer);
            Rules.NeedsMajority.Check(!get.IsCompleted, $"a get returned, but its client could reach only a deposed leader: {cluster.History.LastAnswer(asker)}");
            cluster.World.Announce("the replaced leader and the client that waits for it are connected to the others again");
            cluster.EndFaults();
            await cluster.RejoinAsync("one client", get, leader);
            await cluster.ReturnAsync("two clients", earlier);
            found = await get;
        }

        await cluster.ConcludeAsync();
    }

    // The followers' replies to these operations reach the leader when it has had a successor for a while.
    private static async Task<Task> BeginAsync(KvCluster cluster, Server leader, string key)
    {
        var clients = cluster.Clients.Skip(2).ToList();
        foreach (var client in clients)
            await client.GetAsync(key);
        foreach (var follower in cluster.Except(leader))
            cluster.Network.SetLatency(follower.Node, leader.Node, LateReplies, LateReplies);
        var put = clients[0].PutAsync(key, "done or not", 0);
        await cluster.PassAsync(5.Milliseconds());
        var get = clients[1].GetAsync("k");
        await cluster.PassAsync(5.Milliseconds());
        return Task.WhenAll(put, get);
    }

    /// <summary>If the answer to a committed put is lost, for example because the leader crashes, the clerk doesn't report that the put was
    /// refused.</summary>
    /// <remarks>Usual bugs: after a repeated request, the clerk returns the version mismatch, always or until it has asked every server;
    /// it has sent another request, but still believes a refusal of the first one; the service executes the repeated request again; it
    /// takes a late copy of an older request for a new one; the clerk waits for a server that has crashed; it returns Maybe for the next
    /// put, too; it numbers its requests by the time of day.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.13.0")]
    public async Task A_put_whose_answer_was_lost_is_not_refused(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(1))[0];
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
            // The next request is newer than the last one, whatever time the client's clock shows.
            client.Node.JumpClock(-10.Seconds());
            var hasLateCopy = loss is Loss.WithLateCopy or Loss.WithLatestCopy;
            var delay = loss == Loss.WithLatestCopy ? LatestRequest : LateRequest;
            var arrival = hasLateCopy ? await PutWithALateCopyAsync(cluster, leader, client, $"early {round}", delay) : TimeSpan.Zero;
            if (loss == Loss.ByCrash)
                leader.CrashAt(EffectKind.Reply, 1, Boundary.Before);
            else
                cluster.Network.Cut(leader.Node, client.Node);
            cluster.Patience = null;
            var put = client.PutAsync("k", $"round {round}", found.Version);
            if (loss == Loss.WithNewLeader)
                await SucceedWhileItSleepsAsync(cluster, leader, client);
            else
                await cluster.PassAsync(300.Milliseconds());
            // The copy of the earlier put arrives only now.
            if (cluster.World.Now <= arrival)
                await cluster.PassAsync(arrival - cluster.World.Now + 10.Milliseconds());
            cluster.Network.Heal();
            await IsNotRefusedAsync(cluster, client, put, "a put with the right version");
            cluster.EndFaults();
            await client.GetsAsync("k", $"round {round}", found.Version + 1);
            cluster.World.Announce("after a put whose reply was lost, the client puts with an old version, without faults");
            // The clerk sends this put only once, so it must be sure.
            await client.PutsAsync("k", "outdated", found.Version, PutResult.VersionMismatch);
        }

        cluster.World.Announce("the first request of a put is very late, and the leader's replies are lost until it arrives");
        // A fast clerk may no longer listen for its first reply when a slow one sends its second request.
        await OvertakeTheFirstRequestAsync(cluster, client, "overtaken", 1310.Milliseconds());
        await OvertakeTheFirstRequestAsync(cluster, client, "overtaken late", LatestRequest);

        await cluster.ConcludeAsync();
    }

    /// <summary>A clerk that can reach no server for three seconds, or even for minutes, returns nothing until then, and afterwards
    /// returns the right result.</summary>
    /// <remarks>Usual bugs: the clerk gives up after some attempts or seconds; its pauses grow without a limit; it returns Maybe without
    /// any answer, or for a missing key; it finds the value that it wanted to put, and takes another client's put for its own.</remarks>
    [Scenario(Part = "B")]
    public async Task A_clerk_never_gives_up(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(5);
        cluster.World.Announce("four clients reach no server for three seconds, and are then connected again");
        foreach (var client in clients.Take(4))
            client.ReachOnly();
        await cluster.PassAsync(Limits.InFlight);
        cluster.Patience = null;
        var put = clients[0].PutAsync("k", "patience", 0);
        var get = clients[1].GetAsync("greeting");
        var (tooEarly, tooLate) = (clients[2].PutAsync("no key", "too early", 2), clients[3].PutAsync("other", "equal", 0));
        await cluster.PassAsync(1.Seconds());
        await clients[4].PutsAsync("other", "equal", 0, PutResult.Ok);
        await cluster.PassAsync(2.Seconds());
        Task[] underWay = [put, get, tooEarly, tooLate];
        Rules.NeedsMajority.Check(
            !underWay.Any(operation => operation.IsCompleted),
            $"an operation returned, but its client could reach no server: {cluster.History.LastAnswer([.. clients.Take(4)])}");
        cluster.EndFaults();
        await cluster.RejoinAsync("four clients", Task.WhenAll(underWay));
        var result = await put;
        Rules.Maybe.Check(
            result == PutResult.Ok,
            $"a put returned {result} after a partition of three seconds, but no other client puts this key: {cluster.History.LastAnswer(clients[0])}");
        Rules.Maybe.Check(
            await tooEarly == PutResult.NoKey,
            $"a put with version 2 returned {await tooEarly}, but the key did not exist: {cluster.History.LastAnswer(clients[2])}");
        Rules.Maybe.Check(
            await tooLate is PutResult.Maybe or PutResult.VersionMismatch,
            $"a put returned {await tooLate}, but another client had already made the same put: {cluster.History.LastAnswer(clients[3])}");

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

    /// <summary>When a leader is cut off from the other servers, its clients get answers from its successor within seconds, even though
    /// they can still reach the old leader.</summary>
    /// <remarks>6.5840 doesn't demand this: there, a call takes as long as the server works on it. Usual bugs: the clerk waits forever, or
    /// for the ten seconds that a call takes by default; its timeout grows with each silent server, and never shrinks.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Clients_leave_a_leader_that_is_cut_off(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(3);
        for (var round = 0; round < 6; round++)
        {
            cluster.PatienceRule = Rules.AfterFaults;
            foreach (var client in clients)
                await client.GetAsync("k");
            cluster.ConnectOnly(cluster.Except(await cluster.LeaderAsync()));
            cluster.PatienceRule = Rules.Rerouted;
            await Task.WhenAll(clients.Select(client => client.GetAsync("k")));
            await Task.WhenAll(clients.Select(client => client.PutAsync($"{client}", "x", round)));
            cluster.EndFaults();
            await cluster.LeaderAsync();
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>While no server leads, and all of them say so immediately, the clerk asks them repeatedly, but with pauses. It does the
    /// same while all of them are down, and calls return immediately.</summary>
    /// <remarks>Usual bugs: the clerk asks without pauses, thousands of times a second, and leaves the servers no time for an election; it
    /// pauses only after a reply.</remarks>
    [Scenario(Part = "B")]
    public async Task A_clerk_pauses_while_there_is_no_leader(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(1))[0];
        cluster.World.Announce("a client gets a key while the restarted servers can't reach each other for three seconds");
        cluster.CrashAll();
        cluster.RestartAll();
        cluster.ConnectOnly([cluster.Servers[0]]);
        cluster.Patience = null;
        var before = client.Node.Calls;
        var get = client.GetAsync("greeting");
        await cluster.PassAsync(3.Seconds());
        Rules.RequestsWithoutLeader.Check(cluster.World, client.Node.Calls - before, "requests from one clerk in 3 s without a leader");
        Rules.NeedsMajority.Check(!get.IsCompleted, $"a get returned, but there was no leader: {cluster.History.LastAnswer(client)}");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);

        cluster.World.Announce("all servers are down for three seconds, in which a client's calls fail immediately");
        cluster.CrashAll();
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, 1.Milliseconds()) };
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
        var client = (await cluster.StartAsync(1))[0];
        await CountAsync("puts with the right version", i => client.PutAsync("k", $"{i}", i));
        await CountAsync("gets", _ => client.GetAsync("k"));
        await CountAsync("puts with an old version", _ => client.PutAsync("k", "too late", 0));
        await CountAsync("gets of a missing key", _ => client.GetAsync("missing"));
        await CountAsync("puts of a missing key", _ => client.PutAsync("missing", "too early", 1));
        await cluster.ConcludeAsync();

        // The first operation finds a new leader, and doesn't count. It is of the same kind, because another kind could hide a bug.
        async Task CountAsync(string operations, Func<int, Task> operation)
        {
            var old = await cluster.LeaderAsync();
            using var story = cluster.World.Announce($"the leader crashes and restarts; then a client makes many {operations}");
            old.Crash();
            await cluster.LeaderAsync(cluster.Except(old));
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

    /// <summary>Operations stay fast although two followers of four reply seconds late (5.3).</summary>
    /// <remarks>Usual bug: the server waits until all servers have executed a command.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task A_slow_minority_does_not_slow_operations_down(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var slow = cluster.Draw(cluster.RandomFor(0), 3).Where(server => server != leader).Take(2).ToList();
        cluster.RequireMajority(cluster.Except(slow));
        // They receive heartbeats in time, so they start no election. Only their replies are slow.
        foreach (var server in slow)
            cluster.SlowDown(server, 2.Seconds(), 4.Seconds());

        var load = new KvWorkload(cluster) { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(5.Seconds());
        await cluster.ConcludeAsync(load);
    }

    /// <summary>A new clerk finds the leader although the replies of two followers are slow. It may wait for each of them, but doesn't
    /// go back to one.</summary>
    /// <remarks>Usual bug: after a failure, the clerk asks a random server, and so may wait for the same one again.</remarks>
    [Scenario(Part = "B", Servers = 5, AddedIn = "1.4.0")]
    public async Task A_new_clerk_asks_the_servers_in_turn(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(1))[0];
        cluster.PatienceRule = Rules.AfterFaults;
        for (var round = 0; round < 12; round++)
        {
            var leader = await cluster.LeaderAsync();
            var slow = cluster.Shuffled(cluster.RandomFor(round)).Except([leader]).Take(2).ToList();
            cluster.EndFaults();
            foreach (var server in slow)
                cluster.Network.SetLatency(server.Node, client.Node, 2.Seconds(), 2.Seconds());
            var asked = cluster.Asked = [];
            client.Crash();
            client.Restart();

            var start = cluster.World.Now;
            await client.GetAsync("greeting");
            var time = cluster.World.Now - start;
            // A clerk may ask a server several times before it goes on.
            var visited = asked.TakeWhile(address => address != leader.Node.Address)
                .Where((address, i) => i == 0 || address != asked[i - 1]);
            var again = slow.Find(server => visited.Count(address => address == server.Node.Address) > 1);
            Rules.Operation.Check(
                time <= Rules.Operation.Limit || again is null,
                $"a get of a new clerk took {(long)time.TotalMilliseconds} ms: it went back to the slow {again} before it had asked the leader, {leader}");
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Clients see one copy of the data while bare majorities take turns, mostly without the last leader, and clients can still
    /// reach all servers (5.4, 8).</summary>
    /// <remarks>Usual bugs: a caller gets the answer to another caller's command; a deposed leader answers.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_while_majorities_alternate(KvCluster cluster) => new StressRun(cluster)
    {
        Opening = ReplacedLeader.CutOffAsync,
        Round = (200.Milliseconds(), 1200.Milliseconds()),
        Least = 2,
        StrikeText = "bare majorities take turns",
        Strike = random =>
        {
            cluster.ConnectBareMajority(random);
        },
    }.RunAsync();

    /// <summary>Clients see one copy of the data while links fail in one direction, so that requests are executed and their answers are
    /// lost, or the reverse.</summary>
    /// <remarks>Most of these links are a leader's. Usual bug: a leader that receives no messages from other servers still
    /// answers.</remarks>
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
            var isDeaf = random.Next(2) == 0;
            cluster.CutOneWay(victim, isDeaf, cluster.Except(victim).Where(_ => random.Next(4) > 0));
            foreach (var client in cluster.Clients.Where(_ => random.Next(4) == 0))
                cluster.Network.Cut(isDeaf ? client.Node : victim.Node, isDeaf ? victim.Node : client.Node);
        },
    }.RunAsync();

    /// <summary>Clients see one copy of the data while paused leaders resume after their successors' election, and clocks run at different
    /// speeds (8).</summary>
    /// <remarks>Usual bug: a leader relies on the time since it last heard from the others, and answers gets when it resumes.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_while_leaders_pause(KvCluster cluster) => new StressRun(cluster)
    {
        Opening = ReplacedLeader.PauseAsync,
        Round = (200.Milliseconds(), 1200.Milliseconds()),
        Least = 7,
        StrikeText = "leaders are paused and clocks drift",
        Strike = random =>
        {
            foreach (var server in cluster.Servers)
            {
                server.ClockDrift = random.Next(-100_000, 100_001);
                if (server.Node.IsPaused && random.Next(4) > 0)
                    server.Node.Resume();
            }

            if (cluster.Servers.Count(server => server.Node.IsPaused) < 2)
                cluster.Servers.FirstOrDefault(server => server.Leads && !server.Node.IsPaused)?.Node.Pause();
        },
    }.RunAsync();

    /// <summary>Requests and replies that arrive twice, or seconds late, cause no second put and no old answer.</summary>
    /// <remarks>The answer to the copy of a request may arrive before the answer to the first. Only a clerk whose service has a table of
    /// requests could handle that, so VersionMismatch counts as Maybe here. For the same reason, a table that forgets requests too soon is
    /// not noticed. Usual bugs: the service doesn't compare versions; a request that arrives twice causes an exception.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Duplicated_and_late_messages_execute_nothing_twice(KvCluster cluster) => new StressRun(cluster)
    {
        Least = 3,
        StrikeText = "messages arrive twice or late",
        Strike = random => cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 400)),
    }.RunAsync();

    /// <summary>If a client crashes during a put, the put is executed once or not at all, and the other clients aren't disturbed.</summary>
    /// <remarks>Usual bug: the numbers that tell requests apart begin again after a client's restart.</remarks>
    [Scenario(Part = "B")]
    public Task Puts_of_crashed_clients_are_executed_once_or_never(KvCluster cluster) => new StressRun(cluster)
    {
        IsUnreliable = true,
        PauseMax = 60.Milliseconds(),
        Round = (50.Milliseconds(), 400.Milliseconds()),
        Least = 25,
        StrikeText = "clients crash",
        Strike = random =>
        {
            foreach (var client in cluster.Clients.Where(client => !client.Node.IsUp))
                client.Node.Start();
            var victim = cluster.Clients[random.Next(cluster.Clients.Count)].Node;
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

    // The first request of this put is so late that most clerks send another one, and get its answer. Returns the time at which the first
    // one arrives.
    private static async Task<TimeSpan> PutWithALateCopyAsync(KvCluster cluster, Server leader, KvClient client, string key, TimeSpan delay)
    {
        var arrival = cluster.World.Now + delay;
        cluster.Network.SetLatency(client.Node, leader.Node, delay, delay);
        var put = client.PutAsync(key, "early", 0);
        await cluster.PassAsync(1.Milliseconds());
        cluster.Network.Heal();
        await put;
        return arrival;
    }

    // The first request of this put arrives after others that were executed, but its reply is the first one that isn't lost.
    private static async Task OvertakeTheFirstRequestAsync(KvCluster cluster, KvClient client, string key, TimeSpan delayMin)
    {
        var leader = await cluster.LeaderAsync();
        var late = cluster.RandomFor(8).Between(delayMin, delayMin + 80.Milliseconds());
        cluster.Network.SetLatency(client.Node, leader.Node, late, late);
        cluster.Patience = null;
        var put = client.PutAsync(key, "once", 0);
        await cluster.PassAsync(1.Milliseconds());
        cluster.Network.Heal();
        cluster.Network.Cut(leader.Node, client.Node);
        await cluster.PassAsync(late - 6.Milliseconds());
        cluster.Network.Heal();
        await IsNotRefusedAsync(cluster, client, put, "a put whose retry overtook its first request");
        await client.GetsAsync(key, "once", 1);
    }

    internal static async Task IsNotRefusedAsync(KvCluster cluster, KvClient client, Task<PutResult> put, string what)
    {
        cluster.PatienceRule = Rules.AfterFaults;
        await cluster.WithinAsync(Rules.AfterFaults, "an operation to return", "one client", put);
        var result = await put;
        Rules.Maybe.Check(
            result is PutResult.Ok or PutResult.Maybe,
            $"{what} returned {result}, but no other client puts this key: {cluster.History.LastAnswer(client)}");
    }

    // When the clerk continues, there is another leader, which is one of the first servers that it asks.
    private static async Task SucceedWhileItSleepsAsync(KvCluster cluster, Server leader, KvClient client)
    {
        // The put is committed, and in most cases the clerk doesn't know yet that the reply is lost.
        await cluster.PassAsync(10.Milliseconds());
        client.Node.Pause();
        leader.Crash();
        await cluster.LeaderAsync(cluster.Except(leader));
        if (client.Node.IsPaused)
            client.Node.Resume();
    }
}
