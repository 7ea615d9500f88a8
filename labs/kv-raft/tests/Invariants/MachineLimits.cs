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

        // Let the messages that faults have delayed arrive, and take the baselines. CountIdleTurnsAsync lets time pass and counts how often
        // the servers' code runs. The leader may change meanwhile, so it is looked up again.
        await cluster.PassAsync(Limits.LateMessages);
        await cluster.LeaderAsync();
        var idleTurnsBefore = await cluster.CountIdleTurnsAsync();
        var snapshotsBefore = cluster.Servers.Sum(server => server.Snapshots);
        var leader = await cluster.LeaderAsync();

        // The first burst runs on the normal network. SlowDown then sets a range of one-way delays for the second burst, which gives the
        // round trips of 30 ms that Rules.Answer mentions.
        for (var burst = 0; burst < 2; burst++)
        {
            var commands = cluster.Submit(leader, CommandsAtOnce);
            // All calls must return within one time limit (AreOver), none may return null (AnsweredAsync), and every server must then
            // execute all commands (ExecutedAsync).
            await cluster.UntilAsync(
                Rules.Answer, "the answers to fifty commands", "the leader", () => cluster.AreOver(commands));
            foreach (var command in commands)
                await cluster.AnsweredAsync(command, "an answer without faults");
            await cluster.ExecutedAsync(cluster.Servers);
            cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        }

        // This undoes SlowDown, so that idle work is measured on the same network as the baseline.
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
