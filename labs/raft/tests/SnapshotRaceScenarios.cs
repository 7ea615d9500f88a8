namespace Labs.RaftLab.Tests;

/// <summary>Part D: snapshots that arrive while a server applies commands, and snapshots that are not needed (the paper's section
/// 7).</summary>
public sealed class SnapshotRaceScenarios
{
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
    /// <remarks>In other rounds, the server gets a snapshot twice, with new commands in between. Usual bugs: a loop applies committed
    /// entries one by one, with awaits in between, and ignores a newer snapshot; a server compares a snapshot with lastApplied, waits for
    /// its disk, and then installs the snapshot; a leader takes a reply to an older snapshot for a reply to its newest one.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_snapshot_between_commands_undoes_nothing(RaftCluster cluster)
    {
        cluster.SnapshotWithin(TimeSpan.Zero);
        await cluster.AgreeAsync();
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var away = cluster.Except(leader)[random.Next(2)];
            var missed = round % 2 == 0 ? Missed.Entries : Missed.Snapshots;
            using var story = cluster.World.Announce(missed == Missed.Entries
                ? "a follower misses commands; it returns with slow replies, while more commands and snapshots follow"
                : "a follower misses commands and snapshots; it returns while requests arrive twice and more commands follow");
            cluster.Isolate(away);
            cluster.SnapshotEvery(missed == Missed.Entries ? 0 : 4);
            var last = await cluster.ProposeAsync(leader, random.Next(18, 24));
            await cluster.CommittedAsync(last, Rules.Commit, cluster.Except(away));
            cluster.SnapshotEvery(4);
            var size = away.Node.PersistedSize;
            if (missed == Missed.Entries)
                cluster.Network.SetLatency(away.Node, leader.Node, 15.Milliseconds(), 25.Milliseconds());
            else
                cluster.Profile = Networks.TwiceAtOnce;
            cluster.Reconnect(away);
            await cluster.PassUntilAsync(300.Milliseconds(), () => away.Node.PersistedSize != size);
            for (var i = 0; i < 30; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], 1);
                await cluster.PassAsync(1.Milliseconds());
            }

            await cluster.PassAsync(50.Milliseconds());
            // A newer snapshot would help a server that is stuck.
            cluster.SnapshotEvery(0);
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }

        await Demand.InstallAsync(cluster);
    }

    /// <summary>The leader sends no snapshot to servers that lack nothing, even after late and lost replies, elections and
    /// restarts.</summary>
    /// <remarks>Usual bugs: a new leader first sends its snapshot to every follower, or does so if its log is empty; a late or lost reply
    /// sets nextIndex back.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Servers_that_are_up_to_date_get_no_snapshot(RaftCluster cluster)
    {
        const int size = 20_000;
        cluster.SnapshotWithin(TimeSpan.Zero);
        cluster.SnapshotEvery(5, size);
        await cluster.AgreeAsync();
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var fault = round % 2 == 0 ? Fault.LateReplies : Fault.Restart;
            using var story = cluster.World.Announce(fault == Fault.LateReplies
                ? "services create snapshots while some replies are late; then bytes are counted without new commands"
                : "services create snapshots; then a server restarts, and bytes are counted without new commands");
            if (fault == Fault.LateReplies)
                cluster.Profile = Networks.SomeAnswersLate;
            // Before a restart, the snapshot covers the whole log.
            for (var i = fault == Fault.LateReplies ? 0 : cluster.LastCommitted % 5; i < 25; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], 1);
                await cluster.PassAsync(20.Milliseconds());
            }

            cluster.Profile = cluster.Reliable;
            await cluster.PassAsync(300.Milliseconds());
            // A leader that waits for a late reply has not sent all commands to that server, which may then need a snapshot.
            var isUpToDate = cluster.Servers.All(server => server.LastApplied == cluster.LastCommitted);
            var before = cluster.Network.Bytes;
            if (fault == Fault.Restart)
            {
                var restarted = random.Next(2) == 0 ? leader : cluster.Except(leader)[0];
                restarted.Crash();
                restarted.Restart();
                await cluster.LeaderAsync(Rules.Election);
            }

            await cluster.PassAsync(2.Seconds());
            if (isUpToDate)
                Rules.NeedlessSnapshot.Times(size).Check(
                    cluster.World, cluster.Network.Bytes - before, "bytes for servers that are up to date");
        }

        // Two heartbeats to each server are lost. The leader learns of it up to 7 s later.
        await cluster.AgreeAsync();
        var last = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("the leader is cut off for 200 ms; then bytes are counted for 8 s without commands");
        cluster.Isolate(last);
        await cluster.PassAsync(200.Milliseconds());
        cluster.Reconnect(last);
        var bytes = cluster.Network.Bytes;
        await cluster.PassAsync(8.Seconds());
        Rules.NeedlessSnapshot.Times(3 * size).Check(
            cluster.World, cluster.Network.Bytes - bytes, "bytes for servers that missed only heartbeats");
        await Demand.CompactionAsync(cluster);
    }
}
