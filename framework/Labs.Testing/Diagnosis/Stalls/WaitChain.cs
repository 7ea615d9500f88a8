using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains why a test timed out, by starting at what was late and asking again and again what that was waiting for.</summary>
/// <remarks>
/// <para>Each answer is a <i>clue</i>, and becomes a row of the failure report. For example:</para>
/// <code>
/// client 0: begins its operation on "k", which doesn't return in time
/// client 0: sends Put(Number=7) to server 0, 6 times in all; no reply after 300 ms: the handler doesn't answer
/// server 0: in its handler of Put, waits from now on for a lock
/// server 0: takes the lock, and never releases it
/// </code>
/// <para>Even healthy runs are full of oddities, so each clue looks only at what the previous clue waits for. <see cref="Ranking"/> takes
/// the last clue of kind <see cref="FactKind.Wait"/> to be nearest to the bug. A row appended to the example would thus displace the leaked
/// lock, unless it is marked as a <see cref="FactKind.Circumstance"/>.</para>
/// <para>This class chooses where the chain starts, in <see cref="BuildClues"/>. The classes named <c>...Clues</c> continue it. If a chain
/// stops too early or goes astray, change the class that wrote its last good row, and add the bug to <c>StallTests</c>. To support a new
/// way of waiting, make <see cref="WaitMarks"/> report it, and describe it in <see cref="WaitTargets"/>.</para>
/// <para>The chain sees only recorded events, such as messages and waits. It can't point into a method that only assigns fields. Listing
/// the code that a stalled server no longer reaches wouldn't help, because healthy code also skips most of its lines.</para>
/// </remarks>
internal sealed class WaitChain
{
    private readonly PhraseFormatter _words;

    // The event in which the scenario invoked a node, such as a client's Put, and never got the result that it needed; null if there is
    // none. An invocation is a local call. Run.Calls has only the remote calls between nodes.
    private readonly TraceEvent? _lateInvocation;

    private WaitChain(StalledRun run, IReadOnlyList<FinalValue> finalValues)
    {
        Run = run;
        _words = new PhraseFormatter(run.Index);
        // The test suite may attach a hint to its wait, to say what was still missing at the timeout:
        // - Nodes: the nodes that were lagging.
        // - State: the names of the values that they lacked, such as "term".
        // - Event: the ID of an event to which the one node in Nodes had to react (a "demand"), or else 0.
        var hint = run.ScenarioWait?.Wait;
        _lateInvocation = FindLateInvocation(hint);
        var operation = _lateInvocation is null ? null : OperationOf(_lateInvocation);

        // An invocation that has only just begun is not stuck. It is the latest of many that are too slow in total. Without any invocation,
        // the comparison is false. So Operation is set only for a stuck operation, whereas 'operation' may also be such a recent one.
        bool isOpenForLong = run.End - _lateInvocation?.At >= run.LongWaitThreshold;
        bool isAboutDemand = hint is { Event: > 0 };
        Operation = isOpenForLong && !isAboutDemand ? operation : null;

        // Unless the hint names the values to compare between servers, compare what they store under the operation's key, such as "k". An
        // operation's first event has the key in its Type. A state value may be named after the key with or without quotes.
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

    // The first situation that applies decides where the chain begins. Below, "lagging: []" means that no server is known to be behind.
    private IEnumerable<Evidence> BuildClues()
    {
        // The hint names a demand, and the server that didn't react. If the trace has dropped that event, the last case applies instead.
        if (Run is { DemandEvent: { } demand, ScenarioWait.Wait.Nodes: [var obliged] })
            return FromDemand(demand, obliged);

        // An operation doesn't return.
        if (Operation is not null)
            return [.. new OperationClues(Run, _words).Explain(Operation, _lateInvocation!), .. OutOfReach(_lateInvocation!.Node)];

        // A check failed while the scenario was not waiting for anything. There is no wait to follow, but an election may be the reason.
        if (Run.ScenarioWait is not { } timedOut)
            return new LeaderClues(Run, _words).DescribeLastChange();

        // There is no hint. The scenario's invocations do return, but too slowly, or not with the result that it needs. Describe the remote
        // calls of the invoked node or, if it made none during the stall, the servers.
        if (timedOut.Wait is null && (_lateInvocation?.Node ?? LastActiveCaller()) is { } caller)
            return [.. new SenderClues(Run, _words, lagging: []).DescribeAllCalls(caller) ?? FromServers(timedOut), .. OutOfReach(caller)];

        // Some servers lack the state that the scenario is waiting for.
        return FromServers(timedOut);
    }

    private IEnumerable<Evidence> FromServers(TraceEvent timedOut) => ServerClues.Explain(Run, _words, timedOut, State);

    // If the hint says which state the servers lack, then that state is what is late, and no invocation is. If the hint only names nodes,
    // only an invocation of one of those nodes counts.
    private TraceEvent? FindLateInvocation(WaitDetail? hint)
    {
        if (hint?.State is not null || PickAwaitedInvocation() is not { } call)
            return null;
        return hint?.Nodes is null || hint.Nodes.Contains(call.Node) ? call : null;
    }

    // Picks one of the unfinished invocations that the scenario was waiting for. Others may be blocked for good reason. In order of
    // priority, prefers one that has long been open, one that began during the scenario's wait, one whose node can reach a server, and the
    // oldest. Here, a server is any other node that has been the target of a remote call.
    private TraceEvent? PickAwaitedInvocation() => Run.Events
        .Where(call => call is { Event: EventKind.Pending, Variant: EventVariant.Awaited } && Run.IsRunning(call.Node))
        .OrderByDescending(call => Run.End - call.At >= Run.LongWaitThreshold)
        .ThenByDescending(call => call.At >= Run.ScenarioWait?.At)
        .ThenByDescending(call => Run.Calls.Any(other => other.Target != call.Node && Run.AreConnected(call.Node, other.Target)))
        .FirstOrDefault();

    // Finds the client's operation that ran in the invocation's logical thread. If the suite recorded none, the invocation stands in.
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
        // Reports hide rows that could reveal our solution of an earlier lab. This row names only faults that the suite injected, so exempt
        // it.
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

        // The obliged server created the demand itself. If it did so in an invocation that never returned, describe what holds that up.
        if (Run.Index.CauseOf(origin) is not { Event: EventKind.Pending } invocation)
            return [row];
        return [row, .. new ActivityClues(Run, _words, lagging: []).Follow(prefix: "", invocation)];
    }

    // Returns the origin's row. If the last call from the origin's node to the obliged server got no reply, adds rows about such calls.
    private IEnumerable<Evidence> WithCallsTo(string obliged, Evidence origin)
    {
        string sender = origin.Event.Node;
        var last = Run.Calls.LastOrDefault(call => call.Caller == sender && call.Target == obliged);
        // The sender never called that server, which is common in gossip. Extend the origin's row instead of adding one. The report's
        // diagram would open at an added row, whose event would be the sender's last change of status, usually its start. GapCaveat
        // qualifies "never" if the trace has dropped events.
        if (last is null)
            return [origin with { Text = $"{origin.Text}, and never sends a request to {_words.NameNode(obliged)}{_words.GapCaveat}" }];
        // If the last call got its reply, it was about something else, and explains nothing.
        return last.ReplyArrival is null
            ? [origin, .. new SenderClues(Run, _words, lagging: []).DescribeCallsTo(prefix: "", sender, [obliged])]
            : [origin];
    }
}
