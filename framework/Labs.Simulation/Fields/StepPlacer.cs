namespace Labs.Simulation;

/// <summary>Attaches each recorded step to a trace event, so that a failure report can show changes of fields on its timeline.</summary>
/// <remarks>
/// <para>A <i>step</i> is what one uninterrupted stretch of a node's code has changed in its fields. A <i>turn</i>, the node's code from
/// one <c>await</c> to the next, consists of one or more steps.</para>
/// <para>A step belongs to the event that started its code. For example, a new term belongs to the arrival of the request whose handler set
/// it. A step without such an event, as in a timer's callback, is placed at the next event of the run.</para>
/// <para>Don't mix the two numberings of events. A <see cref="RecordedStep"/> holds the numbers from during the run, and <c>events</c> is
/// searched by those. An event's <c>Id</c> and a step's <c>Event</c> are final numbers, given after events were dropped or inserted.</para>
/// </remarks>
internal sealed class StepPlacer(RenumberedEvents events)
{
    private readonly Dictionary<string, int> _lastEventOfNode = [];

    /// <summary>Returns the step with its event and source line filled in. Steps must be passed in the order in which they were
    /// recorded.</summary>
    public FieldStep Place(RecordedStep recorded)
    {
        var step = recorded.Step;
        // After the recorder has reached its limits, one summary step for each node holds the values at the end of the run.
        if (step.IsSummary)
            return step with { Event = events.Last.Id };

        var eventsOfStep = EventsOf(recorded);
        var startingEvent = StartingEvent(recorded, eventsOfStep.FirstOrDefault());
        // Without a starting event, take the first event that follows the step and is not earlier in time, or else the run's last event.
        int preferred = startingEvent?.Id ?? events.FinalNumberFollowing(recorded.NextEvent - 1, step.At);

        // A node's steps must stay in order, even if the events that caused them happened in a different order.
        int number = Math.Max(preferred, _lastEventOfNode.GetValueOrDefault(step.Node));
        _lastEventOfNode[step.Node] = number;
        return step with
        {
            Event = number,
            IsOfEvent = startingEvent?.Id == number,
            IsAfterCall = events.Find(recorded.EndedCall)?.Id == number,
            Source = step.Source ?? RepresentativeLine(eventsOfStep),
            Origin = events.Find(step.Origin)?.Id ?? Trace.NoEvent,
            SuiteCalls = [.. step.SuiteCalls.Select(events.Find).OfType<TraceEvent>().Select(call => call.Id)],
        };
    }

    // Lists the events that the node recorded in the step's turn, up to the end of the step. A turn can have several inputs, each of which
    // starts a step, so the search goes backwards and stops at the latest input.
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

    // Returns the event that started the step's code or, failing that, the step's first event; null if there is neither.
    private TraceEvent? StartingEvent(RecordedStep recorded, TraceEvent? firstOfStep)
    {
        if (firstOfStep is not null && DirectlyInvokedStep(firstOfStep, recorded.Step))
            return firstOfStep;
        // An event such as the end of a remote call only queues the code. That event is the turn's cause, and not one of its own events.
        return FindAtNodeAndTimeOf(recorded.Step, recorded.Cause) ?? firstOfStep;
    }

    private static bool DirectlyInvokedStep(TraceEvent happened, FieldStep step)
    {
        // A Call event is a call from the node to the test suite. It starts a step in this sequence:
        // 1. The node delivers an entry of the replicated log to the suite, which is the Call.
        // 2. The suite notes the entry's index (Applied).
        // 3. The suite passes the entry to a method of the student's state machine (Method).
        bool deliversLogEntry = happened.Event == EventKind.Call && step is { Applied: > 0, Method: not null };
        return !step.IsStart && (IsInput(happened) || deliversLogEntry);
    }

    // An input is the arrival of a request (Receive), or a call into the student's code through one of the lab's interfaces (Enter).
    private static bool IsInput(TraceEvent happened) => happened.Event is EventKind.Receive or EventKind.Enter;

    // Picks a source line to represent the step: that of its first event with a line. Waits are skipped, because a wait for a lock precedes
    // the real work. So are saves, because they usually all go through one small helper.
    private static SourceLine? RepresentativeLine(List<TraceEvent> eventsOfStep) =>
        eventsOfStep.Find(happened => happened is { Source: not null, Event: not (EventKind.Waits or EventKind.Save) })?.Source;

    // Returns null if the event was dropped from the trace, or happened on another node or at another time than the step.
    private TraceEvent? FindAtNodeAndTimeOf(FieldStep step, int numberInRun) =>
        events.Find(numberInRun) is { } happened && happened.Node == step.Node && happened.At == step.At ? happened : null;
}

/// <summary>A step that is not yet attached to an event. Its event numbers are those from during the run, before the trace was
/// renumbered.</summary>
/// <param name="FirstEvent">The first event of the step's turn.</param>
/// <param name="NextEvent">The first event after the step.</param>
/// <param name="Cause">The event that caused the step's turn.</param>
/// <param name="EndedCall">The Enter event of the last call that is known to have returned before the step; 0 if there is none.</param>
internal sealed record RecordedStep(FieldStep Step, int FirstEvent, int NextEvent, int Cause, int EndedCall);
