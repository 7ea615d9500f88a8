namespace Labs.PaxosLab.Tests;

/// <summary>Checks that a Paxos group is not wasteful or slow, and that its servers know the highest instance in use.</summary>
/// <remarks>
/// <para>An <i>instance</i> decides one value, and <c>sequence</c> is its number. Each check sets up a situation that the README describes,
/// runs new instances in it, and compares the result with the README's limit. For example, twenty instances with a single proposer may take
/// 6 calls per instance and server, which is 360 calls with three servers.</para>
/// <para>The checks also run after the faults of a randomized test. All earlier instances must be decided by then, because proposers that
/// are still at work would add their calls to the counts.</para>
/// <para>The numbers of instances, twenty and ten, are repeated in the calls of <c>Times</c>, in the messages and in the README, so change
/// them together.</para>
/// </remarks>
internal static class SequenceLimits
{
    /// <summary>Counts the remote calls in three situations: a single proposer, <c>Start</c> for instances that are already decided, and
    /// competing proposers. The limits are meant for three servers.</summary>
    public static async Task CheckCallsAsync(SequenceCluster cluster)
    {
        using var phase = cluster.World.Announce("twenty instances follow each other; in each, one server gets ten calls of Start");
        var random = cluster.RandomFor(round: 0);
        var serverCount = cluster.Servers.Count;
        var callsBefore = cluster.Network.Calls;
        var sequences = cluster.Next(count: 20);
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
        // The README states this budget for the next 100 ms, and for at most twenty instances.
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

    /// <summary>Checks that a server's <c>Max</c>, the highest instance that it has heard of, counts an instance of which the server has
    /// seen only one request.</summary>
    /// <remarks>
    /// <para>The links to the proposer are cut, so that its requests arrive, but the replies don't. They stay cut afterwards.</para>
    /// <para>Before the cut, the proposer gets an earlier instance decided, to be fair to Multi-Paxos. There, a single phase 1 covers all
    /// instances, so its request needn't name the new one. After the earlier decision, such a proposer begins with phase 2, which
    /// does.</para>
    /// </remarks>
    /// <param name="unused">An instance number above all that were started so far. This instance is decided before the cut.</param>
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
        var random = cluster.RandomFor(round: 1);
        var fastMajority = cluster.Draw(random, cluster.Majority);
        // Slow down all links. AgreeAsync starts a new instance on one of the listed servers, and waits until they all know the decision.
        cluster.SlowDown(Durations.SlowLink, Durations.SlowLink);
        await cluster.AgreeAsync(random, cluster.Servers);
        cluster.EndFaults();
        // A warm-up: the next proposer first gets an instance decided over normal links, under the usual time limit. So the short limit
        // below doesn't include its recovery from the slow links.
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
