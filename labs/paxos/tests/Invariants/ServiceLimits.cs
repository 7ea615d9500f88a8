namespace Labs.PaxosLab.Tests;

/// <summary>Checks the handout's limits on time, remote calls and disk space for the key/value service of part C.</summary>
/// <remarks>
/// <para>A randomized test runs most of these checks after its faults. So they must not assume a fresh service: keys may exist, and servers
/// may have restarted or be behind. No operation may be under way when a check begins.</para>
/// <para>The service orders its operations in numbered Paxos <i>instances</i>. Each server calls <c>Done</c> for the instances that it no
/// longer needs. Once all have done so, Paxos forgets these instances, and raises its <c>Min</c> above them. A server's disk has the
/// remaining instances (the <i>saved state</i>), and a <i>snapshot</i> of the data, which replaces the forgotten ones.</para>
/// <para>The limits are in <see cref="Rules"/>, whose texts also state most of the counts used here, so change both together.
/// <c>UntilAsync</c> fails the trial when its rule's time is up, and <c>PassUntilAsync</c> just stops waiting.</para>
/// <para>Several checks change the time limit for each later operation (<c>PatienceRule</c>; <c>Patience = null</c> removes it) or the
/// servers that a client can reach (<c>ReachOnly</c>), and don't restore them.</para>
/// </remarks>
internal static class ServiceLimits
{
    /// <summary>The number of clients for <see cref="CheckThroughputAsync"/>.</summary>
    public const int BusyClients = 10;

    /// <summary>Checks the throughput and the calls per operation with clients that never pause, and returns their workload, which is still
    /// running.</summary>
    public static async Task<KvWorkload> CheckThroughputAsync(KvCluster cluster, IReadOnlyList<KvClient> clients)
    {
        const int operations = 80;
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        var load = new KvWorkload(cluster) { Keys = 3, PauseMax = TimeSpan.Zero };
        var callsBefore = cluster.Network.Calls;
        load.Start(clients);
        await cluster.UntilAsync(Rules.Throughput, "operations to return under continuous load", "10 clients", () =>
        {
            // If the wait times out, the report should show the oldest open operation. The note expires as time passes, so renew it.
            if (cluster.History.Operations.FirstOrDefault(operation => operation.Returned is null) is { } oldest)
                cluster.History.NoteLate(oldest);
            return load.Done >= operations;
        });
        // The limit is stated per server, and Times scales it to the whole group.
        Rules.ConcurrentOperationCalls.Times(cluster.Servers.Count).Check(
            cluster.World, (cluster.Network.Calls - callsBefore) / load.Done, "calls per operation under continuous load");
        return load;
    }

    /// <summary>Checks the total time for fifty operations that run one after the other.</summary>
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

