namespace Labs.RaftLab.Tests;

/// <summary>Makes a Raft leader send a follower a snapshot of entries that the follower already has, by delaying or losing its
/// replies.</summary>
/// <remarks>
/// <para>For example, a follower has entries 1 to 12, but its confirmations are still in flight. The leader believes that it lags, and
/// sends a snapshot of 1 to 8. The follower must keep 9 to 12, because the leader will commit them when the confirmations arrive. If it
/// drops them, a committed command can be lost, which the cluster's background checks detect.</para>
/// <para>There are three servers: the leader, the <i>slow</i> follower, and the <i>absent</i> follower. The absent follower confirms enough
/// entries for a snapshot, and is then cut off, so that later commits depend on the slow follower alone. Replies that are already in flight
/// survive that cut. Only replies are delayed; the leader's requests stay fast.</para>
/// <para>Nothing here verifies that such a snapshot was sent, so a wrong delay silently disarms the test. In
/// <c>Entries_after_a_snapshot_are_kept</c>, it catches solutions in which a snapshot discards the later entries, or takes the service back
/// to an older state.</para>
/// </remarks>
internal static class SlowFollower
{
    /// <summary>Makes a late reply commit entries after the follower has been sent an older snapshot.</summary>
    /// <remarks>Both followers get the first 8 commands, but only the slow follower gets the rest. The leader hears from the absent
    /// follower first, commits the 8 commands, and sends the slow follower a snapshot. Then the slow follower's replies arrive, and
    /// complete a majority for the rest. The caller must have set <c>SnapshotEvery</c> to between 1 and 8. The faults stay in place, and
    /// the caller must then cut the leader off to reveal a loss.</remarks>
    public static async Task AnswerLateAsync(
        RaftCluster cluster, Random random, RaftServer leader, RaftServer slow, RaftServer absent)
    {
        // Make snapshots quick (0 or 20 ms), whatever was set before. The leader needs its snapshot before the slow follower's replies
        // arrive.
        cluster.SnapshotWithin(null);
        // Keep this order: the first wait < the absent follower's delay < the slow follower's delay < the last wait.
        cluster.Network.SetLatency(absent.Node, leader.Node, 200.Milliseconds(), 300.Milliseconds());
        cluster.Network.SetLatency(slow.Node, leader.Node, 500.Milliseconds(), 900.Milliseconds());
        await cluster.ProposeToLeadersAsync([leader], 8); // Proposes that many commands, and doesn't wait for commits.
        await cluster.PassAsync(random.Between(100.Milliseconds(), 150.Milliseconds()));
        cluster.Isolate(absent);
        await cluster.ProposeToLeadersAsync([leader], random.Next(2, 7));
        await cluster.PassAsync(random.Between(1.Seconds(), 1300.Milliseconds()));
    }

    /// <summary>Sends the slow follower snapshots that cover less than it has already applied.</summary>
    /// <remarks>Unlike in <see cref="AnswerLateAsync"/>, commands keep coming, and each snapshot takes long to create. So a snapshot is out
    /// of date by the time it is sent. The caller must have enabled snapshots, and the faults stay in place.</remarks>
    public static async Task AnswerSlowlyAsync(
        RaftCluster cluster, Random random, RaftServer leader, RaftServer slow, RaftServer absent)
    {
        // Keep this order: the absent follower's delay + a snapshot's time (at most 90 + 150 ms) < the slow follower's delay. The leader
        // then commits an entry and makes a snapshot of it before the slow follower's confirmation arrives.
        cluster.SnapshotWithin(150.Milliseconds());
        cluster.Network.SetLatency(slow.Node, leader.Node, 300.Milliseconds(), 600.Milliseconds());
        await cluster.ProposeToLeadersAsync([leader], random.Next(6, 12));
        await cluster.PassAsync(300.Milliseconds());
        // The first commands are committed. With this delay, commits trail the proposals, so the logs usually end in uncommitted entries.
        cluster.Network.SetLatency(absent.Node, leader.Node, 20.Milliseconds(), 90.Milliseconds());
        await ProposeSlowlyAsync(cluster, leader, random, commands: 15);
        // From here on, only the slow follower's replies can commit new commands, so it must not drop what it has confirmed.
        cluster.Isolate(absent);
        await ProposeSlowlyAsync(cluster, leader, random, commands: 15);
    }

