using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Selects the events that the HTML page of a run presents around its failure, so that a student needn't search the whole
/// trace.</summary>
/// <remarks>
/// <para>For an operation that went wrong, the page lists the events that belong to it. For a <i>stall</i>, a failure for lack of progress,
/// it lists the links on which requests have stopped.</para>
/// <para>Events have Ids that grow with time, and each event has at most one earlier event as its <i>cause</i>. For example, the cause of a
/// message's arrival is its sending. <c>_index.CauseOf</c> returns the recorded cause, whereas this class's <see cref="CauseOf"/> corrects
/// it where it would mislead a reader.</para>
/// </remarks>
internal sealed class RunFocus(FailureScene scene)
{
    // A link counts as silent if its last request was sent more than this much virtual time before the end of the run.
    private static readonly TimeSpan SilenceThreshold = TimeSpan.FromSeconds(0.5);

    private readonly RunIndex _index = scene.Index;

    // Expects marks a wait of the scenario that never ended, and Pending marks its call of a node that never returned.
    private bool HasStalledInWait => scene.IsStall && (_index.Last(EventKind.Expects) ?? _index.Last(EventKind.Pending)) is not null;

    /// <summary>Returns the event that the page shows as an event's cause; null if there is none.</summary>
    public TraceEvent? CauseOf(TraceEvent happened)
    {
        // A failed check can cite earlier events as its proof. The latest of them, which is listed first, counts as the failure's cause.
        bool hasCitations = happened == scene.FailureEvent && scene.Citations.Count > 0;
        var cause = hasCitations ? scene.Citations[0].Event : _index.CauseOf(happened);
        // If the scenario starts several things in a row, the trace can name the start of an operation (Invoke) as the cause of the next
        // operation or fault (Deviates). They don't really cause each other, so skip back over such starts.
        bool isBegunByScenario = happened.Event is EventKind.Invoke or EventKind.Deviates;
        while (isBegunByScenario && cause?.Event == EventKind.Invoke)
            cause = _index.CauseOf(cause);
        // A failure without a cause, such as a timeout, gets the scenario's last sentence about what it was doing (a Story event).
        return cause ?? (happened.Event == EventKind.Failure ? _index.Last(EventKind.Story) : null);
    }

    /// <summary>Whether the page omits an event's row, because another row says the same.</summary>
    public bool IsHidden(TraceEvent happened) => happened.Event switch
    {
        // Hide the record of a fault or delay, which shows in the events that it affects. Keep a step of a randomized scenario (PlanStep).
        EventKind.Deviates => happened.Type != PlanStep.Kind,
        // If a message is lost at the instant at which it is sent, the row of the send shows the loss.
        EventKind.Lost => _index.CauseOf(happened)?.At == happened.At,
        // A citation only points to an earlier event.
        _ => happened.Variant == EventVariant.Citation,
    };

    /// <summary>Returns the events that belong to an operation, in order: its effects, the causes of its return, and any crashes
    /// meanwhile.</summary>
    /// <remarks>For example, a put consists of its start, its request, the server's reply and its return. A request that was sent before
    /// the operation began is included too if its reply led to the return. An unfinished operation extends to the end of the run.</remarks>
    public TraceEvent[] EventsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? _index.Events[^1]);
        var causes = CausesBetween(begin, end);
        // CallOf returns the remote call that an event belongs to, if any.
        var earlierRequests = causes.Select(_index.CallOf).Where(call => call?.Caller == begin.Node && call.Send.Id < begin.Id)
            .Select(call => call!.Send);
        var crashes = _index.Events.Where(crash => crash.Event == EventKind.Crash && crash.Id > begin.Id && crash.Id < end.Id);
        var effects = _index.EffectsOf(begin).TakeWhile(effect => effect.Id < end.Id);
        var related = effects.Concat(causes).Concat(earlierRequests).Concat(crashes).Concat([begin, end]);
        return [.. related.Where(happened => !IsHidden(happened)).DistinctBy(happened => happened.Id).OrderBy(happened => happened.Id)];
    }

    /// <summary>Returns the last request on each <i>link</i> (a caller and a target) that has been silent for a while at the end of a
    /// stall, the longest silence first.</summary>
    /// <remarks>The result is empty unless the scenario was waiting for something. Without a wait, silence explains nothing.</remarks>
    /// <param name="callers">The nodes whose requests are considered.</param>
    public IEnumerable<TraceEvent> SilentLinks(IReadOnlyCollection<string> callers) => !HasStalledInWait ? [] : _index.Calls
        .Where(call => callers.Contains(call.Caller)).GroupBy(call => (call.Caller, call.Target), (_, link) => link.Last().Send)
        .Where(last => _index.Events[^1].At - last.At > SilenceThreshold).OrderBy(last => last.Id);

    // Returns the chain of causes of "end" that are later than "begin", latest first. It includes one more cause if that is the arrival of
    // a reply (Answer) at the operation's node, so that EventsOf finds the request behind that reply.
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
