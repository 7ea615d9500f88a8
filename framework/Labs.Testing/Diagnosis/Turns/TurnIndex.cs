using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Reconstructs the <see cref="InputTurn"/> to which an event or a change of fields belongs, so that a failure report can say "on
/// this input, the node changed these fields".</summary>
/// <remarks>
/// <para>A run doesn't record turns. It records two separate lists:</para>
/// <list type="bullet">
/// <item>The trace of events, in <c>index</c>. IDs count up in the order of the trace, and an event can name an earlier one as its cause.
/// A long trace drops events, so <c>index.Find</c> may return null.</item>
/// <item>The <i>steps</i>, in <c>fields</c>. A step holds the field changes that a node made without pausing. Its
/// <see cref="FieldStep.Event"/> is the ID of the first event after which the node has the new values.</item>
/// </list>
/// <para>This class finds the <i>input</i> that made the code of an event or a step run. A turn consists of the steps with the same node,
/// virtual time and input. Code that a timer runs has no input.</para>
/// </remarks>
internal sealed class TurnIndex(RunIndex index, FieldHistory fields)
{
    // Bounds the searches below, because an endless loop can produce any number of events and steps at one instant.
    private const int LookBackMax = 500;

    // Caches inputs by event ID.
    private readonly Dictionary<int, TraceEvent?> _inputOfEvent = [];

    // Summary steps are left out. They lump together all changes after the recording has filled up, and so belong to no single turn.
    private readonly ILookup<(string Node, TimeSpan At), int> _stepIndexes = Enumerable.Range(0, fields.Steps.Count)
        .Where(stepIndex => !fields.Steps[stepIndex].IsSummary)
        .ToLookup(stepIndex => (fields.Steps[stepIndex].Node, fields.Steps[stepIndex].At));

    /// <summary>Returns the turn in which a node's event happened.</summary>
    /// <remarks>Only this method corrects the input of queued requests, so <see cref="OfStep"/> may attribute the same work to another
    /// input.</remarks>
    public InputTurn OfEvent(TraceEvent happened)
    {
        var input = InputOf(happened);
        return TurnOfQueuedRequest(input, happened) ?? Create(happened.Node, happened.At, input, happened);
    }

    /// <summary>Returns the turn of a step.</summary>
    public InputTurn OfStep(int stepIndex)
    {
        var step = fields.Steps[stepIndex];
        // A turn must have an event. If the trace has dropped the step's event, the first event of the trace serves as a placeholder.
        return Create(step.Node, step.At, InputOf(step), index.Find(step.Event) ?? index.Events[0]);
    }

    /// <summary>Lists the last turns in which a node changed a field before the given event, the latest first.</summary>
    /// <remarks>The list is empty if the recording of fields stopped before the end of the run.</remarks>
    public IEnumerable<InputTurn> LastTurnsBefore(string node, TraceEvent happened)
    {
        if (!fields.IsRecordedToEnd)
            return [];
        var stepIndexes = fields.StepIndexesOf(node).Where(stepIndex => fields.Steps[stepIndex].Event < happened.Id);
        return stepIndexes.Reverse().Take(LookBackMax).DistinctBy(stepIndex => fields.Steps[stepIndex].Event).Select(OfStep);
    }

    /// <summary>Whether a turn changed anything other than Booleans, times and tasks, which change all the time.</summary>
    public bool HasNotableChanges(InputTurn turn) => FieldChange.ListInTurn(turn, fields).Exists(change => !change.IsRoutine);

