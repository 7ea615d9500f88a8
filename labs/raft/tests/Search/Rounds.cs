namespace Labs.RaftLab.Tests;

/// <summary>Draws a plan as a few rounds. Each round lets a decision rest on the witness, disturbs the witness, and then challenges
/// the decision.</summary>
/// <remarks>
/// <para><see cref="Sides"/> splits the servers into two sides and the <i>witness</i>. Of five servers in the order 0 to 4, server 0 is the
/// witness, 1 and 2 are the active side, and 3 and 4 wait. Neither side has a majority without the witness, so only what the witness
/// remembers keeps them from contradicting each other. With an even number of servers, the sides share one more server.</para>
/// <para>In a <i>turn</i>, the active side tries to win an election and to lead. Each round assigns new sides and draws a new style. It is
/// of one of six kinds: <see cref="OpenElections"/>, or one of the five methods from which <see cref="Draw"/> chooses. A step's list of
/// servers names those that it reaches, so <c>Steps.TimeOut(leader, [])</c> sends requests that stay held.</para>
/// <para>The order of the calls to <c>Dice</c> decides the trials, so a change of it needs a release mark.</para>
/// </remarks>
internal sealed class Rounds(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    private readonly Turns _turns = new(drawing, disturbances);

    // Whether this trial should still get its one long log. LengthenLog makes it, and clears this flag.
    private bool _wantsLongLog;

    public void Draw()
    {
        int withLongTimes = Steps.HasCommands ? Odds.Trial.WithLongTimes : Odds.Trial.WithLongTimesInPartA;
        Drawing.Rare = (
            Dice.Chance(withLongTimes) ? Odds.Trial.LongTimeInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithLongCommands) && Drawing.AllowsBulk ? Odds.Trial.LongCommandsInSuchATrial : 0,
            Dice.Chance(Odds.Trial.WithUnusualCommands) ? Odds.Trial.UnusualInSuchATrial : 0);
        _wantsLongLog = Drawing.Scale.Drawn == Dimensions.None && Dice.Chance(Odds.Trial.WithLongLog(Steps));
        for (int left = Dice.Pick(Odds.Trial.Rounds); left > 0; left--)
        {
            Sides.Assign(Dice.Shuffled(All));
            DrawStyle();
            bool wantsLag = _wantsLongLog || Drawing.Scale.Drawn == Dimensions.Repetitions;
            if (left == 1 && Steps.HasCommands && wantsLag && Dice.Chance(Odds.Round.LargeLag))
                LaggingWitness(isLast: true);
            else if (All.Count > 2 && Dice.Chance(Odds.Round.OpenElections(Steps, All.Count)))
                new OpenElections(Drawing, disturbances, _turns).Draw();
            else if (!Steps.HasCommands || Dice.Chance(Steps.HasSnapshots ? Odds.Round.BallotsWithSnapshots : Odds.Round.Ballots))
                CompeteForVote();
            else if (Dice.Chance(Steps.HasSnapshots ? Odds.Round.LaggingWitnessWithSnapshots : Odds.Round.LaggingWitness))
                LaggingWitness(isLast: left == 1);
            else if (All.Count > 2 && Dice.Chance(All.Count > 3 ? Odds.Round.RivalsInALargeGroup : Odds.Round.Rivals))
                Rivals();
            else if (All.Count > 2 && Dice.Chance(Odds.Round.Comeback))
                Comeback();
            else
                CompeteWithEntries();
        }
    }

    private void DrawStyle()
    {
        var faults = Drawing.RandomFaults;
        faults.DrawStyle();
        faults.Harms = [.. faults.Harms.Where(harm => harm is not (Harm.Cut or Harm.Pause))];
        (faults.PerMille, faults.Pivot) = (Dice.Pick(Odds.Style.RandomFaultsPerMille), Witness.Node);
        Drawing.Style = RoundStyle.Draw(Dice, Steps.HasCrashes);
        if (!Steps.HasSnapshots)
            return;
        int bytes = Dice.Chance(Odds.Style.LargeSnapshots) ? Odds.Style.LargeSnapshotBytes : Odds.Style.SmallSnapshotBytes;
        Steps.SnapshotEvery(bytes, Dice.Pick(Odds.Style.CommandsBetweenSnapshots));
    }

    // Both sides have the same log, so only the witness's vote keeps them from leading in the same term. Odds calls this round Ballots.
    private void CompeteForVote()
    {
        if (Steps.HasCommands && (Steps.HasSnapshots || Drawing.Leader is not null))
            SyncLogs(without: Steps.HasSnapshots && Dice.Chance(Odds.Ballots.WitnessLags) ? Witness : null, hasCommand: true);
        for (int left = Dice.Pick(Odds.Ballots.Turns); left > 0; left--)
        {
            _ = Dice.Chance(Odds.Ballots.InTheLeadersTerm) ? _turns.RunInTheLeadersTerm(Sides.Active[0]) : _turns.Win(Dice.Pick(All));
            disturbances.BetweenTurns(DisturbanceMix.ForVotes, Sides.Active[0]);
            Sides.Swap();
        }

        _turns.RunInTheLeadersTerm(Sides.Active[0]);
    }

    // The sides get different entries, and only the witness's log keeps one from replacing what the other has committed. Odds calls
    // this round Duel.
    private void CompeteWithEntries()
    {
        for (int left = Dice.Pick(Odds.Duel.Turns); left > 0; left--)
        {
            if (!_turns.Turn())
            {
                // This side lacks an entry. Make one of its servers the witness, so the next candidates lack only the newest entry.
                // In the new order, the witness comes first. One server that is ahead and the rest of this side follow, and then the
                // others.
                var (behind, ahead) = (Sides.Active, Dice.Shuffled(Sides.Waiting.Append(Witness).Except(Sides.Active)));
                Sides.Assign([behind[0], .. ahead.Take(1), .. behind.Skip(1), .. All.Except([.. ahead, .. behind]), .. ahead.Skip(1)]);
                if (!_turns.Turn())
                    continue;
            }

            if (Time.HasShortWaits && Dice.Chance(Odds.Duel.CommandDuringVote))
                disturbances.CommandDuringVote();
            else
                disturbances.BetweenTurns(DisturbanceMix.ForEntries, Sides.Waiting[0]);
            Sides.Swap();
        }

        _turns.Turn();
    }

    // One leader keeps its term. The witness falls behind, and then gets what it has missed, one type of request after the other.
    // isLast says that no further round follows, so the leader can stay in office until the repair.
    private void LaggingWitness(bool isLast)
    {
        var leader = _turns.AnyLeader(Drawing.Leader ?? Sides.Active[0]);
        if (leader is null)
            return;
        Sides.Assign([All.Count > 1 ? Dice.Pick(Cluster.Except(leader)) : leader, leader, .. Dice.Shuffled(All)]);
        Drawing.Style = Style with { Minority = Odds.Lagging.Minority };
        if (isLast && _wantsLongLog)
        {
            CatchUpOnLongLog(leader);
            return;
        }

        // One list for each type of request, such as entries or snapshots.
        var missed = Dice.Shuffled(LeaveBehind(leader, isLast).GroupBy(request => request.Type, (_, requests) => requests.ToList()));
        if (missed.Length > 1 && Dice.Chance(Time.HasShortWaits ? Odds.Lagging.AllTypesAtOnceIfItWaits : Odds.Lagging.AllTypesAtOnce))
        {
            Time.Stall(Witness.Node);
            Array.ForEach(missed, requests => Messages.Deliver(requests[^1]));
        }

        foreach (var requests in missed)
        {
            disturbances.DeliverBacklog(Witness, requests);
            for (int left = Dice.Pick(Odds.Lagging.Moves); left > 0 && leader.Leads; left--)
                _turns.Lead(leader, hasCommand: Dice.Chance(Odds.Lagging.Command));
            if (Dice.Chance(Odds.Lagging.Heartbeat))
                Steps.TimeOut(leader, [Witness]);
            if (Steps.HasCrashes && Dice.Chance(Odds.Lagging.Restart))
                Restart(Witness);
        }

        // A leader that is confused about a follower shows that only if it is still in office at the repair.
        if (!isLast)
            LetOtherSideTry(leader, Odds.Lagging.Compact);
    }

    // The witness needs several batches, which meet faults. The leader reaches a majority only with the witness.
    private void CatchUpOnLongLog(RaftServer leader)
    {
        LengthenLog(leader, Dice.Chance(Odds.Lagging.LongLogIsCommitted) ? Cluster.Except(leader, Witness) : []);
        for (int left = Dice.Pick(Odds.Lagging.HeartbeatsAfterLongLog); left > 0 && leader.Leads; left--)
            Steps.TimeOut(leader, Sides.Quorum(leader));
        if (Dice.Chance(Odds.Lagging.ChallengeAfterLongLog))
            LetOtherSideTry(leader, Odds.Lagging.Compact);
    }

    // Returns the requests that the witness has missed: first entries, and then snapshots, which may be older or newer.
    private List<SearchMessage> LeaveBehind(RaftServer leader, bool isLast)
    {
        var (first, others) = (Messages.All.Count, Cluster.Except(leader, Witness));
        // A leader that gives up on a silent follower shows that only if it is still in office at the end.
        if (isLast && Drawing.Scale.Drawn == Dimensions.Repetitions)
        {
            if (Dice.Chance(Odds.Lagging.RepeatedCommand))
                Propose(leader, Dice.Chance(Odds.Lagging.RepeatedCommandReachesNobody) ? [] : others);
            else
                Steps.TimeOut(leader, others);
            Drawing.Scale.DrawNow();
        }

        for (int left = Dice.Pick(Odds.Lagging.MissedCommands); left > 0; left--)
        {
            _turns.ProposeSome(leader, Dice.Chance(Odds.Lagging.WitnessMissesCommand) ? others : Sides.Quorum(leader));
            if (Dice.Chance(left == 1 ? Odds.Lagging.HeartbeatAfterLastCommand : Odds.Lagging.HeartbeatAfterCommand))
                Steps.TimeOut(leader, []);
        }

        if (isLast && !Steps.HasCrashes && Dice.Chance(Odds.Lagging.LongSilence))
            Drawing.Scale.DrawRun(RaftSteps.Nodes(leader, others), Odds.Lagging.SilenceSecondsMax.Seconds());
        for (int left = Steps.HasSnapshots ? Dice.Pick(Odds.Lagging.MissedSnapshots) : 0; left > 0; left--)
        {
            if (Dice.Chance(Odds.Lagging.CommandBeforeSnapshot))
                _turns.ProposeSome(leader, others);
            Snapshot(leader);
            Steps.TimeOut(leader, []);
        }

        return HeldRequests(Witness, Messages.All.Count - first);
    }

    // The witness has led, and its last entries are replaced. Then it is trusted with a commit, or it leads again.
    private void Comeback()
    {
        if (SyncLogs(without: null, hasCommand: Dice.Chance(Odds.Comeback.CommandFirst)) is not { } former)
            return;
        Sides.Assign([former, .. Dice.Shuffled(All)]);
        var leader = Sides.Waiting[0];

        // The former leader gets entries that reach no majority; at most one ally hears of them.
        int lost = Dice.Pick(Odds.Comeback.LostCommands);
        IReadOnlyList<RaftServer> allies = Cluster.Majority > 2 && Dice.Chance(Odds.Comeback.HasAlly) ? [Sides.Active[0]] : [];
        ProposeToNobody(former, lost);
        Steps.TimeOut(former, Dice.Chance(Odds.Comeback.AllyHearsHeartbeat) ? allies : []);
        if (allies is [var ally] && Dice.Chance(Odds.Comeback.AllyGetsRequest)
            && Messages.Held.LastOrDefault(held => held.To == ally.Node) is { } request)
        {
            Messages.Deliver(request);
        }

        // A successor wins without the former leader and its ally, and replaces the entries.
        if (!_turns.Win(leader, Cluster.Except([leader, former, .. allies])))
            return;
        if (Dice.Chance(Odds.Comeback.SuccessorProposes))
            ProposeToNobody(leader, Dice.Chance(Odds.Comeback.AsManyAsWereLost) ? lost : 1);
        if (Dice.Chance(Odds.Comeback.FirstRequestsArriveLate))
            disturbances.Disturb(former, Disturbance.Backlog);
        disturbances.MaybeCrashDuring(
            former, () => Steps.TimeOut(leader, Dice.Chance(Odds.Comeback.SuccessorReachesAll) ? Cluster.Except(leader) : [former]));

        // The former leader either stays a follower, on whom the next commit rests, or leads again and reaches only a minority.
        if (Dice.Chance(All.Count > 4 ? Odds.Comeback.StaysFollowerInALargeGroup : Odds.Comeback.StaysFollower))
        {
            Sides.Swap();
            LetOtherSideTry(leader, Odds.Comeback.Compact);
        }
        else if (_turns.Win(former, Cluster.Except(former)))
        {
            IReadOnlyList<RaftServer> others = Cluster.Majority > 2 ? [leader] : [];
            _turns.ProposeSome(former, others);
            Messages.DeliverReplies(former.Node);
            _turns.RetryWithMinority(former, others);
        }
    }

    // Two servers each get entries that no other has. Then they are elected in turn, and each one spreads its entries in some way.
    private void Rivals()
    {
        if (SyncLogs(without: null, hasCommand: true) is not { } leader)
            return;
        var rival = Dice.Pick(Cluster.Except(leader));
        var voters = Cluster.Except(leader, rival);
        ProposeToNobody(leader, Dice.Pick(Odds.Rivals.OlderCommands));
        if (!_turns.Win(rival, voters))
            return;
        ProposeToNobody(rival, Dice.Pick(Odds.Rivals.NewerCommands));
        for (int left = Dice.Pick(Odds.Rivals.Turns); left > 0 && _turns.Win(leader, voters); left--)
        {
            // Neither old entries on a majority nor new ones on a minority are committed.
            bool hasNew = Dice.Chance(Odds.Rivals.NewCommands);
            if (hasNew)
                ProposeToNobody(leader, Dice.Pick(Odds.Rivals.Commands));
            Steps.TimeOut(leader, !hasNew ? voters : Dice.Chance(Odds.Rivals.OnlyTheRivalHears) ? [rival] : [Dice.Pick(voters)]);
            (leader, rival) = (rival, leader);
        }

        _turns.Win(leader, voters);
    }

    // The leader may commit once more. Then the witness is disturbed, and the other side has its turn.
    private void LetOtherSideTry(RaftServer leader, int compactPercent)
    {
        if (Dice.Chance(Odds.Leading.LastCommand) && _turns.Win(leader))
            _turns.Lead(leader, hasCommand: true);
        if (Steps.HasSnapshots && leader.Leads && Dice.Chance(compactPercent))
        {
            // The witness learns what is committed, and restarts with nothing but a snapshot.
            Steps.TimeOut(leader, Sides.Quorum(leader));
            Steps.Snapshot(Witness, 0);
            Restart(Witness);
        }

        disturbances.BetweenTurns(DisturbanceMix.ForOneTerm, leader);
        Sides.Swap();
        _turns.Turn();
    }

    // Brings all logs to the same end, without faults, and returns the leader. Any server that can win has everything that is committed.
    private RaftServer? SyncLogs(RaftServer? without, bool hasCommand)
    {
        var (style, perMille) = (Style, Drawing.RandomFaults.PerMille);
        (Drawing.Style, Drawing.RandomFaults.PerMille) = (RoundStyle.Calm, 0);
        var leader = _turns.AnyLeader(Sides.Waiting[0]);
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

    private void LengthenLog(RaftServer leader, IReadOnlyList<RaftServer> reached)
    {
        _wantsLongLog = false;
        Propose(leader, reached);
        Drawing.Scale.DrawFill(Odds.Trial.LongLogMax);
    }

    // The leader gets commands whose requests stay held. The trial's long log may come first.
    private void ProposeToNobody(RaftServer leader, int commands)
    {
        if (_wantsLongLog && Dice.Chance(Odds.Trial.LongLogNow))
            LengthenLog(leader, []);
        if (Drawing.AllowsBulk)
            Drawing.ProposeMany(commands, leader);
        // Otherwise, each command is a step of its own.
        for (int left = Drawing.AllowsBulk ? 0 : commands; left > 0; left--)
            Propose(leader, []);
    }
}
