namespace Labs.PrimaryBackupLab.Tests;

/// <content>Draws plans. Most faults hit the servers of the current view, and operations come before, during and after each change of the
/// view.</content>
internal sealed partial class ServiceSearch
{
    private bool _allowsAnyCrash;
    private int _hinderPercent;
    private long _lastCrashView;

    protected override void Draw()
    {
        // A repeated step must do the same when it is replayed, and a replay has no such condition.
        if (Scale.Drawn != Dimensions.Repetitions)
            Faults.Permits = (harm, node, _) => harm != Harm.Crash || MayCrash(node);
        DrawInput(mayRepeat: _asynchronous is null);
        if (Dice.Chance(ServiceOdds.WaitAtStart))
            Time.Wait(Dice.Pick(ServiceOdds.StartMilliseconds).Milliseconds());
        if (Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations)
            DrawLargeRound();
        else if (Dice.Chance(ServiceOdds.ManyKeys))
            TransferManyKeys();
        for (var rounds = Dice.Between(1, ServiceOdds.RoundsMax); rounds > 0; rounds--)
            DrawRound(isLast: rounds == 1);

        DrawNothingAtPoints();
        for (var left = Dice.Pick(_asynchronous is null ? ServiceOdds.Failovers : ServiceOdds.AsynchronousFailovers); left > 0; left--)
            FailOver();
        Faults.Permits = null;
        if (_asynchronous is null && Dice.Chance(ServiceOdds.EndingWithFaultLimits))
            _checkFaultsAtEnd();
    }

    private void DrawRound(bool isLast)
    {
        var isSynchronous = _asynchronous is null;
        DrawStyle();
        _allowsAnyCrash = Dice.Chance(isLast ? ServiceOdds.AnyCrashInLastRound : ServiceOdds.AnyCrashEarlier);
        (_hinderPercent, RandomFaults.Pivot) = (Dice.Pick(ServiceOdds.Hinder), Pick());
        if (!isSynchronous && Dice.Chance(ServiceOdds.Backlog))
            Dice.OneOf<Action>(Backlog, Backlog, Backlog, WriteWithoutPause)();
        else if (Dice.Chance(ServiceOdds.BrokenTransfer))
            BreakTransfer();
        else if (Dice.Chance(isSynchronous ? ServiceOdds.Copies : ServiceOdds.AsynchronousCopies))
            Dice.OneOf<Action>(Transfers, isSynchronous ? CrashDuringWrite : ReplaceAndReturn)();
        else
            Dice.OneOf(Mix, Changes, Changes, Changes, () => DrawRetry(Dice.OneOf<Action>(Change, Change, Changes)))();
        DrawRecovery(ServiceOdds.Recovery);
        Time.Wait(Dice.Pick(isSynchronous ? ServiceOdds.RestMilliseconds : ServiceOdds.AsynchronousRestMilliseconds).Milliseconds());
        if (Dice.Chance(isSynchronous ? ServiceOdds.Reads : ServiceOdds.AsynchronousReads))
            DrawReads();
    }

    // The long time or the many operations come before a retry, or while the backup falls behind.
    private void DrawLargeRound()
    {
        AwaitSuccessor();
        if (_asynchronous is not null && (Primary, Backup) is ({ } primary, { } backup))
        {
            Faults.CutLink(primary, backup, SearchFaults.Forever);
            DrawOperation(AnyReady(), isWrite: true);
            Scale.DrawNow();
            Faults.Recover(primary);
            Time.Wait(_asynchronous.CatchUp + (2 * Pace.Ping));
        }
        else
        {
            DrawLateRetry();
        }

        // The first successor has got single operations, and the second one all data at once.
        FailOver();
        FailOver();
    }

    // Operations and faults in any order.
    private void Mix()
    {
        List<Action> moves = [DrawOperation, DrawOperation, DrawOperation, DrawWait, .. Dice.SomeOf<Action>(
            Replace,
            HinderServers,
            DrawClientFault,
            DrawClientFault,
            () => RandomFaults.HarmNode(Dice.Chance(ServiceOdds.FaultHitsServer) ? Pick() : _service.ViewService),
            () => DrawOldMessages(Pick()),
            () => DrawSlowLink(_service.ViewService, Pick()))];
        for (var left = Dice.Between(ServiceOdds.MovesMin, ServiceOdds.MovesMax); left > 0; left--)
            Dice.Pick(moves)();
    }

    // One client sleeps through some changes of the view, and then asks the primary that it knows.
    private void Changes()
    {
        foreach (var client in Clients)
            DrawOperation(client);
        var sleeper = Reserved = AnyReady();
        // The first primary may stay cut off from the view service during all changes, and never learn of them.
        Change(Dice.Chance(ServiceOdds.PrimaryMissesViews) ? CutPrimaryFromViews
            : Dice.Chance(ServiceOdds.ViewDuringOperation) ? ChangeViewDuringOperation
            : Replace);
        for (var left = Dice.Pick(ServiceOdds.FurtherChanges); left > 0; left--)
        {
            Time.Wait(Dice.Between(ServiceOdds.BetweenChangesMin, Pace.Death));
            Change();
        }

        if (Dice.Chance(ServiceOdds.WaitAtChange))
            DrawWait();
        for (var left = Dice.Between(1, ServiceOdds.LateOperationsMax); left > 0; left--)
            DrawOperation(sleeper, within: ServiceOdds.Reaction);
        DrawReads(RestartedClient());
        Reserved = null;
    }

    private void Change() => Change(Replace);