    /// <summary>Counts the remote calls for operations that run one after the other, and then the calls of the idle servers.</summary>
    public static async Task CheckCallsAsync(KvCluster cluster, IReadOnlyList<KvClient> clients)
    {
        const int operations = 40;
        using var story = cluster.World.Announce("clients put forty values, one after the other, and the calls are counted");
        var callsBefore = cluster.Network.Calls;
        for (var i = 0; i < operations; i++)
        {
            await clients[i % clients.Count].PutAsync("k", $"{i};");
            await cluster.PassAsync(cluster.RandomFor(i).Between(TimeSpan.Zero, 20.Milliseconds()));
        }

        Rules.OperationCalls.Times(operations * cluster.Servers.Count).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "calls for 40 operations, one after the other");
        cluster.World.Announce("no client asks any more, and the calls of the idle servers are counted");
        await cluster.PassAsync(1.Seconds());
        await CheckIdleCallsAsync(cluster);
    }

    /// <summary>Checks that each server learns, without a client's request, all decisions below the highest one that it knows.</summary>
    /// <remarks>Only servers in their first incarnation are checked. A restarted server may have loaded a snapshot that covers instances
    /// for which it has not called <c>Done</c>, and it needn't learn those.</remarks>
    public static async Task CheckIdleServersLearnAsync(KvCluster cluster)
    {
        var log = cluster.DecisionLog;
        foreach (var server in cluster.Servers.Where(server => server.Node.Incarnation == 1))
        {
            var highestKnown = log.BegunInstances.Reverse().FirstOrDefault(server.HasDecided);
            foreach (var missed in log.BegunInstances
                .Where(sequence => sequence < highestKnown && log.Decided(sequence) is not null).ToList())
                await LearnsAsync(cluster, server, missed);
        }
    }

    /// <summary>Waits until a server without clients knows a decision that it has missed, or has called <c>Done</c> for that
    /// instance.</summary>
    public static Task LearnsAsync(KvCluster cluster, PaxosServer server, int missed) => cluster.UntilAsync(
        Rules.IdleServersLearn,
        "an idle server to learn a decision that it missed",
        $"instance {missed}, {server}",
        () => cluster.DecisionLog.IsDone(server, missed) || server.HasDecided(missed));

    /// <summary>Checks the calls of servers that have had no client for some time.</summary>
    public static async Task CheckIdleCallsAsync(KvCluster cluster)
    {
        var callsBefore = cluster.Network.Calls;
        await cluster.PassAsync(1.Seconds());
        Rules.IdleCalls.Check(cluster.World, cluster.Network.Calls - callsBefore, "calls in a second without a client");
    }

    /// <summary>Checks that the servers free executed instances, and that operations which add no data don't enlarge a snapshot.</summary>
    public static async Task CheckMemoryAsync(KvCluster cluster, KvClient client)
    {
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        // First measure the snapshots' size as a baseline. The 24 values add up to more than the saved state may hold (Rules.ServiceState),
        // so each server must take a snapshot, which includes all earlier data. One random server gets the requests, and the others must
        // follow on their own.
        var asked = cluster.Draw(cluster.RandomFor(0), 1);
        client.ReachOnly(asked);
        for (var i = 0; i < 24; i++)
            await client.PutAsync("short", $"{i}".PadRight(2000, '.'));
        await SettleAsync(cluster, client, asked);
        await SettleAsync(cluster, client, cluster.Servers);
        // A snapshot may lag a little behind, so allow for one long value that has since been overwritten.
        var snapshotBaseline = cluster.Servers.Max(server => server.Node.SnapshotSize) + 2000;
        // Next, read a key that doesn't exist. It is so long that a server which stores it exceeds the limit below. A hand-written test
        // case may already have used any key, so extend this one until it is new.
        var missingKey = "missing".PadRight(8000, '.');
        while (cluster.History.Keys.Contains(missingKey))
            missingKey += '.';
        // Gets take up Paxos instances but add no data, so the snapshots must stay near the baseline. GetsAsync also checks the value.
        for (var i = 0; i < 3; i++)
            await client.GetsAsync(missingKey, "");
        await SettleAsync(cluster, client, cluster.Servers, isReading: true);
        foreach (var server in cluster.Servers)
        {
            // The lambda gets the sizes of the saved state and of the snapshot, and returns the amount that the rule limits.
            Rules.SnapshotSize.CheckDisk(
                server.Node,
                (_, snapshot) => Math.Max(0, snapshot - snapshotBaseline),
                "extra bytes in a snapshot after operations that add no data",
                cluster.AdviceOnDisk(server));
        }
    }

    /// <summary>Checks that operations return in time while a minority of the servers is cut off or slow, and that they don't return while
    /// no server can reach another.</summary>
    public static async Task CheckMinorityAsync(KvCluster cluster, KvClient client)
    {
        List<PaxosServer> majority = [.. cluster.Servers.Take(cluster.Majority)];
        // The minority is cut off from the other servers. The client can still ask it, and must then move on to another server.
        cluster.ConnectOnly(majority);
        cluster.PatienceRule = Rules.OtherServer;
        await client.AppendAsync("k", "cut off;");

        // The minority is slow, and the client reaches only the fast servers.
        cluster.EndFaults();
        cluster.SlowDownAllBut(majority);
        client.ReachOnly(majority);
        // The first operation gets extra time, because the client may have to find a fast server first.
        cluster.PatienceRule = Rules.OperationWithSlowMinority.Plus(Durations.CalmDown);
        await client.GetAsync("k");
        cluster.PatienceRule = Rules.OperationWithSlowMinority;
        await client.AppendAsync("k", "slow;");

        // ConnectOnly without arguments cuts all servers off from each other. Once the slow messages have arrived, even a get must block
        // until the faults end. ReturnAsync then fails the trial unless the get returns in time.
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

    /// <summary>Puts <paramref name="count"/> long values, which add up to more than a server's saved state may hold.</summary>
    /// <param name="round">A number that makes the values differ from those of other calls.</param>
    public static async Task PutLongAsync(KvClient client, int count, int round)
    {
        for (var i = 0; i < count; i++)
            await client.PutAsync($"long {i % 3}", $"{round}.{i}".PadRight(48_000 / count, '.'));
    }

    /// <summary>Lets a client put values until each server has forgotten an instance, and so needs its snapshot after a restart.</summary>
    /// <remarks>If a server never forgets, its saved state grows until <see cref="SettleAsync"/> fails the trial, which ends the
    /// loop.</remarks>
    public static async Task ForceSnapshotsAsync(KvCluster cluster, KvClient client)
    {
        while (cluster.Servers.Any(server => server.Min == 0))
            await SettleAsync(cluster, client, cluster.Servers);
    }

    /// <summary>Lets each of the given servers answer ten short operations, and then checks that their saved states are small.</summary>
    /// <remarks>A server may forget an instance only when it knows that all servers are done with it. That knowledge travels on Paxos
    /// requests and replies, so the operations give each server the chance to learn how far the others are.</remarks>
    /// <param name="isReading">Whether the operations are gets rather than puts.</param>
    public static async Task SettleAsync(
        KvCluster cluster, KvClient client, IReadOnlyList<PaxosServer> asked, bool isReading = false)
    {
        // No server can forget the instances that a lagging server still has to learn. CatchUpTime is the time allowed for learning them.
        // If a saved state is still too large after a pass that began within that time, run another pass.
        var caughtUpAt = cluster.World.Now + cluster.CatchUpTime;
        bool mayRepeat;
        do
        {
            mayRepeat = cluster.World.Now < caughtUpAt;
            // Spread the operations over seconds, because servers without a client may look for new decisions only once a second.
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

            // As in part B, a server has one more second to remove forgotten instances from its disk.
            await cluster.PassUntilAsync(1.Seconds(), AreSavedStatesSmall);
        }
        while (mayRepeat && !AreSavedStatesSmall());

        foreach (var server in asked)
        {
            Rules.ServiceState.CheckDisk(
                server.Node,
                (state, _) => state,
                "bytes of saved state without the snapshot, after ten short operations",
                cluster.AdviceOnDisk(server));
        }

        bool AreSavedStatesSmall() => asked.All(server => server.Node.PersistedSize <= Rules.ServiceState.Limit);
    }
}
