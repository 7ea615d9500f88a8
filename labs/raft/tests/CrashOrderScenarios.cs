namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft server saves two changes that are easy to overlook: a term that it learns without voting, and log entries
/// that replace others (part C; 'persistent state' in the paper's figure 2).</summary>
/// <remarks>
/// <para>Each scenario crashes a server right after such a change, and then connects it only to servers that know just the older state. If
/// the change was not saved, this majority overwrites a committed command, which the cluster's check of all applied commands
/// detects.</para>
/// <para><c>AgreeAsync</c> proposes new commands until the given servers (by default, all) apply one, and <c>LeaderAsync</c> waits until
/// they agree on a leader. Both fail the trial if that takes too long, whereas <c>PassUntilAsync</c> just gives up. <c>ConnectOnly</c>
/// replaces all earlier cuts, and <c>EndFaults</c> repairs all links and clocks. Numbers such as 5.3 are sections of the Raft paper.</para>
/// </remarks>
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
            var oldLeader = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(oldLeader).ToArray();
            random.Shuffle(others);
            var (follower, voters) = (others[0], others[1..]);

            // The old leader gets commands that reach nobody, and is paused while it still believes that it leads. The follower is cut off
            // too, so it takes no part in the next election.
            cluster.Isolate(oldLeader, follower);
            await cluster.PassAsync(2.Milliseconds()); // Messages in flight still arrive, within half a millisecond.
            await cluster.ProposeToLeadersAsync([oldLeader], random.Next(1, 4)); // One to three commands, if it still leads.
            oldLeader.Node.Pause();
            // A clock at a tenth of its speed (the drift is in parts per million) keeps the follower from starting an election.
            follower.ClockDrift = -900_000;

            // The other three elect a new leader. It commits a command with the smallest majority that includes the follower.
            var leader = await cluster.LeaderAsync(Rules.Election, voters);
            var (helper, absent) = (voters.First(server => server != leader), voters.Last(server => server != leader));
            cluster.ConnectOnly(leader, follower, helper);
            await cluster.AgreeAsync([leader, follower, helper]);

            // In the next majority, only the restarted follower has that command, so it must reject the old leader's entries.
            follower.Crash();
            follower.ClockDrift = 0;
            follower.Restart();
            cluster.ConnectOnly(oldLeader, follower, absent);
            oldLeader.Node.Resume();
            await cluster.AgreeAsync([oldLeader, follower, absent]);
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
            var oldLeader = await cluster.LeaderAsync(Rules.Election);

            // The old leader collects entries that reach nobody.
            cluster.Isolate(oldLeader);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeToLeadersAsync([oldLeader], random.Next(1, 7));

            // Its successor sends other entries to the old leader alone, so committing them depends on the old leader's copy. They may be
            // fewer than the entries that they replace, as many, or more.
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));
            cluster.Isolate(leader);
            // ProposeAsync returns the position of the last of these commands.
            var proposal = await cluster.ProposeAsync(leader, random.Next(1, 4));
            cluster.ConnectOnly(oldLeader, leader);
            await cluster.PassUntilAsync(1.Seconds(), () => leader.LastApplied >= proposal.Index);

            // The third server never got the new entries, so they survive only if the old leader has saved them.
            oldLeader.Crash();
            oldLeader.Restart();
            cluster.ConnectOnly(cluster.Except(leader));
            await cluster.AgreeAsync(cluster.Except(leader));
            cluster.EndFaults();
        }

        await cluster.AgreeAsync();
    }
}
