namespace Labs.PrimaryBackupLab.Tests;

/// <content>
/// <para>Generates the random steps of a trial: a few <i>rounds</i>, each with one pattern of faults, and often some final failovers. Bugs
/// cluster around view changes. So most faults hit the servers of the current view, and operations come before, during and after each
/// change. <see cref="ServiceOdds"/> has the probabilities. <c>_asynchronous</c> is null in synchronous mode (part B), and set in part
/// C.</para>
/// <para>To <i>draw</i> is to choose steps at random and run them at once. A replay runs only the recorded steps, so this code must change
/// the world only by calling steps, such as those of <c>Faults</c> and <c>Time</c>. Any change to the use of <c>Dice</c> changes the trial
/// that a seed produces. A choice that is listed twice is twice as likely.</para>
/// <para><c>Primary</c> and <c>Backup</c> come from the last polled view, and may be null. A crash with a duration of zero is an immediate
/// restart, which empties the node.</para>
/// </content>
internal sealed partial class ServiceSearch
{
    // Whether this round may crash a primary that has no successor, which can stop the service forever.
    private bool _allowsAnyCrash;

    // This round's probability of HinderServers before a view change.
    private int _hinderPercent;

    // The number of the last view whose primary or backup CrashIfAllowed has crashed.
    private long _lastCrashView;

    // Called once per trial, unless a plan is replayed. Scale.Drawn says how a stress trial is to grow, and is None in other trials.
    protected override void Draw()
    {
        // Apply MayCrash to the framework's random crashes, too, unless this trial repeats steps. A replay doesn't have this filter, so it
        // would execute the repeated crashes that the filter has refused.
        if (Scale.Drawn != Dimensions.Repetitions)
            Faults.Permits = (harm, node, _) => harm != Harm.Crash || MayCrash(node);
        // Choose the trial's keys and values. Part C identifies lost writes by their values, so its values must be unique.
        DrawInput(mayRepeat: _asynchronous is null);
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
        for (var left = Dice.Pick(_asynchronous is null ? ServiceOdds.FailoverCounts : ServiceOdds.AsynchronousFailovers); left > 0; left--)
            FailOver();
        Faults.Permits = null;
        if (_asynchronous is null && Dice.Chance(ServiceOdds.FaultLimitsEndingPercent))
            _checkFaultsAtEndStep();
    }

    private void DrawRound(bool isLast)
    {
        var isSynchronous = _asynchronous is null;
        // Choose this round's mix of operations, and how often the framework injects random faults in the middle of steps.
        DrawStyle();
        _allowsAnyCrash = Dice.Chance(isLast ? ServiceOdds.AnyCrashInLastRoundPercent : ServiceOdds.AnyCrashEarlierPercent);
        // The pivot is a node at which random faults are more likely.
        (_hinderPercent, RandomFaults.Pivot) = (Dice.Pick(ServiceOdds.LinkFaultPercents), PickServer());
        if (!isSynchronous && Dice.Chance(ServiceOdds.BacklogRoundPercent))
            Dice.OneOf<Action>(CauseBacklog, CauseBacklog, CauseBacklog, WriteWithoutPause)();
        else if (Dice.Chance(ServiceOdds.BrokenTransferPercent))
            BreakTransfer();
        else if (Dice.Chance(isSynchronous ? ServiceOdds.ReplicationRoundPercent : ServiceOdds.AsynchronousReplicationRoundPercent))
            Dice.OneOf<Action>(DisturbTransfers, isSynchronous ? CrashDuringWrite : ReplaceAndReturn)();
        else
            Dice.OneOf(
                MixAtRandom,
                ChangeViewRepeatedly,
                ChangeViewRepeatedly,
                ChangeViewRepeatedly,
                // DrawRetry loses the reply to a client, and cuts the client off, so that its retry arrives after the view changes.
                () => DrawRetry(Dice.OneOf<Action>(ChangeView, ChangeView, ChangeViewRepeatedly)))();
        // End each node's faults with this chance in percent, even those that last Forever.
        DrawRecovery(ServiceOdds.Recovery);
        Time.Wait(Dice.Pick(isSynchronous ? ServiceOdds.RestMilliseconds : ServiceOdds.AsynchronousRestMilliseconds).Milliseconds());
        // DrawReads lets a client get the keys that have been used, until a get goes unanswered.
        if (Dice.Chance(isSynchronous ? ServiceOdds.Reads : ServiceOdds.AsynchronousReadsPercent))
            DrawReads();
    }

