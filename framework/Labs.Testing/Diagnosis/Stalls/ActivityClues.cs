using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds out what holds up one activity (a logical thread, such as a request handler), for the report of a run that made no
/// progress.</summary>
/// <remarks>
/// <para>There are three cases, tried in this order: the activity is in a long wait, it keeps making remote calls, or it has gone idle. The
/// result is a list of report rows that leads from the symptom towards the cause.</para>
/// <para>This class and its three helpers are mutually recursive: a wait leads to calls, a call to its target, and the target to the
/// activity of its handler. An instance remembers where it has been, so use a new one for each explanation.</para>
/// <para>A <c>prefix</c> is text to put before a row's first verb, such as "as leader, ".</para>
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
        if (span.LongWaits().LastOrDefault() is { } longest)
            return Waits.Explain(prefix, longest, begin, calls);
        // The activity is still calling if its last call is open or ended recently. "Recently" refers to the end of the run, so with an
        // earlier limit any call counts.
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
        if (ExceptionFinder.FindStallingException(events) is { } thrown)
            return [.. pastCallRows, .. thrown];
        // Long waits were ruled out, so a wait that is still open is taken for the latest round of a polling loop.
        if (Array.FindLast(events, WaitClues.IsOpenWait) is { } poll)
        {
            var polls = new Evidence($"{prefixIfFirstRow}sends nothing, and waits for {words.NameWaitTarget(poll)} again and again", poll);
            return [.. pastCallRows, polls, .. hasCalled ? [] : Waits.ExplainHandedOverWork(begin, poll)];
        }

        // A call from the scenario (Pending) or a request handler (Receive) must produce a result. Other activities may simply end.
        bool owesResult = begin.Event is EventKind.Pending or EventKind.Receive && run.Index.CallOf(begin)?.Reply is null;
        if (!owesResult)
            return pastCallRows;
        var stuck = new Evidence($"{prefixIfFirstRow}depends on a task that no code completes", begin);
        return [.. pastCallRows, stuck, .. Waits.ExplainHandedOverWork(begin, wait: begin)];
    }
}
