namespace Labs.KvRaftLab.Tests;

/// <summary>Stages a variant of figure 8 of the Raft paper, in which a server's entries are overwritten by its own entries from an earlier
/// term. This catches a service that recognizes its commands by a server id or a counter instead of by their term.</summary>
/// <remarks>
/// <para>One server, <c>leader</c>, wins two elections, and gets a batch of commands after each. The older batch reaches only one other
/// server, the <c>keeper</c>. In between, a <c>rival</c> leads and erases that batch from the leader's log. The newer batch reaches nobody.
/// Finally the keeper is elected and commits the older batch, at the very indexes for which the callers of the newer batch are waiting.
/// These callers must not get the older batch's answers, which the cluster checks.</para>
/// <para>A change must keep the batches indistinguishable except by term. Both times, the leader has just restarted, has a log of the same
/// length, and gets the same number of commands. So the entries have the same server, indexes and counters.</para>
/// </remarks>
internal static class TwiceElectedLeader
{
    // Enough time for a leader to send its entries to a follower, even if their logs differ.
    private static readonly TimeSpan ReplicationTime = 500.Milliseconds();

    // PassUntilAsync checks its condition every millisecond. This latency must be longer, so that the scenario can react to a send before
    // the message arrives.
    private static readonly TimeSpan SlowLinkLatency = 2.Milliseconds();

    /// <summary>Runs the whole sequence. The group must have five servers, and no faults in force.</summary>
    public static async Task ReplaceOwnEntriesAsync(MachineCluster cluster, Random random)
    {
        int paddingCount = random.Next(1, 4);
        int commandCount = random.Next(1, 5);
        var leader = await cluster.LeaderAsync();
        var keeper = cluster.Except(leader)[0];
        var rest = cluster.Except(leader, keeper);

        // 1. Isolate all servers, and pad the leader's log with uncommitted entries. The padding makes room for the rival's entries in
        // phase 3, so that both batches start at the same index. The keeper is crashed so that it can't raise its term.
        keeper.Crash();
        cluster.ConnectOnly([]); // Connects the listed servers, and isolates each of the others.
        await cluster.PassAsync(Limits.InFlight); // Lets the messages from before the cut arrive.
        cluster.Submit(leader, paddingCount); // Submits this many commands, without waiting for them.
        await cluster.PassAsync(Limits.InFlight);

        // 2. The leader wins its first election and gets the older batch, which reaches only the keeper.
        await RestartAsLeaderAsync(cluster, leader, [.. rest.Take(2)]);
        cluster.ConnectOnly(leader, keeper);
        keeper.Restart();
        cluster.Submit(leader, commandCount);
        await cluster.PassAsync(ReplicationTime);

        // 3. The other three servers elect a rival. Its entries, as many as the padding, replace the padding and the older batch in the
        // leader's log.
        cluster.ConnectOnly(rest);
        cluster.RestartAll(); // Starts only the servers that are down.
        var rival = await cluster.LeaderAsync(rest);
        cluster.ConnectOnly(leader, rival);
        await cluster.PassAsync(Limits.InFlight);
        var rivalCommands = cluster.Submit(rival, paddingCount);
        await cluster.PassAsync(ReplicationTime);

        // 4. The leader wins its second election and gets the newer batch, which reaches no other server.
        var voters = cluster.Except(leader, keeper, rival);
        await RestartAsLeaderAsync(cluster, leader, voters);
        cluster.ConnectOnly([]);
        var newer = cluster.Submit(leader, commandCount);
        await cluster.PassAsync(Limits.InFlight);

        // 5. The same voters come back and elect the keeper. AnswerAsync submits new commands until one is answered, which commits the
        // older batch too.
        cluster.RestartAll();
        await ElectAsync(cluster, keeper, voters);
        cluster.ConnectOnly([keeper, .. voters]);
        await cluster.AnswerAsync([keeper, .. voters]);

        // 6. The leader rejoins and applies the older batch. OverAsync demands that all calls that were cut off return, even if with null.
        // AgreeAsync demands that all servers execute a new command.
        await EndFaultsAtHeartbeatAsync(cluster, keeper, leader);
        await cluster.OverAsync([.. rivalCommands, .. newer], Rules.Agreement, "the leaders that were cut off");
        await cluster.AgreeAsync(cluster.Servers);
    }

    // Restarts a server and has the voters elect it. The voters then crash before any of its entries can cross the slow links, so that
    // their logs stay as they were.
    private static async Task RestartAsLeaderAsync(MachineCluster cluster, Server server, IReadOnlyList<Server> voters)
    {
        server.Crash();
        server.Restart();
        foreach (var voter in voters)
            cluster.Network.SetLatency(server.Node, voter.Node, SlowLinkLatency, SlowLinkLatency);
        await ElectAsync(cluster, server, voters);
        foreach (var voter in voters)
            voter.Crash();
    }

    // Ends all faults just as the current leader sends its next request (Calls counts these). Until then, Join restores only the direction
    // from the leader to the old leader. The old leader thus learns the new term from a heartbeat, and gets the entries right afterwards.
    // If the old leader learned the term from a reply to its own request, it could return null to its callers before it applied anything,
    // which would hide the bug.
    private static async Task EndFaultsAtHeartbeatAsync(MachineCluster cluster, Server leader, Server oldLeader)
    {
        await cluster.PassAsync(Limits.InFlight);
        cluster.Network.Join(leader.Node, oldLeader.Node);
        cluster.Network.SetLatency(leader.Node, oldLeader.Node, SlowLinkLatency, SlowLinkLatency);
        long callsBefore = leader.Node.Calls;
        await cluster.PassUntilAsync(ReplicationTime, () => leader.Node.Calls > callsBefore);
        cluster.EndFaults();
    }

    // Favors the candidate: each of the two voters reaches only the candidate, so nobody else can get three votes. No rule says that the
    // candidate must win, so PassUntilAsync gives up silently at its limit. The scenario then goes on, but may miss the bug.
    private static Task ElectAsync(MachineCluster cluster, Server candidate, IReadOnlyList<Server> voters)
    {
        cluster.ConnectOnly([candidate, .. voters]);
        cluster.Separate(voters[0], voters[1]);
        return cluster.PassUntilAsync(Rules.Election.Limit, () => candidate.Leads);
    }
}
