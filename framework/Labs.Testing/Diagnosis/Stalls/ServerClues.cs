using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a scenario that timed out waiting for servers to reach some state, by finding out who should have brought the
/// <i>lagging</i> servers up to date.</summary>
/// <remarks>
/// <para>A server normally gets what it lacks from its leader. Without a leader, it either asks for it, or another server sends it.
/// <see cref="Follow"/> has a strategy for each case and tries them in that order, after checking for repeated elections and for an
/// obstacle in the server's own code. A strategy that doesn't apply returns null. Any other result ends the search, even an empty
/// one.</para>
/// <para>The results are report rows that lead towards the cause. A row marked as a circumstance is shown but not blamed.
/// <see cref="SenderClues"/> describes the chosen node's calls, or why they have stopped.</para>
/// <para><i>The stall</i> is the period in which progress was due. A node counts as still calling if it sent a request in the second half
/// of the stall. Leaders and links are judged as of the failure, and <c>InLiveIncarnation</c> excludes events of stopped nodes and from
/// before a restart. <c>HasPeers</c> says whether the nodes of a group, such as one Raft cluster, call each other.</para>
/// </remarks>
internal sealed class ServerClues(StalledRun run, PhraseFormatter words, string[] lagging)
{
    private readonly SenderClues _senders = new(run, words, lagging);
    private readonly CallTree _tree = new(run.Index, words);

    /// <summary>Returns the rows that explain a timed-out wait of the scenario.</summary>
    /// <param name="expected">The event at which the wait began. Its <c>Wait.Nodes</c>, if any, were lagging at the timeout.</param>
    /// <param name="state">Compares the servers by the values that the scenario was waiting for.</param>
    public static IEnumerable<Evidence> Explain(StalledRun run, PhraseFormatter words, TraceEvent expected, AwaitedState state)
    {
        string[] lagging = LaggingAmong(run, [.. (expected.Wait?.Nodes ?? []).Where(run.IsRunning)], state);
        return lagging.Length == 0 ? [] : new ServerClues(run, words, lagging).Follow(expected);
    }

    // Usually the lagging servers are those that the test suite names. If the suite names no running node, any node may be lagging. If it
    // names a whole group that has no leader, narrow the group down to the servers with older state.
    private static string[] LaggingAmong(StalledRun run, string[] named, AwaitedState state)
    {
        if (named.Length == 0)
            return [.. run.Index.Nodes.Where(run.IsRunning)];
        bool isWholeGroup = named.Length == run.NodesInGroupOf(named[0]).Count();
        return isWholeGroup && run.LeaderOf(named[0]) is null ? state.GuessLagging(named) : named;
    }

    private IEnumerable<Evidence> Follow(TraceEvent expected) => new LeaderClues(run, words).DescribeRepeatedChanges(lagging[0])
        ?? ObstacleInModel(expected)
        ?? CallsOfLeader()
        ?? CallsOfLagging()
        ?? CallsToLagging()
        ?? DescribeSilence(expected);

    // A lab may run on a model, the test suite's fake of a lower layer such as Raft. Its servers then send each other no messages, so the
    // obstacle must be in their own code. Example: "TryWrite returns false: a channel is full or closed".
    private Evidence[]? ObstacleInModel(TraceEvent expected) => lagging.Where(server => !run.Index.HasPeers(server))
        .Select(server => new NodeClues(run, words).FindObstacle(server, expected))
        .FirstOrDefault(clues => clues is not null);

    // Describes how the most recently elected leader calls the lagging servers that it can reach. If the leader itself lags, describes its
    // calls to the rest of its group instead. Example: "as leader, sends Push(...) to server 2, 38 times in all".
    private IEnumerable<Evidence>? CallsOfLeader()
    {
        var leaders = lagging.Where(run.Index.HasPeers).Select(server => run.LeaderOf(server)).OfType<string>();
        foreach (string leader in leaders.OrderByDescending(run.ElectionEventIdOf))
        {
            var peers = (lagging.Contains(leader) ? run.NodesInGroupOf(leader) : lagging).Except([leader]);
            if (peers.Where(peer => run.AreConnected(leader, peer)).ToArray() is [_, ..] reached)
                return _senders.DescribeCallsTo($"as {run.FinalConditionOf(leader)!.RoleName}, ", leader, reached);
        }

        return null;
    }

    // Describes the calls of the lagging server that has come closest to succeeding. That is taken to be the one with the most varied
    // replies, because a server whose peers disagree has got further than one that all peers refuse. Example: "sends Prepare(...) to
    // servers 1 and 2, 20 times in all".
    private IEnumerable<Evidence>? CallsOfLagging()
    {
        var callsOfFurthest = run.Calls.Where(call => lagging.Contains(call.Caller) && run.OverlapsStall(call))
            .GroupBy(call => call.Caller)
            .OrderBy(CountDistinctOutcomes)
            .ThenBy(calls => calls.Last().Send.Id)
            .LastOrDefault();
        if (callsOfFurthest?.Last() is not { } last)
            return null;
        // If the activity (logical thread) behind the last call is in a long wait, report that. Otherwise take all the server's calls
        // together, because it may start a new activity for each round.
        return _senders.DescribeLongWait("", [.. callsOfFurthest.Where(call => call.Send.Activity == last.Send.Activity)])
            ?? (run.InSecondHalf(last.Send) ? _senders.DescribeAllCalls(last.Caller) : null);

        int CountDistinctOutcomes(IEnumerable<TracedCall> calls) =>
            calls.Where(call => call.ReplyArrival is not null && run.InSecondHalf(call.Send)).DistinctBy(_tree.OutcomeKeyOf).Count();
    }

