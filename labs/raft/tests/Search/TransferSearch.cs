namespace Labs.RaftLab.Tests;

/// <summary>Begins transfers to any server, and lets their orders arrive at once, after further commits, or in a later term.</summary>
internal sealed class TransferSearch : HandoverSearch
{
    private const int BeatsMax = 30;

    private readonly Action<RaftServer, int> _beat;

    // The requests to targets that were sent during their transfers. The orders are among them.
    private readonly List<List<SearchMessage>> _orders = [];

    public TransferSearch(RaftCluster cluster)
        : base(cluster, 'F')
    {
        _beat = Steps.Define(
            "{} sends {} rounds of requests that reach no other server", StepWord.OneOf(_all), StepWord.Number(1, BeatsMax), Beat);
        Sometimes("a request of a transfer is held, and its target is in a later term", _ => _orders.Exists(
            order => order[0].IsHeld && _all[order[0].To.Id].Term > _all[order[0].From.Id].Term));
        cluster.DemandCopies(onDisk: true);
        DefineEndings(HealthyChecks.Of('F'), Odds.Ending.Healthy('F'));
        Scale.Allow(Dimensions.All, Odds.Trial.Large('F'));
    }

    protected override void Lead(RaftServer leader)
    {
        for (int left = Dice.Between(1, TransferOdds.TransfersMax); left > 0 && _all.Count > 1 && leader.Leads; left--)
        {
            var target = Dice.Pick(_cluster.Except(leader));
            if (Dice.Chance(TransferOdds.CommandFirst))
                Command(leader, Dice.OneOf<List<RaftServer>>([.. Quorum(leader).Union([target])], [target], Quorum(leader, target)));
            if (Dice.Chance(TransferOdds.AnyServerIsAsked))
                Transfer(Dice.Pick(_all), Dice.Pick(_all), []);
            Order(leader, target);
            if (leader.Leads && Dice.Chance(TransferOdds.GiveUp))
                GiveUp(leader, target);
            if (_orders.Count > 0 && Dice.Chance(TransferOdds.OrderArrives))
                DeliverOrder(Dice.Chance(TransferOdds.NewestOrder) ? _orders[^1] : Dice.Pick(_orders));
            leader = Leader ?? leader;
            Command(leader, Quorum(leader, _cluster.Leaders));
            AskOldLeaders();
        }
    }

    private void Order(RaftServer leader, RaftServer target)
    {
        int first = Messages.All.Count;
        Transfer(leader, target, Dice.OneOf<List<RaftServer>>([], [], [target], [target, .. Quorum(target, leader).Except([leader])]));
        var sent = Messages.All.Skip(first).Where(message => message.From == leader.Node && message.To == target.Node && !message.IsReply);
        if (sent.Any())
            _orders.Add([.. sent]);
    }

    // The leader commits again, mostly without the target, whose order is still under way.
    private void GiveUp(RaftServer leader, RaftServer target)
    {
        int committed = _cluster.LastCommitted;
        for (int left = 3; left > 0 && leader.Leads && _cluster.LastCommitted == committed; left--)
        {
            _beat(leader, TransferOdds.HeartbeatsUntilGivingUp);
            Command(leader, Quorum(leader, target));
        }
    }

    private void DeliverOrder(List<SearchMessage> order)
    {
        var target = _all[order[0].To.Id];
        order.ForEach(Messages.Deliver);
        if (Dice.Chance(TransferOdds.TargetRestarts))
            Faults.Crash(target.Node, TimeSpan.Zero);
        // Another server may win the same term first.
        if (Dice.Chance(TransferOdds.RivalRuns) && _cluster.Except([target, .. _cluster.Leaders]) is { Count: > 0 } rivals)
        {
            var rival = Dice.Pick(rivals);
            Win(rival, Quorum(rival, target));
        }

        Messages.DeliverAmong(RaftSteps.Nodes(target, Quorum(target, _cluster.Leaders)));
    }

    private void Beat(RaftServer leader, int rounds)
    {
        for (; rounds > 0 && leader.Leads; rounds--)
            _steps.Replicate(leader, [], until: null);
    }
}

/// <summary>The probabilities of the search above. They find orders that are obeyed too late, or without an ordinary election.</summary>
/// <remarks>A single number is a chance in percent, unless its name says otherwise. From a list, one value is drawn.</remarks>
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
