namespace Labs.RaftLab.Tests;

/// <summary>Generates the disturbances of <see cref="RaftSearch"/>: stale messages, rival candidates, snapshots and crashes that try to
/// make a server forget a vote or a log entry.</summary>
/// <remarks>
/// <para>The search splits the servers into two <see cref="Sides"/>, which take <i>turns</i> at electing a leader and committing. Both need
/// one shared server, the <i>witness</i>, for a majority. So safety depends on what that server remembers, and most disturbances are aimed
/// at it. <c>Sides.Waiting</c> is the side whose turn is next, and <c>Sides.QuorumPeersOf(a)</c> is the rest of a's side plus the
/// witness.</para>
/// <para>All clocks are stopped, and messages are <i>held</i> until a step delivers them. A step lists the servers that it reaches:
/// <c>Steps.TimeOut(a, [b])</c> fires the timer of a, which sends heartbeats or begins an election, and only b gets the requests. To
/// <i>draw</i> a step is to choose it at random and run it at once. A replay runs only the recorded steps, so this class may change servers
/// and messages only through steps.</para>
/// <para>Chances are in percent. <c>Odds</c> holds the fixed ones, and <c>Style</c> those that the search picks anew for each round of
/// turns. The order of the calls to <c>Dice</c> decides which trial a seed produces, so even reordering a condition changes the
/// trials.</para>
/// </remarks>
internal sealed class Disturbances(Drawing drawing) : Moves(drawing)
{
    // How many of the newest held messages are searched for replies to deliver after a stall.
    private const int RecentHeldAfterStall = 4;
    private const int BacklogRequestsMax = 5;

    // The crash that is planned for the current step, if Node is not null. It happens when the node has had EffectsLeft more effects
    // (externally visible actions, such as sending or saving). With AtSave, only saves count.
    private (SimulatedNode? Node, bool AtSave, int EffectsLeft) _plannedCrash;
    private bool _hasRunClocks;

