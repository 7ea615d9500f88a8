using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes a server's reply to a client. Each call must have a reply.</summary>
/// <remarks>For example: <c>answers Get with GetReply(Value=""), without asking another server</c>, with the detail <c>it is leader in
/// term 2, but server 1 is leader in term 3</c>. A handler asks the other servers either by calls, or through a method of a lower lab's
/// contract, which returns null if that has failed.</remarks>
internal sealed class ReplyText(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly OperationActions _actions = new(scene.Index);

    /// <param name="request">The words for the call's request, such as <c>an earlier Put</c>.</param>
    public Evidence Of(TracedCall call, string request)
    {
        string text = $"answers {request} with {Message(call.Reply!)}{LackOfConfirmation(call)}";
        return RowAtReply(_index, call, text) with { Details = [.. RoleOfServer(call.Reply!)] };
    }

    /// <summary>Returns a row at a call's reply, with the line that has made the reply's value.</summary>
    public static Evidence RowAtReply(RunIndex index, TracedCall call, string text)
    {
        // If a method has only passed on the result of another one, Wait.What names that method, and the exit has its line.
        var origin = call.LastExitInHandler(index) is { Source: not null, Wait.What: [_, ..] } passedOn ? passedOn : call.Reply!;
        // The line of a reply that was kept from an earlier time has not run now.
        return origin.Variant == EventVariant.MadeEarlier
            ? new Evidence(text, call.Reply!) { Source = null, Caller = null }
            : new Evidence(text, call.Reply!) { Source = origin.Source, Caller = origin.Caller };
    }

    /// <summary>Whether the server has waited for the others before it replied, or has had none to wait for.</summary>
    public bool IsConfirmed(TracedCall call)
    {
        if (IsAnsweredAtOnce(call))
            return !HasReplica(call.Reply!);
        if (call.LastExitInHandler(_index) is { } exit)
            return exit.Value != ValueText.Null;
        return _actions.OfHandlers(call).LastOrDefault() is null or { Fate: CallFate.Answered };
    }

    // Returns a clause, or an empty text. It says nothing about the handler's own calls, because they have rows.
    private string LackOfConfirmation(TracedCall call)
    {
        if (call.LastExitInHandler(_index) is { } exit)
            return exit.Value == ValueText.Null ? $", when its {exit.Type} {scene.Words.Returns(exit)}" : "";
        bool decidesAlone = !_actions.OfHandlers(call).Any() && IsAnsweredAtOnce(call) && HasReplica(call.Reply!);
        return decidesAlone ? ", without asking another server" : "";
    }

    private static bool IsAnsweredAtOnce(TracedCall call) => call.Reply!.At == call.Receive!.At;

    // Returns a detail if the server doesn't lead, or if it has been replaced: a role is only the server's own belief.
    private string[] RoleOfServer(TraceEvent reply)
    {
        if (_index.ConditionAfter(reply) is not { Epoch: { } epoch, RoleName: not null } server)
            return [];
        string role = $"it is {server.RoleName} in {epoch.Name} {epoch.Text}";
        var newerLeaders = PeersAt(reply).Where(peer => peer.Role == StateRole.Leads && peer.EpochNumber > server.EpochNumber);
        if (newerLeaders.MaxBy(peer => peer.EpochNumber) is { } newest)
            return [$"{role}, but {scene.Words.Name(newest.Since.Node)} is {newest.RoleName} in {epoch.Name} {newest.Epoch!.Text}"];
        return server.Role == StateRole.Leads ? [] : [role];
    }

    // Whether a peer has a role in the server's term or view, or in a later one. A primary without a backup has no server to wait for.
    private bool HasReplica(TraceEvent reply) =>
        PeersAt(reply).Any(peer => peer.RoleName is not null && peer.EpochNumber >= _index.ConditionAfter(reply)?.EpochNumber);

    // Returns the conditions of the other servers of the group that are up at an event.
    private IEnumerable<NodeCondition> PeersAt(TraceEvent happened) => _index.Nodes
        .Where(node => node != happened.Node && TracedEvents.AreInSameGroup(node, happened.Node))
        .Select(node => _index.ConditionAt(node, happened.Id))
        .OfType<NodeCondition>()
        .Where(condition => !condition.IsDown);
}
