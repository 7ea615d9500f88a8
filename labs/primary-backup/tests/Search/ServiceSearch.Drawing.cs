namespace Labs.PrimaryBackupLab.Tests;

/// <content>
/// <para>Generates a trial's random operations and faults. Bugs cluster around view changes, when a primary or backup is replaced. So most
/// faults hit those two servers, and operations come before, during and after each change. A typical trial goes like this:</para>
/// <list type="number">
/// <item>The servers get time to start.</item>
/// <item>Up to three <i>rounds</i> follow, each with one pattern of faults. For example: cut the primary off from the view service, wait
/// for the next view, write to the new primary, and let a client that still knows the old primary send its requests there.</item>
/// <item>After each round, most faults end, and a client may read the keys.</item>
/// <item>Finally, the primary may crash once or twice more, so that the last reads show what its backup lacked.</item>
/// </list>
/// <para>A replay runs only the recorded <i>steps</i>, and none of this code. So read anything, but change the world only through the
/// inherited helpers: <c>Faults</c>, <c>RandomFaults</c>, <c>Time</c>, <c>Scale</c> and the <c>Draw...</c> methods. They all record
/// whatever they do as steps, and so does <c>AwaitView</c>. The waits give up silently, so <c>Primary</c> and <c>Backup</c> may be null or
/// out of date anywhere.</para>
/// </content>
internal sealed partial class ServiceSearch
{
    // Whether this round may crash a primary whose backup isn't ready, which can stop the service forever.
    private bool _allowsAnyCrash;

    // This round's probability of a fault between the primary and other servers before a view change.
    private int _linkFaultPercent;

    // The number of the last view whose primary or backup CrashIfAllowed has crashed.
    private long _lastCrashView;

    // A few trials are stress tests. Scale.Drawn says in which way, such as many repeated steps or a very long wait.
    protected override void Draw()
    {
        // Make the framework's random crashes obey MayCrash, too. A replay lacks this filter. That is usually harmless, because the
        // framework asks the filter before it records a crash. But a single step "repeat the last steps" can contain many crashes, and a
        // replay would execute those that the filter has refused. So trials with repetitions get no filter.
        if (Scale.Drawn != Dimensions.Repetitions)
            Faults.Permits = (harm, node, _) => harm != Harm.Crash || MayCrash(node);
        // Choose the trial's keys and values. Part C identifies lost writes by their values, so its values must be unique.
        DrawInput(mayRepeat: _partCChecks is null);
        if (Dice.Chance(ServiceOdds.WaitAtStartPercent))
            Time.Wait(Dice.Pick(ServiceOdds.StartMilliseconds).Milliseconds());
        if (Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations)
            DrawLargeRound();
        else if (Dice.Chance(ServiceOdds.ManyKeysPercent))
            TransferManyKeys();
        for (var rounds = Dice.Between(1, ServiceOdds.RoundsMax); rounds > 0; rounds--)
            DrawRound(isLast: rounds == 1);

        // The final failovers get no new random faults in the middle of their steps.
        DrawNothingAtPoints();
        for (var left = Dice.Pick(_partCChecks is null ? ServiceOdds.FailoverCounts : ServiceOdds.AsynchronousFailovers); left > 0; left--)
            FailOverIfReady();
        // The final checks must run as they do in a replay, without the filter.
        Faults.Permits = null;
        // In part B (which has no _partCChecks), sometimes make the final checks also test the README's limits, under one fault at a time.
        if (_partCChecks is null && Dice.Chance(ServiceOdds.FaultLimitsEndingPercent))
            _enableFaultLimitsStep();
    }

