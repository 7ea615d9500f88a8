namespace Labs.ShardKvLab.Tests;

/// <summary>Part A: more groups do more work.</summary>
public sealed class ThroughputScenarios
{
    private static readonly TimeSpan Length = 1.Seconds();

    /// <summary>The service does more operations with 8 groups than with one, if each group can execute only 100 commands a
    /// second. Afterwards, a client's puts with wrong versions must be refused without a Maybe, even if their shards move.</summary>
    /// <remarks>Usual bugs: one group forwards requests to the others; the clerk tries one group after the other; it remembers one leader
    /// for all groups; after a refusal by the old owner, it treats its next request as a resend, or forgets who leads.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task More_groups_execute_more_operations(ShardCluster cluster)
    {
        cluster.CommandTime = 10.Milliseconds();
        cluster.Asked = [];
        var controller = await cluster.StartAsync(1, 24);
        cluster.Patience = null;
        cluster.World.Announce("the service grows from 1 to 8 groups, and the test counts the gets of many clients");
        int first = 0, last = 0;
        foreach (int groups in new[] { 1, 2, 4, 8 })
        {
            while (cluster.Groups.Count < groups)
                await cluster.JoinAsync(controller, cluster.AddGroup());
            last = await CountAsync(cluster, (await controller.QueryAsync()).Owners);
            first = groups == 1 ? last : first;
            cluster.World.Tell($"{(groups == 1 ? "1 group does" : $"{groups} groups do")} {last / Length.TotalSeconds:N0} operations a second");
        }

        Rules.Speedup.Times(Math.Max(1, first)).Check(cluster.World, last, "operations by 8 groups in 1 s");
        cluster.World.Announce("a client puts with wrong versions, also when shards move; none of its messages is lost");
        await LeaderMemory.CheckAmongGroupsAsync(cluster, controller);
        await cluster.ConcludeAsync();
    }

    private static async Task<int> CountAsync(ShardCluster cluster, IReadOnlyList<int> owners)
    {
        var (done, isOver) = (0, false);
        string[] keyOfEachGroup = [.. ShardCluster.Keys.DistinctBy(key => owners[Shards.Of(key)])];
        // Six clients keep a group busy. If more of them waited for one group, clerks with a short timeout would never get an answer.
        var active = cluster.Clients.Take(6 * keyOfEachGroup.Length).ToList();
        // First, each clerk finds the groups and their leaders. It may pause after each server that doesn't lead.
        await ReturnAsync(active.ConvertAll(client => cluster.RunAsync(() => FindAsync(client))));
        var clients = active.Select(client => cluster.RunAsync(() => GetAsync(client))).ToList();
        await cluster.PassAsync(500.Milliseconds());
        done = 0;
        await cluster.PassAsync(Length);
        int counted = done;
        isOver = true;
        await ReturnAsync(clients);
        return counted;

        Task ReturnAsync(List<Task> gets) =>
            cluster.WithinAsync(Rules.AfterFaults, "the gets of clients that wait for busy groups", "all clients", Task.WhenAll(gets));

        // Asks twice, because a clerk may forget the leaders when it reads a new configuration.
        async Task FindAsync(Client client)
        {
            for (var i = 0; i < 2 * keyOfEachGroup.Length; i++)
                await client.LookAsync(keyOfEachGroup[(client.Id + i) % keyOfEachGroup.Length]);
        }

        async Task GetAsync(Client client)
        {
            for (var i = client.Id; !isOver; i++)
            {
                string key = ShardCluster.Keys[i % ShardCluster.Keys.Count];
                await client.LookAsync(key);
                done++;
            }
        }
    }
}
