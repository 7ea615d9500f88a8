using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs one trial of a generated scenario for a service: random calls and faults, and then a check that it still works.</summary>
/// <remarks>
/// <para>All generated scenarios of a service use this class. They differ in their <see cref="Rung"/>, which says which faults and how many
/// clients a scenario has. A trial <i>draws</i> (randomly chooses) a list of steps, its <i>plan</i>, which can be replayed and
/// shrunk.</para>
/// <para>This class mostly connects the parts. <see cref="ServiceSteps"/> supplies the clients' calls, <see cref="DeclaredMoves"/> mixes
/// them with faults, and <see cref="ServiceEnd"/> checks for progress afterwards. "Own" steps are those that the lab's author has added. If
/// a change makes a seed draw another plan, raise <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class ServiceSearch : PlanSearch
{
    // A trial with much data gives each wait extra time (Cluster.Grace). Servers also need longer to copy that data, so the recovery time
    // grows by Grace divided by this number. LAB-AUTHORS.md tells authors to use the same divisor.
    private const int GraceDivisor = 8;

    private readonly ServiceDeclaration _service;
    private readonly Rung _rung;
    private readonly ServiceEnd _end;
    private readonly ServiceSteps _calls;
    private readonly DeclaredMoves _moves;
    private readonly bool _hasOwnSteps;

    public ServiceSearch(ServiceDeclaration service, Rung rung, ModelFacts facts)
        : base(service.Cluster)
    {
        service.Prepare(Parts, rung);
        // Patience, the timeout for each operation, is turned off, because an operation need not return while faults are in force.
        (_service, _rung, service.Operate, service.Cluster.Patience) = (service, rung, Operate, null);
        // LimitCrashes sets delegates that the lab may wrap or replace, so it must run before DefineOwnSteps.
        LimitCrashes();
        NodeHandle[] clients = [.. service.ClientHandles.Take(rung.Clients)];
        bool mayBlock = facts.Blocking.Count > 0;
        _end = new ServiceEnd(service, mayBlock, client => clients.Contains(client) && IsReady(client));
        _calls = new ServiceSteps(Parts, Dice, service, facts, clients, IsReady, Operate)
        {
            MayBlock = mayBlock && rung.Faults == Harm.None,
        };
        var ownMoves = DefineOwnSteps().ConvertAll<Action>(step => () => DrawOwnStep(step));
        _moves = new DeclaredMoves(
            new MoveContext(Parts, Dice, service, rung, _calls, Scale) { OwnMoves = ownMoves, RecoveryTime = RecoveryTime });
        _hasOwnSteps = ownMoves.Count > 0;
        // The small fixed situation to which an exhaustive search adds faults.
        DefineStart("a change, and then each read", _calls.Example);
        // Coverage goals: "labs soak" reports how often a trial sees each operation return.
        foreach (var operation in service.Operations)
            Sometimes($"{operation.Name} returns", _ =>
                service.History.Calls.Any(call => call.Operation == operation && call.Answer is not null));
        DefineEndings();
        Scale.MayRepeat = service.History.Room.CheckForRepetition;
        _moves.AllowLargeSteps();
    }

    protected override void Draw()
    {
        _calls.Inputs.DrawStyle();
        _moves.Draw();
    }

    // A point is a moment within a step, such as just before a message arrives.
    protected override void DrawAt(SearchPoint point)
    {
        _calls.Notice(point);
        _moves.DrawAt(point);
    }

    protected override async Task FinishAsync()
    {
        _moves.NotePairs();
        Repair();
        // Repair ends only the faults that the search knows about, and the lab's own steps may have caused others.
        if (_hasOwnSteps)
            _service.Cluster.EndFaults();
        await _end.DemandServiceAsync(_rung.Faults == Harm.None ? _service.Rules.Answer : _service.Rules.AfterFaults);
        if (_rung.Faults == Harm.None)
            await CheckHealthAsync();
    }

    // Runs the lab's DefineSteps hook, and returns the kinds of step that it has added. The hook can add steps, allow further faults, and
    // limit faults. The limits hold in every scenario with faults, but the additions belong only to the scenarios with all faults.
    private List<StepForm> DefineOwnSteps()
    {
        var forms = Parts.Run.Forms;
        int firstOwn = forms.Count;
        if (_rung.HasOwnSteps)
        {
            _service.DefineSteps(Steps, Faults, Time);
        }
        else if (_rung.Faults != Harm.None)
        {
            // Keep only the limits: ignore any further faults that the hook allows, and remove its steps again.
            Faults.IsClosed = true;
            _service.DefineSteps(Steps, Faults, Time);
            forms.RemoveRange(firstOwn, forms.Count - firstOwn);
        }

        return forms[firstOwn..];
    }

    private void DrawOwnStep(StepForm step)
    {
        // The lab's step may begin operations, so the history must have room for them.
        if (_service.History.Room.CheckForOperation() && _calls.Inputs.Draw(step) is { } values)
            Parts.Run.Call(new StepCall(step, values));
    }

    // The fault-free time that the servers get to catch up, or zero if the declaration asks for none.
    private TimeSpan RecoveryTime() =>
        (_service.Recovery ?? _service.CatchUp) is { } time ? time + (_service.Cluster.Grace / GraceDivisor) : TimeSpan.Zero;

    // If the declaration sets Recovery, a server may crash only after that much time without faults.
    private void LimitCrashes()
    {
        if (_service.Recovery is null)
            return;
        var limit = new CrashLimit(Faults, _service.Servers.Nodes, RecoveryTime);
        Faults.CrashLimit = limit;
        // Faults.CrashLimit enforces the limit even if the lab replaces Permits. But a declaration with Recovery may also wrap these two
        // delegates, so they must not be null.
        Faults.Permits = (harm, node, _) => limit.Allows(harm, node);
        Faults.Changed = (_, _, _) => { };
    }

    // An ending is an extra check for progress that some trials run before or after FinishAsync.
    private void DefineEndings()
    {
        var (rules, servers, awayMax) = (_service.Rules, _service.Servers, _service.MayBeAway(_service.Size));
        Endings.RecoveryTime = RecoveryTime;
        // A message fault counts against the node that made the call, and any node may call over the bad links of a server. So the lab must
        // permit the fault for every node.
        Endings.PermitsBadLinks = (harm, delay) => World.Nodes.All(caller => Faults.Permits?.Invoke(harm, caller, delay) != false);
        if (awayMax > 0 && (servers.Faults & _rung.Faults & DeclaredSystem.Absences) != Harm.None)
            Endings.WithoutMinority(
                DeclaredOdds.WithoutServers,
                servers.Nodes,
                absent => absent.Count <= awayMax,
                _ => _end.DemandServiceAsync(rules.ServersAway));
        if (!_rung.IsSearch || _rung.Faults == Harm.None)
            return;
        Endings.Quiet(DeclaredOdds.Quiet, QuietAsync);
        if (rules.HasBadLinks)
            Endings.OverBadLinks(DeclaredOdds.BadLinks, servers.Nodes, rules.SlowMessage, _ => _end.DemandChangeAsync(rules.BadLinks));
        if (_service.HealthChecks.Count > 0)
            Endings.HealthyAgain(DeclaredOdds.HealthyAgain, HealthyAgainAsync);
    }

    // Leaves the service idle for a while. FinishAsync runs afterwards, and shows whether the service still works.
    private async Task QuietAsync()
    {
        await _end.DemandAnswersAsync(_service.Rules.AfterFaults);
        await _service.Cluster.PassAsync(_service.ProgressLimit);
    }

    // Checks that the limits for a fault-free service hold again after the faults. First, servers that were away get time to catch up, and
    // one call lets the client find its server again.
    private async Task HealthyAgainAsync()
    {
        await _service.Cluster.PassAsync(_service.ProgressLimit);
        await _end.DemandChangeAsync(_service.Rules.Answer);
        await CheckHealthAsync();
    }

    // Runs the lab's WhenHealthy checks, with a time limit on each operation. A check is skipped if no client is free.
    private async Task CheckHealthAsync()
    {
        _service.Cluster.PatienceRule = _service.Rules.Answer;
        foreach (var check in _service.HealthChecks)
            await (_end.Client is { } client ? check(client) : Task.CompletedTask);
    }
}
