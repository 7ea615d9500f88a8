namespace Labs.PaxosLab.Tests;

/// <summary>Tests that the key/value service never executes an operation twice or loses an acknowledged one when servers and clients crash
/// and restart (part C).</summary>
/// <remarks>
/// <para>The servers order the operations by deciding each in a numbered Paxos <i>instance</i>. From time to time, a server passes a
/// snapshot of its state to Paxos's <c>Done</c>. Once all servers are done with an instance, they forget it. A client's library, the
/// <i>clerk</i>, retries a request whose answer is lost. So the servers must recognize duplicates even after a restart from a snapshot.
/// Appends make a second execution visible.</para>
/// <para>The cluster records every operation. <c>ConcludeAsync</c> ends all faults, reads each key from each server, and checks that the
/// history is linearizable.</para>
/// <para><see cref="StressRun"/> keeps clients busy, with up to <c>PauseMax</c> between operations. Meanwhile, it calls <c>Round</c> to
/// inject faults: at least <c>Rounds</c> times, and until the clients have done the work that <c>Rules.WorkDuringFaults</c> demands. So the
/// faults must leave time for progress. The run ends with <c>ConcludeAsync</c>. With <c>ForcesRetry</c>, it first drops the answer to one
/// append, because the random faults don't always cause a retry.</para>
/// <para>After changing a scenario, set its <c>ChangedIn</c> to the next release, since old seeds may give other runs.</para>
/// </remarks>
public sealed class ServiceCrashScenarios
{
    // When the clerks whose answers were lost get to retry. The first two cases expose a server that drops its record of a client after
    // some time, or after many other clients.
    private enum Retry
    {
        AfterLongCut,
        AfterManyClients,
        Soon,
    }

