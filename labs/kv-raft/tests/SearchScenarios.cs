namespace Labs.KvRaftLab.Tests;

/// <summary>The searches: scenarios that choose operations and faults at random, to find bugs that no hand-written scenario
/// anticipates.</summary>
/// <remarks>
/// <para><see cref="GroupSearch"/> chooses the faults, and its subclasses add the workload and the checks. A <see cref="MachineCluster"/>
/// submits commands directly to the replicated state machine, while a <see cref="KvCluster"/> tests the key/value service on top of it.
/// Each trial picks its number of servers from <c>ServersFrom</c>, where repeating a number makes it more likely.</para>
/// </remarks>
public sealed class SearchScenarios
{
    /// <summary>Each caller gets the answer to its own command, or null once its server no longer leads, even if several callers submit
    /// identical commands.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 1], AddedIn = "1.2.0")]
    public async Task Search_in_the_state_machine(MachineCluster cluster)
    {
        await cluster.LeaderAsync(); // Waits for the first election.
        await new MachineSearch(cluster).RunAsync();
    }

    /// <summary>Under any faults, the clients' operations are linearizable, and the result that a clerk (the client library) reports for a
    /// put is neither more nor less certain than it can know.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 1], AddedIn = "1.2.0")]
    public async Task Search_in_the_service(KvCluster cluster)
    {
        await cluster.StartAsync(4); // Starts four clients, and checks that the service works without faults.
        await new ServiceSearch(cluster).RunAsync();
    }

    /// <summary>The search of part A, with a snapshot after every few commands.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4], AddedIn = "1.2.0")]
    public async Task Search_in_snapshots_of_the_state_machine(MachineCluster cluster)
    {
        cluster.LogLimit = DrawLogLimit(cluster, 1, 40, 100, 200, 600, 600);
        await Search_in_the_state_machine(cluster);
        // Let the last messages arrive. Then each server's saved state must soon be within Rules.LogSize, which is stated for a LogLimit
        // of up to 600.
        await cluster.PassAsync(Limits.InFlight);
        await cluster.CheckLogsSoonAsync(Rules.LogSize);

        // The trial may have been too short for a snapshot. If so, submit commands until a server takes one or its log grows too long.
        await cluster.ForceSnapshotAsync(() => cluster.AnswerAsync(cluster.Servers));
    }

    /// <summary>The search of part B, with a snapshot after every few operations.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4], AddedIn = "1.2.0")]
    public async Task Search_in_snapshots_of_the_service(KvCluster cluster)
    {
        cluster.LogLimit = DrawLogLimit(cluster, 1, 1, 150, 400);
        await Search_in_the_service(cluster);
        await cluster.ForceSnapshotAsync(); // As above, but with puts.
    }

    // Picks one of the limits at random: the size of Raft's saved state, in bytes, at which a snapshot is due. With a limit of 1, a
    // snapshot is due after every command. Servers read LogLimit when they start, so set it before the scenario's first await.
    private static long DrawLogLimit(Cluster cluster, params ReadOnlySpan<long> limits) =>
        new Dice(cluster.World.RandomFor("log limit")).OneOf(limits);
}
