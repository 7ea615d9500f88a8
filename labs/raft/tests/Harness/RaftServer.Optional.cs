namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Asks the student's server to hand its leadership over (optional part F) or to change which servers vote (optional part G), and
/// checks its answers.</para>
/// <para>For example, leader 0 is asked to hand over to server 2. It must return true, and then refuse new entries, so that server 2 can
/// catch up. <see cref="TransferAsync"/> tests that refusal at once. Whether server 2 really takes over is for the scenario to
/// check.</para>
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
            // The same two excuses as in MayRefuse apply to a valid transfer, so keep the two conditions alike.
            var mayRefuse = !members.Contains(Id) || _lastTransfer == (Node.Incarnation, term);
            var hasBegun = raft.TransferLeadership(target);
            if (!isAlive())
                return false;

            Rules.TransferAnswers.Check(
                // An invalid request must be refused. A valid one must be accepted, unless the server has an excuse.
                hasBegun == isValid || (!hasBegun && mayRefuse),
                $"TransferLeadership({target}) of {this} returned {(hasBegun ? "true" : "false")}, but {(!leads ? "the server doesn't lead" : isValid ? $"the server leads in term {term}, and has begun no transfer in that term" : "the target is not another member")}");
            if (!hasBegun)
                return false;

            _lastTransfer = (Node.Incarnation, term);
            // Now offer a command, and a membership change that is otherwise well-formed (it drops the target). The server must refuse
            // both, unless it crashes meanwhile. Accepting either fails the trial at once, so neither is registered with
            // CommittedLog.Offer.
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

    /// <summary>Runs a call on the student's object, in an event of the server's node.</summary>
    /// <param name="describe">Describes the call for a report.</param>
    /// <param name="isNeeded">Whether the scenario's later checks rely on this call. To simplify a failed trial, Labs reruns it with calls
    /// left out. If a needed call is missing, a failed check of the scenario proves nothing, so that rerun is inconclusive.</param>
    /// <param name="call">Gets the student's object, and a function that says whether the server is still alive. A simulated crash can
    /// strike inside the student's method. That method still returns, but its result must not be checked.</param>
    /// <returns>The call's result; the default value if the server is down, is paused or crashes, or if the call is left out.</returns>
    private async Task<TResult?> AskAsync<TRaft, TResult>(
        Func<string> describe, bool isNeeded, Func<TRaft, Func<bool>, TResult> call)
        where TRaft : class
    {
        // ShouldInclude is false only if a rerun leaves this call out.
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
