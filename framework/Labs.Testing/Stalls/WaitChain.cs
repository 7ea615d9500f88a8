using Labs.Checking;
using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Begins at what was late in a stalled run, and follows what it waits for: an operation waits for its calls, a call for its
/// handler, and a handler for a task, a lock or more calls.</summary>
/// <remarks>Each step looks only at what the previous one waits for. So an oddity elsewhere in the run is never blamed.</remarks>
internal sealed partial class WaitChain
{
    private readonly StalledRun _run;
    private readonly Wording _words;
    private readonly TraceEvent? _pending;

    // The activities on the chain. If it meets one again, they wait for each other.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    public WaitChain(StalledRun run)
    {
        (_run, _words) = (run, new Wording(run));
        var demand = run.Expected?.Wait;
        // If the suite has not said what the servers lack, a call of one of them is the first thing to be late.
        _pending = demand?.State is null && AwaitedCall() is { } call && demand?.Nodes?.Contains(call.Node) != false ? call : null;
        string[] key = OperationOf(_pending)?.Type is { } name ? [name, $"\"{name}\""] : [];
        State = new AwaitedState(run, _words, demand?.State ?? key, demand?.Nodes is [var first, ..] ? first : null);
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
            return FromEndedLeadership();
        if (expected.Wait is null && (_pending?.Node ?? LastAsked()) is { } asked)
            return FromQuestions(expected, asked);
        return FromServers(expected);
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
        string text = operation is null
            ? $"The scenario has waited for its call of {_words.Name(call.Node)} since {When(call)}"
            : $"{_words.Name(call.Node)} has waited for {what} since {When(call)}";
        StallClue[] chain = [.. Activity(operation is null ? _words.Name(call.Node) : "It", call)];
        // The calls often come from a shared method. The pause between two of them shows the loop that doesn't end.
        var pause = _run.ActivityOf(call).LastOrDefault(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null }
            && _run.IsRecent(wait) && chain.All(clue => clue.Source != wait.Source));
        return chain.Prepend(new StallClue(text, operation ?? call) { Source = pause?.Source, Caller = pause?.Caller });
    }

    // The scenario's calls return, but not with the result that it waits for, or too slowly.
    private IEnumerable<StallClue> FromQuestions(TraceEvent expected, string asked)
    {
        TracedCall[] calls = [.. _run.Calls.Where(call => call.Caller == asked && _run.IsDue(call))];
        if (calls.Length == 0)
            return FromServers(expected);
        var begin = new StallClue($"The scenario has waited since {When(expected)}, although its single calls return", expected);
        return Questions(calls).Prepend(begin with { IsAside = true });
    }

    private StallClue[] Questions(TracedCall[] calls)
    {
        StallClue[] chain = [.. Calls(_words.Name(calls[0].Caller), calls)];
        if (chain is not [var question, { Event.Event: EventKind.Reply } answer] || calls.Any(call => call.IsWithinGroup))
            return chain;
        var told = Informant(answer.Event.Node, calls[0].Caller);
        return told is [.., var last] && last.Source == answer.Source ? [question, .. told] : [.. chain, .. told];
    }

    // A server's answer depends on what the others tell it. Of these, the one that has fallen silent matters, or else the one that leads.
    private StallClue[] Informant(string server, string asked)
    {
        var last = _run.Calls.Where(call => call.Target == server && call.Caller != asked && _run.IsCurrent(call.Send)
                && _run.AtEnd(call.Caller)?.Role is not (null or StateRole.Plain) && _run.AreConnected(call.Caller, server))
            .GroupBy(call => call.Caller, (_, link) => link.Last()).ToList();
        var chosen = last.Find(call => !_run.IsRecent(call.Send)) ?? last.Find(call => _run.AtEnd(call.Caller)!.Role == StateRole.Leads);
        return chosen is null ? [] : [.. Link($"Meanwhile, {_words.Name(chosen.Caller)}", chosen.Caller, [server])];
    }
}
