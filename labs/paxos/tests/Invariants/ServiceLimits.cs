namespace Labs.PaxosLab.Tests;

/// <summary>Checks that a student's replicated key/value service is fast enough, and doesn't waste messages or disk space.</summary>
/// <remarks>
/// <para>A service can give only right answers, and still be slow or fill its disk. So each check runs a fixed workload, measures one cost,
/// and compares it with a limit in <see cref="Rules"/>. The rules' sentences quote most of the workloads' counts, so change both
/// together.</para>
/// <para>The disk checks follow the life of a value that a client puts:</para>
/// <list type="number">
/// <item>Paxos decides the put in a numbered log slot, an <i>instance</i>. The servers keep it in their <i>saved state</i>, which
/// grows.</item>
/// <item>Each server applies the put, includes it in a <i>snapshot</i> of its data, and calls <c>Done</c> for the instance.</item>
/// <item>Later Paxos messages spread the news. A server that knows that all are done forgets the instance, and its saved state
/// shrinks.</item>
/// </list>
/// <para>A randomized test runs most of these checks after its faults. So a check must not assume a fresh service: keys may exist, and
/// servers may have restarted or be behind. No operation may be under way when a check begins. Several checks set the time limit for later
/// operations (<c>PatienceRule</c>; <c>Patience = null</c> removes it) or the servers that a client can reach (<c>ReachOnly</c>), and don't
/// restore them.</para>
/// </remarks>
internal static class ServiceLimits
{
    /// <summary>The number of clients for <see cref="CheckThroughputAsync"/>, whose text "10 clients" must match it.</summary>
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
            // The instances are sorted by number. If the server knows no decision, this is 0, and the loop below has nothing to wait for.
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

    /// <summary>Checks the servers' use of disk space: the saved state must shrink after large puts, and gets must not enlarge a
    /// snapshot.</summary>
    public static async Task CheckMemoryAsync(KvCluster cluster, KvClient client)
    {
        cluster.PatienceRule = Rules.AnswerAfterFaults;
        // 1. Put 48,000 bytes, far more than the saved state may hold (20,000, Rules.ServiceState). So each server must take a snapshot,
        // which includes all earlier data. One random server gets the requests, and the others must follow on their own.
        var asked = cluster.Draw(cluster.RandomFor(0), count: 1);
        client.ReachOnly(asked);
        for (var i = 0; i < 24; i++)
            await client.PutAsync("short", $"{i}".PadRight(2000, '.'));
        await SettleAsync(cluster, client, asked);
        await SettleAsync(cluster, client, cluster.Servers);
        // 2. Take the largest snapshot as the baseline. A snapshot may lag behind, so allow for one overwritten value of 2,000 bytes.
        var snapshotBaseline = cluster.Servers.Max(server => server.Node.SnapshotSize) + 2000;
        // 3. Get a key that doesn't exist. A server that wrongly stores its 8,000 bytes exceeds both that allowance and the limit (1,500,
        // Rules.SnapshotSize). A hand-written test case may already have used any key, so extend this one until it is new.
        var missingKey = "missing".PadRight(8000, '.');
        while (cluster.History.Keys.Contains(missingKey))
            missingKey += '.';
        for (var i = 0; i < 3; i++)
            await client.GetsAsync(missingKey, expected: "");
        // 4. Let the servers snapshot these gets too. Gets add no data, so the snapshots must stay near the baseline.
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
        cluster.Patience = null; // No time limit, because this get is meant to block.
        var get = client.GetAsync("k");
        await cluster.PassAsync(Durations.NoDecision);
        Rules.Minority.Check(
            !get.IsCompleted, $"an operation returned, but no server could reach another: {cluster.History.LastAnswer(client)}");
        cluster.EndFaults();
        await cluster.ReturnAsync(get);
    }

    /// <summary>Puts <paramref name="count"/> values of 48,000 bytes in total, far more than a saved state may hold.</summary>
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

    /// <summary>Gives the asked servers the chance to forget old instances, and fails the trial if their saved states stay large.</summary>
    /// <remarks>A server may forget an instance only when it knows that all servers are done with it. That knowledge travels on Paxos
    /// requests and replies, so each asked server gets ten short operations, through which it learns how far the others are.</remarks>
    /// <param name="isReading">Whether the operations are gets rather than puts.</param>
    public static async Task SettleAsync(
        KvCluster cluster, KvClient client, IReadOnlyList<PaxosServer> asked, bool isReading = false)
    {
        // No server can forget the instances that a lagging server still has to learn. CatchUpTime is the time allowed for learning them.
        // If a saved state is still too large after a pass that began within that time, run another pass.
        var caughtUpAt = cluster.World.Now + cluster.CatchUpTime;
        bool beganDuringCatchUp;
        do
        {
            beganDuringCatchUp = cluster.World.Now < caughtUpAt;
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

            // Allow one more second for removing forgotten instances from the disk. Running out of time here is no failure yet.
            await cluster.PassUntilAsync(1.Seconds(), AreSavedStatesSmall);
        }
        while (beganDuringCatchUp && !AreSavedStatesSmall());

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