    /// <summary>Stages the situation of <see cref="AnswerLateAsync"/> under a new leader, whose snapshot ends with an entry of an earlier
    /// term.</summary>
    /// <remarks>It also checks that no command is lost, and ends all faults.</remarks>
    public static async Task AnswerInNextTermAsync(RaftCluster cluster)
    {
        // With snapshots turned off, the slow follower misses one command.
        cluster.SnapshotEvery(0);
        var slow = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
        var others = cluster.Except(slow);
        slow.Crash();
        var missed = await cluster.AgreeAsync(others); // Fails the trial unless these servers apply a new command in time.
        // Restart the others, so that the next leader doesn't know that this command is committed. A leader that knew would tell the slow
        // follower, which could then ignore the snapshot as covering nothing new.
        cluster.CrashAll();
        foreach (var server in others)
            server.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, others);
        var absent = cluster.Except(leader, slow)[0];

        // Keep these events in order. The times are approximate, and count from the slow follower's restart:
        // 0.3 s  (FirstHeartbeat) The absent follower has got one new command, and is cut off. Two more commands are proposed.
        // 0.7 s  The slow follower's rejection arrives, because it lacks the missed command. The leader sends it all entries.
        // 0.95 s The absent follower's reply commits the missed command, and the leader replaces that entry by a snapshot. The slow
        //        follower has confirmed nothing yet, so the leader believes that it needs this snapshot.
        // 1.4 s  The slow follower's confirmation of all entries arrives, and commits the last two commands.
        cluster.Network.SetLatency(slow.Node, leader.Node, 700.Milliseconds(), 700.Milliseconds());
        cluster.Network.SetLatency(absent.Node, leader.Node, 950.Milliseconds(), 950.Milliseconds());
        cluster.SnapshotWithin(TimeSpan.Zero);
        cluster.SnapshotEvery(missed.Index);
        slow.Restart();
        await cluster.ProposeToLeadersAsync([leader], 1);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.Isolate(absent);
        await cluster.ProposeToLeadersAsync([leader], 2);
        // Wait until well after the slow follower's confirmation.
        await cluster.PassAsync(1700.Milliseconds());

        // Without the leader, the last commands survive only if the slow follower has kept them.
        cluster.ConnectOnly(slow, absent);
        await cluster.AgreeAsync([slow, absent]);
        // End all faults, and demand that all three servers apply a new command.
        await cluster.ConvergeAsync();
    }

    /// <summary>Lets a follower apply four commands while its replies are lost, and then gives only the leader a snapshot, which covers the
    /// first three.</summary>
    /// <remarks>The leader believes that the follower lacks these entries, so it may send a snapshot that is older than the follower's
    /// state. The third server's replies commit the commands. In the end, all faults are over, and all servers must apply a new
    /// command.</remarks>
    public static async Task AnswerNothingAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0); // No automatic snapshots.
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        var snapshotIndex = cluster.LastCommitted + 3;
        cluster.CutOneWay(follower, leader);
        await cluster.ProposeToLeadersAsync([leader], 4);
        // A timeout is no failure here. But TakeSnapshot needs an index that the leader has applied, so check that.
        await cluster.PassUntilAsync(1.Seconds(), () => follower.LastApplied > snapshotIndex);
        if (leader.LastApplied >= snapshotIndex)
            cluster.TakeSnapshot(leader, snapshotIndex);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    /// <summary>Proposes commands one at a time, with a short random pause after each.</summary>
    public static async Task ProposeSlowlyAsync(RaftCluster cluster, RaftServer leader, Random random, int commands)
    {
        for (var i = 0; i < commands; i++)
        {
            await cluster.ProposeToLeadersAsync([leader], 1);
            await cluster.PassAsync(random.Between(1.Milliseconds(), 60.Milliseconds()));
        }
    }
}
