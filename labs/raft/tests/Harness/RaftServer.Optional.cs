namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Calls the methods of the lab's optional parts F (leadership transfer) and G (membership changes) on the student's server, and
/// checks each result.</para>
/// <para>All servers of the cluster run, but only the <i>members</i> vote. Cast to <see cref="IRaftMembership"/> only if
/// <see cref="HasMembers"/> is true, because a student may have done part F without part G.</para>
/// </content>
public sealed partial class RaftServer
{
    // The incarnation (the number of the node's start) and the term in which this server last began a transfer. The tests can't see when a
    // leader gives up a transfer, so they tolerate its refusals until its term ends or it restarts.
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
    /// <param name="isNeeded">Whether the scenario depends on the transfer; see <see cref="AskAsync"/>.</param>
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
            // Test both refusals, unless the server crashes meanwhile. The change would remove the target. A correct server accepts
            // neither, so they aren't registered with CommittedLog, the record of all proposals.
            Rules.TransferAnswers.Check(
                raft.Propose(Commands.Bytes("too late")) is null || !isAlive(),
                $"{this} accepted a command during its transfer to server {target}");
            Rules.SafeChange.Check(
                !HasMembers || !isAlive() || ((IRaftMembership)raft).ChangeMembers(members.Except([target]).ToHashSet()) is null,
                $"{this} accepted a change of the members during its transfer to server {target}");
            return true;
        });

    /// <summary>Asks the server to change the members, through <see cref="MemberWatch"/>, which records the change and checks the
    /// answer.</summary>
    /// <param name="members">The ids of all members after the change.</param>
    /// <param name="isNeeded">Whether the scenario depends on the change; see <see cref="AskAsync"/>.</param>
    /// <returns>The change's index and term; <see langword="null"/> if the server refuses, is paused or down, or crashes before it
    /// answers.</returns>
    public Task<Proposal?> ChangeAsync(IReadOnlyList<int> members, bool isNeeded = true) => AskAsync(
        () => $"{this} is asked to change the members to {MemberWatch.Show(members)}",
        isNeeded,
        (IRaftMembership raft, Func<bool> isAlive) => MemberWatch!.Change(this, raft, members, isAlive));

    // Runs a call on the student's object, in an event of the server's node. Returns default if the server is down or paused, or crashes.
    // It also returns default if shrinking, which reruns a failed trial with fewer operations, leaves the call out (ShouldInclude). If the
    // call isNeeded, a later failed check of the scenario then only makes that rerun inconclusive.
    // The call's second argument, isAlive, says whether the server has survived so far. A planned crash can strike inside the student's
    // method. That method still returns, but its result must not be checked.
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
