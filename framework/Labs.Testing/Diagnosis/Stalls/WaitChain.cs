using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a run that made no progress (a <i>stall</i>) by building a wait-for chain: a late operation waits for its calls, a
/// call for its handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>
/// <para>Even healthy runs are full of oddities. So the chain starts at what was late, and each link looks only at what the previous link
/// waits for. The links are called <i>clues</i>, and become rows of the failure report. Their order matters: <see cref="Ranking"/> takes
/// the last clue of kind <see cref="FactKind.Wait"/> to be nearest to the bug.</para>
/// <para>The chain consists only of recorded events. A method that merely changes state records none, so the chain stops at its caller.
/// Listing the code that a stalled server no longer reaches wouldn't help, because healthy code also skips most of its lines.</para>
/// <para>This class chooses where the chain starts. Each class named <c>...Clues</c> adds one kind of link, such as from a call to its
/// handler. If a chain stops too early or goes astray, change that class, and add the bug to <c>StallTests</c>. Give a clue that is only a
/// guess the kind <see cref="FactKind.Circumstance"/>, so that no report marks it as the cause.</para>
/// <para>To support a new way of waiting, make <see cref="WaitMarks"/> report it, and describe it in <see cref="WaitTargets"/>.</para>
/// </remarks>
internal sealed class WaitChain
{
    private readonly PhraseFormatter _words;

    // The scenario's call into a node that never returned and that the failure is about, or null if there is none.
    private readonly TraceEvent? _lateCall;

    private WaitChain(StalledRun run, IReadOnlyList<FinalValue> finalValues)
    {
        Run = run;
        _words = new PhraseFormatter(run.Index);
        var awaited = run.ScenarioWait?.Wait;
        _lateCall = FindLateCall(awaited);
        var operation = _lateCall is null ? null : OperationOf(_lateCall);

        // If the open call has only just begun, it is not stuck. It is the latest of many calls that are too slow in total.
        bool isOpenForLong = run.End - _lateCall?.At >= run.LongWaitThreshold;
        // A demand is a liveness property's requirement that a server react to some event. If there is one, Event is that event's ID.
        bool isAboutDemand = awaited is { Event: > 0 };
        Operation = isOpenForLong && !isAboutDemand ? operation : null;

        // Unless the suite names the values to compare between servers, use the value named after the operation's key, quoted or not.
        string[] namesOfKey = operation?.Begin.Type is { } key ? [key, $"\"{key}\""] : [];
        State = new AwaitedState(run, finalValues, _words, awaited?.State ?? namesOfKey, awaited?.Nodes?.ElementAtOrDefault(0));
        // FactKind.Other is the default, so every clue counts as a wait unless it was explicitly given another kind.
        Clues = [.. Follow().Select(clue => clue.Kind == FactKind.Other ? clue with { Kind = FactKind.Wait } : clue)];
    }

    public StalledRun Run { get; }

    /// <summary>The operation that doesn't return, or null if something else is late.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The links of the chain, beginning with what was late. Empty if nothing was found.</summary>
    public IReadOnlyList<Evidence> Clues { get; }

    /// <summary>Compares the servers by the values that the scenario was waiting for.</summary>
    public AwaitedState State { get; }

    /// <summary>Builds the chain for a run. Returns null if the run didn't stall or has no trace, or if the failure is already explained by
    /// a wrong state that a server exposed through a probe.</summary>
    public static WaitChain? Of(RunResult run)
    {
        bool hasStalled = run is { Failure.Kind: FailureKind.Liveness, Explanation: null, Trace.Count: > 0 };
        return hasStalled ? new WaitChain(new StalledRun(RunIndex.Of(run)), run.FinalValues) : null;
    }

    // The first situation that applies decides where the chain begins.
    private IEnumerable<Evidence> Follow()
    {
        // A liveness property obliged one server to react to an event, and the server didn't.
        if (Run is { DemandEvent: { } demand, ScenarioWait.Wait.Nodes: [var obliged] })
            return FromDemand(demand, obliged);

        // An operation doesn't return.
        if (Operation is not null)
            return [.. new OperationClues(Run, _words).Explain(Operation, _lateCall!), .. OutOfReach(_lateCall!.Node)];

        // A check failed while the scenario was not waiting for anything. There is no wait to follow, but an election may be the reason.
        if (Run.ScenarioWait is not { } expected)
            return new LeaderClues(Run, _words).DescribeLastChange();

        // The suite names no lagging servers. The scenario's calls do return, but too slowly, or not with the result that it needs.
        if (expected.Wait is null && (_lateCall?.Node ?? LastActiveCaller()) is { } caller)
            return [.. new SenderClues(Run, _words, lagging: []).DescribeAllCalls(caller) ?? FromServers(expected), .. OutOfReach(caller)];

        // Some servers lack the state that the scenario is waiting for.
        return FromServers(expected);
    }

    private IEnumerable<Evidence> FromServers(TraceEvent expected) => ServerClues.Explain(Run, _words, expected, State);

