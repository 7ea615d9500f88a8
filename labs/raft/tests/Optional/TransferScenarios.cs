namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft leader can hand its leadership over to a chosen server, the <i>target</i> (optional part F).</summary>
/// <remarks>
/// <para>A transfer from leader A to target B has three steps. The scenarios disturb them with a target that lags or is down, and with
/// messages that arrive late.</para>
/// <list type="number">
/// <item>A stops accepting commands. <c>leader.TransferAsync(id)</c> makes the request, checks A's answer and this step, and returns
/// whether a transfer has begun.</item>
/// <item>A brings B's log up to date, and then sends <c>TimeoutNow</c>, the order to begin an election at once.</item>
/// <item>B wins the next term. <c>cluster.TransferAsync(leader, target)</c> makes the request too, but also requires this result in
/// time.</item>
/// </list>
/// <para>Each scenario calls <c>RequireServers</c>, because a saved trial can be replayed with fewer servers. With too few, the run is
/// inconclusive instead of failed. The randomized tests rerun three of the scenarios after their own steps (see
/// <see cref="HealthyChecks"/>), so those must not depend on an empty log.</para>
/// <para>Numbers such as 4.2.3 are sections of Ongaro's dissertation, which describes transfers in 3.10.</para>
/// </remarks>
public sealed class TransferScenarios
{
    /// <summary>The target becomes the next leader, and the old leader accepts no command during the transfer.</summary>
    /// <remarks>Usual bugs: the leader only stops its heartbeats, so that any server can win; it sends <c>TimeoutNow</c> only after the
    /// next new entry.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), Servers = 5)]
    public async Task The_chosen_server_leads_next(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        for (var round = 0; round < 6; round++)
        {
            // In the first round, the logs are empty.
            var leader = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Shuffled(cluster.RandomFor(round)).Except([leader]).ToList();
            using var phase = cluster.World.Announce("servers are asked for transfers that are impossible");
            // All three must be refused: a follower is asked, the target is the leader itself, and the target doesn't exist.
            await others[0].TransferAsync(others[1].Id);
            await leader.TransferAsync(leader.Id);
            await leader.TransferAsync(cluster.Servers.Count);

            cluster.World.Announce("the leader is asked for a transfer without faults, and its successor gets a command");
            await cluster.TransferAsync(leader, others[0]);
            await cluster.CommittedAsync(await cluster.ProposeAsync(others[0]), Rules.Commit, cluster.Servers);
        }
    }

    /// <summary>A target that lacks entries gets them before it begins its election.</summary>
    /// <remarks>Usual bugs: the leader sends <c>TimeoutNow</c> at once; it compares the target's log with the commit index, instead of the
    /// end of its own log.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer))]
    public async Task A_target_that_lags_catches_up_first(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        for (var round = 0; round < 2; round++)
        {
            // First, the target lacks committed entries.
            await TransferToLaggardAsync(cluster);

            // Then the target lacks only an uncommitted entry, which is lost on the cut link. The other follower gets the entry, but its
            // reply takes longer than the wait below. So the entry is still uncommitted when the link is restored for the transfer.
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (target, other) = (cluster.Except(leader)[round], cluster.Except(leader)[1 - round]);
            using var phase = cluster.World.Announce(
                "a transfer begins while its target lacks the newest command, which isn't committed yet");
            cluster.CutOneWay(leader, target);
            cluster.Network.SetLatency(other.Node, leader.Node, 20.Milliseconds(), 20.Milliseconds());
            await cluster.ProposeAsync(leader);
            await cluster.PassAsync(5.Milliseconds());
            cluster.Network.Join(leader.Node, target.Node);
            await cluster.TransferAsync(leader, target);
            await cluster.ConvergeAsync(); // Ends all faults, and requires that all servers apply a new command.
        }
    }

    /// <summary>A target that lacks entries which the leader has compacted away gets the snapshot before it begins its election.</summary>
    /// <remarks>Usual bug: the leader checks the target's progress only when an AppendEntries succeeds with new entries.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer))]
    public async Task A_target_that_needs_a_snapshot_gets_it_first(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        cluster.SnapshotEvery(commands: 1);
        for (var round = 0; round < 3; round++)
            await TransferToLaggardAsync(cluster);
    }

