namespace Labs.Testing;

/// <summary>Picks, from the many remote calls of a run that made no progress, the few that best explain the stall.</summary>
/// <remarks>
/// <para>For example, a client keeps asking three servers. One is down, a follower refuses, and the leader's handler never replies. Only
/// the last fact points to a bug, so the last calls to the leader are picked. <see cref="CallClues"/> and <see cref="TargetClues"/> then
/// put them into words.</para>
/// <para>A call's events are <c>Send</c>, <c>Receive</c> at the target, <c>Reply</c> when the target responds, and <c>ReplyArrival</c> when
/// the reply reaches the caller (or <c>LateReply</c>, if the caller has given up). <c>End</c> is the reply's arrival or the timeout. An
/// event that didn't happen is null. Every array of calls must be non-empty and in the order of sending.</para>
/// <para><i>The stall</i> is the period in which progress was due, up to the failure at <c>run.End</c>. A wait is long if it lasts for
/// <c>run.LongWaitThreshold</c>, a fixed fraction of the stall. Links and leaders are judged as of the failure.</para>
/// <para>The choice has three stages: keep each target's last calls, pick the best target for a request type
/// (<see cref="CallsToBestTarget"/>), and pick among the types (<see cref="CallsToBlocker"/>). All rankings are heuristics. They affect
/// only the report, but a bad one sends the student to correct code, so check an edit with <c>StallTests</c>.</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for, and so can't help each other.</param>
internal sealed class CallSelector(StalledRun run, PhraseFormatter words, string[] lagging)
{
    /// <summary>The minimum number of similar calls that counts as a loop.</summary>
    public const int LoopCallsMin = 3;

    // Each type adds its own rows to the report.
    private const int OngoingTypesMax = 2;

    // A handler that replied in time is blamed only if it took more than LongWaitThreshold / SlowHandlerDivisor. This is a heuristic: a
    // larger divisor catches shorter delays, but also blames more healthy handlers.
    private const int SlowHandlerDivisor = 6;

    private readonly CallTree _tree = new(run.Index, words);

    /// <summary>Returns a node's calls, grouped by request type, for the last few types that it is still repeating.</summary>
    /// <remarks>If a loop sends several types, any of them may be the one that fails. A type that was last sent in the first half of the
    /// calls' period is assumed to have succeeded. If no type is still being repeated, the type that was sent last is returned.</remarks>
    public static TracedCall[][] OngoingCallsByType(TracedCall[] calls)
    {
        var middle = calls[0].Send.At + ((calls[^1].Send.At - calls[0].Send.At) / 2);
        TracedCall[][] types = [.. calls.GroupBy(call => call.Send.Type).Select(ofType => ofType.ToArray())];
        TracedCall[][] repeated =
            [.. types.Where(ofType => ofType.Length >= LoopCallsMin && ofType[^1].Send.At > middle).TakeLast(OngoingTypesMax)];
        return repeated.Length > 0 ? repeated : [types.MaxBy(ofType => ofType[^1].Send.Id)!];
    }

    /// <summary>Whether the test suite, rather than the submission, replied to any of these calls. The sign is that the request has a
    /// source line but the reply has none.</summary>
    public static bool IsToSuite(TracedCall[] calls) =>
        calls.Any(call => call is { Send.Source: not null, Reply: { } reply } && reply.AnyLine() is null);

    /// <summary>Returns the last calls to the <i>blocker</i>: the server that keeps an operation from finishing, by delaying its reply or
    /// by refusing. Returns null if there is no such server.</summary>
    /// <remarks>The operation hasn't finished, so any reply from the submission is taken for a refusal.</remarks>
    public TracedCall[]? CallsToBlocker(IEnumerable<TracedCall> calls) => calls.GroupBy(call => call.Send.Type)
        .Select(CallsToBestTarget)
        .Where(toTarget => IsHeldUp(toTarget[^1]) || (toTarget[^1].ReplyArrival is not null && !IsToSuite(toTarget)))
        // False sorts before true, and the last candidate wins. So the priorities are:
        // 1. A delayed reply, rather than a refusal.
        // 2. A server in a group of several, which is the service itself. A lone server usually only says whom to ask.
        // 3. The latest call.
        .OrderBy(toTarget => (IsHeldUp(toTarget[^1]), run.NodesInGroupOf(toTarget[0].Target).Count() > 1, toTarget[^1].Send.Id))
        .LastOrDefault();

