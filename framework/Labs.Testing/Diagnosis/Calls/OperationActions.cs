using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the actions of operations and handlers, and what became of each.</summary>
internal sealed class OperationActions(RunIndex index)
{
    public List<OperationAction> Of(TracedOperation operation)
    {
        var events = EventsOf(operation);
        // A server's calls to its peers are the operation's only if it has had time to wait for them, and no lower lab has made them.
        // The operation's own method is entered once, so a second Enter is a call of a lower lab.
        bool hasTakenTime = operation.End?.At != operation.Begin.At;
        bool entersLowerLab = events.Count(happened => happened.Event == EventKind.Enter) > 1;
        var actions = FromEvents(events, operation.End, keepsCallsToPeers: hasTakenTime && !entersLowerLab);
        if (actions.Count > 0)
            return actions;

        // The operation may hand its work to a loop of its node.
        var effects = index.EffectsOf(operation.Begin).TakeWhile(effect => operation.End is null || effect.Id < operation.End.Id);
        return FromEvents([.. effects.Where(effect => effect.Node == operation.Begin.Node)], operation.End, keepsCallsToPeers: false);
    }

    /// <summary>Lists the actions that the handlers of a call have made up to and including the instant of their reply.</summary>
    public IEnumerable<OperationAction> OfHandlers(TracedCall call) =>
        call.Events.Where(arrival => arrival.Event == EventKind.Receive).SelectMany(OfHandler);

    /// <summary>Lists the events of an operation's own code, and of the code that it starts.</summary>
    public List<TraceEvent> EventsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? index.Events[^1]);
        var events = index.ActivityOf(operation.Activity, begin.Node);
        return [begin, .. events.Where(happened => happened.Id > begin.Id && happened.Id <= end.Id)];
    }

    /// <summary>Returns a call as an action, without the actions around it.</summary>
    public OperationAction OfCall(TracedCall call) => ActionOf(call.Send, end: null);

    /// <summary>Returns the action of a request, with the result of the suite's method that has sent it.</summary>
    public OperationAction OfSend(TraceEvent send) =>
        FromEvents(index.EventsBetween(send, index.Events[^1]), end: null, keepsCallsToPeers: true)[0];

    private static bool IsAction(TraceEvent happened) =>
        happened.Event is EventKind.Send or EventKind.Read or EventKind.Write or EventKind.Rename;

    private static CallFate FateOf(TracedCall call, TraceEvent? end)
    {
        if (call.Answer is { } answer)
            return answer.Id > end?.Id ? CallFate.NotAwaited : CallFate.Answered;
        if (call.Events.FirstOrDefault(happened => happened.Event == EventKind.Lost) is { } loss)
            return FateOfLost(call, loss.Variant);
        bool hasTimedOutBeforeEnd = call.Timeout?.Id < end?.Id;
        if (end is not null && !hasTimedOutBeforeEnd)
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
            return call.Receive is null ? CallFate.TargetDown : CallFate.Crashed;
        return reason == EventVariant.AtCut ? CallFate.RequestCut : CallFate.RequestLost;
    }

    // A pause lasts from the time when all earlier calls have ended until the next call.
    private List<OperationAction> WithPauses(List<OperationAction> actions)
    {
        var idleFrom = TimeSpan.Zero;
        for (int i = 0; i + 1 < actions.Count; i++)
        {
            if (actions[i].Call is not { } call)
                continue;
            var ended = call.End?.At ?? TimeSpan.MaxValue;
            idleFrom = ended > idleFrom ? ended : idleFrom;
            // The time of calls that the trace has dropped is not a pause.
            if (actions[i + 1] is { Call: not null, Event: var next } && next.At >= idleFrom && !index.HasGapBetween(call.Send, next))
                actions[i] = actions[i] with { Pause = next.At - idleFrom, IdleFrom = idleFrom };
        }

        return actions;
    }

    private List<OperationAction> OfHandler(TraceEvent arrival)
    {
        var all = index.EventsBetween(arrival, index.Events[^1]);
        var reply = all.Find(happened => happened.Event == EventKind.Reply);
        var events = all.FindAll(happened => reply is null || happened.At <= reply.At);
        bool entersLowerLab = events.Exists(happened => happened.Event == EventKind.Enter);
        return FromEvents(events, reply, keepsCallsToPeers: !entersLowerLab);
    }

    // 'end' is the event at which the operation or the handler has stopped waiting for its calls; null if it hasn't.
    private List<OperationAction> FromEvents(List<TraceEvent> events, TraceEvent? end, bool keepsCallsToPeers)
    {
        // A write is two events. The first one matters only if the second has not come.
        var lastWrite = events.FindLast(happened => happened.Event == EventKind.Write);
        List<OperationAction> actions = [];
        foreach (var happened in events)
        {
            bool isFirstHalf = happened is { Event: EventKind.Write, Variant: EventVariant.Incomplete } && happened != lastWrite;
            if (IsAction(happened) && !isFirstHalf)
                actions.Add(ActionOf(happened, end));
            else if (actions is [.., var last] && IsSuiteResultOf(last, happened))
                ReplaceResendsByOneCall(actions, suiteResult: happened);
        }

        actions.RemoveAll(action => action.Call is { IsWithinGroup: true } && !keepsCallsToPeers);
        return WithPauses(actions);
    }

    // Whether an event is the return of a method of the suite that has made this call while it ran. The suite's servers have no lines.
    private static bool IsSuiteResultOf(OperationAction action, TraceEvent exit)
    {
        if (exit is not { Event: EventKind.Exit, Variant: EventVariant.FromSuite })
            return false;
        bool isAnsweredBySuite = action is { Fate: CallFate.Answered, SuiteResult: null, Reply.Source: null };
        return isAnsweredBySuite && action.Event.At >= exit.At - exit.Wait?.Lasted;
    }

    // The suite's method resends its request until it gets a reply, but the student has called it only once. So the last actions, such as
    // "lost, lost, answered", become one, with the time of the first and the reply of the last.
    private static void ReplaceResendsByOneCall(List<OperationAction> actions, TraceEvent suiteResult)
    {
        var answered = actions[^1];
        int first = actions.Count - 1;
        while (first > 0 && actions[first - 1].Fate != CallFate.Answered && actions[first - 1].Event.Value == answered.Event.Value)
            first--;
        actions[first] = answered with { Event = actions[first].Event, SuiteResult = suiteResult };
        actions.RemoveRange(first + 1, actions.Count - first - 1);
    }

    private OperationAction ActionOf(TraceEvent happened, TraceEvent? end)
    {
        if (index.CallOf(happened) is not { } call)
            return new OperationAction(happened) { Writes = [.. WritesOf(happened)] };

        // If the network has duplicated the request, the first reply need not be the one that arrived.
        var answered = call.AsAnswered(index) ?? call;
        var writer = WritesOf(answered.Receive).Select(index.CallOf).OfType<TracedCall>().Select(write => write.Send).Take(1);
        return new OperationAction(happened) { Call = call, Fate = FateOf(call, end), Reply = answered.Reply, Writes = [.. writer] };
    }

    // Follows what an event has read back through any renames to its write.
    private IEnumerable<TraceEvent> WritesOf(TraceEvent? read)
    {
        for (var write = index.Find(read?.WrittenIn ?? 0); write is not null; write = index.Find(write.WrittenIn))
            yield return write;
    }
}
