namespace Labs.RaftLab.Tests;

/// <summary>Tests leader leases, with which a leader answers reads without contacting its followers (optional part E).</summary>
/// <remarks>
/// <para>A lease is a period in which no other leader can be elected, because a majority has promised not to vote. A lease that lasts too
/// long lets a deposed leader return stale data. The scenarios on stale reads provoke that in rounds:
/// 1. <see cref="SettleAsync"/> slows the leader's clock and speeds up the others, so the lease ends late and the promises end early.
/// 2. A fault separates the leader from its majority.
/// 3. <c>OvertakeAsync</c> lets a successor commit a command as soon as possible, say at index 8, and begins a read at the old leader.
/// 4. A read returns a log index. If the old leader trusts its lease and returns 7, <see cref="ReadWatch"/> fails the trial.</para>
/// <para>That check runs in the background, so the scenarios have few assertions. <c>ResumeReadsAsync</c> ends all faults, commits a
/// command, and requires that reads work. Numbers such as 6.2 are sections of Ongaro's dissertation, which describes leases in
/// 6.4.1.</para>
/// <para><c>UseLeases</c> must come before a scenario's first wait, because the servers are told of it when they boot. A wrong delay can
/// silently disarm a scenario.</para>
/// </remarks>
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
        using var phase = cluster.World.Announce("the leader gets a read every 20 ms, and may use a lease; each message takes 5 ms");
        cluster.SlowDown(delay, delay);
        var slowReads = 0;
        for (var i = 0; i < 100; i++)
        {
            var start = cluster.World.Now;
            await cluster.ReadsAsync(leader);
            // A read that takes a round trip has presumably waited for the followers.
            slowReads += cluster.World.Now - start < 2 * delay ? 0 : 1;
            await cluster.PassAsync(20.Milliseconds());
        }

        // Fails the trial if the count exceeds the rule's limit. The rule's sentence repeats this scenario's numbers, so change both.
        Rules.LeaseReads.Check(
            cluster.World, slowReads, "of 100 reads took a round trip or longer", "check whether the lease is renewed in time");
    }

    /// <summary>A lease ends before another leader can be elected, even with the worst clock drift that the lab allows.</summary>
    /// <remarks>Usual bugs: the lease allows for the drift of only one clock; it begins when the reply arrives; it is measured by the time
    /// of day; it is ended by a timer, which fires late after a pause; any single reply renews it.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), ServersFrom = [3, 3, 5], LimitSeconds = 600, ChangedIn = "1.8.0")]
    public async Task A_lease_ends_before_the_next_leader_commits(RaftCluster cluster)
    {
        // The scenario above serves as the setup: it enables leases, and fails a solution that uses none, which would otherwise pass
        // trivially. Then try each of four faults twice.
        await A_leader_with_a_lease_answers_at_once(cluster);
        for (var round = 0; round < 8; round++)
        {
            var leader = await SettleAsync(cluster, round);
            var (term, followers) = (leader.Term, cluster.Except(leader).ToList());
            using var phase = cluster.World.Announce(
                $"clocks drift; {DescribeFault(round)}, and it gets a read after the next election");
            switch (round % 4)
            {
                case 0:
                    // Move just enough followers for a majority to the other side. With three servers, the leader is left alone. With five,
                    // it keeps one follower, whose replies must not renew the lease.
                    cluster.Partition([leader, .. followers.Skip(cluster.Majority)], [.. followers.Take(cluster.Majority)]);
                    break;
                case 1:
                    // Catches a lease that is counted from a reply's arrival, and so ends 150 ms too late:
                    // 1. From 0 ms, all messages to the leader take 150 ms, including any news of a successor.
                    // 2. At 250 ms (a heuristic, after the first slow replies), the followers stop hearing the leader, so their promises
                    //    begin to run out.
                    // 3. Until 400 ms, their replies to earlier requests can still reach the leader.
                    followers.ForEach(
                        follower => cluster.Network.SetLatency(follower.Node, leader.Node, 150.Milliseconds(), 150.Milliseconds()));
                    cluster.BeginRead(leader);
                    await cluster.PassAsync(250.Milliseconds());
                    followers.ForEach(follower => cluster.CutOneWay(leader, follower));
                    break;
                case 2:
                    // The leader is running, so this pauses it. The read waits, and is the first thing that the leader handles when the
                    // next round resumes it.
                    leader.PauseOrResume();
                    cluster.BeginRead(leader);
                    break;
                default:
                    cluster.Isolate(leader);
                    // This changes only the time of day, and not the leader's timers or timestamps.
                    leader.Node.JumpClock(-3600.Seconds());
                    break;
            }

            await cluster.OvertakeAsync(leader, term, Rules.Election.Limit);
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>A follower whose promise backs the leader's lease votes for no other server, even after a restart.</summary>
    /// <remarks>The other follower, the rival, doesn't hear the leader and keeps asking for votes. Usual bugs: the follower votes as it
    /// would in part A; it forgets its promise in a crash.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 600, ChangedIn = "1.8.0")]
    public async Task A_follower_keeps_the_promise_of_a_lease(RaftCluster cluster)
    {
        // A saved trial can be edited to have fewer servers. Such a replay ends here without a verdict.
        cluster.RequireServers(3);
        await A_leader_with_a_lease_answers_at_once(cluster);
        for (var round = 0; round < 4; round++)
        {
            var leader = await SettleAsync(cluster, round);
            var (term, rival, voter) = (leader.Term, cluster.Except(leader)[0], cluster.Except(leader)[1]);
            using var phase = cluster.World.Announce(round % 2 == 0
                ? "clocks drift; the leader loses one follower, then the other, and gets a read after the next election"
                : "clocks drift; the leader loses one follower, then the other, which restarts; it gets a read after the next election");
            // Cut the rival off from the leader, and wait until it sends a request, which means that it has begun to ask for votes. The
            // wait polls every millisecond, so the latency must be longer than that for the request to be still in flight afterwards.
            cluster.Separate(leader, rival);
            cluster.Network.SetLatency(rival.Node, voter.Node, 5.Milliseconds(), 5.Milliseconds());
            var callsBefore = rival.Node.Calls;
            await cluster.PassUntilAsync(Rules.Election.Limit, () => rival.Node.Calls > callsBefore);
            // The leader's lease is still fresh, and depends on the voter alone. The rival's request is on its way to that voter.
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

    /// <summary>A leader that reaches only one follower doesn't keep that follower from voting forever (6.2).</summary>
    /// <remarks>Each heartbeat renews the follower's promise not to vote. One of the five servers is down, so the two servers that the
    /// leader can't reach need this follower for a majority. Usual bug: a leader that gets no replies from a majority keeps sending
    /// heartbeats.</remarks>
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
        // Wait until any server has led in a later term.
        await cluster.UntilAsync(
            Rules.LeaseElection,
            "a leader that can reach a majority",
            cluster.Name([.. others.Take(3)]),
            () => cluster.LastLedTerm > term);
        await cluster.ResumeReadsAsync();
    }

    /// <summary>A leader that steps down because it has lost its majority doesn't vote for another candidate in the same term
    /// (6.2).</summary>
    /// <remarks>That candidate was paused during the leader's election, so it runs in a term that is already decided. If it wins, the term
    /// has had two leaders. Usual bug: a server forgets its vote whenever it becomes a follower, and not only when it enters a newer
    /// term.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 300, AddedIn = "1.4.0")]
    public async Task A_leader_that_steps_down_keeps_its_vote(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        cluster.UseLeases();
        // No command is proposed until the end, so a vote is never refused because of the candidate's log.
        for (var round = 0; round < 4; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.LeaseElection);
            using var phase = cluster.World.Announce(
                "a paused follower misses an election; it resumes, and meets only the winner, which has been cut off");
            // Freeze one follower in the current term, after 2 ms in which the messages in flight arrive. Then restart the leader, so that
            // the other two servers hold a new election.
            var pausedFollower = cluster.Except(leader)[round % 2];
            cluster.Isolate(pausedFollower);
            await cluster.PassAsync(2.Milliseconds());
            pausedFollower.Node.Pause();
            leader.Crash();
            leader.Restart();
            leader = await cluster.LeaderAsync(Rules.LeaseElection, cluster.Except(pausedFollower));

            // Cut the winner off, and give it time to step down. Then let the follower wake up and ask it for a vote.
            cluster.Isolate(leader);
            await cluster.PassUntilAsync(Rules.Election.Limit, () => !leader.Leads);
            cluster.ConnectOnly(leader, pausedFollower);
            pausedFollower.Node.Resume();
            // The cluster checks after every event that no term has two leaders, so waiting is enough. The length is a heuristic: the
            // follower's election timeout has usually expired during the pause, so it asks for votes at once.
            await cluster.PassAsync(600.Milliseconds());
            cluster.EndFaults();
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>Prepares a round: ends all faults, gives the leader the slowest clock and all others the fastest, and returns that
    /// leader.</summary>
    /// <remarks>Its wait exceeds the longest allowed heartbeat interval, 200 ms, so that the followers' promises are renewed under this
    /// drift. It ends with a read, which gives the leader a chance to renew its lease. <paramref name="round"/> only seeds the length of
    /// the wait. A solution without part E gets no reads, so that scenarios of part F can use this too.</remarks>
    internal static async Task<RaftServer> SettleAsync(RaftCluster cluster, int round)
    {
        await (cluster.HasReads ? cluster.ResumeReadsAsync() : cluster.ConvergeAsync());
        var leader = await cluster.LeaderAsync(Rules.Election);
        // With line 0, a failure report points to the calling scenario instead of this helper.
        using var phase = cluster.World.Announce(
            "the leader's clock runs 10 % slow, and the others 10 % fast, without other faults", line: 0);
        cluster.DriftAgainst(leader);
        await cluster.PassAsync(cluster.RandomFor(round).Between(300.Milliseconds(), 500.Milliseconds()));
        if (cluster.HasReads)
            cluster.BeginRead(leader);
        // Enough for that read's round trip on the reliable network.
        await cluster.PassAsync(2.Milliseconds());
        return leader;
    }

    // The cases must match those of the switch in A_lease_ends_before_the_next_leader_commits.
    private static string DescribeFault(int round) => (round % 4) switch
    {
        0 => "the leader is cut off from a majority",
        1 => "replies take 150 ms, the leader's own messages are cut",
        2 => "the leader is paused",
        _ => "the leader is cut off, its time of day goes back an hour",
    };
}
