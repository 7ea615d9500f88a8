namespace Labs.RaftLab.Tests;

/// <summary>Part A: two candidates ask the same server for its vote in the same term, at the same time or one after the other (section 5.2
/// of the Raft paper).</summary>
/// <remarks>
/// <para>If the voter grants both requests, the term gets two leaders, and the cluster fails the trial at once. So the scenarios mostly
/// just stage the two requests, among three servers. They control who starts an election in two ways. A slow clock keeps a server from
/// timing out. A paused server's clock runs on, so that server times out as soon as it resumes.</para>
/// <para>The delays are heuristics, and their comments assume the README's recommended timings: a heartbeat every 100 ms, and election
/// timeouts of 300 to 600 ms. A wrong delay usually doesn't fail a scenario, but makes it miss its bug. Any round may miss by chance too,
/// so each scenario has several. A solution that always elects the same server would dodge every round, so the final
/// <see cref="Demand.FailoverAsync"/> forces a change of leader if there has been none.</para>
/// </remarks>
public sealed class VoteOrderScenarios
{
    // A value for ClockDrift, in parts per million: a tenth of the normal speed. It keeps the voter from starting an election of its own.
    private const int Slow = -900_000;

    // The link between the two candidates. Either kind lets the voter decide before the candidates hear from each other.
    private enum Link
    {
        Cut, // The loser learns of the winner only after the repair, and must then follow it.
        Slow, // The loser's request reaches the winner after its victory, and must not depose it.
    }

