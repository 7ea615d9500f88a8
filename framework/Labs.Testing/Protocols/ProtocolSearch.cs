namespace Labs.Testing;

/// <summary>Runs one trial of a scenario that Labs has generated from a <see cref="Protocol{TServer}"/>: random requests and faults, then a
/// repair, and then the checks of what must hold eventually.</summary>
/// <remarks>All generated scenarios of a protocol use this class, and differ in their <see cref="ScenarioProfile"/>, which lists the
/// allowed faults. <see cref="PlanGenerator"/> draws (chooses at random) most of the trial's steps, and this class adds what is specific to
/// protocols. A replayed or shrunk trial skips <see cref="Draw"/>, so <see cref="FinishAsync"/> may rely only on what the steps
/// did.</remarks>
internal sealed class ProtocolSearch : PlanSearch
{
    // A large trial repeats steps at most this often. The limit is low because the check of each event often reads all earlier events.
    private const int RepetitionsMax = 150;

    // How often a server stops for good at the very start, before any other has heard from it, and how often after the main work.
    private const int StopAtStartPercent = 8;
    private const int StopAtEndPercent = 50;

    // Only some trials add a final request. It shows that the servers still work, but it can also repair the damage of a bug.
    private const int LastRequestPercent = 40;

    // How often a trial ends with a partition (a cut) that stays. The scenario whose only faults are cuts nearly always does, because it
    // has few trials, and its part of the lab must still find the bugs that need such a partition.
    private const int LastingCutPercent = 40;
    private const int LastingCutPercentWithOnlyCuts = 95;

    private readonly ProtocolDeclaration _protocol;
    private readonly ProtocolCallGenerator _requests;
    private readonly PlanGenerator _moves;
    private readonly PeerMoves _peers;
    private readonly PartitionEnding? _lastingCut;
    private ProtocolFinalChecks? _end;

    public ProtocolSearch(ProtocolDeclaration protocol, ScenarioProfile rung)
        : base(protocol.Cluster)
    {
        _protocol = protocol;
        protocol.ConfigureSearch(Parts, rung);
        protocol.Properties.Faults = Faults;
        Faults.StopsMax = protocol.StopsMaxFor(protocol.Size);
        // A search rarely aims faults at repeated messages, such as heartbeats. Without requests, those are all the traffic, so they must
        // count as new.
        Parts.Interceptor.IsEveryMessageNew = protocol.Requests.Count == 0;
        _requests = new ProtocolCallGenerator(Parts, Dice, protocol, IsReady, Operate);
        var context = new MoveContext(Parts, Dice, protocol, rung, _requests, Scale);
        _moves = new PlanGenerator(context);
        _peers = new PeerMoves(context);
        if (Faults.Allowed.HasFlag(Harm.Cut) && protocol.Properties.HasCutRules)
            _lastingCut = new PartitionEnding(context, protocol, _requests);
        // An exhaustive search starts from this small run, and tries faults at each of its points.
        DefineStart("a short run, with each kind of request", _requests.RunExample);
        // Every trial without faults, and some of the others, also check the idle servers. This runs after FinishAsync, which sets _end.
        Endings.HealthyAgain(Faults.Allowed == Harm.None ? 100 : GeneratorTuning.HealthyAgainPercent, () => _end!.StayHealthyAsync());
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
            _peers.StopServer();
        if (Dice.Chance(LastRequestPercent))
            _requests.DrawCall(_requests.PickReadyClient());
        int cutPercent = Faults.Allowed == Harm.Cut ? LastingCutPercentWithOnlyCuts : LastingCutPercent;
        if (_lastingCut is not null && _protocol.Properties.CutGoals.Count > 0 && Dice.Chance(cutPercent))
            _lastingCut.Draw();
    }

    protected override void DrawAt(SearchPoint point) => _moves.DrawAt(point);

    protected override async Task FinishAsync()
    {
        _moves.RecordPairCoverage();
        Repair();
        // The notes keep a reference to the set, so they also include the rules that are first applied below.
        World.UpdateSearch(notes => notes with { AppliedRules = _protocol.Properties.AppliedRuleIds });
        if (_lastingCut is { IsPlanned: true })
        {
            // First wait out all time limits, so that nothing during the cut can be a late effect of the earlier faults.
            await new ProtocolFinalChecks(_protocol).OutlastLimitsAsync();
            await _lastingCut.RunAsync();
            Repair();
        }

        _end = new ProtocolFinalChecks(_protocol);
        await _end.SettleAsync();
        if (Faults.Allowed == Harm.None)
            BudgetChecks.CheckPerRequest(_protocol);
    }
}
