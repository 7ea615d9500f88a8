namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a key/value service which gives right answers is also fast enough, and doesn't flood the network with
/// requests.</summary>
/// <remarks>
/// <para>Random faults can leave a solution slow or wasteful, for example with a retry loop that never stops. But time and traffic can't be
/// judged amid random faults. So these scripts measure them afterwards, each in one known situation. Most go like this:</para>
/// <list type="number">
/// <item>End all faults, and wait until primary and backup both have the data (<see cref="RepairAndSettleAsync"/>).</item>
/// <item>Inject one fault, such as a lossy network.</item>
/// <item>Run operations. To limit their time, set <c>PatienceRule</c>: each later operation fails the trial if it exceeds that rule's
/// limit. To limit traffic, read a node's count of requests (<c>Calls</c>) before and after, and check the difference.</item>
/// </list>
/// <para>Each public method needs a service that works and has no pending operation. The counts and periods in the messages also appear in
/// the sentences of the <see cref="Rules"/>, so change both together.</para>
/// </remarks>
internal static class ServiceLimits
{
    /// <summary>Runs 100 operations without faults, and checks how much work they cause for the client, the view service and the servers.
    /// The client must already know the primary.</summary>
    public static async Task CheckRequestsAsync(Service service, KvClient client)
    {
        var cluster = service.Cluster;
        // Wait until the view, which is the view service's choice of a primary and a backup, is stable and its servers have the data.
        var view = await service.SettleAsync(hasBackup: service.Servers.Count > 1);
        // First measure the view service without operations, as a baseline. Turns counts the times that a node's code has run.
        var baselineTurns = service.ViewService.Turns;
        await cluster.PassAsync(10.Seconds());
        baselineTurns = service.ViewService.Turns - baselineTurns;

        // 50 puts and 50 gets make the 100 operations. The allowances below, 100 for the client and 200 for a server, depend on that count.
        var (serverCallsBefore, start) = (service.Servers.ToDictionary(node => node, node => node.Calls), cluster.World.Now);
        var (clientCallsBefore, turnsBefore) = (client.Node.Calls, service.ViewService.Turns);
        for (var number = 0; number < 50; number++)
        {
            await client.PutAsync("k", $"{number}");
            // GetsAsync also fails the trial unless the get returns this value.
            await client.GetsAsync("k", $"{number}");
        }

        Rules.ClientRequests.Check(
            cluster.World, Math.Max(0, client.Node.Calls - clientCallsBefore - 100), "extra requests from a client for 100 operations");
        // The servers' limit and the baseline are per 10 s, so measure for at least that long.
        var left = 10.Seconds() - (cluster.World.Now - start);
        await cluster.PassAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        // Slow operations can take longer than 10 s, and the pings go on meanwhile. If the measurement took 20 s, for example, the view
        // service's baseline is doubled, and each server's count is halved to get its requests per 10 s.
        var elapsed = cluster.World.Now - start;
        Rules.ViewServiceWork.Check(
            cluster.World,
            Math.Max(0, service.ViewService.Turns - turnsBefore - (baselineTurns * elapsed.Ticks / 10.Seconds().Ticks)),
            "extra events on the view service during 100 operations");
        foreach (var server in service.Servers)
        {
            // Each server of the view may send two requests per operation, because the primary may push operations or the backup may pull
            // them.
            var allowedForOperations = server == service.Node(view.Primary) || server == service.Node(view.Backup) ? 200 : 0;
            Rules.ServerRequests.Check(
                cluster.World,
                Math.Max(0, server.Calls - serverCallsBefore[server] - allowedForOperations) * 10.Seconds().Ticks / elapsed.Ticks,
                "requests from a server in 10 s, not counting two per operation");
        }
    }

    /// <summary>Slows down the link between primary and backup, and returns the average time of an append. The link stays slow.</summary>
    /// <remarks>It also fails the trial if a single append exceeds <see cref="Rules.Operation"/>.</remarks>
    public static async Task<TimeSpan> TimeAppendsAsync(Service service)
    {
        var cluster = service.Cluster;
        var (primary, backup) = await RepairAndSettleAsync(service);
        cluster.Network.SetLatency(primary, backup, Durations.SlowLink, Durations.SlowLink);
        cluster.Network.SetLatency(backup, primary, Durations.SlowLink, Durations.SlowLink);
        cluster.PatienceRule = Rules.Operation;
        var start = cluster.World.Now;
        for (var number = 1; number <= 20; number++)
            await service.Operator.AppendAsync("slow", $"[{number}]");
        return (cluster.World.Now - start) / 20;
    }

