namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: checks that no answered operation is lost or repeated when servers crash and others take their place.</summary>
/// <remarks>
/// <para>A view service names a primary and a backup in each <i>view</i>, and replaces a server after 500 ms of silence. A client's
/// library, the <i>clerk</i>, remembers the primary, and retries each operation until it returns. A typical round with servers A, B and C
/// goes like this:</para>
/// <list type="number">
/// <item><c>SettleAsync</c> waits until the primary A and its backup B both have the data.</item>
/// <item>A crashes while clients work. B takes over, and copies the data to C, its new backup.</item>
/// <item><c>EndFaults</c> repairs the network, cancels planned crashes, and restarts A. Servers have no disk, so A returns empty.</item>
/// </list>
/// <para>After the rounds, <c>ConcludeAsync</c> crashes two more primaries in turn, and reads every key after each crash, to see what the
/// backups really had. It then checks that all recorded operations are linearizable.</para>
/// <para>Each client operation fails the trial if it exceeds the time limit that was in force when it began. <c>PatienceRule</c> sets that
/// limit to one from the README, and <c>Patience = null</c> removes it. The later assignment wins.</para>
/// <para>Keep step 1 before each crash that the service must survive, and crash only one server at a time, or even a correct service may
/// stop forever.</para>
/// </remarks>
public sealed class FailoverScenarios
{
    /// <summary>When the primary crashes, its backup takes over with all answered operations and everything that a client has read, five
    /// times in a row.</summary>
    /// <remarks>A client reads while another client's append has reached only the primary. If the read shows that append, the append must
    /// survive the crash. Usual bugs:
    /// <list type="bullet">
    /// <item>The primary answers before the backup has the operation.</item>
    /// <item>The primary executes a write first, and a get returns the new value before the backup has it.</item>
    /// <item>The clerk keeps asking a dead server.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_backup_takes_over_with_all_answered_operations(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        var (client, otherClient) = (clients[0], clients[1]);
        for (var round = 1; round <= 5; round++)
        {
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            // This get lets the clerk find the primary, so that its append below goes straight there.
            await otherClient.GetAsync("k");
            await client.AppendAsync("k", Appends.Text(client.Id, round));
            // 1. The other client's append reaches the primary, which can't forward it. Network.Cut cuts only this direction.
            cluster.Network.Cut(primary, backup);
            cluster.Patience = null;
            var append = otherClient.AppendAsync("k", Appends.Text(otherClient.Id, round));
            await cluster.PassAsync(cluster.RandomFor(round).Between(1.Milliseconds(), 10.Milliseconds()));
            // 2. Cut that client off from all servers (none is listed) and from the view service, so that no retry can restore its append.
            otherClient.ReachOnly();
            service.Cut(otherClient.Node, service.ViewService);
            // 3. Repair the link to the backup, and read. The result is unused here, but is recorded for the linearizability check.
            cluster.Network.Join(primary, backup);
            cluster.PatienceRule = Rules.Failover;
            await client.GetAsync("k");
            // 4. Crash the primary, and read again. If the get in step 3 showed the pending append, this get must show it, too.
            primary.Crash();
            // CheckAppends demands that the value has every answered append once, and each client's appends in order. It needs unique texts
            // in the format of Appends.Text.
            service.CheckAppends("k", await client.GetAsync("k"));
            cluster.EndFaults();
            await service.FinishAsync(append);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>When primary and backup have both crashed, no server answers, because no server has the data.</summary>
    /// <remarks>The waiting clients must not flood the network either. Usual bugs: an empty server, new or restarted, answers clients; a
    /// clerk doesn't pause between its requests, perhaps only while the view has no primary at all.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task No_server_answers_when_all_data_are_lost(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 2);
        await clients[0].PutAsync("k", "there");
        await service.SettleAsync();
        var random = cluster.RandomFor(0);
        var nodes = service.Servers.ToArray();
        // Announce only names the current phase, for failure reports.
        cluster.World.Announce("primary and backup both crash and restart, and a third server starts");
        nodes[0].Crash();
        await cluster.PassAsync(random.Next(2) == 0 ? TimeSpan.Zero : random.Between(TimeSpan.Zero, 50.Milliseconds()));
        nodes[1].Crash();
        service.AddServers(1);
        await cluster.PassAsync(random.Between(TimeSpan.Zero, 1.Seconds()));
        foreach (var node in nodes)
            node.Start();
        cluster.World.Announce("clients ask two services: one has lost both servers with its data, and one never had a server");
        var serviceWithoutServers = cluster.NewService();
        // A service's first client is called Operator. Its get never returns here, and only serves to count the clerk's retries.
        serviceWithoutServers.AddClients(1);
        cluster.Patience = null;
        _ = serviceWithoutServers.Operator.GetAsync("k");
        var (get, callsBefore) = (clients[0].GetAsync("k"), clients[1].Node.Calls);
        var append = clients[1].AppendAsync("k", "more");
        await cluster.PassAsync(10.Seconds());
        // The rule Consent also forbids any answer once the data are lost. The string picks the hints in FAILURES.md.
        Rules.Consent.WithHints("answer-without-data").Check(
            !get.IsCompleted && !append.IsCompleted,
            $"an operation returned, but both servers with the data had crashed: {service.History.LastAnswer(clients)}");
        // Calls counts all requests that a node has ever sent.
        foreach (var calls in new[] { clients[1].Node.Calls - callsBefore, serviceWithoutServers.Operator.Node.Calls })
            Rules.RequestsWithoutPrimary.Check(cluster.World, calls, "requests from a client in 10 s without a primary");
        // Check only linearizability, because ConcludeAsync needs a service that answers.
        service.CheckHistory();
    }

