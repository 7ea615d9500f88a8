using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The ending of a protocol's trial in which a cut stays: its steps, the way to draw them, and its checks.</summary>
/// <remarks>The steps only say what will happen after the usual end. So the cut always hits servers that have recovered from all other
/// faults, however a plan is shrunk or edited.</remarks>
internal sealed class LastingCut : Moves
{
    private const int SecondCutPercent = 25;
    private const int EarlyRequestPercent = 50;
    private const int LateRequestsPercent = 70;

    // Most work takes a few messages, each of less than a millisecond. Other work waits for a timer.
    private const int ShortHeadStartPercent = 80;
    private const int ShortHeadStartMicrosecondsMax = 1000;

    private readonly ProtocolDeclaration _protocol;
    private readonly Action<IReadOnlyList<SimulatedNode>, IReadOnlyList<SimulatedNode>> _separate;
    private readonly Action<TimeSpan> _setHeadStart;
    private readonly PlannedRequests _early;
    private readonly PlannedRequests _atCut;
    private readonly PlannedRequests _late;
    private readonly List<Action> _plannedCuts = [];
    private TimeSpan _headStart;

    public LastingCut(MoveContext context, ProtocolDeclaration protocol, ProtocolSteps requests)
        : base(context)
    {
        _protocol = protocol;
        var run = context.Search.Run;
        int earlierForms = run.Forms.Count;
        var servers = StepWord.ListOf(StepWord.OneOf(Servers));
        _separate = context.Search.Steps.Passive.Define(
            "at the end, a lasting cut separates {} from {}",
            servers,
            servers,
            (some, others) => _plannedCuts.Add(() => Faults.Separate(some, others, Forever)));
        _setHeadStart = context.Search.Steps.Passive.Define(
            "the request before the lasting cut has a head start of {}", StepWord.Time, time => _headStart = time);
        _early = new PlannedRequests(requests, run, "just before the lasting cut, ");
        _atCut = new PlannedRequests(requests, run, "during the lasting cut, ");
        _late = new PlannedRequests(requests, run, "late in the lasting cut, ");
        run.ExcludeFromRepeats(earlierForms);
    }

    /// <summary>Whether the plan has asked for this ending.</summary>
    public bool IsPlanned => _plannedCuts.Count > 0;

    /// <summary>Draws the cut, and the requests that the servers get just before it and while it lasts.</summary>
    public void Draw()
    {
        var correct = Calls.Clients.Where(server => !server.Node.HasStopped).ToList();
        if (correct.Count < 2)
            return;
        var separated = DrawCut();
        if (Dice.Chance(SecondCutPercent))
            DrawCut();
        if (Dice.Chance(EarlyRequestPercent))
            _early.Draw(Calls.Clients[Dice.Pick(separated).Id]);
        if (_early.Any)
            _setHeadStart(DrawHeadStart());
        Times(Dice.Between(0, 3), () => _atCut.Draw(Dice.Pick(correct)));
        if (Dice.Chance(LateRequestsPercent))
            Times(Dice.Between(2, 5), () => _late.Draw(Dice.Pick(correct)));
    }

    /// <summary>Makes the cut, and demands what must hold while it lasts.</summary>
    public Task RunAsync()
    {
        // Another await would add an event, and so change the runs of saved plans.
        return _early.Any || _late.Any ? RunWithWorkAsync() : KeepAsync(Cut());
    }

    private async Task RunWithWorkAsync()
    {
        var cut = _early.Any ? await CutDuringWorkAsync() : Cut();
        await KeepAsync(cut);
        if (!_late.Any)
            return;

        // The limits begin again, because new work takes time.
        _late.Make();
        await new ProtocolEnd(_protocol, cut, followsLateRequests: true).SettleAsync();
    }

    // Making a request lets time pass, so the timer of the cut starts first.
    private Task<Reachability> CutDuringWorkAsync()
    {
        Context.Search.World.Kernel.ExtraTime += _headStart.Ticks;
        var cutting = CutLaterAsync();
        _early.Make();
        return cutting;

        async Task<Reachability> CutLaterAsync()
        {
            await _protocol.Cluster.PassAsync(_headStart);
            return Cut();
        }
    }

    private Reachability Cut()
    {
        var search = Context.Search;
        search.World.Tell(_early.Any ? "the lasting cut begins" : "the servers have settled, and the lasting cut begins");
        search.Run.Unrecorded(() => _plannedCuts.ForEach(cut => cut()));
        return new Reachability(search.World, Servers) { InterruptsWork = _early.Any };
    }

    private Task KeepAsync(Reachability cut)
    {
        _atCut.Make();
        return new ProtocolEnd(_protocol, cut).OutlastLimitsAsync();
    }

    private TimeSpan DrawHeadStart() => Dice.Chance(ShortHeadStartPercent)
        ? Dice.Between(1, ShortHeadStartMicrosecondsMax).Microseconds()
        : AnyTime(1.Milliseconds(), Timeout);

    // Returns the servers on one side. The first of them is often a leader.
    private SimulatedNode[] DrawCut()
    {
        var target = Target();
        SimulatedNode[] servers = [.. Dice.Shuffled(Servers).Where(server => !server.HasStopped).OrderBy(server => server != target)];
        int split = Dice.Between(1, servers.Length - 1);
        var isolated = (servers[..1], servers[1..]);
        var oneLink = (servers[..1], servers[1..2]);
        var twoSides = (servers[..split], servers[split..]);
        var bridged = split < servers.Length - 1 ? (servers[..split], servers[split..^1]) : oneLink;
        var (some, others) = Dice.OneOf(isolated, oneLink, twoSides, bridged);
        _separate(some, others);
        return some;
    }

    /// <summary>The requests that the plan asks for at one moment of the ending.</summary>
    private sealed class PlannedRequests
    {
        private readonly ProtocolSteps _requests;
        private readonly PlanRun _run;
        private readonly IReadOnlyDictionary<string, Action<object?[]>> _steps;
        private readonly List<Action> _planned = [];

        public PlannedRequests(ProtocolSteps requests, PlanRun run, string prefix)
        {
            _requests = requests;
            _run = run;
            _steps = requests.DefineSteps(prefix, _planned.Add);
        }

        public bool Any => _planned.Count > 0;

        public void Draw(NodeHandle server) => _requests.DrawRequest(server, _steps);

        public void Make() => _run.Unrecorded(() => _planned.ForEach(request => request()));
    }
}
