using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes the target's side of the calls in a stall: why it holds up its reply, or else what it answers.</summary>
/// <remarks>Each array has at least one call, all of one node, in the order of sending.</remarks>
internal sealed class TargetClues(StalledRun run, Wording words, ActivityClues activities, string[] lagging)
{
    private readonly CallChoice _choice = new(run, words, lagging);

    /// <summary>Describes the most telling target of some calls, such as "answers Push with ...".</summary>
    public IEnumerable<Evidence> Of(TracedCall[] calls)
    {
        var toTarget = _choice.ToMostTellingTarget(calls);
        var last = toTarget[^1];
        if (_choice.IsHeldUp(last))
            return CutOffTarget(last) ?? SlowHandler(toTarget);
        if (last.Answer is null || CallChoice.IsToSuite(toTarget))
            return [];
        // The row is about the first answer of a loop: the picture opens there, and what went wrong is usually just before it.
        var withSameReply = toTarget[(Array.FindLastIndex(toTarget, call => call.Content.Reply != last.Content.Reply) + 1)..];
        var first = withSameReply.Length >= CallChoice.RoundsMin ? withSameReply[0] : toTarget[0];
        return [AnswerRow(first, $"{first.Send.Type}") with { Kind = _choice.KindOf(last) }, .. NullFromLeader(last)];
    }

    /// <summary>Follows the result of <see cref="CallChoice.ToBlocker"/>. Unlike <see cref="Of"/>, it describes the last answer, "answers
    /// the last Put with ...", and goes on to the server that the handler has asked in turn.</summary>
    public IEnumerable<Evidence> OfBlocker(TracedCall[] toBlocker)
    {
        var last = toBlocker[^1];
        if (_choice.IsHeldUp(last))
            return CutOffTarget(last) ?? SlowHandler(toBlocker);

        var answer = AnswerRow(last, $"the last {last.Send.Type}");
        // A handler may merely be passing on the refusal of another server.
        var ofHandler = new OperationActions(run.Index).OfHandlers(last).Select(action => action.Call).OfType<TracedCall>();
        var toNext = _choice.ToBlocker(ofHandler.Where(call => call.Answer?.Id < last.Reply!.Id));
        return [answer, .. NullFromLeader(last), .. toNext is null ? [] : OfBlocker(toNext)];
    }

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

    private Evidence AnswerRow(TracedCall call, string request)
    {
        var reply = call.Reply!;
        bool isAsLeader = _choice.IsToLeader(call) && run.LeadsSince(call.Target) < reply.Id;
        string role = isAsLeader ? $"as {run.AtEnd(call.Target)!.RoleName}, " : "";
        var row = ReplyText.RowAtReply(run.Index, call, $"{role}answers {request} with {Message(reply)}");
        return row with { IsPlainAnswer = true };
    }

    // Reports that a method has returned null to a leader's handler, and what may be behind that. A follower's null is expected.
    private Evidence[] NullFromLeader(TracedCall call)
    {
        var exit = call.LastExitInHandler(run.Index);
        if (exit is not { Value: ValueText.Null } || !_choice.IsToLeader(call) || run.Index.ConditionAfter(exit)?.Role != StateRole.Leads)
            return [];
        return [new($"{exit.Type} {words.Returns(exit)}", exit), .. new NodeClues(run, words).Obstacle(exit.Node, exit) ?? []];
    }
}
