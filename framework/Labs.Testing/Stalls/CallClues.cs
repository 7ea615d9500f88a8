using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Follows calls to their replies, or to the handlers that hold the replies up.</summary>
internal sealed class CallClues(StalledRun run, Wording words, ActivityClues activities)
{
    private const int TypesMax = 2;
    private const int RoundsMin = 3;

    // Even a server that picks its peers at random rarely skips the same peer for this many calls.
    private const int OvertakenMin = 40;

    private readonly Dictionary<ulong, string> _flags = [];

    /// <summary>The servers that lack what the scenario waits for, so that they can't help each other.</summary>
    public HashSet<string> Late { get; } = [];

    /// <summary>Tells which calls a node has made, and what became of them.</summary>
    /// <param name="who">The subject of the first sentence.</param>
    /// <param name="calls">The calls of one node, in order; not empty.</param>
    public IEnumerable<StallClue> Calls(string who, TracedCall[] calls)
    {
        // Of a loop over several types of calls, each may be the one that fails. Earlier steps have ended, and so have succeeded.
        var half = calls[0].Send.At + ((calls[^1].Send.At - calls[0].Send.At) / 2);
        TracedCall[][] all = [.. calls.GroupBy(call => call.Send.Type).Select(type => type.ToArray())];
        TracedCall[][] types = [.. all.Where(type => type.Length >= RoundsMin && type[^1].Send.At > half).TakeLast(TypesMax)];
        if (types.Length == 0)
            types = [all.MaxBy(type => type[^1].Send.Id)!];
        // The suite's own servers are right, so calls of them come last.
        types = [.. types.OrderBy(IsToSuite)];
        string sent = TraceText.List([.. types.Select(type => Sent(type, isAlone: types.Length == 1))]);
        string leftOut = types.Select(LeftOut).FirstOrDefault(text => text.Length > 0, "");
        var last = types[0][^1];
        var clue = new StallClue($"{who} {(run.IsRecent(last.Send) ? "has sent" : "sent")} {sent}{leftOut}", last.Send);
        var telling = types.Where(type => IsToSuite(type) == IsToSuite(types[0]));
        StallClue[][] outcomes = [.. telling.Select(type => Outcome(type).ToArray())];
        // A handler that holds up its reply is what the caller waits for, whatever the other calls return.
        return (outcomes.FirstOrDefault(outcome => outcome.Length > 1) ?? outcomes.SelectMany(outcome => outcome)).Prepend(clue);
    }

    private static bool IsToSuite(TracedCall[] calls) => calls.Any(call => call is { Send.Source: not null, Reply.Source: null });

    private string Sent(TracedCall[] calls, bool isAlone)
    {
        var last = calls[^1];
        string targets = words.Names(calls.Select(call => call.Target));
        int rounds = calls.DistinctBy(call => call.Send.At).Count();
        if (rounds == 1)
            return $"{Message(last.Send)} to {targets} at {When(last.Send)}";
        string times = words.Times(rounds);
        if (calls.All(call => call.Send.Content == last.Send.Content) && isAlone)
            return $"{Message(last.Send)} {times} to {targets}";
        return $"{last.Send.Type} {times} to {targets}{(isAlone ? $", most recently {Message(last.Send)}" : "")}";
    }

    private string LeftOut(TracedCall[] calls)
    {
        if (calls.Length < RoundsMin || (calls[0].IsWithinGroup && run.LeaderOf(calls[0].Caller) is not null))
            return "";
        var (caller, recent) = (calls[0].Caller, calls[(calls.Length / 2)..].Select(call => call.Target).ToHashSet());
        string[] others = [.. run.GroupOf(calls[^1].Target).Except([caller, .. recent]).Where(other => run.AreConnected(caller, other))];
        string never = calls.Any(call => others.Contains(call.Target)) ? "no longer" : "never";
        if (run.LeaderOf(calls[^1].Target, caller) is { } leader && others.Contains(leader))
            return $", but {never} to {AsLeader(leader)}";
        bool isNeglect = calls[0].IsWithinGroup
            ? calls.Length >= 2 * OvertakenMin
            : !recent.Any(target => run.AreConnected(caller, target));
        return others.Length > 0 && isNeglect
            ? $", but {never} to {words.Names(others)}, which it can reach"
            : "";
    }

