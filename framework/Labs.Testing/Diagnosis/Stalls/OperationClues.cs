using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains why an operation that the scenario started, such as a client's put, didn't return in time.</summary>
/// <remarks>
/// <para>The report rows name the operation, list its remote calls, and end with what holds it up: a wait in its own code, or a server (the
/// <i>blocker</i>) that delays its reply or keeps refusing. For example: "begins its operation on "k", which doesn't return in time",
/// "sends Put(Number=7) to server 0, 39 times in all", "answers the last Put with PutReply(Done=false)".</para>
/// <para>The order of the rows matters, because <see cref="Ranking"/> takes the last <see cref="FactKind.Wait"/>, the default kind here, to
/// be nearest to the bug. A <see cref="FactKind.Circumstance"/> is never blamed.</para>
/// <para><i>The stall</i> is the period in which progress was due, from <c>run.Begin</c> to the failure at <c>run.End</c>. What happens in
/// its second half counts as still going on, and <c>run.LongWaitThreshold</c> is a fixed fraction of its length. An operation's
/// <i>actions</i> are its remote calls and file accesses.</para>
/// </remarks>
internal sealed class OperationClues(StalledRun run, PhraseFormatter words)
{
    private const int BackgroundCallRowsMax = 2;

    private readonly ActionExtractor _actions = new(run.Index);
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
        Evidence[] chain = calls.Length == 0 ? [.. _activities.Follow("", pending)] : [.. DescribeCallsAndCause(actions, calls, pending)];