    // Corrects the input for a server whose handlers only put requests into a queue:
    // 1. Request A arrives, and its handler wakes the server's loop.
    // 2. Request B, of the same type, arrives before the loop has run.
    // 3. The loop handles both requests, and produces the event 'happened'.
    // The event's causes lead to A ('first'). The corrected turn has the last such request, B, as its input, and all steps since A.
    // Returns null if no correction is needed.
    private InputTurn? TurnOfQueuedRequest(TraceEvent? first, TraceEvent happened)
    {
        // An activity is a logical thread. If the event has the request's activity, the handler itself produced it, and not a loop. The
        // IDs are compared because the trace may list a change of state before the arrival that caused it.
        if (first?.Event != EventKind.Receive || first.Activity == happened.Activity || happened.Id < first.Id)
            return null;
        var between = Enumerable.Range(first.Id + 1, Math.Min(happened.Id - first.Id, LookBackMax)).Select(index.Find);
        var last = between.LastOrDefault(next => next?.Event == EventKind.Receive && next.Node == first.Node && next.Type == first.Type);
        if (last is null)
            return null;
        var stepIndexes = _stepIndexes[(first.Node, first.At)]
            .Where(stepIndex => fields.Steps[stepIndex].Event >= first.Id && fields.Steps[stepIndex].Event <= happened.Id);
        return new InputTurn(first.Node, first.At, Input: last, Event: last, [.. stepIndexes]);
    }

    private InputTurn Create(string node, TimeSpan at, TraceEvent? input, TraceEvent fallbackEvent)
    {
        var stepIndexes = _stepIndexes[(node, at)].Where(stepIndex => InputOf(fields.Steps[stepIndex])?.Id == input?.Id);
        return new InputTurn(node, at, input, input ?? fallbackEvent, [.. stepIndexes]);
    }

    // A step normally has the input of its event. But code that records no event is only placed at a nearby one (IsOfEvent is false), so
    // its input is unknown. And the node's start is the input only of the step that constructs the node (IsStart).
    private TraceEvent? InputOf(FieldStep step)
    {
        if (!step.IsOfEvent || index.Find(step.Event) is not { } happened)
            return null;
        if (!_inputOfEvent.ContainsKey(step.Event))
            _inputOfEvent[step.Event] = InputOf(happened);
        var input = _inputOfEvent[step.Event];
        return input?.Event == EventKind.Start && !step.IsStart ? null : input;
    }

    // An event's input is the first of these that exists:
    // 1. the event itself, if it is an input;
    // 2. the call of the node's method that is running;
    // 3. the nearest input in the event's chain of causes, at the same node and instant.
    private TraceEvent? InputOf(TraceEvent happened)
    {
        if (IsInput(happened))
            return happened;
        // The scenario's call returns (Returned) right after the node's method does (Exit), and belongs to that method's turn.
        if (happened.Event == EventKind.Returned && index.Find(happened.Id - 1) is { Event: EventKind.Exit } exit)
            return InputOf(exit);
        var causes = index.CausesOf(happened).Take(LookBackMax).TakeWhile(cause => cause.At == happened.At && cause.Node == happened.Node);
        var input = EntryOfRunningMethod(happened) ?? causes.FirstOrDefault(IsInput);
        // Tasks and timers that a constructor starts are separate activities, and are not part of the node's start.
        return input?.Event == EventKind.Start && input.Activity != happened.Activity ? null : input;
    }

    // A request arrives (Receive), a reply arrives (Answer), a request gets no reply (Timeout), the node starts or restarts (Start), or
    // the suite or another lab's code calls a method of the node (Enter).
    private static bool IsInput(TraceEvent happened) =>
        happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Timeout or EventKind.Start or EventKind.Enter;

    // Returns the Enter event of the method that is running, or null. An Enter is not among the causes of its method's events, so scan
    // backwards through the current iteration of the event loop for an Enter that has no Exit yet. Type is the method's name.
    private TraceEvent? EntryOfRunningMethod(TraceEvent happened)
    {
        HashSet<string?> exitedMethods = [];
        for (int id = happened.Id - 1; id > happened.Id - LookBackMax; id--)
        {
            if (index.Find(id) is not { } earlier || earlier.Iteration != happened.Iteration)
                break;
            if (earlier.Event == EventKind.Exit)
                exitedMethods.Add(earlier.Type);
            if (earlier.Event == EventKind.Enter && earlier.Node == happened.Node && !exitedMethods.Contains(earlier.Type))
                return earlier;
        }

        return null;
    }
}
