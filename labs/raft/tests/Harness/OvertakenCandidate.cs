namespace Labs.RaftLab.Tests;

/// <summary>Checks that a Raft server refuses a vote request from an old term, even if it has not yet voted in its current term.</summary>
/// <remarks>
/// <para>This sequence is for solutions with a <i>pre-vote</i>: a trial election, which a server must win before it enters a new term. Such
/// a server never enters a new term while it is cut off. So the faults must let the pre-vote through, and hit only the real request. With
/// all servers in term 1, and times counted from the candidate's first request:</para>
/// <list type="number">
/// <item>At 10 ms, the candidate has won its pre-vote, and asks for votes in term 2. These requests will take 1,450 ms.</item>
/// <item>At 15 ms, the candidate is cut off. One of the two other servers then wins term 2.</item>
/// <item>That leader restarts, and is led into term 3 without voting.</item>
/// <item>At 1,460 ms, it gets the old request. If it grants its vote, term 2 has a second leader, and the cluster fails the trial.</item>
/// </list>
/// <para>To decide who times out next, servers are restarted with slow or fast clocks. Steps 2 and 3 need three election timeouts on clocks
/// that run three times as fast. So they fit if the solution's timeout is below about 1.4 s and no vote is split, although the README
/// allows 2 s. Without a pre-vote, the first requests are the real ones, and arrive on time. The calling scenario tests such solutions
/// separately.</para>
/// <para>If the sequence misses, the trial passes without testing anything. The sequence is there to catch a pre-vote that grants old
/// requests, in <c>A_request_of_an_old_term_gets_no_vote</c>.</para>
/// </remarks>
internal static class OvertakenCandidate
{
    // Drifts of a clock, in parts per million. The factor 10 in the times below converts a timeout to the slow clock, so change them
    // together.
    private const int TenTimesSlower = -900_000;
    private const int ThreeTimesFaster = 2_000_000;

    // The time that a message takes in one direction.
    private static readonly TimeSpan Latency = 5.Milliseconds();

    // Just under the shortest election timeout on a slow clock, so the candidate is still in the same election when its request arrives.
    private static readonly TimeSpan RequestDelay = (10 * Waits.ElectionTimeoutMin) - Waits.InFlight;

    /// <summary>Stages the whole sequence, and ends all faults afterwards.</summary>
    /// <param name="cluster">Three servers without faults.</param>
    public static async Task AskLateAsync(RaftCluster cluster)
    {
        var candidate = await cluster.LeaderAsync(Rules.Election);
        var voters = cluster.Except(candidate);
        using var story = cluster.World.Announce(
            "all servers restart; a candidate's requests are delayed after its first ones, while the others hold elections");
        cluster.CrashAll();
        // Gives every link this fixed delay. The later call with a server delays only the messages that this server sends.
        cluster.SlowDown(Latency, Latency);
        Restart(candidate, TenTimesSlower);
        // Let the candidate start and set its election timer.
        await cluster.PassAsync(Latency);
        // After this pause, the candidate's election timer is overdue even on its slow clock. So it is the first to ask when it resumes.
        candidate.Node.Pause();
        await cluster.PassAsync(10 * Waits.ElectionTimeoutMax);
        foreach (var voter in voters)
            Restart(voter, ThreeTimesFaster);
        candidate.Node.Resume();
        await PassUntilRequestAsync(cluster, candidate);
        // Step 1. The pre-vote requests are already in flight, so only the real requests get the long delay. These leave after two
        // latencies, and still arrive although the candidate is cut off after three.
        cluster.SlowDown(candidate, RequestDelay, RequestDelay);
        await cluster.PassAsync(3 * Latency);
        cluster.Isolate(candidate);
        // Not awaited yet: this timer runs during the steps below, and ends after the delayed requests have arrived.
        var requestArrival = cluster.PassAsync(RequestDelay + Latency);

        // Step 2. The two voters' fast clocks make them elect a leader.
        await cluster.PassUntilAsync(RequestDelay, () => voters.Any(voter => voter.Leads));
        if (voters.FirstOrDefault(voter => voter.Leads) is { } leader)
        {
            await EnterNextTermAsync(cluster, leader, cluster.Except(candidate, leader)[0]);
            // The slow clock keeps the former leader from starting an election, and so voting for itself, before the old request arrives.
            Restart(leader, TenTimesSlower);
            cluster.ConnectOnly(leader, candidate);
        }

        await requestArrival;
        // Timers that were set under a slow clock would stay slow. The crash discards them, and EndFaults restarts the servers.
        cluster.CrashAll();
        cluster.EndFaults();
        // Outlast any message that is still in flight with the long delay.
        await cluster.PassAsync(RequestDelay);
    }

    // Step 3. A server that learns a new term from a vote request may vote in it. So the former leader must learn it from a reply:
    // 1. The restart ends its leadership, and its slow clock lets the follower time out first.
    // 2. It grants the follower's pre-vote. The follower enters the next term, but the link is cut before its real request leaves.
    // 3. Both restart with swapped clocks, so that the former leader times out first. The reply to its request carries the new term.
    private static async Task EnterNextTermAsync(RaftCluster cluster, RaftServer formerLeader, RaftServer follower)
    {
        var term = formerLeader.Term;
        Restart(formerLeader, TenTimesSlower);
        await PassUntilRequestAsync(cluster, follower);
        cluster.CutOneWay(follower, formerLeader);
        await cluster.PassAsync(3 * Latency);

        Restart(follower, TenTimesSlower);
        Restart(formerLeader, ThreeTimesFaster);
        cluster.ConnectOnly(formerLeader, follower);
        // Let both servers start before the term is read.
        await cluster.PassAsync(Latency);
        await cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => formerLeader.Term > term);
    }

    // Waits until the server sends its next request. For a server that doesn't lead, that is the start of an election or a pre-vote.
    private static Task PassUntilRequestAsync(RaftCluster cluster, RaftServer server)
    {
        var callsBefore = server.Node.Calls;
        return cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => server.Node.Calls > callsBefore);
    }

    // Changes a clock's speed while its server is down. A running server's timers would keep their old due times. So on a clock that was
    // slowed down, they would seem to fire early, which would be unfair to the solution.
    private static void Restart(RaftServer server, int drift)
    {
        server.Crash();
        server.ClockDrift = drift;
        server.Restart();
    }
}
