namespace Labs.RaftLab.Tests;

/// <summary>Tests that Raft servers elect one leader per term on networks that lose, duplicate and delay messages, and after a random mix
/// of all kinds of faults, called a <i>storm</i> (part A).</summary>
/// <remarks>
/// <para>Each scenario injects faults for some rounds, and demands a leader within a time limit. The rounds need few assertions. After
/// every event, the cluster checks that each leader can have been elected, that no term has two leaders, and that no server's term goes
/// back while that server stays up. For example, if a candidate counts a duplicated vote twice, and so wins a term that only a minority has
/// reached, the trial fails.</para>
/// <para>A correct solution must pass with any timings that the README allows: a heartbeat every 50 to 200 ms, and election timeouts from
/// three heartbeat intervals to 2 s. Typical timings are 100 ms, and 300 to 600 ms. A wrong delay can also silently disarm a test. Numbers
/// such as 5.2 are sections of the Raft paper.</para>
/// </remarks>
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
        // RandomFor has one sequence for each key, so negative keys give these rounds other random numbers than the rounds below.
        for (var round = 0; round < 6; round++)
            await DeliverVotesInNextElectionAsync(cluster, cluster.RandomFor(-1 - round));
        for (var round = 0; round < 15; round++)
        {
            var random = cluster.RandomFor(round);
            using var phase = cluster.World.Announce("messages arrive twice or late, while leaders and other servers are cut off");
            // The argument is the chance, per thousand messages, of a duplicate and of a long delay.
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(200, 600));
            // Connect three to five random servers, and cut off the rest. This replaces the cuts of the previous round.
            cluster.ConnectOnly(cluster.Draw(random, random.Next(cluster.Majority, cluster.Servers.Count + 1)));
            await cluster.PassAsync(random.Between(200.Milliseconds(), 1500.Milliseconds()));
            foreach (var leader in cluster.Servers.Where(server => server.Leads))
                cluster.Isolate(leader);
            await cluster.PassAsync(random.Between(200.Milliseconds(), 1500.Milliseconds()));
        }

        cluster.EndFaults();
        await AskOneSlowVoterAsync(cluster);
        await cluster.LeaderAsync(Rules.Election);
        // Force a change of leader if there has been none, so that a fixed leader can't pass.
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
            await faults.InjectAsync(cluster.RandomFor(round)); // Injects or repairs a fault, and then lets time pass.

        cluster.World.Announce("all faults end, and the servers must elect a leader and keep it");
        cluster.EndFaults();
        // Messages that were sent late in the storm may still arrive and raise a term.
        await cluster.PassAsync(Waits.LateMessages);
        var leader = await cluster.LeaderAsync(Rules.Election);
        await cluster.KeepsLeadingAsync(leader, 3.Seconds(), cluster.Servers); // Fails if any server leaves the leader's term.
        await Demand.FailoverAsync(cluster);
    }

    // Checks that a lost heartbeat rarely causes an election. The leader is cut off 20 times for 90 ms, and must keep its term at least
    // Rules.ShortCuts.Limit times. If it doesn't, it gets a second try with cuts of 45 ms, which lose at most one heartbeat at any allowed
    // rate.
    // A correct submission may need that second try. With a heartbeat every 50 ms, a cut of 90 ms can lose two, and a follower may time out
    // just as the third is due. With timeouts in coarse steps, that happens in up to half of the cuts, so no threshold can tell it from a
    // bug. If you change the three constants, also change the rule's sentence, the message below and the caller's announcement.
    private static async Task LoseHeartbeatsAsync(RaftCluster cluster)
    {
        const int cuts = 20, longCutMs = 90, shortCutMs = 45;
        cluster.EndFaults();
        foreach (var cutMs in new[] { longCutMs, shortCutMs })
        {
            var cutsSurvived = 0;
            for (var i = 0; i < cuts; i++)
            {
                var leader = await cluster.LeaderAsync(Rules.Election);
                var term = leader.Term;
                cluster.Isolate(leader);
                await cluster.PassAsync(cutMs.Milliseconds());
                cluster.Reconnect(leader);
                // Leave time for an election that the cut has caused to depose the leader.
                await cluster.PassAsync(cluster.RandomFor(i).Between(600.Milliseconds(), 800.Milliseconds()));
                if (leader.LeadsIn(term))
                    cutsSurvived++;
            }

            // Give the verdict if the submission has passed, or has had its second try.
            if (cutsSurvived >= Rules.ShortCuts.Limit || cutMs == shortCutMs)
            {
                var what = $"of 20 brief partitions ({cutMs} ms) passed without an election";
                Rules.ShortCuts.Check(cluster.World, cutsSurvived, what, "check why a server began an election");
                return;
            }

            cluster.World.Announce($"after too many elections, the leader is cut off another {cuts} times, for {shortCutMs} ms each");
        }
    }

    // Checks that a candidate doesn't win an election with the votes of the previous one. If the leader leads in term 4:
    // 1. The leader is cut off, and the candidate asks for votes in term 5.
    // 2. The voters answer, but their replies are delayed.
    // 3. The candidate times out and starts term 6. It is cut off at once, so it should get no votes for that term.
    // 4. The votes of term 5 are already in flight, so they still arrive. They must not make the candidate leader.
    private static async Task DeliverVotesInNextElectionAsync(RaftCluster cluster, Random random)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var candidate = cluster.Except(leader)[random.Next(4)]; // The scenario has five servers, and so four followers.
        using var phase = cluster.World.Announce(
            "the leader is cut off; a follower gets late replies, and is cut off, too, unless it wins");
        // Step 1. The candidate's clock runs 30 % fast and the others 30 % slow (ClockDrift is in parts per million). The amount is a
        // heuristic that makes the candidate likelier to time out first. If another server does, the round may test nothing.
        foreach (var other in cluster.Except(candidate))
            other.ClockDrift = -300_000;
        candidate.ClockDrift = 300_000;
        // The new term is noticed up to 1 ms late. Slow the candidate's requests down, so that they aren't answered before step 2.
        cluster.SlowDown(candidate, 4.Milliseconds(), 5.Milliseconds());
        cluster.Isolate(leader);
        await PassUntilNextTermAsync();
        // Step 2. A reply's delay is fixed when it is sent. Make that delay longer than a typical election timeout. Then wait just long
        // enough for the requests, which take up to 5 ms, to be answered.
        SetReplyLatency(600.Milliseconds(), 1500.Milliseconds());
        await cluster.PassAsync(6.Milliseconds());
        // Step 3. Make later replies fast again, because a submission may hold a pre-vote (a trial election), and then needs replies before
        // it starts its next term.
        SetReplyLatency(100.Microseconds(), 500.Microseconds());
        await PassUntilNextTermAsync();
        if (!candidate.Leads)
        {
            cluster.Isolate(candidate);
            // Step 4. Fail if the candidate leads in its current term or a later one. afterTerm is exclusive, hence the minus one.
            await cluster.HasNoLeaderAsync(2.Seconds(), [candidate], afterTerm: candidate.Term - 1);
        }

        cluster.EndFaults();

        Task PassUntilNextTermAsync()
        {
            var termBefore = candidate.Term;
            return cluster.PassUntilAsync(2.Seconds(), () => candidate.Term != termBefore);
        }

        void SetReplyLatency(TimeSpan least, TimeSpan most)
        {
            foreach (var voter in cluster.Except(candidate))
                cluster.Network.SetLatency(voter.Node, candidate.Node, least, most);
        }
    }

    // Two of five servers reach only each other, over a link so slow that a candidate may repeat its request and get the same vote twice.
    // With its own vote, that would look like a majority. A round trip stays below the shortest allowed election timeout (150 ms), so that
    // the votes can arrive in the same election.
    private static async Task AskOneSlowVoterAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var pair = cluster.Except(leader).Take(2).ToList();
        using var phase = cluster.World.Announce("two of the five servers reach only each other, over a slow link");
        cluster.ConnectOnly(pair);
        cluster.SlowDown(60.Milliseconds(), 70.Milliseconds());
        await cluster.HasNoLeaderAsync(2.Seconds(), pair, afterTerm: leader.Term);
        cluster.EndFaults();
    }
}
