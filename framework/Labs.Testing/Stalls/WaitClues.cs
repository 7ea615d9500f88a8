using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds code that has stopped: it waits, or an exception has ended it.</summary>
internal sealed class WaitClues(StalledRun run)
{
    private const int PendingMax = 20;
    private const int SendsMin = 3;

    // Correct code may catch other exceptions on purpose, but these mean a bug.
    private static readonly string[] Bugs =
    [
        nameof(NullReferenceException), nameof(ArgumentNullException), nameof(IndexOutOfRangeException), nameof(KeyNotFoundException),
        nameof(ArgumentOutOfRangeException), nameof(InvalidOperationException), nameof(InvalidCastException), nameof(FormatException),
        nameof(DivideByZeroException), nameof(OverflowException), nameof(NotImplementedException), nameof(ObjectDisposedException),
        nameof(Framework.MessageException), nameof(System.Text.Json.JsonException),
    ];

    public IEnumerable<StallClue> Find() =>
        new[] { Thrown(), Unanswered(isPeer: true), Unanswered(isPeer: false) }
            .Concat(run.Pending.Take(PendingMax).Select(Blocked))
            .Concat(run.Nodes.Except(run.Pending.Select(call => call.Node)).Select(Silent))
            .OfType<StallClue>();

    // Each 'await' on its way throws the exception again. Only the first time shows the line that threw it.
    private StallClue? Thrown()
    {
        TraceEvent[] thrown = [.. run.Events.Where(one => one.Event == EventKind.Throw && run.IsCurrent(one) && Bugs.Contains(one.Type))];
        if (thrown is not [.., var last])
            return null;
        var first = thrown.First(one => (one.Node, one.At) == (last.Node, last.At));
        return Clue(ClueWeight.Exception, first, $"{first.Node} threw {first.Type} at {When(first)}, which was caught or never awaited");
    }

    private StallClue? Blocked(TraceEvent call)
    {
        string start = $"the scenario's call of {call.Node} at {When(call)} never returns";
        if (WaitAfter(call) is { } wait)
        {
            var weight = IsDelay(wait) ? ClueWeight.SleepingCall : ClueWeight.BlockedCall;
            return Clue(weight, wait, $"{start}: {From(wait)}it waits {wait.Text}{OpenCall(wait)}");
        }

        TraceEvent[] steps = [.. run.Index.EffectsOf(call).Where(effect => effect.Node == call.Node)];
        if (steps is not [.., { Event: EventKind.Waits } poll])
            return steps.Any(step => step.Event == EventKind.Waits) ? null : Forgotten(call, start);
        if (steps.Any(step => step.Event == EventKind.Send && run.End - step.At < run.Long))
        {
            return IsDelay(poll)
                ? Clue(ClueWeight.RetryLoop, poll, $"{start}: it keeps trying, and between two tries it waits {poll.Text}")
                : null;
        }

        var last = steps.LastOrDefault(step => step.Event is EventKind.Send or EventKind.Answer or EventKind.Timeout);
        string text = $"{start}: {From(last ?? call)}it sends nothing, and keeps waiting {poll.Text}";
        return new StallClue(text, last ?? call) { Weight = ClueWeight.BlockedCall, Source = poll.Source };

        string From(TraceEvent step) => When(step) == When(call) ? "" : $"from {When(step)} on, ";
    }

    // A method that returns the task of a TaskCompletionSource has no line at which it waits.
    private StallClue? Forgotten(TraceEvent call, string start)
    {
        // A node that goes on calling others may still work for the call, even if the trace doesn't link the events.
        if (run.HasGaps || run.Calls.Any(later => later.Caller == call.Node && !later.IsWithinGroup && later.Send.Id > call.Id))
            return null;
        string text = $"{start}: no code completes the task that it has returned";
        return run.Events.FirstOrDefault(next => (next.Event, next.Node) == (EventKind.Call, call.Node) && next.Id > call.Id) is { } served
            ? Clue(ClueWeight.ForgottenCall, served, $"{text}, although {RecordText.Brief(served.Value ?? "")} follows at {When(served)}")
            : Clue(ClueWeight.ForgottenCall, call, text);
    }

    private StallClue? Unanswered(bool isPeer)
    {
        TracedCall[] calls =
        [
            .. run.Calls.Where(call => call is { Receive: { } receive, Reply: null } && run.IsCurrent(receive)
                && run.End - receive.At >= run.Long
                && (isPeer ? call.IsWithinGroup : run.Awaited.Contains(call.Caller))),
        ];
        if (calls is not [{ Receive: { } first }, ..])
            return null;
        var wait = WaitAfter(first);
        string text = $"{first.Node} never replies to the {first.Type} that it got from {first.Peer} at {When(first)}";
        return new StallClue(wait is null ? text : $"{text}: its handler waits {wait.Text}{OpenCall(wait)}", wait ?? first)
        {
            Weight = isPeer ? ClueWeight.UnansweredServer : ClueWeight.UnansweredClient,
        };
    }

    // A wait for several calls at once says only "a task". The calls begin in the same step, on the same line or shortly before it.
    private string OpenCall(TraceEvent wait) => wait.Variant == EventVariant.None && run.Calls.FirstOrDefault(call =>
        (call.Caller, call.Send.At, call.Send.Source?.File) == (wait.Node, wait.At, wait.Source?.File) && call.Send.Id < wait.Id
        && (call.End is null || call.Duration >= run.Long)) is { } open
        ? $", and {open.Target} doesn't answer its {open.Send.Type} in time"
        : "";

    // A node that only ever replies has no sends, and so is not silent.
    private StallClue? Silent(string node)
    {
        TraceEvent[] sends = [.. run.Calls.Where(call => call.Caller == node).Select(call => call.Send).TakeLast(SendsMin)];
        if (sends.Length < SendsMin || !run.IsCurrent(sends[^1]) || run.End - sends[^1].At < run.Long)
            return null;
        var waits = run.Events.Where(wait =>
            wait.Event == EventKind.Waits && wait.Node == node && wait.Id > sends[^1].Id && wait.Variant != EventVariant.None);
        return waits.FirstOrDefault() is { } first
            ? Clue(ClueWeight.SilentNode, first, $"{node} has sent no request since {When(sends[^1])}, and waits {first.Text}")
            : null;
    }

    // A call may also wake loops that then wait for more work, so its own wait is the first one.
    private TraceEvent? WaitAfter(TraceEvent begin) => run.Index.EffectsOf(begin)
        .FirstOrDefault(effect => effect.Event == EventKind.Waits && effect.Node == begin.Node && run.End - effect.At >= run.Long);

    private static bool IsDelay(TraceEvent wait) => wait.Variant == EventVariant.ForDelay;

    private static StallClue Clue(ClueWeight weight, TraceEvent happened, string text) => new(text, happened) { Weight = weight };
}
