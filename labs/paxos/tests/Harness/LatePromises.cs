namespace Labs.PaxosLab.Tests;

/// <summary>Stages a trap for proposers that mix up ballots: two promises for a failed first ballot arrive while the proposer is collecting
/// promises for its next ballot.</summary>
/// <remarks>
/// <para>In phase 1 of a ballot, a proposer collects <i>promises</i> from a majority, which report the values that these servers have
/// accepted. In phase 2, it asks for <i>votes</i> for its value. A <see cref="SplitBallot"/> scripts which servers each phase
/// reaches.</para>
/// <para>This class checks nothing itself: the cluster notices if two values are decided. The scenario can't know the student's timeouts
/// and pauses, so there are two delays to try, each based on a bound in the README.</para>
/// </remarks>
internal static class LatePromises
{
    // How long the first ballot takes to fail: the delay of its phase 2, and of the failure of calls over cut links.
    private static readonly TimeSpan FirstBallotTime = 20.Milliseconds();

    /// <summary>A delay so short that the promises arrive before even the shortest allowed timeout.</summary>
    public static TimeSpan BeforeAnyTimeout => Durations.CallTimeoutMin - FirstBallotTime;

    /// <summary>A delay so long that the proposer has begun its next ballot, even after the longest allowed pause.</summary>
    public static TimeSpan AfterAnyPause => Durations.PauseMax + FirstBallotTime + FirstBallotTime;

    /// <summary>Lets a rival's value be chosen while two promises are in flight. The promises don't mention that value, so a proposer that
    /// counts them for its next ballot gets a second value chosen.</summary>
    /// <param name="cluster">Five servers that have agreed on nothing.</param>
    /// <param name="random">Chooses the servers' roles.</param>
    /// <param name="delay">The delay of the two promises.</param>
    public static async Task DeliverAsync(PaxosCluster cluster, Random random, TimeSpan delay)
    {
        // The rival has the higher server number, which in nearly all designs makes its first ballot higher than the proposer's.
        var (proposer, rival, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var voters = others[1..];
        // Let the servers boot.
        await cluster.PassAsync(10.Milliseconds());
        // This sets every delay between servers to 1 ms, so it must come before the two longer delays.
        var ballot = new SplitBallot(cluster);
        // These two servers send the late promises. The proposer and the two voters are a majority without them.
        cluster.Network.SetLatency(rival.Node, proposer.Node, delay, delay);
        cluster.Network.SetLatency(others[0].Node, proposer.Node, delay, delay);
        // NoRouteDelay is the time that a call over a cut link takes to fail.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(FirstBallotTime, FirstBallotTime) };
        // The proposer's phase 2 is slow, so the rival's whole ballot overtakes it. Afterwards, the proposer's outgoing links stay cut.
        await ballot.ProposeAsync(proposer, promising: [rival, .. others], voting: voters, FirstBallotTime);
        await ballot.ProposeAsync(rival, promising: [proposer, .. voters], voting: voters, 1.Milliseconds());

        // The requests of the next ballot are lost. Make their calls fail only after the late promises, so that the ballot is still open
        // when the promises arrive.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(delay, delay) };
        // Reconnect the voters just before the late promises arrive, so that a mistaken phase 2 can reach a majority. The two scripted
        // ballots took 5 ms, the same as InFlight, so this wait ends 1 ms before the promises arrive.
        await cluster.PassAsync(delay - Durations.InFlight);
        foreach (var voter in voters)
            cluster.Network.Join(proposer.Node, voter.Node);
        await cluster.PassAsync(delay);
    }
}
