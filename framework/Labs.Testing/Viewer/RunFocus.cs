using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The events that a picture shows around a failure: their causes, the steps of operations, and silent links.</summary>
internal sealed class RunFocus(FailureScene scene)
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(0.5);

    private readonly RunIndex _index = scene.Index;

    // An event of the kind Expects or Pending shows that the scenario was waiting for something.
    private bool HasStalledInWait => scene.IsStall && (_index.Last(EventKind.Expects) ?? _index.Last(EventKind.Pending)) is not null;

    public TraceEvent? CauseOf(TraceEvent happened)
    {
        // If the failed check has cited events as its proof, the first of them is the cause of the failure.
        bool isCited = happened == scene.FailureEvent && scene.Citations.Count > 0;
        var cause = isCited ? scene.Citations[0].Event : _index.CauseOf(happened);
        // Operations that begin at once don't cause each other.
        bool isBegunByScenario = happened.Event is EventKind.Invoke or EventKind.Deviates;
        while (isBegunByScenario && cause?.Event == EventKind.Invoke)
            cause = _index.CauseOf(cause);
        // A failure without a cause, such as a timeout, gets the suite's last sentence.
        return cause ?? (happened.Event == EventKind.Failure ? _index.Last(EventKind.Story) : null);
    }

    /// <summary>Whether an event has no row, because another one says the same. The steps of a plan always have one.</summary>
    public bool IsHidden(TraceEvent happened) => happened.Event switch
    {
        EventKind.Deviates => happened.Type != PlanStep.Kind,
        EventKind.Lost => _index.CauseOf(happened)?.At == happened.At,
        _ => happened.Variant == EventVariant.Citation,
    };

    /// <summary>Returns the steps of an operation: its effects, the causes of its return, and the crashes in between.</summary>
    /// <remarks>For example, a put's steps are its call, its request, the server's reply and its return. A request that left before the
    /// call is a step, too, if its reply led to the return.</remarks>
    public TraceEvent[] StepsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? _index.Events[^1]);
        var causes = CausesBetween(begin, end);
        var earlierRequests = causes.Select(_index.CallOf).Where(call => call?.Caller == begin.Node && call.Send.Id < begin.Id)
            .Select(call => call!.Send);
        var crashes = _index.Events.Where(crash => crash.Event == EventKind.Crash && crash.Id > begin.Id && crash.Id < end.Id);
        var effects = _index.EffectsOf(begin).TakeWhile(effect => effect.Id < end.Id);
        var steps = effects.Concat(causes).Concat(earlierRequests).Concat(crashes).Concat([begin, end]);
        return [.. steps.Where(step => !IsHidden(step)).DistinctBy(step => step.Id).OrderBy(step => step.Id)];
    }

    /// <summary>Returns the last request of each link that is silent at the end of a stall, the longest silence first.</summary>
    /// <remarks>If a check has failed without a wait, no link was awaited, so there are none.</remarks>
    public IEnumerable<TraceEvent> SilentLinks(IReadOnlyCollection<string> callers) => !HasStalledInWait ? [] : _index.Calls
        .Where(call => callers.Contains(call.Caller)).GroupBy(call => (call.Caller, call.Target), (_, link) => link.Last().Send)
        .Where(last => _index.Events[^1].At - last.At > Silence).OrderBy(last => last.Id);

    // Follows the causes of the end back to the beginning. One earlier cause counts, too, if it is a reply that the same node has got.
    private List<TraceEvent> CausesBetween(TraceEvent begin, TraceEvent end)
    {
        var causes = CausesOf(end).TakeWhile(cause => cause.Id > begin.Id).ToList();
        var earlier = CausesOf(end).ElementAtOrDefault(causes.Count);
        if (earlier is { Event: EventKind.Answer } && earlier.Node == begin.Node)
            causes.Add(earlier);
        return causes;
    }

    private IEnumerable<TraceEvent> CausesOf(TraceEvent happened)
    {
        for (var cause = CauseOf(happened); cause is not null; cause = CauseOf(cause))
            yield return cause;
    }
}
