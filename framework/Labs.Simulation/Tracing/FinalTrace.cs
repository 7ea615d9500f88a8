namespace Labs.Simulation;

/// <summary>Turns the events that a run has recorded into the list that its result contains.</summary>
/// <remarks>
/// <para>Events refer to each other by number, for example to name their cause. During the run, numbers are handed out in the order of
/// recording, but events are also inserted and dropped. In the result, the numbers count up along the list without holes, so that a reader
/// of the list finds an event by its position. If the oldest events were dropped, the count begins after them.</para>
/// <para>A change must keep every reference right. So if you give <see cref="TraceEvent"/> another member that refers to an event,
/// translate it in <see cref="ToList"/>.</para>
/// </remarks>
internal sealed class FinalTrace(TraceList recorded)
{
    // Some events that are causes of others never enter the list. Each is mapped to its own cause, which references get instead.
    private readonly Dictionary<int, int> _substitutes = [];

    // For an event and a node, the first iteration of the event loop in which that node's code ran because of the event.
    private readonly Dictionary<(int Event, string Node), long> _firstReactions = [];

    public void AddSubstitute(int missing, int substitute) => _substitutes.Add(missing, substitute);

    public void RemoveSubstitute(int inserted) => _substitutes.Remove(inserted);

    /// <summary>Notes that a node's code runs because of an event, in an iteration of the event loop.</summary>
    public void NoteReaction(int cause, string node, long iteration) => _firstReactions.TryAdd((cause, node), iteration);

    /// <summary>Returns the events with their final numbers. A reference to a dropped event becomes <see cref="Trace.NoEvent"/>.</summary>
    public IReadOnlyList<TraceEvent> ToList()
    {
        var numbers = Numbers();
        var events = recorded.Events.ConvertAll(happened => happened with
        {
            Id = numbers[happened.Id],
            Iteration = IterationForDebugger(happened),
            Cause = numbers.GetValueOrDefault(happened.Cause),
            Call = numbers.GetValueOrDefault(happened.Call),
            WrittenIn = numbers.GetValueOrDefault(happened.WrittenIn),
            Wait = happened.Wait is { } wait ? wait with { Event = numbers.GetValueOrDefault(wait.Event) } : null,
        });
        return recorded.Dropped.Count == 0 ? events : [.. SummarizeDropped(timeOfFirstKept: events[0].At), .. events];
    }

    /// <summary>Maps the number that each event had during the run to its final number.</summary>
    public Dictionary<int, int> Numbers()
    {
        var numbers = new Dictionary<int, int>(recorded.Events.Count);
        foreach (var (index, happened) in recorded.Events.Index())
            numbers.Add(happened.Id, NumberAt(index));
        // A substitute can be missing itself. It has a lower number, so this order resolves it first.
        foreach (var (missing, substitute) in _substitutes.OrderBy(pair => pair.Key))
            numbers.Add(missing, numbers.GetValueOrDefault(substitute));
        return numbers;
    }

    /// <summary>Finds the last event whose number during the run was at most the given one, and returns its final number.</summary>
    public int NumberOfLastUpTo(int number) => NumberAt(recorded.Events.FindLastIndex(happened => happened.Id <= number));

    private int NumberAt(int index) => recorded.Dropped.Count + index + 1;

    // A debugger stops at an event's iteration. But the end of a call and the start of a client's operation only queue the code that
    // reacts to them, and the student wants to see that code.
    private long IterationForDebugger(TraceEvent happened) => happened.Event is EventKind.Answer or EventKind.Timeout or EventKind.Invoke
        ? _firstReactions.GetValueOrDefault((happened.Id, happened.Node), happened.Iteration)
        : happened.Iteration;

    // The summary is a note, and then one event with the state of each node. If 100 events were dropped, and two nodes have a state, the
    // summary gets the numbers 98 to 100, so that 101 follows it.
    private IEnumerable<TraceEvent> SummarizeDropped(TimeSpan timeOfFirstKept)
    {
        var states = recorded.Dropped.LastStates();
        int numberOfNote = recorded.Dropped.Count - states.Count;
        yield return TraceList.Gap(TimeSpan.Zero, numberOfNote, $"{recorded.Dropped.Count:N0} earlier events were dropped");
        foreach (var (index, state) in states.Index())
            yield return state with { At = timeOfFirstKept, Id = numberOfNote + 1 + index };
    }
}
