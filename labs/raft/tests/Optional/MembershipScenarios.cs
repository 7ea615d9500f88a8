namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft group can gain and lose servers, one at a time, while it keeps working (optional part G).</summary>
/// <remarks>
/// <para>All servers run from the start, but only the <i>members</i> count towards a majority. A <i>change</i> is a log entry with a new
/// set of members. A server uses a change as soon as it is in its log, so servers can disagree about what a majority is. For
/// example:</para>
/// <code>
/// cluster.BeginWith(members: 3, spares: 1);         // 0, 1 and 2 are members. There must be at least one more server.
/// var leader = await cluster.MembersAgreeAsync();   // The members apply a command. Only now may their leader accept a change.
/// cluster.Isolate(leader);
/// await cluster.AcceptsChangeAsync(leader, [.. cluster.Members, cluster.Servers[3]]);
/// // The leader now counts four members. cluster.Members follows only applied changes, so it still has three.
/// await cluster.MembersConvergeAsync();             // All faults end, and the members must apply another command.
/// </code>
/// <para>The scenarios need few assertions. Each of these waits fails the trial if it takes too long, and <see cref="MemberWatch"/> checks
/// after every event that a server reports the right members. <c>LimitSeconds</c> is only a cap on the virtual time of a whole
/// trial.</para>
/// <para><c>BeginWith</c> must come before the first await. Don't use the ordinary <c>AgreeAsync</c> here, because it waits for non-members
/// too.</para>
/// <para>Numbers such as 4.1 are sections of Ongaro's dissertation.</para>
/// </remarks>
public sealed class MembershipScenarios
{
    /// <summary>The group keeps working while all three members are replaced one by one, and each removed server is switched off.</summary>
    /// <remarks>Usual bugs: the leader sends nothing to a newcomer; a server that is not a member yet ignores the leader; a change reaches
    /// the service through <c>Apply</c> instead of <c>ApplyMembers</c>, or not at all.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 6, LimitSeconds = 300)]
    public async Task All_members_are_replaced_one_at_a_time(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 3);
        await cluster.MembersAgreeAsync();
        cluster.World.Announce("three times, a server is added, and an old member is removed and switched off");
        for (var old = 0; old < 3; old++)
        {
            // Each call retries its change if necessary, and returns when the members that are up have applied it.
            await cluster.AddAsync(cluster.Servers[old + 3]);
            await cluster.RemoveAsync(cluster.Servers[old]);
            cluster.Servers[old].Crash();
        }

