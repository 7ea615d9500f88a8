using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows the code of one activity to the line at which it waits.</summary>
internal sealed class ActivityClues(StalledRun run, Wording words)
{
    private readonly NodeClues _nodes = new(run, words);

    // The activities on the chain. If it meets one again, they wait for each other.
    private readonly HashSet<(string Node, int Activity)> _followed = [];

    /// <summary>The clues of calls, which lead back to the activities of their handlers.</summary>
    public CallClues CallClues => field ??= new CallClues(run, words, this);

    /// <summary>Tells what an activity has done, and what it waits for.</summary>
    /// <param name="prefix">The words before the first verb, such as <c>as leader, </c>; often empty.</param>
    /// <param name="begin">The event from which to follow the activity.</param>
    /// <param name="until">The event after which it no longer matters; null for the end of the run.</param>
    public IEnumerable<Evidence> Activity(string prefix, TraceEvent begin, TraceEvent? until = null)
    {
        if (!_followed.Add((begin.Node, begin.Activity)))
            return [];
        var events = EventsOf(begin, until);
        var calls = run.CallsOf(events);
        calls = calls.Any(run.IsDue) ? Array.FindAll(calls, run.IsDue) : calls;
        var held = LongWaits(begin, until).OrderBy(run.LengthOf).LastOrDefault();
        if (held is not null)
            return Wait(prefix, held, begin, calls);
        bool isCalling = calls is [.., var last] && (until is not null || last.End is null || run.IsRecent(last.End));
        return isCalling ? CallClues.Calls(prefix, calls) : Stopped(prefix, begin, events, calls);
    }

    /// <summary>Lists the waits of an activity that have used a large part of its time.</summary>
    public IEnumerable<TraceEvent> LongWaits(TraceEvent begin, TraceEvent? until)
    {
        var length = (until?.At ?? run.End) - (begin.At > run.Begin ? begin.At : run.Begin);
        // A wait for a single reply is told with its call. The holder of a lock no longer waits for that lock.
        return EventsOf(begin, until).Where(wait => wait.Event == EventKind.Waits && wait.Variant != EventVariant.ForReply
            && !IsOwnTurn(wait, begin) && wait.At + run.LengthOf(wait) >= run.Begin && run.LengthOf(wait) * 8 >= length);
    }

    public IEnumerable<Evidence> Wait(string prefix, TraceEvent wait, TraceEvent begin, TracedCall[] calls)
    {
        string waited = prefix + words.Waits(wait);
        if (wait.Variant == EventVariant.ForLock)
            return Holder(wait).Prepend(new Evidence(waited, wait));

        // The calls for which a task stands begin in the same step as the wait.
        var batch = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        var missing = Array.FindAll(batch, call => call.Answer is null || call.Duration * 2 >= run.LengthOf(wait));
        if (wait.Variant != EventVariant.ForDelay && missing.Length > 0)
            return [new(waited, wait), .. CallClues.Batch(batch, missing)];

        var earlier = Array.FindAll(calls, call => call.Send.Id < wait.Id);
        if (wait.Variant == EventVariant.ForDelay)
            return earlier.Length == 0 ? [new(waited, wait)] : [.. Earlier(prefix, earlier), new(words.Waits(wait), wait)];
        var clue = new Evidence(wait.Wait?.Lasted is null ? waited + Unfulfilled(wait) : waited, wait);
        var obstacle = ExceptionFinder.StallingIn(run.ActivityOf(wait).Where(step => step.Id > wait.Id))
            ?? _nodes.Obstacle(wait.Node, wait)
            ?? Served(begin, wait);
        if (obstacle is not null)
            return [clue, .. obstacle];
        var during = Array.FindAll(calls, call => call.Send.Id > wait.Id && call.Send.At < wait.At + run.LengthOf(wait));
        if (during.Length > 0)
            return [clue, .. CallClues.Calls("", during)];
        return [clue, .. batch.Length > 0 ? CallClues.Batch(batch, batch) : Handed(begin, wait)];
    }

    private TraceEvent[] EventsOf(TraceEvent begin, TraceEvent? until) =>
        [.. run.ActivityOf(begin).Where(happened => happened.Id >= begin.Id && happened.Id <= (until ?? happened).Id)];

    // An activity includes the tasks that it starts, and these may queue at the line at which one of them has got the lock.
    private static bool IsOwnTurn(TraceEvent wait, TraceEvent taken) => wait.Variant == EventVariant.ForLock && wait.Source == taken.Source;

