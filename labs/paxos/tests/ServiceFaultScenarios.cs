namespace Labs.PaxosLab.Tests;

/// <summary>Part C: checks that a key/value service on several servers behaves like a single copy, and keeps answering, while links fail
/// and messages are lost, late or duplicated.</summary>
/// <remarks>
/// <para>The servers order the operations in a log, whose entries are Paxos <i>instances</i>. A client's library, the <i>clerk</i>, asks
/// one server after the other until it gets an answer. The first scenario shows the common pattern:</para>
/// <list type="number">
/// <item>Inject a fault: split five servers into two and three.</item>
/// <item>Start operations that must block, at the two servers. They get no time limit (<c>Patience = null</c>).</item>
/// <item>Run operations that must succeed, at the three. Assigning <c>PatienceRule</c> gives all later operations a limit from the
/// README.</item>
/// <item>End the faults. The blocked operations must now return in time.</item>
/// <item>Conclude: read each key from each server, and check that all recorded operations are linearizable.</item>
/// </list>
/// <para>A <see cref="StressRun"/> is the random form of this pattern. Its clients (by default, four) do random operations while it calls
/// <c>Round</c> to inject faults. It runs at least <c>Rounds</c> rounds, and goes on for up to a minute until enough operations (by
/// default, ten) have completed.</para>
/// <para>Demand an answer only from a client that can reach a connected majority.</para>
/// <para>"2015" and "DSLabs" name the corresponding tests in MIT's 6.824 of 2015 and in the DSLabs course.</para>
/// </remarks>
public sealed class ServiceFaultScenarios
{
    /// <summary>Clients that can reach only a minority of the servers get no answer until the servers are connected again.</summary>
    /// <remarks>2015: TestPartition. Usual bug: a server answers a get from its own copy.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.7.0")]
    public async Task A_minority_completes_no_operation(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        await clients[0].PutAsync("k", "before");
        var minority = cluster.Draw(cluster.RandomFor(0), count: 2);
        var majority = cluster.Except(minority);
        cluster.World.Announce("the servers are split: two clients ask the minority, and one asks the majority");
        cluster.Partition(minority, majority);
        // In a replay with fewer servers, these two may be a majority. The trial is then inconclusive.
        cluster.RequireMinority(minority);
        clients[0].ReachOnly(minority);
        clients[1].ReachOnly(minority);
        clients[2].ReachOnly(majority);
        // Let the messages that were sent before the split arrive.
        await cluster.PassAsync(Durations.InFlight);

        // The two operations at the minority must block, while those at the majority complete.
        cluster.Patience = null;
        var get = clients[0].GetAsync("k");
        var put = clients[1].PutAsync("k", "by a minority");
        // This limit allows for a clerk that first asks the two servers that can't answer.
        cluster.PatienceRule = Rules.OtherServer;
        await clients[2].PutAsync("k", "by a majority");
        await clients[2].AppendAsync("k", ", and more");
        await clients[2].GetAsync("k");
        // Give a faulty minority another second to answer.
        await cluster.PassAsync(Durations.NoDecision);
        cluster.World.Announce("two clients that have asked a minority can reach no server for half a minute or more");
        // An empty list cuts a client off from all servers. Its clerk must keep retrying nevertheless.
        clients[0].ReachOnly();
        clients[1].ReachOnly();
        // The outage lasts 30 to 120 s. With a fixed length, a backoff that has grown far too long could end just after the repair, and
        // pass by luck.
        await cluster.PassAsync(Durations.LongFault + cluster.RandomFor(1).Between(TimeSpan.Zero, 3 * Durations.LongFault));
        // Skip the check in a rerun that simplifies a failure by leaving out faults, because the partition may be among them.
        Rules.Minority.Check(
            (!get.IsCompleted && !put.IsCompleted) || cluster.World.IsFaultSuppressed,
            $"an operation returned, but its client could reach only a minority: {cluster.History.LastAnswer(clients[0], clients[1])}");
        cluster.World.Announce("all links are repaired while two clients still wait for their answers");
        cluster.EndFaults();
        await cluster.ReturnAsync(get, put);
        await cluster.ConcludeAsync();
    }