    /// <summary>Tells what became of calls of one type. Of several targets, it follows the one that could have ended the wait,
    /// and so a refusal rather than a consent.</summary>
    public IEnumerable<StallClue> Outcome(TracedCall[] calls)
    {
        var links = calls.GroupBy(call => call.Target).Select(link => LastAlike([.. link])).ToList();
        var link = links.OrderByDescending(one => run.AreConnected(one[0].Caller, one[0].Target))
            .ThenByDescending(one => run.IsRecent(one[^1].End ?? run.Failure))
            .ThenByDescending(one => IsToLeader(one[0]))
            .ThenByDescending(one => IsHeldUp(one[^1]))
            .ThenByDescending(one => one[^1].Reply is not null)
            .ThenBy(one => Late.Contains(one[0].Caller) && Late.Contains(one[0].Target))
            .ThenByDescending(one => IsRefused(one[^1]))
            .ThenBy(one => links.Count(other => FormOf(other[^1]) == FormOf(one[^1])))
            .ThenByDescending(one => one[^1].Send.Id).First();
        var last = link[^1];
        if (last.Receive is null)
            return Unreached(calls, last);
        if (IsHeldUp(last))
            return CutOff(last) ?? Handler(link);
        var alike = links.Where(other => FormOf(other[^1]) == FormOf(last) && other[^1].Content.Reply == last.Content.Reply);
        string[] targets = [.. alike.Select(other => other[0].Target)];
        return last.Answer is null ? [Unheard(link)] : [Answered(link, targets, calls), .. Result(last)];
    }

    private bool IsToLeader(TracedCall call) => !call.IsWithinGroup && run.LeaderOf(call.Target, call.Caller) == call.Target;

    // Returns the last calls of a link that ended in the same way. A lost message says nothing, unless all of them are lost.
    private TracedCall[] LastAlike(TracedCall[] link)
    {
        var ended = Array.FindAll(link, call => call.End is not null || run.End - call.Send.At >= run.Long);
        link = ended.Length > 0 ? ended : link;
        if (!run.AreConnected(link[0].Caller, link[0].Target) && link[^1].Receive is null)
            return link[^1..];
        var told = Array.FindAll(link, call => (call.Answer ?? call.Late) is not null || IsHeldUp(call));
        link = told.Length > 0 ? told : link;
        return link[(Array.FindLastIndex(link, call => FormOf(call) != FormOf(link[^1])) + 1)..];
    }

    // Replies of one form come from one line, and have the same Booleans and enums.
    public (bool, SourceLine?, SourceLine?, string) FormOf(TracedCall call) =>
        call.Reply is { } reply ? (call.Answer is null, reply.Source, reply.Caller, FlagsOf(reply)) : (true, null, null, "");

    private bool IsRefused(TracedCall call) => call.Reply is { } reply && FlagsOf(reply).Contains("=false", StringComparison.Ordinal);

    private string FlagsOf(TraceEvent reply) =>
        _flags.TryGetValue(reply.Content, out string? flags) ? flags : _flags[reply.Content] = RecordText.Flags(reply.Value ?? "");

    // Whether the handler has needed most of the call's time, and so much that it matters.
    private bool IsHeldUp(TracedCall call)
    {
        if (call is not { Receive: { } receive, Reply: { } reply })
            return call.Receive is not null && run.IsCurrent(call.Receive);
        var handled = reply.At - receive.At;
        return handled * 2 > ((call.Answer ?? call.Late) ?? reply).At - call.Send.At && (call.Answer is null || handled * 6 > run.Long);
    }

    private IEnumerable<StallClue> Unreached(TracedCall[] calls, TracedCall last)
    {
        string[] cut = [.. calls.Select(call => call.Target).Distinct().Where(target => !run.AreConnected(last.Caller, target))];
        string why = run.AtEnd(last.Target) switch
        {
            _ when cut.Length > 1 && cut.All(target => run.AtEnd(target) is { IsDown: true }) => $"{words.Names(cut)} are down",
            _ when cut.Length > 1 => $"{words.Names(cut)} can't be reached",
            { IsDown: true } => $"{words.Name(last.Target)} is down",
            { IsPaused: true } => $"{words.Name(last.Target)} is paused",
            _ when cut.Length > 0 => $"{words.Name(last.Target)} can't be reached",
            _ when last.Events.Any(happened => happened.Event == EventKind.Lost) =>
                $"The {last.Send.Type} to {words.Name(last.Target)} was lost",
            _ => $"The {last.Send.Type} to {words.Name(last.Target)} is still on its way",
        };
        return [new($"{why}{Patience(last)}", last.End ?? last.Send) { Source = last.Send.Source, Caller = last.Send.Caller }];
    }

    private string Patience(TracedCall call) => (call.End is null ? run.End - call.Send.At : call.Duration) switch
    {
        var time when time < run.Long => "",
        var time when call.End is null => $", and that call has not ended after {Span(time)}{TimeoutOf(call)}",
        var time => $", and that call ended only after {Span(time)}{TimeoutOf(call)}",
    };

    private static string TimeoutOf(TracedCall call) => call.Send.Wait?.Timeout is { } limit ? $"; its timeout is {Span(limit)}" : "";