    /// <summary>An operation that begins just after a server has crashed returns within the time limit for a failover.</summary>
    /// <remarks>Usual bugs: the primary waits forever for a dead backup; the clerk gives up, or waits ten seconds for a dead
    /// server.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task An_operation_right_after_a_crash_succeeds(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            service.Node(random.Next(2) == 0 ? view.Primary : view.Backup).Crash();
            // The operations begin either before or shortly after the server counts as dead.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 600.Milliseconds()));
            cluster.PatienceRule = Rules.Failover;
            await Task.WhenAll(clients[0].PutAsync("k", $"{round}"), clients[1].AppendAsync("l", Appends.Text(clients[1].Id, round + 1)));
            // Unlike GetAsync, GetsAsync fails the trial unless it gets the given value.
            await clients[1].GetsAsync("k", $"{round}");
            service.CheckAppends("l", await clients[0].GetAsync("l"));
            cluster.PatienceRule = Rules.Operation;
            cluster.EndFaults();
        }

        await service.ConcludeAsync();
    }

    /// <summary>No answered append is lost and none is executed twice if the primary crashes just before or after a request or reply that
    /// it sends.</summary>
    /// <remarks>Usual bugs: the primary answers before the backup has the operation; the backup doesn't remember the client's operation,
    /// and executes a repeated request again.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task A_primary_can_crash_at_any_step(PbCluster cluster) => CrashAroundMessagesAsync(cluster, crashesPrimary: true);

    /// <summary>No answered append is lost and none is executed twice if the backup crashes just before or after a request or reply that it
    /// sends.</summary>
    /// <remarks>Usual bug: the primary executes an operation twice when the backup is replaced.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task A_backup_can_crash_at_any_step(PbCluster cluster) => CrashAroundMessagesAsync(cluster, crashesPrimary: false);

    /// <summary>The service recovers each time the primary or the backup crashes and returns empty, while clients work.</summary>
    /// <remarks>Any bug of part B can show up here.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task The_service_survives_repeated_crashes(PbCluster cluster) => CrashRepeatedlyAsync(cluster, isUnreliable: false);

    /// <summary>The service recovers from repeated crashes of the primary or the backup, each followed by a period in which messages are
    /// lost.</summary>
    /// <remarks>Any bug of part B can show up here.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.13.0")]
    public Task The_service_survives_crashes_on_an_unreliable_network(PbCluster cluster) =>
        CrashRepeatedlyAsync(cluster, isUnreliable: true);

    /// <summary>A server that restarts within milliseconds counts as a new server, because it is empty even if it missed no ping.</summary>
    /// <remarks>Usual bugs: a restarted backup accepts operations without having the data; a restarted primary continues as the
    /// primary.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_server_that_restarts_immediately_counts_as_new(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        // In the background, the clients keep doing random gets, puts and appends on these keys.
        var load = new KvWorkload(service, "a", "b") { PauseMax = 30.Milliseconds() };
        cluster.Patience = null;
        load.Start(clients);
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var victim = service.Node(random.Next(3) == 0 ? view.Primary : view.Backup);
            victim.Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 50.Milliseconds()));
            victim.Start();
            await cluster.PassAsync(random.Between(200.Milliseconds(), 2.Seconds()));
        }

        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    // While two clients append, crashes a server just before or after one of its next few requests or replies. Each round picks that point
    // at random, so that the crashes hit different steps of the protocol.
    private static async Task CrashAroundMessagesAsync(PbCluster cluster, bool crashesPrimary)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        cluster.Patience = null;
        var appends = new Appends(service, "k");
        var pendingAppends = new List<Task>();
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var victim = service.Node(crashesPrimary ? view.Primary : view.Backup);
            // Plan a crash at one of the server's next four requests (Send) or replies. Pending appends of the previous round may trigger
            // it. That is safe: the view has settled, so the survivor has every answered append, and the clerks retry the others.
            var kind = random.Next(2) == 0 ? EffectKind.Send : EffectKind.Reply;
            var crash = victim.CrashAtEffect(kind, ordinal: random.Next(1, 5), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            // A client runs one operation at a time, so its appends from the previous round must return first.
            await Task.WhenAll(pendingAppends);
            pendingAppends = [.. clients.Select(client => cluster.RunAsync(async () =>
            {
                for (var times = 0; times < 4; times++)
                    await appends.NextAsync(client);
            }))];
            // The wait is limited, because the server may never send enough messages of this kind to trigger the crash.
            await Task.WhenAny(crash, cluster.PassAsync(1.Seconds()));
            // The server restarts either before or after the 500 ms that make it count as dead.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 1.Seconds()));
            cluster.EndFaults();
        }

        await service.FinishAsync(pendingAppends);
        service.CheckAppends("k", await clients[0].GetAsync("k"));
        await service.ConcludeAsync();
    }

    private static async Task CrashRepeatedlyAsync(PbCluster cluster, bool isUnreliable)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 3);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.EndFaults();
            var view = await service.SettleAsync();
            var victimId = random.Next(2) == 0 ? view.Primary : view.Backup;
            var victim = service.Node(victimId);
            var crash = Task.CompletedTask;
            // Crash now, or at one of the server's next few effects, such as sending a request or a reply.
            if (random.Next(2) == 0)
                victim.Crash();
            else
                crash = victim.CrashAtEffect(kind: null, random.Next(1, 10), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            // Messages may be lost only once the crashed server has left the view. Otherwise lost pings could make the view service remove
            // the survivor, which has the only copy of the data, and even a correct service would stop forever.
            if (isUnreliable)
            {
                await Task.WhenAny(crash, cluster.PassAsync(1.Seconds()));
                victim.CancelPlannedCrash();
                if (!victim.IsUp)
                    await service.RemovedAsync(victimId);
                cluster.Profile = cluster.Unreliable;
            }

            await cluster.PassAsync(random.Between(100.Milliseconds(), 3.Seconds()));
        }

        cluster.EndFaults();
        await load.FinishAsync();
        await service.ConcludeAsync();
    }
}
