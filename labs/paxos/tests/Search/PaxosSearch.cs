namespace Labs.PaxosLab.Tests;

/// <summary>A randomized test that controls the order of all messages and timeouts, to make a student's Paxos decide two values or break
/// another rule.</summary>
/// <remarks>
/// <para>Paxos must be safe under any timing, but its bugs need rare orders of events. So this test stops all clocks and holds back all
/// messages. Nothing happens until a <i>step</i> fires a timer or delivers messages. Each step is recorded as a sentence, and the sentences
/// form the trial's <i>plan</i>. With servers A, B and C, a plan may read:</para>
/// <list type="number">
/// <item><c>A proposes "x", and reaches B</c>: only A and B exchange messages, until one of them knows that x is decided.</item>
/// <item><c>C proposes "y", and reaches B</c>: B may refuse, because C's ballot is too low.</item>
/// <item><c>C times out, and reaches B</c>: C retries. If it decides y, the safety checks after each event fail the trial.</item>
/// </list>
/// <para>The constructor defines the steps, and <c>Draw</c> (in PaxosSearch.Drawing.cs) calls them at random. Then
/// <see cref="FinishAsync"/> restarts the clocks, and demands progress. Part A of the lab decides one value, in <i>instance</i> 0. Part B
/// has many instances.</para>
/// <para>A failed plan is minimized by removing steps, and replayed in place of <c>Draw</c>. So a step must be safe to run in any state,
/// and must make no random choices. It must work with any student's protocol, so it sees only <see cref="IPaxos"/> and the types of
/// messages. Keep each step's sentence and effect, or saved plans will break; <c>SavedPlanTests</c> checks that.</para>
/// </remarks>
internal sealed partial class PaxosSearch : PlanSearch
{
    private const int InstanceMax = 100_000;
    private const int ManyInstancesMax = 300;

    // A single value of this length exceeds the limit on the saved state, so a server that fails to forget it is caught.
    private const int LongValueLength = 2000;

    private readonly PaxosCluster _cluster;
    private readonly IReadOnlyList<PaxosServer> _servers;

    // Null in part A, which has only instance 0. The code also uses it to tell the two parts apart.
    private readonly SequenceWatch? _sequenceWatch;

    // Calling one of these records the step in the plan, and then runs it. The constructor's sentences explain the arguments. A server that
    // "reaches" some others exchanges messages only with them, and all other messages stay held.
    private readonly Action<PaxosServer, string, int, IReadOnlyList<PaxosServer>> _proposeStep;
    private readonly Action<PaxosServer, IReadOnlyList<PaxosServer>> _timeOutStep;
    private readonly Action<PaxosServer, IReadOnlyList<PaxosServer>> _roundTripStep;
    private readonly Action<PaxosServer, IReadOnlyList<PaxosServer>> _deliverRequestsStep;

    // These steps exist only in part B, and do nothing in part A.
    private readonly Action<PaxosServer, int> _doneStep = (_, _) => { };
    private readonly Action<PaxosServer, int, int, IReadOnlyList<PaxosServer>> _proposeManyStep = (_, _, _, _) => { };
    private readonly Action _lengthenValuesStep = () => { };
    private readonly Action _checkTimesAtEndStep = () => { };

    private readonly PaxosEndings _endings;

    // Only steps may set these fields, so that a replay of the plan sets them too.
    private IReadOnlyList<PaxosServer> _absentAtEnd = [];
    private bool _hasLongValues;
    private bool _checksTimes;

