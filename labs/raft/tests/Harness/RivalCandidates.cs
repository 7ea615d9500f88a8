namespace Labs.RaftLab.Tests;

/// <summary>Two of three servers that start elections at the same instant, whatever their timeouts are. One of them has slower
/// links.</summary>
internal static class RivalCandidates
{
    // Two round trips end long before the shortest election timeout. The winner's heartbeats arrive after its rival's request.
    private static readonly TimeSpan Near = 30.Milliseconds();
    private static readonly TimeSpan Far = 40.Milliseconds();

    /// <summary>Crashes the voter after its first reply to the nearer candidate, whose request arrives twice. The voter has restarted when
    /// the other candidate's request arrives.</summary>
    /// <param name="cluster">Three servers without faults.</param>
    /// <param name="withPreVote">Whether to let one round trip pass first, in which the candidates may ask for pre-votes.</param>
    public static async Task CrashVoterAsync(RaftCluster cluster, bool withPreVote)
    {
        var (voter, _, _) = await BeginAsync(cluster);
        using var story = cluster.World.Announce(
            "two paused followers resume together, and requests arrive twice; the third server may crash after a reply");
        var arrival = withPreVote ? Near + Near : Near;
        await cluster.PassAsync(arrival - 1.Milliseconds());
        voter.CrashAt(EffectKind.Reply, 1, Boundary.After);
        await cluster.PassAsync(Far - Near);
        voter.Node.CancelPlannedCrash();
        voter.Restart();
        await EndAsync(cluster);
    }

    /// <summary>Restarts the nearer candidate as soon as it has won. Then the other candidate's request reaches it.</summary>
    /// <param name="cluster">Three servers without faults.</param>
    public static async Task CrashWinnerAsync(RaftCluster cluster)
    {
        var (_, near, far) = await BeginAsync(cluster);
        using var story = cluster.World.Announce("two paused followers resume together, and the one with the faster link soon restarts");
        await cluster.PassUntilAsync(Far + Far, () => near.Leads);
        near.Crash();
        near.Restart();
        cluster.Network.Join(near.Node, far.Node);
        await EndAsync(cluster);
    }

    // The candidates are paused until their timeouts have passed. The farther one hears nothing from the nearer one.
    private static async Task<(RaftServer Voter, RaftServer Near, RaftServer Far)> BeginAsync(RaftCluster cluster)
    {
        var voter = await cluster.LeaderAsync(Rules.Election);
        var (near, far) = (cluster.Except(voter)[0], cluster.Except(voter)[1]);
        voter.Crash();
        await cluster.PassAsync(2.Milliseconds());
        near.Node.Pause();
        far.Node.Pause();
        await cluster.PassAsync(Waits.ElectionTimeoutMax);

        cluster.Profile = Networks.TwiceAtOnce;
        cluster.CutOneWay(near, far);
        cluster.Network.SetLatency(near.Node, voter.Node, Near, Near);
        cluster.SlowDown(far, Far, Far);
        voter.Restart();
        near.Node.Resume();
        far.Node.Resume();
        return (voter, near, far);
    }

    private static async Task EndAsync(RaftCluster cluster)
    {
        await cluster.PassAsync(Far);
        cluster.EndFaults();
        await cluster.PassAsync(Waits.InFlight);
    }
}
