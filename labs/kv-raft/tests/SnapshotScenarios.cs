namespace Labs.KvRaftLab.Tests;

/// <summary>Part C: tests that servers keep their Raft logs short by replacing old entries with snapshots, and lose no state by
/// it.</summary>
/// <remarks>
/// <para>The servers replicate a state machine that the tests provide. Whenever a machine is restored, the cluster checks that the snapshot
/// is genuine and doesn't take the machine back in time. So a scenario only has to provoke snapshots and restores, typically like
/// this:</para>
/// <list type="number">
/// <item>Set a small <c>LogLimit</c>, and get a first command executed on all servers (<c>AgreeAsync</c>).</item>
/// <item>Submit enough commands to exceed the limit. <c>Submit</c> only starts the calls, and doesn't wait for them.</item>
/// <item>Check that each server's saved state gets small again within a second (<c>CheckLogsSoonAsync</c>).</item>
/// <item>Crash a server or let it fall behind, so that it needs a snapshot. Then demand that all servers execute a new command.</item>
/// </list>
/// <para>A wait for the servers fails the trial if it exceeds its limit in <see cref="Rules"/>. "(7)" is section 7 of the Raft
/// paper.</para>
/// </remarks>
public sealed class SnapshotScenarios
{
    // The size of Raft's saved state, in bytes, at which a snapshot is due. Don't raise it: the size that Rules.LogSize allows holds only
    // for a logLimit of at most 600. A server reads cluster.LogLimit when it starts, so set that before the scenario's first await, which
    // starts the servers.
    private const long LogLimit = 600;

    /// <summary>Logs stay short while clients submit commands, and each machine has its old state after all servers have restarted
    /// (7).</summary>
    /// <remarks>This matches TestSnapshot4C of MIT's 6.5840. Usual bugs: a server creates the snapshot when a command is submitted, not
    /// after it was executed; only the leader creates snapshots; a restarted server doesn't restore its snapshot; a server counts commands
    /// instead of bytes.</remarks>
    [Scenario(Part = "C")]
    public async Task Snapshots_keep_the_log_short(MachineCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            // Names the phase for failure reports. The name lasts until the next Announce or, with "using", until the block ends.
            using var phase = cluster.World.Announce("the leader gets 60 commands, one after the other");
            for (var i = 0; i < 60; i++)
            {
                await cluster.AnsweredAsync(cluster.Submit(leader), "an answer without faults");
                await cluster.PassAsync(10.Milliseconds());
                await cluster.CheckLogsSoonAsync(Rules.LogSize);
            }

            await cluster.ExecutedAsync(cluster.Servers);
            cluster.World.Announce("all servers crash and restart, and must then execute a new command");
            cluster.CrashAll();
            cluster.RestartAll();
            await cluster.AgreeAsync(cluster.Servers);
        }

