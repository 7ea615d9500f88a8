using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs one trial of a generated scenario for a service: random calls and faults, and then a check that it still works.</summary>
/// <remarks>
/// <para>A lab's author only <i>declares</i> a service: its nodes, its operations, and the faults that it must survive. Labs generates
/// scenarios from that declaration, from no faults to all, and each of them uses this class. The base class runs these phases:</para>
/// <list type="number">
/// <item><see cref="Draw"/> chooses random <i>steps</i>, such as a client's call or a crash, and runs them. The steps are recorded as the
/// trial's <i>plan</i>. If a plan is replayed or shrunk, its steps run without any drawing.</item>
/// <item>Some trials run an <i>ending</i>, an extra check for progress, such as "the service answers while a minority is down".</item>
/// <item><see cref="FinishAsync"/> ends all faults, and checks that the service answers.</item>
/// <item>Some trials run one more ending, <see cref="HealthyAgainAsync"/>.</item>
/// </list>
/// <para>This class checks that calls return in time, but not their results. <see cref="ServiceHistory"/> checks that those are
/// linearizable.</para>
/// <para>A seed must keep its plan from one release to the next. If you add, remove or reorder a random choice or an ending, raise
/// <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class ServiceSearch : PlanSearch
{
    // RecoveryTime grows by a large trial's extra time, divided by this number. LAB-AUTHORS.md tells authors to use the same divisor.
    private const int GraceDivisor = 8;

    private readonly ServiceDeclaration _service;

    // What distinguishes this scenario from the service's others: its kinds of fault (Harm), its number of clients, and so on.
    private readonly ScenarioProfile _scenario;

    // Chooses which client calls which operation, and with which arguments.
    private readonly ServiceCallGenerator _workload;

    // Draws the plan, by mixing the workload with faults and with the author's steps.
    private readonly PlanGenerator _planGenerator;

    // Waits for calls to return, and fails the trial if a call exceeds the time limit of the given rule.
    private readonly ServiceFinalChecks _liveness;

    // The kinds of step that the lab's author has added to this scenario.
    private readonly List<StepDefinition> _authorSteps;

    /// <summary>Defines the steps, faults and endings that a trial can have.</summary>
    /// <remarks>Keep the order of the statements from the creation of <see cref="_workload"/> on, because most of them define kinds of
    /// step. If a line of a saved plan matches several kinds, the kind that was defined first wins.</remarks>
    /// <param name="facts">What the service's sequential model has shown about the operations, such as which of them can block.</param>
    public ServiceSearch(ServiceDeclaration service, ScenarioProfile scenario, ModelFacts facts)
        : base(service.Cluster)
    {
        _service = service;
        _scenario = scenario;

        // Allow the faults that both the declaration and the scenario have. Parts bundles the base class's helpers: Faults (which faults
        // are allowed, and the steps that inject them), Time (the steps that wait), Run (which runs and records steps), and others.
        service.ConfigureSearch(Parts, scenario);
        // Let the author's steps use the base class's Operate, which begins a client's operation in the background.
        service.Operate = Operate;
        // Turn off the time limit for each operation, because an operation need not return while faults are in force.
        service.Cluster.Patience = null;
        // This sets Faults.Permits and Faults.Changed. The author may wrap or replace them, so it must run before DefineAuthorSteps.
        LimitCrashes();

        NodeHandle[] clients = [.. service.ClientHandles.Take(scenario.Clients)];
        bool hasBlockingOperations = facts.Blocking.Count > 0;
        // IsReady says whether a client is up, not paused, and without an operation under way.
        _liveness = new ServiceFinalChecks(service, hasBlockingOperations, isReady: client => clients.Contains(client) && IsReady(client));
        _workload = new ServiceCallGenerator(Parts, Dice, service, facts, clients, IsReady, Operate)
        {
            // If set, the workload avoids blocking its last free client, as with take() on an empty queue, because no call could follow.
            KeepsClientFree = hasBlockingOperations && !HasFaults,
        };
        _authorSteps = DefineAuthorSteps();
        _planGenerator = new PlanGenerator(new MoveContext(Parts, Dice, service, scenario, _workload, Scale)
        {
            CustomMoves = _authorSteps.ConvertAll<Action>(step => () => DrawAuthorStep(step)),
            RecoveryTime = RecoveryTime,
        });

        // An exhaustive search uses this class too, but draws nothing. It replays this fixed situation again and again, with other faults
        // each time.
        DefineStart("a change, and then each read", _workload.RunExample);
        DefineCoverageGoals();
        DefineEndings();
        DefineLargeTrials();
    }

    private bool HasFaults => _scenario.Faults != Harm.None;

    protected override void Draw()
    {
        // First choose the pools of keys and values from which this trial's calls take their arguments.
        _workload.Inputs.DrawStyle();
        _planGenerator.Draw();
    }

    // A point is a moment within a step, such as just before a message arrives. A fault can be aimed at that moment.
    protected override void DrawAt(SearchPoint point)
    {
        // The workload watches which server replies to the clients, in order to guess the leader.
        _workload.TrackReplies(point);
        _planGenerator.DrawAt(point);
    }

    protected override async Task FinishAsync()
    {
        // Record which combinations of faults and loads the plan has covered, for "labs soak", which runs many trials and prints
        // statistics.
        _planGenerator.RecordPairCoverage();
        Repair();
        // Repair ends only the faults that the base class knows about, and the author's steps may have caused others.
        if (_authorSteps.Count > 0)
            _service.Cluster.EndFaults();

        // The pending calls must return, the stored data must be readable, and a new change must work.
        await _liveness.CheckServiceWorksAsync(HasFaults ? _service.Rules.AfterFaults : _service.Rules.AnswerWithoutFaults);
        if (!HasFaults)
            await RunHealthChecksAsync();
    }

    // Servers without disks lose their data in a crash. Their declaration sets Recovery, and a server may then crash only after that much
    // time without faults.
    private void LimitCrashes()
    {
        if (_service.Recovery is null)
            return;
        var limit = new CrashLimit(Faults, _service.Servers.Nodes, RecoveryTime);
        Faults.CrashLimit = limit;

        // Setting CrashLimit is enough to enforce the limit. The two delegates are set only because the author's DefineSteps hook may call
        // their previous values, which therefore must not be null. Permits can forbid a fault, and Changed is called when a fault begins or
        // ends.
        Faults.Permits = (harm, node, _) => limit.Allows(harm, node);
        Faults.Changed = (_, _, _) => { };
    }

    // The time without faults that the servers get to catch up, before a server crashes or stays away.
    private TimeSpan RecoveryTime()
    {
        // Recovery is the time before a server crashes or stays away. CatchUp is only the time before it stays away. At most one is set.
        if ((_service.Recovery ?? _service.CatchUp) is not { } declaredTime)
            return TimeSpan.Zero;
        // A trial with much data gives each wait extra time, called Grace. The servers need longer to copy that data, too.
        return declaredTime + (_service.Cluster.Grace / GraceDivisor);
    }

    // Runs the author's DefineSteps hook, and returns the kinds of step that it has added. The hook can do two things:
    // - Limit the faults. The limits hold in every scenario with faults.
    // - Add steps and allow further faults. These belong only to the scenarios with all faults, which have HasCustomSteps.
    private List<StepDefinition> DefineAuthorSteps()
    {
        // The hook appends its kinds of step to this list.
        var allSteps = Parts.Run.Forms;
        int countBefore = allSteps.Count;
        if (_scenario.HasCustomSteps)
        {
            _service.DefineSteps(Steps, Faults, Time);
            return allSteps[countBefore..];
        }

        if (HasFaults)
        {
            // Keep only the limits. IsModelFrozen makes Faults ignore any further faults that the hook allows, and its steps are removed
            // again.
            Faults.IsModelFrozen = true;
            _service.DefineSteps(Steps, Faults, Time);
            allSteps.RemoveRange(countBefore, allSteps.Count - countBefore);
        }

        return [];
    }

    // Runs one of the author's steps with random arguments.
    private void DrawAuthorStep(StepDefinition step)
    {
        // The step may begin operations. Skip it if the history of calls would then be too long to check for linearizability.
        if (!_service.History.Budget.HasRoomForOperation())
            return;
        if (_workload.Inputs.Draw(step) is { } arguments)
            Parts.Run.RunStep(new StepCall(step, arguments));
    }

    // Each call of Sometimes names a situation that some trials should reach. "labs soak" reports how often they do; no verdict depends on
    // it.
    private void DefineCoverageGoals()
    {
        foreach (var operation in _service.Operations)
            Sometimes($"{operation.Name} returns", _ => HasReturned(operation));

        bool HasReturned(ServiceOperation operation) =>
            _service.History.Calls.Any(call => call.Operation == operation && call.Answer is not null);
    }

    // A few trials are "large" stress tests, which repeat steps many times, for example. Scale runs the repetitions, and asks MayRepeat
    // before each, so they stop before the history of calls is too long to check.
    private void DefineLargeTrials()
    {
        Scale.MayRepeat = _service.History.Budget.HasRoomForRepetition;
        _planGenerator.AllowLargeSteps();
    }

    // Each ending is defined with the percentage of trials that get it, and with its check. Before FinishAsync, a trial runs at most one of
    // WithoutMinority, Quiet and OverBadLinks. HealthyAgain is chosen independently, and runs after FinishAsync.
    private void DefineEndings()
    {
        Endings.RecoveryTime = RecoveryTime;
        Endings.PermitsBadLinks = PermitsBadLinks;
        DefineEndingWithoutMinority();

        // The other endings belong only to the "final search", the service's last and hardest scenario.
        if (!_scenario.IsFinalSearch || !HasFaults)
            return;
        Endings.Quiet(GeneratorTuning.QuietEndingPercent, StayIdleAsync);
        if (_service.Rules.HasBadLinks)
            DefineEndingOverBadLinks();
        if (_service.HealthChecks.Count > 0)
            Endings.HealthyAgain(GeneratorTuning.HealthyAgainPercent, HealthyAgainAsync);
    }

    // In this ending, some servers stay "away" (crashed, paused or cut off), and the others must provide the whole service.
    private void DefineEndingWithoutMinority()
    {
        int toleratedAway = _service.MayBeAway(_service.Size);
        var serverFaultsInScenario = _service.Servers.Faults & _scenario.Faults;
        bool canTakeServersAway = (serverFaultsInScenario & DeclaredSystem.OutageFaults) != Harm.None;
        if (toleratedAway <= 0 || !canTakeServersAway)
            return;
        Endings.WithoutMinority(
            GeneratorTuning.ServersAwayPercent,
            _service.Servers.Nodes,
            canSpare: away => away.Count <= toleratedAway,
            check: _ => _liveness.CheckServiceWorksAsync(_service.Rules.ServersAway));
    }

    // In this ending, the links of one server stay slow or lossy. The pending calls and one new change must still return.
    private void DefineEndingOverBadLinks() => Endings.OverBadLinks(
        GeneratorTuning.BadLinksPercent,
        _service.Servers.Nodes,
        delayMax: _service.Rules.SlowMessageDelay,
        check: _ => _liveness.CheckNewWriteAsync(_service.Rules.BadLinks));

    // Whether the author's limits on faults let a server's links lose or delay messages. For a message, Faults.Permits is asked about the
    // node that made the call. Any node may call over those links, so the fault must be permitted for every node.
    private bool PermitsBadLinks(Harm harm, TimeSpan delay) =>
        Faults.Permits is not { } permits || World.Nodes.All(caller => permits(harm, caller, delay));

    // The ending Quiet: the pending calls must return without the help of a new call. Then the service is idle for a while, and FinishAsync
    // shows whether it still works. ProgressLimit is the time within which a call must return; here it just serves as a long time.
    private async Task StayIdleAsync()
    {
        await _liveness.AwaitPendingCallsAsync(_service.Rules.AfterFaults);
        await _service.Cluster.PassAsync(_service.ProgressLimit);
    }

    // The ending HealthyAgain: the limits for a service without faults must hold again. First, servers that were away get time to catch up,
    // and one call lets the client find its server again.
    private async Task HealthyAgainAsync()
    {
        await _service.Cluster.PassAsync(_service.ProgressLimit);
        await _liveness.CheckNewWriteAsync(_service.Rules.AnswerWithoutFaults);
        await RunHealthChecksAsync();
    }

    // Runs the checks that the author has declared with WhenHealthy, such as a budget of messages. A check is skipped if no client is free.
    private async Task RunHealthChecksAsync()
    {
        // The checks begin operations of their own, so turn the time limit for each operation on again.
        _service.Cluster.PatienceRule = _service.Rules.AnswerWithoutFaults;
        foreach (var check in _service.HealthChecks)
            await (_liveness.FreeClient is { } freeClient ? check(freeClient) : Task.CompletedTask);
    }
}
