namespace Labs.RaftLab.Tests;

/// <summary>Part D: snapshots that arrive while a server is applying commands, and snapshots that nobody needs (section 7 of the Raft
/// paper).</summary>
/// <remarks>
/// <para>A leader knows a follower's progress only from its replies. If the replies are late, the leader may send a snapshot to a follower
/// that is already applying the same commands. The first scenario checks that such a snapshot does no harm. The second checks that a
/// follower which has caught up gets no snapshot at all.</para>
/// <para>There are three servers. Each server runs a <i>service</i>, the test's state machine, which executes commands and hands snapshots
/// to its server. The cluster checks throughout that no service skips a command or goes back to an older state. A server without snapshots
/// would pass those checks, so a final call of <see cref="Demand"/> forces it to use one.</para>
/// <para>The counts and delays are heuristics, and a wrong value usually fails nothing, but misses the race.</para>
/// </remarks>
public sealed class SnapshotRaceScenarios
{
    // What a follower needs when it returns: only entries of the leader's log, or a snapshot.
    private enum Missed
    {
        Entries,
        Snapshots,
    }

    private enum Fault
    {
        LateReplies,
        Restart,
    }

    /// <summary>A server that gets a snapshot while it is still applying earlier commands never goes back to an older state.</summary>
    /// <remarks>
    /// <para>In even rounds, a returning follower gets a backlog of entries. Its replies are late, so the leader shortens its log before it
    /// learns of the follower's progress, and sends a snapshot. In odd rounds, the follower needs a snapshot from the start, and each
    /// request arrives twice, with new commands in between.</para>
    /// <para>Usual bugs: a loop applies committed entries one by one, with awaits in between, and ignores a newer snapshot; a server
    /// compares a snapshot with lastApplied, waits for its disk, and then installs the snapshot; a leader mistakes a reply to an older
    /// snapshot for a reply to its newest snapshot.</para>
    /// </remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_snapshot_between_commands_undoes_nothing(RaftCluster cluster)
    {
        // Snapshots take no time, so each one shortens the leader's log as soon as its last command is applied.
        cluster.SnapshotWithin(TimeSpan.Zero);
        await cluster.AgreeAsync();
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var lagging = cluster.Except(leader)[random.Next(2)];
            var missed = round % 2 == 0 ? Missed.Entries : Missed.Snapshots;
            // Names the phase that a failure report quotes, until the end of this round.
            using var phase = cluster.World.Announce(missed == Missed.Entries
                ? "a follower misses commands; it returns with slow replies, while more commands and snapshots follow"
                : "a follower misses commands and snapshots; it returns while requests arrive twice and more commands follow");
            cluster.Isolate(lagging);
            cluster.SnapshotEvery(missed == Missed.Entries ? 0 : 4);
            // The backlog. A longer one keeps the follower busy for longer, but Rules.Commit covers at most 25 commands at once.
            var last = await cluster.ProposeAsync(leader, random.Next(18, 24));
            await cluster.CommittedAsync(last, Rules.Commit, cluster.Except(lagging));
            cluster.SnapshotEvery(commands: 4);
            var stateSizeBefore = lagging.Node.PersistedSize;
            if (missed == Missed.Entries)
                cluster.Network.SetLatency(lagging.Node, leader.Node, 15.Milliseconds(), 25.Milliseconds());
            else
                cluster.Profile = Networks.TwiceAtOnce;
            // The race in an even round:
            // 1. The follower returns and saves the backlog, which ends the wait below. Its reply will be in flight for 15 to 25 ms.
            // 2. The leader gets a command each millisecond, commits it with the third server, and creates a snapshot after every four.
            // 3. The leader has not seen the reply yet, so it sends a snapshot to the follower, which may still be applying the backlog.
            // So keep the time between two snapshots well below the reply's delay, and let the 30 ms of commands outlast that delay.
            cluster.Reconnect(lagging);
            await cluster.PassUntilAsync(300.Milliseconds(), () => lagging.Node.PersistedSize != stateSizeBefore);
            for (var i = 0; i < 30; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], commands: 1);
                await cluster.PassAsync(1.Milliseconds());
            }

            await cluster.PassAsync(50.Milliseconds());
            // Stop the snapshots, because a newer one would rescue a server that is stuck, and so hide its bug.
            cluster.SnapshotEvery(commands: 0);
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }

        await Demand.InstallAsync(cluster);
    }

    /// <summary>The leader sends no snapshot to servers that are up to date, even after late and lost replies, elections and
    /// restarts.</summary>
    /// <remarks>The test can't tell which messages are snapshots, so it makes them large and counts the bytes that the group sends. Usual
    /// bugs: a new leader first sends its snapshot to every follower, or does so if its log is empty; a late or lost reply sets nextIndex
    /// back.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Servers_that_are_up_to_date_get_no_snapshot(RaftCluster cluster)
    {
        const int snapshotBytes = 20_000;
        cluster.SnapshotWithin(TimeSpan.Zero);
        cluster.SnapshotEvery(commands: 5, snapshotBytes);
        await cluster.AgreeAsync();
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var fault = round % 2 == 0 ? Fault.LateReplies : Fault.Restart;
            using var phase = cluster.World.Announce(fault == Fault.LateReplies
                ? "services create snapshots while some replies are late; then bytes are counted without new commands"
                : "services create snapshots; then a server restarts, and bytes are counted without new commands");
            if (fault == Fault.LateReplies)
                cluster.Profile = Networks.SomeAnswersLate;
            // Propose 25 commands. In a round with a restart, stop instead at a multiple of 5, so that the last snapshot covers the whole
            // log. For example, if the log ends at index 27, the loop starts at 2, and its 23 commands end at index 50.
            for (var i = fault == Fault.LateReplies ? 0 : cluster.LastCommitted % 5; i < 25; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], commands: 1);
                await cluster.PassAsync(20.Milliseconds());
            }

            cluster.Profile = cluster.Reliable;
            await cluster.PassAsync(300.Milliseconds());
            // A correct leader may wait for a late reply before it sends more commands. That follower may then really need a snapshot, so
            // the bytes count only if all servers are up to date.
            var isUpToDate = cluster.Servers.All(server => server.LastApplied == cluster.LastCommitted);
            var bytesBefore = cluster.Network.Bytes;
            if (fault == Fault.Restart)
            {
                var restarted = random.Next(2) == 0 ? leader : cluster.Except(leader)[0];
                restarted.Crash();
                restarted.Restart();
                await cluster.LeaderAsync(Rules.Election);
            }

            await cluster.PassAsync(2.Seconds());
            // The limit is 20,000 bytes, so a single snapshot exceeds it. Students read this limit and the 60,000 bytes below in the text
            // of Rules.NeedlessSnapshot, so update that text if you change either.
            if (isUpToDate)
                Rules.NeedlessSnapshot.Times(snapshotBytes).Check(
                    cluster.World, cluster.Network.Bytes - bytesBefore, "bytes for servers that are up to date");
        }

        // Last phase: about two heartbeats to each follower are lost. On this network, a call over a cut link can take 7 s to fail, and the
        // leader may react only then. So count the bytes for 8 s, with a higher limit for that many heartbeats.
        await cluster.AgreeAsync();
        var lastLeader = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("the leader is cut off for 200 ms; then bytes are counted for 8 s without commands");
        cluster.Isolate(lastLeader);
        await cluster.PassAsync(200.Milliseconds());
        cluster.Reconnect(lastLeader);
        var bytesAtReconnect = cluster.Network.Bytes;
        await cluster.PassAsync(8.Seconds());
        Rules.NeedlessSnapshot.Times(3 * snapshotBytes).Check(
            cluster.World, cluster.Network.Bytes - bytesAtReconnect, "bytes for servers that missed only heartbeats");
        await Demand.CompactionAsync(cluster);
    }
}
