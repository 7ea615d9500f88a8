namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: the transfer of the data to a new backup, with everything that can interrupt it.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable.</remarks>
public sealed class TransferScenarios
{
    private enum Retry
    {
        AtOnce,
        AfterLongCut,
        AfterManyClients,
    }

    private enum BackupLink
    {
        Cut,
        Slow,
        Fast,
    }

    /// <summary>An append whose answer was lost is not executed again by a new backup that has since become the primary.</summary>
    /// <remarks>A get whose answer was lost is repeated, too. Usual bugs: a new backup gets the data, but not the numbers of the clients'
    /// last operations, or not the answers that belong to them; the servers forget a client after some time, or if many others come; two
    /// clients have the same number.</remarks>
    [Scenario(Part = "B", LimitSeconds = 1200, ChangedIn = "1.9.0")]
    public async Task A_new_backup_recognizes_a_retry(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        foreach (var (round, retry) in new[] { (1, Retry.AtOnce), (2, Retry.AfterLongCut), (3, Retry.AfterManyClients) })
        {
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            await clients[0].GetAsync("k");
            await clients[2].GetAsync("k");
            using var story = cluster.World.Announce("two clients begin an append and a get, and the servers' replies are lost");
            foreach (var node in service.Servers)
            {
                cluster.Network.Cut(node, clients[0].Node);
                cluster.Network.Cut(node, clients[2].Node);
            }

            cluster.Patience = null;
            var append = clients[0].AppendAsync("k", Appends.Text(clients[0].Id, round));
            var get = clients[2].GetAsync("k");
            await cluster.UntilAsync(
                Rules.Operation,
                "the request of an append to arrive",
                () => clients[1].GetAsync("k"),
                value => value.Contains(Appends.Text(clients[0].Id, round), StringComparison.Ordinal));
            // By now the get has been executed, too. Neither client can reach the new server.
            await cluster.PassAsync(10.Milliseconds());
            cluster.World.Announce("while two clients lack their answers, the backup crashes and is replaced; then the primary crashes");
            service.AddServers(1);
            clients[0].ReachOnly();
            clients[2].ReachOnly();
            backup.Crash();
            var next = await service.SettleAsync();
            primary.Crash();
            await service.ViewAsync("the new backup to become the primary", now => now.Primary == next.Backup);
            cluster.World.Announce(StoryOf(retry));
            // Even after this time, a clerk must not pause for long.
            if (retry == Retry.AfterLongCut)
                await cluster.PassAsync(45.Seconds());
            // An operation stays the same, however long its client was cut off, and however many clients came meanwhile.
            if (retry == Retry.AfterManyClients)
            {
                await RestartOftenAsync(clients[1], new Appends(service, "k"));
                await cluster.PassAsync(25.Seconds());
            }

            cluster.EndFaults();
            await service.FinishAsync(append, get);
            cluster.PatienceRule = Rules.AfterFaults;
            service.CheckAppends("k", await clients[1].GetAsync("k"));
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A former backup that returns gets the operations that it missed, and has them when the primary crashes.</summary>
    /// <remarks>Usual bugs: the primary doesn't send the data to a server that was its backup before; that server continues with its old
    /// data.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_returning_backup_gets_what_it_missed(PbCluster cluster)
    {
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        for (var round = 0; round < 4; round++)
        {
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            await client.AppendAsync("k", Appends.Text(client.Id, (2 * round) + 1));
            // The backup stays alive, and doesn't learn that it was removed from the view.
            service.Cut(backup, [service.ViewService, primary]);
            await service.ViewAsync("a primary without a backup", now => now.Backup is null);
            cluster.PatienceRule = Rules.Failover;
            await client.AppendAsync("k", Appends.Text(client.Id, (2 * round) + 2));
            cluster.EndFaults();
            await service.SettleAsync();
            primary.Crash();
            service.CheckAppends("k", await client.GetAsync("k"));
            cluster.PatienceRule = Rules.Operation;
            cluster.EndFaults();
        }

        await service.ConcludeAsync();
    }

    /// <summary>A new backup that crashes at any step of the transfer is removed, and can become the backup again after its
    /// restart.</summary>
    /// <remarks>Usual bugs: the primary waits for its backup, and doesn't learn of newer views meanwhile; it doesn't repeat the messages
    /// that it sent to the crashed server.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_new_backup_can_crash_at_any_step_of_the_transfer(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 2);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var backup = service.Node((await service.SettleAsync()).Backup);
            backup.Crash();
            await service.ViewAsync("a primary without a backup", now => now.Backup is null);
            await cluster.PassAsync(3 * Pace.Ping);
            backup.Start();
            var kind = random.Next(3) == 0 ? EffectKind.Send : EffectKind.Reply;
            var crash = backup.CrashAtEffect(kind, random.Next(1, 5), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await Task.WhenAny(crash, cluster.PassAsync(2.Seconds()));
            await cluster.PassAsync(random.Next(2) == 0 ? TimeSpan.Zero : random.Between(TimeSpan.Zero, 1.Seconds()));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>If the primary crashes during the transfer, the new backup takes over only if it has all data; otherwise, no server
    /// answers.</summary>
    /// <remarks>Each round has a new service. Usual bugs: the primary acknowledges the view before the data have arrived, so an empty
    /// server takes over; a backup accepts operations before it has the data.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_primary_that_crashes_during_the_transfer_loses_nothing(PbCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            using var story = cluster.World.Announce("a client appends three times, and another server starts");
            var random = cluster.RandomFor(round);
            var service = cluster.NewService();
            // In every second round, the primary is promoted first, and gets its backup in the same view.
            var isPromoted = round % 2 == 1;
            var client = (await service.StartAsync(servers: isPromoted ? 2 : 1, clients: 1))[0];
            for (var number = 1; number <= 3; number++)
                await client.AppendAsync("k", Appends.Text(client.Id, number));
            var primary = service.Servers[0];
            service.AddServers(1);
            if (isPromoted)
            {
                var before = await service.SettleAsync();
                primary = service.Node(before.Backup);
                cluster.World.Announce("the primary crashes, so its backup takes over, with the idle server as the new backup");
                service.Node(before.Primary).Crash();
                await service.ViewAsync("the backup to become the primary", now => now.Primary == before.Backup);
            }

            cluster.Patience = null;
            var link = (BackupLink)random.Next(3);
            cluster.World.Announce(StoryOf(link, isPromoted ? "a promoted primary" : "the first primary"));
            var crash = CrashInTransfer(cluster, service, primary, link, random);
            var underWay = cluster.RunAsync(async () =>
            {
                // The transfer begins with this view. A slow view service may never get there, because the primary crashes first.
                while ((await service.ViewAsync()).Backup is null)
                    await cluster.PassAsync(10.Milliseconds());
                for (var number = 4; number <= 6; number++)
                    await client.AppendAsync("k", Appends.Text(client.Id, number));
                service.CheckAppends("k", await client.GetAsync("k"));
            });
            await Task.WhenAny(crash, cluster.PassAsync(2.Seconds()));
            // By now the new backup has taken over, or it never will.
            await cluster.PassAsync(4.Seconds());
            cluster.Network.Heal();
            var view = await service.ViewAsync();
            if (view.Primary is not null && service.Node(view.Primary) != primary)
            {
                await service.FinishAsync(underWay);
                var last = client.GetAsync("k");
                await service.FinishAsync(last);
                service.CheckAppends("k", await last);
            }

            service.CheckHistory();
        }
    }

    /// <summary>Data that arrive at the backup twice or late, even in a later view, don't overwrite newer operations.</summary>
    /// <remarks>Usual bug: a second copy of the data overwrites operations that the backup has executed since.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.13.0")]
    public async Task Late_data_overwrite_nothing(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            if (random.Next(2) == 0)
                service.Cut(backup, service.ViewService);
            else
                backup.Crash();
            if (!backup.IsUp)
                await service.RemovedAsync(view.Backup);
            cluster.Profile = Networks.TwiceAndLate;
            await service.ViewAsync("a primary without a backup", now => now.Backup is null, Durations.LateView);
            await cluster.PassAsync(random.Between(200.Milliseconds(), 500.Milliseconds()));
            if (!backup.IsUp)
                backup.Start();
            cluster.Network.Heal();
            await service.ViewAsync("a new backup", now => now.Backup is not null, Durations.LateView);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
            cluster.Profile = cluster.Reliable;
            await service.SettleAsync();
            // Late messages arrive while the backup is the primary.
            if (random.Next(2) == 0)
                primary.Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Seconds()));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        await cluster.PassAsync(Durations.LateMessages);
        await service.ConcludeAsync();
    }

    /// <summary>A backup refuses data that were sent in an earlier view, and accepts those of the current one.</summary>
    /// <remarks>The server was removed while the data were under way, and is the backup again when they arrive. Usual bug: a backup accepts
    /// any data, and then ignores the right ones because it expects data only once in a view.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_backup_refuses_data_of_an_earlier_view(PbCluster cluster)
    {
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            await client.AppendAsync("k", Appends.Text(client.Id, (2 * round) + 1));
            await TakeOutAsync(service, backup, random);
            cluster.Network.SetLatency(primary, backup, 2.Seconds(), 3500.Milliseconds());
            await TakeInAsync(service, backup);
            // The primary learns of the view, and sends the data.
            await cluster.PassAsync(random.Between(200.Milliseconds(), 400.Milliseconds()));
            await TakeOutAsync(service, backup, random);
            cluster.PatienceRule = Rules.Failover;
            await client.AppendAsync("k", Appends.Text(client.Id, (2 * round) + 2));
            // Messages under way still arrive, but no new ones.
            cluster.Network.Cut(primary, backup);
            await TakeInAsync(service, backup);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 4.Seconds()));
            cluster.EndFaults();
            await service.SettleAsync();
            primary.Crash();
            service.CheckAppends("k", await client.GetAsync("k"));
            cluster.PatienceRule = Rules.Operation;
            cluster.EndFaults();
        }

        await service.ConcludeAsync();
    }

    /// <summary>Operations that clients do during a slow or large transfer, or while another server replaces the backup, are not lost when
    /// the primary crashes. Nor is any key, if a transfer without operations loses a chunk or the reply to it.</summary>
    /// <remarks>Usual bugs: an operation during the transfer is neither part of the data nor sent after them; the primary counts the
    /// confirmation of a former backup, although the new one got the data without the operation; a lost chunk of the data is not
    /// sent again, or a repeated one counts twice.</remarks>
    [Scenario(Part = "B", LimitSeconds = 1200, ChangedIn = "1.13.0")]
    public async Task Operations_during_the_transfer_are_not_lost(PbCluster cluster)
    {
        cluster.World.Announce("clients append while the backup leaves, and returns over a slow link; then the primary crashes");
        await TakeInUnderLoadAsync(
            cluster,
            (view, primary, backup) => cluster.Network.SetLatency(primary, backup, 10.Milliseconds(), 90.Milliseconds()));
        cluster.World.Announce("clients append while another server replaces the backup; then the primary crashes");
        await ChangeUnderLoadAsync(cluster, servers: 3, ReplaceAsync);
        cluster.World.Announce("a client appends while a new backup gets 300 keys; then the primary crashes");
        await LargeTransfer.RunAsync(cluster, ReplicationMode.Synchronous);
        cluster.World.Announce("300 keys pass through two transfers: one loses its first chunk, and the other the reply to it");
        await LargeTransfer.LoseMessagesAsync(cluster);
    }

    /// <summary>A primary that learns of its new backup doesn't return to an older view when a late reply to an earlier ping
    /// arrives.</summary>
    /// <remarks>Usual bug: the server takes the view that arrived last for the newest.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task A_primary_does_not_return_to_an_older_view(PbCluster cluster) => TakeInUnderLoadAsync(
        cluster,
        (view, primary, backup) => cluster.Network.SetLatency(view, primary, 1.Milliseconds(), 450.Milliseconds()));

    private static string StoryOf(Retry retry) => retry switch
    {
        Retry.AtOnce => "two clients whose answers were lost can ask again, now that a new backup has taken over",
        Retry.AfterLongCut => "two clients whose answers were lost stay cut off for 45 s, and then reach the new primary",
        _ => "a client restarts and appends 400 times; then two whose answers were lost reach the new primary",
    };

    private static string StoryOf(BackupLink link, string primary) => link switch
    {
        BackupLink.Cut => $"{primary} is cut off from its new backup, and then crashes",
        BackupLink.Slow => $"a new backup joins over a slow link, and {primary} crashes at one of its next requests",
        _ => $"a new backup joins, and {primary} crashes at one of its next requests",
    };

    // After each restart, the client counts as a new one, and its number must differ from all others.
    private static async Task RestartOftenAsync(KvClient client, Appends appends)
    {
        for (var times = 0; times < 400; times++)
        {
            client.Crash();
            client.Restart();
            await appends.NextAsync(client);
        }
    }

    // The backup crashes, or is alive but can't be heard. In neither case does it learn that it was removed.
    private static async Task TakeOutAsync(Service service, SimulatedNode backup, Random random)
    {
        if (random.Next(2) == 0)
            backup.Crash();
        else
            service.Cut(backup, service.ViewService);
        await service.ViewAsync("a primary without a backup", now => now.Backup is null);
    }

    private static async Task TakeInAsync(Service service, SimulatedNode backup)
    {
        if (!backup.IsUp)
            backup.Start();
        service.Cluster.Network.Join(backup, service.ViewService);
        service.Cluster.Network.Join(service.ViewService, backup);
        await service.ViewAsync("a new backup", now => now.Backup is not null);
    }

    // The view service doesn't hear the backup, but the primary does. Its last confirmation is often under way when the new backup has the
    // data.
    private static async Task ReplaceAsync(Service service, View view, Random random)
    {
        var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
        service.Cluster.Network.SetLatency(backup, primary, 10.Milliseconds(), 100.Milliseconds());
        service.Cut(backup, service.ViewService);
        await service.ViewAsync("another server as the backup", now => now.Backup is not null && now.Backup != view.Backup);
    }

    private static Task TakeInUnderLoadAsync(PbCluster cluster, Action<SimulatedNode, SimulatedNode, SimulatedNode> slowDown) =>
        ChangeUnderLoadAsync(cluster, servers: 2, async (service, view, random) =>
        {
            var backup = service.Node(view.Backup);
            await TakeOutAsync(service, backup, random);
            await cluster.PassAsync(3 * Pace.Ping);
            slowDown(service.ViewService, service.Node(view.Primary), backup);
            await cluster.PassAsync(500.Milliseconds());
            await TakeInAsync(service, backup);
        });

    private static async Task ChangeUnderLoadAsync(PbCluster cluster, int servers, Func<Service, View, Random, Task> change)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers, clients: 3);
        var appends = new Appends(service, "k");
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            cluster.Patience = null;
            var isOver = false;
            List<Task> loops = [.. clients.Select(client => cluster.RunAsync(async () =>
            {
                while (!isOver)
                {
                    await appends.NextAsync(client);
                    await cluster.PassAsync(15.Milliseconds());
                }
            }))];
            await change(service, view, random);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 1.Seconds()));
            // If the primary crashed before it acknowledged the view, the backup would rightly not succeed it.
            cluster.Network.Heal();
            await service.SettleAsync();
            service.Node(view.Primary).Crash();
            isOver = true;
            await service.FinishAsync(loops);
            cluster.PatienceRule = Rules.Failover;
            service.CheckAppends("k", await clients[0].GetAsync("k"));
            cluster.PatienceRule = Rules.Operation;
            cluster.EndFaults();
        }

        await service.ConcludeAsync();
    }

    // The data arrive quickly, slowly, or never, however long the primary keeps pinging.
    private static async Task CrashInTransfer(PbCluster cluster, Service service, SimulatedNode primary, BackupLink link, Random random)
    {
        var added = service.Servers[service.Servers.Count - 1];
        if (link == BackupLink.Cut)
        {
            service.Cut(primary, added);
            await cluster.PassAsync(random.Between(200.Milliseconds(), 1500.Milliseconds()));
            primary.Crash();
            return;
        }

        if (link == BackupLink.Slow)
            cluster.Network.SetLatency(primary, added, 50.Milliseconds(), 300.Milliseconds());
        await primary.CrashAtEffect(EffectKind.Send, random.Next(1, 9), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
    }
}