    // Operations come before, during and after one change of the view.
    private void Change(Action replace)
    {
        if (Dice.Chance(_hinderPercent))
            HinderServers();
        for (var left = Dice.Pick(ServiceOdds.OperationsBeforeChange); left > 0; left--)
            DrawOperation();
        if (Dice.Chance(ServiceOdds.WaitAtChange))
            DrawWait();
        replace();
        if (Dice.Chance(ServiceOdds.OperationDuringChange))
            DrawOperation();
        // The view service has decided, but the servers may not know it yet.
        var before = _views.Newest;
        if (Dice.Chance(ServiceOdds.LateView))
            DrawSlowLink(_service.ViewService, Pick());
        AwaitView();
        if (Dice.Chance(ServiceOdds.LateConsent) && (Role(before.Primary), Role(before.Backup)) is ({ } primary, { } backup))
        {
            DrawSlowLink(backup, primary);
            DrawOperation();
        }

        if (Dice.Chance(ServiceOdds.OldMessagesAtChange))
            DrawOldMessages(Pick());
        if (Dice.Chance(ServiceOdds.NewClientWrites))
        {
            var client = RestartedClient();
            if (Dice.Chance(ServiceOdds.NewClientReadsFirst))
                DrawOperation(client, isWrite: false, Pace.Death);
            DrawOperation(client, isWrite: true, Pace.Death);
        }

        if (Dice.Chance(ServiceOdds.OldMessagesAtChange))
            DrawOldMessages(Pick());
    }

    private void CutPrimaryFromViews()
    {
        var primary = Primary ?? Pick();
        var isAlone = Dice.Chance(_asynchronous is null ? ServiceOdds.PrimaryIsAlone : ServiceOdds.AsynchronousPrimaryIsAlone);
        Faults.Separate([primary], [_service.ViewService, .. isAlone ? _service.Except(primary) : []], SearchFaults.Forever);
    }

    // A server hears of the next view just when it works on an operation of the last one.
    private void ChangeViewDuringOperation()
    {
        CutPrimaryFromViews();
        Time.Wait(Pace.Death - (2 * Pace.Ping));
        RandomFaults.Ambush(_service.ViewService, Dice.Chance(ServiceOdds.ViewSurprisesBackup) ? Backup ?? Pick() : Pick());
        AwaitView();
        Time.Wait(Pace.Ping);
        DrawOperation(AnyReady(), isWrite: true, Pace.Ping);
        if (_asynchronous is null && Dice.Chance(ServiceOdds.FailoverAfterSurprise))
            FailOver();
    }

    // The view service must count a server as dead. If the server is alive, it may go on in its old role.
    private void Replace()
    {
        var server = Pick();
        if (Dice.Chance(ServiceOdds.ReplacedByCrash) && Faults.Allows(Harm.Crash, server))
        {
            Crash(server, Dice.Pick(ServiceOdds.DownTimes));
            return;
        }

        var others = _service.Except(server).Where(_ => Dice.Chance(ServiceOdds.AlsoCutFromServer));
        Faults.Separate([server], [_service.ViewService, .. others], Dice.Pick(ServiceOdds.SilentTimes));
    }

    // Messages between the primary and other servers are late or lost, in one direction or both.
    private void HinderServers()
    {
        var primary = Primary ?? Pick();
        if (_service.Except(primary) is not { Count: > 0 } others)
            return;
        var other = Dice.Chance(ServiceOdds.BackupIsHindered) ? Backup ?? others[0] : Dice.Pick(others);
        var time = Dice.Pick(ServiceOdds.HinderTimes);
        Dice.OneOf(
            () => DrawSlowLink(primary, other),
            () => DrawSlowLink(other, primary),
            () => Faults.CutLink(primary, other, time),
            () => Faults.CutLink(other, primary, time),
            () => Faults.Separate([primary], others, time),
            () => Faults.Separate([primary], others, time))();
    }

    // A client that has restarted asks the view service first.
    private KvClient RestartedClient()
    {
        var client = AnyReady() ?? Dice.Pick([.. Clients.Where(one => one != Reserved)]);
        Faults.Crash(client.Node, TimeSpan.Zero);
        return client;
    }

    // The primary crashes when it has a successor, which must then have all data.
    private void FailOver()
    {
        DrawRecovery(100);
        _allowsAnyCrash = false;
        AwaitSuccessor();
        if (Dice.Chance(ServiceOdds.ReadsBeforeFailover))
            DrawReads();
        if (Dice.Chance(ServiceOdds.OldMessagesBeforeFailover))
            DrawOldMessages(Backup ?? Pick());
        Crash(Primary ?? Pick(), TimeSpan.Zero);
        AwaitView();
    }

    private void Crash(SimulatedNode server, TimeSpan duration)
    {
        if (!MayCrash(server) || !Faults.Allows(Harm.Crash, server, duration))
            return;
        Faults.Crash(server, duration);
        _lastCrashView = server == Primary || server == Backup ? _views.Newest.Number : _lastCrashView;
    }

    // A service that has stopped shows few bugs, so most rounds spare a primary that may have the only copy of the data.
    private bool MayCrash(SimulatedNode node) => node != Primary || _allowsAnyCrash || HasSuccessor();

    private void AwaitSuccessor()
    {
        for (var left = ServiceOdds.WaitsForSuccessor; left > 0 && !HasSuccessor(); left--)
            Time.Wait(ServiceOdds.Reaction);
    }

    private bool HasSuccessor() =>
        Backup is { IsUp: true } && _views.Newest.Number > _lastCrashView && World.Now - _views.Since >= ServiceOdds.Reaction;

    // Returns a server, usually one of the current view.
    private SimulatedNode Pick() =>
        Dice.OneOf(Primary, Primary, Primary, Backup, Backup, null) ?? Dice.Pick(_service.Servers);
}