    public PaxosSearch(PaxosCluster cluster)
        : base(cluster)
    {
        (_cluster, _servers) = (cluster, cluster.Servers);
        // A call to an unreachable server fails within 0.5 ms, which is also the longest that a message takes on this network.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, 500.Microseconds()) };
        StopClocks();
        Faults.Allow(Harm.Messages | Harm.Crash | Harm.Jump, _servers);
        // Also check that a majority has saved something to disk before each decision.
        cluster.DemandSaves();

        // Each {} in a step's sentence is an argument, which the matching StepWord prints and parses. A Passive step calls no server.
        var (server, group, instance) =
            (StepWord.OneOf(_servers), StepWord.ListOf(StepWord.OneOf(_servers)), StepWord.Number(0, InstanceMax));
        _timeOutStep = Steps.Define(
            "{} times out, and reaches {}", server, group, (one, others) => ExchangeUntilDecision(one, others, () => TimeOut(one)));
        _deliverRequestsStep = Steps.Define("the latest requests of {} arrive at {}", server, group, DeliverRequests);
        _roundTripStep = Steps.Define("the latest requests of {} are answered by {}", server, group, Ask);
        if (cluster is SequenceCluster sequence)
        {
            _sequenceWatch = new SequenceWatch(sequence);
            _proposeStep = Steps.Define("{} proposes {} in instance {}, and reaches {}", server, StepWord.Text, instance, group, Propose);
            _doneStep = Steps.Define("{} is done with instance {}", server, instance, Done);
            _proposeManyStep = Steps.Define(
                "{} proposes in {} instances from {} on, and reaches {}",
                server,
                StepWord.Number(1, ManyInstancesMax),
                instance,
                group,
                ProposeMany);
            _lengthenValuesStep = Steps.Passive.Define("from now on, proposed values are long", () => _hasLongValues = true);
            _checkTimesAtEndStep = Steps.Passive.Define(
                "at the end, the limits for slow and lossy links must hold", () => _checksTimes = true);
        }
        else
        {
            var propose = Steps.Define(
                "{} proposes {}, and reaches {}", server, StepWord.Text, group, (one, value, others) => Propose(one, value, 0, others));
            _proposeStep = (one, value, _, others) => propose(one, value, others);
            // This step is never drawn, because PaxosEndings has an ending without a minority. It is defined so that saved plans which
            // contain it still run.
            _ = Steps.Passive.Define("after the repair, the others must first decide without {}", group, absent => _absentAtEnd = absent);
        }

        DefineExhaustiveSearchStarts();
        DefineCoverageGoals();
        // Some trials get an ending (a stricter check of progress before or after FinishAsync), and some are scaled up to stress tests.
        // Scale.Allow must come last.
        _endings = new PaxosEndings(cluster, _sequenceWatch);
        _endings.Define(Endings);
        Scale.Allow(Dimensions.All, PaxosOdds.LargeTrialPercent);
    }

    // Ends all faults, and demands that every server learns the decisions that it lacks. Messages that no step has delivered are lost,
    // unless a fault was holding them back.
    protected override async Task FinishAsync()
    {
        Repair();
        if (_absentAtEnd.Count > 0 && _cluster.Except(_absentAtEnd) is var rest && rest.Count >= _cluster.Majority)
        {
            _cluster.Isolate(_absentAtEnd);
            await _cluster.PassAsync(Durations.InFlight);
            await _cluster.StartAsync(rest.Where(server => !server.HasDecided(0)));
            await _cluster.DecidesAsync(Rules.DecisionAfterFaults, rest, sequence: 0, "a decision of the connected majority");
        }

        // Both methods let the servers that lack a decision propose, and wait until all know it. ConcludeAsync also checks each
        // server's Max and Min: the highest instance that it has heard of, and the lowest that it has not forgotten.
        await (_sequenceWatch?.ConcludeAsync() ?? _cluster.ConvergeAsync());
        if (_checksTimes && _servers.Count >= 3)
            await _endings.CheckTimeLimitsAsync();
    }

    private static SimulatedNode[] Nodes(PaxosServer one, IReadOnlyList<PaxosServer> others) =>
        [one.Node, .. others.Select(other => other.Node)];

    private static bool IsPending(PaxosServer server, int instance) => server.Status(instance) is { Fate: Fate.Pending };

    // Runs "begin", and delivers the resulting messages among these servers. It stops as soon as one server knows a new decision, so that
    // the others don't hear of it and can still try to decide something else.
    private void ExchangeUntilDecision(PaxosServer server, IReadOnlyList<PaxosServer> others, Action begin)
    {
        var decided = _cluster.DecisionLog.DecidedCount;
        Messages.Exchange(Nodes(server, others), begin, () => _cluster.DecisionLog.DecidedCount > decided);
    }

    // Returns the latest request from one server to another, or null if there is none or it is no longer held.
    private SearchMessage? HeldLatestRequest(PaxosServer from, PaxosServer to) =>
        Messages.All.LastOrDefault(message => !message.IsReply && message.From == from.Node && message.To == to.Node)
            is { IsHeld: true } latest ? latest : null;

    // Delivers a server's latest requests to the given servers. Their replies stay held.
    private void DeliverRequests(PaxosServer server, IReadOnlyList<PaxosServer> others) =>
        others.Select(other => HeldLatestRequest(server, other)).OfType<SearchMessage>().ToList().ForEach(Messages.Deliver);

    // Implements _roundTripStep, one phase of a ballot: delivers the latest requests and their replies. The next requests stay held.
    private void Ask(PaxosServer server, IReadOnlyList<PaxosServer> others)
    {
        var firstIndex = Messages.All.Count;
        DeliverRequests(server, others);
        DeliverRepliesSince(firstIndex, server);
    }

    private void DeliverRepliesSince(int firstIndex, PaxosServer server) =>
        Messages.All.Skip(firstIndex).Where(message => message.IsReply && message.To == server.Node).ToList().ForEach(Messages.Deliver);

