namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Stages crashes of a primary server that answers clients before its backup has their writes, and checks what survives.</summary>
/// <remarks>
/// <para>Such a crash may lose the latest writes, but never a write that had time to reach the backup, and never an earlier write while a
/// later one survives. Each public method is an independent case that a scenario in <see cref="AsynchronousScenarios"/> runs after its own
/// rounds:</para>
/// <list type="number">
/// <item>End earlier faults, and start a new service. That also resets the time limit for each client operation to 1 s.</item>
/// <item>Stage a situation, such as 600 appends while the backup is cut off.</item>
/// <item>Give the backup the time that the README allows: 1 s without faults (<c>Durations.Lag</c>), or 15 s after faults
/// (<c>Rules.Settled</c>). A shorter wait would fail correct solutions, unless the check tolerates lost writes.</item>
/// <item>Crash the primary, and read from its successor. <c>PatienceRule = Rules.Failover</c> raises the time limit to 8 s for these reads.
/// <c>Patience = null</c> removes the same limit; the later assignment wins.</item>
/// </list>
/// <para>A <i>view</i> is the view service's choice of a primary and a backup. A new backup first gets a copy of all data: the <i>state
/// transfer</i>.</para>
/// </remarks>
internal static class AsynchronousFailovers
{
    /// <summary>An append reaches the backup, but its client gets no answer, and resends it after the failover. The new primary must
    /// recognize the append, and not execute it again.</summary>
    public static async Task RepeatAtTheNextPrimaryAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        // SettleAsync waits for a view whose two servers have the data.
        var view = await service.SettleAsync();
        // This get makes sure that the client knows the primary, so that its append goes straight there.
        await client.GetAsync("k");
        // Network.Cut cuts one direction, here that of the replies. So the primary still gets the append, well within the 10 ms below.
        cluster.Network.Cut(service.Node(view.Primary), client.Node);
        cluster.Patience = null;
        var append = client.AppendAsync("k", Appends.Text(client.Id, 1));
        await cluster.PassAsync(10.Milliseconds());
        // With no arguments, this cuts the client off from all servers. So it can't resend the append before the failover is over.
        client.ReachOnly();
        await cluster.PassAsync(Durations.Lag);
        await FailOverAsync(service, view);
        cluster.EndFaults();
        // The client's retry now reaches the new primary, and must return in time.
        await service.FinishAsync(append);
        cluster.PatienceRule = Rules.Failover;
        // CheckAppends fails the trial unless the value contains every answered append to the key once, and in order.
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    /// <summary>The primary crashes before its first backup has got the data. No server may answer afterwards.</summary>
    /// <remarks>The view service promotes a backup only if the primary has <i>acknowledged</i> the view in a ping. Even an asynchronous
    /// primary must not do that before its backup has the data, or an empty server would take over.</remarks>
    public static async Task CrashBeforeTransferAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        var primary = service.Servers[0];
        service.AddServers(1);
        // Unlike Network.Cut, this cuts both directions. The new server still pings, so it becomes the backup, but gets no data.
        service.Cut(primary, service.Servers[1]);
        await service.ViewAsync("a new backup", now => now.Backup is not null);
        // Wait several ping intervals, so that a faulty primary has time to learn of the view and acknowledge it.
        await cluster.PassAsync(5 * Pace.Ping);
        // This must return although the state transfer is stuck. "greeting" is the key that StartAsync has written.
        await client.AppendAsync("greeting", ", and more");
        primary.Crash();
        cluster.Patience = null;
        // Fails the trial if the get returns within the next few seconds.
        await service.StaysOpenAsync(client.GetAsync("greeting"), "the only server with the data has crashed", client);
    }

    /// <summary>The primary crashes while it is busy, twice.</summary>
    /// <remarks>The first crash catches a primary that forwards operations only when its clients pause. The second catches a primary that
    /// keeps the order of writes only within each key: the backup must have a prefix of all writes.</remarks>
    public static async Task CrashUnderLoadAsync(PbCluster cluster)
    {
        // Announce only names the current phase for a failure report.
        using var phase = cluster.World.Announce("a client appends about every 25 ms, sixty times; then the primary crashes");
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        var view = await service.SettleAsync();
        for (var number = 1; number <= 60; number++)
        {
            await client.AppendAsync("k", Appends.Text(client.Id, number));
            await cluster.PassAsync(cluster.RandomFor(number).Between(20.Milliseconds(), 30.Milliseconds()));
        }

        await FailOverAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        var value = await client.GetAsync("k");
        // The first five appends must survive. At least 55 pauses of 20 ms or more followed them, which exceeds the allowed lag of 1 s.
        var requiredPrefix = string.Concat(Enumerable.Range(1, 5).Select(number => Appends.Text(client.Id, number)));
        Rules.OnlyLatestLost.Check(
            value.StartsWith(requiredPrefix, StringComparison.Ordinal),
            $"the first five appends were answered over a second before the crash, so the value must begin with {requiredPrefix}, "
            + $"but the new primary has {TraceText.Excerpt(value, 0)}");

        cluster.World.Announce("the crashed primary restarts, and can become the backup");
        cluster.EndFaults();
        view = await service.SettleAsync();
        var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
        cluster.World.Announce("a client puts two keys in turn while the link to the backup is slow; then the primary crashes");
        cluster.Network.SetLatency(primary, backup, 10.Milliseconds(), 11.Milliseconds());
        cluster.Network.SetLatency(backup, primary, 10.Milliseconds(), 11.Milliseconds());
        // Write x = "|", y = "|", x = "||", y = "||", and so on. After any prefix of these writes, x is as long as y, or longer by one. A
        // primary that sends all writes of x first gives, for example, x = "|||||" and y = "|".
        for (var number = 1; number <= 5; number++)
        {
            await client.PutAsync("x", new string('|', number));
            await client.PutAsync("y", new string('|', number));
        }

        // Crash while the backup has only some of the writes. A round trip takes about 20 ms, so after 25 ms a primary that forwards one
        // write at a time has sent two. In the right order, these are the first writes of x and y.
        await cluster.PassAsync(25.Milliseconds());
        await FailOverAsync(service, view);
        var (x, y) = (await client.GetAsync("x"), await client.GetAsync("y"));
        Rules.OnlyLatestLost.Check(
            x.Length - y.Length is 0 or 1,
            $"a client wrote \"x\" and \"y\" in turn, but after a failover \"x\" has write {x.Length} and \"y\" has write {y.Length}");
    }

    /// <summary>The link between primary and backup is cut for a long time and many appends. The backup must get all of them after the
    /// repair.</summary>
    /// <remarks>Both servers still reach the view service, so the view doesn't change, and no state transfer is due.</remarks>
    public static async Task AppendWithoutTheBackupAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        var view = await service.SettleAsync();
        service.Cut(service.Node(view.Primary), service.Node(view.Backup));
        // Don't raise the count: 600 appends in the 15 s for catching up leave a correct primary only 25 ms for each.
        for (var number = 1; number <= 600; number++)
        {
            // Let the first three appends grow old. The primary must keep every unsent operation, however old and however many.
            if (number == 4)
                await cluster.PassAsync(50.Seconds());
            await client.AppendAsync("k", Appends.Text(client.Id, number));
        }
        cluster.EndFaults();
        await cluster.PassAsync(Rules.Settled.Limit);
        await FailOverAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    /// <summary>A primary executes many appends alone, and then gets its first backup over a slow link. The next append must reach the
    /// backup in the usual time.</summary>
    /// <remarks>This catches two bugs:
    /// <list type="bullet">
    /// <item>The primary forwards the earlier appends one at a time, although the state transfer covers them. At 45 ms each way, 300 round
    /// trips take 27 s. The next append waits behind them, and is lost in the crash.</item>
    /// <item>A server stops waiting for a ping's reply when it sends the next ping. If replies are slow, it never learns of the new
    /// view.</item>
    /// </list>
    /// </remarks>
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
        // For the second bug, make a round trip to the view service take just over the ping interval of 100 ms.
        foreach (var server in service.Servers)
        {
            cluster.Network.SetLatency(server, service.ViewService, 52.Milliseconds(), 55.Milliseconds());
            cluster.Network.SetLatency(service.ViewService, server, 52.Milliseconds(), 55.Milliseconds());
        }

        var view = await service.SettleAsync();
        await client.AppendAsync("k", Appends.Text(client.Id, 301));
        await cluster.PassAsync(Durations.Lag);
        await FailOverAsync(service, view);
        cluster.PatienceRule = Rules.Failover;
        service.CheckAppends("k", await client.GetAsync("k"));
    }

    // Crashes the view's primary, and waits until the view service has promoted the backup.
    private static async Task FailOverAsync(Service service, View view)
    {
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
    }
}
