using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the code of one activity to the line at which it waits, and from there to what should end that wait.</summary>
/// <remarks>This class and <see cref="Testing.CallClues"/> call each other: a wait leads to calls, and a call to the activity of its
/// handler. A strategy returns null if it doesn't apply, so that the next one is tried. A <c>prefix</c> has the words before a row's
/// first verb, such as <c>as leader, </c>, and is often empty.</remarks>
/// <param name="lagging">The servers that lack what the scenario waits for; none if the chain begins elsewhere.</param>
internal sealed class ActivityClues(StalledRun run, Wording words, string[] lagging)
{
    private readonly NodeClues _nodes = new(run, words);

    // The activities on the chain. If it meets one again, they wait for each other, and the chain ends.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    public CallClues CallClues => field ??= new CallClues(run, words, this, lagging);

    /// <summary>Tells the longest of an activity's <see cref="LongWaits"/>; or else the calls that it still makes; or else that it has
    /// become idle. Returns nothing if this object has followed the activity before.</summary>
    /// <param name="begin">The event from which to follow the activity.</param>
    /// <param name="until">The event after which it no longer matters; null for the end of the run.</param>
    public IEnumerable<Evidence> Follow(string prefix, TraceEvent begin, TraceEvent? until = null)
    {
        bool isNew = _followed.Add((begin.Node, begin.Activity));
        if (!isNew)
            return [];
        var events = EventsOf(begin, until);
        var allCalls = run.CallsOf(events);
        // Calls outside the stall count only if the activity has no others.
        var calls = allCalls.Any(run.OverlapsStall) ? Array.FindAll(allCalls, run.OverlapsStall) : allCalls;
        if (LongWaits(begin, until).OrderBy(run.LengthOf).LastOrDefault() is { } longest)
            return Wait(prefix, longest, begin, calls);
        // Any call counts if the activity is followed only up to an event. Otherwise, its last call must be open, or have ended in the
        // second half of the stall.
        bool isCalling = calls is [.., var last] && (until is not null || last.End is null || run.InSecondHalf(last.End));
        return isCalling ? CallClues.OngoingCalls(prefix, calls) : Idle(prefix, begin, events, calls);
    }

    /// <summary>Lists the waits of an activity that have used a large part of its time in the stall.</summary>
    /// <remarks>Unlike <see cref="StalledRun.LongWaitThreshold"/>, this measure shrinks for an activity that begins late or ends
    /// early.</remarks>
    public IEnumerable<TraceEvent> LongWaits(TraceEvent begin, TraceEvent? until)
    {
        var timeInStall = (until?.At ?? run.End) - (begin.At > run.Begin ? begin.At : run.Begin);
        // A wait for a single reply is told with its call. If begin has taken a lock, as in LockHolder, the activity no longer waits for
        // that lock.
        return EventsOf(begin, until)
            .Where(wait => wait.Event == EventKind.Waits && wait.Variant != EventVariant.ForReply && !QueuesAtLineOf(wait, begin))
            .Where(wait => EndOf(wait) >= run.Begin && run.LengthOf(wait) * StalledRun.LongWaitDivisor >= timeInStall);
    }

    /// <summary>Tells a wait, such as "waits from now on for a lock", and what should have ended it.</summary>
    /// <param name="begin">The event from which the activity is followed.</param>
    /// <param name="calls">The calls of that activity that may explain the wait.</param>
    public IEnumerable<Evidence> Wait(string prefix, TraceEvent wait, TraceEvent begin, TracedCall[] calls)
    {
        var row = new Evidence(prefix + words.Waits(wait), wait);
        return wait.Variant switch
        {
            EventVariant.ForLock => [row, .. LockHolder(wait)],
            EventVariant.ForDelay => DelayAfterCalls(prefix, wait, calls) ?? [row],
            _ => WaitForTask(row, begin, calls),
        };
    }

    /// <summary>Like <see cref="Wait"/>, for an activity whose calls have their rows already.</summary>
    public IEnumerable<Evidence> WaitWithoutCalls(TraceEvent wait, TraceEvent begin) => Wait("", wait, begin, calls: []);