    private void DrawRound(bool isLast)
    {
        var isSynchronous = _partCChecks is null;
        // Choose this round's mix of operations, and how often the framework injects random faults in the middle of steps.
        DrawStyle();
        _allowsAnyCrash = Dice.Chance(isLast ? ServiceOdds.AnyCrashInLastRoundPercent : ServiceOdds.AnyCrashEarlierPercent);
        // The pivot is a node at which random faults are more likely.
        (_linkFaultPercent, RandomFaults.Pivot) = (Dice.Pick(ServiceOdds.LinkFaultPercents), PickServer());
        // The first three branches attack replication, and their methods are in ServiceSearch.Copies.cs:
        // - The backup falls behind the primary's writes.
        // - No new backup gets the data.
        // - The copy of the data to a new backup breaks off, or the primary is replaced before it has passed on a write.
        // The last branch mostly changes the view. A choice that is listed twice is twice as likely.
        if (!isSynchronous && Dice.Chance(ServiceOdds.BacklogRoundPercent))
            Dice.OneOf<Action>(CauseBacklog, CauseBacklog, CauseBacklog, WriteWithoutPause)();
        else if (Dice.Chance(ServiceOdds.BrokenTransferPercent))
            BlockAllTransfers();
        else if (Dice.Chance(isSynchronous ? ServiceOdds.ReplicationRoundPercent : ServiceOdds.AsynchronousReplicationRoundPercent))
            Dice.OneOf<Action>(InterruptTransfers, isSynchronous ? CrashDuringWrite : ReplaceAndReturn)();
        else
            Dice.OneOf(
                MixAtRandom,
                ChangeViewRepeatedly,
                ChangeViewRepeatedly,
                ChangeViewRepeatedly,
                // DrawRetry loses the reply to a client, and cuts the client off, so that its retry arrives after the view changes.
                () => DrawRetry(Dice.OneOf<Action>(ChangeView, ChangeView, ChangeViewRepeatedly)))();
        // Usually end each node's faults, even those that last Forever.
        DrawRecovery(percent: ServiceOdds.Recovery);
        Time.Wait(Dice.Pick(isSynchronous ? ServiceOdds.RestMilliseconds : ServiceOdds.AsynchronousRestMilliseconds).Milliseconds());
        // Sometimes let a client get the keys that have been used, until a get goes unanswered.
        if (Dice.Chance(isSynchronous ? ServiceOdds.Reads : ServiceOdds.AsynchronousReadsPercent))
            DrawReads();
    }

    // For a stress trial: places its long wait or its many repeated operations where they are likely to expose a bug. In part C,
    // Scale.DrawNow adds them while the backup is cut off. In part B, or without a backup, DrawLateRetry adds them between a request and
    // its retry.
    private void DrawLargeRound()
    {
        AwaitReadyBackup();
        if (_partCChecks is not null && (Primary, Backup) is ({ } primary, { } backup))
        {
            Faults.CutLink(primary, backup, SearchFaults.Forever);
            // AnyReady picks a free client, if there is one. DrawOperation begins its operation, and waits for the answer only if it is
            // given a time. It does nothing for a null or busy client.
            DrawOperation(AnyReady(), isWrite: true);
            Scale.DrawNow();
            Faults.Recover(primary);
            // After CatchUp, the backup must have all writes.
            Time.Wait(_partCChecks.CatchUp + (2 * Pace.Ping));
        }
        else
        {
            DrawLateRetry();
        }

        // Fail over twice: the first successor got the operations one by one, and the second gets all data in a transfer.
        FailOverIfReady();
        FailOverIfReady();
    }

    // Operations and faults in any order. Each round uses a random subset of the kinds of fault, so that these interact more often.
    private void MixAtRandom()
    {
        List<Action> moves = [DrawOperation, DrawOperation, DrawOperation, DrawWait, .. Dice.SomeOf<Action>(
            ReplaceServer,
            DrawLinkFault,
            DrawClientFault,
            DrawClientFault,
            () => RandomFaults.HarmNode(Dice.Chance(ServiceOdds.FaultHitsServerPercent) ? PickServer() : _service.ViewService),
            () => DrawOldMessages(PickServer()),
            () => DrawSlowLink(_service.ViewService, PickServer()))];
        for (var left = Dice.Between(ServiceOdds.MovesMin, ServiceOdds.MovesMax); left > 0; left--)
            Dice.Pick(moves)();
    }

