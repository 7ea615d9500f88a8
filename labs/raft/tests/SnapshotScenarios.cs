namespace Labs.RaftLab.Tests;

/// <summary>Part D: snapshots keep the logs short, and a server that is too far behind gets the leader's snapshot (section 7 of the Raft
/// paper).</summary>
/// <remarks>
/// <para>There are three servers. Each server runs a <i>service</i>, the test's state machine, which executes commands and hands snapshots
/// to its server. The cluster checks throughout that no command is skipped, no service goes back to an older state, and each snapshot holds
/// the state at its index. A typical scenario goes like this:</para>
/// <list type="number">
/// <item>A server is cut off or crashes, while the others commit enough commands for a snapshot.</item>
/// <item>The server returns. <c>AgreeAsync</c> fails the trial unless all servers apply a new command in time, so it must catch up.</item>
/// <item>A solution that ignores snapshots and keeps its whole log could get this far. So unless the trial has seen snapshots in use, a
/// final call of <see cref="Demand"/> commits many more commands, and requires short logs on disk.</item>
/// </list>
/// <para>Numbers in parentheses are sections of the paper. "6.5840" names the corresponding test of that MIT course. Counts of rounds and
/// commands are heuristics, unless a comment gives a condition.</para>
/// </remarks>
public sealed class SnapshotScenarios
{
    // Unless a scenario calls SnapshotWithin, every other snapshot takes a service 20 ms to create, and the rest take no time. This pause
    // is shorter than 20 ms, so that more commands are applied while a service creates a slow snapshot.
    private static readonly TimeSpan BetweenCommands = 8.Milliseconds();

    // A follower misses a stream of commands, and then stays down for a short or a long time. "InApply" means that services hand over their
    // snapshots at once, from inside the server's call of Apply.
    private enum Outage
    {
        Short,
        ShortWithSnapshotsInApply,
        Long,
    }

    /// <summary>Logs stay short while clients propose commands (7).</summary>
    /// <remarks>6.5840: TestSnapshotBasic3D. Usual bugs: a server doesn't subtract the removed entries from an index into its log; it
    /// removes entries in memory but not on its disk; it saves the snapshot as a part of the state.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Snapshots_keep_the_log_short(RaftCluster cluster)
    {
        // The snapshots are larger than Rules.SavedState allows, so a server fails if it saves its snapshot as a part of its state.
        cluster.SnapshotEvery(commands: 10, bytes: 3000);
        await cluster.AgreeAsync();
        cluster.World.Announce("the leader gets commands without faults, and services create a snapshot after every ten");
        for (var round = 0; round < 15; round++)
        {
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(round).Next(5, 15));
            await cluster.AgreeAsync();
            await CheckSavedStateAsync(cluster);
        }

