namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The ways in which the search of parts B and C ends. None demands an answer if crashes may have stopped the service.</summary>
/// <remarks>The search first runs at most one of the endings with faults or without operations, then <see cref="FinishAsync"/>, and last
/// perhaps the healthy ending.</remarks>
/// <param name="views">The observer of the service's views.</param>
/// <param name="asynchronous">The checks of part C; <see langword="null"/> in part B.</param>
/// <param name="operations">Returns the operations under way.</param>
/// <param name="readAll">Waits for those operations, and then gets each key.</param>
internal sealed class ServiceEndings(
    Service service, ViewObserver views, AsynchronousWatch? asynchronous, Func<Task> operations, Func<Task> readAll)
{
    // The get that ServeAsync has begun, which may still be under way.
    private Task _getOfEnding = Task.CompletedTask;
    private bool _checksFaults;

    // Whether the service has answered after the repair, and nothing has disturbed it since. Only then may a later check demand answers.
    private bool _isKnownToWork;

    private PbCluster Cluster => service.Cluster;

    private SimulatedNode? Primary => views.NodeOf(views.Newest.Primary);

    /// <summary>Defines the endings in which the handout promises progress.</summary>
    public void Define(SearchEndings endings)
    {
        endings.Quiet(ServiceOdds.QuietEnding, QuietAsync);
        endings.WithoutMinority(
            ServiceOdds.EndingWithoutServer,
            service.Servers,
            away => away.Count == 1 && service.Servers.Count > 1,
            away => ServeAsync(Rules.AfterFaults, away[0]));
        // The checks of part C must know of each lost message.
        if (asynchronous is null)
            endings.OverBadLinks(ServiceOdds.EndingOverBadLinks, service.Servers, Durations.SlowLink, _ => ServeAsync(Rules.BadLinks));
        endings.HealthyAgain(ServiceOdds.HealthyEnding, HealthyAsync);
    }

    /// <summary>Lets the usual end check the limits under single faults, too.</summary>
    public void CheckFaultsAtEnd() => _checksFaults = true;

    /// <summary>Runs the usual end: it checks the history, repairs all faults, and reads each key. Part B may then check the limits under
    /// single faults. Part C crashes a first primary that is still in office, and demands that no write is lost.</summary>
    /// <param name="repair">Ends all faults.</param>
    public async Task FinishAsync(Action repair)
    {
        Check();
        repair();
        // Until then, a replaced primary may still answer.
        if (asynchronous is not null)
            await Cluster.PassAsync(3 * Pace.Death);
        _isKnownToWork = await TryReadAllAsync();
        if (_checksFaults && service.Servers.Count > 1 && await CalmDownAsync())
        {
            // These faults may stop the service.
            _isKnownToWork = false;
            await ServiceLimits.CheckFaultsAsync(service);
        }

        if (!_isKnownToWork || asynchronous is not { HasOnePrimary: true } || service.Servers.Count == 1)
            return;

        // Nothing is lost if the primary has had time to send everything.
        await Cluster.PassAsync(asynchronous.CatchUp);
        if (!asynchronous.HasOnePrimary || MayHaveStopped())
            return;
        var primary = service.Node(views.Newest.Primary);
        primary.Crash();
        await service.ViewAsync("the backup to become the primary", view => service.Node(view.Primary) != primary);
        await service.FinishAsync(readAll());
        service.CheckHistory();
    }

    // The backup must get the data without a client's help. Only its takeover shows that it has them.
    private async Task QuietAsync()
    {
        if (!await AwaitUnlessStoppedAsync(Rules.AfterFaults, operations(), null) || service.Servers.Count == 1)
            return;
        // In both parts, a large trial gets 25 ms more for each repeated operation; see AsynchronousWatch.CatchUp.
        await Cluster.PassAsync((asynchronous?.CatchUp ?? (Rules.Settled.Limit + (Cluster.Grace / 16))) + (2 * Pace.Ping));
        if (MayHaveStopped() || Primary is not { } primary)
            return;
        primary.Crash();
        await Cluster.UntilAsync(
            Rules.Settled,
            "the backup to become the primary, after a long time without faults and operations",
            service.ViewAsync,
            view => service.Node(view.Primary) != primary,
            ViewWatch.Say);
        primary.Start();
        // The observer must have seen the new view.
        await Cluster.PassAsync(2 * Pace.Ping);
    }

    // Demands that the pending operations return, and then a new get, while the links are bad or one server stays away.
    private async Task ServeAsync(TimeRule rule, SimulatedNode? away = null)
    {
        if (!await AwaitUnlessStoppedAsync(rule, operations(), away))
            return;
        // If the service has stopped, this get stays under way, so it needs a client that the usual end doesn't use.
        var client = service.Clients[^1];
        await AwaitUnlessStoppedAsync(rule, _getOfEnding = Cluster.RunAsync(() => client.GetAsync("k")), away);
    }

    private async Task HealthyAsync()
    {
        if (!await CalmDownAsync())
            return;
        if (asynchronous is null)
        {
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

    // Returns whether the service works. Right after the repair, a primary that was replaced may have answered.
    private async Task<bool> CalmDownAsync()
    {
        if (!_isKnownToWork)
            return false;
        Cluster.EndFaults();
        await Cluster.PassAsync(Durations.CalmDown);
        var get = Cluster.RunAsync(() => service.Operator.GetAsync("k"));
        return _isKnownToWork = await AwaitUnlessStoppedAsync(Rules.AfterFaults, Task.WhenAll(_getOfEnding, get), null);
    }

    // Returns true if the task ends, and false if the service may have stopped for good. If neither happens in time, the rule is broken.
    // A view whose primary stays away may never be acknowledged, which stops the service, too.
    private async Task<bool> AwaitUnlessStoppedAsync(TimeRule rule, Task task, SimulatedNode? away)
    {
        var of = away is null ? "all clients" : $"without {away.Address}";
        await Cluster.WithinAsync(rule, "the pending operations", of, Task.WhenAny(task, UntilStoppedAsync(task, away)));
        return task.IsCompleted;
    }

    // Reads each key, and checks the history. Returns false if the reads are still under way, because the service may have stopped.
    private async Task<bool> TryReadAllAsync()
    {
        var reads = Cluster.RunAsync(readAll);
        await service.FinishAsync(Task.WhenAny(reads, UntilStoppedAsync(reads, null)));
        // The observer must have seen the view of the last answers.
        if (asynchronous is not null)
            await Cluster.PassAsync(2 * Pace.Ping);
        Check();
        return reads.IsCompleted;
    }

    // Polls until the task has ended, the service may have stopped, or the server that stays away is the primary.
    private async Task UntilStoppedAsync(Task task, SimulatedNode? away)
    {
        do
            await Cluster.PassAsync(Rules.NextView.Limit);
        while (!task.IsCompleted && !MayHaveStopped() && (away is null || away != Primary));
    }

    // A view names its primary's life by a random number, which this check can't match to an incarnation. So if that server has restarted,
    // the view may mean an earlier life, whose data are gone. The view service may then have to wait forever.
    private bool MayHaveStopped() => Primary is { Incarnation: > 1 };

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
