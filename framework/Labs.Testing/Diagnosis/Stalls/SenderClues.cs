using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes, for the report of a test that timed out, the requests that one node keeps sending, or why it has stopped sending
/// them.</summary>
/// <remarks>
/// <para>Suppose that server 2 never catches up, because an exception has ended the leader's send loop. The rows are:</para>
/// <code>
/// server 0  sends Push(...) to server 2 (after that, it sends no request to server 2)    DescribeNeglectedPeers
/// server 2  answers Push with Pushed(Success=true)                                       Targets.Explain
/// server 0  throws KeyNotFoundException, which is caught or never awaited                ExplainSilenceAfter
/// </code>
/// <para>Start with <see cref="DescribeCallsTo"/> if it is known whom the node should be calling, as here, and otherwise with
/// <see cref="DescribeAllCalls"/>. The other two public methods each look for one reason: <see cref="DescribeLongWait"/> for calls that are
/// too rare, and <see cref="ExplainSilenceAfter"/> for calls that have stopped.</para>
/// <para>The <i>stall</i> is the period in which progress was due. A node counts as still calling if it sent a request in its second
/// half.</para>
/// <para>Put the likeliest cause last, because the report takes the last row that it may blame to be nearest to the bug. A null result
/// tells the caller to try another explanation, whereas an empty result just adds no rows. After a change, run <c>StallTests</c>, whose
/// <c>Chains.approved.txt</c> has complete examples.</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for. Calls to them are more readily blamed.</param>
internal sealed class SenderClues(StalledRun run, PhraseFormatter words, string[] lagging)
{
    private readonly ActivityClues _activities = new(run, words, lagging);
    private readonly CallTree _tree = new(run.Index, words);

    /// <summary>Describes what the receivers did with some calls, and shares this instance's record of the code already followed.</summary>
    public TargetClues Targets => _activities.Targets;

    /// <summary>Describes how a node calls the given peers.</summary>
    /// <remarks>If the node no longer calls some of them, or never did, only those are described. That says more than the calls that go
    /// on.</remarks>
    /// <param name="prefix">Text to put before the first row's verb, such as "as leader, ".</param>
    /// <param name="sender">A node that has at least one event in the trace.</param>
    public IEnumerable<Evidence> DescribeCallsTo(string prefix, string sender, string[] peers)
    {
        // Ignore calls from before the sender's last restart, and all its calls if it ends up down or paused (InLiveIncarnation).
        var calls = run.Calls.Where(call => call.Caller == sender && peers.Contains(call.Target) && run.InLiveIncarnation(call.Send))
            .ToList();
        string[] neglected = [.. peers.Except(calls.Where(call => run.InSecondHalf(call.Send)).Select(call => call.Target))];
        if (neglected.Length > 0)
            return DescribeNeglectedPeers(prefix, sender, neglected, calls.FindLast(call => neglected.Contains(call.Target)));
        TracedCall[] inStall = [.. calls.Where(run.OverlapsStall)];
        // Unless a long wait spaces the calls out, sum them up by request type, and add what their targets did with them.
        return inStall.Length == 0 ? [] : DescribeLongWait(prefix, inStall) ?? _activities.Calls.DescribeOngoing(prefix, inStall);
    }