    // Describes the calls of the node whose request was the last to reach a lagging server, unless that node has fallen silent. The lagging
    // servers' own last call is shown first, as context.
    private IEnumerable<Evidence>? CallsToLagging()
    {
        var incoming = run.Calls.LastOrDefault(call => ArrivesAtLagging(call) && run.InLiveIncarnation(call.Send));
        if (incoming is null || !run.Calls.Any(call => call.Caller == incoming.Caller && run.InSecondHalf(call.Send)))
            return null;
        var outgoing = run.Calls.LastOrDefault(call => lagging.Contains(call.Caller));
        Evidence[] laggingRows = outgoing is null ? [] : [_tree.Row([outgoing]).WithDetail("after that, it sends no request")];
        var senderRows = _senders.DescribeCallsTo("", incoming.Caller, [incoming.Target]);
        // The scenario has cut this link itself, so the sender is not to blame.
        if (!run.AreConnected(incoming.Caller, incoming.Target))
            senderRows = senderRows.Select(StalledRun.AsCircumstance);
        return laggingRows.Select(StalledRun.AsCircumstance).Concat(senderRows);
    }

    // The last resort, when nothing is under way for the lagging servers: show the last request sent in their groups, and say that none
    // followed. Two cases narrow this down to the calls from and to the lagging servers.
    private Evidence[] DescribeSilence(TraceEvent expected)
    {
        var groups = lagging.Select(TracedEvents.GroupOf).ToHashSet();
        var callsOfGroups = run.Calls.Where(call => groups.Contains(TracedEvents.GroupOf(call.Caller))).ToList();
        var aboutLagging = callsOfGroups.FindAll(call => lagging.Contains(call.Caller) || ArrivesAtLagging(call));
        // Nodes that don't call each other, such as workers, don't wait for the rest of their group.
        if (!lagging.Any(run.Index.HasPeers) && callsOfGroups.Exists(call => !lagging.Contains(call.Caller)))
            return DescribeLastRequests(aboutLagging, $" by {words.NameNodes(lagging)}", expected);
        // Other servers are still calling, so a claim about the whole groups would be false.
        if (callsOfGroups.Exists(call => run.InSecondHalf(call.Send)))
            return DescribeLastRequests(aboutLagging, $" by {words.NameNodes(lagging)}, or arrives there", expected);
        return DescribeLastRequests(callsOfGroups, byWhom: "", expected);
    }

    // Describes the last call, together with the rest of its broadcast, and then any exception or wait that followed. 'byWhom' qualifies
    // the claim "after that, no request is sent", as in " by server 1". It is empty if the claim holds for the whole groups.
    private Evidence[] DescribeLastRequests(List<TracedCall> calls, string byWhom, TraceEvent expected)
    {
        if (calls is not [.., var last])
            return DescribeNoRequest(byWhom, expected);
        var broadcast =
            calls.FindAll(call => (call.Caller, call.Send.At, call.Send.Type) == (last.Caller, last.Send.At, last.Send.Type));
        var row = _tree.Row(broadcast).WithDetail($"after that, no request is sent{byWhom}");
        // Targets.Explain adds what the receivers did with the broadcast.
        var lastCalls = _senders.Targets.Explain([.. broadcast]).Prepend(row).Select(StalledRun.AsCircumstance);
        return [.. lastCalls, .. broadcast.Select(_senders.ExplainSilenceAfter).FirstOrDefault(rows => rows.Length > 0) ?? []];
    }

    private Evidence[] DescribeNoRequest(string byWhom, TraceEvent expected)
    {
        var events = run.Events.Where(happened => lagging.Contains(happened.Node) && run.InLiveIncarnation(happened));
        // A swallowed exception that cut a server's work short may be why it never sent anything.
        var thrown = ExceptionFinder.FindStallingException(events) ?? [];
        // Sending nothing is normal for a lone server, and for servers that run on a model. A real election takes calls, so a leader
        // without any calls implies a model. GapCaveat qualifies the claim if the trace has dropped events.
        bool needsNoCalls = run.Index.Nodes.Count == 1 || lagging.SelectMany(run.NodesInGroupOf).Any(run.ClaimsToLead);
        return needsNoCalls ? thrown : [new($"no request is ever sent{byWhom}{words.GapCaveat}", expected), .. thrown];
    }

    private bool ArrivesAtLagging(TracedCall call) => lagging.Contains(call.Target) && call.Receive is not null;
}
