namespace Labs.PrimaryBackupLab.Tests;

/// <content>Draws the rounds that disturb what a primary sends to its backup: single operations, a backlog, or all data.</content>
internal sealed partial class ServiceSearch
{
    // What happens at the requests from a primary to other servers. It gets each one with its number.
    private (SimulatedNode Primary, Action<SearchMessage, int> Act)? _atCopy;
    private int _copies;

    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (_atCopy is var (primary, act) && point.Message is { IsReply: false, IsHeld: false } request
            && request.From == primary && _service.Servers.Contains(request.To))
        {
            act(request, ++_copies);
        }
    }

    private void AtCopies(SimulatedNode primary, Action<SearchMessage, int> act, Action meanwhile)
    {
        (_atCopy, _copies) = ((primary, act), 0);
        meanwhile();
        _atCopy = null;
    }

    // A write is on its way to the backup. Others may see it, but then it must survive the primary.
    private void CrashDuringWrite()
    {
        AwaitSuccessor();
        if (Primary is not { } primary)
            return;
        AtCopies(primary, (_, _) => Messages.Hold(SearchFaults.Forever), () => DrawOperation(AnyReady(), isWrite: true));
        for (var left = Dice.Between(1, ServiceOdds.LateOperationsMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: false);
        // Otherwise the writer would repeat its request.
        foreach (var client in Clients.Where(client => !IsReady(client) && Dice.Chance(ServiceOdds.WriterCrashes)))
            Faults.Crash(client.Node, TimeSpan.Zero);
        Crash(primary, TimeSpan.Zero);
        AwaitView();
        DrawReads(RestartedClient());
    }

    // A primary answers writes that it can't send, and is replaced. Then it becomes the backup, and takes over again.
    private void ReplaceAndReturn()
    {
        AwaitSuccessor();
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], [_service.ViewService, .. _service.Except(primary)], SearchFaults.Forever);
        for (var left = Dice.Between(1, ServiceOdds.UnsentWritesMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        AwaitView();
        DrawRecovery(100);
        Time.Wait(2 * Pace.Death);
        DrawReads(RestartedClient());
        FailOver();
    }

    // Backups come and go. Clients write while the data is under way, and all transfers but the last may break off.
    private void Transfers()
    {
        if (Primary is not { } primary)
            return;
        for (var left = Dice.Pick(ServiceOdds.Transfers); left > 0 && Backup is { } backup; left--)
        {
            var last = left > 1 ? Dice.Pick(ServiceOdds.PartsThatArrive) : int.MaxValue;
            var isSlow = Dice.Chance(ServiceOdds.SlowTransfer);
            AtCopies(primary, (request, number) => Disturb(request, number, last, isSlow), () => ReplaceBackup(backup));
        }

        if (_asynchronous is null)
            FailOver();
    }

    // The data may need several messages. Some of them meet a fault, and then their receiver takes over.
    private void TransferManyKeys()
    {
        AwaitSuccessor();
        DrawOperation(AnyReady(), isWrite: true);
        Scale.DrawFill(ServiceOdds.ManyKeysMax);
        if (Backup is { } backup)
            ReplaceBackup(backup);
        for (var left = ServiceOdds.TransfersOfManyKeys; left > 0; left--)
        {
            // The write may fall between two chunks. In part B, its answer also shows that the backup has all data.
            Time.Wait(Pace.Ping);
            DrawOperation(AnyReady(), isWrite: true, Pace.Death);
            Time.Wait(ServiceOdds.Reaction);
            Crash(Primary ?? Pick(), TimeSpan.Zero);
            AwaitView();
        }
    }

    private void ReplaceBackup(SimulatedNode backup)
    {
        Faults.Separate([backup], [_service.ViewService], SearchFaults.Forever);
        AwaitView();
        if (Faults.Allows(Harm.Pause, backup) && Dice.Chance(ServiceOdds.LongAbsence))
        {
            DrawOperation(AnyReady(), isWrite: true, ServiceOdds.Reaction);
            Scale.DrawSleep(World.Nodes, ServiceOdds.AbsenceMax);
        }

        DrawRecovery(100);
        for (var left = Dice.Pick(ServiceOdds.WritesDuringTransfer); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        Time.Wait(ServiceOdds.TransferTime);
    }

    private void Disturb(SearchMessage request, int number, int last, bool isSlow)
    {
        if (number > last)
        {
            Messages.Lose();
            Faults.CutLink(request.From, request.To, SearchFaults.Forever);
        }
        else if (isSlow && number <= ServiceOdds.DisturbedPartsMax)
        {
            Messages.Hold(Dice.Pick(ServiceOdds.SlowPartMilliseconds).Milliseconds());
            DrawOperation(AnyReady(), isWrite: true);
        }
    }

    // The backup falls behind. The primary may crash while it sends what is missing.
    private void Backlog()
    {
        if ((Primary, Backup) is not ({ } primary, { } backup))
            return;
        Faults.CutLink(primary, backup, SearchFaults.Forever);
        for (var left = Dice.Between(ServiceOdds.BacklogMin, ServiceOdds.BacklogMax); left > 0; left--)
            DrawOperation(AnyReady(), isWrite: true);
        Faults.Recover(primary);
        var last = Dice.Chance(ServiceOdds.BacklogArrives) ? 0 : Dice.Between(1, ServiceOdds.DisturbedPartsMax);
        AtCopies(primary, CrashAt, () => Time.Wait(ServiceOdds.Reaction));

        void CrashAt(SearchMessage request, int number)
        {
            if (number == last)
                Crash(request.From, TimeSpan.Zero);
        }
    }

    // A new backup never gets the data, and is removed. Later, it may get another chance, and take over.
    private void BreakTransfer()
    {
        if (Primary is not { } primary)
            return;
        Faults.Separate([primary], _service.Except(primary), SearchFaults.Forever);
        for (var left = ServiceOdds.BrokenTransfers; left > 0 && Backup is { } backup; left--)
        {
            Faults.Separate([backup], [_service.ViewService], SearchFaults.Forever);
            AwaitView();
            Faults.Recover(backup);
            Time.Wait(ServiceOdds.TransferTime);
        }

        FailOver();
    }

    // Clients write without a long pause, until the primary crashes.
    private void WriteWithoutPause()
    {
        var (pause, end) = (Dice.Pick(ServiceOdds.PauseMilliseconds).Milliseconds(), World.Now + Durations.Lag + ServiceOdds.TransferTime);
        // Late in a long run, a wait lets no time pass, so the number of operations needs a limit, too.
        for (var left = ServiceOdds.WritesWithoutPauseMax; left > 0 && World.Now < end; left--)
        {
            DrawOperation(AnyReady(), isWrite: true);
            Time.Wait(pause);
        }

        Crash(Primary ?? Pick(), TimeSpan.Zero);
    }
}
