namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Lets the scenarios of the optional part G add and remove members. All of the cluster's servers are started, but only the
/// <i>members</i> vote and count towards a majority.</para>
/// <para>A server that is not a member may never hear of a command. The cluster's ordinary waits, such as <c>AgreeAsync</c>, count all
/// servers, so a scenario that changes the members needs the waits in this file.</para>
/// </content>
public sealed partial class RaftCluster
{
    // Null unless the scenario has called BeginWith.
    private MemberWatch? _memberWatch;

    /// <summary>The members according to the last change that any server has applied.</summary>
    public IReadOnlyList<RaftServer> Members =>
        _memberWatch is null ? Servers : [.. _memberWatch.Committed.Select(id => Servers[id])];

    /// <summary>Returns the ids of these servers in ascending order.</summary>
    public static IReadOnlyList<int> Ids(params IEnumerable<RaftServer> servers) => [.. servers.Select(server => server.Id).Order()];

    /// <summary>Makes the servers with the lowest ids the initial members, and enables membership changes.</summary>
    /// <remarks>Call it before the first wait, because the servers learn the initial members when they boot.</remarks>
    /// <param name="members">The number of members.</param>
    /// <param name="spares">The number of other servers that the scenario needs.</param>
    public void BeginWith(int members, int spares = 0)
    {
        RequireServers(members + spares);
        var watch = _memberWatch = new MemberWatch(Ids(Servers.Take(members)), Servers.Count, _committedLog);
        foreach (var server in Servers)
            server.MemberWatch = watch;
        World.AddInvariant(node => watch.Check(Servers[node.Id]));
        World.AtAnyEnd(watch.CheckAtEnd);
        // Turn off the check that a majority has each applied command: only the leader knows which members it counted.
        _committedLog.Copies = null;
    }

    /// <summary>Waits until all members among these servers have applied a new command.</summary>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
    /// <returns>The leader that has committed the command. It is a member, and still leads.</returns>
    public Task<RaftServer> MembersAgreeAsync(IReadOnlyList<RaftServer>? among = null) =>
        CommitUntilAsync("all members to apply a command", among, _ => Task.FromResult(true));

    /// <summary>Adds a member, and waits until all members that are up have applied a command after the change.</summary>
    /// <returns>The leader.</returns>
    public Task<RaftServer> AddAsync(RaftServer server, IReadOnlyList<RaftServer>? among = null) =>
        ChangeAsync(Ids(Members.Union([server])), among);

    /// <summary>Removes a member, and waits until all members that are up have applied a command after the change.</summary>
    /// <returns>The leader.</returns>
    public Task<RaftServer> RemoveAsync(RaftServer server, IReadOnlyList<RaftServer>? among = null) =>
        ChangeAsync(Ids(Members.Except([server])), among);

    /// <summary>Asks a leader for a change that it must accept, because it has just committed a command.</summary>
    public async Task<Proposal> AcceptsChangeAsync(RaftServer leader, IEnumerable<RaftServer> members)
    {
        var ids = Ids(members);
        return await leader.ChangeAsync(ids)
            ?? throw Unexpected(
                Rules.Change,
                $"{leader} refused a change to {MemberWatch.Show(ids)}, although all earlier changes and a command of its term were committed");
    }

    /// <summary>Lets time pass, and fails the trial if an entry is applied that no majority of the members can have.
    /// <paramref name="reason"/> ends the message.</summary>
    public async Task LacksMajorityAsync(Proposal proposal, string reason)
    {
        await PassAsync(Waits.NoCommit);
        // Another leader's entry may take the index. And if shrinking has suppressed a fault, the leader may have had a majority after all.
        var holds = _committedLog.Count < proposal.Index || _committedLog[proposal.Index].Term != proposal.Term || World.IsFaultSuppressed;
        if (!holds)
            _committedLog[proposal.Index].Cite();
        Rules.Majority.WithHints("majority-of-the-members").Check(
            holds,
            $"index {proposal.Index} (term {proposal.Term}) was applied, but {reason}");
    }

    /// <summary>Ends all faults, and waits until all members have applied a new command.</summary>
    public async Task MembersConvergeAsync()
    {
        using var story = World.Announce("all faults have ended, and all members must apply a new command", line: 0);
        EndFaults();
        await MembersAgreeAsync();
    }

    /// <summary>Checks that some change still works: adds a member, or removes one if all servers are members.</summary>
    internal Task AddOrRemoveAsync()
    {
        if (Except(Members) is [var newcomer, ..])
            return AddAsync(newcomer);

        return Servers.Count > 1 ? RemoveAsync(Servers[0]) : Task.CompletedTask;
    }

    // Requests the change until it is committed. The callback returns false even if its request succeeds, so that another command follows
    // the change. If a leader has removed itself, the remaining members may need that command to learn that the change is committed.
    private Task<RaftServer> ChangeAsync(IReadOnlyList<int> members, IReadOnlyList<RaftServer>? among) =>
        CommitUntilAsync("all members to apply a change", among, async leader =>
        {
            if (_memberWatch!.Committed.SequenceEqual(members))
                return true;
            if (await leader.ChangeAsync(members) is { } change)
                await WaitWhileLeadsAsync(leader, change, () => LastCommitted >= change.Index);
            return false;
        });

    // Proposes commands to the newest leader until isDoneAsync returns true, and returns that leader. isDoneAsync is called each time all
    // members among the servers have applied a command, if its leader is a member and still leads. Such a leader has committed an entry of
    // its own term, as it must before it accepts a change.
    private async Task<RaftServer> CommitUntilAsync(string what, IReadOnlyList<RaftServer>? among, Func<RaftServer, Task<bool>> isDoneAsync)
    {
        var servers = among ?? [.. Servers.Where(server => server.IsUp)];
        World.WaitingFor = what;
        Rules.Change.ApplyIn(World);
        var start = World.Now;
        for (; !IsPastLimit(Rules.Change, start); await PassAsync(PollInterval))
        {
            // A server that is not a member may lead, too, until it has committed its own removal.
            if (Leaders.LastOrDefault(servers.Contains) is not { } leader || await leader.ProposeAsync(NextCommand()) is not { } entry)
                continue;

            await WaitWhileLeadsAsync(leader, entry, () => IsApplied(entry));
            if (IsApplied(entry) && leader.LeadsIn(entry.Term) && Members.Contains(leader) && await isDoneAsync(leader))
            {
                NoteEndOfWait(Rules.Change, start, what);
                return leader;
            }
        }

        var membersByServer = Servers.Where(server => server.IsUp)
            .Select(server => $"{server.Id}: {MemberWatch.Show(server.Members)}");
        var rule = ExtendedSince(Rules.Change, start);
        throw rule.Broken(
            $"timed out after {TraceText.Seconds(rule.Limit + Grace)}, waiting for {what} ({Name(servers)}): {Describe()}; their Members are {string.Join(", ", membersByServer)}");

        bool IsApplied(Proposal proposal) =>
            LastCommitted >= proposal.Index && Members.Intersect(servers).All(member => member.LastApplied >= proposal.Index);
    }

    private async Task WaitWhileLeadsAsync(RaftServer leader, Proposal proposal, Func<bool> isDone)
    {
        for (var end = World.Now + Waits.Attempt; !isDone() && leader.LeadsIn(proposal.Term) && World.Now < end;)
            await PassAsync(PollInterval);
    }

    // The members that a server believes in, for the trace and the picture of the run.
    private IEnumerable<StateValue> ShownMembers(IRaft raft) =>
        _memberWatch is null ? [] : [new("members", string.Join(' ', ((IRaftMembership)raft).Members.Order()))];
}
