namespace Labs.RaftLab.Tests;

/// <summary>Lists the <i>searches</i> (randomized tests) of the optional parts, which look for bugs that no hand-written scenario
/// anticipates.</summary>
/// <remarks>Each trial generates a sequence of elections, commands and faults from its seed, while the usual safety checks run, and then
/// requires the group to recover. The seed also picks the group's size from <c>ServersFrom</c>, where a repeated size is more likely. A
/// search runs only if the solution implements the interface in <c>Needs</c>. The searches of parts F and G also use the earlier optional
/// parts, if the solution has them. Numbers such as 6.4 are sections of Ongaro's dissertation.</remarks>
public sealed class OptionalSearchScenarios
{
    /// <summary>No read index is too old or uncommitted, whichever replies are late, and whatever the clocks do (6.4).</summary>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), ServersFrom = [3, 3, 3, 3, 3, 3, 5, 5, 5, 4])]
    public Task Search_in_reads(RaftCluster cluster) => new ReadSearch(cluster).RunAsync();

    /// <summary>No read index is too old or uncommitted with leases either, as long as the clocks drift no more than allowed
    /// (6.4.1).</summary>
    [Scenario(Part = "E", Needs = typeof(IRaftReads), ServersFrom = [3, 3, 3, 3, 3, 3, 3, 5, 5, 4])]
    public Task Search_in_leases(RaftCluster cluster) => new LeaseSearch(cluster, hasTransfers: false).RunAsync();

    /// <summary>No leadership transfer loses a command or gives a term two leaders, however late its <c>TimeoutNow</c> arrives
    /// (3.10).</summary>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), ServersFrom = [3, 3, 3, 3, 3, 3, 5, 5, 4, 2])]
    public Task Search_in_transfers(RaftCluster cluster) => new TransferSearch(cluster).RunAsync();

    /// <summary>Transfers are also safe when timers fire by themselves, and with part E, no lease outlives a transfer.</summary>
    /// <remarks>In contrast, <see cref="Search_in_transfers"/> stops the servers' clocks, and chooses which timer fires next.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), ServersFrom = [3, 3, 3, 3, 3, 3, 3, 3, 5, 4])]
    public Task Search_in_transfers_with_leases(RaftCluster cluster) => new LeaseSearch(cluster, hasTransfers: true).RunAsync();

    /// <summary>All servers apply the same commands and changes, whichever leaders change the members (chapter 4).</summary>
    [Scenario(Part = "G", Needs = typeof(IRaftMembership), ServersFrom = [5, 5, 5, 5, 5, 6, 4, 4, 4, 3])]
    public Task Search_in_membership(RaftCluster cluster) => new MemberSearch(cluster).RunAsync();
}
