namespace Labs.PaxosLab.Tests;

/// <summary>Searches for bugs that no other scenario was written for. <see cref="PaxosSearch"/> and <see cref="ServiceSearch"/> have the
/// steps of their plans.</summary>
public sealed class SearchScenarios
{
    /// <summary>One value is chosen, in whatever order servers propose, time out, restart and get messages.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 5, 4, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_one_instance(PaxosCluster cluster) => new PaxosSearch(cluster).RunAsync();

    /// <summary>The same holds for each of several instances, while services call Done. Min and Max are right.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_a_sequence(SequenceCluster cluster) => new PaxosSearch(cluster).RunAsync();

    /// <summary>Operations are linearizable under faults of servers, clients and single messages, and return when the faults end.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_the_service(KvCluster cluster) => new ServiceSearch(cluster).RunAsync();
}
