using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Draws the plan of a declared service or protocol, in rounds that each have a style and some of the moves.</summary>
/// <remarks>The moves know no algorithm. They aim most faults at the server that seems busiest.</remarks>
internal sealed partial class DeclaredMoves
{
    private readonly SearchParts _search;
    private readonly Dice _dice;
    private readonly DeclaredSystem _system;
    private readonly Rung _rung;
    private readonly ICallDraw _calls;
    private readonly SearchScale _scale;
    private readonly SearchFaults _faults;
    private readonly ClientMoves<NodeHandle> _clients;
    private readonly IReadOnlyList<SimulatedNode> _servers;
    private (int PointsLeft, Func<SearchPoint, bool> Counts, Action<SearchPoint>? Fault) _strike;
    private SimulatedNode? _deposed;
    private int _racePercent;

    public DeclaredMoves(SearchParts search, Dice dice, DeclaredSystem system, Rung rung, ICallDraw calls, SearchScale scale)
    {
        (_search, _dice, _system, _rung, _calls, _scale) = (search, dice, system, rung, calls, scale);
        (_faults, _servers) = (search.Faults, system.Servers.Nodes);
        _clients = new ClientMoves<NodeHandle>(search, dice, _servers, calls.Clients, new(calls.AnyReady, calls.Draw, calls.Await));
    }

    /// <summary>The moves that draw the steps which the lab has added.</summary>
    public IReadOnlyList<Action> OwnMoves { get; init; } = [];

    /// <summary>Returns the time without faults that must pass before a server may crash.</summary>
    public Func<TimeSpan> Rest { get; init; } = () => TimeSpan.Zero;

    // The time in which a usual solution notices a fault and works around it.
    private TimeSpan Reaction => 4 * _system.Timeout;

    /// <summary>Draws the plan.</summary>
    public void Draw()
    {
        _calls.DrawStyle();
        if (_dice.Chance(DeclaredOdds.WaitForFirstAnswer))
            Write(_system.ProgressLimit);
        bool hasBacklog =
            _scale.Drawn is Dimensions.Durations or Dimensions.Repetitions || (_rung.IsSearch && _dice.Chance(DeclaredOdds.Crowd));
        if (hasBacklog)
            DrawBacklog();
        var style = hasBacklog || _scale.Drawn != Dimensions.None ? null : DrawDenseStyle();
        if (style is null)
            Times(_dice.Between(1, DeclaredOdds.RoundsMax), DrawRound);
        else
            DrawDense(style);
        Calm();
        if (Can(DeclaredSystem.Absences) && _system.MayBeAway(_system.Size) > 0)
            Times(_dice.Pick(DeclaredOdds.Failovers), FailOver);
        if (Can(Harm.Crash) && _system.Recovery is null)
            Times(_dice.Chance(DeclaredOdds.RestartOften) ? _dice.Between(2, DeclaredOdds.RestartsMax) : 0, RestartAndWrite);
        if (Can(Harm.Crash) && _system.Recovery is null && _dice.Chance(DeclaredOdds.RestartAtEnd))
            RestartAll();
    }

    /// <summary>Draws the steps at a point.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (!point.IsIdle && _strike.Fault is not null && _strike.Counts(point))
            _strike.PointsLeft--;
        if (_strike is { PointsLeft: 0, Fault: { } fault })
        {
            _strike = default;
            fault(point);
        }

        // The last replies to a deposed server may still arrive, much later.
        if (point.Message is { IsReply: true } last && last.To == _deposed && _faults.Allows(Harm.Hold, last.Caller)
            && _dice.Chance(DeclaredOdds.HoldLastReply))
        {
            _search.Messages.Hold(SearchFaults.Forever);
        }

        if (point.Message is { IsTaken: false } message)
            _atMessage?.Invoke(message, !point.IsIdle);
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
        List<Action> others = [_clients.DrawWait, Work, .. OwnMoves];
        if (_rung.Faults == Harm.None)
        {
            _racePercent = _rung.Clients > 1 ? _dice.Pick(DeclaredOdds.RaceWithoutFaults) : 0;
            moves.AddRange([() => Write(_system.ProgressLimit), () => Observe(_system.ProgressLimit)]);
            Times(_dice.Between(DeclaredOdds.MovesMax, 4 * DeclaredOdds.MovesMax), () => _dice.Pick(_dice.Chance(80) ? moves : others)());
            return;
        }

        _clients.DrawFaultStyle();
        _clients.DrawPointStyle();
        _search.RandomFaults.Pivot = Target();
        if (_rung.Faults is Harm.Lose or Harm.Hold or Harm.Duplicate)
            _search.RandomFaults.PerMille = _dice.Pick(DeclaredOdds.FaultsPerMilleOfOneKind);
        var faults = _dice.SomeOf([.. others, .. Faults()]);
        for (int left = _dice.Between(1, DeclaredOdds.MovesMax); left > 0; left--)
        {
            Times(_dice.Between(0, 2), () => _dice.Pick(moves)());
            _dice.Pick(faults)();
        }

        _clients.DrawRecovery(DeclaredOdds.RecoveryAfterRound);
    }

    // The moves that the fault model allows. One that is listed twice is twice as likely.
    private IEnumerable<Action> Faults()
    {
        var (any, ofClients) = (_faults.Allowed, (_system.ClientFaults ?? Harm.None) & _rung.Faults);
        (bool IsAllowed, Action[] Moves)[] all =
        [
            (Can(DeclaredSystem.Absences), [Depose, Depose, DeposeDuringWork, DeposeDuringWork, Shift, Shift, FailOver, HarmAny, Recover]),
            (Can(Harm.Cut), [Hinder, Hinder, WriteToSome]),
            (Can(Harm.Crash), [CrashDuringWork, CrashDuringWork]),
            (Can(Harm.Crash) && _system.Recovery is null, [RestartAll]),
            ((ofClients & (Harm.Lose | Harm.Cut)) != Harm.None, [Retry, Retry]),
            ((ofClients & DeclaredSystem.Absences) != Harm.None, [_clients.DrawClientFault]),
            (_system.Given.Any(given => (given.Faults & _rung.Faults & DeclaredSystem.Absences) != Harm.None), [HarmAny]),
            (any.HasFlag(Harm.Hold), [SlowLink]),
            (ofClients.HasFlag(Harm.Hold), [OvertakeRequest, OvertakeRequest]),
            (any.HasFlag(Harm.Duplicate), [() => _clients.DrawOldMessages(Target())]),
            ((any & (Harm.Drift | Harm.Jump)) != Harm.None, [HarmClock]),
            (_rung.IsSearch && _system.Kinds.All(kind => kind.Faults.HasFlag(Harm.Pause)), [Sleep]),
        ];
        return all.Where(one => one.IsAllowed).SelectMany(one => one.Moves).Concat(PeerMoves());
    }

    private bool Can(Harm faults) => (_system.Servers.Faults & _rung.Faults & faults) != Harm.None;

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
        if (_calls.Waiting is { } client)
            _calls.Await(client, _dice.OneOf(_system.Timeout, Reaction));
    }

    // Ends all faults, and lets none happen at points.
    private void Calm()
    {
        (_strike, _racePercent) = (default, 0);
        _clients.DrawNothingAtPoints();
        _clients.DrawRecovery(100);
    }

    private SimulatedNode Target() => _dice.Chance(DeclaredOdds.HitsBusiest) ? Busiest() : _dice.Pick(_servers);

    private SimulatedNode Busiest() => _calls.Busiest() ?? _dice.Pick(_servers);
}
