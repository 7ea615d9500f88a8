namespace Labs.Simulation;

/// <summary>The list of the events that a run has recorded for a report. It drops events if there are too many.</summary>
/// <remarks>
/// <para>When the list reaches its limit, it first drops a long series of equal messages, since a stuck run makes thousands of them. If
/// there is no such series, it drops its older half, because the events before the run's failure matter most. A note, called a <i>gap</i>,
/// takes the place of dropped events. <see cref="FinalTrace"/> adds the gap at the beginning, and repairs references to dropped
/// events.</para>
/// <para>The list is in the order in which things happened. Each event takes the next number when it is recorded, and keeps it. So numbers
/// mostly rise along the list. But gaps and <see cref="InsertAsCauseOfTurn"/> put a new number between older ones, as in 1, 2, 9, 3, 4. So
/// to find the place of a number, search from the end for the first lower one.</para>
/// <para>A change must keep the events in the order in which they happened. It must also keep <c>_turnStart</c> at the first event of the
/// current turn.</para>
/// </remarks>
/// <param name="limit">The number of events at which <see cref="Add"/> makes room. Insertions may exceed it.</param>
internal sealed class TraceList(int limit)
{
    // A report shows only this many events of an endless loop.
    private const int EventsOfLoopMax = 50;

    // Whenever the list reaches a multiple of this size, it looks for a node that floods the others with one request.
    private const int EventsBetweenFloodChecks = 40_000;

    private readonly List<TraceEvent> _events = [];

    private int _turnStart;

    /// <summary>The events. Only this class may change the list.</summary>
    public List<TraceEvent> Events => _events;

    /// <summary>What is left of the events that were dropped from the list's beginning. Those from other places are not counted.</summary>
    public DroppedEvents Dropped { get; } = new();

    public int NextNumber { get; private set; } = 1;

    public int TakeNumber() => NextNumber++;

    public void BeginTurn() => _turnStart = _events.Count;

    /// <summary>Appends an event that has already taken its number.</summary>
    public void Add(TraceEvent happened)
    {
        if (_events.Count >= limit)
            MakeRoom();
        else if ((_events.Count + 1) % EventsBetweenFloodChecks == 0 && Repetitions.AreAtEndOf(_events))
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

    /// <summary>Returns the first thing that a node has done in the current turn; null if there is none.</summary>
    public TraceEvent? FirstOfTurn(string node) => _events.ElementAtOrDefault(IndexOfFirstInTurn(node));

    /// <summary>Inserts an event before all that its node did in this turn, as a new link in the chain of causes.</summary>
    /// <remarks>If the turn's events B and C were caused by A, and the new event is caused by A, it now causes B and C.</remarks>
    public void InsertAsCauseOfTurn(TraceEvent newCause)
    {
        int first = IndexOfFirstInTurn(newCause.Node);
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
        int beforeLoop = _events.FindLastIndex(happened => happened.Id < firstEvent) + 1;
        int kept = beforeLoop + EventsOfLoopMax;
        if (kept >= _events.Count)
            return;
        _events.RemoveRange(kept, _events.Count - kept);
        _events.Add(Gap(_events[^1].At, TakeNumber(), "the later rounds of the loop are not shown"));
        _turnStart = Math.Min(_turnStart, kept);
    }

    /// <summary>Creates the note that tells a reader about missing events.</summary>
    public static TraceEvent Gap(TimeSpan at, int number, string text) =>
        TraceEvent.Of(at, "world", EventKind.Note, text) with { Id = number, Variant = EventVariant.Gap };

    // Returns the length of the list if the node has done nothing in this turn.
    private int IndexOfFirstInTurn(string node)
    {
        // Incarnation is 0 in an event that the node didn't do itself, such as the loss of its message.
        int index = _events.FindIndex(_turnStart, happened => happened.Node == node && happened.Incarnation > 0);
        return index < 0 ? _events.Count : index;
    }

    private void MakeRoom()
    {
        int before = _events.Count;
        DropRepetitions();
        if (_events.Count >= before)
            DropOldest(limit / 2);
    }

    private void DropRepetitions()
    {
        // This keeps the first and the last rounds of the series, so the index is never 0.
        var (index, removed) = Repetitions.RemoveFrom(_events);
        if (removed == 0)
            return;
        string text = $"{removed:N0} events were dropped here, because nearly all of them repeat earlier ones";
        _events.Insert(index, Gap(_events[index - 1].At, TakeNumber(), text));
        // This assumes that the turn began after the removed events. If not, the index errs early, which only widens the searches from it.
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