        cluster.World.Announce("all first members are replaced and down; the others get a command, and then their leader crashes");
        (await cluster.MembersAgreeAsync()).Crash();
        await cluster.MembersAgreeAsync();
        await cluster.MembersConvergeAsync();
    }

    /// <summary>Only the votes and copies of members count, and the latest change in the log says who the members are (4.1).</summary>
    /// <remarks>Usual bugs: the code still uses <c>node.Majority</c>, which counts all machines; a change takes effect only when it is
    /// committed; a server that is not a member is counted.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 7, LimitSeconds = 300)]
    public async Task A_majority_is_counted_among_the_members(RaftCluster cluster)
    {
        // Server 3 becomes a member for a while. Servers 4 to 6 never do, and only tempt a solution to count them.
        cluster.BeginWith(members: 3, spares: 1);
        var leader = await cluster.MembersAgreeAsync();
        var (members, newcomer) = (cluster.Members, cluster.Servers[3]);
        List<RaftServer> pair = [leader, members.First(member => member != leader)];
        cluster.World.Announce("only two of three members are connected, and their leader is asked to add a fourth");
        cluster.ConnectOnly(pair);
        leader = await cluster.MembersAgreeAsync(pair);
        // The two servers are a majority of the three old members, but not of the four new ones, so the change must not commit.
        // LacksMajorityAsync waits for a while, and fails the trial if the entry has been applied.
        var change = await cluster.AcceptsChangeAsync(leader, [.. members, newcomer]);
        await cluster.LacksMajorityAsync(change, "only two of the four new members were connected");
        cluster.World.Announce("all servers are connected again, and a fourth member is added and removed");
        cluster.EndFaults();
        await cluster.MembersAgreeAsync();
        await cluster.AddAsync(newcomer);

        // Connect the leader only to the four servers that are not members. If the removed newcomer still counted, it and the leader would
        // look like two of three members. They must neither commit a command nor win an election.
        leader = await cluster.RemoveAsync(newcomer);
        cluster.World.Announce("the leader reaches only servers that are not members; it gets a command, and later restarts");
        cluster.ConnectOnly([leader, .. cluster.Except(members)]);
        await cluster.LacksMajorityAsync(await cluster.ProposeAsync(leader), "its leader could reach no other member");
        var term = cluster.LastLedTerm;
        leader.Crash();
        leader.Restart();
        await cluster.PassAsync(Waits.NoCommit);
        // LastLedTerm is the highest term in which any server has led. Labs shrinks a failed trial by rerunning it with some faults
        // suppressed, and an election may be legitimate in such a run.
        Rules.Elected.WithHints("majority-of-the-members").Check(
            cluster.LastLedTerm == term || cluster.World.IsFaultSuppressed,
            $"a leader was elected in term {cluster.LastLedTerm}, but no two members were connected");
        await cluster.MembersConvergeAsync();
    }

    /// <summary>A leader accepts only a change of one server, and only one change at a time (4.1).</summary>
    /// <remarks>Usual bug: a leader that is cut off removes one server after the other, until it is a majority by itself.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300)]
    public async Task Unsafe_changes_are_refused(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 2);
        var leader = await cluster.MembersAgreeAsync();
        var followers = cluster.Members.Except([leader]).ToList();
        cluster.World.Announce("a follower is asked for a change, and the leader for five that are not allowed");
        // ChangeAsync fails the trial if any of these is accepted. The members are 0, 1 and 2, so the leader is asked to change nothing, to
        // add two servers, to swap a server, to remove two, and to add an id that doesn't exist.
        await followers[0].ChangeAsync([0, 1, 2, 3]);
        foreach (var members in new int[][] { [0, 1, 2], [0, 1, 2, 3, 4], [0, 1, 3], [leader.Id], [0, 1, 2, cluster.Servers.Count] })
            await leader.ChangeAsync(members);

        cluster.World.Announce("the leader is cut off, and is asked to remove one follower after the other");
        cluster.Isolate(leader);
        await cluster.AcceptsChangeAsync(leader, [leader, followers[0]]);
        // The first removal can't commit, so the second comes too early. ChangeAsync doesn't check for that mistake; it returns null if the
        // leader refuses. A leader that accepted would be a majority by itself, and would commit a command that conflicts with the
        // followers' command. The refusal is checked last, so that the report shows this damage if it happens.
        var secondChange = await leader.ChangeAsync([leader.Id]);
        await cluster.ProposeToLeadersAsync([leader], commands: 1);
        await cluster.MembersAgreeAsync(followers);
        Rules.SafeChange.Check(
            secondChange is null, $"{leader} was cut off, and accepted a change while the one before was not committed");
        await cluster.MembersConvergeAsync();

        // With part F, a leader must also refuse a change during a transfer. Cutting it off keeps the transfer from finishing.
        if (cluster.HasTransfers)
        {
            // An empty text ends the previous phase, so that a failure report doesn't quote it.
            cluster.World.Announce("");
            leader = await cluster.MembersAgreeAsync();
            using var phase = cluster.World.Announce("the leader is cut off, and is asked for a transfer, and then for a change");
            cluster.Isolate(leader);
            await leader.TransferAsync(cluster.Members.First(member => member != leader).Id);
            var change = await leader.ChangeAsync(RaftCluster.Ids([.. cluster.Members, cluster.Servers[3]]));
            Rules.SafeChange.Check(change is null, $"{leader} accepted a change during a transfer");
            await cluster.MembersConvergeAsync();
        }

        cluster.World.Announce("two of three members are removed; the last is asked to remove itself, and then to add a server");
        await cluster.RemoveAsync(cluster.Members[0]);
        leader = await cluster.RemoveAsync(cluster.Members[0]);
        // This must be refused, because the last member can't leave.
        await leader.ChangeAsync([]);
        await cluster.AddAsync(cluster.Servers[3]);
    }

    /// <summary>If an uncommitted change is overwritten in a server's log, that server goes back to the earlier members (4.1).</summary>
    /// <remarks>Usual bugs: the members are updated only when entries are appended; an installed snapshot replaces the change in the log,
    /// but leaves the members as they are.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 4, LimitSeconds = 300)]
    public async Task A_change_that_is_removed_from_the_log_is_undone(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 1);
        for (var round = 0; round < 4; round++)
        {
            // In the first two rounds, there are no snapshots, and new entries overwrite the change. In the last two, the others take a
            // snapshot after each command, so the old leader is sent a snapshot instead.
            cluster.SnapshotEvery(round < 2 ? 0 : 1);
            var leader = await cluster.MembersAgreeAsync();
            var (members, followers) = (cluster.Members, cluster.Members.Except([leader]).ToList());
            using var phase = cluster.World.Announce(round % 2 == 0
                ? "the leader is cut off, and is asked to add a server, while the others get commands"
                : "the leader is cut off, and is asked to remove itself, while the others get commands");
            cluster.Isolate(leader);
            await cluster.AcceptsChangeAsync(leader, round % 2 == 0 ? [.. members, cluster.Servers[3]] : followers);
            await cluster.MembersAgreeAsync(followers);
            await cluster.MembersAgreeAsync(followers);
            // The old leader returns and loses its change. MemberWatch fails the trial if it still reports the changed members.
            await cluster.MembersConvergeAsync();
        }
    }

    /// <summary>A snapshot carries the members as of its last index, so that they survive a restart and reach a newcomer (5.1).</summary>
    /// <remarks>Usual bugs: the members are lost when their entry is compacted away; they aren't sent with the snapshot; the snapshot gets
    /// the newest members, although their change comes after the snapshot's last index and may still be undone.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300)]
    public async Task Members_survive_snapshots_and_restarts(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 2);
        cluster.World.Announce("a server is added, without faults");
        await cluster.AddAsync(cluster.Servers[3]);
        await RestartAllAsync();
        cluster.World.Announce("a member is removed, while services create a snapshot after each command");
        cluster.SnapshotEvery(commands: 1);
        await cluster.RemoveAsync(cluster.Servers[0]);
        await RestartAllAsync();

        // The server misses its own addition, and learns of it from a snapshot.
        cluster.World.Announce("a server is added while it is down, and the others create snapshots");
        cluster.Servers[4].Crash();
        await cluster.AddAsync(cluster.Servers[4]);
        await cluster.MembersConvergeAsync();
        await RestartAllAsync();

        cluster.World.Announce("");
        cluster.SnapshotEvery(commands: 0);
        var leader = await cluster.MembersAgreeAsync();
        var followers = cluster.Members.Except([leader]).ToList();
        cluster.World.Announce("the leader is cut off, is asked to remove a follower, and gets a snapshot; the others go on");
        cluster.Isolate(leader);
        await cluster.AcceptsChangeAsync(leader, [leader, .. followers.Skip(1)]);
        // This snapshot ends before the uncommitted removal, which the other servers then overwrite.
        cluster.TakeSnapshot(leader, leader.LastApplied);
        await cluster.MembersAgreeAsync(followers);
        await cluster.MembersConvergeAsync();
        await RestartAllAsync();

        async Task RestartAllAsync()
        {
            cluster.CrashAll();
            await cluster.MembersConvergeAsync();
        }
    }

    /// <summary>A leader that removes itself doesn't count its own copy, and steps down when the change is committed (4.2.2).</summary>
    /// <remarks>Usual bugs: the leader counts itself; it never steps down; it steps down when it applies an old removal again.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), LimitSeconds = 300)]
    public async Task A_leader_that_removes_itself_steps_down(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3);
        var leader = await cluster.MembersAgreeAsync();
        cluster.World.Announce("the leader is asked to remove itself, without faults");
        var change = await cluster.AcceptsChangeAsync(leader, cluster.Except(leader));
        await cluster.UntilAsync(
            Rules.OwnRemoval,
            "a leader to commit its own removal and step down",
            $"{leader}",
            () => cluster.LastCommitted >= change.Index && !leader.LeadsIn(change.Term));
        await cluster.MembersAgreeAsync();

        cluster.World.Announce("the leader that has removed itself is added again");
        leader = await cluster.AddAsync(leader);
        var followers = cluster.Except(leader);
        cluster.World.Announce("the leader is asked to remove itself, while one of the other two members is down");
        // The new group consists of the two followers, so the change needs both. The leader's own copy must not replace the missing one.
        followers[0].Crash();
        change = await cluster.AcceptsChangeAsync(leader, followers);
        await cluster.LacksMajorityAsync(change, "one of the two remaining members was down");
        await cluster.MembersConvergeAsync();
    }

    /// <summary>A server still runs for election while its own removal is uncommitted, because no other log may be new enough to win
    /// (4.2.2).</summary>
    /// <remarks>The leader of two members removes itself, and restarts before the other member has the change. That member needs the old
    /// leader's vote, but can't get it with a shorter log. Usual bugs: a server that is not a member never begins an election; as leader it
    /// refuses commands, so that it can never commit the change.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), LimitSeconds = 300)]
    public async Task A_server_is_needed_until_its_removal_is_committed(RaftCluster cluster)
    {
        cluster.BeginWith(members: 2);
        var leader = await cluster.MembersAgreeAsync();
        cluster.World.Announce("the leader of two members is cut off, is asked to remove itself, and crashes");
        cluster.Isolate(leader);
        await cluster.AcceptsChangeAsync(leader, cluster.Members.Except([leader]));
        await cluster.PassAsync(Waits.InFlight);
        leader.Crash();
        await cluster.MembersConvergeAsync();
    }

    /// <summary>A server votes for a member that it doesn't know of yet, because its log lacks the change (4.1).</summary>
    /// <remarks>Usual bug: a server refuses every candidate that is not among its members.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300)]
    public async Task A_newcomer_gets_the_votes_of_servers_that_lag(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 2);
        var (all, lagging) = (cluster.Servers, cluster.Servers[2]);
        await cluster.MembersAgreeAsync();
        cluster.World.Announce("two servers are added while one of three members is down");
        lagging.Crash();
        await cluster.AddAsync(all[3]);
        await cluster.AddAsync(all[4]);
        cluster.World.Announce("only two newcomers are up, and a member that has missed their addition");
        all[0].Crash();
        all[1].Crash();
        lagging.Restart();
        // These three are a bare majority of five, so a newcomer can win only with the lagging server's vote.
        await cluster.MembersAgreeAsync();
        await cluster.MembersConvergeAsync();
    }

    /// <summary>A leader that was cut off while two newcomers were added helps to elect one of them, although it knows neither (4.1,
    /// 4.2.3).</summary>
    /// <remarks>The other members are down by then, so no reply tells the old leader of a newer term. Usual bug: a leader ignores all
    /// candidates, or those that are not its members, and never steps down by itself.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300, AddedIn = "1.4.0")]
    public async Task A_leader_that_was_cut_off_gives_way_to_newcomers(RaftCluster cluster)
    {
        cluster.BeginWith(members: 3, spares: 2);
        var old = await cluster.MembersAgreeAsync();
        // The followers are the two other members. The connected servers also include the two future newcomers.
        var (followers, connected) = (cluster.Members.Except([old]).ToList(), cluster.Except(old));
        cluster.World.Announce("the leader is cut off, and the others add two servers");
        cluster.Isolate(old);
        await cluster.AddAsync(cluster.Servers[3], connected);
        await cluster.AddAsync(cluster.Servers[4], connected);

        cluster.World.Announce("the old leader returns, and meets only the two servers that were added while it was cut off");
        // The old leader and the newcomers are three of five members, so no election succeeds without the old leader's vote.
        foreach (var follower in followers)
            follower.Crash();
        cluster.Reconnect(old);
        await cluster.MembersAgreeAsync();
        await cluster.MembersConvergeAsync();
    }

    /// <summary>Servers that never learn of their removal keep asking for votes, but depose no leader (4.2.3).</summary>
    /// <remarks>Usual bugs: a member adopts the term of such a request although it has a leader; the leader still sends heartbeats to these
    /// servers, and adopts the terms in their replies.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300)]
    public async Task Removed_servers_depose_no_leader(RaftCluster cluster)
    {
        cluster.BeginWith(members: 5);
        var leader = await cluster.MembersAgreeAsync();
        var removed = cluster.Except(leader).Take(2).ToList();
        var members = cluster.Except(removed);
        cluster.World.Announce("two of five members are cut off, and are removed");
        cluster.Isolate(removed);
        foreach (var server in removed)
            leader = await cluster.RemoveAsync(server, members);
        // Wait for the longest allowed election timeout, so that the removed servers begin elections, which raise their terms.
        await cluster.PassAsync(2.Seconds());
        cluster.World.Announce("two servers that don't know of their removal are connected again");
        cluster.EndFaults();
        await cluster.KeepsLeadingAsync(leader, 5.Seconds(), members);
        cluster.World.Announce("a server that has missed its removal is added again");
        // After all its failed elections, this server can be many terms ahead of the leader.
        await cluster.AddAsync(removed[0]);
    }

    /// <summary>A new leader changes the members only after it has committed an entry of its own term (the dissertation's
    /// errata).</summary>
    /// <remarks>This reproduces the bug that was found in Raft in 2015. Each change adds or removes only one server, but two leaders make
    /// different changes, and the two new groups have majorities that don't overlap. "The bug of 2015" in OPTIONAL.md has a
    /// picture.</remarks>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, LimitSeconds = 300)]
    public async Task Changes_of_two_leaders_do_not_split_the_group(RaftCluster cluster)
    {
        cluster.BeginWith(members: 4, spares: 1);
        var first = await cluster.MembersAgreeAsync();
        var (others, newcomer) = (cluster.Members.Except([first]).ToList(), cluster.Servers[4]);

        cluster.World.Announce("the leader reaches only a newcomer, and is asked to add it; the others must elect a leader");
        // The first leader adds the newcomer, and only the newcomer gets that entry.
        cluster.Partition([first, newcomer], others);
        await cluster.AcceptsChangeAsync(first, [.. cluster.Members, newcomer]);

        // The others elect a second leader, which should refuse to remove the first. If it accepts, then it and its ally are a majority of
        // the three remaining members, and commit the removal.
        var second = await cluster.LeaderAsync(Rules.LongElection, others);
        var (ally, swingVoter) = (others.Except([second]).First(), others.Except([second]).Last());
        cluster.World.Announce("the second leader reaches only one follower, and is asked to remove the first leader");
        cluster.Partition([first, newcomer], [second, ally], [swingVoter]);
        if (await second.ChangeAsync(RaftCluster.Ids(others)) is { } change)
            await cluster.PassUntilAsync(Rules.Commit.Limit, () => cluster.LastCommitted >= change.Index);

        cluster.World.Announce("after two leaders were asked for different changes, the first reaches its newcomer and one more server");
        // The first leader, the newcomer and the swing voter are a majority of the first leader's five members. So they commit the
        // addition, at the very index where a wrong solution has committed the removal.
        cluster.Partition([first, newcomer, swingVoter], [second, ally]);
        await cluster.MembersAgreeAsync([first, newcomer, swingVoter]);
        await cluster.MembersConvergeAsync();
    }

    /// <summary>After changes during a storm (a random mix of all faults), the members agree again within seconds, and a further change
    /// works.</summary>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), Servers = 5, ChangedIn = "1.8.0")]
    public async Task Changes_survive_a_storm(RaftCluster cluster)
    {
        // A saved trial can be replayed with fewer servers, even with fewer than three.
        cluster.BeginWith(members: Math.Min(3, cluster.Servers.Count));
        // Between its faults, the storm runs this callback for each server that believes it leads.
        await Storm.RunAsync(cluster, (leader, random) =>
        {
            // Toggle the membership of a random server, in the background. With isNeeded: false, a rerun that shrinks a failed trial may
            // leave this request out.
            var (members, id) = (leader.Members, random.Next(cluster.Servers.Count));
            int[] next = [.. members.Contains(id) ? members.Except([id]) : members.Append(id)];
            cluster.World.Tester.Start(() => leader.ChangeAsync(next, isNeeded: false));
        });
        await cluster.MembersConvergeAsync();
        cluster.World.Announce("the members are changed, after the end of a random mix of faults");
        await cluster.AddOrRemoveAsync();
    }
}
