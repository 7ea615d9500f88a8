namespace Labs.Testing;

/// <summary>Runs one randomized test of a group of servers: gives them random requests and faults, ends the faults, and checks that the
/// servers recover.</summary>
/// <remarks>
/// <para>All scenarios that Labs generates from a <see cref="Protocol{TServer}"/>, such as a broadcast lab, use this class. They differ in
/// their <see cref="ScenarioProfile"/>, which lists the allowed faults. The base class runs a trial in three phases:</para>
/// <list type="number">
/// <item><see cref="Draw"/> <i>draws</i> steps: it chooses them at random, and runs each at once. For example, it asks server 0 to
/// broadcast, crashes server 1, and waits. The steps are recorded as the <i>plan</i>.</item>
/// <item><see cref="FinishAsync"/> ends the faults, and checks the lab's liveness properties.</item>
/// <item>Some trials go on to check that idle servers stay correct, and within their budgets (limits on costs such as messages).</item>
/// </list>
/// <para>A replayed or shrunk trial runs a stored plan and skips <see cref="Draw"/>, so the later phases may rely only on what steps did.
/// Adding or reordering a use of <c>Dice</c> gives the seeds other plans, so raise <c>Release.SameDeclaredPlansSince</c> if you do. Check a
/// change with <c>ProtocolTests</c> and <c>StoredGossipTests</c>.</para>
/// </remarks>
internal sealed class ProtocolSearch : PlanSearch
{
    // Some trials are stress tests ("large" trials), which repeat steps up to this many times. The limit is low because the check of each
    // event often reads all earlier events.
    private const int RepetitionsMax = 150;

    // How often a server stops for good at the very start, before any other has heard from it, and how often after the main work.
    private const int StopAtStartPercent = 8;
    private const int StopAtEndPercent = 50;

    // Only some trials add a final request. It shows that the servers still work, but it can also repair the damage of a bug.
    private const int LastRequestPercent = 40;

    // How often a trial ends with a lasting network partition (a cut). The scenario whose only faults are cuts nearly always ends in this
    // way. It has few trials, and must still find the bugs that need a lasting cut.
    private const int LastingCutPercent = 40;
    private const int LastingCutPercentWithOnlyCuts = 95;

    private readonly ProtocolDeclaration _protocol;
    private readonly ProtocolCallGenerator _requests;
    private readonly PlanGenerator _planGenerator;
    private readonly PeerMoves _peerFaults;
    private readonly PartitionEnding? _lastingCut;
    private ProtocolFinalChecks? _finalChecks;

    public ProtocolSearch(ProtocolDeclaration protocol, ScenarioProfile profile)
        : base(protocol.Cluster)
    {
        _protocol = protocol;
        // Allow only the faults that both the lab and the scenario allow. This must come first, because later lines read Faults.Allowed.
        protocol.ConfigureSearch(Parts, profile);
        protocol.Properties.Faults = Faults;
        Faults.StopsMax = protocol.StopsMaxFor(protocol.Size);
        // Faults are rarely aimed at messages that repeat earlier ones, such as heartbeats. But a protocol without requests has no other
        // traffic, so there every message must count as new.
        Parts.Interceptor.IsEveryMessageNew = protocol.Requests.Count == 0;
        _requests = new ProtocolCallGenerator(Parts, Dice, protocol, IsReady, Operate);
        var context = new MoveContext(Parts, Dice, protocol, profile, _requests, Scale);
        _planGenerator = new PlanGenerator(context);
        _peerFaults = new PeerMoves(context);
        // Define the steps of a lasting cut if any part of the lab has a property for it, even if this scenario's part has none.
        if (Faults.Allowed.HasFlag(Harm.Cut) && protocol.Properties.HasCutRules)
            _lastingCut = new PartitionEnding(context, protocol, _requests);
        // Besides random trials, there is an exhaustive search. It skips Draw, and repeats this fixed run with faults at different moments.
        DefineStart("a short run, with each kind of request", _requests.RunExample);
        // Phase 3, with the percentage of trials that have it. The lambda runs after FinishAsync, which sets _finalChecks.
        Endings.HealthyAgain(
            Faults.Allowed == Harm.None ? 100 : GeneratorTuning.HealthyAgainPercent, () => _finalChecks!.StayHealthyAsync());
        Scale.RepetitionsMax = RepetitionsMax;
        // Define the steps of a stress test, if the scenario needs them. Keep this last, because those steps depend on the setup above.
        _planGenerator.AllowLargeSteps();
    }

    protected override void Draw()
    {
        // Choose what the strings in this trial's requests look like, and whether they repeat.
        _requests.Texts.DrawStyle(mayRepeat: true);
        // Stop does nothing unless the scenario allows servers to stop.
        if (Dice.Chance(StopAtStartPercent))
            RandomFaults.Stop(Dice.Pick(_protocol.Servers.Nodes));
        // The main work: a random mix of requests, faults and waits.
        _planGenerator.Draw();
        if (Faults.Allowed.HasFlag(Harm.Stop) && Dice.Chance(StopAtEndPercent))
            _peerFaults.StopServer();
        // The generator's "clients" are the servers that get the requests.
        if (Dice.Chance(LastRequestPercent))
            _requests.DrawCall(_requests.PickReadyClient());
        // Choose a lasting cut only if this scenario's part has a property to check during it (CutGoals). FinishAsync applies the cut.
        int cutPercent = Faults.Allowed == Harm.Cut ? LastingCutPercentWithOnlyCuts : LastingCutPercent;
        if (_lastingCut is not null && _protocol.Properties.CutGoals.Count > 0 && Dice.Chance(cutPercent))
            _lastingCut.Draw();
    }

    // Called in the middle of a step, such as just before a message arrives, so that a fault can be aimed at that moment.
    protected override void DrawAt(SearchPoint point) => _planGenerator.DrawAt(point);

    protected override async Task FinishAsync()
    {
        // For coverage statistics, record which combinations of faults and loads the plan had.
        _planGenerator.RecordPairCoverage();
        Repair();
        // Put the ids of the properties that have tested anything into the trial's result. The result gets the set itself and not a copy,
        // so it also includes the ids that the checks below add.
        World.UpdateSearch(notes => notes with { AppliedRules = _protocol.Properties.AppliedRuleIds });
        if (_lastingCut is { IsPlanned: true })
        {
            // First wait out all time limits, so that nothing during the cut can be a late effect of the earlier faults.
            await new ProtocolFinalChecks(_protocol).OutlastLimitsAsync();
            await _lastingCut.RunAsync();
            Repair();
        }

        _finalChecks = new ProtocolFinalChecks(_protocol);
        // Fails the trial unless each liveness property comes to hold within its time limit.
        await _finalChecks.SettleAsync();
        if (Faults.Allowed == Harm.None)
            BudgetChecks.CheckPerRequest(_protocol);
    }
}
