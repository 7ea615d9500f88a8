namespace Labs.RaftLab.Tests;

/// <summary>Generates the disturbances of <see cref="RaftSearch"/>: stale messages, rival candidates, snapshots and crashes that try to
/// make a server forget a vote or a log entry.</summary>
/// <remarks>
/// <para>The search lets two majorities take <i>turns</i> at electing a leader and committing. They overlap in the <i>witness</i> (see
/// <see cref="Sides"/>), so safety depends on what that server remembers, and most disturbances are aimed at it.</para>
/// <para>All clocks are stopped, and messages are <i>held</i> until a step delivers them. A step lists the servers that it reaches:
/// <c>Steps.TimeOut(a, [b])</c> fires the timer of a, which sends heartbeats or begins an election, and only b gets the requests. To
/// <i>draw</i> a step is to choose it at random and run it at once.</para>
/// <para>Chances are in percent, and <c>Style</c> holds those of the current round. The order of the calls to <c>Dice</c> decides which
/// trial a seed produces, so even reordering a condition changes the trials.</para>
/// </remarks>
internal sealed class Disturbances(Drawing drawing) : Moves(drawing)
{
    private const int RecentHeldAfterStall = 4;
    private const int BacklogMax = 5;

    // The crash that is planned for the current step, if Node is not null. It happens when the node has had EffectsLeft more effects
    // (externally visible actions, such as sending or saving). With AtSave, only saves count.
    private (SimulatedNode? Node, bool AtSave, int EffectsLeft) _plannedCrash;
    private bool _hasRunClocks;

    /// <summary>May inject a fault in the middle of a step: the planned crash just after a node's effect, or a random fault just before a
    /// message arrives.</summary>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            if (point.Node == _plannedCrash.Node && (!_plannedCrash.AtSave || point.What == "save") && --_plannedCrash.EffectsLeft == 0)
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

    /// <summary>May disturb one server, usually the witness, a few times, and may then restart it to expose what it hasn't saved.</summary>
    /// <param name="mix">The disturbances to choose from.</param>
    /// <param name="other">The preferred second server for disturbances that need one, such as the rival candidate.</param>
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

    /// <summary>Runs a step, and sometimes crashes the server in the middle of it, or stalls the server instead.</summary>
    /// <remarks>Some solutions await a short delay in the middle of their work, for example for a disk. A <i>stall</i> holds the server at
    /// such a wait, so that a disturbance or a crash can hit it while the work is half done.</remarks>
    public void MaybeCrashDuring(RaftServer server, Action step)
    {
        bool isStalled = Style != RoundStyle.Calm
            && Dice.Chance(Time.HasShortWaits ? Odds.Disturbing.StallIfItWaits : Odds.Disturbing.Stall);
        if (isStalled)
            Time.Stall(server.Node);
        else if (Dice.Chance(Style.CrashInStep))
            _plannedCrash = (server.Node, Dice.Chance(Odds.Disturbing.CrashAtSave), Dice.Pick(Odds.Disturbing.EffectsBeforeCrash));
        step();
        _plannedCrash = default;
        // The rest applies only if the stall has really caught the server at a wait.
        if (!isStalled || !Time.IsWorking(server.Node))
            return;

        if (!Steps.HasCrashes || Dice.Chance(Odds.Disturbing.DisturbWhileStalled))
            Disturb(server, Draw(DisturbanceMix.ForWaits));
        if (Steps.HasCrashes && (Time.IsWorking(server.Node) || Dice.Chance(Odds.Disturbing.RestartAfterStall)))
            Restart(server);
        // The step is over, so any replies that the server has sent since are held. Deliver them, so that their callers act on them.
        var replies = Messages.Held.TakeLast(RecentHeldAfterStall).Where(held => held.IsReply);
        foreach (var caller in replies.Select(held => held.To).Distinct().ToList())
            Messages.DeliverReplies(caller);
    }

