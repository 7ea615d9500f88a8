using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Works out which message or call made a node change its fields, so that a failure report can say "on this request, the server
/// changed these values".</summary>
/// <remarks>
/// <para>A run records two separate lists: the trace of events, and the <i>steps</i>, each with the field changes of one uninterrupted
/// stretch of code. This class joins them. For example, a server does all this at one virtual instant:</para>
/// <code>
/// event 10: Receive Push       step 0: _highest 3 -> 7     recorded at event 10
/// event 11: Send, cause 10     step 1: _sent 0 -> 1        recorded at event 11
/// (a timer fires, no event)    step 2: _ticks 4 -> 5       only placed near event 11
/// </code>
/// <para>Following the causes back leads from steps 0 and 1 to event 10. That is their <i>input</i>: the event that made their code run.
/// Steps with the same node, time and input form a <i>turn</i>. So steps 0 and 1 are one turn, and step 2 is another, without input.</para>
/// <para><see cref="InputOfEvent"/> is the core, and its special cases rely on the order in which the simulator records events. A long
/// trace drops events, so any <c>index.Find</c> may return null. Check a change with <c>TrueRowTests</c> and
/// <c>QueuedMessageTests</c>.</para>
/// </remarks>
internal sealed class TurnIndex(RunIndex index, FieldHistory fields)
{
    // Bounds the searches below, because an endless loop can produce any number of events and steps at one instant.
    private const int LookBackMax = 500;

    private readonly Dictionary<int, TraceEvent?> _inputsByEventId = [];

    // Summary steps are left out. They lump together all changes after the recording has filled up, and so belong to no single turn.
    private readonly ILookup<(string Node, TimeSpan At), int> _stepIndexes = Enumerable.Range(0, fields.Steps.Count)
        .Where(stepIndex => !fields.Steps[stepIndex].IsSummary)
        .ToLookup(stepIndex => (fields.Steps[stepIndex].Node, fields.Steps[stepIndex].At));

    /// <summary>Returns the turn in which a node's event happened.</summary>
    /// <remarks>Use this to explain an action, such as a send, and <see cref="OfStep"/> to explain a change of fields. The two can disagree
    /// if a loop handles several queued requests at once. This method then credits the last request before the action. <see cref="OfStep"/>
    /// makes no such correction, and credits the request that woke the loop.</remarks>
    public InputTurn OfEvent(TraceEvent happened)
    {
        var input = InputOfEvent(happened);
        return TurnOfQueuedRequest(input, happened) ?? Create(happened.Node, happened.At, input, happened);
    }

    /// <summary>Like <see cref="OfEvent"/>, but if the node calls the suite while it handles an entry of a replicated log, returns only the
    /// handling of that entry. One message can bring many entries, and their changes say nothing about this call.</summary>
    public InputTurn OfAction(TraceEvent action)
    {
        var calling = _stepIndexes[(action.Node, action.At)].Where(stepIndex => fields.Steps[stepIndex].SuiteCalls.Contains(action.Id));
        return calling.Select(OfDelivery).FirstOrDefault() ?? OfEvent(action);
    }

    /// <summary>Returns the call that passes an entry or a snapshot to a node, given any of its steps; null for any other step.</summary>
    public InputTurn? OfDelivery(int stepIndex)
    {
        var step = fields.Steps[stepIndex];
        if (step.DeliveredTo is null || index.Find(step.Event) is not { } happened)
            return null;
        var stepIndexes = _stepIndexes[(step.Node, step.At)].Where(other => CallOf(fields.Steps[other]) == CallOf(step));
        return new InputTurn(step.Node, step.At, step.IsOfEvent ? happened : null, happened, [.. stepIndexes])
        {
            Delivery = step,
            BorrowsEvent = !step.IsOfEvent,
        };

        static (string?, int, int) CallOf(FieldStep step) => (step.DeliveredTo, step.Applied, step.Incarnation);
    }

    /// <summary>Returns the turn of a step.</summary>
    public InputTurn OfStep(int stepIndex)
    {
        var step = fields.Steps[stepIndex];
        var placed = index.Find(step.Event);
        // A change of the node's state is recorded only after the step that made it.
        bool isOwn = placed is not null && placed.At == step.At && (step.IsOfEvent || placed.Event == EventKind.State);
        // A turn without input still needs an event. If the trace has dropped the step's event, use the first event of the trace.
        return Create(step.Node, step.At, InputOfStep(step), placed ?? index.Events[0]) with { BorrowsEvent = !isOwn };
    }

