using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Begins at what was late in a stalled run, and follows what it waits for: an operation waits for its calls, a call for its
/// handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>
/// <para>Each step looks only at what the previous one waits for. So an oddity elsewhere in the run is never blamed.</para>
/// <para>The chain contains only recorded events. A method that only changes state records none, so the chain stops at its caller. It
/// wouldn't help to list the code that a stalled server no longer reaches, because healthy code skips most of its lines, too.</para>
/// <para>The classes named <c>...Clues</c> each take one step, such as from a call to its handler. If a chain stops too early or takes a
/// wrong turn, change that class, and add the bug to <c>StallTests</c>. Give a link that is only a guess the kind
/// <see cref="FactKind.Circumstance"/>, so that no report marks it as the cause. A chain that ends in a handler's ordinary answer gets no
/// mark either, because the request may be what is wrong.</para>
/// <para>To follow a new way of waiting, make <see cref="SourceMarkWeaver"/> report it, and describe it in <see cref="CodeWaits"/>.</para>
/// </remarks>
internal sealed class WaitChain
{
    private readonly Wording _words;
    private readonly TraceEvent? _pending;
    private readonly ActivityClues _activities;
    private readonly ServerClues _servers;

    private WaitChain(StalledRun run, IReadOnlyList<FinalValue> finalValues)
    {
        Run = run;
        _words = new Wording(run.Index);
        var demand = run.Expected?.Wait;
        // If the suite has not said what the servers lack, a call of one of them is the first thing to be late.
        _pending = demand?.State is null && AwaitedCall() is { } call && demand?.Nodes?.Contains(call.Node) != false ? call : null;
        var operation = _pending is null ? null : OperationOf(_pending);
        string[] key = operation?.Begin.Type is { } name ? [name, $"\"{name}\""] : [];
        // A call that has only just begun is one of many that are too slow together.
        Operation = run.End - _pending?.At >= run.Long && demand?.Event is not > 0 ? operation : null;
        State = new AwaitedState(run, finalValues, _words, demand?.State ?? key, demand?.Nodes is [var first, ..] ? first : null);
        _activities = new ActivityClues(run, _words);
        _servers = new ServerClues(run, _words, _activities, State);
        Links = [.. Follow().Select(link => link.Kind == FactKind.Other ? link with { Kind = FactKind.Wait } : link)];
    }

    public StalledRun Run { get; }

    /// <summary>The operation that doesn't return; null if something else is late.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The links of the chain, beginning with what was late; none if that is not known.</summary>
    public IReadOnlyList<Evidence> Links { get; }

    /// <summary>The state that the failure is about.</summary>
    public AwaitedState State { get; }

    /// <summary>Follows the waits of a run. Returns null if it didn't stall, or if a probe has already shown a wrong state.</summary>
    public static WaitChain? Of(RunResult run)
    {
        bool hasStalled = run is { Failure.Kind: FailureKind.Liveness, Explanation: null, Trace.Count: > 0 };
        return hasStalled ? new WaitChain(new StalledRun(RunIndex.Of(run)), run.FinalValues) : null;
    }

    private IEnumerable<Evidence> Follow()
    {
        // A full trace may have dropped the event that created the demand.
        var demand = Run.Events.FirstOrDefault(happened => happened.Id == Run.Expected?.Wait?.Event);
        if (demand is not null && Run.Expected?.Wait is { Event: > 0, Nodes: [var late] })
            return FromDemand(demand, late);
        if (Operation is not null)
            return [.. new OperationClues(Run, _words, _activities).Of(Operation, _pending!), .. OutOfReach(_pending!.Node)];
        if (Run.Expected is not { } expected)
            return new LeaderClues(Run, _words).FromEndedLeadership();
        if (expected.Wait is null && (_pending?.Node ?? LastAsked()) is { } asked)
            return [.. _servers.FromQuestions(expected, asked), .. OutOfReach(asked)];
        return _servers.FromServers(expected);
    }

    // Any other open call may be right to wait. Of several late calls, the oldest is shown. A client that can reach no server is excused.
    private TraceEvent? AwaitedCall() => Run.Events
        .Where(call => call is { Event: EventKind.Pending, Variant: EventVariant.Awaited } && Run.IsRunning(call.Node))
        .OrderByDescending(call => Run.End - call.At >= Run.Long)
        .ThenByDescending(call => call.At >= Run.Expected?.At)
        .ThenByDescending(call => Run.Calls.Any(any => any.Target != call.Node && Run.AreConnected(call.Node, any.Target)))
        .FirstOrDefault();

    private TracedOperation OperationOf(TraceEvent call) =>
        Run.Index.Operations.FirstOrDefault(operation => operation.Activity == call.Activity) ?? new TracedOperation(call);

    private string? LastAsked() =>
        Run.Index.CauseOf(Run.Failure) is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } last && Run.IsRecent(last)
            ? last.Node
            : null;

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

    // The way of the demanded value has its own line in the report, so this tells only who has stopped or waits.
    private IEnumerable<Evidence> FromDemand(TraceEvent demand, string late)
    {
        var made = new Evidence(demand.Text, demand);
        if (Run.AtEnd(demand.Node) is { IsDown: true } stopped)
            return [new("stops for good, but what it did before still counts", stopped.Since) { Source = null }, made];
        if (demand.Node == late)
            return Run.Index.CauseOf(demand) is { Event: EventKind.Pending } open ? [made, .. _activities.Activity("", open)] : [made];
        // A running server was right to do this, so its line would mislead. If its link works, the last message is about something else.
        made = made with { Source = null };
        var last = Run.Calls.LastOrDefault(call => call.Caller == demand.Node && call.Target == late);
        // In gossip, most servers never call each other. The picture then opens at the demand, and not at the server's start.
        if (last is null)
            return [made with { Text = $"{made.Text}, and never sends a request to {_words.Name(late)}{_words.AsFarAsKept}" }];
        return last.Answer is null ? [made, .. _servers.Link("", demand.Node, [late])] : [made];
    }
}