    /// <summary>Tells why an activity, whose calls have their rows already, does nothing any more.</summary>
    public IEnumerable<Evidence> IdleWithoutCalls(TraceEvent begin) => Idle("", begin, [.. run.ActivityOf(begin)], calls: []);

    // "takes the lock, and never releases it"; "while it holds the lock, waits from now on for a delay of 60 s"
    private IEnumerable<Evidence> LockHolder(TraceEvent wait)
    {
        if (wait.Wait is not { } detail || run.Index.Find(detail.Event) is not { } taken)
            return [];
        string handler = run.ActivityOf(taken).First() is { Event: EventKind.Receive } receive ? $"in its handler of {receive.Type}, " : "";
        string takes = $"{handler}takes the lock";
        var ofHolder = run.ActivityOf(taken).Where(later => later.Id > taken.Id && !QueuesAtLineOf(later, taken) && later != wait).ToList();
        if (IsOpen(wait) && !ofHolder.Exists(IsOpenWait))
            return [new($"{takes}, and never releases it", taken), .. ExceptionFinder.StallingIn(ofHolder) ?? []];
        bool isHeldMostlyByOthers = detail.Held * 2 < run.LengthOf(wait);
        if (isHeldMostlyByOthers)
            return [new("other callers hold the lock, one after the other", taken)];
        // What the holder does after the wait has ended can't have prolonged it.
        var until = IsOpen(wait) ? null : ofHolder.FindLast(later => later.At <= EndOf(wait)) ?? taken;
        return Follow("while it holds the lock, ", taken, until).Prepend(new Evidence(takes, taken) { Relevance = Relevance.Aside });
    }

    // "sends Put(...) to server 0; ...", and then "waits from now on for a delay of 60 s"
    private Evidence[]? DelayAfterCalls(string prefix, TraceEvent delay, TracedCall[] calls)
    {
        var earlier = Array.FindAll(calls, call => call.Send.Id < delay.Id);
        return earlier.Length == 0 ? null : [.. PastCalls(prefix, earlier), new(words.Waits(delay), delay)];
    }

    // "waits from now on for Task.WhenAll", and then the calls that it waits for. A call is slow if it has no answer, or has taken at
    // least half of the wait. If none is slow, the first of these counts: a later exception, an obstacle on the node, a call of the
    // contract, the calls during the wait, the awaited calls, or the work that was handed over.
    private Evidence[] WaitForTask(Evidence row, TraceEvent begin, TracedCall[] calls)
    {
        var wait = row.Event;
        // The calls for which a task stands are sent at the same instant, before the wait begins.
        var awaited = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        var slow = Array.FindAll(awaited, call => call.Answer is null || call.Duration * 2 >= run.LengthOf(wait));
        if (slow.Length > 0)
            return [row, .. CallClues.ExactCalls(awaited, slow)];

        var reason = ExceptionFinder.StallingIn(run.ActivityOf(wait).Where(later => later.Id > wait.Id))
            ?? ObstacleOrContractCall(begin, wait)
            ?? CallsDuring(wait, calls)
            ?? (awaited.Length > 0 ? CallClues.ExactCalls(awaited, awaited) : HandedOverWork(begin, wait));
        return [IsOpen(wait) ? row with { Text = row.Text + WhyStillOpen(wait) } : row, .. reason];
    }

    private static string WhyStillOpen(TraceEvent wait) => wait.Variant switch
    {
        _ when wait.Wait?.Timeout is { } time => $"; a delay that it has started is due only at {When(wait.At + time)}",
        EventVariant.ForAll => ", but not all of its tasks end in time",
        EventVariant.ForAny => ", but none of its tasks ends in time",
        EventVariant.ForChannel or EventVariant.ForRoom => "",
        _ => ", which no code completes in time",
    };

    private IEnumerable<Evidence>? CallsDuring(TraceEvent wait, TracedCall[] calls)
    {
        var during = Array.FindAll(calls, call => call.Send.Id > wait.Id && call.Send.At < EndOf(wait));
        return during.Length == 0 ? null : CallClues.OngoingCalls("", during);
    }

