namespace Labs.RaftLab.Tests;

/// <summary>Rounds in which a follower's replies are so slow that it gets a snapshot of entries which it already has.</summary>
internal static class SlowFollower
{
    // The slow follower has all entries of the other two servers, and more. The leader hears first from the absent follower, and sends a
    // snapshot. Then the slow follower's reply arrives and completes a majority.
    public static async Task AnswerLateAsync(
        RaftCluster cluster, Random random, RaftServer leader, RaftServer slow, RaftServer absent)
    {
        cluster.SnapshotWithin(null);
        cluster.Network.SetLatency(absent.Node, leader.Node, 200.Milliseconds(), 300.Milliseconds());
        cluster.Network.SetLatency(slow.Node, leader.Node, 500.Milliseconds(), 900.Milliseconds());
        await cluster.ProposeToLeadersAsync([leader], 8);
        await cluster.PassAsync(random.Between(100.Milliseconds(), 150.Milliseconds()));
        cluster.Isolate(absent);
        await cluster.ProposeToLeadersAsync([leader], random.Next(2, 7));
        await cluster.PassAsync(random.Between(1.Seconds(), 1300.Milliseconds()));
    }

    // Services take long to create snapshots. When the slow follower gets one, it has already applied more than the snapshot covers, but
    // the leader doesn't know that yet. New commands follow, so this can happen at any point.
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

    // The same as in AnswerLateAsync, but under a new leader whose snapshot ends with an entry of the term before.
    public static async Task AnswerInNextTermAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0);
        var slow = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
        var others = cluster.Except(slow);
        slow.Crash();
        var missed = await cluster.AgreeAsync(others);
        // The next leader must not know that this command is committed, or the follower would learn that, and ignore the snapshot.
        cluster.CrashAll();
        foreach (var server in others)
            server.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, others);
        var absent = cluster.Except(leader, slow)[0];

        // The follower's refusal arrives after 0.7 s, and its confirmation of all entries after 1.4 s. The snapshot is made in between.
        cluster.Network.SetLatency(slow.Node, leader.Node, 700.Milliseconds(), 700.Milliseconds());
        cluster.Network.SetLatency(absent.Node, leader.Node, 950.Milliseconds(), 950.Milliseconds());
        cluster.SnapshotWithin(TimeSpan.Zero);
        cluster.SnapshotEvery(missed.Index);
        slow.Restart();
        await cluster.ProposeToLeadersAsync([leader], 1);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.Isolate(absent);
        await cluster.ProposeToLeadersAsync([leader], 2);
        await cluster.PassAsync(1700.Milliseconds());

        cluster.ConnectOnly(slow, absent);
        await cluster.AgreeAsync([slow, absent]);
        await cluster.ConvergeAsync();
    }

    // The follower applies four commands, but its replies are lost. Then only the leader gets a snapshot, which covers three of them.
    public static async Task AnswerNothingAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0);
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        var covered = cluster.LastCommitted + 3;
        cluster.CutOneWay(follower, leader);
        await cluster.ProposeToLeadersAsync([leader], 4);
        await cluster.PassUntilAsync(1.Seconds(), () => follower.LastApplied > covered);
        if (leader.LastApplied >= covered)
            cluster.TakeSnapshot(leader, covered);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    public static async Task ProposeSlowlyAsync(RaftCluster cluster, RaftServer leader, Random random, int commands)
    {
        for (var i = 0; i < commands; i++)
        {
            await cluster.ProposeToLeadersAsync([leader], 1);
            await cluster.PassAsync(random.Between(1.Milliseconds(), 60.Milliseconds()));
        }
    }
}
