namespace Labs.PaxosLab.Tests;

/// <summary>Tests that many Paxos instances are decided independently and with few calls when no server fails (part B).</summary>
/// <remarks>
/// <para>An <i>instance</i> is the choice of one value, and <c>sequence</c> is its number. Most assertions are implicit: after every event,
/// the cluster checks that each instance has at most one value, which some server proposed.</para>
/// <para><c>StartAsync</c> makes each given server propose a new value, and <c>DecidesAsync</c> fails unless the given servers learn the
/// decision in time. Each scenario first gives the servers 10 ms to boot.</para>
/// </remarks>
public sealed class SequenceScenarios
{
    /// <summary>Instances that are started in any order, with gaps, are decided independently, and Max is the highest one that a server has
    /// heard of.</summary>
    /// <remarks>Usual bugs: an instance waits for the previous one; Max counts only instances that this server started; the table has a
    /// fixed size.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.9.0")]
    public async Task Instances_are_decided_in_any_order(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.World.Announce("twelve instances, with gaps between their numbers, are started in a random order");
        var random = cluster.RandomFor(0);
        // The numbers are about 200 apart, such as 0, 201, 400, because a service may skip hundreds of instances.
        int[] sequences = [.. Enumerable.Range(0, 12).Select(i => (i * 200) + random.Next(2))];
        random.Shuffle(sequences);
        var max = -1;
        foreach (var server in cluster.Servers)
            Rules.Max.Check(server.Max == -1, $"{server} knows of no instance, but its Max is {server.Max} instead of -1");
        foreach (var sequence in sequences)
        {
            await cluster.StartAsync(cluster.Draw(random, random.Next(1, 4)), sequence);
            await cluster.DecidesAsync(cluster.Servers, sequence);
            max = Math.Max(max, sequence);
            foreach (var server in cluster.Servers)
            {
                Rules.Max.Check(server.Max == max, $"Max of {server} is {server.Max}, but it knows the decision of instance {max}");
            }
        }

        cluster.World.Announce("a server proposes in two further instances, and gets no replies in the second");
        // Max must also count an undecided instance that a server knows only from a single request. CheckMaxAsync uses two instances from
        // max + 1 on, and leaves the second undecided, with the links to its proposer cut.
        await SequenceLimits.CheckMaxAsync(cluster, cluster.Draw(random, 1)[0], max + 1);
        // Repair the links, and check that all servers learn every decision.
        await cluster.ConvergeAllAsync();
    }

    /// <summary>Fifty instances that are started at the same time, each by one or more servers, are all decided.</summary>
    /// <remarks>Usual bugs: all instances share one ballot, one promise or one set of replies; only one proposer can run at a
    /// time.</remarks>
    [Scenario(Part = "B")]
    public async Task Fifty_concurrent_instances_are_all_decided(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var random = cluster.RandomFor(0);
        // Next allocates unused instance numbers.
        var sequences = cluster.Next(50);
        foreach (var sequence in sequences)
            await cluster.StartAsync(cluster.Draw(random, random.Next(1, 4)), sequence);
        foreach (var sequence in sequences)
            await cluster.DecidesAsync(cluster.Servers, sequence);
    }

    /// <summary>An instance costs few calls per server, and not many more if several servers propose.</summary>
    /// <remarks>The calls are counted for instances with one proposer, for instances that are already decided, and for instances with three
    /// proposers. Usual bugs: refused proposers try again immediately; every server proposes as soon as one server has started an instance;
    /// servers keep resending decisions; Status asks other servers.</remarks>
    [Scenario(Part = "B")]
    public async Task An_instance_costs_few_messages(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        // This runs all three cases, and fails if one exceeds its budget in Rules. The budgets assume the default of three servers.
        await SequenceLimits.CheckCallsAsync(cluster);
    }
}
