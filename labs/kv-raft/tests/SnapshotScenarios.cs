namespace Labs.KvRaftLab.Tests;

/// <summary>Part C, with the tests' own state machine: snapshots keep the logs short, and a machine can be restored from one.</summary>
/// <remarks>Every scenario also checks each snapshot that a machine gets: another machine created it, its content is right, and it doesn't
/// take the machine back to an older state.</remarks>
public sealed class SnapshotScenarios
{
    // 6.5840 has a limit of 1000 bytes, and lets the log grow to twice that size.
    private const long LogLimit = 600;

    /// <summary>Logs stay short while clients submit commands, and each machine has its old state after all servers have restarted
    /// (7).</summary>
    /// <remarks>6.5840: TestSnapshot4C. Usual bugs: a server creates the snapshot when a command is submitted, not after it was executed;
    /// only the leader creates snapshots; a restarted server doesn't restore its snapshot; a server counts commands instead of
    /// bytes.</remarks>
    [Scenario(Part = "C")]
    public async Task Snapshots_keep_the_log_short(MachineCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            using var story = cluster.World.Announce("the leader gets 60 commands, one after the other");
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

        // Three of these commands make the log too long.
        var last = await cluster.LeaderAsync();
        cluster.World.Announce("the leader gets 30 commands of about 200 bytes, one after the other");
        for (var i = 0; i < 30; i++)
        {
            await cluster.AnsweredAsync(cluster.Submit(last, $"{i} {new string('x', 200)}"), "an answer without faults");
            await cluster.ExecutedAsync(cluster.Servers);
            await cluster.PassAsync(Limits.InFlight);
            await cluster.CheckLogsSoonAsync(Rules.LogSize);
        }
    }

    /// <summary>A server creates a snapshot only when its log has become long. But then it must create one, even if commands are always
    /// under way.</summary>
    /// <remarks>A snapshot of a large machine is expensive, so a server must not create one for every command. Usual bugs: the server
    /// creates one after each command, and then compares the size of the log; it waits until no caller is waiting; it adds the size of
    /// the snapshot to that of the log; it creates no snapshot that is longer than the log, or none that leaves the log above its
    /// limit.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.10.0")]
    public async Task A_snapshot_is_created_only_when_the_log_is_long(MachineCluster cluster)
    {
        cluster.LogLimit = 2000;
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
            Math.Max(cluster.MachineSnapshots, cluster.Servers.Sum(server => server.Snapshots)),
            "snapshots on three servers for 200 commands",
            "call the machine's Snapshot only when the saved state alone has reached logLimit, and let Raft save its shorter log at once");

        cluster.World.Announce("the leader gets a command every 10 ms, while a round trip between servers takes 30 ms");
        cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        var commands = new List<Command>();
        for (var i = 0; i < 600; i++)
        {
            await SubmitAsync();
            await cluster.CheckLogsSoonAsync(Rules.LogSizeAt2000, SubmitAsync);
        }

        await cluster.OverAsync(commands, Rules.Answer, "the leader");

        cluster.World.Announce("all servers restart with a far higher logLimit, and the leader gets 100 commands");
        cluster.CrashAll();
        cluster.LogLimit = 100_000;
        cluster.EndFaults();
        await cluster.AgreeAsync(cluster.Servers);
        var before = cluster.Servers.Sum(server => server.Snapshots);
        leader = await cluster.LeaderAsync();
        foreach (var command in cluster.Submit(leader, 100))
            await cluster.AnsweredAsync(command, "the answers to a hundred commands");
        await cluster.ExecutedAsync(cluster.Servers);
        Rules.EarlySnapshots.Check(
            cluster.World,
            cluster.Servers.Sum(server => server.Snapshots) - before,
            "snapshots taken while the logs were far below their size limit",
            "compare the size of the saved state with logLimit");
        cluster.World.Announce("all servers restart with a logLimit of one command, and then commands are always under way");
        await KeepLogsShortUnderLoadAsync(cluster);

