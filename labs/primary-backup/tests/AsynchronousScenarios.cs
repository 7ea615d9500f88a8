namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part C: the same service, but the primary answers before its backup has the operation. The checks of part B show which
/// guarantees are lost and which remain.</summary>
public sealed class AsynchronousScenarios
{
    private static readonly TimeSpan Way = Durations.SlowLink;

    /// <summary>An asynchronous append is faster than a synchronous one by the round trip to the backup.</summary>
    /// <remarks>Each message between primary and backup takes 45 ms. Usual bugs: the asynchronous primary waits for its backup; the
    /// synchronous one doesn't, or has a timeout that is too short for a slow link.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task Asynchronous_answers_save_a_round_trip(PbCluster cluster)
    {
        var waits = new List<TimeSpan>();
        foreach (var mode in new[] { ReplicationMode.Synchronous, ReplicationMode.Asynchronous })
        {
            var service = cluster.NewService(mode);
            var client = (await service.StartAsync(servers: 2, clients: 1))[0];
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            cluster.Network.SetLatency(primary, backup, Way, Way + 1.Milliseconds());
            cluster.Network.SetLatency(backup, primary, Way, Way + 1.Milliseconds());
            await client.GetAsync("k");
            var start = cluster.World.Now;
            for (var number = 1; number <= 20; number++)
                await client.AppendAsync("k", Appends.Text(client.Id, number));
            waits.Add((cluster.World.Now - start) / 20);
            service.CheckAppends("k", await client.GetAsync("k"));
            await service.ConcludeAsync();
        }

        var (synchronous, asynchronous) = (waits[0], waits[1]);
        cluster.World.Note($"an append takes {synchronous.TotalMilliseconds:0.0} ms synchronously and {asynchronous.TotalMilliseconds:0.0} ms asynchronously");
        Rules.Consent.Check(
            synchronous >= 2 * Way,
            $"a synchronous append returned after {synchronous.TotalMilliseconds:0.0} ms, but a round trip to the backup takes {2 * Way.TotalMilliseconds} ms");
        Rules.FastAppend.Check(
            cluster.World,
            (long)asynchronous.TotalMicroseconds,
            "microseconds for an asynchronous append",
            "check what an append waits for");
    }

    /// <summary>In asynchronous mode, an answered append is lost if the primary crashes before its backup has it; in synchronous mode,
    /// nothing is lost.</summary>
    /// <remarks>The scenario passes only if the asynchronous append is really lost, and the earlier ones are not. Usual bug: the
    /// asynchronous primary waits for its backup before it answers.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task An_asynchronous_primary_can_lose_answered_appends(PbCluster cluster)
    {
        foreach (var mode in new[] { ReplicationMode.Asynchronous, ReplicationMode.Synchronous })
        {
            var random = cluster.RandomFor(0);
            var service = cluster.NewService(mode);
            var clients = await service.StartAsync(servers: 3, clients: 2);
            var (writer, reader) = (clients[0], clients[1]);
            for (var number = random.Next(1, 5); number > 0; number--)
                await writer.AppendAsync("before", Appends.Text(writer.Id, number));
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            var before = await writer.GetAsync("before");
            await cluster.PassAsync(Durations.Lag + random.Between(TimeSpan.Zero, 200.Milliseconds()));
            cluster.Network.Cut(primary, backup);
            var isAsynchronous = mode == ReplicationMode.Asynchronous;
            cluster.PatienceRule = isAsynchronous ? Rules.Operation : null;
            var write = writer.AppendAsync("k", Appends.Text(writer.Id, 1));
            if (isAsynchronous)
                await write;
            else
                await service.StaysOpenAsync(write, "the backup does not have the data", writer);
            primary.Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            cluster.Patience = null;
            await service.FinishAsync(write);
            cluster.PatienceRule = Rules.Failover;
            var value = await reader.GetAsync("k");
            if (!isAsynchronous)
            {
                service.CheckAppends("k", value);
                service.CheckHistory();
                continue;
            }

            Rules.OnlyLatestLost.WithHints("nothing-lost").Check(
                value.Length == 0 && !service.IsLinearizable(),
                $"the new primary returns \"{value}\", although the old primary could not have sent it that append");
            await reader.GetsAsync("before", before, "hole");
        }
    }

