using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Begins at the <i>lagging</i> servers, which lack what the scenario waits for, and finds who should have brought it.</summary>
/// <remarks>A server gets what it lacks from its leader. Without a leader, it asks for it, or another server tells it. The strategies are
/// tried in that order, after those for repeated elections and for an obstacle in a model's code. One that doesn't apply returns null; one
/// that applies ends the search, even if it has no row.</remarks>
internal sealed class ServerClues(StalledRun run, Wording words, string[] lagging)
{
    private readonly SenderClues _senders = new(run, words, lagging);
    private readonly CallTree _tree = new(run.Index, words);

    /// <summary>Returns the chain for the event at which the scenario began to wait.</summary>
    public static IEnumerable<Evidence> Of(StalledRun run, Wording words, TraceEvent expected, AwaitedState state)
    {
        string[] lagging = LaggingAmong(run, [.. (expected.Wait?.Nodes ?? []).Where(run.IsRunning)], state);
        return lagging.Length == 0 ? [] : new ServerClues(run, words, lagging).Follow(expected);
    }

    // If the suite names no running node, all count. If it names a whole group without a leader, those with older values do.
    private static string[] LaggingAmong(StalledRun run, string[] named, AwaitedState state)
    {
        if (named.Length == 0)
            return [.. run.Index.Nodes.Where(run.IsRunning)];
        bool isWholeGroup = named.Length == run.GroupOf(named[0]).Count();
        return isWholeGroup && run.LeaderOf(named[0]) is null ? state.Behind(named) : named;
    }

    private IEnumerable<Evidence> Follow(TraceEvent expected) => new LeaderClues(run, words).RepeatedChanges(lagging[0])
        ?? ObstacleInModel(expected)
        ?? CallsOfLeader()
        ?? CallsOfLagging()
        ?? CallsToLagging()
        ?? Silence(expected);

    // "TryWrite returns false: a channel is full or closed"
    // The servers of a model exchange no messages, so the obstacle is in their own code.
    private Evidence[]? ObstacleInModel(TraceEvent expected) => lagging.Where(server => !run.Index.HasPeers(server))
        .Select(server => new NodeClues(run, words).Obstacle(server, expected))
        .FirstOrDefault(clues => clues is not null);

    // "as leader, sends Push(...) to server 2, 38 times in all"
    // The newest leader counts. If it lags itself, it needs the rest of its group.
    private IEnumerable<Evidence>? CallsOfLeader()
    {
        var leaders = lagging.Where(run.Index.HasPeers).Select(server => run.LeaderOf(server)).OfType<string>();
        foreach (string leader in leaders.OrderByDescending(run.LeadsSince))
        {
            var peers = (lagging.Contains(leader) ? run.GroupOf(leader) : lagging).Except([leader]);
            if (peers.Where(peer => run.AreConnected(leader, peer)).ToArray() is [_, ..] reached)
                return _senders.CallsTo($"as {run.AtEnd(leader)!.RoleName}, ", leader, reached);
        }

        return null;
    }

    // "sends Prepare(...) to servers 1 and 2, 20 times in all"
    // A server whose peers disagree has come further than one that all of them refuse. So its obstacle is the one that counts.
    private IEnumerable<Evidence>? CallsOfLagging()
    {
        var ofFurthest = run.Calls.Where(call => lagging.Contains(call.Caller) && run.OverlapsStall(call)).GroupBy(call => call.Caller)
            .OrderBy(KindsOfAnswer)
            .ThenBy(calls => calls.Last().Send.Id)
            .LastOrDefault();
        if (ofFurthest?.Last() is not { } last)
            return null;
        // A node may begin a new activity for each round, so its calls count together unless one activity is held up.
        return _senders.LongWaitAround("", [.. ofFurthest.Where(call => call.Send.Activity == last.Send.Activity)])
            ?? (run.InSecondHalf(last.Send) ? _senders.AllCallsOf(last.Caller) : null);

        int KindsOfAnswer(IEnumerable<TracedCall> calls) =>
            calls.Where(call => call.Answer is not null && run.InSecondHalf(call.Send)).DistinctBy(_tree.OutcomeKeyOf).Count();
    }

