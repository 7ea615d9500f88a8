namespace Labs.PaxosLab.Tests;

/// <summary>The randomized test that ends each part of the lab, and looks for bugs that no scripted scenario was written for.</summary>
/// <remarks>Each trial generates a random sequence of proposals or client operations, mixed with faults. <see cref="PaxosSearch"/> and
/// <see cref="ServiceSearch"/> define the possible steps. The seed also picks the number of servers from <c>ServersFrom</c>, in which
/// repeating a size makes it more likely. <c>ChangedIn</c> is the last release that changed what a scenario does.</remarks>
public sealed class SearchScenarios
{
    /// <summary>Exactly one value is chosen, in whatever order servers propose, time out, restart and receive messages.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 5, 4, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_one_instance(PaxosCluster cluster) => new PaxosSearch(cluster).RunAsync();

    /// <summary>Each of several instances gets exactly one value, and Min and Max stay correct, while services call Done.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_a_sequence(SequenceCluster cluster) => new PaxosSearch(cluster).RunAsync();

    /// <summary>The key/value service is linearizable under faults of servers, clients and single messages, and its operations return once
    /// the faults end.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 2, 1],
        AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_the_service(KvCluster cluster) => new ServiceSearch(cluster).RunAsync();
}
