namespace Labs.RaftLab.Tests;

/// <summary>Sets up situations in which a follower gets a snapshot of entries that it already has, because its replies are late or
/// lost.</summary>
/// <remarks>
/// <para>The leader doesn't know how far the follower has got, so it may send a snapshot that covers only a prefix of the follower's log.
/// The follower must keep the later entries, because its delayed replies still count them towards a majority. If it drops them, a committed
/// command can be lost, which the cluster's background checks detect. Nothing here verifies that such a snapshot was sent, so a wrong delay
/// silently disarms the test.</para>
/// <para>There are three servers: the leader, the <i>slow</i> follower, and the <i>absent</i> follower, which confirms enough entries for a
/// snapshot and is then cut off. Replies that are already in flight survive that cut. <c>SetLatency(from, to, least, most)</c> delays one
/// direction only, so the leader's requests stay fast. The delays are chosen relative to each other, so change them together.</para>
/// <para>Each server's <i>service</i>, the tests' state machine, makes the snapshots: at each multiple of the number given to
/// <c>SnapshotEvery</c> (0 for never), taking the time given to <c>SnapshotWithin</c> (null for 0 and 20 ms in turn).</para>
/// </remarks>
internal static class SlowFollower
{
    /// <summary>Makes a late reply commit entries after the follower has been sent an older snapshot.</summary>
    /// <remarks>Both followers get the first commands, but only the slow follower gets the rest. The leader hears from the absent follower
    /// first, commits the first commands, and sends the slow follower a snapshot. Then the slow follower's replies arrive, and complete a
    /// majority for the rest. The caller must have enabled snapshots, often enough for the first commands to cause one.</remarks>
    public static async Task AnswerLateAsync(
        RaftCluster cluster, Random random, RaftServer leader, RaftServer slow, RaftServer absent)
    {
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
    /// <remarks>Services take long to create snapshots here, so a snapshot is out of date by the time it is sent. The absent follower's
    /// quick replies keep committing commands, which the slow follower applies long before the leader hears from it. The caller must have
    /// enabled snapshots.</remarks>
    public static async Task AnswerSlowlyAsync(
        RaftCluster cluster, Random random, RaftServer leader, RaftServer slow, RaftServer absent)
    {
        cluster.SnapshotWithin(150.Milliseconds());
        cluster.Network.SetLatency(slow.Node, leader.Node, 300.Milliseconds(), 600.Milliseconds());
        await cluster.ProposeToLeadersAsync([leader], random.Next(6, 12));
        await cluster.PassAsync(300.Milliseconds());
        cluster.Network.SetLatency(absent.Node, leader.Node, 20.Milliseconds(), 90.Milliseconds());
        await ProposeSlowlyAsync(cluster, leader, random, 15);
        cluster.Isolate(absent);
        await ProposeSlowlyAsync(cluster, leader, random, 15);
    }

    /// <summary>Sets up the situation of <see cref="AnswerLateAsync"/> under a new leader, whose snapshot ends with an entry of an earlier
    /// term.</summary>
    public static async Task AnswerInNextTermAsync(RaftCluster cluster)
    {
        // With snapshots turned off, the slow follower misses one command.
        cluster.SnapshotEvery(0);
        var slow = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
        var others = cluster.Except(slow);
        slow.Crash();
        var missed = await cluster.AgreeAsync(others); // Fails the trial unless these servers apply a new command in time.
        // Restart the others, so that the next leader doesn't know that this command is committed. Otherwise the slow follower would learn
        // of the commit from the leader, and ignore the snapshot.
        cluster.CrashAll();
        foreach (var server in others)
            server.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, others);
        var absent = cluster.Except(leader, slow)[0];

        // The slow follower's rejection of the first request arrives after 0.7 s, and its confirmation of all entries after 1.4 s. In
        // between, the absent follower's reply commits the missed command, and the leader makes a snapshot at that index.
        cluster.Network.SetLatency(slow.Node, leader.Node, 700.Milliseconds(), 700.Milliseconds());
        cluster.Network.SetLatency(absent.Node, leader.Node, 950.Milliseconds(), 950.Milliseconds());
        cluster.SnapshotWithin(TimeSpan.Zero);
        cluster.SnapshotEvery(missed.Index);
        slow.Restart();
        await cluster.ProposeToLeadersAsync([leader], 1);
        // Let this command reach the absent follower. Only the slow follower gets the next two.
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.Isolate(absent);
        await cluster.ProposeToLeadersAsync([leader], 2);
        // Wait longer than those 1.4 s, so that the slow follower's confirmation commits the last commands.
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
    /// state. The third server's replies commit the commands.</remarks>
    public static async Task AnswerNothingAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0);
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
