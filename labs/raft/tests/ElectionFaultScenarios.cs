namespace Labs.RaftLab.Tests;

/// <summary>Part A: elections while links, servers and clocks fail, one kind of fault at a time (5.1, 5.2, 5.4, 5.6).</summary>
/// <remarks>After every event, every scenario also checks that no term has two leaders, that each leader was elected, and that no server's
/// term goes back while that server stays up.</remarks>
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
            using var story = cluster.World.Announce("the leader receives messages, but can't send any");
            foreach (var other in cluster.Except(mute))
                cluster.Network.Cut(mute.Node, other.Node);

            await cluster.LeaderAsync(Rules.Election, cluster.Except(mute));
            await cluster.StepsDownAsync(mute, term);
            cluster.EndFaults();
        }

        await HearCandidateAsync(cluster);
        await HearNextLeaderAsync(cluster);

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>A follower that can send but not receive is never elected, and the group has one leader soon after the links are repaired
    /// (5.2).</summary>
    /// <remarks>Until then, there may be no leader: the follower's requests carry ever newer terms, and each vote that it gets delays the
    /// voter's own election. Usual bugs: a candidate counts votes that never arrived; a server votes twice in a term.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task A_server_that_cannot_receive_is_never_elected(RaftCluster cluster)
    {
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var deaf = cluster.Except(leader)[cluster.RandomFor(round).Next(4)];
            using var story = cluster.World.Announce("a follower sends messages, but can't receive any");
            foreach (var other in cluster.Except(deaf))
                cluster.Network.Cut(other.Node, deaf.Node);

            await cluster.PassAsync(Waits.InFlight);
            await cluster.HasNoLeaderAsync(5.Seconds(), [deaf]);
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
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
            var old = await cluster.LeaderAsync(Rules.Election);
            cluster.Isolate(old);
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(old));
            foreach (var other in cluster.Except(old))
                cluster.Network.Join(old.Node, other.Node);

            leader.Crash();
            await cluster.LeaderAsync(Rules.Election, cluster.Except(old, leader));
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
            var old = await cluster.LeaderAsync(Rules.Election);
            var term = old.Term;
            cluster.Isolate(old);
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(old));

            cluster.Reconnect(old);
            cluster.Separate(old, leader);
            await cluster.StepsDownAsync(old, term);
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
            using var story = cluster.World.Announce("clocks run up to 10 % fast or slow");
            foreach (var server in cluster.Servers)
                server.ClockDrift = random.Next(-100_000, 100_001);

            var leader = await cluster.LeaderAsync(Rules.Election);
            var term = leader.Term;
            await cluster.KeepsLeadingAsync(leader, 3.Seconds(), cluster.Servers);
            cluster.World.Announce("the leader is paused until it has a successor, while clocks drift and are set back an hour");
            leader.Node.Pause();
            // This changes the time of day, but not how long the leader has been silent.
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
    /// <remarks>In half of the rounds, two servers elect a leader; then one of the two restarts and is asked for its vote by the third
    /// server, in the same term. In the others, two servers that can't reach each other ask the third one, and a server crashes around a
    /// send, save or reply. Then a voter crashes that knew the term before it voted. Last, two servers start elections at once, and the
    /// voter or the winner crashes. Usual bugs: a server doesn't save its vote or term, or saves it only after the reply; a candidate
    /// doesn't save its vote for itself; a voter replies to the copy of a request before it has saved its vote.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task A_server_that_crashes_around_its_vote_votes_once(RaftCluster cluster)
    {
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.LeaderAsync(Rules.Election);
            cluster.CrashAll();
            var servers = cluster.Draw(random, 3).ToArray();
            random.Shuffle(servers);
            if (round % 2 == 0)
                await AskRestartedVoterAsync(cluster, random, servers[0], servers[1], servers[2]);
            else
                await AskCrashingVoterAsync(cluster, random, servers[0], servers[1], servers[2]);
            cluster.EndFaults();
        }

        await VoteInKnownTermAsync(cluster);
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
            var before = (await cluster.LeaderAsync(Rules.Election)).Term;
            using var story = cluster.World.Announce(
                "one server's requests are over a second late, while the other two hold elections and one of them restarts");
            cluster.CrashAll();
            var servers = cluster.Draw(random, 3).ToArray();
            random.Shuffle(servers);
            await AskLateAsync(cluster, before, servers[0], servers[1], servers[2]);
            cluster.EndFaults();
        }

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
            if (random.Next(2) == 0)
            {
                var before = cluster.LastLedTerm;
                var leader = await cluster.LeaderAsync(Rules.Election);
                Rules.Terms.Check(
                    leader.Term >= before,
                    $"{leader} leads in term {leader.Term} after all servers restarted, but the later term {before} already had a leader");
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

    // Only a candidate's request reaches the leader, which can't send. It is cut off before any candidate can have won. It
    // may ignore the request (section 6), but must then step down as soon as the others can answer it.
    private static async Task HearCandidateAsync(RaftCluster cluster)
    {
        var mute = await cluster.LeaderAsync(Rules.Election);
        var (term, others) = (mute.Term, cluster.Except(mute));
        using var story = cluster.World.Announce(
            "the leader can't send, and is briefly cut off when an election begins; then all faults end");
        cluster.SlowDown(20.Milliseconds(), 30.Milliseconds());
        foreach (var other in others)
            cluster.CutOneWay(mute, other);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => others.Any(server => server.Term > term));
        await cluster.PassAsync(5.Milliseconds());
        cluster.Isolate(mute);
        await LetRequestArriveAsync(cluster, mute, term);
        cluster.EndFaults();
        if (mute.LeadsIn(term))
            await cluster.StepsDownAsync(mute, term);
    }

    private static async Task LetRequestArriveAsync(RaftCluster cluster, RaftServer leader, int term)
    {
        var end = cluster.World.Now + Waits.InFlight;
        while (leader.LeadsIn(term) && cluster.World.Now < end)
            await cluster.PassAsync(10.Milliseconds());
    }

    private static async Task HearNextLeaderAsync(RaftCluster cluster)
    {
        var mute = await cluster.LeaderAsync(Rules.Election);
        var (term, others) = (mute.Term, cluster.Except(mute));
        using var story = cluster.World.Announce("the leader is cut off until it has a successor; then it can receive, but not send");
        cluster.Isolate(mute);
        await cluster.LeaderAsync(Rules.Election, others);
        foreach (var other in others)
            cluster.Network.Join(other.Node, mute.Node);
        await cluster.StepsDownAsync(mute, term);
        cluster.EndFaults();
    }

    // No message waits for the paused leader, so it learns of the newer term from a reply. Then it must follow its successor.
    private static async Task ResumeWithoutMessagesAsync(RaftCluster cluster)
    {
        cluster.EndFaults();
        var old = await cluster.LeaderAsync(Rules.Election);
        using var story = cluster.World.Announce("the leader is cut off and paused, and returns a second after the next election");
        cluster.Isolate(old);
        old.Node.Pause();
        var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(old));
        await cluster.PassAsync(1.Seconds());
        cluster.Reconnect(old);
        old.Node.Resume();
        await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Except(old));
    }

    // The third server is about to start an election in the term in which the other two have voted.
    private static async Task AskRestartedVoterAsync(
        RaftCluster cluster, Random random, RaftServer one, RaftServer other, RaftServer late)
    {
        using var story = cluster.World.Announce(
            "all servers restart, and two can hold an election; one of them crashes, and then meets only the third");
        const int drift = 100_000;
        (one.ClockDrift, other.ClockDrift, late.ClockDrift) = (drift, drift, -drift);
        cluster.Partition([one, other], [late]);
        cluster.RestartAll();
        var victim = random.Next(2) == 0 ? one : other;
        if (random.Next(2) == 0)
        {
            // A server that votes crashes when its first reply is sent, which may be the reply to the copy of a request.
            cluster.Profile = Networks.TwiceAtOnce;
            one.CrashAt(EffectKind.Reply, 1, Boundary.After);
            other.CrashAt(EffectKind.Reply, 1, Boundary.After);
        }

        await cluster.PassUntilAsync(1.Seconds(), () => one.Leads || other.Leads || !one.IsUp || !other.IsUp);
        if (!one.IsUp || !other.IsUp)
            victim = one.IsUp ? other : one;
        // The reply arrives.
        await cluster.PassAsync(2.Milliseconds());
        one.Node.CancelPlannedCrash();
        other.Node.CancelPlannedCrash();
        victim.Crash();
        cluster.ConnectOnly([victim, late]);
        victim.Restart();
        await cluster.PassAsync(800.Milliseconds());
    }

    private static async Task AskCrashingVoterAsync(
        RaftCluster cluster, Random random, RaftServer voter, RaftServer one, RaftServer other)
    {
        using var story = cluster.World.Announce(
            "all servers restart; two of them reach only the third, and a server may crash around a vote");
        cluster.Separate(one, other);
        if (random.Next(2) == 0)
            cluster.Network.SetLatency(voter.Node, one.Node, 100.Milliseconds(), 400.Milliseconds());

        cluster.RestartAll();
        var victim = random.Next(4) == 0 ? one : voter;
        for (var crash = 0; crash < 2; crash++)
        {
            EffectKind?[] kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];
            victim.CrashAt(kinds[random.Next(4)], random.Next(1, 4), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassUntilAsync(800.Milliseconds(), () => !victim.IsUp);
            await cluster.PassAsync(random.Between(1.Milliseconds(), 60.Milliseconds()));
            victim.Restart();
        }

        await cluster.PassAsync(400.Milliseconds());
    }

    // While a candidate's requests are under way, the other two servers elect a leader in the same term. The leader then learns of a newer
    // term from the other server's reply. A clock slows down only while its server is down, so no delay ends early.
    private static async Task AskLateAsync(
        RaftCluster cluster, int before, RaftServer candidate, RaftServer one, RaftServer other)
    {
        foreach (var voter in cluster.Except(candidate))
        {
            cluster.Network.Cut(voter.Node, candidate.Node);
            cluster.Network.SetLatency(candidate.Node, voter.Node, 1200.Milliseconds(), 1400.Milliseconds());
        }

        // The slow clock keeps the candidate in its election long enough. It also makes a timeout of 2 s last for 20.
        candidate.ClockDrift = -900_000;
        candidate.Restart();
        var end = cluster.World.Now + 20.Seconds();
        while (candidate.Term <= before && cluster.World.Now < end)
            await cluster.PassAsync(50.Milliseconds());
        cluster.RestartAll();
        await cluster.PassUntilAsync(1.Seconds(), () => one.Leads || other.Leads);
        var (leader, follower) = one.Leads ? (one, other) : (other, one);
        var term = leader.Term;
        cluster.Separate(leader, follower);
        follower.ClockDrift = 1_000_000;
        await cluster.PassUntilAsync(1.Seconds(), () => follower.Term > term);
        cluster.Network.Join(leader.Node, follower.Node);
        cluster.Network.Join(follower.Node, leader.Node);
        await cluster.PassUntilAsync(150.Milliseconds(), () => leader.Term > term);
        leader.Crash();
        leader.ClockDrift = -900_000;
        leader.Restart();
        cluster.ConnectOnly([leader, candidate]);
        await cluster.PassAsync(1500.Milliseconds());
        cluster.CrashAll();
    }

    private static async Task MissTermAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (term, late) = (leader.Term, cluster.Except(leader)[0]);
        var voters = cluster.Except(late);
        using var story = cluster.World.Announce("one server is down while the others restart and elect a leader; then all restart");
        cluster.CrashAll();
        foreach (var voter in voters)
            voter.Restart();
        await cluster.LeaderAsync(Rules.Election, voters);
        await StandAfterCrashAsync(cluster, late, term, voters);
    }

    // A leader learns of the next term from a candidate's reply, which overtakes the request for its vote. So it votes in a term that it
    // has already saved. The third server is down, and misses this term.
    private static async Task VoteInKnownTermAsync(RaftCluster cluster)
    {
        var voter = await cluster.LeaderAsync(Rules.Election);
        var (term, candidate, late) = (voter.Term, cluster.Except(voter)[0], cluster.Except(voter)[1]);
        late.Crash();
        cluster.CutOneWay(voter, candidate);
        cluster.SlowDown(candidate, 200.Milliseconds(), 200.Milliseconds());
        await cluster.PassUntilAsync(2.Seconds(), () => candidate.Term > term);
        cluster.ConnectOnly(voter, candidate);
        await cluster.PassUntilAsync(1.Seconds(), () => candidate.Leads);
        // Until here, a slow vote of the previous round may still arrive.
        using var story = cluster.World.Announce("all servers restart, and a follower that has been down meets only its old leader");
        await StandAfterCrashAsync(cluster, late, term, [voter]);
    }

    // All servers restart. The voters' clocks are slow, so the server that is still in an old term is the first to start an election.
    private static async Task StandAfterCrashAsync(RaftCluster cluster, RaftServer late, int oldTerm, IReadOnlyList<RaftServer> voters)
    {
        cluster.CrashAll();
        cluster.ConnectOnly([late, .. voters]);
        foreach (var voter in voters)
            voter.ClockDrift = -500_000;
        cluster.RestartAll();
        await cluster.PassUntilAsync(2.Seconds(), () => late.Term > oldTerm);
        await cluster.PassAsync(Waits.InFlight);
        // A timer that was set by a slow clock keeps its time.
        cluster.CrashAll();
        cluster.EndFaults();
    }
}