    /// <summary>Describes all of a node's calls during the stall, or returns null if it made none.</summary>
    /// <remarks>Suppose that a client keeps asking a view service who is primary, and never gets the view that it needs. The service only
    /// reflects the pings that it gets, so the real fault may be a primary that has stopped pinging. In such a case, the rows go on to
    /// describe the primary's calls to the service.</remarks>
    public Evidence[]? DescribeAllCalls(string sender)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == sender && run.OverlapsStall(call))];
        if (calls.Length == 0)
            return null;
        Evidence[] rows = [.. _activities.Calls.DescribeOngoing("", calls)];
        // Go on only in a case like that of the view service: all calls leave the sender's group, and they simply get a reply. The latter
        // is recognized by DescribeOngoing returning exactly two rows, the calls and the reply. An extra row there would disable this.
        if (rows is not [var callRow, { Event.Event: EventKind.Reply } replyRow] || calls.Any(call => call.IsWithinGroup))
            return rows;
        var informantRows = CallsOfInformant(replyRow.Event.Node, sender);
        // If the informant's rows end at the same source line as the reply, drop the reply's row rather than show that line twice.
        bool endsAtLineOfReply = informantRows is [.., var last] && last.Source == replyRow.Source;
        return endsAtLineOfReply ? [callRow, .. informantRows] : [.. rows, .. informantRows];
    }

    /// <summary>Describes the longest wait that spaces out these calls, or returns null if no such wait takes up much of the
    /// stall.</summary>
    /// <remarks>A delay qualifies if it starts at the instant a call ends, like the pause in a retry loop. Any other wait qualifies if it
    /// starts at the instant a call is sent, like a <c>Task.WhenAll</c> over a broadcast. The wait must be in the call's activity (logical
    /// thread).</remarks>
    /// <param name="calls">One or more calls, all from the same node.</param>
    public IEnumerable<Evidence>? DescribeLongWait(string prefix, TracedCall[] calls)
    {
        // A call's End is the arrival of its reply or its timeout.
        var starts = calls.Select(call => (call.Send.Activity, call.Send.At)).ToHashSet();
        var ends = calls.Where(call => call.End is not null).Select(call => (call.Send.Activity, call.End!.At)).ToHashSet();
        var longest = run.Events
            .Where(wait => wait.Event == EventKind.Waits && wait.Node == calls[0].Caller && wait.Variant != EventVariant.ForReply)
            .Where(wait => IsLong(wait) && (wait.Variant == EventVariant.ForDelay ? ends : starts).Contains((wait.Activity, wait.At)))
            .MaxBy(run.LengthOf);
        // There is no request or operation to follow the activity from, so the wait is also its own starting point ('begin').
        return longest is null
            ? null
            : _activities.Waits.Explain(prefix, longest, begin: longest, run.CallsOf(run.ActivityEventsOf(longest)));
    }

    /// <summary>Explains why no further call followed, by an exception or by a long wait that never ends, as in "after that call, waits
    /// from now on for a lock". Returns no rows if there is neither.</summary>
    public Evidence[] ExplainSilenceAfter(TracedCall last)
    {
        if (last.End is not { } end || !run.InLiveIncarnation(end))
            return [];
        var effects = run.EffectsAtNode(end).Where(effect => effect.Activity == last.Send.Activity).ToList();
        if (ExceptionFinder.FindStallingException(effects) is { } thrown)
            return thrown;
        // A wait that never ended has no length (Lasted).
        var wait = effects.Find(effect => effect is { Event: EventKind.Waits, Wait.Lasted: null } && IsLong(effect));
        return wait is null ? [] : [new($"after that call, {words.DescribeWait(wait)}", wait)];
    }

    // Describes peers that the sender has stopped calling. 'last' is its last call to any of them, or null if it never called them.
    private IEnumerable<Evidence> DescribeNeglectedPeers(string prefix, string sender, string[] neglected, TracedCall? last)
    {
        if (last is null)
        {
            // There is no call to attach the row to, so borrow the event of the sender's last change of status, such as its election. That
            // event's source line is unrelated, so clear it. GapCaveat qualifies "never" if the trace has dropped events.
            string never = $"{prefix}never sends a request to {words.NameNodes(neglected)}{words.GapCaveat}";
            return [new(never, run.FinalConditionOf(sender)!.Since) { Source = null }];
        }

        // Describes what the target did with the last call: its reply, or what its handler is waiting for.
        var targetRows = Targets.Explain([last]);
        // If the reply reached the sender, the target didn't cause the silence that followed. So its rows may be dropped from a long report
        // (Background), and are never blamed (Circumstance).
        if (last.ReplyArrival is not null)
            targetRows = targetRows.Select(clue => clue with { Relevance = Relevance.Background, Kind = FactKind.Circumstance });
        return
            [_tree.Row([last]).WithDetail($"after that, it sends no request to {words.NameNodes(neglected)}"), .. targetRows,
                .. ExplainSilenceAfter(last)];
    }

    // An informant is a node from whose calls 'server' gets its knowledge, as a view service does from the pings of the primary and the
    // backup. It is recognized by having a role (Plain means none). Describes the calls of one informant that can reach the server: one
    // that has fallen silent, or else the leader.
    private Evidence[] CallsOfInformant(string server, string asker)
    {
        var lastCallOfEach = run.Calls
            .Where(call => call.Target == server && call.Caller != asker && run.InLiveIncarnation(call.Send))
            .Where(call => RoleOfCaller(call) is not (null or StateRole.Plain) && run.AreConnected(call.Caller, server))
            .GroupBy(call => call.Caller, (_, calls) => calls.Last())
            .ToList();
        var chosen = lastCallOfEach.Find(call => !run.InSecondHalf(call.Send))
            ?? lastCallOfEach.Find(call => RoleOfCaller(call) == StateRole.Leads);
        return chosen is null ? [] : [.. DescribeCallsTo("", chosen.Caller, [server])];

        StateRole? RoleOfCaller(TracedCall call) => run.FinalConditionOf(call.Caller)?.Role;
    }

    private bool IsLong(TraceEvent wait) => run.LengthOf(wait) >= run.LongWaitThreshold;
}
