using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes the calls of a stall, and follows those that <see cref="CallChoice"/> picks into their handlers.</summary>
/// <remarks><see cref="OngoingCalls"/> and <see cref="ExactCalls"/> tell both sides: what the caller has sent, and what the target has done
/// with it.
/// <see cref="InTarget"/> and <see cref="InBlocker"/> tell only the target's side. Each array has calls of one node, in order.</remarks>
/// <param name="lagging">The servers that lack what the scenario waits for; none if the chain begins elsewhere.</param>
internal sealed class CallClues(StalledRun run, Wording words, ActivityClues activities, string[] lagging)
{
    // Even a server that picks its peers at random rarely skips the same peer for this many calls. Only the second half of a loop is looked
    // at, so the loop needs twice as many.
    private const int SkippingCallsMin = 40;

    private readonly CallTree _tree = new(run.Index, words);
    private readonly CallChoice _choice = new(run, words, lagging);

    /// <summary>Tells the calls that a node keeps making, such as "sends Push(...) to server 2, 38 times in all", and follows
    /// them.</summary>
    /// <param name="prefix">The words before the first verb, such as <c>as leader, </c>; often empty.</param>
    /// <param name="calls">At least one call.</param>
    public IEnumerable<Evidence> OngoingCalls(string prefix, TracedCall[] calls)
    {
        var types = CallChoice.OngoingTypes(calls);
        var sent = types.Select(ofType => SeriesRow(prefix, ofType));
        Evidence[][] inTargets = [.. types.Select(ofType => InTarget(ofType).ToArray())];
        // A handler that holds up its reply is what the caller waits for, whatever the other calls return.
        return sent.Concat(inTargets.FirstOrDefault(LeadsIntoHandler) ?? inTargets.SelectMany(rows => rows));

        // A plain answer, like a target that is cut off, is a single row that is no wait. Several rows tell of a slow handler, or of a
        // leader's null.
        static bool LeadsIntoHandler(Evidence[] rows) => rows.Length > 1 || rows is [{ Event.Event: EventKind.Waits }];
    }

    /// <summary>Tells exactly these calls of a node, and follows the slow ones.</summary>
    /// <param name="slow">At least one of the calls. The last one decides the kind of all rows of calls.</param>
    public IEnumerable<Evidence> ExactCalls(TracedCall[] calls, TracedCall[] slow) => calls.GroupBy(call => call.Send.Type)
        .Select(ofType => _tree.Row(ofType) with { Kind = _choice.KindOf(slow[^1]) })
        .Concat(InTarget(slow));

    /// <summary>Names the servers that an operation skips: "sends Put to server 0, but never to server 1, which leads".</summary>
    public IEnumerable<Evidence> NeverAsked(TracedCall[] calls) =>
        from ofType in calls.Where(run.OverlapsStall).GroupBy(call => call.Send.Type, (_, alike) => alike.ToArray())
        let skipped = SkippedServers(ofType)
        where skipped is not null
        let asked = words.Names(ofType[(ofType.Length / 2)..].Select(call => call.Target))
        select new Evidence($"sends {ofType[0].Send.Type} to {asked}, but {skipped}", ofType[0].Send) { At = run.End };

    /// <summary>Tells why the most telling target of some calls holds them up, or else its answer: "answers Push with ...".</summary>
    public IEnumerable<Evidence> InTarget(TracedCall[] calls)
    {
        var toTarget = _choice.ToMostTellingTarget(calls);
        var last = toTarget[^1];
        if (_choice.IsHeldUp(last))
            return CutOffTarget(last) ?? SlowHandler(toTarget);
        if (last.Answer is null || CallChoice.IsToSuite(toTarget))
            return [];
        // The picture opens at this event, and what went wrong is usually just before the first round.
        var withSameReply = toTarget[(Array.FindLastIndex(toTarget, call => call.Content.Reply != last.Content.Reply) + 1)..];
        var first = withSameReply.Length >= CallChoice.RoundsMin ? withSameReply[0] : toTarget[0];
        return [AnswerRow(first, isLast: false) with { Kind = _choice.KindOf(last) }, .. NullFromLeader(last)];
    }

    /// <summary>Follows the result of <see cref="CallChoice.ToBlocker"/>. Unlike <see cref="InTarget"/>, it tells the last answer, "answers
    /// the last Put with ...", and goes on to the server that the handler has asked in turn.</summary>
    public IEnumerable<Evidence> InBlocker(TracedCall[] toBlocker)
    {
        var last = toBlocker[^1];
        if (_choice.IsHeldUp(last))
            return CutOffTarget(last) ?? SlowHandler(toBlocker);

        // A handler may only pass on the refusal of another server.
        var ofHandler = new OperationActions(run.Index).OfHandlers(last).Select(action => action.Call).OfType<TracedCall>();
        var toNext = _choice.ToBlocker(ofHandler.Where(call => call.Answer?.Id < last.Reply!.Id));
        return [AnswerRow(last, isLast: true), .. NullFromLeader(last), .. toNext is null ? [] : InBlocker(toNext)];
    }

    // One row for the last unbroken series of calls of one type. If the requests differ, a detail quotes the most telling one.
    private Evidence SeriesRow(string prefix, TracedCall[] ofType)
    {
        var whole = run.LastSeries(ofType);
        var last = whole.LastOrDefault(_choice.HasHadTime, whole[^1]);
        var series = Array.FindAll(whole, call => call.Send.At <= last.Send.At);
        var telling = _choice.ToMostTellingTarget(series)[^1];
        var row = _tree.Row(series);
        row = row with { Text = prefix + row.Text, Kind = _choice.KindOf(telling) };
        if (series.Any(call => call.Send.Value != last.Send.Value))
            row = row.And($"at {When(telling.Send)}, it sends {Message(telling.Send)} to {words.Name(telling.Target)}");
        return SkippedServers(ofType) is { } skipped ? row.And($"but {skipped}") with { Kind = FactKind.Wait } : row;
    }

