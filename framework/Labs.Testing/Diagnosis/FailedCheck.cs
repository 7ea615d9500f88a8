using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the events and the operation that a failed check is about, for <see cref="FailureScene"/>.</summary>
/// <remarks>The three events of a failure can be far apart. For example, a server changes its state (the offending event), a probe shows
/// that this state is wrong (the first symptom), and seconds later a check of the scenario fails (the failure event).</remarks>
internal sealed class FailedCheck
{
    private readonly RunResult _run;
    private readonly RunIndex _index;

    public FailedCheck(RunResult run)
    {
        _run = run;
        _index = RunIndex.Of(run);
        // Each search uses the results of those above it.
        FailureEvent = _index.Last(EventKind.Failure) ?? _index.Events[^1];
        Citations = [.. FindCitations()];
        WrongOperation = FindWrongOperation();
        FirstSymptom = FindFirstSymptom();
    }

    /// <summary>The event in which the run has failed; the last event if there is none.</summary>
    public TraceEvent FailureEvent { get; }

    /// <summary>The nodes' events to which the check has referred, the latest one first.</summary>
    public IReadOnlyList<Citation> Citations { get; }

    /// <summary>The operation whose result the check has refused; null if there is none.</summary>
    public TracedOperation? WrongOperation { get; }

    /// <summary>The wrong state that a probe showed before the failure, or the wrong result of a client, or else the failure.</summary>
    public TraceEvent FirstSymptom { get; }

    private bool HasEarlierSymptom => FirstSymptom != FailureEvent;

    /// <summary>Returns the event of a node that has led to the first symptom; null if there is none, as after a budget.</summary>
    public TraceEvent? FindOffendingEvent()
    {
        if (_run.Failure is null || (_run.Failure.Kind == FailureKind.Budget && !HasEarlierSymptom))
            return null;
        if (!HasEarlierSymptom && Citations.Count > 0)
            return Citations[0].Event;

        // Only the causes at the symptom's instant count, up to a deviation. After a wait of the scenario, earlier ones are a coincidence.
        var directCauses = _index.CausesOf(FirstSymptom).Prepend(FirstSymptom)
            .TakeWhile(cause => cause.At == FirstSymptom.At && cause.Event != EventKind.Deviates);
        var justBefore = _index.Events.Where(other => other.Iteration == FirstSymptom.Iteration && other.Id < FirstSymptom.Id);
        return directCauses.FirstOrDefault(TracedEvents.IsAtNode) ?? justBefore.LastOrDefault(TracedEvents.IsAtNode) ?? WrongOperation?.End;
    }

    public TraceEvent? FindThrow()
    {
        if (_run.Failure is not { Kind: FailureKind.Exception, Place: { } place })
            return null;
        var line = new SourceLine(place.File, place.Line);
        // If the student's line has called a lab's contract, the event has the contract's line, and only its time identifies it.
        return _index.Events.LastOrDefault(thrown => thrown.Event == EventKind.Throw && thrown.Source == line)
            ?? ExceptionFinder.LastIn(_index.Events.Where(other => other.At == FailureEvent.At && other.Id < FailureEvent.Id));
    }

    // To cite an event, a check records a note whose cause is that event.
    private IEnumerable<Citation> FindCitations() =>
        from note in _index.Events
        where note.Variant == EventVariant.Citation && note.At == FailureEvent.At && note.Id < FailureEvent.Id
        let cited = _index.CauseOf(note)
        where cited is not null && cited.IsAtNode()
        orderby cited.Id descending
        select new Citation(cited, cited.Variant == EventVariant.Declared ? cited.Type : note.Value);

    private TracedOperation? FindWrongOperation()
    {
        // The suite marks a client's wrong result with a Conflict, and that of the scenario's own call with a Returned.
        if ((_index.Last(EventKind.Conflict) ?? _index.Last(EventKind.Returned)) is { } mark)
            return OperationOf(mark);

        // Without a mark, a safety check that cites nothing is about the result that has come just before it, if there is one.
        if (_run.Failure?.Kind != FailureKind.Safety || Citations.Count > 0)
            return null;
        var cause = _index.CauseOf(FailureEvent);
        if (cause?.Event == EventKind.Return && cause.At == FailureEvent.At)
            return OperationOf(cause);
        bool followsCallOfSuite = cause?.Event == EventKind.Call;
        return followsCallOfSuite ? null : UnrecordedOperation();
    }

    private TracedOperation? OperationOf(TraceEvent happened) =>
        _index.Operations.FirstOrDefault(operation => operation.Begin.Id == happened.Call);

    // Makes an operation from a method's Enter and Exit. Its result is known to be the checked one only if no other method has returned at
    // this instant, and if the return and the failure have the same cause.
    private TracedOperation? UnrecordedOperation()
    {
        var exits = _index.Events.Where(happened => happened.Event == EventKind.Exit && happened.At == FailureEvent.At).ToList();
        if (exits is not [{ Value: not null } exit] || exit.Cause != FailureEvent.Cause)
            return null;
        var entries = _index.Events.Where(happened => happened.Event == EventKind.Enter && happened.Activity == exit.Activity);
        var entry = entries.LastOrDefault(happened => happened.Type == exit.Type);
        return entry is null ? null : new TracedOperation(entry) { End = exit };
    }

    private TraceEvent FindFirstSymptom()
    {
        if (_run.Failure?.Cause is not null && _index.Last(EventKind.Explanation) is { } wrongState)
            return wrongState;
        // The suite may check a client's result much later.
        if (FailureEvent.Event == EventKind.Failure && WrongOperation is { IsWrong: true, End: { Event: EventKind.Return } wrongResult })
            return wrongResult;
        return FailureEvent;
    }
}

/// <summary>An event to which a failed check has referred, and the command or value that it is about, if there is one.</summary>
internal sealed record Citation(TraceEvent Event, string? Value);
