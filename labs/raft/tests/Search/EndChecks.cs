namespace Labs.RaftLab.Tests;

/// <summary>Checks at the end of a randomized Raft test that its faults have left no server stuck, slow or wasteful.</summary>
/// <remarks>
/// <para>Such a test (a <i>search</i>) normally ends by repairing all faults, and committing one more command. That can hide a bug. Suppose
/// that a leader has given up on a follower that lags: the new command makes the leader try again, and the trial passes. So some trials run
/// stricter checks, in this order:</para>
/// <list type="number">
/// <item>The search repairs all faults.</item>
/// <item>At most one early check runs, such as <see cref="CheckCatchUpAsync"/> or <see cref="CheckBadLinksAsync"/>.</item>
/// <item>The search commits its final command.</item>
/// <item><see cref="CheckHealthyAsync"/> may run. For a group whose members change, this check and the catch-up have their own
/// versions.</item>
/// </list>
/// <para>The catch-up checks must not propose a command. The sentences in <see cref="Rules"/> repeat <see cref="SlowLink"/> and
/// <see cref="ExtraCatchUpTime"/>, so change them together.</para>
/// </remarks>
internal static class EndChecks
{
    private const int IdleSeconds = 5;

    /// <summary>The one-way delay of the slowest link over which progress is required.</summary>
    /// <remarks>A round trip is then longer than a usual heartbeat interval, and shorter than a usual election timeout.</remarks>
    public static readonly TimeSpan SlowLink = 120.Milliseconds();

    // Added to the limit of Rules.CatchUp once, and again for each full 50 commands that were proposed. Without new commands, a correct
    // leader may back up by only one entry per heartbeat, and then send only one entry per heartbeat.
    private static readonly TimeSpan ExtraCatchUpTime = 20.Seconds();

    // The time in which the followers hear from their leader again, and the last replies arrive.
    private static readonly TimeSpan SettleTime = 1.Seconds();

    /// <summary>Requires that a leader emerges, that the others catch up with it without a new command, and that all reads
    /// return.</summary>
    public static async Task CheckCatchUpAsync(RaftCluster cluster)
    {
        await CatchUpAsync(cluster, await cluster.LeaderAsync(Rules.LongElection));
        await cluster.WaitForPendingReadsAsync();
    }

    /// <summary>Like <see cref="CheckCatchUpAsync"/>, for a group whose members change.</summary>
    /// <remarks>Removed servers may stay in any term, so the servers need not agree on a leader. The leader with the highest term is used,
    /// if there is any.</remarks>
    public static async Task CheckMembersCatchUpAsync(RaftCluster cluster)
    {
        await cluster.PassAsync(SettleTime);
        if (cluster.Leaders is [.., var leader])
            await CatchUpAsync(cluster, leader);
        await cluster.WaitForPendingReadsAsync();
    }

    /// <summary>Requires that all servers apply a new command while the links of one server stay slow or lossy, as the caller has set
    /// them.</summary>
    /// <remarks>With <paramref name="hasSnapshots"/>, that server must then also receive a snapshot over these links. The rule is only
    /// advice, so a timeout here gives only a warning, unless a course demands the rule.</remarks>
    public static async Task CheckBadLinksAsync(RaftCluster cluster, RaftServer server, bool hasSnapshots)
    {
        await cluster.AgreeAsync(Rules.BadLinks, cluster.Servers);
        var others = cluster.Except(server);
        if (!hasSnapshots || others.Count < cluster.Majority)
            return;

        // The server would seldom need a snapshot by chance. So cut it off while the others commit commands, and compact their logs after
        // each. The second command makes it likelier that an entry which the server lacks has been compacted away when it returns.
        cluster.SnapshotEvery(commands: 1);
        cluster.Network.Isolate(server.Node);
        await cluster.AgreeAsync(Rules.BadLinks, others);
        await cluster.AgreeAsync(Rules.BadLinks, others);
        cluster.SnapshotEvery(commands: 0); // No further snapshots.
        cluster.Network.Reconnect(server.Node);
        await cluster.AgreeAsync(Rules.BadLinks, cluster.Servers);
    }