    /// <summary>A primary that doesn't know that it was replaced returns old values in asynchronous mode, and doesn't answer in synchronous
    /// mode.</summary>
    /// <remarks>Usual bug: the primary asks its backup before each get in asynchronous mode, too, so gets are not faster.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task An_asynchronous_old_primary_returns_old_values(PbCluster cluster)
    {
        foreach (var mode in new[] { ReplicationMode.Asynchronous, ReplicationMode.Synchronous })
        {
            var random = cluster.RandomFor(0);
            var service = cluster.NewService(mode);
            var clients = await service.StartAsync(servers: 3, clients: 2);
            var (asker, writer) = (clients[0], clients[1]);
            await writer.PutAsync("k", "old");
            var view = await service.SettleAsync();
            await asker.GetsAsync("k", "old");
            await cluster.PassAsync(Durations.Lag);
            var old = service.Node(view.Primary);
            service.Cut(old, service.ViewService);
            asker.ReachOnly(old);
            cluster.Network.Cut(service.ViewService, asker.Node);
            // In asynchronous mode, no other server may tell the old primary that it was replaced.
            if (mode == ReplicationMode.Asynchronous)
                service.Cut(old, service.Except(old));
            else if (random.Next(2) == 0)
                service.Cut(old, service.Node(view.Backup));
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            writer.ReachOnly(service.Node(view.Backup));
            cluster.PatienceRule = Rules.Failover;
            await writer.GetsAsync("k", "old", mode == ReplicationMode.Asynchronous ? "hole" : "lost");
            await writer.PutAsync("k", "new");
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 500.Milliseconds()));
            if (mode == ReplicationMode.Asynchronous)
            {
                // However long it hears nothing, it believes that it is the primary.
                await cluster.PassAsync(10.Seconds());
                cluster.PatienceRule = Rules.Operation;
                var value = await asker.GetAsync("k");
                Rules.OnlyLatestLost.WithHints("nothing-lost").Check(
                    value == "old" && !service.IsLinearizable(),
                    $"a deposed primary returned \"{value}\", but it can only have \"old\"");
                cluster.EndFaults();
                // Now it learns that it is idle, and refuses.
                await cluster.PassAsync(3 * Pace.Ping);
                cluster.PatienceRule = Rules.Failover;
                await asker.GetsAsync("k", "new", "old-primary");
                continue;
            }

