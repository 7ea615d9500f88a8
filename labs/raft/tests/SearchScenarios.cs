namespace Labs.RaftLab.Tests;

/// <summary>The randomized tests of parts A to D, which look for bugs that no handwritten scenario covers.</summary>
/// <remarks>
/// <para>In each trial, <see cref="RaftSearch"/> generates and runs a random sequence of steps, such as a timeout, the delivery of a
/// message or a crash. Its <c>part</c> selects the kinds of step and their odds, and must match the attribute's <c>Part</c>. Safety is
/// checked throughout, and progress once the faults have ended.</para>
/// <para>The seed picks the number of servers from <c>ServersFrom</c>, where repeating a number makes it more likely. <c>AddedIn</c> is the
/// release that introduced the scenario. Numbers in parentheses are sections of the Raft paper.</para>
/// </remarks>
public sealed class SearchScenarios
{
    /// <summary>No term has two leaders, in whatever order servers time out, restart and get messages (5.2).</summary>
    [Scenario(Part = "A", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 4, 2, 7], AddedIn = "1.2.0")]
    public Task Search_in_elections(RaftCluster cluster) => new RaftSearch(cluster, part: 'A').RunAsync();

    /// <summary>All servers apply the same commands, whichever majorities elect leaders and get entries (5.3, 5.4).</summary>
    [Scenario(
        Part = "B", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 2], AddedIn = "1.2.0", ChangedIn = "1.10.0")]
    public Task Search_in_agreement(RaftCluster cluster) => new RaftSearch(cluster, part: 'B').RunAsync();

    /// <summary>All servers apply the same commands, even if servers crash after any message, save or applied command.</summary>
    [Scenario(Part = "C", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 2, 1], AddedIn = "1.2.0")]
    public Task Search_in_restarts(RaftCluster cluster) => new RaftSearch(cluster, part: 'C').RunAsync();

    /// <summary>All servers apply the same commands, even if their services take snapshots at any moment (7).</summary>
    [Scenario(
        Part = "D", ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 2, 3], AddedIn = "1.2.0", ChangedIn = "1.8.0")]
    public Task Search_in_snapshots(RaftCluster cluster) => new RaftSearch(cluster, part: 'D').RunAsync();
}
