namespace Labs.EventualLab.Tests;

/// <summary>The randomized tests of the eventually consistent store, one for each part of the lab, which look for bugs that no handwritten
/// scenario covers.</summary>
/// <remarks>
/// <para>In each trial, a subclass of <see cref="ReplicaSearch"/> runs a random sequence of operations and faults, and then checks that the
/// servers converge. The seed picks the number of servers from <c>ServersFrom</c>, where repeating a number makes it more likely.
/// <c>LimitSeconds</c> caps the virtual time, and is so high because a trial can let hours pass.</para>
/// <para><c>AddedIn</c> and <c>ChangedIn</c> are releases of Labs.</para>
/// </remarks>
public sealed class SearchScenarios
{
    /// <summary>No element and no change of the total is lost or counted twice, even if individual messages are lost, delayed or
    /// duplicated, or a server crashes right after a save.</summary>
    [Scenario(Part = "A", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 4, 5], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_sets_and_totals(EventualCluster cluster) => new MergeSearch(cluster).RunAsync();

    /// <summary>All servers settle on the put with the highest stamp (version number), even if values are empty or several puts have the
    /// same value.</summary>
    /// <remarks>There are no clients, so the test calls the servers directly.</remarks>
    [Scenario(Part = "B", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 4, 5], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_puts(EventualCluster cluster) => new StoreSearch(cluster, clients: 0).RunAsync();

    /// <summary>Sessions keep their four guarantees (read your writes, monotonic reads, monotonic writes, and writes follow reads), and a
    /// session that stays with its server never gets the answer <c>Behind</c>.</summary>
    [Scenario(Part = "C", ServersFrom = [2, 3, 3, 3, 3, 3, 2, 2, 4], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.12.0")]
    public Task Search_in_sessions(EventualCluster cluster) => new StoreSearch(cluster, clients: 3).RunAsync();

    /// <summary>A write replaces exactly what its client has read, even if two writes have the same text.</summary>
    [Scenario(Part = "D", ServersFrom = [2, 3, 3, 3, 3, 2, 4], LimitSeconds = 90_000, AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_siblings(SiblingCluster cluster) => new SiblingSearch(cluster).RunAsync();
}
