using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tests a replicated service by running random client calls and faults, and then checking that it still answers.</summary>
/// <remarks>
/// <para>A lab's author only declares the service's nodes, operations and tolerated faults. This class connects that declaration to the
/// engine for random tests, <see cref="PlanSearch"/>. A trial of a key-value store might go like this:</para>
/// <list type="number">
/// <item><see cref="Draw"/> runs random <i>steps</i>: a client puts a key, server 1 crashes, another client gets the key. The recorded
/// steps are the trial's <i>plan</i>. A replay runs them without calling <see cref="Draw"/>.</item>
/// <item>The faults end. Some trials now run an extra check, such as "the service answers while a minority stays down". Such an optional
/// check after the plan is called an <i>ending</i>, although the trial goes on.</item>
/// <item>In every trial, <see cref="FinishAsync"/> checks that the fully repaired service answers.</item>
/// <item>Some trials run one more ending, <see cref="HealthyAgainAsync"/>.</item>
/// </list>
/// <para>This class checks only that calls return in time. <see cref="ServiceHistory"/> checks that their results are linearizable.</para>
/// <para>A seed must keep its plan from one release to the next. If you add, remove or reorder a random choice or an ending, raise
/// <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c> to check that known bugs are still found. For
/// other changes, run <c>ServiceTests</c> and <c>FaultLimitTests</c>.</para>
/// </remarks>
internal sealed class ServiceSearch : PlanSearch
{
    // A heuristic: the servers get an eighth of a stress test's extra waiting time to catch up. LAB-AUTHORS.md tells authors to write
    // "Grace / 8" in their own limits on crashes, so the two must match.
    private const int GraceDivisor = 8;

    private readonly ServiceDeclaration _service;

    // This scenario's settings, such as its kinds of fault and its number of clients.
    private readonly ScenarioProfile _profile;

    // Chooses which client calls which operation, and with which arguments.
    private readonly ServiceCallGenerator _workload;

    // Draws the plan, by mixing the workload with faults and custom steps.
    private readonly PlanGenerator _planGenerator;

    // Waits for calls to return, and fails the trial if a call exceeds the time limit of the given rule.
    private readonly ServiceFinalChecks _finalChecks;

    // The kinds of step that the lab's author has added in the DefineSteps hook.
    private readonly List<StepDefinition> _customSteps;

    /// <summary>Defines the faults, steps and endings that a trial can have.</summary>
    /// <remarks>The four numbered stages must stay in order. Also keep the order within stages 2 to 4, and define new steps after the
    /// existing ones where possible: if a line of a saved plan matches several kinds of step, the kind that was defined first
    /// wins.</remarks>
    /// <param name="facts">What the service's sequential model has shown about the operations, such as which of them can block.</param>
    public ServiceSearch(ServiceDeclaration service, ScenarioProfile scenario, ModelFacts facts)
        : base(service.Cluster)
    {
        _service = service;
        _profile = scenario;

        // Stage 1: set the defaults, on which the author's hook builds in stage 3. Allow the faults that both the declaration and the
        // scenario have.
        service.ConfigureSearch(Parts, scenario);
        // Let custom steps begin a client's operation in the background.
        service.Operate = Operate;
        // Turn off the time limit for each operation, because an operation need not return while faults are in force.
        service.Cluster.Patience = null;
        LimitCrashes();

        // Stage 2: set up the clients' calls. Parts gives a helper access to the base class's steps, faults and time.
        NodeHandle[] clients = [.. service.ClientHandles.Take(scenario.Clients)];
        bool hasBlockingOperations = facts.Blocking.Count > 0;
        _finalChecks = new ServiceFinalChecks(
            service, hasBlockingOperations, isReady: client => clients.Contains(client) && IsReady(client));
        _workload = new ServiceCallGenerator(Parts, Dice, service, facts, clients, IsReady, Operate)
        {
            // If set, the workload avoids blocking its last free client, as with take() on an empty queue, because no call could follow.
            KeepsClientFree = hasBlockingOperations && !HasFaults,
        };

        // Stage 3: run the author's hook, which may add steps and change which faults are allowed.
        _customSteps = DefineCustomSteps();

        // Stage 4: set up the drawing and the checks. DefineLargeTrials reads the final set of allowed faults, and must come last.
        _planGenerator = new PlanGenerator(new MoveContext(Parts, Dice, service, scenario, _workload, Scale)
        {
            CustomMoves = _customSteps.ConvertAll<Action>(step => () => DrawCustomStep(step)),
            RecoveryTime = RecoveryTime,
        });

        // Instead of drawing steps, an exhaustive search replays this small fixed workload many times, with other faults each time.
        DefineStart("a change, and then each read", _workload.RunExample);
        DefineCoverageGoals();
        DefineEndings();
        DefineLargeTrials();
    }

    private bool HasFaults => _profile.Faults != Harm.None;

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
        // For statistics only: record which kinds of fault and of load have occurred together in this plan.
        _planGenerator.RecordPairCoverage();
        Repair();
        // Repair ends only the faults that the base class knows about, and custom steps may have caused others.
        if (_customSteps.Count > 0)
            _service.Cluster.EndFaults();

        // The pending calls must return, the stored data must be readable, and a new change must work.
        await _finalChecks.CheckServiceWorksAsync(HasFaults ? _service.Rules.AfterFaults : _service.Rules.AnswerWithoutFaults);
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

