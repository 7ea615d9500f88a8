using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the raw trace events of an operation or a request handler into the list of remote calls and file accesses that its code
/// made, with the outcome of each call, for a failure report.</summary>
/// <remarks>
/// <para>Each call or file access is an <i>action</i>, and a call's outcome is its <i>fate</i>. For example, a client's get gives two
/// actions:</para>
/// <code>
///   0 ms  Send to server 0, Lost; Timeout at 100 ms          action 1: RequestLost, then a pause of 200 ms
/// 300 ms  Send to server 1, Receive, Reply, ReplyArrival     action 2: Answered
/// </code>
/// <para>The list should show only what the student's code did, so <see cref="FromEvents"/> takes these steps:</para>
/// <list type="number">
/// <item>It makes an action of each send and file access.</item>
/// <item>It merges the resends of a method that the test suite provides, because the student called that method only once.</item>
/// <item>If asked to, it drops the calls to peers (servers of the same group). They may come from a <i>lower lab</i>, one that the tested
/// lab builds on, such as Raft under a key/value store.</item>
/// <item>It measures the pauses between the remaining calls.</item>
/// </list>
/// <para>Event IDs increase with time, and an event that didn't happen is null. Take care when you invert a comparison: the code relies on
/// <c>&lt;</c> and <c>&gt;</c> both being false for null. Check an edit with <c>CallTreeTests</c> and <c>WrongAnswerTests</c>.</para>
/// </remarks>
internal sealed class ActionExtractor(RunIndex index)
{
    /// <summary>Lists the actions of an operation, in chronological order.</summary>
    public List<OperationAction> OfOperation(TracedOperation operation)
    {
        var events = EventsOf(operation);
        // Two heuristics drop the calls to peers:
        // - The operation took no time, so it can't have waited for them.
        // - It called into a lower lab, which is assumed to have made them. Each call of a method by the suite or by another lab records an
        //   Enter event. The first is that of the operation's own method, so it takes a second.
        bool hasTakenTime = operation.End?.At != operation.Begin.At;
        bool entersLowerLab = events.Count(happened => happened.Event == EventKind.Enter) > 1;
        var actions = FromEvents(events, operation.End, keepsCallsToPeers: hasTakenTime && !entersLowerLab);
        if (actions.Count > 0)
            return actions;

        // The operation did nothing itself, but may have handed its work to a background loop of its node. So take the events that it
        // caused on that node, directly or indirectly. These may include a lower lab's work, and no calls to peers are kept.
        var effects = index.EffectsOf(operation.Begin).TakeWhile(effect => operation.End is null || effect.Id < operation.End.Id);
        return FromEvents([.. effects.Where(effect => effect.Node == operation.Begin.Node)], operation.End, keepsCallsToPeers: false);
    }

    /// <summary>Lists the actions of a call's handler, up to and including the instant of its reply. A duplicated request has several
    /// handlers.</summary>
    public IEnumerable<OperationAction> OfHandlers(TracedCall call) =>
        call.Events.Where(arrival => arrival.Event == EventKind.Receive).SelectMany(OfHandler);

    /// <summary>Lists the events of an operation's activity: the logical thread that runs its code, and any code that it starts.</summary>
    public List<TraceEvent> EventsOf(TracedOperation operation)
    {
        var (begin, end) = (operation.Begin, operation.End ?? index.Events[^1]);
        var events = index.ActivityEventsOf(operation.Activity, begin.Node);
        return [begin, .. events.Where(happened => happened.Id > begin.Id && happened.Id <= end.Id)];
    }

