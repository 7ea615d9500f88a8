namespace Labs.RaftLab.Tests;

/// <summary>Part E: leases (the dissertation's section 6.4.1).</summary>
/// <remarks>A lease is at its weakest if the leader's clock is slow, those of the followers are fast, and the next leader commits at once.
/// These scenarios check that there is a lease, arrange that, and then ask the old leader.</remarks>
public sealed class LeaseScenarios
{
    /// <summary>With leases, a healthy leader answers most reads without waiting for a message.</summary>
    [Scenario(Part = "E", Needs = typeof(IRaftReads))]
    public async Task A_leader_with_a_lease_answers_at_once(RaftCluster cluster)
    {
        var delay = 5.Milliseconds();
        cluster.UseLeases();
        await cluster.ResumeReadsAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        using var story = cluster.World.Announce("the leader gets a read every 20 ms, and may use a lease; each message takes 5 ms");
        cluster.SlowDown(delay, delay);
        var slow = 0;
        for (var i = 0; i < 100; i++)
        {
            var start = cluster.World.Now;
            await cluster.ReadsAsync(leader);
            slow += cluster.World.Now - start < 2 * delay ? 0 : 1;
            await cluster.PassAsync(20.Milliseconds());
        }

        Rules.LeaseReads.Check(
            cluster.World, slow, "of 100 reads took a round trip or longer", "check whether the lease is renewed in time");
    }

