namespace Labs.RaftLab.Tests;

/// <summary>Tests that Raft servers replace a failed leader, and never elect two in one term, despite one-way links, drifting clocks,
/// pauses and crashes (part A).</summary>
/// <remarks>
/// <para>Many of these bugs show only in a rare order of events, so the helpers stage that order. For example, A and B elect A. Then B
/// restarts and meets only C, which asks for its vote in the same term. If B has forgotten its vote, C wins too. The helper asserts
/// nothing, because after every event the cluster checks that no term has two leaders, that each leader was elected, and that no server's
/// term goes back while it stays up.</para>
/// <para>The tests can't tell a server to start an election. Instead they cut its links, and use clock speeds to decide who times out
/// first. <c>ClockDrift</c> is in parts per million, so -900,000 is a tenth of the normal speed. A correct server might not reach the
/// staged situation, so the steps wait with <c>PassUntilAsync</c>, which just gives up. Waits that take a rule fail the trial
/// instead.</para>
/// <para>The short waits suit the README's suggested timings: a heartbeat every 100 ms, and election timeouts of 300 to 600 ms. A wrong
/// wait silently disarms a test.</para>
/// <para>A cut doesn't stop messages in flight. There are three servers by default. Numbers such as 5.2 are sections of the Raft
/// paper.</para>
/// </remarks>
public sealed class ElectionFaultScenarios
{
    /// <summary>A leader that receives messages but can't send any is replaced and steps down (5.1).</summary>
    /// <remarks>Usual bugs: a leader ignores newer terms in requests; it steps down only because of replies, or only because of
    /// requests for votes.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_leader_that_cannot_send_is_replaced_and_steps_down(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var mute = await cluster.LeaderAsync(Rules.Election);
            var term = mute.Term;
            using var phase = cluster.World.Announce("the leader receives messages, but can't send any");
            foreach (var other in cluster.Except(mute))
                cluster.Network.Cut(mute.Node, other.Node); // Only in this direction.

