using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Explains, for the report of a test that timed out, why one <c>await</c> in a node's code took so long.</summary>
/// <remarks>
/// <para>The rows name the wait, and whatever should have ended it. A lock leads to its holder, a delay to the calls that it retries, and a
/// task to the work that should complete it. For example, a handler sends Push to two peers and awaits both, but one is down:</para>
/// <code>
/// server 0: in its handler of Put, waits from now on for Task.WhenAll
/// server 0: sends Push(...) to servers 1 and 2; to server 1: gets Pushed(...); to server 2: no reply yet: the target is down
/// </code>
/// <para>A task can have several explanations. They are chained with <c>??</c>, and each returns null if it doesn't apply. Their order is a
/// heuristic: signs of a definite fault come before calls that merely happened at the same time. Within an explanation, put the likeliest
/// cause last, because the report ranks the last wait highest. After changing either order, run <c>StallTests</c>.</para>
/// <para>An <i>activity</i> is a logical thread, such as a request handler. Explaining one activity's wait often leads to another's, and so
/// back to this class. The recursion ends because <see cref="ActivityClues.Follow"/> visits each activity only once.</para>
/// </remarks>
internal sealed class WaitClues(StalledRun run, PhraseFormatter words, ActivityClues activities)
{
    private readonly NodeClues _nodeClues = new(run, words);

    /// <summary>Whether an event is a wait that had not ended when the run failed.</summary>
    public static bool IsOpenWait(TraceEvent happened) => happened is { Event: EventKind.Waits, Wait.Lasted: null };

    /// <summary>Describes a wait and the reason for it.</summary>
    /// <param name="prefix">Text to put before the first row's verb, such as "as leader, ".</param>
    /// <param name="begin">Where the examined part of the waiting activity starts, such as the arrival of a handler's request.</param>
    /// <param name="calls">The activity's remote calls that may explain the wait.</param>
    public IEnumerable<Evidence> Explain(string prefix, TraceEvent wait, TraceEvent begin, TracedCall[] calls)
    {
        var row = new Evidence(prefix + words.DescribeWait(wait), wait);
        return wait.Variant switch
        {
            EventVariant.ForLock => [row, .. DescribeLockHolder(wait)],
            EventVariant.ForDelay => DelayAfterCalls(prefix, wait, calls) ?? [row],
            _ => DescribeTaskWait(row, begin, calls),
        };
    }

    /// <summary>Describes a wait without mentioning the activity's calls, for when those are already described.</summary>
    public IEnumerable<Evidence> ExplainWithoutCalls(TraceEvent wait, TraceEvent begin) => Explain("", wait, begin, calls: []);

    /// <summary>Explains a wait for work that the activity has handed to other code on its node, such as a background loop.</summary>
    /// <param name="wait">The wait for the result, or <paramref name="begin"/> if the trace has no such wait.</param>
    public IEnumerable<Evidence> ExplainHandedOverWork(TraceEvent begin, TraceEvent wait)
    {
        // Everything that 'begin' led to on this node, in any activity. The remote calls of the other activities may be doing the work.
        var effects = run.EffectsAtNode(begin).ToList();
        var calls = run.CallsOf(effects.Where(effect => effect.Activity != begin.Activity && effect.At <= run.EndOf(wait)));
        // The order is as in DescribeTaskWait, but this looks at the code that took over the work, instead of the code that waits.
        return ExceptionFinder.FindStallingException(effects) ?? FindLocalCause(begin, wait) ?? DescribeCallsIfAny(calls) ?? [];
    }

    // Explains a wait for a lock in one of three ways: the holder never releases it, many holders take turns, or one holder is itself held
    // up, as in "while it holds the lock, waits from now on for a delay of 60 s".
    private IEnumerable<Evidence> DescribeLockHolder(TraceEvent wait)
    {
        // The lock may have had several holders, but the trace names one: the last holder if the wait never ended, and otherwise the holder
        // at the start of the wait. 'taken' is the event in which that holder asked for the lock.
        if (wait.Wait is not { } detail || run.Index.Find(detail.Event) is not { } taken)
            return [];
        string handler = run.ActivityEventsOf(taken).First() is { Event: EventKind.Receive } receive
            ? $"in its handler of {receive.Type}, "
            : "";
        string takes = $"{handler}takes the lock";
        var holder = new ActivitySpan(run, taken);
        // The holder's activity includes the tasks that it starts. Leave out those that queue for this same lock, because they wait for the
        // holder and don't hold it up.
        var holderEvents = holder.Events.Where(later => later.Id > taken.Id && !holder.QueuesAtBegin(later) && later != wait).ToList();
        // If the lock is still taken but its holder is not waiting for anything, the holder has leaked the lock.
        if (HasNotEnded(wait) && !holderEvents.Exists(IsOpenWait))
            return [new($"{takes}, and never releases it", taken), .. ExceptionFinder.FindStallingException(holderEvents) ?? []];
        // If this holder had the lock for less than half of the wait, blame the queue instead of the holder.
        bool isHeldMostlyByOthers = detail.Held * 2 < run.LengthOf(wait);
        if (isHeldMostlyByOthers)
            return [new("other callers hold the lock, one after the other", taken)];
        // Explain what delayed the holder, but only up to the end of the wait, or to the end of the run (null) if the wait never ended.
        var lastRelevantEvent = HasNotEnded(wait) ? null : holderEvents.FindLast(later => later.At <= run.EndOf(wait)) ?? taken;
        var whileHeld = activities.Follow("while it holds the lock, ", taken, lastRelevantEvent);
        // Taking the lock is harmless in itself, so only a verbose report shows that row (Aside).
        return whileHeld.Prepend(new Evidence(takes, taken) { Relevance = Relevance.Aside });
    }

