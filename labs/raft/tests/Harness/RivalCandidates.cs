namespace Labs.RaftLab.Tests;

/// <summary>Two servers that start elections at the same instant, whatever their timeouts are, and can reach only one voter.</summary>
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
        var voter = await cluster.LeaderAsync(Rules.Election);
        var candidates = cluster.Except(voter);
        voter.Crash();
        await cluster.PassAsync(2.Milliseconds());
        foreach (var candidate in candidates)
            candidate.Node.Pause();
        await cluster.PassAsync(Waits.ElectionTimeoutMax);

        cluster.Profile = Networks.TwiceAtOnce;
        cluster.Separate(candidates[0], candidates[1]);
        cluster.Network.SetLatency(candidates[0].Node, voter.Node, Near, Near);
        cluster.Network.SetLatency(candidates[1].Node, voter.Node, Far, Far);
        voter.Restart();
        foreach (var candidate in candidates)
            candidate.Node.Resume();
        var arrival = withPreVote ? Near + Near : Near;
        await cluster.PassAsync(arrival - 1.Milliseconds());

        voter.CrashAt(EffectKind.Reply, 1, Boundary.After);
        await cluster.PassAsync(Far - Near);
        voter.Node.CancelPlannedCrash();
        voter.Restart();
        await cluster.PassAsync(Far);
        cluster.EndFaults();
        await cluster.PassAsync(Waits.InFlight);
    }
}