    /// <summary>Draws the steps of one disturbance, or of a heartbeat if that disturbance is impossible right now.</summary>
    /// <param name="server">The server to disturb.</param>
    /// <param name="disturbance">The kind of disturbance.</param>
    /// <param name="usual">The preferred second server, such as the rival candidate; by default, the server whose turn is next.</param>
    public void Disturb(RaftServer server, Disturbance disturbance, RaftServer? usual = null)
    {
        var (leader, other) = (Drawing.Leader, Dice.Chance(Odds.Disturbing.UsualOtherServer) ? usual ?? Sides.Waiting[0] : Dice.Pick(All));
        int recentMessages = Dice.Pick(Odds.Disturbing.RecentMessages);
        switch (disturbance)
        {
            case Disturbance.OldMessage when Drawing.RandomFaults.OldMessage(server.Node, recentMessages) is { } old:
                Deliver(old);
                break;
            case Disturbance.Backlog when PickBacklog(server, recentMessages) is [_, ..] backlog:
                DeliverBacklog(server, backlog);
                break;
            case Disturbance.Candidate:
                // A leader's timeout only sends heartbeats, so a leader must restart to become a candidate.
                if (other.Leads && Steps.HasCrashes && Dice.Chance(Odds.Disturbing.CandidateRestartsFirst))
                    Restart(other);
                Steps.TimeOut(other, Dice.Chance(Odds.Disturbing.CandidateReachesOne) ? [server] : Sides.Quorum(other));
                break;
            case Disturbance.Timeout:
                // The other server may first begin a few elections, so that the server's request meets a higher term.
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
                // A heartbeat. If there is no leader, the other server asks for a vote instead.
                Steps.TimeOut(leader ?? other, leader is null || Dice.Chance(Odds.Disturbing.HeartbeatReaches) ? [server] : []);
                break;
        }
    }

    /// <summary>Delivers an earlier message. Sometimes a request is delivered twice, and its caller then gets the reply to the
    /// duplicate.</summary>
    public void Deliver(SearchMessage message)
    {
        Messages.Deliver(message);
        if (message.IsReply || !message.IsAwaited || !Dice.Chance(Style.Twice / 2))
            return;
        int messagesBefore = Messages.All.Count;
        Messages.Deliver(message);
        if (Messages.All.Skip(messagesBefore).FirstOrDefault(reply => reply.IsReply && reply.To == message.From) is { } replyToCopy)
            Messages.Deliver(replyToCopy);
    }

    /// <summary>Delivers held requests to a server: either all of them in order, or a few in random order. The list must not be
    /// empty.</summary>
    public void DeliverBacklog(RaftServer server, List<SearchMessage> backlog)
    {
        var requests = Dice.Chance(Odds.Disturbing.BacklogInOrder)
            ? backlog
            : Dice.Shuffled(backlog).Take(Dice.Pick(Odds.Disturbing.ShuffledRequests));
        foreach (var request in requests)
        {
            // This may run inside MaybeCrashDuring, where a nested call would cancel the planned crash.
            if (_plannedCrash.Node is null)
                MaybeCrashDuring(server, () => Deliver(request));
            else
                Deliver(request);
        }

        if (Dice.Chance(Odds.Disturbing.BacklogIsAnswered))
            Messages.DeliverReplies(backlog[0].From);
    }

    /// <summary>Makes a leader's new entry and a rival's vote request race at the witness.</summary>
    /// <remarks>The witness is stalled, so a solution that waits inside its handlers gets the second request while it still handles the
    /// first.</remarks>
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

    /// <summary>Picks a random disturbance from a mix, without running it.</summary>
    public Disturbance Draw(DisturbanceMix mix) => Steps.HasSnapshots && Dice.Chance(mix.SnapshotPercent)
        ? Dice.OneOf(Disturbance.Snapshot, Disturbance.LeadersSnapshot)
        : Dice.Pick(mix.Others);

    // Looks for state that wrongly expires. The cheap way is to jump the server's clock ahead, but the server then times out at once. It
    // stays in one term for long only if it keeps hearing its leader, so the other way is to run the clocks of the leader's majority. That
    // is costly, and so happens at most once in a trial.
    private void LetTimePass(RaftServer server)
    {
        if (_hasRunClocks || Drawing.Leader is not { } leader || !Dice.Chance(Odds.Disturbing.LeaderGoesOn))
        {
            Drawing.Scale.DrawSleep([server.Node], Odds.Disturbing.SleepSecondsMax.Seconds());
            return;
        }

        _hasRunClocks = true;
        Drawing.Scale.DrawRun(RaftSteps.Nodes(leader, Sides.Quorum(leader)), Odds.Disturbing.RunSecondsMax.Seconds());
    }

    // Returns the newest held requests to the server that are of one randomly chosen type; empty if no request is held.
    private List<SearchMessage> PickBacklog(RaftServer server, int recentMessages) =>
        HeldRequests(server, recentMessages).GroupBy(request => request.Type).ToList() is [_, ..] types
            ? [.. Dice.Pick(types).TakeLast(BacklogMax)]
            : [];
}
