using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes how a node that ought to make progress is calling other nodes, or why it has stopped, for the report of a
/// stall.</summary>
/// <remarks>
/// <para>A node may start a new activity (logical thread) for each request, so this class looks at the node's calls as a whole, and leaves
/// single activities to <see cref="ActivityClues"/>. <i>The stall</i> is the period in which progress was due. A node counts as still
/// calling if it sent a request in the second half of the stall. <c>InLiveIncarnation</c> excludes events of nodes that are down or paused
/// at the end, and events from before a restart.</para>
/// <para>The results are report rows that lead towards the cause. A row marked <see cref="FactKind.Circumstance"/> is shown but not blamed.
/// A <c>prefix</c> is text to put before a row's first verb, such as "as leader, ".</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for, if any.</param>
internal sealed class SenderClues(StalledRun run, PhraseFormatter words, string[] lagging)
{
    private readonly ActivityClues _activities = new(run, words, lagging);
    private readonly CallTree _tree = new(run.Index, words);

    public TargetClues Targets => _activities.Targets;

    /// <summary>Describes how a node calls the given peers. If there are peers that it no longer calls, or never did, only those are
    /// described, because that says more than the calls that go on.</summary>
    public IEnumerable<Evidence> DescribeCallsTo(string prefix, string sender, string[] peers)
    {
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
    /// <remarks>If the node only asks a server of another group and gets an ordinary reply, that server may just be repeating what it was
    /// told. So the rows continue with the node that keeps the server informed.</remarks>
    public Evidence[]? DescribeAllCalls(string sender)
    {
        TracedCall[] calls = [.. run.Calls.Where(call => call.Caller == sender && run.OverlapsStall(call))];
        if (calls.Length == 0)
            return null;
        Evidence[] chain = [.. _activities.Calls.DescribeOngoing("", calls)];
        // An ordinary exchange yields exactly two rows: the calls, and the target's reply.
        if (chain is not [var callRow, { Event.Event: EventKind.Reply } replyRow] || calls.Any(call => call.IsWithinGroup))
            return chain;
        var informantRows = CallsOfInformant(replyRow.Event.Node, sender);
        // If the informant's rows end at the same source line as the reply, drop the reply's row rather than show that line twice.
        bool endsAtLineOfReply = informantRows is [.., var last] && last.Source == replyRow.Source;
        return endsAtLineOfReply ? [callRow, .. informantRows] : [.. chain, .. informantRows];
    }

    /// <summary>Describes the longest wait that spaces out these calls of one node, or returns null if no such wait is long.</summary>
    /// <remarks>A delay qualifies if it starts at the instant a call ends, like the pause in a retry loop. Any other wait qualifies if it
    /// starts at the instant a call is sent, like a <c>Task.WhenAll</c> over a broadcast. The wait must be in the call's
    /// activity.</remarks>
    public IEnumerable<Evidence>? DescribeLongWait(string prefix, TracedCall[] calls)
    {
        // A call's End is the arrival of its reply or its timeout.
        var starts = calls.Select(call => (call.Send.Activity, call.Send.At)).ToHashSet();
        var ends = calls.Where(call => call.End is not null).Select(call => (call.Send.Activity, call.End!.At)).ToHashSet();
        var longest = run.Events
            .Where(wait => wait.Event == EventKind.Waits && wait.Node == calls[0].Caller && wait.Variant != EventVariant.ForReply)
            .Where(wait => IsLong(wait) && (wait.Variant == EventVariant.ForDelay ? ends : starts).Contains((wait.Activity, wait.At)))
            .MaxBy(run.LengthOf);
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
        var wait = effects.Find(effect => effect is { Event: EventKind.Waits, Wait.Lasted: null } && IsLong(effect));
        return wait is null ? [] : [new($"after that call, {words.DescribeWait(wait)}", wait)];
    }

    // Describes peers that the sender has stopped calling. 'last' is its last call to any of them, or null if it never called them.
    private IEnumerable<Evidence> DescribeNeglectedPeers(string prefix, string sender, string[] neglected, TracedCall? last)
    {
        if (last is null)
        {
            // GapCaveat qualifies "never" if the trace has dropped events. There is no call to attach the row to, so it uses the event of
            // the sender's last change of status, such as its election.
            string never = $"{prefix}never sends a request to {words.NameNodes(neglected)}{words.GapCaveat}";
            return [new(never, run.FinalConditionOf(sender)!.Since) { Source = null }];
        }

        // Describes what the target did with the last call: its reply, or what its handler is waiting for.
        var targetRows = Targets.Explain([last]);
        // If the reply reached the sender, the target is not to blame for the silence that followed.
        if (last.ReplyArrival is not null)
            targetRows = targetRows.Select(clue => clue with { Relevance = Relevance.Background, Kind = FactKind.Circumstance });
        return
            [_tree.Row([last]).WithDetail($"after that, it sends no request to {words.NameNodes(neglected)}"), .. targetRows,
                .. ExplainSilenceAfter(last)];
    }

    // A server that only says whom to ask bases its reply on what it hears from its informants: callers that have a role, such as a primary
    // and its backup (Plain means no role). Describes the calls of one informant, preferably one that has fallen silent, and otherwise the
    // leader.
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
