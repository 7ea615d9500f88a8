namespace Labs.PaxosLab.Tests;

/// <summary>Part C: checks that the replicated key/value service gives correct answers, and stays within its limits on time, messages and
/// disk space.</summary>
/// <remarks>
/// <para>The servers order the operations in a log, whose entries are Paxos <i>instances</i>. Clients use the student's client library, the
/// <i>clerk</i>. Every scenario concludes by reading each key from each server, and checking that all recorded operations are
/// linearizable.</para>
/// <para>The longer scenarios check that the log doesn't grow forever. For example:</para>
/// <list type="number">
/// <item>A client puts 48 KB of long values at one server. That is more than the 20 KB that a server may keep on disk besides its
/// snapshot.</item>
/// <item>Each server executes the puts, and calls <c>Done</c> with a snapshot. A server without clients must keep up, too, and may propose
/// an <i>empty operation</i> (a no-op) to learn a decision that it has missed.</item>
/// <item>The client does ten short operations, whose Paxos messages spread the Done values. Paxos must then forget the executed
/// instances.</item>
/// <item>The trial fails unless the server is back under 20 KB. <c>SettleAsync</c> does both this check and step 3.</item>
/// </list>
/// <para>"2015" and "DSLabs" name the corresponding tests in MIT's 6.824 of 2015 and in the DSLabs course.</para>
/// </remarks>
public sealed class ServiceScenarios
{
    /// <summary>A client gets the values that other clients have put and appended, whichever servers they use.</summary>
    /// <remarks>2015: TestBasic. Usual bugs: a server answers from its own copy; it executes its own proposal instead of the chosen
    /// value.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task Clients_get_what_others_have_put(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        string[] expected = ["", "", ""];
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            var (key, text, writer) = (random.Next(expected.Length), $"x{round}", clients[random.Next(3)]);
            var isPut = random.Next(3) == 0;
            await (isPut ? writer.PutAsync($"key {key}", text) : writer.AppendAsync($"key {key}", text));
            expected[key] = isPut ? text : expected[key] + text;
            // Unlike GetAsync, GetsAsync fails the trial unless it gets the given value.
            await clients[random.Next(3)].GetsAsync($"key {key}", expected[key]);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Keys and values can be empty or contain any characters, even in a snapshot, and a client's wall clock can jump
    /// back.</summary>
    /// <remarks>Usual bugs: requests or snapshots are encoded as text with separators; the clerk uses the time as its request
    /// number.</remarks>
    [Scenario(Part = "C", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings_and_clocks_can_jump(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        const string signs = "|,:;/\t\n\"\\'";
        var expected = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [""] = "",
            ["a"] = "",
            ["A"] = "",
            [$"Schlüssel {signs}"] = "",
        };
        cluster.World.Announce("clients use empty and unusual keys and values, while their clocks jump back");
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            var (key, text, writer) = (expected.Keys.ElementAt(random.Next(expected.Count)), $"{round}{signs}", clients[random.Next(3)]);
            await clients[random.Next(3)].GetsAsync(key, expected[key]);
            // The writer's next request must count as newer than its previous one, whatever its clock shows.
            writer.Node.JumpClock(-10.Seconds());
            if (random.Next(3) == 0)
            {
                // An empty string is a value like any other.
                var put = round % 2 == 0 ? text : "";
                await writer.PutAsync(key, put);
                expected[key] = put;
            }
            else
            {
                await writer.AppendAsync(key, text);
                expected[key] += text;
            }

            await clients[random.Next(3)].GetsAsync(key, expected[key]);
        }

        // Give the servers time to take snapshots, from which the unusual keys and values must be restored after the crash.
        await cluster.PassAsync(2.Seconds());
        cluster.World.Announce("all servers crash and restart, and a client gets the empty and unusual keys");
        cluster.CrashAll();
        cluster.RestartAll();
        // Raise the time limit of each later operation, because the servers have just restarted.
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        foreach (var (key, value) in expected)
            await clients[0].GetsAsync(key, value);
        await cluster.ConcludeAsync();
    }

