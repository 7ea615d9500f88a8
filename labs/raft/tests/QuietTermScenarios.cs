namespace Labs.RaftLab.Tests;

/// <summary>Tests that Raft keeps the right log entries when a new leader has not yet committed a command of its own (part B).</summary>
/// <remarks>
/// <para>The class is named after <i>quiet</i> terms, in which no command is proposed. Such a term adds no entries, so a server's current
/// term says nothing about its log. For example, A leads in term 1, gets an entry, and is cut off. B and C lack the entry, and go on to
/// term 2. When A returns, it has the oldest term, but the most up-to-date log.</para>
/// <para>Each round stages such a situation by cutting links, and then calls <c>AgreeAsync</c>, which requires that the given servers apply
/// a new command in time. That is the only assertion needed. If a committed command was lost, the new command takes its index, and the
/// cluster fails the trial, because two commands were applied at one index. A cut doesn't stop messages in flight.</para>
/// <para>The short waits suit the README's suggested timings: a heartbeat every 100 ms, and election timeouts of 300 to 600 ms. With other
/// timings, a round may miss its situation and test less. It must not fail for that, so the staging uses <c>PassUntilAsync</c>, which just
/// gives up when its time is over.</para>
/// <para>A wrong wait can silently make a scenario test nothing. Numbers in parentheses are sections of the Raft paper.</para>
/// </remarks>
public sealed class QuietTermScenarios
{
    /// <summary>Three connected servers elect a leader, although the only one whose log can win is in an older term than the other two
    /// (5.1, 5.4.1).</summary>
    /// <remarks>No command was proposed in the newer term, so the server in the older term still has the most up-to-date log. Usual bug: a
    /// candidate doesn't adopt the newer term from a reply that refuses its request. If the candidate uses a pre-vote (a trial election
    /// that doesn't raise its term; 9.6 of Ongaro's thesis), it then asks forever.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.9.0")]
    public async Task The_best_log_wins_although_its_term_is_older(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(leader).ToArray();
            cluster.RandomFor(round).Shuffle(others);
            var (bestFollower, rest) = (others[0], others[1..]);
            using var phase = cluster.World.Announce(
                "a command reaches only one follower, which later meets two servers that are in a newer term");
            // Only two of the five servers get the command, so it is not committed.
            cluster.ConnectOnly(leader, bestFollower);
            await cluster.ProposeAsync(leader); // Doesn't wait for a commit.
            await cluster.PassAsync(150.Milliseconds()); // The leader may send the command only with its next heartbeat.
            // The other three enter a newer term, but their logs don't grow.
            cluster.ConnectOnly(rest); // Replaces all earlier cuts and delays.
            var newerLeader = await cluster.LeaderAsync(Rules.Election, rest);
            // Without the two leaders, a candidate needs all three remaining votes, including that of the server with the longer log.
            cluster.ConnectOnly(cluster.Except(leader, newerLeader));
            await cluster.AgreeAsync(cluster.Except(leader, newerLeader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
        // Repeat the situation with a committed command. The servers in the newer terms must again lose, or that command would be lost.
        for (var round = 0; round < 2; round++)
            await ElectDespiteStaleCandidatesAsync(cluster);
    }

    /// <summary>A committed command survives although the next leader doesn't know that it is committed, and is replaced before it has sent
    /// the command to the third server (5.3: a leader 'never overwrites or deletes entries in its log').</summary>
    /// <remarks>Usual bug: a leader that steps down removes the entries after its commit index.</remarks>
    [Scenario(Part = "B")]
    public async Task A_command_survives_a_leader_that_does_not_know_it_is_committed(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // Bring all servers into the same term. Otherwise a server that was cut off in the previous round could soon depose the leader.
            await cluster.AgreeAsync();
            var first = await cluster.LeaderAsync(Rules.Election);
            var (second, third) = (cluster.Except(first)[round % 2], cluster.Except(first)[1 - (round % 2)]);
            await cluster.PassAsync(Waits.InFlight);
            // The first leader commits a command with the second server alone. It is cut off as soon as it has applied the command, usually
            // before it has told the second server of the commit.
            cluster.Isolate(third);
            var proposal = await cluster.ProposeAsync(first);
            await cluster.PassUntilAsync(300.Milliseconds(), () => first.LastApplied >= proposal.Index);
            cluster.ConnectOnly(second, third);
            // Only the second server can win, because the third lacks the command. The slow link leaves time to cut the winner off while
            // its first heartbeat is in flight, before it can learn that the third server needs the command.
            cluster.Network.SetLatency(second.Node, third.Node, 5.Milliseconds(), 5.Milliseconds());
            await cluster.PassUntilAsync(2.Seconds(), () => second.Leads);
            var term = second.Term;
            cluster.Isolate(second);
            // The third server begins a newer term, which makes the second server step down when the two meet again.
            await cluster.PassUntilAsync(1.Seconds(), () => third.Term > term);
            cluster.ConnectOnly(second, third);
            await cluster.AgreeAsync([second, third]);
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    /// <summary>A former leader's old entries don't count as copies of the new leader's commands at the same indexes (5.3).</summary>
    /// <remarks>
    /// <para>Usual bug: a follower replies with the last index of its log, and the leader assumes that their logs match up to that index.
    /// In milliseconds since the new leader's election, a round goes roughly like this:</para>
    /// <code>
    ///  90   The new leader is connected only to the former leader, whose log is long and uncommitted.
    /// 100   A heartbeat arrives. The former leader steps down and replies. While that reply is in flight, the new leader gets commands.
    /// 130   The reply arrives. With the bug, the new leader counts it for these commands, and applies them.
    /// 135   The new leader is cut off, and the other two servers commit a command. That fails the trial if it takes an applied index.
    /// </code>
    /// </remarks>
    [Scenario(Part = "B")]
    public async Task Entries_of_a_former_leader_are_not_counted(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // Bring all servers into the same term. Otherwise a server that was cut off in the previous round could soon depose the leader.
            await cluster.AgreeAsync();
            var former = await cluster.LeaderAsync(Rules.Election);
            await cluster.PassAsync(150.Milliseconds());
            // The leader is cut off, and its log fills with entries that it can't commit. They must cover the indexes of the three commands
            // that its successor gets below.
            cluster.Isolate(former);
            await cluster.ProposeAsync(former, commands: cluster.RandomFor(round).Next(4, 10));
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(former));
            // Reconnect just before the next heartbeat is due, so that the former leader learns of the newer term from that heartbeat.
            await cluster.PassAsync(90.Milliseconds());
            cluster.ConnectOnly(former, leader);
            cluster.Network.SetLatency(former.Node, leader.Node, 30.Milliseconds(), 30.Milliseconds());
            // The former leader steps down when the heartbeat arrives, so its slow reply is then in flight.
            await cluster.PassUntilAsync(300.Milliseconds(), () => !former.Leads);
            await cluster.ProposeToLeadersAsync([leader], commands: 3);
            // Let the slow reply arrive, and then cut the new leader off. Whatever it has applied must survive without it.
            await cluster.PassAsync(35.Milliseconds()); // Just over the reply's delay.
            cluster.ConnectOnly(cluster.Except(leader));
            await cluster.AgreeAsync(cluster.Except(leader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    // Two servers miss a command, and enter newer terms while they are cut off. Then they form a majority with one server that has the
    // command. The command is committed, so it would be lost if either of the two won the election.
    private static async Task ElectDespiteStaleCandidatesAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var followers = cluster.Except(leader);
        RaftServer[] behind = [followers[0], followers[1]];
        RaftServer[] majority = [.. behind, followers[2]];
        using var phase = cluster.World.Announce("two servers are cut off and miss a command; then they meet only one server that has it");
        cluster.Isolate(behind);
        await cluster.AgreeAsync(cluster.Except(behind));
        // Wait until one of the two has entered a newer term. A submission with a pre-vote never does, so this gives up without failing.
        await cluster.PassUntilElectionAsync(behind, leader.Term);
        cluster.ConnectOnly(majority);
        await cluster.AgreeAsync(majority);
        await cluster.ConvergeAsync(); // Ends all faults, and requires all five servers to apply a new command.
    }
}