    /// <summary>If the requests of two candidates reach a voter within a millisecond, only one candidate wins the term, and the loser
    /// follows it.</summary>
    /// <remarks>Both candidates are paused until their election timeouts have passed, and resume together. Usual bugs: a voter checks that
    /// it has not voted, awaits something such as its disk, and then votes; a candidate refuses the leader of its own term; a leader steps
    /// down when the other candidate's request arrives.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task Two_simultaneous_candidates_do_not_both_win(RaftCluster cluster)
    {
        foreach (var link in new[] { Link.Cut, Link.Slow, Link.Cut, Link.Slow, Link.Cut })
        {
            var voter = await cluster.LeaderAsync(Rules.Election);
            var candidates = cluster.Except(voter);
            // Names the phase that a failure report quotes. With "using", the phase ends with this round at the latest.
            using var phase = cluster.World.Announce(link == Link.Cut
                ? "the leader restarts; two paused followers resume together, and can't reach each other"
                : "the leader restarts; two paused followers resume together, with a slow link between them");
            // The leader restarts as a follower, and the other two stay paused for the longest election timeout that is allowed.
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

            // Both election timers are overdue, so both candidates ask at once.
            foreach (var candidate in candidates)
                candidate.Node.Resume();
            // Long enough for the voter to answer, but shorter than the delay of the slow link.
            await cluster.PassAsync(10.Milliseconds());
            var winner = candidates.FirstOrDefault(candidate => candidate.Leads);
            // Over the slow link, the loser's request has yet to reach the winner. The 90 ms must cover that link's delay.
            if (link == Link.Slow && winner is not null)
                await cluster.KeepsLeadingAsync(winner, 90.Milliseconds(), [winner, voter]);
            else
                await cluster.PassAsync(90.Milliseconds());
            cluster.World.Announce("after two paused followers have resumed together, the third server restarts and all faults end");
            // Timers that were set under the slow clock would stay slow. The crash discards them, and EndFaults restarts the voter.
            voter.Crash();
            cluster.EndFaults();
            // Wait for more than a heartbeat interval, so that the loser hears from the winner. The loser must follow it.
            await cluster.PassAsync(150.Milliseconds());
            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Servers);
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>A voter that crashes while it enters a newer term doesn't vote a second time in the older term.</summary>
    /// <remarks>The second request comes from a server that was paused during the older term's election. Usual bug: a server saves its term
    /// and its vote separately. Between the two saves, the disk says that it has not voted in the older term.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.9.0")]
    public async Task A_crash_between_two_terms_gives_no_second_vote(RaftCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var sleeper = cluster.Except(leader)[random.Next(2)];
            using var phase = cluster.World.Announce(
                "a server is paused while leaders restart; a voter crashes, and then meets only that server");
            // The sleeper stays in the current term. Call that term T.
            cluster.Isolate(sleeper);
            // Let the messages in flight arrive, so that the sleeper finds no heartbeat waiting when it resumes.
            await cluster.PassAsync(2.Milliseconds());
            sleeper.Node.Pause();
            // The other two elect a leader for T + 1, which takes both of their votes.
            leader.Crash();
            leader.Restart();
            leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(sleeper));
            var voter = cluster.Except(sleeper, leader)[0];
            // The leader restarts and asks for votes in T + 2. The voter crashes around its first or second save in that election.
            voter.ClockDrift = Slow;
            leader.Crash();
            leader.Restart();
            voter.CrashAt(EffectKind.Save, random.Next(1, 3), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassUntilAsync(1.Seconds(), () => !voter.IsUp);
            voter.Node.CancelPlannedCrash();
            // If the voter never reached the chosen save, it crashes here.
            voter.Crash();
            // The sleeper wakes up with an overdue election timer, and asks for a vote in T + 1.
            cluster.ConnectOnly(voter, sleeper);
            voter.Restart();
            sleeper.Node.Resume();
            await cluster.PassAsync(600.Milliseconds());
            // Discard the timers that were set under the slow clock. EndFaults restarts the voter.
            voter.Crash();
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }

    /// <summary>A server keeps its vote until its term ends, even if it has lost its leader and is about to start an election when another
    /// request arrives.</summary>
    /// <remarks>This is aimed at solutions with a pre-vote, a trial election that doesn't raise the term (9.6 of Ongaro's thesis). Usual
    /// bug: a server forgets its vote when it begins a pre-vote, although it stays in its term.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task A_vote_is_not_taken_back(RaftCluster cluster)
    {
        for (var round = 0; round < 6; round++)
        {
            var voter = await cluster.LeaderAsync(Rules.Election);
            var (late, winner) = (cluster.Except(voter)[round % 2], cluster.Except(voter)[1 - (round % 2)]);
            using var phase = cluster.World.Announce(
                "all servers restart; two reach only the third, one with late requests, and the other is soon cut off");
            // With pre-votes, a round should go like this. The times count from the restart of the two candidates.
            // 1. 0.1 to 0.2 s: "late" wins its pre-vote, and enters term T. Its real request for the vote will take 1.5 s.
            // 2. By 0.3 s: "winner" gets the vote for T, leads, and is cut off.
            // 3. By 0.9 s: the voter times out and begins a pre-vote. Nobody answers in time, so it stays in T.
            // 4. At about 1.7 s: the delayed request arrives. If the voter has forgotten its vote, "late" can win T too.
            cluster.CrashAll();
            cluster.Separate(late, winner);
            // Clocks at three times and twice the normal speed usually make "late" time out first and "winner" second.
            (late.ClockDrift, winner.ClockDrift) = (2_000_000, 1_000_000);
            late.Restart();
            winner.Restart();
            // Restart the voter last, to delay its own timeout. It must be up before "late" times out, which takes at least 100 ms.
            await cluster.PassAsync(80.Milliseconds());
            voter.Restart();
            // Let the first request of "late", its pre-vote, through before the link slows down. Calls counts the requests that it has
            // sent.
            var callsBefore = late.Node.Calls;
            await cluster.PassUntilAsync(1.Seconds(), () => late.Node.Calls > callsBefore);
            cluster.Network.SetLatency(late.Node, voter.Node, 1500.Milliseconds(), 1600.Milliseconds());
            await cluster.PassUntilAsync(1.Seconds(), () => winner.Leads);
            // Steps 3 and 4 happen during this wait, so it must be longer than the request's delay.
            cluster.Isolate(winner);
            await cluster.PassAsync(2.Seconds());
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
        await Demand.FailoverAsync(cluster);
    }
}
