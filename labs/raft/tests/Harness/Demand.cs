namespace Labs.RaftLab.Tests;

/// <summary>Final steps for scenarios, which demand that the servers really use a feature, so that they can't pass by leaving it
/// out.</summary>
/// <remarks>
/// <para>For example, a server that never shortens its log never gets a snapshot wrong. So a snapshot scenario can end with
/// <see cref="CompactionAsync"/>. If no log has been shortened yet, that method commits 200 more commands, and then checks that the saved
/// logs are small. Other methods, such as <see cref="PersistenceAsync"/>, just cause a fault and wait for progress, while the cluster
/// checks every applied command in the background.</para>
/// <para>Call them only after all servers have agreed. Some don't clean up, so any later step must allow for that.
/// <see cref="FailoverAsync"/> leaves the old leader cut off. The methods that force snapshots leave each <i>service</i> (the tests' state
/// machine on a server) creating a snapshot every ten commands.</para>
/// </remarks>
internal static class Demand
{
    /// <summary>A number of commands whose log entries exceed the byte limit of <see cref="Rules.SavedState"/>.</summary>
    public const int TooManyToSave = 200;

    /// <summary>The most commands that may be proposed at once if the time limit of <see cref="Rules.Commit"/> is to apply.</summary>
    public const int Burst = 25;

    // The size of the services' snapshots. Keep it equal to the default size in RaftCluster.SnapshotEvery: scenarios call ShortLogsAsync
    // after using that default, and any bytes beyond this size would count as log.
    private const int SnapshotBytes = 64;

    /// <summary>Forces a change of leader, unless more than one server has led already.</summary>
    public static async Task FailoverAsync(RaftCluster cluster)
    {
        if (cluster.HasChangedLeader)
            return;

        var leader = await cluster.LeaderAsync(Rules.Election);
        // Announce labels these steps in a failure report. "line: 0" omits this source line, so that the report points to the scenario.
        using var phase = cluster.World.Announce("the only leader so far is cut off, so another server must be elected", line: 0);
        cluster.Isolate(leader);
        await cluster.LeaderAsync(Rules.LongElection, cluster.Except(leader));
    }

    /// <summary>Checks that a command stays committed when an old leader's entry for the same index arrives late. With
    /// <paramref name="withRestart"/>, the old leader also restarts while its entry is in flight.</summary>
    public static async Task OldEntriesRefusedAsync(RaftCluster cluster, bool withRestart)
    {
        var delay = 2.Seconds();
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        var text = withRestart
            ? "a leader whose messages take 2 s gets a command, is cut off and restarts; the others get another command"
            : "a leader whose messages take 2 s gets a command and is cut off; the others get another command";
        using var phase = cluster.World.Announce(text, line: 0);
        // Delays only the messages that the old leader sends. Those in flight still arrive after it has been cut off.
        cluster.SlowDown(oldLeader, delay, delay);
        await cluster.ProposeToLeadersAsync([oldLeader], commands: 1);
        // A leader may send the entry only with its next heartbeat.
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.Isolate(oldLeader);
        if (withRestart)
        {
            oldLeader.Crash();
            oldLeader.Restart();
        }

        // The others commit a different command at that index, and then the delayed entry reaches them.
        await cluster.AgreeAsync(cluster.Except(oldLeader));
        await cluster.PassAsync(delay);
        await cluster.ConvergeAsync(); // Ends all faults, and demands that all servers apply a new command.
    }

    /// <summary>Checks that the committed commands are on disk, by restarting all servers and committing another command.</summary>
    public static async Task PersistenceAsync(RaftCluster cluster)
    {
        using var phase = cluster.World.Announce("all servers crash and restart, and must then apply a new command", line: 0);
        cluster.CrashAll();
        cluster.RestartAll();
        await cluster.AgreeAsync();
    }

    /// <summary>Forces the servers to shorten their saved logs, unless a snapshot has already shortened a log.</summary>
    /// <remarks>A randomized test can turn off this method, <see cref="RestoreAsync"/> and <see cref="InstallAsync"/> with
    /// <see cref="RaftCluster.DemandsSnapshots"/>.</remarks>
    public static async Task CompactionAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots.HasShortenedLog)
            return;

        await ForceCompactionAsync(cluster, cluster.Servers);
    }

    /// <summary>Forces the servers to restart from a snapshot, unless the trial has already seen both that and a shortened log.</summary>
    public static async Task RestoreAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots is { HasShortenedLog: true, WasRestored: true })
            return;

        await ForceCompactionAsync(cluster, cluster.Servers);
        await PersistenceAsync(cluster);
    }

    /// <summary>Forces a follower to catch up from the leader's snapshot, unless the trial has already seen both that and a shortened
    /// log.</summary>
    public static async Task InstallAsync(RaftCluster cluster)
    {
        if (!cluster.DemandsSnapshots || cluster.Snapshots is { HasShortenedLog: true, WasInstalled: true })
            return;

        var follower = cluster.Except(await cluster.LeaderAsync(Rules.LongElection))[0];
        follower.Crash();
        await ForceCompactionAsync(cluster, cluster.Except(follower));
        // Restart all servers, not just the follower. A leader may still have the missing entries in memory, and would need no snapshot.
        await PersistenceAsync(cluster);
    }

    /// <summary>Checks that these servers keep no more on disk than <see cref="Rules.SavedState"/> allows.</summary>
    /// <remarks>Any part of a snapshot beyond <see cref="SnapshotBytes"/> counts too, so a server can't hide its log there. The services
    /// must therefore not be set to create larger snapshots.</remarks>
    public static Task ShortLogsAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among) =>
        ShortLogsAsync(cluster, among, server => $"does {server} save a shorter log after each snapshot, its own or the leader's?");

    /// <summary>Like the other overload, but ends a failure's message with the given advice.</summary>
    internal static async Task ShortLogsAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among, Func<RaftServer, string> advice)
    {
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        // The check polls the disks until each server has been within the limit once. Count gets the sizes of a server's saved state and
        // snapshot, and returns the bytes to compare with the limit.
        var check = new SavedStateCheck(cluster)
        {
            Count = (state, snapshot) => state + Math.Max(0, snapshot - SnapshotBytes),
            Advice = advice,
        };
        await check.RunAsync(among);
    }

    // Commits more commands than a saved log may hold, with frequent snapshots, and then checks that the logs are short.
    private static async Task ForceCompactionAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among)
    {
        var text = among.Count < cluster.Servers.Count
            ? "a follower is down while the others get many more commands, and their services create snapshots"
            : "the servers get many more commands, and their services create snapshots";
        using var phase = cluster.World.Announce(text, line: 0);
        cluster.World.Tell($"{TooManyToSave} more commands follow, so that the servers need their snapshots");
        // Rules.SavedState applies only with a snapshot at least every ten commands. Null restores the default time that a snapshot takes.
        cluster.SnapshotEvery(commands: 10, SnapshotBytes);
        cluster.SnapshotWithin(null);
        var end = cluster.LastCommitted + TooManyToSave;
        while (cluster.LastCommitted < end)
        {
            // AgreeAsync proposes the burst's last command.
            await cluster.ProposeToLeadersAsync(among, Burst - 1);
            await cluster.AgreeAsync(among);
        }

        await ShortLogsAsync(cluster, among);
    }
}