    // "sends Push(...) to server 2, 38 times in all", of the last node that has reached a lagging server, unless it has fallen silent.
    private IEnumerable<Evidence>? CallsToLagging()
    {
        var incoming = run.Calls.LastOrDefault(call => ArrivesAtLagging(call) && run.InLiveIncarnation(call.Send));
        if (incoming is null || !run.Calls.Any(call => call.Caller == incoming.Caller && run.InSecondHalf(call.Send)))
            return null;
        var outgoing = run.Calls.LastOrDefault(call => lagging.Contains(call.Caller));
        Evidence[] ofLagging = outgoing is null ? [] : [_tree.Row([outgoing]).And("after that, it sends no request")];
        var ofSender = _senders.CallsTo("", incoming.Caller, [incoming.Target]);
        // The scenario expects nothing from a server that it has cut off.
        if (!run.AreConnected(incoming.Caller, incoming.Target))
            ofSender = ofSender.Select(StalledRun.AsCircumstance);
        return ofLagging.Select(StalledRun.AsCircumstance).Concat(ofSender);
    }

    // Nothing is under way for the lagging servers. The last call of their groups shows who acted last. If the rest of those groups
    // doesn't matter or is still calling, only the calls of and to the lagging servers count, and the row says so.
    private Evidence[] Silence(TraceEvent expected)
    {
        var groups = lagging.Select(TracedEvents.GroupOf).ToHashSet();
        var ofGroups = run.Calls.Where(call => groups.Contains(TracedEvents.GroupOf(call.Caller))).ToList();
        var aboutLagging = ofGroups.FindAll(call => lagging.Contains(call.Caller) || ArrivesAtLagging(call));
        // Nodes that don't call each other, such as workers, don't wait for the rest of their group.
        if (!lagging.Any(run.Index.HasPeers) && ofGroups.Exists(call => !lagging.Contains(call.Caller)))
            return LastRequests(aboutLagging, $" by {words.Names(lagging)}", expected);
        if (ofGroups.Exists(call => run.InSecondHalf(call.Send)))
            return LastRequests(aboutLagging, $" by {words.Names(lagging)}, or arrives there", expected);
        return LastRequests(ofGroups, byWhom: "", expected);
    }

    // "sends Push(...) to server 1", with the detail "after that, no request is sent"
    private Evidence[] LastRequests(List<TracedCall> calls, string byWhom, TraceEvent expected)
    {
        if (calls is not [.., var last])
            return NoRequest(byWhom, expected);
        var batch = calls.FindAll(call => (call.Caller, call.Send.At, call.Send.Type) == (last.Caller, last.Send.At, last.Send.Type));
        var row = _tree.Row(batch).And($"after that, no request is sent{byWhom}");
        var lastCalls = _senders.Targets.Of([.. batch]).Prepend(row).Select(StalledRun.AsCircumstance);
        return [.. lastCalls, .. batch.Select(_senders.AfterLastCall).FirstOrDefault(rows => rows.Length > 0) ?? []];
    }

    private Evidence[] NoRequest(string byWhom, TraceEvent expected)
    {
        var events = run.Events.Where(happened => lagging.Contains(happened.Node) && run.InLiveIncarnation(happened));
        var thrown = ExceptionFinder.StallingIn(events) ?? [];
        // A single server has no peer to call, and only a model has a leader without any call.
        bool needsNoCalls = run.Index.Nodes.Count == 1 || lagging.SelectMany(run.GroupOf).Any(run.Leads);
        return needsNoCalls ? thrown : [new($"no request is ever sent{byWhom}{words.AsFarAsKept}", expected), .. thrown];
    }

    private bool ArrivesAtLagging(TracedCall call) => lagging.Contains(call.Target) && call.Receive is not null;
}
