namespace Labs.RaftLab.Tests;

/// <summary>Part B: what happens to the entries of older terms when a new leader has not yet committed a command of its own (section 5.4 of
/// the Raft paper).</summary>
/// <remarks>Numbers in parentheses are sections of the paper. Besides a scenario's own checks, the cluster checks throughout that all
/// servers apply the same commands. So a scenario often just ends with <c>AgreeAsync</c>, which proposes a new command and waits until it
/// is applied: if a committed command was lost, the new command takes its index, and the trial fails.</remarks>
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
            using var story = cluster.World.Announce(
                "a command reaches only one follower, which later meets two servers that are in a newer term");
            // Only two of the five servers get the command, so it is not committed.
            cluster.ConnectOnly(leader, bestFollower);
            await cluster.ProposeAsync(leader);
            await cluster.PassAsync(150.Milliseconds());
            // The other three enter a newer term, but their logs don't grow.
            cluster.ConnectOnly(rest);
            var newerLeader = await cluster.LeaderAsync(Rules.Election, rest);
            // Without the two leaders, a candidate needs all three remaining votes, including that of the server with the longer log.
            cluster.ConnectOnly(cluster.Except(leader, newerLeader));
            await cluster.AgreeAsync(cluster.Except(leader, newerLeader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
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
            // The first leader commits a command with the second server alone, and is cut off as soon as it has applied the command.
            cluster.Isolate(third);
            var proposal = await cluster.ProposeAsync(first);
            await cluster.PassUntilAsync(300.Milliseconds(), () => first.LastApplied >= proposal.Index);
            cluster.ConnectOnly(second, third);
            // Only the second server can win. The slow link gives the test time to cut it off while its first messages are in flight.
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
    /// <remarks>The commands are proposed while the former leader's reply to its first heartbeat is in flight. Usual bug: a follower
    /// replies with the last index of its log, and the leader assumes that their logs match up to that index.</remarks>
    [Scenario(Part = "B")]
    public async Task Entries_of_a_former_leader_are_not_counted(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // Bring all servers into the same term. Otherwise a server that was cut off in the previous round could soon depose the leader.
            await cluster.AgreeAsync();
            var former = await cluster.LeaderAsync(Rules.Election);
            await cluster.PassAsync(150.Milliseconds());
            // The leader is cut off, and its log fills with entries that it can't commit.
            cluster.Isolate(former);
            await cluster.ProposeAsync(former, cluster.RandomFor(round).Next(4, 10));
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(former));
            // Reconnect just before the next heartbeat is due, so that the former leader learns of the newer term from that heartbeat.
            await cluster.PassAsync(90.Milliseconds());
            cluster.ConnectOnly(former, leader);
            cluster.Network.SetLatency(former.Node, leader.Node, 30.Milliseconds(), 30.Milliseconds());
            await cluster.PassUntilAsync(300.Milliseconds(), () => !former.Leads);
            await cluster.ProposeToLeadersAsync([leader], 3);
            // Let the slow reply arrive, and then cut the new leader off. Whatever it has applied must survive without it.
            await cluster.PassAsync(35.Milliseconds());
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
        using var story = cluster.World.Announce("two servers are cut off and miss a command; then they meet only one server that has it");
        cluster.Isolate(behind);
        await cluster.AgreeAsync(cluster.Except(behind));
        await cluster.PassUntilElectionAsync(behind, leader.Term);
        cluster.ConnectOnly(majority);
        await cluster.AgreeAsync(majority);
        await cluster.ConvergeAsync();
    }
}
