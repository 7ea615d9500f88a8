namespace Labs.RaftLab.Tests;

/// <summary>Tests that a server remembers its vote across a restart, by making two of three servers run for election in the same
/// term.</summary>
/// <remarks>
/// <para>The <i>near</i> candidate has a faster link to the third server, the <i>voter</i>, than the <i>far</i> candidate has. The tests
/// don't know a solution's election timeouts, so both candidates are paused until any allowed timeout has expired. Then
/// <see cref="CrashVoterAsync"/> stages this race:
/// 1. At 0 ms, both candidates resume, and ask for votes in the same term.
/// 2. At 30 ms, the near request arrives. The voter grants its vote and crashes. The near candidate wins.
/// 3. At 39 ms, the voter restarts.
/// 4. At 40 ms, the far request arrives. A voter that has forgotten its vote grants it again.</para>
/// <para>The term then has two leaders, which the cluster's background checks detect. A solution may use <i>pre-votes</i>, a trial election
/// that adds one round trip before the real vote. The two real requests then arrive at about 60 and 80 ms.</para>
/// <para>Nothing here verifies that the race has happened, so a wrong delay silently disarms the test.</para>
/// </remarks>
internal static class RivalCandidates
{
    // The delays of the candidates' messages; the voter's replies take under 1 ms. Keep these bounds, which are shown with today's values:
    // 1. 2 * FarDelay (80 ms) is well below the shortest allowed election timeout (150 ms), so that a pre-vote and a vote fit into it.
    // 2. 2 * FarDelay (80 ms) is below 3 * NearDelay (90 ms), so that even with pre-votes the far request precedes the winner's heartbeat.
    // 3. FarDelay - NearDelay (10 ms) leaves time for the duplicate of the near request (up to 5 ms later), and for the voter's reply.
    private static readonly TimeSpan NearDelay = 30.Milliseconds();
    private static readonly TimeSpan FarDelay = 40.Milliseconds();

    /// <summary>Crashes the voter right after its first reply to the near candidate, and restarts it before the far candidate's request
    /// arrives.</summary>
    /// <remarks>The near candidate's request arrives twice. This catches a voter that replies to the duplicate before it has saved its
    /// vote.</remarks>
    /// <param name="cluster">Three servers without faults.</param>
    /// <param name="withPreVote">Whether to let one round trip pass first, in which the candidates may ask for pre-votes.</param>
    public static async Task CrashVoterAsync(RaftCluster cluster, bool withPreVote)
    {
        var (voter, _, _) = await BeginAsync(cluster);
        using var phase = cluster.World.Announce(
            "two paused followers resume together, and requests arrive twice; the third server may crash after a reply");
        // Wait until 1 ms before the near candidate's vote request arrives, and plan a crash right after the voter's next reply.
        var arrival = withPreVote ? NearDelay + NearDelay : NearDelay;
        await cluster.PassAsync(arrival - 1.Milliseconds());
        voter.CrashAt(EffectKind.Reply, ordinal: 1, Boundary.After);
        await cluster.PassAsync(FarDelay - NearDelay);
        // The far candidate's request is still to come. Restart does nothing if the voter hasn't replied, and so is still up.
        voter.Node.CancelPlannedCrash();
        voter.Restart();
        await EndAsync(cluster);
    }

    /// <summary>Restarts the near candidate as soon as it has won, to test that it remembers its vote for itself when the far candidate's
    /// request arrives.</summary>
    /// <param name="cluster">Three servers without faults.</param>
    public static async Task CrashWinnerAsync(RaftCluster cluster)
    {
        var (_, near, far) = await BeginAsync(cluster);
        using var phase = cluster.World.Announce("two paused followers resume together, and the one with the faster link soon restarts");
        // This is enough for two round trips. If the near candidate hasn't won by then, the wait just ends.
        await cluster.PassUntilAsync(FarDelay + FarDelay, () => near.Leads);
        near.Crash();
        near.Restart();
        // Restore the link that BeginAsync has cut, so that a second vote would reach the far candidate.
        cluster.Network.Join(near.Node, far.Node);
        await EndAsync(cluster);
    }

    // Returns at the instant at which both candidates resume with expired election timeouts. The current leader becomes the voter.
    private static async Task<(RaftServer Voter, RaftServer Near, RaftServer Far)> BeginAsync(RaftCluster cluster)
    {
        var voter = await cluster.LeaderAsync(Rules.Election);
        var (near, far) = (cluster.Except(voter)[0], cluster.Except(voter)[1]);
        // Stop the leader's heartbeats. It stays down until the race begins, so it can't start an election of its own meanwhile.
        voter.Crash();
        // Let the last heartbeats arrive before the pause. Otherwise they would reset the election timers when the candidates resume.
        await cluster.PassAsync(2.Milliseconds());
        near.Node.Pause();
        far.Node.Pause();
        await cluster.PassAsync(Waits.ElectionTimeoutMax);

        // Every request arrives twice, and the far candidate hears nothing from the near one, so it doesn't learn that it has lost.
        cluster.Profile = Networks.TwiceAtOnce;
        cluster.CutOneWay(near, far);
        cluster.Network.SetLatency(near.Node, voter.Node, NearDelay, NearDelay);
        cluster.SlowDown(far, FarDelay, FarDelay);
        voter.Restart();
        near.Node.Resume();
        far.Node.Resume();
        return (voter, near, far);
    }

    // Lets the far candidate's request arrive, restores the reliable network, and waits for the messages that are still under way.
    private static async Task EndAsync(RaftCluster cluster)
    {
        await cluster.PassAsync(FarDelay);
        cluster.EndFaults();
        await cluster.PassAsync(Waits.InFlight);
    }
}