    /// <summary>Checks that an asynchronous primary answers while its new backup has no data, and then while it can reach only the
    /// client.</summary>
    public static async Task CheckLonePrimaryAsync(Service service)
    {
        var (cluster, client) = (service.Cluster, service.Operator);
        var (primary, backup) = await RepairAndSettleAsync(service);
        // Restarting the backup forces a view with an empty backup, and the cut keeps the primary from sending it the data.
        service.Cut(primary, service.Except(primary));
        backup.Crash();
        backup.Start();
        await cluster.PassAsync(Rules.NextView.Limit);
        cluster.PatienceRule = Rules.Operation;
        // The get below expects only this append, so find an unused key. The steps of a search can be edited by hand, so they may have used
        // any key.
        var key = "alone";
        while (service.History.Keys.Contains(key))
            key += "'";
        await client.AppendAsync(key, "[1]");

        service.Cut(service.ViewService, primary, client.Node);
        // Wait until all earlier calls have returned or timed out, and their callers have reacted.
        await cluster.PassAsync(Durations.CalmDown);
        await client.GetsAsync(key, "[1]");
    }

    /// <summary>Checks the limits of synchronous mode under a series of faults, one at a time. It needs at least two servers.</summary>
    /// <remarks>Each check ends the faults of the previous one. <see cref="CheckCrashesAsync"/> must come last, because it stops the
    /// service forever. <c>CheckHistory</c> then checks that all operations were linearizable.</remarks>
    public static async Task CheckFaultLimitsAsync(Service service)
    {
        // Only the limit on each single append matters here. The average is limited only in asynchronous mode.
        await TimeAppendsAsync(service);
        await CheckPingsAsync(service);
        await CheckLossesAsync(service);
        await CheckCutBackupAsync(service);
        await CheckReplacedPrimaryAsync(service);
        await CheckSilentLossesAsync(service);
        await CheckCrashesAsync(service);
        service.CheckHistory();
    }

    // Ends all faults, removes the time limit, and waits until primary and backup both have the data. The operator, which is the tests' own
    // client, then knows the primary.
    private static async Task<(SimulatedNode Primary, SimulatedNode Backup)> RepairAndSettleAsync(Service service)
    {
        service.Cluster.EndFaults();
        service.Cluster.Patience = null;
        var view = await service.SettleAsync();
        return (service.Node(view.Primary), service.Node(view.Backup));
    }

    // Delays only the replies to the primary's pings, by more than Pace.Death. A primary that waits for each reply then pings too rarely,
    // and is taken for dead.
    private static async Task CheckPingsAsync(Service service)
    {
        var (cluster, replyDelay) = (service.Cluster, 3 * Pace.Death);
        var (primary, _) = await RepairAndSettleAsync(service);
        var before = await service.ViewAsync();
        cluster.Network.SetLatency(service.ViewService, primary, replyDelay, replyDelay);
        await cluster.PassAsync(Rules.NextView.Limit);
        var after = await service.ViewAsync();
        Rules.Pings.Check(
            after == before,
            $"the service moved to {ViewWatch.Name(after)}, although the only fault was that the replies to the pings of "
            + $"{primary.Address} were slow; check that a server pings without waiting for the last reply");
        cluster.EndFaults();
        await cluster.PassAsync(replyDelay);
    }

    // Operations must return in time on a network that loses messages.
    private static async Task CheckLossesAsync(Service service)
    {
        await RepairAndSettleAsync(service);
        (service.Cluster.Profile, service.Cluster.PatienceRule) = (service.Cluster.Unreliable, Rules.UnreliableOperation);
        for (var number = 1; number <= 5; number++)
            await service.Operator.AppendAsync("lossy", $"[{number}]");
    }

    // A primary that can't reach its backup must not answer, not even a get. It must answer once the link is back.
    private static async Task CheckCutBackupAsync(Service service)
    {
        var (primary, backup) = await RepairAndSettleAsync(service);
        service.Cut(primary, backup);
        // A cut doesn't stop messages that are already in flight, so let them arrive.
        await service.Cluster.PassAsync(5.Milliseconds());
        var get = service.Operator.GetAsync("lossy");
        // StaysOpenAsync waits 3 s, and fails the trial if the operation has returned by then.
        await service.StaysOpenAsync(get, "the primary can't reach its backup", service.Operator);
        service.Cluster.EndFaults();
        await service.FinishAsync(get);
    }

