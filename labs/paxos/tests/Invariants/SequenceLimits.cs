namespace Labs.PaxosLab.Tests;

/// <summary>Checks the limits of parts A and B in new instances of a group whose earlier ones are all decided.</summary>
internal static class SequenceLimits
{
    /// <summary>Checks the calls for instances with one proposer, for decided ones, and for those with three proposers.</summary>
    public static async Task CheckCallsAsync(SequenceCluster cluster)
    {
        using var story = cluster.World.Announce("twenty instances follow each other; in each, one server gets ten calls of Start");
        var random = cluster.RandomFor(0);
        var servers = cluster.Servers.Count;
        var before = cluster.Network.Calls;
        var sequences = cluster.Next(20);
        foreach (var sequence in sequences)
        {
            // A service may call Start again while it waits, which changes nothing.
            await cluster.StartAsync(Enumerable.Repeat(cluster.Servers[random.Next(servers)], 10), sequence);
            await cluster.DecidesAsync(cluster.Servers, sequence);
        }

        await cluster.PassAsync(100.Milliseconds());
        Rules.SingleProposerCalls.Times(20 * servers).Check(
            cluster.World, cluster.Network.Calls - before, "calls for twenty instances in a row, with ten calls of Start for each");

        cluster.World.Announce("all servers get a call of Start for twenty instances that are already decided");
        before = cluster.Network.Calls;
        foreach (var decided in sequences)
            await cluster.StartAsync(cluster.Servers, decided);
        await cluster.PassAsync(100.Milliseconds());
        Rules.FinishedInstanceCalls.Check(cluster.World, cluster.Network.Calls - before, "calls for instances that are already decided");

        cluster.World.Announce("ten instances follow each other; in each, all servers propose at the same time");
        before = cluster.Network.Calls;
        for (var i = 0; i < 10; i++)
        {
            var sequence = cluster.Next();
            await cluster.StartAsync(cluster.Servers, sequence);
            await cluster.DecidesAsync(cluster.Servers, sequence);
        }

        Rules.ThreeProposersCalls.Times(10 * servers).Check(
            cluster.World, cluster.Network.Calls - before, "calls for ten instances with three competing proposers");
    }

    /// <summary>Checks that Max counts an instance of which the servers have got only the first request.</summary>
    /// <remarks>That instance stays open, because its proposer gets no replies. The same server has proposed in the one before, so a design
    /// with one promise for all instances begins with phase 2, which names the instance.</remarks>
    public static async Task CheckMaxAsync(SequenceCluster cluster, PaxosServer proposer, int unused)
    {
        await cluster.StartAsync([proposer], unused);
        await cluster.DecidesAsync(cluster.Servers, unused);
        foreach (var other in cluster.Except(proposer))
            cluster.CutOneWay(other, proposer);
        var max = unused + 1;
        await cluster.StartAsync([proposer], max);
        await cluster.PassAsync(100.Milliseconds());
        // A proposer may begin with a pause, or ask only a majority at first.
        await cluster.PassUntilAsync(Rules.Decision.Limit, () => cluster.Servers.All(server => server.Max == max));
        foreach (var server in cluster.Servers)
            Rules.Max.Check(server.Max == max, $"Max of {server} is {server.Max}, but {proposer} proposes in instance {max}");
    }

    /// <summary>Checks the times for a decision over slow links, with a slow minority, and on an unreliable network.</summary>
    public static async Task CheckTimesAsync(SequenceCluster cluster)
    {
        var random = cluster.RandomFor(1);
        var quick = cluster.Draw(random, cluster.Majority);
        cluster.SlowDown(Durations.SlowLink, Durations.SlowLink);
        await cluster.AgreeAsync(random, cluster.Servers);
        cluster.EndFaults();
        await cluster.AgreeAsync(random, [quick[0]]);

        cluster.SlowDownAllBut(quick);
        var sequence = cluster.Next();
        await cluster.StartAsync([quick[0]], sequence);
        await cluster.DecidesAsync(Rules.SlowMinority, quick, sequence, "a decision while a minority is slow");

        cluster.EndFaults();
        cluster.Profile = cluster.Unreliable;
        await cluster.StartAsync(cluster.Servers, sequence = cluster.Next());
        await cluster.DecidesAsync(Rules.DecisionAfterFaults, cluster.Servers, sequence, "a decision on an unreliable network");
        cluster.EndFaults();
    }
}