            await cluster.LeaderAsync(Rules.Election, cluster.Except(mute));
            await cluster.StepsDownAsync(mute, term);
            cluster.EndFaults(); // Repairs all links, and would also reset clocks and restart crashed servers.
        }

        await DeposeByVoteRequestAsync(cluster);
        await DeposeByHeartbeatAsync(cluster);

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>A follower that can send but not receive is never elected, and the group has one leader soon after the links are repaired
    /// (5.2).</summary>
    /// <remarks>While the links are cut, there may be no leader: the follower's requests carry ever newer terms, and each vote that it gets
    /// delays the voter's own election. Usual bugs: a candidate counts votes that never arrived; a server votes twice in a term.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task A_server_that_cannot_receive_is_never_elected(RaftCluster cluster)
    {
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var deaf = cluster.Except(leader)[cluster.RandomFor(round).Next(4)];
            using var phase = cluster.World.Announce("a follower sends messages, but can't receive any");
            foreach (var other in cluster.Except(deaf))
                cluster.Network.Cut(other.Node, deaf.Node);

            await cluster.PassAsync(Waits.InFlight);
            await cluster.HasNoLeaderAsync(5.Seconds(), [deaf]); // Fails only if the deaf server is elected in that time.
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
        // Force a change of leader if there has been none, so that a fixed leader can't pass.
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>Heartbeats of an old leader, which can send but not receive, don't stop the other servers from electing a new one (5.1,
    /// figure 2: 'from current leader').</summary>
    /// <remarks>Usual bug: a server resets its election timer for every AppendEntries, before it checks the term.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Heartbeats_of_an_old_term_do_not_prevent_an_election(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var oldLeader = await cluster.LeaderAsync(Rules.Election);
            cluster.Isolate(oldLeader);
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));

            // Restore only the old leader's outgoing links. It never learns of the newer term, so it can go on sending stale heartbeats.
            foreach (var other in cluster.Except(oldLeader))
                cluster.Network.Join(oldLeader.Node, other.Node);

            leader.Crash();
            await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader, leader));
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>An old leader that is connected to only one follower learns the newer term from that follower's replies, and steps down
    /// (5.1).</summary>
    /// <remarks>Usual bug: a leader ignores the term in replies, and never steps down.</remarks>
    [Scenario(Part = "A")]
    public async Task An_old_leader_steps_down_when_a_reply_shows_a_newer_term(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var oldLeader = await cluster.LeaderAsync(Rules.Election);
            var term = oldLeader.Term;
            cluster.Isolate(oldLeader);
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));

            // The new leader's heartbeats can't reach the old leader, but the follower's replies can.
            cluster.Reconnect(oldLeader);
            cluster.Separate(oldLeader, leader);
            await cluster.StepsDownAsync(oldLeader, term);
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Clocks that run up to 10 % fast or slow cause no elections, and a leader that was paused for longer than any timeout steps
    /// down when it resumes (5.2, 5.6).</summary>
    /// <remarks>Usual bugs: an election timeout that is only slightly longer than the interval between heartbeats; a resumed leader that
    /// counts votes or replies from before the pause; a leader that steps down and starts an election at once, because its timer has run
    /// out; a server that measures its election timeout by the time of day.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Drifting_clocks_and_paused_leaders_do_no_harm(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            using var phase = cluster.World.Announce("clocks run up to 10 % fast or slow");
            foreach (var server in cluster.Servers)
                server.ClockDrift = random.Next(-100_000, 100_001);

            var leader = await cluster.LeaderAsync(Rules.Election);
            var term = leader.Term;
            await cluster.KeepsLeadingAsync(leader, 3.Seconds(), cluster.Servers); // Fails if any of them leaves the leader's term.
            cluster.World.Announce("the leader is paused until it has a successor, while clocks drift and are set back an hour");
            leader.Node.Pause();
            // Setting the clocks back changes the time of day, but not how long the leader has been silent.
            foreach (var server in cluster.Servers)
                server.Node.JumpClock(-3600.Seconds());
            await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 1.Seconds()));
            leader.Node.Resume();
            await cluster.StepsDownAsync(leader, term);
        }

        await ResumeWithoutMessagesAsync(cluster);

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>A server that crashes just before or after it votes gives only one vote in a term (5.2, figure 2 'updated on stable storage
    /// before responding to RPCs').</summary>
    /// <remarks>Each step restarts a server that may have voted, and lets a second candidate ask for its vote in the same term. Usual
    /// bugs: a server doesn't save its vote or term, or saves it only after the reply; a candidate doesn't save its vote for itself; a
    /// voter replies to a duplicated request before it has saved its vote.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task A_server_that_crashes_around_its_vote_votes_once(RaftCluster cluster)
    {
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.LeaderAsync(Rules.Election);
            cluster.CrashAll();
            // Give the three servers random roles. Draw returns them sorted by id, hence the shuffle.
            var servers = cluster.Draw(random, 3).ToArray();
            random.Shuffle(servers);
            if (round % 2 == 0)
                await AskRestartedVoterAsync(cluster, random, servers[0], servers[1], servers[2]);
            else
                await AskCrashingVoterAsync(cluster, random, servers[0], servers[1], servers[2]);
            cluster.EndFaults();
        }

        await VoteInKnownTermAsync(cluster);
        // Two servers start elections at the same instant, and the voter or the winner crashes. A submission may hold a pre-vote (a trial
        // election before the real one), which delays the real vote by a round trip, so try both timings.
        await RivalCandidates.CrashVoterAsync(cluster, withPreVote: false);
        await RivalCandidates.CrashVoterAsync(cluster, withPreVote: true);
        await RivalCandidates.CrashWinnerAsync(cluster);
        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>A voter in a newer term refuses a late request for a vote in an old term, although it has not voted in the newer one (5.1,
    /// figure 2 'reply false if term is less than currentTerm').</summary>
    /// <remarks>The old term already had a leader, so another vote would elect a second one. Usual bug: a server checks whether it has
    /// voted, but not the request's term.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task A_request_of_an_old_term_gets_no_vote(RaftCluster cluster)
    {
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var termBefore = (await cluster.LeaderAsync(Rules.Election)).Term;
            using var phase = cluster.World.Announce(
                "one server's requests are over a second late, while the other two hold elections and one of them restarts");
            cluster.CrashAll();
            var servers = cluster.Draw(random, 3).ToArray();
            random.Shuffle(servers);
            await DeliverOldVoteRequestAsync(cluster, termBefore, servers[0], servers[1], servers[2]);
            cluster.EndFaults();
        }

        // With a pre-vote (a trial election before the real one), a candidate that gets no replies never starts a term, so the rounds above
        // test nothing. This stages the same situation for such a submission.
        await OvertakenCandidate.AskLateAsync(cluster);
        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>When all servers crash together, often during an election, no old term gets a new leader (5.1, figure 2).</summary>
    /// <remarks>Usual bug: a server doesn't save its term, or not at every change, so old terms are used again after a restart.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task No_term_has_two_leaders_when_all_servers_crash(RaftCluster cluster)
    {
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            // Crash either after an election has finished, or at a random time, when an election may be under way.
            if (random.Next(2) == 0)
            {
                var lastLedTerm = cluster.LastLedTerm;
                var leader = await cluster.LeaderAsync(Rules.Election);
                Rules.Terms.Check(
                    leader.Term >= lastLedTerm,
                    $"{leader} leads in term {leader.Term} after all servers restarted, but the later term {lastLedTerm} already had a leader");
            }
            else
            {
                await cluster.PassAsync(random.Between(200.Milliseconds(), 700.Milliseconds()));
            }

            cluster.World.Announce("all servers crash and restart together, again and again");
            cluster.CrashAll();
            await cluster.PassAsync(random.Between(1.Milliseconds(), 100.Milliseconds()));
            cluster.RestartAll();
        }

        await MissTermAsync(cluster);
        cluster.World.Announce("all servers have restarted, and must elect a leader without faults");
        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    // A leader that can't send is cut off while a candidate's vote request is in flight. So it receives that request, but no heartbeat from
    // the winner. The leader may ignore the request (section 6 allows that). It must then step down once its links work again.
    private static async Task DeposeByVoteRequestAsync(RaftCluster cluster)
    {
        var mute = await cluster.LeaderAsync(Rules.Election);
        var (term, others) = (mute.Term, cluster.Except(mute));
        using var phase = cluster.World.Announce(
            "the leader can't send, and is briefly cut off when an election begins; then all faults end");
        // Slow messages leave time to cut the leader off while the vote request is in flight.
        cluster.SlowDown(20.Milliseconds(), 30.Milliseconds());
        foreach (var other in others)
            cluster.CutOneWay(mute, other);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => others.Any(server => server.Term > term));
        // Let the candidate send its requests. This must stay below a round trip (40 ms), after which the candidate could have won.
        await cluster.PassAsync(5.Milliseconds());
        cluster.Isolate(mute);
        await PassWhileLeadingAsync(cluster, mute, term);
        cluster.EndFaults();
        if (mute.LeadsIn(term))
            await cluster.StepsDownAsync(mute, term);
    }

    // Gives a request in flight time to arrive, but returns early if the leader steps down. PassUntilAsync polls more often, so using it
    // for such a loop would change the trials.
    private static async Task PassWhileLeadingAsync(RaftCluster cluster, RaftServer leader, int term)
    {
        var end = cluster.World.Now + Waits.InFlight;
        while (leader.LeadsIn(term) && cluster.World.Now < end)
            await cluster.PassAsync(10.Milliseconds());
    }

    // A leader that can't send misses the whole election, so only its successor's heartbeats can tell it of the newer term.
    private static async Task DeposeByHeartbeatAsync(RaftCluster cluster)
    {
        var mute = await cluster.LeaderAsync(Rules.Election);
        var (term, others) = (mute.Term, cluster.Except(mute));
        using var phase = cluster.World.Announce("the leader is cut off until it has a successor; then it can receive, but not send");
        cluster.Isolate(mute);
        await cluster.LeaderAsync(Rules.Election, others);
        foreach (var other in others)
            cluster.Network.Join(other.Node, mute.Node);
        await cluster.StepsDownAsync(mute, term);
        cluster.EndFaults();
    }

    // The paused leader is also cut off, so no messages queue up for it, and it learns of the newer term from a reply after it resumes. It
    // must then follow its successor, and not start an election because its own timer ran out long ago.
    private static async Task ResumeWithoutMessagesAsync(RaftCluster cluster)
    {
        cluster.EndFaults();
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        using var phase = cluster.World.Announce("the leader is cut off and paused, and returns a second after the next election");
        cluster.Isolate(oldLeader);
        oldLeader.Node.Pause();
        var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));
        await cluster.PassAsync(1.Seconds());
        cluster.Reconnect(oldLeader);
        oldLeader.Node.Resume();
        await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Except(oldLeader));
    }

    // Two servers hold an election. One of them restarts, and then meets only the outsider, which is about to start an election in the same
    // term. A server that has forgotten its vote would elect the outsider as well. All servers must be down at the start.
    private static async Task AskRestartedVoterAsync(
        RaftCluster cluster, Random random, RaftServer one, RaftServer other, RaftServer outsider)
    {
        using var phase = cluster.World.Announce(
            "all servers restart, and two can hold an election; one of them crashes, and then meets only the third");
        // The outsider's clock is slower, so that it tends to time out only after the other two have voted.
        const int driftPpm = 100_000;
        (one.ClockDrift, other.ClockDrift, outsider.ClockDrift) = (driftPpm, driftPpm, -driftPpm);
        cluster.Partition([one, other], [outsider]);
        cluster.RestartAll();
        var victim = random.Next(2) == 0 ? one : other;
        if (random.Next(2) == 0)
        {
            // Either server may become the voter, so plan a crash for both, right after the first reply that it sends. Every request
            // arrives twice. A faulty voter answers the duplicate while it is still saving its vote, and so loses the vote in the crash.
            cluster.Profile = Networks.TwiceAtOnce;
            one.CrashAt(EffectKind.Reply, 1, Boundary.After);
            other.CrashAt(EffectKind.Reply, 1, Boundary.After);
        }

        await cluster.PassUntilAsync(1.Seconds(), () => one.Leads || other.Leads || !one.IsUp || !other.IsUp);
        if (!one.IsUp || !other.IsUp)
            victim = one.IsUp ? other : one;
        // Let the voter's reply arrive.
        await cluster.PassAsync(2.Milliseconds());
        one.Node.CancelPlannedCrash();
        other.Node.CancelPlannedCrash();
        victim.Crash();
        cluster.ConnectOnly([victim, outsider]); // Replaces the partition.
        victim.Restart();
        await cluster.PassAsync(800.Milliseconds()); // Longer than a typical election timeout on the outsider's slow clock.
    }

    // Two candidates can't reach each other, so both depend on the same voter. The voter, or sometimes a candidate, crashes up to twice,
    // just before or after it replies, saves or sends. All servers must be down at the start.
    private static async Task AskCrashingVoterAsync(
        RaftCluster cluster, Random random, RaftServer voter, RaftServer candidate, RaftServer rival)
    {
        using var phase = cluster.World.Announce(
            "all servers restart; two of them reach only the third, and a server may crash around a vote");
        cluster.Separate(candidate, rival);
        // Sometimes delay the vote, so that it can still be in flight when the restarted voter is asked by the rival.
        if (random.Next(2) == 0)
            cluster.Network.SetLatency(voter.Node, candidate.Node, 100.Milliseconds(), 400.Milliseconds());

        cluster.RestartAll();
        var victim = random.Next(4) == 0 ? candidate : voter;
        for (var crash = 0; crash < 2; crash++)
        {
            EffectKind?[] kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];
            // Plan the crash for the victim's first, second or third action of that kind (null is any kind). It may never happen.
            victim.CrashAt(kinds[random.Next(4)], random.Next(1, 4), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassUntilAsync(800.Milliseconds(), () => !victim.IsUp);
            await cluster.PassAsync(random.Between(1.Milliseconds(), 60.Milliseconds()));
            victim.Restart();
        }

        await cluster.PassAsync(400.Milliseconds()); // The longest delay of a vote.
    }

    // Tests that a server refuses a vote request of an old term. All servers must be down at the start, in termBefore. If that is 4:
    // 1. The candidate starts an election in term 5, but its requests are delayed.
    // 2. The other two servers elect a leader in term 5.
    // 3. That leader enters term 6 without voting in it.
    // 4. It gets the delayed request. If it grants the vote, the candidate becomes a second leader of term 5.
    private static async Task DeliverOldVoteRequestAsync(
        RaftCluster cluster, int termBefore, RaftServer candidate, RaftServer one, RaftServer other)
    {
        // The delay must leave time for steps 2 and 3. But the candidate must still be in the same election when its requests arrive, and
        // its shortest allowed timeout is 1.5 s (150 ms on a clock at a tenth of the speed).
        foreach (var voter in cluster.Except(candidate))
        {
            cluster.Network.Cut(voter.Node, candidate.Node);
            cluster.Network.SetLatency(candidate.Node, voter.Node, 1200.Milliseconds(), 1400.Milliseconds());
        }

        // Step 1. Slow the clock before the restart, because a timer that is already set ignores a new speed. The longest allowed election
        // timeout, 2 s, now takes 20 s, hence the long wait for the election to begin.
        candidate.ClockDrift = -900_000;
        candidate.Restart();
        var end = cluster.World.Now + 20.Seconds();
        while (candidate.Term <= termBefore && cluster.World.Now < end)
            await cluster.PassAsync(50.Milliseconds());

        // Step 2. The other two have not heard from the candidate yet, so they hold their own election. If neither wins in time, the
        // remaining steps are harmless, but may test nothing.
        cluster.RestartAll();
        await cluster.PassUntilAsync(1.Seconds(), () => one.Leads || other.Leads);
        var (leader, follower) = one.Leads ? (one, other) : (other, one);
        var term = leader.Term;

        // Step 3. The follower times out (at double speed) and starts the next term, but its vote request is lost. When the link is back,
        // the leader learns that term from the reply to its next heartbeat.
        cluster.Separate(leader, follower);
        follower.ClockDrift = 1_000_000;
        await cluster.PassUntilAsync(1.Seconds(), () => follower.Term > term);
        cluster.Network.Join(leader.Node, follower.Node);
        cluster.Network.Join(follower.Node, leader.Node);
        await cluster.PassUntilAsync(150.Milliseconds(), () => leader.Term > term);

        // Step 4. The former leader must not start an election, and so vote for itself, before the old request arrives. So restart it on a
        // slow clock; the crash discards its timers.
        leader.Crash();
        leader.ClockDrift = -900_000;
        leader.Restart();
        cluster.ConnectOnly([leader, candidate]);
        await cluster.PassAsync(1500.Milliseconds()); // Longer than the request's delay.
        cluster.CrashAll(); // Discards the timers that were set on slow clocks.
    }

    // One server misses a term in which the others elect a leader. After a restart of all servers, it must not win that same term.
    private static async Task MissTermAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (term, stale) = (leader.Term, cluster.Except(leader)[0]);
        var voters = cluster.Except(stale);
        using var phase = cluster.World.Announce("one server is down while the others restart and elect a leader; then all restart");
        cluster.CrashAll();
        foreach (var voter in voters)
            voter.Restart();
        await cluster.LeaderAsync(Rules.Election, voters);
        await LetStaleServerRunForElectionAsync(cluster, stale, term, voters);
    }

    // Catches a server that saves its vote only together with a new term. If the old leader leads in term 4:
    // 1. One follower, the stale server, goes down. The other, the candidate, starts term 5, but its vote request is delayed.
    // 2. The old leader learns of term 5 from the candidate's reply to a heartbeat, and saves that term without a vote.
    // 3. The request arrives, and the old leader elects the candidate. Its term doesn't change, so a faulty server saves nothing.
    // 4. All servers restart. The stale server starts term 5, too, and asks the old leader, which must refuse a second vote.
    private static async Task VoteInKnownTermAsync(RaftCluster cluster)
    {
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        var (term, candidate, stale) = (oldLeader.Term, cluster.Except(oldLeader)[0], cluster.Except(oldLeader)[1]);
        stale.Crash();
        // The candidate hears no heartbeats, and times out. Its vote request is delayed by the longest allowed interval between heartbeats.
        cluster.CutOneWay(oldLeader, candidate);
        cluster.SlowDown(candidate, 200.Milliseconds(), 200.Milliseconds());
        await cluster.PassUntilAsync(2.Seconds(), () => candidate.Term > term);
        // ConnectOnly also resets all delays. So the candidate's reply to the next heartbeat overtakes the vote request in flight.
        cluster.ConnectOnly(oldLeader, candidate);
        await cluster.PassUntilAsync(1.Seconds(), () => candidate.Leads);
        // Don't announce this earlier. A delayed vote from the caller's last round can still fail the trial during the steps above, and the
        // report would then name the wrong phase.
        using var phase = cluster.World.Announce("all servers restart, and a follower that has been down meets only its old leader");
        await LetStaleServerRunForElectionAsync(cluster, stale, term, [oldLeader]);
    }

    // Restarts all servers, and lets the stale server, which is still in oldTerm, ask the voters for their votes in the term after it. The
    // voters' clocks run at half speed, so that the stale server times out first.
    private static async Task LetStaleServerRunForElectionAsync(
        RaftCluster cluster, RaftServer stale, int oldTerm, IReadOnlyList<RaftServer> voters)
    {
        cluster.CrashAll();
        cluster.ConnectOnly([stale, .. voters]);
        foreach (var voter in voters)
            voter.ClockDrift = -500_000;
        cluster.RestartAll();
        await cluster.PassUntilAsync(2.Seconds(), () => stale.Term > oldTerm);
        await cluster.PassAsync(Waits.InFlight);
        // A timer that was set under a slow clock stays slow when the drift ends, so discard all timers with another crash.
        cluster.CrashAll();
        cluster.EndFaults();
    }
}
