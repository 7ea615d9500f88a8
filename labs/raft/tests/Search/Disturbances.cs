namespace Labs.RaftLab.Tests;

/// <summary>Draws what disturbs a server, within a step and between two turns.</summary>
internal sealed class Disturbances(Drawing drawing) : Moves(drawing)
{
    private const int RepliesAfterStall = 4;
    private const int BacklogMax = 5;

    private (SimulatedNode? Node, bool AtSave, int Effects) _crash;
    private bool _hasRun;

    /// <summary>Draws what happens at a point within a step.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            if (point.Node == _crash.Node && (!_crash.AtSave || point.What == "save") && --_crash.Effects == 0)
                Restart(All[point.Node.Id]);
        }
        else if (Dice.Chance(Style.CutShort))
        {
            Messages.HoldAll();
        }
        else if (message.IsReply && Dice.Chance(Style.LateReplies))
        {
            Messages.HoldReplies();
        }
        else if (!message.IsReply && Dice.Chance(Style.Twice))
        {
            Messages.Duplicate(TimeSpan.Zero);
        }
        else if (Dice.Chance(Style.Race))
        {
            Disturb(All[(Dice.Chance(Odds.Disturbing.RaceAtTheReceiver) ? message.To : message.From).Id], Draw(DisturbanceMix.ForEntries));
        }
    }

    /// <summary>Disturbs one server, mostly the witness, a few times.</summary>
    /// <param name="mix">The disturbances.</param>
    /// <param name="other">The server that mostly plays the other role in them.</param>
    public void BetweenTurns(DisturbanceMix mix, RaftServer other)
    {
        var server = Dice.Chance(Odds.Disturbing.Witness) ? Witness : Dice.Pick(All);
        for (int left = Dice.Chance(Style.Disturb) ? Dice.Pick(Odds.Disturbing.Times) : 0; left > 0; left--)
        {
            var disturbance = Draw(mix);
            MaybeCrashDuring(server, () => Disturb(server, disturbance, other));
            // Without a restart, the next disturbance could save what this one has left unsaved.
            if (left > 1 && Dice.Chance(Odds.Disturbing.RestartBetweenTwo) && Dice.Chance(Style.Restart))
                Restart(server);
        }

        if (Dice.Chance(Drawing.Rare.LongTime))
            LetTimePass(server);
        if (Dice.Chance(Style.Restart))
            Restart(server);
    }

    /// <summary>Does a step in which a server may crash after one of its effects. If the server waits in the middle of its work, it may be
    /// disturbed during that wait instead.</summary>
    public void MaybeCrashDuring(RaftServer server, Action step)
    {
        bool isStalled = Style != RoundStyle.Calm
            && Dice.Chance(Time.HasShortWaits ? Odds.Disturbing.StallIfItWaits : Odds.Disturbing.Stall);
        if (isStalled)
            Time.Stall(server.Node);
        else if (Dice.Chance(Style.CrashInStep))
            _crash = (server.Node, Dice.Chance(Odds.Disturbing.CrashAtSave), Dice.Pick(Odds.Disturbing.EffectsBeforeCrash));
        step();
        _crash = default;
        if (!isStalled || !Time.IsWorking(server.Node))
            return;

        if (!Steps.HasCrashes || Dice.Chance(Odds.Disturbing.DisturbWhileStalled))
            Disturb(server, Draw(DisturbanceMix.ForWaits));
        if (Steps.HasCrashes && (Time.IsWorking(server.Node) || Dice.Chance(Odds.Disturbing.RestartAfterStall)))
            Restart(server);
        var replies = Messages.Held.TakeLast(RepliesAfterStall).Where(held => held.IsReply);
        foreach (var caller in replies.Select(held => held.To).Distinct().ToList())
            Messages.DeliverReplies(caller);
    }

    /// <summary>Draws the steps of one disturbance.</summary>
    /// <param name="server">The server.</param>
    /// <param name="disturbance">The disturbance.</param>
    /// <param name="usual">The server that mostly plays the other role; by default, the next candidate.</param>
    public void Disturb(RaftServer server, Disturbance disturbance, RaftServer? usual = null)
    {
        var (leader, other) = (Drawing.Leader, Dice.Chance(Odds.Disturbing.UsualOtherServer) ? usual ?? Sides.Waiting[0] : Dice.Pick(All));
        int among = Dice.Pick(Odds.Disturbing.RecentMessages);
        switch (disturbance)
        {
            case Disturbance.OldMessage when Drawing.RandomFaults.OldMessage(server.Node, among) is { } old:
                Deliver(old);
                break;
            case Disturbance.Backlog when HeldOfOneType(server, among) is [_, ..] backlog:
                DeliverBacklog(server, backlog);
                break;
            case Disturbance.Candidate:
                if (other.Leads && Steps.HasCrashes && Dice.Chance(Odds.Disturbing.CandidateRestartsFirst))
                    Restart(other);
                Steps.TimeOut(other, Dice.Chance(Odds.Disturbing.CandidateReachesOne) ? [server] : Sides.Quorum(other));
                break;
            case Disturbance.Timeout:
                for (int left = other.Leads ? 0 : Dice.Between(0, Odds.Disturbing.EarlierElectionsMax); left > 0; left--)
                    Steps.Stand(other, Sides.Quorum(other));
                Steps.TimeOut(server, Dice.Chance(Odds.Disturbing.TimeoutReachesNobody) ? [] : [other]);
                break;
            case Disturbance.Command when leader is not null && Steps.HasCommands:
                Propose(leader, Dice.Chance(Odds.Disturbing.CommandReaches) ? [.. Sides.Quorum(leader).Prepend(server).Distinct()] : []);
                break;
            case Disturbance.Snapshot:
                Snapshot(server);
                break;
            case Disturbance.LeadersSnapshot when leader is not null:
                if (leader.LastApplied == 0)
                    Steps.TimeOut(leader, []);
                Snapshot(leader);
                Steps.TimeOut(leader, Dice.Chance(Odds.Disturbing.HeartbeatReaches) ? [server] : []);
                break;
            default:
                Steps.TimeOut(leader ?? other, leader is null || Dice.Chance(Odds.Disturbing.HeartbeatReaches) ? [server] : []);
                break;
        }
    }

    /// <summary>Delivers an earlier message. A request may arrive twice, and its caller then gets the reply to the copy.</summary>
    public void Deliver(SearchMessage message)
    {
        Messages.Deliver(message);
        if (message.IsReply || !message.IsAwaited || !Dice.Chance(Style.Twice / 2))
            return;
        int first = Messages.All.Count;
        Messages.Deliver(message);
        if (Messages.All.Skip(first).FirstOrDefault(reply => reply.IsReply && reply.To == message.From) is { } toCopy)
            Messages.Deliver(toCopy);
    }

    /// <summary>Delivers held requests to a server: all in their order, or some in any order.</summary>
    public void DeliverBacklog(RaftServer server, List<SearchMessage> backlog)
    {
        var requests = Dice.Chance(Odds.Disturbing.BacklogInOrder)
            ? backlog
            : Dice.Shuffled(backlog).Take(Dice.Pick(Odds.Disturbing.ShuffledRequests));
        foreach (var request in requests)
        {
            if (_crash.Node is null)
                MaybeCrashDuring(server, () => Deliver(request));
            else
                Deliver(request);
        }

        if (Dice.Chance(Odds.Disturbing.BacklogIsAnswered))
            Messages.DeliverReplies(backlog[0].From);
    }

    /// <summary>Lets a command and an election reach the witness during the same wait, if the solution waits in its handlers.</summary>
    public void CommandDuringVote()
    {
        if (Drawing.Leader is not { } leader || Sides.Waiting[0] is not { Leads: false } rival)
            return;
        Steps.TimeOut(leader, Cluster.Except(leader));
        var steps = Dice.Shuffled<Action>([() => Propose(leader, Sides.Quorum(leader)), () => Steps.TimeOut(rival, Sides.Quorum(rival))]);
        Time.Stall(Witness.Node);
        Array.ForEach(steps, step => step());
        Messages.DeliverReplies(leader.Node);
        Messages.DeliverReplies(rival.Node);
    }

    /// <summary>Draws one disturbance of a mix.</summary>
    public Disturbance Draw(DisturbanceMix mix) => Steps.HasSnapshots && Dice.Chance(mix.SnapshotPercent)
        ? Dice.OneOf(Disturbance.Snapshot, Disturbance.LeadersSnapshot)
        : Dice.Pick(mix.Others);

    // A server that sleeps times out at once. It stays in its term for long only if it keeps hearing its leader, which is
    // costly enough to happen only once in a trial.
    private void LetTimePass(RaftServer server)
    {
        if (_hasRun || Drawing.Leader is not { } leader || !Dice.Chance(Odds.Disturbing.LeaderGoesOn))
        {
            Drawing.Scale.DrawSleep([server.Node], Odds.Disturbing.SleepSecondsMax.Seconds());
            return;
        }

        _hasRun = true;
        Drawing.Scale.DrawRun(RaftSteps.Nodes(leader, Sides.Quorum(leader)), Odds.Disturbing.RunSecondsMax.Seconds());
    }

    private List<SearchMessage> HeldOfOneType(RaftServer server, int among) =>
        HeldRequests(server, among).GroupBy(request => request.Type).ToList() is [_, ..] types
            ? [.. Dice.Pick(types).TakeLast(BacklogMax)]
            : [];
}
