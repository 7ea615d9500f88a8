using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells the calls of an operation that doesn't return, and then the wait, handler or refusal that holds it up.</summary>
internal sealed class OperationClues(StalledRun run, Wording words, ActivityClues activities)
{
    private const int RoundsMin = 3;
    private const int ExchangesMax = 2;

    private readonly OperationSteps _steps = new(run.Index);

    /// <summary>Tells what an operation has done, and what it waits for.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="pending">The scenario's call that performs it.</param>
    public IEnumerable<Evidence> Of(TracedOperation operation, TraceEvent pending)
    {
        var steps = _steps.Of(operation);
        // A call that has only just been sent says nothing yet.
        if (steps is [_, .., { Call.End: null } newest] && run.End - newest.Event.At < run.Long && newest.Event.At > steps[^2].Event.At)
            steps.RemoveAt(steps.Count - 1);
        TracedCall[] calls = [.. steps.Select(step => step.Call).OfType<TracedCall>()];
        Evidence[] chain = calls.Length == 0 ? [.. activities.Activity("", pending)] : [.. FromCalls(steps, calls, pending)];

        // The calls often come from a shared method. The pause between two of them shows the loop that doesn't end.
        var pause = run.ActivityOf(pending).LastOrDefault(wait => wait is { Variant: EventVariant.ForDelay, Wait.Lasted: null }
            && run.IsRecent(wait) && wait.Id > (calls.LastOrDefault()?.Send.Id ?? 0) && chain.All(clue => clue.Source != wait.Source));
        string text = $"begins {words.Operation(operation)}, which doesn't return in time";
        if (run.Expected is not null && run.Begin - operation.Begin.At > run.Long)
            text += $"; the time limit counts from {Wording.When(run.Begin)}";
        return chain.Prepend(new Evidence(text, operation.Begin) { Source = pause?.Source, Caller = pause?.Caller });
    }

    private IEnumerable<Evidence> FromCalls(List<OperationStep> steps, TracedCall[] calls, TraceEvent pending)
    {
        var recent = calls.Where(call => run.IsRecent(call.End ?? run.Failure)).Select(call => (call.Target, call.Send.Type)).ToHashSet();
        var current = calls.Where(call => run.IsDue(call) && recent.Contains((call.Target, call.Send.Type)));
        var link = activities.CallClues.MostTellingLink(current);
        bool isHeldUp = link is not null && activities.CallClues.IsHeldUp(link[^1]);
        var tree = new CallTree(run.Index, words) { IsFollowed = call => isHeldUp && call.Target == link![0].Target };
        // The end of the chain is nearest to the cause, so the calls that the operation has got past must come first.
        List<Evidence> rows = [.. activities.CallClues.NeverAsked(calls), .. Diagnosis.InOrderOfTime(tree.Rows(steps))];

        List<Evidence> waits = [.. Waits(calls, pending)];
        if (waits.Count == 0 && recent.Count == 0)
            waits = [.. activities.Stopped("", pending, [.. run.ActivityOf(pending)], calls: [])];
        if (link is null)
            return [.. rows, .. waits];
        // A caller that pauses too long is not waiting for the reply.
        List<Evidence> callee = [.. activities.CallClues.Callee(link)];
        return isHeldUp ? [.. rows, .. waits, .. callee] : [.. rows, .. Meanwhile(link, pending, tree), .. callee, .. waits];
    }

    private List<Evidence> Waits(TracedCall[] calls, TraceEvent pending)
    {
        var waits = activities.LongWaits(pending, until: null).Where(wait => HoldsUp(wait, calls)).OrderBy(run.LengthOf).ToList();
        var delay = waits.FindLast(wait => wait.Variant == EventVariant.ForDelay);
        var other = waits.FindLast(wait => wait.Variant != EventVariant.ForDelay);
        List<Evidence> delayed = delay is null ? [] : [.. activities.Wait("", delay, pending, calls: [])];
        if (other is null)
            return delayed;
        // The trace doesn't show whether that task depends on the delay.
        return [.. delayed.Select(StalledRun.AsCircumstance), .. activities.Wait("", other, pending, calls: [])];
    }

    // An operation may start timers and tasks beside its calls. It waits for one of them only if its calls stop meanwhile.
    private bool HoldsUp(TraceEvent wait, TracedCall[] calls)
    {
        if (IsAmongDroppedCalls(wait, calls))
            return false;
        var end = wait.At + run.LengthOf(wait);
        if (wait.Variant == EventVariant.ForDelay)
            return !calls.Any(call => call.Send.At < end && (call.End?.At ?? run.End) > wait.At);
        return !calls.Any(call => call.Send.At > wait.At && call.Send.At < end && end - call.Send.At < run.Long);
    }

    // A full trace drops calls, but keeps waits. So it doesn't show whether the calls have stopped during such a wait.
    private bool IsAmongDroppedCalls(TraceEvent wait, TracedCall[] calls)
    {
        int next = Array.FindIndex(calls, call => call.Send.Id > wait.Id);
        return next > 0 && run.Index.HasGapBetween(calls[next - 1].Send, wait);
    }

    // A server that refuses may be waiting for something itself. An exchange with a peer that has begun late is most likely to be that.
    private IEnumerable<Evidence> Meanwhile(TracedCall[] link, TraceEvent pending, CallTree tree)
    {
        string server = link[0].Target;
        var handlers = run.Calls.Where(call => call.Caller == pending.Node).Select(call => call.Receive?.Activity).ToHashSet();
        var own = run.Calls.Where(call => call.Caller == server && call.End is not null && !handlers.Contains(call.Send.Activity));
        var exchanges = own.GroupBy(call => call.Send.Type).OrderByDescending(calls => (calls.Last().IsWithinGroup, calls.First().Send.Id))
            .Select(calls => calls.Where(call => call.Send.Id > pending.Id && run.IsDue(call)).ToList())
            .Where(calls => calls.Count >= RoundsMin && run.IsRecent(calls[^1].Send));
        return exchanges.Take(ExchangesMax).Select((calls, rank) =>
        {
            var row = tree.Row(calls);
            var relevance = rank == 0 && calls[0].IsWithinGroup ? Relevance.Supporting : Relevance.Background;
            return row with { Text = $"meanwhile {row.Text}", Kind = FactKind.Circumstance, Relevance = relevance };
        });
    }
}
