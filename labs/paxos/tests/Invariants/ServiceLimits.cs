namespace Labs.PaxosLab.Tests;

/// <summary>Checks the limits of part C in a service that has no operation under way.</summary>
internal static class ServiceLimits
{
    /// <summary>The number of clients for <see cref="CheckThroughputAsync"/>.</summary>
    public const int BusyClients = 10;

    /// <summary>Checks the time and the calls for the operations of clients that never pause, and returns their workload.</summary>
    public static async Task<KvWorkload> CheckThroughputAsync(KvCluster cluster, IReadOnlyList<KvClient> clients)
    {
        const int operations = 80;
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        var load = new KvWorkload(cluster) { Keys = 3, PauseMax = TimeSpan.Zero };
        var before = cluster.Network.Calls;
        load.Start(clients);
        await cluster.UntilAsync(Rules.Throughput, "operations to return under continuous load", "10 clients", () =>
        {
            if (cluster.History.Operations.FirstOrDefault(operation => operation.Returned is null) is { } oldest)
                cluster.History.NoteLate(oldest);
            return load.Done >= operations;
        });
        Rules.ConcurrentOperationCalls.Times(cluster.Servers.Count).Check(
            cluster.World, (cluster.Network.Calls - before) / load.Done, "calls per operation under continuous load");
        return load;
    }

    /// <summary>Checks the time for fifty operations, which the clients do in turn.</summary>
    public static async Task CheckSpeedAsync(KvCluster cluster, IReadOnlyList<KvClient> clients)
    {
        var start = cluster.World.Now;
        for (var i = 0; i < 50; i++)
            await clients[i % clients.Count].AppendAsync("k", $"{i};");
        Rules.FiftyOperations.Check(
            cluster.World,
            (long)(cluster.World.Now - start).TotalMilliseconds,
            "ms for 50 operations, one after the other",
            "check what an operation waits for");
    }

    /// <summary>Checks the calls for operations that the clients do in turn, and then those of idle servers.</summary>
    public static async Task CheckCallsAsync(KvCluster cluster, IReadOnlyList<KvClient> clients)
    {
        const int operations = 40;
        using var story = cluster.World.Announce("clients put forty values, one after the other, and the calls are counted");
        var before = cluster.Network.Calls;
        for (var i = 0; i < operations; i++)
        {
            await clients[i % clients.Count].PutAsync("k", $"{i};");
            await cluster.PassAsync(cluster.RandomFor(i).Between(TimeSpan.Zero, 20.Milliseconds()));
        }

        Rules.OperationCalls.Times(operations * cluster.Servers.Count).Check(
            cluster.World, cluster.Network.Calls - before, "calls for 40 operations, one after the other");
        cluster.World.Announce("no client asks any more, and the calls of the idle servers are counted");
        await cluster.PassAsync(1.Seconds());
        await CheckIdleCallsAsync(cluster);
    }

    /// <summary>Checks that servers without clients fill the gaps in what they know.</summary>
    /// <remarks>A server that has restarted may have begun with a snapshot, and so need fewer instances than its Done says.</remarks>
    public static async Task CheckIdleServersLearnAsync(KvCluster cluster)
    {
        var log = cluster.DecisionLog;
        foreach (var server in cluster.Servers.Where(server => server.Node.Incarnation == 1))
        {
            var last = log.Begun.Reverse().FirstOrDefault(server.HasDecided);
            foreach (var missed in log.Begun.Where(sequence => sequence < last && log.Decided(sequence) is not null).ToList())
                await LearnsAsync(cluster, server, missed);
        }
    }

    /// <summary>Waits until a server without clients knows a decision that it has missed.</summary>
    public static Task LearnsAsync(KvCluster cluster, PaxosServer server, int missed) => cluster.UntilAsync(
        Rules.IdleServersLearn,
        "an idle server to learn a decision that it missed",
        $"instance {missed}, {server}",
        () => cluster.DecisionLog.IsDone(server, missed) || server.HasDecided(missed));

    /// <summary>Checks the calls of servers that have had no client for some time.</summary>
    public static async Task CheckIdleCallsAsync(KvCluster cluster)
    {
        var before = cluster.Network.Calls;
        await cluster.PassAsync(1.Seconds());
        Rules.IdleCalls.Check(cluster.World, cluster.Network.Calls - before, "calls in a second without a client");
    }

