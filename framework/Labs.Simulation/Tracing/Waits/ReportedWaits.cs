namespace Labs.Simulation;

/// <summary>Selects the waits of the nodes' code that may explain why a run has <i>stalled</i> (failed for lack of progress), since there
/// are too many to report.</summary>
/// <remarks>For each source line of each node, it selects the oldest few waits that are still open, the newest open wait, and the longest
/// wait that ended during the stall. For example, if 30 handlers are waiting at one line, the trace gets the first eight and the
/// last.</remarks>
internal sealed class ReportedWaits
{
    private const int OldestPerLine = 8;

    // A wait that has ended is reported only if it lasted longer than the stall's duration divided by this number.
    private const int StallDivisor = 50;

    // The waits that have ended, by node and line. The start of the stall is known only once the run fails, so this table must yield the
    // longest wait that ended after any given time. A monotonic stack does that: a wait is dropped as soon as a later one lasts at least as
    // long. So the top of each stack is its newest and shortest wait.
    private readonly Dictionary<(string Node, SourceLine Line), Stack<CodeWait>> _ended = [];

    public void AddEnded(CodeWait wait)
    {
        // Begin is the trace event for the start of the wait, and always has a source line.
        var place = (wait.Begin.Node, wait.Begin.Source!);
        _ended.TryAdd(place, []);
        var stack = _ended[place];
        while (stack.TryPeek(out var earlier) && earlier.Lasted <= wait.Lasted)
            stack.Pop();
        stack.Push(wait);
    }

    /// <summary>Returns the events of the selected waits, in the order of the trace. For a wait for a lock, they include the event in which
    /// the holder asked for that lock.</summary>
    /// <param name="since">The time at which the stall began.</param>
    /// <param name="activities">The activities (chains of awaits) whose open waits must not be crowded out by other waits at the same line.
    /// The holders of awaited locks get the same treatment.</param>
    public IEnumerable<TraceEvent> Events(IEnumerable<CodeWait> open, TimeSpan since, TimeSpan now, IEnumerable<int> activities) =>
        ChooseOpen(open, activities).Concat(ChooseEnded(since, now)).SelectMany(wait => wait.Events(now))
            .DistinctBy(traceEvent => traceEvent.Id).OrderBy(traceEvent => traceEvent.Id);

    private static IEnumerable<CodeWait> ChooseOpen(IEnumerable<CodeWait> open, IEnumerable<int> activities)
    {
        // A wait whose task is finished no longer blocks anything. Delays are kept even so, because a run can end at the very instant at
        // which a delay expires, before the code has continued.
        var waiting = open.Where(wait => wait.Task?.IsCompleted != true || wait.IsForDelay).OrderBy(wait => wait.Begin.Id).ToList();
        // For a wait for a lock, Asked is the event in which the current holder asked for that lock. 0 stands for no activity.
        var holderActivities = waiting.Select(wait => wait.Target.Holder?.Asked.Activity ?? 0);
        var needed = holderActivities.Concat(activities).ToHashSet();
        return waiting.GroupBy(wait => (wait.Begin.Node, wait.Begin.Source, GroupOf(wait.Begin.Activity)))
            .SelectMany(sameLine => sameLine.Take(OldestPerLine).Union(sameLine.TakeLast(1)));

        // Each needed activity gets its own group, so that other waits at its line can't displace its waits. All others share group 0.
        int GroupOf(int activity) => needed.Contains(activity) ? activity : 0;
    }

    // A stack enumerates from the newest and shortest wait, so the last wait in it that ended during the stall is the longest of those.
    private IEnumerable<CodeWait> ChooseEnded(TimeSpan since, TimeSpan now) =>
        _ended.Values.Select(stack => stack.LastOrDefault(wait => wait.Begin.At + wait.Lasted > since)).OfType<CodeWait>()
            .Where(wait => wait.Lasted * StallDivisor > now - since);
}