    // One client stays idle through a series of view changes, and then sends its requests to the primary that it remembers.
    private void ChangeViewRepeatedly()
    {
        // An operation teaches each client the current primary. Reserving the idle client then keeps AnyReady from picking it.
        foreach (var client in Clients)
            DrawOperation(client);
        var idleClient = Reserved = AnyReady();
        // The first primary may stay cut off from the view service during all changes, and never learn of them.
        ChangeView(Dice.Chance(ServiceOdds.PrimaryMissesViewsPercent) ? CutPrimaryFromViewService
            : Dice.Chance(ServiceOdds.ViewDuringOperationPercent) ? ChangeViewDuringOperation
            : ReplaceServer);
        for (var left = Dice.Pick(ServiceOdds.FurtherChangeCounts); left > 0; left--)
        {
            Time.Wait(Dice.Between(ServiceOdds.BetweenChangesMin, Pace.Death));
            ChangeView();
        }

        if (Dice.Chance(ServiceOdds.WaitAtChangePercent))
            DrawWait();
        for (var left = Dice.Between(1, ServiceOdds.LateOperationsMax); left > 0; left--)
            DrawOperation(idleClient, within: ServiceOdds.ViewReactionTime);
        // A restarted client finds the new primary, so its reads show whether the idle client's writes have got there.
        DrawReads(RestartClient());
        Reserved = null;
    }

    private void ChangeView() => ChangeView(ReplaceServer);

    // One view change, with operations before, during and after it. "replace" injects the fault that should cause the change.
    private void ChangeView(Action replace)
    {
        if (Dice.Chance(_linkFaultPercent))
            DrawLinkFault();
        for (var left = Dice.Pick(ServiceOdds.OperationsBeforeChange); left > 0; left--)
            DrawOperation();
        if (Dice.Chance(ServiceOdds.WaitAtChangePercent))
            DrawWait();
        replace();
        if (Dice.Chance(ServiceOdds.OperationDuringChangePercent))
            DrawOperation();
        // Sometimes delay the replies to a server's pings, so that the server learns of the new view late.
        var before = _views.Newest;
        if (Dice.Chance(ServiceOdds.LateView))
            DrawSlowLink(_service.ViewService, PickServer());
        AwaitView(); // Gives up after a while if no new view comes.
        // Sometimes delay the old backup's replies to the old primary, so that a confirmation arrives after its view has ended.
        if (Dice.Chance(ServiceOdds.LateConfirmationPercent)
            && (NodeOf(before.Primary), NodeOf(before.Backup)) is ({ } primary, { } backup))
        {
            DrawSlowLink(backup, primary);
            DrawOperation();
        }

        if (Dice.Chance(ServiceOdds.OldMessagesAtChangePercent))
            DrawOldMessages(PickServer());
        if (Dice.Chance(ServiceOdds.NewClientWritesPercent))
        {
            var client = RestartClient();
            if (Dice.Chance(ServiceOdds.NewClientReadsFirstPercent))
                DrawOperation(client, isWrite: false, within: Pace.Death);
            DrawOperation(client, isWrite: true, within: Pace.Death);
        }

        if (Dice.Chance(ServiceOdds.OldMessagesAtChangePercent))
            DrawOldMessages(PickServer());
    }

    // The primary keeps running, but can't learn that it is replaced. Sometimes it can't reach the other servers either.
    private void CutPrimaryFromViewService()
    {
        var primary = Primary ?? PickServer();
        var isAlone = Dice.Chance(_partCChecks is null ? ServiceOdds.PrimaryAlonePercent : ServiceOdds.AsynchronousPrimaryAlonePercent);
        Faults.Separate([primary], [_service.ViewService, .. isAlone ? _service.Except(primary) : []], SearchFaults.Forever);
    }

    // Makes a server, usually the backup, hear of the next view just while it works on an operation of the old view.
    // 1. The primary is cut off from the view service, which will replace it after about Pace.Death.
    // 2. Two pings earlier, Ambush begins to hold the view service's replies to the server. The margin is needed because the primary's
    //    silence began at its last ping, before the cut.
    // 3. The view changes, but neither the old primary nor the server knows that.
    // 4. A client writes. If the old primary forwards the write to the server, the held replies arrive right behind it.
    private void ChangeViewDuringOperation()
    {
        CutPrimaryFromViewService();
        Time.Wait(Pace.Death - (2 * Pace.Ping));
        RandomFaults.Ambush(
            _service.ViewService, Dice.Chance(ServiceOdds.ViewSurprisesBackupPercent) ? Backup ?? PickServer() : PickServer());
        AwaitView();
        Time.Wait(Pace.Ping);
        DrawOperation(AnyReady(), isWrite: true, within: Pace.Ping);
        if (_partCChecks is null && Dice.Chance(ServiceOdds.FailoverAfterSurprisePercent))
            FailOverIfReady();
    }

