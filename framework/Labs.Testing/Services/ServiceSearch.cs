using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A scenario of a declared service: its fault model, its steps and its endings.</summary>
/// <remarks><see cref="DeclaredMoves"/> draws the plan.</remarks>
internal sealed class ServiceSearch : PlanSearch
{
    // A service with much data needs more time to copy it.
    private const int GraceShare = 8;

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
        (_service, _rung, service.Operate, service.Cluster.Patience) = (service, rung, Operate, null);
        LimitCrashes();
        NodeHandle[] clients = [.. service.ClientHandles.Take(rung.Clients)];
        bool mayBlock = facts.Blocking.Count > 0;
        _end = new ServiceEnd(service, mayBlock, client => clients.Contains(client) && IsReady(client));
        _calls = new ServiceSteps(Parts, Dice, service, facts, clients, IsReady, Operate)
        {
            MayBlock = mayBlock && rung.Faults == Harm.None,
        };
        var own = DefineOwnSteps().ConvertAll<Action>(step => () => DrawOwn(step));
        _moves = new DeclaredMoves(
            new MoveContext(Parts, Dice, service, rung, _calls, Scale) { OwnMoves = own, RecoveryTime = RecoveryTime });
        _hasOwnSteps = own.Count > 0;
        DefineStart("a change, and then each read", _calls.Example);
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

    protected override void DrawAt(SearchPoint point)
    {
        _calls.Notice(point);
        _moves.DrawAt(point);
    }

    protected override async Task FinishAsync()
    {
        _moves.NotePairs();
        Repair();
        // The lab's own steps may have made faults that the search doesn't know.
        if (_hasOwnSteps)
            _service.Cluster.EndFaults();
        await _end.DemandServiceAsync(_rung.Faults == Harm.None ? _service.Rules.Answer : _service.Rules.AfterFaults);
        if (_rung.Faults == Harm.None)
            await CheckHealthAsync();
    }

    // The lab's limits on faults hold in every scenario. Its steps and further faults belong only to the scenarios with all faults.
    private List<StepForm> DefineOwnSteps()
    {
        var forms = Parts.Run.Forms;
        int first = forms.Count;
        if (_rung.HasOwnSteps)
        {
            _service.DefineSteps(Steps, Faults, Time);
        }
        else if (_rung.Faults != Harm.None)
        {
            Faults.IsClosed = true;
            _service.DefineSteps(Steps, Faults, Time);
            forms.RemoveRange(first, forms.Count - first);
        }

        return forms[first..];
    }

    private void DrawOwn(StepForm step)
    {
        // The step may begin operations.
        if (_service.History.Room.CheckForOperation() && _calls.Inputs.Draw(step) is { } values)
            Parts.Run.Call(new StepCall(step, values));
    }

    private TimeSpan RecoveryTime() =>
        (_service.Recovery ?? _service.CatchUp) is { } time ? time + (_service.Cluster.Grace / GraceShare) : TimeSpan.Zero;

    private void LimitCrashes()
    {
        if (_service.Recovery is null)
            return;
        var limit = new CrashLimit(Faults, _service.Servers.Nodes, RecoveryTime);
        Faults.CrashLimit = limit;
        // A declaration with Recovery may wrap these delegates, so they must not be null.
        Faults.Permits = (harm, node, _) => limit.Allows(harm, node);
        Faults.Changed = (_, _, _) => { };
    }

    private void DefineEndings()
    {
        var (rules, servers, away) = (_service.Rules, _service.Servers, _service.MayBeAway(_service.Size));
        Endings.RecoveryTime = RecoveryTime;
        // The links of one server carry the calls of all nodes.
        Endings.PermitsBadLinks = (harm, delay) => World.Nodes.All(caller => Faults.Permits?.Invoke(harm, caller, delay) != false);
        if (away > 0 && (servers.Faults & _rung.Faults & DeclaredSystem.Absences) != Harm.None)
            Endings.WithoutMinority(
                DeclaredOdds.WithoutServers, servers.Nodes, some => some.Count <= away, _ => _end.DemandServiceAsync(rules.ServersAway));
        if (!_rung.IsSearch || _rung.Faults == Harm.None)
            return;
        Endings.Quiet(DeclaredOdds.Quiet, QuietAsync);
        if (rules.HasBadLinks)
            Endings.OverBadLinks(DeclaredOdds.BadLinks, servers.Nodes, rules.SlowMessage, _ => _end.DemandChangeAsync(rules.BadLinks));
        if (_service.HealthChecks.Count > 0)
            Endings.HealthyAgain(DeclaredOdds.HealthyAgain, HealthyAgainAsync);
    }

    // A service that has been idle for a while must still work, so the usual end follows.
    private async Task QuietAsync()
    {
        await _end.DemandAnswersAsync(_service.Rules.AfterFaults);
        await _service.Cluster.PassAsync(_service.ProgressLimit);
    }

    // Servers that were away get time to catch up, and the client finds its server again.
    private async Task HealthyAgainAsync()
    {
        await _service.Cluster.PassAsync(_service.ProgressLimit);
        await _end.DemandChangeAsync(_service.Rules.Answer);
        await CheckHealthAsync();
    }

    private async Task CheckHealthAsync()
    {
        _service.Cluster.PatienceRule = _service.Rules.Answer;
        foreach (var check in _service.HealthChecks)
            await (_end.Client is { } client ? check(client) : Task.CompletedTask);
    }
}
