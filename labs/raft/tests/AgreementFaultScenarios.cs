namespace Labs.RaftLab.Tests;

/// <summary>Tests that Raft's servers keep agreeing on one log while links are cut, messages are late or duplicated, and clocks drift (part
/// B, in which no server crashes).</summary>
/// <remarks>
/// <para>The scenarios have few assertions, because the cluster checks every command that a server applies: indexes rise one by one, all
/// servers apply the same command at an index, and no command is applied twice. If the submission implements <c>IRaftProbe</c>, a failure
/// report also shows which invariant of the paper's figure 3 broke first. A scenario only has to provoke a disagreement:</para>
/// <list type="number">
/// <item>Connect only the leader and one follower (<c>ConnectOnly</c>, which also resets earlier cuts and link delays). Propose a command
/// X. Two of five servers can't commit it.</item>
/// <item>Connect only the other three, and propose commands until they apply one, Y (<c>AgreeAsync</c>). Their log doesn't contain
/// X.</item>
/// <item>End all faults, and wait until all five apply a new command (<c>ConvergeAsync</c>). If a server has applied X, the check
/// fails.</item>
/// </list>
/// <para>A wait for a leader or a commit fails the trial if it takes too long. Methods that begin with <c>Pass</c> only let virtual time
/// pass. A cut doesn't stop messages that were already sent, so wait for <c>Waits.InFlight</c> if they could matter. Numbers such as 5.3
/// are sections of the Raft paper.</para>
/// <para><c>RandomFor(round)</c> gives each round its own random numbers, and repeats them if it is called again.</para>
/// </remarks>
public sealed class AgreementFaultScenarios
{
    /// <summary>All servers agree on one log while the connected majority (usually just three of five servers) keeps changing, and each
    /// server that believes it leads accepts commands (5.3, 5.4).</summary>
    /// <remarks>This finds most bugs of part B. Usual ones: a leader commits entries of an old term by counting copies (5.4.2, figure 8); a
    /// server votes without comparing logs (5.4.1); a follower keeps conflicting entries, or removes entries that don't conflict.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Alternating_majorities_agree_on_one_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        // Each TurnAsync connects another set of servers, proposes a few commands, and waits for a random time that may or may not suffice
        // for an election.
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
            // The steps follow figure 8. (a) The first leader copies an entry to a single follower, its ally.
            var firstLeader = await cluster.LeaderAsync(Rules.Election);
            // Bounds such as Next(4) count the remaining servers out of five, so change them together with Servers.
            var ally = cluster.Except(firstLeader)[cluster.RandomFor(round).Next(4)];
            await ReplicateToOneFollowerAsync(cluster, firstLeader, ally);

            // (b) The other three elect a rival in a newer term. It is cut off, and appends a different entry at the same index.
            cluster.ConnectOnly(cluster.Except(firstLeader, ally));
            var rival = await cluster.LeaderAsync(Rules.Election, cluster.Except(firstLeader, ally));
            cluster.Isolate(rival);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeAsync(rival);

            // (c) The first leader or its ally is elected, and can copy the first entry to a third server, which makes a majority. No
            // command is proposed in this term, so the entry must stay uncommitted.
            var third = cluster.Except(firstLeader, ally, rival)[0];
            cluster.ConnectOnly([firstLeader, ally, third]);
            await cluster.LeaderAsync(Rules.LongElection, [firstLeader, ally, third]);
            // Time for several heartbeats, in which a faulty leader copies the entry, counts the copies, and applies it.
            await cluster.PassAsync(1.Seconds());

            // (d) The rival returns. If its last entry has the newest term of the three connected servers, it wins and replaces the first
            // entry. Who wins needs no check: the trial fails if a server applied that entry in (c), and another now replaces it.
            cluster.ConnectOnly(cluster.Except(firstLeader, ally));
            await cluster.AgreeAsync(cluster.Except(firstLeader, ally));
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
            await ReplicateToOneFollowerAsync(cluster, leader, follower);

