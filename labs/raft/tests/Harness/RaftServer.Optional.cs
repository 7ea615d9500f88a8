namespace Labs.RaftLab.Tests;

/// <content>The calls of the optional parts. Each of them checks the server's answer.</content>
public sealed partial class RaftServer
{
    // The last leadership in which this server has begun a transfer.
    private (int Incarnation, int Term)? _transfer;

    /// <summary>The members by this server's log, in ascending order; none while it is down.</summary>
    public IReadOnlyList<int> Members => Node.Inspect<IRaftMembership, int[]>(static raft => [.. raft.Members.Order()]) ?? [];

    /// <summary>The checks of the members; <see langword="null"/> if the scenario never changes them.</summary>
    internal MemberWatch? MemberWatch { get; set; }

    /// <summary>Whether the scenario changes the members.</summary>
    internal bool HasMembers => MemberWatch is not null;

    /// <summary>Returns those of all servers whose votes and copies count for this one.</summary>
    internal IReadOnlyList<RaftServer> Voters(IReadOnlyList<RaftServer> all) =>
        HasMembers && Members is var members ? [.. all.Where(server => members.Contains(server.Id))] : all;

    /// <summary>Whether this server may refuse a command although it leads.</summary>
    internal bool MayRefuse(IRaft raft) =>
        (_transfer is { } transfer && transfer == (Node.Incarnation, raft.Status.Term))
        || (HasMembers && !((IRaftMembership)raft).Members.Contains(Id));

    /// <summary>Asks the server to hand its leadership over.</summary>
    /// <param name="target">The number of the next leader.</param>
    /// <param name="isNeeded">Whether the scenario depends on the transfer. If not, a shrunk run may leave it out.</param>
    /// <returns>Whether the transfer has begun.</returns>
    public Task<bool> TransferAsync(int target, bool isNeeded = true) => AskAsync(
        () => $"{this} is asked to transfer its leadership to server {target}", isNeeded, (IRaftTransfer raft, Func<bool> isAlive) =>
        {
            var (term, leads) = raft.Status;
            var members = HasMembers ? ((IRaftMembership)raft).Members.ToList() : Node.World.Nodes.Select(node => node.Id).ToList();
            var isPossible = leads && target != Id && members.Contains(target);
            var mayRefuse = !members.Contains(Id) || _transfer == (Node.Incarnation, term);
            var hasBegun = raft.TransferLeadership(target);
            if (!isAlive())
                return false;

            Rules.TransferAnswers.Check(
                hasBegun == isPossible || (!hasBegun && mayRefuse),
                $"TransferLeadership({target}) of {this} returned {(hasBegun ? "true" : "false")}, but {(!leads ? "the server doesn't lead" : isPossible ? $"the server leads in term {term}, and has begun no transfer in that term" : "the target is not another member")}");
            if (!hasBegun)
                return false;

            _transfer = (Node.Incarnation, term);
            // This command must be refused, so it never reaches a log.
            Rules.TransferAnswers.Check(
                raft.Propose(Commands.Bytes("too late")) is null || !isAlive(),
                $"{this} accepted a command during its transfer to server {target}");
            Rules.SafeChange.Check(
                !HasMembers || !isAlive() || ((IRaftMembership)raft).ChangeMembers(members.Except([target]).ToHashSet()) is null,
                $"{this} accepted a change of the members during its transfer to server {target}");
            return true;
        });

    /// <summary>Asks the server to change the members.</summary>
    /// <param name="members">The numbers of all members after the change.</param>
    /// <param name="isNeeded">Whether the scenario depends on the change. If not, a shrunk run may leave it out.</param>
    /// <returns>The promised position; <see langword="null"/> if the server refuses, is paused or down, or crashes before it
    /// answers.</returns>
    public Task<Proposal?> ChangeAsync(IReadOnlyList<int> members, bool isNeeded = true) => AskAsync(
        () => $"{this} is asked to change the members to {MemberWatch.Show(members)}",
        isNeeded,
        (IRaftMembership raft, Func<bool> isAlive) => MemberWatch!.Change(this, raft, members, isAlive));

    private async Task<TResult?> AskAsync<TRaft, TResult>(Func<string> text, bool isNeeded, Func<TRaft, Func<bool>, TResult> call)
        where TRaft : class
    {
        if (!IsUp || Node.IsPaused || !Node.World.ShouldInclude(Node.Address, text, isNeeded))
            return default;

        var life = Node.Incarnation;
        try
        {
            return await Node.InvokeAsync<TRaft, TResult>(raft => call(raft, () => Node.IsRunning && Node.Incarnation == life));
        }
        catch (NodeDownException)
        {
            return default;
        }
    }
}
