namespace Labs.ShardKvLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="ShardSearch"/> has the steps of their plans.</summary>
/// <remarks>The number of servers is that of each group. Most trials have groups of one server, which make a run short.</remarks>
public sealed class SearchScenarios
{
    /// <summary>Clients see one copy of the data, whenever servers crash and whichever orders and requests are lost or late.</summary>
    [Scenario(Part = "A", ServersFrom = [1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_moves(ShardCluster cluster) => new ShardSearch(cluster, part: 'A').RunAsync();

    /// <summary>The same holds if the controller crashes at any moment, also while it completes the change of an earlier one.</summary>
    [Scenario(Part = "B", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_recoveries(ShardCluster cluster) => new ShardSearch(cluster, part: 'B').RunAsync();

    /// <summary>The same holds if three controllers work at once, and each of them can stop or crash at any moment.</summary>
    [Scenario(Part = "C", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0", ChangedIn = "1.10.0")]
    public Task Search_among_controllers(ShardCluster cluster) => new ShardSearch(cluster, part: 'C').RunAsync();

    /// <summary>Gets, puts and transactions have one order, while shards move and clients stop or crash at any moment.</summary>
    [Scenario(Part = "D", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_transactions(ShardCluster cluster) => new ShardSearch(cluster, part: 'D').RunAsync();
}
