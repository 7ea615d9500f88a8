namespace Labs.RaftLab.Tests;

/// <summary>Part B: agreement while links, clocks and the network fail (the paper's sections 5.3 to 5.6).</summary>
/// <remarks>Every scenario also checks each command that a server applies: indexes rise one by one, all servers apply the same command at
/// an index, and each proposed command is applied only once. A probe explains failures by figure 3. No server crashes in part B.</remarks>
public sealed class AgreementFaultScenarios
{
    /// <summary>All servers agree on one log while bare majorities take turns and each server that believes it leads accepts commands (5.3,
    /// 5.4).</summary>
    /// <remarks>This finds most bugs of part B. Usual ones: a leader commits entries of an old term by counting copies (5.4.2, figure 8); a
    /// server votes without comparing logs (5.4.1); a follower keeps conflicting entries, or removes entries that don't conflict.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Alternating_majorities_agree_on_one_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var rotation = new Rotation(cluster);
        for (var round = 0; round < 50; round++)
            await rotation.TurnAsync(round);
        await cluster.ConvergeAsync();
    }

    /// <summary>An entry of an old term can be on a majority of the servers and still be replaced, as in the paper's figure 8
    /// (5.4.2).</summary>
    /// <remarks>Usual bug: a leader commits an entry of an earlier term because a majority has it. It must first commit an entry of the
    /// current term, which also commits all entries before it.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task An_entry_of_an_old_term_is_not_committed_by_counting_its_copies(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 2; round++)
        {
            // (a) One follower gets an entry from the first leader.
            var first = await cluster.LeaderAsync(Rules.Election);
            var ally = cluster.Except(first)[cluster.RandomFor(round).Next(4)];
            await ReachOnlyAsync(cluster, first, ally);
            // (b) Another leader, in a newer term, has a different entry at that index.
            cluster.ConnectOnly(cluster.Except(first, ally));
            var rival = await cluster.LeaderAsync(Rules.Election, cluster.Except(first, ally));
            cluster.Isolate(rival);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeAsync(rival);
            // (c) A leader copies the first entry to a majority, in a term without new commands.
            var third = cluster.Except(first, ally, rival)[0];
            cluster.ConnectOnly([first, ally, third]);
            await cluster.LeaderAsync(Rules.LongElection, [first, ally, third]);
            await cluster.PassAsync(1.Seconds());
            // (d) The rival's log is newer than those of the servers that it now reaches, so its entry wins.
            cluster.ConnectOnly(cluster.Except(first, ally));
            await cluster.AgreeAsync(cluster.Except(first, ally));
            await cluster.ConvergeAsync();
        }
    }

    /// <summary>A leader is cut off when its command has reached only one follower. All servers then keep the command, or all lose it, and
    /// the group makes progress (5.3, 5.4).</summary>
    /// <remarks>Usual bugs: voters don't prefer a log with an entry of a newer term; the follower commits the entry because it has it; the
    /// old leader still counts late replies when it is back.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task A_command_that_reached_one_follower_is_kept_by_all_or_by_none(RaftCluster cluster)
    {
        for (var round = 0; round < 6; round++)
        {
            await cluster.AgreeAsync();
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var follower = cluster.Except(leader)[random.Next(4)];
            await ReachOnlyAsync(cluster, leader, follower);

            var bystander = cluster.Except(leader, follower)[random.Next(3)];
            var isolated = random.Next(2) == 0 ? follower : bystander;
            cluster.ConnectOnly(cluster.Except(leader, isolated));
            await cluster.AgreeAsync(cluster.Except(leader, isolated));
            cluster.ConnectOnly(cluster.Except(isolated));
            await cluster.AgreeAsync(cluster.Except(isolated));
            cluster.EndFaults();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>Requests and replies that arrive twice, or seconds late in a newer term, neither remove appended entries nor count as new
    /// replies (5.3).</summary>
    /// <remarks>Usual bugs: an AppendEntries removes all entries after its last one, although nothing conflicts; a late reply sets
    /// nextIndex or matchIndex back, or counts in the current term; the leader interprets a reply by its current log instead of the request
    /// that it answers.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Duplicated_and_late_messages_undo_nothing(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        cluster.World.Announce("messages arrive twice or late, while servers are cut off and leaders get commands");
        for (var round = 0; round < 25; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 500));
            if (random.Next(3) == 0)
                cluster.Isolate(cluster.Servers.Where(server => server.Leads));
            else
                cluster.ConnectOnly(cluster.Draw(random, random.Next(cluster.Majority, cluster.Servers.Count + 1)));
            for (var i = random.Next(1, 4); i > 0; i--)
            {
                await cluster.ProposeToLeadersAsync();
                await cluster.PassAsync(random.Between(1.Milliseconds(), 300.Milliseconds()));
            }
        }

        await cluster.ConvergeAsync();
        await Demand.OldEntriesRefusedAsync(cluster, withRestart: false);
    }

    /// <summary>A leader that lost its leadership and won another one ignores replies to requests of the first (5.1, 5.3).</summary>
    /// <remarks>Usual bugs: after an await, the server checks only that it leads, and not that the term is the same; it keeps nextIndex and
    /// matchIndex from its earlier leadership.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Replies_from_an_earlier_leadership_are_ignored(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // A server that was cut off may still replace the leader, so all of them agree first.
            await cluster.AgreeAsync();
            var first = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(first).ToArray();
            cluster.RandomFor(round).Shuffle(others);
            var (slow, left, right) = (others[0], others[1], others[2]);
            var withLateReplies = round % 2 == 0;
            using var story = cluster.World.Announce(withLateReplies
                ? "a leader that reaches one follower, whose replies are seconds late, is replaced and may lead again"
                : "a leader that reaches only one follower gets commands, is replaced, and may lead again");
            cluster.ConnectOnly([first, slow]);
            if (withLateReplies)
                cluster.Network.SetLatency(slow.Node, first.Node, 6.Seconds(), 9.Seconds());
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeAsync(first, 8);
            await cluster.PassAsync(150.Milliseconds());
            // Meanwhile, entries of another leader replace them.
            cluster.ConnectOnly(cluster.Except(first, slow));
            await cluster.AgreeAsync(cluster.Except(first, slow));
            cluster.EndFaults();
            await cluster.AgreeAsync();
            // Of these three servers, only the first leader reaches a majority, so only it can be elected.
            cluster.ConnectOnly([first, left, right]);
            cluster.Separate(left, right);
            await cluster.PassUntilAsync(3.Seconds(), () => first.Leads);
            // With one follower, it no longer has a majority.
            cluster.ConnectOnly([first, left]);
            await cluster.PassAsync(Waits.InFlight);
            cluster.RequireMinority(cluster.Servers);
            var before = cluster.LastCommitted;
            await cluster.ProposeToLeadersAsync([first], 12);
            var calls = cluster.Network.Calls;
            await cluster.PassAsync(8.Seconds());
            Rules.StalledRequests.Check(cluster.World, cluster.Network.Calls - calls, "requests in 8 s without agreement");
            cluster.CheckNothingAppliedAfter(before, "while only two of five servers were connected");
            cluster.EndFaults();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>Only one of the connected servers has a log that can win, and its clock is the slowest. It is elected anyway, because
    /// candidates that can't win don't delay its election (5.2, 5.4.1).</summary>
    /// <remarks>Usual bug: a server resets its election timer when it refuses to vote.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.10.0")]
    public async Task Servers_that_cannot_win_do_not_prevent_an_election(RaftCluster cluster)
    {
        // The clocks get their speeds before the servers start, and keep them. So no delay ends early.
        const int drift = 100_000;
        var good = cluster.Draw(cluster.World.RandomFor("slow clock"), 1)[0];
        foreach (var server in cluster.Servers)
            server.ClockDrift = server == good ? -drift : drift;
        var others = cluster.Except(good).ToArray();
        for (var round = 0; round < 10; round++)
        {
            // The slow server misses a command, so one of its two allies leads while it catches up.
            cluster.ConnectOnly(others);
            await cluster.AgreeAsync(others);
            var leader = await cluster.LeaderAsync(Rules.Election, others);
            var ally = cluster.Except(good, leader)[cluster.RandomFor(round).Next(3)];
            cluster.ConnectOnly([leader, good, ally]);
            await cluster.AgreeAsync([leader, good, ally]);

            cluster.ConnectOnly(cluster.Except(leader, ally));
            // The others' elections must fail here. With more time for each, the slow server would get its turn by chance.
            await cluster.LeaderAsync(Rules.LongElection with { AllowsForElections = false }, cluster.Except(leader, ally));
        }

        cluster.ConnectOnly(cluster.Servers);
        await cluster.AgreeAsync();
    }

    /// <summary>Two slow followers of four don't delay commits (5.3: 'a single round of RPCs to a majority; a minority of slow servers need
    /// not impact overall system performance'). When the leader is cut off, a slow follower that lacks a command doesn't depose the next
    /// one (5.2).</summary>
    /// <remarks>Usual bugs: the leader waits for all replies of a round before it counts them, or before it starts the next round; a
    /// follower resets its election timer only if a heartbeat matches its log.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.7.0")]
    public async Task A_slow_minority_does_not_slow_commits_down(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var slow = cluster.Draw(cluster.RandomFor(round), 3).Where(server => server != leader).Take(2).ToList();
            using var story = cluster.World.Announce("the leader gets commands while two followers reply seconds late");
            // They receive heartbeats in time, so they start no election. Only their replies are slow.
            foreach (var server in slow)
            {
                foreach (var other in cluster.Except(server))
                    cluster.Network.SetLatency(server.Node, other.Node, 2.Seconds(), 4.Seconds());
            }

            for (var i = 0; i < 10; i++)
            {
                var proposal = await cluster.ProposeAsync(leader);
                await cluster.CommittedAsync(proposal, Rules.Commit, cluster.Except(slow), "a command while a minority is slow");
                await cluster.PassAsync(50.Milliseconds());
            }

            cluster.EndFaults();
            // The last slow replies arrive. Otherwise, the next round could have more than two slow servers.
            await cluster.PassAsync(4.Seconds());
        }

        await RefuseHeartbeatsAsync(cluster);
        await cluster.ConvergeAsync();
    }

    /// <summary>Links that fail in one direction don't make servers disagree, and all logs are equal soon after the links are repaired
    /// (5.3, 5.4).</summary>
    /// <remarks>Usual bugs: a leader commits although it receives no replies; a follower treats entries as committed because a leader sent
    /// them.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Links_that_fail_one_way_do_not_split_the_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var victim = cluster.Servers.FirstOrDefault(server => server.Leads && random.Next(4) > 0) ?? cluster.Draw(random, 1)[0];
            var isDeaf = random.Next(2) == 0;
            foreach (var other in cluster.Except(victim).Where(_ => random.Next(4) > 0))
            {
                if (isDeaf)
                    cluster.Network.Cut(other.Node, victim.Node);
                else
                    cluster.Network.Cut(victim.Node, other.Node);
            }

            for (var i = 0; i < 3; i++)
            {
                await cluster.ProposeToLeadersAsync();
                await cluster.PassAsync(random.Between(50.Milliseconds(), 500.Milliseconds()));
            }

            if (random.Next(2) == 0)
                cluster.EndFaults();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>All servers agree on one log although clocks run up to 10 % fast or slow, and paused leaders resume when they already have
    /// a successor (5.3, 5.6).</summary>
    /// <remarks>Usual bugs: a resumed leader counts replies of its old term, or commits before it learns of the newer term; it checks its
    /// role, starts an activity, and reads its term only there; the algorithm relies on clocks.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Paused_leaders_do_not_split_the_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            using var story = cluster.World.Announce("clocks drift, and the leader is paused until the others have committed a command");
            foreach (var server in cluster.Servers)
                server.ClockDrift = random.Next(-100_000, 100_001);

            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.ProposeAsync(leader, random.Next(1, 4));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Milliseconds()));
            leader.Node.Pause();
            await cluster.AgreeAsync(cluster.Except(leader));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 500.Milliseconds()));
            leader.Node.Resume();
            await cluster.AgreeAsync();
        }

        await ResumeDuringElectionAsync(cluster);
        await cluster.ConvergeAsync();
    }

    /// <summary>All servers agree within seconds after a random mix of cut links, one-way cuts, pauses, drifting clocks and a bad network
    /// (5.3, 5.4).</summary>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Agreement_survives_a_storm(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var faults = cluster.Faults(withCrashes: false);
        for (var round = 1; round <= 40; round++)
        {
            await faults.InjectAsync(cluster.RandomFor(round));
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(-round).Next(3));
        }

        cluster.EndFaults();
        await cluster.PassAsync(Waits.LateMessages);
        await cluster.ConvergeAsync();
    }

    // Sends a command from the leader to only one follower, then cuts off both.
    private static async Task ReachOnlyAsync(RaftCluster cluster, RaftServer leader, RaftServer follower)
    {
        cluster.ConnectOnly([leader, follower]);
        var before = follower.Node.PersistedSize;
        await cluster.ProposeAsync(leader);
        // The follower has the command when it has saved it. If the student's server doesn't save yet, 1.5 heartbeats must be enough.
        for (var end = cluster.World.Now + 150.Milliseconds(); follower.Node.PersistedSize == before && cluster.World.Now < end;)
            await cluster.PassAsync(TimeSpan.FromMicroseconds(500));
        cluster.Isolate(leader, follower);
    }

    // A leader pauses with entries that no other server has, and its successor commits another one. When it resumes, its heartbeat is due,
    // and only requests for votes are waiting. It must not send its entries in their term.
    private static async Task ResumeDuringElectionAsync(RaftCluster cluster)
    {
        var old = await cluster.LeaderAsync(Rules.Election);
        using var story = cluster.World.Announce(
            "a leader is cut off, gets commands and is paused; it resumes among two servers that have lost its successor");
        cluster.Isolate(old);
        await cluster.ProposeToLeadersAsync([old], 2);
        await cluster.PassAsync(Waits.InFlight);
        old.Node.Pause();
        await cluster.AgreeAsync(cluster.Except(old));
        var successor = await cluster.LeaderAsync(Rules.Election, cluster.Except(old));
        // These two can't elect a leader without the old one.
        var candidates = cluster.Except(old, successor).Take(cluster.Majority - 1).ToList();
        cluster.ConnectOnly([old, .. candidates]);
        await cluster.PassUntilElectionAsync(candidates, successor.Term);
        old.Node.Resume();
        await cluster.AgreeAsync([old, .. candidates]);
    }

    // A slow follower lacks a command, and refuses the heartbeats of a new leader until the leader has received the first reply.
    private static async Task RefuseHeartbeatsAsync(RaftCluster cluster)
    {
        var old = await cluster.LeaderAsync(Rules.Election);
        var slow = cluster.Except(old)[0];
        var others = cluster.Except(old, slow);
        using var story = cluster.World.Announce("a follower replies slowly and misses a command; then the leader is cut off");
        cluster.Network.Cut(old.Node, slow.Node);
        foreach (var other in cluster.Except(slow))
            cluster.Network.SetLatency(slow.Node, other.Node, 700.Milliseconds(), 900.Milliseconds());
        // The slow server misses this command, so it can't win an election.
        var missed = await cluster.ProposeAsync(old);
        await cluster.CommittedAsync(missed, Rules.Commit, [old], "a command while a minority is slow");
        cluster.Isolate(old);
        var leader = await cluster.LeaderAsync(Rules.LongElection, others);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        // The slow server may have timed out before it heard the new leader. Then it may depose that leader.
        if (leader.Leads && cluster.Except(old).All(server => server.Term == leader.Term))
            await cluster.KeepsLeadingAsync(leader, 2.Seconds(), others);
    }
}
