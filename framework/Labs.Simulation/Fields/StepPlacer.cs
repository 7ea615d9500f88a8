namespace Labs.Simulation;

/// <summary>Finds the event of each step, once the events have their final numbers.</summary>
/// <remarks>A step is what a node's code has changed in its fields in one go. It belongs to the event that started that code: for example,
/// a new term belongs to the arrival of the request whose handler has set it. A step without such an event is placed at the next event of
/// the run. Each event has two numbers, because the trace is renumbered after the run. A <see cref="RecordedStep"/> and each
/// <c>numberInRun</c> have those from during the run; all other numbers here are final.</remarks>
/// <param name="finalNumbers">The final number for each number that an event had during the run.</param>
internal sealed class StepPlacer(IReadOnlyList<TraceEvent> events, IReadOnlyDictionary<int, int> finalNumbers)
{
    private readonly Dictionary<string, int> _lastEventOfNode = [];

    // The index of the first event that is not earlier than the step. It only moves forward, because the steps come in order.
    private int _firstNotEarlier;

    /// <summary>Gives a step its event and its line. Call it for all steps in order.</summary>
    public FieldStep Place(RecordedStep recorded)
    {
        var step = recorded.Step;
        if (step.IsSummary)
            return step with { Event = events[^1].Id };

        var sinceInput = EventsSinceInput(recorded);
        var startingEvent = StartingEvent(recorded, sinceInput.FirstOrDefault());

        // A node's steps must keep their order, even if their causes came in another one.
        int number = Math.Max(startingEvent?.Id ?? FinalNumberFollowing(recorded), _lastEventOfNode.GetValueOrDefault(step.Node));
        _lastEventOfNode[step.Node] = number;
        return step with
        {
            Event = number,
            IsOfEvent = startingEvent?.Id == number,
            Source = step.Source ?? LineAmong(sinceInput),
        };
    }

    // 'first' is the first of EventsSinceInput. It wins if it has called the code, except at a node's start. Otherwise the cause of the
    // turn wins, if that is an event of this node at this instant. Otherwise 'first' is left, which may be null.
    private TraceEvent? StartingEvent(RecordedStep recorded, TraceEvent? first)
    {
        var step = recorded.Step;
        // The node has handed an entry of its log to the suite, which has then called the student's state machine.
        bool isEntryOfLog = first?.Event == EventKind.Call && step is { Applied: > 0, Method: not null };
        bool isCalledByFirst = !step.IsStart && (IsInput(first) || isEntryOfLog);
        if (isCalledByFirst)
            return first;
        // The end of a call or of a client's operation only queues the code, which runs in a later turn.
        return FindAtNode(recorded.Cause, step) ?? first;
    }

    // Returns the first line that has acted. A wait is skipped, because one for a lock comes before the work. A save gives its caller's
    // line, because one small method usually makes all saves.
    private static SourceLine? LineAmong(List<TraceEvent> happened)
    {
        var first = happened.Find(candidate => candidate.Source is not null && candidate.Event != EventKind.Waits);
        return first?.Event == EventKind.Save ? first.Caller ?? first.Source : first?.Source;
    }

    // An input calls the node's code: it is a request that arrives, or a call of a contract's method.
    private static bool IsInput(TraceEvent? happened) => happened?.Event is EventKind.Receive or EventKind.Enter;

    // The node's events in the step's turn, from the last one that has called its code.
    private List<TraceEvent> EventsSinceInput(RecordedStep recorded)
    {
        List<TraceEvent> found = [];
        for (int numberInRun = recorded.NextEvent - 1; numberInRun >= recorded.FirstEvent; numberInRun--)
        {
            if (FindAtNode(numberInRun, recorded.Step) is not { } happened)
                continue;
            found.Add(happened);
            if (IsInput(happened))
                break;
        }

        found.Reverse();
        return found;
    }

    // Returns null if the event was dropped, or is of another node or instant than the step.
    private TraceEvent? FindAtNode(int numberInRun, FieldStep step)
    {
        int finalNumber = finalNumbers.GetValueOrDefault(numberInRun);
        if (finalNumber == Trace.NoEvent)
            return null;
        // Final numbers count up along the list without holes.
        var happened = events.ElementAtOrDefault(finalNumber - events[0].Id);
        return happened?.Node == step.Node && happened.At == step.At ? happened : null;
    }

    // Returns the event after the last one that preceded the step's end. If that one was dropped, the step's time decides.
    private int FinalNumberFollowing(RecordedStep recorded)
    {
        while (_firstNotEarlier < events.Count - 1 && events[_firstNotEarlier].At < recorded.Step.At)
            _firstNotEarlier++;
        int afterPrevious = finalNumbers.GetValueOrDefault(recorded.NextEvent - 1) + 1;
        return Math.Clamp(afterPrevious, events[_firstNotEarlier].Id, events[^1].Id);
    }
}

/// <summary>A step, with the numbers that events had during the run.</summary>
/// <param name="Step">The step, without its event.</param>
/// <param name="FirstEvent">The first event of its turn.</param>
/// <param name="NextEvent">The first event after the step.</param>
/// <param name="Cause">The event that caused its turn.</param>
internal sealed record RecordedStep(FieldStep Step, int FirstEvent, int NextEvent, int Cause);
