namespace Labs.RaftLab.Tests;

/// <summary>Rounds in which entries or a snapshot reach a server that no longer needs them.</summary>
internal static class LateSnapshots
{
    // A follower's replies are lost, so the leader sends entries again that the follower's snapshot covers by now. The leader itself has no
    // such snapshot.
    public static async Task SendCoveredEntriesAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0);
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        cluster.CutOneWay(follower, leader);
        var last = await cluster.ProposeAsync(leader, 4);
        await cluster.PassUntilAsync(1.Seconds(), () => leader.LastApplied >= last.Index);
        cluster.SnapshotEvery(1);
        await cluster.PassUntilAsync(1.Seconds(), () => follower.LastApplied >= last.Index);
        cluster.SnapshotEvery(0);
        cluster.EndFaults();
        await cluster.AgreeAsync();
        cluster.SnapshotEvery(4);
    }

    // A leader sends its snapshot to a server that was down. When the snapshot arrives, this server leads in a newer term.
    public static async Task SendToNextLeaderAsync(RaftCluster cluster)
    {
        var old = await cluster.LeaderAsync(Rules.Election);
        var (next, other) = (cluster.Except(old)[0], cluster.Except(old)[1]);
        next.Crash();
        await cluster.CommittedAsync(await cluster.ProposeAsync(old, 12), Rules.Commit, [old, other]);
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        cluster.Network.SetLatency(old.Node, next.Node, 5.Seconds(), 5.Seconds());
        next.Restart();
        await cluster.PassAsync(250.Milliseconds());
        old.Crash();
        await cluster.AgreeAsync([next, other]);
        // The old leader lacks the last command, so only the next one can win.
        other.Crash();
        cluster.ConnectOnly(old, next);
        old.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, [old, next]);
        await cluster.KeepsLeadingAsync(leader, 5.Seconds(), [old, next]);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    // Entries and a snapshot are delayed. Another copy of the snapshot, newer entries, and the follower's own snapshot overtake them. Then
    // a majority depends on the entries that the follower has, or that it still has after a restart.
    public static async Task SendLateAsync(RaftCluster cluster, Random random, bool withRestart)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var followers = cluster.Except(leader);
        var (late, absent) = random.Next(2) == 0 ? (followers[0], followers[1]) : (followers[1], followers[0]);
        // The follower hears nothing for a while. The slow clock keeps it from starting an election.
        late.ClockDrift = -500_000;
        cluster.Network.SetLatency(leader.Node, late.Node, 600.Milliseconds(), 900.Milliseconds());
        await cluster.ProposeToLeadersAsync([leader], random.Next(8, 12));
        await cluster.PassAsync(random.Between(270.Milliseconds(), 320.Milliseconds()));
        cluster.Isolate(absent);
        cluster.Network.SetLatency(leader.Node, late.Node, TimeSpan.Zero, 1.Milliseconds());
        await SlowFollower.ProposeSlowlyAsync(cluster, leader, random, 10);
        if (withRestart)
        {
            // Only delayed messages arrive after the restart, when the server knows nothing of newer ones.
            cluster.Network.SetLatency(leader.Node, late.Node, 1.Seconds(), 2.Seconds());
            await cluster.PassAsync(Waits.InFlight);
            late.Crash();
            late.Restart();
        }

        await cluster.PassAsync(1.Seconds());
        late.ClockDrift = 0;
        cluster.ConnectOnly([late, absent]);
        await cluster.AgreeAsync([late, absent]);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }
}
