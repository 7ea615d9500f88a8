using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows the last messages that the servers handled, when a scenario has timed out waiting for them to reach some state.</summary>
/// <remarks>
/// <para>For such a <i>stall</i>, the <see cref="WaitChain"/> already tells who was waiting for whom, as a list of clues. This class adds
/// what the servers did with their messages. Each row of the report describes an <see cref="InputTurn"/>, the handling of one message, such
/// as <c>handles that reply of server 1</c>, with the change <c>_highestSeen: 15 -> 20</c>. Only <i>notable</i> changes count, which
/// excludes Booleans, times and tasks.</para>
/// <para>If the last reply in the chain is between two servers of one group, the rows are about both servers. Otherwise they are about the
/// failure's most important node. A call's events are <c>Send</c> at the caller, <c>Receive</c> and <c>Reply</c> at the target, and
/// <c>ReplyArrival</c> (of the kind <c>Answer</c>) back at the caller.</para>
/// </remarks>
internal sealed class LastMessagesFinder(FailureScene scene)
{
    private readonly TurnRows _turnRows = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // ScenarioWait is the event that began the wait that timed out. If there is a DemandEvent, the scenario waited for a server to
        // react to one particular value, and other finders follow that value instead.
        if (!scene.IsStall || scene.Chain is not { Run.ScenarioWait: not null } chain || scene.DemandEvent is not null)
            return [];
        // If an operation is late, and a clue shows a handler that replied without waiting for anything, the server keeps rejecting the
        // operation. DecisionFinder.FindForRefusal explains that instead.
        bool isRefused = scene.FollowedOperation is not null && chain.Clues.Any(clue => clue.IsReplyOnly);
        if (isRefused)
            return [];

        var reply = chain.Clues.LastOrDefault(clue => clue.Event.Event == EventKind.Reply)?.Event;
        if (reply is not null && scene.Index.CallOf(reply) is { IsWithinGroup: true, Receive: not null } call)
            return TurnsAroundCall(call, reply);
        return scene.Nodes.Take(1).SelectMany(node => IgnoredRequest(node, chain.Run).Concat(LastChange(node, scene.FailureEvent)));
    }

    // Shows what the caller did with this reply, the last earlier reply that changed its fields, and the target's last change. When calls
    // repeat without progress, the last change before the repetition began is usually the one that went wrong.
    private List<Evidence> TurnsAroundCall(TracedCall call, TraceEvent reply)
    {
        List<Evidence> rows = [];
        if (call.ReplyArrival is { } answer && scene.Turns.HasNotableChanges(scene.Turns.OfEvent(answer)))
        {
            var row = _turnRows.RowOf(scene.Turns.OfEvent(answer));
            rows.Add(row with { Text = $"handles that reply of {scene.Formatter.NameNode(call.Target)}" });
        }

        // LastTurnsBefore lists only turns that changed a field, the latest first.
        var earlierReplies = scene.Turns.LastTurnsBefore(call.Caller, call.Send)
            .Where(turn => turn.Input is { Event: EventKind.Answer } input && input.Peer == call.Target);
        if (earlierReplies.FirstOrDefault(scene.Turns.HasNotableChanges) is { } lastWithChanges)
            rows.Add(_turnRows.RowOf(lastWithChanges));
        return [.. rows, .. LastChange(call.Target, reply)];
    }

    // Shows the last request from a peer that the node answered, if it arrived in the second half of the stall and changed nothing notable.
    // The other rows are about changes, so the reader would otherwise not learn that requests do arrive.
    private IEnumerable<Evidence> IgnoredRequest(string node, StalledRun run)
    {
        var answered = run.Calls.Where(call => call.IsWithinGroup && call.Target == node && call.Reply is not null);
        if (answered.MaxBy(call => call.Receive?.Id) is not { Receive: { } arrival, Reply: { } reply } || !run.InSecondHalf(arrival))
            return [];
        var turn = scene.Turns.OfEvent(arrival);
        if (scene.Turns.HasNotableChanges(turn))
            return [];
        return [_turnRows.RowOf(turn)
            with { TextSuffix = $", and answers {PhraseFormatter.FormatMessage(reply)}", Relevance = Relevance.Background }];
    }

    // Shows the last message that changed the node's fields before the given event, but since the node's latest start.
    private IEnumerable<Evidence> LastChange(string node, TraceEvent before)
    {
        var sinceStart = scene.Turns.LastTurnsBefore(node, before).TakeWhile(turn => turn.Input?.Event != EventKind.Start);
        var last = sinceStart.FirstOrDefault(turn => turn.HandlesMessage && scene.Turns.HasNotableChanges(turn));
        return last is null ? [] : [_turnRows.RowOf(last) with { Relevance = Relevance.Background }];
    }
}
