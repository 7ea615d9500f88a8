using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Begins at what was late in a stalled run, and follows what it waits for: an operation waits for its calls, a call for its
/// handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>
/// <para>Each step looks only at what the previous one waits for. So an oddity elsewhere in the run is never blamed. The order of
/// the clues has a meaning: <see cref="Ranking"/> takes the last one of the kind <see cref="FactKind.Wait"/> as nearest to the bug.</para>
/// <para>The chain contains only recorded events. A method that only changes state records none, so the chain stops at its caller. It
/// wouldn't help to list the code that a stalled server no longer reaches, because healthy code skips most of its lines, too.</para>
/// <para>The classes named <c>...Clues</c> each take one step, such as from a call to its handler. If a chain stops too early or takes a
/// wrong turn, change that class, and add the bug to <c>StallTests</c>. Give a clue that is only a guess the kind
/// <see cref="FactKind.Circumstance"/>, so that no report marks it as the cause.</para>
/// <para>To follow a new way of waiting, make <see cref="WaitMarks"/> report it, and describe it in <see cref="WaitTargets"/>.</para>
/// </remarks>
internal sealed class WaitChain
{
    private readonly Wording _words;

    // The scenario's open call that the failure is about; null if there is none.
    private readonly TraceEvent? _lateCall;

    private WaitChain(StalledRun run, IReadOnlyList<FinalValue> finalValues)
    {
        Run = run;
        _words = new Wording(run.Index);
        var awaited = run.Expected?.Wait;
        _lateCall = LateCall(awaited);
        var operation = _lateCall is null ? null : OperationOf(_lateCall);

        // A call that has only just begun is one of many that are too slow together.
        bool isOpenForLong = run.End - _lateCall?.At >= run.LongWaitThreshold;
        bool isAboutDemand = awaited is { Event: > 0 };
        Operation = isOpenForLong && !isAboutDemand ? operation : null;

        string[] namesOfKey = operation?.Begin.Type is { } key ? [key, $"\"{key}\""] : [];
        State = new AwaitedState(run, finalValues, _words, awaited?.State ?? namesOfKey, awaited?.Nodes?.ElementAtOrDefault(0));
        // A clue is a wait unless it has been given another kind.
        Clues = [.. Follow().Select(clue => clue.Kind == FactKind.Other ? clue with { Kind = FactKind.Wait } : clue)];
    }

    public StalledRun Run { get; }

    /// <summary>The operation that doesn't return; null if something else is late.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The clues of the chain, beginning with what was late; none if that is not known.</summary>
    public IReadOnlyList<Evidence> Clues { get; }

    public AwaitedState State { get; }

    /// <summary>Follows the waits of a run. Returns null if it didn't stall, or if a probe has already shown a wrong state.</summary>
    public static WaitChain? Of(RunResult run)
    {
        bool hasStalled = run is { Failure.Kind: FailureKind.Liveness, Explanation: null, Trace.Count: > 0 };
        return hasStalled ? new WaitChain(new StalledRun(RunIndex.Of(run)), run.FinalValues) : null;
    }

    // The first situation that applies decides where the chain begins.
    private IEnumerable<Evidence> Follow()
    {
        // A liveness property obliges one server to react to an event.
        if (Run is { Demand: { } demand, Expected.Wait.Nodes: [var obliged] })
            return FromDemand(demand, obliged);

        // An operation doesn't return.
        if (Operation is not null)
            return [.. new OperationClues(Run, _words).Of(Operation, _lateCall!), .. OutOfReach(_lateCall!.Node)];

        // A check has failed without a wait.
        if (Run.Expected is not { } expected)
            return new LeaderClues(Run, _words).LastChange();

        // The scenario's calls return, but not with the result that it waits for, or too slowly.
        if (expected.Wait is null && (_lateCall?.Node ?? LastAsker()) is { } asker)
            return [.. new SenderClues(Run, _words, lagging: []).AllCallsOf(asker) ?? FromServers(expected), .. OutOfReach(asker)];

        // Some servers lack what the scenario waits for.
        return FromServers(expected);
    }

    private IEnumerable<Evidence> FromServers(TraceEvent expected) => ServerClues.Of(Run, _words, expected, State);

