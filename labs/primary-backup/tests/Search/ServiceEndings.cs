namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The last phase of a trial in the search (randomized test) of the key/value service, which checks that the answers were right
/// and that the service makes progress again.</summary>
/// <remarks>
/// <para>After the random steps, the framework runs these in order. <i>Endings</i> are stricter checks that only some trials get.</para>
/// <list type="number">
/// <item>At most one ending after a repair of all faults: without new operations, without one server, or over bad links.</item>
/// <item>In every trial, the <i>usual end</i>, <see cref="FinishAsync"/>.</item>
/// <item>Perhaps the healthy ending, which checks that the faults have not left the service slow or wasteful.</item>
/// </list>
/// <para>Servers have no disk, so crashes can destroy the data and stop even a correct service forever. No check may demand an answer if
/// that may have happened (<see cref="MayHaveStopped"/>). Operations can then stay pending, so don't await them unconditionally.</para>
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

    // Whether the service has answered since the faults ended, and nothing has disturbed it. Only then may a later check demand answers.
    private bool _isKnownToWork;

    private PbCluster Cluster => service.Cluster;

    private SimulatedNode? Primary => views.NodeOf(views.Newest.Primary);

    /// <summary>Registers the endings, each with the percentage of trials that get it.</summary>
    /// <remarks>They may demand progress only where the lab's README promises it.</remarks>
    public void Define(SearchEndings endings)
    {
        endings.Quiet(ServiceOdds.QuietEndingPercent, QuietAsync);
        // One server stays down, paused or cut off. The first lambda says which sets of servers may be "away", and the second is the check.
        endings.WithoutMinority(
            ServiceOdds.AbsentServerEndingPercent,
            service.Servers,
            away => away.Count == 1 && service.Servers.Count > 1,
            away => DemandProgressAsync(Rules.AfterFaults, away[0]));
        // Part B only: the checks of part C must be told of each lost message, and this ending doesn't report its losses to them.
        if (asynchronous is null)
            endings.OverBadLinks(
                ServiceOdds.BadLinksEndingPercent, service.Servers, Durations.SlowLink, _ => DemandProgressAsync(Rules.BadLinks));
        endings.HealthyAgain(ServiceOdds.HealthyEndingPercent, HealthyAsync);
    }

    /// <summary>Makes the usual end also run <see cref="ServiceLimits.CheckFaultLimitsAsync"/>.</summary>
    public void EnableFaultLimitChecks() => _checksFaultLimits = true;

    /// <summary>Runs the usual end: checks the history, repairs all faults, and reads each key.</summary>
    /// <remarks>Part B may then check the limits under single faults. In part C, if the first primary was never replaced, it gets time to
    /// update its backup and is then crashed. That failover must lose no write.</remarks>
    /// <param name="repair">Ends all faults.</param>
    public async Task FinishAsync(Action repair)
    {
        Check();
        repair();
        // In asynchronous mode, a replaced primary may answer until it learns the current view. Keep it from answering the final reads.
        if (asynchronous is not null)
            await Cluster.PassAsync(3 * Pace.Death);
        _isKnownToWork = await TryReadAllAsync();
        if (_checksFaultLimits && service.Servers.Count > 1 && await CalmDownAsync())
        {
            // These faults may stop the service.
            _isKnownToWork = false;
            await ServiceLimits.CheckFaultLimitsAsync(service);
        }

        if (!_isKnownToWork || asynchronous is not { HasFirstPrimary: true } || service.Servers.Count == 1)
            return;

        // Part C, still with the first primary. CatchUp is the time within which it must send everything to its backup. After that, a
        // failover must leave the whole history linearizable.
        await Cluster.PassAsync(asynchronous.CatchUp);
        if (!asynchronous.HasFirstPrimary || MayHaveStopped())
            return;
        var primary = service.Node(views.Newest.Primary);
        primary.Crash();
        await service.ViewAsync("the backup to become the primary", view => service.Node(view.Primary) != primary);
        // Service.FinishAsync awaits a task within the time limit of Rules.AfterFaults. CheckHistory checks linearizability.
        await service.FinishAsync(readAll());
        service.CheckHistory();
    }

    // The ending without new operations: the backup must get the data even if no client sends anything. Only a takeover shows that the
    // backup has the data, so this crashes the primary. The usual end then reads the keys.
    private async Task QuietAsync()
    {
        if (!await AwaitUnlessStoppedAsync(Rules.AfterFaults, operations(), null) || service.Servers.Count == 1)
            return;
        // Wait for as long as the backup may take to get the data. Grace is zero except in stress trials, where it grows by 400 ms per
        // repeated operation. So this allows 25 ms per operation, as CatchUp does.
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

    // Demands that the pending operations and then a new get return, while the links are bad or the server "away" is unavailable.
    private async Task DemandProgressAsync(TimeRule rule, SimulatedNode? away = null)
    {
        if (!await AwaitUnlessStoppedAsync(rule, operations(), away))
            return;
        // If the service has stopped, this get stays pending. So use the last client, because the usual end reads with the first.
        var client = service.Clients[^1];
        await AwaitUnlessStoppedAsync(rule, _progressGet = Cluster.RunAsync(() => client.GetAsync("k")), away);
    }

    // The healthy ending: the limits for a service without faults must hold again.
    private async Task HealthyAsync()
    {
        if (!await CalmDownAsync())
            return;
        if (asynchronous is null)
        {
            // From now on, each operation must return within this rule's time limit.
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

    // Waits until the effects of all faults have died down, and returns whether the service still works. The earlier reads don't prove
    // that, because right after the repair a replaced primary may have answered them.
    private async Task<bool> CalmDownAsync()
    {
        if (!_isKnownToWork)
            return false;
        Cluster.EndFaults();
        await Cluster.PassAsync(Durations.CalmDown);
        var get = Cluster.RunAsync(() => service.Operator.GetAsync("k"));
        return _isKnownToWork = await AwaitUnlessStoppedAsync(Rules.AfterFaults, Task.WhenAll(_progressGet, get), null);
    }

    // Returns true if the task completes, and false if the service may have stopped for good. Fails the trial if neither happens within the
    // rule's time limit. It also returns false if the unavailable server ("away") is the primary: that server may not have acknowledged its
    // view, and the view service can't replace it until it does.
    private async Task<bool> AwaitUnlessStoppedAsync(TimeRule rule, Task task, SimulatedNode? away)
    {
        var detail = away is null ? "all clients" : $"without {away.Address}";
        await Cluster.WithinAsync(rule, "the pending operations", detail, Task.WhenAny(task, UntilStoppedAsync(task, away)));
        return task.IsCompleted;
    }

    // Reads each key, and checks the history. Returns false if the reads are still pending, because the service may have stopped.
    private async Task<bool> TryReadAllAsync()
    {
        // RunAsync starts the reads in the background.
        var reads = Cluster.RunAsync(readAll);
        await service.FinishAsync(Task.WhenAny(reads, UntilStoppedAsync(reads, null)));
        // Part C fully checks an answer only once a later poll has shown who the primary was.
        if (asynchronous is not null)
            await Cluster.PassAsync(2 * Pace.Ping);
        Check();
        return reads.IsCompleted;
    }

    // Polls until the task has completed, the service may have stopped, or the unavailable server is the primary.
    private async Task UntilStoppedAsync(Task task, SimulatedNode? away)
    {
        do
            await Cluster.PassAsync(Rules.NextView.Limit);
        while (!task.IsCompleted && !MayHaveStopped() && (away is null || away != Primary));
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