        await Demand.CompactionAsync(cluster);
    }

    /// <summary>A server that lacks entries which are no longer in the leader's log gets the leader's snapshot (7, figure 13).</summary>
    /// <remarks>6.5840: TestSnapshotInstall3D. Usual bugs: the leader doesn't notice that its log begins too late; it doesn't advance
    /// nextIndex after the snapshot; the follower doesn't advance its commit index.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public Task A_server_that_was_cut_off_gets_a_snapshot(RaftCluster cluster) =>
        RunOutagesAsync(cluster, server => cluster.Isolate(server), server => cluster.Reconnect(server), rounds: 8);

    /// <summary>A server that was cut off gets a snapshot although the network loses snapshots and replies (7).</summary>
    /// <remarks>6.5840: TestSnapshotInstallUnreliable3D.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public Task A_server_that_was_cut_off_gets_a_snapshot_on_an_unreliable_network(RaftCluster cluster)
    {
        cluster.Profile = cluster.Unreliable;
        return RunOutagesAsync(cluster, server => cluster.Isolate(server), server => cluster.Reconnect(server), rounds: 8);
    }

    /// <summary>A server that was down begins with its own snapshot, and then gets a newer one from the leader (7).</summary>
    /// <remarks>6.5840: TestSnapshotInstallCrash3D. Usual bugs:
    /// <list type="bullet">
    /// <item>After a restart, the service doesn't get the snapshot, or gets commands that the snapshot covers.</item>
    /// <item>After a restart, the commit index is 0 although the log begins later.</item>
    /// <item>A leader sends no heartbeats while it waits for the reply to a snapshot, so the follower deposes it.</item>
    /// <item>A snapshot doesn't reset the follower's election timer.</item>
    /// <item>A leader gives up on a server that was down for long.</item>
    /// <item>A server doesn't shorten its log while another server is down, or while commands keep arriving.</item>
    /// <item>A server doesn't shorten its log if its service hands over a snapshot from inside Apply.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_server_that_was_down_gets_a_snapshot(RaftCluster cluster)
    {
        await RunOutagesAsync(cluster, server => server.Crash(), server => server.Restart(), rounds: 8);
        // Three more outages, each with two checks. First, the logs must stay short while the follower is down and commands stream in.
        // Second, the follower's return must not depose the leader.
        foreach (var (round, outage) in Enum.GetValues<Outage>().Index())
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var follower = cluster.Except(leader)[round % 2];
            // Announce names the phase that a failure report quotes. With "using", the phase ends with this round at the latest.
            using var phase = cluster.World.Announce(outage == Outage.ShortWithSnapshotsInApply
                ? "a follower is down while commands keep arriving, and services create snapshots inside Apply"
                : "a follower is down while commands keep arriving, and services take 20 ms for each snapshot");
            follower.Crash();
            // A snapshot that takes 20 ms is already behind when it is handed over, because more commands have been applied meanwhile.
            cluster.SnapshotWithin(outage == Outage.ShortWithSnapshotsInApply ? TimeSpan.Zero : 20.Milliseconds());
            var appliedBefore = leader.LastApplied;
            // So many commands that a log which keeps them all exceeds Rules.SavedState, the limit in bytes for the saved state.
            for (var i = 0; i < Demand.TooManyToSave; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], commands: 1);
                await cluster.PassAsync(BetweenCommands);
            }

            await CheckUnderLoadAsync(cluster, leader, cluster.Except(follower), appliedBefore);

            cluster.World.Announce(outage == Outage.Long
                ? "a follower that has missed many snapshots restarts after another 30 s, and replies slowly at first"
                : "a follower that has missed many snapshots restarts, and replies slowly at first");
            // Let the leader try to send its snapshot to the crashed follower. Such a call can take 7 s to fail, so only the long outage is
            // sure to see several failures.
            await cluster.PassAsync(outage == Outage.Long ? 30.Seconds() : 1.Seconds());
            // The replies take longer than the recommended election timeout of at most 600 ms. Until the first one arrives, the follower
            // may get nothing but snapshots, which must keep it from starting an election. KeepsLeadingAsync checks that.
            cluster.Network.SetLatency(follower.Node, leader.Node, 700.Milliseconds(), 900.Milliseconds());
            follower.Restart();
            await cluster.KeepsLeadingAsync(leader, 2.Seconds(), cluster.Except(follower));
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }

    /// <summary>A server that was down gets a snapshot although the network loses snapshots and replies (7).</summary>
    /// <remarks>6.5840: TestSnapshotInstallUnCrash3D.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public Task A_server_that_was_down_gets_a_snapshot_on_an_unreliable_network(RaftCluster cluster)
    {
        cluster.Profile = cluster.Unreliable;
        return RunOutagesAsync(cluster, server => server.Crash(), server => server.Restart(), rounds: 8);
    }

    /// <summary>All servers crash, and each restarts from its own snapshot without losing a command (7).</summary>
    /// <remarks>6.5840: TestSnapshotAllCrash3D.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Snapshots_survive_crashes_of_all_servers(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 10);
        cluster.Profile = cluster.Unreliable;
        await cluster.AgreeAsync();
        cluster.World.Announce("the network loses messages; in each round, commands are committed, and then all servers crash and restart");
        for (var round = 0; round < 8; round++)
        {
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(round).Next(5, 15));
            await cluster.AgreeAsync();
            cluster.CrashAll();
            cluster.RestartAll();
            await cluster.AgreeAsync();
        }

        await Demand.RestoreAsync(cluster);
    }

    /// <summary>A snapshot survives several restarts, even if a server saves its state between them (7).</summary>
    /// <remarks>6.5840: TestSnapshotInit3D. Usual bug: after a restart, a server doesn't load the snapshot into memory, and its next save
    /// writes an empty one.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_snapshot_survives_several_restarts(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 10);
        cluster.Profile = cluster.Unreliable;
        await cluster.AgreeAsync();
        cluster.World.Announce(
            "the network loses messages; in each round, commands are committed, and then all servers restart three times");
        for (var round = 0; round < 4; round++)
        {
            // More than the ten commands between two snapshots, so that each round has a new snapshot.
            await cluster.ProposeToLeadersAsync(commands: 13);
            await cluster.AgreeAsync();
            for (var restart = 0; restart < 3; restart++)
            {
                cluster.CrashAll();
                cluster.RestartAll();
                await cluster.AgreeAsync();
            }
        }

        await Demand.RestoreAsync(cluster);
    }

    /// <summary>After a restart, the service gets the saved snapshot: after the constructor has returned, and before any command.</summary>
    /// <remarks>Usual bugs: a server expects the service to read the snapshot itself; it calls the service from its constructor.</remarks>
    [Scenario(Part = "D", AddedIn = "1.5.0", ChangedIn = "1.8.0")]
    public async Task A_restarted_server_passes_its_snapshot_to_the_service(RaftCluster cluster)
    {
        // By default, a restarted service that gets no snapshot reads it from the disk. Here, the server must pass it on.
        cluster.DemandRestore();
        cluster.SnapshotEvery(commands: 3);
        for (var round = 0; round < 3; round++)
        {
            await cluster.AgreeAsync();
            cluster.World.Announce("services create snapshots, and then all servers crash and restart");
            await cluster.ProposeToLeadersAsync(commands: 5);
            await cluster.AgreeAsync();
            // A service may still be creating a snapshot.
            await cluster.PassAsync(Waits.InFlight);
            cluster.CrashAll();
            cluster.RestartAll();
        }

        await cluster.AgreeAsync();
        await Demand.RestoreAsync(cluster);
    }

    /// <summary>A server ignores a snapshot from its service if it already has a newer snapshot.</summary>
    /// <remarks>In the first round, the newer snapshot comes from the same service, and in the second round from the leader. Usual bugs: a
    /// server looks up an entry that it has removed; it saves the old snapshot with the new index.</remarks>
    [Scenario(Part = "D", AddedIn = "1.5.0", ChangedIn = "1.8.0")]
    public async Task A_call_of_Snapshot_with_an_old_index_changes_nothing(RaftCluster cluster)
    {
        // By default, a service drops a snapshot that a newer one has overtaken. Here, it passes that snapshot on.
        cluster.HandOverOldSnapshots();
        cluster.SnapshotEvery(commands: 1);
        foreach (var isFromLeader in new[] { false, true })
        {
            // Each service begins a slow snapshot, which the instant snapshots of the next commands overtake.
            cluster.SnapshotWithin(3.Seconds());
            await cluster.AgreeAsync();
            cluster.World.Announce(isFromLeader
                ? "a follower is briefly cut off; services hand over an old snapshot after newer ones, and all servers restart"
                : "services hand over an old snapshot after newer ones, and then all servers restart");
            cluster.SnapshotWithin(TimeSpan.Zero);
            var follower = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
            if (isFromLeader)
                cluster.Isolate(follower);
            await cluster.ProposeToLeadersAsync(commands: 3);
            await cluster.AgreeAsync(cluster.Except(follower));
            cluster.EndFaults();
            // Wait until the slow snapshots have been handed over. The restart then shows what the servers have saved.
            await cluster.PassAsync(4.Seconds());
            cluster.CrashAll();
            cluster.RestartAll();
        }

        await cluster.AgreeAsync();
        await Demand.CompactionAsync(cluster);
    }

    /// <summary>A snapshot without any bytes is saved, sent and applied like any other.</summary>
    /// <remarks>The command <see cref="ServiceState.Clear"/> removes all of the service's data, so its snapshots are then empty. One server
    /// misses these commands, and gets the snapshot from the next leader. Usual bug: a server treats an empty snapshot as a missing
    /// one.</remarks>
    [Scenario(Part = "D", AddedIn = "1.5.0", ChangedIn = "1.8.0")]
    public async Task A_snapshot_can_be_empty(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 1);
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var crashed = cluster.Except(leader)[0];
        crashed.Crash();
        // Propose so many commands that the logs must be shortened. Wait after each burst, because the time limit of Rules.Commit covers
        // only that many commands at once.
        for (var count = 1; count <= Demand.TooManyToSave; count++)
        {
            var proposal = await cluster.ProposeAsync(leader, ServiceState.Clear);
            if (count % Demand.Burst == 0)
                await cluster.CommittedAsync(proposal, Rules.Commit, cluster.Except(crashed));
        }

        // Fails the trial if these servers still have long logs on disk, as they do if they ignore empty snapshots.
        await Demand.ShortLogsAsync(cluster, cluster.Except(crashed));
        // Stop the snapshots, because the next one would have data again, and would rescue a server that ignores the empty snapshot.
        cluster.SnapshotEvery(commands: 0);
        cluster.CrashAll();
        cluster.RestartAll();
        await cluster.AgreeAsync();
    }

    // In each round, one server is taken out while the others commit enough commands to create a snapshot, and must then catch up. In every
    // third round, that server is the leader.
    private static async Task RunOutagesAsync(RaftCluster cluster, Action<RaftServer> remove, Action<RaftServer> bringBack, int rounds)
    {
        cluster.SnapshotEvery(commands: 10);
        await cluster.AgreeAsync();
        for (var round = 0; round < rounds; round++)
        {
            var random = cluster.RandomFor(round);
            // Messages may be lost, and the logs may differ, so the longer time limit for elections applies.
            var leader = await cluster.LeaderAsync(Rules.LongElection);
            var victim = round % 3 == 1 ? leader : cluster.Except(leader)[random.Next(2)];
            using var phase = cluster.World.Announce(victim == leader
                ? "the leader is away while the others get commands and create snapshots"
                : "a follower is away while the others get commands and create snapshots");
            remove(victim);
            await cluster.AgreeAsync(cluster.Except(victim));
            // More commands than lie between two snapshots, so the others' snapshots cover entries that the victim lacks.
            for (var commands = random.Next(12, 25); commands > 0; commands -= 6)
            {
                await cluster.ProposeToLeadersAsync(cluster.Except(victim), Math.Min(commands, 6));
                await cluster.AgreeAsync(cluster.Except(victim));
            }

            cluster.World.Announce("a server returns after the others have committed commands and created snapshots");
            bringBack(victim);
            await cluster.AgreeAsync();
            await CheckSavedStateAsync(cluster);
        }

        await Demand.InstallAsync(cluster);
    }

    // Checks that the saved logs become short although commands keep arriving. SavedStateCheck polls the disks, runs Meanwhile between two
    // polls, and ends a failure's message with Advice. appliedBefore is the leader's last applied index before the stream.
    private static Task CheckUnderLoadAsync(RaftCluster cluster, RaftServer leader, IReadOnlyList<RaftServer> among, int appliedBefore)
    {
        return new SavedStateCheck(cluster) { Advice = AdviceFor, Meanwhile = ProposeAsync }.RunAsync(among);

        async Task ProposeAsync()
        {
            await cluster.ProposeToLeadersAsync([leader], commands: 1);
            await cluster.PassAsync(BetweenCommands);
        }

        // A server that has applied less than nine tenths of the commands (a heuristic) is stuck, and its long log is only a symptom. The
        // 200 in the text is Demand.TooManyToSave. If that constant changes, change the 180 and the 200 too.
        string AdviceFor(RaftServer server)
        {
            var applied = Math.Max(0, server.LastApplied - appliedBefore);
            return applied < 180
                ? $"{server} has applied only {applied} of the last 200 commands, so it can't compact its log; first find out why it is stuck"
                : $"look at the last save of {server}";
        }
    }

    // Fails the trial if a saved state stays above Rules.SavedState. It waits first, because a service may still be creating a snapshot.
    private static async Task CheckSavedStateAsync(RaftCluster cluster)
    {
        await cluster.PassAsync(Waits.InFlight);
        await new SavedStateCheck(cluster).RunAsync(cluster.Servers);
    }
}
