using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Ends a protocol's trial with a network partition (a <i>cut</i>) that stays in place, to test the liveness properties that must
/// hold during a partition.</summary>
/// <remarks>
/// <para>A trial's random choices are recorded as a list of <i>steps</i>, its <i>plan</i>, which can be replayed with steps removed or
/// edited. <see cref="Draw"/> chooses this ending's steps, but they only store what to do. <see cref="RunAsync"/> does it once the plan is
/// over. So in any plan, the cut hits servers that have recovered from all other faults. The ending has these phases, in which all requests
/// are optional:</para>
/// <list type="number">
/// <item>A server gets a request just before the cut, so that the cut interrupts its work.</item>
/// <item>The cut begins, servers get requests, and the properties are checked.</item>
/// <item>Servers get late requests, and the properties are checked again.</item>
/// </list>
/// <para>A replay skips <see cref="Draw"/>, so only steps may change the fields. Saved plans contain the steps' sentences. Any change in
/// the use of <c>Dice</c> changes the plan of a seed, and then <see cref="Release.SameDeclaredPlansSince"/> must be raised.</para>
/// </remarks>
internal sealed class PartitionEnding : Moves
{
    private const int SecondCutPercent = 25;
    private const int EarlyRequestPercent = 50;
    private const int LateRequestsPercent = 70;

    // The head start is the time between the request before the cut and the cut itself. It is usually tiny, because most work takes only a
    // few messages of less than a millisecond each. A longer head start interrupts work that waits for a timer.
    private const int ShortHeadStartPercent = 80;
    private const int ShortHeadStartMicrosecondsMax = 1000;

    private readonly ProtocolDeclaration _protocol;
    private readonly Action<IReadOnlyList<SimulatedNode>, IReadOnlyList<SimulatedNode>> _planCut;
    private readonly Action<TimeSpan> _setHeadStart;
    private readonly PlannedRequests _requestsBefore;
    private readonly PlannedRequests _requestsAtStart;
    private readonly PlannedRequests _lateRequests;
    private readonly List<Action> _plannedCuts = [];
    private TimeSpan _headStart;

    public PartitionEnding(MoveContext context, ProtocolDeclaration protocol, ProtocolCallGenerator requests)
        : base(context)
    {
        _protocol = protocol;
        var run = context.Search.Run;
        int earlierStepKinds = run.Forms.Count;
        var servers = StepWord.ListOf(StepWord.OneOf(Servers));
        // Define returns a delegate that records the step in the plan and runs the lambda. Each StepWord formats and parses one {}.
        _planCut = context.Search.Steps.Passive.Define(
            "at the end, a lasting cut separates {} from {}",
            servers,
            servers,
            (some, others) => _plannedCuts.Add(() => Faults.Separate(some, others, Forever)));
        _setHeadStart = context.Search.Steps.Passive.Define(
            "the request before the lasting cut has a head start of {}", StepWord.Time, time => _headStart = time);
        _requestsBefore = new PlannedRequests(requests, run, "just before the lasting cut, ");
        _requestsAtStart = new PlannedRequests(requests, run, "during the lasting cut, ");
        _lateRequests = new PlannedRequests(requests, run, "late in the lasting cut, ");
        // A stress test repeats and varies a plan's steps. Exclude the kinds of step that were defined above.
        run.ExcludeFromRepeats(earlierStepKinds);
    }

    /// <summary>Whether the plan has asked for this ending.</summary>
    public bool IsPlanned => _plannedCuts.Count > 0;

    /// <summary>Chooses the cut and the requests at random, and adds them to the plan.</summary>
    public void Draw()
    {
        // A protocol has no separate clients, so Calls.Clients has a handle for each server, indexed by the server's number.
        var survivors = Calls.Clients.Where(server => !server.Node.HasStopped).ToList();
        if (survivors.Count < 2)
            return;
        var separated = DrawCut();
        if (Dice.Chance(SecondCutPercent))
            DrawCut();
        if (Dice.Chance(EarlyRequestPercent))
            _requestsBefore.Draw(Calls.Clients[Dice.Pick(separated).Id]);
        if (_requestsBefore.Any)
            _setHeadStart(DrawHeadStart());
        Repeat(Dice.Between(0, 3), () => _requestsAtStart.Draw(Dice.Pick(survivors)));
        if (Dice.Chance(LateRequestsPercent))
            Repeat(Dice.Between(2, 5), () => _lateRequests.Draw(Dice.Pick(survivors)));
    }

