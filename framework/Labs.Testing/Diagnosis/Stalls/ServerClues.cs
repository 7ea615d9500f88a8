using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Begins at the servers that lack what the scenario waits for, and finds the calls that should have brought it.</summary>
internal sealed class ServerClues(StalledRun run, Wording words, ActivityClues activities, AwaitedState state)
{
    private readonly CallClues _calls = activities.CallClues;
    private readonly CallTree _tree = new(run.Index, words);
    private readonly NodeClues _nodes = new(run, words);

    public Evidence[] FromServers(TraceEvent expected)
    {
        string[] named = [.. (expected.Wait?.Nodes ?? []).Where(run.IsRunning)];
        string[] late = LateAmong(named);
        _calls.Late.UnionWith(late);
        return late.Length == 0 ? [] : [.. new LeaderClues(run, words).Elections(late) ?? Servers(late)];
    }

    private string[] LateAmong(string[] named)
    {
        if (named.Length == 0)
            return [.. run.Index.Nodes.Where(run.IsRunning)];
        bool isWholeGroup = named.Length == run.GroupOf(named[0]).Count();
        return isWholeGroup && run.LeaderOf(named[0]) is null ? state.Behind(named) : named;
    }

    // A server gets what it lacks from its leader. Without a leader, it asks for it, or another server tells it.
    private IEnumerable<Evidence> Servers(string[] late)
    {
        // The servers of a model exchange no messages, so the obstacle is in their own code.
        var obstacles = late.Where(one => !run.HasPeers(one)).Select(one => _nodes.Obstacle(one, run.Expected!));
        if (obstacles.FirstOrDefault(clues => clues is not null) is { } obstacle)
            return obstacle;
        var leaders = late.Where(run.HasPeers).Select(one => run.LeaderOf(one)).OfType<string>();
        foreach (string leader in leaders.OrderByDescending(run.LeadsSince))
        {
            var peers = (late.Contains(leader) ? run.GroupOf(leader) : late).Except([leader]);
            if (peers.Where(peer => run.AreConnected(leader, peer)).ToArray() is [_, ..] reached)
                return Link($"as {run.AtEnd(leader)!.RoleName}, ", leader, reached);
        }

        // A server whose peers disagree has come further than one that all of them refuse. So its obstacle is the one that counts.
        var own = run.Calls.Where(call => late.Contains(call.Caller) && run.IsDue(call)).GroupBy(call => call.Caller)
            .OrderBy(calls => calls.Where(call => call.Answer is not null && run.IsRecent(call.Send)).DistinctBy(_tree.FateOf).Count())
            .ThenBy(calls => calls.Last().Send.Id).LastOrDefault();
        if (own is not null && Own(own.Last()) is { } working)
            return working;
        var theirs = run.Calls.LastOrDefault(call => late.Contains(call.Target) && call.Receive is not null && run.IsCurrent(call.Send));
        if (theirs is null || !run.Calls.Any(call => call.Caller == theirs.Caller && run.IsRecent(call.Send)))
            return Silence(late);
        var quiet = run.Calls.LastOrDefault(call => late.Contains(call.Caller));
        Evidence[] since = quiet is null ? [] : [_tree.Row([quiet]).And("after that, it sends no request")];
        var link = Link("", theirs.Caller, [theirs.Target]);
        // The scenario expects nothing from a server that it has cut off.
        if (!run.AreConnected(theirs.Caller, theirs.Target))
            link = link.Select(StalledRun.AsCircumstance);
        return since.Select(StalledRun.AsCircumstance).Concat(link);
    }

