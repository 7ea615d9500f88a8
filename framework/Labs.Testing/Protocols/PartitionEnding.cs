using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Ends a randomized test with a network partition that stays in place, to check that the servers still do what they must, such as
/// agree on a leader among those that reach each other.</summary>
/// <remarks>
/// <para>The partition is called the <i>lasting cut</i>. The test saves its random choices as lines of text, its <i>steps</i>, which can be
/// edited and replayed. This class works in two passes. First, <see cref="Draw"/> chooses steps like these, of which only the first is
/// required:</para>
/// <code>
/// at the end, a lasting cut separates SERVERS from SERVERS
/// just before the lasting cut, ask server/0 to offer(a new number)
/// the request before the lasting cut has a head start of 2 ms
/// during the lasting cut, ask server/1 to offer(a new number)
/// late in the lasting cut, ask server/2 to offer(a new number)
/// </code>
/// <para>These steps only queue their work, so it doesn't matter where they stand among the others. After the last step,
/// <see cref="ProtocolSearch"/> repairs all faults and lets the servers recover. Then <see cref="RunAsync"/> makes the second pass:</para>
/// <list type="number">
/// <item>It asks server 0, and cuts the links 2 ms later, in the middle of that server's work.</item>
/// <item>It asks server 1, and checks the properties that the lab has declared with <c>WhileCut</c>.</item>
/// <item>It asks server 2, and checks them again.</item>
/// </list>
/// <para>A replay skips <see cref="Draw"/>, so only steps may change the fields. Don't reword a step, because users' saved files contain
/// its text. <c>StoredGossipTests</c> notices if such a file replays differently, and <c>MembershipTests</c> tests the three phases. If you
/// change any use of <c>Dice</c>, a seed gives other steps, so raise <see cref="Release.SameDeclaredPlansSince"/>.</para>
/// </remarks>
internal sealed class PartitionEnding : Moves
{
    // All odds and counts in this class are heuristics.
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
    private readonly List<Action> _queuedCuts = [];
    private TimeSpan _headStart;

    public PartitionEnding(MoveContext context, ProtocolDeclaration protocol, ProtocolCallGenerator requests)
        : base(context)
    {
        _protocol = protocol;
        var run = context.Search.Run;
        // Forms lists the kinds of step that have been defined so far, and each definition below appends to it.
        int firstOwnStepKind = run.Forms.Count;
        var servers = StepWord.ListOf(StepWord.OneOf(Servers));
        // Calling _planCut records this sentence with its two lists of servers, and then runs the lambda. Passive only labels the step as
        // one that calls no node.
        _planCut = context.Search.Steps.Passive.Define(
            "at the end, a lasting cut separates {} from {}",
            servers,
            servers,
            (some, others) => _queuedCuts.Add(() => Faults.Separate(some, others, Forever)));
        _setHeadStart = context.Search.Steps.Passive.Define(
            "the request before the lasting cut has a head start of {}", StepWord.Time, time => _headStart = time);
        _requestsBefore = new PlannedRequests(requests, run, "just before the lasting cut, ");
        _requestsAtStart = new PlannedRequests(requests, run, "during the lasting cut, ");
        _lateRequests = new PlannedRequests(requests, run, "late in the lasting cut, ");
        // A stress test repeats steps many times. Keep it from repeating those that this constructor has defined.
        run.ExcludeFromRepeats(firstOwnStepKind);
    }

    /// <summary>Whether a step has asked for this ending.</summary>
    public bool IsPlanned => _queuedCuts.Count > 0;

    /// <summary>Chooses the cut and the requests at random, and calls the steps that queue them.</summary>
    public void Draw()
    {
        // A protocol has no separate clients, so Calls.Clients has a handle for each server, indexed by the server's number.
        var survivors = Calls.Clients.Where(server => !server.Node.HasStopped).ToList();
        if (survivors.Count < 2)
            return;
        var separated = DrawCut();
        // Two cuts together can form shapes that one can't, such as three separate groups.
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

    /// <summary>Applies the queued cuts and requests, and checks the properties. The caller must repair the links afterwards.</summary>
    public Task RunAsync()
    {
        // Don't merge the two paths: an extra await would add a simulator event, and so change how saved steps replay.
        return _requestsBefore.Any || _lateRequests.Any ? RunWithRequestsAsync() : RequestAndCheckAsync(ApplyCuts());
    }

    private async Task RunWithRequestsAsync()
    {
        var reachability = _requestsBefore.Any ? await CutDuringWorkAsync() : ApplyCuts();
        await RequestAndCheckAsync(reachability);
        if (!_lateRequests.Any)
            return;

        // The properties' time limits start anew here, so the late requests get the full time. Unlike the first check, this one ends as
        // soon as the properties have held for a while. followsLateRequests affects only the wording of a failure.
        _lateRequests.Make();
        await new ProtocolFinalChecks(_protocol, reachability, followsLateRequests: true).SettleAsync();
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
            return ApplyCuts();
        }
    }

    // Cuts the links, and returns a snapshot of which servers can still reach each other.
    private Reachability ApplyCuts()
    {
        var search = Context.Search;
        search.World.Tell(_requestsBefore.Any ? "the lasting cut begins" : "the servers have settled, and the lasting cut begins");
        // Faults.Separate is itself a step. Recording it here would make a replay cut the links twice.
        search.Run.RunUnrecorded(() => _queuedCuts.ForEach(apply => apply()));
        // A lab's check that reads the time of the cut may assume that all earlier work had ended. InterruptsWork excuses its failures.
        return new Reachability(search.World, Servers) { InterruptsWork = _requestsBefore.Any };
    }

    private Task RequestAndCheckAsync(Reachability reachability)
    {
        _requestsAtStart.Make();
        // Watch until after the longest time limit, even if the properties hold at once: the servers may not have noticed the cut yet.
        return new ProtocolFinalChecks(_protocol, reachability).OutlastLimitsAsync();
    }

    private TimeSpan DrawHeadStart() => Dice.Chance(ShortHeadStartPercent)
        ? Dice.Between(1, ShortHeadStartMicrosecondsMax).Microseconds()
        : DrawTimeBetween(1.Milliseconds(), Timeout);

    // Queues a cut in one of four shapes, and returns the servers on one side.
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
        private readonly List<Action> _queued = [];

        public PlannedRequests(ProtocolCallGenerator requests, PlanRun run, string prefix)
        {
            _requests = requests;
            _run = run;
            // Define a step "PREFIX ask SERVER to ..." for each kind of request. Running such a step adds the request to the queue.
            _steps = requests.DefineSteps(prefix, _queued.Add);
        }

        public bool Any => _queued.Count > 0;

        public void Draw(NodeHandle server) => _requests.DrawRequest(server, _steps);

        // The last step has run by now, so anything that the requests do must not be recorded as further steps.
        public void Make() => _run.RunUnrecorded(() => _queued.ForEach(request => request()));
    }
}
