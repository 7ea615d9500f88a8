namespace Labs.RaftLab.Tests;

/// <summary>A candidate that passes its pre-vote, and whose requests for votes arrive when its term is over.</summary>
/// <remarks>
/// <para>With pre-votes, a server that is cut off begins no term. So each fault here begins after a candidate's first request. Servers
/// restart with slow or fast clocks, which decides whose election timer fires next.</para>
/// <para>If all begin in term 1, the candidate asks for votes in term 2, and these requests are delayed. A voter wins term 2. It then
/// enters term 3 without voting, and gets the old request. It must refuse, although it has no vote in its current term.</para>
/// </remarks>
internal static class OvertakenCandidate
{
    // Drifts of a clock, in parts per million.
    private const int TenTimesSlower = -900_000;
    private const int ThreeTimesFaster = 2_000_000;

    // The time that a message takes in one direction.
    private static readonly TimeSpan Latency = 5.Milliseconds();

    // By its slow clock, even a candidate with the shortest election timeout still waits then.
    private static readonly TimeSpan RequestDelay = (10 * Waits.ElectionTimeoutMin) - Waits.InFlight;

    /// <summary>Lets another server lead in the candidate's term. That server then enters the next term without a vote, and gets the
    /// candidate's request.</summary>
    /// <param name="cluster">Three servers without faults.</param>
    public static async Task AskLateAsync(RaftCluster cluster)
    {
        var candidate = await cluster.LeaderAsync(Rules.Election);
        var voters = cluster.Except(candidate);
        using var story = cluster.World.Announce(
            "all servers restart; a candidate's requests are delayed after its first ones, while the others hold elections");
        cluster.CrashAll();
        cluster.SlowDown(Latency, Latency);
        Restart(candidate, TenTimesSlower);
        await cluster.PassAsync(Latency);
        // Even by its slow clock, the candidate's timer is overdue after this pause. So it asks first when it resumes.
        candidate.Node.Pause();
        await cluster.PassAsync(10 * Waits.ElectionTimeoutMax);
        foreach (var voter in voters)
            Restart(voter, ThreeTimesFaster);
        candidate.Node.Resume();
        await PassUntilRequestAsync(cluster, candidate);
        // Its first requests are under way. Their replies are back after two latencies, and its next requests are then delayed.
        cluster.SlowDown(candidate, RequestDelay, RequestDelay);
        await cluster.PassAsync(3 * Latency);
        cluster.Isolate(candidate);
        var arrival = cluster.PassAsync(RequestDelay + Latency);

        // Meanwhile, the voters elect one of them, with their fast clocks.
        await cluster.PassUntilAsync(RequestDelay, () => voters.Any(voter => voter.Leads));
        if (voters.FirstOrDefault(voter => voter.Leads) is { } leader)
        {
            await EnterNextTermAsync(cluster, leader, cluster.Except(candidate, leader)[0]);
            Restart(leader, TenTimesSlower);
            cluster.ConnectOnly(leader, candidate);
        }

        await arrival;
        // A timer that was set by a slow clock keeps its time.
        cluster.CrashAll();
        cluster.EndFaults();
        await cluster.PassAsync(RequestDelay);
    }

    // The follower gets the former leader's pre-vote, but its request for the vote is lost. The leader learns the term from a reply.
    private static async Task EnterNextTermAsync(RaftCluster cluster, RaftServer leader, RaftServer follower)
    {
        var term = leader.Term;
        Restart(leader, TenTimesSlower);
        await PassUntilRequestAsync(cluster, follower);
        cluster.CutOneWay(follower, leader);
        await cluster.PassAsync(3 * Latency);

        // Now the former leader's timer fires first, and the follower's reply has the new term.
        Restart(follower, TenTimesSlower);
        Restart(leader, ThreeTimesFaster);
        cluster.ConnectOnly(leader, follower);
        await cluster.PassAsync(Latency);
        await cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => leader.Term > term);
    }

    private static Task PassUntilRequestAsync(RaftCluster cluster, RaftServer server)
    {
        var calls = server.Node.Calls;
        return cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => server.Node.Calls > calls);
    }

    // A clock changes only while its server is down, so no delay ends early.
    private static void Restart(RaftServer server, int drift)
    {
        server.Crash();
        server.ClockDrift = drift;
        server.Restart();
    }
}
