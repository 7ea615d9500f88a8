namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: checks that a key/value service with a primary and a backup stays correct under random faults: one-way link failures,
/// duplicated, late or silently lost messages, client crashes, and all of these together.</summary>
/// <remarks>
/// <para>A view service names the primary and the backup in each <i>view</i>, and replaces a server after 500 ms of silence. So a network
/// fault alone can cause a failover, while the old primary lives on and still gets requests. A client's library, the <i>clerk</i>, retries
/// each operation until it returns. Every scenario has the same steps:</para>
/// <list type="number">
/// <item>Start clients that work in the background. Their operations have no time limit (<c>Patience = null</c>), because even a correct
/// service may be unable to answer during faults.</item>
/// <item>Inject faults, usually in rounds.</item>
/// <item>End the faults. <c>FinishAsync</c> then fails the trial unless the pending operations return in time.</item>
/// <item><c>ConcludeAsync</c> crashes two primaries in turn, and reads every key after each crash, to see what the backups really had. It
/// then checks that all recorded operations are linearizable.</item>
/// </list>
/// <para>Never crash a server amid other faults: it has no disk, and may hold the only copy of the data.</para>
/// </remarks>
public sealed class FaultScenarios
{
    /// <summary>Operations stay linearizable while links among the servers and the view service fail, each direction separately.</summary>
    /// <remarks>Usual bug: a primary carries on without its backup while the view service can't hear the primary, or the primary can't hear
    /// the view service.</remarks>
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
            // Cuts can accumulate, because only about half of the rounds end with a repair.
            for (var cut = random.Next(1, 4); cut > 0; cut--)
            {
                // Prefer links of the primary. Network.Cut cuts only the direction from its first node to its second.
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

    /// <summary>No append is executed twice while servers are replaced and messages arrive twice or late, even in a later view.</summary>
    /// <remarks>Usual bugs: a server executes an old operation again; it mistakes a late reply from an earlier view for a reply in the
    /// current view.</remarks>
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
            // Cut the primary or the backup off from the view service, in both directions, and usually for long enough to count as dead.
            service.Cut(service.Node(random.Next(2) == 0 ? view.Primary : view.Backup ?? view.Primary), service.ViewService);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 1500.Milliseconds()));
            cluster.Network.Heal();
        }

        cluster.EndFaults();
        isOver = true;
        await service.FinishAsync(loops);
        // Give the remaining gets a time limit. CheckAppends demands every append exactly once, and each client's appends in order.
        cluster.PatienceRule = Rules.AfterFaults;
        service.CheckAppends("k", await clients[0].GetAsync("k"));
        // Check again once the last delayed message has arrived, because it could still repeat an append.
        await cluster.PassAsync(Durations.LateMessages);
        service.CheckAppends("k", await clients[1].GetAsync("k"));
        await service.ConcludeAsync();
    }

    /// <summary>Clients still get answers when lost messages go unreported, so that a caller notices a loss only by its own
    /// timeout.</summary>
    /// <remarks>Usual bugs: a server sends a ping only after the reply to its previous ping, and so counts as dead; the primary or the
    /// clerk waits ten seconds, or forever, for a lost message.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Lost_messages_are_noticed_by_a_timeout(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        // This profile loses one request in ten and one reply in ten, and lets the caller wait for its whole timeout.
        cluster.Profile = NetworkProfile.LabrpcSilent;
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        // The clients must complete enough operations within Durations.SilentLosses, which the message below quotes as "30 s". Nearly all
        // trials have enough after minimumDuration. The others go on until they do, or until the time is over.
        var minimumDuration = 20.Seconds();
        await cluster.PassAsync(minimumDuration);
        await cluster.PassUntilAsync(Durations.SilentLosses - minimumDuration, () => load.Done >= Rules.SilentLosses.Limit);
        Rules.SilentLosses.Check(cluster.World, load.Done, "operations in 30 s");
        cluster.EndFaults();
        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>If a client crashes during an operation, the operation is executed once or not at all, and the client's operations after
    /// its restart are all executed.</summary>
    /// <remarks>Usual bug: a restarted clerk numbers its operations from the beginning again, so the servers mistake new operations for
    /// retries.</remarks>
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

        // Each round has restarted its victim, so there are no faults left to end.
        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>The service recovers each time after a random mix of cut links, one-way cuts, pauses, drifting clocks, bad networks and a
    /// crash.</summary>
    /// <remarks>Servers have no disk, so losing the only copy of the data would stop even a correct service. The storm therefore runs in
    /// <i>epochs</i>: a server crashes only at the start of an epoch, when two servers have the data, and the other faults come afterwards.
    /// Any bug of part B can show up here.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task The_service_survives_a_storm(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 4, clients: 4);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b", "c") { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        // Each InjectAsync causes one random fault or repair, and then lets some time pass. It never crashes a server.
        var faults = service.Faults();
        for (var epoch = 0; epoch < 4; epoch++)
        {
            // This waits until primary and backup both have the data, usually crashes one of them, and waits until that one has left the
            // view.
            await service.CrashOneAsync(cluster.World.RandomFor("crash", epoch));
            // RandomFor gives the same numbers for the same key, so more than 10 rounds would repeat the keys of the next epoch.
            for (var round = 1; round <= 8; round++)
                await faults.InjectAsync(cluster.RandomFor((epoch * 10) + round));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        // Let the last delayed messages arrive, so that the final check sees any harm they do.
        await cluster.PassAsync(Durations.LateMessages);
        await service.ConcludeAsync();
    }
}
