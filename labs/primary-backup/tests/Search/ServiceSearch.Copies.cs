namespace Labs.PrimaryBackupLab.Tests;

/// <content>
/// <para>Generates the faults that aim at replication, to find a backup that lacks data when it takes over. They hit single operations, a
/// backlog of operations, or a <i>transfer</i>, which is the copy of all data to a new backup.</para>
/// <para>Students design their own messages, so any request from the primary to another server counts as replication. In part B, the
/// primary answers only once its backup has the operation. In part C (<c>_asynchronous</c> is set), it answers first.</para>
/// <para>To <i>draw</i> is to choose steps at random and run them at once. A replay runs only the recorded steps, so this code must change
/// the world only by calling steps. A crash with a duration of zero is an immediate restart, which empties the node.</para>
/// </content>
internal sealed partial class ServiceSearch
{
    // The primary whose requests to other servers are being intercepted, and what to do at each; null outside InterceptReplication.
    private (SimulatedNode Primary, Action<SearchMessage, int> Act)? _interception;
    private int _interceptedRequests;

    // The base class calls this in the middle of a step: just before a message arrives, or just after a node has acted. Messages.Hold
    // (delay) and Messages.Lose then act on that arriving message.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (_interception is var (primary, act) && point.Message is { IsReply: false, IsHeld: false } request
            && request.From == primary && _service.Servers.Contains(request.To))
        {
            act(request, ++_interceptedRequests);
        }
    }

    // Runs "meanwhile", and calls "act" just before each request of the primary reaches another server. The requests are numbered from 1.
    private void InterceptReplication(SimulatedNode primary, Action<SearchMessage, int> act, Action meanwhile)
    {
        (_interception, _interceptedRequests) = ((primary, act), 0);
        meanwhile();
        _interception = null;
    }

    // Holds a write back on its way to the backup, lets other clients read, and crashes the primary. If a get has seen the write, the write
    // must survive the failover.
    private void CrashDuringWrite()
    {
        // Wait for a backup that can take over. Like AwaitView below, this wait may give up.
        AwaitSuccessor();
        if (Primary is not { } primary)
            return;
        // DrawOperation begins an operation of a free client, if there is one. It waits for the answer only if it is given a time.
        InterceptReplication(primary, (_, _) => Messages.Hold(SearchFaults.Forever), () => DrawOperation(AnyReady(), isWrite: true));
        for (var left = Dice.Between(1, ServiceOdds.LateOperationsMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: false);
        // Usually restart the clients that are still waiting. Otherwise the writer would retry, and hide that its write was lost.
        foreach (var client in Clients.Where(client => !IsReady(client) && Dice.Chance(ServiceOdds.WriterCrashPercent)))
            Faults.Crash(client.Node, TimeSpan.Zero);
        // In most rounds, this spares a primary that may have the only copy of the data.
        CrashIfAllowed(primary, TimeSpan.Zero);
        AwaitView();
        // A restarted client has to look up the new primary. DrawReads makes it get the keys that have been used.
        DrawReads(RestartClient());
    }

    // Part C: an isolated primary answers writes that it can't send, and is replaced. It may then return as the backup, and take over
    // again. The lost writes must not come back with it.
    private void ReplaceAndReturn()
    {
        AwaitSuccessor();
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], [_service.ViewService, .. _service.Except(primary)], SearchFaults.Forever);
        for (var left = Dice.Between(1, ServiceOdds.UnsentWritesMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        AwaitView();
        // The argument is a chance in percent, so this ends the faults of every node, even those that last Forever.
        DrawRecovery(100);
        Time.Wait(2 * Pace.Death);
        DrawReads(RestartClient());
        // This crashes the primary, but only if its backup seems ready to take over.
        FailOver();
    }

    // Replaces the backup once or several times, while clients write. All transfers but the last break off after their first requests.
    private void DisturbTransfers()
    {
        if (Primary is not { } primary)
            return;
        for (var left = Dice.Pick(ServiceOdds.TransferCounts); left > 0 && Backup is { } backup; left--)
        {
            var requestsThatArrive = left > 1 ? Dice.Pick(ServiceOdds.RequestsBeforeBreak) : int.MaxValue;
            var isSlow = Dice.Chance(ServiceOdds.SlowTransferPercent);
            InterceptReplication(
                primary, (request, number) => DisturbRequest(request, number, requestsThatArrive, isSlow), () => ReplaceBackup(backup));
        }

        if (_asynchronous is null)
            FailOver();
    }

    // Writes so many keys that a transfer may need several messages. Then one primary after another crashes, so that the receiver of each
    // transfer takes over.
    private void TransferManyKeys()
    {
        AwaitSuccessor();
        DrawOperation(AnyReady(), isWrite: true);
        // Repeats that write with new keys. Unless the trial is already a stress test, it also aims faults at messages with much data.
        Scale.DrawFill(ServiceOdds.ManyKeysMax);
        if (Backup is { } backup)
            ReplaceBackup(backup);
        for (var left = ServiceOdds.ManyKeysFailoverCount; left > 0; left--)
        {
            // The write may fall between two chunks. In part B, its answer also shows that the backup has all data.
            Time.Wait(Pace.Ping);
            DrawOperation(AnyReady(), isWrite: true, Pace.Death);
            Time.Wait(ServiceOdds.ViewReactionTime);
            CrashIfAllowed(Primary ?? PickServer(), TimeSpan.Zero);
            AwaitView();
        }
    }

    // Causes a transfer: cuts the backup off from the view service until the view changes, and then ends all faults. The next backup is an
    // idle server, or the same server again.
    private void ReplaceBackup(SimulatedNode backup)
    {
        Faults.Separate([backup], [_service.ViewService], SearchFaults.Forever);
        AwaitView();
        // Sometimes the old backup misses a write, and returns only after all nodes have been paused for a long time. Only part B allows
        // pauses of servers.
        if (Faults.Allows(Harm.Pause, backup) && Dice.Chance(ServiceOdds.LongAbsencePercent))
        {
            DrawOperation(AnyReady(), isWrite: true, ServiceOdds.ViewReactionTime);
            Scale.DrawSleep(World.Nodes, ServiceOdds.AbsenceMax);
        }

        DrawRecovery(100);
        for (var left = Dice.Pick(ServiceOdds.WritesDuringTransfer); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        Time.Wait(ServiceOdds.TransferTime);
    }

    // Breaks the link once the allowed number of requests has arrived. In a slow transfer, each of the first requests is delayed, and a
    // write begins meanwhile.
    private void DisturbRequest(SearchMessage request, int number, int requestsThatArrive, bool isSlow)
    {
        if (number > requestsThatArrive)
        {
            Messages.Lose();
            Faults.CutLink(request.From, request.To, SearchFaults.Forever);
        }
        else if (isSlow && number <= ServiceOdds.DisturbedRequestsMax)
        {
            Messages.Hold(Dice.Pick(ServiceOdds.RequestDelayMilliseconds).Milliseconds());
            DrawOperation(AnyReady(), isWrite: true);
        }
    }

    // Part C: the backup misses some writes because of a cut. The primary may then crash in the middle of sending them.
    private void CauseBacklog()
    {
        if ((Primary, Backup) is not ({ } primary, { } backup))
            return;
        Faults.CutLink(primary, backup, SearchFaults.Forever);
        for (var left = Dice.Between(ServiceOdds.BacklogMin, ServiceOdds.BacklogMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        Faults.Recover(primary);
        // Requests are numbered from 1, so 0 means no crash.
        var crashAtRequest = Dice.Chance(ServiceOdds.BacklogArrivesPercent) ? 0 : Dice.Between(1, ServiceOdds.DisturbedRequestsMax);
        InterceptReplication(primary, CrashAt, () => Time.Wait(ServiceOdds.ViewReactionTime));

        void CrashAt(SearchMessage request, int number)
        {
            if (number == crashAtRequest)
                CrashIfAllowed(request.From, TimeSpan.Zero);
        }
    }

    // The primary can reach no other server, so each new backup is removed again without having got the data. In the end, the faults are
    // repaired, and the backup of that time must be able to take over.
    private void BreakTransfer()
    {
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], _service.Except(primary), SearchFaults.Forever);
        for (var left = ServiceOdds.BrokenTransferCount; left > 0 && Backup is { } backup; left--)
        {
            Faults.Separate([backup], [_service.ViewService], SearchFaults.Forever);
            AwaitView();
            // Recover ends only the cuts that name this node first, so the primary stays separated from the other servers.
            Faults.Recover(backup);
            Time.Wait(ServiceOdds.TransferTime);
        }

        FailOver();
    }

    // Part C: clients write steadily for longer than the backup may lag, and then the primary crashes. This finds a primary that updates
    // its backup only when its clients pause.
    private void WriteWithoutPause()
    {
        var (pause, end) = (Dice.Pick(ServiceOdds.PauseMilliseconds).Milliseconds(), World.Now + Durations.Lag + ServiceOdds.TransferTime);
        // Once the steps have used up their share of the trial's time, Time.Wait returns at once. So the count needs a limit, too.
        for (var left = ServiceOdds.WritesWithoutPauseMax; left > 0 && World.Now < end; left--)
        {
            DrawOperation(AnyReady(), isWrite: true);
            Time.Wait(pause);
        }

        CrashIfAllowed(Primary ?? PickServer(), TimeSpan.Zero);
    }
}