    /// <summary>Lists the returns of the student's methods that may have given an operation its result.</summary>
    /// <remarks>That is usually just the last return. But a scenario can call several methods in one operation, such as <c>Find</c> and
    /// then <c>Put</c>, and the trace doesn't say which of them returned a given result.</remarks>
    public List<TraceEvent> ReturnsOf(TracedOperation operation)
    {
        var events = EventsOf(operation);
        var exits = events.FindAll(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None });
        // The scenario has made a further call if a method is entered after the first one has returned a value. Other calls are nested.
        var entries = events.FindAll(happened => happened.Event == EventKind.Enter);
        var firstResult = exits.Find(exit => exit.Type == entries.FirstOrDefault()?.Type);
        bool hasSeveralCalls = firstResult is { Value: not null } && entries[^1].Id > firstResult.Id;
        // Only the last method can have returned the last of several results.
        bool isLastResult = operation.Results.Count > 1 && operation.End == operation.Results[^1];
        return hasSeveralCalls && !isLastResult ? exits.FindAll(exit => exit.Id >= firstResult!.Id) : [.. exits.TakeLast(1)];
    }

    /// <summary>Converts a single call to an action, without the facts that depend on its context, such as the pause after it.</summary>
    public OperationAction OfCall(TracedCall call) => ActionOf(call.Send, end: null);

    /// <summary>Returns the action that begins with a send event.</summary>
    /// <remarks>Unlike <see cref="OfCall"/>, this reads on in the sender's events, to include the result of the suite's method that sent
    /// the request, if any. The send is the first of these events, so its action is the first, too.</remarks>
    public OperationAction OfSend(TraceEvent send) =>
        FromEvents(index.ActivityEventsBetween(send, index.Events[^1]), end: null, keepsCallsToPeers: true)[0];

    private static bool IsAction(TraceEvent happened) =>
        happened.Event is EventKind.Send or EventKind.Read or EventKind.Write or EventKind.Rename;

    // "end" is the event at which the operation or handler finished; null if it never did. The first line that applies gives the fate:
    //   the reply arrived after the end                        NotAwaited
    //   the reply arrived                                      Answered
    //   the request or the reply was lost                      see FateOfLost
    //   there is an end, and no timeout came before it         NotAwaited
    //   the target replied, but the caller timed out           Late
    //   the request arrived, and the target hasn't replied     Unanswered
    //   the request or the reply is still in flight            UnderWay
    private static CallFate FateOf(TracedCall call, TraceEvent? end)
    {
        if (call.ReplyArrival is { } arrival)
            return arrival.Id > end?.Id ? CallFate.NotAwaited : CallFate.Answered;
        if (call.Events.FirstOrDefault(happened => happened.Event == EventKind.Lost) is { } loss)
            return FateOfLost(call, loss.Variant);
        bool hasTimedOutBeforeEnd = call.Timeout?.Id < end?.Id;
        if (end is not null && !hasTimedOutBeforeEnd)
            return CallFate.NotAwaited;
        if (call.Reply is not null)
            return call.Timeout is null ? CallFate.UnderWay : CallFate.Late;
        return call.Receive is null ? CallFate.UnderWay : CallFate.Unanswered;
    }

    // If the target has replied, the lost message is taken to be the reply, and otherwise the request. AtCut means that the link was cut.
    // AtCrash means that the target was down when the request came, or crashed while handling it.
    private static CallFate FateOfLost(TracedCall call, EventVariant reason)
    {
        if (call.Reply is not null)
            return reason == EventVariant.AtCut ? CallFate.ReplyCut : CallFate.ReplyLost;
        if (reason == EventVariant.AtCrash)
            return call.Receive is null ? CallFate.TargetDown : CallFate.Crashed;
        return reason == EventVariant.AtCut ? CallFate.RequestCut : CallFate.RequestLost;
    }

    // Fills in the pauses, in place. Calls can overlap, so a pause lasts from the end of all earlier calls until the next call begins.
    // After a call that never ends, there are no more pauses.
    private List<OperationAction> WithPauses(List<OperationAction> actions)
    {
        var idleFrom = TimeSpan.Zero;
        for (int i = 0; i + 1 < actions.Count; i++)
        {
            if (actions[i].Call is not { } call)
                continue;
            var ended = call.End?.At ?? TimeSpan.MaxValue;
            idleFrom = ended > idleFrom ? ended : idleFrom;
            // A long trace drops events. Such a gap may hide calls, so it doesn't count as a pause.
            if (actions[i + 1] is { Call: not null, Event: var next } && next.At >= idleFrom && !index.HasGapBetween(call.Send, next))
                actions[i] = actions[i] with { Pause = next.At - idleFrom, IdleFrom = idleFrom };
        }

        return actions;
    }

    private List<OperationAction> OfHandler(TraceEvent arrival)
    {
        var all = index.ActivityEventsBetween(arrival, index.Events[^1]);
        var reply = all.Find(happened => happened.Event == EventKind.Reply);
        var events = all.FindAll(happened => reply is null || happened.At <= reply.At);
        // A handler begins with a Receive event, and has no Enter of its own. So here any Enter is taken for a call into a lower lab.
        bool entersLowerLab = events.Exists(happened => happened.Event == EventKind.Enter);
        return FromEvents(events, reply, keepsCallsToPeers: !entersLowerLab);
    }

    // Picks the actions out of the events. "end" is the event at which the operation or handler finished; null if it never did.
    private List<OperationAction> FromEvents(List<TraceEvent> events, TraceEvent? end, bool keepsCallsToPeers)
    {
        // A file write is recorded as two events: an Incomplete one for the first part of the text, and then one for the whole. The first
        // is kept only if no write follows, which means that the write never finished.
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

    // Whether "exit" is the return of the suite method that made this call. The call must have begun while the method ran (Wait.Lasted is
    // the method's duration), and a server of the suite must have answered it. Only the student's replies have a line.
    private static bool IsSuiteResultOf(OperationAction action, TraceEvent exit)
    {
        if (exit is not { Event: EventKind.Exit, Variant: EventVariant.FromSuite })
            return false;
        bool isAnsweredBySuite = action is { Fate: CallFate.Answered, SuiteResult: null, Reply: { } reply } && reply.AnyLine() is null;
        return isAnsweredBySuite && action.Event.At >= exit.At - exit.Wait?.Lasted;
    }

    // Merges the resends at the end of the list, such as "lost, lost, answered", into one action, in place. A resend is an unanswered
    // action with the same request text (Value). The merged action has the first attempt's Event, so the pause before it ends there. It has
    // the last attempt's Call, so the pause after it begins with the reply.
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
        // An event that belongs to no call is a file access. Its Writes are the file's history: any renames, and the write.
        if (index.CallOf(happened) is not { } call)
            return new OperationAction(happened) { Writes = [.. WritesOf(happened)] };

        // A duplicated request is handled twice. AsAnswered keeps only the Receive and Reply whose reply reached the caller.
        var answered = call.AsAnswered(index) ?? call;
        // Some suites run a storage server of their own, which links each read's arrival to that of the write it sees. If this call is such
        // a read, Writes gets a single event: the sending of that write's request.
        var writeRequest = WritesOf(answered.Receive).Select(index.CallOf).OfType<TracedCall>().Select(write => write.Send).Take(1);
        return new OperationAction(happened) { Call = call, Fate = FateOf(call, end), Reply = answered.Reply, Writes = [.. writeRequest] };
    }

    // Lists the events that produced the data which an event read, latest first: any renames, and then the write. WrittenIn is the ID of
    // the previous event in that chain, or 0 at its end, for which Find returns null.
    private IEnumerable<TraceEvent> WritesOf(TraceEvent? read)
    {
        for (var write = index.Find(read?.WrittenIn ?? 0); write is not null; write = index.Find(write.WrittenIn))
            yield return write;
    }
}
