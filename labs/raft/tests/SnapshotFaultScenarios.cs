namespace Labs.RaftLab.Tests;

/// <summary>Part D: crashes, delays and other faults while servers create, send and install snapshots (section 7 of the Raft
/// paper).</summary>
/// <remarks>
/// <para>Each server runs a <i>service</i>, the test's state machine, which executes commands and hands snapshots to its server. The
/// cluster checks throughout that no command is skipped, no service goes back to an older state, and each snapshot holds the state at its
/// index. So most scenarios only stage a fault, in rounds like this:</para>
/// <list type="number">
/// <item>A follower is cut off until it needs a snapshot. It returns, and crashes while it installs the snapshot.</item>
/// <item>It restarts, and meets only one other server. <c>AgreeAsync</c> demands that the two apply a new command, which exposes a
/// loss.</item>
/// </list>
/// <para>A server without snapshots would pass those checks, so a final call of <see cref="Demand"/> forces it to use one. There are three
/// servers unless the attribute says otherwise. Numbers in parentheses are sections of the paper.</para>
/// <para>Counts and delays are heuristics, unless a comment gives a condition. A wrong delay usually fails nothing, but misses the
/// bug.</para>
/// </remarks>
public sealed class SnapshotFaultScenarios
{
    // The actions at which a crash can be planned. Callback is a call to the service, and null matches any action.
    private static readonly EffectKind?[] Kinds = [EffectKind.Save, EffectKind.Callback, EffectKind.Reply, EffectKind.Send, null];

    /// <summary>A server that crashes while it installs a snapshot has matching state and snapshot on its disk, and still has everything
    /// that it confirmed (7, figure 13).</summary>
    /// <remarks>In the last rounds, the server has voted for the leader, and is asked for another vote after the crash. Usual bugs: a
    /// server saves state and snapshot one after the other; it passes the snapshot to the service but doesn't save it; it replies before it
    /// saves; it saves the snapshot without its vote.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_server_that_crashes_while_it_installs_a_snapshot_has_all_of_it_or_nothing(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 5);
        await cluster.AgreeAsync();
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var victim = cluster.Except(leader)[random.Next(2)];
            // Announce names the phase that a report quotes. With "using", the phase ends with this round at the latest.
            using var phase = cluster.World.Announce("a follower is cut off while the others get commands and create snapshots");
            cluster.Isolate(victim);
            await cluster.ProposeAsync(leader, random.Next(10, 16));
            await cluster.AgreeAsync(cluster.Except(victim));

            cluster.World.Announce("a follower that has missed snapshots returns, may crash, and then meets only one other server");
            // CrashAt(kind, n, boundary) plans a crash just before or after the server's nth next action of that kind. Even rounds aim at
            // the installation: the follower's next saves are for a new term, the snapshot, and the entries after it.
            if (round % 2 == 0)
                victim.CrashAt(EffectKind.Save, random.Next(1, 4), Boundary.After);
            else
                victim.CrashAt(Kinds[random.Next(Kinds.Length)], random.Next(1, 5), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            cluster.Reconnect(victim);
            await cluster.PassUntilAsync(800.Milliseconds(), () => !victim.IsUp);
            victim.Node.CancelPlannedCrash();
            victim.Restart();
            var other = cluster.Except(victim)[random.Next(2)];
            cluster.ConnectOnly([victim, other]);
            await cluster.AgreeAsync([victim, other]);
            cluster.EndFaults();
        }

        for (var round = 0; round < 2; round++)
            await VoteBeforeSnapshotAsync(cluster, voterIndex: round);

