using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a run that made no progress (a <i>stall</i>) by building a wait-for chain: a late operation waits for its calls, a
/// call for its handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>
/// <para>Even healthy runs are full of oddities, so the chain starts at what was late, and each link looks only at what the previous link
/// waits for. The links (<i>clues</i>) become rows of the failure report. Their order matters: <see cref="Ranking"/> takes the last clue of
/// kind <see cref="FactKind.Wait"/> to be nearest to the bug. Mark a mere guess as a <see cref="FactKind.Circumstance"/>.</para>
/// <para>This class chooses where the chain starts, mostly from <c>Run.ScenarioWait</c>, the event of the scenario's wait that timed out.
/// That event's <c>Wait</c> is the suite's optional <i>hint</i>: <c>Nodes</c> names the lagging nodes, and <c>State</c> names the values
/// that they lack. If a liveness property required one server to react to an event (a <i>demand</i>), <c>Event</c> is its ID.</para>
/// <para>Each class named <c>...Clues</c> adds one kind of link. If a chain stops too early or goes astray, change that class, and add the
/// bug to <c>StallTests</c>. A chain can't enter a method that merely changes state, because such a method records no events. Listing the
/// code that a stalled server no longer reaches wouldn't help, because healthy code also skips most of its lines. To support a new way of
/// waiting, make <see cref="WaitMarks"/> report it, and describe it in <see cref="WaitTargets"/>.</para>
/// </remarks>
internal sealed class WaitChain
{
    private readonly PhraseFormatter _words;

    // The scenario's call into a node that never returned and that the failure is about, or null if there is none. Such a call is a Pending
    // event, whereas Run.Calls holds the remote calls between nodes.
    private readonly TraceEvent? _lateCall;

    private WaitChain(StalledRun run, IReadOnlyList<FinalValue> finalValues)
    {
        Run = run;
        _words = new PhraseFormatter(run.Index);
        var hint = run.ScenarioWait?.Wait;
        _lateCall = FindLateCall(hint);
        var operation = _lateCall is null ? null : OperationOf(_lateCall);

        // If the open call has only just begun, it is not stuck. It is the latest of many calls that are too slow in total.
        bool isOpenForLong = run.End - _lateCall?.At >= run.LongWaitThreshold;
        bool isAboutDemand = hint is { Event: > 0 };
        Operation = isOpenForLong && !isAboutDemand ? operation : null;

        // Unless the hint names the values to compare between servers, compare what they store under the operation's key. Begin.Type holds
        // that key, and a state value may be named after it with or without quotes.
        string[] namesOfKey = operation?.Begin.Type is { } key ? [key, $"\"{key}\""] : [];
        State = new AwaitedState(run, finalValues, _words, hint?.State ?? namesOfKey, hint?.Nodes?.ElementAtOrDefault(0));
        // This must come last, because BuildClues reads the members above. A clue without a kind (Other) counts as a wait.
        Clues = [.. BuildClues().Select(clue => clue.Kind == FactKind.Other ? clue with { Kind = FactKind.Wait } : clue)];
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
    private IEnumerable<Evidence> BuildClues()
    {
        // A liveness property obliged one server to react to an event, and the server didn't.
        if (Run is { DemandEvent: { } demand, ScenarioWait.Wait.Nodes: [var obliged] })
            return FromDemand(demand, obliged);

        // An operation doesn't return.
        if (Operation is not null)
            return [.. new OperationClues(Run, _words).Explain(Operation, _lateCall!), .. OutOfReach(_lateCall!.Node)];

        // A check failed while the scenario was not waiting for anything. There is no wait to follow, but an election may be the reason.
        if (Run.ScenarioWait is not { } timedOut)
            return new LeaderClues(Run, _words).DescribeLastChange();

        // There is no hint. The scenario's calls do return, but too slowly, or not with the result that it needs.
        if (timedOut.Wait is null && (_lateCall?.Node ?? LastActiveCaller()) is { } caller)
            return [.. new SenderClues(Run, _words, lagging: []).DescribeAllCalls(caller) ?? FromServers(timedOut), .. OutOfReach(caller)];

        // Some servers lack the state that the scenario is waiting for.
        return FromServers(timedOut);
    }

    private IEnumerable<Evidence> FromServers(TraceEvent timedOut) => ServerClues.Explain(Run, _words, timedOut, State);

    // If the hint says which state the servers lack, then that state is what is late, and no call is. If the hint only names nodes, only a
    // call into one of those nodes counts.
    private TraceEvent? FindLateCall(WaitDetail? hint)
    {
        if (hint?.State is not null || PickAwaitedCall() is not { } call)
            return null;
        return hint?.Nodes is null || hint.Nodes.Contains(call.Node) ? call : null;
    }

    // Picks one of the unfinished calls that the scenario was waiting for (Awaited). Other unfinished calls may be blocked for good reason.
    // In order of priority, prefers a call that has long been open, one that began during the stall, one whose node can reach a server, and
    // the oldest. Here, a server is any other node that has been the target of a remote call.
    private TraceEvent? PickAwaitedCall() => Run.Events
        .Where(call => call is { Event: EventKind.Pending, Variant: EventVariant.Awaited } && Run.IsRunning(call.Node))
        .OrderByDescending(call => Run.End - call.At >= Run.LongWaitThreshold)
        .ThenByDescending(call => call.At >= Run.ScenarioWait?.At)
        .ThenByDescending(call => Run.Calls.Any(other => other.Target != call.Node && Run.AreConnected(call.Node, other.Target)))
        .FirstOrDefault();

    // An operation has the same activity (logical thread) as its call. If the suite recorded no operation, the call stands in for one.
    private TracedOperation OperationOf(TraceEvent call) =>
        Run.Index.Operations.FirstOrDefault(operation => operation.Activity == call.Activity) ?? new TracedOperation(call);

    // Returns the node at which a reply's arrival (Answer), a timeout or the end of an operation (Return) led directly to the failure.
    // Returns null if there is no such event, or if it isn't recent, meaning in the second half of the stall.
    private string? LastActiveCaller() =>
        Run.Index.CauseOf(Run.Failure) is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } last
            && Run.InSecondHalf(last) ? last.Node : null;