    /// <summary>Lists the last turns in which a node changed a field before the given event, the latest first.</summary>
    /// <remarks>A turn is repeated if its steps were recorded at different events. The list is empty if the recording of fields stopped
    /// before the end of the run.</remarks>
    public IEnumerable<InputTurn> LastTurnsBefore(string node, TraceEvent happened)
    {
        if (!fields.IsRecordedToEnd)
            return [];
        var stepIndexes = fields.StepIndexesOf(node).Where(stepIndex => fields.Steps[stepIndex].Event < happened.Id);
        return stepIndexes.Reverse().Take(LookBackMax).DistinctBy(stepIndex => fields.Steps[stepIndex].Event).Select(OfStep);
    }

    /// <summary>Whether a turn changed anything other than Booleans, times and tasks, which change all the time.</summary>
    public bool HasNotableChanges(InputTurn turn) => FieldChange.ListInTurn(turn, fields).Exists(change => !change.IsRoutine);

    // Handles the one case in which a turn spans several inputs, that of a server whose handlers only put requests into a queue:
    // 1. Vote A ('first') arrives, and its handler wakes the server's loop.
    // 2. Vote B arrives before the loop has run.
    // 3. The loop counts both votes, and announces that it has won ('happened').
    // The causes lead to A, although it took B to win. So assume that the last request of the same type was decisive, and give its turn all
    // steps since A. Returns null in any other situation.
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

    // Collects a turn's steps. A null input means a timer or an unknown input, so all such steps of a node at one instant share a turn.
    private InputTurn Create(string node, TimeSpan at, TraceEvent? input, TraceEvent fallbackEvent)
    {
        var stepIndexes = _stepIndexes[(node, at)].Where(stepIndex => InputOfStep(fields.Steps[stepIndex])?.Id == input?.Id);
        return new InputTurn(node, at, input, input ?? fallbackEvent, [.. stepIndexes]);
    }

    // Returns the input of the event at which a step was recorded, or null if the step has no known input.
    private TraceEvent? InputOfStep(FieldStep step)
    {
        // Like step 2 in the example, a step may only have been placed near an unrelated event, whose input is not the step's.
        if (!step.IsOfEvent || index.Find(step.Event) is not { } happened)
            return null;
        if (step.IsAfterCall)
            return InputAround(happened);
        if (!_inputsByEventId.ContainsKey(step.Event))
            _inputsByEventId[step.Event] = InputOfEvent(happened);
        var input = _inputsByEventId[step.Event];
        // Only the step that constructs the node belongs to its start. This depends on the step, so it can't be cached by event.
        return input?.Event == EventKind.Start && !step.IsStart ? null : input;
    }

    // An event's input is the first of these that exists:
    // 1. the event itself, if it is an input;
    // 2. the call of the node's method that is running;
    // 3. the nearest input in the event's chain of causes, at the same node and instant.
    private TraceEvent? InputOfEvent(TraceEvent happened)
    {
        if (IsInput(happened))
            return happened;
        // The scenario's call returns (Returned) right after the node's method does (Exit), and belongs to that method's turn.
        if (happened.Event == EventKind.Returned && index.Find(happened.Id - 1) is { Event: EventKind.Exit } exit)
            return InputOfEvent(exit);
        return InputAround(happened);
    }

    private TraceEvent? InputAround(TraceEvent happened)
    {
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
    // backwards through the current iteration of the event loop for an Enter that has no Exit yet. Exits are matched only by the method's
    // name (Type). So after a nested call of the same name has returned, even on another node, the outer call is missed.
    private TraceEvent? EntryOfRunningMethod(TraceEvent happened)
    {
        HashSet<string?> exitedMethods = [];
        for (int id = happened.Id - 1; id > happened.Id - LookBackMax; id--)
        {
            if (index.Find(id) is not { } earlier || earlier.Iteration != happened.Iteration)
                break;
            if (earlier.Event == EventKind.Exit)
                exitedMethods.Add(earlier.Type);
            // A call without a result has no Exit, but its Enter may name its last event.
            bool hasReturned = exitedMethods.Contains(earlier.Type) || earlier.Wait?.Event < happened.Id;
            if (earlier.Event == EventKind.Enter && earlier.Node == happened.Node && !hasReturned)
                return earlier;
        }

        return null;
    }
}
