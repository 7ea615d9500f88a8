using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes one wait of an activity, such as "waits from now on for a lock", and then what should have ended it.</summary>
/// <remarks>In each method, <c>begin</c> is the event from which the activity is followed, and <c>calls</c> are its calls that may explain
/// the wait. An explanation that doesn't apply returns null, so that the next one is tried.</remarks>
internal sealed class WaitClues(StalledRun run, Wording words, ActivityClues activities)
{
    private readonly NodeClues _nodes = new(run, words);

    public static bool IsOpenWait(TraceEvent happened) => happened is { Event: EventKind.Waits, Wait.Lasted: null };

    /// <param name="prefix">The words before the first verb, such as <c>as leader, </c>; often empty.</param>
    public IEnumerable<Evidence> Of(string prefix, TraceEvent wait, TraceEvent begin, TracedCall[] calls)
    {
        var row = new Evidence(prefix + words.Waits(wait), wait);
        return wait.Variant switch
        {
            EventVariant.ForLock => [row, .. LockHolder(wait)],
            EventVariant.ForDelay => DelayAfterCalls(prefix, wait, calls) ?? [row],
            _ => WaitForTask(row, begin, calls),
        };
    }

    /// <summary>Describes a wait of an activity whose calls have their rows already.</summary>
    public IEnumerable<Evidence> WithoutCalls(TraceEvent wait, TraceEvent begin) => Of("", wait, begin, calls: []);

    /// <summary>Follows the work that an activity has handed to other code of its node, and whose result it waits for.</summary>
    /// <param name="wait">That wait; <paramref name="begin"/> if the trace has none.</param>
    public IEnumerable<Evidence> HandedOverWork(TraceEvent begin, TraceEvent wait)
    {
        var effects = run.EffectsAtNode(begin).ToList();
        var calls = run.CallsOf(effects.Where(effect => effect.Activity != begin.Activity && effect.At <= run.EndOf(wait)));
        return ExceptionFinder.StallingIn(effects) ?? ObstacleOrContractCall(begin, wait) ?? OngoingIfAny(calls) ?? [];
    }

    // "takes the lock, and never releases it"; "while it holds the lock, waits from now on for a delay of 60 s"
    private IEnumerable<Evidence> LockHolder(TraceEvent wait)
    {
        if (wait.Wait is not { } detail || run.Index.Find(detail.Event) is not { } taken)
            return [];
        string handler = run.ActivityOf(taken).First() is { Event: EventKind.Receive } receive ? $"in its handler of {receive.Type}, " : "";
        string takes = $"{handler}takes the lock";
        var holder = new ActivitySpan(run, taken);
        var ofHolder = holder.Events.Where(later => later.Id > taken.Id && !holder.QueuesAtBegin(later) && later != wait).ToList();
        if (IsOpen(wait) && !ofHolder.Exists(IsOpenWait))
            return [new($"{takes}, and never releases it", taken), .. ExceptionFinder.StallingIn(ofHolder) ?? []];
        bool isHeldMostlyByOthers = detail.Held * 2 < run.LengthOf(wait);
        if (isHeldMostlyByOthers)
            return [new("other callers hold the lock, one after the other", taken)];
        // What the holder does after the wait has ended can't have prolonged it.
        var until = IsOpen(wait) ? null : ofHolder.FindLast(later => later.At <= run.EndOf(wait)) ?? taken;
        var whileHeld = activities.Follow("while it holds the lock, ", taken, until);
        return whileHeld.Prepend(new Evidence(takes, taken) { Relevance = Relevance.Aside });
    }

    // "sends Put(...) to server 0; ...", and then "waits from now on for a delay of 60 s"
    private Evidence[]? DelayAfterCalls(string prefix, TraceEvent delay, TracedCall[] calls)
    {
        var earlier = Array.FindAll(calls, call => call.Send.Id < delay.Id);
        return earlier.Length == 0 ? null : [.. activities.Calls.Past(prefix, earlier), new(words.Waits(delay), delay)];
    }

    // "waits from now on for Task.WhenAll", and then the calls that it waits for, or another reason.
    private Evidence[] WaitForTask(Evidence row, TraceEvent begin, TracedCall[] calls)
    {
        var wait = row.Event;
        // The calls for which a task stands are sent at the same instant, before the wait begins.
        var awaited = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        // A call is slow if it has no answer, or has taken at least half of the wait.
        var slow = Array.FindAll(awaited, call => call.Answer is null || call.Duration * 2 >= run.LengthOf(wait));
        if (slow.Length > 0)
            return [row, .. activities.Calls.Awaited(awaited, slow)];

        var duringWait = Array.FindAll(calls, call => call.Send.Id > wait.Id && call.Send.At < run.EndOf(wait));
        var reason = ExceptionFinder.StallingIn(run.ActivityOf(wait).Where(later => later.Id > wait.Id))
            ?? ObstacleOrContractCall(begin, wait)
            ?? OngoingIfAny(duringWait)
            ?? (awaited.Length > 0 ? activities.Calls.Awaited(awaited, slow: awaited) : HandedOverWork(begin, wait));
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

    private IEnumerable<Evidence>? OngoingIfAny(TracedCall[] calls) => calls.Length == 0 ? null : activities.Calls.Ongoing("", calls);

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

    private static bool IsOpen(TraceEvent wait) => wait.Wait?.Lasted is null;
}
