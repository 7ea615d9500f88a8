namespace Labs.PrimaryBackupLab.Tests;

/// <content>Draws plans. Most faults hit the servers of the current view, and operations come before, during and after each change of the
/// view.</content>
internal sealed partial class ServiceSearch
{
    private bool _isReckless;
    private int _hinderPercent;
    private long _lastCrashView;

    protected override void Draw()
    {
        // A service that has stopped shows few bugs, so most rounds spare a primary that may have the only copy of the data.
        Faults.Permits = (harm, node, _) => harm != Harm.Crash || node != Role(_view.Primary) || _isReckless || HasSuccessor();
        DrawInput(mayRepeat: _asynchronous is null);
        // Some servers come later.
        foreach (var server in _service.Servers.Skip(1).Where(_ => Dice.Chance(8)))
            Faults.Crash(server, Dice.Between(Pace.Ping, 3.Seconds()));
        if (Dice.Chance(93))
            Time.Wait(Dice.OneOf(150, 450, 450, 450).Milliseconds());
        for (var rounds = Dice.Between(1, 3); rounds > 0; rounds--)
        {
            DrawStyle();
            (_isReckless, _hinderPercent, RandomFaults.Pivot) = (Dice.Chance(rounds == 1 ? 40 : 3), Dice.OneOf(0, 50, 90), Pick());
            if (_asynchronous is not null && Dice.Chance(25))
                Dice.OneOf<Action>(Backlog, Backlog, Backlog, Stream)();
            else if (Dice.Chance(4))
                BreakTransfer();
            else if (Dice.Chance(_asynchronous is null ? 20 : 45))
                Dice.OneOf<Action>(Transfers, _asynchronous is null ? Doubt : Comeback)();
            else
                Dice.OneOf(Mix, Changes, Changes, Changes, () => DrawRetry(Dice.OneOf<Action>(Change, Change, Changes, Strain)))();
            DrawRecovery(90);
            Time.Wait((_asynchronous is null ? Dice.OneOf(1, 450, 800) : Dice.OneOf(450, 1200, 1200)).Milliseconds());
            if (Dice.Chance(_asynchronous is null ? 30 : 80))
                DrawReads();
        }

        DrawNothingAtPoints();
        for (var left = _asynchronous is null ? Dice.OneOf(0, 1) : Dice.OneOf(0, 1, 1, 2); left > 0; left--)
            Audit();
    }

    // Operations and faults in any order.
    private void Mix()
    {
        List<Action> moves = [DrawOperation, DrawOperation, DrawOperation, DrawWait, .. Dice.SomeOf<Action>(
            Replace,
            HinderServers,
            DrawClientFault,
            DrawClientFault,
            () => RandomFaults.HarmNode(Dice.Chance(80) ? Pick() : _service.ViewService),
            () => DrawOldMessages(Pick()),
            () => DrawSlowLink(_service.ViewService, Pick()))];
        for (var left = Dice.Between(6, 16); left > 0; left--)
            Dice.Pick(moves)();
    }

    // One client sleeps through some changes of the view, and then asks the primary that it knows.
    private void Changes()
    {
        foreach (var client in Clients)
            DrawOperation(client);
        var sleeper = Reserved = AnyReady();
        // The first primary may stay cut off from the view service during all changes, and never learn of them.
        Change(Dice.Chance(45) ? Depose : Dice.Chance(30) ? Surprise : Replace);
        for (var left = Dice.OneOf(0, 0, 1, 1, 1, 2); left > 0; left--)
        {
            Time.Wait(Dice.Between(2 * Pace.Ping, 5 * Pace.Ping));
            Change();
        }

        if (Dice.Chance(40))
            DrawWait();
        for (var left = Dice.Between(1, 2); left > 0; left--)
            DrawOperation(sleeper, within: 3 * Pace.Ping);
        DrawReads(Newcomer());
        Reserved = null;
    }

    private void Change() => Change(Replace);

    // Operations come before, during and after one change of the view.
    private void Change(Action replace)
    {
        if (Dice.Chance(_hinderPercent))
            HinderServers();
        for (var left = Dice.OneOf(0, 1, 2, 3, 5); left > 0; left--)
            DrawOperation();
        if (Dice.Chance(3))
            Strain();
        else if (Dice.Chance(40))
            DrawWait();
        replace();
        if (Dice.Chance(30))
            DrawOperation();
        // The view service has decided, but the servers may not know it yet.
        var before = _view;
        if (Dice.Chance(20))
            DrawSlowLink(_service.ViewService, Pick());
        _awaitView(Limits.NextView);
        if (Dice.Chance(30) && (Role(before.Primary), Role(before.Backup)) is ({ } primary, { } backup))
        {
            DrawSlowLink(backup, primary);
            DrawOperation();
        }

        if (Dice.Chance(25))
            DrawOldMessages(Pick());
        if (Dice.Chance(80))
        {
            var client = Newcomer();
            if (Dice.Chance(60))
                DrawOperation(client, isWrite: false, Pace.Death);
            DrawOperation(client, isWrite: true, Pace.Death);
        }

        if (Dice.Chance(25))
            DrawOldMessages(Pick());
    }