    /// <summary>Ten clients that never pause are all served, within the limits of time and messages.</summary>
    /// <remarks>2015: TestBasic, 'concurrent clients'. DSLabs: 15 and 25 clients at once, and full throughput. Usual bugs: a refused
    /// proposer tries again immediately; a server drops a request if a different request was chosen in its instance.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Clients_that_never_pause_are_all_served(KvCluster cluster)
    {
        // The clients are still running after this check, and ConcludeAsync stops them.
        var load = await ServiceLimits.CheckThroughputAsync(cluster, await cluster.StartAsync(ServiceLimits.BusyClients));
        await cluster.ConcludeAsync(load);
    }

    /// <summary>An operation takes only a few milliseconds.</summary>
    /// <remarks>Usual bugs: the server polls its instance with long pauses; it waits until all other servers know the decision.</remarks>
    [Scenario(Part = "C")]
    public async Task An_operation_takes_a_few_milliseconds(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        await ServiceLimits.CheckSpeedAsync(cluster, clients);
        await cluster.ConcludeAsync();
    }

    /// <summary>An operation costs few calls, and servers without requests send few messages or none.</summary>
    /// <remarks>DSLabs: messages per command. Usual bugs: a server proposes empty operations continuously to learn of new decisions; a
    /// server proposes an empty operation in each instance that another server has begun, and so competes with that server.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task An_operation_costs_few_messages(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 3);
        await ServiceLimits.CheckCallsAsync(cluster, clients);
        await cluster.ConcludeAsync();
    }

    /// <summary>Servers free the memory of instances that they have executed, even if clients use only one server.</summary>
    /// <remarks>"Memory" is measured as the size of the saved state. The other servers only have to free theirs once clients have used
    /// them, too. 2015: TestDone. Usual bugs: no server calls Done, or only the server that clients use; a proposer ignores the Done value
    /// in replies that arrive after it has a majority.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task Executed_instances_free_memory(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        // This longer time limit also applies without faults if a client reaches only one server, because its clerk must find that server.
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        for (var round = 0; round < 2; round++)
        {
            var asked = cluster.Draw(cluster.RandomFor(round), count: 1);
            client.ReachOnly(asked);
            // Slow down the replies of one of the two other servers: the first in round 0, and the second in round 1. They then always
            // arrive after the proposer has its majority, because the other links take at most 0.5 ms.
            cluster.Network.SetLatency(cluster.Except(asked)[round].Node, asked[0].Node, 3.Milliseconds(), 3.Milliseconds());
            var beginsIdle = round == 1;
            cluster.World.Announce(beginsIdle
                ? "after 45 idle seconds, a client puts forty long values and ten short ones at one server"
                : "a client puts forty long values and ten short ones, all at one server");
            // Even after a long idle period, the servers without clients must notice new operations quickly.
            if (beginsIdle)
                await cluster.PassAsync(45.Seconds());
            // The puts follow each other without a pause, so an idle server that executes only one operation per poll falls behind.
            await ServiceLimits.PutLongAsync(client, count: 40, round);
            await ServiceLimits.SettleAsync(cluster, client, asked);
            cluster.World.Announce("after long values at one server, the client puts ten short ones at each server");
            await ServiceLimits.SettleAsync(cluster, client, cluster.Servers);
        }

        cluster.World.Announce("a client only reads: 200 times at one server, and then ten times at each");
        // Gets change no data, but they use up instances, which must be forgotten as well.
        for (var i = 0; i < 200; i++)
            await client.GetAsync("short");
        await ServiceLimits.SettleAsync(cluster, client, cluster.Servers, isReading: true);

        await cluster.ConcludeAsync();
    }

    /// <summary>A server that was down or cut off learns the instances that it missed, even if no client uses it, and only then do the
    /// other servers forget those instances.</summary>
    /// <remarks>DSLabs: memory, with a server cut off. Usual bugs: a server learns only instances that a client's request needs; it waits
    /// for other servers to send what it missed.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task A_returning_server_catches_up_before_the_others_forget(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        for (var round = 0; round < 2; round++)
        {
            var random = cluster.RandomFor(round);
            var absent = cluster.Draw(random, count: 1)[0];
            var others = cluster.Except(absent);
            // One server misses twelve long values, which the other servers must keep for it.
            if (random.Next(2) == 0)
                cluster.ConnectOnly([.. others]);
            else
                absent.Crash();
            client.ReachOnly(others);
            await ServiceLimits.PutLongAsync(client, count: 12, round);
            cluster.EndFaults();
            // No client asks the returned server yet. The others' saved state can shrink only if it catches up by itself.
            await ServiceLimits.SettleAsync(cluster, client, others);
            await ServiceLimits.SettleAsync(cluster, client, cluster.Servers);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A server without clients learns the decision of the newest instance, although it has received only the first message of
    /// that instance, and no further operation follows.</summary>
    /// <remarks><c>Max</c> is the highest instance that a server has heard of. Usual bug: an idle server proposes only in the instances
    /// below <c>Max</c>.</remarks>
    [Scenario(Part = "C", AddedIn = "1.4.0")]
    public async Task An_idle_server_learns_the_last_decision(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        for (var round = 0; round < 3; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            var (asked, idle) = (servers[0], servers[1]);
            // Let earlier calls finish, so that only the new append can raise the idle server's Max.
            await cluster.PassAsync(Durations.CalmDown);
            // Slow links leave time to isolate the idle server after it has heard of the new instance, but before phase 2 reaches it.
            cluster.SlowDown(5.Milliseconds(), 5.Milliseconds());
            client.ReachOnly(asked);
            var (maxBefore, append) = (idle.Max, client.AppendAsync("k", $"{round};"));
            await cluster.PassUntilAsync(Rules.Operation.Limit, () => idle.Max > maxBefore);
            cluster.Isolate(idle);
            await append;
            await cluster.PassAsync(Durations.InFlight);

            cluster.EndFaults();
            // If any server has decided the newest instance that the idle server has heard of, the idle server must learn it in time.
            if (idle.Max is { } newestHeard && cluster.DecisionLog.Decided(newestHeard) is not null)
                await ServiceLimits.LearnsAsync(cluster, idle, newestHeard);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A snapshot does not grow with the number of operations. It still has all data when all servers crash and restart.</summary>
    /// <remarks>Usual bugs: a server keeps every request forever in order to detect duplicates; a get of a missing key creates the
    /// key.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task A_snapshot_is_as_small_as_the_data(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        cluster.World.Announce("clients get a long, missing key, and overwrite short values until each server needs its snapshot");
        // This key alone exceeds the limit on a snapshot's size, so the get must leave no trace of it.
        await clients[0].GetsAsync("missing".PadRight(2000, '.'), "");
        for (var i = 0; i < 60; i++)
            await clients[i % 2].PutAsync("k", $"{i}");
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        await ServiceLimits.SettleAsync(cluster, clients[0], cluster.Servers);
        // Put more values until every server has forgotten an instance, and so depends on its snapshot.
        await ServiceLimits.ForceSnapshotsAsync(cluster, clients[0]);
        // The three values are those of "k", "greeting" (put by StartAsync) and "short" (put by SettleAsync).
        foreach (var server in cluster.Servers)
            Rules.SnapshotSize.CheckDisk(
                server.Node,
                (_, snapshot) => snapshot,
                "bytes in a snapshot of three short values",
                cluster.AdviceOnDisk(server));
        // ConcludeAsync restarts the servers, and reads every key back.
        cluster.CrashAll();
        await cluster.ConcludeAsync();
    }
}
