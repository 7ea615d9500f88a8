using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes a server's reply to a client: whether the server had asked others before, and whether it had been replaced.</summary>
internal sealed class ReplyText(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;

    /// <summary>Describes the reply of a call that has one.</summary>
    /// <param name="request">The words for its request.</param>
    public Evidence Of(TracedCall call, string request) =>
        Row(_index, call, $"answers {request} with {Message(call.Reply!)}{Handling(call)}") with { Details = [.. Standing(call.Reply!)] };

    /// <summary>Returns a row at a call's reply. If the handler only passes on the result of another method, it has that line.</summary>
    public static Evidence Row(RunIndex index, TracedCall call, string text)
    {
        var origin = LastExitIn(index, call) is { Source: not null, Wait.What: [_, ..] } passedOn ? passedOn : call.Reply!;
        return origin.Variant == EventVariant.MadeEarlier
            ? new Evidence(text, call.Reply!) { Source = null, Caller = null }
            : new Evidence(text, call.Reply!) { Source = origin.Source, Caller = origin.Caller };
    }

    /// <summary>Returns the last result of a contract's method in a call's handler; null if there is none.</summary>
    public static TraceEvent? LastExitIn(RunIndex index, TracedCall call) => call is { Receive: { } receive, Reply: { } reply }
        ? index.EventsBetween(receive, reply).FindLast(step => step.Event == EventKind.Exit)
        : null;

    /// <summary>Whether the server has waited for the others before it replied, if there are any.</summary>
    public bool IsConfirmed(TracedCall call)
    {
        if (call.Reply!.At == call.Receive!.At)
            return !HasReplica(call.Reply);
        if (LastExitIn(_index, call) is { } exit)
            return exit.Value != ValueText.Null;
        return new OperationActions(_index).OfHandlers(call).LastOrDefault() is null or { Fate: CallFate.Answered };
    }

    // The handler's own calls have their rows. If a method of a contract has done the asking, only its null says something.
    private string Handling(TracedCall call)
    {
        if (LastExitIn(_index, call) is { } exit)
            return exit.Value == ValueText.Null ? $", when its {exit.Type} {scene.Words.Returns(exit)}" : "";
        bool isAlone = !HasAsked(call) && call.Reply!.At == call.Receive!.At && HasReplica(call.Reply);
        return isAlone ? ", without asking another server" : "";
    }

    private bool HasAsked(TracedCall call) => new OperationActions(_index).OfHandlers(call).Any();

    // A role is only the server's own belief, so a later term or view of another leader says most.
    private IEnumerable<string> Standing(TraceEvent reply)
    {
        var own = _index.ConditionAfter(reply);
        if (own?.Epoch is not { } epoch || own.RoleName is null)
            return [];
        string standing = $"it is {own.RoleName} in {epoch.Name} {epoch.Text}";
        var leaders = PeersAt(reply).Where(other => other.Role == StateRole.Leads && other.EpochNumber > own.EpochNumber);
        if (leaders.MaxBy(other => other.EpochNumber) is { } newer)
            return [$"{standing}, but {scene.Words.Name(newer.Since.Node)} is {newer.RoleName} in {epoch.Name} {newer.Epoch!.Text}"];
        return own.Role == StateRole.Leads ? [] : [standing];
    }

    // A primary without a backup has no server to wait for.
    private bool HasReplica(TraceEvent reply) =>
        PeersAt(reply).Any(other => other.RoleName is not null && other.EpochNumber >= _index.ConditionAfter(reply)?.EpochNumber);

    // Returns the conditions of the other servers of the group that are up at an event.
    private IEnumerable<NodeCondition> PeersAt(TraceEvent happened) => _index.Nodes
        .Where(node => node != happened.Node && TracedEvents.AreInSameGroup(node, happened.Node))
        .Select(node => _index.ConditionAt(node, happened.Id))
        .OfType<NodeCondition>()
        .Where(condition => !condition.IsDown);
}
