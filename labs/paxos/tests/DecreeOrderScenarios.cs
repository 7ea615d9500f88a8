namespace Labs.PaxosLab.Tests;

/// <summary>Part A: an acceptor is asked to accept a value long after it has promised or accepted a higher ballot (2.2, P1a).</summary>
public sealed class DecreeOrderScenarios
{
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
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
            others[0].Crash();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 5.Milliseconds()));
            others[0].Restart();
            await cluster.PassAsync(Late);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>An acceptor that has accepted a ballot without a promise refuses an older ballot, so the chosen value stays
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
            var (shared, early, late) = (others[0], others[1], others[2]);
            await cluster.PassAsync(10.Milliseconds());
            var ballot = new SplitBallot(cluster);
            await ballot.ProposeAsync(older, promising: [shared, early], voting: [shared], Late);
            await ballot.ProposeAsync(newer, promising: [early, late], voting: [shared, late], 1.Milliseconds());
            await cluster.PassAsync(Late);
            cluster.EndFaults();
            cluster.World.Announce("after two competing proposals, a third server proposes, and reaches only the first proposer");
            // The server with the older vote promises a new ballot, which fails.
            cluster.ConnectOnly(older, early);
            await cluster.StartAsync([early]);
            await cluster.PassAsync(Late);
            cluster.World.Announce("the first proposer restarts; it can reach only the third proposer, and the acceptor that got its delayed phase 2");
            // After a restart, it still knows that its vote is older than this promise.
            older.Crash();
            older.Restart();
            cluster.ConnectOnly(older, shared, early);
            await cluster.DecidesAsync([early]);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }

        cluster.World.Announce("three servers propose in turn; the first restarts twice, and gets the second one's phase 2 late");
        await PromiseAfterAVoteAsync(cluster, cluster.RandomFor(5));
        await cluster.ConvergeAsync();
    }

    // The shared server accepts a value, and later promises the newest ballot. If a restart makes it forget this promise, the older ballot
    // gets its vote, and chooses another value.
    private static async Task PromiseAfterAVoteAsync(PaxosCluster cluster, Random random)
    {
        var proposers = cluster.Draw(random, 3);
        var (shared, older, newer) = (proposers[0], proposers[1], proposers[2]);
        var others = cluster.Except(proposers);
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster);
        await ballot.ProposeAsync(shared, promising: others, voting: [], 1.Milliseconds());
        // From now on, it only answers.
        shared.Crash();
        shared.Restart();
        cluster.Network.Join(shared.Node, older.Node);
        cluster.Network.Join(shared.Node, newer.Node);
        await cluster.PassAsync(100.Microseconds());
        await ballot.ProposeAsync(older, promising: others, voting: [shared, others[0]], Late);
        await ballot.ProposeAsync(newer, promising: [shared, others[1]], voting: [others[1]], 1.Milliseconds());
        await cluster.PassAsync(random.Between(TimeSpan.Zero, 10.Milliseconds()));
        shared.Crash();
        shared.Restart();
        await cluster.PassAsync(Late);
        cluster.ConnectOnly(shared, newer, others[1]);
        await cluster.DecidesAsync([newer]);
    }

    // Nearly all designs use the server's number to order equal rounds, so the server with the higher number has the newer ballot.
    internal static (PaxosServer Older, PaxosServer Newer, PaxosServer[] Others) Proposers(PaxosCluster cluster, Random random)
    {
        var servers = cluster.Shuffled(random);
        var (one, other) = (servers[0], servers[1]);
        return one.Id < other.Id ? (one, other, servers[2..]) : (other, one, servers[2..]);
    }
}
