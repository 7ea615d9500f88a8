namespace Labs.PaxosLab.Tests;

/// <summary>Tests that an acceptor refuses an accept request that arrives after it has promised or accepted a higher ballot (part A; P1a in
/// section 2.2 of Lamport's <i>Paxos Made Simple</i>).</summary>
/// <remarks>
/// <para>The scenarios script the exact order of the messages. <see cref="SplitBallot"/> runs a ballot whose phase 1 reaches only the
/// <c>promising</c> servers and whose phase 2 reaches only the <c>voting</c> servers, after the given delay. It then cuts the proposer's
/// outgoing links. It returns while phase 2 is still in flight, so a newer ballot can overtake it. A proposer also counts its own promise
/// and vote (accepted value).</para>
/// <para>Most assertions are implicit: after every event, the cluster checks that no two different values are decided. <c>DemandSaves</c>
/// adds the check that a majority has saved something before each decision. <c>StartAsync</c> makes each given server propose a new value,
/// and <c>DecidesAsync</c> fails unless the given servers learn the decision in time. <c>ConvergeAsync</c> ends all faults, makes each
/// server that lacks the decision propose, and waits until all servers know the decision. <c>Renew</c> replaces the servers with a fresh
/// group, and the next round first waits 10 ms for that group to boot.</para>
/// </remarks>
public sealed class DecreeOrderScenarios
{
    // The delay of a late phase 2: long enough for a newer ballot and a restart to happen while it is in flight.
    private static readonly TimeSpan Late = 20.Milliseconds();

    /// <summary>An acceptor that has promised two ballots, and then crashed and restarted, refuses to accept the older one.</summary>
    /// <remarks>Both proposers can reach only this acceptor. Usual bug: a server keeps promises only in memory, or saves them only with the
    /// next accepted value.</remarks>
    [Scenario(Part = "A")]
    public async Task A_promise_survives_a_crash(PaxosCluster cluster)
    {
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
            await cluster.PassAsync(Late);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>An acceptor that has accepted a ballot whose phase 1 it missed still refuses an older ballot, so the chosen value stays
    /// chosen.</summary>
    /// <remarks>Usual bugs: only phase 1 raises the promise, so an acceptor replaces its accepted value with an older one; an acceptor
    /// reports the ballot that it has promised instead of the one that it has accepted; it saves only one of these two ballots.</remarks>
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
            // The newer value is chosen with the shared acceptor's vote. Only then does the older accept request reach that acceptor.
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
            // In the next majority, only the shared acceptor has the chosen value. That value wins only if the older proposer, even after a
            // restart, reports its vote with the vote's own ballot and not with its higher promise.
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

    // Checks that a promise is saved even if the acceptor has already voted. The shared server accepts its own value, and later promises
    // the newest ballot, which adopts that value. If a restart makes the server forget this promise, it votes for the older proposer's
    // delayed ballot, and two values are chosen.
    private static async Task PromiseAfterAVoteAsync(PaxosCluster cluster, Random random)
    {
        var proposers = cluster.Draw(random, 3);
        var (shared, older, newer) = (proposers[0], proposers[1], proposers[2]);
        var others = cluster.Except(proposers);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        await ballot.ProposeAsync(shared, promising: others, voting: [], 1.Milliseconds());
        // The restart ends the shared server's own proposal, so from now on it acts only as an acceptor.
        shared.Crash();
        shared.Restart();
        cluster.Network.Join(shared.Node, older.Node);
        cluster.Network.Join(shared.Node, newer.Node);
        await cluster.PassAsync(100.Microseconds());
        await ballot.ProposeAsync(older, promising: others, voting: [shared, others[0]], Late);
        await ballot.ProposeAsync(newer, promising: [shared, others[1]], voting: [others[1]], 1.Milliseconds());
        // Restart the shared server before the older accept request arrives. Then let the newer proposer finish.
        await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
        shared.Crash();
        shared.Restart();
        await cluster.PassAsync(Late);
        cluster.ConnectOnly(shared, newer, others[1]);
        await cluster.DecidesAsync([newer]);
    }

    // Picks two random proposers, such that the first ballot of Newer should be higher than that of Older. The tests can't choose ballots,
    // but nearly all designs break ties between equal rounds by the server's number.
    internal static (PaxosServer Older, PaxosServer Newer, PaxosServer[] Others) Proposers(PaxosCluster cluster, Random random)
    {
        var servers = cluster.Shuffled(random);
        var (one, other) = (servers[0], servers[1]);
        return one.Id < other.Id ? (one, other, servers[2..]) : (other, one, servers[2..]);
    }
}