    // A node may begin a new activity for each round, so its calls count together unless one activity is held up.
    private IEnumerable<Evidence>? Own(TracedCall last)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == last.Caller && run.IsDue(call))];
        var activity = Array.FindAll(calls, call => call.Send.Activity == last.Send.Activity);
        return WaitAround(activity, "") ?? (run.IsRecent(last.Send) ? Questions(calls) : null);
    }

    // Tells how a node calls some others. A peer that it no longer calls says more than those that it does call.
    public IEnumerable<Evidence> Link(string prefix, string node, string[] peers)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == node && peers.Contains(call.Target) && run.IsCurrent(call.Send))];
        string[] silent = [.. peers.Except(calls.Where(call => run.IsRecent(call.Send)).Select(call => call.Target))];
        if (silent.Length == 0)
        {
            calls = Array.FindAll(calls, run.IsDue);
            return calls.Length == 0 ? [] : WaitAround(calls, prefix) ?? _calls.Calls(prefix, calls);
        }

        if (Array.FindLast(calls, call => silent.Contains(call.Target)) is not { } last)
        {
            string never = $"{prefix}never sends a request to {words.Names(silent)}{words.AsFarAsKept}";
            return [new(never, run.AtEnd(node)!.Since) { Source = null }];
        }

        var outcome = _calls.Outcome([last]);
        if (last.Answer is not null)
            outcome = outcome.Select(clue => clue with { Relevance = Relevance.Background, Kind = FactKind.Circumstance });
        return [_tree.Row([last]).And($"after that, it sends no request to {words.Names(silent)}"), .. outcome, .. After(last)];
    }

    // Finds a long wait for several of these calls, or a long delay after one of them.
    private IEnumerable<Evidence>? WaitAround(TracedCall[] calls, string prefix)
    {
        var starts = calls.Select(call => (call.Send.Activity, call.Send.At)).ToHashSet();
        var ends = calls.Where(call => call.End is not null).Select(call => (call.Send.Activity, call.End!.At)).ToHashSet();
        var wait = run.Events.Where(one => one.Event == EventKind.Waits && one.Node == calls[0].Caller && run.LengthOf(one) >= run.Long
            && one.Variant != EventVariant.ForReply
            && (one.Variant == EventVariant.ForDelay ? ends : starts).Contains((one.Activity, one.At))).MaxBy(run.LengthOf);
        return wait is null ? null : activities.Wait(prefix, wait, wait, run.CallsOf(run.ActivityOf(wait)));
    }

    // Tells what the caller's code did when its last call had ended.
    private IEnumerable<Evidence> After(TracedCall last)
    {
        if (last.End is not { } end || !run.IsCurrent(end))
            return [];
        var steps = run.EffectsAtNode(end).Where(effect => effect.Activity == last.Send.Activity).ToList();
        if (ExceptionFinder.StallingIn(steps) is { } thrown)
            return thrown;
        if (steps.Find(step => step is { Event: EventKind.Waits, Wait.Lasted: null } && run.LengthOf(step) >= run.Long) is not { } wait)
            return [];
        return [new($"after that call, {words.Waits(wait)}", wait)];
    }

    // Nothing is under way for the late servers. The last call of their groups shows who acted last.
    private Evidence[] Silence(string[] late)
    {
        var groups = late.Select(TracedEvents.GroupOf).ToHashSet();
        var calls = run.Calls.Where(call => groups.Contains(TracedEvents.GroupOf(call.Caller))).ToList();
        string others = calls.Exists(call => run.IsRecent(call.Send)) ? $" by {words.Names(late)}, or arrives there" : "";
        // Nodes that don't call each other, such as workers, don't wait for the rest of their group.
        if (!late.Any(run.HasPeers) && calls.Exists(call => !late.Contains(call.Caller)))
            others = $" by {words.Names(late)}";
        if (others.Length > 0)
            calls = calls.FindAll(call => late.Contains(call.Caller) || (late.Contains(call.Target) && call.Receive is not null));
        if (calls is not [.., var last])
        {
            var events = run.Events.Where(happened => late.Contains(happened.Node) && run.IsCurrent(happened));
            var thrown = ExceptionFinder.StallingIn(events) ?? [];
            var none = new Evidence($"no request is ever sent{others}{words.AsFarAsKept}", run.Expected!);
            // A single server has no peer to call, and only a model has a leader without any call.
            return run.Index.Nodes.Count == 1 || late.SelectMany(run.GroupOf).Any(run.Leads) ? thrown : [none, .. thrown];
        }

        var batch = calls.FindAll(call => (call.Caller, call.Send.At, call.Send.Type) == (last.Caller, last.Send.At, last.Send.Type));
        var row = _tree.Row(batch).And($"after that, no request is sent{others}");
        var lastCalls = _calls.Outcome([.. batch]).Prepend(row).Select(StalledRun.AsCircumstance);
        return [.. lastCalls, .. batch.Select(After).FirstOrDefault(after => after.Any()) ?? []];
    }

    // The scenario's calls return, but not with the result that it waits for, or too slowly.
    public IEnumerable<Evidence> FromQuestions(TraceEvent expected, string asked)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == asked && run.IsDue(call))];
        return calls.Length == 0 ? FromServers(expected) : Questions(calls);
    }

    private Evidence[] Questions(TracedCall[] calls)
    {
        Evidence[] chain = [.. _calls.Calls("", calls)];
        if (chain is not [var question, { Event.Event: EventKind.Reply } answer] || calls.Any(call => call.IsWithinGroup))
            return chain;
        var told = Informant(answer.Event.Node, calls[0].Caller);
        return told is [.., var last] && last.Source == answer.Source ? [question, .. told] : [.. chain, .. told];
    }

    // A server's answer depends on what the others tell it. Of these, the one that has fallen silent matters, or else the one that leads.
    private Evidence[] Informant(string server, string asked)
    {
        var last = run.Calls.Where(call => call.Target == server && call.Caller != asked && run.IsCurrent(call.Send)
                && run.AtEnd(call.Caller)?.Role is not (null or StateRole.Plain) && run.AreConnected(call.Caller, server))
            .GroupBy(call => call.Caller, (_, link) => link.Last()).ToList();
        var chosen = last.Find(call => !run.IsRecent(call.Send)) ?? last.Find(call => run.AtEnd(call.Caller)!.Role == StateRole.Leads);
        return chosen is null ? [] : [.. Link("", chosen.Caller, [server])];
    }
}
