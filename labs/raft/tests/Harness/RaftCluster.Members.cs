namespace Labs.RaftLab.Tests;

/// <content>Methods for changes of the members, which are part G. The other waits of this class count machines, not members.</content>
public sealed partial class RaftCluster
{
    private MemberWatch? _members;

    /// <summary>The members by the last change that any server has applied.</summary>
    public IReadOnlyList<RaftServer> Members => _members is null ? Servers : [.. _members.Committed.Select(id => Servers[id])];

    /// <summary>Returns the numbers of these servers.</summary>
    public static IReadOnlyList<int> Ids(params IEnumerable<RaftServer> servers) => [.. servers.Select(server => server.Id).Order()];

    /// <summary>Makes the servers with the lowest numbers the first members, and allows changes. Call it before the first wait.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="spares">The number of other servers that the scenario needs.</param>
    public void BeginWith(int members, int spares = 0)
    {
        RequireServers(members + spares);
        var watch = _members = new MemberWatch(Ids(Servers.Take(members)), Servers.Count, _committedLog);
        foreach (var server in Servers)
            server.MemberWatch = watch;
        World.AddInvariant(node => watch.Check(Servers[node.Id]));
        World.AtAnyEnd(watch.CheckAtEnd);
        // Only the leader knows among which members it counts the copies.
        _committedLog.Copies = null;
    }

    /// <summary>Waits until all members among these servers have applied a new command.</summary>
    /// <param name="among">The servers that are connected; by default, all that are up.</param>
    /// <returns>The leader that has committed the command. It is a member, and still leads.</returns>
    public Task<RaftServer> MembersAgreeAsync(IReadOnlyList<RaftServer>? among = null) =>
        RetryAsync("all members to apply a command", among, _ => Task.FromResult(true));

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

    /// <summary>Waits, and fails the trial if an entry is applied that no majority of the members can have.</summary>
    public async Task LacksMajorityAsync(Proposal proposal, string reason)
    {
        await PassAsync(Waits.NoCommit);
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

    /// <summary>Adds a member, or removes one if all servers are members.</summary>
    internal Task AddOrRemoveAsync()
    {
        if (Except(Members) is [var newcomer, ..])
            return AddAsync(newcomer);

        return Servers.Count > 1 ? RemoveAsync(Servers[0]) : Task.CompletedTask;
    }

    private Task<RaftServer> ChangeAsync(IReadOnlyList<int> members, IReadOnlyList<RaftServer>? among) =>
        RetryAsync("all members to apply a change", among, async leader =>
        {
            if (_members!.Committed.SequenceEqual(members))
                return true;
            if (await leader.ChangeAsync(members) is { } change)
                await WaitWhileLeadsAsync(leader, change, () => LastCommitted >= change.Index);
            return false;
        });

    // Commits one command after the other, each with the newest leader, until the last step says that it is done.
    private async Task<RaftServer> RetryAsync(string what, IReadOnlyList<RaftServer>? among, Func<RaftServer, Task<bool>> isDoneAsync)
    {
        var servers = among ?? [.. Servers.Where(server => server.IsUp)];
        World.WaitingFor = what;
        Rules.Change.ApplyIn(World);
        var start = World.Now;
        for (; !IsPastLimit(Rules.Change, start); await PassAsync(PollInterval))
        {
            // A server that is not a member may lead, too, until it has committed its own removal.
            if (Leaders.LastOrDefault(servers.Contains) is not { } leader || await leader.ProposeAsync(NextCommand()) is not { } place)
                continue;

            await WaitWhileLeadsAsync(leader, place, () => IsApplied(place));
            if (IsApplied(place) && leader.LeadsIn(place.Term) && Members.Contains(leader) && await isDoneAsync(leader))
            {
                NoteEndOfWait(Rules.Change, start, what);
                return leader;
            }
        }

        var beliefs = Servers.Where(server => server.IsUp).Select(server => $"{server.Id}: {MemberWatch.Show(server.Members)}");
        var rule = ExtendedSince(Rules.Change, start);
        throw rule.Broken(
            $"timed out after {TraceText.Seconds(rule.Limit + Grace)}, waiting for {what} ({Name(servers)}): {Describe()}; their Members are {string.Join(", ", beliefs)}");

        bool IsApplied(Proposal place) =>
            LastCommitted >= place.Index && Members.Intersect(servers).All(member => member.LastApplied >= place.Index);
    }

    private async Task WaitWhileLeadsAsync(RaftServer leader, Proposal place, Func<bool> isDone)
    {
        for (var end = World.Now + Waits.Attempt; !isDone() && leader.LeadsIn(place.Term) && World.Now < end;)
            await PassAsync(PollInterval);
    }

    private IEnumerable<StateValue> ShownMembers(IRaft raft) =>
        _members is null ? [] : [new("members", string.Join(' ', ((IRaftMembership)raft).Members.Order()))];
}
