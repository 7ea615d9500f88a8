namespace Labs.RaftLab.Tests;

/// <summary>Delivers a candidate's request for a vote after its term is over, in a way that also works for solutions with a
/// pre-vote.</summary>
/// <remarks>
/// <para>Suppose that all servers begin in term 1. The candidate asks for votes in term 2, and these requests are delayed. Another server
/// wins term 2, enters term 3 without voting, and then gets the old request. It must refuse, although it has not voted in its current term.
/// Otherwise term 2 gets a second leader, and the cluster fails the trial.</para>
/// <para>A pre-vote is a trial election: a server enters a new term only if a majority would vote for it. Such a server never enters a new
/// term while it is cut off. So each fault here begins just after a candidate's first request, which lets the pre-vote through and hits the
/// real request. To decide whose election timer fires next, servers are restarted with slow or fast clocks.</para>
/// <para>The waits with <c>PassUntilAsync</c> give up silently. If a solution's timing doesn't fit, or an edit breaks the order of events,
/// the trial passes without testing the late request.</para>
/// </remarks>
internal static class OvertakenCandidate
{
    // Drifts of a clock, in parts per million.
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
        await cluster.PassAsync(Latency);
        // After this pause, the candidate's election timer is overdue even on its slow clock. So it is the first to ask when it resumes.
        candidate.Node.Pause();
        await cluster.PassAsync(10 * Waits.ElectionTimeoutMax);
        foreach (var voter in voters)
            Restart(voter, ThreeTimesFaster);
        candidate.Node.Resume();
        await PassUntilRequestAsync(cluster, candidate);
        // The first requests are in flight. If they are pre-votes, their replies arrive after two latencies, and the real requests that
        // follow get the long delay. After three latencies, those have left too, and they still arrive although the candidate is cut off.
        cluster.SlowDown(candidate, RequestDelay, RequestDelay);
        await cluster.PassAsync(3 * Latency);
        cluster.Isolate(candidate);
        // Not awaited yet: this timer runs during the steps below, and ends after the delayed requests have arrived.
        var requestArrival = cluster.PassAsync(RequestDelay + Latency);

        // Meanwhile, the two voters' fast clocks make them elect a leader.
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
        await cluster.PassAsync(RequestDelay);
    }

    // Brings the leader into the next term without a vote. The follower starts an election, and the restarted leader grants its pre-vote,
    // but the real request is lost. The former leader then learns the new term from a reply, which gives it nobody to vote for.
    private static async Task EnterNextTermAsync(RaftCluster cluster, RaftServer leader, RaftServer follower)
    {
        var term = leader.Term;
        Restart(leader, TenTimesSlower);
        await PassUntilRequestAsync(cluster, follower);
        cluster.CutOneWay(follower, leader);
        await cluster.PassAsync(3 * Latency);

        // Swap the clocks, so that the former leader times out first. The follower's reply to its request carries the new term.
        Restart(follower, TenTimesSlower);
        Restart(leader, ThreeTimesFaster);
        cluster.ConnectOnly(leader, follower);
        await cluster.PassAsync(Latency);
        await cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => leader.Term > term);
    }

    // Waits until the server sends its next request. For a server that doesn't lead, that is the start of an election or a pre-vote.
    private static Task PassUntilRequestAsync(RaftCluster cluster, RaftServer server)
    {
        var callsBefore = server.Node.Calls;
        return cluster.PassUntilAsync(Waits.ElectionTimeoutMax, () => server.Node.Calls > callsBefore);
    }

    // Timers that are already set ignore a change of the clock's speed, and by the new clock could fire early. So change it only while the
    // server is down.
    private static void Restart(RaftServer server, int drift)
    {
        server.Crash();
        server.ClockDrift = drift;
        server.Restart();
    }
}
