namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="ViewSearch"/> and <see cref="ServiceSearch"/> have the
/// steps of their plans.</summary>
public sealed class SearchScenarios
{
    /// <summary>Each view follows the rules, in whatever order servers ping, acknowledge, fall silent and restart.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 4, 4, 2, 2, 1], AddedIn = "1.2.0", ChangedIn = "1.12.0")]
    public Task Search_in_views(ViewCluster cluster) => new ViewSearch(cluster).RunAsync();

    /// <summary>Operations are linearizable under any faults, and return when the faults end, unless crashes have stopped the
    /// service.</summary>
    [Scenario(
        Part = "B",
        ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, 4, 4, 1],
        AddedIn = "1.2.0",
        ChangedIn = "1.9.0")]
    public Task Search_in_the_service(PbCluster cluster) => ServiceSearch.RunAsync(cluster, ReplicationMode.Synchronous);

    /// <summary>Only the last operations of a primary that is replaced can be lost, and they don't come back.</summary>
    [Scenario(
        Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, 2, 2, 4, 1], AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_asynchronous_mode(PbCluster cluster) => ServiceSearch.RunAsync(cluster, ReplicationMode.Asynchronous);
}
