namespace Labs.Testing;

/// <summary>Chooses the calls that explain a stall. <see cref="CallClues"/> and <see cref="TargetClues"/> describe them.</summary>
/// <remarks>For example, a client asks three servers again and again. One is down, a follower refuses, and the leader's handler never
/// answers. The last calls to the leader are chosen. Each array of calls is in the order of sending, and not empty.</remarks>
/// <param name="lagging">The servers that lack what the scenario waits for, so that they can't help each other.</param>
internal sealed class CallChoice(StalledRun run, Wording words, string[] lagging)
{
    /// <summary>The number of calls from which they count as a loop.</summary>
    public const int RoundsMin = 3;

    private const int TypesMax = 2;

    // A handler whose reply has arrived in time may take a sixth of the threshold of a long wait without being blamed.
    private const int SlowHandlerDivisor = 6;

    private readonly CallTree _tree = new(run.Index, words);

    /// <summary>Splits a node's calls by type, and returns the last types that it keeps repeating, or else the type sent last.</summary>
    /// <remarks>Of a loop over several types, each may be the one that fails. Earlier types have ended, and so have succeeded.</remarks>
    public static TracedCall[][] OngoingTypes(TracedCall[] calls)
    {
        var middle = calls[0].Send.At + ((calls[^1].Send.At - calls[0].Send.At) / 2);
        TracedCall[][] types = [.. calls.GroupBy(call => call.Send.Type).Select(ofType => ofType.ToArray())];
        TracedCall[][] repeated = [.. types.Where(ofType => ofType.Length >= RoundsMin && ofType[^1].Send.At > middle).TakeLast(TypesMax)];
        return repeated.Length > 0 ? repeated : [types.MaxBy(ofType => ofType[^1].Send.Id)!];
    }

    /// <summary>Whether the suite's own code answers some of these calls, so that the reply has no line of the submission.</summary>
    public static bool IsToSuite(TracedCall[] calls) => calls.Any(call => call is { Send.Source: not null, Reply.Source: null });

    /// <summary>Returns the last calls to the <i>blocker</i>: the server that holds up an operation, or else refuses it. Returns null if no
    /// server does.</summary>
    /// <remarks>A group of several is the service itself, whereas a single server usually tells only whom to ask.</remarks>
    public TracedCall[]? ToBlocker(IEnumerable<TracedCall> calls) => calls.GroupBy(call => call.Send.Type)
        .Select(ToMostTellingTarget)
        .Where(toTarget => IsHeldUp(toTarget[^1]) || (toTarget[^1].Answer is not null && !IsToSuite(toTarget)))
        .OrderBy(toTarget => (IsHeldUp(toTarget[^1]), run.GroupOf(toTarget[0].Target).Count() > 1, toTarget[^1].Send.Id))
        .LastOrDefault();

    /// <summary>Returns the last calls to the target that could have ended the wait.</summary>
    public TracedCall[] ToMostTellingTarget(IEnumerable<TracedCall> calls)
    {
        List<TracedCall[]> byTarget = [.. calls.GroupBy(call => call.Target, (_, toTarget) => LastAlike([.. toTarget]))];
        var lastCalls = byTarget.ConvertAll(toTarget => toTarget[^1]);

        // Each preference narrows the candidates, unless none of them meets it. So an earlier one counts more.
        var candidates = lastCalls;
        Prefer(call => run.AreConnected(call.Caller, call.Target));
        Prefer(call => run.InSecondHalf(call.End ?? run.Failure));
        Prefer(IsToLeader);
        Prefer(IsHeldUp);
        Prefer(call => call.Reply is not null);
        Prefer(call => !lagging.Contains(call.Caller) || !lagging.Contains(call.Target));
        // A reply that differs from the others says most.
        int rarest = candidates.Min(CountAlike);
        Prefer(call => CountAlike(call) == rarest);
        var latest = candidates.MaxBy(call => call.Send.Id);
        return byTarget.Single(toTarget => toTarget[^1] == latest);

        void Prefer(Predicate<TracedCall> isBetter) => candidates = Preferring(candidates, isBetter);

        int CountAlike(TracedCall call) => lastCalls.Count(other => EndAlike(other, call));
    }

    /// <summary>Returns whether the late work is known to wait for a call, as the kind of its row.</summary>
    /// <remarks>Servers of a group call each other all the time, and the scenario makes calls fail. So most of their calls hold nothing
    /// up.</remarks>
    public FactKind KindOf(TracedCall call)
    {
        bool isIgnoredByLagging = call.Answer is not null && lagging.Contains(call.Target) && !lagging.Contains(call.Caller);
        bool isSlow = (call.End?.At ?? run.End) - call.Send.At >= run.LongWaitThreshold;
        bool holdsUp = !call.IsWithinGroup || isIgnoredByLagging || isSlow || call.Late is not null;
        return holdsUp ? FactKind.Wait : FactKind.Circumstance;
    }

    /// <summary>Whether a call's handler is still at work, or has needed most of the call's time, and so much that it matters.</summary>
    public bool IsHeldUp(TracedCall call)
    {
        if (call.Receive is not { } receive)
            return false;
        if (call.Reply is not { } reply)
            return run.InLiveIncarnation(receive);
        var inHandler = reply.At - receive.At;
        var roundTrip = (call.Answer ?? call.Late ?? reply).At - call.Send.At;
        bool matters = call.Answer is null || inHandler * SlowHandlerDivisor > run.LongWaitThreshold;
        return inHandler * 2 > roundTrip && matters;
    }

    /// <summary>Whether a call goes from outside a group to the newest leader that the caller can reach.</summary>
    public bool IsToLeader(TracedCall call) => !call.IsWithinGroup && run.LeaderOf(call.Target, call.Caller) == call.Target;

    /// <summary>Whether a call has ended, or has been open for long. One that has only just been sent says nothing yet.</summary>
    public bool HasHadTime(TracedCall call) => call.End is not null || run.End - call.Send.At >= run.LongWaitThreshold;

    // Returns the last calls to one target that ended in the same way. A lost message says nothing, unless all of them are lost.
    private TracedCall[] LastAlike(List<TracedCall> toTarget)
    {
        var settled = Preferring(toTarget, HasHadTime);
        if (!run.AreConnected(settled[0].Caller, settled[0].Target) && settled[^1].Receive is null)
            return [settled[^1]];
        var notLost = Preferring(settled, call => (call.Answer ?? call.Late) is not null || IsHeldUp(call));
        int lastUnlike = notLost.FindLastIndex(call => !EndAlike(call, notLost[^1]));
        return [.. notLost.Skip(lastUnlike + 1)];
    }

    private bool EndAlike(TracedCall one, TracedCall other) => _tree.OutcomeKeyOf(one).Equals(_tree.OutcomeKeyOf(other));

    private static List<TracedCall> Preferring(List<TracedCall> calls, Predicate<TracedCall> isBetter) =>
        calls.Exists(isBetter) ? calls.FindAll(isBetter) : calls;
}