    /// <summary>Each append is executed only once although many clients share a few keys, and requests and replies are lost.</summary>
    /// <remarks>2015: TestUnreliable. Usual bugs: a retried request is executed again; the clerk gives a retry a new request number; the
    /// answer to a retry differs from the answer that was lost.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Clients_append_concurrently_on_an_unreliable_network(KvCluster cluster)
    {
        cluster.World.Announce("six clients share two keys on an unreliable network");
        return new StressRun(cluster)
        {
            // Before the rounds, drop the replies to one append, so that every trial has a retry.
            ForcesRetry = true,
            Clients = 6,
            PauseMax = 20.Milliseconds(),
            Rounds = 4,
            // The number of operations that must complete during the faults. The README triples it when lost messages are the only fault.
            Least = 3 * (int)Rules.WorkDuringFaults.Limit,
            Round = _ =>
            {
                cluster.Profile = cluster.Unreliable;
                return cluster.PassAsync(200.Milliseconds());
            },
        }.RunAsync();
    }

    /// <summary>Requests that arrive twice, or seconds after their client has moved on to later operations, are executed only
    /// once.</summary>
    /// <remarks>Usual bug: a server remembers only a client's last request, and mistakes an older request for a new one.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Duplicated_and_late_requests_are_executed_once(KvCluster cluster)
    {
        cluster.World.Announce("four clients work while messages arrive twice or late");
        return new StressRun(cluster)
        {
            ForcesRetry = true,
            PauseMax = 60.Milliseconds(),
            Rounds = 4,
            Round = random =>
            {
                // Each message has a chance of 100 to 400 in 1,000 of arriving twice, and the same chance of being late.
                cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(perMille: random.Next(100, 400));
                return cluster.PassAsync(300.Milliseconds());
            },
        }.RunAsync();
    }

