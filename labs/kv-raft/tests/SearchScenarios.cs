namespace Labs.KvRaftLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="GroupSearch"/> has their faults.</summary>
public sealed class SearchScenarios
{
    /// <summary>Each caller gets the answer to its own command, or null as soon as its server no longer leads, even if commands are
    /// equal.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 1], AddedIn = "1.2.0")]
    public async Task Search_in_the_state_machine(MachineCluster cluster)
    {
        await cluster.LeaderAsync();
        await new MachineSearch(cluster).RunAsync();
    }

    /// <summary>Clients see one copy of the data, and a clerk claims neither more nor less than it can know, under any faults.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 1], AddedIn = "1.2.0")]
    public async Task Search_in_the_service(KvCluster cluster)
    {
        await cluster.StartAsync(4);
        await new ServiceSearch(cluster).RunAsync();
    }

    /// <summary>The search of part A, with a snapshot after every few commands.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4], AddedIn = "1.2.0")]
    public async Task Search_in_snapshots_of_the_state_machine(MachineCluster cluster)
    {
        cluster.LogLimit = DrawLogLimit(cluster, 1, 40, 100, 200, 600, 600);
        await Search_in_the_state_machine(cluster);
        await cluster.PassAsync(Limits.InFlight);
        await cluster.CheckLogsSoonAsync(Rules.LogSize);
        await cluster.ForceSnapshotAsync(() => cluster.AnswerAsync(cluster.Servers));
    }

    /// <summary>The search of part B, with a snapshot after every few operations.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4], AddedIn = "1.2.0")]
    public async Task Search_in_snapshots_of_the_service(KvCluster cluster)
    {
        cluster.LogLimit = DrawLogLimit(cluster, 1, 1, 150, 400);
        await Search_in_the_service(cluster);
        await cluster.ForceSnapshotAsync();
    }

    private static long DrawLogLimit(Cluster cluster, params ReadOnlySpan<long> limits) =>
        new Dice(cluster.World.RandomFor("log limit")).OneOf(limits);
}
