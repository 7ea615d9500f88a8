namespace Labs.ShardKvLab.Tests;

/// <summary>Tests that sharding pays off (part A): adding groups must raise the throughput.</summary>
/// <remarks>Computing takes no time in the simulation, so a single group could serve any load. The scenario therefore charges virtual time
/// for each command. A <i>clerk</i> is the student's library through which a client uses the service.</remarks>
public sealed class ThroughputScenarios
{
    private static readonly TimeSpan Length = 1.Seconds(); // How long the gets are counted, for each number of groups.

    /// <summary>Eight groups complete several times as many gets a second as a single group.</summary>
    /// <remarks>
    /// <para>Usual bugs: one group forwards requests to the others; the clerk tries one group after the other.</para>
    /// <para>Afterwards, the clerk must show that it remembers each group's leader. Its puts with wrong versions must return
    /// VersionMismatch and not Maybe, even if their shards move. Usual bugs: it remembers one leader for all groups; after a refusal by a
    /// shard's old owner, it treats its next request as a resend, or forgets who leads.</para>
    /// </remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task More_groups_execute_more_operations(ShardCluster cluster)
    {
        cluster.CommandTime = 10.Milliseconds(); // The sentences of Rules.Speedup and Rules.AfterFaults depend on this time.
        cluster.Asked = []; // Record which servers client 0 asks, for LeaderMemory at the end.
        var controller = await cluster.StartAsync(1, 24); // One group and 24 clients.
        cluster.Patience = null; // No time limit for single operations.
        cluster.World.Announce("the service grows from 1 to 8 groups, and the test counts the gets of many clients");
        int countWithOneGroup = 0, count = 0;
        foreach (int groups in new[] { 1, 2, 4, 8 })
        {
            while (cluster.Groups.Count < groups)
                await cluster.JoinAsync(controller, cluster.AddGroup());
            count = await CountGetsAsync(cluster, (await controller.QueryAsync()).Owners);
            countWithOneGroup = groups == 1 ? count : countWithOneGroup;
            cluster.World.Tell(
                $"{(groups == 1 ? "1 group does" : $"{groups} groups do")} {count / Length.TotalSeconds:N0} operations a second");
        }

        // The rule's limit is the required factor.
        Rules.Speedup.Times(Math.Max(1, countWithOneGroup)).Check(cluster.World, count, "operations by 8 groups in 1 s");
        cluster.World.Announce("a client puts with wrong versions, also when shards move; none of its messages is lost");
        await LeaderMemory.CheckAmongGroupsAsync(cluster, controller);
        await cluster.ConcludeAsync();
    }

    /// <summary>Keeps the groups busy with gets, and returns the number that complete within <see cref="Length"/>.</summary>
    /// <remarks>The gets use <see cref="Client.LookAsync"/>, so they stay out of the history that is checked for linearizability.</remarks>
    /// <param name="owners">The ID of each shard's group.</param>
    private static async Task<int> CountGetsAsync(ShardCluster cluster, IReadOnlyList<int> owners)
    {
        var (completedGets, isOver) = (0, false);
        string[] keyOfEachGroup = [.. ShardCluster.Keys.DistinctBy(key => owners[Shards.Of(key)])];
        // Use at most six clients per group, which keep it busy. With more, its queue would grow so long that a clerk with a short timeout
        // never got a reply.
        var activeClients = cluster.Clients.Take(6 * keyOfEachGroup.Length).ToList();
        // Finding the leaders must not be measured, because a clerk may pause after each follower that it tries.
        await WaitForAllAsync(activeClients.ConvertAll(client => cluster.RunAsync(() => FindLeadersAsync(client))));
        var getLoops = activeClients.Select(client => cluster.RunAsync(() => KeepGettingAsync(client))).ToList();
        // Let the load reach a steady state before counting.
        await cluster.PassAsync(500.Milliseconds());
        completedGets = 0;
        await cluster.PassAsync(Length);
        int counted = completedGets;
        isOver = true;
        await WaitForAllAsync(getLoops);
        return counted;

        // There are no faults, but the generous limit of AfterFaults also covers clients that queue at a busy group.
        Task WaitForAllAsync(List<Task> gets) =>
            cluster.WithinAsync(Rules.AfterFaults, "the gets of clients that wait for busy groups", "all clients", Task.WhenAll(gets));

        // Visits each group twice, because a clerk may forget the leaders when it reads a new configuration during the first pass.
        async Task FindLeadersAsync(Client client)
        {
            for (var i = 0; i < 2 * keyOfEachGroup.Length; i++)
                await client.LookAsync(keyOfEachGroup[(client.Id + i) % keyOfEachGroup.Length]);
        }

        async Task KeepGettingAsync(Client client)
        {
            for (var i = client.Id; !isOver; i++)
            {
                string key = ShardCluster.Keys[i % ShardCluster.Keys.Count];
                await client.LookAsync(key);
                completedGets++;
            }
        }
    }
}
