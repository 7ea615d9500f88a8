namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: checks that a primary server copies all its data to a new backup (the <i>transfer</i>), even amid crashes, late
/// messages and concurrent operations.</summary>
/// <remarks>
/// <para>A view service names the primary and the backup in numbered <i>views</i>, and replaces a server whose pings stop. The primary
/// <i>acknowledges</i> a view once its backup has the data. The tests can't look inside a backup, so most rounds go like this:</para>
/// <list type="number">
/// <item>Get a new backup, for example by restarting the old one (servers have no disk). Disturb the transfer that follows.</item>
/// <item>Repair the network, and wait for an acknowledged view (<c>SettleAsync</c>). Only then may the backup be promoted.</item>
/// <item>Crash the primary, and read from the former backup to see whether it has everything.</item>
/// <item>Call <c>EndFaults</c>, which restarts the crashed primary, so that the next round has two servers again.</item>
/// </list>
/// <para>An operation gets the time limit that is set when it begins. So set <c>PatienceRule</c> to <c>Rules.Failover</c> (8 s) before an
/// operation that spans a view change, and back to <c>Rules.Operation</c> (1 s) afterwards. If a fault can block the operation
/// indefinitely, set <c>Patience = null</c>, and await it with <c>FinishAsync</c> after the faults.</para>
/// <para><c>LimitSeconds</c> raises the limit on a trial's virtual time.</para>
/// </remarks>
public sealed class TransferScenarios
{
    // The moment at which the clients whose replies were lost can resend their requests.
    private enum Retry
    {
        AtOnce,
        AfterLongCut,
        AfterManyClients,
    }

    // The link from the primary to its new backup. A random index picks the value, so reordering these changes the trials.
    private enum BackupLink
    {
        Cut,
        Slow,
        Fast,
    }

