using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds at most one late message: the last one that has changed more than a flag on a node of the failure.</summary>
internal static class LateMessageFinder
{
    private const int NodesMax = 2;
    private const int MessagesMax = 200;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Failure?.Kind == FailureKind.Budget || !scene.Fields.IsWhole)
            return [];
        var nodes = scene.Nodes.Take(NodesMax).ToHashSet();
        var text = new TurnText(scene);
        var late = scene.Index.Events
            .Where(message => message is { Event: EventKind.Receive or EventKind.Answer, Variant: EventVariant.Delayed })
            .Where(message => nodes.Contains(message.Node) && message.Id <= scene.Moment.Id)
            .TakeLast(MessagesMax)
            .Select(scene.Turns.Of)
            .Where(text.HasChanges)
            .ToList();
        if (late.Count == 0)
            return [];

        // Most late messages are harmless. One that has undone something is the likeliest to matter.
        var undoing = late.FindLast(turn => HasUndone(scene, turn));
        if (undoing is null)
            return [text.Of(late[^1]) with { Relevance = Relevance.Aside }];
        return [text.Of(undoing) with { Relevance = scene.Key is null ? Relevance.Supporting : Relevance.Aside }];
    }

    // A new term or view resets many fields on purpose.
    private static bool HasUndone(FailureScene scene, Turn turn)
    {
        var before = scene.Index.ConditionAt(turn.Node, turn.Event.Id - 1);
        var after = scene.Index.ConditionsOf(turn.Node).LastOrDefault(condition => condition.Since.At <= turn.At);
        bool isSameEpoch = before?.Epoch == after?.Epoch && before?.Role == after?.Role;
        return isSameEpoch && FieldChange.In(turn, scene.Fields).Exists(change => change is { IsFlag: false, GoesBack: true });
    }
}