    private void Depose()
    {
        var primary = Role(_view.Primary) ?? Pick();
        var isAlone = Dice.Chance(_asynchronous is null ? 10 : 60);
        Faults.Separate([primary], [_service.ViewService, .. isAlone ? _service.Except(primary) : []], SearchFaults.Forever);
    }

    // A server hears of the next view just when it works on an operation of the last one.
    private void Surprise()
    {
        Depose();
        Time.Wait(Pace.Death - (2 * Pace.Ping));
        RandomFaults.Ambush(_service.ViewService, Dice.Chance(80) ? Role(_view.Backup) ?? Pick() : Pick());
        _awaitView(Limits.NextView);
        Time.Wait(Pace.Ping);
        DrawOperation(AnyReady(), isWrite: true, Pace.Ping);
        if (_asynchronous is null && Dice.Chance(50))
            Audit();
    }

    // The view service must take a server for dead. If it isn't, it may go on in its old role.
    private void Replace()
    {
        var server = Pick();
        if (Dice.Chance(55) && Faults.Allows(Harm.Crash, server))
        {
            Crash(server, Dice.OneOf(TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, 1.Seconds(), SearchFaults.Forever));
            return;
        }

        var time = Dice.OneOf(700.Milliseconds(), 1500.Milliseconds(), SearchFaults.Forever, SearchFaults.Forever);
        if (Dice.Chance(15) && Faults.Allows(Harm.Pause, server))
            Faults.Pause(server, time);
        else
            Faults.Separate([server], [_service.ViewService, .. _service.Except(server).Where(_ => Dice.Chance(15))], time);
    }

    // Messages between the primary and other servers are late or lost, in one direction or both.
    private void HinderServers()
    {
        var primary = Role(_view.Primary) ?? Pick();
        if (_service.Except(primary) is not { Count: > 0 } others)
            return;
        var other = Dice.Chance(50) ? Role(_view.Backup) ?? others[0] : Dice.Pick(others);
        var time = Dice.OneOf(150.Milliseconds(), 900.Milliseconds(), 2.Seconds(), SearchFaults.Forever, SearchFaults.Forever);
        Dice.OneOf(
            () => DrawSlowLink(primary, other),
            () => DrawSlowLink(other, primary),
            () => Faults.CutLink(primary, other, time),
            () => Faults.CutLink(other, primary, time),
            () => Faults.Separate([primary], others, time),
            () => Faults.Separate([primary], others, time))();
    }

    private void Strain()
    {
        if (Dice.Chance(60))
            DrawLongWait();
        else
            DrawCrowd(Dice.OneOf(20, 120, 120, 600));
    }

    // A client that has restarted asks the view service first.
    private KvClient Newcomer()
    {
        var client = AnyReady() ?? Dice.Pick([.. Clients.Where(one => one != Reserved)]);
        Faults.Crash(client.Node, TimeSpan.Zero);
        return client;
    }

    // The backup must have what the primary has.
    private void Audit()
    {
        DrawRecovery(100);
        _isReckless = false;
        AwaitSuccessor();
        if (Dice.Chance(60))
            DrawReads();
        if (Dice.Chance(40))
            DrawOldMessages(Role(_view.Backup) ?? Pick());
        Crash(Role(_view.Primary) ?? Pick(), TimeSpan.Zero);
        _awaitView(Limits.NextView);
    }

    private void Crash(SimulatedNode server, TimeSpan duration)
    {
        if (!Faults.Allows(Harm.Crash, server, duration))
            return;
        Faults.Crash(server, duration);
        _lastCrashView = server == Role(_view.Primary) || server == Role(_view.Backup) ? _view.Number : _lastCrashView;
    }

    private void AwaitSuccessor()
    {
        for (var left = 4; left > 0 && !HasSuccessor(); left--)
            Time.Wait(3 * Pace.Ping);
    }

    private bool HasSuccessor() =>
        Role(_view.Backup) is { IsUp: true } && _view.Number > _lastCrashView && World.Now - _viewSince >= 3 * Pace.Ping;

    // Mostly a server of the view.
    private SimulatedNode Pick() =>
        Role(Dice.OneOf(_view.Primary, _view.Primary, _view.Primary, _view.Backup, _view.Backup, null)) ?? Dice.Pick(_service.Servers);
}