        // Three of these long commands already reach logLimit, which catches a server that counts commands instead of bytes.
        var finalLeader = await cluster.LeaderAsync();
        cluster.World.Announce("the leader gets 30 commands of about 200 bytes, one after the other");
        for (var i = 0; i < 30; i++)
        {
            await cluster.AnsweredAsync(cluster.Submit(finalLeader, $"{i} {new string('x', 200)}"), "an answer without faults");
            await cluster.ExecutedAsync(cluster.Servers);
            await cluster.PassAsync(Limits.InFlight); // Long enough for all messages under way to arrive.
            await cluster.CheckLogsSoonAsync(Rules.LogSize);
        }
    }

    /// <summary>A server takes a snapshot only when its log has reached <c>logLimit</c>, and then does so even if commands are always in
    /// progress.</summary>
    /// <remarks>A snapshot of a large machine is expensive, so a server must not take one for every command. Usual bugs: the server
    /// serializes its machine after each command, and only then checks the size of the log; it takes no snapshot while a caller is waiting;
    /// it counts the snapshot's size as part of the log's; it skips a snapshot that would be larger than the log, or that would leave the
    /// log above its limit.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.10.0")]
    public async Task A_snapshot_is_created_only_when_the_log_is_long(MachineCluster cluster)
    {
        cluster.LogLimit = 2000;
        // Pad each snapshot to this many bytes, so that it is far larger than the log.
        cluster.SnapshotSize = 10_000;
        await cluster.AgreeAsync(cluster.Servers);
        var leader = await cluster.LeaderAsync();
        cluster.World.Announce("the leader gets 200 commands, one after the other, for a machine with large snapshots");
        for (var i = 0; i < 200; i++)
            await cluster.AnsweredAsync(cluster.Submit(leader), "an answer without faults");
        await cluster.ExecutedAsync(cluster.Servers);
        await cluster.CheckLogsSoonAsync(Rules.LogSizeAt2000);
        Rules.FewSnapshots.Check(
            cluster.World,
            // The calls of the machines' Snapshot method, or the snapshots passed to Raft, whichever are more.
            Math.Max(cluster.MachineSnapshots, cluster.Servers.Sum(server => server.Snapshots)),
            "snapshots on three servers for 200 commands",
            "call the machine's Snapshot only when the saved state alone has reached logLimit, and let Raft save its shorter log at once");

        // Each message takes about 15 ms, so a command needs about 30 ms to commit. A new command comes every 10 ms, even while
        // CheckLogsSoonAsync waits, so a caller is always waiting.
        cluster.World.Announce("the leader gets a command every 10 ms, while a round trip between servers takes 30 ms");
        cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        var commands = new List<Command>();
        for (var i = 0; i < 600; i++)
        {
            await SubmitAndPauseAsync();
            await cluster.CheckLogsSoonAsync(Rules.LogSizeAt2000, work: SubmitAndPauseAsync);
        }

        // Each call must return, even if only with null. Rules.Answer is the short time limit for a healthy cluster.
        await cluster.OverAsync(commands, Rules.Answer, of: "the leader");

        cluster.World.Announce("all servers restart with a far higher logLimit, and the leader gets 100 commands");
        cluster.CrashAll();
        cluster.LogLimit = 100_000;
        cluster.EndFaults(); // Also restarts the servers.
        await cluster.AgreeAsync(cluster.Servers);
        var snapshotsBefore = cluster.Servers.Sum(server => server.Snapshots);
        leader = await cluster.LeaderAsync();
        foreach (var command in cluster.Submit(leader, commands: 100))
            await cluster.AnsweredAsync(command, "the answers to a hundred commands");
        await cluster.ExecutedAsync(cluster.Servers);
        Rules.EarlySnapshots.Check(
            cluster.World,
            cluster.Servers.Sum(server => server.Snapshots) - snapshotsBefore,
            "snapshots taken while the logs were far below their size limit",
            "compare the size of the saved state with logLimit");
        cluster.World.Announce("all servers restart with a logLimit of one command, and then commands are always under way");
        await KeepLogsShortUnderLoadAsync(cluster);

        Task SubmitAndPauseAsync()
        {
            commands.Add(cluster.Submit(leader));
            return cluster.PassAsync(10.Milliseconds());
        }
    }

    /// <summary>A former leader that lacks entries which the others have already discarded gets their snapshot, and returns null to all its
    /// waiting callers within a second (7).</summary>
    /// <remarks>Usual bugs: the server doesn't restore its machine when Raft delivers a snapshot; callers that wait for an index covered by
    /// the snapshot wait forever; the commands after the snapshot are executed on the machine's old state.</remarks>
    [Scenario(Part = "C")]
    public async Task A_server_that_lags_behind_gets_a_snapshot(MachineCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);

            // Cut off the leader, let the messages in flight arrive, and give it commands that it can never commit.
            cluster.ConnectOnly(others);
            await cluster.PassAsync(Limits.InFlight);
            var lost = cluster.Submit(leader, commands: cluster.RandomFor(round).Next(1, 10));

            // Its successor commits enough commands at those indexes and beyond to replace them with a snapshot.
            var successor = await cluster.LeaderAsync(others);
            foreach (var command in cluster.Submit(successor, commands: 50))
                await cluster.AnsweredAsync(command, "the answers to fifty commands");
            await cluster.ExecutedAsync(others);

            // The old leader gets the snapshot, and so never applies those indexes. It must still return null to their callers, within the
            // time that Rules.Release gives a replaced leader.
            cluster.EndFaults();
            await cluster.OverAsync(lost, Rules.Release, of: "the leader that was cut off");
            await cluster.AgreeAsync(cluster.Servers);
            await cluster.CheckLogsSoonAsync(Rules.LogSize);
        }
    }

    /// <summary>A server that crashes while it creates or installs a snapshot restarts with either the old or the new state (7).</summary>
    /// <remarks>Usual bug: a snapshot already contains commands that come after its index.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task A_server_that_crashes_around_a_snapshot_has_the_old_or_the_new_one(MachineCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync();
            var victim = cluster.Draw(random, count: 1)[0];
            // Plan a crash just before or after one of the victim's next 59 effects (externally visible actions). Only saves count, or only
            // callbacks such as an apply, or all kinds (null). EndFaults restarts the victim, or cancels a crash that hasn't happened.
            EffectKind? kind = random.Next(3) switch { 0 => EffectKind.Save, 1 => EffectKind.Callback, _ => null };
            using var phase = cluster.World.Announce("the leader gets many commands; one server may be cut off, or crash at a random step");
            victim.CrashAt(kind, ordinal: random.Next(1, 60), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            if (random.Next(3) == 0)
                cluster.ConnectOnly(cluster.Except(victim));
            var commands = cluster.Submit(leader, commands: random.Next(10, 50));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 30.Milliseconds()));
            cluster.EndFaults();
            // Rules.Agreement is the long time limit, which leaves room for elections.
            await cluster.OverAsync(commands, Rules.Agreement, of: "the leader");
            await cluster.AgreeAsync(cluster.Servers);
        }

        await CrashAfterOneCommitOfManyEntriesAsync(cluster);
        await cluster.CheckLogsSoonAsync(Rules.LogSize);
    }

    // Makes the leader commit many entries at once, and crashes it right after its next save. That save should be a snapshot, taken while
    // the leader applies those entries. If the snapshot contains commands beyond its index, they are executed again after the restart,
    // which the cluster detects.
    private static async Task CrashAfterOneCommitOfManyEntriesAsync(MachineCluster cluster)
    {
        // A solution may collect commands for a while and put them into one entry. But 200 consecutive puts must take at most Puts200
        // milliseconds, so it can't collect for longer than a 200th of that time. Batches this far apart become separate entries.
        var gap = TimeSpan.FromMilliseconds(Limits.Puts200 / 200);
        var leader = await cluster.LeaderAsync();
        using var phase = cluster.World.Announce(
            "the followers' replies are lost during 45 commands; then the leader crashes at its next save");
        foreach (var follower in cluster.Except(leader))
            cluster.CutOneWay(follower, leader);
        List<Command> commands = [];
        for (var batch = 0; batch < 3; batch++)
        {
            commands.AddRange(cluster.Submit(leader, commands: 15));
            await cluster.PassAsync(gap);
        }

        leader.CrashAt(EffectKind.Save, ordinal: 1, Boundary.After);
        cluster.Network.Heal(); // Restores all links. Unlike EndFaults, it keeps the planned crash.
        await cluster.OverAsync(commands, Rules.Agreement, of: "the leader");
        await cluster.PassAsync(Limits.InFlight);
        cluster.EndFaults();
        await cluster.AgreeAsync(cluster.Servers);
    }

    // Checks that servers take snapshots even if the log never gets below logLimit. At least one command is always uncommitted, and it
    // alone reaches logLimit. The check is still fair, because all uncommitted commands together stay far below Rules.LogSize, in any
    // encoding.
    private static async Task KeepLogsShortUnderLoadAsync(MachineCluster cluster)
    {
        const int CommandBytes = 40;
        cluster.CrashAll();
        cluster.LogLimit = CommandBytes;
        cluster.RestartAll();
        await cluster.AgreeAsync(cluster.Servers);
        var leader = await cluster.LeaderAsync();
        cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        var commands = new List<Command>();
        while (commands.Count < 100)
        {
            await SubmitAndPauseAsync();
            await cluster.CheckLogsSoonAsync(Rules.LogSize, work: SubmitAndPauseAsync);
        }

        await cluster.OverAsync(commands, Rules.Answer, of: "the leader");

        Task SubmitAndPauseAsync()
        {
            commands.Add(cluster.Submit(leader, $"load {commands.Count} ".PadRight(CommandBytes, 'x')));
            return cluster.PassAsync(20.Milliseconds());
        }
    }
}
