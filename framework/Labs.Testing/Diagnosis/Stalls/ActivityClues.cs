using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds out what holds up one activity (a logical thread, such as a request handler), for the report of a run that made no
/// progress.</summary>
/// <remarks>
/// <para>There are three cases, tried in this order: the activity is in a long wait, it keeps making remote calls, or it has gone idle. The
/// result is a list of report rows that leads from the symptom towards the cause.</para>
/// <para>This class and its three helpers are mutually recursive: <see cref="Waits"/> leads from a wait to the calls behind it,
/// <see cref="Calls"/> from calls to their target, and <see cref="Targets"/> back here, to the activity of the target's handler. An
/// instance remembers where it has been, so use a new one for each explanation.</para>
/// <para><i>The stall</i> is the period in which progress was due, and "long" and "recent" are relative to it. A <c>prefix</c> is text to
/// put before a row's first verb, such as "as leader, ".</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for, if any.</param>
internal sealed class ActivityClues(StalledRun run, PhraseFormatter words, string[] lagging)
{
    // Activities can wait for each other in a cycle. Following each only once ends the recursion.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    public WaitClues Waits => field ??= new WaitClues(run, words, this);

    public CallClues Calls => field ??= new CallClues(run, words, Targets, lagging);

    public TargetClues Targets => field ??= new TargetClues(run, words, this, lagging);

    /// <summary>Describes what holds up an activity. Returns nothing if this instance has followed the activity before.</summary>
    /// <param name="begin">An event of the activity. Earlier events are ignored.</param>
    /// <param name="until">The last event to consider, or null for the end of the run.</param>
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
        // The activity is still calling if its last call is open, or ended in the second half of the stall. That test says nothing about a
        // span that ends earlier, so with 'until', any call counts.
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
        // Finds a swallowed exception that cut the activity's work short.
        if (ExceptionFinder.FindStallingException(events) is { } thrown)
            return [.. pastCallRows, .. thrown];
        // Long waits were ruled out, so a wait that is still open is taken for the latest round of a polling loop.
        if (Array.FindLast(events, WaitClues.IsOpenWait) is { } poll)
        {
            var polls = new Evidence($"{prefixIfFirstRow}sends nothing, and waits for {words.NameWaitTarget(poll)} again and again", poll);
            // If no call explains the wait, look for other code on the node that should have done the work, such as a background loop.
            return [.. pastCallRows, polls, .. hasCalled ? [] : Waits.ExplainHandedOverWork(begin, poll)];
        }

        // Pending begins a call from the scenario that never returned, and Receive begins a request handler. Both must produce a result,
        // whereas other activities may simply end.
        bool owesResult = begin.Event is EventKind.Pending or EventKind.Receive && run.Index.CallOf(begin)?.Reply is null;
        if (!owesResult)
            return pastCallRows;
        var stuck = new Evidence($"{prefixIfFirstRow}depends on a task that no code completes", begin);
        return [.. pastCallRows, stuck, .. Waits.ExplainHandedOverWork(begin, wait: begin)];
    }
}
