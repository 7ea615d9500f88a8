namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Lets the scenarios of the optional part G add and remove members. All of the cluster's servers are started, but only the
/// <i>members</i> vote and count towards a majority.</para>
/// <para>A server that is not a member may never hear of a command. The cluster's ordinary waits, such as <c>AgreeAsync</c>, count all
/// servers, so a scenario that changes the members needs the waits in this file.</para>
/// <para>A <i>change</i> is a log entry with the new set of members. A leader may accept one only after it has committed all earlier
/// changes and an entry of its own term. So the waits here commit an ordinary command first. Adding or moving an await changes the trial
/// that a stored seed produces.</para>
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
        // A saved trial can be edited, and replayed with fewer servers. A run with too few servers is inconclusive.
        RequireServers(members + spares);
        var watch = _memberWatch = new MemberWatch(Ids(Servers.Take(members)), Servers.Count, _committedLog);
        foreach (var server in Servers)
            server.MemberWatch = watch;
        // After each of a server's events, check that its log can justify the members that it reports. A change that a leader has accepted
        // too early fails the trial only at its end, so that any damage that the change does is reported instead.
        World.AddInvariant(node => watch.Check(Servers[node.Id]));
        World.AtAnyEnd(watch.CheckAtEnd);
        // Turn off the check that a majority has each applied command: only the leader knows which members it counted.
        _committedLog.CopyWatch = null;
    }

    /// <summary>Waits until all members among these servers have applied a new command.</summary>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
    /// <returns>The leader that has committed the command. It is a member, and still leads.</returns>
    public Task<RaftServer> MembersAgreeAsync(IReadOnlyList<RaftServer>? among = null) =>
        CommitUntilAsync("all members to apply a command", among, _ => Task.FromResult(true));

    /// <summary>Adds a member, and waits until all members that are up have applied a command after the change.</summary>
    /// <returns>The leader.</returns>
    public Task<RaftServer> AddAsync(RaftServer server, IReadOnlyList<RaftServer>? among = null) =>
        CommitChangeAsync(Ids(Members.Union([server])), among);

    /// <summary>Removes a member, and waits until all members that are up have applied a command after the change.</summary>
    /// <returns>The leader.</returns>
    public Task<RaftServer> RemoveAsync(RaftServer server, IReadOnlyList<RaftServer>? among = null) =>
        CommitChangeAsync(Ids(Members.Except([server])), among);

    /// <summary>Asks a leader for a change that it must accept, because it has just committed a command.</summary>
    public async Task<Proposal> AcceptsChangeAsync(RaftServer leader, IEnumerable<RaftServer> members)
    {
        var ids = Ids(members);
        return await leader.ChangeAsync(ids)
            ?? throw CreateFailure(
                Rules.Change,
                $"{leader} refused a change to {MemberWatch.Show(ids)}, although all earlier changes and a command of its term were committed");
    }

    /// <summary>Lets time pass, and fails the trial if an entry is applied that no majority of the members can have.
    /// <paramref name="reason"/> ends the message.</summary>
    public async Task LacksMajorityAsync(Proposal proposal, string reason)
    {
        await PassAsync(Waits.NoCommit);
        // The check holds if the index is not applied, if another leader's entry has taken it, or if a fault was left out to shrink a
        // failed trial. The leader may then have had a majority after all. Cite makes the report show how the entry was applied, and
        // WithHints picks the section of FAILURES.md that the report links to.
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
        // Names this phase in a failure report. With line 0, the report doesn't point to this file.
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

    // Requests the change until it is committed. After a request, the callback always returns false, so that another command follows the
    // change. If a leader has removed itself, the remaining members may need that command to learn that the change is committed.
    // RaftServer.ChangeAsync returns null if the leader refuses.
    private Task<RaftServer> CommitChangeAsync(IReadOnlyList<int> members, IReadOnlyList<RaftServer>? among) =>
        CommitUntilAsync("all members to apply a change", among, async leader =>
        {
            if (_memberWatch!.Committed.SequenceEqual(members))
                return true;
            if (await leader.ChangeAsync(members) is { } change)
                await WaitWhileLeadsAsync(leader, change, () => LastCommitted >= change.Index);
            return false;
        });

    // Repeats these steps within the time limit of Rules.Change:
    // 1. Propose a command to the leader with the highest term among the servers.
    // 2. Wait until all members among the servers have applied it.
    // 3. If the leader is a member and still leads, call isDoneAsync, and return the leader if that gives true. The leader has just
    //    committed an entry of its own term, so isDoneAsync can ask it for a change.
    private async Task<RaftServer> CommitUntilAsync(string what, IReadOnlyList<RaftServer>? among, Func<RaftServer, Task<bool>> isDoneAsync)
    {
        var servers = among ?? [.. Servers.Where(server => server.IsUp)];
        // The bookkeeping of a hand-written wait: WaitingFor names it in case the run gets stuck, ApplyIn registers its limit with Labs'
        // own tests, and NoteEndOfWait records how close it came to the limit.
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
        // The message shows the actual limit, including any extra time for failed elections and for stress tests (Grace).
        var rule = ExtendedSince(Rules.Change, start);
        throw rule.Broken(
            $"timed out after {TraceText.Seconds(rule.Limit + Grace)}, waiting for {what} ({Name(servers)}): {Describe()}; their Members are {string.Join(", ", membersByServer)}");

        bool IsApplied(Proposal proposal) =>
            LastCommitted >= proposal.Index && Members.Intersect(servers).All(member => member.LastApplied >= proposal.Index);
    }

    // Waits until isDone holds, the leader loses the proposal's term, or the time for one attempt is over. It never fails the trial.
    private async Task WaitWhileLeadsAsync(RaftServer leader, Proposal proposal, Func<bool> isDone)
    {
        for (var end = World.Now + Waits.Attempt; !isDone() && leader.LeadsIn(proposal.Term) && World.Now < end;)
            await PassAsync(PollInterval);
    }

    // The members that a server believes in, for the trace and the picture of the run.
    private IEnumerable<StateValue> ShownMembers(IRaft raft) =>
        _memberWatch is null ? [] : [new("members", string.Join(' ', ((IRaftMembership)raft).Members.Order()))];
}