    /// <summary>If the target is down, the leader gives up, keeps its term, and can begin another transfer.</summary>
    /// <remarks>Usual bugs: the leader refuses commands forever; it waits for a call to the target. The simulated network can take 7 s to
    /// fail a call to a server that is down, which is longer than <see cref="Rules.GiveUp"/> allows.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer))]
    public async Task A_transfer_to_a_dead_server_is_given_up(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        for (var round = 0; round < 2; round++)
        {
            await cluster.ConvergeAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (dead, other) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
            await cluster.PassAsync(Waits.InFlight); // Lets the messages that are under way arrive before the crash.
            using var phase = cluster.World.Announce(round == 0
                ? "the leader is asked for a transfer to a server that has just crashed"
                : "the leader is asked for a transfer to a server that is down, and has missed a command");
            dead.Crash();
            // The target is up to date in the first round, and lags in the second.
            if (round == 1)
                await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, [leader]);
            await leader.TransferAsync(dead.Id);
            // Propose again and again, and fail the trial after the rule's time limit. The leader shows that it has given up by accepting a
            // command. Unlike the cluster's ProposeAsync, the server's allows a refusal, and then returns null.
            var proposal = await cluster.UntilAsync(
                Rules.GiveUp,
                "a leader to give up a transfer",
                () => leader.ProposeAsync(cluster.NextCommand()),
                accepted => accepted is not null,
                _ => $"{leader} accepts no command");
            await cluster.CommittedAsync(proposal!, Rules.Commit, [leader, other]);
            cluster.World.Announce("after a transfer to a server that is down, the leader is asked for one to the other follower");
            await cluster.TransferAsync(leader, other);
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>A transfer stays in force until the leader loses office, whatever else the leader is asked meanwhile.</summary>
    /// <remarks>Usual bugs: a request for an impossible transfer ends the current transfer; the transfer ends as soon as <c>TimeoutNow</c>
    /// is sent, or as soon as the target has replied to it.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), AddedIn = "1.4.0", ChangedIn = "1.23.0")]
    public async Task A_refused_request_does_not_end_a_transfer(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        for (var round = 0; round < 2; round++)
        {
            await cluster.ConvergeAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (term, target) = (leader.Term, cluster.Except(leader)[round]);
            using var phase = cluster.World.Announce(
                "during a transfer over a slow link, the leader gets commands, and is asked for impossible transfers");
            cluster.Network.SetLatency(leader.Node, target.Node, 40.Milliseconds(), 40.Milliseconds());
            // TransferAsync has already failed the trial if the leader refused without a reason.
            if (!await leader.TransferAsync(target.Id))
                continue;

            // These requests take 15 ms in all, which must stay below the link's latency, so that the target hasn't heard of the transfer.
            foreach (int invalidTarget in new[] { leader.Id, cluster.Servers.Count, -1 })
            {
                await cluster.PassAsync(5.Milliseconds());
                await leader.TransferAsync(invalidTarget);
                Rules.TransferAnswers.Check(
                    await leader.ProposeAsync(cluster.NextCommand()) is null,
                    $"{leader} accepted a command during its transfer to {target}, after it had refused a transfer to server {invalidTarget}");
            }

            // The target must lead next. This scenario is not about speed, so it allows the time of Rules.Transfer twice: once in this
            // wait, and again inside TakesOverAsync.
            await cluster.PassAsync(Rules.Transfer.Limit);
            await cluster.TakesOverAsync(target, term);
        }

        await OfferCommandsDuringElectionAsync(cluster);
        await cluster.ConvergeAsync();
    }

    /// <summary>A <c>TimeoutNow</c> that arrives in a later term has no effect.</summary>
    /// <remarks>Usual bug: the target doesn't compare the request's term with its own.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer))]
    public async Task A_late_order_begins_no_election(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        await cluster.AgreeAsync();
        var first = await cluster.LeaderAsync(Rules.Election);
        var (second, third) = (cluster.Except(first)[0], cluster.Except(first)[1]);
        cluster.World.Announce("two transfers follow each other; each request during the first one arrives again 3 s later");
        // Duplicate every request of the first transfer. The delay leaves time for the second transfer to finish before the copies arrive.
        cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = new(3.Seconds(), 3.Seconds()) };
        await cluster.TransferAsync(first, second);
        cluster.Profile = cluster.Reliable;
        await cluster.CommittedAsync(await cluster.ProposeAsync(second), Rules.Commit, cluster.Servers);
        await cluster.TransferAsync(second, third);
        await cluster.CommittedAsync(await cluster.ProposeAsync(third), Rules.Commit, cluster.Servers);
        // The duplicate of the first TimeoutNow reaches the second server during this check, which must therefore outlast the duplicates'
        // delay. The check fails the trial if the leader or the term changes.
        await cluster.KeepsLeadingAsync(third, 4.Seconds(), cluster.Servers);
    }

