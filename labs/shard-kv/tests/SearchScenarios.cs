namespace Labs.ShardKvLab.Tests;

/// <summary>The random searches, one for each part, which look for bugs that no hand-written scenario anticipates.</summary>
/// <remarks><see cref="ShardSearch"/> generates each trial's operations, configuration changes and faults from the seed, and checks the
/// results. Its <c>part</c> selects the kinds of steps. The seed also picks one entry of <c>ServersFrom</c> as the size of each group. The
/// 1 is repeated so that most trials use single-server groups, which run much faster.</remarks>
public sealed class SearchScenarios
{
    /// <summary>Gets and puts stay linearizable while shards move, servers crash, and requests are lost or late.</summary>
    [Scenario(Part = "A", ServersFrom = [1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_moves(ShardCluster cluster) => new ShardSearch(cluster, part: 'A').RunAsync();

    /// <summary>Gets and puts stay linearizable if the controller crashes at any moment, even during a recovery.</summary>
    [Scenario(Part = "B", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_recoveries(ShardCluster cluster) => new ShardSearch(cluster, part: 'B').RunAsync();

    /// <summary>Gets and puts stay linearizable if three controllers work at once, and each can stall or crash at any moment.</summary>
    [Scenario(Part = "C", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0", ChangedIn = "1.10.0")]
    public Task Search_among_controllers(ShardCluster cluster) => new ShardSearch(cluster, part: 'C').RunAsync();

    /// <summary>Transactions, gets and puts stay strictly serializable while shards move, and clients stall or crash.</summary>
    [Scenario(Part = "D", ServersFrom = [1, 1, 1, 1, 1, 1, 1, 1, 1, 3], AddedIn = "1.2.0")]
    public Task Search_in_transactions(ShardCluster cluster) => new ShardSearch(cluster, part: 'D').RunAsync();
}
