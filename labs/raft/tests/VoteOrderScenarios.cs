namespace Labs.RaftLab.Tests;

/// <summary>Part A: two servers ask a third one for its vote in the same term, at the same time or one after the other (the paper's section
/// 5.2).</summary>
public sealed class VoteOrderScenarios
{
    private const int Slow = -900_000;

    private enum Link
    {
        Cut,
        Slow,
    }

    /// <summary>If the requests of two candidates reach a voter within a millisecond, only one of them wins the term, and the other one
    /// follows it.</summary>
    /// <remarks>Both candidates are paused until their election timeouts have passed, and resume together. Usual bugs: a voter checks that
    /// it has not voted, awaits something such as its disk, and then votes; a candidate refuses the leader of its own term; a leader gives
    /// up when the other candidate's request arrives.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task Two_simultaneous_candidates_do_not_both_win(RaftCluster cluster)
    {
        foreach (var link in new[] { Link.Cut, Link.Slow, Link.Cut, Link.Slow, Link.Cut })
        {
            var voter = await cluster.LeaderAsync(Rules.Election);
            var candidates = cluster.Except(voter);
            using var story = cluster.World.Announce(link == Link.Cut
                ? "the leader restarts; two paused followers resume together, and can't reach each other"
                : "the leader restarts; two paused followers resume together, with a slow link between them");
            cluster.Isolate(voter);
            foreach (var candidate in candidates)
                candidate.Node.Pause();
            voter.Crash();
            voter.ClockDrift = Slow;
            voter.Restart();
            await cluster.PassAsync(2.Seconds());
            cluster.Reconnect(voter);
            if (link == Link.Cut)
            {
                cluster.Separate(candidates[0], candidates[1]);
            }
            else
            {
                cluster.Network.SetLatency(candidates[0].Node, candidates[1].Node, 20.Milliseconds(), 30.Milliseconds());
                cluster.Network.SetLatency(candidates[1].Node, candidates[0].Node, 20.Milliseconds(), 30.Milliseconds());
            }

            foreach (var candidate in candidates)
                candidate.Node.Resume();
            await cluster.PassAsync(10.Milliseconds());
            var winner = candidates.FirstOrDefault(candidate => candidate.Leads);
            // If the link is slow, the request of the candidate that lost reaches the winner only now.
            if (link == Link.Slow && winner is not null)
                await cluster.KeepsLeadingAsync(winner, 90.Milliseconds(), [winner, voter]);
            else
                await cluster.PassAsync(90.Milliseconds());
            cluster.World.Announce("after two paused followers have resumed together, the third server restarts and all faults end");
            // A timer that was set by the slow clock keeps its time, so an election timeout of a second would last for ten.
            voter.Crash();
            cluster.EndFaults();
            // The candidate that lost now hears from the winner.
            await cluster.PassAsync(150.Milliseconds());
            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Servers);
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>A voter that crashes while it enters a newer term doesn't vote again in the older one.</summary>
    /// <remarks>The second request comes from a server that was paused meanwhile. Usual bug: a server saves its term and its vote one after
    /// the other. Between the two saves, the disk says that it has not voted in the older term.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.9.0")]
    public async Task A_crash_between_two_terms_gives_no_second_vote(RaftCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var sleeper = cluster.Except(leader)[random.Next(2)];
            using var story = cluster.World.Announce(
                "a server is paused while leaders restart; a voter crashes, and then meets only that server");
            cluster.Isolate(sleeper);
            await cluster.PassAsync(2.Milliseconds());
            sleeper.Node.Pause();
            // The next term gets a leader, with the votes of both other servers.
            leader.Crash();
            leader.Restart();
            leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(sleeper));
            var voter = cluster.Except(sleeper, leader)[0];
            // The leader restarts, and asks for votes in the following term.
            voter.ClockDrift = Slow;
            leader.Crash();
            leader.Restart();
            voter.CrashAt(EffectKind.Save, random.Next(1, 3), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassUntilAsync(1.Seconds(), () => !voter.IsUp);
            voter.Node.CancelPlannedCrash();
            // A voter that has saved less often crashes now.
            voter.Crash();
            cluster.ConnectOnly(voter, sleeper);
            voter.Restart();
            sleeper.Node.Resume();
            await cluster.PassAsync(600.Milliseconds());
            // A timer that was set by the slow clock keeps its time.
            voter.Crash();
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>A server keeps its vote until its term ends, even if it has lost its leader and is about to start an election when another
    /// request arrives.</summary>
    /// <remarks>Only messages after the candidate's first request are late, so a pre-vote (9.6 of Ongaro's thesis) succeeds. Usual bug: a
    /// server forgets its vote when it begins a pre-vote, although it stays in its term.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task A_vote_is_not_taken_back(RaftCluster cluster)
    {
        for (var round = 0; round < 6; round++)
        {
            var voter = await cluster.LeaderAsync(Rules.Election);
            var (late, winner) = (cluster.Except(voter)[round % 2], cluster.Except(voter)[1 - (round % 2)]);
            using var story = cluster.World.Announce(
                "all servers restart; two reach only the third, one with late requests, and the other is soon cut off");
            cluster.CrashAll();
            cluster.Separate(late, winner);
            // The clocks make the servers start elections in this order, and the voter would be the last.
            (late.ClockDrift, winner.ClockDrift) = (2_000_000, 1_000_000);
            late.Restart();
            winner.Restart();
            await cluster.PassAsync(80.Milliseconds());
            voter.Restart();
            var calls = late.Node.Calls;
            await cluster.PassUntilAsync(1.Seconds(), () => late.Node.Calls > calls);
            cluster.Network.SetLatency(late.Node, voter.Node, 1500.Milliseconds(), 1600.Milliseconds());
            await cluster.PassUntilAsync(1.Seconds(), () => winner.Leads);
            cluster.Isolate(winner);
            await cluster.PassAsync(2.Seconds());
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }
}