    // The activity neither waits long nor calls any more. It has thrown, or it polls, or it has ended without a result:
    // "sends nothing, and waits for a delay of 0.01 s again and again"; "depends on a task that no code completes"
    private IEnumerable<Evidence> Idle(string prefix, TraceEvent begin, TraceEvent[] events, TracedCall[] calls)
    {
        bool hasCalled = calls.Length > 0;
        var past = hasCalled ? PastCalls(prefix, calls) : [];
        string prefixIfFirstRow = hasCalled ? "" : prefix;
        if (ExceptionFinder.StallingIn(events) is { } thrown)
            return [.. past, .. thrown];
        if (Array.FindLast(events, IsOpenWait) is { } poll)
        {
            var polls = new Evidence($"{prefixIfFirstRow}sends nothing, and waits for {words.What(poll)} again and again", poll);
            return [.. past, polls, .. hasCalled ? [] : HandedOverWork(begin, poll)];
        }

        bool owesResult = begin.Event is EventKind.Pending or EventKind.Receive && run.Index.CallOf(begin)?.Reply is null;
        if (!owesResult)
            return past;
        return [.. past, new($"{prefixIfFirstRow}depends on a task that no code completes", begin), .. HandedOverWork(begin, begin)];
    }

    // These calls have ended, so the activity doesn't wait for them. But they have led it to where it is, which is worth two rows.
    private IEnumerable<Evidence> PastCalls(string prefix, TracedCall[] calls) => CallClues.OngoingCalls(prefix, calls).Take(2)
        .Select((clue, i) => clue with { Relevance = i > 0 ? Relevance.Background : Relevance.Supporting });

    // An activity has handed its work to other code of its node, and waits for the result. What that code has done is among its effects.
    // If the trace has no wait of the activity, its beginning stands in for the wait.
    private IEnumerable<Evidence> HandedOverWork(TraceEvent begin, TraceEvent wait)
    {
        var calls = run.CallsOf(run.EffectsAtNode(begin).Where(effect => effect.Activity != begin.Activity && effect.At <= EndOf(wait)));
        return ExceptionFinder.StallingIn(run.EffectsAtNode(begin))
            ?? ObstacleOrContractCall(begin, wait)
            ?? (calls.Length == 0 ? [] : CallClues.OngoingCalls("", calls));
    }

    private Evidence[]? ObstacleOrContractCall(TraceEvent begin, TraceEvent wait) =>
        _nodes.Obstacle(wait.Node, wait) ?? ContractCall(begin, wait);

    // If the work has led to a call of the lab's contract, such as the delivery of a command, only the last step is missing:
    // "calls Apply(...), but that doesn't end the wait"
    private Evidence[]? ContractCall(TraceEvent begin, TraceEvent wait)
    {
        var call = run.EffectsAtNode(begin).FirstOrDefault(effect => effect.Event == EventKind.Call);
        if (call is null || !IsOpen(wait))
            return null;
        bool isEarly = wait is { Event: EventKind.Waits, Variant: EventVariant.None } && call.Id < wait.Id;
        string remark = isEarly ? "before the wait begins" : "but that doesn't end the wait";
        return [new($"calls {Message(call)}, {remark}", call)];
    }

    private TraceEvent[] EventsOf(TraceEvent begin, TraceEvent? until) =>
        [.. run.ActivityOf(begin).Where(happened => happened.Id >= begin.Id && (until is null || happened.Id <= until.Id))];

    private TimeSpan EndOf(TraceEvent wait) => wait.At + run.LengthOf(wait);

    private static bool IsOpen(TraceEvent wait) => wait.Wait?.Lasted is null;

    private static bool IsOpenWait(TraceEvent happened) => happened is { Event: EventKind.Waits, Wait.Lasted: null };

    // An activity includes the tasks that it starts, and these may queue at the line at which one of them has got the lock.
    private static bool QueuesAtLineOf(TraceEvent wait, TraceEvent taken) =>
        wait.Variant == EventVariant.ForLock && wait.Source == taken.Source;
}
