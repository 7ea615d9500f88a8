using Labs.Simulation;
using static Labs.Testing.StalledRun;

namespace Labs.Testing;

/// <summary>Finds calls that repeat without progress, that are given up too early, or that have ceased.</summary>
/// <param name="run">The run.</param>
/// <param name="refusals">The replies that differ from those that led to progress.</param>
/// <param name="differing">The servers whose state differs from that of most others.</param>
internal sealed class CallClues(StalledRun run, Refusals refusals, IReadOnlySet<string> differing)
{
    private const int RoundsMin = 3;

    // A server that calls random peers rarely calls one of them so often before it calls another one again.
    private const int OvertakenMin = 8;

    public IEnumerable<StallClue> Find()
    {
        TracedCall[][] links = [.. run.Calls.GroupBy(call => (call.Caller, call.Target, call.Send.Type)).Select(link => link.ToArray())];
        return links.Where(link => run.IsRunning(link[0].Caller)).GroupBy(link => link[0].Caller)
            .SelectMany(ofCaller => ofCaller.Select(link => Silent(link, ofCaller))
                .Concat([Late(ofCaller), Refused(ofCaller), Cycle(ofCaller)]))
            .OfType<StallClue>();
    }

    // A refused request may change from round to round, as new work piles up, so only the replies must be equal.
    private StallClue? Refused(IEnumerable<TracedCall[]> links)
    {
        TracedCall[][] all =
        [
            .. links.Where(link => link[0].IsWithinGroup)
                .SelectMany(link => RepetitionsOf(link.Where(call => call.Answer is not null), call => call.Content.Reply)),
        ];
        return all.MaxBy(rounds => Suspicion(rounds, all)) is { } most && Suspicion(most, all) >= 2
            ? Repeated(most, ClueWeight.Refusal)
            : null;
    }

    private StallClue? Cycle(IGrouping<string, TracedCall[]> links)
    {
        var outward = links.Where(link => !link[0].IsWithinGroup);
        if (run.Awaited.Contains(links.Key))
        {
            // All that a node sends for a pending call is a retry, even if the requests differ. If the scenario itself keeps asking, the
            // answers were not wrong before it began to wait.
            var from = run.Pending.FirstOrDefault(call => call.Node == links.Key)?.At ?? run.Begin;
            TracedCall[][] retries =
                [.. outward.SelectMany(link => RepetitionsOf(link.Where(call => call.Send.At >= from), call => call.Content.Reply))];
            // A caller that tries several servers does its duty. If those that it reaches don't reply, their silence says more.
            TracedCall[][] reached = [.. retries.Where(rounds => rounds.Any(call => call.Receive is not null))];
            bool isIgnored = reached.Length > 1 && reached.All(rounds => rounds[0].Answer is null);
            var weight = isIgnored ? ClueWeight.Polling : ClueWeight.AwaitedRepetition;
            if (FirstRound(reached.Length > 0 ? reached : retries, weight) is { } retried)
                return TurnedAway(outward, retries, from) ?? retried;
        }

        return (run.Awaited.Count == 0 ? FirstRound(Answered(outward), ClueWeight.Polling) : null)
            ?? FirstRound(Answered(links), ClueWeight.Repetition);

        TracedCall[][] Answered(IEnumerable<TracedCall[]> some) =>
            [.. some.SelectMany(link => RepetitionsOf(link, call => call.Content)).Where(rounds => rounds[0].Answer is not null)];
    }

    // If a caller only retries nodes that it can't reach, the reply that sent it there says more than their silence.
    private StallClue? TurnedAway(IEnumerable<TracedCall[]> links, TracedCall[][] retries, TimeSpan from)
    {
        if (retries.Any(rounds => rounds[0].Answer is not null || run.AreConnected(rounds[0].Caller, rounds[0].Target)))
            return null;
        var next = retries.MinBy(rounds => rounds[0].Send.Id)![0];
        var last = links.SelectMany(link => link).Where(call => call.Send.At >= from && call.Answer?.Id < next.Send.Id)
            .MaxBy(call => call.Answer!.Id);
        if (last is null)
            return null;
        string text = $"at {When(last.Answer!)}, {last.Caller} gets {last.ReplyText} from {last.Target}; then it keeps "
            + $"sending {next.Send.Type} to {next.Target}, from which it is cut off";
        return new StallClue(text, last.Answer!) { Weight = ClueWeight.AwaitedRepetition, Source = last.Reply?.Source };
    }

    // A caller may repeat several calls in turn. The first complete round is the one in which the last of them appears.
    private StallClue? FirstRound(TracedCall[][] cycle, ClueWeight weight)
    {
        if (cycle.MaxBy(rounds => rounds[0].Send.Id) is not { } newest)
            return null;
        var begin = newest[0].Send.At - (newest[1].Send.At - newest[0].Send.At);
        var together = cycle.Where(rounds => rounds[0].Send.At >= begin && rounds.Length <= 2 * newest.Length);
        return Repeated(together.MinBy(rounds => rounds[0].Send.Id)!, weight);
    }

