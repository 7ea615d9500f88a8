namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks the limits of parts B and C in a service that works, and has no operation under way.</summary>
internal static class ServiceLimits
{
    /// <summary>Checks the requests for 100 operations without faults. The client must know the primary.</summary>
    public static async Task CheckRequestsAsync(Service service, KvClient client)
    {
        var cluster = service.Cluster;
        var view = await service.SettleAsync(hasBackup: service.Servers.Count > 1);
        var idle = service.ViewService.Turns;
        await cluster.PassAsync(10.Seconds());
        idle = service.ViewService.Turns - idle;

        var (calls, start) = (service.Servers.ToDictionary(node => node, node => node.Calls), cluster.World.Now);
        var (before, turns) = (client.Node.Calls, service.ViewService.Turns);
        for (var number = 0; number < 50; number++)
        {
            await client.PutAsync("k", $"{number}");
            await client.GetsAsync("k", $"{number}");
        }

        Rules.ClientRequests.Check(
            cluster.World, Math.Max(0, client.Node.Calls - before - 100), "extra requests from a client for 100 operations");
        var left = 10.Seconds() - (cluster.World.Now - start);
        await cluster.PassAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        // Slow operations take longer than 10 s, and the pings go on meanwhile.
        var time = cluster.World.Now - start;
        Rules.ViewServiceWork.Check(
            cluster.World,
            Math.Max(0, service.ViewService.Turns - turns - (idle * time.Ticks / 10.Seconds().Ticks)),
            "extra events on the view service during 100 operations");
        foreach (var server in service.Servers)
        {
            // The primary sends an operation, or its backup asks for it.
            var own = server == service.Node(view.Primary) || server == service.Node(view.Backup) ? 200 : 0;
            Rules.ServerRequests.Check(
                cluster.World,
                Math.Max(0, server.Calls - calls[server] - own) * 10.Seconds().Ticks / time.Ticks,
                "requests from a server in 10 s, not counting two per operation");
        }
    }

    /// <summary>Lets the messages between primary and backup be slow, and returns the average time of an append.</summary>
    public static async Task<TimeSpan> TimeAppendsAsync(Service service)
    {
        var cluster = service.Cluster;
        var (primary, backup) = await SettleAsync(service);
        cluster.Network.SetLatency(primary, backup, Durations.SlowLink, Durations.SlowLink);
        cluster.Network.SetLatency(backup, primary, Durations.SlowLink, Durations.SlowLink);
        cluster.PatienceRule = Rules.Operation;
        var start = cluster.World.Now;
        for (var number = 1; number <= 20; number++)
            await service.Operator.AppendAsync("slow", $"[{number}]");
        return (cluster.World.Now - start) / 20;
    }

    /// <summary>Checks that an asynchronous primary answers while its new backup has no data, and when it hears no other node.</summary>
    public static async Task CheckLonePrimaryAsync(Service service)
    {
        var (cluster, client) = (service.Cluster, service.Operator);
        var (primary, backup) = await SettleAsync(service);
        service.Cut(primary, service.Except(primary));
        backup.Crash();
        backup.Start();
        await cluster.PassAsync(Rules.NextView.Limit);
        cluster.PatienceRule = Rules.Operation;
        // A plan can use any key.
        var key = "alone";
        while (service.History.Keys.Contains(key))
            key += "'";
        await client.AppendAsync(key, "[1]");

        service.Cut(service.ViewService, primary, client.Node);
        await cluster.PassAsync(Durations.CalmDown);
        await client.GetsAsync(key, "[1]");
    }

    /// <summary>Checks the limits under one fault after the other, in synchronous mode. The last fault stops the service forever.</summary>
    public static async Task CheckFaultsAsync(Service service)
    {
        await TimeAppendsAsync(service);
        await CheckPingsAsync(service);
        await CheckLossesAsync(service);
        await CheckCutBackupAsync(service);
        await CheckReplacedPrimaryAsync(service);
        await CheckSilentLossesAsync(service);
        await CheckCrashesAsync(service);
        service.CheckHistory();
    }

    // Afterwards, the operator's clerk knows the primary.
    private static async Task<(SimulatedNode Primary, SimulatedNode Backup)> SettleAsync(Service service)
    {
        service.Cluster.EndFaults();
        service.Cluster.Patience = null;
        var view = await service.SettleAsync();
        return (service.Node(view.Primary), service.Node(view.Backup));
    }