    // Adds a row such as "can't reach server 2 (down)". The rows for a client's calls may not reveal this, for example if another server
    // replies, or if the client never tries that server.
    private IEnumerable<Evidence> OutOfReach(string caller)
    {
        // The servers that matter are the whole groups (such as all of "raft/...") that the caller has called or, if it made no call, that
        // any node has called.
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
        // The row reveals only the suite's own faults, so it needn't be redacted to protect our solution of an earlier lab.
        return [row with { Origin = EvidenceOrigin.Suite }];
    }

    // A one-way cut that lets requests through doesn't count as unreachable. The rows for the calls already say that replies are lost.
    private bool Reaches(string caller, string server) =>
        Run.AreConnected(caller, server) || (Run.IsRunning(server) && Run.HasOneWayCut(caller, server));

    // Starts the chain at 'origin', the event to which the server 'obliged' should have reacted. The rows only say who has stopped or is
    // waiting. Where the event's value went is a separate part of the report (DeliveryFinder).
    private IEnumerable<Evidence> FromDemand(TraceEvent origin, string obliged)
    {
        var row = new Evidence(origin.Text, origin);
        // If the origin's node has crashed for good, say so first. The origin's row comes last, as the end of the chain.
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
        // In gossip, most pairs of servers never call each other. Say so in the origin's own row. A separate row would be dated at the
        // sender's last change of status, usually its start, and the run's space-time diagram would open there instead of at the origin.
        // GapCaveat qualifies "never" if the trace has dropped events.
        if (last is null)
            return [origin with { Text = $"{origin.Text}, and never sends a request to {_words.NameNode(obliged)}{_words.GapCaveat}" }];
        // If the last call got its reply, it was about something else, and explains nothing.
        return last.ReplyArrival is null
            ? [origin, .. new SenderClues(Run, _words, lagging: []).DescribeCallsTo("", sender, [obliged])]
            : [origin];
    }
}