    // Fires the server's timers until it sends a request, for at most the time that the handout allows for a decision after faults.
    private void TimeOut(PaxosServer server) => Time.TimeOut(server.Node, Rules.DecisionAfterFaults.Limit);

    private void Propose(PaxosServer server, string value, int instance, IReadOnlyList<PaxosServer> others) =>
        ExchangeUntilDecision(server, others, () =>
        {
            // The empty value is an edge case of its own, which padding would destroy.
            var (callsBefore, text) =
                (server.Node.Calls, _hasLongValues && value.Length > 0 ? value.PadRight(LongValueLength, '.') : value);
            // One ending demands that this proposal is decided without another call of Start.
            _endings.RecordStart(server, instance);
            // A step can't await. So it starts the call as a task of the test's own node. Settle then runs the simulation briefly, until
            // the nodes send nothing new.
            World.Tester.Start(() =>
                _sequenceWatch is null ? server.StartAsync(instance, text) : SequenceWatch.StartAsync(server, instance, text));
            Time.Settle();
            // Some proposers begin with a pause. If no request has been sent, end that pause, because the clocks are stopped.
            if (server.Node.Calls == callsBefore && IsPending(server, instance))
                TimeOut(server);
        });

    private void ProposeMany(PaxosServer server, int count, int first, IReadOnlyList<PaxosServer> others)
    {
        // Extend the time limits at the end, because a server may have to catch up on all these instances.
        Scale.Grow(count);
        for (var instance = first; instance < first + count; instance++)
            Propose(server, $"m{instance}", instance, others);
    }

    // Tells a server that it may forget the instances up to this one, once all other servers have been told so too. The step does nothing
    // if the instance is above the server's Max. It also does nothing if the server is down: Max is then null, so <= is false.
    private void Done(PaxosServer server, int instance)
    {
        if (!(instance <= server.Max))
            return;
        World.Tester.Start(() => _sequenceWatch!.DoneAsync(server, instance));
        Time.Settle();
    }

    // Defines small, fixed sequences of steps, called "starts" (unrelated to Paxos's Start). Random trials don't use them. The framework's
    // exhaustive mode replays each one many times, and tries faults at each message, send and save.
    private void DefineExhaustiveSearchStarts()
    {
        if (_servers.Count < 3)
            return;
        var (first, second, rest) = (_servers[0], _servers[1], _servers.Skip(2).Take(_cluster.Majority - 1).ToList());
        DefineStart("two servers propose, one after the other", () =>
        {
            _proposeStep(first, "a", 0, rest);
            _proposeStep(second, "b", 0, rest);
            _timeOutStep(second, rest);
            Messages.DeliverAmong(World.Nodes);
        });
        DefineStart("two servers propose at the same time", () =>
        {
            _proposeStep(first, "a", 0, []);
            _proposeStep(second, "b", 0, []);
            Messages.DeliverAmong(World.Nodes);
        });
        if (_sequenceWatch is null)
            return;
        DefineStart("an instance is forgotten while a server still proposes in it", () =>
        {
            _proposeStep(second, "b", 0, []);
            _proposeStep(first, "a", 0, rest);
            _servers.ToList().ForEach(server => _doneStep(server, 0));
            _proposeStep(first, "c", 1, _cluster.Except(first));
            _timeOutStep(second, rest);
        });
    }

    // Names situations that some trials should reach, to measure how good the search is. They never affect a verdict. A condition is
    // evaluated at each "point" within a step (before a message arrives, or after a send or save), and with null after each step.
    private void DefineCoverageGoals()
    {
        Sometimes("a majority doesn't know a decision that a server has reported", _ => _cluster.DecisionLog.BegunInstances.Any(
            instance => _cluster.Decided(instance) is not null
                && _servers.Count(server => IsPending(server, instance)) >= _cluster.Majority));
        Sometimes("two servers have accepted different values", _ => _cluster.DecisionLog.BegunInstances.Any(instance => _servers
            .Select(server => server.Inspect(paxos => (paxos as IPaxosProbe)?.AcceptedValue(instance)))
            .OfType<string>().Distinct().Count() > 1));
        Sometimes("a request waits for a server that has restarted", _ =>
            Messages.Held.Any(message => message is { IsReply: false, To.Incarnation: > 1 }));
        if (_sequenceWatch is null)
            return;
        Sometimes("a request reaches a server that has forgotten more than its sender", point =>
            point?.Message is { IsReply: false } message && _servers[message.To.Id].Min > _servers[message.From.Id].Min);
        Sometimes("a server that has restarted has forgotten an instance", point =>
            point is null && _servers.Any(server => server is { Min: > 0, Node.Incarnation: > 1 }));
    }
}
