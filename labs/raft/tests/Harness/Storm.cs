namespace Labs.RaftLab.Tests;

/// <summary>The stress test that the lab's optional parts share: leaders get commands, and that part's reads, transfers or membership
/// changes, during a random mix of all faults.</summary>
/// <remarks>The cluster checks safety throughout. The storm demands no progress, so the scenario must check afterwards that the group has
/// recovered.</remarks>
internal static class Storm
{
    // The number of rounds, each of which injects one fault.
    private const int Faults = 20;

    /// <summary>Runs the storm, ends all faults, and waits until no late message can still arrive.</summary>
    /// <param name="cluster">The servers.</param>
    /// <param name="use">Starts the optional part's call on a server that believes it leads, without waiting for the result.</param>
    public static async Task RunAsync(RaftCluster cluster, Action<RaftServer, Random> use)
    {
        cluster.SnapshotEvery(7);
        cluster.HandOverOldSnapshots();
        cluster.DemandRestore();
        await cluster.PassUntilAsync(Rules.Election.Limit, () => cluster.LastLedTerm > 0);
        using var story = cluster.World.Announce("leaders get commands and the calls of this part, during a random mix of faults", line: 0);
        var faults = cluster.Faults();
        for (var round = 1; round <= Faults; round++)
        {
            var random = cluster.RandomFor(round);
            faults.Inject(random);
            for (var i = 0; i < 3; i++)
            {
                await cluster.ProposeToLeadersAsync(random.Next(2));
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 250.Milliseconds()));
                // Each call gets its own random sequence, numbered by round, repetition and server. So neither the number of leaders
                // nor what the callback draws can change the other random choices.
                foreach (var leader in cluster.Leaders)
                    use(leader, cluster.World.RandomFor("use", (((round * 3) + i) * cluster.Servers.Count) + leader.Id));
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 150.Milliseconds()));
            }
        }

        cluster.World.Announce("a random mix of faults has ended, and its last messages arrive", line: 0);
        cluster.EndFaults();
        await cluster.PassAsync(Waits.LateMessages);
    }
}
