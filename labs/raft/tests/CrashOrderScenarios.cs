namespace Labs.RaftLab.Tests;

/// <summary>Part C: a server crashes right after its state has changed, and then meets a server that knows only the older state (the
/// paper's figure 2, 'persistent state').</summary>
public sealed class CrashOrderScenarios
{
    /// <summary>After a crash, a follower doesn't obey the leader of an older term, which has other entries in place of a committed command
    /// (5.1, 5.3).</summary>
    /// <remarks>The follower had accepted the command from a leader that it had not voted for. Usual bug: a server saves its term only when
    /// it votes.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task A_crash_does_not_bring_an_old_leader_back(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var old = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(old).ToArray();
            random.Shuffle(others);
            var (follower, voters) = (others[0], others[1..]);
            cluster.Isolate(old, follower);
            await cluster.PassAsync(2.Milliseconds());
            await cluster.ProposeToLeadersAsync([old], random.Next(1, 4));
            old.Node.Pause();
            // This keeps the follower from starting an election.
            follower.ClockDrift = -900_000;
            var leader = await cluster.LeaderAsync(Rules.Election, voters);
            var (helper, absent) = (voters.First(server => server != leader), voters.Last(server => server != leader));
            cluster.ConnectOnly(leader, follower, helper);
            await cluster.AgreeAsync([leader, follower, helper]);
            follower.Crash();
            follower.ClockDrift = 0;
            follower.Restart();
            cluster.ConnectOnly(old, follower, absent);
            old.Node.Resume();
            await cluster.AgreeAsync([old, follower, absent]);
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }

    /// <summary>A server replaces the end of its log with a leader's entries and then crashes. After the restart, it has the new entries
    /// and not the old ones (5.3).</summary>
    /// <remarks>Usual bug: a server saves its log only if the log has become longer, or saves only the added entries.</remarks>
    [Scenario(Part = "C")]
    public async Task A_replaced_end_of_a_log_stays_replaced_after_a_crash(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var old = await cluster.LeaderAsync(Rules.Election);
            cluster.Isolate(old);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeToLeadersAsync([old], random.Next(1, 7));
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(old));
            cluster.Isolate(leader);
            var proposal = await cluster.ProposeAsync(leader, random.Next(1, 4));
            cluster.ConnectOnly(old, leader);
            await cluster.PassUntilAsync(1.Seconds(), () => leader.LastApplied >= proposal.Index);
            old.Crash();
            old.Restart();
            cluster.ConnectOnly(cluster.Except(leader));
            await cluster.AgreeAsync(cluster.Except(leader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }
}
