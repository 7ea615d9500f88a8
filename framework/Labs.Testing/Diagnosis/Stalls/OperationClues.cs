using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes the calls of an operation that doesn't return, and then the wait, handler or refusal that holds it up.</summary>
/// <remarks>For example: "begins its operation on "k", which doesn't return in time", "sends Put(Number=7) to server 0, 39 times in all",
/// "answers the last Put with PutReply(Done=false)". The order matters, because the last wait counts as nearest to the cause.</remarks>
internal sealed class OperationClues(StalledRun run, Wording words)
{
    private const int ExchangesMax = 2;

    private readonly OperationActions _actions = new(run.Index);
    private readonly CallChoice _choice = new(run, words, lagging: []);
    private readonly ActivityClues _activities = new(run, words, lagging: []);

    /// <param name="pending">The scenario's call that performs it.</param>
    public IEnumerable<Evidence> Of(TracedOperation operation, TraceEvent pending)
    {
        var actions = _actions.Of(operation);
        if (EndsWithFreshCall(actions))
            actions.RemoveAt(actions.Count - 1);
        TracedCall[] calls = [.. actions.Select(action => action.Call).OfType<TracedCall>()];
        Evidence[] chain = calls.Length == 0 ? [.. _activities.Follow("", pending)] : [.. FromCalls(actions, calls, pending)];

        string text = $"begins {words.Operation(operation)}, which doesn't return in time";
        if (run.Expected is not null && run.Begin - operation.Begin.At > run.LongWaitThreshold)
            text += $"; the time limit counts from {Wording.When(run.Begin)}";
        // The calls often come from a shared method. The pause between two of them shows the loop that doesn't end.
        var pause = OpenPausesAfter(calls, pending).LastOrDefault(wait => chain.All(clue => clue.Source != wait.Source));
        return chain.Prepend(new Evidence(text, operation.Begin) { Source = pause?.Source, Caller = pause?.Caller });
    }

    // A call that has only just been sent says nothing yet. It stays if it is the only action, or was sent together with the one before.
    private bool EndsWithFreshCall(List<OperationAction> actions) => actions is [.., var previous, { Call.End: null } last]
        && run.End - last.Event.At < run.LongWaitThreshold
        && last.Event.At > previous.Event.At;