    // If the suite says which state the servers lack, then that state is what is late, and no call is. If it names lagging nodes, only a
    // call into one of those nodes counts.
    private TraceEvent? FindLateCall(WaitDetail? awaited)
    {
        if (awaited?.State is not null || PickAwaitedCall() is not { } call)
            return null;
        return awaited?.Nodes is null || awaited.Nodes.Contains(call.Node) ? call : null;
    }

    // Picks one of the unfinished calls that the scenario was waiting for. Other unfinished calls may be blocked for good reason. In order
    // of priority, prefers a call that has long been open, one that began during the stall, one whose node can reach a server, and the
    // oldest.
    private TraceEvent? PickAwaitedCall() => Run.Events
        .Where(call => call is { Event: EventKind.Pending, Variant: EventVariant.Awaited } && Run.IsRunning(call.Node))
        .OrderByDescending(call => Run.End - call.At >= Run.LongWaitThreshold)
        .ThenByDescending(call => call.At >= Run.ScenarioWait?.At)
        .ThenByDescending(call => Run.Calls.Any(other => other.Target != call.Node && Run.AreConnected(call.Node, other.Target)))
        .FirstOrDefault();

    private TracedOperation OperationOf(TraceEvent call) =>
        Run.Index.Operations.FirstOrDefault(operation => operation.Activity == call.Activity) ?? new TracedOperation(call);

    // Returns the node at which a reply, a timeout or the end of an operation led directly to the failure. Returns null if there is no such
    // event in the second half of the stall.
    private string? LastActiveCaller() =>
        Run.Index.CauseOf(Run.Failure) is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } last
            && Run.InSecondHalf(last) ? last.Node : null;

    // Adds a row such as "can't reach server 2 (down)". The rows for a client's calls may not reveal this, for example if another server
    // replies, or if the client never tries that server.
    private IEnumerable<Evidence> OutOfReach(string caller)
    {
        var called = Run.Calls.Where(call => call.Caller == caller).Select(call => call.Target).ToList();
        var targets = called.Count > 0 ? called : Run.Calls.Select(call => call.Target);
        var servers = targets.DistinctBy(TracedEvents.GroupOf).SelectMany(Run.NodesInGroupOf).Where(server => !Reaches(caller, server));
        var reasons = servers.GroupBy(server => Run.FinalConditionOf(server) switch
        {
            { IsDown: true } => "down",
            { IsPaused: true } => "paused",
            _ => "cut off",
        });
        string text = string.Join(", or ", reasons.Select(alike => $"{_words.NameNodes(alike)} ({alike.Key})"));
        if (text.Length == 0 || !Run.IsRunning(caller))
            return [];
        var row = new Evidence($"can't reach {text}", Run.Failure) { Node = caller, Kind = FactKind.Circumstance };
        return [row with { Origin = EvidenceOrigin.Suite }];
    }

    // A one-way cut that lets requests through doesn't count as unreachable. The rows for the calls already say that replies are lost.
    private bool Reaches(string caller, string server) =>
        Run.AreConnected(caller, server) || (Run.IsRunning(server) && Run.HasOneWayCut(caller, server));

    // Starts the chain at 'origin', the event to which the server 'obliged' should have reacted. DeliveryFinder traces where the event's
    // value went, so this only reports who has stopped or is waiting.
    private IEnumerable<Evidence> FromDemand(TraceEvent origin, string obliged)
    {
        var row = new Evidence(origin.Text, origin);
        if (Run.FinalConditionOf(origin.Node) is { IsDown: true } stopped)
            return [new("stops for good, but what it did before still counts", stopped.Since) { Source = null }, row];
        if (origin.Node != obliged)
        {
            // The server at the origin is still running and did nothing wrong there, so showing its source line would mislead.
            return WithCallsTo(obliged, row with { Source = null });
        }

        // The obliged server created the demand itself. If it did so in a call from the scenario that never returned, follow that call.
        if (Run.Index.CauseOf(origin) is not { Event: EventKind.Pending } openCall)
            return [row];
        return [row, .. new ActivityClues(Run, _words, lagging: []).Follow("", openCall)];
    }

    // Follows the origin's row with the calls by which its node tried to reach the obliged server, if the last of them got no reply.
    private IEnumerable<Evidence> WithCallsTo(string obliged, Evidence origin)
    {
        string sender = origin.Event.Node;
        var last = Run.Calls.LastOrDefault(call => call.Caller == sender && call.Target == obliged);
        // In gossip, most pairs of servers never call each other. Say so in the origin's own row: a separate row would make the run's
        // diagram open at the server's start instead of at the origin.
        if (last is null)
            return [origin with { Text = $"{origin.Text}, and never sends a request to {_words.NameNode(obliged)}{_words.GapCaveat}" }];
        // If the last call got its reply, it was about something else, and explains nothing.
        return last.ReplyArrival is null
            ? [origin, .. new SenderClues(Run, _words, lagging: []).DescribeCallsTo("", sender, [obliged])]
            : [origin];
    }
}