    // A delay after calls is usually the pause before a retry, so show those calls first. Returns null if no call preceded the delay.
    private Evidence[]? DelayAfterCalls(string prefix, TraceEvent delay, TracedCall[] calls)
    {
        var earlier = Array.FindAll(calls, call => call.Send.Id < delay.Id);
        return earlier.Length == 0 ? null : [.. activities.Calls.DescribeFinished(prefix, earlier), new(words.DescribeWait(delay), delay)];
    }

    // Explains a wait for any other task, such as a Task.WhenAll. The trace doesn't link such a task to its work, so this has to guess.
    // Slow calls behind the task are the best explanation.
    private Evidence[] DescribeTaskWait(Evidence row, TraceEvent begin, TracedCall[] calls)
    {
        var wait = row.Event;
        // Assume that the task stands for the calls that were sent just before the wait began, at the same instant.
        var awaited = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        // A call is slow if its reply never arrived, or if it took at least half as long as the wait.
        var slow = Array.FindAll(awaited, call => call.ReplyArrival is null || call.Duration * 2 >= run.LengthOf(wait));
        if (slow.Length > 0)
            return [row, .. activities.Calls.DescribeAwaited(awaited, slow)];

        // No call was slow, so try in turn:
        // 1. A swallowed exception cut the waiting activity's work short.
        // 2. The work got stuck inside this node, or was done without waking the waiter.
        // 3. The activity went on sending calls during the wait.
        // 4. The awaited calls were fast, but their replies may say why the wait went on. Passing them as 'slow' gets those described.
        //    Without any awaited calls, the work must have been handed to other code.
        var duringWait = Array.FindAll(calls, call => call.Send.Id > wait.Id && call.Send.At < run.EndOf(wait));
        var reason = ExceptionFinder.FindStallingException(run.ActivityEventsOf(wait).Where(later => later.Id > wait.Id))
            ?? FindLocalCause(begin, wait)
            ?? DescribeCallsIfAny(duringWait)
            ?? (awaited.Length > 0 ? activities.Calls.DescribeAwaited(awaited, slow: awaited) : ExplainHandedOverWork(begin, wait));
        return [HasNotEnded(wait) ? row with { Text = row.Text + WhyStillOpen(wait) } : row, .. reason];
    }

    // Returns a clause to append to the row of an open wait. Timeout is the time from the wait's start until a delay or timeout that the
    // same code has started is due.
    private static string WhyStillOpen(TraceEvent wait) => wait.Variant switch
    {
        _ when wait.Wait?.Timeout is { } time => $"; a delay that it has started is due only at {FormatTime(wait.At + time)}",
        EventVariant.ForAll => ", but not all of its tasks end in time",
        EventVariant.ForAny => ", but none of its tasks ends in time",
        EventVariant.ForChannel or EventVariant.ForRoom => "",
        _ => ", which no code completes in time",
    };

    private IEnumerable<Evidence>? DescribeCallsIfAny(TracedCall[] calls) => calls.Length == 0
        ? null
        : activities.Calls.DescribeOngoing(prefix: "", calls);

    // An obstacle is a channel that lost an item, other code that is blocked, or a loop that handles only one item per delay.
    private Evidence[]? FindLocalCause(TraceEvent begin, TraceEvent wait) =>
        _nodeClues.FindObstacle(wait.Node, wait) ?? DescribeMissedWakeUp(begin, wait);

    // EventKind.Call is a local call into the test suite, such as the delivery of a command. If the work got that far, all that is missing
    // is to wake the waiter: "calls Apply(...), but that doesn't end the wait".
    private Evidence[]? DescribeMissedWakeUp(TraceEvent begin, TraceEvent wait)
    {
        var call = run.EffectsAtNode(begin).FirstOrDefault(effect => effect.Event == EventKind.Call);
        if (call is null || !HasNotEnded(wait))
            return null;
        // If the call came before a wait for an ordinary task began, the waiter may have missed its wake-up.
        bool isEarly = wait is { Event: EventKind.Waits, Variant: EventVariant.None } && call.Id < wait.Id;
        string remark = isEarly ? "before the wait begins" : "but that doesn't end the wait";
        return [new($"calls {FormatMessage(call)}, {remark}", call)];
    }

    // Unlike IsOpenWait, this is also true of a 'begin' event that stands in for an unrecorded wait (see ExplainHandedOverWork).
    private static bool HasNotEnded(TraceEvent wait) => wait.Wait?.Lasted is null;
}