        await cluster.ConvergeAsync();
        await Demand.InstallAsync(cluster);
        cluster.World.Announce("a follower is down and misses a large snapshot; it restarts, and crashes again after one or two replies");
        await CrashBetweenChunksAsync(cluster);
    }

    /// <summary>A server that crashes while its service creates a snapshot restarts without a gap between the snapshot and the log
    /// (7).</summary>
    /// <remarks>In the last rounds, the server votes before it saves the snapshot, and is asked for another vote after the crash. Usual
    /// bugs: a server removes entries and saves its log before it saves the snapshot; after a restart, the service gets commands from index
    /// 1, or none before the next election; a server saves its snapshot without its vote.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_server_that_crashes_around_a_snapshot_has_no_gap_in_its_log(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 3);
        await cluster.AgreeAsync();
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var victim = cluster.Draw(random, 1)[0]; // Any one server, perhaps the leader.
            using var phase = cluster.World.Announce("a server may crash around a save or an Apply, while services create snapshots");
            for (var crash = 0; crash < 2; crash++)
            {
                var kind = random.Next(3) == 0 ? EffectKind.Callback : EffectKind.Save;
                victim.CrashAt(kind, random.Next(1, 8), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
                await cluster.ProposeToLeadersAsync([leader], random.Next(4, 9));
                await cluster.PassUntilAsync(300.Milliseconds(), () => !victim.IsUp);
                victim.Restart();
                await cluster.PassAsync(random.Between(1.Milliseconds(), 50.Milliseconds()));
            }

            cluster.EndFaults();
            await cluster.AgreeAsync();
        }

        for (var round = 0; round < 4; round++)
            await VoteDuringSnapshotAsync(cluster, voterIndex: round % 2);

        await cluster.ConvergeAsync();
        await Demand.RestoreAsync(cluster);
    }

    /// <summary>A follower that gets a snapshot of entries that it already has keeps the entries after the snapshot, because the leader may
    /// have counted them towards a majority (7: 'retain log entries following it').</summary>
    /// <remarks>For example, a follower has entries 1 to 12, but its replies are slow, so the leader sends it a snapshot of 1 to 8. The
    /// replies then arrive, and commit 9 to 12. Usual bugs: installing a snapshot discards the whole log, either always or if the snapshot
    /// ends in an earlier term than the leader's; installing a snapshot sets the commit index or lastApplied back.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Entries_after_a_snapshot_are_kept(RaftCluster cluster)
    {
        // Services also pass on a snapshot that a newer one has overtaken, instead of dropping it.
        cluster.HandOverOldSnapshots();
        cluster.SnapshotEvery(commands: 4);
        await cluster.AgreeAsync();
        for (var round = 0; round < 7; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var followers = cluster.Except(leader);
            // Both helpers delay the replies of "slow" until it is sent a snapshot. They cut off "absent", so later commits need "slow".
            var (slow, absent) = random.Next(2) == 0 ? (followers[0], followers[1]) : (followers[1], followers[0]);
            if (round % 2 == 0)
            {
                cluster.World.Announce("both followers reply late while services create snapshots; the faster one is then cut off");
                await SlowFollower.AnswerLateAsync(cluster, random, leader, slow, absent);
            }
            else
            {
                cluster.World.Announce("a follower replies late while each snapshot takes 150 ms; the other follower is then cut off");
                await SlowFollower.AnswerSlowlyAsync(cluster, random, leader, slow, absent);
            }

            cluster.World.Announce(
                "the leader is cut off after a follower's late replies, and returns when the others have committed a command");
            cluster.ConnectOnly([slow, absent]);
            await cluster.AgreeAsync([slow, absent]);
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }

        cluster.World.Announce(
            "a follower misses a command; after all restart, both followers reply late, and the new leader is then cut off");
        await SlowFollower.AnswerInNextTermAsync(cluster);
        await Demand.InstallAsync(cluster);
    }

    /// <summary>Snapshots and entries that arrive twice, or seconds after newer ones, never take a server back to an older state, and never
    /// depose a newer leader (7).</summary>
    /// <remarks>Usual bugs: an older snapshot replaces a newer one, especially after a restart, when the server doesn't know what is
    /// committed; a server keeps refusing an AppendEntries that begins before its snapshot, or writes the entries to wrong indexes; a
    /// leader follows the sender of any snapshot, even a sender from an old term.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Duplicated_and_late_snapshots_undo_nothing(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 4);
        await cluster.AgreeAsync();
        cluster.World.Announce(
            "a leader's messages to a follower that missed a snapshot take 5 s; meanwhile, the other servers crash in turn");
        // The snapshot arrives when its receiver leads in a newer term. The receiver must keep leading.
        await LateSnapshots.SendToNextLeaderAsync(cluster);
        cluster.World.Announce("a follower's replies are lost for a while, as it gets commands and its service may create snapshots");
        // The leader hears no replies, and so resends entries that the follower's own snapshot already covers.
        await LateSnapshots.SendCoveredEntriesAsync(cluster);
        cluster.World.Announce(
            "newer messages overtake the entries and snapshots for a follower, which then meets only the other follower");
        // Negative keys give these rounds other random numbers than the ten rounds below.
        for (var round = 0; round < 4; round++)
            await LateSnapshots.SendLateAsync(cluster, cluster.RandomFor(-1 - round), withRestart: false);
        cluster.World.Announce(
            "newer messages overtake the entries and snapshots for a follower, which restarts and then meets only the other follower");
        for (var round = 4; round < 7; round++)
            await LateSnapshots.SendLateAsync(cluster, cluster.RandomFor(-1 - round), withRestart: true);
        cluster.World.Announce("messages arrive twice or late, while services create snapshots and one server after the other is cut off");
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(perMille: random.Next(200, 600));
            var isolated = cluster.Draw(random, 1)[0];
            cluster.Isolate(isolated);
            for (var i = 0; i < 4; i++)
            {
                await cluster.ProposeToLeadersAsync(random.Next(2, 5));
                await cluster.PassAsync(random.Between(20.Milliseconds(), 300.Milliseconds()));
            }

            cluster.Reconnect(isolated);
            for (var i = 0; i < 3; i++)
            {
                await cluster.PassAsync(random.Between(50.Milliseconds(), 600.Milliseconds()));
                await cluster.ProposeToLeadersAsync(random.Next(1, 4));
            }
        }

        await cluster.ConvergeAsync();
        await Demand.InstallAsync(cluster);
        cluster.World.Announce("a follower's replies are lost for a while, and only the leader's service creates a snapshot");
        await SlowFollower.AnswerNothingAsync(cluster);
    }

    /// <summary>The leader sends a large snapshot only to a server that needs it, and only once (7).</summary>
    /// <remarks>The test can't tell which messages are snapshots, so it makes them large and counts all bytes sent. Usual bugs: the leader
    /// sends its snapshot with each heartbeat, even to a follower that already has it; it sends a snapshot although its log has the missing
    /// entries; a refusal that arrives late sets nextIndex back.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_snapshot_is_sent_only_once_and_only_if_needed(RaftCluster cluster)
    {
        const int snapshotBytes = 20_000;
        cluster.SnapshotEvery(commands: 10, snapshotBytes);
        await cluster.AgreeAsync();
        for (var round = 0; round < 4; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var isolated = cluster.Except(leader)[cluster.RandomFor(round).Next(2)];
            using var phase = cluster.World.Announce("a follower is cut off, misses 25 commands and their snapshots, and returns");
            cluster.Isolate(isolated);
            var last = await cluster.ProposeAsync(leader, commands: 25);
            await cluster.CommittedAsync(last, Rules.Commit, cluster.Except(isolated));
            var before = cluster.Network.Bytes;
            cluster.Reconnect(isolated);
            await cluster.AgreeAsync();
            // A follower that returns in a newer term refuses the snapshot and deposes the leader. The next leader must send it again.
            var senders = cluster.LastLedTerm > last.Term ? 2 : 1;
            // The limit is five snapshots' worth of bytes for each sender. The texts of SnapshotOnce and NeedlessSnapshot quote this
            // scenario's sizes, so change them together.
            Rules.SnapshotOnce.Times(senders * snapshotBytes).Check(
                cluster.World, cluster.Network.Bytes - before, "bytes to catch up with a snapshot of 20,000 bytes");

            cluster.World.Announce("all servers are up to date, and get 12 more commands without faults");
            before = cluster.Network.Bytes;
            for (var i = 0; i < 12; i++)
                await cluster.AgreeAsync();
            // A heuristic limit of 80,000 bytes: room for ordinary traffic, but not for a snapshot with each command.
            Rules.NeedlessSnapshot.Times(4 * snapshotBytes).Check(
                cluster.World, cluster.Network.Bytes - before, "bytes for 12 commands that need no snapshot");
            cluster.World.Announce("a follower is cut off and misses one command; it returns while the leader is paused");
            await CatchUpFromLogAsync(cluster, snapshotBytes);
            cluster.SnapshotEvery(commands: 10, snapshotBytes);
        }

        cluster.World.Announce("a follower is down and misses a command; its first replies to the next leader are 1.5 s late");
        await RefuseLateAsync(cluster, snapshotBytes);
        await Demand.InstallAsync(cluster);
    }

    /// <summary>A former leader whose uncommitted entries go beyond the others' snapshot removes all of these entries (7, figure 13, step
    /// 7).</summary>
    /// <remarks>Usual bugs: a leader never sends a snapshot to a follower with a long log, and the follower refuses all entries forever; a
    /// follower keeps the entries after the snapshot's index without comparing terms.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_snapshot_replaces_a_long_uncommitted_tail(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 5);
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var cutOff = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(cutOff);
            using var phase = cluster.World.Announce(
                "a leader is cut off and gets many commands; it returns when the others have created snapshots");
            cluster.Isolate(cutOff);
            await cluster.PassAsync(Waits.InFlight); // Messages that were sent before the cut arrive.
            await cluster.ProposeToLeadersAsync([cutOff], random.Next(25, 40));
            await cluster.AgreeAsync(others);
            var leader = await cluster.LeaderAsync(Rules.Election, others);
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader, random.Next(6, 15)), Rules.Commit, others);
            await cluster.PassAsync(Waits.InFlight); // The services finish their snapshots.

            // Usually, cut off the new leader as the old one returns. The third server then leads, and must find where the logs differ.
            if (random.Next(4) > 0)
            {
                cluster.ConnectOnly(cluster.Except(leader));
                await cluster.AgreeAsync(cluster.Except(leader));
            }

            cluster.EndFaults();
            await cluster.AgreeAsync();
        }

        cluster.World.Announce("a leader is cut off and gets 20 commands; the others create a snapshot of their whole log, and it returns");
        await ReplaceTailWithoutEntriesAsync(cluster);
        await Demand.InstallAsync(cluster);
    }

    /// <summary>All servers agree on one log while the connected majority keeps changing, servers crash, and snapshots replace the
    /// beginning of each log (5.4, 7).</summary>
    /// <remarks>Usual bugs: any bug of replication or persistence (parts B and C); index arithmetic that expects the log to begin at 1; a
    /// leader that sends one snapshot at a time, so that a follower that is down holds up all others.</remarks>
    [Scenario(Part = "D", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Alternating_majorities_agree_through_snapshots(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 5);
        await cluster.AgreeAsync();
        cluster.World.Announce("two followers crash in turn and miss snapshots; only the second one restarts");
        await CatchUpWithoutTheOtherAsync(cluster);
        cluster.World.Announce("the connected servers keep changing, while servers crash and services create snapshots");
        // Each turn connects another set of servers, usually a bare majority without the leader, and proposes a few commands.
        var rotation = new Rotation(cluster, withCrashes: true);
        for (var round = 0; round < 50; round++)
            await rotation.TurnAsync(round);
        await cluster.ConvergeAsync();
        await Demand.InstallAsync(cluster);
    }

    /// <summary>All servers agree within seconds after a random mix of all faults, while services create snapshots (5.3 to 5.6,
    /// 7).</summary>
    [Scenario(Part = "D", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Snapshots_survive_a_storm(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 5);
        await cluster.AgreeAsync();
        cluster.World.Announce("leaders get commands and services create snapshots during a random mix of faults");
        var faults = cluster.Faults();
        for (var round = 1; round <= 40; round++)
        {
            // InjectAsync also lets time pass. Negative keys give the commands other random numbers than the faults.
            await faults.InjectAsync(cluster.RandomFor(round));
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(-round).Next(4));
        }

        cluster.World.Announce("all faults end, and the last late messages arrive");
        cluster.EndFaults();
        await cluster.PassAsync(Waits.LateMessages);
        await cluster.ConvergeAsync();
        await Demand.CompactionAsync(cluster);
    }

    // The new leader's snapshot covers its whole log, so no conflicting entry follows that would remove the former leader's uncommitted
    // tail. Only installing the snapshot can remove it. The tail's commands, of 200 bytes each, must together exceed Rules.SavedState, so
    // that a server that keeps them fails the check of its disk in Demand.ShortLogsAsync.
    private static async Task ReplaceTailWithoutEntriesAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 1);
        cluster.SnapshotWithin(TimeSpan.Zero);
        var cutOff = await cluster.LeaderAsync(Rules.Election);
        cluster.Isolate(cutOff);
        for (var i = 0; i < 20; i++)
            await cutOff.ProposeAsync(cluster.NextCommand(200));
        var last = await cluster.AgreeAsync(cluster.Except(cutOff));
        cluster.Reconnect(cutOff);
        await cluster.CommittedAsync(last, Rules.CatchUp, cluster.Servers, "a former leader to apply the command that it missed");
        await Demand.ShortLogsAsync(cluster, [cutOff], server =>
            $"{server} had uncommitted entries beyond the leader's snapshot, with another term at the snapshot's last index; "
            + "does it compare these terms, discard its whole log, and save that (figure 13, step 7)?");
    }

    // Catches a server that loses its vote when it saves its service's snapshot. A follower votes while its service is still creating a
    // snapshot, saves the snapshot, and crashes. Then the third server, which was paused during the election, wakes up and asks for a vote
    // in the same term. A second vote would give that term two leaders. voterIndex (0 or 1) picks the follower.
    private static async Task VoteDuringSnapshotAsync(RaftCluster cluster, int voterIndex)
    {
        cluster.SnapshotEvery(commands: 1);
        cluster.SnapshotWithin(1500.Milliseconds());
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (voter, sleeper) = (cluster.Except(leader)[voterIndex], cluster.Except(leader)[1 - voterIndex]);
        using var phase = cluster.World.Announce(
            "the leader restarts while services create snapshots; a follower then crashes, and meets only a server that was paused");
        cluster.Isolate(sleeper);
        // Let the messages in flight arrive, so that the sleeper finds no heartbeat waiting when it resumes.
        await cluster.PassAsync(2.Milliseconds());
        sleeper.Node.Pause();
        leader.Crash();
        leader.Restart();
        await cluster.LeaderAsync(Rules.Election, [leader, voter]);
        // Let the voter's service finish its snapshot.
        await cluster.PassAsync(1500.Milliseconds());
        voter.Crash();
        cluster.ConnectOnly(voter, sleeper);
        voter.Restart();
        sleeper.Node.Resume();
        // The sleeper's election timer is overdue, so it asks for the vote now.
        await cluster.PassAsync(600.Milliseconds());
        cluster.EndFaults();
    }

    // Catches a server that loses its vote when it saves the leader's snapshot. A follower that was down votes for the leader, gets a
    // snapshot that covers the leader's whole log, and crashes. Then the third server, which was paused during the election, wakes up and
    // asks for a vote in the same term. voterIndex (0 or 1) picks the follower.
    private static async Task VoteBeforeSnapshotAsync(RaftCluster cluster, int voterIndex)
    {
        cluster.SnapshotEvery(commands: 1);
        cluster.SnapshotWithin(TimeSpan.Zero);
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (voter, sleeper) = (cluster.Except(leader)[voterIndex], cluster.Except(leader)[1 - voterIndex]);
        using var phase = cluster.World.Announce(
            "a follower misses a snapshot, returns for an election and crashes; then it meets only a server that was paused");
        voter.Crash();
        var last = await cluster.ProposeAsync(leader, commands: 2);
        await cluster.CommittedAsync(last, Rules.Commit, [leader, sleeper]);
        cluster.Isolate(sleeper);
        await cluster.PassAsync(2.Milliseconds());
        sleeper.Node.Pause();
        leader.Crash();
        // A clock at a tenth of its speed (the drift is in parts per million) keeps the voter from starting an election that it can't win.
        voter.ClockDrift = -900_000;
        voter.Restart();
        leader.Restart();
        await cluster.PassUntilAsync(5.Seconds(), () => voter.LastApplied >= last.Index);
        voter.Crash();
        cluster.ConnectOnly(voter, sleeper);
        voter.Restart();
        sleeper.Node.Resume();
        await cluster.PassAsync(600.Milliseconds());
        // Timers that were set under the slow clock would stay slow. The crash discards them, and EndFaults restarts the voter.
        voter.Crash();
        cluster.EndFaults();
    }

    // A follower lacks a command, so it refuses a new leader's first heartbeat. The refusal arrives only after the follower has caught up,
    // and must not make the leader send a snapshot.
    private static async Task RefuseLateAsync(RaftCluster cluster, int snapshotBytes)
    {
        // Commits a command while the follower is down, and forces an election. The follower is still down afterwards.
        var (leader, follower) = await cluster.LeaveBehindAsync();
        // The delay avoids multiples of the usual heartbeat interval of 100 ms, because a newer reply that arrived at the same time would
        // repair nextIndex.
        cluster.Network.SetLatency(follower.Node, leader.Node, 1510.Milliseconds(), 1590.Milliseconds());
        follower.Restart();
        await cluster.PassAsync(150.Milliseconds());
        cluster.EndFaults();
        await cluster.ProposeToLeadersAsync([leader], commands: 12);
        await cluster.PassAsync(500.Milliseconds());
        // A correct leader may wait for the late reply before it sends the commands. The follower may then really need a snapshot.
        var isUpToDate = cluster.Servers.All(server => server.LastApplied == cluster.LastCommitted);
        var before = cluster.Network.Bytes;
        await cluster.PassAsync(2.Seconds());
        if (isUpToDate)
            Rules.NeedlessSnapshot.Times(snapshotBytes).Check(cluster.World, cluster.Network.Bytes - before, "bytes after a late refusal");
    }

    // Two followers need a snapshot, and the first stays down. That must not keep the second from catching up.
    private static async Task CatchUpWithoutTheOtherAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var behind = cluster.Except(leader).Take(2).ToList();
        foreach (var server in behind)
        {
            server.Crash();
            await cluster.ProposeToLeadersAsync([leader], commands: 12);
            // Give the services time to create snapshots, and the leader time to try sending its snapshot to the crashed server.
            await cluster.PassAsync(500.Milliseconds());
        }

        behind[1].Restart();
        await cluster.AgreeAsync(cluster.Except(behind[0]));
        cluster.EndFaults();
    }

    // A follower lacks one command. The next leader still has that command in its log, so it must not send a snapshot, although it first
    // has to find out where the follower's log ends.
    private static async Task CatchUpFromLogAsync(RaftCluster cluster, int snapshotBytes)
    {
        cluster.SnapshotEvery(commands: 0);
        await cluster.PassAsync(Waits.InFlight); // A service may still be creating a snapshot.
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        cluster.Isolate(follower);
        await cluster.AgreeAsync(cluster.Except(follower));
        leader.Node.Pause();
        cluster.Reconnect(follower);
        var before = cluster.Network.Bytes;
        await cluster.AgreeAsync(cluster.Except(leader));
        Rules.NeedlessSnapshot.Times(snapshotBytes).Check(
            cluster.World, cluster.Network.Bytes - before, "bytes to catch up with one command");
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    // A leader may send a large snapshot in chunks, so crash the follower after its first or second reply. The slow link lets the follower
    // restart before the next chunk arrives, having forgotten any chunks that it kept only in memory.
    private static async Task CrashBetweenChunksAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(commands: 5, bytes: 10_000);
        for (var replies = 1; replies <= 2; replies++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var victim = cluster.Except(leader)[0];
            victim.Crash();
            await cluster.ProposeToLeadersAsync([leader], commands: 6);
            await cluster.AgreeAsync(cluster.Except(victim));
            cluster.Network.SetLatency(leader.Node, victim.Node, 20.Milliseconds(), 20.Milliseconds());
            victim.Restart();
            victim.CrashAt(EffectKind.Reply, replies, Boundary.After);
            await cluster.PassUntilAsync(800.Milliseconds(), () => !victim.IsUp);
            victim.Node.CancelPlannedCrash();
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }
}
