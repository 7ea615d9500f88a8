namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the replicated state machine keeps its limits for time and work again, after the faults of a search.</summary>
/// <param name="cluster">The group, without faults and waiting callers.</param>
internal sealed class MachineLimits(MachineCluster cluster)
{
    private const int CommandsAtOnce = 50;

    /// <summary>Checks the limits for a hundred commands.</summary>
    public async Task CheckAsync()
    {
        // The limits are for a group. A single server may commit only at its next heartbeat, and may have no idle work to compare with.
        if (cluster.Servers.Count == 1)
            return;
        await cluster.PassAsync(Limits.LateMessages);
        await cluster.LeaderAsync();
        var idle = await cluster.CountIdleTurnsAsync();
        var snapshots = cluster.Servers.Sum(server => server.Snapshots);
        var leader = await cluster.LeaderAsync();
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
        // The full check first lets all calls end, which is needed only if the servers are still busy.
        if (100 * await cluster.CountIdleTurnsAsync() / idle > Rules.IdleWork.Limit)
            await cluster.CheckIdleWorkAsync(idle);
        if (cluster.LogLimit == long.MaxValue)
            cluster.CheckNoSnapshots(snapshots);
    }
}
