namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for part F, which looks for leadership transfers that lose a command or give a term two
/// leaders.</summary>
/// <remarks>
/// <para>To hand over, a leader refuses commands, brings its target up to date, and sends the target <c>TimeoutNow</c>, a request to begin
/// an election at once. If the leader still leads after about an election timeout, it gives up and accepts commands again. The danger is a
/// <c>TimeoutNow</c> that arrives late. So the test stops all clocks, and holds messages back. For example, when A leads B and C:</para>
/// <list type="number">
/// <item>A begins a transfer to B, but its <c>TimeoutNow</c> is held (<see cref="BeginTransfer"/>).</item>
/// <item>A gives up, and commits a command with C alone (<see cref="LetLeaderGiveUp"/>).</item>
/// <item>The <c>TimeoutNow</c> reaches B, which asks C for its vote (<see cref="DeliverTimeoutNow"/>). B lacks the command, and must lose.
/// The cluster's invariants notice any damage.</item>
/// </list>
/// <para>The base class elects one leader after another, and passes each to <see cref="DrawLeadership"/>. Servers act only in <i>steps</i>,
/// such as <c>Command</c>, which are recorded for replay. A step's messages arrive only at the servers that it lists as
/// <i>reached</i>.</para>
/// </remarks>
internal sealed class TransferSearch : HandoverSearch
{
    // The largest count that a saved _heldHeartbeatsStep may have. It must be at least TransferOdds.HeartbeatsUntilGivingUp.
    private const int HeartbeatsMax = 30;

    private readonly Action<RaftServer, int> _heldHeartbeatsStep;

    // For each transfer, all requests that the leader sent to the target while the transfer began; never an empty list. The search doesn't
    // know the solution's message types, so it treats the whole list as the TimeoutNow.
    private readonly List<List<SearchMessage>> _timeoutNows = [];

    public TransferSearch(RaftCluster cluster)
        : base(cluster, 'F')
    {
        // Steps.Define adds a step to Raft's usual ones, which are in _steps. Calling the delegate records this sentence, and runs the
        // method. Saved trials are replayed from the sentence, so don't reword it.
        _heldHeartbeatsStep = Steps.Define(
            "{} sends {} rounds of requests that reach no other server",
            StepWord.OneOf(_all),
            StepWord.Number(1, HeartbeatsMax),
            Beat);
        // A coverage goal, which doesn't affect a trial's result.
        Sometimes("a request of a transfer is held, and its target is in a later term", _ => _timeoutNows.Exists(
            timeoutNow => timeoutNow[0].IsHeld && _all[timeoutNow[0].To.Id].Term > _all[timeoutNow[0].From.Id].Term));
        // An applied command must be on the disks of a majority. Some trials get extra final checks (endings), and a few become stress
        // tests (Scale.Allow, which must come last).
        cluster.DemandCopies(onDisk: true);
        DefineEndings(HealthyChecks.Of('F'), Odds.Ending.HealthyPercent('F'));
        Scale.Allow(Dimensions.All, Odds.Trial.LargePercent('F'));
    }

    protected override void DrawLeadership(RaftServer leader)
    {
        for (int left = Dice.Between(1, TransferOdds.TransfersMax); left > 0 && _all.Count > 1 && leader.Leads; left--)
        {
            var target = Dice.Pick(_cluster.Except(leader));
            // PickQuorumPeers(a, b) picks just enough other servers for a majority with a (now and then one too few), avoiding b if it
            // can. The command reaches one of:
            // - a majority and the target, so that the target is up to date;
            // - only the target;
            // - a majority that avoids the target, so that the target lags.
            if (Dice.Chance(TransferOdds.CommandFirst))
                Command(leader,
                    Dice.OneOf<List<RaftServer>>(
                        [.. PickQuorumPeers(leader).Union([target])],
                        [target],
                        PickQuorumPeers(leader, target)));
            // Rarely, ask for a transfer that may have to be refused: at a follower, or to the server itself.
            if (Dice.Chance(TransferOdds.AnyServerIsAsked))
                Transfer(Dice.Pick(_all), Dice.Pick(_all), reached: []);
            BeginTransfer(leader, target);
            if (leader.Leads && Dice.Chance(TransferOdds.GiveUp))
                LetLeaderGiveUp(leader, target);
            if (_timeoutNows.Count > 0 && Dice.Chance(TransferOdds.OrderArrives))
                DeliverTimeoutNow(Dice.Chance(TransferOdds.NewestOrder) ? _timeoutNows[^1] : Dice.Pick(_timeoutNows));
            // Go on with the newest leader, and let it commit behind the back of any replaced leader. If the solution implements reads
            // (part E), then ask the replaced leaders for a read index. An index that misses this commit is stale, and fails the trial.
            leader = Leader ?? leader;
            Command(leader, PickQuorumPeers(leader, _cluster.Leaders));
            AskOldLeaders();
        }
    }

