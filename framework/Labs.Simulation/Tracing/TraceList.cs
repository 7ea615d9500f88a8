namespace Labs.Simulation;

/// <summary>Stores the events that a run records for a report, and bounds their memory by dropping those that matter least.</summary>
/// <remarks>
/// <para>When the list reaches its limit, it first tries to drop a long series of equal messages, since a stuck run produces thousands of
/// them. If there is no such series, it drops its older half, because the events just before the failure matter most. A marker event,
/// called a <i>gap</i>, takes the place of dropped events. The gap for the oldest events is added at the end of the run by
/// <see cref="FinalTrace"/>, which also repairs references to dropped events.</para>
/// <para>The list must stay in chronological order, but it is not sorted by event number (<c>Id</c>). Numbers are handed out in the order
/// of recording, and gaps and <see cref="InsertAsCauseOfTurn"/> put a new number between older ones, as in 1, 2, 9, 3, 4. So to find the
/// place of a number, search from the end for the first lower one.</para>
/// <para>A <i>turn</i> is one iteration of the event loop. Code that inserts or removes events must keep <c>_turnStart</c> at the index of
/// the current turn's first event.</para>
/// </remarks>
/// <param name="limit">The number of events at which <see cref="Add"/> makes room. Insertions may exceed it.</param>
internal sealed class TraceList(int limit)
{
    // A report shows only this many events of an endless loop.
    private const int LoopEventsKept = 50;

    // If a node floods the others with one request, the repetitions are dropped even before the list is full. The list checks for such a
    // flood whenever it reaches a multiple of this size. To have any effect, it must be below the limit.
    private const int EventsBetweenFloodChecks = 40_000;

    private readonly List<TraceEvent> _events = [];

    private int _turnStart;

    /// <summary>The events. Only this class may change the list.</summary>
    public List<TraceEvent> Events => _events;

    /// <summary>The number of events that were dropped from the start of the list, and the nodes' last state values among them.</summary>
    public DroppedEvents Dropped { get; } = new();

    public int NextNumber { get; private set; } = 1;

    public int TakeNumber() => NextNumber++;

    public void BeginTurn() => _turnStart = _events.Count;

    /// <summary>Appends an event that has already taken its number.</summary>
    public void Add(TraceEvent happened)
    {
        if (_events.Count >= limit)
            MakeRoom();
        else if ((_events.Count + 1) % EventsBetweenFloodChecks == 0 && Repetitions.EndsInFlood(_events))
            DropRepetitions();
        _events.Add(happened);
    }

    /// <summary>Replaces an event by a version with more details, unless it was dropped.</summary>
    public void Amend(int number, Func<TraceEvent, TraceEvent> addDetails)
    {
        int index = _events.FindLastIndex(happened => happened.Id == number);
        if (index >= 0)
            _events[index] = addDetails(_events[index]);
    }

    /// <summary>Inserts an event that took its number earlier, at the place where it happened.</summary>
    public void Insert(TraceEvent happened)
    {
        int index = _events.FindLastIndex(other => other.Id < happened.Id && other.At <= happened.At) + 1;
        _events.Insert(index, happened);
        if (index < _turnStart)
            _turnStart++;
    }

    /// <summary>Whether the event with a number is one of the node's own actions in the current turn.</summary>
    public bool IsActionOfTurn(string node, int number) =>
        _events.FindIndex(_turnStart, happened => happened.Id == number && IsActionOf(node, happened)) >= 0;

    /// <summary>Inserts an event before its node's first action in this turn that follows the event's cause, and splices it into the chain
    /// of causes.</summary>
    /// <remarks>For example, if A caused the turn's events B and C, and the new event N has the cause A, then N becomes the cause of B and
    /// C.</remarks>
    public void InsertAsCauseOfTurn(TraceEvent newCause)
    {
        // The cause may be a reserved event, which is not in the list yet. It will be inserted after the last lower number.
        int afterCause = _events.FindLastIndex(happened => happened.Id <= newCause.Cause) + 1;
        int action = _events.FindIndex(Math.Max(_turnStart, afterCause), happened => IsActionOf(newCause.Node, happened));
        int first = action < 0 ? _events.Count : action;
        for (int i = first; i < _events.Count; i++)
        {
            if (_events[i].Cause == newCause.Cause)
                _events[i] = _events[i] with { Cause = newCause.Id };
        }

        _events.Insert(first, newCause);
    }

    /// <summary>Drops all but the first events of an endless loop, which began with the event of the given number.</summary>
    public void CutLoop(int firstEvent)
    {
        int countBeforeLoop = _events.FindLastIndex(happened => happened.Id < firstEvent) + 1;
        int kept = countBeforeLoop + LoopEventsKept;
        if (kept >= _events.Count)
            return;
        _events.RemoveRange(kept, _events.Count - kept);
        _events.Add(Gap(_events[^1].At, TakeNumber(), "the later rounds of the loop are not shown"));
        _turnStart = Math.Min(_turnStart, kept);
    }

    /// <summary>Creates a gap: the marker that tells a reader that events are missing here.</summary>
    public static TraceEvent Gap(TimeSpan at, int number, string text) =>
        TraceEvent.Of(at, "world", EventKind.Note, text) with { Id = number, Variant = EventVariant.Gap };

    // Incarnation counts a node's lives from 1. It is 0 in an event that the node didn't cause itself, such as the loss of its message.
    private static bool IsActionOf(string node, TraceEvent happened) => happened.Node == node && happened.Incarnation > 0;

    private void MakeRoom()
    {
        int before = _events.Count;
        DropRepetitions();
        if (_events.Count >= before)
            DropOldest(limit / 2);
    }

    private void DropRepetitions()
    {
        // RemoveFrom edits the list, and returns where the hole is. It keeps the start of the series, so index - 1 below is valid.
        var (index, removed) = Repetitions.RemoveFrom(_events);
        if (removed == 0)
            return;
        string text = $"{removed:N0} events were dropped here, because nearly all of them repeat earlier ones";
        _events.Insert(index, Gap(_events[index - 1].At, TakeNumber(), text));
        // The + 1 is for the gap. This assumes that the turn began after the removed events. If not, _turnStart ends up too early, which
        // only widens the searches that start there.
        _turnStart = Math.Max(0, _turnStart - removed + 1);
    }

    private void DropOldest(int count)
    {
        foreach (var happened in _events.Take(count))
            Dropped.Add(happened);
        _events.RemoveRange(0, count);
        _turnStart = Math.Max(0, _turnStart - count);
    }
}