    // Makes the view service take a server for dead, by a crash or a cut. After a cut, the server may go on in its old role.
    private void ReplaceServer()
    {
        var server = PickServer();
        if (Dice.Chance(ServiceOdds.ReplacedByCrashPercent) && Faults.Allows(Harm.Crash, server))
        {
            CrashIfAllowed(server, Dice.Pick(ServiceOdds.DownTimes));
            return;
        }

        var others = _service.Except(server).Where(_ => Dice.Chance(ServiceOdds.AlsoCutFromServerPercent));
        Faults.Separate([server], [_service.ViewService, .. others], Dice.Pick(ServiceOdds.ViewServiceCutTimes));
    }

    // Messages between the primary and other servers are late or lost, in one direction or both.
    private void DrawLinkFault()
    {
        var primary = Primary ?? PickServer();
        if (_service.Except(primary) is not { Count: > 0 } others)
            return;
        var other = Dice.Chance(ServiceOdds.FaultHitsBackupLinkPercent) ? Backup ?? others[0] : Dice.Pick(others);
        var time = Dice.Pick(ServiceOdds.LinkCutTimes);
        Dice.OneOf(
            () => DrawSlowLink(primary, other),
            () => DrawSlowLink(other, primary),
            () => Faults.CutLink(primary, other, time),
            () => Faults.CutLink(other, primary, time),
            () => Faults.Separate([primary], others, time),
            () => Faults.Separate([primary], others, time))();
    }

    // Restarts a client at once, and returns it. The client has forgotten the primary, so it asks the view service for the newest one.
    private KvClient RestartClient()
    {
        var client = AnyReady() ?? Dice.Pick([.. Clients.Where(one => one != Reserved)]);
        Faults.Crash(client.Node, TimeSpan.Zero);
        return client;
    }

    // Ends all faults, and crashes the primary if the backup becomes ready to take over. Later reads then show what that successor lacks.
    private void FailOverIfReady()
    {
        DrawRecovery(percent: 100);
        _allowsAnyCrash = false;
        AwaitReadyBackup();
        if (Dice.Chance(ServiceOdds.ReadsBeforeFailoverPercent))
            DrawReads();
        if (Dice.Chance(ServiceOdds.OldMessagesBeforeFailoverPercent))
            DrawOldMessages(Backup ?? PickServer());
        CrashIfAllowed(Primary ?? PickServer(), TimeSpan.Zero);
        AwaitView();
    }

    // Crashes a server and restarts it after the duration, unless MayCrash or the allowed faults forbid that now.
    private void CrashIfAllowed(SimulatedNode server, TimeSpan duration)
    {
        if (!MayCrash(server) || !Faults.Allows(Harm.Crash, server, duration))
            return;
        Faults.Crash(server, duration);
        _lastCrashView = server == Primary || server == Backup ? _views.Newest.Number : _lastCrashView;
    }

    // A service that has stopped shows few bugs, so most rounds spare a primary that may have the only copy of the data.
    private bool MayCrash(SimulatedNode node) => node != Primary || _allowsAnyCrash || IsBackupReady();

    private void AwaitReadyBackup()
    {
        for (var left = ServiceOdds.SuccessorWaitsMax; left > 0 && !IsBackupReady(); left--)
            Time.Wait(ServiceOdds.ViewReactionTime);
    }

    // Guesses whether the backup can take over: it is up, CrashIfAllowed has hit no server of this view, and the view is old enough for the
    // backup to have the data. A wrong guess only makes the trial less useful, because no check relies on it.
    private bool IsBackupReady() =>
        Backup is { IsUp: true } && _views.Newest.Number > _lastCrashView && World.Now - _views.Since >= ServiceOdds.ViewReactionTime;

    // Returns a server, usually one of the current view.
    private SimulatedNode PickServer() =>
        Dice.OneOf(Primary, Primary, Primary, Backup, Backup, null) ?? Dice.Pick(_service.Servers);
}
