using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes how one node calls others during a stall, whichever of its activities sends, or why it has stopped calling.</summary>
internal sealed class SenderClues(StalledRun run, Wording words, string[] lagging)
{
    private readonly ActivityClues _activities = new(run, words, lagging);
    private readonly CallTree _tree = new(run.Index, words);

    public TargetClues Targets => _activities.Targets;

    /// <summary>Describes how a node calls some peers. A peer that it no longer calls says more than those that it does call.</summary>
    /// <param name="prefix">The words before the first verb, such as <c>as leader, </c>; often empty.</param>
    public IEnumerable<Evidence> CallsTo(string prefix, string sender, string[] peers)
    {
        var calls = run.Calls.Where(call => call.Caller == sender && peers.Contains(call.Target) && run.InLiveIncarnation(call.Send))
            .ToList();
        string[] neglected = [.. peers.Except(calls.Where(call => run.InSecondHalf(call.Send)).Select(call => call.Target))];
        if (neglected.Length > 0)
            return Neglect(prefix, sender, neglected, calls.FindLast(call => neglected.Contains(call.Target)));
        TracedCall[] inStall = [.. calls.Where(run.OverlapsStall)];
        return inStall.Length == 0 ? [] : LongWaitAround(prefix, inStall) ?? _activities.Calls.Ongoing(prefix, inStall);
    }

    /// <summary>Describes all calls of a node during the stall; null if it has made none. If a server of another group simply answers them,
    /// the chain goes on to the node from which that server has its knowledge.</summary>
    public Evidence[]? AllCallsOf(string sender)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == sender && run.OverlapsStall(call))];
        if (calls.Length == 0)
            return null;
        Evidence[] chain = [.. _activities.Calls.Ongoing("", calls)];
        if (chain is not [var question, { Event.Event: EventKind.Reply } answer] || calls.Any(call => call.IsWithinGroup))
            return chain;
        var ofInformant = CallsOfInformant(answer.Event.Node, sender);
        bool endsAtLineOfAnswer = ofInformant is [.., var last] && last.Source == answer.Source;
        return endsAtLineOfAnswer ? [question, .. ofInformant] : [.. chain, .. ofInformant];
    }

    /// <summary>Describes the longest wait that begins as one of these calls is sent, or for a delay, as one ends; null if none is long.
    /// For example: "waits from now on for Task.WhenAll".</summary>
    public IEnumerable<Evidence>? LongWaitAround(string prefix, TracedCall[] calls)
    {
        var starts = calls.Select(call => (call.Send.Activity, call.Send.At)).ToHashSet();
        var ends = calls.Where(call => call.End is not null).Select(call => (call.Send.Activity, call.End!.At)).ToHashSet();
        var longest = run.Events
            .Where(wait => wait.Event == EventKind.Waits && wait.Node == calls[0].Caller && wait.Variant != EventVariant.ForReply)
            .Where(wait => IsLong(wait) && (wait.Variant == EventVariant.ForDelay ? ends : starts).Contains((wait.Activity, wait.At)))
            .MaxBy(run.LengthOf);
        return longest is null ? null : _activities.Waits.Of(prefix, longest, begin: longest, run.CallsOf(run.ActivityOf(longest)));
    }

    /// <summary>Describes the exception or long wait that has followed a call: "after that call, waits from now on for a lock".</summary>
    public Evidence[] AfterLastCall(TracedCall last)
    {
        if (last.End is not { } end || !run.InLiveIncarnation(end))
            return [];
        var effects = run.EffectsAtNode(end).Where(effect => effect.Activity == last.Send.Activity).ToList();
        if (ExceptionFinder.StallingIn(effects) is { } thrown)
            return thrown;
        var wait = effects.Find(effect => effect is { Event: EventKind.Waits, Wait.Lasted: null } && IsLong(effect));
        return wait is null ? [] : [new($"after that call, {words.Waits(wait)}", wait)];
    }

    // "never sends a request to server 2", or the last call, with the detail "after that, it sends no request to server 2"
    private IEnumerable<Evidence> Neglect(string prefix, string sender, string[] neglected, TracedCall? last)
    {
        if (last is null)
        {
            string never = $"{prefix}never sends a request to {words.Names(neglected)}{words.AsFarAsKept}";
            return [new(never, run.AtEnd(sender)!.Since) { Source = null }];
        }

        var inTarget = Targets.Of([last]);
        if (last.Answer is not null)
            inTarget = inTarget.Select(clue => clue with { Relevance = Relevance.Background, Kind = FactKind.Circumstance });
        return [_tree.Row([last]).And($"after that, it sends no request to {words.Names(neglected)}"), .. inTarget, .. AfterLastCall(last)];
    }

    // A server's answer depends on what the nodes with a role tell it. Of these, the one that has fallen silent matters, or else the one
    // that leads.
    private Evidence[] CallsOfInformant(string server, string asker)
    {
        var lastOfEach = run.Calls.Where(call => call.Target == server && call.Caller != asker && run.InLiveIncarnation(call.Send))
            .Where(call => RoleOfCaller(call) is not (null or StateRole.Plain) && run.AreConnected(call.Caller, server))
            .GroupBy(call => call.Caller, (_, calls) => calls.Last())
            .ToList();
        var chosen = lastOfEach.Find(call => !run.InSecondHalf(call.Send))
            ?? lastOfEach.Find(call => RoleOfCaller(call) == StateRole.Leads);
        return chosen is null ? [] : [.. CallsTo("", chosen.Caller, [server])];

        StateRole? RoleOfCaller(TracedCall call) => run.AtEnd(call.Caller)?.Role;
    }

    private bool IsLong(TraceEvent wait) => run.LengthOf(wait) >= run.LongWaitThreshold;
}
