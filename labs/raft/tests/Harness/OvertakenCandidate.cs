namespace Labs.RaftLab.Tests;

/// <summary>A candidate that passes its pre-vote, and whose requests for votes arrive when its term is over.</summary>
/// <remarks>With pre-votes, a server that is cut off begins no term. So each fault here begins after a candidate's first request.</remarks>
internal static class OvertakenCandidate
{
    private const int TenTimesSlower = -900_000;
    private const int ThreeTimesFaster = 2_000_000;

    private static readonly TimeSpan Way = 5.Milliseconds();

    // By its slow clock, even a candidate with the shortest election timeout still waits then.
    private static readonly TimeSpan Late = (10 * Waits.ElectionTimeoutMin) - Waits.InFlight;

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
        cluster.SlowDown(Way, Way);
        Restart(candidate, TenTimesSlower);
        await cluster.PassAsync(Way);
        candidate.Node.Pause();
        await cluster.PassAsync(10 * Waits.ElectionTimeoutMax);
        foreach (var voter in voters)
            Restart(voter, ThreeTimesFaster);
        candidate.Node.Resume();
        await PassUntilRequestAsync(cluster, candidate);
        cluster.SlowDown(candidate, Late, Late);
        await cluster.PassAsync(3 * Way);
        cluster.Isolate(candidate);
        var arrival = cluster.PassAsync(Late + Way);

        await cluster.PassUntilAsync(Late, () => voters.Any(voter => voter.Leads));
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
        await cluster.PassAsync(Late);
    }

    // The follower gets the former leader's pre-vote, but its request for the vote is lost. The leader learns the term from a reply.
    private static async Task EnterNextTermAsync(RaftCluster cluster, RaftServer leader, RaftServer follower)
    {
        var term = leader.Term;
        Restart(leader, TenTimesSlower);
        await PassUntilRequestAsync(cluster, follower);
        cluster.CutOneWay(follower, leader);
        await cluster.PassAsync(3 * Way);

        Restart(follower, TenTimesSlower);
        Restart(leader, ThreeTimesFaster);
        cluster.ConnectOnly(leader, follower);
        await cluster.PassAsync(Way);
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
