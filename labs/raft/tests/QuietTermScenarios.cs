namespace Labs.RaftLab.Tests;

/// <summary>Part B: terms without new commands, in which entries of older terms decide what happens next (the paper's section
/// 5.4).</summary>
public sealed class QuietTermScenarios
{
    /// <summary>Three connected servers elect a leader although the only one whose log can win is in an older term than the others (5.1,
    /// 5.4.1).</summary>
    /// <remarks>In the newer term, no command was proposed. Usual bug: a candidate doesn't adopt the newer term from a reply that refuses
    /// its request. With a pre-vote (9.6 of Ongaro's thesis), it then asks forever.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.9.0")]
    public async Task The_best_log_wins_although_its_term_is_older(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(leader).ToArray();
            cluster.RandomFor(round).Shuffle(others);
            var (best, rest) = (others[0], others[1..]);
            using var story = cluster.World.Announce(
                "a command reaches only one follower, which later meets two servers that are in a newer term");
            cluster.ConnectOnly(leader, best);
            await cluster.ProposeAsync(leader);
            await cluster.PassAsync(150.Milliseconds());
            cluster.ConnectOnly(rest);
            var newer = await cluster.LeaderAsync(Rules.Election, rest);
            cluster.ConnectOnly(cluster.Except(leader, newer));
            await cluster.AgreeAsync(cluster.Except(leader, newer));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
        for (var round = 0; round < 2; round++)
            await CommitBestLogAsync(cluster);
    }

    /// <summary>A committed command survives although the next leader doesn't know that it is committed, and is replaced before it has sent
    /// the command to the third server (5.3: a leader 'never overwrites or deletes entries in its log').</summary>
    /// <remarks>Usual bug: a leader that steps down removes the entries after its commit index.</remarks>
    [Scenario(Part = "B")]
    public async Task A_command_survives_a_leader_that_does_not_know_it_is_committed(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // Afterwards, all servers are in the same term. Otherwise, one that was cut off could soon replace the leader.
            await cluster.AgreeAsync();
            var first = await cluster.LeaderAsync(Rules.Election);
            var (second, third) = (cluster.Except(first)[round % 2], cluster.Except(first)[1 - (round % 2)]);
            await cluster.PassAsync(Waits.InFlight);
            cluster.Isolate(third);
            var proposal = await cluster.ProposeAsync(first);
            await cluster.PassUntilAsync(300.Milliseconds(), () => first.LastApplied >= proposal.Index);
            cluster.ConnectOnly(second, third);
            // The new leader is cut off while its first messages are under way.
            cluster.Network.SetLatency(second.Node, third.Node, 5.Milliseconds(), 5.Milliseconds());
            await cluster.PassUntilAsync(2.Seconds(), () => second.Leads);
            var term = second.Term;
            cluster.Isolate(second);
            await cluster.PassUntilAsync(1.Seconds(), () => third.Term > term);
            cluster.ConnectOnly(second, third);
            await cluster.AgreeAsync([second, third]);
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    /// <summary>A new leader commits commands only when a former leader, whose log has other entries at their indexes, has replaced those
    /// entries (5.3).</summary>
    /// <remarks>The commands arrive while the former leader replies to the first heartbeat. Usual bug: a follower replies with the last
    /// index of its log, and the leader takes it for the last index at which their logs are equal.</remarks>
    [Scenario(Part = "B")]
    public async Task Entries_of_a_former_leader_are_not_counted(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // Afterwards, all servers are in the same term. Otherwise, one that was cut off could soon replace the leader.
            await cluster.AgreeAsync();
            var former = await cluster.LeaderAsync(Rules.Election);
            await cluster.PassAsync(150.Milliseconds());
            cluster.Isolate(former);
            await cluster.ProposeAsync(former, cluster.RandomFor(round).Next(4, 10));
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(former));
            // The next heartbeat arrives before the former leader has learned of the newer term.
            await cluster.PassAsync(90.Milliseconds());
            cluster.ConnectOnly(former, leader);
            cluster.Network.SetLatency(former.Node, leader.Node, 30.Milliseconds(), 30.Milliseconds());
            await cluster.PassUntilAsync(300.Milliseconds(), () => !former.Leads);
            await cluster.ProposeToLeadersAsync([leader], 3);
            await cluster.PassAsync(35.Milliseconds());
            cluster.ConnectOnly(cluster.Except(leader));
            await cluster.AgreeAsync(cluster.Except(leader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    // The two servers enter newer terms while they are cut off. The command is committed, so it would be lost if one of them won.
    private static async Task CommitBestLogAsync(RaftCluster cluster)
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
