using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains, for the report of a test that timed out, what one logical thread of the student's code is stuck on.</summary>
/// <remarks>
/// <para>An <i>activity</i> is such a thread, for example a request handler. <see cref="Follow"/> tries three cases in order: the activity
/// is in a long wait, it keeps making remote calls, or it has gone idle. What it is stuck on may be another activity, so the helpers call
/// back into this class. Each call adds report rows:</para>
/// <code>
/// Follow(caller)         it keeps calling, so Calls adds "sends Put(Number=7) to server 0, 6 times in all"
///                        Targets finds that the handler doesn't reply, and follows it
/// Follow(handler)        it is in a long wait, so Waits adds "in its handler of Put, waits from now on for a lock"
///                        Waits finds the lock's holder, and follows it
/// Follow(holder)         it is in a long wait, so Waits adds "while it holds the lock, waits from now on for a delay of 60 s"
/// </code>
/// <para>Keep the rows in this order, from symptom to cause, because the report takes the last wait to be nearest to the bug. An instance
/// remembers where it has been, so use a new one for each explanation. After a change, run <c>StallTests</c>, whose
/// <c>Chains.approved.txt</c> has complete examples.</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for, if any.</param>
internal sealed class ActivityClues(StalledRun run, PhraseFormatter words, string[] lagging)
{
    // Activities can wait for each other in a cycle. Every cycle passes through Follow, so following each activity only once, whatever part
    // of it is asked for, ends the recursion.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    public WaitClues Waits => field ??= new WaitClues(run, words, this);

    public CallClues Calls => field ??= new CallClues(run, words, Targets, lagging);

    public TargetClues Targets => field ??= new TargetClues(run, words, this, lagging);

    /// <summary>Describes what holds up an activity, or returns nothing if this instance has followed the activity before.</summary>
    /// <param name="prefix">Text to put before the first row's verb, such as "in its handler of Put, ". A row about an exception doesn't
    /// get it.</param>
    /// <param name="begin">An event of the activity. Earlier events are ignored.</param>
    /// <param name="until">If the hold-up did end, its last event, such as a slow handler's reply. Null means the end of the run.</param>
    public IEnumerable<Evidence> Follow(string prefix, TraceEvent begin, TraceEvent? until = null)
    {
        bool isNew = _followed.Add((begin.Node, begin.Activity));
        if (!isNew)
            return [];
        var span = new ActivitySpan(run, begin, until);
        var calls = span.Calls();
        // LongWaits is sorted by length, and omits waits for a single reply, which are described as calls.
        if (span.LongWaits().LastOrDefault() is { } longest)
            return Waits.Explain(prefix, longest, begin, calls);
        // With 'until', the question is where the time went, so any call counts. Otherwise the activity must still be calling: its last
        // call is open, or ended in the second half of the time that the test waited.
        bool isCalling = calls is [.., var last] && (until is not null || last.End is null || run.InSecondHalf(last.End));
        return isCalling ? Calls.DescribeOngoing(prefix, calls) : DescribeIdle(prefix, begin, span.Events, calls);
    }

    /// <summary>Describes why an activity has gone idle, without mentioning its calls, for when those are already described.</summary>
    public IEnumerable<Evidence> DescribeIdleOnly(TraceEvent begin) => DescribeIdle("", begin, [.. run.ActivityEventsOf(begin)], calls: []);

    // Describes an activity that is neither in a long wait nor still calling. After its past calls, the rows say that it threw an
    // exception, that it is polling, or that it is stuck without having produced its result.
    private IEnumerable<Evidence> DescribeIdle(string prefix, TraceEvent begin, TraceEvent[] events, TracedCall[] calls)
    {
        bool hasCalled = calls.Length > 0;
        var pastCallRows = hasCalled ? Calls.DescribeFinished(prefix, calls) : [];
        string prefixIfFirstRow = hasCalled ? "" : prefix;
        // A swallowed exception may have cut the activity's work short.
        if (ExceptionFinder.FindStallingException(events) is { } exceptionRows)
            return [.. pastCallRows, .. exceptionRows];
        // Long waits were ruled out, so a wait that is still open is taken for the latest round of a polling loop.
        if (Array.FindLast(events, WaitClues.IsOpenWait) is { } poll)
        {
            var pollingRow =
                new Evidence($"{prefixIfFirstRow}sends nothing, and waits for {words.NameWaitTarget(poll)} again and again", poll);
            // Without calls, the activity may be polling for work that it left to other code on its node, such as a background loop. Add
            // what became of that work, as in "TryWrite returns false: a channel is full or closed".
            return [.. pastCallRows, pollingRow, .. hasCalled ? [] : Waits.ExplainHandedOverWork(begin, poll)];
        }

        // Two kinds of activity owe a result, and any other may simply end. One is a call from the scenario that never returned (Pending).
        // The other is a request handler (Receive) that hasn't replied. A Pending event is no remote call, so it never has a Reply.
        bool owesResult = begin.Event is EventKind.Pending or EventKind.Receive && run.Index.CallOf(begin)?.Reply is null;
        if (!owesResult)
            return pastCallRows;
        var stuck = new Evidence($"{prefixIfFirstRow}depends on a task that no code completes", begin);
        // Again, look for work that was left to other code. The trace has no wait for that work, so 'begin' stands in for one.
        return [.. pastCallRows, stuck, .. Waits.ExplainHandedOverWork(begin, wait: begin)];
    }
}
