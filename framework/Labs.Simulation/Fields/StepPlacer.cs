namespace Labs.Simulation;

/// <summary>Ties each step to an event of the run's result. A step is what a node's code has changed in its fields in one go.</summary>
/// <remarks>A step belongs to the event that started its code. For example, a new term belongs to the arrival of the request whose handler
/// has set it. A step without such an event, as in a timer's callback, is placed at the next event of the run.</remarks>
internal sealed class StepPlacer(RenumberedEvents events)
{
    private readonly Dictionary<string, int> _lastEventOfNode = [];

    /// <summary>Gives a step its event and its line. Call it for all steps in order.</summary>
    public FieldStep Place(RecordedStep recorded)
    {
        var step = recorded.Step;
        if (step.IsSummary)
            return step with { Event = events.Last.Id };

        var eventsOfStep = EventsOf(recorded);
        var startingEvent = StartingEvent(recorded, eventsOfStep.FirstOrDefault());
        int preferred = startingEvent?.Id ?? events.FinalNumberFollowing(recorded.NextEvent - 1, step.At);

        // A node's steps must keep their order, even if their causes came in another one.
        int number = Math.Max(preferred, _lastEventOfNode.GetValueOrDefault(step.Node));
        _lastEventOfNode[step.Node] = number;
        return step with
        {
            Event = number,
            IsOfEvent = startingEvent?.Id == number,
            Source = step.Source ?? FirstActingLine(eventsOfStep),
        };
    }

    // The node's events in the step's turn. One turn can have several inputs, and then the step's events begin at the last of them.
    private List<TraceEvent> EventsOf(RecordedStep recorded)
    {
        List<TraceEvent> found = [];
        for (int numberInRun = recorded.NextEvent - 1; numberInRun >= recorded.FirstEvent; numberInRun--)
        {
            if (FindAtNodeAndTimeOf(recorded.Step, numberInRun) is not { } happened)
                continue;
            found.Add(happened);
            if (IsInput(happened))
                break;
        }

        found.Reverse();
        return found;
    }

    private TraceEvent? StartingEvent(RecordedStep recorded, TraceEvent? firstOfStep)
    {
        if (firstOfStep is not null && HasCalledCode(firstOfStep, recorded.Step))
            return firstOfStep;
        // The end of a call or of a client's operation only queues the code, so it is the cause of the step's turn, and not part of it.
        return FindAtNodeAndTimeOf(recorded.Step, recorded.Cause) ?? firstOfStep;
    }

    private static bool HasCalledCode(TraceEvent happened, FieldStep step)
    {
        // The node has handed an entry of its log to the suite, which has then called the student's state machine.
        bool isEntryOfLog = happened.Event == EventKind.Call && step is { Applied: > 0, Method: not null };
        return !step.IsStart && (IsInput(happened) || isEntryOfLog);
    }

    // An input is a request that arrives, or a call of a contract's method.
    private static bool IsInput(TraceEvent happened) => happened.Event is EventKind.Receive or EventKind.Enter;

    // A wait is skipped, because one for a lock comes before the work. A save gives its caller's line, because one small method usually
    // makes all saves.
    private static SourceLine? FirstActingLine(List<TraceEvent> eventsOfStep)
    {
        var first = eventsOfStep.Find(happened => happened.Source is not null && happened.Event != EventKind.Waits);
        return first?.Event == EventKind.Save ? first.Caller ?? first.Source : first?.Source;
    }

    private TraceEvent? FindAtNodeAndTimeOf(FieldStep step, int numberInRun) =>
        events.Find(numberInRun) is { } happened && happened.Node == step.Node && happened.At == step.At ? happened : null;
}

/// <summary>A step that has no event yet, with the numbers that three events had during the run.</summary>
/// <param name="FirstEvent">The first event of its turn.</param>
/// <param name="NextEvent">The first event after the step.</param>
/// <param name="Cause">The event that caused its turn.</param>
internal sealed record RecordedStep(FieldStep Step, int FirstEvent, int NextEvent, int Cause);
