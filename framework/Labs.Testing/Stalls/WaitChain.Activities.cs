using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <content>Follows the code of one activity to the line at which it waits.</content>
internal sealed partial class WaitChain
{
    // Correct code may catch other exceptions on purpose, but these mean a bug.
    private static readonly string[] Bugs =
    [
        nameof(NullReferenceException), nameof(ArgumentNullException), nameof(IndexOutOfRangeException), nameof(KeyNotFoundException),
        nameof(ArgumentOutOfRangeException), nameof(InvalidOperationException), nameof(InvalidCastException), nameof(FormatException),
        nameof(DivideByZeroException), nameof(OverflowException), nameof(NotImplementedException), nameof(ObjectDisposedException),
        nameof(ArgumentException), nameof(Framework.MessageException), nameof(System.Text.Json.JsonException),
    ];

    /// <summary>Tells what an activity has done, and what it waits for.</summary>
    /// <param name="who">The subject of the first sentence.</param>
    /// <param name="begin">The event from which to follow the activity.</param>
    /// <param name="until">The event after which it no longer matters; null for the end of the run.</param>
    private IEnumerable<StallClue> Activity(string who, TraceEvent begin, TraceEvent? until = null)
    {
        if (!_followed.Add((begin.Node, begin.Activity)))
            return [];
        TraceEvent[] events =
            [.. _run.ActivityOf(begin).Where(happened => happened.Id >= begin.Id && happened.Id <= (until ?? happened).Id)];
        var calls = _run.CallsOf(events);
        calls = calls.Any(_run.IsDue) ? Array.FindAll(calls, _run.IsDue) : calls;
        var length = (until?.At ?? _run.End) - (begin.At > _run.Begin ? begin.At : _run.Begin);
        // A wait for a single reply is told with its call. The holder of a lock no longer waits for that lock.
        var held = events.Where(wait => wait.Event == EventKind.Waits && wait.Variant != EventVariant.ForReply && !IsOwnTurn(wait, begin)
                && wait.At + _run.LengthOf(wait) >= _run.Begin && _run.LengthOf(wait) * 8 >= length)
            .OrderBy(_run.LengthOf).LastOrDefault();
        if (held is not null)
            return Wait(who, held, begin, calls);
        bool isCalling = calls is [.., var last] && (until is not null || last.End is null || _run.IsRecent(last.End));
        return isCalling ? Calls(who, calls) : Stopped(who, begin, events, calls);
    }

    private IEnumerable<StallClue> Wait(string who, TraceEvent wait, TraceEvent begin, TracedCall[] calls)
    {
        string waited = Waited(who, wait);
        if (wait.Variant == EventVariant.ForLock)
            return Holder(wait).Prepend(new StallClue(waited, wait));

        // The calls for which a task stands begin in the same step as the wait.
        var batch = Array.FindAll(calls, call => call.Send.At == wait.At && call.Send.Id < wait.Id);
        var missing = Array.FindAll(batch, call => call.Answer is null || call.Duration * 2 >= _run.LengthOf(wait));
        if (wait.Variant != EventVariant.ForDelay && missing.Length > 0)
            return Outcome(missing).Prepend(new StallClue($"{waited}: {Missing(batch, missing, wait)}", wait));

        var earlier = Array.FindAll(calls, call => call.Send.Id < wait.Id);
        var later = Array.FindAll(calls, call => call.Send.Id > wait.Id);
        if (wait.Variant == EventVariant.ForDelay)
            return earlier.Length == 0 ? [new(waited, wait)] : [.. Earlier(who, earlier), new(Waited(Then(wait), wait), wait)];
        var clue = new StallClue(wait.Wait?.Lasted is null ? $"{waited}, but {Unfulfilled(wait)}" : waited, wait);
        var next = Thrown(_run.ActivityOf(wait).Where(step => step.Id > wait.Id)) ?? Served(begin, wait)
            ?? (later.Length > 0 ? Calls($"Meanwhile, {_words.Name(wait.Node)}", later)
                : batch.Length > 0 ? Outcome(batch)
                : Handed(begin, wait));
        return next.Prepend(clue);
    }

    // An activity includes the tasks that it starts, and these may queue at the line at which one of them has got the lock.
    private static bool IsOwnTurn(TraceEvent wait, TraceEvent taken) => wait.Variant == EventVariant.ForLock && wait.Source == taken.Source;

    private string Waited(string who, TraceEvent wait) => wait.Wait?.Lasted is { } time
        ? $"{who} waited {Span(time)} for {_words.What(wait)} at {When(wait)}"
        : $"{who} has waited for {_words.What(wait)} since {When(wait)}";

    private string Then(TraceEvent step) => $"After that, {_words.Name(step.Node)}";

    // These calls have ended, so the activity doesn't wait for them. But they have led it to where it is.
    private IEnumerable<StallClue> Earlier(string who, TracedCall[] calls) => Calls(who, calls).Take(2)
        .Select((clue, i) => clue with { IsAside = i > 0 });

