namespace Labs.PaxosLab.Tests;

/// <summary>Tests that a delayed request from an old Paxos ballot can't undo what a newer ballot has achieved (part A).</summary>
/// <remarks>
/// <para>In each <i>ballot</i>, a proposer asks a majority for promises (phase 1), and then for votes (phase 2, the accept requests). It
/// counts its own promise and vote, and must adopt the value of the highest-ballot vote that the promises report. A value is <i>chosen</i>
/// once a majority votes for it in one ballot. So an acceptor must refuse a ballot below its promise (P1a in <i>Paxos Made
/// Simple</i>).</para>
/// <para>Each scenario holds back an old ballot's phase 2 until a newer ballot has overtaken it. The first scenario shows the pattern on a
/// timeline. The main assertion is implicit: after every event, the cluster checks that no two different values are decided.</para>
/// <para>A changed delay can remove the race, and nothing would fail.</para>
/// </remarks>
public sealed class DecreeOrderScenarios
{
    // The delay of a late phase 2. It must exceed 18 ms: in the timeline below, the older accept request leaves at 2 ms, and must not
    // arrive before the restart, which can be as late as 20 ms.
    private static readonly TimeSpan Late = 20.Milliseconds();

    /// <summary>An acceptor that has promised two ballots, and then crashed and restarted, refuses to accept the older one.</summary>
    /// <remarks>Both proposers can reach only this acceptor. Usual bug: a server keeps promises only in memory, or saves them only with the
    /// next accepted value.</remarks>
    [Scenario(Part = "A")]
    public async Task A_promise_survives_a_crash(PaxosCluster cluster)
    {
        // Messages take 1 ms unless they are late, and each ProposeAsync returns after 2.5 ms. So a round goes like this:
        // 1. At 1 ms, the acceptor promises the older ballot. That ballot's accept request leaves at 2 ms, and will arrive at 22 ms.
        // 2. At 3.5 ms, it promises the newer ballot. That ballot's accept request leaves at 4.5 ms, and will arrive at 24.5 ms.
        // 3. Between 5 and 20 ms, it crashes and restarts.
        // 4. At 22 ms, it must refuse the older ballot. If it has lost its promise, it votes in both, and two values are chosen.
        // Throughout, also check that a majority has saved something to disk before each decision.
        cluster.DemandSaves();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var (older, newer, others) = Proposers(cluster, random);
            // Let the servers boot.
            await cluster.PassAsync(10.Milliseconds());
            var ballot = new SplitBallot(cluster);
            // Phase 1 reaches only the promising servers, and phase 2 only the voting ones. Then the proposer's outgoing links are cut.
            await ballot.ProposeAsync(older, promising: others, voting: others, delay: Late);
            await ballot.ProposeAsync(newer, promising: others, voting: others, delay: Late);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
            others[0].Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 5.Milliseconds()));
            others[0].Restart();
            await cluster.PassAsync(Late);
            // End all faults, and make every server learn the decision. The next round needs fresh servers, which have decided nothing.
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>An acceptor that has accepted a ballot whose phase 1 it missed still refuses an older ballot, so the chosen value stays
    /// chosen.</summary>
    /// <remarks>Usual bugs: only phase 1 raises the promise, so an acceptor replaces its vote with an older one; an acceptor reports its
    /// vote with the ballot that it has promised since; an acceptor saves only one of these two ballots.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_vote_is_not_replaced_by_an_older_one(PaxosCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            cluster.World.Announce("two servers propose, and one acceptor gets the first one's phase 2 after the second one's");
            var (older, newer, others) = Proposers(cluster, cluster.RandomFor(round));
            var (shared, thirdProposer, newerVoter) = (others[0], others[1], others[2]);
            await cluster.PassAsync(10.Milliseconds());
            var ballot = new SplitBallot(cluster);
            // 1. The older ballot gets its promises, and its proposer's own vote. Its accept request to the shared acceptor is held back.
            // 2. The newer value is chosen by newer, newerVoter and the shared acceptor, which never saw that ballot's phase 1.
            // 3. The older accept request arrives. The shared acceptor must refuse it, and keep its vote for the chosen value.
            await ballot.ProposeAsync(older, promising: [shared, thirdProposer], voting: [shared], delay: Late);
            await ballot.ProposeAsync(newer, promising: [thirdProposer, newerVoter], voting: [shared, newerVoter], delay: 1.Milliseconds());
            await cluster.PassAsync(Late);
            cluster.EndFaults();
            cluster.World.Announce("after two competing proposals, a third server proposes, and reaches only the first proposer");
            // 4. The older proposer promises a third ballot. That ballot fails for lack of a majority, so the third proposer keeps
            //    retrying.
            cluster.ConnectOnly(older, thirdProposer);
            await cluster.StartAsync([thirdProposer]);
            await cluster.PassAsync(Late);
            cluster.World.Announce("the first proposer restarts; it can reach only the third proposer, and the acceptor that got its delayed phase 2");
            // 5. The third proposer gets a majority that reports two votes: the shared acceptor's for the chosen value, and the older
            //    proposer's for its own. The chosen value wins only if the older proposer, even after a restart, reports the ballot of its
            //    vote from step 1, and not the higher ballot that it promised in step 4.
            older.Crash();
            older.Restart();
            cluster.ConnectOnly(older, shared, thirdProposer);
            await cluster.DecidesAsync([thirdProposer]);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }

        cluster.World.Announce("three servers propose in turn; the first restarts twice, and gets the second one's phase 2 late");
        await PromiseAfterAVoteAsync(cluster, cluster.RandomFor(round: 5));
        await cluster.ConvergeAsync();
    }

    // Checks that a promise is saved even if the acceptor has already voted. Three of the five servers propose, with rising ballots:
    // 1. The victim proposes x, which gets only the victim's own vote.
    // 2. Older proposes y, and votes for it. Its accept requests to others[0] and to the victim are held back.
    // 3. Newer gets the victim's promise, and so adopts x. Newer and others[1] vote for x.
    // 4. The victim restarts, and older's requests arrive. If the victim has lost its promise, it casts the third vote for y.
    // 5. Newer gets x decided with the victim and others[1]. That is a second value if y was chosen in step 4.
    private static async Task PromiseAfterAVoteAsync(PaxosCluster cluster, Random random)
    {
        // Draw sorts the servers by id, which is the order of their first ballots (see Proposers).
        var proposers = cluster.Draw(random, count: 3);
        var (victim, older, newer) = (proposers[0], proposers[1], proposers[2]);
        var others = cluster.Except(proposers);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        await ballot.ProposeAsync(victim, promising: others, voting: [], delay: 1.Milliseconds());
        // The restart ends the victim's own proposal, so from now on it acts only as an acceptor.
        victim.Crash();
        victim.Restart();
        // Restore the links that SplitBallot has cut, so that the victim can reply to the other two proposers.
        cluster.Network.Join(victim.Node, older.Node);
        cluster.Network.Join(victim.Node, newer.Node);
        // The victim boots during this pause, whose exact length is arbitrary.
        await cluster.PassAsync(100.Microseconds());
        await ballot.ProposeAsync(older, promising: others, voting: [victim, others[0]], delay: Late);
        await ballot.ProposeAsync(newer, promising: [victim, others[1]], voting: [others[1]], delay: 1.Milliseconds());
        // Steps 4 and 5.
        await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
        victim.Crash();
        victim.Restart();
        await cluster.PassAsync(Late);
        cluster.ConnectOnly(victim, newer, others[1]);
        await cluster.DecidesAsync([newer]);
    }

    // Picks two random proposers, such that the first ballot of Newer should be higher than that of Older. The tests can't choose ballots,
    // but nearly all designs give the server with the higher id the higher first ballot.
    internal static (PaxosServer Older, PaxosServer Newer, PaxosServer[] Others) Proposers(PaxosCluster cluster, Random random)
    {
        var servers = cluster.Shuffled(random);
        var (one, other) = (servers[0], servers[1]);
        return one.Id < other.Id ? (one, other, servers[2..]) : (other, one, servers[2..]);
    }
}
