namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for part F, which looks for leadership transfers that lose a command or give a term two
/// leaders.</summary>
/// <remarks>
/// <para>To hand over, a leader refuses commands, brings its target up to date, and sends the target an <i>order</i> to begin an election
/// (<c>TimeoutNow</c> in Ongaro's dissertation). If it still leads after about an election timeout, it gives up and accepts commands again.
/// This class lets orders arrive at once, after further commits, or in a later term. The cluster's invariants notice any damage.</para>
/// <para>The base class elects one leader after another, and passes each to <see cref="DrawLeadership"/>. All clocks are stopped. Servers
/// act only in <i>steps</i>, which are recorded for replay. The last argument of <c>Command</c>, <c>Transfer</c> and <c>TryElect</c> lists
/// the servers that the step's messages reach. Other messages are held, and can be delivered late. <c>PickQuorumPeers(a, b)</c> picks just
/// enough other servers for a majority with a (now and then one too few), if possible without b.</para>
/// </remarks>
internal sealed class TransferSearch : HandoverSearch
{
    // The largest count that a saved _beatStep may have. It must be at least TransferOdds.HeartbeatsUntilGivingUp.
    private const int BeatsMax = 30;

    private readonly Action<RaftServer, int> _beatStep;

    // For each transfer, all requests that the leader sent to the target while the transfer began; never an empty list. The search doesn't
    // know the solution's message types, so it treats the whole list as the order.
    private readonly List<List<SearchMessage>> _orders = [];

    public TransferSearch(RaftCluster cluster)
        : base(cluster, 'F')
    {
        // Calling the delegate records this sentence, and runs the method. Saved trials are replayed from it, so don't reword it.
        _beatStep = Steps.Define(
            "{} sends {} rounds of requests that reach no other server", StepWord.OneOf(_all), StepWord.Number(1, BeatsMax), Beat);
        // A coverage goal, which doesn't affect a trial's result.
        Sometimes("a request of a transfer is held, and its target is in a later term", _ => _orders.Exists(
            order => order[0].IsHeld && _all[order[0].To.Id].Term > _all[order[0].From.Id].Term));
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
            // The command reaches a majority and the target, only the target, or a majority that avoids the target, which then lags.
            if (Dice.Chance(TransferOdds.CommandFirst))
                Command(leader,
                    Dice.OneOf<List<RaftServer>>([.. PickQuorumPeers(leader).Union([target])], [target], PickQuorumPeers(leader, target)));
            // Rarely, ask for a transfer that may have to be refused: at a follower, or to the server itself.
            if (Dice.Chance(TransferOdds.AnyServerIsAsked))
                Transfer(Dice.Pick(_all), Dice.Pick(_all), []);
            BeginTransfer(leader, target);
            if (leader.Leads && Dice.Chance(TransferOdds.GiveUp))
                LetLeaderGiveUp(leader, target);
            if (_orders.Count > 0 && Dice.Chance(TransferOdds.OrderArrives))
                DeliverOrder(Dice.Chance(TransferOdds.NewestOrder) ? _orders[^1] : Dice.Pick(_orders));
            // Go on with the leader of the highest term. Its commit makes any read index of a replaced leader stale, and AskOldLeaders asks
            // for such an index if the solution implements reads.
            leader = Leader ?? leader;
            Command(leader, PickQuorumPeers(leader, _cluster.Leaders));
            AskOldLeaders();
        }
    }

    // Begins a transfer whose messages reach nobody, only the target, or the target and enough voters to elect it.
    private void BeginTransfer(RaftServer leader, RaftServer target)
    {
        int messagesBefore = Messages.All.Count;
        Transfer(leader, target,
            Dice.OneOf<List<RaftServer>>([], [], [target], [target, .. PickQuorumPeers(target, leader).Except([leader])]));
        var sent = Messages.All.Skip(messagesBefore)
            .Where(message => message.From == leader.Node && message.To == target.Node && !message.IsReply);
        if (sent.Any())
            _orders.Add([.. sent]);
    }

    // Lets the leader's clock run, heartbeat by heartbeat, until it abandons the transfer and commits again, in at most three attempts. The
    // commit mostly leaves out the target, whose order may still be held.
    private void LetLeaderGiveUp(RaftServer leader, RaftServer target)
    {
        int committedBefore = _cluster.LastCommitted;
        for (int left = 3; left > 0 && leader.Leads && _cluster.LastCommitted == committedBefore; left--)
        {
            _beatStep(leader, TransferOdds.HeartbeatsUntilGivingUp);
            Command(leader, PickQuorumPeers(leader, target));
        }
    }

    // Delivers an order, or a duplicate if it has arrived before, and then lets the election that the target may have begun take its
    // course.
    private void DeliverOrder(List<SearchMessage> order)
    {
        var target = _all[order[0].To.Id];
        order.ForEach(Messages.Deliver);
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

    // Implements _beatStep: moves the leader's clock ahead by some heartbeats, which are all held.
    private void Beat(RaftServer leader, int rounds)
    {
        for (; rounds > 0 && leader.Leads; rounds--)
            _steps.Replicate(leader, [], until: null);
    }
}

/// <summary>The probabilities of <see cref="TransferSearch"/>, chosen to find orders that are obeyed too late, or without an ordinary
/// election.</summary>
/// <remarks>All are chances in percent, except for the counts <see cref="TransfersMax"/> and
/// <see cref="HeartbeatsUntilGivingUp"/>.</remarks>
file static class TransferOdds
{
    public const int TransfersMax = 3;
    public const int CommandFirst = 70;
    public const int AnyServerIsAsked = 5;
    public const int GiveUp = 70;
    public const int OrderArrives = 70;
    public const int NewestOrder = 70;
    public const int HeartbeatsUntilGivingUp = 7;
    public const int TargetRestarts = 20;
    public const int RivalRuns = 25;
}