    // Returns the rounds of each call that repeats until the end, from the last call of the link that brought something new.
    private IEnumerable<TracedCall[]> RepetitionsOf<TContent>(IEnumerable<TracedCall> link, Func<TracedCall, TContent> contentOf)
    {
        TracedCall[] ended = [.. link.Where(call => call.End is not null)];
        var lasting = ended.GroupBy(contentOf)
            .Where(rounds => rounds.Count() >= RoundsMin && run.End - rounds.Last().Send.At <= run.Long)
            .Select(rounds => rounds.Key).ToHashSet();
        int news = Array.FindLastIndex(ended, call => call.Answer is not null && !lasting.Contains(contentOf(call)));
        return ended[(news + 1)..].Where(call => lasting.Contains(contentOf(call))).GroupBy(contentOf)
            .Select(rounds => rounds.ToArray()).Where(rounds => rounds.Length >= RoundsMin);
    }

    // Weighs the signs that a repeated reply is not the usual one to a heartbeat: it is a refusal, other servers reply in another way, or
    // one of the two servers differs from the rest.
    private int Suspicion(TracedCall[] rounds, TracedCall[][] all)
    {
        var last = rounds[^1];
        var others = all.Select(other => other[^1]).Where(other => other.Send.Type == last.Send.Type && other != last).ToList();
        bool isOdd = others.Count(other => FormOf(other) != FormOf(last)) * 2 > others.Count;
        return (refusals.IsRefusal(last) ? 2 : refusals.HasTurned(last) ? 1 : 0) + (isOdd ? 1 : 0)
            + (differing.Contains(last.Target) || differing.Contains(last.Caller) ? 1 : 0);
    }

    // Replies of one form have the same flags, and come from one line.
    private (string, SourceLine?, SourceLine?) FormOf(TracedCall call) => (refusals.FlagsOf(call), call.Reply?.Source, call.Reply?.Caller);

    private StallClue Repeated(TracedCall[] rounds, ClueWeight weight)
    {
        var first = rounds[0];
        string? request = rounds.All(call => call.Send.Content == first.Send.Content) ? first.RequestText : first.Send.Type;
        string start = $"from {When(first.Send)} on, {first.Caller} sends {request} {run.Times(rounds.Length)} to {first.Target}";
        return first.Answer is null
            ? new StallClue($"{start}, and gets no reply", first.Timeout!) { Weight = weight, Source = first.Send.Source }
            : new StallClue($"{start}, and always gets {first.ReplyText}{refusals.Contrast(first)}", first.Answer)
            {
                Weight = weight,
                Source = first.Reply?.Source,
            };
    }

    private StallClue? Late(IEnumerable<TracedCall[]> links)
    {
        TracedCall[] replied =
            [.. links.SelectMany(link => link).Where(call => call.Send.At >= run.Begin && (call.Answer ?? call.Late) is not null)];
        TracedCall[] late = [.. replied.Where(call => call is { Answer: null, Timeout: not null }).OrderBy(call => call.Send.Id)];
        if (late.Length < RoundsMin || late.Length * 2 <= replied.Length)
            return null;
        var (send, timeout, arrival) = (late[0].Send, late[0].Timeout!, late[0].Late!);
        string text = $"{send.Node} gives up its {send.Type} to {send.Peer} after {Span(timeout.At - send.At)}, but the reply arrives after "
            + $"{Span(arrival.At - send.At)}; {late.Length:N0} of its {replied.Length:N0} replies come too late";
        return new StallClue(text, timeout) { Weight = ClueWeight.LateReplies, Source = send.Source };
    }

    private StallClue? Silent(TracedCall[] link, IEnumerable<TracedCall[]> ofCaller)
    {
        var last = link[^1];
        if (!last.IsWithinGroup || !run.AreConnected(last.Caller, last.Target) || !run.IsCurrent(last.Send)
            || run.End - last.Send.At < run.Long
            || ofCaller.Any(other => other[0].Target == last.Target && other[^1].Send.Id > last.Send.Id))
            return null;
        var busy = ofCaller.FirstOrDefault(other => other[0].Send.Type == last.Send.Type && run.End - other[^1].Send.At < run.Long
            && other.Count(call => call.Send.Id > last.Send.Id) >= OvertakenMin);
        if (busy is null)
            return null;
        string text = $"after its {last.Send.Type} at {When(last.Send)}{(last.Answer is null ? ", which got no reply" : "")}, {last.Caller} "
            + $"sends nothing more to {last.Target}, although it keeps calling {busy[0].Target}";
        var end = last.End ?? last.Send;
        return new StallClue(text, end) { Weight = ClueWeight.SilentLink, Source = last.Send.Source };
    }
}
