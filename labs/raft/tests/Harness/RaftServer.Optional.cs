namespace Labs.RaftLab.Tests;

/// <content>Calls the methods of the optional parts F (leadership transfer) and G (membership changes) on the student's server, and checks
/// each result against the lab's rules.</content>
public sealed partial class RaftServer
{
    // The incarnation (which start of the node) and term in which this server last began a transfer. The tests can't see when a leader
    // gives up a transfer, so they tolerate its refusals for the rest of that term, unless it restarts.
    private (int Incarnation, int Term)? _lastTransfer;

    /// <summary>The ids of the members according to this server's log, in ascending order; empty while it is down.</summary>
    public IReadOnlyList<int> Members => Node.Inspect<IRaftMembership, int[]>(static raft => [.. raft.Members.Order()]) ?? [];

    /// <summary>The checker for membership changes; <see langword="null"/> if the scenario never changes the members.</summary>
    internal MemberWatch? MemberWatch { get; set; }

    /// <summary>Whether the scenario changes the members.</summary>
    internal bool HasMembers => MemberWatch is not null;

    /// <summary>Returns the servers that count towards a majority in this server's view: its members, or all servers if the scenario never
    /// changes the members.</summary>
    internal IReadOnlyList<RaftServer> Voters(IReadOnlyList<RaftServer> all) =>
        HasMembers && Members is var members ? [.. all.Where(server => members.Contains(server.Id))] : all;

    /// <summary>Whether this server may refuse a command although it leads, because it has begun a transfer or is no longer a
    /// member.</summary>
    internal bool MayRefuse(IRaft raft) =>
        (_lastTransfer is { } transfer && transfer == (Node.Incarnation, raft.Status.Term))
        || (HasMembers && !((IRaftMembership)raft).Members.Contains(Id));

    /// <summary>Asks the server to hand its leadership over. If it begins a transfer, checks that it then refuses commands and membership
    /// changes.</summary>
    /// <param name="target">The id of the next leader.</param>
    /// <param name="isNeeded">Whether the scenario depends on the transfer. If not, shrinking a failed trial may leave it out.</param>
    /// <returns>Whether the transfer has begun.</returns>
    public Task<bool> TransferAsync(int target, bool isNeeded = true) => AskAsync(
        () => $"{this} is asked to transfer its leadership to server {target}", isNeeded, (IRaftTransfer raft, Func<bool> isAlive) =>
        {
            // Work out which results are allowed before the call changes the state.
            var (term, leads) = raft.Status;
            var members = HasMembers ? ((IRaftMembership)raft).Members.ToList() : Node.World.Nodes.Select(node => node.Id).ToList();
            var isValid = leads && target != Id && members.Contains(target);
            var mayRefuse = !members.Contains(Id) || _lastTransfer == (Node.Incarnation, term);
            var hasBegun = raft.TransferLeadership(target);
            if (!isAlive())
                return false;

            Rules.TransferAnswers.Check(
                hasBegun == isValid || (!hasBegun && mayRefuse),
                $"TransferLeadership({target}) of {this} returned {(hasBegun ? "true" : "false")}, but {(!leads ? "the server doesn't lead" : isValid ? $"the server leads in term {term}, and has begun no transfer in that term" : "the target is not another member")}");
            if (!hasBegun)
                return false;

            _lastTransfer = (Node.Incarnation, term);
            // A correct server refuses this command, so it isn't registered with CommittedLog as a proposal.
            Rules.TransferAnswers.Check(
                raft.Propose(Commands.Bytes("too late")) is null || !isAlive(),
                $"{this} accepted a command during its transfer to server {target}");
            Rules.SafeChange.Check(
                !HasMembers || !isAlive() || ((IRaftMembership)raft).ChangeMembers(members.Except([target]).ToHashSet()) is null,
                $"{this} accepted a change of the members during its transfer to server {target}");
            return true;
        });

    /// <summary>Asks the server to change the members.</summary>
    /// <param name="members">The ids of all members after the change.</param>
    /// <param name="isNeeded">Whether the scenario depends on the change. If not, shrinking a failed trial may leave it out.</param>
    /// <returns>The change's index and term; <see langword="null"/> if the server refuses, is paused or down, or crashes before it
    /// answers.</returns>
    public Task<Proposal?> ChangeAsync(IReadOnlyList<int> members, bool isNeeded = true) => AskAsync(
        () => $"{this} is asked to change the members to {MemberWatch.Show(members)}",
        isNeeded,
        (IRaftMembership raft, Func<bool> isAlive) => MemberWatch!.Change(this, raft, members, isAlive));

    // Runs a call on the server's node. Returns default if the server is down or paused, if it crashes, or if shrinking leaves the call
    // out. A planned crash can strike inside the student's method, and what that method then returns must not be checked. So the call gets
    // a function, isAlive, that says whether the server has survived.
    private async Task<TResult?> AskAsync<TRaft, TResult>(
        Func<string> describe, bool isNeeded, Func<TRaft, Func<bool>, TResult> call)
        where TRaft : class
    {
        if (!IsUp || Node.IsPaused || !Node.World.ShouldInclude(Node.Address, describe, isNeeded))
            return default;

        var incarnation = Node.Incarnation;
        try
        {
            return await Node.InvokeAsync<TRaft, TResult>(raft => call(raft, () => Node.IsRunning && Node.Incarnation == incarnation));
        }
        catch (NodeDownException)
        {
            return default;
        }
    }
}