            cluster.Patience = null;
            var get = asker.GetAsync("k");
            await service.StaysOpenAsync(get, "its client could reach only an old primary", asker);
            cluster.EndFaults();
            await service.FinishAsync(get);
            service.CheckHistory();
        }
    }

    /// <summary>If an asynchronous primary crashes, only the last appends can be lost: the rest are there in order, without a gap, and each
    /// only once.</summary>
    /// <remarks>Usual bugs: messages to the backup arrive in the wrong order; the primary doesn't repeat a lost message, and sends the next
    /// one; the backup executes a repeated message again; a new backup gets all data, and then again operations that they
    /// contain; the backup gets operations without their clients' numbers, or only the last one for each key, or nothing until no client
    /// asks.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task Only_the_last_appends_can_be_lost(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 3, clients: 1))[0];
        var (number, isShown) = (0, false);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var key = $"key {round}";
            cluster.EndFaults();
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            cluster.Network.SetLatency(primary, backup, 1.Milliseconds(), 60.Milliseconds());
            var isUnreliable = random.Next(2) == 0;
            if (isUnreliable)
                cluster.Profile = cluster.Unreliable;
            cluster.PatienceRule = Rules.UnreliableOperation;
            var first = number + 1;
            var count = random.Next(5, 25);
            for (var append = 0; append < count; append++)
                await client.AppendAsync(key, Appends.Text(client.Id, ++number));
            if (isUnreliable)
            {
                var afterLosses = await EndLossesAsync(service, view);
                // The view service may have missed so many pings that it has replaced a server.
                if (afterLosses != view)
                    continue;
            }

            // Sometimes the last appends have not arrived, and sometimes another server has become the backup.
            if (random.Next(3) == 0)
            {
                backup.Crash();
                await cluster.PassAsync(random.Between(700.Milliseconds(), 1.Seconds()));
                // The primary must have acknowledged the view with the next backup, or no server could succeed it.
                await WaitForAnotherBackupAsync(service, view.Backup);
                await cluster.PassAsync(5 * Pace.Ping);
            }

            var last = await service.ViewAsync();
            if (last.Primary != view.Primary || last.Backup is null || !service.Node(last.Backup).IsUp)
                continue;
            isShown = true;
            await service.AcknowledgedAsync(last);
            primary.Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == last.Backup);
            cluster.PatienceRule = Rules.Failover;
            var told = await client.GetAsync(key);
            var all = string.Concat(Enumerable.Range(first, count).Select(n => Appends.Text(client.Id, n)));
            Rules.OnlyLatestLost.Check(
                all.StartsWith(told, StringComparison.Ordinal),
                $"a failover lost an append of {client}, but kept later ones: \"{key}\" is {TraceText.Difference(told, all)}");
        }

        if (!isShown)
            throw new InconclusiveException("an unexpected server was the primary in every round");
        await RepeatAtTheNextPrimaryAsync(cluster);
        await CrashBeforeTransferAsync(cluster);
        await CrashUnderLoadAsync(cluster);
    }

    // Before one server crashes, the view service must hear from the other. Otherwise it could remove the only server with the data.
    // The cut keeps the backup from catching up meanwhile.
    private static async Task<View> EndLossesAsync(Service service, View view)
    {
        service.Cut(service.Node(view.Primary), service.Node(view.Backup));
        service.Cluster.Profile = service.Cluster.Reliable;
        await service.Cluster.PassAsync(3 * Pace.Ping);
        return await service.ViewAsync();
    }

    // The client never pauses for long, but the backup has each append after a second. And what it has is the beginning of all operations,
    // even if they use two keys.
    private static async Task CrashUnderLoadAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        var view = await service.SettleAsync();
        for (var number = 1; number <= 60; number++)
        {
            await client.AppendAsync("k", Appends.Text(client.Id, number));
            await cluster.PassAsync(cluster.RandomFor(number).Between(20.Milliseconds(), 30.Milliseconds()));
        }

        await SucceedAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        var told = await client.GetAsync("k");
        var due = string.Concat(Enumerable.Range(1, 5).Select(number => Appends.Text(client.Id, number)));
        Rules.OnlyLatestLost.Check(
            told.StartsWith(due, StringComparison.Ordinal),
            $"the new primary has only \"{told}\", although the appends {due} were answered over a second before the crash");

        cluster.EndFaults();
        view = await service.SettleAsync();
        var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
        cluster.Network.SetLatency(primary, backup, 10.Milliseconds(), 11.Milliseconds());
        cluster.Network.SetLatency(backup, primary, 10.Milliseconds(), 11.Milliseconds());
        for (var number = 1; number <= 5; number++)
        {
            await client.PutAsync("x", new string('|', number));
            await client.PutAsync("y", new string('|', number));
        }

        // By now, a primary that sends one operation after the other has sent the second one, but not the third.
        await cluster.PassAsync(25.Milliseconds());
        await SucceedAsync(service, view);
        var (x, y) = (await client.GetAsync("x"), await client.GetAsync("y"));
        Rules.OnlyLatestLost.Check(
            x.Length - y.Length is 0 or 1,
            $"a client wrote \"x\" and \"y\" in turn, but after a failover \"x\" has write {x.Length} and \"y\" has write {y.Length}");
    }

    // The backup has an append whose client got no answer. When it is the primary, and the client repeats the append, it must recognize it.
    private static async Task RepeatAtTheNextPrimaryAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        var view = await service.SettleAsync();
        await client.GetAsync("k");
        // The request arrives, but no reply does.
        cluster.Network.Cut(service.Node(view.Primary), client.Node);
        cluster.Patience = null;
        var append = client.AppendAsync("k", Appends.Text(client.Id, 1));
        await cluster.PassAsync(10.Milliseconds());
        client.ReachOnly();
        await cluster.PassAsync(Durations.Lag);
        await SucceedAsync(service, view);
        cluster.EndFaults();
        await service.FinishAsync(append);
        cluster.PatienceRule = Rules.Failover;
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    /// <summary>Appends that only a replaced primary had are lost, and don't come back when that server becomes the backup and then the
    /// primary again.</summary>
    /// <remarks>Usual bugs: a server that becomes the primary again sends messages that were left from its earlier time as primary; a
    /// former primary keeps its own data, or the numbers of its clients' operations, when it becomes the backup.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task Lost_appends_do_not_come_back(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var clients = await service.StartAsync(servers: 2, clients: 3);
        var (writer, reader, waiting) = (clients[0], clients[1], clients[2]);
        var number = 0;
        // A client may have to find the new primary first.
        cluster.PatienceRule = Rules.Failover;
        for (var round = 0; round < 2; round++)
        {
            var key = $"key {round}";
            var view = await service.SettleAsync();
            var (old, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            var kept = Appends.Text(writer.Id, ++number);
            await writer.AppendAsync(key, kept);
            await waiting.GetAsync(key);
            await cluster.PassAsync(Durations.Lag);

            service.Cut(old, [service.ViewService, successor]);
            writer.ReachOnly(old);
            service.Cut(writer.Node, service.ViewService);
            // The request of another client arrives, but no reply does.
            cluster.Network.Cut(old, waiting.Node);
            cluster.Patience = null;
            var repeated = waiting.AppendAsync($"repeated {round}", "once");
            await cluster.PassAsync(10.Milliseconds());
            service.Cut(waiting.Node, [service.ViewService, .. service.Servers]);
            cluster.PatienceRule = Rules.Failover;
            for (var lost = cluster.RandomFor(round).Next(1, 5); lost > 0; lost--)
                await writer.AppendAsync(key, Appends.Text(writer.Id, ++number));
            // The other server never has this key.
            await writer.PutAsync($"lost {round}", "lost");
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // A backup that doesn't know the new view yet would rightly accept the remaining messages of the old primary.
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.EndFaults();
            service.Cut(waiting.Node, [service.ViewService, .. service.Servers]);
            await service.SettleAsync();
            await reader.GetsAsync(key, kept, "hole");

            successor.Crash();
            await service.ViewAsync("the first primary to take over again", now => now.Primary == view.Primary);
            successor.Start();
            await service.SettleAsync();
            await reader.GetsAsync(key, kept, "hole");
            await reader.GetsAsync($"lost {round}", "", "hole");
            // The first primary has executed this append before, but without the backup, so the effect is lost.
            cluster.EndFaults();
            await service.FinishAsync(repeated);
            await reader.GetsAsync($"repeated {round}", "once", "lost");
            // The reader asks the restarted server first, which is empty.
            old.Crash();
            old.Start();
            await reader.GetsAsync(key, kept, "hole");
            cluster.EndFaults();
        }

        await ReturningPrimary.RunAsync(cluster);
    }

    /// <summary>As long as the primary stays in office, operations are linearizable in asynchronous mode, too, and the backup soon has all
    /// data.</summary>
    /// <remarks>Usual bugs: the backup executes a repeated message again; it is not brought up to date; operations during the transfer
    /// never reach a new backup; the primary keeps waiting for a dead backup; it drops operations if too many of them wait for its backup;
    /// a server doesn't wait long enough for the answer to a ping.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task Nothing_is_lost_while_the_primary_stays_the_same(PbCluster cluster)
    {
        var isShown = false;
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            var service = cluster.NewService(ReplicationMode.Asynchronous);
            var clients = await service.StartAsync(servers: 3, clients: 3);
            var view = await service.SettleAsync();
            cluster.Patience = null;
            var load = new KvWorkload(service, "a", "b") { PauseMax = 30.Milliseconds() };
            // This key gets only appends, because a put would hide missing ones.
            var appends = new KvWorkload(service, "c") { PauseMax = 30.Milliseconds(), IsOnlyAppends = true };
            load.Start(clients.Skip(1));
            appends.Start(clients.Take(1));
            await cluster.PassAsync(random.Between(300.Milliseconds(), 1.Seconds()));
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            backup.Crash();
            // Either messages are lost, or the next backup gets the data slowly, while clients continue.
            if (random.Next(2) == 0)
            {
                await service.RemovedAsync(view.Backup);
                cluster.Profile = cluster.Unreliable;
            }
            else
            {
                cluster.Network.SetLatency(primary, service.Except(primary, backup)[0], Way, Way + 1.Milliseconds());
            }

            await cluster.PassAsync(random.Between(1.Seconds(), 2.Seconds()));
            cluster.EndFaults();
            await load.FinishAsync();
            await appends.FinishAsync();

            // If the view service missed five pings in a row, the primary was replaced, and some operations may be lost.
            if ((await service.ViewAsync()).Primary != view.Primary)
                continue;
            isShown = true;
            // Without new operations, the backup can catch up.
            await service.ConcludeAsync();
        }

        if (!isShown)
            throw new InconclusiveException("the primary was replaced in every round");
        await AppendWithoutTheBackupAsync(cluster);
        await AppendBeforeTheBackupAsync(cluster);
        await LargeTransfer.RunAsync(cluster, ReplicationMode.Asynchronous);
    }

    // Both servers ping the view service, so the backup stays the backup. It must get everything when the link is repaired.
    private static async Task AppendWithoutTheBackupAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        var view = await service.SettleAsync();
        service.Cut(service.Node(view.Primary), service.Node(view.Backup));
        for (var number = 1; number <= 600; number++)
        {
            // However long it takes, the primary doesn't give an operation up.
            if (number == 4)
                await cluster.PassAsync(50.Seconds());
            await client.AppendAsync("k", Appends.Text(client.Id, number));
        }
        cluster.EndFaults();
        await cluster.PassAsync(Rules.Settled.Limit);
        await SucceedAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    // The first backup gets all data, so it must not wait for the operations before them. On this link they would take 27 s.
    private static async Task AppendBeforeTheBackupAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        for (var number = 1; number <= 300; number++)
            await client.AppendAsync("k", Appends.Text(client.Id, number));
        await cluster.PassAsync(Durations.Lag);
        service.AddServers(1);
        var (primary, backup) = (service.Servers[0], service.Servers[1]);
        cluster.Network.SetLatency(primary, backup, Way, Way + 1.Milliseconds());
        cluster.Network.SetLatency(backup, primary, Way, Way + 1.Milliseconds());
        // The view service is even farther away, so its answer takes longer than the time between two pings.
        foreach (var server in service.Servers)
        {
            cluster.Network.SetLatency(server, service.ViewService, 52.Milliseconds(), 55.Milliseconds());
            cluster.Network.SetLatency(service.ViewService, server, 52.Milliseconds(), 55.Milliseconds());
        }

        var view = await service.SettleAsync();
        await client.AppendAsync("k", Appends.Text(client.Id, 301));
        await cluster.PassAsync(Durations.Lag);
        await SucceedAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    private static async Task SucceedAsync(Service service, View view)
    {
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
    }

    // An asynchronous primary, too, acknowledges a view only when its backup has the data. Otherwise an empty server would succeed it.
    private static async Task CrashBeforeTransferAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        var primary = service.Servers[0];
        service.AddServers(1);
        service.Cut(primary, service.Servers[1]);
        await service.ViewAsync("a new backup", now => now.Backup is not null);
        await cluster.PassAsync(5 * Pace.Ping);
        // Clients don't wait for the transfer.
        await client.AppendAsync("greeting", ", and more");
        primary.Crash();
        cluster.Patience = null;
        await service.StaysOpenAsync(client.GetAsync("greeting"), "the only server with the data has crashed", client);
    }

    // A view service that looks for dead servers only now and then needs more time, but not more than the limit.
    private static async Task WaitForAnotherBackupAsync(Service service, ServerId? backup)
    {
        var world = service.Cluster.World;
        for (var end = world.Now + Rules.NextViewAfterStep.Limit; world.Now < end; await service.Cluster.PassAsync(Pace.Ping))
        {
            if ((await service.ViewAsync()).Backup is { } now && now != backup)
                return;
        }
    }
}
