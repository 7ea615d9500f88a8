namespace Labs.PaxosLab.Tests;

/// <summary>Tests that Paxos chooses exactly one value while links fail, messages are late, and proposers compete (part A).</summary>
/// <remarks>
/// <para>In each <i>ballot</i>, a proposer asks a majority, itself included, for promises (phase 1) and then for votes (phase 2). It must
/// adopt the value of the highest-ballot vote that the promises report. Most scenarios leave votes on a few servers, and then connect a
/// majority in which a typical bug leads to a second value. For example, servers 0, 1 and 2 choose A. Then only 2, 3 and 4 are connected,
/// and 3 proposes B. If it ignores the vote that 2 reports, it decides B.</para>
/// <para>The main assertion is implicit: after every event, the cluster checks that no two different values are decided. So after a change
/// to a delay, a scenario may still pass but no longer catch its bug. Numbers such as 2.2 are sections of Lamport's <i>Paxos Made
/// Simple</i>.</para>
/// </remarks>
public sealed class DecreeFaultScenarios
{
    private enum Outage
    {
        Long,
        Short,
    }

    /// <summary>No value is chosen while a proposer reaches only half of the servers, but one is chosen soon after the links are repaired,
    /// even if that takes a minute.</summary>
    /// <remarks>Usual bugs: half of the servers count as a majority; a proposer gives up; the backoff has no upper bound, or is timed with
    /// the wall clock.</remarks>
    [Scenario(Part = "A", Servers = 4)]
    public async Task A_minority_chooses_nothing(PaxosCluster cluster)
    {
        Outage[] outages = [Outage.Long, Outage.Short, Outage.Short, Outage.Short];
        foreach (var (round, outage) in outages.Index())
        {
            var random = cluster.RandomFor(round);
            var minority = cluster.Draw(random, 2);
            await cluster.PassAsync(10.Milliseconds()); // Lets the servers boot.
            // Announce tells failure reports what the scenario is doing. With "using", the text is withdrawn at the end of the block.
            using var story = cluster.World.Announce("only two of four servers are connected, and one or both of them propose");
            cluster.ConnectOnly(minority); // Replaces all earlier cuts. Messages in flight still arrive.
            // Use one proposer in the long outage, because a second one could hide that the first backs off for too long.
            await cluster.StartAsync(minority.Take(outage == Outage.Long ? 1 : random.Next(1, 3)));
            await cluster.StaysUndecidedAsync(outage == Outage.Long ? 2 * Durations.LongFault : Durations.NoDecision);
            cluster.World.Announce(outage == Outage.Long
                ? "after a minute without a majority, the proposer's clock goes back an hour, and all links are repaired"
                : "after a short time without a majority, two clocks go back an hour, and all links are repaired");
            // Setting the wall clock back doesn't affect timers, so it must not lengthen a backoff.
            foreach (var server in minority)
                server.Node.JumpClock(-3600.Seconds());
            cluster.EndFaults();
            // A proposer must keep trying until it learns the decision or crashes, so no new proposal is needed.
            await cluster.DecidesAsync(
                Rules.DecisionAfterFaults, cluster.Servers, sequence: 0, "every server to learn the decision after the faults");
            cluster.Renew(); // The next round gets a fresh group of servers.
        }
    }

    /// <summary>Two of five servers that can send but not receive propose, and so does a third. No wrong value is decided, and all servers
    /// learn the decision once the links are repaired. The scenario doesn't demand a decision before the repair.</summary>
    /// <remarks>Usual bugs: a proposer counts replies that never arrived; a proposer gives up when higher ballots interrupt it
    /// repeatedly.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_proposer_that_cannot_receive_does_no_harm(PaxosCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var deaf = cluster.Draw(random, 2);
            var others = cluster.Except(deaf);
            await cluster.PassAsync(10.Milliseconds());
            foreach (var server in deaf)
            {
                foreach (var other in cluster.Except(server))
                    cluster.Network.Cut(other.Node, server.Node);
            }

