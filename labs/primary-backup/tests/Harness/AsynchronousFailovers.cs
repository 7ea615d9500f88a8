namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Runs of part C that each start a new asynchronous service, crash its primary, and check what the backup has.</summary>
internal static class AsynchronousFailovers
{
    // The backup has an append whose client got no answer. When it is the primary, and the client repeats the append, it must recognize it.
    public static async Task RepeatAtTheNextPrimaryAsync(PbCluster cluster)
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

    // An asynchronous primary, too, acknowledges a view only when its backup has the data. Otherwise an empty server would succeed it.
    public static async Task CrashBeforeTransferAsync(PbCluster cluster)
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

    // The client never pauses for long, but the backup has each append after a second. And what it has is the beginning of all operations,
    // even if they use two keys.
    public static async Task CrashUnderLoadAsync(PbCluster cluster)
    {
        using var story = cluster.World.Announce("a client appends about every 25 ms, sixty times; then the primary crashes");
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
            $"the first five appends were answered over a second before the crash, so the value must begin with {due}, "
            + $"but the new primary has {TraceText.Excerpt(told, 0)}");

        cluster.World.Announce("the crashed primary restarts, and can become the backup");
        cluster.EndFaults();
        view = await service.SettleAsync();
        var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
        cluster.World.Announce("a client puts two keys in turn while the link to the backup is slow; then the primary crashes");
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

    // Both servers ping the view service, so the backup stays the backup. It must get everything when the link is repaired.
    public static async Task AppendWithoutTheBackupAsync(PbCluster cluster)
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
    public static async Task AppendBeforeTheBackupAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        for (var number = 1; number <= 300; number++)
            await client.AppendAsync("k", Appends.Text(client.Id, number));
        await cluster.PassAsync(Durations.Lag);
        service.AddServers(1);
        var (primary, backup) = (service.Servers[0], service.Servers[1]);
        cluster.Network.SetLatency(primary, backup, Durations.SlowLink, Durations.SlowLink + 1.Milliseconds());
        cluster.Network.SetLatency(backup, primary, Durations.SlowLink, Durations.SlowLink + 1.Milliseconds());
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
}
