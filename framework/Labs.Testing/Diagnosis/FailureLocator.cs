using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Searches the trace of a failed run for the events and the client operation that the failed check is about.</summary>
/// <remarks>
/// <para>A check often fails long after the mistake was made, so this class tells three events apart. For example, a server corrupts its
/// state (the <i>offending event</i>). A <i>probe</i>, the student's optional hook for exposing state, shows the wrong state (the <i>first
/// symptom</i>). Seconds later, a check of the scenario fails (the <i>failure event</i>).</para>
/// <para>A check can point to the events it objects to by <i>citing</i> them. Where it doesn't, they are inferred from the trace. Events
/// are numbered in order (<c>Id</c>), and many can share a virtual time (<c>At</c>). An event's <i>cause</i> is the event that led to it:
/// for a message's arrival the sending, and otherwise the event at which the code was called or began to wait. <c>IsAtNode</c> is true for
/// events on servers and clients, and false for those of the scenario and the network.</para>
/// </remarks>
internal sealed class FailureLocator
{
    private readonly RunResult _run;
    private readonly RunIndex _index;

    public FailureLocator(RunResult run)
    {
        _run = run;
        _index = RunIndex.Of(run);
        // The order matters: each step uses properties that were set before it.
        FailureEvent = _index.Last(EventKind.Failure) ?? _index.Events[^1];
        Citations = [.. FindCitations()];
        WrongOperation = FindWrongOperation();
        FirstSymptom = FindFirstSymptom();
    }

    /// <summary>The event that records the failure or, if there is none, the last event of the trace.</summary>
    public TraceEvent FailureEvent { get; }

    /// <summary>The events on servers or clients that the check cited, the latest first.</summary>
    public IReadOnlyList<Citation> Citations { get; }

    /// <summary>The operation whose result the check rejected, or null if none is known.</summary>
    public TracedOperation? WrongOperation { get; }

    /// <summary>The first sign of trouble: a wrong state shown by a probe, or else the return of a wrong result to a client, or else the
    /// failure event itself.</summary>
    public TraceEvent FirstSymptom { get; }

    private bool HasEarlierSymptom => FirstSymptom != FailureEvent;

    /// <summary>Returns the event on a server or client that led to the first symptom, or null if there is none. A run that merely exceeded
    /// a budget, such as a limit on messages, has no single event to blame.</summary>
    public TraceEvent? FindOffendingEvent()
    {
        if (_run.Failure is null || (_run.Failure.Kind == FailureKind.Budget && !HasEarlierSymptom))
            return null;
        if (!HasEarlierSymptom && Citations.Count > 0)
            return Citations[0].Event;

        // Follow the symptom's causes back, but only within the same instant, and not past a Deviates event (an injected fault, a delay, or
        // a step of a randomized test). An earlier cause is just what happened to precede a wait of the scenario.
        var directCauses = _index.CausesOf(FirstSymptom).Prepend(FirstSymptom)
            .TakeWhile(cause => cause.At == FirstSymptom.At && cause.Event != EventKind.Deviates);
        // Failing that, take the last thing that a node did in the same iteration of the simulator's event loop.
        var earlierInIteration = _index.Events.Where(other => other.Iteration == FirstSymptom.Iteration && other.Id < FirstSymptom.Id);
        return directCauses.FirstOrDefault(TracedEvents.IsAtNode)
            ?? earlierInIteration.LastOrDefault(TracedEvents.IsAtNode)
            ?? WrongOperation?.End;
    }

    /// <summary>Returns the event that threw the exception which failed the run, or null if the run failed otherwise or no such event is
    /// found.</summary>
    public TraceEvent? FindThrow()
    {
        if (_run.Failure is not { Kind: FailureKind.Exception, Place: { } place })
            return null;
        var line = new SourceLine(place.File, place.Line);
        // Failure.Place is the student's line. If that line called the lab's API, which threw, the event has the API's line instead. Then
        // only the event's time identifies it.
        return _index.Events.LastOrDefault(thrown => thrown.Event == EventKind.Throw && thrown.Source == line)
            ?? ExceptionFinder.FindLastThrow(_index.Events.Where(other => other.At == FailureEvent.At && other.Id < FailureEvent.Id));
    }

    // A check cites an event by recording a note whose cause is that event. The command or value in question is normally in the note. But a
    // Declared event, which belongs to a protocol whose tests are generated from a specification, has the value in its own Type.
    private IEnumerable<Citation> FindCitations() =>
        from note in _index.Events
        where note.Variant == EventVariant.Citation && note.At == FailureEvent.At && note.Id < FailureEvent.Id
        let cited = _index.CauseOf(note)
        where cited is not null && cited.IsAtNode()
        orderby cited.Id descending
        select new Citation(cited, cited.Variant == EventVariant.Declared ? cited.Type : note.Value);

    private TracedOperation? FindWrongOperation()
    {
        // The suite marks a wrong result in the trace: with Conflict for a client's operation, and with Returned for a call that the test
        // made directly on a node.
        if ((_index.Last(EventKind.Conflict) ?? _index.Last(EventKind.Returned)) is { } marker)
            return OperationOf(marker);

        // Without a marker, assume that a safety check which cites nothing is about the result that came just before it. A Return event is
        // the end of a client's operation.
        if (_run.Failure?.Kind != FailureKind.Safety || Citations.Count > 0)
            return null;
        var cause = _index.CauseOf(FailureEvent);
        if (cause?.Event == EventKind.Return && cause.At == FailureEvent.At)
            return OperationOf(cause);
        // If the check failed because a node called an object of the suite, such as its state machine, it is not about a result.
        bool followsCallIntoSuite = cause?.Event == EventKind.Call;
        return followsCallIntoSuite ? null : InferOperationFromExit();
    }

    // Each event of an operation has in Call the number of the event that began the operation.
    private TracedOperation? OperationOf(TraceEvent happened) =>
        _index.Operations.FirstOrDefault(operation => operation.Begin.Id == happened.Call);

    // Builds an operation for a call that the suite did not record as one. Enter and Exit are the call and the return of a student's
    // method. Both have the method's name in Type, and the same Activity (logical thread). We can be sure that the check was about this
    // result only if no other method returned at that instant, and the return and the failure have the same cause.
    private TracedOperation? InferOperationFromExit()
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
        // Failure.Cause, unlike an event's cause, is a wrong state that a probe showed earlier. The Explanation event marks that moment.
        if (_run.Failure?.Cause is not null && _index.Last(EventKind.Explanation) is { } wrongState)
            return wrongState;
        // The suite may check a client's result long after it was returned.
        if (FailureEvent.Event == EventKind.Failure && WrongOperation is { IsWrong: true, End: { Event: EventKind.Return } wrongResult })
            return wrongResult;
        return FailureEvent;
    }
}

/// <summary>An event that a failed check cited, with the command or value in question, if there is one.</summary>
internal sealed record Citation(TraceEvent Event, string? Value);
