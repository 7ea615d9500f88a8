using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Searches the trace of a failed run for the events and the client operation that the failed check is about.</summary>
/// <remarks>
/// <para>A check often fails long after the mistake was made, so this class tells three events apart. For example:</para>
/// <code>
/// 1.0 s   a server handles a message, and corrupts its state        FindOffendingEvent()
/// 1.0 s   a probe (the student's hook for showing state) shows it   FirstSymptom
/// 5.0 s   a check of the scenario fails                             FailureEvent
/// </code>
/// <para>The search starts at the failure, and works backwards. It prefers what the check has recorded: the events that the check objects
/// to (<i>citations</i>), or a marker on a wrong result. Otherwise it guesses, by following each event back to the event that led to it,
/// its <i>cause</i>. Many events can share a virtual time (<c>At</c>), so compare <c>Id</c> for their order.</para>
/// <para>The whole report is built around these results, so a wrong guess is worse than null. After a change, run the tests in the folders
/// <c>Reports</c>, <c>Stalls</c> and <c>States</c> of <c>Labs.Testing.Tests</c>.</para>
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
        Hints = [.. FindHintsOfCheck(), .. FindHintsOfWrongState()];
        Citations = [.. FindCitations(FindHintsOfCheck())];
        StateCitations = [.. FindCitations(FindHintsOfWrongState())];
        WrongOperation = FindWrongOperation();
        FirstSymptom = FindFirstSymptom();
        Loss = FindLoss();
    }

    /// <summary>The event that records the failure or, if there is none, the last event of the trace.</summary>
    public TraceEvent FailureEvent { get; }

    /// <summary>The notes in which the failed check, and the check that found an earlier wrong state, cite events or make
    /// remarks.</summary>
    public IReadOnlyList<TraceEvent> Hints { get; }

    /// <summary>The events on servers or clients that the check cited, the latest first, except the arrivals of snapshots.</summary>
    public IReadOnlyList<Citation> Citations { get; }

    /// <summary>Like <see cref="Citations"/>, but of the check that found a wrong state in a probe.</summary>
    public IReadOnlyList<Citation> StateCitations { get; }

    /// <summary>The operation whose result the check rejected, or null if none is known.</summary>
    public TracedOperation? WrongOperation { get; }

    /// <summary>The first sign of trouble: a wrong state shown by a probe, or else the return of a wrong result to a client, or else the
    /// failure event itself.</summary>
    public TraceEvent FirstSymptom { get; }

    /// <summary>How many of the events that the check is about have been dropped from a long trace.</summary>
    public EventLoss Loss { get; }

    private bool HasEarlierSymptom => FirstSymptom != FailureEvent;

    /// <summary>Returns the event on a server or client that led to the first symptom, or null if there is none. A run that merely exceeded
    /// a budget, such as a limit on messages, has no single event to blame.</summary>
    public TraceEvent? FindOffendingEvent()
    {
        if (_run.Failure is null || Loss == EventLoss.Subject || (_run.Failure.Kind == FailureKind.Budget && !HasEarlierSymptom))
            return null;
        if (!HasEarlierSymptom && Citations.Count > 0)
            return Citations[0].Event;

        // Follow the symptom's causes back, but only within the same instant. If the scenario sleeps for 2 s and then checks, the causes
        // lead to whatever preceded the sleep, which is unrelated. Also stop at anything that the test injected, such as a fault
        // (Deviates).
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
    private IEnumerable<Citation> FindCitations(IEnumerable<TraceEvent> hints) =>
        from note in hints
        let cited = _index.CauseOf(note)
        where note.Variant == EventVariant.Citation && cited is { Variant: not EventVariant.SnapshotArrives } && cited.IsAtNode()
        orderby cited.Id descending
        select new Citation(cited, cited.Variant == EventVariant.Declared ? cited.Type : note.Value);

    private static bool IsHint(TraceEvent note) => note.Variant is EventVariant.Citation or EventVariant.Remark;

    // The node's code may run on after the failure, and fail further checks.
    private IEnumerable<TraceEvent> FindHintsOfCheck() => _index.Events
        .Where(note => IsHint(note) && note.At == FailureEvent.At && note.Id < FailureEvent.Id)
        .Except(HintsJustBefore(_index.Last(EventKind.Explanation)));

    private IEnumerable<TraceEvent> FindHintsOfWrongState() =>
        _run.Failure?.Cause is null ? [] : HintsJustBefore(_index.Last(EventKind.Explanation));

    // A wrong state and the failure can be found at the same instant, so only the position tells whose hint a note is.
    private IEnumerable<TraceEvent> HintsJustBefore(TraceEvent? finding) =>
        finding is null ? [] : _index.Events.Take(finding.Id - _index.Events[0].Id).Reverse().TakeWhile(IsHint).Reverse();

    // A check's markers and notes are recorded when it fails, so they are kept, but what they refer to may be gone.
    private EventLoss FindLoss()
    {
        if (_run.Failure is null || !_index.Events.Any(happened => happened.Variant == EventVariant.Gap))
            return EventLoss.None;
        bool lacksOperation = _index.Events.Any(marker => marker.Event == EventKind.Conflict && OperationOf(marker) is null);
        bool lacksCitation = Hints.Any(note => note.Variant == EventVariant.Citation && _index.CauseOf(note) is null);
        bool lacksWrongState = _run.Failure.Cause is not null && _index.Last(EventKind.Explanation) is null;
        // The two ends of a direct call are inserted afterwards, even if all the events between them were dropped.
        bool lacksCall = WrongOperation is { Begin.Event: EventKind.Called } call && call.End?.Id == call.Begin.Id + 1;
        if (!lacksOperation && !lacksCitation && !lacksWrongState && !lacksCall)
            return EventLoss.None;
        bool hasSubject = (WrongOperation is { IsWrong: true } && !lacksCall) || Citations.Count > 0 || HasEarlierSymptom;
        return hasSubject ? EventLoss.Some : EventLoss.Subject;
    }

    private TracedOperation? FindWrongOperation()
    {
        // The suite marks a wrong result in the trace. The marker is Conflict for a client's operation, and Returned for a call that the
        // test made directly on a node.
        if ((_index.Last(EventKind.Conflict) ?? _index.Last(EventKind.Returned)) is { } marker)
            return OperationOf(marker);

        // Without a marker, assume that a safety check which cites nothing is about the result that came just before it. That is either the
        // end of a client's operation (Return, which is not a marker), or the return of any other method of the student (Exit).
        if (_run.Failure?.Kind != FailureKind.Safety || Citations.Count > 0)
            return null;
        var cause = _index.CauseOf(FailureEvent);
        if (cause?.Event == EventKind.Return && cause.At == FailureEvent.At)
            return OperationOf(cause);
        // If the check failed because a node called an object of the suite, such as its state machine, it is not about a result.
        bool followsCallIntoSuite = cause?.Event == EventKind.Call;
        return followsCallIntoSuite ? null : InferOperationFromExit();
    }

    // An event's Call property, which has nothing to do with EventKind.Call, is the Id of the event that began its operation.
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
        // If a probe showed a wrong state before the check failed, Failure.Cause describes that state, and an Explanation event marks when.
        if (_run.Failure?.Cause is not null && _index.Last(EventKind.Explanation) is { } wrongState)
            return wrongState;
        // The suite may check a client's result long after it was returned. IsWrong requires that the suite marked the result, so an
        // operation that FindWrongOperation merely guessed doesn't count.
        if (FailureEvent.Event == EventKind.Failure && WrongOperation is { IsWrong: true, End: { Event: EventKind.Return } wrongResult })
            return wrongResult;
        return FailureEvent;
    }
}

/// <summary>How much a long trace has dropped of the events that a failed check is about.</summary>
internal enum EventLoss
{
    None,

    /// <summary>Some are gone, such as an earlier put, but the event that the check objects to is there.</summary>
    Some,

    /// <summary>The event that the check objects to is gone, so no remaining event is known to be related to the failure.</summary>
    Subject,
}

/// <summary>An event that a failed check cited, with the command or value in question, if there is one.</summary>
internal sealed record Citation(TraceEvent Event, string? Value);
