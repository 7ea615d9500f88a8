namespace Labs.PaxosLab.Tests;

/// <summary>Checks the handout's limits on remote calls and on the time for a decision, and the value of <c>Max</c>, in a group that
/// decides a sequence of Paxos instances.</summary>
/// <remarks>
/// <para>Each instance decides one value, and <c>sequence</c> is its number. A server's <c>Max</c> is the highest instance that it has
/// heard of. The checks take new instances from <c>cluster.Next</c>, so they work in a fresh group as well as after the faults of a
/// randomized test. All earlier instances must be decided by then, because proposers that are still at work would add their calls to the
/// counts.</para>
/// <para><c>StartAsync</c> lets each listed server propose a new value. <c>DecidesAsync</c> waits until the listed servers know the
/// decision, and fails the trial if that exceeds the given rule's limit (by default <c>Rules.Decision</c>).</para>
/// </remarks>
internal static class SequenceLimits
{
    /// <summary>Counts the remote calls in three situations: a single proposer, <c>Start</c> for instances that are already decided, and
    /// competing proposers. The limits are meant for three servers.</summary>
    public static async Task CheckCallsAsync(SequenceCluster cluster)
    {
        using var story = cluster.World.Announce("twenty instances follow each other; in each, one server gets ten calls of Start");
        var random = cluster.RandomFor(0);
        var serverCount = cluster.Servers.Count;
        var callsBefore = cluster.Network.Calls;
        var sequences = cluster.Next(20);
        foreach (var sequence in sequences)
        {
            // A service may repeat Start while it waits for the decision. The repeats must not cause more calls.
            await cluster.StartAsync(Enumerable.Repeat(cluster.Servers[random.Next(serverCount)], 10), sequence);
            await cluster.DecidesAsync(cluster.Servers, sequence);
        }

        // Also count the calls that follow the last decision. The limit is per instance and server, and Times scales it to the total.
        await cluster.PassAsync(100.Milliseconds());
        Rules.SingleProposerCalls.Times(20 * serverCount).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "calls for twenty instances in a row, with ten calls of Start for each");

        cluster.World.Announce("all servers get a call of Start for twenty instances that are already decided");
        callsBefore = cluster.Network.Calls;
        foreach (var decided in sequences)
            await cluster.StartAsync(cluster.Servers, decided);
        // The rule's text states this time, and allows for at most twenty instances.
        await cluster.PassAsync(100.Milliseconds());
        Rules.FinishedInstanceCalls.Check(
            cluster.World, cluster.Network.Calls - callsBefore, "calls for instances that are already decided");

        cluster.World.Announce("ten instances follow each other; in each, all servers propose at the same time");
        callsBefore = cluster.Network.Calls;
        for (var i = 0; i < 10; i++)
        {
            var sequence = cluster.Next();
            await cluster.StartAsync(cluster.Servers, sequence);
            await cluster.DecidesAsync(cluster.Servers, sequence);
        }

        Rules.ThreeProposersCalls.Times(10 * serverCount).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "calls for ten instances with three competing proposers");
    }

    /// <summary>Checks that <c>Max</c> counts an undecided instance, of which the other servers have received only the first
    /// request.</summary>
    /// <remarks>
    /// <para>The links to the proposer are cut, so that its requests arrive, but the replies don't. They stay cut afterwards.</para>
    /// <para>Before the cut, the proposer gets an earlier instance decided. That matters for a design with one promise for all instances,
    /// as in Multi-Paxos: such a proposer then begins the next instance with phase 2, whose request names the instance.</para>
    /// </remarks>
    /// <param name="unused">The first of the two instances. It must be higher than all instances that were started so far.</param>
    public static async Task CheckMaxAsync(SequenceCluster cluster, PaxosServer proposer, int unused)
    {
        await cluster.StartAsync([proposer], unused);
        await cluster.DecidesAsync(cluster.Servers, unused);
        foreach (var other in cluster.Except(proposer))
            cluster.CutOneWay(other, proposer);
        var max = unused + 1;
        await cluster.StartAsync([proposer], max);
        await cluster.PassAsync(100.Milliseconds());
        // A correct proposer may begin with a pause, or ask only a majority at first, so allow more time. This wait never fails the trial.
        await cluster.PassUntilAsync(Rules.Decision.Limit, () => cluster.Servers.All(server => server.Max == max));
        foreach (var server in cluster.Servers)
            Rules.Max.Check(server.Max == max, $"Max of {server} is {server.Max}, but {proposer} proposes in instance {max}");
    }

    /// <summary>Checks the times for a decision over slow links, with a slow minority, and on an unreliable network.</summary>
    public static async Task CheckDecisionTimesAsync(SequenceCluster cluster)
    {
        var random = cluster.RandomFor(1);
        var fastMajority = cluster.Draw(random, cluster.Majority);
        // Slow down all links. AgreeAsync starts a new instance on one of the listed servers, and waits until they all know the decision.
        cluster.SlowDown(Durations.SlowLink, Durations.SlowLink);
        await cluster.AgreeAsync(random, cluster.Servers);
        cluster.EndFaults();
        await cluster.AgreeAsync(random, [fastMajority[0]]);

        // The messages of a minority take seconds. The majority must not wait for them.
        cluster.SlowDownAllBut(fastMajority);
        var sequence = cluster.Next();
        await cluster.StartAsync([fastMajority[0]], sequence);
        await cluster.DecidesAsync(Rules.SlowMinority, fastMajority, sequence, "a decision while a minority is slow");

        cluster.EndFaults();
        cluster.Profile = cluster.Unreliable;
        await cluster.StartAsync(cluster.Servers, sequence = cluster.Next());
        await cluster.DecidesAsync(Rules.DecisionAfterFaults, cluster.Servers, sequence, "a decision on an unreliable network");
        cluster.EndFaults();
    }
}
