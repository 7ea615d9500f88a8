using Labs.Simulation;

namespace Labs.Testing;

/// <summary>If the scenario has waited in vain for a state of the servers, finds the last messages that they have handled.</summary>
/// <remarks>For example, <c>handles that reply of server 1</c>, with the change <c>_highestSeen: 15 -> 20</c>. If the chain's last reply
/// is between two servers of a group, the rows are about both. Otherwise they are about the failure's first node.</remarks>
internal sealed class StallTurnFinder(FailureScene scene)
{
    private readonly TurnText _text = new(scene);

    public IEnumerable<Evidence> Find()
    {
        // An unmet demand has rows about its value instead.
        if (!scene.IsStall || scene.Chain is not { Run.Expected: not null } chain || scene.Demand is not null)
            return [];
        // If a server refuses an operation, DecisionFinder.FindForRefusal tells what it has read.
        bool isRefused = scene.Followed is not null && chain.Clues.Any(clue => clue.IsPlainAnswer);
        if (isRefused)
            return [];

        var reply = chain.Clues.LastOrDefault(clue => clue.Event.Event == EventKind.Reply)?.Event;
        if (reply is not null && scene.Index.CallOf(reply) is { IsWithinGroup: true, Receive: not null } call)
            return AroundCall(call, reply);
        return scene.Nodes.Take(1).SelectMany(node => IgnoredRequest(node, chain.Run).Concat(LastChange(node, scene.FailureEvent)));
    }

    // What the caller did with this reply and with an earlier one, and the target's last change.
    // Calls that repeat without progress usually begin just after the change that has gone wrong.
    private List<Evidence> AroundCall(TracedCall call, TraceEvent reply)
    {
        List<Evidence> rows = [];
        if (call.Answer is { } answer && scene.Turns.HasChanges(scene.Turns.Of(answer)))
            rows.Add(_text.Of(scene.Turns.Of(answer)) with { Text = $"handles that reply of {scene.Words.Name(call.Target)}" });
        var earlierReplies = scene.Turns.Before(call.Caller, call.Send)
            .Where(turn => turn.Input is { Event: EventKind.Answer } input && input.Peer == call.Target);
        if (earlierReplies.FirstOrDefault(scene.Turns.HasChanges) is { } lastWithChanges)
            rows.Add(_text.Of(lastWithChanges));
        return [.. rows, .. LastChange(call.Target, reply)];
    }

    // The last request of a peer that a node has answered, if it is recent and has changed no field. No other row shows that it arrives.
    private IEnumerable<Evidence> IgnoredRequest(string node, StalledRun run)
    {
        var answered = run.Calls.Where(call => call.IsWithinGroup && call.Target == node && call.Reply is not null);
        if (answered.MaxBy(call => call.Receive?.Id) is not { Receive: { } arrival, Reply: { } reply } || !run.InSecondHalf(arrival))
            return [];
        var turn = scene.Turns.Of(arrival);
        if (scene.Turns.HasChanges(turn))
            return [];
        return [_text.Of(turn) with { Sequel = $", and answers {Wording.Message(reply)}", Relevance = Relevance.Background }];
    }

    // The last message since the node's start that has changed its fields.
    private IEnumerable<Evidence> LastChange(string node, TraceEvent before)
    {
        var sinceStart = scene.Turns.Before(node, before).TakeWhile(turn => turn.Input?.Event != EventKind.Start);
        var last = sinceStart.FirstOrDefault(turn => turn.IsOfMessage && scene.Turns.HasChanges(turn));
        return last is null ? [] : [_text.Of(last) with { Relevance = Relevance.Background }];
    }
}