    /// <summary>Each append is executed only once although all servers restart repeatedly and messages are lost.</summary>
    /// <remarks>Usual bugs: the snapshot for Done lacks the data that detects repeated requests; a restarted server doesn't load its
    /// snapshot.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task Appends_are_executed_once_while_servers_restart(KvCluster cluster)
    {
        cluster.World.Announce("clients work on an unreliable network, while all servers crash and restart again and again");
        return new StressRun(cluster)
        {
            ForcesRetry = true,
            PauseMax = 40.Milliseconds(),
            Round = async random =>
            {
                cluster.Profile = cluster.Unreliable;
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 300.Milliseconds()));
                cluster.CrashAll();
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 100.Milliseconds()));
                cluster.RestartAll();
            },
        }.RunAsync();
    }

    /// <summary>No operation is executed twice although one server after the other crashes just before or after any effect.</summary>
    /// <remarks>Usual bugs: a server answers before the decision; a snapshot contains more or fewer instances than Done says.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public Task A_crash_at_any_step_executes_nothing_twice(KvCluster cluster)
    {
        cluster.World.Announce("clients work while one server after the other crashes at a random step, and restarts");
        return new StressRun(cluster)
        {
            ForcesRetry = true,
            PauseMax = 30.Milliseconds(),
            Rounds = 8,
            Round = random =>
            {
                cluster.RestartAll();
                var boundary = random.Next(2) == 0 ? Boundary.Before : Boundary.After;
                // Schedule a crash just before or after one of a server's next 19 effects of any kind (null), such as saves and replies.
                cluster.Draw(random, 1)[0].CrashAt(null, random.Next(1, 20), boundary);
                return cluster.PassAsync(random.Between(10.Milliseconds(), 200.Milliseconds()));
            },
        }.RunAsync();
    }

    /// <summary>If the answer to an append is lost, and all servers restart from snapshots before the clerk asks again, the append is not
    /// executed twice.</summary>
    /// <remarks>The servers crash just after a save, often that of a snapshot. Usual bugs: the snapshot lacks the data that detects
    /// repeated requests, or the answers to those requests; the snapshot's values and that data are from different moments; the instances
    /// are removed with one save, and the snapshot is written with the next.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task A_retry_is_recognized_after_a_restart_from_snapshots(KvCluster cluster)
    {
        // StartAsync starts the clients, and also puts the key "greeting".
        var clients = await cluster.StartAsync(25);
        var appended = "";
        Retry[] retries = [Retry.AfterLongCut, Retry.AfterManyClients, Retry.Soon];
        foreach (var (round, retry) in retries.Index())
        {
            cluster.World.Announce("two clients begin an append and a get, and the servers' replies are lost");
            var (writer, reader) = (clients[2 * round], clients[(2 * round) + 1]);
            var others = clients.Where(client => client != writer && client != reader).ToList();
            foreach (var server in cluster.Servers)
            {
                cluster.Network.Cut(server.Node, writer.Node);
                cluster.Network.Cut(server.Node, reader.Node);
            }

            // Patience is the time limit of operations that begin from now on. Lift it for these two, which can't return until the faults
            // end.
            cluster.Patience = null;
            var append = writer.AppendAsync("k", $"{round};");
            var get = reader.GetAsync("greeting");
            // Requests still arrive, so this gives the servers time to execute both operations.
            await cluster.PassAsync(200.Milliseconds());
            cluster.World.Announce(Describe(retry));
            // Cut both clients off from all servers, so that no retry gets through. PatienceRule sets a time limit again.
            writer.ReachOnly();
            reader.ReachOnly();
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            if (retry == Retry.AfterManyClients)
                await RestartOftenAsync(others[0]);
            for (var i = 0; i < 25; i++)
            {
                // Pause once, so that the servers can call Done. Servers may hear of each other's Done only through Paxos messages, so the
                // remaining puts are needed before the instances of the two pending operations can be forgotten.
                if (i == 15)
                    await cluster.PassAsync(retry == Retry.AfterLongCut ? Durations.LongFault : 300.Milliseconds());
                // Use many different clients, to catch a server that remembers only the most recent clients and drops the two that wait.
                await others[i % others.Count].PutAsync("other", $"{round}.{i}");
            }

            await cluster.PassAsync(Durations.InFlight);
            cluster.World.Announce("all servers crash and restart; then two clients whose answers were lost can ask again");
            // No requests arrive any more, so a server's next save, if there is one, is its next snapshot.
            foreach (var server in cluster.Servers)
                server.CrashAt(EffectKind.Save, 1, Boundary.After);
            await cluster.PassAsync(300.Milliseconds());
            cluster.CrashAll();
            cluster.EndFaults();
            // EndFaults has restarted the servers, and the clerks' retries now get through. ReturnAsync fails unless both return in time.
            await cluster.ReturnAsync(append, get);
            // Unlike GetAsync, GetsAsync also fails unless it gets this value, which contains each round's append exactly once.
            await clients[1].GetsAsync("k", appended += $"{round};");
        }

        cluster.World.Announce("a client puts values until each server has forgotten an instance");
        // A solution that never forgets an instance would pass the rounds above without any snapshot. Here, its saved state grows until the
        // trial fails.
        await ServiceLimits.ForceSnapshotsAsync(cluster, clients[0]);
        await cluster.ConcludeAsync();
    }

    private static string Describe(Retry retry) => retry switch
    {
        Retry.AfterLongCut => "two clients whose answers were lost are cut off for half a minute, while others put values",
        Retry.AfterManyClients => "two clients whose answers were lost are cut off, while others write, and one restarts 250 times",
        _ => "two clients whose answers were lost are cut off, while others put values",
    };

    // Each restart creates a new clerk, so the servers see hundreds of clients, whose ids must all differ.
    private static async Task RestartOftenAsync(KvClient client)
    {
        for (var times = 0; times < 250; times++)
        {
            client.Crash();
            client.Restart();
            await client.AppendAsync("often", $"{times};");
        }
    }

    /// <summary>If a client crashes during an operation, the operation is executed once or not at all, and the client's operations after
    /// its restart are all executed.</summary>
    /// <remarks>Usual bug: the numbers that tell clerks or requests apart begin again after a client's restart.</remarks>
    [Scenario(Part = "C")]
    public Task Operations_of_crashed_clients_are_executed_once_or_never(KvCluster cluster) => new StressRun(cluster)
    {
        PauseMax = 30.Milliseconds(),
        Rounds = 8,
        Round = random =>
        {
            cluster.Profile = cluster.Unreliable;
            foreach (var client in cluster.Clients.Where(client => !client.Node.IsUp))
                client.Node.Start();
            var victim = cluster.Clients[random.Next(cluster.Clients.Count)].Node;
            // Schedule a crash just before or after one of the client's next five requests. The next round restarts the client.
            _ = victim.CrashAtEffect(EffectKind.Send, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            return cluster.PassAsync(random.Between(50.Milliseconds(), 200.Milliseconds()));
        },
    }.RunAsync();
}
