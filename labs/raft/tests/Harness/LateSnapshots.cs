namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft server takes no harm from log entries or a snapshot that arrive when it no longer needs them.</summary>
/// <remarks>
/// <para>For example, a snapshot of entries 1 to 8 is delayed until the follower has entries 1 to 20. If the follower now goes back to the
/// snapshot, it loses committed entries. The methods mostly just stage such situations; the cluster's background checks notice the
/// damage.</para>
/// <para>Each method needs three servers without faults, and a snapshot every four commands (<c>SnapshotEvery(4)</c>; 0 turns snapshots
/// off). It restores both conditions before it returns. A wrong delay silently disarms a test.</para>
/// </remarks>
internal static class LateSnapshots
{
    /// <summary>Makes the leader resend entries that the follower's snapshot already covers, by dropping the follower's replies.</summary>
    public static async Task SendCoveredEntriesAsync(RaftCluster cluster)
    {
        cluster.SnapshotEvery(0);
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        cluster.CutOneWay(follower, leader);
        var last = await cluster.ProposeAsync(leader, commands: 4);
        await cluster.PassUntilAsync(1.Seconds(), () => leader.LastApplied >= last.Index);
        // Turn snapshots on after the leader has applied the commands, but before the follower does, so only the follower creates any.
        cluster.SnapshotEvery(1);
        await cluster.PassUntilAsync(1.Seconds(), () => follower.LastApplied >= last.Index);
        cluster.SnapshotEvery(0);
        cluster.EndFaults();
        await cluster.AgreeAsync();
        cluster.SnapshotEvery(4);
    }

    /// <summary>Delays a leader's snapshot until its receiver leads in a newer term. The receiver must keep leading.</summary>
    public static async Task SendToNextLeaderAsync(RaftCluster cluster)
    {
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        var (nextLeader, third) = (cluster.Except(oldLeader)[0], cluster.Except(oldLeader)[1]);
        // 1. nextLeader misses enough commands to need a snapshot.
        nextLeader.Crash();
        await cluster.CommittedAsync(await cluster.ProposeAsync(oldLeader, commands: 12), Rules.Commit, [oldLeader, third]);
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        // 2. nextLeader restarts, and the old leader sends it the snapshot over a slow link before crashing. The wait must cover a
        //    heartbeat interval, which is at most 200 ms.
        cluster.Network.SetLatency(oldLeader.Node, nextLeader.Node, 5.Seconds(), 5.Seconds());
        nextLeader.Restart();
        await cluster.PassAsync(250.Milliseconds());
        oldLeader.Crash();
        // 3. The third server brings nextLeader up to date, and the two commit a command that the old leader misses.
        await cluster.AgreeAsync([nextLeader, third]);
        // 4. The old leader returns in place of the third server. Its log is now behind, so nextLeader wins the election.
        third.Crash();
        cluster.ConnectOnly(oldLeader, nextLeader);
        oldLeader.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, [oldLeader, nextLeader]);
        // 5. The snapshot arrives, and must not depose nextLeader. So watch for as long as the link's delay.
        await cluster.KeepsLeadingAsync(leader, 5.Seconds(), [oldLeader, nextLeader]);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    /// <summary>Delays entries and a snapshot on their way to a follower, until newer messages and the follower's own snapshot have
    /// overtaken them.</summary>
    /// <remarks>The leader commits the newer entries with this follower alone, and is then cut off. So these entries are lost if the
    /// delayed messages make the follower drop them. With <paramref name="withRestart"/>, the follower also restarts while delayed messages
    /// may still be in flight.</remarks>
    public static async Task SendLateAsync(RaftCluster cluster, Random random, bool withRestart)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var followers = cluster.Except(leader);
        var (receiver, bystander) = random.Next(2) == 0 ? (followers[0], followers[1]) : (followers[1], followers[0]);
        // 1. The leader's messages to the receiver are delayed, so the receiver hears nothing until step 2. Its clock runs at half speed
        //    (the drift is in parts per million), which stretches a typical election timeout to at least 600 ms.
        receiver.ClockDrift = -500_000;
        cluster.Network.SetLatency(leader.Node, receiver.Node, 600.Milliseconds(), 900.Milliseconds());
        // Enough commands for two snapshots. The wait must exceed a heartbeat interval (up to 200 ms), so that the leader sends them. It
        // must end before the first delayed message arrives, and should end before the receiver times out.
        await cluster.ProposeToLeadersAsync([leader], random.Next(8, 12));
        await cluster.PassAsync(random.Between(270.Milliseconds(), 320.Milliseconds()));
        // 2. The link is fast again, so new messages overtake the delayed ones. Without the bystander, each commit needs the receiver. Ten
        //    commands, about 30 ms apart, let the receiver create newer snapshots of its own.
        cluster.Isolate(bystander);
        cluster.Network.SetLatency(leader.Node, receiver.Node, TimeSpan.Zero, 1.Milliseconds());
        await SlowFollower.ProposeSlowlyAsync(cluster, leader, random, commands: 10);
        if (withRestart)
        {
            // Slow the link down again, so that the restarted follower gets the old messages before it hears anything newer.
            cluster.Network.SetLatency(leader.Node, receiver.Node, 1.Seconds(), 2.Seconds());
            await cluster.PassAsync(Waits.InFlight);
            receiver.Crash();
            receiver.Restart();
        }

        // 3. Wait longer than the delay of step 1. Then the two followers must go on without the leader.
        await cluster.PassAsync(1.Seconds());
        receiver.ClockDrift = 0;
        cluster.ConnectOnly([receiver, bystander]);
        await cluster.AgreeAsync([receiver, bystander]);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }
}
