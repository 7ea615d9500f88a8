using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains why a test timed out waiting for servers to reach some state, by finding out who should have brought them up to
/// date.</summary>
/// <remarks>
/// <para>The servers that lack the state are <i>lagging</i>. Suppose that server 2 lags because it rejects its leader's updates. The report
/// gets these rows:</para>
/// <code>
/// server 0  as leader, sends Push(Number=7) to server 2, 38 times in all; gets Pushed(Success=false)
/// server 2  answers Push with Pushed(Success=false)
/// </code>
/// <para><see cref="FindExplanation"/> asks these questions in order. A helper returns null to pass on to the next question. Any other
/// result ends the search, even an empty one.</para>
/// <list type="number">
/// <item>Does the group keep losing its leaders?</item>
/// <item>If the servers don't call each other, is work stuck inside a lagging server?</item>
/// <item>Is there a leader within reach? Then it should send the state, as in the example.</item>
/// <item>Is a lagging server asking for the state?</item>
/// <item>Is another node sending to a lagging server?</item>
/// <item>Otherwise, what was the last request before the silence?</item>
/// </list>
/// <para>The <i>stall</i> lasts from the start of the test's wait to the timeout. A node counts as still calling if it sent a request in
/// the second half of the stall. Leaders and links are judged as of the timeout.</para>
/// <para>The report takes the last row that it may blame to be nearest to the bug. It doesn't blame a row passed through
/// <c>AsCircumstance</c>, unless that row is about an exception. After a change, run <c>StallTests</c>, whose <c>Chains.approved.txt</c>
/// has complete examples.</para>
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
        return lagging.Length == 0 ? [] : new ServerClues(run, words, lagging).FindExplanation(expected);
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

    private IEnumerable<Evidence> FindExplanation(TraceEvent waitStart) =>
        new LeaderClues(run, words).DescribeRepeatedChanges(lagging[0])
        ?? ObstacleInsideServer(waitStart)
        ?? CallsOfLeader()
        ?? CallsOfLagging()
        ?? CallsToLagging()
        ?? DescribeSilence(waitStart);

    // A lab may run on a model, the test suite's fake of a lower layer such as Raft. Its servers then don't call each other (HasPeers is
    // false), so the obstacle must be in their own code. Example: "TryWrite returns false: a channel is full or closed". Returns null if no
    // server shows an obstacle.
    private Evidence[]? ObstacleInsideServer(TraceEvent waitStart) => lagging.Where(server => !run.Index.HasPeers(server))
        .Select(server => new NodeClues(run, words).FindObstacle(server, waitStart))
        .FirstOrDefault(clues => clues is not null);

    // Describes how the most recently elected leader calls the lagging servers that it can reach. If the leader itself lags, describes its
    // calls to the rest of its group instead. DescribeCallsTo never returns null, so finding such a leader ends the search.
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
        // If the logical thread behind the last call is in a long wait, report that. Otherwise take all the server's calls together,
        // because it may start a new thread for each round. If this server has stopped calling, go on to the next question without trying
        // the other lagging servers.
        return _senders.DescribeLongWait(prefix: "", [.. callsOfFurthest.Where(call => call.Send.Activity == last.Send.Activity)])
            ?? (run.InSecondHalf(last.Send) ? _senders.DescribeAllCalls(last.Caller) : null);

        int CountDistinctOutcomes(IEnumerable<TracedCall> calls) =>
            calls.Where(call => call.ReplyArrival is not null && run.InSecondHalf(call.Send)).DistinctBy(_tree.OutcomeKeyOf).Count();
    }

    // Describes the calls of the node whose request was the last to reach a lagging server, unless that node has fallen silent. The lagging
    // servers' own last call is shown first, as context.
    private IEnumerable<Evidence>? CallsToLagging()
    {
        // Ignore senders that have since stopped or restarted (InLiveIncarnation).
        var incoming = run.Calls.LastOrDefault(call => ArrivesAtLagging(call) && run.InLiveIncarnation(call.Send));
        if (incoming is null || !run.Calls.Any(call => call.Caller == incoming.Caller && run.InSecondHalf(call.Send)))
            return null;
        var outgoing = run.Calls.LastOrDefault(call => lagging.Contains(call.Caller));
        Evidence[] laggingRows = outgoing is null ? [] : [_tree.Row([outgoing]).WithDetail("after that, it sends no request")];
        var senderRows = _senders.DescribeCallsTo(prefix: "", incoming.Caller, [incoming.Target]);
        // The scenario has cut this link itself, so the sender is not to blame.
        if (!run.AreConnected(incoming.Caller, incoming.Target))
            senderRows = senderRows.Select(StalledRun.AsCircumstance);
        return laggingRows.Select(StalledRun.AsCircumstance).Concat(senderRows);
    }

    // The last resort, when nothing is under way for the lagging servers: show the last request, and say that none followed. That claim
    // must be true, so it has three forms, shown below for a lagging server 1.
    private Evidence[] DescribeSilence(TraceEvent waitStart)
    {
        var groups = lagging.Select(TracedEvents.GroupOf).ToHashSet();
        var callsOfGroups = run.Calls.Where(call => groups.Contains(TracedEvents.GroupOf(call.Caller))).ToList();
        var aboutLagging = callsOfGroups.FindAll(call => lagging.Contains(call.Caller) || ArrivesAtLagging(call));
        // "After that, no request is sent by server 1". Nodes that don't call each other, such as workers, don't depend on the rest of
        // their group. So if others in the group have made calls, leave those out.
        if (!lagging.Any(run.Index.HasPeers) && callsOfGroups.Exists(call => !lagging.Contains(call.Caller)))
            return DescribeLastRequests(aboutLagging, $" by {words.NameNodes(lagging)}", waitStart);
        // "After that, no request is sent by server 1, or arrives there". Other servers of the group are still calling.
        if (callsOfGroups.Exists(call => run.InSecondHalf(call.Send)))
            return DescribeLastRequests(aboutLagging, $" by {words.NameNodes(lagging)}, or arrives there", waitStart);
        // "After that, no request is sent". The whole group is silent.
        return DescribeLastRequests(callsOfGroups, qualifier: "", waitStart);
    }

    // Describes the last call, together with the rest of its broadcast, and then any exception or wait that followed. 'qualifier' completes
    // the claim "no request is sent".
    private Evidence[] DescribeLastRequests(List<TracedCall> calls, string qualifier, TraceEvent waitStart)
    {
        if (calls is not [.., var last])
            return DescribeNoRequest(qualifier, waitStart);
        var broadcast =
            calls.FindAll(call => (call.Caller, call.Send.At, call.Send.Type) == (last.Caller, last.Send.At, last.Send.Type));
        var row = _tree.Row(broadcast).WithDetail($"after that, no request is sent{qualifier}");
        // Targets.Explain adds what the receivers did with the broadcast.
        var contextRows = _senders.Targets.Explain([.. broadcast]).Prepend(row).Select(StalledRun.AsCircumstance);
        // The reason for the silence is the likely cause. Take it from the first call of the broadcast that has one, if any does.
        return [.. contextRows, .. broadcast.Select(_senders.ExplainSilenceAfter).FirstOrDefault(rows => rows.Length > 0) ?? []];
    }

    private Evidence[] DescribeNoRequest(string qualifier, TraceEvent waitStart)
    {
        var events = run.Events.Where(happened => lagging.Contains(happened.Node) && run.InLiveIncarnation(happened));
        // A swallowed exception that cut a server's work short may be why it never sent anything.
        var thrown = ExceptionFinder.FindStallingException(events) ?? [];
        // Sending nothing is normal for a lone server, and for servers that run on a model. The latter shows in a server that leads
        // although no request was sent, because a real election takes requests. GapCaveat qualifies "ever" if the trace has dropped events.
        bool needsNoCalls = run.Index.Nodes.Count == 1 || lagging.SelectMany(run.NodesInGroupOf).Any(run.ClaimsToLead);
        return needsNoCalls ? thrown : [new($"no request is ever sent{qualifier}{words.GapCaveat}", waitStart), .. thrown];
    }

    private bool ArrivesAtLagging(TracedCall call) => lagging.Contains(call.Target) && call.Receive is not null;
}