    /// <summary>Picks the target that was best placed to end the caller's wait, and returns the last calls to it that had the same
    /// outcome.</summary>
    public TracedCall[] CallsToBestTarget(IEnumerable<TracedCall> calls)
    {
        List<TracedCall[]> byTarget = [.. calls.GroupBy(call => call.Target, (_, toTarget) => LastWithSameOutcome([.. toTarget]))];
        var lastCalls = byTarget.ConvertAll(toTarget => toTarget[^1]);

        // Each preference narrows the candidates, unless no candidate meets it. So the preferences are in order of priority.
        var candidates = lastCalls;
        // First rule out the targets that are excused: those that are unreachable, or that the caller has stopped asking.
        Prefer(call => run.AreConnected(call.Caller, call.Target));
        // A call that is still open counts as ending at the failure.
        Prefer(call => run.InSecondHalf(call.End ?? run.Failure));
        // Then favor the target whose job it is to answer, and then a target whose handler can be shown delaying or replying.
        Prefer(IsToLeader);
        Prefer(IsHeldUp);
        Prefer(call => call.Reply is not null);
        Prefer(call => !lagging.Contains(call.Caller) || !lagging.Contains(call.Target));
        // An outcome that differs from those at the other targets is the most informative.
        int rarest = candidates.Min(CountSameOutcome);
        Prefer(call => CountSameOutcome(call) == rarest);
        var latest = candidates.MaxBy(call => call.Send.Id);
        return byTarget.Single(toTarget => toTarget[^1] == latest);

        void Prefer(Predicate<TracedCall> isBetter) => candidates = Preferring(candidates, isBetter);

        int CountSameOutcome(TracedCall call) => lastCalls.Count(other => HaveSameOutcome(other, call));
    }

    /// <summary>Decides whether a report may blame a call (<see cref="FactKind.Wait"/>), or only mention it.</summary>
    /// <remarks>A call from outside the target's group can always be blamed. But servers of a group call each other all the time, and
    /// scenarios make calls fail on purpose, so most of these calls hold nothing up. Such a call is blamed only if it was slow, if its
    /// reply came too late, or if a lagging server answered an up-to-date server and yet has not caught up.</remarks>
    public FactKind FactKindOf(TracedCall call)
    {
        bool isTargetStillLagging = call.ReplyArrival is not null && lagging.Contains(call.Target) && !lagging.Contains(call.Caller);
        bool isSlow = (call.End?.At ?? run.End) - call.Send.At >= run.LongWaitThreshold;
        bool holdsUp = !call.IsWithinGroup || isTargetStillLagging || isSlow || call.LateReply is not null;
        return holdsUp ? FactKind.Wait : FactKind.Circumstance;
    }

    /// <summary>Whether a call's time goes into the target's handler, rather than into the network.</summary>
    /// <remarks>Either the handler has yet to reply, or it took more than half of the round trip. In the second case, the delay must also
    /// matter: the reply didn't arrive in time, or the handler was slow.</remarks>
    public bool IsHeldUp(TracedCall call)
    {
        if (call.Receive is not { } receive)
            return false;
        // A missing reply is not the handler's fault if the target is down or paused, or has restarted since the request arrived.
        if (call.Reply is not { } reply)
            return run.InLiveIncarnation(receive);
        var inHandler = reply.At - receive.At;
        var roundTrip = (call.ReplyArrival ?? call.LateReply ?? reply).At - call.Send.At;
        bool matters = call.ReplyArrival is null || inHandler * SlowHandlerDivisor > run.LongWaitThreshold;
        return inHandler * 2 > roundTrip && matters;
    }

    /// <summary>Whether a call goes from outside a group to the newest leader that the caller can reach.</summary>
    public bool IsToLeader(TracedCall call) => !call.IsWithinGroup && run.LeaderOf(call.Target, call.Caller) == call.Target;

    /// <summary>Whether a call has ended or has been open for a long time. A call that was only just sent proves nothing yet.</summary>
    public bool IsEndedOrOverdue(TracedCall call) => call.End is not null || run.End - call.Send.At >= run.LongWaitThreshold;

    // Returns the last consecutive calls to one target that had the same outcome.
    private TracedCall[] LastWithSameOutcome(List<TracedCall> toTarget)
    {
        var settled = Preferring(toTarget, IsEndedOrOverdue);
        // If the target has become unreachable, its replies to earlier calls no longer matter.
        if (!run.AreConnected(settled[0].Caller, settled[0].Target) && settled[^1].Receive is null)
            return [settled[^1]];
        // Messages get lost at random, so skip the lost calls, unless all were lost.
        var notLost = Preferring(settled, call => (call.ReplyArrival ?? call.LateReply) is not null || IsHeldUp(call));
        int lastDifferent = notLost.FindLastIndex(call => !HaveSameOutcome(call, notLost[^1]));
        return [.. notLost.Skip(lastDifferent + 1)];
    }

    // Compares the kind of request, what became of the call, and the form and source line of the reply, rather than exact contents.
    private bool HaveSameOutcome(TracedCall one, TracedCall other) => _tree.OutcomeKeyOf(one).Equals(_tree.OutcomeKeyOf(other));

    private static List<TracedCall> Preferring(List<TracedCall> calls, Predicate<TracedCall> isBetter) =>
        calls.Exists(isBetter) ? calls.FindAll(isBetter) : calls;
}
