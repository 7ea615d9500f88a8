namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft leader can serve reads without adding to its log, and yet never serves stale data (optional part
/// E).</summary>
/// <remarks>
/// <para>To read, a service asks the leader for a <i>read index</i>, waits until it has applied that index, and then looks at its own state
/// (section 6.4 of Ongaro's dissertation). The danger is a leader whose knowledge is out of date. Most scenarios stage a variant of
/// this:</para>
/// <list type="number">
/// <item>Leader A has committed index 5, and is cut off.</item>
/// <item>The others elect B, which commits index 6. Then A is asked for a read index. <c>OvertakeAsync</c> does this whole step.</item>
/// <item>A may wait, or return null. If it returns 5, <see cref="ReadWatch"/> fails the trial: every read index must be committed, and must
/// cover all commits before the call. This check runs in the background, so the scenarios don't look at the indexes.</item>
/// <item><c>ResumeReadsAsync</c> ends all faults. A's read must now return, and some leader must return indexes again.</item>
/// </list>
/// <para>A leader has no read index until it has committed a command of its own term. <c>ResumeReadsAsync</c> commits such a command, so
/// scenarios also call it as their setup.</para>
/// <para>The randomized tests rerun the first two scenarios after their own steps (see <see cref="HealthyChecks"/>), so those two must not
/// assume an empty log.</para>
/// </remarks>
public sealed class ReadScenarios
{
    // Long enough for the followers to elect a successor and commit meanwhile. An election timeout may be as long as 2 s.
    private static readonly TimeSpan ReplyDelay = 4.Seconds();

    /// <summary>A leader that has committed a command returns a read index, even if a minority is down. A follower returns none.</summary>
    /// <remarks>Usual bugs: the leader waits for all followers, or for a reply although it is a majority by itself.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), ServersFrom = [3, 3, 5, 1])] // The seed picks a size: 3 in half of the trials.
    public async Task A_leader_returns_a_read_index(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("each server is asked for a read index, without faults");
        await cluster.ReadsAsync(leader); // Requires an index, in time.
        // ReadSoonAsync requires only an answer in time. ReadWatch fails the trial if a follower's answer is anything but null.
        foreach (var follower in cluster.Except(leader))
            await cluster.ReadSoonAsync(follower);

        cluster.World.Announce("the leader gets commands and reads, while only a bare majority is up");
        var down = cluster.Except(leader).Take(cluster.Servers.Count - cluster.Majority).ToList();
        down.ForEach(server => server.Crash());
        for (var round = 0; round < 5; round++)
        {
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, [leader]);
            await cluster.ReadsAsync(leader);
        }
    }

    /// <summary>A burst of reads shares its confirmation requests, and neither writes to a disk nor adds a log entry.</summary>
    /// <remarks>Usual bug: each read sends its own requests to all followers.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads))]
    public async Task Reads_share_their_requests_and_save_nothing(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        // With a round trip of 20 ms, the whole burst arrives before the first reply. Let the group become idle before counting.
        cluster.SlowDown(10.Milliseconds(), 10.Milliseconds());
        await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, cluster.Servers);
        await cluster.PassAsync(500.Milliseconds());

        cluster.World.Announce("the leader gets 100 reads within 10 ms, and requests and saves are counted");
        var (callsBefore, savesBefore) = (cluster.Network.Calls, Saves());
        var reads = new List<Task>();
        for (var i = 0; i < 100; i++)
        {
            reads.Add(cluster.RunAsync(() => cluster.ReadsAsync(leader)));
            await cluster.PassAsync(TimeSpan.FromMicroseconds(100));
        }

        await Task.WhenAll(reads);
        // Each Check fails the trial if the count exceeds the rule's limit. The rules' sentences repeat this scenario's numbers.
        Rules.ReadRequests.Check(cluster.World, cluster.Network.Calls - callsBefore, "requests for 100 reads");
        Rules.ReadSaves.Check(cluster.World, Saves() - savesBefore, "saves during 100 reads", "check which node saves");
        cluster.World.Announce("the leader gets a command after 100 reads");
        // The cluster checks that a leader's commands get consecutive indexes, so this fails if the reads have added entries.
        await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, cluster.Servers);

        long Saves() => cluster.Servers.Sum(server => server.Node.Saves);
    }

    /// <summary>A leader that was cut off or paused, and still believes that it leads, returns no index that misses its successor's
    /// commit.</summary>
    /// <remarks>Usual bugs: the leader asks no other server; it counts a lost reply or a refusal as a confirmation; a read waits forever
    /// when its leader steps down.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), Servers = 5, LimitSeconds = 300)]
    public async Task A_deposed_leader_returns_no_old_index(RaftCluster cluster)
    {
        await cluster.ResumeReadsAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (term, others) = (leader.Term, cluster.Except(leader));
            using var phase = cluster.World.Announce(DescribeDeposedLeader(round));
            if (round == 0)
                cluster.Isolate(leader);
            else if (round == 1)
                cluster.Partition([leader, .. others.Take(1)], [.. others.Skip(1)]);
            else
                leader.PauseOrResume(); // The leader is running, so this pauses it.
            await cluster.OvertakeAsync(leader, term, Rules.Election.Limit);
            // Give the old leader time to return a stale index, even if it first waits for its next heartbeat (at most 200 ms). A paused
            // leader gets the read only when ResumeReadsAsync resumes it.
            await cluster.PassAsync(300.Milliseconds());
            await cluster.ResumeReadsAsync();
        }
    }

    /// <summary>A new leader doesn't know yet which entries are committed, so it must not return its commit index, even with a
    /// lease.</summary>
    /// <remarks>The new leader gets no command before the reads, so it should promptly return null. Usual bugs: the leader doesn't check
    /// that it has committed an entry of its own term; it waits for such an entry, which may never come.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 300)]
    public async Task A_new_leader_returns_no_old_index(RaftCluster cluster)
    {
        // Half of the trials allow leases, with which a leader answers without asking its followers, as long as they have recently promised
        // to elect no one else. This must be decided before the first wait, because the servers are told when they boot.
        if (cluster.RandomFor(round: 0).Next(2) == 0)
            cluster.UseLeases();
        for (var round = 0; round < 4; round++)
        {
            await cluster.ResumeReadsAsync();
            var oldLeader = await cluster.LeaderAsync(Rules.Election);
            // Wait only until the leader has applied the command, so that it crashes before the followers learn of the commit. In the odd
            // rounds, all servers crash, and so all forget their commit index.
            await cluster.CommittedAsync(await cluster.ProposeAsync(oldLeader), Rules.Commit, [oldLeader]);
            using var phase = cluster.World.Announce(round % 2 == 0
                ? "the leader restarts just after a commit, and the next leader is asked for a read index"
                : "all servers restart just after a commit, and the next leader is asked for a read index");
            if (round % 2 == 0)
                oldLeader.Crash();
            else
                cluster.CrashAll();
            cluster.RestartAll();
            var leader = await cluster.LeaderAsync(Rules.Election);
            // Ask at once, and again after the first heartbeats, whose replies may have given the leader a lease.
            await cluster.ReadSoonAsync(leader);
            await cluster.PassAsync(300.Milliseconds());
            await cluster.ReadSoonAsync(leader);
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>Replies that left the followers before a read began don't confirm the leadership for that read.</summary>
    /// <remarks>Usual bugs: a read joins a round of requests that is already under way; any reply that arrives after the call
    /// counts.</remarks>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), LimitSeconds = 300)]
    public async Task Late_replies_confirm_no_later_read(RaftCluster cluster)
    {
        for (var round = 0; round < 2; round++)
        {
            await cluster.ResumeReadsAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var term = leader.Term;
            using var phase = cluster.World.Announce(
                "replies reach the leader 4 s late; its own messages are cut, and it gets a read after the next election");
            // The followers confirm a first read, but their replies stay in flight for seconds. The wait exceeds the longest allowed
            // heartbeat interval, 200 ms, in case the leader asks for confirmations only with its next heartbeat.
            foreach (var follower in cluster.Except(leader))
                cluster.Network.SetLatency(follower.Node, leader.Node, ReplyDelay, ReplyDelay);
            cluster.BeginRead(leader);
            await cluster.PassAsync(250.Milliseconds());

            // A successor commits a command, and the old leader gets a second read. Then the old replies arrive.
            foreach (var follower in cluster.Except(leader))
                cluster.CutOneWay(leader, follower);
            await cluster.OvertakeAsync(leader, term, Rules.Election.Limit);
            await cluster.PassAsync(ReplyDelay);
        }

        await cluster.ResumeReadsAsync();
    }

    /// <summary>Read indexes are right during a random mix of all faults, and every read returns afterwards.</summary>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), Servers = 5)]
    public async Task Reads_survive_a_storm(RaftCluster cluster)
    {
        // Between its faults, the storm runs this callback for each server that believes it leads.
        await Storm.RunAsync(cluster, (leader, _) => cluster.BeginRead(leader));
        await cluster.ResumeReadsAsync();
    }

    private static string DescribeDeposedLeader(int round) => round switch
    {
        0 => "the leader is cut off, and gets a read after the next election",
        1 => "the leader reaches only one follower, and gets a read after the next election",
        _ => "the leader is paused, and gets a read after the next election",
    };
}
