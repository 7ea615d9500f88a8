using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Chooses the calls of a stall, and follows them into their handlers. <see cref="CallTree"/> tells their fates.</summary>
internal sealed class CallClues(StalledRun run, Wording words, ActivityClues activities)
{
    private const int TypesMax = 2;
    private const int RoundsMin = 3;

    // Even a server that picks its peers at random rarely skips the same peer for this many calls.
    private const int OvertakenMin = 40;

    private readonly CallTree _tree = new(run.Index, words);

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
        var rows = types.Select(type => Series(prefix, type));
        Evidence[][] outcomes = [.. types.Select(type => Outcome(type).ToArray())];
        // A handler that holds up its reply is what the caller waits for, whatever the other calls return.
        var heldUp = outcomes.FirstOrDefault(outcome => outcome is [_, _, ..] or [{ Event.Event: EventKind.Waits }]);
        return rows.Concat(heldUp ?? outcomes.SelectMany(outcome => outcome));
    }

    /// <summary>Tells exactly these calls of a node, and follows the slow ones.</summary>
    public IEnumerable<Evidence> Batch(TracedCall[] calls, TracedCall[] slow) =>
        calls.GroupBy(call => call.Send.Type).Select(type => _tree.Row(type) with { Kind = KindOf(slow[^1]) }).Concat(Outcome(slow));

    /// <summary>Names the servers that an operation should have asked; empty if there are none.</summary>
    public IEnumerable<Evidence> NeverAsked(TracedCall[] calls) =>
        from type in calls.Where(run.IsDue).GroupBy(call => call.Send.Type, (_, alike) => alike.ToArray())
        let leftOut = LeftOut(type)
        where leftOut.Length > 0
        let asked = words.Names(type[(type.Length / 2)..].Select(call => call.Target))
        select new Evidence($"sends {type[0].Send.Type} to {asked}, but {leftOut}", type[0].Send) { At = run.End };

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
            return CutOff(last) ?? Handler(link);

        // A handler may only pass on the refusal of another server.
        var own = new OperationSteps(run.Index).OfHandlers(last).Select(step => step.Call).OfType<TracedCall>();
        var further = MostTellingLink(own.Where(call => call.Answer?.Id < last.Reply!.Id));
        return [Answer(last, "the last "), .. Result(last), .. further is null ? [] : Callee(further)];
    }

    private List<TracedCall[]> LinksOf(IEnumerable<TracedCall> calls) =>
        [.. calls.GroupBy(call => call.Target, (_, link) => LastAlike([.. link]))];

    private static bool IsToSuite(TracedCall[] calls) => calls.Any(call => call is { Send.Source: not null, Reply.Source: null });

    private Evidence Series(string prefix, TracedCall[] type)
    {
        var series = run.LastSeries(type);
        // Calls that have only just been sent say nothing yet.
        var last = series.LastOrDefault(HasHadTime, series[^1]);
        series = Array.FindAll(series, call => call.Send.At <= last.Send.At);
        var row = _tree.Row(series);
        var telling = MostTelling(LinksOf(series))[^1];
        row = row with { Text = prefix + row.Text, Kind = KindOf(telling) };
        if (series.Any(call => call.Send.Value != last.Send.Value))
            row = row.And($"at {When(telling.Send)}, it sends {Message(telling.Send)} to {words.Name(telling.Target)}");
        return LeftOut(type) is [_, ..] leftOut ? row.And($"but {leftOut}") with { Kind = FactKind.Wait } : row;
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
            return $"{(sent.Exists(call => call.Target == leader) ? "no longer" : "never")} to {AsLeader(leader)}";
        bool isNeglect = calls[0].IsWithinGroup
            ? calls.Length >= 2 * OvertakenMin
            : !recent.Any(target => run.AreConnected(caller, target));
        return others.Length > 0 && isNeglect
            ? $"{never} to {words.Names(others)}, which it can reach"
            : "";
    }

    /// <summary>Follows calls into their handler. Of several targets, it takes the one that could have ended the wait.</summary>
    public IEnumerable<Evidence> Outcome(TracedCall[] calls)
    {
        var link = MostTelling(LinksOf(calls));
        var last = link[^1];
        if (IsHeldUp(last))
            return CutOff(last) ?? Handler(link);
        if (last.Answer is null || IsToSuite(link))
            return [];
        // The picture opens at this event, and what went wrong is usually just before the first round.
        var equal = link[(Array.FindLastIndex(link, call => call.Content.Reply != last.Content.Reply) + 1)..];
        var first = equal.Length >= RoundsMin ? equal[0] : link[0];
        return [Answer(first, "") with { Kind = KindOf(last) }, .. Result(last)];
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
        // A reply that differs from the others says most.
        int rarest = left.Min(CountAlike);
        Prefer(call => CountAlike(call) == rarest);
        var latest = left.MaxBy(call => call.Send.Id);
        return links.Single(link => link[^1] == latest);

        void Prefer(Predicate<TracedCall> isBetter) => left = left.Exists(isBetter) ? left.FindAll(isBetter) : left;

        int CountAlike(TracedCall call) => all.Count(other => EndAlike(other, call));
    }

    private bool IsAmongLate(TracedCall call) => Late.Contains(call.Caller) && Late.Contains(call.Target);

    // Servers of a group call each other all the time, and the scenario makes calls fail. So most of their calls hold nothing up.
    private FactKind KindOf(TracedCall call)
    {
        bool isIgnoredByLate = call.Answer is not null && Late.Contains(call.Target) && !Late.Contains(call.Caller);
        bool isSlow = (call.End?.At ?? run.End) - call.Send.At >= run.Long;
        bool holdsUp = !call.IsWithinGroup || isIgnoredByLate || isSlow || call.Late is not null;
        return holdsUp ? FactKind.Wait : FactKind.Circumstance;
    }

    private bool IsToLeader(TracedCall call) => !call.IsWithinGroup && run.LeaderOf(call.Target, call.Caller) == call.Target;

    // Returns the last calls of a link that ended in the same way. A lost message says nothing, unless all of them are lost.
    private TracedCall[] LastAlike(TracedCall[] link)
    {
        var ended = Array.FindAll(link, HasHadTime);
        link = ended.Length > 0 ? ended : link;
        if (!run.AreConnected(link[0].Caller, link[0].Target) && link[^1].Receive is null)
            return link[^1..];
        var told = Array.FindAll(link, call => (call.Answer ?? call.Late) is not null || IsHeldUp(call));
        link = told.Length > 0 ? told : link;
        return link[(Array.FindLastIndex(link, call => !EndAlike(call, link[^1])) + 1)..];
    }

    private bool EndAlike(TracedCall one, TracedCall other) => _tree.FateOf(one).Equals(_tree.FateOf(other));

    private bool HasHadTime(TracedCall call) => call.End is not null || run.End - call.Send.At >= run.Long;

    // Whether the handler has needed most of the call's time, and so much that it matters.
    public bool IsHeldUp(TracedCall call)
    {
        if (call is not { Receive: { } receive, Reply: { } reply })
            return call.Receive is not null && run.IsCurrent(call.Receive);
        var handled = reply.At - receive.At;
        return handled * 2 > ((call.Answer ?? call.Late) ?? reply).At - call.Send.At && (call.Answer is null || handled * 6 > run.Long);
    }

    // A handler is right to wait while its server is cut off. It is the caller that has to move on.
    private Evidence[]? CutOff(TracedCall call)
    {
        string[] group = [.. run.GroupOf(call.Target)];
        string[] cut = [.. group.Where(other => run.IsRunning(other) && !run.AreConnected(call.Target, other))];
        bool isOutvoted = !call.IsWithinGroup && run.IsInMinority(call.Target) && cut.Any(other => !run.IsInMinority(other));
        bool hasLostCaller = run.IsRunning(call.Caller) && !run.AreConnected(call.Caller, call.Target);
        if (call.Reply is not null || !(isOutvoted || hasLostCaller))
            return null;
        string text = $"has asked {words.Name(call.Target)}, which is cut off from {words.Names(isOutvoted ? cut : [call.Caller])}";
        if (isOutvoted && Array.Find(cut, run.Leads) is { } leader)
            text += $" (where {words.Name(leader)} leads)";
        return [new(text, call.Send) { At = run.End }];
    }

    private Evidence Answer(TracedCall call, string which)
    {
        var reply = call.Reply!;
        string role = IsToLeader(call) && run.LeadsSince(call.Target) < reply.Id ? $"as {run.AtEnd(call.Target)!.RoleName}, " : "";
        return ReplyText.Row(run.Index, call, $"{role}answers {which}{call.Send.Type} with {Message(reply)}") with { IsPlainAnswer = true };
    }

    // A follower's null is expected.
    private Evidence[] Result(TracedCall call)
    {
        var exit = ReplyText.LastExitIn(run.Index, call);
        if (exit is not { Value: ValueText.Null } || !IsToLeader(call) || run.Index.ConditionAfter(exit)?.Role != StateRole.Leads)
            return [];
        return [new($"{exit.Type} {words.Returns(exit)}", exit), .. new NodeClues(run, words).Obstacle(exit.Node, exit) ?? []];
    }

    // A leader that is cut off doesn't know that it has been replaced.
    private string AsLeader(string server) =>
        $"{words.Name(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";

    private IEnumerable<Evidence> Handler(TracedCall[] link)
    {
        // Of equal waits, the trace has only some.
        var call = link.Where(IsHeldUp).OrderByDescending(one => run.ActivityOf(one.Receive!).Any(step => step.Event == EventKind.Waits))
            .ThenByDescending(one => (one.Reply?.At ?? run.End) - one.Receive!.At).First();
        var receive = call.Receive!;
        string inHandler = $"in its handler of {receive.Type}, ";
        if (call.Reply is not { } reply)
            return activities.Activity(inHandler, receive);
        var answered = new Evidence($"answers {Message(reply)} after {Span(reply.At - receive.At)}", reply);
        Evidence[] waits = [.. activities.Activity(inHandler, receive, reply)];
        return [answered, .. Result(call).Union(waits)];
    }
}
