namespace Labs.RaftLab.Tests;

/// <summary>Part A: elections on bad networks, and while many kinds of faults occur together (5.1, 5.2, 5.4).</summary>
/// <remarks>After every event, every scenario also checks that no term has two leaders, that each leader was elected, and that no server's
/// term goes back while that server stays up.</remarks>
public sealed class ElectionStormScenarios
{
    /// <summary>Servers elect one leader after the other although one message in ten is lost in each direction (5.1: 'servers
    /// retry').</summary>
    /// <remarks>Usual bugs: a candidate waits for all replies before it counts votes; a lost reply ends the loop that sends heartbeats; the
    /// election timeout is so short that a single lost heartbeat causes an election.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Leaders_are_elected_on_an_unreliable_network(RaftCluster cluster)
    {
        cluster.World.Announce("the network loses messages, and each leader is cut off until it has a successor");
        cluster.Profile = cluster.Unreliable;
        for (var round = 0; round < 8; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.LongElection);
            cluster.Isolate(leader);
            await cluster.LeaderAsync(Rules.LongElection, cluster.Except(leader));
            cluster.Reconnect(leader);
        }

        await cluster.LeaderAsync(Rules.LongElection);
        cluster.World.Announce("the network is reliable again, but the leader is cut off 20 times, for 90 ms each");
        await LoseHeartbeatsAsync(cluster);
    }

    /// <summary>A vote counts only once and only in its term, even if requests and replies arrive twice or after the election
    /// (5.2).</summary>
    /// <remarks>Usual bugs: a candidate counts replies instead of voters; a reply to an earlier request counts in the current election; a
    /// server takes an old heartbeat for one of the current leader.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Duplicated_and_late_votes_count_once_and_in_their_own_term(RaftCluster cluster)
    {
        for (var round = 0; round < 6; round++)
            await VoteLateAsync(cluster, cluster.RandomFor(-1 - round));
        for (var round = 0; round < 15; round++)
        {
            var random = cluster.RandomFor(round);
            using var story = cluster.World.Announce("messages arrive twice or late, while leaders and other servers are cut off");
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(200, 600));
            cluster.ConnectOnly(cluster.Draw(random, random.Next(cluster.Majority, cluster.Servers.Count + 1)));
            await cluster.PassAsync(random.Between(200.Milliseconds(), 1500.Milliseconds()));
            foreach (var leader in cluster.Servers.Where(server => server.Leads))
                cluster.Isolate(leader);
            await cluster.PassAsync(random.Between(200.Milliseconds(), 1500.Milliseconds()));
        }

        cluster.EndFaults();
        await AskOneSlowVoterAsync(cluster);
        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>Servers elect a leader within the limit, and keep it, after a random mix of cut links, one-way cuts, crashes, pauses,
    /// drifting clocks and a bad network.</summary>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Elections_survive_a_storm(RaftCluster cluster)
    {
        await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("the servers go through a random mix of faults");
        var faults = cluster.Faults();
        for (var round = 1; round <= 60; round++)
            await faults.InjectAsync(cluster.RandomFor(round));

        cluster.World.Announce("all faults end, and the servers must elect a leader and keep it");
        cluster.EndFaults();
        // Messages that were sent late in the storm may still arrive and raise a term.
        await cluster.PassAsync(Waits.LateMessages);
        var leader = await cluster.LeaderAsync(Rules.Election);
        await cluster.KeepsLeadingAsync(leader, 3.Seconds(), cluster.Servers);
        await Demand.FailoverAsync(cluster);
    }

    // A cut of 90 ms can lose two heartbeats that are 50 ms apart. A follower with a timeout of three heartbeats may then begin an
    // election, and if timeouts are drawn in coarse steps, that happens in half of the cuts. No count tells this from a bug. So there is
    // a second try, with cuts that lose at most one heartbeat of any allowed leader.
    private static async Task LoseHeartbeatsAsync(RaftCluster cluster)
    {
        const int cuts = 20, longCut = 90, shortCut = 45;
        cluster.EndFaults();
        foreach (var milliseconds in new[] { longCut, shortCut })
        {
            var kept = 0;
            for (var i = 0; i < cuts; i++)
            {
                var leader = await cluster.LeaderAsync(Rules.Election);
                var term = leader.Term;
                cluster.Isolate(leader);
                await cluster.PassAsync(milliseconds.Milliseconds());
                cluster.Reconnect(leader);
                await cluster.PassAsync(cluster.RandomFor(i).Between(600.Milliseconds(), 800.Milliseconds()));
                if (leader.LeadsIn(term))
                    kept++;
            }

            if (kept >= Rules.ShortCuts.Limit || milliseconds == shortCut)
            {
                var what = $"of 20 brief partitions ({milliseconds} ms) passed without an election";
                Rules.ShortCuts.Check(cluster.World, kept, what, "check why a server began an election");
                return;
            }

            cluster.World.Announce($"after too many elections, the leader is cut off another {cuts} times, for {shortCut} ms each");
        }
    }

    // A candidate is cut off in its second election, and then gets the votes of the first.
    private static async Task VoteLateAsync(RaftCluster cluster, Random random)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var candidate = cluster.Except(leader)[random.Next(4)];
        using var story = cluster.World.Announce(
            "the leader is cut off; a follower gets late replies, and is cut off, too, unless it wins");
        foreach (var other in cluster.Except(candidate))
            other.ClockDrift = -300_000;
        candidate.ClockDrift = 300_000;
        // Its requests are under way for longer than the scenario needs to notice the election.
        cluster.SlowDown(candidate, 4.Milliseconds(), 5.Milliseconds());
        cluster.Isolate(leader);
        await EntersTermAsync();
        DelayReplies(600.Milliseconds(), 1500.Milliseconds());
        await cluster.PassAsync(6.Milliseconds());
        // A server may ask whether it could win before it begins an election, so the others must be able to answer.
        DelayReplies(100.Microseconds(), 500.Microseconds());
        await EntersTermAsync();
        if (!candidate.Leads)
        {
            cluster.Isolate(candidate);
            await cluster.HasNoLeaderAsync(2.Seconds(), [candidate], afterTerm: candidate.Term - 1);
        }

        cluster.EndFaults();

        Task EntersTermAsync()
        {
            var before = candidate.Term;
            return cluster.PassUntilAsync(2.Seconds(), () => candidate.Term != before);
        }

        void DelayReplies(TimeSpan least, TimeSpan most)
        {
            foreach (var voter in cluster.Except(candidate))
                cluster.Network.SetLatency(voter.Node, candidate.Node, least, most);
        }
    }

    // The link is so slow that a candidate may ask again, and get the same vote twice.
    private static async Task AskOneSlowVoterAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var pair = cluster.Except(leader).Take(2).ToList();
        using var story = cluster.World.Announce("two of the five servers reach only each other, over a slow link");
        cluster.ConnectOnly(pair);
        cluster.SlowDown(60.Milliseconds(), 70.Milliseconds());
        await cluster.HasNoLeaderAsync(2.Seconds(), pair, afterTerm: leader.Term);
        cluster.EndFaults();
    }
}