    // Split brain: the primary is cut off from the view service and replaced without knowing it, and one client can reach only that old
    // primary. The old primary must neither answer this client nor flood its former backup with requests.
    private static async Task CheckReplacedPrimaryAsync(Service service)
    {
        var (cluster, staleClient, writer) = (service.Cluster, service.Operator, service.Clients[1]);
        var (oldPrimary, backup) = await RepairAndSettleAsync(service);
        // After this get, both clients know the old primary.
        await service.FinishAsync(writer.GetAsync("lossy"));
        // service.Cut cuts both directions of a link.
        service.Cut(oldPrimary, service.ViewService);
        // Keep the client from finding the new primary: cut it off from the other servers, and drop the view service's replies to it.
        staleClient.ReachOnly(oldPrimary);
        cluster.Network.Cut(source: service.ViewService, target: staleClient.Node);
        // With a condition, ViewAsync polls until the view meets it, and fails the trial if that takes too long.
        await service.ViewAsync("the backup to become the primary", isRight: view => service.Node(view.Primary) == backup);
        // Give the backup time to learn of its promotion. Until then, it may rightly confirm the old primary's operations.
        await cluster.PassAsync(3 * Pace.Ping);
        cluster.PatienceRule = Rules.Failover;
        await writer.PutAsync("replaced", "new");
        cluster.Patience = null;
        var (get, before) = (staleClient.GetAsync("replaced"), oldPrimary.Calls);
        await service.StaysOpenAsync(get, "its client could reach only an old primary", staleClient);
        Rules.ReplacedPrimaryRequests.Check(
            cluster.World, oldPrimary.Calls - before, "requests from a replaced primary in 3 s, while its former backup refuses them");
        cluster.EndFaults();
        await service.FinishAsync(get);
    }

    // Usually, a call fails soon after its message is lost. On the network LabrpcSilent, the caller has to wait for its whole timeout. So a
    // minimum throughput catches timeouts that are too long.
    private static async Task CheckSilentLossesAsync(Service service)
    {
        await RepairAndSettleAsync(service);
        // The rule's limit assumes three clients besides the operator.
        var clients = service.Clients.Skip(1).ToList();
        await service.FinishAsync([.. clients.Select(client => client.GetAsync("a"))]);
        service.Cluster.Profile = NetworkProfile.LabrpcSilent;
        // Each client keeps doing random operations on these two keys.
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        await service.Cluster.PassUntilAsync(Durations.SilentLosses, () => load.Done >= Rules.SilentLosses.Limit);
        // Call Check only for a failure. For a pass, it would record how close the run came to the limit, which says nothing here, because
        // the wait ends at the limit.
        if (load.Done < Rules.SilentLosses.Limit)
            Rules.SilentLosses.Check(service.Cluster.World, load.Done, "operations in 30 s");
        service.Cluster.EndFaults();
        await load.FinishAsync();
    }

    // First the primary crashes, and the failover must be quick. Then all servers restart empty. No server may answer after that, and the
    // client must not flood the network while it retries.
    private static async Task CheckCrashesAsync(Service service)
    {
        var (cluster, client) = (service.Cluster, service.Operator);
        var (primary, _) = await RepairAndSettleAsync(service);
        primary.Crash();
        cluster.PatienceRule = Rules.Failover;
        await client.GetAsync("a");

        cluster.Patience = null;
        foreach (var server in service.Servers)
            server.Crash();
        // This restarts the servers.
        cluster.EndFaults();
        var (get, before) = (client.GetAsync("a"), client.Node.Calls);
        await cluster.PassAsync(10.Seconds());
        // WithHints selects the section of FAILURES.md to which the report points.
        Rules.Consent.WithHints("answer-without-data").Check(
            !get.IsCompleted, $"an operation returned, but all servers had crashed: {service.History.LastAnswer(client)}");
        Rules.RequestsWithoutPrimary.Check(cluster.World, client.Node.Calls - before, "requests from a client in 10 s without a primary");
    }
}
