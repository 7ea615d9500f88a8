using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Picks out the events that the HTML page of a failed run shows around the failure, so that a student needn't search the whole
/// trace.</summary>
/// <remarks>
/// <para>Each event has at most one earlier event as its <i>cause</i>, and Ids grow with time. So a put leaves a chain: it begins, the
/// request is sent, the request arrives, the reply is sent, the reply arrives, and the put returns. <see cref="EventsOf"/> follows such
/// chains forward from an operation's start, and backward from its return.</para>
/// <para>The raw trace can mislead a reader, so that walk uses two corrections, which the rest of the page shares. <see cref="CauseOf"/>
/// corrects the cause that the trace has recorded (<c>_index.CauseOf</c>). <see cref="IsHidden"/> drops redundant rows.</para>
/// <para>If the run failed for lack of progress (a <i>stall</i>), the clue may be a request that was never sent. <see cref="SilentLinks"/>
/// finds the nodes that stopped calling a peer.</para>
/// <para>A corrected cause must still be an earlier event, or walking a chain may never end. Check a change with the tests in
/// <c>grader/tests/Labs.Pages.Tests/Viewer</c>.</para>
/// </remarks>
internal sealed class RunFocus(FailureScene scene)
{
    // A link counts as silent if its last request was sent more than this much virtual time before the end of the run.
    private static readonly TimeSpan SilenceThreshold = TimeSpan.FromSeconds(0.5);

    private readonly RunIndex _index = scene.Index;

    // Whether the scenario was waiting for a condition (Expects) or for its call of a node (Pending) when the run stalled. The trace has
    // these events only for waits that never ended, so Last can't find an old, finished wait.
    private bool HasStalledInWait => scene.IsStall && (_index.Last(EventKind.Expects) ?? _index.Last(EventKind.Pending)) is not null;

    /// <summary>Returns the event that the page shows as an event's cause; null if there is none.</summary>
    public TraceEvent? CauseOf(TraceEvent happened)
    {
        // If the check's events are gone, whatever came just before the check is unrelated.
        if (happened == scene.FailureEvent && scene.Loss == EventLoss.Subject)
            return null;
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
        // The requests that the operation's node sent before the operation began, but that contributed to its return.
        var earlierRequests = causes.Select(_index.CallOf).Where(call => call?.Caller == begin.Node && call.Send.Id < begin.Id)
            .Select(call => call!.Send);
        // A crash can explain a missing reply without being part of any chain. So include the crashes of all nodes, relevant or not.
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

    // Returns the chain of causes of "end" that are later than "begin", latest first.
    private List<TraceEvent> CausesBetween(TraceEvent begin, TraceEvent end)
    {
        var causes = CauseChainOf(end).TakeWhile(cause => cause.Id > begin.Id).ToList();
        // The chain may lead back to a reply (Answer) that reached this node before the operation began. Keep that one event too, so that
        // EventsOf finds the request behind the reply.
        var causeBeforeBegin = CauseChainOf(end).ElementAtOrDefault(causes.Count);
        if (causeBeforeBegin is { Event: EventKind.Answer } && causeBeforeBegin.Node == begin.Node)
            causes.Add(causeBeforeBegin);
        return causes;
    }

    private IEnumerable<TraceEvent> CauseChainOf(TraceEvent happened)
    {
        for (var cause = CauseOf(happened); cause is not null; cause = CauseOf(cause))
            yield return cause;
    }
}
