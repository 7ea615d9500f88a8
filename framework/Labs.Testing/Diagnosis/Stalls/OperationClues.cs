using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains why an operation that a test started, such as a client's put, didn't return in time.</summary>
/// <remarks>
/// <para>The result is a list of report rows, such as:</para>
/// <code>
/// client 0  begins its operation on "k", which doesn't return in time
/// client 0  sends Put(Number=7) to server 0, 39 times in all              (its calls)
/// server 0  meanwhile sends Push(...) to servers 1 and 2, 76 times in all (the server's background calls)
/// server 0  answers the last Put with PutReply(Done=false)                (the blocker)
/// </code>
/// <para>The <i>blocker</i> is the server that keeps the operation from finishing, by delaying its reply or by refusing. The report takes
/// the last row that it may blame to be nearest to the bug, so the order after the first row depends on the blocker:</para>
/// <list type="bullet">
/// <item>No blocker: the calls, then the operation's own long waits.</item>
/// <item>The blocker delays its reply: the calls, the own waits, and last the blocker, whose handler is the likely cause.</item>
/// <item>The blocker refuses: the calls, the background calls, the blocker, and last the own waits. Replies do arrive, so a long wait in
/// the client is the likelier cause.</item>
/// </list>
/// <para>The <i>stall</i> is the period in which progress was due, from <c>run.Begin</c> to the failure at <c>run.End</c>. In a stall from
/// 2 s to 10 s, anything since 6 s is still going on (<c>InSecondHalf</c>), and a wait of 1 s is long (<c>LongWaitThreshold</c>).</para>
/// <para>After a change, run <c>StallTests</c>, whose <c>Chains.approved.txt</c> has examples of all three orders.</para>
/// </remarks>
internal sealed class OperationClues(StalledRun run, PhraseFormatter words)
{
    private const int BackgroundCallRowsMax = 2;

    private readonly ActionExtractor _actions = new(run.Index);
    // What is late here is an operation, and not the state of some servers, so no server counts as lagging.
    private readonly CallSelector _selector = new(run, words, lagging: []);
    private readonly ActivityClues _activities = new(run, words, lagging: []);

    /// <summary>Returns the rows for a late operation.</summary>
    /// <param name="pending">The event at which the scenario called the node to perform the operation.</param>
    public IEnumerable<Evidence> Explain(TracedOperation operation, TraceEvent pending)
    {
        var actions = _actions.OfOperation(operation);
        if (EndsWithFreshCall(actions))
            actions.RemoveAt(actions.Count - 1);
        TracedCall[] calls = [.. actions.Select(action => action.Call).OfType<TracedCall>()];
        // Without calls, the cause must be in the operation's own activity (logical thread).
        Evidence[] causeRows =
            calls.Length == 0 ? [.. _activities.Follow("", pending)] : [.. DescribeCallsAndCause(actions, calls, pending)];

        string text = $"begins {words.NameOperation(operation)}, which doesn't return in time";
        // If the test began its timed wait (ScenarioWait) long after the operation began, the row's own time would misstate the limit.
        if (run.ScenarioWait is not null && run.Begin - operation.Begin.At > run.LongWaitThreshold)
            text += $"; the time limit counts from {PhraseFormatter.FormatTime(run.Begin)}";
        // Point the first row at the retry loop that is stuck. The line of its calls may not identify the loop, because it is often in a
        // shared helper method. The line of the pause between two tries does. Use that line unless another row already shows it.
        var retryDelay = OpenDelaysAfter(calls, pending).LastOrDefault(wait => causeRows.All(clue => clue.Source != wait.Source));
        return causeRows.Prepend(new Evidence(text, operation.Begin) { Source = retryDelay?.Source, Caller = retryDelay?.Caller });
    }

    // Whether the last action (a remote call or a file access) is a call that was only just sent, so that its missing reply proves nothing.
    // It is kept if it is the only action, or if it went out together with the previous one, as part of one broadcast.
    private bool EndsWithFreshCall(List<OperationAction> actions) => actions is [.., var previous, { Call.End: null } last]
        && run.End - last.Event.At < run.LongWaitThreshold
        && last.Event.At > previous.Event.At;

