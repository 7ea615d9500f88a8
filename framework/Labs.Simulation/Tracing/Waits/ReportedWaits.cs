namespace Labs.Simulation;

/// <summary>Chooses the waits of the nodes' code that may explain a stall.</summary>
/// <remarks>Of each line of a node, these are the oldest few open waits, the newest one, and the longest one that has ended during the
/// stall. For example, if 30 handlers wait at one line, the trace gets the first eight and the last.</remarks>
internal sealed class ReportedWaits
{
    private const int OldestPerLine = 8;

    // An ended wait is reported only if it has lasted for more than a fiftieth of the stall.
    private const int PartsOfStall = 50;

    // For each line, the ended waits that no later one has outlasted. So the longest one since any moment is among them.
    private readonly Dictionary<(string Node, SourceLine Line), Stack<CodeWait>> _ended = [];

    public void AddEnded(CodeWait wait)
    {
        var place = (wait.Begin.Node, wait.Begin.Source!);
        _ended.TryAdd(place, []);
        var longer = _ended[place];
        while (longer.TryPeek(out var earlier) && earlier.Lasted <= wait.Lasted)
            longer.Pop();
        longer.Push(wait);
    }

    /// <summary>Returns the events of the waits that may explain a stall, and those that took the locks for which they wait.</summary>
    /// <param name="since">The time from which progress was due.</param>
    /// <param name="activities">The activities whose open waits are always needed, like those of a lock's holder.</param>
    public IEnumerable<TraceEvent> Events(IEnumerable<CodeWait> open, TimeSpan since, TimeSpan now, IEnumerable<int> activities) =>
        ChooseOpen(open, activities).Concat(ChooseEnded(since, now)).SelectMany(wait => wait.Events(now))
            .DistinctBy(happened => happened.Id).OrderBy(happened => happened.Id);

    private static IEnumerable<CodeWait> ChooseOpen(IEnumerable<CodeWait> open, IEnumerable<int> activities)
    {
        // A run can end in the instant in which a delay is over, but before its code has gone on.
        var waiting = open.Where(wait => wait.Task?.IsCompleted != true || wait.IsForDelay).OrderBy(wait => wait.Begin.Id).ToList();
        var lockHolders = waiting.Select(wait => wait.For.Holder?.Asked.Activity ?? 0);
        var needed = lockHolders.Concat(activities).ToHashSet();
        return waiting.GroupBy(wait => (wait.Begin.Node, wait.Begin.Source, GroupOf(wait.Begin.Activity)))
            .SelectMany(alike => alike.Take(OldestPerLine).Union(alike.TakeLast(1)));

        // Each needed activity is a separate group, so that no other waits at its line displace it.
        int GroupOf(int activity) => needed.Contains(activity) ? activity : 0;
    }

    // A stack lists its newest wait first, so the last one that ended during the stall is the longest of those.
    private IEnumerable<CodeWait> ChooseEnded(TimeSpan since, TimeSpan now) =>
        _ended.Values.Select(longer => longer.LastOrDefault(wait => wait.Begin.At + wait.Lasted > since)).OfType<CodeWait>()
            .Where(wait => wait.Lasted * PartsOfStall > now - since);
}