    // Begins a transfer whose messages reach nobody (half of the time), only the target, or the target and enough voters to elect it.
    private void BeginTransfer(RaftServer leader, RaftServer target)
    {
        int messagesBefore = Messages.All.Count;
        Transfer(leader, target,
            Dice.OneOf<List<RaftServer>>([], [], [target], [target, .. PickQuorumPeers(target, leader).Except([leader])]));
        var sent = Messages.All.Skip(messagesBefore)
            .Where(message => message.From == leader.Node && message.To == target.Node && !message.IsReply);
        if (sent.Any())
            _timeoutNows.Add([.. sent]);
    }

    // Lets the leader's clock run, heartbeat by heartbeat, until it abandons the transfer and commits again. The commit mostly leaves out
    // the target, whose TimeoutNow may still be held. One attempt suits the recommended timings. The limit of three is a heuristic: more
    // attempts would suit longer election timeouts, but would lengthen the trial.
    private void LetLeaderGiveUp(RaftServer leader, RaftServer target)
    {
        int committedBefore = _cluster.LastCommitted;
        for (int left = 3; left > 0 && leader.Leads && _cluster.LastCommitted == committedBefore; left--)
        {
            _heldHeartbeatsStep(leader, TransferOdds.HeartbeatsUntilGivingUp);
            Command(leader, PickQuorumPeers(leader, target));
        }
    }

    // Delivers a TimeoutNow, or a duplicate if it has arrived before. Then lets the election that the target may have begun take its
    // course.
    private void DeliverTimeoutNow(List<SearchMessage> timeoutNow)
    {
        var target = _all[timeoutNow[0].To.Id];
        timeoutNow.ForEach(Messages.Deliver);
        if (Dice.Chance(TransferOdds.TargetRestarts))
            Faults.Crash(target.Node, TimeSpan.Zero); // It restarts at once.
        // The target's vote requests are still held, so another server may win the same term first.
        if (Dice.Chance(TransferOdds.RivalRuns) && _cluster.Except([target, .. _cluster.Leaders]) is { Count: > 0 } rivals)
        {
            var rival = Dice.Pick(rivals);
            TryElect(rival, PickQuorumPeers(rival, target));
        }

        // Delivers the held messages between the target and these voters, and all messages that follow from them.
        Messages.DeliverAmong(RaftSteps.Nodes(target, PickQuorumPeers(target, _cluster.Leaders)));
    }

    // Moves the leader's clock ahead by some heartbeats, which are all held.
    private void Beat(RaftServer leader, int rounds)
    {
        for (; rounds > 0 && leader.Leads; rounds--)
            _steps.Replicate(leader, [], until: null);
    }
}

/// <summary>The probabilities of <see cref="TransferSearch"/>, chosen to find a <c>TimeoutNow</c> that is obeyed too late, or without an
/// ordinary election.</summary>
/// <remarks>All are chances in percent, except for the counts <see cref="TransfersMax"/> and
/// <see cref="HeartbeatsUntilGivingUp"/>.</remarks>
file static class TransferOdds
{
    public const int TransfersMax = 3;
    public const int CommandFirst = 70;
    public const int AnyServerIsAsked = 5;
    public const int GiveUp = 70;
    public const int OrderArrives = 70; // A TimeoutNow, the order to begin an election, is delivered.
    public const int NewestOrder = 70; // It is the newest one, and not a random one.
    public const int HeartbeatsUntilGivingUp = 7; // At the recommended 100 ms each, they outlast an election timeout of 600 ms.
    public const int TargetRestarts = 20;
    public const int RivalRuns = 25;
}
