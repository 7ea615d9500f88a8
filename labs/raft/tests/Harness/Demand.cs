namespace Labs.RaftLab.Tests;

/// <summary>The last steps of scenarios that a server could pass by leaving their subject out.</summary>
/// <remarks>A server that never shortens its log, for example, never gets a snapshot wrong. So if a scenario has not seen its subject, it
/// goes on to a situation in which the rules leave no choice. Call these methods after all servers have agreed.</remarks>
internal static class Demand
{
    /// <summary>A number of commands whose entries don't fit into the limit of the saved state.</summary>
    public const int TooManyToSave = 200;

    /// <summary>The number of commands that a leader must commit together in time.</summary>
    public const int Burst = 25;

    private const int SnapshotBytes = 64;

    /// <summary>Demands that more than one server can be elected.</summary>
    public static async Task FailoverAsync(RaftCluster cluster)
    {
        if (cluster.HasChangedLeader)
            return;

        var leader = await cluster.LeaderAsync(Rules.Election);
        using var story = cluster.World.Announce("the only leader so far is cut off, so another server must be elected", line: 0);
        cluster.Isolate(leader);
        await cluster.LeaderAsync(Rules.LongElection, cluster.Except(leader));
    }

    /// <summary>Demands that a command stays committed when an old leader's entry for the same index arrives late.</summary>
    public static async Task OldEntriesRefusedAsync(RaftCluster cluster, bool withRestart)
    {
        var delay = 2.Seconds();
        var old = await cluster.LeaderAsync(Rules.Election);
        var text = withRestart
            ? "a leader whose messages take 2 s gets a command, is cut off and restarts; the others get another command"
            : "a leader whose messages take 2 s gets a command and is cut off; the others get another command";
        using var story = cluster.World.Announce(text, line: 0);
        cluster.SlowDown(old, delay, delay);
        await cluster.ProposeToLeadersAsync([old], 1);
        // A leader may send the entry only with its next heartbeat.
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.Isolate(old);
        if (withRestart)
        {
            old.Crash();
            old.Restart();
        }

        await cluster.AgreeAsync(cluster.Except(old));
        await cluster.PassAsync(delay);
        await cluster.ConvergeAsync();
    }

    /// <summary>Demands that the commands so far are on the disks.</summary>
    public static async Task PersistenceAsync(RaftCluster cluster)
    {
        using var story = cluster.World.Announce("all servers crash and restart, and must then apply a new command", line: 0);
        cluster.CrashAll();
        cluster.RestartAll();
        await cluster.AgreeAsync();
    }

    /// <summary>Demands that snapshots shorten the saved logs.</summary>
    public static async Task CompactionAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots.HasShortenedLog)
            return;

        await OverfillAsync(cluster, cluster.Servers);
    }

    /// <summary>Demands that servers restart from a snapshot.</summary>
    public static async Task RestoreAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots is { HasShortenedLog: true, WasRestored: true })
            return;

        await OverfillAsync(cluster, cluster.Servers);
        await PersistenceAsync(cluster);
    }

    /// <summary>Demands that a follower catches up by the leader's snapshot.</summary>
    public static async Task InstallAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots is { HasShortenedLog: true, WasInstalled: true })
            return;

        var follower = cluster.Except(await cluster.LeaderAsync(Rules.LongElection))[0];
        follower.Crash();
        await OverfillAsync(cluster, cluster.Except(follower));
        // A leader may have more entries in its memory than on its disk.
        await PersistenceAsync(cluster);
    }

    /// <summary>Checks all that these servers have on their disks, except for a snapshot of the usual size.</summary>
    public static Task ShortLogsAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among) =>
        ShortLogsAsync(cluster, among, server => $"does {server} save a shorter log after each snapshot, its own or the leader's?");

    /// <summary>Checks the same, and ends a failure's message with the given advice.</summary>
    internal static async Task ShortLogsAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among, Func<RaftServer, string> advice)
    {
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        var check = new SavedStateCheck(cluster)
        {
            Count = (state, snapshot) => state + Math.Max(0, snapshot - SnapshotBytes),
            Advice = advice,
        };
        await check.RunAsync(among);
    }

    private static async Task OverfillAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among)
    {
        var text = among.Count < cluster.Servers.Count
            ? "a follower is down while the others get many more commands, and their services create snapshots"
            : "the servers get many more commands, and their services create snapshots";
        using var story = cluster.World.Announce(text, line: 0);
        cluster.World.Tell($"{TooManyToSave} more commands follow, so that the servers need their snapshots");
        cluster.SnapshotEvery(10, SnapshotBytes);
        cluster.SnapshotWithin(null);
        var end = cluster.LastCommitted + TooManyToSave;
        while (cluster.LastCommitted < end)
        {
            await cluster.ProposeToLeadersAsync(among, Burst - 1);
            await cluster.AgreeAsync(among);
        }

        await ShortLogsAsync(cluster, among);
    }
}
