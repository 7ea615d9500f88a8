namespace Labs.Simulation;

/// <summary>The list of the events that a run has recorded for a report. It drops events if there are too many.</summary>
/// <remarks>
/// <para>A full list first drops the events of a long series of equal messages, since a stuck run makes thousands of them. If there is no
/// such series, it drops its older half, because a failure is at the end. A note, the <i>gap</i>, tells the reader what is missing.</para>
/// <para>Events refer to each other by number. During the run, an event keeps the number that it has taken, even if others are inserted or
/// dropped. <see cref="ToFinalList"/> then numbers them by position. So if you give <see cref="TraceEvent"/> another member that refers to
/// an event, translate it there.</para>
/// </remarks>
/// <param name="limit">The largest number of events.</param>
internal sealed class TraceList(int limit)
{
    // A report shows only this many events of an endless loop.
    private const int EventsOfLoopMax = 50;

    // Whenever the list reaches a multiple of this size, it looks for a node that floods the others with one request.
    private const int EventsBetweenFloodChecks = 40_000;

    private readonly List<TraceEvent> _events = [];
    private readonly DroppedEvents _dropped = new();

    // For each number that events refer to although it isn't in the list, the earlier number that they get instead.
    private readonly Dictionary<int, int> _substitutes = [];

    // The index of the first event that the kernel's current turn has recorded.
    private int _turnStart;

    public int NextNumber { get; private set; } = 1;

    public int TakeNumber() => NextNumber++;

    public void BeginTurn() => _turnStart = _events.Count;

    /// <summary>Appends an event that has already taken its number.</summary>
    public void Add(TraceEvent happened)
    {
        if (_events.Count >= limit)
            MakeRoom();
        else if ((_events.Count + 1) % EventsBetweenFloodChecks == 0 && Repetitions.EndInFlood(_events))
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

    /// <summary>Lets references to an event that isn't in the list lead to an earlier one, unless it is inserted later.</summary>
    public void AddSubstitute(int missing, int substitute) => _substitutes.Add(missing, substitute);

    /// <summary>Inserts an event that took its number earlier, at the place where it happened.</summary>
    public void Insert(TraceEvent happened)
    {
        int index = _events.FindLastIndex(other => other.Id < happened.Id && other.At <= happened.At) + 1;
        _events.Insert(index, happened);
        _substitutes.Remove(happened.Id);
        if (index < _turnStart)
            _turnStart++;
    }

    /// <summary>Returns the first event in which a node has taken part in the current turn; null if there is none.</summary>
    public TraceEvent? FirstOfTurn(string node) => _events.ElementAtOrDefault(IndexOfFirstInTurn(node));

    /// <summary>Inserts an event before all that its node did in this turn. Later events with the same cause get it as theirs.</summary>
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

    /// <summary>Maps the number that each event had during the run to its number in the result.</summary>
    public Dictionary<int, int> FinalNumbers()
    {
        var numbers = new Dictionary<int, int>(_events.Count);
        foreach (var happened in _events)
            numbers.Add(happened.Id, _dropped.Count + numbers.Count + 1);
        // A substitute can be missing itself. It has a lower number, so this order resolves it first.
        foreach (var (missing, substitute) in _substitutes.OrderBy(pair => pair.Key))
            numbers.Add(missing, numbers.GetValueOrDefault(substitute));
        return numbers;
    }

    /// <summary>Finds the last event whose number during the run was at most the given one, and returns its number in the result.</summary>
    public int FinalNumberUpTo(int number) => _dropped.Count + _events.FindLastIndex(happened => happened.Id <= number) + 1;

    /// <summary>Returns the events with their final numbers. A reference to a dropped event becomes <see cref="Trace.NoEvent"/>.</summary>
    /// <param name="iterationOf">Returns an event's final <see cref="TraceEvent.Iteration"/>.</param>
    public IReadOnlyList<TraceEvent> ToFinalList(Func<TraceEvent, long> iterationOf)
    {
        var numbers = FinalNumbers();
        var events = _events.ConvertAll(happened => happened with
        {
            Id = numbers[happened.Id],
            Iteration = iterationOf(happened),
            Cause = numbers.GetValueOrDefault(happened.Cause),
            Call = numbers.GetValueOrDefault(happened.Call),
            WrittenIn = numbers.GetValueOrDefault(happened.WrittenIn),
            Wait = happened.Wait is { } wait ? wait with { Event = numbers.GetValueOrDefault(wait.Event) } : null,
        });
        return _dropped.Count == 0 ? events : [.. SummarizeDropped(events[0].At), .. events];
    }

    private static TraceEvent Gap(TimeSpan at, int number, string text) =>
        TraceEvent.Of(at, "world", EventKind.Note, text) with { Id = number, Variant = EventVariant.Gap };

    // The summary takes the last numbers of the dropped events, so that the final list has no hole.
    private IEnumerable<TraceEvent> SummarizeDropped(TimeSpan firstKept)
    {
        var states = _dropped.LastStates();
        int gapNumber = _dropped.Count - states.Count;
        yield return Gap(TimeSpan.Zero, gapNumber, $"{_dropped.Count:N0} earlier events were dropped");
        foreach (var (index, state) in states.Index())
            yield return state with { At = firstKept, Id = gapNumber + 1 + index };
    }

    // Returns the end of the list if there is no such event. One without an incarnation, such as a loss, is not the node's own doing.
    private int IndexOfFirstInTurn(string node)
    {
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
        var (index, removed) = Repetitions.RemoveFrom(_events);
        if (removed == 0)
            return;
        string text = $"{removed:N0} events were dropped here, because nearly all of them repeat earlier ones";
        _events.Insert(index, Gap(_events[index - 1].At, TakeNumber(), text));
        _turnStart = Math.Max(0, _turnStart - removed + 1);
    }

    private void DropOldest(int count)
    {
        foreach (var happened in _events.Take(count))
            _dropped.Add(happened);
        _events.RemoveRange(0, count);
        _turnStart = Math.Max(0, _turnStart - count);
    }
}