            // The next majority either includes the only follower that has the command, or doesn't.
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
        // A failure report quotes the latest announcement. One that is made with "using" is withdrawn at the end of its block.
        cluster.World.Announce("messages arrive twice or late, while servers are cut off and leaders get commands");
        for (var round = 0; round < 25; round++)
        {
            var random = cluster.RandomFor(round);
            // The argument is the chance, per thousand messages, of a duplicate and of a long delay.
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 500));
            // Either cut off the leaders, or connect a random majority. Draw picks that many distinct servers.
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
        // Random delays may miss the critical case, so stage it: an old leader's entry arrives after its index has been committed.
        await Demand.OldEntriesRefusedAsync(cluster, withRestart: false);
    }

    /// <summary>A server that is elected a second time ignores replies to the requests that it sent in its first term as leader (5.1,
    /// 5.3).</summary>
    /// <remarks>Usual bugs: after an await, the server checks only that it leads, and not that the term is the same; it keeps nextIndex and
    /// matchIndex from its earlier leadership.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Replies_from_an_earlier_leadership_are_ignored(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            // A server that was cut off in the previous round may still depose the leader, so let the group settle first.
            await cluster.AgreeAsync();
            var first = await cluster.LeaderAsync(Rules.Election);
            var others = cluster.Except(first).ToArray();
            cluster.RandomFor(round).Shuffle(others);
            var (follower, voter, otherVoter) = (others[0], others[1], others[2]);
            var withLateReplies = round % 2 == 0;
            using var phase = cluster.World.Announce(withLateReplies
                ? "a leader that reaches one follower, whose replies are seconds late, is replaced and may lead again"
                : "a leader that reaches only one follower gets commands, is replaced, and may lead again");

            // The first leader copies commands to one follower, which is too few to commit them. In every other round, that follower's
            // replies are late enough to arrive in the last step below, but still within a call's default timeout of 10 s.
            cluster.ConnectOnly([first, follower]);
            if (withLateReplies)
                cluster.Network.SetLatency(follower.Node, first.Node, 6.Seconds(), 9.Seconds());
            await cluster.PassAsync(Waits.InFlight);
            await cluster.ProposeAsync(first, commands: 8);
            // Long enough for a leader that sends entries only with its next heartbeat, usually every 100 ms.
            await cluster.PassAsync(150.Milliseconds());

            // The other three servers commit a command, and their log then replaces those uncommitted entries on all servers.
            cluster.ConnectOnly(cluster.Except(first, follower));
            await cluster.AgreeAsync(cluster.Except(first, follower));
            cluster.EndFaults();
            await cluster.AgreeAsync();

            // Try to get the first leader elected again. The two voters can't reach each other, so it alone reaches a majority.
            cluster.ConnectOnly([first, voter, otherVoter]);
            cluster.Separate(voter, otherVoter);
            await cluster.PassUntilAsync(3.Seconds(), () => first.Leads);

            // Leave the first leader only one follower, and propose 12 commands, which reach beyond the indexes of the 8 replaced entries.
            // None may be committed, whatever was confirmed for those indexes in the earlier term.
            cluster.ConnectOnly([first, voter]);
            await cluster.PassAsync(Waits.InFlight);
            // Students can replay a trial with fewer servers, of which two may be a majority. If any server can reach a majority, the
            // checks below don't apply, and this ends the trial as inconclusive.
            cluster.RequireMinority(cluster.Servers);
            var committedBefore = cluster.LastCommitted;
            await cluster.ProposeToLeadersAsync([first], commands: 12);
            var callsBefore = cluster.Network.Calls;
            // The limit of StalledRequests is stated for 8 s.
            await cluster.PassAsync(8.Seconds());
            Rules.StalledRequests.Check(cluster.World, cluster.Network.Calls - callsBefore, "requests in 8 s without agreement");
            cluster.CheckNothingAppliedAfter(committedBefore, "while only two of five servers were connected");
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
        // One clock runs 10 % slow, and the others 10 % fast. The speeds are set only once, before the servers start. A change of speed
        // doesn't affect pending timers, so these would fire early by a clock that was slowed later.
        const int driftPpm = 100_000;
        var slowServer = cluster.Draw(cluster.World.RandomFor("slow clock"), 1)[0];
        foreach (var server in cluster.Servers)
            server.ClockDrift = server == slowServer ? -driftPpm : driftPpm;
        var others = cluster.Except(slowServer).ToArray();
        for (var round = 0; round < 10; round++)
        {
            // First the slow server misses a command, so that it can't be the leader. Then it catches up, and only three servers get the
            // next command: the leader, an ally, and the slow server.
            cluster.ConnectOnly(others);
            await cluster.AgreeAsync(others);
            var leader = await cluster.LeaderAsync(Rules.Election, others);
            var ally = cluster.Except(slowServer, leader)[cluster.RandomFor(round).Next(3)];
            cluster.ConnectOnly([leader, slowServer, ally]);
            await cluster.AgreeAsync([leader, slowServer, ally]);

            // Cut off the leader and the ally. The slow server's remaining peers lack that command, so they can't win.
            cluster.ConnectOnly(cluster.Except(leader, ally));
            // Normally, each failed election extends the time limit (AllowsForElections). Here the peers' elections are meant to fail. With
            // more time for each failure, the slow server would eventually win by luck, even in a faulty Raft.
            await cluster.LeaderAsync(Rules.LongElection with { AllowsForElections = false }, cluster.Except(leader, ally));
        }

        cluster.ConnectOnly(cluster.Servers);
        await cluster.AgreeAsync();
    }

    /// <summary>Two slow followers of four don't delay commits (5.3: 'a single round of RPCs to a majority; a minority of slow servers need
    /// not impact overall system performance'). When the leader is cut off, a slow follower that lacks a command doesn't depose the next
    /// leader (5.2).</summary>
    /// <remarks>Usual bugs: the leader waits for all replies of a round before it counts them, or before it starts the next round; a
    /// follower resets its election timer only if a heartbeat matches its log.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.7.0")]
    public async Task A_slow_minority_does_not_slow_commits_down(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            // Of any three servers, at least two are followers.
            var slowFollowers = cluster.Draw(cluster.RandomFor(round), 3).Where(server => server != leader).Take(2).ToList();
            using var phase = cluster.World.Announce("the leader gets commands while two followers reply seconds late");
            // Delay only their outgoing messages. They still receive heartbeats in time, so they start no election.
            foreach (var server in slowFollowers)
            {
                foreach (var other in cluster.Except(server))
                    cluster.Network.SetLatency(server.Node, other.Node, 2.Seconds(), 4.Seconds());
            }

            for (var i = 0; i < 10; i++)
            {
                var proposal = await cluster.ProposeAsync(leader);
                await cluster.CommittedAsync(proposal, Rules.Commit, cluster.Except(slowFollowers), "a command while a minority is slow");
                await cluster.PassAsync(50.Milliseconds());
            }

            cluster.EndFaults();
            // Let the last slow replies arrive. Otherwise, the next round could have more than two slow servers.
            await cluster.PassAsync(4.Seconds());
        }

        await ChangeLeaderWithLaggingFollowerAsync(cluster);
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
            // The victim is usually a leader. Each of its links is cut with a chance of three in four, all in the same direction.
            var victim = cluster.Servers.FirstOrDefault(server => server.Leads && random.Next(4) > 0) ?? cluster.Draw(random, 1)[0];
            var cutsIncoming = random.Next(2) == 0;
            foreach (var other in cluster.Except(victim).Where(_ => random.Next(4) > 0))
            {
                if (cutsIncoming)
                    cluster.Network.Cut(other.Node, victim.Node);
                else
                    cluster.Network.Cut(victim.Node, other.Node);
            }

            for (var i = 0; i < 3; i++)
            {
                await cluster.ProposeToLeadersAsync();
                await cluster.PassAsync(random.Between(50.Milliseconds(), 500.Milliseconds()));
            }

            // In about half of the rounds the cuts stay, so that the next round adds to them.
            if (random.Next(2) == 0)
                cluster.EndFaults();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>All servers agree on one log although clocks run up to 10 % fast or slow, and paused leaders resume when they already have
    /// a successor (5.3, 5.6).</summary>
    /// <remarks>Usual bugs: a resumed leader counts replies of its old term, or commits before it learns of the newer term; it checks that
    /// it leads and starts a background task, which reads the term only later, when it has changed; the algorithm relies on
    /// clocks.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Paused_leaders_do_not_split_the_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            using var phase = cluster.World.Announce("clocks drift, and the leader is paused until the others have committed a command");
            // The drift is in parts per million.
            foreach (var server in cluster.Servers)
                server.ClockDrift = random.Next(-100_000, 100_001);

            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.ProposeAsync(leader, random.Next(1, 4));
            // Pause the leader while the requests or replies for these commands may still be in flight.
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
            // This injects one random fault, and lets time pass until the next is due.
            await faults.InjectAsync(cluster.RandomFor(round));
            // Propose 0 to 2 commands. RandomFor(round) would repeat the numbers that chose the fault, so use -round.
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(-round).Next(3));
        }

        cluster.EndFaults();
        // The mix may have delayed messages by seconds. Let them arrive before the time limit of ConvergeAsync starts.
        await cluster.PassAsync(Waits.LateMessages);
        await cluster.ConvergeAsync();
    }

    // Lets a new command reach only one follower, and then isolates both the leader and that follower.
    private static async Task ReplicateToOneFollowerAsync(RaftCluster cluster, RaftServer leader, RaftServer follower)
    {
        cluster.ConnectOnly([leader, follower]);
        var savedSizeBefore = follower.Node.PersistedSize;
        await cluster.ProposeAsync(leader);
        // A change in the size of the follower's saved state shows that the command has arrived. In part B, a submission need not save its
        // log yet, so stop waiting after 150 ms, which is 1.5 usual heartbeat intervals.
        for (var end = cluster.World.Now + 150.Milliseconds(); follower.Node.PersistedSize == savedSizeBefore && cluster.World.Now < end;)
            await cluster.PassAsync(TimeSpan.FromMicroseconds(500));
        cluster.Isolate(leader, follower);
    }

    // A leader is paused with entries that no other server has, and its successor commits a different entry. When the old leader resumes,
    // its heartbeat is overdue, and the only messages waiting for it are vote requests of a newer term. It must not send its stale entries
    // under that newer term.
    private static async Task ResumeDuringElectionAsync(RaftCluster cluster)
    {
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        using var phase = cluster.World.Announce(
            "a leader is cut off, gets commands and is paused; it resumes among two servers that have lost its successor");
        cluster.Isolate(oldLeader);
        await cluster.ProposeToLeadersAsync([oldLeader], commands: 2);
        await cluster.PassAsync(Waits.InFlight);
        oldLeader.Node.Pause();
        await cluster.AgreeAsync(cluster.Except(oldLeader));
        var successor = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));
        // Cut two servers off from the successor. They are one short of a majority, so they can't elect a leader while the old leader is
        // paused.
        var candidates = cluster.Except(oldLeader, successor).Take(cluster.Majority - 1).ToList();
        cluster.ConnectOnly([oldLeader, .. candidates]);
        // Give the candidates time to start an election, so that their vote requests wait at the paused leader.
        await cluster.PassUntilElectionAsync(candidates, successor.Term);
        oldLeader.Node.Resume();
        await cluster.AgreeAsync([oldLeader, .. candidates]);
    }

    // A follower that lacks a command has to reject a new leader's heartbeats until the leader learns what is missing. The follower's
    // replies are slow, so this lasts longer than a typical election timeout. The rejected heartbeats must still keep it from starting an
    // election.
    private static async Task ChangeLeaderWithLaggingFollowerAsync(RaftCluster cluster)
    {
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        var lagging = cluster.Except(oldLeader)[0];
        var others = cluster.Except(oldLeader, lagging);
        using var phase = cluster.World.Announce("a follower replies slowly and misses a command; then the leader is cut off");
        cluster.Network.Cut(oldLeader.Node, lagging.Node);
        foreach (var other in cluster.Except(lagging))
            cluster.Network.SetLatency(lagging.Node, other.Node, 700.Milliseconds(), 900.Milliseconds());
        // The lagging follower misses this command, so it can't win an election.
        var missed = await cluster.ProposeAsync(oldLeader);
        await cluster.CommittedAsync(missed, Rules.Commit, [oldLeader], "a command while a minority is slow");
        cluster.Isolate(oldLeader);
        var leader = await cluster.LeaderAsync(Rules.LongElection, others);
        await cluster.PassAsync(Waits.FirstHeartbeat);
        // Demand that the leader keeps its term only if all terms are equal now. Otherwise, the lagging follower may have timed out before
        // it heard from the new leader, and may legitimately depose it. The 2 s cover the longest election timeout that the README allows.
        if (leader.Leads && cluster.Except(oldLeader).All(server => server.Term == leader.Term))
            await cluster.KeepsLeadingAsync(leader, 2.Seconds(), others);
    }
}