        Task SubmitAsync()
        {
            commands.Add(cluster.Submit(leader));
            return cluster.PassAsync(10.Milliseconds());
        }
    }

    /// <summary>A former leader that lacks entries which are no longer in the others' logs gets their snapshot, and returns null to all its
    /// callers within a second (7).</summary>
    /// <remarks>Usual bugs: the server doesn't restore its machine when Raft applies a snapshot; callers that wait for an index in the
    /// snapshot wait forever; the commands after the snapshot are executed on the old machine.</remarks>
    [Scenario(Part = "C")]
    public async Task A_server_that_lags_behind_gets_a_snapshot(MachineCluster cluster)
    {
        cluster.LogLimit = LogLimit;
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            cluster.ConnectOnly(others);
            await cluster.PassAsync(Limits.InFlight);
            var lost = cluster.Submit(leader, cluster.RandomFor(round).Next(1, 10));
            var next = await cluster.LeaderAsync(others);
            foreach (var command in cluster.Submit(next, 50))
                await cluster.AnsweredAsync(command, "the answers to fifty commands");
            await cluster.ExecutedAsync(others);
            cluster.EndFaults();
            await cluster.OverAsync(lost, Rules.Release, "the leader that was cut off");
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
            var victim = cluster.Draw(random, 1)[0];
            EffectKind? kind = random.Next(3) switch { 0 => EffectKind.Save, 1 => EffectKind.Callback, _ => null };
            using var story = cluster.World.Announce("the leader gets many commands; one server may be cut off, or crash at a random step");
            victim.CrashAt(kind, random.Next(1, 60), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            if (random.Next(3) == 0)
                cluster.ConnectOnly(cluster.Except(victim));
            var commands = cluster.Submit(leader, random.Next(10, 50));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 30.Milliseconds()));
            cluster.EndFaults();
            await cluster.OverAsync(commands, Rules.Agreement, "the leader");
            await cluster.AgreeAsync(cluster.Servers);
        }

        await CrashAfterOneCommitOfManyEntriesAsync(cluster);
        await cluster.CheckLogsSoonAsync(Rules.LogSize);
    }

    // The leader applies several entries in one step, and crashes after it has saved the first snapshot of them.
    private static async Task CrashAfterOneCommitOfManyEntriesAsync(MachineCluster cluster)
    {
        // Commands that arrive together may share an entry. But no server can collect them for longer than a put may take.
        var gap = TimeSpan.FromMilliseconds(Limits.Puts200 / 200);
        var leader = await cluster.LeaderAsync();
        using var story = cluster.World.Announce(
            "the followers' replies are lost during 45 commands; then the leader crashes at its next save");
        foreach (var follower in cluster.Except(leader))
            cluster.CutOneWay(follower, leader);
        List<Command> commands = [];
        for (var batch = 0; batch < 3; batch++)
        {
            commands.AddRange(cluster.Submit(leader, 15));
            await cluster.PassAsync(gap);
        }

        leader.CrashAt(EffectKind.Save, 1, Boundary.After);
        cluster.Network.Heal();
        await cluster.OverAsync(commands, Rules.Agreement, "the leader");
        await cluster.PassAsync(Limits.InFlight);
        cluster.EndFaults();
        await cluster.AgreeAsync(cluster.Servers);
    }

    // At least one command is always under way, and it alone reaches logLimit. But all that are under way are far shorter than the limit
    // of the rule, in any encoding.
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
            await SubmitAsync();
            await cluster.CheckLogsSoonAsync(Rules.LogSize, SubmitAsync);
        }

        await cluster.OverAsync(commands, Rules.Answer, "the leader");

        Task SubmitAsync()
        {
            commands.Add(cluster.Submit(leader, $"load {commands.Count} ".PadRight(CommandBytes, 'x')));
            return cluster.PassAsync(20.Milliseconds());
        }
    }
}
