using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Describes a server's reply to a client for the failure report, and points out why the reply may have been stale.</summary>
/// <remarks>
/// <para>A stale result often comes from a server that replied without confirmation from its peers, or that had been replaced as leader. So
/// a row says, for example, <c>answers Get with GetReply(Value=""), without asking another server</c>, with the detail <c>it is leader in
/// term 2, but server 1 is leader in term 3</c>.</para>
/// <para>Whether a reply was confirmed is a guess, from what its handler did:</para>
/// <para>1. It replied at the instant at which the request arrived. Then it can't have heard from a peer.</para>
/// <para>2. It called a method of an earlier lab that this lab builds on, which returns null if it fails. The trace records that return as
/// an <i>exit</i> event.</para>
/// <para>3. It called its peers itself. Then the last call must have been answered.</para>
/// <para>The report may blame an unconfirmed reply to a read, so a stricter <see cref="IsConfirmed"/> risks blaming correct code. Check an
/// edit with <c>dotnet run --project framework/benchmarks -- marks</c>, which tests the blame on solutions with a planted bug.</para>
/// <para>Every call that is passed to this class must have a <see cref="TracedCall.Reply"/>.</para>
/// </remarks>
internal sealed class ReplyRows(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly ActionExtractor _actions = new(scene.Index);

    /// <summary>Makes the report's row for the reply to a call.</summary>
    /// <param name="request">How the row refers to the request, such as <c>an earlier Put</c>.</param>
    public Evidence RowOf(TracedCall call, string request)
    {
        string text = $"answers {request} with {FormatMessage(call.Reply!)}{MissingConfirmationClause(call)}";
        return RowAtReply(_index, call, text) with { Details = [.. DescribeRole(call.Reply!)] };
    }

    /// <summary>Makes a row with the given text for a call's reply, pointing to the source line that produced the reply's value.</summary>
    public static Evidence RowAtReply(RunIndex index, TracedCall call, string text)
    {
        // Usually the row points to the line that replies. But if the handler got its result from a method that only passed on the result
        // of another method, the line that produced the result is more useful. The exit event then has that line in Source, and the other
        // method's name in Wait.What.
        var origin = call.LastExitInHandler(index) is { Source: not null, Wait.What: [_, ..] } forwarded ? forwarded : call.Reply!;
        return new Evidence(text, call.Reply!) { Source = origin.Source, Caller = origin.Caller };
    }

    /// <summary>Whether the server got confirmation from its peers before it replied, or had no peer to ask.</summary>
    /// <remarks>A handler that takes time to reply, but makes no call itself, is assumed to have waited for its peers.</remarks>
    public bool IsConfirmed(TracedCall call)
    {
        if (IsAnsweredAtOnce(call))
            return !HasPeerToAsk(call.Reply!);
        if (call.LastExitInHandler(_index) is { } exit)
            return exit.Value != ValueText.Null;
        // Only the last action counts, so a retry that succeeds makes up for earlier failures. A file access is never Answered, so a
        // handler that ends with one counts as unconfirmed.
        return _actions.OfHandlers(call).LastOrDefault() is null or { Fate: CallFate.Answered };
    }

    // Returns an empty string if there is nothing to point out. Unlike IsConfirmed, this must not guess, because the clause has to state a
    // recorded fact. The handler's own failed calls to peers aren't mentioned, because they get rows of their own.
    private string MissingConfirmationClause(TracedCall call)
    {
        if (call.LastExitInHandler(_index) is { } exit)
            return exit.Value == ValueText.Null ? $", when its {exit.Type} {scene.Formatter.DescribeReturn(exit)}" : "";
        bool decidesAlone = !_actions.OfHandlers(call).Any() && IsAnsweredAtOnce(call) && HasPeerToAsk(call.Reply!);
        return decidesAlone ? ", without asking another server" : "";
    }

    // Messages take virtual time, so a handler that replies at the instant of the request's arrival can't have heard from a peer.
    private static bool IsAnsweredAtOnce(TracedCall call) => call.Reply!.At == call.Receive!.At;

    // Returns one detail if the server is not the leader, or if a peer leads in a newer epoch (term or view), and otherwise none. The peers
    // must be checked because a role is only the server's own belief.
    private string[] DescribeRole(TraceEvent reply)
    {
        // A condition is a node's status at some moment: its role, its epoch, and whether it is down. Not every lab records roles.
        if (_index.ConditionAfter(reply) is not { Epoch: { } epoch, RoleName: not null } server)
            return [];
        string role = $"it is {server.RoleName} in {epoch.Name} {epoch.Text}";
        var newerLeaders = PeersAt(reply).Where(peer => peer.Role == StateRole.Leads && peer.EpochNumber > server.EpochNumber);
        if (newerLeaders.MaxBy(peer => peer.EpochNumber) is { } newest)
            return [$"{role}, but {scene.Formatter.NameNode(newest.Since.Node)} is {newest.RoleName} in {epoch.Name} {newest.Epoch!.Text}"];
        return server.Role == StateRole.Leads ? [] : [role];
    }

    // Whether a running peer has a role in the server's epoch or in a later one. A primary without a backup, for example, has no such peer,
    // and is right to reply at once.
    private bool HasPeerToAsk(TraceEvent reply) =>
        PeersAt(reply).Any(peer => peer.RoleName is not null && peer.EpochNumber >= _index.ConditionAfter(reply)?.EpochNumber);

    // Returns the conditions of the group's other servers that are up at the time of an event.
    private IEnumerable<NodeCondition> PeersAt(TraceEvent happened) => _index.Nodes
        .Where(node => node != happened.Node && TracedEvents.AreInSameGroup(node, happened.Node))
        .Select(node => _index.ConditionAt(node, happened.Id))
        .OfType<NodeCondition>()
        .Where(condition => !condition.IsDown);
}
