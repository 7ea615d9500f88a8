using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Explains one long wait in a run that made no progress: says what the code is waiting for, as in "waits from now on for a lock",
/// and then looks for whatever should have ended the wait.</summary>
/// <remarks>
/// <para>A lock leads to its holder, a delay to the calls before it, and a task to the calls or other work that should complete it. A
/// helper whose explanation doesn't apply returns null, so that the next explanation is tried.</para>
/// <para>Throughout, <c>begin</c> is the event from which the waiting activity (logical thread) is being followed, and <c>calls</c> are
/// that activity's remote calls that may explain the wait. A wait is <i>open</i> if it had not ended when the run failed. Its
/// <c>Variant</c> says what it is for: <c>None</c> is an ordinary task, and <c>ForRoom</c> is room in a full channel.</para>
/// <para><c>FindStallingException</c> returns the row of a swallowed exception that cut the work short, or null. <c>activities.Calls</c>
/// sums calls up and follows them into their handlers, which can lead back here. Put the likeliest cause last, because the report takes the
/// last row of kind <see cref="FactKind.Wait"/>, the default here, to be nearest to the bug.</para>
/// </remarks>
internal sealed class WaitClues(StalledRun run, PhraseFormatter words, ActivityClues activities)
{
    private readonly NodeClues _nodeClues = new(run, words);

    public static bool IsOpenWait(TraceEvent happened) => happened is { Event: EventKind.Waits, Wait.Lasted: null };

    /// <summary>Describes a wait and the reason for it.</summary>
    /// <param name="prefix">Text to put before the first row's verb, such as "as leader, ".</param>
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
        return ExceptionFinder.FindStallingException(effects) ?? ObstacleOrSuiteCall(begin, wait) ?? OngoingIfAny(calls) ?? [];
    }

    // Explains a wait for a lock in one of three ways: the holder never releases it, many holders take turns, or one holder is itself held
    // up, as in "while it holds the lock, waits from now on for a delay of 60 s".
    private IEnumerable<Evidence> DescribeLockHolder(TraceEvent wait)
    {
        // detail.Event is the ID of the event that took the lock, and detail.Held is how much of this wait that holder accounts for.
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
        if (IsOpen(wait) && !holderEvents.Exists(IsOpenWait))
            return [new($"{takes}, and never releases it", taken), .. ExceptionFinder.FindStallingException(holderEvents) ?? []];
        bool isHeldMostlyByOthers = detail.Held * 2 < run.LengthOf(wait);
        if (isHeldMostlyByOthers)
            return [new("other callers hold the lock, one after the other", taken)];
        // What the holder does after the wait has ended can't have prolonged it.
        var until = IsOpen(wait) ? null : holderEvents.FindLast(later => later.At <= run.EndOf(wait)) ?? taken;
        var whileHeld = activities.Follow("while it holds the lock, ", taken, until);
        // Taking the lock is harmless in itself, so only a verbose report shows that row (Aside).
        return whileHeld.Prepend(new Evidence(takes, taken) { Relevance = Relevance.Aside });
    }

    // A delay after calls is usually the pause before a retry, so show those calls first. Returns null if no call preceded the delay.
    private Evidence[]? DelayAfterCalls(string prefix, TraceEvent delay, TracedCall[] calls)
    {
        var earlier = Array.FindAll(calls, call => call.Send.Id < delay.Id);
        return earlier.Length == 0 ? null : [.. activities.Calls.DescribeFinished(prefix, earlier), new(words.DescribeWait(delay), delay)];
    }

    // Explains a wait for any other task, such as a Task.WhenAll. Slow calls behind the task are the best explanation. Without those, tries
    // the other reasons in turn.
    private Evidence[] DescribeTaskWait(Evidence row, TraceEvent begin, TracedCall[] calls)
    {
        var wait = row.Event;
        // Assume that the task stands for the calls that were sent just before the wait began, at the same instant.
        var awaited = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        // A call is slow if its reply never arrived, or if it took at least half as long as the wait.
        var slow = Array.FindAll(awaited, call => call.ReplyArrival is null || call.Duration * 2 >= run.LengthOf(wait));
        if (slow.Length > 0)
            return [row, .. activities.Calls.DescribeAwaited(awaited, slow)];

        // Next come an exception, an obstacle on this node, and calls sent during the wait. Then fall back on the awaited calls, however
        // fast, or on work handed to other code.
        var duringWait = Array.FindAll(calls, call => call.Send.Id > wait.Id && call.Send.At < run.EndOf(wait));
        var reason = ExceptionFinder.FindStallingException(run.ActivityEventsOf(wait).Where(later => later.Id > wait.Id))
            ?? ObstacleOrSuiteCall(begin, wait)
            ?? OngoingIfAny(duringWait)
            ?? (awaited.Length > 0 ? activities.Calls.DescribeAwaited(awaited, slow: awaited) : ExplainHandedOverWork(begin, wait));
        return [IsOpen(wait) ? row with { Text = row.Text + WhyStillOpen(wait) } : row, .. reason];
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

    private IEnumerable<Evidence>? OngoingIfAny(TracedCall[] calls) => calls.Length == 0
        ? null
        : activities.Calls.DescribeOngoing("", calls);

    // An obstacle is a channel that lost an item, other code that is blocked, or a loop that handles only one item per delay.
    private Evidence[]? ObstacleOrSuiteCall(TraceEvent begin, TraceEvent wait) =>
        _nodeClues.FindObstacle(wait.Node, wait) ?? DescribeSuiteCall(begin, wait);

    // EventKind.Call is a local call into the test suite, such as the delivery of a command. If the work got that far, all that is missing
    // is to wake the waiter: "calls Apply(...), but that doesn't end the wait".
    private Evidence[]? DescribeSuiteCall(TraceEvent begin, TraceEvent wait)
    {
        var call = run.EffectsAtNode(begin).FirstOrDefault(effect => effect.Event == EventKind.Call);
        if (call is null || !IsOpen(wait))
            return null;
        // If the call came before a wait for an ordinary task began, the waiter may have missed its wake-up.
        bool isEarly = wait is { Event: EventKind.Waits, Variant: EventVariant.None } && call.Id < wait.Id;
        string remark = isEarly ? "before the wait begins" : "but that doesn't end the wait";
        return [new($"calls {FormatMessage(call)}, {remark}", call)];
    }

    private static bool IsOpen(TraceEvent wait) => wait.Wait?.Lasted is null;
}