    // If the suite has said what the servers lack, that is what is late. If it has named nodes, only a call of one of them counts.
    private TraceEvent? LateCall(WaitDetail? awaited)
    {
        if (awaited?.State is not null || AwaitedCall() is not { } call)
            return null;
        return awaited?.Nodes is null || awaited.Nodes.Contains(call.Node) ? call : null;
    }

    // Of the open calls that the scenario has waited for, it prefers one that has been open for long, then one that began during the stall,
    // then one whose node can reach a server, and then the oldest. Any other open call may be right to wait.
    private TraceEvent? AwaitedCall() => Run.Events
        .Where(call => call is { Event: EventKind.Pending, Variant: EventVariant.Awaited } && Run.IsRunning(call.Node))
        .OrderByDescending(call => Run.End - call.At >= Run.LongWaitThreshold)
        .ThenByDescending(call => call.At >= Run.Expected?.At)
        .ThenByDescending(call => Run.Calls.Any(any => any.Target != call.Node && Run.AreConnected(call.Node, any.Target)))
        .FirstOrDefault();

    private TracedOperation OperationOf(TraceEvent call) =>
        Run.Index.Operations.FirstOrDefault(operation => operation.Activity == call.Activity) ?? new TracedOperation(call);

    // The node whose answer, timeout or return has led to the failure; null if there is none in the second half of the stall.
    private string? LastAsker() =>
        Run.Index.CauseOf(Run.Failure) is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } last
            && Run.InSecondHalf(last) ? last.Node : null;

    // "can't reach server 2 (down)"
    // A client's calls may hide that it can't reach a server, for example if another one answers, or if it never tries that one.
    private IEnumerable<Evidence> OutOfReach(string caller)
    {
        var called = Run.Calls.Where(call => call.Caller == caller).Select(call => call.Target).ToList();
        var targets = called.Count > 0 ? called : Run.Calls.Select(call => call.Target);
        var servers = targets.DistinctBy(TracedEvents.GroupOf).SelectMany(Run.GroupOf).Where(server => !Reaches(caller, server));
        var reasons = servers.GroupBy(server => Run.AtEnd(server) switch
        {
            { IsDown: true } => "down",
            { IsPaused: true } => "paused",
            _ => "cut off",
        });
        string text = string.Join(", or ", reasons.Select(alike => $"{_words.Names(alike)} ({alike.Key})"));
        if (text.Length == 0 || !Run.IsRunning(caller))
            return [];
        var row = new Evidence($"can't reach {text}", Run.Failure) { Node = caller, Kind = FactKind.Circumstance };
        return [row with { Origin = EvidenceOrigin.Suite }];
    }

    // If only the replies are cut, the rows of the calls say so.
    private bool Reaches(string caller, string server) =>
        Run.AreConnected(caller, server) || (Run.IsRunning(server) && Run.HasCrossedCut(caller, server));

    // Begins at the event that has created a demand. DeliveryFinder follows its value, so this tells only who has stopped or waits.
    private IEnumerable<Evidence> FromDemand(TraceEvent origin, string obliged)
    {
        var row = new Evidence(origin.Text, origin);
        if (Run.AtEnd(origin.Node) is { IsDown: true } stopped)
            return [new("stops for good, but what it did before still counts", stopped.Since) { Source = null }, row];
        if (origin.Node != obliged)
        {
            // A running server was right to do this, so its line would mislead.
            return WithCallsTo(obliged, row with { Source = null });
        }

        if (Run.Index.CauseOf(origin) is not { Event: EventKind.Pending } openCall)
            return [row];
        return [row, .. new ActivityClues(Run, _words, lagging: []).Follow("", openCall)];
    }

    private IEnumerable<Evidence> WithCallsTo(string obliged, Evidence origin)
    {
        string sender = origin.Event.Node;
        var last = Run.Calls.LastOrDefault(call => call.Caller == sender && call.Target == obliged);
        // In gossip, most servers never call each other. The picture then opens at the origin, and not at the server's start.
        if (last is null)
            return [origin with { Text = $"{origin.Text}, and never sends a request to {_words.Name(obliged)}{_words.AsFarAsKept}" }];
        // If the last call has got through, it is about something else.
        return last.Answer is null ? [origin, .. new SenderClues(Run, _words, lagging: []).CallsTo("", sender, [obliged])] : [origin];
    }
}
