namespace Labs.RaftLab.Tests;

/// <summary>The stress test that the lab's optional parts share: during a random mix of all faults, leaders get commands, and the calls of
/// the part under test (reads, leadership transfers or membership changes).</summary>
/// <remarks>The cluster checks safety in the background. The storm demands no progress, so the scenario must check afterwards that the
/// group has recovered. The counts and waits only set the length and density of the storm, but changing one changes the trial that a stored
/// seed produces.</remarks>
internal static class Storm
{
    // Each round injects or repairs one fault.
    private const int Rounds = 20;

    /// <summary>Runs the storm, ends all faults, and waits until no late message can still arrive.</summary>
    /// <param name="cluster">The servers.</param>
    /// <param name="use">Starts the optional part's call on a server that believes it leads, without waiting for the result.</param>
    public static async Task RunAsync(RaftCluster cluster, Action<RaftServer, Random> use)
    {
        // Exercise snapshots in their strictest form. The state machine on top of each server makes one every few commands, passes even
        // outdated ones to Raft, and must get its saved snapshot back from Raft after a restart.
        cluster.SnapshotEvery(7);
        cluster.HandOverOldSnapshots();
        cluster.DemandRestore();
        // Wait for the first leader. Running out of time doesn't fail the trial.
        await cluster.PassUntilAsync(Rules.Election.Limit, () => cluster.LastLedTerm > 0);
        // Announce names the phase for a failure report. With line 0, the report points to the scenario instead of this helper.
        using var phase = cluster.World.Announce("leaders get commands and the calls of this part, during a random mix of faults", line: 0);
        // The injector mixes cut links, pauses, clock drift, unreliable networks and crashes.
        var faults = cluster.Faults();
        for (var round = 1; round <= Rounds; round++)
        {
            var random = cluster.RandomFor(round);
            faults.Inject(random);
            for (var i = 0; i < 3; i++)
            {
                // Each leader gets one command or none. This doesn't wait for a commit.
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
