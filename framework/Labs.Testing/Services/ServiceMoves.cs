using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Draws the plan of a declared service, in rounds that each have a style and some of the moves.</summary>
/// <remarks>The moves know no protocol. They take the server that has answered last for the important one.</remarks>
internal sealed partial class ServiceMoves
{
    private readonly SearchParts _search;
    private readonly Dice _dice;
    private readonly Declaration _service;
    private readonly Rung _rung;
    private readonly ServiceSteps _calls;
    private readonly SearchScale _scale;
    private readonly SearchFaults _faults;
    private readonly ClientMoves<NodeHandle> _clients;
    private readonly IReadOnlyList<SimulatedNode> _servers;
    private readonly Dictionary<SimulatedNode, SimulatedNode> _lastRepliers = [];
    private (int PointsLeft, Func<SearchPoint, bool> Counts, Action<SearchPoint>? Fault) _strike;
    private SimulatedNode? _deposed;
    private int _racePercent;

    public ServiceMoves(SearchParts search, Dice dice, Declaration service, Rung rung, ServiceSteps calls, SearchScale scale)
    {
        (_search, _dice, _service, _rung, _calls, _scale) = (search, dice, service, rung, calls, scale);
        (_faults, _servers) = (search.Faults, service.Servers.Nodes);
        _clients = new ClientMoves<NodeHandle>(search, dice, _servers, calls.Clients, new(calls.AnyReady, calls.Draw, calls.Await));
    }

    /// <summary>The steps that the lab has added.</summary>
    public required IReadOnlyList<StepForm> OwnSteps { get; init; }

    /// <summary>Returns the time without faults that must pass before a server may crash.</summary>
    public required Func<TimeSpan> Rest { get; init; }

    // The time in which a usual solution notices a fault and works around it.
    private TimeSpan Reaction => 4 * _service.Timeout;

    /// <summary>Draws the plan.</summary>
    public void Draw()
    {
        _calls.Inputs.DrawStyle();
        _calls.DrawStyle();
        if (_dice.Chance(ServiceOdds.WaitForFirstAnswer))
            Write(_service.ProgressLimit);
        if (_scale.Drawn is Dimensions.Durations or Dimensions.Repetitions || (_rung.IsSearch && _dice.Chance(ServiceOdds.Crowd)))
            RetryMuchLater();
        for (int left = _dice.Between(1, ServiceOdds.RoundsMax); left > 0; left--)
            DrawRound();
        Calm();
        if (Can(Declaration.Absences) && _service.MayBeAway(_service.Size) > 0)
            Times(_dice.Pick(ServiceOdds.Failovers), FailOver);
        if (Can(Harm.Crash) && _service.Recovery is null)
            Times(_dice.Chance(ServiceOdds.RestartOften) ? _dice.Between(2, ServiceOdds.RestartsMax) : 0, RestartAndWrite);
        if (Can(Harm.Crash) && _service.Recovery is null && _dice.Chance(ServiceOdds.RestartAtEnd))
            RestartAll();
    }

    /// <summary>Draws the steps at a point.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is { IsReply: true } reply && _servers.Contains(reply.From) && reply.To.IsClient)
            _lastRepliers[reply.To] = reply.From;
        if (!point.IsIdle && _strike.Fault is { } fault && _strike.Counts(point) && --_strike.PointsLeft <= 0)
        {
            _strike = default;
            fault(point);
        }

        // The last replies to a deposed server may still arrive, much later.
        if (point.Message is { IsReply: true } last && last.To == _deposed && _faults.Allows(Harm.Hold, last.Caller)
            && _dice.Chance(ServiceOdds.HoldLastReply))
        {
            _search.Messages.Hold(SearchFaults.Forever);
        }

