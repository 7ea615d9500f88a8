namespace Labs.EventualLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="ReplicaSearch"/> draws their plans.</summary>
public sealed class SearchScenarios
{
    /// <summary>No element and no change of the total is lost or counted twice, whatever happens to single messages and saves.</summary>
    [Scenario(Part = "A", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 4, 5], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_sets_and_totals(EventualCluster cluster) => new MergeSearch(cluster).RunAsync();

    /// <summary>All servers settle on the put with the highest stamp, also for empty and equal values.</summary>
    [Scenario(Part = "B", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 4, 5], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_puts(EventualCluster cluster) => new StoreSearch(cluster, clients: 0).RunAsync();

    /// <summary>Sessions keep their four guarantees, and a session that stays with its server is never told that it is behind.</summary>
    [Scenario(Part = "C", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 2, 4], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.12.0")]
    public Task Search_in_sessions(EventualCluster cluster) => new StoreSearch(cluster, clients: 3).RunAsync();

    /// <summary>A write replaces exactly what its client has read, even if two writes have the same text.</summary>
    [Scenario(Part = "D", ServersFrom = [2, 3, 3, 3, 3, 2, 4], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_siblings(SiblingCluster cluster) => new SiblingSearch(cluster).RunAsync();
}