    /// <summary>May inject a fault in the middle of a step: the planned crash just after a node's effect, or a random fault just before a
    /// message arrives.</summary>
    /// <remarks><c>point.Message</c> is null after an effect, and <c>point.What</c> then names the effect. <c>HoldAll</c> and
    /// <c>HoldReplies</c> apply to the rest of the current step.</remarks>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            if (point.Node == _plannedCrash.Node && (!_plannedCrash.AtSave || point.What == "save") && --_plannedCrash.EffectsLeft == 0)
                Restart(All[point.Node.Id]);
        }
        else if (Dice.Chance(Style.HoldRestPercent))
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
        else if (Dice.Chance(Style.RacePercent))
        {
            // Let a disturbance at the message's receiver or sender overtake the message.
            Disturb(All[(Dice.Chance(Odds.Disturbing.RaceAtTheReceiver) ? message.To : message.From).Id], Draw(DisturbanceMix.ForEntries));
        }
    }

    /// <summary>May disturb one server, usually the witness, a few times, and may then restart it to expose what it hasn't saved.</summary>
    /// <param name="mix">The disturbances to choose from.</param>
    /// <param name="other">The preferred second server for disturbances that need one, such as the rival candidate.</param>
    public void DisturbBetweenTurns(DisturbanceMix mix, RaftServer other)
    {
        var server = Dice.Chance(Odds.Disturbing.AtWitnessPercent) ? Witness : Dice.Pick(All);
        for (int left = Dice.Chance(Style.DisturbPercent) ? Dice.Pick(Odds.Disturbing.Times) : 0; left > 0; left--)
        {
            var disturbance = Draw(mix);
            MaybeCrashDuring(server, () => Disturb(server, disturbance, other));
            // Without a restart, the next disturbance could save what this one has left unsaved.
            if (left > 1 && Dice.Chance(Odds.Disturbing.RestartBetweenTwo) && Dice.Chance(Style.Restart))
                Restart(server);
        }

        if (Dice.Chance(Drawing.RarePercents.LongTime))
            LetTimePass(server);
        if (Dice.Chance(Style.Restart))
            Restart(server);
    }

    /// <summary>Runs a step, and sometimes crashes the server in the middle of it, or stalls the server instead.</summary>
    /// <remarks>Some solutions await a short delay in the middle of their work, for example for a disk. A <i>stall</i> holds the server at
    /// such a wait, so that a disturbance or a crash can hit it while the work is half done.</remarks>
    public void MaybeCrashDuring(RaftServer server, Action step)
    {
        // Calm is the style of a round without faults. HasShortWaits says whether the solution has been seen to wait in this way.
        bool isStalled = Style != RoundStyle.Calm
            && Dice.Chance(Time.HasShortWaits ? Odds.Disturbing.StallIfItWaitsPercent : Odds.Disturbing.StallPercent);
        if (isStalled)
            Time.Stall(server.Node);
        else if (Dice.Chance(Style.CrashInStepPercent))
            _plannedCrash = (server.Node, Dice.Chance(Odds.Disturbing.CrashAtSave), Dice.Pick(Odds.Disturbing.EffectsBeforeCrash));
        step();
        _plannedCrash = default;
        // Stop here unless the stall has really caught the server at a wait, which is what IsWorking tells.
        if (!isStalled || !Time.IsWorking(server.Node))
            return;

        if (!Steps.HasCrashes || Dice.Chance(Odds.Disturbing.DisturbWhileStalled))
            Disturb(server, Draw(DisturbanceMix.ForStalledServer));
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
        // How far back to look for old or held messages, counting the messages between all servers.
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
                Steps.TimeOut(other, Dice.Chance(Odds.Disturbing.CandidateReachesOne) ? [server] : Sides.QuorumPeersOf(other));
                break;
            case Disturbance.Timeout:
                // The other server may first begin a few elections, so that the disturbed server's request meets a higher term.
                // BecomeCandidate raises a server's term like TimeOut, but holds its vote requests.
                for (int left = other.Leads ? 0 : Dice.Between(0, Odds.Disturbing.EarlierElectionsMax); left > 0; left--)
                    Steps.BecomeCandidate(other, Sides.QuorumPeersOf(other));
                Steps.TimeOut(server, Dice.Chance(Odds.Disturbing.TimeoutReachesNobody) ? [] : [other]);
                break;
            case Disturbance.Command when leader is not null && Steps.HasCommands:
                Propose(leader,
                    Dice.Chance(Odds.Disturbing.CommandReaches) ? [.. Sides.QuorumPeersOf(leader).Prepend(server).Distinct()] : []);
                break;
            case Disturbance.Snapshot:
                Snapshot(server);
                break;
            case Disturbance.LeadersSnapshot when leader is not null:
                // Snapshot does nothing until the leader has applied a command, so first give it a chance to do that.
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

    /// <summary>Delivers a held message, or a copy of a request that has arrived before.</summary>
    /// <remarks>If the sender of a request still awaits its reply, the request sometimes arrives a second time, and the sender then gets
    /// the reply to that copy.</remarks>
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

    /// <summary>Delivers a nonempty list of held requests to a server, either all of them in order, or a few in random order.</summary>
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
    public void RaceCommandWithVote()
    {
        if (Drawing.Leader is not { } leader || Sides.Waiting[0] is not { Leads: false } rival)
            return;
        // First, the leader's heartbeat reaches all servers.
        Steps.TimeOut(leader, Cluster.Except(leader));
        var steps = Dice.Shuffled<Action>(
            [() => Propose(leader, Sides.QuorumPeersOf(leader)), () => Steps.TimeOut(rival, Sides.QuorumPeersOf(rival))]);
        Time.Stall(Witness.Node);
        Array.ForEach(steps, step => step());
        Messages.DeliverReplies(leader.Node);
        Messages.DeliverReplies(rival.Node);
    }

    /// <summary>Picks a random disturbance from a mix, without running it.</summary>
    public Disturbance Draw(DisturbanceMix mix) => Steps.HasSnapshots && Dice.Chance(mix.SnapshotPercent)
        ? Dice.OneOf(Disturbance.Snapshot, Disturbance.LeadersSnapshot)
        : Dice.Pick(mix.Others);

    // Lets a long time pass, to find state that wrongly expires. There are two ways:
    // - DrawSleep jumps the server's clock ahead. That is cheap, but the server then times out at once.
    // - DrawRun runs the clocks of the leader and its quorum, so that they stay in one term for a long time. That is costly, and so happens
    //   at most once in a trial.
    private void LetTimePass(RaftServer server)
    {
        if (_hasRunClocks || Drawing.Leader is not { } leader || !Dice.Chance(Odds.Disturbing.RunClocksPercent))
        {
            Drawing.Scale.DrawSleep([server.Node], Odds.Disturbing.SleepSecondsMax.Seconds());
            return;
        }

        _hasRunClocks = true;
        Drawing.Scale.DrawRun(RaftSteps.Nodes(leader, Sides.QuorumPeersOf(leader)), Odds.Disturbing.RunSecondsMax.Seconds());
    }

    // Returns the newest held requests to the server that are of one randomly chosen type; empty if no request is held.
    private List<SearchMessage> PickBacklog(RaftServer server, int recentMessages) =>
        HeldRequests(server, recentMessages).GroupBy(request => request.Type).ToList() is [_, ..] types
            ? [.. Dice.Pick(types).TakeLast(BacklogRequestsMax)]
            : [];
}
