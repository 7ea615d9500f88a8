using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows the code of one activity to what holds it up: a long wait, repeated calls, or the end of its work.</summary>
/// <remarks>One object and its three helpers serve one chain. They call each other: a wait leads to calls, a call to its target, and the
/// target to its handler's activity. A <c>prefix</c> has any words before a row's first verb, such as <c>as leader, </c>.</remarks>
internal sealed class ActivityClues(StalledRun run, Wording words, string[] lagging)
{
    // The activities on the chain. If it meets one again, they wait for each other, and the chain ends.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    public WaitClues Waits => field ??= new WaitClues(run, words, this);

    public CallClues Calls => field ??= new CallClues(run, words, Targets, lagging);

    public TargetClues Targets => field ??= new TargetClues(run, words, this, lagging);

    /// <summary>Follows an activity from one of its events. Returns nothing if this object has followed the activity before.</summary>
    /// <param name="until">The event after which it no longer matters; null for the end of the run.</param>
    public IEnumerable<Evidence> Follow(string prefix, TraceEvent begin, TraceEvent? until = null)
    {
        bool isNew = _followed.Add((begin.Node, begin.Activity));
        if (!isNew)
            return [];
        var span = new ActivitySpan(run, begin, until);
        var calls = span.Calls();
        if (span.LongWaits().LastOrDefault() is { } longest)
            return Waits.Of(prefix, longest, begin, calls);
        // Only an activity that is followed to the end of the run can have stopped calling.
        bool isCalling = calls is [.., var last] && (until is not null || last.End is null || run.InSecondHalf(last.End));
        return isCalling ? Calls.Ongoing(prefix, calls) : Idle(prefix, begin, span.Events, calls);
    }

    /// <summary>Describes why an activity, whose calls have their rows already, does nothing any more.</summary>
    public IEnumerable<Evidence> IdleWithoutCalls(TraceEvent begin) => Idle("", begin, [.. run.ActivityOf(begin)], calls: []);

    // The activity neither waits long nor calls any more. It has thrown, or it polls, or it has ended without a result:
    // "sends nothing, and waits for a delay of 0.01 s again and again"; "depends on a task that no code completes"
    private IEnumerable<Evidence> Idle(string prefix, TraceEvent begin, TraceEvent[] events, TracedCall[] calls)
    {
        bool hasCalled = calls.Length > 0;
        var past = hasCalled ? Calls.Past(prefix, calls) : [];
        string prefixIfFirstRow = hasCalled ? "" : prefix;
        if (ExceptionFinder.StallingIn(events) is { } thrown)
            return [.. past, .. thrown];
        if (Array.FindLast(events, WaitClues.IsOpenWait) is { } poll)
        {
            var polls = new Evidence($"{prefixIfFirstRow}sends nothing, and waits for {words.What(poll)} again and again", poll);
            return [.. past, polls, .. hasCalled ? [] : Waits.HandedOverWork(begin, poll)];
        }

        bool owesResult = begin.Event is EventKind.Pending or EventKind.Receive && run.Index.CallOf(begin)?.Reply is null;
        if (!owesResult)
            return past;
        var stuck = new Evidence($"{prefixIfFirstRow}depends on a task that no code completes", begin);
        return [.. past, stuck, .. Waits.HandedOverWork(begin, wait: begin)];
    }
}