    private static string Unfulfilled(TraceEvent wait) => wait.Variant switch
    {
        EventVariant.ForAll => "not all of its tasks have ended",
        EventVariant.ForAny => "none of its tasks has ended",
        EventVariant.ForChannel => "no code has used its other end",
        _ => "no code has completed that task",
    };

    private string Missing(TracedCall[] batch, TracedCall[] missing, TraceEvent wait)
    {
        var (verb, had) = wait.Wait?.Lasted is null ? ("lacks", "has") : ("lacked", "had");
        string[] replied = [.. batch.Except(missing).Select(call => call.Target)];
        return $"it {verb} the {(missing.Length == 1 ? "reply" : "replies")} to {missing[0].Send.Type} of "
            + _words.Names(missing.Select(call => call.Target))
            + (replied.Length == 0 ? "" : $", but {had} {(replied.Length == 1 ? "that" : "those")} of {_words.Names(replied)}");
    }

    private IEnumerable<StallClue> Holder(TraceEvent wait)
    {
        if (_run.Index.Find(wait.Wait?.Event ?? 0) is not { } taken)
            return [];
        string handler = _run.ActivityOf(taken).First() is { Event: EventKind.Receive } receive ? $", a handler of {receive.Type}," : "";
        var own = _run.ActivityOf(taken).Where(step => step.Id > taken.Id && !IsOwnTurn(step, taken) && step != wait).ToList();
        string asked = $"The lock's holder{handler} asked for it at {When(taken)}";
        if (wait.Wait?.Lasted is null && !own.Exists(step => step is { Event: EventKind.Waits, Wait.Lasted: null }))
            return [new($"{asked}, and has not released it", taken), .. Thrown(own) ?? []];
        var until = wait.Wait?.Lasted is { } time ? own.FindLast(step => step.At <= wait.At + time) ?? taken : null;
        var (from, to) = (own.FirstOrDefault()?.At ?? wait.At, until is null ? _run.End : until.At + (until.Wait?.Lasted ?? default));
        if ((to - from) * 2 < _run.LengthOf(wait))
            return [new("Meanwhile, other callers have held that lock, one after the other", taken)];
        return Activity("The lock's holder", taken, until).Prepend(new StallClue(asked, taken) { IsAside = true });
    }

    // The activity neither waits long nor calls any more. It looks again and again, or it has ended.
    private IEnumerable<StallClue> Stopped(string who, TraceEvent begin, TraceEvent[] events, TracedCall[] calls)
    {
        var told = calls.Length > 0 ? Earlier(who, calls) : [];
        string subject = calls.Length > 0 ? Then(begin) : who;
        if (Thrown(events) is { } thrown)
            return told.Concat(thrown);
        if (Array.FindLast(events, wait => wait is { Event: EventKind.Waits, Wait.Lasted: null }) is { } poll)
        {
            var looks = new StallClue($"{subject} sends nothing, and waits for {_words.What(poll)} again and again", poll);
            return told.Append(looks).Concat(calls.Length > 0 ? [] : Handed(begin, poll));
        }

        if (begin.Event is not (EventKind.Pending or EventKind.Receive) || _run.Index.CallOf(begin)?.Reply is not null)
            return told;
        return told.Append(new StallClue($"{subject} depends on a task that no code has completed", begin)).Concat(Handed(begin, begin));
    }

    // Each 'await' on its way throws the exception again. Only the first time shows the line that threw it.
    private StallClue[]? Thrown(IEnumerable<TraceEvent> events)
    {
        var thrown = events.Where(happened => happened.Event == EventKind.Throw && Bugs.Contains(happened.Type)).ToList();
        return thrown.Find(one => one.At == thrown[^1].At) is { } first
            ? [new($"{_words.Name(first.Node)} threw {first.Type} at {When(first)}, which was caught or never awaited", first)]
            : null;
    }

    // An activity has handed its work to other code of its node, and waits for the result. What that code has done is among its effects.
    private IEnumerable<StallClue> Handed(TraceEvent begin, TraceEvent wait)
    {
        var calls = _run.CallsOf(EffectsAtNode(begin)
            .Where(effect => effect.Activity != begin.Activity && effect.At <= wait.At + _run.LengthOf(wait)));
        return Thrown(EffectsAtNode(begin)) ?? Served(begin, wait)
            ?? (calls.Length == 0 ? [] : Calls($"For this, {_words.Name(begin.Node)}", calls));
    }

    // If that work has led to a call of the lab's contract, such as the delivery of a command, only the last step is missing.
    private StallClue[]? Served(TraceEvent begin, TraceEvent wait) => wait.Wait?.Lasted is null
        && EffectsAtNode(begin).FirstOrDefault(effect => effect.Event == EventKind.Call) is { } served
            ? [new($"{_words.Name(begin.Node)} called {Message(served)} at {When(served)}, but that didn't end the wait", served)]
            : null;

    private IEnumerable<TraceEvent> EffectsAtNode(TraceEvent begin) =>
        _run.Index.EffectsOf(begin).Where(effect => effect.Node == begin.Node);
}