    /// <summary>Checks that the servers free executed instances, and that operations which add no data don't enlarge a snapshot.</summary>
    public static async Task CheckMemoryAsync(KvCluster cluster, KvClient client)
    {
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        // The saved state can't hold these values, so each server takes a snapshot that has all earlier data. Only one has a client.
        var asked = cluster.Draw(cluster.RandomFor(0), 1);
        client.ReachOnly(asked);
        for (var i = 0; i < 24; i++)
            await client.PutAsync("short", $"{i}".PadRight(2000, '.'));
        await SettleAsync(cluster, client, asked);
        await SettleAsync(cluster, client, cluster.Servers);
        // A snapshot that is a little old may still have one long value.
        var data = cluster.Servers.Max(server => server.Node.SnapshotSize) + 2000;
        // A plan can use any key.
        var missing = "missing".PadRight(8000, '.');
        while (cluster.History.Keys.Contains(missing))
            missing += '.';
        // Gets change nothing, but they fill instances, too.
        for (var i = 0; i < 3; i++)
            await client.GetsAsync(missing, "");
        await SettleAsync(cluster, client, cluster.Servers, isReading: true);
        foreach (var server in cluster.Servers)
        {
            Rules.SnapshotSize.CheckDisk(
                server.Node,
                (_, snapshot) => Math.Max(0, snapshot - data),
                "extra bytes in a snapshot after operations that add no data",
                cluster.AdviceOnDisk(server));
        }
    }

    /// <summary>Checks the operations of a client while the last servers are cut off or slow, and while no server reaches
    /// another.</summary>
    public static async Task CheckMinorityAsync(KvCluster cluster, KvClient client)
    {
        List<PaxosServer> majority = [.. cluster.Servers.Take(cluster.Majority)];
        cluster.ConnectOnly(majority);
        cluster.PatienceRule = Rules.OtherServer;
        await client.AppendAsync("k", "cut off;");

        cluster.EndFaults();
        cluster.SlowDownAllBut(majority);
        client.ReachOnly(majority);
        // A clerk may have to change to another server first.
        cluster.PatienceRule = Rules.OperationWithSlowMinority.Plus(Durations.CalmDown);
        await client.GetAsync("k");
        cluster.PatienceRule = Rules.OperationWithSlowMinority;
        await client.AppendAsync("k", "slow;");

        cluster.ConnectOnly();
        await cluster.PassAsync(Durations.LateMessages);
        cluster.Patience = null;
        var get = client.GetAsync("k");
        await cluster.PassAsync(Durations.NoDecision);
        Rules.Minority.Check(
            !get.IsCompleted, $"an operation returned, but no server could reach another: {cluster.History.LastAnswer(client)}");
        cluster.EndFaults();
        await cluster.ReturnAsync(get);
    }

    /// <summary>Puts values that have 48,000 letters together.</summary>
    public static async Task PutLongAsync(KvClient client, int count, int round)
    {
        for (var i = 0; i < count; i++)
            await client.PutAsync($"long {i % 3}", $"{round}.{i}".PadRight(48_000 / count, '.'));
    }

    /// <summary>Lets a client put values until each server has forgotten an instance, and so needs its snapshot after a restart, or
    /// until a saved state is too large.</summary>
    public static async Task ForceSnapshotsAsync(KvCluster cluster, KvClient client)
    {
        while (cluster.Servers.Any(server => server.Min == 0))
            await SettleAsync(cluster, client, cluster.Servers);
    }

    /// <summary>Lets each of these servers answer ten short operations, and then checks its saved state.</summary>
    /// <remarks>A server that proposes learns from the replies how far the others are.</remarks>
    public static async Task SettleAsync(
        KvCluster cluster, KvClient client, IReadOnlyList<PaxosServer> asked, bool isReading = false)
    {
        // If a server may still have been catching up when the operations began, they can be repeated.
        var caughtUp = cluster.World.Now + cluster.CatchUpTime;
        bool mayRepeat;
        do
        {
            mayRepeat = cluster.World.Now < caughtUp;
            // The other servers may look for new operations only once a second.
            for (var i = 0; i < 10; i++)
            {
                foreach (var server in asked)
                {
                    client.ReachOnly(server);
                    if (isReading)
                        await client.GetAsync("short");
                    else
                        await client.PutAsync("short", $"{i}");
                    await cluster.PassAsync(300.Milliseconds());
                }
            }

            // As in part B, a server may remove forgotten instances a second later.
            await cluster.PassUntilAsync(1.Seconds(), AreSmall);
        }
        while (mayRepeat && !AreSmall());

        foreach (var server in asked)
        {
            Rules.ServiceState.CheckDisk(
                server.Node,
                (state, _) => state,
                "bytes of saved state without the snapshot, after ten short operations",
                cluster.AdviceOnDisk(server));
        }

        bool AreSmall() => asked.All(server => server.Node.PersistedSize <= Rules.ServiceState.Limit);
    }
}
