namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the replicated state machine is as fast and frugal after the faults of a search (a randomized test) as it must be
/// without any faults.</summary>
/// <remarks>Faults can do lasting damage that no wrong answer reveals, such as a loop that never ends. So this class checks that bursts of
/// commands are answered in time, leave no background work behind, and cause no needless snapshots.</remarks>
/// <param name="cluster">The group. All faults must have ended, and no caller may still be waiting.</param>
internal sealed class MachineLimits(MachineCluster cluster)
{
    // The rules and the failure messages speak of fifty commands at once, and of a hundred in all.
    private const int CommandsAtOnce = 50;

    public async Task CheckAsync()
    {
        // The limits don't apply to a single server. It may commit only at its next heartbeat, and may have no idle work to use as a
        // baseline.
        if (cluster.Servers.Count == 1)
            return;

        // Let the group settle, and take the baselines. A "turn" is one run of a server's code, as for a timer or a message.
        await cluster.PassAsync(Limits.LateMessages);
        await cluster.LeaderAsync();
        var idleTurnsBefore = await cluster.CountIdleTurnsAsync();
        var snapshotsBefore = cluster.Servers.Sum(server => server.Snapshots);
        var leader = await cluster.LeaderAsync();

        // The first burst runs on the normal network. The second runs with round trips of about 30 ms, which the end of the loop sets up.
        for (var round = 0; round < 2; round++)
        {
            var commands = cluster.Submit(leader, CommandsAtOnce);
            await cluster.UntilAsync(
                Rules.Answer, "the answers to fifty commands", "the leader", () => cluster.AreOver(commands));
            foreach (var command in commands)
                await cluster.AnsweredAsync(command, "an answer without faults");
            await cluster.ExecutedAsync(cluster.Servers);
            cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        }

        cluster.EndFaults();
        // The limit is a percentage of the baseline. The full check first waits for all remote calls to end, which takes long, so it runs
        // only if a quick measurement exceeds the limit.
        if (100 * await cluster.CountIdleTurnsAsync() / idleTurnsBefore > Rules.IdleWork.Limit)
            await cluster.CheckIdleWorkAsync(idleTurnsBefore);
        // Without a limit on the size of the log, no snapshot is ever due.
        if (cluster.LogLimit == long.MaxValue)
            cluster.CheckNoSnapshots(snapshotsBefore);
    }
}