    // Lists the unfinished delays that began after the last call and in the second half of the stall.
    private IEnumerable<TraceEvent> OpenDelaysAfter(TracedCall[] calls, TraceEvent pending) => run.ActivityEventsOf(pending)
        .Where(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null } && run.InSecondHalf(wait))
        .Where(wait => calls.Length == 0 || wait.Id > calls[^1].Send.Id);

    // Explains an operation that has made calls, in one of the three orders listed at the top.
    private IEnumerable<Evidence> DescribeCallsAndCause(List<OperationAction> actions, TracedCall[] calls, TraceEvent pending)
    {
        // The targets and request types that the operation is still trying. It has presumably got past the others. A call's End is its
        // reply's arrival or its timeout, and is null while the call is open.
        var ongoing = calls.Where(call => run.InSecondHalf(call.End ?? run.Failure))
            .Select(call => (call.Target, call.Send.Type)).ToHashSet();
        // Choose the blocker from the ongoing calls that reach into the stall. A server that delays its reply wins over one that refuses,
        // and any reply counts as a refusal, since the operation hasn't finished. The result is the last calls to that server, or null.
        var blockerCalls =
            _selector.CallsToBlocker(calls.Where(call => run.OverlapsStall(call) && ongoing.Contains((call.Target, call.Send.Type))));
        bool isReplyDelayed = blockerCalls is not null && _selector.IsHeldUp(blockerCalls[^1]);
        // A handler that delays its reply gets its own rows below, so the list of calls must not describe it as well.
        var tree = new CallTree(run.Index, words) { IsShownElsewhere = call => isReplyDelayed && call.Target == blockerCalls![0].Target };
        // Begin with any servers that the operation should try but doesn't: "sends Put to server 0, but never to server 1, which leads".
        // Then list the calls oldest first, so that those which the operation has got past are furthest from the blamed end.
        List<Evidence> callRows = [.. new SkippedServers(run, words).Rows(calls), .. Diagnosis.InOrderOfTime(tree.Rows(actions))];

        var waits = DescribeWaits(calls, pending);
        // The operation is neither in a long wait nor still calling, so look for an exception, a polling loop or an abandoned task.
        if (waits.Count == 0 && ongoing.Count == 0)
            waits = [.. _activities.DescribeIdleOnly(pending)];
        if (blockerCalls is null)
            return [.. callRows, .. waits];

        List<Evidence> blockerRows = [.. _activities.Targets.ExplainBlocker(blockerCalls)];
        if (isReplyDelayed)
            return [.. callRows, .. waits, .. blockerRows];
        return [.. callRows, .. DescribeBackgroundCalls(blockerCalls[0].Target, pending, tree), .. blockerRows, .. waits];
    }

    // Describes the longest delay (a sleep) that holds the operation up, and the longest such wait of any other kind, as for a lock.
    private List<Evidence> DescribeWaits(TracedCall[] calls, TraceEvent pending)
    {
        // LongWaits is sorted by length, the longest last.
        var waits = new ActivitySpan(run, pending).LongWaits().Where(wait => InterruptsCalls(wait, calls)).ToList();
        var delay = waits.FindLast(wait => wait.Variant == EventVariant.ForDelay);
        var otherWait = waits.FindLast(wait => wait.Variant != EventVariant.ForDelay);
        List<Evidence> delayRows = delay is null ? [] : [.. _activities.Waits.ExplainWithoutCalls(delay, pending)];
        if (otherWait is null)
            return delayRows;
        // The trace doesn't show whether the other wait depends on the delay, so don't blame the delay.
        return [.. delayRows.Select(StalledRun.AsCircumstance), .. _activities.Waits.ExplainWithoutCalls(otherWait, pending)];
    }

    // An operation may run timers and tasks alongside its calls, so a long wait is to blame only if the calls stop during it:
    // - A delay must overlap no call at all. Otherwise it may just be a timer that runs beside the calls.
    // - Any other wait may be for the calls themselves, as with Task.WhenAll. So it is enough that no call is sent shortly before its end.
    private bool InterruptsCalls(TraceEvent wait, TracedCall[] calls)
    {
        if (IsAmongDroppedCalls(wait, calls))
            return false;
        var end = run.EndOf(wait);
        return wait.Variant == EventVariant.ForDelay ? !calls.Any(IsUnderWayDuringWait) : !calls.Any(IsSentNearEndOfWait);

        bool IsUnderWayDuringWait(TracedCall call) => call.Send.At < end && (call.End?.At ?? run.End) > wait.At;

        bool IsSentNearEndOfWait(TracedCall call) =>
            call.Send.At > wait.At && call.Send.At < end && end - call.Send.At < run.LongWaitThreshold;
    }

    // The trace of a long run has gaps, in which calls were dropped but waits were kept. For a wait after such a gap, the absence of calls
    // proves nothing. This applies only between two recorded calls, and not before the first (next is 0) or after the last (next is -1).
    private bool IsAmongDroppedCalls(TraceEvent wait, TracedCall[] calls)
    {
        int next = Array.FindIndex(calls, call => call.Send.Id > wait.Id);
        return next > 0 && run.Index.HasGapBetween(calls[next - 1].Send, wait);
    }

    // A server that keeps refusing may itself be waiting for something, such as its followers. So describe the calls that it keeps making
    // outside its handlers for this client.
    private IEnumerable<Evidence> DescribeBackgroundCalls(string server, TraceEvent pending, CallTree tree)
    {
        var handlerActivities = run.Calls.Where(call => call.Caller == pending.Node).Select(call => call.Receive?.Activity).ToHashSet();
        var serverCalls = run.Calls
            .Where(call => call.Caller == server && call.End is not null && !handlerActivities.Contains(call.Send.Activity));
        // Rank the request types by the whole run: calls to the server's peers first, and then the type that started last, which is the
        // likeliest to be what the server is waiting for. Only then narrow each type down to the stall, and keep those that still repeat.
        var repeatedCalls = serverCalls.GroupBy(call => call.Send.Type)
            .OrderByDescending(ofType => (ofType.Last().IsWithinGroup, ofType.First().Send.Id))
            .Select(ofType => ofType.Where(call => call.Send.Id > pending.Id && run.OverlapsStall(call)).ToList())
            .Where(inStall => inStall.Count >= CallSelector.LoopCallsMin && run.InSecondHalf(inStall[^1].Send));
        return repeatedCalls.Take(BackgroundCallRowsMax).Select((inStall, rank) =>
        {
            var row = tree.Row(inStall);
            // A long report drops Background rows, so only the likeliest calls to peers are sure to be shown.
            var relevance = rank == 0 && inStall[0].IsWithinGroup ? Relevance.Supporting : Relevance.Background;
            return row with { Text = $"meanwhile {row.Text}", Kind = FactKind.Circumstance, Relevance = relevance };
        });
    }
}