        // CrashLimit alone enforces the limit, and the author's hook can't lift it. The hook can forbid further faults by replacing
        // Permits, and observe faults by replacing Changed. It may call the delegates that it replaces, so they are given values here.
        Faults.Permits = (harm, node, _) => limit.Allows(harm, node);
        Faults.Changed = (_, _, _) => { };
    }

    // Returns the fault-free time that the servers get to copy data to each other. The author declares at most one of two settings:
    // - CatchUp: they get this time only before the ending in which some servers stay unavailable.
    // - Recovery: they get it before that ending, and also before each crash.
    private TimeSpan RecoveryTime()
    {
        if ((_service.Recovery ?? _service.CatchUp) is not { } declaredTime)
            return TimeSpan.Zero;
        // Grace is the extra time that each wait gets in a stress test, and is otherwise zero. More data also takes longer to copy.
        return declaredTime + (_service.Cluster.Grace / GraceDivisor);
    }

    // Runs the author's DefineSteps hook, and returns the kinds of step that it has added. The one hook does two things:
    // - It limits the faults by setting Faults.Permits, as in "at most one server is down". This holds in every scenario with faults.
    // - It adds steps and allows further faults. This holds only in the scenarios with all faults, which have HasCustomSteps.
    private List<StepDefinition> DefineCustomSteps()
    {
        // The hook appends its kinds of step to this list.
        var allSteps = Parts.Run.Forms;
        int countBefore = allSteps.Count;
        if (_profile.HasCustomSteps)
        {
            _service.DefineSteps(Steps, Faults, Time);
            return allSteps[countBefore..];
        }

        if (HasFaults)
        {
            // Run the hook only for its limits. Freezing makes Faults ignore the further faults that it allows, and its steps are removed
            // again. They are then never drawn, and a saved plan can't name them, so the hook's delegates must not call them.
            Faults.IsModelFrozen = true;
            _service.DefineSteps(Steps, Faults, Time);
            allSteps.RemoveRange(countBefore, allSteps.Count - countBefore);
        }

        return [];
    }

    // Runs a custom step with random arguments.
    private void DrawCustomStep(StepDefinition step)
    {
        // The step may begin operations. Skip it if the history of calls would then be too long to check for linearizability.
        if (!_service.History.Budget.HasRoomForOperation())
            return;
        if (_workload.Inputs.Draw(step) is { } arguments)
            Parts.Run.RunStep(new StepCall(step, arguments));
    }

    // Names the situations that some trials should reach. "labs soak" reports how often they do; no verdict depends on it.
    private void DefineCoverageGoals()
    {
        foreach (var operation in _service.Operations)
            Sometimes($"{operation.Name} returns", _ => HasReturned(operation));

        bool HasReturned(ServiceOperation operation) =>
            _service.History.Calls.Any(call => call.Operation == operation && call.Answer is not null);
    }

    // A few trials are stress tests, which repeat steps many times. Stop the repetitions before the history is too long to check.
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

        // The other endings belong only to the service's last and hardest scenario.
        if (!_profile.IsFinalSearch || !HasFaults)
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
        var serverFaultsInScenario = _service.Servers.Faults & _profile.Faults;
        bool canTakeServersAway = (serverFaultsInScenario & DeclaredSystem.OutageFaults) != Harm.None;
        if (toleratedAway <= 0 || !canTakeServersAway)
            return;
        Endings.WithoutMinority(
            GeneratorTuning.ServersAwayPercent,
            _service.Servers.Nodes,
            canSpare: away => away.Count <= toleratedAway,
            check: _ => _finalChecks.CheckServiceWorksAsync(_service.Rules.ServersAway));
    }

    // In this ending, the links of one server stay slow or lossy. The pending calls and one new change must still return.
    private void DefineEndingOverBadLinks() => Endings.OverBadLinks(
        GeneratorTuning.BadLinksPercent,
        _service.Servers.Nodes,
        delayMax: _service.Rules.SlowMessageDelay,
        check: _ => _finalChecks.CheckNewWriteAsync(_service.Rules.BadLinks));

    // Whether the author's limits on faults let a server's links lose or delay messages. For a message, Faults.Permits is asked about the
    // node that made the call. Any node may call over those links, so the fault must be permitted for every node.
    private bool PermitsBadLinks(Harm harm, TimeSpan delay) =>
        Faults.Permits is not { } permits || World.Nodes.All(caller => permits(harm, caller, delay));

    // The ending Quiet: the pending calls must return without the help of a new call. Then the service is idle for a while, and FinishAsync
    // shows whether it still works. ProgressLimit is the time within which a call must return; here it just serves as a long time.
    private async Task StayIdleAsync()
    {
        await _finalChecks.AwaitPendingCallsAsync(_service.Rules.AfterFaults);
        await _service.Cluster.PassAsync(_service.ProgressLimit);
    }

    // The ending HealthyAgain: the limits for a service without faults must hold again. First, servers that were away get time to catch up,
    // and one call lets the client find its server again.
    private async Task HealthyAgainAsync()
    {
        await _service.Cluster.PassAsync(_service.ProgressLimit);
        await _finalChecks.CheckNewWriteAsync(_service.Rules.AnswerWithoutFaults);
        await RunHealthChecksAsync();
    }

    // Runs the checks that the author has declared with WhenHealthy, such as a budget of messages. A check is skipped if no client is free.
    private async Task RunHealthChecksAsync()
    {
        // The checks begin operations of their own, so turn the time limit for each operation on again.
        _service.Cluster.PatienceRule = _service.Rules.AnswerWithoutFaults;
        foreach (var check in _service.HealthChecks)
            await (_finalChecks.FreeClient is { } freeClient ? check(freeClient) : Task.CompletedTask);
    }
}
