using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the steps of operations and handlers, and what became of each.</summary>
internal sealed class OperationSteps(RunIndex index)
{
    /// <summary>Lists the steps of an operation, in order.</summary>
    public List<OperationStep> Of(TracedOperation operation)
    {
        var events = EventsOf(operation);
        // A server's messages to its peers are the operation's only if it has had time to wait for them, and no lower lab has sent them.
        bool hasOwnPeers = operation.End?.At != operation.Begin.At && events.Count(step => step.Event == EventKind.Enter) <= 1;
        var steps = Among(events, operation.End, hasOwnPeers);
        if (steps.Count > 0)
            return steps;

        // The operation may hand its work to a loop of its node.
        var effects = index.EffectsOf(operation.Begin).TakeWhile(effect => operation.End is null || effect.Id < operation.End.Id);
        return Among([.. effects.Where(effect => effect.Node == operation.Begin.Node)], operation.End, hasOwnPeers: false);
    }

    /// <summary>Lists the steps that the handlers of a call have made before they replied.</summary>
    public IEnumerable<OperationStep> OfHandlers(TracedCall call) =>
        call.Events.Where(arrival => arrival.Event == EventKind.Receive).SelectMany(OfHandler);

    /// <summary>Lists the events of an operation's own code, and of the code that it starts.</summary>
    public List<TraceEvent> EventsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? index.Events[^1]);
        return [.. index.ActivityOf(operation.Activity, begin.Node).Where(step => step.Id > begin.Id && step.Id <= end.Id).Prepend(begin)];
    }

    /// <summary>Returns a call as a step, without the steps around it.</summary>
    public OperationStep Of(TracedCall call) => StepOf(call.Send, end: null);

    /// <summary>Returns the step of a request, with the result of the suite's method that has sent it.</summary>
    public OperationStep At(TraceEvent send) => Among(index.StepsBetween(send, index.Events[^1]), end: null, hasOwnPeers: true)[0];

    private static bool IsStep(TraceEvent step) => step.Event is EventKind.Send or EventKind.Read or EventKind.Write or EventKind.Rename;

    private static CallFate FateOf(TracedCall call, TraceEvent? end)
    {
        if (call.Answer is { } answer)
            return answer.Id > end?.Id ? CallFate.NotAwaited : CallFate.Answered;
        if (call.Events.FirstOrDefault(happened => happened.Event == EventKind.Lost) is { } loss)
            return FateOfLost(call, loss.Variant);
        if (end is not null && !(call.Timeout?.Id < end.Id))
            return CallFate.NotAwaited;
        if (call.Reply is not null)
            return call.Timeout is null ? CallFate.UnderWay : CallFate.Late;
        return call.Receive is null ? CallFate.UnderWay : CallFate.Unanswered;
    }

    private static CallFate FateOfLost(TracedCall call, EventVariant reason)
    {
        if (call.Reply is not null)
            return reason == EventVariant.AtCut ? CallFate.ReplyCut : CallFate.ReplyLost;
        if (reason == EventVariant.AtCrash)
            return call.Receive is null ? CallFate.Down : CallFate.Crashed;
        return reason == EventVariant.AtCut ? CallFate.Cut : CallFate.Lost;
    }

    private List<OperationStep> WithPauses(List<OperationStep> steps)
    {
        var idleFrom = TimeSpan.Zero;
        for (int i = 0; i + 1 < steps.Count; i++)
        {
            if (steps[i].Call is not { } call)
                continue;
            var ended = call.End?.At ?? TimeSpan.MaxValue;
            idleFrom = ended > idleFrom ? ended : idleFrom;
            // The time of calls that the trace has dropped is not a pause.
            if (steps[i + 1] is { Call: not null, Event: var next } && next.At >= idleFrom && !index.HasGapBetween(call.Send, next))
                steps[i] = steps[i] with { Pause = next.At - idleFrom, IdleFrom = idleFrom };
        }

        return steps;
    }

    private List<OperationStep> OfHandler(TraceEvent arrival)
    {
        var all = index.StepsBetween(arrival, index.Events[^1]);
        var reply = all.Find(step => step.Event == EventKind.Reply);
        var events = all.FindAll(step => reply is null || step.At <= reply.At);
        return Among(events, reply, hasOwnPeers: !events.Exists(step => step.Event == EventKind.Enter));
    }

    private List<OperationStep> Among(List<TraceEvent> events, TraceEvent? end, bool hasOwnPeers)
    {
        // A write is two events. The first one matters only if the second has not come.
        var lastWrite = events.FindLast(step => step.Event == EventKind.Write);
        List<OperationStep> steps = [];
        foreach (var happened in events)
        {
            if (steps is [.., var last] && IsResultOf(last, happened))
                EndSuiteCall(steps, happened);
            bool isFirstHalf = happened is { Event: EventKind.Write, Variant: EventVariant.Incomplete } && happened != lastWrite;
            if (IsStep(happened) && !isFirstHalf)
                steps.Add(StepOf(happened, end));
        }

        steps.RemoveAll(step => step.Call is { IsWithinGroup: true } && !hasOwnPeers);
        return WithPauses(steps);
    }

    // The suite's own servers have no lines, and its method has made the call while it ran.
    private static bool IsResultOf(OperationStep step, TraceEvent exit) =>
        exit is { Event: EventKind.Exit, Variant: EventVariant.FromSuite }
        && step is { Fate: CallFate.Answered, Result: null, Reply.Source: null } && step.Event.At >= exit.At - exit.Wait?.Lasted;

    // The suite's method resends its request until it gets a reply, but the student has called it only once.
    private static void EndSuiteCall(List<OperationStep> steps, TraceEvent exit)
    {
        var last = steps[^1];
        string? call = last.Event.Value;
        int first = 1 + steps.FindLastIndex(step => step != last && (step.Fate == CallFate.Answered || step.Event.Value != call));
        steps[first] = last with { Event = steps[first].Event, Result = exit };
        steps.RemoveRange(first + 1, steps.Count - first - 1);
    }

    private OperationStep StepOf(TraceEvent happened, TraceEvent? end)
    {
        if (index.CallOf(happened) is not { } call)
            return new OperationStep(happened) { Writes = [.. WritesOf(happened)] };

        // If the network has duplicated the request, the first reply need not be the one that arrived.
        var answered = call.AsAnswered(index) ?? call;
        var writer = WritesOf(answered.Receive).Select(index.CallOf).OfType<TracedCall>().Select(write => write.Send).Take(1);
        return new OperationStep(happened) { Call = call, Fate = FateOf(call, end), Reply = answered.Reply, Writes = [.. writer] };
    }

    private IEnumerable<TraceEvent> WritesOf(TraceEvent? read)
    {
        for (var write = index.Find(read?.WrittenIn ?? 0); write is not null; write = index.Find(write.WrittenIn))
            yield return write;
    }
}