    private static async Task CheckPingsAsync(Service service)
    {
        var (cluster, late) = (service.Cluster, 3 * Pace.Death);
        var (primary, _) = await SettleAsync(service);
        var before = await service.ViewAsync();
        cluster.Network.SetLatency(service.ViewService, primary, late, late);
        await cluster.PassAsync(Rules.NextView.Limit);
        var after = await service.ViewAsync();
        Rules.Pings.Check(
            after == before,
            $"the service moved to {ViewWatch.Name(after)}, although the only fault was that the replies to the pings of "
            + $"{primary.Address} were slow; check that a server pings without waiting for the last reply");
        cluster.EndFaults();
        await cluster.PassAsync(late);
    }

    private static async Task CheckLossesAsync(Service service)
    {
        await SettleAsync(service);
        (service.Cluster.Profile, service.Cluster.PatienceRule) = (service.Cluster.Unreliable, Rules.UnreliableOperation);
        for (var number = 1; number <= 5; number++)
            await service.Operator.AppendAsync("lossy", $"[{number}]");
    }

    private static async Task CheckCutBackupAsync(Service service)
    {
        var (primary, backup) = await SettleAsync(service);
        service.Cut(primary, backup);
        await service.Cluster.PassAsync(5.Milliseconds());
        var get = service.Operator.GetAsync("lossy");
        await service.StaysOpenAsync(get, "the primary can't reach its backup", service.Operator);
        service.Cluster.EndFaults();
        await service.FinishAsync(get);
    }

    private static async Task CheckReplacedPrimaryAsync(Service service)
    {
        var (cluster, asker, writer) = (service.Cluster, service.Operator, service.Clients[1]);
        var (old, backup) = await SettleAsync(service);
        await service.FinishAsync(writer.GetAsync("lossy"));
        service.Cut(old, service.ViewService);
        asker.ReachOnly(old);
        cluster.Network.Cut(service.ViewService, asker.Node);
        await service.ViewAsync("the backup to become the primary", view => service.Node(view.Primary) == backup);
        // A backup that doesn't know the new view yet still consents, which does no harm.
        await cluster.PassAsync(3 * Pace.Ping);
        cluster.PatienceRule = Rules.Failover;
        await writer.PutAsync("replaced", "new");
        cluster.Patience = null;
        var (get, before) = (asker.GetAsync("replaced"), old.Calls);
        await service.StaysOpenAsync(get, "its client could reach only an old primary", asker);
        Rules.ReplacedPrimaryRequests.Check(
            cluster.World, old.Calls - before, "requests from a replaced primary in 3 s, while its former backup refuses them");
        cluster.EndFaults();
        await service.FinishAsync(get);
    }

    private static async Task CheckSilentLossesAsync(Service service)
    {
        await SettleAsync(service);
        var clients = service.Clients.Skip(1).ToList();
        await service.FinishAsync([.. clients.Select(client => client.GetAsync("a"))]);
        service.Cluster.Profile = NetworkProfile.LabrpcSilent;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        await service.Cluster.PassUntilAsync(Durations.SilentLosses, () => load.Done >= Rules.SilentLosses.Limit);
        // The wait ends at the limit, so a passing run has no margin to note.
        if (load.Done < Rules.SilentLosses.Limit)
            Rules.SilentLosses.Check(service.Cluster.World, load.Done, "operations in 30 s");
        service.Cluster.EndFaults();
        await load.FinishAsync();
    }

    private static async Task CheckCrashesAsync(Service service)
    {
        var (cluster, client) = (service.Cluster, service.Operator);
        var (primary, _) = await SettleAsync(service);
        primary.Crash();
        cluster.PatienceRule = Rules.Failover;
        await client.GetAsync("a");

        cluster.Patience = null;
        foreach (var server in service.Servers)
            server.Crash();
        cluster.EndFaults();
        var (get, before) = (client.GetAsync("a"), client.Node.Calls);
        await cluster.PassAsync(10.Seconds());
        Rules.Consent.WithHints("answer-without-data").Check(
            !get.IsCompleted, $"an operation returned, but all servers had crashed: {service.History.LastAnswer(client)}");
        Rules.RequestsWithoutPrimary.Check(cluster.World, client.Node.Calls - before, "requests from a client in 10 s without a primary");
    }
}
