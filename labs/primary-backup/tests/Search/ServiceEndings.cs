namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Ends a randomized test of the key/value service, by checking that the answers were right and that the service works again once
/// the faults are over.</summary>
/// <remarks>
/// <para>The difficulty is that a correct service may never work again. Servers have no disk, so if the primary crashes before its backup
/// has the data, nobody may answer. The README ("The search") therefore requires answers only if the last view's primary has never crashed.
/// So unless the service is known to work, wait for an operation with <see cref="AwaitUnlessStoppedAsync"/>, and skip the check if that
/// returns false.</para>
/// <para>After a trial's random operations and faults, these run in order. An <i>ending</i> is a stricter check that only some trials
/// get.</para>
/// <list type="number">
/// <item>At most one ending that repairs all faults and demands progress: without new operations, without one server, or over bad
/// links.</item>
/// <item>In every trial, the <i>usual end</i>, <see cref="FinishAsync"/>, which finds out whether the service still answers.</item>
/// <item>Perhaps <see cref="HealthyAsync"/>, which checks that the faults have not left a working service slow or wasteful.</item>
/// </list>
/// </remarks>
/// <param name="views">Polls the view service every <see cref="Pace.Ping"/>. A wait of twice that time lets the next poll finish.</param>
/// <param name="asynchronous">The checks of asynchronous mode (part C), in which a primary answers before its backup has the operation;
/// <see langword="null"/> in synchronous mode (part B).</param>
/// <param name="operations">Returns a task that completes when all operations of the random steps have returned.</param>
/// <param name="readAll">Waits for those operations, and then gets each key.</param>
internal sealed class ServiceEndings(
    Service service, ViewObserver views, AsynchronousWatch? asynchronous, Func<Task> operations, Func<Task> readAll)
{
    // The get that DemandProgressAsync has begun, which may still be pending.
    private Task _progressGet = Task.CompletedTask;
    private bool _checksFaultLimits;

    // Whether later checks may rely on getting answers. It changes at three moments:
    // 1. The usual end sets it if its reads return.
    // 2. ConfirmServiceWorksAsync clears it if one more get doesn't return.
    // 3. The checks of the fault limits clear it, because their crashes stop the service.
    private bool _isKnownToWork;

    private PbCluster Cluster => service.Cluster;

    private SimulatedNode? Primary => views.NodeOf(views.Newest.Primary);

    /// <summary>Registers the endings, each with the percentage of trials that get it.</summary>
    public void Define(SearchEndings endings)
    {
        endings.Quiet(ServiceOdds.QuietEndingPercent, QuietAsync);
        // One server stays down, paused or cut off. The first lambda says which sets of servers may be absent, and the second is the check.
        endings.WithoutMinority(
            ServiceOdds.AbsentServerEndingPercent,
            service.Servers,
            absent => absent.Count == 1 && service.Servers.Count > 1,
            absent => DemandProgressAsync(Rules.AfterFaults, absent[0]));
        // Part B only: the checks of part C must be told of each lost message, and this ending doesn't report its losses to them.
        if (asynchronous is null)
            endings.OverBadLinks(
                ServiceOdds.BadLinksEndingPercent, service.Servers, Durations.SlowLink, _ => DemandProgressAsync(Rules.BadLinks));
        endings.HealthyAgain(ServiceOdds.HealthyEndingPercent, HealthyAsync);
    }

    /// <summary>Makes the usual end also check the README's limits under single faults.</summary>
    public void EnableFaultLimitChecks() => _checksFaultLimits = true;

    /// <summary>Runs the usual end: checks the history, repairs all faults, reads each key, and then adds a check for part B or
    /// C.</summary>
    /// <param name="repair">Ends all faults.</param>
    public async Task FinishAsync(Action repair)
    {
        Check();
        repair();
        // In part C, a replaced primary may answer until it learns the current view. Keep it from answering the final reads. Pace.Death is
        // the silence after which a server counts as dead. The factor 3 is a heuristic margin for a view change and the pings after it.
        if (asynchronous is not null)
            await Cluster.PassAsync(3 * Pace.Death);
        _isKnownToWork = await TryReadAllAsync();

        // Part B only: check the limits under single faults, if this trial has asked for that.
        if (_checksFaultLimits && service.Servers.Count > 1 && await ConfirmServiceWorksAsync())
        {
            // These checks end by stopping the service, so the healthy ending must not follow.
            _isKnownToWork = false;
            await ServiceLimits.CheckFaultLimitsAsync(service);
        }

        // The rest is only for part C, with a backup, and with the first primary still in place, so that no write can have been lost yet.
        if (!_isKnownToWork || asynchronous is not { HasFirstPrimary: true } || service.Servers.Count == 1)
            return;

        // Give the primary time to send everything to its backup, and then crash it. That failover must lose no write.
        await Cluster.PassAsync(asynchronous.CatchUp);
        if (!asynchronous.HasFirstPrimary || MayHaveStopped())
            return;
        var primary = service.Node(views.Newest.Primary);
        primary.Crash();
        await service.ViewAsync("the backup to become the primary", view => service.Node(view.Primary) != primary);
        // Read each key within the limit of Rules.AfterFaults. The whole history must then be linearizable, even across the failover.
        await service.FinishAsync(readAll());
        service.CheckHistory();
    }

    // The ending without new operations: the backup must get the data even if no client sends anything. Only a takeover shows that the
    // backup has the data, so this crashes the primary. The usual end then reads the keys.
    private async Task QuietAsync()
    {
        if (!await AwaitUnlessStoppedAsync(Rules.AfterFaults, operations(), absent: null) || service.Servers.Count == 1)
            return;
        // Wait for as long as the backup may take to get the data, and for one more poll. Part B uses the formula of
        // AsynchronousWatch.CatchUp without the lag: the README's time for recovery, plus a share of a stress test's extra time (Grace) for
        // the backlog.
        await Cluster.PassAsync((asynchronous?.CatchUp ?? (Rules.Settled.Limit + (Cluster.Grace / 16))) + (2 * Pace.Ping));
        if (MayHaveStopped() || Primary is not { } primary)
            return;
        primary.Crash();
        // Poll the view until the primary has changed. If that exceeds the rule's time limit, the trial fails.
        await Cluster.UntilAsync(
            Rules.Settled,
            "the backup to become the primary, after a long time without faults and operations",
            service.ViewAsync,
            view => service.Node(view.Primary) != primary,
            ViewWatch.Describe);
        primary.Start();
        // Let the observer's next poll see the new view.
        await Cluster.PassAsync(2 * Pace.Ping);
    }

    // Demands that the pending operations and then a new get return, while the links are bad or one server is absent.
    private async Task DemandProgressAsync(TimeRule rule, SimulatedNode? absent = null)
    {
        if (!await AwaitUnlessStoppedAsync(rule, operations(), absent))
            return;
        // If the service has stopped, this get stays pending. So use the last client, because the usual end reads with the first.
        var client = service.Clients[^1];
        await AwaitUnlessStoppedAsync(rule, _progressGet = Cluster.RunAsync(() => client.GetAsync("k")), absent);
    }

    // The healthy ending: the limits for a service without faults must hold again.
    private async Task HealthyAsync()
    {
        if (!await ConfirmServiceWorksAsync())
            return;
        if (asynchronous is null)
        {
            // From now on, each operation must return within this rule's time limit. Operator is the tests' own client, the first one.
            Cluster.PatienceRule = Rules.Operation;
            await ServiceLimits.CheckRequestsAsync(service, service.Operator);
            service.CheckHistory();
        }
        else if (service.Servers.Count > 1)
        {
            var time = await ServiceLimits.TimeAppendsAsync(service);
            Rules.FastAppend.Check(
                Cluster.World, (long)time.TotalMicroseconds, "microseconds for an asynchronous append", "check what an append waits for");
            await ServiceLimits.CheckLonePrimaryAsync(service);
        }
    }

    // Waits until the effects of all faults have died down, sends one more get, and updates and returns _isKnownToWork. The earlier reads
    // aren't enough, because right after the repair a replaced primary may have answered them. A get that DemandProgressAsync has left
    // pending must return too.
    private async Task<bool> ConfirmServiceWorksAsync()
    {
        if (!_isKnownToWork)
            return false;
        Cluster.EndFaults();
        await Cluster.PassAsync(Durations.CalmDown);
        var get = Cluster.RunAsync(() => service.Operator.GetAsync("k"));
        return _isKnownToWork = await AwaitUnlessStoppedAsync(Rules.AfterFaults, Task.WhenAll(_progressGet, get), absent: null);
    }

    // Returns true if the task completes, and false if the service may have stopped for good. Fails the trial if neither happens within the
    // rule's time limit. It also returns false if the absent server is the primary: that server may not have acknowledged its view, and the
    // view service can't replace it until it does.
    private async Task<bool> AwaitUnlessStoppedAsync(TimeRule rule, Task task, SimulatedNode? absent)
    {
        var detail = absent is null ? "all clients" : $"without {absent.Address}";
        await Cluster.WithinAsync(rule, "the pending operations", detail, Task.WhenAny(task, UntilStoppedAsync(task, absent)));
        return task.IsCompleted;
    }

    // Reads each key, and checks the history. Returns false if the reads are still pending, because the service may have stopped.
    private async Task<bool> TryReadAllAsync()
    {
        // RunAsync starts the reads in the background.
        var reads = Cluster.RunAsync(readAll);
        await service.FinishAsync(Task.WhenAny(reads, UntilStoppedAsync(reads, absent: null)));
        // Part C fully checks an answer only once a later poll has shown who the primary was.
        if (asynchronous is not null)
            await Cluster.PassAsync(2 * Pace.Ping);
        Check();
        return reads.IsCompleted;
    }

    // Polls until the task has completed, the service may have stopped, or the absent server is the primary.
    private async Task UntilStoppedAsync(Task task, SimulatedNode? absent)
    {
        do
            await Cluster.PassAsync(Rules.NextView.Limit);
        while (!task.IsCompleted && !MayHaveStopped() && (absent is null || absent != Primary));
    }

    // Whether the primary's node has ever restarted (Incarnation counts its starts). If so, the view may name the server from before the
    // restart, whose data are gone, and the view service may have to wait for that server forever. This errs on the safe side: a view
    // identifies each start by a random number, which this class can't match to an incarnation.
    private bool MayHaveStopped() => Primary is { Incarnation: > 1 };

    // Checks the safety rules, which hold even if the service has stopped.
    private void Check()
    {
        var saver = service.Servers.FirstOrDefault(server => server.Saves > 0);
        Rules.NoDisk.Check(saver is null, $"{saver?.Address} has saved its state, but the servers of this lab have no disk");
        if (asynchronous is null)
            service.CheckHistory();
        else
            asynchronous.Check();
    }
}