    // For a stress trial: places its long wait or its many repeated operations where they are likely to expose a bug. In part C,
    // Scale.DrawNow adds them while the backup is cut off. In part B, or without a backup, DrawLateRetry adds them between a request and
    // its retry.
    private void DrawLargeRound()
    {
        AwaitSuccessor();
        if (_asynchronous is not null && (Primary, Backup) is ({ } primary, { } backup))
        {
            Faults.CutLink(primary, backup, SearchFaults.Forever);
            // AnyReady picks a free client, if there is one. DrawOperation begins its operation, and waits for the answer only if it is
            // given a time. It does nothing for a null or busy client.
            DrawOperation(AnyReady(), isWrite: true);
            Scale.DrawNow();
            Faults.Recover(primary);
            // After CatchUp, the backup must have all writes.
            Time.Wait(_asynchronous.CatchUp + (2 * Pace.Ping));
        }
        else
        {
            DrawLateRetry();
        }

        // Fail over twice: the first successor got the operations one by one, and the second gets all data in a transfer.
        FailOver();
        FailOver();
    }

    // Operations and faults in any order. Each round uses a random subset of the kinds of fault, so that these interact more often.
    // DrawOldMessages delivers held messages or duplicates of earlier requests to a node. DrawSlowLink(from, to) delays some of the next
    // messages on a link.
    private void MixAtRandom()
    {
        List<Action> moves = [DrawOperation, DrawOperation, DrawOperation, DrawWait, .. Dice.SomeOf<Action>(
            ReplaceServer,
            HinderServers,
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
        DrawReads(RestartClient());
        Reserved = null;
    }

    private void ChangeView() => ChangeView(ReplaceServer);

    // One view change, with operations before, during and after it. "replace" injects the fault that should cause the change.
    private void ChangeView(Action replace)
    {
        if (Dice.Chance(_hinderPercent))
            HinderServers();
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
                DrawOperation(client, isWrite: false, Pace.Death);
            DrawOperation(client, isWrite: true, Pace.Death);
        }

        if (Dice.Chance(ServiceOdds.OldMessagesAtChangePercent))
            DrawOldMessages(PickServer());
    }

    // The primary keeps running, but can't learn that it is replaced. Sometimes it can't reach the other servers either.
    private void CutPrimaryFromViewService()
    {
        var primary = Primary ?? PickServer();
        var isAlone = Dice.Chance(_asynchronous is null ? ServiceOdds.PrimaryAlonePercent : ServiceOdds.AsynchronousPrimaryAlonePercent);
        Faults.Separate([primary], [_service.ViewService, .. isAlone ? _service.Except(primary) : []], SearchFaults.Forever);
    }

    // Makes a server hear of the next view just while it works on an operation of the old view.
    private void ChangeViewDuringOperation()
    {
        CutPrimaryFromViewService();
        // Shortly before the primary counts as dead, begin to hold the view service's replies to one server. Ambush delivers them right
        // after that server's next request from another node.
        Time.Wait(Pace.Death - (2 * Pace.Ping));
        RandomFaults.Ambush(
            _service.ViewService, Dice.Chance(ServiceOdds.ViewSurprisesBackupPercent) ? Backup ?? PickServer() : PickServer());
        AwaitView();
        Time.Wait(Pace.Ping);
        DrawOperation(AnyReady(), isWrite: true, Pace.Ping);
        if (_asynchronous is null && Dice.Chance(ServiceOdds.FailoverAfterSurprisePercent))
            FailOver();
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
    private void HinderServers()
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

    // Restarts a client and returns it. The client has forgotten the primary, so it asks the view service and finds the newest one.
    private KvClient RestartClient()
    {
        var client = AnyReady() ?? Dice.Pick([.. Clients.Where(one => one != Reserved)]);
        Faults.Crash(client.Node, TimeSpan.Zero);
        return client;
    }

    // Ends all faults, and crashes the primary if the backup becomes ready to take over. Later reads then show what that successor lacks.
    private void FailOver()
    {
        DrawRecovery(100);
        _allowsAnyCrash = false;
        AwaitSuccessor();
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
    private bool MayCrash(SimulatedNode node) => node != Primary || _allowsAnyCrash || HasSuccessor();

    private void AwaitSuccessor()
    {
        for (var left = ServiceOdds.SuccessorWaitsMax; left > 0 && !HasSuccessor(); left--)
            Time.Wait(ServiceOdds.ViewReactionTime);
    }

    // Guesses whether the backup can take over: it is up, CrashIfAllowed has hit no server of this view, and the view is old enough for the
    // backup to have the data. A wrong guess only makes the trial less useful, because no check relies on it.
    private bool HasSuccessor() =>
        Backup is { IsUp: true } && _views.Newest.Number > _lastCrashView && World.Now - _views.Since >= ServiceOdds.ViewReactionTime;

    // Returns a server, usually one of the current view.
    private SimulatedNode PickServer() =>
        Dice.OneOf(Primary, Primary, Primary, Backup, Backup, null) ?? Dice.Pick(_service.Servers);
}
