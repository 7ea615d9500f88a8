namespace Labs.PaxosLab.Tests;

/// <summary>Tests that an acceptor refuses an accept request that arrives after it has promised or accepted a higher ballot (part A; P1a in
/// section 2.2 of Lamport's <i>Paxos Made Simple</i>).</summary>
/// <remarks>
/// <para>In each <i>ballot</i>, a proposer asks for promises (phase 1), and then for votes (phase 2, the accept requests). It counts its
/// own promise and vote, and must adopt the value of the highest-ballot vote that the promises report. A value is <i>chosen</i> once a
/// majority votes for it in one ballot. The main assertion is implicit: after every event, the cluster checks that no two different values
/// are decided. So a changed delay can disarm a scenario without failing it.</para>
/// <list type="bullet">
/// <item><see cref="SplitBallot"/> makes each message take 1 ms. Its <c>ProposeAsync</c> runs a ballot whose phase 1 reaches only the
/// <c>promising</c> servers, and whose phase 2 reaches only the <c>voting</c> servers, after the given delay. It returns after 2.5 ms,
/// while phase 2 is in flight, and leaves the proposer's outgoing links cut.</item>
/// <item><c>StartAsync</c> makes a server propose a new value, and keep trying until it learns the decision or crashes. <c>DecidesAsync</c>
/// fails unless the server learns the decision in time.</item>
/// <item><c>ConvergeAsync</c> ends all faults, makes undecided servers propose, and waits until all servers know the decision.</item>
/// <item><c>Renew</c> replaces the servers with a fresh group. Each round first gives them 10 ms to boot.</item>
/// </list>
/// </remarks>
public sealed class DecreeOrderScenarios
{
    // The delay of a late phase 2, during which a newer ballot and a restart must happen. It has to stay above 18 ms: 3 ms until the next
    // ProposeAsync returns, plus up to 15 ms of random waits around the restart.
    private static readonly TimeSpan Late = 20.Milliseconds();

    /// <summary>An acceptor that has promised two ballots, and then crashed and restarted, refuses to accept the older one.</summary>
    /// <remarks>Both proposers can reach only this acceptor. Usual bug: a server keeps promises only in memory, or saves them only with the
    /// next accepted value.</remarks>
    [Scenario(Part = "A")]
    public async Task A_promise_survives_a_crash(PaxosCluster cluster)
    {
        // Also check that a majority has saved something to disk before each decision.
        cluster.DemandSaves();
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var (older, newer, others) = Proposers(cluster, random);
            await cluster.PassAsync(10.Milliseconds());
            var ballot = new SplitBallot(cluster);
            await ballot.ProposeAsync(older, promising: others, voting: others, Late);
            await ballot.ProposeAsync(newer, promising: others, voting: others, Late);
            // The acceptor has promised both ballots. Restart it before the two accept requests arrive.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
            others[0].Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 5.Milliseconds()));
            others[0].Restart();
            // If the acceptor has forgotten the newer promise, it now votes in both ballots, and both values are chosen.
            await cluster.PassAsync(Late);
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
            // Both proposers ask the shared acceptor for its vote, but only the older one asks for its promise. The newer value is chosen
            // with that vote. Only then does the older accept request arrive.
            await ballot.ProposeAsync(older, promising: [shared, thirdProposer], voting: [shared], Late);
            await ballot.ProposeAsync(newer, promising: [thirdProposer, newerVoter], voting: [shared, newerVoter], 1.Milliseconds());
            await cluster.PassAsync(Late);
            cluster.EndFaults();
            cluster.World.Announce("after two competing proposals, a third server proposes, and reaches only the first proposer");
            // The older proposer, which has voted for its own value, promises a third ballot. That ballot fails for lack of a majority.
            cluster.ConnectOnly(older, thirdProposer);
            await cluster.StartAsync([thirdProposer]);
            await cluster.PassAsync(Late);
            cluster.World.Announce("the first proposer restarts; it can reach only the third proposer, and the acceptor that got its delayed phase 2");
            // In the next majority, only the shared acceptor has the chosen value. The third proposer is still retrying, and adopts that
            // value only if the older proposer's vote ranks lower. So even after a restart, the older proposer must report its vote with
            // the vote's own ballot, and not with the higher ballot that it has just promised.
            older.Crash();
            older.Restart();
            cluster.ConnectOnly(older, shared, thirdProposer);
            await cluster.DecidesAsync([thirdProposer]);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }

        cluster.World.Announce("three servers propose in turn; the first restarts twice, and gets the second one's phase 2 late");
        await PromiseAfterAVoteAsync(cluster, cluster.RandomFor(5));
        await cluster.ConvergeAsync();
    }

    // Checks that a promise is saved even if the acceptor has already voted. Three servers propose, with rising ballots: the victim, older
    // and newer. The victim votes for its own value, and later promises newer's ballot, which adopts that value. If a restart makes the
    // victim forget this promise, it casts the third vote for older's delayed ballot, and two values are chosen.
    private static async Task PromiseAfterAVoteAsync(PaxosCluster cluster, Random random)
    {
        // Draw sorts the servers by id, which is the order of their first ballots (see Proposers).
        var proposers = cluster.Draw(random, 3);
        var (victim, older, newer) = (proposers[0], proposers[1], proposers[2]);
        var others = cluster.Except(proposers);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        await ballot.ProposeAsync(victim, promising: others, voting: [], 1.Milliseconds());
        // The restart ends the victim's own proposal, so from now on it acts only as an acceptor.
        victim.Crash();
        victim.Restart();
        // Restore the links that SplitBallot has cut, so that the victim can reply to the other two proposers.
        cluster.Network.Join(victim.Node, older.Node);
        cluster.Network.Join(victim.Node, newer.Node);
        await cluster.PassAsync(100.Microseconds());
        await ballot.ProposeAsync(older, promising: others, voting: [victim, others[0]], Late);
        await ballot.ProposeAsync(newer, promising: [victim, others[1]], voting: [others[1]], 1.Milliseconds());
        // Restart the victim before the older accept request arrives. Then let the newer proposer finish.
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
