namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: links that fail in one direction, messages that arrive twice or late or are lost without notice, clients that crash,
/// and all of it together.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable. At the end, it crashes two primaries,
/// one after the other; each backup must have everything that the clients were told.</remarks>
public sealed class FaultScenarios
{
    /// <summary>Operations stay linearizable while links between primary, backup and view service fail, each direction
    /// separately.</summary>
    /// <remarks>Usual bug: a primary continues without a backup although the view service can't hear it, or although it can't hear the view
    /// service.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Operations_stay_linearizable_while_links_fail_one_way(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 4);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.ViewAsync();
            List<SimulatedNode> nodes = [service.ViewService, .. service.Servers];
            for (var cut = random.Next(1, 4); cut > 0; cut--)
            {
                // Prefers links of the primary.
                var one = view.Primary is { } primary && random.Next(2) == 0 ? service.Node(primary) : nodes[random.Next(nodes.Count)];
                var other = nodes[random.Next(nodes.Count)];
                if (one == other)
                    continue;
                if (random.Next(2) == 0)
                    cluster.Network.Cut(one, other);
                else
                    cluster.Network.Cut(other, one);
            }

            await cluster.PassAsync(random.Between(200.Milliseconds(), 2.Seconds()));
            if (random.Next(2) == 0)
                cluster.Network.Heal();
        }

        cluster.EndFaults();
        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>No append is executed twice although messages arrive twice or late, even in a later view, while servers are
    /// replaced.</summary>
    /// <remarks>Usual bugs: a server executes an old operation again; it takes a late reply of an earlier view for one of the current
    /// view.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Duplicated_and_late_messages_execute_nothing_twice(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 4);
        cluster.Patience = null;
        cluster.Profile = Networks.TwiceAndLate;
        var appends = new Appends(service, "k");
        var isOver = false;
        List<Task> loops = [.. clients.Select(client => cluster.RunAsync(async () =>
        {
            while (!isOver)
            {
                await appends.NextAsync(client);
                await cluster.PassAsync(50.Milliseconds());
            }
        }))];
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
            var view = await service.ViewAsync();
            service.Cut(service.Node(random.Next(2) == 0 ? view.Primary : view.Backup ?? view.Primary), service.ViewService);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 1500.Milliseconds()));
            cluster.Network.Heal();
        }

        cluster.EndFaults();
        isOver = true;
        await service.FinishAsync(loops);
        cluster.PatienceRule = Rules.AfterFaults;
        service.CheckAppends("k", await clients[0].GetAsync("k"));
        await cluster.PassAsync(Durations.LateMessages);
        service.CheckAppends("k", await clients[1].GetAsync("k"));
        await service.ConcludeAsync();
    }

    /// <summary>Clients get answers although messages are lost and callers learn it only by a timeout.</summary>
    /// <remarks>Usual bugs: a server pings only after the reply to its last ping, and counts as dead; the primary or the clerk waits ten
    /// seconds, or forever, for a lost message.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Lost_messages_are_noticed_by_a_timeout(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        cluster.Profile = NetworkProfile.LabrpcSilent;
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        var usual = 20.Seconds();
        await cluster.PassAsync(usual);
        await cluster.PassUntilAsync(Durations.SilentLosses - usual, () => load.Done >= Rules.SilentLosses.Limit);
        Rules.SilentLosses.Check(cluster.World, load.Done, "operations in 30 s");
        cluster.EndFaults();
        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>If a client crashes during an operation, the operation is executed once or not at all, and the client's operations after
    /// its restart are all executed.</summary>
    /// <remarks>Usual bug: the numbers of a client's operations begin again after its restart, so the servers take new operations for old
    /// ones.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Restarted_clients_continue_correctly(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 20.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = clients[random.Next(3)];
            victim.Node.Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
            victim.Node.Start();
            await cluster.PassAsync(random.Between(50.Milliseconds(), 500.Milliseconds()));
        }

        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>The service recovers each time after a random mix of cut links, one-way cuts, pauses, drifting clocks, bad networks and a
    /// crash.</summary>
    /// <remarks>A server crashes only when two have the data. Usual bugs: all those of this part.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_service_survives_a_storm(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 4, clients: 4);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b", "c") { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        var faults = service.Faults();
        for (var epoch = 0; epoch < 4; epoch++)
        {
            await service.CrashOneAsync(cluster.World.RandomFor("crash", epoch));
            for (var round = 1; round <= 8; round++)
                await faults.InjectAsync(cluster.RandomFor((epoch * 10) + round));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        await cluster.PassAsync(Durations.LateMessages);
        await service.ConcludeAsync();
    }
}