    /// <summary>Checks that a group that has recovered from faults meets the same limits for time and messages as a fresh group.</summary>
    /// <remarks>After committing a command, it runs one randomly chosen check: either the idle check followed by an election, or a
    /// hand-written scenario from <paramref name="checks"/> that is meant for this number of servers. <paramref name="hasCommands"/> is
    /// false in part A, which has only elections.</remarks>
    public static async Task CheckHealthyAsync(RaftCluster cluster, bool hasCommands, IReadOnlyList<HealthyCheck> checks)
    {
        cluster.SnapshotEvery(commands: 0);
        var leader = await SettleAsync(cluster);
        if (hasCommands)
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, cluster.Servers);
        // The idle check is always a candidate, because it suits a group of any size. Its Servers is 0, by which the code below tells it
        // from the hand-written scenarios.
        List<HealthyCheck> candidates = [new(Servers: 0, IdleAsync), .. checks.Where(check => check.Servers == cluster.Servers.Count)];
        var chosen = candidates[cluster.World.RandomFor("healthy").Next(candidates.Count)];
        // A scenario that limits the size of the saved state needs the search's entries to be compacted away first.
        if (chosen.NeedsShortLog)
        {
            cluster.SnapshotEvery(commands: 1);
            await cluster.AgreeAsync();
            await cluster.PassAsync(SettleTime);
        }

        if (chosen.Servers > 0)
            cluster.World.Tell($"the scenario {chosen.Name} begins");
        await chosen.Run(cluster);
        // Only the idle check is followed by an election, because a scenario may leave calls behind that take seconds to fail. And the
        // followers alone are a majority only in a group of at least three.
        if (chosen.Servers == 0 && cluster.Servers.Count > 2)
            await ReplaceLeaderAsync(cluster, leader);
    }

    /// <summary>For a group whose members change, requires that a bare majority of the members can commit, and that a healthy leader can
    /// remove itself in time.</summary>
    public static async Task CheckMembersHealthyAsync(RaftCluster cluster)
    {
        if (cluster.Members.Take((cluster.Members.Count - 1) / 2).ToList() is [_, ..] minority)
        {
            cluster.Isolate(minority);
            await cluster.MembersAgreeAsync(cluster.Except(minority));
            cluster.EndFaults();
        }

        await cluster.PassAsync(SettleTime);
        var leader = await cluster.MembersAgreeAsync();
        if (cluster.Members.Count < 2)
            return;
        // The leader must accept its own removal, and must still accept a command until that removal is committed.
        var change = await cluster.AcceptsChangeAsync(leader, cluster.Members.Except([leader]));
        await cluster.ProposeAsync(leader);
        await cluster.UntilAsync(
            Rules.OwnRemoval,
            "a leader to commit its own removal and step down",
            $"{leader}",
            () => cluster.LastCommitted >= change.Index && !leader.LeadsIn(change.Term));
    }

    // Waits until the followers have applied everything that the leader has applied, or has accepted in its term. The time limit grows with
    // the number of proposals, which bounds the length of the log.
    private static Task CatchUpAsync(RaftCluster cluster, RaftServer leader) =>
        cluster.CatchUpAsync(leader, Rules.CatchUp.Plus(TimeSpan.FromTicks(((cluster.ProposalCount / 50) + 1) * ExtraCatchUpTime.Ticks)));

    private static async Task<RaftServer> SettleAsync(RaftCluster cluster)
    {
        cluster.EndFaults();
        await cluster.PassAsync(SettleTime);
        return await cluster.LeaderAsync(Rules.Election);
    }

    // Requires that an idle group keeps its leader, and stays within the budget for requests.
    private static async Task IdleAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        long callsBefore = cluster.Network.Calls;
        await cluster.KeepsLeadingAsync(leader, IdleSeconds.Seconds(), cluster.Servers);
        // The renewal of a lease may take further requests.
        if (cluster.UsesLeases)
            return;
        // The rule's limit is per server and second.
        Rules.IdleRequests.Times(cluster.Servers.Count * IdleSeconds).Check(
            cluster.World, cluster.Network.Calls - callsBefore, $"requests from {cluster.Servers.Count} idle servers in {IdleSeconds} s");
    }

    // Requires a new election once the leader is cut off, and that the old leader steps down when it can reach only its successor.
    private static async Task ReplaceLeaderAsync(RaftCluster cluster, RaftServer leader)
    {
        int term = leader.Term;
        cluster.Isolate(leader);
        var successor = await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
        cluster.Network.Join(successor.Node, leader.Node);
        await cluster.StepsDownAsync(leader, term);
    }
}
