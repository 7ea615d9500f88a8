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
    /// <param name="prefix">The words before the first verb, such as <c>as leader, </c>; often empty.</param>
    /// <param name="calls">The calls of one node, in order; not empty.</param>
    public IEnumerable<Evidence> Calls(string prefix, TracedCall[] calls)
    {
        // Of a loop over several types of calls, each may be the one that fails. Earlier steps have ended, and so have succeeded.
        var half = calls[0].Send.At + ((calls[^1].Send.At - calls[0].Send.At) / 2);
        TracedCall[][] all = [.. calls.GroupBy(call => call.Send.Type).Select(type => type.ToArray())];
        TracedCall[][] types = [.. all.Where(type => type.Length >= RoundsMin && type[^1].Send.At > half).TakeLast(TypesMax)];
        if (types.Length == 0)
            types = [all.MaxBy(type => type[^1].Send.Id)!];
        // The suite's own servers are right, so calls of them come last.
        types = [.. types.OrderBy(IsToSuite)];
        TracedCall[][] counted = [.. types.Select(run.LastSeries)];
        string sent = TraceText.List([.. counted.Select(type => Sent(type, isAlone: types.Length == 1))]);
        string leftOut = types.Select(LeftOut).FirstOrDefault(text => text.Length > 0, "");
        var last = types[0][^1];
        var first = counted.Select(type => type[0].Send).MinBy(send => send.Id)!;
        var clue = new Evidence($"{prefix}sends {sent}{leftOut}", first)
        {
            Source = last.Send.Source,
            Caller = last.Send.Caller,
            Kind = last.IsWithinGroup && leftOut.Length == 0 ? FactKind.Circumstance : FactKind.Wait,
        };
        var telling = types.Where(type => IsToSuite(type) == IsToSuite(types[0])).OrderBy(type => type.Any(IsRefused));
        Evidence[][] outcomes = [.. telling.Select(type => Outcome(type).ToArray())];
        // A handler that holds up its reply is what the caller waits for, whatever the other calls return.
        var heldUp = outcomes.FirstOrDefault(outcome => outcome is [_, _, ..] or [{ Event.Event: EventKind.Waits }]);
        return (heldUp ?? outcomes.SelectMany(outcome => outcome)).Prepend(clue);
    }

    /// <summary>Names the servers that an operation should have asked; empty if there are none.</summary>
    public IEnumerable<Evidence> NeverAsked(TracedCall[] calls) =>
        from type in calls.Where(run.IsDue).GroupBy(call => call.Send.Type, (_, alike) => alike.ToArray())
        let leftOut = LeftOut(type)
        where leftOut.Length > 0
        let asked = words.Names(type[(type.Length / 2)..].Select(call => call.Target))
        select new Evidence($"sends {type[0].Send.Type} to {asked}{leftOut}", type[0].Send) { At = run.End };

    /// <summary>Returns the last calls to the server that holds up an operation, or else refuses it; null if no server does.</summary>
    /// <remarks>A group of several is the service itself, whereas a single server usually tells only whom to ask.</remarks>
    public TracedCall[]? MostTellingLink(IEnumerable<TracedCall> calls) => calls.GroupBy(call => call.Send.Type, (_, type) => LinksOf(type))
        .Select(MostTelling)
        .Where(link => IsHeldUp(link[^1]) || (link[^1].Answer is not null && !IsToSuite(link)))
        .OrderBy(link => (IsHeldUp(link[^1]), run.GroupOf(link[0].Target).Count() > 1, link[^1].Send.Id))
        .LastOrDefault();

    /// <summary>Follows the calls of a link into their handler. Other rows tell the calls themselves.</summary>
    public IEnumerable<Evidence> Callee(TracedCall[] link)
    {
        var last = link[^1];
        if (IsHeldUp(last))
            return CutOff(last)?.Select(cut => cut with { At = run.End }) ?? Handler(link);
        var answer = new Evidence($"{AsRole(last, last.Reply!)}answers the last {last.Send.Type}", last.Reply!) { IsPlainAnswer = true };

        // A handler may only pass on the refusal of another server.
        var own = new OperationSteps(run.Index).OfHandlers(last).Select(step => step.Call).OfType<TracedCall>();
        var further = MostTellingLink(own.Where(call => call.Answer?.Id < last.Reply!.Id));
        return [WithOrigin(answer, last), .. Result(last), .. further is null ? [] : Callee(further)];
    }

    private List<TracedCall[]> LinksOf(IEnumerable<TracedCall> calls) =>
        [.. calls.GroupBy(call => call.Target, (_, link) => LastAlike([.. link]))];

    private string AsRole(TracedCall call, TraceEvent reply) =>
        IsToLeader(call) && run.LeadsSince(call.Target) < reply.Id ? $"as {run.AtEnd(call.Target)!.RoleName}, " : "";

    private static bool IsToSuite(TracedCall[] calls) => calls.Any(call => call is { Send.Source: not null, Reply.Source: null });

    private string Sent(TracedCall[] calls, bool isAlone)
    {
        var last = calls[^1];
        string targets = words.Names(calls.Select(call => call.Target));
        int rounds = calls.DistinctBy(call => call.Send.At).Count();
        if (rounds == 1)
            return $"{Message(last.Send)} to {targets}";
        bool hasOneTarget = calls.All(call => call.Target == last.Target);
        string times = words.Times(hasOneTarget ? calls.Length : rounds);
        if (calls.All(call => call.Send.Content == last.Send.Content) && isAlone)
            return $"{Message(last.Send)} {times} to {targets}";
        return $"{last.Send.Type} {times} to {targets}{(isAlone ? $", ending with {Message(last.Send)}" : "")}";
    }

    private string LeftOut(TracedCall[] calls)
    {
        if (calls.Length < RoundsMin || (calls[0].IsWithinGroup && run.LeaderOf(calls[0].Caller) is not null))
            return "";
        string caller = calls[0].Caller;
        var first = calls[0].Send;
        var sent = run.Calls.Where(call => call.Caller == caller && call.Send.Type == first.Type && call.Send.Id >= first.Id).ToList();
        var recent = sent.Where(call => call.Send.Id >= calls[calls.Length / 2].Send.Id).Select(call => call.Target).ToHashSet();
        string[] others = [.. run.GroupOf(calls[^1].Target).Except([caller, .. recent]).Where(other => run.AreConnected(caller, other))];
        string never = sent.Exists(call => others.Contains(call.Target)) ? "no longer" : "never";
        if (run.LeaderOf(calls[^1].Target, caller) is { } leader && others.Contains(leader))
            return $", but {(sent.Exists(call => call.Target == leader) ? "no longer" : "never")} to {AsLeader(leader)}";
        bool isNeglect = calls[0].IsWithinGroup
            ? calls.Length >= 2 * OvertakenMin
            : !recent.Any(target => run.AreConnected(caller, target));
        return others.Length > 0 && isNeglect
            ? $", but {never} to {words.Names(others)}, which it can reach"
            : "";
    }

    /// <summary>Tells what became of calls of one type. Of several targets, it follows the one that could have ended the wait.</summary>
    public IEnumerable<Evidence> Outcome(TracedCall[] calls)
    {
        var links = LinksOf(calls);
        var link = MostTelling(links);
        var last = link[^1];
        if (last.Receive is null)
            return Unreached(calls, last);
        if (IsHeldUp(last))
            return CutOff(last) ?? Handler(link);
        var alike = links.Where(other => FormOf(other[^1]) == FormOf(last) && other[^1].Content.Reply == last.Content.Reply);
        string[] targets = [.. alike.Select(other => other[0].Target)];
        return last.Answer is null ? [Unheard(link)] : [WithOrigin(Answered(link, targets), last), .. Result(last)];
    }

    private TracedCall[] MostTelling(List<TracedCall[]> links)
    {
        var all = links.ConvertAll(link => link[^1]);
        var left = all;
        Prefer(call => run.AreConnected(call.Caller, call.Target));
        Prefer(call => run.IsRecent(call.End ?? run.Failure));
        Prefer(IsToLeader);
        Prefer(IsHeldUp);
        Prefer(call => call.Reply is not null);
        Prefer(call => !IsAmongLate(call));
        Prefer(IsRefused);
        // A reply that differs from the others says most.
        int rarest = left.Min(CountAlike);
        Prefer(call => CountAlike(call) == rarest);
        var latest = left.MaxBy(call => call.Send.Id);
        return links.Single(link => link[^1] == latest);

        void Prefer(Predicate<TracedCall> isBetter) => left = left.Exists(isBetter) ? left.FindAll(isBetter) : left;

        int CountAlike(TracedCall call) => all.Count(other => FormOf(other) == FormOf(call));
    }

    private bool IsAmongLate(TracedCall call) => Late.Contains(call.Caller) && Late.Contains(call.Target);

    // Servers of a group call each other all the time, and the scenario makes calls fail. So most of their calls hold nothing up.
    private FactKind KindOf(TracedCall call)
    {
        bool isIgnoredByLate = call.Answer is not null && Late.Contains(call.Target) && !Late.Contains(call.Caller);
        bool isSlow = (call.End?.At ?? run.End) - call.Send.At >= run.Long;
        bool holdsUp = !call.IsWithinGroup || IsRefused(call) || isIgnoredByLate || isSlow || call.Late is not null;
        return holdsUp ? FactKind.Wait : FactKind.Circumstance;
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
    public bool IsHeldUp(TracedCall call)
    {
        if (call is not { Receive: { } receive, Reply: { } reply })
            return call.Receive is not null && run.IsCurrent(call.Receive);
        var handled = reply.At - receive.At;
        return handled * 2 > ((call.Answer ?? call.Late) ?? reply).At - call.Send.At && (call.Answer is null || handled * 6 > run.Long);
    }

    private IEnumerable<Evidence> Unreached(TracedCall[] calls, TracedCall last)
    {
        string[] cut = [.. calls.Select(call => call.Target).Distinct().Where(target => !run.AreConnected(last.Caller, target))];
        string why = run.AtEnd(last.Target) switch
        {
            _ when cut.Length > 1 && cut.All(target => run.AtEnd(target) is { IsDown: true }) => $"{words.Names(cut)} are down",
            _ when cut.Length > 1 => $"{words.Names(cut)} can't be reached",
            { IsDown: true } => $"{words.Name(last.Target)} is down",
            { IsPaused: true } => $"{words.Name(last.Target)} is paused",
            _ when cut.Contains(last.Target) => $"{words.Name(last.Target)} can't be reached",
            _ when last.Events.Any(happened => happened.Event == EventKind.Lost) =>
                $"its {last.Send.Type} to {words.Name(last.Target)} is lost",
            _ => $"its {last.Send.Type} to {words.Name(last.Target)} is still on its way",
        };
        string text = $"gets no reply: {why}{Patience(last)}";
        return [new(text, last.End ?? last.Send) { Source = last.Send.Source, Caller = last.Send.Caller, Kind = KindOf(last) }];
    }

    private string Patience(TracedCall call) => (call.End is null ? run.End - call.Send.At : call.Duration) switch
    {
        var time when time < run.Long => "",
        var time when call.End is null => $"; the call is still open after {Span(time)}{TimeoutOf(call)}",
        var time => $"; the call ends only after {Span(time)}{TimeoutOf(call)}",
    };

    private static string TimeoutOf(TracedCall call) => call.Send.Wait?.Timeout is { } limit ? $" (timeout: {Span(limit)})" : "";

    // A handler is right to wait while its server is cut off. It is the caller that has to move on.
    private Evidence[]? CutOff(TracedCall call)
    {
        string[] group = [.. run.GroupOf(call.Target)];
        string[] cut = [.. group.Where(other => run.IsRunning(other) && !run.AreConnected(call.Target, other))];
        bool isOutvoted = !call.IsWithinGroup && run.IsInMinority(call.Target) && cut.Any(other => !run.IsInMinority(other));
        bool hasLostCaller = run.IsRunning(call.Caller) && !run.AreConnected(call.Caller, call.Target);
        if (call.Reply is not null || !(isOutvoted || hasLostCaller))
            return null;
        string text = $"gets no reply: {words.Name(call.Target)} is cut off from {words.Names(isOutvoted ? cut : [call.Caller])}";
        if (isOutvoted && Array.Find(cut, run.Leads) is { } leader)
            text += $" (where {words.Name(leader)} leads)";
        return [new(text + Patience(call), call.Send)];
    }

    private TraceEvent? LastExitIn(TracedCall call) => call is { Receive: { } receive, Reply: { } reply }
        ? run.Index.StepsBetween(receive, reply).FindLast(step => step.Event == EventKind.Exit)
        : null;

    // A handler often only passes on the result of another method, whose line says more.
    private Evidence WithOrigin(Evidence answer, TracedCall call)
    {
        var exit = LastExitIn(call);
        return IsPassedOn(exit) ? answer with { Source = exit.Source, Caller = exit.Caller } : answer;
    }

    // A follower's null is expected.
    private Evidence[] Result(TracedCall call)
    {
        var exit = LastExitIn(call);
        if (exit is not { Value: ValueText.Null } || !IsToLeader(call) || run.Index.ConditionAfter(exit)?.Role != StateRole.Leads)
            return [];
        return [new($"{exit.Type} {Returns(exit)}", exit), .. new NodeClues(run, words).Obstacle(exit.Node, exit) ?? []];
    }

    // A leader that is cut off doesn't know that it has been replaced.
    private string AsLeader(string server) =>
        $"{words.Name(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";

    private Evidence Unheard(TracedCall[] link)
    {
        var last = link[^1];
        var (caller, target) = (words.Name(last.Caller), words.Name(last.Target));
        if (last is { Reply: { } reply, Late: null } && link.Length >= RoundsMin)
            return new Evidence($"answers {Message(reply)}, but its replies don't reach {caller}", reply) { Kind = KindOf(last) };
        string text = last switch
        {
            { Timeout: { } timeout, Late: { } arrival } => $"gives up after {Span(timeout.At - last.Send.At)}, but the reply of "
                + $"{target} arrives after {Span(arrival.At - last.Send.At)}; that happens {words.Times(link.Length)}",
            { Reply: null } => $"gets no reply: {target} has stopped{Patience(last)}",
            _ when last.Events.Any(happened => happened.Event == EventKind.Lost) => $"the reply of {target} is lost{Patience(last)}",
            _ => $"the reply of {target} is still on its way{Patience(last)}",
        };
        return new Evidence(text, last.End ?? last.Send) { Source = last.Send.Source, Caller = last.Send.Caller, Kind = KindOf(last) };
    }

    private Evidence Answered(TracedCall[] link, string[] targets)
    {
        var last = link[^1];
        var equal = link[(Array.FindLastIndex(link, call => call.Content.Reply != last.Content.Reply) + 1)..];
        var first = equal.Length >= RoundsMin ? equal[0] : link[0];
        string text = $"{AsRole(last, first.Reply!)}answers {Message(first.Reply!)}";
        if (link.Length > 1)
            text += first == equal[0] ? ", and keeps doing so" : $", and so on up to {Message(last.Reply!)}";
        if (last.Duration >= run.Long)
            text += $"; the reply arrives {Span(last.Duration)} after the request";
        text += words.SoDo([.. targets.Except([last.Target])]);
        // The picture opens at this event, and what went wrong is usually just before the first round.
        return new Evidence(text, first.Reply!) { Kind = KindOf(last), IsPlainAnswer = true };
    }

    private IEnumerable<Evidence> Handler(TracedCall[] link)
    {
        // Of equal waits, the trace has only some.
        var call = link.Where(IsHeldUp).OrderByDescending(one => run.ActivityOf(one.Receive!).Any(step => step.Event == EventKind.Waits))
            .ThenByDescending(one => (one.Reply?.At ?? run.End) - one.Receive!.At).First();
        var receive = call.Receive!;
        string inHandler = $"in its handler of {receive.Type}, ";
        if (call.Reply is not { } reply)
            return activities.Activity(inHandler, receive);
        string late = call is { Answer: null, Timeout: not null } ? $", but the caller gives up after {Span(call.Duration)}" : "";
        var answered = new Evidence($"answers {Message(reply)} after {Span(reply.At - receive.At)}{late}", reply);
        Evidence[] waits = [.. activities.Activity(inHandler, receive, reply)];
        return [answered, .. Result(call).Union(waits)];
    }
}
