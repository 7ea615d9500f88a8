namespace Labs.KvRaftLab.Tests;

/// <summary>Part C: tests a follower that receives a snapshot while its state machine may still be executing earlier commands.</summary>
/// <remarks>The servers replicate the tests' own state machine. The cluster checks every command that a machine executes, so the scenario
/// only has to provoke the race. <c>Submit(server, n)</c> submits n commands without waiting, and <c>OverAsync</c> waits until their calls
/// have returned. <c>AgreeAsync</c> waits until the given servers have all executed a new command.</remarks>
public sealed class SnapshotRaceScenarios
{
    /// <summary>After a server has restored a snapshot, its state machine executes only the commands that follow the snapshot, even if
    /// earlier commands arrived just before it (section 7 of the Raft paper).</summary>
    /// <remarks>Usual bug: committed commands wait in a queue, and are executed after a newer snapshot has been restored. The race depends
    /// on timing, so the scenario tries it several times.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_snapshot_between_commands_is_not_undone(MachineCluster cluster)
    {
        // A snapshot is due when Raft's saved state reaches this many bytes. Rules.LogSize, below, is meant for limits up to 600.
        cluster.LogLimit = 600;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync();

            // Cut off one follower while the other two servers commit a batch of commands.
            var lagging = cluster.Except(leader)[random.Next(2)];
            cluster.ConnectOnly(cluster.Except(lagging));
            await cluster.OverAsync(cluster.Submit(leader, random.Next(10, 20)), Rules.Agreement, "the leader");

            // Reconnect the follower, but delay its replies so that it keeps trailing the leader. When the size of its saved state changes,
            // it has begun to catch up. If that takes longer than 300 ms, the round simply goes on.
            var savedSizeBefore = lagging.Node.PersistedSize;
            cluster.EndFaults();
            cluster.SlowDown(lagging, 10.Milliseconds(), 15.Milliseconds());
            await cluster.PassUntilAsync(300.Milliseconds(), () => lagging.Node.PersistedSize != savedSizeBefore);

            // Now make the leader's log outgrow the limit. If the leader discards entries that the follower still lacks, the follower gets
            // a snapshot right behind the commands that it has just received.
            var commands = cluster.Submit(leader, 40);
            await cluster.PassAsync(100.Milliseconds());
            cluster.EndFaults();

            await cluster.OverAsync(commands, Rules.Agreement, "the leader");
            await cluster.AgreeAsync(cluster.Servers);
        }

        // Each server's saved state must shrink to the allowed size within a second.
        await cluster.CheckLogsSoonAsync(Rules.LogSize);
    }
}
