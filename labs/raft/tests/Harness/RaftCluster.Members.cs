namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Lets scenarios add servers to a running Raft group, and remove them (optional part G). All of the cluster's servers are started,
/// but only the <i>members</i> vote and count towards a majority. The others may never hear of a command, so use the waits in this file,
/// and not those that count all servers, such as <c>AgreeAsync</c>.</para>
/// <para>A <i>change</i> is a log entry with the new set of members. For example, after <c>BeginWith(members: 3, spares: 1)</c>,
/// <c>AddAsync(Servers[3])</c> takes these steps, and retries if a leader refuses or is deposed:</para>
/// <list type="number">
/// <item>Commit an ordinary command, because a leader may accept a change only after committing an entry of its own term.</item>
/// <item>Ask that leader to change the members to 0, 1, 2 and 3, and wait for the commit.</item>
/// <item>Wait until all four servers have applied one more command.</item>
/// </list>
/// <para>Adding or moving an await changes the trial that a stored seed produces.</para>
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
        // The cluster normally checks that a majority has a copy of each applied command. Turn that off, because with changing members,
        // only the leader knows which servers it has counted.
        _committedLog.CopyWatch = null;
    }

    /// <summary>Waits until all members among these servers have applied a new command.</summary>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
    /// <returns>The leader that has committed the command. It is a member, and still leads.</returns>
    public Task<RaftServer> MembersAgreeAsync(IReadOnlyList<RaftServer>? among = null) =>
        CommitUntilAsync("all members to apply a command", among, _ => Task.FromResult(true));

    /// <summary>Adds a member, and waits until all connected members have applied a command after the change.</summary>
    /// <param name="server">The new member.</param>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
    /// <returns>The leader.</returns>
    public Task<RaftServer> AddAsync(RaftServer server, IReadOnlyList<RaftServer>? among = null) =>
        CommitChangeAsync(Ids(Members.Union([server])), among);

    /// <summary>Removes a member, and waits until all connected members have applied a command after the change.</summary>
    /// <param name="server">The member to remove.</param>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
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
        var isAllowed = _committedLog.Count < proposal.Index // Nothing is applied at that index.
            || _committedLog[proposal.Index].Term != proposal.Term // Another leader's entry has taken the index.
            || World.IsFaultSuppressed; // This rerun of a failed trial omits a fault, so the leader may have had a majority.
        if (!isAllowed)
            _committedLog[proposal.Index].Cite(); // Makes the report show how the entry was applied.
        // Link the report to the section of FAILURES.md about majorities of members.
        Rules.Majority.WithHints("majority-of-the-members").Check(
            isAllowed,
            $"index {proposal.Index} (term {proposal.Term}) was applied, but {reason}");
    }

    /// <summary>Ends all faults, and waits until all members have applied a new command.</summary>
    public async Task MembersConvergeAsync()
    {
        // Names this phase in a failure report. With line 0, the report doesn't point to this file.
        using var phase = World.Announce("all faults have ended, and all members must apply a new command", line: 0);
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

    // Unless the members are already as requested, this takes at least two rounds of CommitUntilAsync: one requests the change, and a later
    // one finds it committed. So a command always follows the change. If a leader has removed itself, the remaining members may need that
    // command to learn that the change is committed.
    private Task<RaftServer> CommitChangeAsync(IReadOnlyList<int> members, IReadOnlyList<RaftServer>? among) =>
        CommitUntilAsync("all members to apply a change", among, async leader =>
        {
            if (_memberWatch!.Committed.SequenceEqual(members))
                return true;
            if (await leader.ChangeAsync(members) is { } change)
                await WaitWhileLeadsAsync(leader, change, () => LastCommitted >= change.Index);
            return false; // Not a failure: it asks for another round, whether the leader has accepted the change or not.
        });

    // Repeats these steps within the time limit of Rules.Change:
    // 1. Propose a command to the leader with the highest term among the servers.
    // 2. Wait until all members among the servers have applied it.
    // 3. If the leader is a member and still leads, call isDoneAsync, and return the leader if that gives true. The leader has just
    //    committed an entry of its own term, so isDoneAsync can ask it for a change.
    private async Task<RaftServer> CommitUntilAsync(string what, IReadOnlyList<RaftServer>? among, Func<RaftServer, Task<bool>> isDoneAsync)
    {
        var servers = among ?? [.. Servers.Where(server => server.IsUp)];
        // Name the wait in case the run gets stuck. Report its limit to the framework's regression tests, which notice if limits change.
        World.WaitingFor = what;
        Rules.Change.ApplyIn(World);
        var start = World.Now;
        for (; !IsPastLimit(Rules.Change, start); await PassAsync(PollInterval))
        {
            // Leaders is ordered by term, so this picks the newest. It need not be a member: a leader stays until its removal is committed.
            if (Leaders.LastOrDefault(servers.Contains) is not { } leader || await leader.ProposeAsync(NextCommand()) is not { } entry)
                continue;

            await WaitWhileLeadsAsync(leader, entry, () => IsApplied(entry));
            if (IsApplied(entry) && leader.LeadsIn(entry.Term) && Members.Contains(leader) && await isDoneAsync(leader))
            {
                NoteEndOfWait(Rules.Change, start, what); // Records how close the wait came to its limit.
                return leader;
            }
        }

        var membersByServer = Servers.Where(server => server.IsUp)
            .Select(server => $"{server.Id}: {MemberWatch.Show(server.Members)}");
        // Quote the limit that really applied, with the extra time for failed elections (ExtendedSince) and for stress tests (Grace).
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