    /// <summary>A transfer ends when its leader loses office, so the same server accepts commands at once if it is elected again.</summary>
    /// <remarks>Usual bug: only a timeout or a reply of the target ends the transfer.</remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer))]
    public async Task A_transfer_does_not_block_the_next_leadership(RaftCluster cluster)
    {
        cluster.RequireServers(3);
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var other = cluster.Except(leader)[0];
        cluster.World.Announce("the leadership is transferred to a follower and back, and the leader gets a command");
        await cluster.TransferAsync(leader, other);
        await TransferBackAndCommitAsync(other);

        cluster.World.Announce("the leader is cut off, and is asked for a transfer; the others must elect a leader");
        // This transfer is interrupted by an ordinary election.
        cluster.Isolate(leader);
        await leader.TransferAsync(other.Id);
        await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
        await cluster.ConvergeAsync();
        cluster.World.Announce("a server whose transfer was interrupted is made leader again, and gets a command");
        await TransferBackAndCommitAsync(await cluster.LeaderAsync(Rules.Election));

        async Task TransferBackAndCommitAsync(RaftServer successor)
        {
            if (successor != leader)
                await cluster.TransferAsync(successor, leader);
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader), Rules.Commit, cluster.Servers);
        }
    }

    /// <summary>A transfer works although the followers have promised not to vote, and the old leader uses no lease for the rest of its
    /// term (4.2.3, 6.4.1).</summary>
    /// <remarks>
    /// <para>A lease lets a leader answer reads on its own, because its followers have promised to elect no one else for a while. A
    /// transfer overrides that promise. So each round lets the successor commit a command, and then asks the old leader for a read, which
    /// must not be stale. Without part E, only the transfers are checked.</para>
    /// <para>In rounds 0 to 2, the target must take over at once. Round 3 stages a race instead:</para>
    /// <list type="number">
    /// <item>The leader sends <c>TimeoutNow</c>, which stays in flight for seconds.</item>
    /// <item>The leader gives up the transfer, and its heartbeats collect new promises.</item>
    /// <item><c>TimeoutNow</c> arrives, and the target may win an election despite these promises. It is not required to.</item>
    /// </list>
    /// <para>Usual bugs: the voters ignore the target; the leader keeps its lease; it trusts a new lease after giving up the
    /// transfer.</para>
    /// </remarks>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), LimitSeconds = 600)]
    public async Task A_transfer_ends_the_lease(RaftCluster cluster)
    {
        // Long enough that the leader must have given up the transfer by the time its TimeoutNow arrives.
        var timeoutNowDelay = Rules.GiveUp.Limit + 1.Seconds();
        cluster.RequireServers(3);
        if (cluster.HasReads)
            cluster.UseLeases();
        for (var round = 0; round < 4; round++)
        {
            // End all faults, and set the worst clock drift for a lease: slow at the leader, and fast at the followers.
            var leader = await LeaseScenarios.SettleAsync(cluster, round);
            var (term, target) = (leader.Term, cluster.Except(leader)[round % 2]);
            using var phase = cluster.World.Announce(round < 3
                ? "clocks drift; the leader is asked for a transfer, and is the last to learn of the election"
                : "clocks drift; the first messages of a transfer reach its target seconds late");
            // Slow down all messages to the leader, so that it is the last to learn of the election.
            foreach (var follower in cluster.Except(leader))
                cluster.Network.SetLatency(follower.Node, leader.Node, 30.Milliseconds(), 30.Milliseconds());
            // Round 3 delays only what the leader sends to the target in the first millisecond of the transfer, such as TimeoutNow.
            if (round == 3)
                cluster.Network.SetLatency(leader.Node, target.Node, timeoutNowDelay, timeoutNowDelay);
            await leader.TransferAsync(target.Id);
            await cluster.PassAsync(1.Milliseconds());
            cluster.Network.SetLatency(leader.Node, target.Node, 1.Milliseconds(), 1.Milliseconds());
            // Wait for a successor, let it commit, and begin a read at the old leader. A stale index fails the trial.
            await cluster.OvertakeAsync(leader, term, atMost: round == 3 ? timeoutNowDelay + Rules.Transfer.Limit : Rules.Transfer.Limit);
            if (round < 3)
                await cluster.TakesOverAsync(target, term);
        }

        // This begins no fifth round. It is called to end round 3's faults, and to wait for the answer to its read. The argument only seeds
        // the length of a random wait.
        await LeaseScenarios.SettleAsync(cluster, round: 4);
    }

    /// <summary>After transfers during a storm (a random mix of all faults), all servers agree again within seconds, and a further transfer
    /// works.</summary>
    [Scenario(Part = "F", Needs = typeof(IRaftTransfer), Servers = 5, ChangedIn = "1.8.0")]
    public async Task Transfers_survive_a_storm(RaftCluster cluster)
    {
        cluster.RequireServers(2);
        // Between its faults, the storm runs this callback for each server that believes it leads. The request runs in the background, and
        // with isNeeded: false, a rerun that shrinks a failed trial may leave it out.
        await Storm.RunAsync(cluster, (leader, random) =>
        {
            if (random.Next(3) == 0)
                cluster.World.Tester.Start(() => leader.TransferAsync(random.Next(cluster.Servers.Count), isNeeded: false));
        });
        await cluster.ConvergeAsync();
        cluster.World.Announce("the leader is asked for a transfer, after the end of a random mix of faults");
        var finalLeader = await cluster.LeaderAsync(Rules.Election);
        await cluster.TransferAsync(finalLeader, cluster.Except(finalLeader)[0]);
    }

    // Offers commands to the old leader while its target runs for election. Only the old leader's requests to the target are quick, and so
    // are all replies. So the reply to TimeoutNow arrives about 40 ms before the target's request for a vote.
    private static async Task OfferCommandsDuringElectionAsync(RaftCluster cluster)
    {
        await cluster.ConvergeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (term, target) = (leader.Term, cluster.Except(leader)[0]);
        using var phase = cluster.World.Announce("the leader gets commands until its transfer ends, while requests for votes are slow");
        cluster.Profile = cluster.Reliable with { RequestDelay = new(40.Milliseconds(), 40.Milliseconds()) };
        cluster.Network.SetLatency(leader.Node, target.Node, 1.Milliseconds(), 1.Milliseconds());
        if (!await leader.TransferAsync(target.Id))
            return;

        // A leader may give up after about an election timeout, and then accept commands. So the offers end well before the shortest one.
        var end = cluster.World.Now + (Waits.ElectionTimeoutMin - 50.Milliseconds());
        while (leader.LeadsIn(term) && cluster.World.Now < end)
        {
            Rules.TransferAnswers.Check(
                await leader.ProposeAsync(cluster.NextCommand()) is null,
                $"{leader} accepted a command during its transfer to {target}, although it still led, and it was too early to give up");
            await cluster.PassAsync(5.Milliseconds());
        }

        await cluster.TakesOverAsync(target, term);
    }

    // Transfers the leadership to a follower that has just restarted, and has missed committed commands.
    private static async Task TransferToLaggardAsync(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var target = cluster.Except(leader)[0];
        await cluster.PassAsync(Waits.InFlight);
        using var phase = cluster.World.Announce(
            "a follower is down and misses 20 commands; it restarts, and is at once the target of a transfer");
        target.Crash();
        await cluster.CommittedAsync(await cluster.ProposeAsync(leader, commands: 20), Rules.Commit, cluster.Except(target));
        await cluster.PassAsync(Waits.InFlight);
        target.Restart();
        await cluster.TransferAsync(leader, target);
        await cluster.CommittedAsync(await cluster.ProposeAsync(target), Rules.Commit, cluster.Servers);
    }
}
