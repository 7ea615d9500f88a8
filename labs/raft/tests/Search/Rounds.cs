namespace Labs.RaftLab.Tests;

/// <summary>Generates random Raft tests in which safety depends on what a single server remembers.</summary>
/// <remarks>
/// <para>A server that forgets a vote or an entry usually gets away with it, because other servers remember. So most rounds of a
/// <see cref="RaftSearch"/> trial split the servers into two sides, which both need one shared server, the <i>witness</i>, for a majority.
/// In a <i>turn</i>, the active side tries to win an election and to commit while the other side waits. With servers A, B and W:</para>
/// <list type="number">
/// <item>A is elected by the witness W, and commits an entry that only A and W have.</item>
/// <item>W is disturbed, for example by an old message and a restart.</item>
/// <item>The sides swap, and B asks W for its vote. If W has lost the entry, B wins, and the cluster's invariants fail the trial.</item>
/// </list>
/// <para>That is <see cref="DrawDuel"/>. Every kind of round gets new sides and new fault rates, but inherits the logs, terms and
/// undelivered messages of earlier rounds. So it must cope with any state, and with losing any election.</para>
/// <para>All clocks are stopped, and each step lists the servers that its messages reach. So <c>Steps.TimeOut(leader, [W])</c> sends
/// heartbeats that only W gets. The other messages are <i>held</i>, and can be delivered late.</para>
/// </remarks>
internal sealed class Rounds(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    // Generates elections and commands, with the round's faults mixed in. TryElect runs no election if the candidate already leads, and
    // returns whether it leads afterwards. Turn returns whether the active side has won its election.
    private readonly Turns _turns = new(drawing, disturbances);

    // Whether this trial was chosen to get one long log, and has not got it yet.
    private bool _wantsLongLog;

    /// <summary>Generates all rounds of the trial.</summary>
    /// <remarks>The lab's part decides what can occur: commands (all parts but A), crashes (all but B), and snapshots (only D).</remarks>
    public void Draw()
    {
        // Pick the trial's rare ingredients, in this order: long stretches of time, long commands, and unusual command texts. Each
        // element is the chance of using that ingredient at an opportunity, and is 0 in most trials. AllowsBulk is false in a stress test
        // with repetitions, in which no step may propose long commands, or many at once.
        int longTimesPercent = Steps.HasCommands ? Odds.Trial.WithLongTimes : Odds.Trial.WithLongTimesInPartA;
        Drawing.RarePercents = (
            Dice.Chance(longTimesPercent) ? Odds.Trial.LongTimeInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithLongCommands) && Drawing.AllowsBulk ? Odds.Trial.LongCommandsInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithUnusualCommands) ? Odds.Trial.UnusualInSuchATrial : 0);
        // Only a trial that is not already a stress test can get a long log.
        _wantsLongLog = Drawing.Scale.Drawn == Dimensions.None && Dice.Chance(Odds.Trial.WithLongLog(Steps));
        for (int left = Dice.Pick(Odds.Trial.Rounds); left > 0; left--)
        {
            Sides.Assign(Dice.Shuffled(All));
            DrawStyle();
            // Catching up is hardest after a long log or many repeated steps, so a trial with either usually ends with a lagging witness.
            bool wantsLag = _wantsLongLog || Drawing.Scale.Drawn == Dimensions.Repetitions;
            if (left == 1 && Steps.HasCommands && wantsLag && Dice.Chance(Odds.Round.FinalLagPercent))
                DrawLaggingWitness(isLastRound: true);
            else if (All.Count > 2 && Dice.Chance(Odds.Round.OpenElections(Steps, All.Count)))
                new OpenElections(Drawing, disturbances, _turns).Draw();
            else if (!Steps.HasCommands || Dice.Chance(Steps.HasSnapshots ? Odds.Round.BallotsWithSnapshots : Odds.Round.Ballots))
                DrawBallots();
            else if (Dice.Chance(Steps.HasSnapshots ? Odds.Round.LaggingWitnessWithSnapshots : Odds.Round.LaggingWitness))
                DrawLaggingWitness(isLastRound: left == 1);
            else if (All.Count > 2 && Dice.Chance(All.Count > 3 ? Odds.Round.RivalsInALargeGroup : Odds.Round.Rivals))
                DrawRivals();
            else if (All.Count > 2 && Dice.Chance(Odds.Round.Comeback))
                DrawComeback();
            else
                DrawDuel();
        }
    }

    // Picks the round's probabilities of faults, both for the framework's generic faults and for those specific to Raft.
    private void DrawStyle()
    {
        var faults = Drawing.RandomFaults;
        faults.DrawStyle();
        // Cuts and pauses are not allowed while the clocks are stopped. As the Pivot, the witness gets a larger share of the faults.
        faults.Harms = [.. faults.Harms.Where(harm => harm is not (Harm.Cut or Harm.Pause))];
        (faults.PerMille, faults.Pivot) = (Dice.Pick(Odds.Style.RandomFaultsPerMille), Witness.Node);
        Drawing.Style = RoundStyle.Draw(Dice, Steps.HasCrashes);
        if (!Steps.HasSnapshots)
            return;
        int bytes = Dice.Chance(Odds.Style.LargeSnapshots) ? Odds.Style.LargeSnapshotBytes : Odds.Style.SmallSnapshotBytes;
        Steps.SnapshotEvery(bytes, Dice.Pick(Odds.Style.CommandsBetweenSnapshots));
    }

    // Finds a forgotten vote. The sides ask for the witness's vote alternately, usually in the same term, and the witness is disturbed in
    // between. Both sides have the same log, so only the witness's memory of its vote prevents two leaders in one term.
    private void DrawBallots()
    {
        if (Steps.HasCommands && (Steps.HasSnapshots || Drawing.Leader is not null))
            SyncLogs(leftBehind: Steps.HasSnapshots && Dice.Chance(Odds.Ballots.WitnessLags) ? Witness : null, hasCommand: true);
        for (int left = Dice.Pick(Odds.Ballots.Turns); left > 0; left--)
        {
            _ = Dice.Chance(Odds.Ballots.InTheLeadersTerm) ? _turns.RunInTheLeadersTerm(Sides.Active[0]) : _turns.TryElect(Dice.Pick(All));
            // If the disturbance is a vote request, it usually comes from Sides.Active[0].
            disturbances.DisturbBetweenTurns(DisturbanceMix.ForVotes, Sides.Active[0]);
            Sides.Swap();
        }

        _turns.RunInTheLeadersTerm(Sides.Active[0]);
    }

    // Finds lost entries and wrong comparisons of logs. The sides get different entries, and only the witness's log keeps one side from
    // replacing what the other side has committed.
    private void DrawDuel()
    {
        for (int left = Dice.Pick(Odds.Duel.Turns); left > 0; left--)
        {
            if (!_turns.Turn())
            {
                // The active side lost, presumably because it lacks an entry. So that the round can go on, one loser becomes the witness,
                // and a server that is ahead takes its place. For example, the losers 1, 2 and the others 3, 0, 4 give witness 1, active
                // side 3, 2 and waiting side 0, 4.
                var (behind, ahead) = (Sides.Active, Dice.Shuffled(Sides.Waiting.Append(Witness).Except(Sides.Active)));
                Sides.Assign([
                    behind[0], // The witness.
                    .. ahead.Take(1), .. behind.Skip(1), // The active side, whose first server is its usual candidate.
                    .. All.Except([.. ahead, .. behind]), // Always empty, because each server is the witness or on a side.
                    .. ahead.Skip(1)]); // The waiting side.
                if (!_turns.Turn())
                    continue;
            }

            // A handler that awaits a short delay, for example for a disk, can be interrupted by another request. If the solution has been
            // seen to wait like that, sometimes let a command and a vote request race at the witness.
            if (Time.HasShortWaits && Dice.Chance(Odds.Duel.CommandDuringVote))
                disturbances.RaceCommandWithVote();
            else
                disturbances.DisturbBetweenTurns(DisturbanceMix.ForEntries, Sides.Waiting[0]);
            Sides.Swap();
        }

        _turns.Turn();
    }

    // Finds wrong next and match indexes, and snapshots that don't fit the log. One leader stays in office while the witness falls behind.
    // The witness then gets the requests that it has missed, one type of request after another.
    private void DrawLaggingWitness(bool isLastRound)
    {
        var leader = _turns.ElectAnyLeader(Drawing.Leader ?? Sides.Active[0]);
        if (leader is null)
            return;
        // A random follower becomes the witness, and the leader heads the active side. Only a server's first place in the list counts.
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
        // Catches a leader that gives up on a silent follower, which shows only if that leader is still in office at the end.
        if (isLastRound && Drawing.Scale.Drawn == Dimensions.Repetitions)
        {
            if (Dice.Chance(Odds.Lagging.RepeatedCommand))
                Propose(leader, Dice.Chance(Odds.Lagging.RepeatedCommandReachesNobody) ? [] : others);
            else
                Steps.TimeOut(leader, others);
            Drawing.Scale.DrawNow(); // Repeats the command or heartbeat many times.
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

        // Look only among the messages that were sent during this method.
        return HeldRequests(Witness, among: Messages.All.Count - messagesBefore);
    }

    // Finds replaced entries that come back, and match indexes that are left over from an earlier term. The witness is a former leader,
    // whose uncommitted entries a successor replaces. Then either a commit depends on the witness, or the witness leads again.
    private void DrawComeback()
    {
        if (SyncLogs(leftBehind: null, hasCommand: Dice.Chance(Odds.Comeback.CommandFirst)) is not { } formerLeader)
            return;
        Sides.Assign([formerLeader, .. Dice.Shuffled(All)]);
        var leader = Sides.Waiting[0];

        // The former leader gets entries that reach no majority. One follower, its ally, may get them if two servers are still a minority.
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
            // Reach one follower only if that follower and the former leader are still a minority.
            IReadOnlyList<RaftServer> others = Cluster.Majority > 2 ? [leader] : [];
            _turns.ProposeWithExtras(formerLeader, others);
            Messages.DeliverReplies(formerLeader.Node);
            _turns.RetryWithMinority(formerLeader, others);
        }
    }

    // Finds a leader that commits an entry of an earlier term by counting its copies, as in figure 8 of the Raft paper. Two servers each
    // get entries that no other server has. They are then elected alternately, and each spreads its entries to some of the other servers.
    private void DrawRivals()
    {
        if (SyncLogs(leftBehind: null, hasCommand: true) is not { } leader)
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
            Steps.TimeOut(
                leader,
                !hasNewCommands ? voters
                : Dice.Chance(Odds.Rivals.OnlyTheRivalHears) ? [rival]
                : [Dice.Pick(voters)]);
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

        // This mix leaves out the disturbances that aim at a new election.
        disturbances.DisturbBetweenTurns(DisturbanceMix.ForOneTerm, leader);
        Sides.Swap();
        _turns.Turn();
    }

    // Suspends the round's faults, finds or elects a leader, and brings all logs up to date, except that of leftBehind if it isn't null.
    // Returns the leader, or null if no server wins. Any winner will do, because a winner has all committed entries.
    private RaftServer? SyncLogs(RaftServer? leftBehind, bool hasCommand)
    {
        var (style, perMille) = (Style, Drawing.RandomFaults.PerMille);
        (Drawing.Style, Drawing.RandomFaults.PerMille) = (RoundStyle.Calm, 0);
        var leader = _turns.ElectAnyLeader(Sides.Waiting[0]);
        if (leader is not null)
        {
            var others = Cluster.Except(leader, leftBehind ?? leader); // Naming the leader twice excludes nobody else.
            if (hasCommand)
                Propose(leader, others);
            Steps.TimeOut(leader, others);
        }

        (Drawing.Style, Drawing.RandomFaults.PerMille) = (style, perMille);
        return leader;
    }

    // Gives the leader the trial's long log, by repeating one proposal many times with new commands. For the rest of the trial, faults
    // are also aimed at calls that carry much data.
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
