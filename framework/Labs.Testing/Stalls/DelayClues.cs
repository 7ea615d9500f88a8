using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds waits that ended too late: a server held up a reply or its regular calls until a slow call returned.</summary>
/// <param name="run">The run.</param>
internal sealed class DelayClues(StalledRun run)
{
    private const int BeatsMin = 10;
    private const int MissedMin = 4;

    public IEnumerable<StallClue> Find() => new[] { SlowHandler(), MissedBeats() }.OfType<StallClue>();

    private StallClue? SlowHandler() => run.Calls
        .Where(call => call is { Receive: { } receive, Reply: { } reply } && run.Awaited.Contains(call.Caller) && !call.IsWithinGroup
            && receive.At >= run.Begin && reply.At - receive.At > run.Long / 4)
        .Select(HeldUp).FirstOrDefault(clue => clue is not null);

    private StallClue? HeldUp(TracedCall slow)
    {
        var (receive, reply) = (slow.Receive!, slow.Reply!);
        var ends = run.Index.CausesOf(reply).TakeWhile(cause => cause.Id > receive.Id)
            .Where(cause => cause.Node == reply.Node && cause.Event is EventKind.Answer or EventKind.Timeout).ToHashSet();
        var inner = run.Calls.Where(call => call.End is { } end && ends.Contains(end)).MaxBy(call => call.Duration);
        if (inner is null || inner.Duration * 2 < reply.At - receive.At)
            return null;
        string text = $"{reply.Node} needs {Span(reply.At - receive.At)} for the {receive.Type} that it got from {receive.Peer} at "
            + $"{When(receive)}: it waits {Describe(inner)}";
        return new StallClue(text, inner.Send) { Weight = ClueWeight.SlowHandler };
    }

    // Correct servers may pause, too. So a pause counts only if it has led to the last term or view of the run.
    private StallClue? MissedBeats()
    {
        if (LastEpoch() is not var (change, epoch))
            return null;
        return run.Calls.Where(call => call.Target == change.Node).GroupBy(call => call.Caller)
            .Select(link => MissedBeats([.. link], change, epoch)).FirstOrDefault(clue => clue is not null);
    }

    private StallClue? MissedBeats(TracedCall[] link, TraceEvent change, StateValue epoch)
    {
        int at = Array.FindLastIndex(link, call => call.Send.Id < change.Id);
        if (at < 0 || link[at] is not { Send.Source: not null } last || PeriodOf(link) is not { } period)
            return null;
        var silence = change.At - last.Send.At;
        bool isHalted = run.Events.Any(happened =>
            happened.Node == last.Caller && happened.Event is EventKind.Crash or EventKind.Pause
            && happened.Id > last.Send.Id && happened.Id < change.Id);
        // The call has ended late, and only then did the caller continue.
        bool hasWaited = last.End is { } end && last.Duration > period * MissedMin
            && (at + 1 == link.Length || (link[at + 1].Send.At >= end.At && link[at + 1].Send.At - end.At <= 2 * period));
        if (isHalted || !hasWaited || silence <= 2 * period || last.End!.At + (2 * period) < change.At)
            return null;
        string text = $"{last.Caller} calls {last.Target} every {Span(period)}, but not after {When(last.Send)}: it waits {Describe(last)}. "
            + $"Meanwhile, {change.Node} enters {epoch.Name} {epoch.Text}, the last one of the run";
        return new StallClue(text, last.Send) { Weight = ClueWeight.MissedBeats };
    }

    // Returns the time between two calls, if at least half of them follow each other at about the same distance.
    private static TimeSpan? PeriodOf(TracedCall[] link)
    {
        TimeSpan[] gaps = [.. link.Zip(link.Skip(1), (one, next) => next.Send.At - one.Send.At).Order()];
        if (gaps.Length < BeatsMin)
            return null;
        var median = gaps[gaps.Length / 2];
        return median > TimeSpan.Zero && gaps.Count(gap => (gap - median).Duration() <= median / 4) * 2 >= gaps.Length ? median : null;
    }

    // Returns the first event that shows the newest term or view.
    private (TraceEvent Change, StateValue Epoch)? LastEpoch()
    {
        (TraceEvent, StateValue)? newest = null;
        HashSet<string> seen = [];
        foreach (var happened in run.Events)
        {
            foreach (var value in (happened.State ?? []).Where(value => value.Role == StateRole.Epoch && seen.Add(value.Text)))
                newest = (happened, value);
        }

        return newest;
    }

    private static string Describe(TracedCall call) =>
        $"{Span(call.Duration)} for the reply to its {call.Send.Type} from {call.Target}{(call.Answer is null ? ", and gets none" : "")}";
}
