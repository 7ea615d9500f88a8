namespace Labs.KvRaftLab.Tests;

/// <summary>Tries to make a server answer a caller with the result of someone else's command, which the same server proposed at the same
/// log index in an earlier term.</summary>
/// <remarks>
/// <para>This variant of figure 8 of the Raft paper catches a service that recognizes its commands by a server id or a counter instead of
/// by their term. The <i>victim</i> wins two elections, and gets a batch of commands after each. In between, a <i>rival</i> erases the
/// older batch from the victim's log. But the <i>keeper</i> still has that batch, and finally commits it.</para>
/// <para>Here are the new entries in each log after each numbered phase below, with batches of one command:</para>
/// <code>
/// phase  victim          keeper          rival   other two
/// 1      pad             -               -       -
/// 2      pad OLD         pad OLD         -       -
/// 3      rival           pad OLD         rival   -
/// 4      rival NEW       pad OLD         rival   -             NEW's caller waits for the second index.
/// 5      rival NEW       pad OLD more    rival   pad OLD more
/// 6      pad OLD more    (the same on all servers)             The cluster checks that NEW's caller doesn't get OLD's answer.
/// </code>
/// <para>A change must keep the batches indistinguishable except by term. Both times, the victim has just restarted, has a log of the same
/// length, and gets the same number of commands. So the entries have the same server, indexes and counters.</para>
/// <para>If the sequence goes astray, a faulty service simply passes.</para>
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
        var victim = await cluster.LeaderAsync();
        var keeper = cluster.Except(victim)[0];
        var rest = cluster.Except(victim, keeper);

        // 1. Pad the isolated victim's log with uncommitted entries. The rival can erase the older batch only by overwriting something, and
        //    it will overwrite this padding. Without padding, the rival's entries would take the older batch's indexes, and the newer batch
        //    would start too late. The keeper is crashed so that it can't raise its term.
        keeper.Crash();
        cluster.ConnectOnly([]); // Connects the listed servers, and isolates each of the others.
        await cluster.PassAsync(Limits.InFlight); // Lets the messages from before the cut arrive.
        cluster.Submit(victim, paddingCount); // Submits this many commands, without waiting for them.
        await cluster.PassAsync(Limits.InFlight);

        // 2. The victim wins its first election and gets the older batch, which reaches only the keeper.
        await RestartAsLeaderAsync(cluster, victim, [.. rest.Take(2)]);
        cluster.ConnectOnly(victim, keeper);
        keeper.Restart();
        cluster.Submit(victim, commandCount);
        await cluster.PassAsync(ReplicationTime);

        // 3. The other three servers elect a rival. Its entries, as many as the padding, replace the padding and the older batch in the
        // victim's log.
        cluster.ConnectOnly(rest);
        cluster.RestartAll(); // Starts only the servers that are down.
        var rival = await cluster.LeaderAsync(rest);
        cluster.ConnectOnly(victim, rival);
        await cluster.PassAsync(Limits.InFlight);
        var rivalCommands = cluster.Submit(rival, paddingCount);
        await cluster.PassAsync(ReplicationTime);

        // 4. The victim wins its second election and gets the newer batch, which reaches no other server.
        var voters = cluster.Except(victim, keeper, rival);
        await RestartAsLeaderAsync(cluster, victim, voters);
        cluster.ConnectOnly([]);
        var newerBatch = cluster.Submit(victim, commandCount);
        await cluster.PassAsync(Limits.InFlight);

        // 5. The same voters come back and elect the keeper. They can vote for it because they have received neither the rival's entries
        //    nor the newer batch. The keeper then gets new commands until it answers one, which commits the older batch too.
        cluster.RestartAll();
        await ElectAsync(cluster, keeper, voters);
        cluster.ConnectOnly([keeper, .. voters]);
        await cluster.AnswerAsync([keeper, .. voters]);

        // 6. The victim rejoins and applies the older batch. All calls that were cut off must now return, even if with null. Then all
        //    servers must execute a new command.
        await EndFaultsAtHeartbeatAsync(cluster, keeper, victim);
        await cluster.OverAsync([.. rivalCommands, .. newerBatch], Rules.Agreement, "the leaders that were cut off");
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

    // Reconnects the victim so that it applies the older batch while its callers are still waiting. If it learned the new term from a reply
    // to its own request, it could return null to them before it applied anything, which would hide the bug. Therefore:
    // 1. Restore only the direction from the keeper, which leads now, to the victim.
    // 2. Wait until the keeper sends its next request, a heartbeat.
    // 3. End all faults. The victim learns the term from that heartbeat, and gets the entries right afterwards.
    private static async Task EndFaultsAtHeartbeatAsync(MachineCluster cluster, Server keeper, Server victim)
    {
        await cluster.PassAsync(Limits.InFlight);
        cluster.Network.Join(keeper.Node, victim.Node);
        cluster.Network.SetLatency(keeper.Node, victim.Node, SlowLinkLatency, SlowLinkLatency);
        long callsBefore = keeper.Node.Calls;
        await cluster.PassUntilAsync(ReplicationTime, () => keeper.Node.Calls > callsBefore);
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
