namespace Labs.PaxosLab.Tests;

/// <summary>Part C: checks that crashes never make the replicated key/value service execute an operation twice, or lose one that it has
/// answered.</summary>
/// <remarks>
/// <para>The servers order the operations in a log, whose entries are Paxos <i>instances</i>. A server passes a snapshot of its state to
/// Paxos's <c>Done</c>, and an instance is forgotten once all servers are done with it. A client's library, the <i>clerk</i>, retries each
/// request until it gets an answer. Together, these can go wrong as follows:</para>
/// <list type="number">
/// <item>A client appends "0;". The servers execute the append, but the answer is lost.</item>
/// <item>The servers take snapshots, forget the append's instance, crash and restart.</item>
/// <item>The clerk retries. Servers that no longer recognize the request execute it again, and a get returns "0;0;".</item>
/// </list>
/// <para>One scenario stages exactly this. The others use a <see cref="StressRun"/>, whose clients do random operations while it repeatedly
/// calls <c>Round</c> to inject faults. Every scenario finally ends the faults, reads each key from each server, and checks that all
/// recorded operations are linearizable.</para>
/// <para>The clients of a stress run must complete some operations during the faults, so a <c>Round</c> must leave time for
/// progress.</para>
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
            // Random faults don't always cause a retry, so first drop the answer to one append.
            ForcesRetry = true,
            // The longest pause between two operations of a client.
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
                // Schedule a crash just before or after one of a server's next 19 effects of any kind, such as saves and replies.
                cluster.Draw(random, count: 1)[0].CrashAt(kind: null, ordinal: random.Next(1, 20), boundary: boundary);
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
        // Each round makes two clients wait, and uses all the others, to catch a server that remembers only its most recent clients.
        // StartAsync also puts the key "greeting".
        var clients = await cluster.StartAsync(clients: 25);
        var appended = "";
        Retry[] retries = [Retry.AfterLongCut, Retry.AfterManyClients, Retry.Soon];
        foreach (var (round, retry) in retries.Index())
        {
            cluster.World.Announce("two clients begin an append and a get, and the servers' replies are lost");
            var (writer, reader) = (clients[2 * round], clients[(2 * round) + 1]);
            var others = clients.Where(client => client != writer && client != reader).ToList();
            // 1. Lose the answers. Only the direction from server to client is cut, so the servers still execute both operations.
            foreach (var server in cluster.Servers)
            {
                cluster.Network.Cut(server.Node, writer.Node);
                cluster.Network.Cut(server.Node, reader.Node);
            }

            // These two operations can't return until step 4, so they get no time limit.
            cluster.Patience = null;
            var append = writer.AppendAsync("k", $"{round};");
            var get = reader.GetAsync("greeting");
            await cluster.PassAsync(200.Milliseconds());
            cluster.World.Announce(Describe(retry));
            // 2. Let the servers forget both instances. Meanwhile, the two clients reach no server at all, so no retry gets through.
            writer.ReachOnly();
            reader.ReachOnly();
            // The other clients' operations get a time limit again.
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            if (retry == Retry.AfterManyClients)
                await RestartOftenAsync(others[0]);
            for (var i = 0; i < 25; i++)
            {
                // Pause once, so that the servers can call Done. They may hear of each other's Done only through Paxos messages, which the
                // last ten puts provide.
                if (i == 15)
                    await cluster.PassAsync(retry == Retry.AfterLongCut ? Durations.LongFault : 300.Milliseconds());
                await others[i % others.Count].PutAsync("other", $"{round}.{i}");
            }

            await cluster.PassAsync(Durations.InFlight);
            cluster.World.Announce("all servers crash and restart; then two clients whose answers were lost can ask again");
            // 3. Crash each server just after its next save. No requests arrive any more, so that save, if there is one, is a snapshot.
            foreach (var server in cluster.Servers)
                server.CrashAt(EffectKind.Save, ordinal: 1, Boundary.After);
            await cluster.PassAsync(300.Milliseconds());
            cluster.CrashAll();
            // 4. Restart the servers and repair the links. The retries now get through, and both operations must return in time.
            cluster.EndFaults();
            await cluster.ReturnAsync(append, get);
            // Fail the trial unless "k" has each round's append exactly once.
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
            _ = victim.CrashAtEffect(EffectKind.Send, ordinal: random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            return cluster.PassAsync(random.Between(50.Milliseconds(), 200.Milliseconds()));
        },
    }.RunAsync();
}
