using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The events that the picture of a run points to: where it went wrong, and which operations and links that is about.</summary>
internal sealed class RunFocus
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(0.5);

    private readonly RunIndex _index;
    private readonly bool _isStall;

    /// <summary>Finds the events of a run that has at least one.</summary>
    public RunFocus(RunResult run)
    {
        (_index, _isStall) = (RunIndex.Of(run), run.Failure?.Kind == FailureKind.Liveness);
        var failure = _index.Last(EventKind.Failure);
        // The suite may check a client's result much later.
        var wrong = _index.Last(EventKind.Conflict) is { } conflict ? _index.CauseOf(conflict) : null;
        Violation = failure is null ? run.Trace[^1]
            : (run.Failure?.Cause is null ? null : _index.Last(EventKind.Explanation))
                ?? (wrong?.Event == EventKind.Return ? wrong : failure);
        Breaking = CausesOf(Violation).Prepend(Violation).FirstOrDefault(TracedEvents.IsAtNode) ?? Violation;
        IsBrokenByEvent = run.Failure is { Kind: not (FailureKind.Liveness or FailureKind.Budget) } && Breaking.IsAtNode();
    }

    /// <summary>The wrong state that a probe showed before the failure, or the wrong result of a client, or else the failure.</summary>
    public TraceEvent Violation { get; }

    /// <summary>The event of a server or client that caused the violation.</summary>
    public TraceEvent Breaking { get; }

    /// <summary>Whether a single event of a server or client broke the run. A timeout and a budget have no such event.</summary>
    public bool IsBrokenByEvent { get; }

    private bool HasWaited => _isStall && (_index.Last(EventKind.Expects) ?? _index.Last(EventKind.Pending)) is not null;

    /// <summary>Returns the cause that the picture shows.</summary>
    public TraceEvent? CauseOf(TraceEvent happened)
    {
        var cause = _index.CauseOf(happened);
        // Operations that begin at once don't cause each other.
        while (happened.Event is EventKind.Invoke or EventKind.Deviates && cause?.Event == EventKind.Invoke)
            cause = _index.CauseOf(cause);
        // A failure without a cause, such as a timeout, gets the suite's last sentence.
        return cause ?? (happened.Event == EventKind.Failure ? _index.Last(EventKind.Story) : null);
    }

    /// <summary>Whether an event has no row, because another one says the same. The steps of a plan always have one.</summary>
    public bool IsHidden(TraceEvent happened) => happened.Event == EventKind.Deviates
        ? happened.Type != PlanStep.Kind
        : happened.Event == EventKind.Lost && _index.CauseOf(happened)?.At == happened.At;

    /// <summary>Returns the operations with wrong results, or after a timeout the one that the scenario waited for. If it waited for
    /// something else, they are all operations without an answer.</summary>
    public IEnumerable<TracedOperation> Accused()
    {
        var wrong = _index.Operations.Where(operation => operation.IsWrong).ToList();
        if (wrong.Count > 0 || !_isStall)
            return wrong;
        var waiting = _index.Operations.Where(operation => operation.End is null
            && !_index.ConditionsOf(operation.Begin.Node).Any(later => later.IsDown && later.Since.Id > operation.Begin.Id)).ToList();
        return waiting.Find(operation => operation.Begin == CauseOf(Violation)) is { } awaited ? [awaited] : waiting;
    }

    /// <summary>Returns the steps of an operation: its effects, the causes of its return, and the crashes in between.</summary>
    /// <remarks>A request that left before the call is a step, too, if its reply led to the return.</remarks>
    public TraceEvent[] StepsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? _index.Events[^1]);
        var causes = CausesOf(end).TakeWhile(cause => cause.Id > begin.Id).ToList();
        if (CausesOf(end).ElementAtOrDefault(causes.Count) is { Event: EventKind.Answer } answer && answer.Node == begin.Node)
            causes.Add(answer);
        var earlier = causes.Select(_index.CallOf).Where(call => call?.Caller == begin.Node && call.Send.Id < begin.Id)
            .Select(call => call!.Send);
        var crashes = _index.Events.Where(one => one.Event == EventKind.Crash && one.Id > begin.Id && one.Id < end.Id);
        return
        [
            .. _index.EffectsOf(begin).TakeWhile(effect => effect.Id < end.Id).Concat(causes).Concat(earlier).Concat(crashes)
                .Concat([begin, end]).Where(step => !IsHidden(step)).DistinctBy(step => step.Id).OrderBy(step => step.Id),
        ];
    }

    /// <summary>Returns the last request of each link that is silent at the end of a stall, the longest silence first.</summary>
    /// <remarks>If a check has failed without a wait, no link was awaited, so there are none.</remarks>
    public IEnumerable<TraceEvent> SilentLinks(IReadOnlyCollection<string> callers) => !HasWaited ? [] : _index.Calls
        .Where(call => callers.Contains(call.Caller)).GroupBy(call => (call.Caller, call.Target), (_, link) => link.Last().Send)
        .Where(last => _index.Events[^1].At - last.At > Silence).OrderBy(last => last.Id);

    private IEnumerable<TraceEvent> CausesOf(TraceEvent happened)
    {
        for (var cause = CauseOf(happened); cause is not null; cause = CauseOf(cause))
            yield return cause;
    }
}