    // The delays that begin after the last call, in the second half of the stall, and have not ended.
    private IEnumerable<TraceEvent> OpenPausesAfter(TracedCall[] calls, TraceEvent pending) => run.ActivityOf(pending)
        .Where(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null } && run.InSecondHalf(wait))
        .Where(wait => calls.Length == 0 || wait.Id > calls[^1].Send.Id);

    // The rows of an operation that has made calls: what it has sent, and then its waits and the blocker's rows, the cause last.
    private IEnumerable<Evidence> FromCalls(List<OperationAction> actions, TracedCall[] calls, TraceEvent pending)
    {
        // The targets and types of the calls that the operation has not got past.
        var ongoing = calls.Where(call => run.InSecondHalf(call.End ?? run.Failure))
            .Select(call => (call.Target, call.Send.Type)).ToHashSet();
        var toBlocker = _choice.ToBlocker(calls.Where(call => run.OverlapsStall(call) && ongoing.Contains((call.Target, call.Send.Type))));
        // The blocker is the server that keeps the operation from going on. It either holds up its reply, or answers without helping.
        bool isHeldUp = toBlocker is not null && _choice.IsHeldUp(toBlocker[^1]);
        var tree = new CallTree(run.Index, words) { IsFollowed = call => isHeldUp && call.Target == toBlocker![0].Target };
        // In the order of time, the calls that the operation has got past come first.
        List<Evidence> sent = [.. new SkippedServers(run, words).Rows(calls), .. Diagnosis.InOrderOfTime(tree.Rows(actions))];

        var waits = Waits(calls, pending);
        if (waits.Count == 0 && ongoing.Count == 0)
            waits = [.. _activities.IdleWithoutCalls(pending)];
        if (toBlocker is null)
            return [.. sent, .. waits];

        // A handler that holds up its reply is the cause, so it comes last. If the replies do come, a long wait of the caller is.
        List<Evidence> ofBlocker = [.. _activities.Targets.OfBlocker(toBlocker)];
        if (isHeldUp)
            return [.. sent, .. waits, .. ofBlocker];
        return [.. sent, .. Meanwhile(toBlocker[0].Target, pending, tree), .. ofBlocker, .. waits];
    }

    // Describes the longest delay that holds the operation up, and the longest such wait of any other kind.
    private List<Evidence> Waits(TracedCall[] calls, TraceEvent pending)
    {
        var waits = new ActivitySpan(run, pending).LongWaits().Where(wait => HoldsUp(wait, calls)).ToList();
        var delay = waits.FindLast(wait => wait.Variant == EventVariant.ForDelay);
        var other = waits.FindLast(wait => wait.Variant != EventVariant.ForDelay);
        List<Evidence> delayed = delay is null ? [] : [.. _activities.Waits.WithoutCalls(delay, pending)];
        if (other is null)
            return delayed;
        // The trace doesn't show whether that task depends on the delay.
        return [.. delayed.Select(StalledRun.AsCircumstance), .. _activities.Waits.WithoutCalls(other, pending)];
    }

    // An operation may start timers and tasks beside its calls. It waits for one of them only if its calls stop meanwhile.
    private bool HoldsUp(TraceEvent wait, TracedCall[] calls)
    {
        if (IsAmongDroppedCalls(wait, calls))
            return false;
        var end = run.EndOf(wait);
        return wait.Variant == EventVariant.ForDelay ? !calls.Any(IsUnderWayDuringWait) : !calls.Any(IsSentNearEndOfWait);

        bool IsUnderWayDuringWait(TracedCall call) => call.Send.At < end && (call.End?.At ?? run.End) > wait.At;

        bool IsSentNearEndOfWait(TracedCall call) =>
            call.Send.At > wait.At && call.Send.At < end && end - call.Send.At < run.LongWaitThreshold;
    }

    // A trace with gaps has dropped calls, but kept waits. So it doesn't show whether the calls have stopped during such a wait.
    private bool IsAmongDroppedCalls(TraceEvent wait, TracedCall[] calls)
    {
        int next = Array.FindIndex(calls, call => call.Send.Id > wait.Id);
        return next > 0 && run.Index.HasGapBetween(calls[next - 1].Send, wait);
    }

    // "meanwhile sends Push(...) to servers 1 and 2, 76 times in all"
    // A server that refuses may be waiting for something itself. An exchange with a peer that has begun late is most likely to be that.
    private IEnumerable<Evidence> Meanwhile(string server, TraceEvent pending, CallTree tree)
    {
        var handlers = run.Calls.Where(call => call.Caller == pending.Node).Select(call => call.Receive?.Activity).ToHashSet();
        var ofServer = run.Calls.Where(call => call.Caller == server && call.End is not null && !handlers.Contains(call.Send.Activity));
        var exchanges = ofServer.GroupBy(call => call.Send.Type)
            .OrderByDescending(calls => (calls.Last().IsWithinGroup, calls.First().Send.Id))
            .Select(calls => calls.Where(call => call.Send.Id > pending.Id && run.OverlapsStall(call)).ToList())
            .Where(calls => calls.Count >= CallChoice.RoundsMin && run.InSecondHalf(calls[^1].Send));
        return exchanges.Take(ExchangesMax).Select((calls, rank) =>
        {
            var row = tree.Row(calls);
            var relevance = rank == 0 && calls[0].IsWithinGroup ? Relevance.Supporting : Relevance.Background;
            return row with { Text = $"meanwhile {row.Text}", Kind = FactKind.Circumstance, Relevance = relevance };
        });
    }
}