    /// <summary>A lease ends before another leader can be elected, whatever the clocks do within their bound.</summary>
    /// <remarks>Usual bugs: the lease allows for the drift of one clock only; it begins when the reply arrives; it is measured by the time
    /// of day; a timer ends it, which is late after a pause; any reply renews it.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), ServersFrom = [3, 3, 5], LimitSeconds = 600, ChangedIn = "1.8.0")]
    public async Task A_lease_ends_before_the_next_leader_commits(RaftCluster cluster)
    {
        await A_leader_with_a_lease_answers_at_once(cluster);
        for (var round = 0; round < 8; round++)
        {
            var leader = await SettleAsync(cluster, round);
            var (term, followers) = (leader.Term, cluster.Except(leader).ToList());
            using var story = cluster.World.Announce(
                $"clocks drift; {FaultOfLease(round)}, and it gets a read after the next election");
            switch (round % 4)
            {
                case 0:
                    // In a larger group, a minority keeps replying.
                    cluster.Partition([leader, .. followers.Skip(cluster.Majority)], [.. followers.Take(cluster.Majority)]);
                    break;
                case 1:
                    // The replies that are under way still reach the leader, and news of its successor comes too late.
                    followers.ForEach(one => cluster.Network.SetLatency(one.Node, leader.Node, 150.Milliseconds(), 150.Milliseconds()));
                    cluster.BeginRead(leader);
                    await cluster.PassAsync(250.Milliseconds());
                    followers.ForEach(one => cluster.CutOneWay(leader, one));
                    break;
                case 2:
                    // This read is the first thing that happens after the pause.
                    leader.PauseOrResume();
                    cluster.BeginRead(leader);
                    break;
                default:
                    cluster.Isolate(leader);
                    leader.Node.JumpClock(-3600.Seconds());
                    break;
            }

            await cluster.OvertakeAsync(leader, term, Rules.Election.Limit);
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>A follower on which a lease rests votes for no other server, even if it restarts.</summary>
    /// <remarks>The other follower doesn't hear the leader, and keeps asking for votes. Usual bugs: the follower votes as in part A; it
    /// forgets its promise in a crash.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 600, ChangedIn = "1.8.0")]
    public async Task A_follower_keeps_the_promise_of_a_lease(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        await A_leader_with_a_lease_answers_at_once(cluster);
        for (var round = 0; round < 4; round++)
        {
            var leader = await SettleAsync(cluster, round);
            var (term, rival, voter) = (leader.Term, cluster.Except(leader)[0], cluster.Except(leader)[1]);
            using var story = cluster.World.Announce(round % 2 == 0
                ? "clocks drift; the leader loses one follower, then the other, and gets a read after the next election"
                : "clocks drift; the leader loses one follower, then the other, which restarts; it gets a read after the next election");
            cluster.Separate(leader, rival);
            cluster.Network.SetLatency(rival.Node, voter.Node, 5.Milliseconds(), 5.Milliseconds());
            var calls = rival.Node.Calls;
            await cluster.PassUntilAsync(Rules.Election.Limit, () => rival.Node.Calls > calls);
            cluster.Separate(leader, voter);
            if (round % 2 == 1)
            {
                voter.Crash();
                voter.Restart();
            }

            await cluster.OvertakeAsync(leader, term, Rules.Election.Limit);
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>A leader that reaches only one follower doesn't keep it from voting forever (6.2).</summary>
    /// <remarks>One server is down, so the others need this follower for a majority. Usual bug: a leader that gets no replies from a
    /// majority keeps sending heartbeats.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), Servers = 5)]
    public async Task A_leader_without_a_majority_lets_its_follower_go(RaftCluster cluster)
    {
        cluster.RequireServers(5);
        cluster.UseLeases();
        await cluster.ResumeReadsAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (term, others) = (leader.Term, cluster.Except(leader));
        cluster.World.Announce("one server is down, and the leader reaches only one of the other three");
        others[3].Crash();
        cluster.Separate(leader, others[1]);
        cluster.Separate(leader, others[2]);
        await cluster.UntilAsync(
            Rules.LeaseElection,
            "a leader that can reach a majority",
            cluster.Name([.. others.Take(3)]),
            () => cluster.LastLedTerm > term);
        await cluster.ResumeReadsAsync();
    }

    /// <summary>A leader that steps down because it has lost its majority doesn't vote for another candidate of its term (6.2).</summary>
    /// <remarks>That candidate was paused while the leader was elected. Usual bug: a server forgets its vote whenever it becomes a
    /// follower, and not only when it enters a newer term.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 300, AddedIn = "1.4.0")]
    public async Task A_leader_that_steps_down_keeps_its_vote(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        cluster.UseLeases();
        // There are no commands until the end, so each log is new enough for a vote.
        for (var round = 0; round < 4; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.LeaseElection);
            using var story = cluster.World.Announce(
                "a paused follower misses an election; it resumes, and meets only the winner, which has been cut off");
            var sleeper = cluster.Except(leader)[round % 2];
            cluster.Isolate(sleeper);
            await cluster.PassAsync(2.Milliseconds());
            sleeper.Node.Pause();
            leader.Crash();
            leader.Restart();
            leader = await cluster.LeaderAsync(Rules.LeaseElection, cluster.Except(sleeper));
            cluster.Isolate(leader);
            await cluster.PassUntilAsync(Rules.Election.Limit, () => !leader.Leads);
            cluster.ConnectOnly(leader, sleeper);
            sleeper.Node.Resume();
            await cluster.PassAsync(600.Milliseconds());
            cluster.EndFaults();
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>Ends all faults, and returns a leader that serves reads, with the slowest clock.</summary>
    internal static async Task<RaftServer> SettleAsync(RaftCluster cluster, int round)
    {
        await (cluster.HasReads ? cluster.ResumeReadsAsync() : cluster.ConvergeAsync());
        var leader = await cluster.LeaderAsync(Rules.Election);
        using var story = cluster.World.Announce(
            "the leader's clock runs 10 % slow, and the others 10 % fast, without other faults", line: 0);
        cluster.DriftAgainst(leader);
        await cluster.PassAsync(cluster.RandomFor(round).Between(300.Milliseconds(), 500.Milliseconds()));
        if (cluster.HasReads)
            cluster.BeginRead(leader);
        await cluster.PassAsync(2.Milliseconds());
        return leader;
    }

    private static string FaultOfLease(int round) => (round % 4) switch
    {
        0 => "the leader is cut off from a majority",
        1 => "replies take 150 ms, the leader's own messages are cut",
        2 => "the leader is paused",
        _ => "the leader is cut off, its time of day goes back an hour",
    };
}