    // These calls have ended, so the activity doesn't wait for them. But they have led it to where it is.
    private IEnumerable<Evidence> Earlier(string prefix, TracedCall[] calls) => CallClues.Calls(prefix, calls).Take(2)
        .Select((clue, i) => clue with { Relevance = i > 0 ? Relevance.Background : Relevance.Supporting });

    private static string Unfulfilled(TraceEvent wait) => wait.Variant switch
    {
        _ when wait.Wait?.Timeout is { } time => $"; a delay that it has started is due only at {When(wait.At + time)}",
        EventVariant.ForAll => ", but not all of its tasks end in time",
        EventVariant.ForAny => ", but none of its tasks ends in time",
        EventVariant.ForChannel or EventVariant.ForRoom => "",
        _ => ", which no code completes in time",
    };

    private IEnumerable<Evidence> Holder(TraceEvent wait)
    {
        if (run.Index.Find(wait.Wait?.Event ?? 0) is not { } taken)
            return [];
        string handler = run.ActivityOf(taken).First() is { Event: EventKind.Receive } receive ? $"in its handler of {receive.Type}, " : "";
        var own = run.ActivityOf(taken).Where(step => step.Id > taken.Id && !IsOwnTurn(step, taken) && step != wait).ToList();
        string asked = $"{handler}takes the lock";
        if (wait.Wait?.Lasted is null && !own.Exists(step => step is { Event: EventKind.Waits, Wait.Lasted: null }))
            return [new($"{asked}, and never releases it", taken), .. ExceptionFinder.StallingIn(own) ?? []];
        if (wait.Wait?.Held * 2 < run.LengthOf(wait))
            return [new("other callers hold the lock, one after the other", taken)];
        var until = wait.Wait?.Lasted is { } time ? own.FindLast(step => step.At <= wait.At + time) ?? taken : null;
        return Activity("while it holds the lock, ", taken, until).Prepend(new Evidence(asked, taken) { Relevance = Relevance.Aside });
    }

    // The activity neither waits long nor calls any more. It looks again and again, or it has ended.
    public IEnumerable<Evidence> Stopped(string prefix, TraceEvent begin, TraceEvent[] events, TracedCall[] calls)
    {
        var told = calls.Length > 0 ? Earlier(prefix, calls) : [];
        string subject = calls.Length > 0 ? "" : prefix;
        if (ExceptionFinder.StallingIn(events) is { } thrown)
            return told.Concat(thrown);
        if (Array.FindLast(events, wait => wait is { Event: EventKind.Waits, Wait.Lasted: null }) is { } poll)
        {
            var looks = new Evidence($"{subject}sends nothing, and waits for {words.What(poll)} again and again", poll);
            return told.Append(looks).Concat(calls.Length > 0 ? [] : Handed(begin, poll));
        }

        if (begin.Event is not (EventKind.Pending or EventKind.Receive) || run.Index.CallOf(begin)?.Reply is not null)
            return told;
        return told.Append(new Evidence($"{subject}depends on a task that no code completes", begin)).Concat(Handed(begin, begin));
    }

    // An activity has handed its work to other code of its node, and waits for the result. What that code has done is among its effects.
    private IEnumerable<Evidence> Handed(TraceEvent begin, TraceEvent wait)
    {
        var calls = run.CallsOf(run.EffectsAtNode(begin)
            .Where(effect => effect.Activity != begin.Activity && effect.At <= wait.At + run.LengthOf(wait)));
        return ExceptionFinder.StallingIn(run.EffectsAtNode(begin)) ?? _nodes.Obstacle(wait.Node, wait) ?? Served(begin, wait)
            ?? (calls.Length == 0 ? [] : CallClues.Calls("", calls));
    }

    // If that work has led to a call of the lab's contract, such as the delivery of a command, only the last step is missing.
    private Evidence[]? Served(TraceEvent begin, TraceEvent wait)
    {
        var served = run.EffectsAtNode(begin).FirstOrDefault(effect => effect.Event == EventKind.Call);
        if (served is null || wait.Wait?.Lasted is not null)
            return null;
        bool isEarly = wait is { Event: EventKind.Waits, Variant: EventVariant.None } && served.Id < wait.Id;
        string remark = isEarly ? "before the wait begins" : "but that doesn't end the wait";
        return [new($"calls {Message(served)}, {remark}", served)];
    }
}