    /// <summary>Applies the planned cut, makes the planned requests, and checks the properties. The caller must repair the cut.</summary>
    public Task RunAsync()
    {
        // Don't merge the two paths: an extra await would add a simulator event, and so change how saved plans replay.
        return _requestsBefore.Any || _lateRequests.Any ? RunWithRequestsAsync() : CheckDuringCutAsync(Cut());
    }

    private async Task RunWithRequestsAsync()
    {
        var cut = _requestsBefore.Any ? await CutDuringWorkAsync() : Cut();
        await CheckDuringCutAsync(cut);
        if (!_lateRequests.Any)
            return;

        // The properties' time limits count from the creation of a ProtocolFinalChecks, so the late requests get the full time. SettleAsync
        // returns as soon as the properties have held for a while.
        _lateRequests.Make();
        await new ProtocolFinalChecks(_protocol, cut, followsLateRequests: true).SettleAsync();
    }

    // Making a request can itself let virtual time pass, so the timer for the cut must be started before the request is made.
    private Task<Reachability> CutDuringWorkAsync()
    {
        // The head start must not count against the scenario's time limit.
        Context.Search.World.Kernel.ExtraTime += _headStart.Ticks;
        var cutting = CutLaterAsync();
        _requestsBefore.Make();
        return cutting;

        async Task<Reachability> CutLaterAsync()
        {
            await _protocol.Cluster.PassAsync(_headStart);
            return Cut();
        }
    }

    // Cuts the links, and returns a snapshot of which servers can still reach each other.
    private Reachability Cut()
    {
        var search = Context.Search;
        search.World.Tell(_requestsBefore.Any ? "the lasting cut begins" : "the servers have settled, and the lasting cut begins");
        // Faults.Separate is a step too, but the plan is over, so it must not be recorded.
        search.Run.RunUnrecorded(() => _plannedCuts.ForEach(cut => cut()));
        return new Reachability(search.World, Servers) { InterruptsWork = _requestsBefore.Any };
    }

    private Task CheckDuringCutAsync(Reachability cut)
    {
        _requestsAtStart.Make();
        // This watches the properties until after their longest time limit, and fails the trial if one is false past its limit.
        return new ProtocolFinalChecks(_protocol, cut).OutlastLimitsAsync();
    }

    private TimeSpan DrawHeadStart() => Dice.Chance(ShortHeadStartPercent)
        ? Dice.Between(1, ShortHeadStartMicrosecondsMax).Microseconds()
        : DrawTimeBetween(1.Milliseconds(), Timeout);

    // Plans a cut in one of four shapes, and returns the servers on one side.
    private SimulatedNode[] DrawCut()
    {
        // The target is usually the presumed leader. Unless it has stopped, it is sorted to the front, and so is on the returned side.
        var target = PickTarget();
        SimulatedNode[] servers = [.. Dice.Shuffled(Servers).Where(server => !server.HasStopped).OrderBy(server => server != target)];
        int split = Dice.Between(1, servers.Length - 1);
        var isolated = (servers[..1], servers[1..]);
        var oneLink = (servers[..1], servers[1..2]);
        var twoSides = (servers[..split], servers[split..]);
        // The last server belongs to neither side, so it stays linked to both. That needs a server to spare.
        var bridged = split < servers.Length - 1 ? (servers[..split], servers[split..^1]) : oneLink;
        var (some, others) = Dice.OneOf(isolated, oneLink, twoSides, bridged);
        _planCut(some, others);
        return some;
    }

    /// <summary>The requests for one phase of the ending. Their steps only queue the requests, and <see cref="Make"/> sends them.</summary>
    private sealed class PlannedRequests
    {
        private readonly ProtocolCallGenerator _requests;
        private readonly PlanRun _run;
        private readonly IReadOnlyDictionary<string, Action<object?[]>> _steps;
        private readonly List<Action> _planned = [];

        public PlannedRequests(ProtocolCallGenerator requests, PlanRun run, string prefix)
        {
            _requests = requests;
            _run = run;
            _steps = requests.DefineSteps(prefix, _planned.Add);
        }

        public bool Any => _planned.Count > 0;

        public void Draw(NodeHandle server) => _requests.DrawRequest(server, _steps);

        // The plan is over by now, so anything that the requests do must not be recorded as further steps.
        public void Make() => _run.RunUnrecorded(() => _planned.ForEach(request => request()));
    }
}
