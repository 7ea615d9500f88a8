using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the turn to which an event or a change of fields belongs.</summary>
/// <remarks>A turn's <i>input</i> is a request, a reply, a timeout, a start, or a call of one of the node's methods; a timer's has none.
/// The run doesn't record turns, so this class joins the events and steps that have the same node, time and input.</remarks>
internal sealed class TurnIndex(RunIndex index, FieldHistory fields)
{
    // An endless loop can have any number of events and steps at one instant.
    private const int LookBackMax = 500;

    private readonly Dictionary<int, TraceEvent?> _inputOfEvent = [];

    private readonly ILookup<(string Node, TimeSpan At), int> _stepIndexes = Enumerable.Range(0, fields.Steps.Count)
        .Where(stepIndex => !fields.Steps[stepIndex].IsSummary)
        .ToLookup(stepIndex => (fields.Steps[stepIndex].Node, fields.Steps[stepIndex].At));

    /// <summary>Returns the turn in which a node's event has happened.</summary>
    /// <remarks>Only this method looks through a queue of requests. So <see cref="At"/> may give the same turn another input.</remarks>
    public Turn Of(TraceEvent happened)
    {
        var input = InputOf(happened);
        return ThroughQueue(input, happened) ?? Create(happened.Node, happened.At, input, happened);
    }

    /// <summary>Returns the turn of a step.</summary>
    public Turn At(int stepIndex)
    {
        var step = fields.Steps[stepIndex];
        return Create(step.Node, step.At, InputOf(step), index.Find(step.Event) ?? index.Events[0]);
    }

    /// <summary>Lists a node's last turns that have changed a field before an event, the latest one first.</summary>
    public IEnumerable<Turn> Before(string node, TraceEvent happened)
    {
        if (!fields.IsWhole)
            return [];
        var stepIndexes = fields.StepIndexesOf(node).Where(stepIndex => fields.Steps[stepIndex].Event < happened.Id);
        return stepIndexes.Reverse().Take(LookBackMax).DistinctBy(stepIndex => fields.Steps[stepIndex].Event).Select(At);
    }

    /// <summary>Whether a turn has changed more than Booleans, times and tasks.</summary>
    public bool HasChanges(Turn turn) => FieldChange.In(turn, fields).Exists(change => !change.IsFlag);

    // A handler may only put its request into a queue. The first request wakes the loop, which then handles all that have arrived. So if
    // A and B arrive, and the loop then logs a line, the trace has A as that line's cause. The turn gets the last request of A's type, B,
    // as its input, and all steps since A. Returns null if the event is the handler's own, or if no second request has arrived.
    private Turn? ThroughQueue(TraceEvent? first, TraceEvent happened)
    {
        // The trace may put a change of state before the arrival that has caused it.
        if (first?.Event != EventKind.Receive || first.Activity == happened.Activity || happened.Id < first.Id)
            return null;
        var between = Enumerable.Range(first.Id + 1, Math.Min(happened.Id - first.Id, LookBackMax)).Select(index.Find);
        var last = between.LastOrDefault(next => next?.Event == EventKind.Receive && next.Node == first.Node && next.Type == first.Type);
        if (last is null)
            return null;
        var stepIndexes = _stepIndexes[(first.Node, first.At)]
            .Where(stepIndex => fields.Steps[stepIndex].Event >= first.Id && fields.Steps[stepIndex].Event <= happened.Id);
        return new Turn(first.Node, first.At, Input: last, Event: last, [.. stepIndexes]);
    }

    private Turn Create(string node, TimeSpan at, TraceEvent? input, TraceEvent shown)
    {
        var stepIndexes = _stepIndexes[(node, at)].Where(stepIndex => InputOf(fields.Steps[stepIndex])?.Id == input?.Id);
        return new Turn(node, at, input, input ?? shown, [.. stepIndexes]);
    }

    // A step has the input of its event. Only the step that constructs the node belongs to a start.
    private TraceEvent? InputOf(FieldStep step)
    {
        if (!step.IsOfEvent || index.Find(step.Event) is not { } happened)
            return null;
        if (!_inputOfEvent.ContainsKey(step.Event))
            _inputOfEvent[step.Event] = InputOf(happened);
        var input = _inputOfEvent[step.Event];
        return input?.Event == EventKind.Start && !step.IsStart ? null : input;
    }

    // The first of these that exists is the input: the event itself; the method that is running; the nearest input among the event's
    // causes at the same node and instant.
    private TraceEvent? InputOf(TraceEvent happened)
    {
        if (IsInput(happened))
            return happened;
        // The scenario's call returns directly after the method that it has called, and belongs to that method's turn.
        if (happened.Event == EventKind.Returned && index.Find(happened.Id - 1) is { Event: EventKind.Exit } exit)
            return InputOf(exit);
        var causes = index.CausesOf(happened).Take(LookBackMax).TakeWhile(cause => cause.At == happened.At && cause.Node == happened.Node);
        var input = EntryOfRunningMethod(happened) ?? causes.FirstOrDefault(IsInput);
        // What a constructor's tasks and timers do is not a part of the start.
        return input?.Event == EventKind.Start && input.Activity != happened.Activity ? null : input;
    }

    private static bool IsInput(TraceEvent happened) =>
        happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Timeout or EventKind.Start or EventKind.Enter;

    // A method's Enter is not among the causes of its events. So this searches the scheduler's iteration for one without an Exit.
    private TraceEvent? EntryOfRunningMethod(TraceEvent happened)
    {
        HashSet<string?> returned = [];
        for (int number = happened.Id - 1; number > happened.Id - LookBackMax; number--)
        {
            if (index.Find(number) is not { } earlier || earlier.Iteration != happened.Iteration)
                break;
            if (earlier.Event == EventKind.Exit)
                returned.Add(earlier.Type);
            if (earlier.Event == EventKind.Enter && earlier.Node == happened.Node && !returned.Contains(earlier.Type))
                return earlier;
        }

        return null;
    }
}