            await cluster.StartAsync(deaf);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
            await cluster.StartAsync([others[random.Next(3)]]);
            await cluster.PassUntilAsync(Rules.Decision.Limit, () => cluster.Decided() is not null); // Doesn't fail at its limit.
            await cluster.ConvergeAsync(); // Ends all faults, makes undecided servers propose, and waits until all know the decision.
            cluster.Renew();
        }
    }

    /// <summary>If a majority has chosen a value, every other majority finds the same value, whichever value is proposed next (2.2,
    /// P2c).</summary>
    /// <remarks>The two majorities share only one server. Usual bugs of a proposer: it always sends its own value in phase 2, or adopts any
    /// vote or the most frequent one instead of the one with the highest ballot. Usual bugs of an acceptor: a new promise clears its vote,
    /// or a second vote for the same value keeps the old ballot.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.5.0")]
    public async Task A_value_that_is_chosen_stays_chosen(PaxosCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            cluster.World.Announce("a server proposes in a bare majority, one of which is set to crash after its second reply");
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            await cluster.PassAsync(10.Milliseconds());
            cluster.ConnectOnly(servers[0], servers[1], servers[2]);
            // Both majorities share servers[2]. Schedule its crash after its second reply from now, normally its vote, so that it doesn't
            // learn the decision. Another design may never send that reply, so the crash is canceled afterwards.
            servers[2].CrashAt(EffectKind.Reply, 2, Boundary.After);
            await servers[0].StartAsync(sequence: 0, cluster.NextValue());
            await cluster.PassUntilAsync(100.Milliseconds(), () => servers[0].HasDecided(sequence: 0)); // Ample time for a ballot.
            servers[2].Node.CancelPlannedCrash();
            servers[2].Restart();
            cluster.World.Announce("another value is proposed in a second majority, which shares only one server with the first");
            cluster.ConnectOnly(servers[2], servers[3], servers[4]);
            await cluster.PassAsync(Durations.InFlight);
            var (failingProposer, nextProposer) = random.Next(2) == 0 ? (servers[3], servers[4]) : (servers[4], servers[3]);
            // Sometimes, insert a ballot that fails after phase 1. Promising that ballot must not change the shared server's vote.
            if (random.Next(2) == 0)
                await CrashInPhase2Async(cluster, victim: failingProposer, Boundary.Before, proposer: failingProposer);
            await cluster.StartAsync([nextProposer]);
            await cluster.DecidesAsync([nextProposer]);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }

        cluster.World.Announce("four servers propose in changing majorities; in the first three, a server is set to crash");
        await ChooseAgainstTwoVotesAsync(cluster, cluster.RandomFor(8));
        await cluster.ConvergeAsync();
    }

    // The shared server votes for value A twice: in the oldest ballot, and in the ballot that chooses A. In between, the rival and its
    // partner vote for B. When only these three are connected, the shared server's vote must outrank the other two.
    private static async Task ChooseAgainstTwoVotesAsync(PaxosCluster cluster, Random random)
    {
        // Proposers picks two servers such that the first has the lower first ballot, and also returns the remaining servers.
        var (shared, rival, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var (partner, proposer, last) = (others[0], others[1], others[2]);
        await cluster.PassAsync(10.Milliseconds());
        cluster.ConnectOnly(shared, proposer, last);
        await CrashInPhase2Async(cluster, victim: shared, Boundary.After, proposer: shared); // Only the shared server votes, for A.
        cluster.ConnectOnly(rival, partner, last);
        await CrashInPhase2Async(cluster, victim: last, Boundary.Before, proposer: rival); // Only rival and partner vote, for B.
        cluster.ConnectOnly(shared, proposer, last);
        // The proposer adopts A, and gets it chosen. The shared server crashes after its vote, so it doesn't learn the decision.
        shared.CrashAt(EffectKind.Reply, 2, Boundary.After);
        await cluster.StartAsync([proposer]);
        await cluster.PassUntilAsync(100.Milliseconds(), () => proposer.HasDecided(sequence: 0));
        shared.Node.CancelPlannedCrash();
        shared.Restart();
        cluster.ConnectOnly(shared, rival, partner);
        await cluster.PassAsync(Durations.InFlight);
        await cluster.StartAsync([partner]);
        await cluster.DecidesAsync([partner]);
    }

    /// <summary>All servers decide the same value although bare majorities take turns within milliseconds, and some servers crash and
    /// propose again (2.2).</summary>
    /// <remarks>Many ballots remain incomplete. Usual bugs: a proposer counts replies of different ballots together; an acceptor accepts a
    /// ballot that is lower than its promise; a ballot is used twice.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Alternating_majorities_choose_one_value(PaxosCluster cluster)
    {
        for (var round = 0; round < 6; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            // Each turn connects a random bare majority, crashes some of its servers, and lets one or two of them propose briefly.
            for (var turn = 0; turn < 25; turn++)
                await Rotation.TurnAsync(cluster, cluster.RandomFor((100 * round) + turn), sequence: 0);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>Votes from different ballots don't add up to a majority, so they leave a later ballot free to choose another value
    /// (2.2).</summary>
    /// <remarks>The first sequence of majorities comes from a test of the course DSLabs. Usual bugs: a proposer adds the replies of one
    /// ballot to those of the next; it considers a value chosen that a majority has accepted in different ballots.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Votes_in_different_ballots_are_not_a_majority(PaxosCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            cluster.World.Announce("four majorities take turns, each with a proposal; in the first three, a server is set to crash");
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            await cluster.PassAsync(10.Milliseconds());
            // servers[0] and servers[1] accept a value A. The third server crashes before it can save its vote.
            cluster.ConnectOnly(servers[0], servers[1], servers[2]);
            await CrashInPhase2Async(cluster, victim: servers[2], Boundary.Before, proposer: servers[0]);
            // servers[3] accepts its own value B, and crashes before any other server accepts it.
            cluster.ConnectOnly(servers[2], servers[3], servers[4]);
            await CrashInPhase2Async(cluster, victim: servers[3], Boundary.After, proposer: servers[3]);
            // The first proposer tries again and adopts B, which also gets only two votes.
            cluster.ConnectOnly(servers[0], servers[3], servers[4]);
            await CrashInPhase2Async(cluster, victim: servers[4], Boundary.Before, proposer: servers[0]);
            // This majority has no vote for B, so it can still choose A.
            cluster.ConnectOnly(servers[1], servers[2], servers[4]);
            await cluster.StartAsync([servers[1]]);
            await cluster.DecidesAsync([servers[1]]);
            await cluster.ConvergeAsync();
            cluster.Renew();
            cluster.World.Announce("six proposals in changing majorities; in the first five, the proposer is set to crash at a save");
            await AcceptOneByOneAsync(cluster, cluster.Shuffled(cluster.RandomFor(round)));
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    // Each triple is a majority whose first server proposes, and crashes as soon as it has saved its own vote:
    // 1. Server 0 votes for A. Then server 3, whose majority knows no vote, votes for B.
    // 2. Servers 1 and 2, one after the other, adopt A and vote for it.
    // 3. Server 2 proposes again, hence the repeated triple. It sees three votes for A, but from different ballots, so A is not chosen.
    // 4. In the last majority, server 3's vote outranks server 0's, so B is chosen.
    private static async Task AcceptOneByOneAsync(PaxosCluster cluster, PaxosServer[] servers)
    {
        await cluster.PassAsync(10.Milliseconds());
        foreach (var (proposer, other, third) in new[] { (0, 1, 2), (3, 4, 1), (1, 0, 2), (2, 0, 1), (2, 0, 1) })
        {
            cluster.ConnectOnly(servers[proposer], servers[other], servers[third]);
            await CrashInPhase2Async(cluster, victim: servers[proposer], Boundary.After, proposer: servers[proposer]);
        }

        cluster.ConnectOnly(servers[0], servers[3], servers[4]);
        await cluster.StartAsync([servers[4]]);
        await cluster.DecidesAsync([servers[4]]);
    }

    /// <summary>A proposer that doesn't know of higher ballots learns from the first refusal which ballot it needs (2.4).</summary>
    /// <remarks>Two other servers have tried ever higher ballots for twenty seconds without receiving replies. Usual bug: a refusal doesn't
    /// contain the promised ballot, or the proposer ignores it and increases its ballot by one.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_late_proposer_learns_the_highest_ballot(PaxosCluster cluster)
    {
        for (var round = 0; round < 2; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            IReadOnlyList<PaxosServer> deafProposers = servers[..2], lateProposer = servers[2..3], majority = servers[2..];
            await cluster.PassAsync(10.Milliseconds());
            // The two deaf proposers drive up the promises of two acceptors, while the late proposer hears none of it.
            cluster.Partition(lateProposer, cluster.Except(lateProposer));
            foreach (var deaf in deafProposers)
            {
                foreach (var other in cluster.Except(deaf))
                    cluster.Network.Cut(other.Node, deaf.Node);
            }

            await cluster.StartAsync(deafProposers);
            await cluster.PassAsync(20.Seconds());
            foreach (var server in deafProposers)
                server.Crash();
            cluster.Partition(deafProposers, majority);
            await cluster.PassAsync(Durations.InFlight);
            var callsBefore = cluster.Network.Calls;
            await cluster.StartAsync(lateProposer);
            await cluster.DecidesAsync(majority);
            // Also count the calls that are made shortly after the decision.
            await cluster.PassAsync(100.Milliseconds());
            Rules.LateProposerCalls.Check(cluster.World, cluster.Network.Calls - callsBefore, "calls from a single late proposer");
            cluster.Renew();
        }
    }

    /// <summary>A proposer that resumes after the others have decided doesn't change the decision (2.2, phase 2 (b)).</summary>
    /// <remarks>Usual bug: an acceptor accepts a ballot without comparing it with its promise.</remarks>
    [Scenario(Part = "A")]
    public async Task A_paused_proposer_does_not_change_the_decision(PaxosCluster cluster)
    {
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Network.SetLatency(servers[0].Node, servers[1].Node, 1.Milliseconds(), 1.Milliseconds());
            cluster.Network.SetLatency(servers[0].Node, servers[2].Node, 1.Milliseconds(), 1.Milliseconds());
            await cluster.StartAsync([servers[0]]);
            // Phase 1 takes 1 ms, so it is still in flight after this wait. Slow down phase 2, so that the second proposer can decide
            // first.
            await cluster.PassAsync(random.Between(100.Microseconds(), 1.Milliseconds()));
            foreach (var other in cluster.Except(servers[0]))
                cluster.Network.SetLatency(servers[0].Node, other.Node, 50.Milliseconds(), 150.Milliseconds());
            // Hide the decision from the first proposer. If it knew the decision, it would ignore any wrong votes for its own value.
            cluster.CutOneWay(servers[1], servers[0]);
            if (random.Next(2) == 0)
            {
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 3.Milliseconds()));
                servers[0].Node.Pause();
            }

            await cluster.StartAsync([servers[1]]);
            await cluster.DecidesAsync([servers[1]]);
            if (servers[0].Node.IsPaused)
                servers[0].Node.Resume();
            await cluster.PassAsync(200.Milliseconds()); // Longer than the delay of the first proposer's phase 2.
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>All servers decide the same value although one message in ten is lost in each direction and the others are slow.</summary>
    /// <remarks>Usual bug: a proposer takes a lost reply for a promise, or for a refusal after which it gives up.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task One_value_is_chosen_on_an_unreliable_network(PaxosCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            cluster.Profile = cluster.Unreliable;
            await cluster.StartAsync(cluster.Servers);
            await cluster.DecidesAsync(Rules.DecisionAfterFaults, cluster.Servers, sequence: 0, "a decision on an unreliable network");
            cluster.Renew();
        }
    }

    /// <summary>Requests and replies that arrive twice, or seconds after their ballots, don't change the decision, even if their senders
    /// have crashed since.</summary>
    /// <remarks>Usual bugs: a reply to an old ballot counts for the current one; an acceptor executes an old request again; a server that
    /// reports its vote twice counts as two; a late promise changes the value of a ballot.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.13.0")]
    public async Task Duplicated_and_late_messages_change_nothing(PaxosCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            cluster.World.Announce("random servers propose and restart while messages arrive twice or late");
            await cluster.PassAsync(10.Milliseconds());
            var random = cluster.RandomFor(1000 * round);
            // The argument is the chance of each of these faults for a message, in thousandths.
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(200, 600));
            for (var step = 1; step <= 8; step++)
            {
                random = cluster.RandomFor((1000 * round) + step);
                foreach (var server in cluster.Draw(random, random.Next(0, 2)))
                {
                    server.Crash();
                    server.Restart();
                }

                await cluster.PassAsync(1.Milliseconds());
                // No check relies on these proposals (isNeeded), so they may be dropped when a failed trial is simplified.
                await cluster.StartAsync(cluster.Draw(random, random.Next(1, 4)), sequence: 0, isNeeded: false);
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 400.Milliseconds()));
            }

            await cluster.ConvergeAsync();
            cluster.Renew();
            cluster.World.Announce("each message arrives twice; a phase 2 reaches two of five servers, and then another server proposes");
            await VoteTwiceAsync(cluster, cluster.Shuffled(cluster.RandomFor(1000 * round)));
            await cluster.ConvergeAsync();
            cluster.Renew();
            cluster.World.Announce("two servers propose, and one reply to the first one's phase 2 is over 100 ms late");
            await VoteLateAsync(cluster, cluster.RandomFor((1000 * round) + 9));
            await cluster.ConvergeAsync();
            cluster.Renew();
            cluster.World.Announce("two servers propose, and the first one's reply to the second one's phase 1 is late; a third follows");
            await PromiseLateAsync(cluster, cluster.RandomFor((1000 * round) + 10));
            await cluster.ConvergeAsync();
            cluster.Renew();
        }

        cluster.World.Announce("two replies to a proposer's phase 1 are a little late, and a rival proposes meanwhile");
        // Two promises for a failed ballot arrive during the proposer's next ballot, for which they must not count. The submission's
        // timeouts and backoff are unknown, so try both a short and a long delay.
        await LatePromises.DeliverAsync(cluster, cluster.RandomFor(11), LatePromises.BeforeAnyTimeout);
        await cluster.ConvergeAsync();
        cluster.Renew();
        cluster.World.Announce("two replies to a proposer's phase 1 are very late, and a rival proposes meanwhile");
        await LatePromises.DeliverAsync(cluster, cluster.RandomFor(12), LatePromises.AfterAnyPause);
        await cluster.ConvergeAsync();
        cluster.Renew();
    }

    // Tests that one server's vote is not counted twice. Only the proposer and one voter accept a value. The voter's reply arrives late and
    // twice, and the proposer may have asked again meanwhile. The other three servers are free to choose another value.
    private static async Task VoteTwiceAsync(PaxosCluster cluster, PaxosServer[] servers)
    {
        var (proposer, voter, others) = (servers[0], servers[1], servers[2..]);
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = cluster.Reliable with
        {
            DuplicateRequestPerMille = 1000,
            DuplicateReplyPerMille = 1000,
            DuplicateDelay = new(TimeSpan.Zero, 2.Milliseconds()),
        };
        // A SplitBallot's phase 1 reaches only the 'promising' servers, and its phase 2 only the 'voting' servers, after the given delay.
        // ProposeAsync returns while phase 2 is in flight, and leaves the proposer's outgoing links cut until Join or a new partition.
        await new SplitBallot(cluster).ProposeAsync(proposer, promising: [voter, others[0]], voting: [voter], delay: 1.Milliseconds());
        cluster.Partition([proposer, voter], others);
        cluster.Network.SetLatency(voter.Node, proposer.Node, 100.Milliseconds(), 300.Milliseconds());
        await cluster.PassAsync(500.Milliseconds()); // Longer than the delay of the vote.
        await cluster.StartAsync([others[1]]);
        // This rule allows more time than the default. Any ballot can fail here, because the refusal of a duplicated request can overtake
        // the promise, and a proposer may back off for a second after each failure.
        await cluster.DecidesAsync(Rules.DecisionAfterFaults, [others[1]], sequence: 0, "a decision");
    }

    // Tests that a late vote is not counted for a later ballot:
    // 1. The proposer and firstVoter vote for A. An acceptor may vote without having promised. The reply of firstVoter is delayed.
    // 2. In a higher ballot, only the rival votes, for B.
    // 3. In a still higher ballot, the proposer and secondVoter vote for A. A proposer that adds the late reply wrongly decides A.
    // 4. The last majority holds only the votes of steps 1 and 2, so it chooses B.
    private static async Task VoteLateAsync(PaxosCluster cluster, Random random)
    {
        var (proposer, rival, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var (firstVoter, secondVoter, nonVoter) = (others[0], others[1], others[2]);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        // Calls to unreachable servers fail within 100 ms, so the first ballot has failed by the time the vote arrives.
        var voteDelay = random.Between(110.Milliseconds(), 150.Milliseconds());
        cluster.Network.SetLatency(firstVoter.Node, proposer.Node, voteDelay, voteDelay);
        await ballot.ProposeAsync(proposer, promising: [secondVoter, nonVoter], voting: [firstVoter], delay: 1.Milliseconds());
        await ballot.ProposeAsync(rival, promising: [secondVoter, nonVoter], voting: [], delay: 1.Milliseconds());
        // The proposer retries by itself. Two servers promise its second ballot, but one of them crashes before it can vote.
        cluster.Network.Join(proposer.Node, secondVoter.Node);
        cluster.Network.Join(proposer.Node, nonVoter.Node);
        nonVoter.CrashAt(EffectKind.Reply, 1, Boundary.After);
        await cluster.PassAsync(500.Milliseconds()); // Outlasts voteDelay, with a generous margin for the retry.
        nonVoter.Node.CancelPlannedCrash();
        nonVoter.Restart();
        cluster.ConnectOnly(rival, firstVoter, nonVoter);
        await cluster.DecidesAsync([rival]);
    }

    // Tests that a late promise doesn't change the value of a ballot:
    // 1. Only the older proposer votes, for A.
    // 2. The proposer gets a majority of promises that report no vote. It and firstVoter vote for B.
    // 3. The older proposer's promise arrives late, and reports A. A faulty proposer repeats phase 2 with A in the same ballot, and decides
    //    A.
    // 4. In the last majority, firstVoter proposes. It finds no vote with a higher ballot than its own vote for B, so it may decide B.
    private static async Task PromiseLateAsync(PaxosCluster cluster, Random random)
    {
        var (older, proposer, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var (firstVoter, secondVoter, last) = (others[0], others[1], others[2]);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        await ballot.ProposeAsync(older, promising: [firstVoter, secondVoter], voting: [], delay: 1.Milliseconds());
        // Open the older proposer's link just long enough for its slow promise to be sent.
        cluster.Network.Join(older.Node, proposer.Node);
        cluster.Network.SetLatency(older.Node, proposer.Node, 20.Milliseconds(), 20.Milliseconds());
        await ballot.ProposeAsync(proposer, promising: [older, firstVoter, secondVoter], voting: [firstVoter], delay: 1.Milliseconds());
        cluster.CutOneWay(older, proposer);
        // Let the proposer reach two more servers, so that a repeated phase 2 can win a majority.
        cluster.Network.Join(proposer.Node, secondVoter.Node);
        cluster.Network.Join(proposer.Node, last.Node);
        // The second voter crashes after its next reply, so it doesn't learn a decision.
        secondVoter.CrashAt(EffectKind.Reply, 1, Boundary.After);
        await cluster.PassUntilAsync(500.Milliseconds(), () => proposer.HasDecided(sequence: 0)); // A guess at the time to retry.
        await cluster.PassAsync(Durations.InFlight);
        secondVoter.Node.CancelPlannedCrash();
        secondVoter.Restart();
        // The restart ends the older proposal, which would otherwise compete with the first voter's proposal.
        older.Crash();
        older.Restart();
        cluster.ConnectOnly(older, firstVoter, secondVoter);
        await cluster.StartAsync([firstVoter]);
        await cluster.DecidesAsync([firstVoter]);
    }

    /// <summary>All servers know one value after a random mix of cut links, one-way cuts, crashes, pauses, drifting clocks and a bad
    /// network.</summary>
    [Scenario(Part = "A", Servers = 5)]
    public async Task One_value_survives_a_storm(PaxosCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            // Faults picks this round's kinds of fault. InjectAsync injects one fault or repair, and lets up to 400 ms pass.
            var faults = cluster.Faults(1000 * round);
            for (var fault = 1; fault <= 15; fault++)
            {
                await faults.InjectAsync(cluster.RandomFor((1000 * round) + fault));
                // RandomFor gives the same numbers for the same key. Negating the key makes the proposer independent of the fault.
                await cluster.StartAsync(cluster.Draw(cluster.RandomFor(-((1000 * round) + fault)), 1), sequence: 0, isNeeded: false);
            }

            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>Two proposers can prevent each other from deciding for as long as an adversary chooses the delay of each message, as
    /// Fischer, Lynch and Paterson proved. Afterwards, they decide.</summary>
    /// <remarks>A solution that decides earlier is also right: its timeouts are shorter, or its pauses longer, than this adversary expects.
    /// OPTIONAL.md explains such a run.</remarks>
    [Scenario(Part = "A")]
    public async Task Proposers_that_preempt_each_other_finally_decide(PaxosCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var duel = new DuelingProposers(cluster, cluster.Shuffled(cluster.RandomFor(0)));
        // Two servers propose. Until a decision or this time limit, each phase 2 is delayed so that the rival can preempt it.
        await duel.RunAsync(20.Seconds());
        await cluster.ConvergeAsync();
    }

    // Starts a proposal, crashes the victim just before or after it saves its vote, and restarts the victim. This assumes that the promise
    // is the first save and the vote the second. Other designs crash at another point, which is just as valid a test.
    private static async Task CrashInPhase2Async(PaxosCluster cluster, PaxosServer victim, Boundary boundary, PaxosServer proposer)
    {
        victim.CrashAt(EffectKind.Save, 2, boundary);
        await cluster.PassAsync(1.Milliseconds());
        await cluster.StartAsync([proposer], sequence: 0, isNeeded: false);
        await cluster.PassUntilAsync(1.Seconds(), () => !victim.IsUp);
        await cluster.PassAsync(Durations.InFlight);
        victim.Node.CancelPlannedCrash();
        victim.Restart();
    }
}
