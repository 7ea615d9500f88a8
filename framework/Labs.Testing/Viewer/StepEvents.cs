using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses the event at which the HTML page of a run shows each change of the student's fields.</summary>
/// <remarks>The page shows two views of a node: its fields, and the state that the lab's tests expose, such as its role. They must change
/// at the same event. For example, a vote arrives and makes a server the leader. The new fields are recorded with the vote's arrival, but
/// the new role often gets a separate <see cref="EventKind.State"/> event just after it. So this class moves the change of the fields (a
/// <i>step</i>) to that event. Otherwise, the page would briefly show a role that contradicts the fields.</remarks>
internal sealed class StepEvents(RunIndex index)
{
    // State events with a CutOff report a change of the network, and are not the result of the node's code.
    private readonly ILookup<(string Node, TimeSpan At), TraceEvent> _stateEvents = index.Events
        .Where(happened => happened is { Event: EventKind.State, CutOff: null })
        .ToLookup(change => (change.Node, change.At));

    /// <summary>Returns the event that shows a node's state after it has handled an input, such as a message.</summary>
    /// <remarks>This is the input itself if it lists the changed values in its own <c>State</c> property, or if no separate State event
    /// belongs to it.</remarks>
    public TraceEvent ResultOf(TraceEvent input)
    {
        if (input.State is not null)
            return input;
        var atSameInstant = _stateEvents[(input.Node, input.At)];
        // A State event belongs to the input if the input caused it, or if both come from the same iteration of the event loop.
        return atSameInstant.FirstOrDefault(change => change.Cause == input.Id || change.Iteration == input.Iteration) ?? input;
    }

    /// <summary>Returns the steps, each moved to the event at which the page should show it.</summary>
    public IEnumerable<FieldStep> MoveToShownEvents(IEnumerable<FieldStep> steps)
    {
        Dictionary<string, int> lastEventByNode = [];
        foreach (var step in steps)
        {
            int eventId = step.Event;
            // IsOfEvent means that the step's event belongs to its code. Other steps, such as a timer's, are merely placed near an event.
            if (step.IsOfEvent && index.Find(eventId) is { } input)
                eventId = ResultOf(input).Id;
            // This pattern finds a step in which a state machine executes a command: the node has applied log entries, and the step began
            // with a method of the lab's interface. Such a step never moves to an earlier event, so that each command keeps its own event.
            if (step is { Applied: > 0, Method: not null })
                eventId = Math.Max(eventId, step.Event);
            // A node's steps must stay in order, so a step is never shown before the node's previous step.
            lastEventByNode[step.Node] = Math.Max(eventId, lastEventByNode.GetValueOrDefault(step.Node));
            yield return step with { Event = lastEventByNode[step.Node] };
        }
    }
}