        _search.RandomFaults.At(point);
        _clients.DrawAt(point);
        if (!point.IsIdle && _dice.Chance(_racePercent))
            Work();
    }

    private static void Times(int count, Action move)
    {
        for (; count > 0; count--)
            move();
    }

    private void DrawRound()
    {
        _calls.DrawStyle();
        List<Action> moves = [Work, Work, Work, AwaitAll];
        List<Action> others = [_clients.DrawWait, Work, .. OwnSteps.Select(step => (Action)(() => DrawOwn(step)))];
        if (_rung.Faults == Harm.None)
        {
            _racePercent = _calls.Clients.Count > 1 ? _dice.Pick(ServiceOdds.RaceWithoutFaults) : 0;
            moves.AddRange([() => Write(_service.ProgressLimit), () => Observe(_service.ProgressLimit)]);
            Times(_dice.Between(ServiceOdds.MovesMax, 4 * ServiceOdds.MovesMax), () => _dice.Pick(_dice.Chance(80) ? moves : others)());
            return;
        }

        _clients.DrawFaultStyle();
        _clients.DrawPointStyle();
        _search.RandomFaults.Pivot = Target();
        if (_rung.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            _search.RandomFaults.PerMille = _dice.Pick(ServiceOdds.FaultsPerMilleOfOneKind);
        var faults = _dice.SomeOf([.. others, .. Faults()]);
        for (int left = _dice.Between(1, ServiceOdds.MovesMax); left > 0; left--)
        {
            Times(_dice.Between(0, 2), () => _dice.Pick(moves)());
            _dice.Pick(faults)();
        }

        _clients.DrawRecovery(ServiceOdds.RecoveryAfterRound);
    }

    // The moves that the fault model allows. One that is listed twice is twice as likely.
    private IEnumerable<Action> Faults()
    {
        var (any, ofClients) = (_faults.Allowed, _service.Clients.Faults & _rung.Faults);
        (bool IsAllowed, Action[] Moves)[] all =
        [
            (Can(Declaration.Absences), [Depose, Depose, DeposeDuringWork, DeposeDuringWork, Shift, Shift, FailOver, HarmAny, Recover]),
            (Can(Harm.Cut), [Hinder, Hinder, WriteToSome]),
            (Can(Harm.Crash), [CrashDuringWork, CrashDuringWork]),
            (Can(Harm.Crash) && _service.Recovery is null, [RestartAll]),
            ((ofClients & (Harm.Lose | Harm.Cut)) != Harm.None, [Retry, Retry]),
            ((ofClients & Declaration.Absences) != Harm.None, [_clients.DrawClientFault]),
            (_service.Given.Any(given => (given.Faults & _rung.Faults & Declaration.Absences) != Harm.None), [HarmAny]),
            (any.HasFlag(Harm.Hold), [SlowLink]),
            (any.HasFlag(Harm.Duplicate), [() => _clients.DrawOldMessages(Target())]),
            ((any & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            (_rung.IsSearch && _service.Kinds.All(kind => kind.Faults.HasFlag(Harm.Pause)), [Sleep]),
        ];
        return all.Where(one => one.IsAllowed).SelectMany(one => one.Moves);
    }

    private bool Can(Harm faults) => (_service.Servers.Faults & _rung.Faults & faults) != Harm.None;

    private void DrawOwn(StepForm step)
    {
        // The step may begin operations.
        if (_service.History.Room.ForOperation() && _calls.Inputs.Draw(step) is { } values)
            _search.Run.Call(new StepCall(step, values));
    }

    private void Work() => _calls.Draw(_calls.AnyReady());

    private void Write(TimeSpan within) => _calls.Draw(_calls.AnyReady(), isWrite: true, within);

    // The operation uses a key of the last change.
    private void Observe(TimeSpan within) => Observe(_calls.AnyReady(), within);

    private void Observe(NodeHandle? client, TimeSpan within)
    {
        _calls.FollowsKey = true;
        _calls.Draw(client, isWrite: false, within);
        _calls.FollowsKey = false;
    }

    private void AwaitAll()
    {
        if (_service.History.Waiting.FirstOrDefault() is { } call)
            _calls.Await(call.Client, _dice.OneOf(_service.Timeout, Reaction));
    }

    // Ends all faults, and lets none happen at points.
    private void Calm()
    {
        (_strike, _racePercent) = (default, 0);
        _clients.DrawNothingAtPoints();
        _clients.DrawRecovery(100);
    }

    private SimulatedNode Target() => _dice.Chance(ServiceOdds.HitsBusiest) ? Busiest() : _dice.Pick(_servers);

    private SimulatedNode Busiest() =>
        _service.History.Calls.Where(call => call.Answer is not null).MaxBy(call => call.Entry.Return) is { } last
        && _lastRepliers.TryGetValue(last.Client.Node, out var server) ? server : _dice.Pick(_servers);
}
