using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <content>Begins at the servers that lack what the scenario waits for, and finds the calls that should have brought it.</content>
internal sealed partial class WaitChain
{
    private readonly HashSet<string> _late = [];

    private StallClue[] FromServers(TraceEvent expected)
    {
        string[] named = [.. (expected.Wait?.Nodes ?? []).Where(_run.IsRunning)];
        string[] late = named.Length == 0 ? [.. _run.Index.Nodes.Where(_run.IsRunning)]
            : named.Length == _run.GroupOf(named[0]).Count() && _run.LeaderOf(named[0]) is null ? State.Behind(named)
            : named;
        _late.UnionWith(late);
        StallClue[] chain = late.Length == 0 ? [] : [.. Elections(late) ?? Servers(late)];
        // If all servers are late, the failure's message has already said it.
        if (chain.Length == 0 || named.Length == 0 || named.Length == _run.GroupOf(named[0]).Count())
            return chain;
        return [new($"The scenario has waited for {_words.Names(named)} since {When(expected)}", expected) { IsAside = true }, .. chain];
    }

    // A server gets what it lacks from its leader. Without a leader, it asks for it, or another server tells it.
    private IEnumerable<StallClue> Servers(string[] late)
    {
        foreach (string leader in late.Select(one => _run.LeaderOf(one)).OfType<string>().OrderByDescending(_run.LeadsSince))
        {
            var peers = (late.Contains(leader) ? _run.GroupOf(leader) : late).Except([leader]);
            if (peers.Where(peer => _run.AreConnected(leader, peer)).ToArray() is [_, ..] reached)
                return Link($"{_words.Name(leader)}, which leads,", leader, reached);
        }

        // A server whose peers disagree has come further than one that all of them refuse. So its obstacle is the one that counts.
        var own = _run.Calls.Where(call => late.Contains(call.Caller) && _run.IsDue(call)).GroupBy(call => call.Caller)
            .OrderBy(calls => calls.Where(call => call.Answer is not null && _run.IsRecent(call.Send)).DistinctBy(FormOf).Count())
            .ThenBy(calls => calls.Last().Send.Id).LastOrDefault();
        if (own is not null && Own(own.Last()) is { } working)
            return working;
        var theirs = _run.Calls.LastOrDefault(call => late.Contains(call.Target) && call.Receive is not null && _run.IsCurrent(call.Send));
        if (theirs is null || !_run.Calls.Any(call => call.Caller == theirs.Caller && _run.IsRecent(call.Send)))
            return Silence(late);
        var quiet = _run.Calls.LastOrDefault(call => late.Contains(call.Caller));
        StallClue[] since = quiet is null ? []
            : [new($"No request has come from {_words.Names(late)} since the {quiet.Send.Type} at {When(quiet.Send)}", quiet.Send)];
        return since.Concat(Link(_words.Name(theirs.Caller), theirs.Caller, [theirs.Target]));
    }

    // A node may begin a new activity for each round, so its calls count together unless one activity is held up.
    private IEnumerable<StallClue>? Own(TracedCall last)
    {
        TracedCall[] calls = [.. _run.Calls.Where(call => call.Caller == last.Caller && _run.IsDue(call))];
        var activity = Array.FindAll(calls, call => call.Send.Activity == last.Send.Activity);
        return WaitAround(activity, _words.Name(last.Caller)) ?? (_run.IsRecent(last.Send) ? Questions(calls) : null);
    }

