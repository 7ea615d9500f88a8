namespace Labs.RaftLab.Tests;

/// <summary>Generates the random steps of a <see cref="RaftSearch"/> trial as a few rounds, each of which sets up a situation in which Raft
/// is easy to get wrong.</summary>
/// <remarks>
/// <para>A server that forgets a vote or an entry usually gets away with it, because other servers remember. So most rounds make a decision
/// depend on a single server, the <i>witness</i>, then disturb that server with crashes or old messages, and then challenge the decision.
/// This class checks nothing itself: the cluster's invariants notice when a server goes wrong.</para>
/// <para><c>Sides.Assign([0, 1, 2, 3, 4])</c> makes server 0 the witness, 1 and 2 the active side, and 3 and 4 the waiting side. Only a
/// server's first place in that list counts. Neither side has a majority without the witness, and <c>Sides.QuorumPeersOf(a)</c> is the rest
/// of a's side plus the witness. In a <i>turn</i>, the active side tries to win an election and to commit.</para>
/// <para>All clocks are stopped, and each step lists the servers that its messages reach. The other messages are held, and can be delivered
/// late. So <c>Steps.TimeOut(leader, [])</c> sends heartbeats that nobody gets yet. To <i>draw</i> a step is to choose it at random and run
/// it at once.</para>
/// <para><see cref="Odds"/> has the chances, in percent. The order of the calls to <c>Dice</c> decides which steps a seed generates. If you
/// change it, set <c>ChangedIn</c> to the next release on the scenarios in <see cref="SearchScenarios"/>.</para>
/// </remarks>
internal sealed class Rounds(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    // Generates elections and commands, with the round's faults mixed in. TryElect runs no election if the candidate already leads, and its
    // voters default to Sides.QuorumPeersOf. Turn returns whether the active side has won.
    private readonly Turns _turns = new(drawing, disturbances);

    // Whether this trial was chosen to get one long log, and has not got it yet.
    private bool _wantsLongLog;

    /// <summary>Generates all rounds of the trial.</summary>
    /// <remarks>The lab's part decides what can occur: commands (all parts but A), crashes (all but B), and snapshots (only D).</remarks>
    public void Draw()
    {
        // Decide once per trial which rare ingredients it has. Drawing.Scale.Drawn is None, except in a stress test. In a stress test with
        // Repetitions, some steps are repeated many times, so no step may propose long commands or many at once (AllowsBulk is false).
        int longTimesPercent = Steps.HasCommands ? Odds.Trial.WithLongTimes : Odds.Trial.WithLongTimesInPartA;
        Drawing.RarePercents = (
            Dice.Chance(longTimesPercent) ? Odds.Trial.LongTimeInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithLongCommands) && Drawing.AllowsBulk ? Odds.Trial.LongCommandsInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithUnusualCommands) ? Odds.Trial.UnusualInSuchATrial : 0);
        _wantsLongLog = Drawing.Scale.Drawn == Dimensions.None && Dice.Chance(Odds.Trial.WithLongLog(Steps));
        for (int left = Dice.Pick(Odds.Trial.Rounds); left > 0; left--)
        {
            Sides.Assign(Dice.Shuffled(All));
            DrawStyle();
            // A long log or many repeated steps matter most while a follower misses them, so a trial with either usually ends with a
            // lagging witness.
            bool wantsLag = _wantsLongLog || Drawing.Scale.Drawn == Dimensions.Repetitions;
            if (left == 1 && Steps.HasCommands && wantsLag && Dice.Chance(Odds.Round.FinalLagPercent))
                DrawLaggingWitness(isLastRound: true);
            else if (All.Count > 2 && Dice.Chance(Odds.Round.OpenElections(Steps, All.Count)))
                new OpenElections(Drawing, disturbances, _turns).Draw();
            else if (!Steps.HasCommands || Dice.Chance(Steps.HasSnapshots ? Odds.Round.BallotsWithSnapshots : Odds.Round.Ballots))
                CompeteForVote();
            else if (Dice.Chance(Steps.HasSnapshots ? Odds.Round.LaggingWitnessWithSnapshots : Odds.Round.LaggingWitness))
                DrawLaggingWitness(isLastRound: left == 1);
            else if (All.Count > 2 && Dice.Chance(All.Count > 3 ? Odds.Round.RivalsInALargeGroup : Odds.Round.Rivals))
                DrawRivals();
            else if (All.Count > 2 && Dice.Chance(Odds.Round.Comeback))
                DrawComeback();
            else
                CompeteWithEntries();
        }
    }

    // Picks the round's probabilities of faults, both for the framework's generic faults and for those specific to Raft.
    private void DrawStyle()
    {
        var faults = Drawing.RandomFaults;
        faults.DrawStyle();
        // Harms are the kinds of fault to choose from. Cuts and pauses are not allowed while the clocks are stopped. The Pivot gets a
        // larger share of the faults.
        faults.Harms = [.. faults.Harms.Where(harm => harm is not (Harm.Cut or Harm.Pause))];
        (faults.PerMille, faults.Pivot) = (Dice.Pick(Odds.Style.RandomFaultsPerMille), Witness.Node);
        Drawing.Style = RoundStyle.Draw(Dice, Steps.HasCrashes);
        if (!Steps.HasSnapshots)
            return;
        int bytes = Dice.Chance(Odds.Style.LargeSnapshots) ? Odds.Style.LargeSnapshotBytes : Odds.Style.SmallSnapshotBytes;
        Steps.SnapshotEvery(bytes, Dice.Pick(Odds.Style.CommandsBetweenSnapshots));
    }

    // The round whose probabilities are in Odds.Ballots. Both sides have the same log, so only the witness's memory of its vote keeps them
    // from leading in the same term. DisturbBetweenTurns may disturb and restart a server, usually the witness; its second argument is the
    // preferred rival for a disturbance such as a vote request.
    private void CompeteForVote()
    {
        if (Steps.HasCommands && (Steps.HasSnapshots || Drawing.Leader is not null))
            SyncLogs(without: Steps.HasSnapshots && Dice.Chance(Odds.Ballots.WitnessLags) ? Witness : null, hasCommand: true);
        for (int left = Dice.Pick(Odds.Ballots.Turns); left > 0; left--)
        {
            _ = Dice.Chance(Odds.Ballots.InTheLeadersTerm) ? _turns.RunInTheLeadersTerm(Sides.Active[0]) : _turns.TryElect(Dice.Pick(All));
            disturbances.DisturbBetweenTurns(DisturbanceMix.ForVotes, Sides.Active[0]);
            Sides.Swap();
        }

        _turns.RunInTheLeadersTerm(Sides.Active[0]);
    }

    // The round whose probabilities are in Odds.Duel. The sides get different entries, and only the witness's log keeps one side from
    // replacing what the other side has committed.
    private void CompeteWithEntries()
    {
        for (int left = Dice.Pick(Odds.Duel.Turns); left > 0; left--)
        {
            if (!_turns.Turn())
            {
                // The active side lost, presumably because it lacks an entry. Reassign the servers so that the round can go on:
                // - One of the losers becomes the witness.
                // - A server that is ahead heads the active side, and so is its usual candidate. The other losers stay on that side.
                // - The remaining servers wait.
                var (behind, ahead) = (Sides.Active, Dice.Shuffled(Sides.Waiting.Append(Witness).Except(Sides.Active)));
                Sides.Assign([behind[0], .. ahead.Take(1), .. behind.Skip(1), .. All.Except([.. ahead, .. behind]), .. ahead.Skip(1)]);
                if (!_turns.Turn())
                    continue;
            }

            // If the solution waits in the middle of its handlers, sometimes let a command and a vote request race at the witness.
            if (Time.HasShortWaits && Dice.Chance(Odds.Duel.CommandDuringVote))
                disturbances.RaceCommandWithVote();
            else
                disturbances.DisturbBetweenTurns(DisturbanceMix.ForEntries, Sides.Waiting[0]);
            Sides.Swap();
        }

        _turns.Turn();
    }

    // One leader stays in office while the witness falls behind. The witness then gets the requests that it has missed, one type of request
    // after another.
    private void DrawLaggingWitness(bool isLastRound)
    {
        var leader = _turns.ElectAnyLeader(Drawing.Leader ?? Sides.Active[0]);
        if (leader is null)
            return;
        // A random follower becomes the witness, and the leader heads the active side.
        Sides.Assign([All.Count > 1 ? Dice.Pick(Cluster.Except(leader)) : leader, leader, .. Dice.Shuffled(All)]);
        Drawing.Style = Style with { MinorityPercent = Odds.Lagging.MinorityPercent };
        if (isLastRound && _wantsLongLog)
        {
            CatchUpOnLongLog(leader);
            return;
        }

        // One list for each type of request, such as entries or snapshots.
        var missed = Dice.Shuffled(
            LeaveWitnessBehind(leader, isLastRound).GroupBy(request => request.Type, (_, requests) => requests.ToList()));
        if (missed.Length > 1 && Dice.Chance(Time.HasShortWaits ? Odds.Lagging.AllTypesAtOnceIfItWaits : Odds.Lagging.AllTypesAtOnce))
        {
            // Keep the witness stuck in any wait inside its handlers, while the newest request of each type arrives.
            Time.Stall(Witness.Node);
            Array.ForEach(missed, requests => Messages.Deliver(requests[^1]));
        }

        foreach (var requests in missed)
        {
            disturbances.DeliverBacklog(Witness, requests);
            for (int left = Dice.Pick(Odds.Lagging.MovesAfterBacklog); left > 0 && leader.Leads; left--)
                _turns.ProposeOrHeartbeat(leader, hasCommand: Dice.Chance(Odds.Lagging.Command));
            if (Dice.Chance(Odds.Lagging.HeartbeatPercent))
                Steps.TimeOut(leader, [Witness]);
            if (Steps.HasCrashes && Dice.Chance(Odds.Lagging.Restart))
                Restart(Witness);
        }

        // A leader that is confused about a follower shows that only if it is still in office at the final check of progress. So don't
        // challenge the leader of the last round.
        if (!isLastRound)
            LetOtherSideTry(leader, Odds.Lagging.CompactPercent);
    }

    // Makes the witness lack so many entries that it needs several batches, which the round's faults can hit. While the witness catches up,
    // the leader reaches only its own side, and so needs the witness for a majority.
    private void CatchUpOnLongLog(RaftServer leader)
    {
        LengthenLog(leader, Dice.Chance(Odds.Lagging.LongLogIsCommitted) ? Cluster.Except(leader, Witness) : []);
        for (int left = Dice.Pick(Odds.Lagging.HeartbeatsAfterLongLog); left > 0 && leader.Leads; left--)
            Steps.TimeOut(leader, Sides.QuorumPeersOf(leader));
        if (Dice.Chance(Odds.Lagging.ChallengeAfterLongLog))
            LetOtherSideTry(leader, Odds.Lagging.CompactPercent);
    }

    // Lets the leader go on, mostly without the witness, and returns the held requests that the witness has missed: first entries, and then
    // snapshots, which may be older or newer than those entries.
    private List<SearchMessage> LeaveWitnessBehind(RaftServer leader, bool isLastRound)
    {
        var (messagesBefore, others) = (Messages.All.Count, Cluster.Except(leader, Witness));
        // In a stress test with repetitions, DrawNow repeats the command or heartbeat many times. This catches a leader that gives up on a
        // silent follower, which shows only if that leader is still in office at the end.
        if (isLastRound && Drawing.Scale.Drawn == Dimensions.Repetitions)
        {
            if (Dice.Chance(Odds.Lagging.RepeatedCommand))
                Propose(leader, Dice.Chance(Odds.Lagging.RepeatedCommandReachesNobody) ? [] : others);
            else
                Steps.TimeOut(leader, others);
            Drawing.Scale.DrawNow();
        }

        for (int left = Dice.Pick(Odds.Lagging.MissedCommands); left > 0; left--)
        {
            _turns.ProposeWithExtras(leader, Dice.Chance(Odds.Lagging.WitnessMissesCommand) ? others : Sides.QuorumPeersOf(leader));
            if (Dice.Chance(left == 1 ? Odds.Lagging.HeartbeatAfterLastCommand : Odds.Lagging.HeartbeatAfterCommand))
                Steps.TimeOut(leader, []);
        }

        // Sometimes let the clocks of all servers but the witness run for a long time, during which the witness answers nothing.
        if (isLastRound && !Steps.HasCrashes && Dice.Chance(Odds.Lagging.LongSilence))
            Drawing.Scale.DrawRun(RaftSteps.Nodes(leader, others), Odds.Lagging.SilenceSecondsMax.Seconds());
        for (int left = Steps.HasSnapshots ? Dice.Pick(Odds.Lagging.MissedSnapshots) : 0; left > 0; left--)
        {
            if (Dice.Chance(Odds.Lagging.CommandBeforeSnapshot))
                _turns.ProposeWithExtras(leader, others);
            Snapshot(leader);
            Steps.TimeOut(leader, []);
        }

        return HeldRequests(Witness, Messages.All.Count - messagesBefore);
    }

    // The witness is a former leader, whose uncommitted entries a successor replaces. Then either a commit depends on the witness, or the
    // witness leads again.
    private void DrawComeback()
    {
        if (SyncLogs(without: null, hasCommand: Dice.Chance(Odds.Comeback.CommandFirst)) is not { } formerLeader)
            return;
        Sides.Assign([formerLeader, .. Dice.Shuffled(All)]);
        var leader = Sides.Waiting[0];

        // The former leader gets entries that reach no majority; at most one ally hears of them.
        int lostCommands = Dice.Pick(Odds.Comeback.LostCommands);
        IReadOnlyList<RaftServer> allies = Cluster.Majority > 2 && Dice.Chance(Odds.Comeback.HasAlly) ? [Sides.Active[0]] : [];
        ProposeToNobody(formerLeader, lostCommands);
        Steps.TimeOut(formerLeader, Dice.Chance(Odds.Comeback.AllyHearsHeartbeat) ? allies : []);
        if (allies is [var ally] && Dice.Chance(Odds.Comeback.AllyGetsRequest)
            && Messages.Held.LastOrDefault(held => held.To == ally.Node) is { } request)
        {
            Messages.Deliver(request);
        }

        // A successor wins without the former leader and its ally, and replaces the entries. Before its heartbeat, the former leader may
        // get the requests that were held for it (Backlog).
        if (!_turns.TryElect(leader, Cluster.Except([leader, formerLeader, .. allies])))
            return;
        if (Dice.Chance(Odds.Comeback.SuccessorProposes))
            ProposeToNobody(leader, Dice.Chance(Odds.Comeback.AsManyAsWereLost) ? lostCommands : 1);
        if (Dice.Chance(Odds.Comeback.FirstRequestsArriveLate))
            disturbances.Disturb(formerLeader, Disturbance.Backlog);
        disturbances.MaybeCrashDuring(
            formerLeader,
            () => Steps.TimeOut(leader, Dice.Chance(Odds.Comeback.SuccessorReachesAll) ? Cluster.Except(leader) : [formerLeader]));

        // The former leader either stays a follower, whose copy the next commit needs, or leads again and reaches only a minority. In the
        // second case, it must not commit on the strength of match indexes or replies from its earlier term.
        if (Dice.Chance(All.Count > 4 ? Odds.Comeback.StaysFollowerInALargeGroup : Odds.Comeback.StaysFollower))
        {
            // The successor is on the waiting side, but LetOtherSideTry expects the leader on the active side.
            Sides.Swap();
            LetOtherSideTry(leader, Odds.Comeback.CompactPercent);
        }
        else if (_turns.TryElect(formerLeader, Cluster.Except(formerLeader)))
        {
            IReadOnlyList<RaftServer> others = Cluster.Majority > 2 ? [leader] : [];
            _turns.ProposeWithExtras(formerLeader, others);
            Messages.DeliverReplies(formerLeader.Node);
            _turns.RetryWithMinority(formerLeader, others);
        }
    }

    // Modeled on figure 8 of the Raft paper. Two servers each get entries that no other server has. They are then elected alternately, and
    // each spreads its entries to some of the other servers.
    private void DrawRivals()
    {
        if (SyncLogs(without: null, hasCommand: true) is not { } leader)
            return;
        var rival = Dice.Pick(Cluster.Except(leader));
        var voters = Cluster.Except(leader, rival);
        ProposeToNobody(leader, Dice.Pick(Odds.Rivals.OlderCommands));
        if (!_turns.TryElect(rival, voters))
            return;
        ProposeToNobody(rival, Dice.Pick(Odds.Rivals.NewerCommands));
        for (int left = Dice.Pick(Odds.Rivals.Turns); left > 0 && _turns.TryElect(leader, voters); left--)
        {
            // Send either only entries of earlier terms to a majority, or also entries of this term to a single follower. Neither commits
            // anything, unless that follower makes a majority with the leader.
            bool hasNewCommands = Dice.Chance(Odds.Rivals.NewCommands);
            if (hasNewCommands)
                ProposeToNobody(leader, Dice.Pick(Odds.Rivals.Commands));
            Steps.TimeOut(leader, !hasNewCommands ? voters : Dice.Chance(Odds.Rivals.OnlyTheRivalHears) ? [rival] : [Dice.Pick(voters)]);
            (leader, rival) = (rival, leader);
        }

        _turns.TryElect(leader, voters);
    }

    // Challenges the leader's decisions: the leader may commit once more, the witness is disturbed, and then the other side has its turn.
    // compactPercent is the chance that the witness also replaces its log with a snapshot.
    private void LetOtherSideTry(RaftServer leader, int compactPercent)
    {
        if (Dice.Chance(Odds.Leading.LastCommand) && _turns.TryElect(leader))
            _turns.ProposeOrHeartbeat(leader, hasCommand: true);
        if (Steps.HasSnapshots && leader.Leads && Dice.Chance(compactPercent))
        {
            // The witness learns what is committed, takes a snapshot that leaves out no command, and restarts.
            Steps.TimeOut(leader, Sides.QuorumPeersOf(leader));
            Steps.Snapshot(Witness, 0);
            Restart(Witness);
        }

        disturbances.DisturbBetweenTurns(DisturbanceMix.ForOneTerm, leader);
        Sides.Swap();
        _turns.Turn();
    }

    // Suspends the round's faults, finds or elects a leader, and brings all logs up to date, except that of "without" if it isn't null.
    // Returns the leader, or null if no server wins. Any winner will do, because a winner has all committed entries.
    private RaftServer? SyncLogs(RaftServer? without, bool hasCommand)
    {
        var (style, perMille) = (Style, Drawing.RandomFaults.PerMille);
        (Drawing.Style, Drawing.RandomFaults.PerMille) = (RoundStyle.Calm, 0);
        var leader = _turns.ElectAnyLeader(Sides.Waiting[0]);
        if (leader is not null)
        {
            var others = Cluster.Except(leader, without ?? leader);
            if (hasCommand)
                Propose(leader, others);
            Steps.TimeOut(leader, others);
        }

        (Drawing.Style, Drawing.RandomFaults.PerMille) = (style, perMille);
        return leader;
    }

    // Proposes a command, and has DrawFill repeat that step many times with new commands. From then on, DrawFill also aims faults at calls
    // that carry much data.
    private void LengthenLog(RaftServer leader, IReadOnlyList<RaftServer> reached)
    {
        _wantsLongLog = false;
        Propose(leader, reached);
        Drawing.Scale.DrawFill(Odds.Trial.LongLogMax);
    }

    // Gives the leader commands whose requests stay held. The trial's long log may come first.
    private void ProposeToNobody(RaftServer leader, int commands)
    {
        if (_wantsLongLog && Dice.Chance(Odds.Trial.LongLogNowPercent))
            LengthenLog(leader, []);
        // Use one step for all commands if the trial allows that, and otherwise one step for each.
        if (Drawing.AllowsBulk)
            Drawing.ProposeMany(commands, leader);
        for (int left = Drawing.AllowsBulk ? 0 : commands; left > 0; left--)
            Propose(leader, []);
    }
}