    // A handler is right to wait while its server is cut off. It is the caller that has to move on.
    private StallClue[]? CutOff(TracedCall call)
    {
        string[] group = [.. run.GroupOf(call.Target)];
        string[] cut = [.. group.Where(other => run.IsRunning(other) && !run.AreConnected(call.Target, other))];
        bool isOutvoted = !call.IsWithinGroup && run.IsInMinority(call.Target) && cut.Any(other => !run.IsInMinority(other));
        bool hasLostCaller = run.IsRunning(call.Caller) && !run.AreConnected(call.Caller, call.Target);
        if (call.Reply is not null || !(isOutvoted || hasLostCaller))
            return null;
        string text = $"{words.Name(call.Target)} has got the request, but is cut off from {words.Names(isOutvoted ? cut : [call.Caller])}";
        if (isOutvoted && Array.Find(cut, run.Leads) is { } leader)
            text += $" (where {words.Name(leader)} leads)";
        return [new(text + Patience(call), call.Send)];
    }

    // A handler often only passes on what a method of a contract has returned. A follower's null is expected.
    private StallClue[] Result(TracedCall call)
    {
        if (call is not { Receive: { } receive, Reply: { } reply })
            return [];
        var exit = run.Index.StepsBetween(receive, reply).FindLast(step => step.Event == EventKind.Exit);
        if (PassedOn(exit) is { } passed)
            return [passed];
        if (exit is not { Value: ValueText.Null } || !IsToLeader(call) || run.Index.ConditionAfter(exit)?.Role != StateRole.Leads)
            return [];
        return [new($"Its {exit.Type} had {Returned(exit)}", exit), .. new NodeClues(run, words).Obstacle(exit.Node, exit) ?? []];
    }

    // A leader that is cut off doesn't know that it has been replaced.
    private string AsLeader(string server) =>
        $"{words.Name(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";

    private StallClue Unheard(TracedCall[] link)
    {
        var last = link[^1];
        var (caller, target) = (words.Name(last.Caller), words.Name(last.Target));
        if (last is { Reply: { } reply, Late: null } && link.Length >= RoundsMin)
            return new StallClue($"{target} answered {Message(reply)}, but its replies have not reached {caller}", reply);
        string text = last switch
        {
            { Timeout: { } timeout, Late: { } arrival } => $"{caller} gives up after {Span(timeout.At - last.Send.At)}, but the reply of "
                + $"{target} arrives after {Span(arrival.At - last.Send.At)}; that has happened {words.Times(link.Length)}",
            { Reply: null } => $"{target} stopped before it replied{Patience(last)}",
            _ when last.Events.Any(happened => happened.Event == EventKind.Lost) => $"The reply of {target} was lost{Patience(last)}",
            _ => $"The reply of {target} is still on its way{Patience(last)}",
        };
        return new StallClue(text, last.End ?? last.Send) { Source = last.Send.Source, Caller = last.Send.Caller };
    }

    private StallClue Answered(TracedCall[] link, string[] targets, TracedCall[] calls)
    {
        var last = link[^1];
        var equal = link[(Array.FindLastIndex(link, call => call.Content.Reply != last.Content.Reply) + 1)..];
        var first = equal.Length >= RoundsMin ? equal[0] : link[0];
        bool isAlways = !calls.Any(call => call.Target == last.Target && call.Answer is not null && call.Send.Id < first.Send.Id);
        string answered = first == equal[0] ? "answered" : "gave an answer such as";
        string when = link.Length == 1 ? $"At {When(last.Reply!)}" : isAlways ? "Each time" : $"Each time since {When(first.Reply!)}";
        string slow = last.Duration >= run.Long ? $", which arrived {Span(last.Duration)} after the request" : "";
        bool hasLed = IsToLeader(last) && run.LeadsSince(last.Target) < last.Reply!.Id;
        string who = hasLed ? $"{AsLeader(last.Target)}," : words.Names(targets);
        // The picture opens at this event, and what went wrong is usually just before the first round.
        return new StallClue($"{when}, {who} {answered} {Message(last.Reply!)}{slow}", first.Reply!);
    }

    private IEnumerable<StallClue> Handler(TracedCall[] link)
    {
        // Of equal waits, the trace has only some.
        var call = link.Where(IsHeldUp).OrderByDescending(one => run.ActivityOf(one.Receive!).Any(step => step.Event == EventKind.Waits))
            .ThenByDescending(one => (one.Reply?.At ?? run.End) - one.Receive!.At).First();
        var (receive, target) = (call.Receive!, words.Name(call.Target));
        if (call.Reply is not { } reply)
            return activities.Activity($"{target} has not replied: its handler of {receive.Type}", receive);
        string late = call is { Answer: null, Timeout: not null } ? $", but the caller had given up after {Span(call.Duration)}" : "";
        var answered = new StallClue($"{target} answered {Message(reply)} after {Span(reply.At - receive.At)}{late}", reply);
        StallClue[] waits = [.. activities.Activity($"Before its answer, {target}", receive, reply)];
        // It is the time that matters here, and not the result, unless there was none.
        var empty = Result(call).Where(clue => PassedOn(clue.Event) is null);
        return [answered, .. empty.Union(waits)];
    }
}
