namespace Labs.Simulation;

/// <summary>Finds the event of each step, once the events have their final numbers.</summary>
/// <param name="events">The run's events.</param>
/// <param name="finalNumbers">The final number for each number that an event had during the run.</param>
internal sealed class StepPlacer(IReadOnlyList<TraceEvent> events, IReadOnlyDictionary<int, int> finalNumbers)
{
    private readonly Dictionary<string, int> _lastEvents = [];
    private int _firstNotEarlier;

    /// <summary>Gives a step its event and its line. Call it for all steps in order.</summary>
    public FieldStep Place(RecordedStep recorded)
    {
        var step = recorded.Step;
        if (step.IsSummary)
            return step with { Event = events[^1].Id };

        var sinceInput = EventsSinceInput(recorded);
        var first = sinceInput.FirstOrDefault();
        bool isEntryOfLog = first?.Event == EventKind.Call && step is { Applied: > 0, Method: not null };
        // The end of a call or of a client's operation only queues the code, which runs in a later turn.
        bool isCalledByFirst = !step.IsStart && (IsInput(first) || isEntryOfLog);
        var own = isCalledByFirst ? first : FindAtNode(recorded.Cause, step) ?? first;

        // A node's steps must keep their order, even if their causes came in another one.
        int number = Math.Max(own?.Id ?? NextEvent(recorded), _lastEvents.GetValueOrDefault(step.Node));
        _lastEvents[step.Node] = number;
        return step with
        {
            Event = number,
            IsOfEvent = own?.Id == number,
            Source = step.Source ?? LineAmong(sinceInput),
        };
    }

    // One small method usually makes all saves, and a wait for a lock comes before the work, so their own lines say little.
    private static SourceLine? LineAmong(List<TraceEvent> happened)
    {
        var first = happened.Find(one => one.Source is not null && one.Event != EventKind.Waits);
        return first?.Event == EventKind.Save ? first.Caller ?? first.Source : first?.Source;
    }

    private static bool IsInput(TraceEvent? happened) => happened?.Event is EventKind.Receive or EventKind.Enter;

    // The node's events in the step's turn, from the last one that has called its code.
    private List<TraceEvent> EventsSinceInput(RecordedStep recorded)
    {
        List<TraceEvent> found = [];
        for (int number = recorded.NextEvent - 1; number >= recorded.FirstEvent; number--)
        {
            if (FindAtNode(number, recorded.Step) is not { } happened)
                continue;
            found.Add(happened);
            if (IsInput(happened))
                break;
        }

        found.Reverse();
        return found;
    }

    private TraceEvent? FindAtNode(int numberInRun, FieldStep step)
    {
        var happened = events.ElementAtOrDefault(finalNumbers.GetValueOrDefault(numberInRun) - events[0].Id);
        return happened?.Node == step.Node && happened.At == step.At ? happened : null;
    }

    private int NextEvent(RecordedStep recorded)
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