    // Tells how a node calls some others. A peer that it no longer calls says more than those that it does call.
    private IEnumerable<StallClue> Link(string who, string node, string[] peers)
    {
        TracedCall[] calls = [.. _run.Calls.Where(call => call.Caller == node && peers.Contains(call.Target) && _run.IsCurrent(call.Send))];
        string[] silent = [.. peers.Except(calls.Where(call => _run.IsRecent(call.Send)).Select(call => call.Target))];
        if (silent.Length == 0)
        {
            calls = Array.FindAll(calls, _run.IsDue);
            return calls.Length == 0 ? [] : WaitAround(calls, who) ?? Calls(who, calls);
        }

        if (Array.FindLast(calls, call => silent.Contains(call.Target)) is not { } last)
            return [new($"{who} has sent nothing to {_words.Names(silent)} since it started", _run.AtEnd(node)!.Since) { Source = null }];
        string text = $"{who} has sent nothing to {_words.Names(silent)} since {When(last.Send)}, when it sent {Message(last.Send)}";
        return [new(text, last.Send), .. Outcome([last]).Select(clue => clue with { IsAside = last.Answer is not null }), .. After(last)];
    }

    // Finds a long wait for several of these calls, or a long delay after one of them.
    private IEnumerable<StallClue>? WaitAround(TracedCall[] calls, string who)
    {
        var starts = calls.Select(call => (call.Send.Activity, call.Send.At)).ToHashSet();
        var ends = calls.Where(call => call.End is not null).Select(call => (call.Send.Activity, call.End!.At)).ToHashSet();
        var wait = _run.Events.Where(one => one.Event == EventKind.Waits && one.Node == calls[0].Caller && _run.LengthOf(one) >= _run.Long
            && one.Variant != EventVariant.ForReply
            && (one.Variant == EventVariant.ForDelay ? ends : starts).Contains((one.Activity, one.At))).MaxBy(_run.LengthOf);
        return wait is null ? null : Wait(who, wait, wait, _run.CallsOf(_run.ActivityOf(wait)));
    }

    // Tells what the caller's code did when its last call had ended.
    private IEnumerable<StallClue> After(TracedCall last)
    {
        if (last.End is not { } end || !_run.IsCurrent(end))
            return [];
        var steps = EffectsAtNode(end).Where(effect => effect.Activity == last.Send.Activity).ToList();
        if (Thrown(steps) is { } thrown)
            return thrown;
        if (steps.Find(step => step is { Event: EventKind.Waits, Wait.Lasted: null } && _run.LengthOf(step) >= _run.Long) is not { } wait)
            return [];
        return [new($"The code that made this call has waited for {_words.What(wait)} since {When(wait)}", wait)];
    }

    // Nothing is under way for the late servers. The last call of their groups shows who acted last.
    private StallClue[] Silence(string[] late)
    {
        var groups = late.Select(TracedEvents.GroupOf).ToHashSet();
        var calls = _run.Calls.Where(call => groups.Contains(TracedEvents.GroupOf(call.Caller))).ToList();
        string others = calls.Exists(call => _run.IsRecent(call.Send)) ? $" by {_words.Names(late)}, or arrived there," : "";
        // Nodes that don't call each other, such as workers, don't wait for the rest of their group.
        if (!late.Any(_run.HasPeers) && calls.Exists(call => !late.Contains(call.Caller)))
            others = $" by {_words.Names(late)}";
        if (others.Length > 0)
            calls = calls.FindAll(call => late.Contains(call.Caller) || (late.Contains(call.Target) && call.Receive is not null));
        if (calls is not [.., var last])
        {
            var thrown = Thrown(_run.Events.Where(happened => late.Contains(happened.Node) && _run.IsCurrent(happened))) ?? [];
            var none = new StallClue($"No request has been sent{others.TrimEnd(',')}", _run.Expected!);
            // A single server has no peer to call.
            return _run.Index.Nodes.Count == 1 ? thrown : [none, .. thrown];
        }

        var batch = calls.FindAll(call => (call.Caller, call.Send.At, call.Send.Type) == (last.Caller, last.Send.At, last.Send.Type));
        string text = $"No request has been sent{others} since {When(last.Send)}, when {_words.Name(last.Caller)} sent "
            + $"{Message(last.Send)} to {_words.Names(batch.Select(call => call.Target))}";
        return [new(text, last.Send), .. Outcome([.. batch]), .. batch.Select(After).FirstOrDefault(after => after.Any()) ?? []];
    }
}
