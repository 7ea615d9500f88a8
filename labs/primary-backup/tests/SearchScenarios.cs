namespace Labs.PrimaryBackupLab.Tests;

/// <summary>The lab's searches (randomized tests), one for each part.</summary>
/// <remarks>
/// <para>A search chooses operations and faults at random, to find bugs that no hand-written scenario aims at. <see cref="ViewSearch"/> and
/// <see cref="ServiceSearch"/> define the possible steps and the checks. Each trial picks its number of servers from <c>ServersFrom</c>, in
/// which a number that is listed twice is twice as likely.</para>
/// <para><c>AddedIn</c> is the release of Labs that added a search.</para>
/// </remarks>
public sealed class SearchScenarios
{
    /// <summary>Each view follows the rules, in whatever order servers ping, acknowledge, fall silent and restart.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 4, 4, 2, 2, 1], AddedIn = "1.2.0", ChangedIn = "1.12.0")]
    public Task Search_in_views(ViewCluster cluster) => new ViewSearch(cluster).RunAsync();

    /// <summary>Operations are linearizable under any faults. They return once the faults end, unless crashes have left no live server that
    /// is known to have the data.</summary>
    [Scenario(
        Part = "B",
        ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, 4, 4, 1],
        AddedIn = "1.2.0",
        ChangedIn = "1.9.0")]
    public Task Search_in_the_service(PbCluster cluster) => ServiceSearch.RunAsync(cluster, ReplicationMode.Synchronous);

    /// <summary>When an asynchronous primary is replaced, only its latest operations can be lost, and they never reappear.</summary>
    [Scenario(
        Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 2, 2, 2, 2, 2, 2, 2, 2, 4, 1], AddedIn = "1.2.0", ChangedIn = "1.9.0")]
    public Task Search_in_asynchronous_mode(PbCluster cluster) => ServiceSearch.RunAsync(cluster, ReplicationMode.Asynchronous);
}
