namespace Labs.Testing;

/// <summary>A scenario of a declared protocol: its fault model, its steps and its end.</summary>
/// <remarks><see cref="DeclaredMoves"/> draws the plan.</remarks>
internal sealed class ProtocolSearch : PlanSearch
{
    // The check of an event often reads all earlier ones.
    private const int RepetitionsMax = 150;

    // A server that stops before anyone has heard of it, and one after whose stop nothing more is asked.
    private const int StopAtStartPercent = 8;
    private const int StopAtEndPercent = 50;

    // A new request shows that the servers still work. But it can also repair the damage of a bug.
    private const int LastRequestPercent = 40;

    // The scenario that has only cuts has few trials, but its part must find the bugs of a lasting cut.
    private const int LastingCutPercent = 40;
    private const int LastingCutPercentWithOnlyCuts = 95;

    private readonly ProtocolDeclaration _protocol;
    private readonly ProtocolSteps _requests;
    private readonly DeclaredMoves _moves;
    private readonly PeerMoves _peers;
    private readonly LastingCut? _lastingCut;
    private ProtocolEnd? _end;

    public ProtocolSearch(ProtocolDeclaration protocol, Rung rung)
        : base(protocol.Cluster)
    {
        _protocol = protocol;
        protocol.Prepare(Parts, rung);
        protocol.Properties.Faults = Faults;
        Faults.StopsMax = protocol.StopsOf(protocol.Size);
        // Without requests, heartbeats are all the work, so faults must hit them.
        Parts.Interceptor.IsEveryMessageNew = protocol.Requests.Count == 0;
        _requests = new ProtocolSteps(Parts, Dice, protocol, IsReady, Operate);
        var context = new MoveContext(Parts, Dice, protocol, rung, _requests, Scale);
        _moves = new DeclaredMoves(context);
        _peers = new PeerMoves(context);
        if (Faults.Allowed.HasFlag(Harm.Cut) && protocol.Properties.HasCutRules)
            _lastingCut = new LastingCut(context, protocol, _requests);
        DefineStart("a short run, with each kind of request", _requests.Example);
        Endings.HealthyAgain(Faults.Allowed == Harm.None ? 100 : DeclaredOdds.HealthyAgain, () => _end!.StayHealthyAsync());
        Scale.RepetitionsMax = RepetitionsMax;
        _moves.AllowLargeSteps();
    }

    protected override void Draw()
    {
        _requests.Texts.DrawStyle(mayRepeat: true);
        if (Dice.Chance(StopAtStartPercent))
            RandomFaults.Stop(Dice.Pick(_protocol.Servers.Nodes));
        _moves.Draw();
        if (Faults.Allowed.HasFlag(Harm.Stop) && Dice.Chance(StopAtEndPercent))
            _peers.Stop();
        if (Dice.Chance(LastRequestPercent))
            _requests.Draw(_requests.AnyReady());
        int cutPercent = Faults.Allowed == Harm.Cut ? LastingCutPercentWithOnlyCuts : LastingCutPercent;
        if (_lastingCut is not null && _protocol.Properties.CutGoals.Count > 0 && Dice.Chance(cutPercent))
            _lastingCut.Draw();
    }

    protected override void DrawAt(SearchPoint point) => _moves.DrawAt(point);

    protected override async Task FinishAsync()
    {
        _moves.NotePairs();
        Repair();
        World.UpdateSearch(notes => notes with { AppliedRules = _protocol.Properties.Applied });
        if (_lastingCut is { IsPlanned: true })
        {
            // What happens during the cut must not be a late effect of the earlier faults.
            await new ProtocolEnd(_protocol).OutlastLimitsAsync();
            await _lastingCut.RunAsync();
            Repair();
        }

        _end = new ProtocolEnd(_protocol);
        await _end.SettleAsync();
        if (Faults.Allowed == Harm.None)
            BudgetChecks.PerRequest(_protocol);
    }
}