    /// <summary>A request that was sent to every server while none could reach another is executed only once when they are connected again,
    /// even if it is chosen in several instances.</summary>
    /// <remarks>Usual bugs: only the server that first received a request recognizes its duplicates; a server executes a chosen request
    /// without checking whether it was executed before; the clerk uses a new request number for each server.</remarks>
    [Scenario(Part = "C")]
    public async Task A_request_that_waits_at_every_server_is_executed_once(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        var (rival, retrier) = (clients[0], clients[1]);
        for (var round = 0; round < 4; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            // 1. Cut all links between servers (the list of connected servers is empty). One server gets the rival's request first, so the
            // retrier's request may end up in a different instance there than at the other servers.
            cluster.ConnectOnly();
            rival.ReachOnly(servers[0]);
            cluster.Patience = null;
            var rivalAppend = rival.AppendAsync("k", $"other {round};");
            await cluster.PassAsync(Durations.InFlight);
            // 2. The retrier's clerk gets no answer, and wanders from server to server. Wait until it can have asked them all.
            var callsBefore = retrier.Node.Calls;
            var retriedAppend = retrier.AppendAsync("k", $"wanderer {round};");
            await cluster.PassUntilAsync(Durations.Faults, () => retrier.Node.Calls - callsBefore > cluster.Servers.Count);
            Rules.Minority.Check(
                (!rivalAppend.IsCompleted && !retriedAppend.IsCompleted) || cluster.World.IsFaultSuppressed,
                $"an operation returned, but no server could reach another: {cluster.History.LastAnswer(rival, retrier)}");
            // 3. Now any server can get the request chosen. The get shows whether the value was appended more than once.
            cluster.EndFaults();
            await cluster.ReturnAsync(rivalAppend, retriedAppend);
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            await retrier.GetAsync("k");
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>An operation that can't finish, because its server is in a minority or has crashed, doesn't delay other
    /// operations.</summary>
    /// <remarks>The blocked operation can leave a hole: an instance that was begun but not decided. 2015: TestHole. DSLabs: logs with
    /// holes. Usual bugs: a server waits for an instance that no other server is working on; it skips an instance.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task A_blocked_operation_does_not_delay_others(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            // servers[0] is the proposer of an append that blocks, because only servers[1] can hear of it. Meanwhile, the other three
            // servers complete up to four operations.
            cluster.Partition([servers[0], servers[1]], [servers[2], servers[3], servers[4]]);
            clients[0].ReachOnly(servers[0]);
            clients[1].ReachOnly(servers.Skip(2));
            clients[2].ReachOnly(servers.Skip(2));
            cluster.Patience = null;
            var hanging = clients[0].AppendAsync("k", $"hangs {round};");
            await cluster.PassAsync(random.Between(1.Milliseconds(), 50.Milliseconds()));
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            for (var i = random.Next(3); i > 0; i--)
                await Task.WhenAll(clients[1].AppendAsync("k", $"{round}.{i};"), clients[2].GetAsync("k"));

            // Move servers[1], which may know of the unfinished instance, into a majority. Either the proposer crashes, or it joins that
            // majority, too. In both cases, the unfinished instance must not hold up new operations.
            if (random.Next(2) == 0)
            {
                servers[0].Crash();
                cluster.Partition([servers[0], servers[4]], [servers[1], servers[2], servers[3]]);
            }
            else
            {
                cluster.Partition([servers[0], servers[1], servers[2]], [servers[3], servers[4]]);
            }

            clients[1].ReachOnly(servers[1], servers[2]);
            clients[2].ReachOnly(servers[1], servers[2]);
            await Task.WhenAll(clients[1].AppendAsync("k", $"{round};"), clients[2].GetAsync("k"));
            cluster.EndFaults();
            await cluster.ReturnAsync(hanging);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Operations at three of five servers stay fast although messages from and to the other two take seconds.</summary>
    /// <remarks>Usual bugs: a server answers only when all servers have executed the operation; a server without clients proposes an empty
    /// operation (a no-op) as soon as it hears of an instance.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.9.0")]
    public async Task A_slow_minority_does_not_slow_operations_down(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        cluster.World.Announce("a client reaches only one server, whose messages from and to the others take 5 ms");
        await AskFarServerAsync(cluster, clients[0]);
        var quick = cluster.Draw(cluster.RandomFor(0), count: 3);
        cluster.World.Announce("clients use three servers, while messages from and to the other two take seconds");
        cluster.SlowDownAllBut(quick);
        foreach (var client in clients)
            client.ReachOnly(quick);
        await cluster.PassAsync(Durations.InFlight);
        // The first operation gets more time, because a clerk may have to find a fast server first.
        cluster.PatienceRule = Rules.OtherServer;
        await Task.WhenAll(clients.Select(client => client.GetAsync("k")));
        cluster.PatienceRule = Rules.OperationWithSlowMinority;
        // From now on, every operation must be fast.
        for (var i = 0; i < 6; i++)
        {
            await Task.WhenAll(clients.Select(client => client.AppendAsync("k", $"{client.Id}.{i};")));
            // The six pauses last about as long as the delay of 3 to 4 s, so the first slow messages arrive.
            await cluster.PassAsync(600.Milliseconds());
        }

        await cluster.ConcludeAsync();
    }

    // Sends appends through a "far" server, whose messages take the 5 ms that the README allows, instead of at most 0.5 ms. A server
    // without clients may propose an empty operation to learn a decision that it has missed. If the other servers do so as soon as they
    // hear of an instance, they beat the far server every time, and its client starves.
    private static async Task AskFarServerAsync(KvCluster cluster, KvClient client)
    {
        var far = cluster.Draw(cluster.RandomFor(1), count: 1)[0];
        foreach (var other in cluster.Except(far))
        {
            cluster.Network.SetLatency(far.Node, other.Node, 5.Milliseconds(), 5.Milliseconds());
            cluster.Network.SetLatency(other.Node, far.Node, 5.Milliseconds(), 5.Milliseconds());
        }

        client.ReachOnly(far);
        for (var i = 0; i < 3; i++)
        {
            // The first operation gets more time, because the clerk must find the only server that it can reach.
            cluster.PatienceRule = i == 0 ? Rules.AnswerAfterFaults : Rules.Operation;
            await client.AppendAsync("far", $"{i};");
        }

        cluster.EndFaults();
    }

    /// <summary>When two of five servers are cut off from the others, their clients get answers from the other servers within
    /// seconds.</summary>
    /// <remarks>The clients can still reach the two servers, so a clerk has to time out and move on. Usual bugs: the clerk waits forever,
    /// or for a call's default timeout of ten seconds, or not long enough for a slow link; it asks only one server.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Clients_leave_servers_that_are_cut_off(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 5);
        for (var round = 0; round < 4; round++)
        {
            cluster.World.Announce("five clients append while two of five servers are cut off from the other servers");
            cluster.ConnectOnly([.. cluster.Draw(cluster.RandomFor(round), count: 3)]);
            // A server that was cut off in the previous round gets extra time to learn the decisions that it missed.
            cluster.PatienceRule = Rules.OtherServer.Plus(cluster.CatchUpTime);
            await Task.WhenAll(clients.Select(client => client.AppendAsync("k", $"{client.Id}.{round};")));
            cluster.World.Announce("all servers are connected again, and five clients get the key");
            cluster.EndFaults();
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            await Task.WhenAll(clients.Select(client => client.GetAsync("k")));
        }

        cluster.World.Announce("a client gets a key while its messages from and to all servers take 40 ms");
        // The opposite mistake: a clerk whose timeout is too short abandons servers that are merely far away, and never gets an answer. The
        // round trip of about 80 ms must stay within the 100 ms that the README gives for a reply on a slow link.
        foreach (var server in cluster.Servers)
        {
            cluster.Network.SetLatency(clients[0].Node, server.Node, 40.Milliseconds(), 41.Milliseconds());
            cluster.Network.SetLatency(server.Node, clients[0].Node, 40.Milliseconds(), 41.Milliseconds());
        }

        await clients[0].GetAsync("k");
        await cluster.ConcludeAsync();
    }

    /// <summary>Clients that share keys see one copy of the data while messages are lost and the servers are split into two random groups,
    /// with a new split in each round.</summary>
    /// <remarks>Some clients reach only one group. 2015: TestManyPartition. DSLabs: repartitions.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public Task Clients_get_answers_while_partitions_change(KvCluster cluster) => new StressRun(cluster)
    {
        Rounds = 8,
        Round = random =>
        {
            cluster.Profile = cluster.Unreliable;
            var sides = cluster.Servers.ToLookup(_ => random.Next(2));
            cluster.Partition([.. sides[0]], [.. sides[1]]);
            foreach (var client in cluster.Clients)
                client.ReachOnly(random.Next(3) == 0 ? cluster.Servers : sides[random.Next(2)]);
            return cluster.PassAsync(random.Between(100.Milliseconds(), 500.Milliseconds()));
        },
    }.RunAsync();

    /// <summary>Clients see one copy of the data while the connected majority keeps changing, so that its new members lack the latest
    /// decisions.</summary>
    /// <remarks>Each round connects a random three of the five servers. DSLabs: an append is visible to every client that asks an
    /// intersecting majority. Usual bug: a server answers a get as soon as it has executed all instances that it knows of.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public Task Clients_see_one_copy_while_majorities_alternate(KvCluster cluster) => new StressRun(cluster)
    {
        PauseMax = 60.Milliseconds(),
        Rounds = 10,
        Round = random =>
        {
            cluster.ConnectOnly([.. cluster.Draw(random, cluster.Majority)]);
            return cluster.PassAsync(random.Between(50.Milliseconds(), 250.Milliseconds()));
        },
    }.RunAsync();

    /// <summary>Every client gets answers within seconds after a random mix of cut links, one-way cuts, crashes, pauses, drifting clocks
    /// and a bad network.</summary>
    [Scenario(Part = "C", Servers = 5)]
    public Task The_service_survives_a_storm(KvCluster cluster)
    {
        // Each round injects one fault or repair, from a mix that is chosen at random for this trial.
        var faults = cluster.Faults();
        // No operation has to complete during the storm, only after it.
        return new StressRun(cluster) { Rounds = 15, Least = 0, Round = faults.InjectAsync }.RunAsync();
    }
}