        string text = $"begins {words.NameOperation(operation)}, which doesn't return in time";
        // If the scenario began to wait long after the operation began, the first row's time alone would misstate the time limit.
        if (run.ScenarioWait is not null && run.Begin - operation.Begin.At > run.LongWaitThreshold)
            text += $"; the time limit counts from {PhraseFormatter.FormatTime(run.Begin)}";
        // The calls are often made in a shared helper method, whose source line doesn't tell which retry loop is stuck. The line of the
        // delay between two calls does, so show that line in the first row, unless another row already shows it.
        var retryDelay = OpenDelaysAfter(calls, pending).LastOrDefault(wait => chain.All(clue => clue.Source != wait.Source));
        return chain.Prepend(new Evidence(text, operation.Begin) { Source = retryDelay?.Source, Caller = retryDelay?.Caller });
    }

    // Whether the last action is a call that was only just sent, and so proves nothing yet. Such a call is still worth keeping if it is the
    // only action, or if it was sent at the same instant as the previous one.
    private bool EndsWithFreshCall(List<OperationAction> actions) => actions is [.., var previous, { Call.End: null } last]
        && run.End - last.Event.At < run.LongWaitThreshold
        && last.Event.At > previous.Event.At;

    // Lists the unfinished delays that began after the last call and in the second half of the stall.
    private IEnumerable<TraceEvent> OpenDelaysAfter(TracedCall[] calls, TraceEvent pending) => run.ActivityEventsOf(pending)
        .Where(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null } && run.InSecondHalf(wait))
        .Where(wait => calls.Length == 0 || wait.Id > calls[^1].Send.Id);

    // Explains an operation that has made calls: first what it sent, then its waits and the blocker's rows, with the likely cause last.
    private IEnumerable<Evidence> DescribeCallsAndCause(List<OperationAction> actions, TracedCall[] calls, TraceEvent pending)
    {
        // The targets and request types that the operation is still trying. It has presumably got past the others. A call's End is its
        // reply's arrival or its timeout, and is null while the call is open.
        var ongoing = calls.Where(call => run.InSecondHalf(call.End ?? run.Failure))
            .Select(call => (call.Target, call.Send.Type)).ToHashSet();
        // The last calls to the blocker, or null if there is none. IsHeldUp tells a delayed reply from a refusal.
        var toBlocker =
            _selector.CallsToBlocker(calls.Where(call => run.OverlapsStall(call) && ongoing.Contains((call.Target, call.Send.Type))));
        bool isHeldUp = toBlocker is not null && _selector.IsHeldUp(toBlocker[^1]);
        // A handler that delays its reply gets its own rows below, so the list of calls must not describe it as well.
        var tree = new CallTree(run.Index, words) { IsShownElsewhere = call => isHeldUp && call.Target == toBlocker![0].Target };
        // SkippedServers reports servers that the operation should try but doesn't. The call rows come latest first, so sort them to put
        // the calls that the operation has got past first, away from the cause.
        List<Evidence> sent = [.. new SkippedServers(run, words).Rows(calls), .. Diagnosis.InOrderOfTime(tree.Rows(actions))];

        var waits = DescribeWaits(calls, pending);
        // The operation is neither in a long wait nor still calling, so look for an exception, a polling loop or an abandoned task.
        if (waits.Count == 0 && ongoing.Count == 0)
            waits = [.. _activities.DescribeIdleOnly(pending)];
        if (toBlocker is null)
            return [.. sent, .. waits];

        // If a handler delays its reply, that is the cause, so it goes last. If the replies do arrive, a long wait in the caller is the
        // likelier cause.
        List<Evidence> blockerRows = [.. _activities.Targets.ExplainBlocker(toBlocker)];
        if (isHeldUp)
            return [.. sent, .. waits, .. blockerRows];
        return [.. sent, .. DescribeBackgroundCalls(toBlocker[0].Target, pending, tree), .. blockerRows, .. waits];
    }

    // Describes the longest delay that holds the operation up, and the longest such wait of any other kind.
    private List<Evidence> DescribeWaits(TracedCall[] calls, TraceEvent pending)
    {
        // LongWaits is sorted by length, the longest last.
        var waits = new ActivitySpan(run, pending).LongWaits().Where(wait => HoldsUp(wait, calls)).ToList();
        var delay = waits.FindLast(wait => wait.Variant == EventVariant.ForDelay);
        var other = waits.FindLast(wait => wait.Variant != EventVariant.ForDelay);
        List<Evidence> delayed = delay is null ? [] : [.. _activities.Waits.ExplainWithoutCalls(delay, pending)];
        if (other is null)
            return delayed;
        // The trace doesn't show whether the other wait depends on the delay, so don't blame the delay.
        return [.. delayed.Select(StalledRun.AsCircumstance), .. _activities.Waits.ExplainWithoutCalls(other, pending)];
    }

    // An operation may run timers and tasks alongside its calls, so a long wait is to blame only if the calls stop during it. A delay must
    // overlap no call at all. For any other wait, it is enough that no call is sent shortly before its end.
    private bool HoldsUp(TraceEvent wait, TracedCall[] calls)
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
    // proves nothing.
    private bool IsAmongDroppedCalls(TraceEvent wait, TracedCall[] calls)
    {
        int next = Array.FindIndex(calls, call => call.Send.Id > wait.Id);
        return next > 0 && run.Index.HasGapBetween(calls[next - 1].Send, wait);
    }

    // A server that keeps refusing may itself be waiting for something. So describe the calls that it keeps making outside its handlers for
    // this client, as in "meanwhile sends Push(...) to servers 1 and 2, 76 times in all". Calls to its peers (IsWithinGroup) come first,
    // and among those the request type that started last, which is the likeliest to be what the server is waiting for.
    private IEnumerable<Evidence> DescribeBackgroundCalls(string server, TraceEvent pending, CallTree tree)
    {
        var handlerActivities = run.Calls.Where(call => call.Caller == pending.Node).Select(call => call.Receive?.Activity).ToHashSet();
        var serverCalls = run.Calls
            .Where(call => call.Caller == server && call.End is not null && !handlerActivities.Contains(call.Send.Activity));
        var repeatedCalls = serverCalls.GroupBy(call => call.Send.Type)
            .OrderByDescending(calls => (calls.Last().IsWithinGroup, calls.First().Send.Id))
            .Select(calls => calls.Where(call => call.Send.Id > pending.Id && run.OverlapsStall(call)).ToList())
            .Where(calls => calls.Count >= CallSelector.LoopCallsMin && run.InSecondHalf(calls[^1].Send));
        return repeatedCalls.Take(BackgroundCallRowsMax).Select((calls, rank) =>
        {
            var row = tree.Row(calls);
            // A long report drops Background rows, so only the likeliest calls to peers are sure to be shown.
            var relevance = rank == 0 && calls[0].IsWithinGroup ? Relevance.Supporting : Relevance.Background;
            return row with { Text = $"meanwhile {row.Text}", Kind = FactKind.Circumstance, Relevance = relevance };
        });
    }
}