    // Names the reachable servers that a loop has skipped in the second half of its calls, if that may be the bug; otherwise null.
    // "never to server 1, which leads"; "no longer to servers 0 and 1, which it can reach"
    private string? SkippedServers(TracedCall[] ofType)
    {
        var first = ofType[0];
        string caller = first.Caller;
        bool isWithinLedGroup = first.IsWithinGroup && run.LeaderOf(caller) is not null;
        if (ofType.Length < CallChoice.RoundsMin || isWithinLedGroup)
            return null;

        // The node's other activities may have sent such requests, too.
        var sent = run.Calls.Where(call => call.Caller == caller && call.Send.Type == first.Send.Type && call.Send.Id >= first.Send.Id);
        var asked = sent.Where(call => call.Send.Id >= ofType[ofType.Length / 2].Send.Id).Select(call => call.Target).ToHashSet();
        string[] skipped = [.. run.GroupOf(ofType[^1].Target).Except([caller, .. asked]).Where(other => run.AreConnected(caller, other))];
        if (run.LeaderOf(ofType[^1].Target, caller) is { } leader && skipped.Contains(leader))
            return $"{NeverOrNoLonger([leader])} to {AsLeader(leader)}";

        // A server must not skip a peer for long. A client may stay with any server that it can reach.
        bool isNeglect = first.IsWithinGroup
            ? ofType.Length >= 2 * SkippingCallsMin
            : !asked.Any(target => run.AreConnected(caller, target));
        return skipped.Length > 0 && isNeglect ? $"{NeverOrNoLonger(skipped)} to {words.Names(skipped)}, which it can reach" : null;

        string NeverOrNoLonger(string[] servers) => sent.Any(call => servers.Contains(call.Target)) ? "no longer" : "never";
    }

    // A leader that is cut off doesn't know that it has been replaced.
    private string AsLeader(string server) =>
        $"{words.Name(server)}, which {(run.IsInMinority(server) ? "believes that it leads" : "leads")}";

    // "has asked server 0, which is cut off from servers 1 and 2 (where server 1 leads)"; null if no cut explains the missing reply.
    // A handler is right to wait while its server is cut off. It is the caller that has to move on.
    private Evidence[]? CutOffTarget(TracedCall call)
    {
        string[] beyondCut = [.. run.GroupOf(call.Target).Where(other => run.IsRunning(other) && !run.AreConnected(call.Target, other))];
        // The caller is outside the group, and has asked a server in a minority, although a majority exists beyond the cut.
        bool isOutvoted = !call.IsWithinGroup && run.IsInMinority(call.Target) && beyondCut.Any(other => !run.IsInMinority(other));
        bool hasLostCaller = run.IsRunning(call.Caller) && !run.AreConnected(call.Caller, call.Target);
        if (call.Reply is not null || !(isOutvoted || hasLostCaller))
            return null;
        string text = $"has asked {words.Name(call.Target)}, which is cut off from {words.Names(isOutvoted ? beyondCut : [call.Caller])}";
        if (isOutvoted && Array.Find(beyondCut, run.Leads) is { } leader)
            text += $" (where {words.Name(leader)} leads)";
        return [new(text, call.Send) { At = run.End }];
    }

    // "in its handler of Put, waits from now on for a lock"
    private IEnumerable<Evidence> SlowHandler(TracedCall[] toTarget)
    {
        // Of equal waits, the trace has only some. So this takes the slowest of the handlers that have one, if any has.
        var slowest = toTarget.Where(_choice.IsHeldUp)
            .OrderByDescending(call => run.ActivityOf(call.Receive!).Any(happened => happened.Event == EventKind.Waits))
            .ThenByDescending(call => (call.Reply?.At ?? run.End) - call.Receive!.At)
            .First();
        var receive = slowest.Receive!;
        string inHandler = $"in its handler of {receive.Type}, ";
        if (slowest.Reply is not { } reply)
            return activities.Follow(inHandler, receive);
        var answered = new Evidence($"answers {Message(reply)} after {Span(reply.At - receive.At)}", reply);
        Evidence[] waits = [.. activities.Follow(inHandler, receive, reply)];
        return [answered, .. NullFromLeader(slowest).Union(waits)];
    }

    private Evidence AnswerRow(TracedCall call, bool isLast)
    {
        var reply = call.Reply!;
        bool isAsLeader = _choice.IsToLeader(call) && run.LeadsSince(call.Target) < reply.Id;
        string role = isAsLeader ? $"as {run.AtEnd(call.Target)!.RoleName}, " : "";
        string request = isLast ? $"the last {call.Send.Type}" : $"{call.Send.Type}";
        var row = ReplyText.Row(run.Index, call, $"{role}answers {request} with {Message(reply)}");
        return row with { IsPlainAnswer = true };
    }

    // Tells that a method has returned null to a leader's handler, and what may be behind that. A follower's null is expected.
    private Evidence[] NullFromLeader(TracedCall call)
    {
        var exit = ReplyText.LastExitIn(run.Index, call);
        if (exit is not { Value: ValueText.Null } || !_choice.IsToLeader(call) || run.Index.ConditionAfter(exit)?.Role != StateRole.Leads)
            return [];
        return [new($"{exit.Type} {words.Returns(exit)}", exit), .. new NodeClues(run, words).Obstacle(exit.Node, exit) ?? []];
    }
}