    /// <summary>An append whose reply was lost is not executed again by a new backup that has since become the primary.</summary>
    /// <remarks>Both servers that executed the append crash before its client can retry, so their successor knows of the append only
    /// through the transfer. A get whose reply was lost is retried, too. Usual bugs:
    /// <list type="bullet">
    /// <item>A new backup gets the data, but not the numbers of the clients' last operations, or not the results of those
    /// operations.</item>
    /// <item>The servers forget a client after some time, or if many others come.</item>
    /// <item>Two clients have the same ID.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B", LimitSeconds = 1200, ChangedIn = "1.9.0")]
    public async Task A_new_backup_recognizes_a_retry(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        foreach (var (round, retry) in new[] { (1, Retry.AtOnce), (2, Retry.AfterLongCut), (3, Retry.AfterManyClients) })
        {
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            // Clients 0 and 2 will lose their replies, so let their clerks (client libraries) find the primary first. Client 1 watches the
            // value.
            await clients[0].GetAsync("k");
            await clients[2].GetAsync("k");
            using var phase = cluster.World.Announce("two clients begin an append and a get, and the servers' replies are lost");
            // Network.Cut cuts one direction only, so the requests still arrive.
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
            // Give the get time to be executed, too.
            await cluster.PassAsync(10.Milliseconds());
            cluster.World.Announce("while two clients lack their answers, the backup crashes and is replaced; then the primary crashes");
            service.AddServers(1);
            // With no server listed, ReachOnly cuts a client off from all of them, including the new one. So no retry arrives early.
            clients[0].ReachOnly();
            clients[2].ReachOnly();
            backup.Crash();
            var nextView = await service.SettleAsync();
            primary.Crash();
            await service.ViewAsync("the new backup to become the primary", now => now.Primary == nextView.Backup);
            cluster.World.Announce(DescribeRetry(retry));
            // After failing for this long, a clerk that doubles its pause without limit can sleep past the time limit of FinishAsync.
            if (retry == Retry.AfterLongCut)
                await cluster.PassAsync(45.Seconds());
            // Catch servers that remember only so many clients, or that forget a client which has been silent for a while.
            if (retry == Retry.AfterManyClients)
            {
                await RestartOftenAsync(clients[1], new Appends(service, "k"));
                await cluster.PassAsync(25.Seconds());
            }

            cluster.EndFaults();
            await service.FinishAsync(append, get);
            cluster.PatienceRule = Rules.AfterFaults;
            // CheckAppends demands that the value has every answered append once, and each client's appends in order. Each append needs a
            // unique text from Appends.
            service.CheckAppends("k", await clients[1].GetAsync("k"));
            cluster.PatienceRule = Rules.Operation;
        }

        // Crashes two primaries in turn, reads every key after each crash, and checks that all operations were linearizable.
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
            // service.Cut cuts both directions. The backup stays alive, and doesn't learn that it was removed from the view.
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
    /// <remarks>Usual bugs: the primary waits for its backup, and doesn't learn of newer views meanwhile; it doesn't resend the messages
    /// that it sent to the crashed server.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_new_backup_can_crash_at_any_step_of_the_transfer(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 2);
        cluster.Patience = null;
        // In the background, the clients keep doing random gets, puts and appends on these keys.
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var backup = service.Node((await service.SettleAsync()).Backup);
            // Restart the backup, so that it rejoins empty and needs a transfer. The pause lets the primary learn that it has no backup.
            backup.Crash();
            await service.ViewAsync("a primary without a backup", now => now.Backup is null);
            await cluster.PassAsync(3 * Pace.Ping);
            backup.Start();
            // Plan another crash, just before or after one of the backup's first few requests (Send) or replies. The wait is limited,
            // because the backup may never send enough of them.
            var kind = random.Next(3) == 0 ? EffectKind.Send : EffectKind.Reply;
            var crash = backup.CrashAtEffect(kind, random.Next(1, 5), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await Task.WhenAny(crash, cluster.PassAsync(2.Seconds()));
            await cluster.PassAsync(random.Next(2) == 0 ? TimeSpan.Zero : random.Between(TimeSpan.Zero, 1.Seconds()));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        await service.ConcludeAsync();
    }

    /// <summary>If the primary crashes during the transfer, the new backup takes over only if it has all the data; otherwise, no server
    /// answers.</summary>
    /// <remarks>The crash can stop a service forever, so each round starts a new service, and abandons the previous one with any operation
    /// that is still pending. Usual bugs: the primary acknowledges the view before the data has arrived, so an empty server takes over; a
    /// backup accepts operations before it has the data.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_primary_that_crashes_during_the_transfer_loses_nothing(PbCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            using var phase = cluster.World.Announce("a client appends three times, and another server starts");
            var random = cluster.RandomFor(round);
            var service = cluster.NewService();
            // Even rounds: A is the only server, B joins as its backup, and A crashes while it sends the data to B.
            // Odd rounds: A and B are primary and backup, and C joins as an idle server. A crashes, so one view change makes B the primary
            // and C its backup. Then B, the promoted primary, crashes while it sends the data to C.
            var isPromoted = round % 2 == 1;
            var client = (await service.StartAsync(servers: isPromoted ? 2 : 1, clients: 1))[0];
            for (var number = 1; number <= 3; number++)
                await client.AppendAsync("k", Appends.Text(client.Id, number));
            var primary = service.Servers[0];
            service.AddServers(1);
            if (isPromoted)
            {
                var firstView = await service.SettleAsync();
                primary = service.Node(firstView.Backup);
                cluster.World.Announce("the primary crashes, so its backup takes over, with the idle server as the new backup");
                service.Node(firstView.Primary).Crash();
                await service.ViewAsync("the backup to become the primary", now => now.Primary == firstView.Backup);
            }

            cluster.Patience = null;
            var link = (BackupLink)random.Next(3);
            cluster.World.Announce(DescribeCrash(link, isPromoted ? "a promoted primary" : "the first primary"));
            var crash = CrashInTransferAsync(cluster, service, primary, link, random);
            var clientWork = cluster.RunAsync(async () =>
            {
                // Wait for a view with a backup, which starts the transfer. With a slow view service, the primary may crash first. Then
                // this loop may never end, which is harmless: clientWork is awaited only if another server takes over.
                while ((await service.ViewAsync()).Backup is null)
                    await cluster.PassAsync(10.Milliseconds());
                for (var number = 4; number <= 6; number++)
                    await client.AppendAsync("k", Appends.Text(client.Id, number));
                service.CheckAppends("k", await client.GetAsync("k"));
            });
            await Task.WhenAny(crash, cluster.PassAsync(2.Seconds()));
            // This exceeds the time allowed for replacing a crashed primary (Rules.NextViewAfterStep). So afterwards, the new backup has
            // either taken over, or it never will.
            await cluster.PassAsync(4.Seconds());
            cluster.Network.Heal();
            var view = await service.ViewAsync();
            // If another server has taken over, it must answer, and must have every append. Otherwise the service may stay silent.
            if (view.Primary is not null && service.Node(view.Primary) != primary)
            {
                await service.FinishAsync(clientWork);
                var finalGet = client.GetAsync("k");
                await service.FinishAsync(finalGet);
                service.CheckAppends("k", await finalGet);
            }

            service.CheckHistory();
        }
    }

    /// <summary>A transfer that arrives at the backup twice or late, even in a later view, doesn't overwrite newer operations.</summary>
    /// <remarks>Usual bug: a second copy of the data overwrites operations that the backup has executed since the first.</remarks>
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
            // Make the backup leave the view, so that its return needs a transfer.
            if (random.Next(2) == 0)
                service.Cut(backup, service.ViewService);
            else
                backup.Crash();
            // The next profile delays pings, so first wait until a crashed backup has left the view. Otherwise the view service could take
            // the primary for dead instead, although it has the only copy of the data.
            if (!backup.IsUp)
                await service.RemovedAsync(view.Backup);
            cluster.Profile = Networks.TwiceAndLate;
            // LateView is a longer time limit, because late pings make a dead server look alive.
            await service.ViewAsync("a primary without a backup", now => now.Backup is null, Durations.LateView);
            await cluster.PassAsync(random.Between(200.Milliseconds(), 500.Milliseconds()));
            // The backup returns, and gets the data while messages are duplicated and delayed.
            if (!backup.IsUp)
                backup.Start();
            // Heal undoes the cut, but keeps the profile. EndFaults would make the network reliable too early.
            cluster.Network.Heal();
            await service.ViewAsync("a new backup", now => now.Backup is not null, Durations.LateView);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
            cluster.Profile = cluster.Reliable;
            await service.SettleAsync();
            // Sometimes promote the backup, so that the remaining late messages reach it as the primary.
            if (random.Next(2) == 0)
                primary.Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Seconds()));
            cluster.EndFaults();
        }

        await load.FinishAsync();
        // Let the last delayed messages arrive, so that the final check sees any harm they do.
        await cluster.PassAsync(Durations.LateMessages);
        await service.ConcludeAsync();
    }

    /// <summary>A backup refuses data that was sent in an earlier view, and accepts the data of the current view.</summary>
    /// <remarks>The backup is removed while a transfer is in flight, and is the backup again when that outdated transfer arrives. Usual
    /// bug: a backup accepts any transfer, and then ignores the right one because it expects only one per view.</remarks>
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
            // Start a transfer that takes seconds to arrive.
            await RemoveBackupAsync(service, backup, random);
            cluster.Network.SetLatency(primary, backup, 2.Seconds(), 3500.Milliseconds());
            await RejoinAsBackupAsync(service, backup);
            // Give the primary time to learn of the view and send the data.
            await cluster.PassAsync(random.Between(200.Milliseconds(), 400.Milliseconds()));
            // Remove the backup again, and append, which makes the data in flight outdated.
            await RemoveBackupAsync(service, backup, random);
            cluster.PatienceRule = Rules.Failover;
            await client.AppendAsync("k", Appends.Text(client.Id, (2 * round) + 2));
            // Messages in flight still arrive, but new ones don't. So the outdated transfer can arrive before the current one.
            cluster.Network.Cut(primary, backup);
            await RejoinAsBackupAsync(service, backup);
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

    /// <summary>No operation or key is lost in a transfer that is slow, is large, loses a message, or goes to a replacement
    /// backup.</summary>
    /// <remarks>The four announced phases are independent, and each starts its own service. Usual bugs:
    /// <list type="bullet">
    /// <item>An operation during the transfer is neither part of the data nor sent after it.</item>
    /// <item>The primary counts the confirmation of a former backup, although the new backup got the data without that operation.</item>
    /// <item>A primary that sends its data in chunks doesn't resend a lost chunk, or a repeated chunk counts twice.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B", LimitSeconds = 1200, ChangedIn = "1.13.0")]
    public async Task Operations_during_the_transfer_are_not_lost(PbCluster cluster)
    {
        cluster.World.Announce("clients append while the backup leaves, and returns over a slow link; then the primary crashes");
        await RejoinUnderLoadAsync(
            cluster,
            (viewService, primary, backup) => cluster.Network.SetLatency(primary, backup, 10.Milliseconds(), 90.Milliseconds()));
        cluster.World.Announce("clients append while another server replaces the backup; then the primary crashes");
        await ChangeBackupUnderLoadAsync(cluster, servers: 3, ReplaceBackupAsync);
        cluster.World.Announce("a client appends while a new backup gets 300 keys; then the primary crashes");
        await LargeTransfer.RunAsync(cluster, ReplicationMode.Synchronous);
        cluster.World.Announce("300 keys pass through two transfers: one loses its first chunk, and the other the reply to it");
        await LargeTransfer.LoseMessagesAsync(cluster);
    }

    /// <summary>A primary that has learned of its new backup doesn't return to an older view when a late reply to an earlier ping
    /// arrives.</summary>
    /// <remarks>The view service's replies to the primary are delayed by up to several ping intervals, so they overtake each other. A
    /// primary that goes back to the view without a backup would stop forwarding operations. Usual bug: the server assumes that the view
    /// that arrived last is the newest.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task A_primary_does_not_return_to_an_older_view(PbCluster cluster) => RejoinUnderLoadAsync(
        cluster,
        (viewService, primary, backup) => cluster.Network.SetLatency(viewService, primary, 1.Milliseconds(), 450.Milliseconds()));

    private static string DescribeRetry(Retry retry) => retry switch
    {
        Retry.AtOnce => "two clients whose answers were lost can ask again, now that a new backup has taken over",
        Retry.AfterLongCut => "two clients whose answers were lost stay cut off for 45 s, and then reach the new primary",
        _ => "a client restarts and appends 400 times; then two whose answers were lost reach the new primary",
    };

    private static string DescribeCrash(BackupLink link, string primary) => link switch
    {
        BackupLink.Cut => $"{primary} is cut off from its new backup, and then crashes",
        BackupLink.Slow => $"a new backup joins over a slow link, and {primary} crashes at one of its next requests",
        _ => $"a new backup joins, and {primary} crashes at one of its next requests",
    };

    // A restarted clerk counts as a new client, so this shows the servers hundreds of clients. Among so many, two IDs are likely to be
    // equal if they have only 16 bits. DescribeRetry quotes this count, and the length of the long cut.
    private static async Task RestartOftenAsync(KvClient client, Appends appends)
    {
        for (var times = 0; times < 400; times++)
        {
            client.Crash();
            client.Restart();
            await appends.NextAsync(client);
        }
    }

    // Makes the backup leave the view, by crashing it or by cutting it off from the view service. In neither case does it learn that it was
    // removed.
    private static async Task RemoveBackupAsync(Service service, SimulatedNode backup, Random random)
    {
        if (random.Next(2) == 0)
            backup.Crash();
        else
            service.Cut(backup, service.ViewService);
        await service.ViewAsync("a primary without a backup", now => now.Backup is null);
    }

    private static async Task RejoinAsBackupAsync(Service service, SimulatedNode backup)
    {
        if (!backup.IsUp)
            backup.Start();
        service.Cluster.Network.Join(backup, service.ViewService);
        service.Cluster.Network.Join(service.ViewService, backup);
        await service.ViewAsync("a new backup", now => now.Backup is not null);
    }

    // Makes an idle server replace the backup, which is cut off from the view service but still replies, slowly, to the primary. So the old
    // backup's last confirmation is often still in flight when the new backup already has the data.
    private static async Task ReplaceBackupAsync(Service service, View view, Random random)
    {
        var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
        service.Cluster.Network.SetLatency(backup, primary, 10.Milliseconds(), 100.Milliseconds());
        service.Cut(backup, service.ViewService);
        await service.ViewAsync("another server as the backup", now => now.Backup is not null && now.Backup != view.Backup);
    }

    // The backup leaves the view and returns while clients append. Before it returns, slowDown is called with the view service, the primary
    // and the backup, to delay a link between them.
    private static Task RejoinUnderLoadAsync(PbCluster cluster, Action<SimulatedNode, SimulatedNode, SimulatedNode> slowDown) =>
        ChangeBackupUnderLoadAsync(cluster, servers: 2, async (service, view, random) =>
        {
            var backup = service.Node(view.Backup);
            await RemoveBackupAsync(service, backup, random);
            // Let the primary learn that it has no backup.
            await cluster.PassAsync(3 * Pace.Ping);
            slowDown(service.ViewService, service.Node(view.Primary), backup);
            await cluster.PassAsync(500.Milliseconds());
            await RejoinAsBackupAsync(service, backup);
        });

    // While three clients keep appending, lets changeBackup bring about a view with a new backup. Then crashes the primary, and checks that
    // the new backup has every append.
    private static async Task ChangeBackupUnderLoadAsync(PbCluster cluster, int servers, Func<Service, View, Random, Task> changeBackup)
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
            await changeBackup(service, view, random);
            await cluster.PassAsync(random.Between(500.Milliseconds(), 1.Seconds()));
            // Let the primary acknowledge the view before it crashes. Otherwise the view service would rightly refuse to promote the
            // backup.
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

    // Crashes the primary around the transfer to the newest server. If the link is cut, the data never arrives, however long the primary
    // keeps pinging. Otherwise the crash comes just before or after one of the primary's next few requests.
    private static async Task CrashInTransferAsync(
        PbCluster cluster, Service service, SimulatedNode primary, BackupLink link, Random random)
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
