namespace Labs.KvServerLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="ClientSearch"/> has their faults.</summary>
public sealed class SearchScenarios
{
    /// <summary>All answers are linearizable, whatever the keys and values are, and however operations overlap.</summary>
    [Scenario(Part = "A", AddedIn = "1.2.0")]
    public async Task Search_in_gets_and_puts(KvCluster cluster)
    {
        await cluster.StartAsync(3);
        await new ClerkSearch(cluster, isReliable: true).RunAsync();
    }

    /// <summary>A clerk claims neither more nor less than it can know, whichever messages are lost or late, and whenever clients
    /// crash.</summary>
    [Scenario(Part = "B", LimitSeconds = 1200, AddedIn = "1.2.0")]
    public async Task Search_in_resends(KvCluster cluster)
    {
        await cluster.StartAsync(3);
        await new ClerkSearch(cluster, isReliable: false).RunAsync();
    }

    /// <summary>Under the same faults, a lock has only one holder at a time, and every client gets its turn.</summary>
    [Scenario(Part = "C", LimitSeconds = 1200, AddedIn = "1.2.0")]
    public async Task Search_in_locks(KvCluster cluster)
    {
        await cluster.StartWithLocksAsync(3);
        await new LockSearch(cluster).RunAsync();
    }
}
