namespace Labs.PrimaryBackupLab.Tests;

/// <content>
/// <para>A backup that lacks data goes unnoticed as long as its primary lives. So most attacks in this file disturb the primary's messages
/// to its backup. A crash of the primary then lets later reads show what is missing. The target is a single write, a backlog of writes, or
/// a <i>transfer</i>, which is the copy of all data to a new backup.</para>
/// <para>The view service replaces a server after five missed pings (<c>Pace.Death</c>), and announces the new primary and backup as a new
/// <i>view</i>. Servers learn of it from their next ping. The times that the attacks allow for acting on a view (<c>ViewReactionTime</c>)
/// and for a transfer (<c>TransferTime</c>) are estimates: if a solution is slower, the attack merely misses.</para>
/// <para><see cref="DrawRound"/> picks at most one attack per round, so add a new attack there. An attack need not clean up, even after a
/// fault that lasts <c>Forever</c>: the round usually ends the faults afterwards, and the final checks always do.</para>
/// <para>A replay runs only the recorded steps, so change the world only through steps, such as those of <c>Faults</c>, <c>Messages</c> and
/// <c>Time</c>.</para>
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
    // Students design their own messages, so any such request counts as replication. Calls must not be nested.
    private void InterceptReplication(SimulatedNode primary, Action<SearchMessage, int> act, Action meanwhile)
    {
        (_interception, _interceptedRequests) = ((primary, act), 0);
        meanwhile();
        _interception = null;
    }

    // Part B: finds a primary that shows a write to readers before its backup has it.
    // 1. A client writes, and the primary's request to the backup is held back.
    // 2. Other clients read.
    // 3. The primary crashes. A duration of zero restarts it at once, without its data.
    // 4. A client reads from the new primary. If a get in 2 has seen the write, the write must still be there.
    private void CrashDuringWrite()
    {
        // This wait and AwaitView give up after a while, so every attack must cope with any view.
        AwaitReadyBackup();
        if (Primary is not { } primary)
            return;
        // DrawOperation begins an operation of a free client, if there is one. It waits for the answer only if it is given a time.
        InterceptReplication(primary, (_, _) => Messages.Hold(SearchFaults.Forever), () => DrawOperation(AnyReady(), isWrite: true));
        for (var left = Dice.Between(1, ServiceOdds.LateOperationsMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: false);
        // Usually restart the clients that are still waiting. Otherwise the writer would retry, and hide that its write was lost.
        foreach (var client in Clients.Where(client => !IsReady(client) && Dice.Chance(ServiceOdds.WriterCrashPercent)))
            Faults.Crash(client.Node, TimeSpan.Zero);
        CrashIfAllowed(primary, TimeSpan.Zero);
        AwaitView();
        // A restarted client has to look up the new primary. DrawReads makes it get the keys that have been used.
        DrawReads(RestartClient());
    }

    // Part C: an isolated primary answers writes that it can't send, and is replaced. It may then return as the backup, and take over
    // again. The lost writes must not come back with it.
    private void ReplaceAndReturn()
    {
        AwaitReadyBackup();
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], [_service.ViewService, .. _service.Except(primary)], SearchFaults.Forever);
        for (var left = Dice.Between(1, ServiceOdds.UnsentWritesMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        AwaitView();
        // End all faults. The wait is a rough allowance for the old primary to rejoin and get the data.
        DrawRecovery(percent: 100);
        Time.Wait(2 * Pace.Death);
        DrawReads(RestartClient());
        FailOverIfReady();
    }

    // Replaces the backup once or several times, while clients write. All transfers but the last break off after their first requests.
    private void InterruptTransfers()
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

        // Part B tests the last backup at once. Part C leaves that to the failovers at the end of the trial, of which it has more.
        if (_partCChecks is null)
            FailOverIfReady();
    }

    // Writes so many keys that a solution may split a transfer into chunks. Then one primary after another crashes, so that the receiver of
    // each transfer takes over. Draw runs this attack before the first round.
    private void TransferManyKeys()
    {
        AwaitReadyBackup();
        DrawOperation(AnyReady(), isWrite: true);
        // Repeat that write with new keys. In an ordinary trial, this also turns on random faults of large messages, such as the chunks.
        Scale.DrawFill(ServiceOdds.ManyKeysMax);
        if (Backup is { } backup)
            ReplaceBackup(backup);
        for (var left = ServiceOdds.ManyKeysFailoverCount; left > 0; left--)
        {
            // Write while the transfer may be under way. In part B, the answer to this write also means that the transfer is complete.
            Time.Wait(Pace.Ping);
            DrawOperation(AnyReady(), isWrite: true, within: Pace.Death);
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
            DrawOperation(AnyReady(), isWrite: true, within: ServiceOdds.ViewReactionTime);
            Scale.DrawSleep(World.Nodes, ServiceOdds.AbsenceMax);
        }

        DrawRecovery(percent: 100);
        for (var left = Dice.Pick(ServiceOdds.WritesDuringTransfer); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        Time.Wait(ServiceOdds.TransferTime);
    }

    // Breaks the link once the allowed number of requests has arrived. The next ReplaceBackup ends that cut. In a slow transfer, each of
    // the first requests is delayed, and a write begins meanwhile.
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
    private void BlockAllTransfers()
    {
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], _service.Except(primary), SearchFaults.Forever);
        for (var left = ServiceOdds.BrokenTransferCount; left > 0 && Backup is { } backup; left--)
        {
            Faults.Separate([backup], [_service.ViewService], SearchFaults.Forever);
            AwaitView();
            // A cut belongs to the first node given to Separate. So this ends the backup's cut, and leaves the primary's cut in place.
            Faults.Recover(backup);
            Time.Wait(ServiceOdds.TransferTime);
        }

        FailOverIfReady();
    }

    // Part C: clients write steadily for longer than the 1 s by which the backup may lag, and then the primary crashes. This finds a
    // primary that updates its backup only when its clients pause.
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
