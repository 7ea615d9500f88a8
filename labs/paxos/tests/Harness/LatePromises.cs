namespace Labs.PaxosLab.Tests;

/// <summary>Promises for a proposer's first ballot that arrive while it waits for those of its next one.</summary>
internal static class LatePromises
{
    // The first ballot is refused after this time.
    private static readonly TimeSpan FirstBallot = 20.Milliseconds();

    /// <summary>A delay after which no call has timed out.</summary>
    public static TimeSpan BeforeAnyTimeout => Durations.CallTimeoutMin - FirstBallot;

    /// <summary>A delay after which every proposer has begun its next ballot.</summary>
    public static TimeSpan AfterAnyPause => Durations.PauseMax + FirstBallot + FirstBallot;

    /// <summary>Lets a rival's value be chosen while two promises are on their way. They don't mention that value, so a proposer that
    /// counts them for its next ballot chooses another one.</summary>
    /// <param name="cluster">Five servers that have agreed on nothing.</param>
    /// <param name="random">Chooses the servers' roles.</param>
    /// <param name="delay">The delay of the two promises.</param>
    public static async Task DeliverAsync(PaxosCluster cluster, Random random, TimeSpan delay)
    {
        var (proposer, rival, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var voters = others[1..];
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        cluster.Network.SetLatency(rival.Node, proposer.Node, delay, delay);
        cluster.Network.SetLatency(others[0].Node, proposer.Node, delay, delay);
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(FirstBallot, FirstBallot) };
        await ballot.ProposeAsync(proposer, promising: [rival, .. others], voting: voters, FirstBallot);
        await ballot.ProposeAsync(rival, promising: [proposer, .. voters], voting: voters, 1.Milliseconds());

        // The requests of the next ballot are lost, but their calls return only after the late promises.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(delay, delay) };
        await cluster.PassAsync(delay - Durations.InFlight);
        foreach (var voter in voters)
            cluster.Network.Join(proposer.Node, voter.Node);
        await cluster.PassAsync(delay);
    }
}
