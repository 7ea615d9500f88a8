using Labs.Checking;
using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Begins at what was late in a stalled run, and follows what it waits for: an operation waits for its calls, a call for its
/// handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>Each step looks only at what the previous one waits for. So an oddity elsewhere in the run is never blamed.</remarks>
internal sealed class WaitChain
{
    private readonly StalledRun _run;
    private readonly Wording _words;
    private readonly TraceEvent? _pending;
    private readonly ActivityClues _activities;
    private readonly ServerClues _servers;

    public WaitChain(StalledRun run)
    {
        (_run, _words) = (run, new Wording(run.Index));
        var demand = run.Expected?.Wait;
        // If the suite has not said what the servers lack, a call of one of them is the first thing to be late.
        _pending = demand?.State is null && AwaitedCall() is { } call && demand?.Nodes?.Contains(call.Node) != false ? call : null;
        string[] key = OperationOf(_pending)?.Type is { } name ? [name, $"\"{name}\""] : [];
        State = new AwaitedState(run, _words, demand?.State ?? key, demand?.Nodes is [var first, ..] ? first : null);
        _activities = new ActivityClues(run, _words);
        _servers = new ServerClues(run, _words, _activities, State);
    }

    /// <summary>The state that the failure is about.</summary>
    public AwaitedState State { get; }

    /// <summary>Returns the links of the chain; none if it is not known what was late.</summary>
    public IEnumerable<StallClue> Follow()
    {
        // A full trace may have dropped the event that created the demand.
        var demand = _run.Events.FirstOrDefault(happened => happened.Id == _run.Expected?.Wait?.Event);
        if (demand is not null && _run.Expected?.Wait is { Event: > 0, Nodes: [var late] })
            return FromDemand(demand, late);
        if (_pending is not null && _run.End - _pending.At >= _run.Long)
            return FromCall(_pending);
        if (_run.Expected is not { } expected)
            return new LeaderClues(_run, _words).FromEndedLeadership();
        if (expected.Wait is null && (_pending?.Node ?? LastAsked()) is { } asked)
            return _servers.FromQuestions(expected, asked);
        return _servers.FromServers(expected);
    }

    // If the scenario waits for several calls, it waits for the oldest. A client that can reach no server is excused.
    private TraceEvent? AwaitedCall() => _run.Events.Where(call => call.Event == EventKind.Pending && _run.IsRunning(call.Node))
        .OrderByDescending(call => OperationOf(call) is { } operation && operation.Id == _run.Expected?.Cause)
        .ThenByDescending(call => _run.End - call.At >= _run.Long)
        .ThenByDescending(call => call.At >= _run.Expected?.At)
        .ThenByDescending(call => _run.Calls.Any(any => any.Target != call.Node && _run.AreConnected(call.Node, any.Target)))
        .FirstOrDefault();

    private TraceEvent? OperationOf(TraceEvent? call) =>
        call is not null && _run.Index.CauseOf(call) is { Event: EventKind.Invoke } begin && begin.Node == call.Node ? begin : null;

    private string? LastAsked() =>
        _run.Index.CauseOf(_run.Failure) is { Event: EventKind.Answer or EventKind.Timeout or EventKind.Return } last && _run.IsRecent(last)
            ? last.Node
            : null;

    private IEnumerable<StallClue> FromCall(TraceEvent call)
    {
        var operation = OperationOf(call);
        string what = operation switch
        {
            { Operation.Kind: nameof(OperationKind.Append) } => $"its append to {TraceText.Excerpt(operation.Type ?? "", 0)}",
            { Operation.Kind: { } kind } => $"its {kind.ToLowerInvariant()} of {TraceText.Excerpt(operation.Type ?? "", 0)}",
            { Type: [_, ..] key } => $"its operation on {TraceText.Excerpt(key, 0)}",
            _ => "its operation",
        };
        var entry = _run.Index.EffectsOf(call).FirstOrDefault(step => step.Event == EventKind.Enter && step.Iteration == call.Iteration);
        string text = operation is null
            ? $"The scenario has waited for {entry?.Type ?? "its call"} of {_words.Name(call.Node)} since {When(call)}"
            : $"{_words.Name(call.Node)} has waited for {what} since {When(call)}";
        StallClue[] chain = [.. _activities.Activity(operation is null ? _words.Name(call.Node) : "It", call)];
        // The calls often come from a shared method. The pause between two of them shows the loop that doesn't end.
        var pause = _run.ActivityOf(call).LastOrDefault(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null }
            && _run.IsRecent(wait) && chain.All(clue => clue.Source != wait.Source));
        return chain.Prepend(new StallClue(text, operation ?? call) { Source = pause?.Source, Caller = pause?.Caller });
    }

    // The way of the demanded value has its own line in the report, so this tells only who has stopped or waits.
    private IEnumerable<StallClue> FromDemand(TraceEvent demand, string late)
    {
        string source = _words.Name(demand.Node);
        var made = new StallClue($"At {When(demand)}, {source} {demand.Text}", demand);
        if (_run.AtEnd(demand.Node) is { IsDown: true } stopped)
        {
            // The picture opens at the last link, and this event has often come too early.
            string text = $"{source} stopped for good at {When(stopped.Since)}, but what it did before still counts";
            return [new(text, stopped.Since) { Source = null }, made];
        }

        if (demand.Node == late)
            return _run.Index.CauseOf(demand) is { Event: EventKind.Pending } open ? [made, .. _activities.Activity("It", open)] : [made];
        // A running server was right to do this, so its line would mislead. If its link works, the last message is about something else.
        made = made with { Source = null };
        var last = _run.Calls.LastOrDefault(call => call.Caller == demand.Node && call.Target == late);
        // In gossip, most servers never call each other. The picture then opens at the demand, and not at the server's start.
        if (last is null)
            return [made with { Text = $"{made.Text}. It has sent no request to {_words.Name(late)}" }];
        return last.Answer is null ? [made, .. _servers.Link("It", demand.Node, [late])] : [made];
    }
}
