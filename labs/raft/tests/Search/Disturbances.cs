namespace Labs.RaftLab.Tests;

/// <summary>Tries to make a Raft server forget a vote or a log entry, by hitting it with stale messages, rival candidates, snapshots and
/// crashes.</summary>
/// <remarks>
/// <para><see cref="RaftSearch"/> splits the servers into two sides, which take turns at leading. Both need one shared server, the
/// <i>witness</i>, for a majority. So safety depends on what the witness remembers. For example, with the sides A and B:</para>
/// <list type="number">
/// <item>A wins term 2 with the witness's vote. B hears nothing.</item>
/// <item><see cref="DisturbBetweenTurns"/> makes the witness take a snapshot, and restarts it.</item>
/// <item>B runs in term 2. If saving the snapshot has erased the vote, B wins too, and the trial fails.</item>
/// </list>
/// <para>All clocks are stopped, and messages are held back until a <i>step</i>, a recorded action, lets them arrive. For example,
/// <c>Steps.TimeOut(a, [b])</c> fires a's timer, and only b gets the resulting heartbeat or vote request. A replay runs only the steps, and
/// none of this class. So act only through <c>Steps</c>, <c>Messages</c>, <c>Time</c>, <c>Drawing.Scale</c> and the helpers of
/// <see cref="Moves"/>.</para>
/// <para>Each argument of <c>Dice.Chance</c> is a percentage, tuned by heuristics: <c>Odds</c> has the fixed ones, and <c>Style</c> those
/// of the current round.</para>
/// </remarks>
internal sealed class Disturbances(Drawing drawing) : Moves(drawing)
{
    // A rough guess at how many of the newest held messages stem from a stall. Delivering an unrelated reply as well does no harm.
    private const int RecentHeldAfterStall = 4;
    private const int BacklogRequestsMax = 5;

    // The crash that is planned for the current step, if Node is not null. It happens when the node has had EffectsLeft more effects
    // (externally visible actions, such as sending or saving). With AtSave, only saves count.
    private (SimulatedNode? Node, bool AtSave, int EffectsLeft) _plannedCrash;
    private bool _hasRunClocks;

    /// <summary>May inject a fault in the middle of a step: the planned crash just after a node's effect, or a random fault just before a
    /// message arrives.</summary>
    /// <remarks>The search calls this from inside any running step, including the steps of this class. So disturbances can nest. This class
    /// sets no limit on the depth; each further level just needs another hit of <c>Style.RacePercent</c>. All levels share
    /// <c>_plannedCrash</c>, so a nested disturbance can trigger the crash that an outer one has planned.</remarks>
    public void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            // A crash between two effects finds state that is saved too late, or in two parts.
            if (point.Node == _plannedCrash.Node && (!_plannedCrash.AtSave || point.What == "save") && --_plannedCrash.EffectsLeft == 0)
                Restart(All[point.Node.Id]);
        }
        else if (Dice.Chance(Style.HoldRestPercent))
        {
            // Cut the step short: this message and all its later ones are held, and can arrive out of date.
            Messages.HoldAll();
        }
        else if (message.IsReply && Dice.Chance(Style.LateReplies))
        {
            // The step's requests still arrive, but their senders don't learn the results yet.
            Messages.HoldReplies();
        }
        else if (!message.IsReply && Dice.Chance(Style.Twice))
        {
            // The request arrives twice in a row, which finds handlers that aren't idempotent.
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
    /// such a wait, so that a disturbance or a crash can hit it while the work is half done. A stall needs no cleanup: it expires when the
    /// next top-level step is over.</remarks>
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

    /// <summary>Runs the steps of one disturbance, or of a heartbeat if that disturbance is impossible right now.</summary>
    /// <param name="server">The server to disturb.</param>
    /// <param name="disturbance">The kind of disturbance.</param>
    /// <param name="preferredOther">The preferred second server, such as the rival candidate; by default, the server whose turn is
    /// next.</param>
    public void Disturb(RaftServer server, Disturbance disturbance, RaftServer? preferredOther = null)
    {
        var (leader, other) =
            (Drawing.Leader, Dice.Chance(Odds.Disturbing.UsualOtherServer) ? preferredOther ?? Sides.Waiting[0] : Dice.Pick(All));
        // How far back to look for old or held messages, counting the messages between all servers.
        int recentMessages = Dice.Pick(Odds.Disturbing.RecentMessages);
        switch (disturbance)
        {
            // This case and the next find a server that lets an outdated message undo newer state.
            case Disturbance.OldMessage when Drawing.RandomFaults.OldMessage(server.Node, recentMessages) is { } old:
                Deliver(old);
                break;
            case Disturbance.Backlog when PickBacklog(server, recentMessages) is [_, ..] backlog:
                DeliverBacklog(server, backlog);
                break;
            // Finds a server that votes twice in a term, or for a candidate that lacks entries.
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
            // This case and the next find a vote or entries that get lost when a snapshot is taken or installed.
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
