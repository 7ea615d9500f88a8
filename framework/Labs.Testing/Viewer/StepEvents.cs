using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses the event at which a picture shows each change of fields.</summary>
/// <remarks>The state that a suite shows often changes in an event of its own, just after the message that caused it. The fields must
/// change at that same event, or the picture would show a leader whose fields say that it follows.</remarks>
internal sealed class StepEvents(RunIndex index)
{
    private readonly ILookup<(string Node, TimeSpan At), TraceEvent> _changes = index.Events
        .Where(happened => happened is { Event: EventKind.State, CutOff: null })
        .ToLookup(change => (change.Node, change.At));

    /// <summary>Returns the event that shows the result of a node's turn, given the event that began the turn.</summary>
    public TraceEvent ResultOf(TraceEvent input)
    {
        if (input.State is not null)
            return input;
        var changes = _changes[(input.Node, input.At)];
        return changes.FirstOrDefault(change => change.Cause == input.Id || change.Iteration == input.Iteration) ?? input;
    }

    /// <summary>Moves steps to these events. The steps of each node keep their order.</summary>
    public IEnumerable<FieldStep> Place(IEnumerable<FieldStep> steps)
    {
        Dictionary<string, int> last = [];
        foreach (var step in steps)
        {
            int number = step.Event;
            if (step.IsOfEvent && index.Find(number) is { } input)
                number = ResultOf(input).Id;
            // Each command of a state machine keeps its own event.
            if (step is { Applied: > 0, Method: not null })
                number = Math.Max(number, step.Event);
            last[step.Node] = Math.Max(number, last.GetValueOrDefault(step.Node));
            yield return step with { Event = last[step.Node] };
        }
    }
}
