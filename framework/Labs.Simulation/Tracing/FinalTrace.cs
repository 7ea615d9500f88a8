namespace Labs.Simulation;

/// <summary>Renumbers the recorded events at the end of a run, so that code that reads the trace can find an event by its
/// position.</summary>
/// <remarks>
/// <para>Events refer to each other by number, for example to name their cause. During the run, events are also inserted and dropped, so
/// their numbers have holes and can be out of order, as in 1, 2, 9, 3. The final numbers are consecutive: 1, 2, 3, 4. If the oldest 100
/// events were dropped, the first surviving event gets 101, and a summary of the dropped events precedes it.</para>
/// <para>Every reference must be translated as well. If you give <see cref="TraceEvent"/> another member that holds an event's number,
/// translate it in <see cref="ToList"/>.</para>
/// </remarks>
internal sealed class FinalTrace(TraceList recorded)
{
    // A reserved event has a number, but enters the list only if the report needs it. It can still be the cause of other events. This maps
    // the number of each such missing event to the number of its own cause, its substitute, so that references skip over it.
    private readonly Dictionary<int, int> _substitutes = [];

    // For an event and a node, the first iteration of the event loop in which that node's code ran because of the event.
    private readonly Dictionary<(int Event, string Node), long> _firstReactions = [];

    public void AddSubstitute(int missing, int substitute) => _substitutes.Add(missing, substitute);

    /// <summary>Notes that a reserved event has entered the list after all, so that references to it stay as they are.</summary>
    public void RemoveSubstitute(int inserted) => _substitutes.Remove(inserted);

    /// <summary>Notes that a node's code reacts to an event in the given iteration of the event loop. Only the first reaction is
    /// kept.</summary>
    public void NoteReaction(int cause, string node, long iteration) => _firstReactions.TryAdd((cause, node), iteration);

    /// <summary>Returns the events with their final numbers. A reference to a dropped event becomes <see cref="Trace.NoEvent"/>.</summary>
    public IReadOnlyList<TraceEvent> ToList()
    {
        var numbers = MapToFinalNumbers();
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
    public Dictionary<int, int> MapToFinalNumbers()
    {
        var numbers = new Dictionary<int, int>(recorded.Events.Count);
        foreach (var (index, happened) in recorded.Events.Index())
            numbers.Add(happened.Id, NumberAt(index));
        // A substitute may itself be missing. Its number is lower than the number that it replaces, so ascending order resolves it first.
        foreach (var (missing, substitute) in _substitutes.OrderBy(pair => pair.Key))
            numbers.Add(missing, numbers.GetValueOrDefault(substitute));
        return numbers;
    }

    /// <summary>Translates a position in the trace, "after this event", to a final number, even if that event isn't in the list.</summary>
    public int NumberOfLastUpTo(int number) => NumberAt(recorded.Events.FindLastIndex(happened => happened.Id <= number));

    private int NumberAt(int index) => recorded.Dropped.Count + index + 1;

    // A student can replay a run and have the debugger stop in an event's iteration. But three kinds of events only queue the student's
    // code: a call's end with a reply (Answer) or without one (Timeout), and the start of a client's operation (Invoke). So these events
    // get the iteration in which that code runs.
    private long IterationForDebugger(TraceEvent happened) => happened.Event is EventKind.Answer or EventKind.Timeout or EventKind.Invoke
        ? _firstReactions.GetValueOrDefault((happened.Id, happened.Node), happened.Iteration)
        : happened.Iteration;

    // The summary is a note, and then one event for each active node with its last dropped state values, such as its term. If 100 events
    // were dropped, and two nodes have a state, the summary gets the numbers 98 to 100, so that 101 follows it.
    private IEnumerable<TraceEvent> SummarizeDropped(TimeSpan timeOfFirstKept)
    {
        var states = recorded.Dropped.LastStates();
        int numberOfNote = recorded.Dropped.Count - states.Count;
        yield return TraceList.Gap(TimeSpan.Zero, numberOfNote, $"{recorded.Dropped.Count:N0} earlier events were dropped");
        foreach (var (index, state) in states.Index())
            yield return state with { At = timeOfFirstKept, Id = numberOfNote + 1 + index };
    }
}
