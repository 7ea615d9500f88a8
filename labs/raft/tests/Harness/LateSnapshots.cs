namespace Labs.RaftLab.Tests;

/// <summary>Phases of a snapshot scenario in which entries or a snapshot reach a server that no longer needs them, and must do no
/// harm.</summary>
/// <remarks>
/// <para>Each method expects three servers without faults, whose services (the state machines on top of Raft) create a snapshot every four
/// commands, and leaves them that way. <c>SnapshotEvery</c> changes that number for all services at once; 0 turns snapshots off.</para>
/// <para>The cluster's own checks notice if a server loses an entry or goes back to an older state. <c>AgreeAsync</c> fails the trial
/// unless the given servers apply a new command in time, while <c>PassUntilAsync</c> just gives up. <c>SetLatency</c> and <c>CutOneWay</c>
/// affect only the messages from the first server to the second.</para>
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
        var last = await cluster.ProposeAsync(leader, 4);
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
        var (nextLeader, other) = (cluster.Except(oldLeader)[0], cluster.Except(oldLeader)[1]);
        // The future leader misses enough commands to need a snapshot.
        nextLeader.Crash();
        await cluster.CommittedAsync(await cluster.ProposeAsync(oldLeader, 12), Rules.Commit, [oldLeader, other]);
        // A service may still be creating a snapshot.
        await cluster.PassAsync(Waits.InFlight);
        // The future leader restarts, and the old leader sends it the snapshot over a slow link before crashing. The wait must cover a
        // heartbeat interval, which is at most 200 ms. The third server then brings the future leader up to date.
        cluster.Network.SetLatency(oldLeader.Node, nextLeader.Node, 5.Seconds(), 5.Seconds());
        nextLeader.Restart();
        await cluster.PassAsync(250.Milliseconds());
        oldLeader.Crash();
        await cluster.AgreeAsync([nextLeader, other]);
        // The old leader lacks the last command, so only nextLeader can win. KeepsLeadingAsync fails the trial if the winner loses its
        // term. It must watch for as long as the link's delay, so that it covers the snapshot's arrival.
        other.Crash();
        cluster.ConnectOnly(oldLeader, nextLeader);
        oldLeader.Restart();
        var leader = await cluster.LeaderAsync(Rules.Election, [oldLeader, nextLeader]);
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
        var (late, absent) = random.Next(2) == 0 ? (followers[0], followers[1]) : (followers[1], followers[0]);
        // The follower hears nothing for a while. A clock at half speed (the drift is in parts per million) keeps it from starting an
        // election.
        late.ClockDrift = -500_000;
        cluster.Network.SetLatency(leader.Node, late.Node, 600.Milliseconds(), 900.Milliseconds());
        // Enough commands for two snapshots. The wait after them must end before the first delayed message arrives.
        await cluster.ProposeToLeadersAsync([leader], random.Next(8, 12));
        await cluster.PassAsync(random.Between(270.Milliseconds(), 320.Milliseconds()));
        // The link is fast again, so new messages overtake the delayed ones. Without the other follower, each commit needs this one.
        cluster.Isolate(absent);
        cluster.Network.SetLatency(leader.Node, late.Node, TimeSpan.Zero, 1.Milliseconds());
        await SlowFollower.ProposeSlowlyAsync(cluster, leader, random, 10);
        if (withRestart)
        {
            // Slow the link down again, so that the restarted follower gets the old messages before it hears anything newer.
            cluster.Network.SetLatency(leader.Node, late.Node, 1.Seconds(), 2.Seconds());
            await cluster.PassAsync(Waits.InFlight);
            late.Crash();
            late.Restart();
        }

        // Let the delayed messages arrive. Then the two followers must go on without the leader.
        await cluster.PassAsync(1.Seconds());
        late.ClockDrift = 0;
        cluster.ConnectOnly([late, absent]);
        await cluster.AgreeAsync([late, absent]);
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }
}
