namespace Labs.PaxosLab.Tests;

/// <summary>Part C, while servers and clients crash and restart.</summary>
public sealed class ServiceCrashScenarios
{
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
                cluster.Draw(random, 1)[0].CrashAt(null, random.Next(1, 20), boundary);
                return cluster.PassAsync(random.Between(10.Milliseconds(), 200.Milliseconds()));
            },
        }.RunAsync();
    }

    /// <summary>If the answer to an append is lost, and all servers restart from snapshots before the clerk asks again, the append is not
    /// executed twice.</summary>
    /// <remarks>The servers crash just after a save, often that of a snapshot. Usual bugs: the snapshot contains the values, but not the
    /// data that detects repeated requests, or not their answers; the two are from different moments; the instances are removed with one
    /// save, and the snapshot is written with the next.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task A_retry_is_recognized_after_a_restart_from_snapshots(KvCluster cluster)
    {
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

            cluster.Patience = null;
            var append = writer.AppendAsync("k", $"{round};");
            var get = reader.GetAsync("greeting");
            await cluster.PassAsync(200.Milliseconds());
            cluster.World.Announce(StoryOf(retry));
            writer.ReachOnly();
            reader.ReachOnly();
            cluster.PatienceRule = Rules.AnswerAfterFaults;
            if (retry == Retry.AfterManyClients)
                await RestartOftenAsync(others[0]);
            for (var i = 0; i < 25; i++)
            {
                // The last ones tell all servers what the others no longer need.
                if (i == 15)
                    await cluster.PassAsync(retry == Retry.AfterLongCut ? Durations.LongFault : 300.Milliseconds());
                // Each comes from another client, because a server must not forget those that wait.
                await others[i % others.Count].PutAsync("other", $"{round}.{i}");
            }

            await cluster.PassAsync(Durations.InFlight);
            cluster.World.Announce("all servers crash and restart; then two clients whose answers were lost can ask again");
            // Without requests, a server saves only its next snapshot.
            foreach (var server in cluster.Servers)
                server.CrashAt(EffectKind.Save, 1, Boundary.After);
            await cluster.PassAsync(300.Milliseconds());
            cluster.CrashAll();
            cluster.EndFaults();
            await cluster.ReturnAsync(append, get);
            await clients[1].GetsAsync("k", appended += $"{round};");
        }

        cluster.World.Announce("a client puts values until each server has forgotten an instance");
        await ServiceLimits.ForceSnapshotsAsync(cluster, clients[0]);
        await cluster.ConcludeAsync();
    }

    private static string StoryOf(Retry retry) => retry switch
    {
        Retry.AfterLongCut => "two clients whose answers were lost are cut off for half a minute, while others put values",
        Retry.AfterManyClients => "two clients whose answers were lost are cut off, while others write, and one restarts 250 times",
        _ => "two clients whose answers were lost are cut off, while others put values",
    };

    // After each restart, the client counts as a new one, and its number must differ from all others.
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
            _ = victim.CrashAtEffect(EffectKind.Send, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            return cluster.PassAsync(random.Between(50.Milliseconds(), 200.Milliseconds()));
        },
    }.RunAsync();
}
