namespace Labs.RaftLab.Tests;

/// <summary>The search for leases. The clocks run, and keep their bound on drift. Each round disturbs a leader, lets its successor commit
/// as early as possible, and then asks the old leader.</summary>
internal sealed class LeaseSearch : PlanSearch
{
    private const int Rounds = 3;

    // No link is slower, because its messages are still under way when all faults end.
    private static readonly TimeSpan SlowMessage = 2500.Milliseconds();

    private readonly RaftCluster _cluster;
    private readonly IReadOnlyList<RaftServer> _all;
    private readonly bool _hasTransfers;
    private readonly List<RaftServer> _transferTargets = [];
    private readonly Action<int, TimeSpan> _commitAfterTerm;
    private readonly Action<int> _untilElected;
    private readonly Action<RaftServer> _read;
    private readonly Action<RaftServer> _untilCall;
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>, TimeSpan> _slowDown;
    private readonly Action<RaftServer, RaftServer> _transfer;

    // The leader whose requests are being held, so that they can arrive under a later leader.
    private RaftServer? _leaderWhoseRequestsAreHeld;

    public LeaseSearch(RaftCluster cluster, bool hasTransfers)
        : base(cluster)
    {
        (_cluster, _all, _hasTransfers) = (cluster, cluster.Servers, hasTransfers);
        if (cluster.HasReads)
            cluster.UseLeases();
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, 100.Milliseconds()) };
        Faults.Allow(Harm.All, _all);
        cluster.DemandCopies(onDisk: true);

        var server = StepWord.OneOf(_all);
        _commitAfterTerm = Steps.Define(
            "a leader after term {} commits a command, if one is elected within {}",
            StepWord.Number(0, 100_000),
            StepWord.Time,
            CommitAfterTerm);
        _untilElected = Steps.Passive.Define(
            "wait for a leader after term {}",
            StepWord.Number(0, 100_000),
            term => Time.WaitUntil(Rules.Election.Limit, () => _cluster.LastLedTerm > term));
        _read = Steps.Define("{} is asked for a read index", server, Read);
        _untilCall = Steps.Passive.Define("wait until {} sends a request", server, WaitForCall);
        _slowDown = Steps.Passive.Define(
            "from now on, messages to {} from {} take {}", server, StepWord.ListOf(server), StepWord.Time, SlowDown);
        _transfer = Steps.Define("{} begins a transfer to {}", server, server, Transfer);
        Sometimes("a leader has committed while another server still believes that it leads", _ =>
            _cluster.Leaders is [var old, .., var newest] && newest.LastApplied > old.LastApplied);
        Endings.Quiet(Odds.Ending.Quiet, QuietAsync);
        Endings.HealthyAgain(LeaseOdds.Healthy, HealthyAsync);
        Scale.Allow(Dimensions.All, LeaseOdds.Large);
    }

    protected override void Draw()
    {
        for (int round = 0; round < Rounds; round++)
        {
            // 1. Wait for any leader, and for a commit.
            _commitAfterTerm(0, Rules.Election.Limit);
            if (_cluster.Leaders is not [.., var leader] || _all.Count < 2)
                continue;

            // others[0] will be the target of a transfer, or the first server to miss the leader. An earlier target comes first, because it
            // may keep a privilege. Among the earlier targets, and among the rest, a server with held requests comes last.
            var (term, others) = (leader.Term, Dice.Shuffled(_cluster.Except(leader)).ToArray());
            others = [.. others.OrderBy(one => !_transferTargets.Contains(one)).ThenBy(HasHeldRequests)];
            bool isTransfer = _hasTransfers && Dice.Chance(round < Rounds - 1 ? LeaseOdds.Transfer : LeaseOdds.TransferInTheLastRound);

            // 2. The leader gets a lease, perhaps with a slow clock while the others have fast ones.
            foreach (var server in _all.Where(_ => Dice.Chance(LeaseOdds.Drift)))
                Faults.Drift(server.Node, server == leader ? -10 : 10);
            Wait(LeaseOdds.MillisecondsBeforeReadMax);
            _read(leader);

            // 3. It loses its followers, or hands over. If its requests are held, they can arrive in a later round, under another leader.
            bool hasSlowReplies = SlowRepliesAndStartRival(leader, others, isTransfer);
            if (!isTransfer && round < Rounds - 1 && !_all.Any(HasHeldRequests) && Dice.Chance(LeaseOdds.HoldRequests))
                _leaderWhoseRequestsAreHeld = leader;
            else if (!isTransfer || Dice.Chance(LeaseOdds.CutDuringTransfer))
                CutOffOrPause(leader, others);
            if (others.Any(HasHeldRequests))
                Messages.DeliverAmong(Nodes(others));

            // 4. A successor commits, if one is elected in time. After that, an answer from the old leader's lease would be stale.
            if (Dice.Chance(LeaseOdds.SuccessorIsAsked))
                AskSuccessor(term);
            _commitAfterTerm(term, Dice.Pick(LeaseOdds.MillisecondsForSuccessor).Milliseconds());
            _read(leader);

            // 5. The servers recover, except one whose only faults are held requests: these stay held. The clocks keep their drift.
            _leaderWhoseRequestsAreHeld = null;
            foreach (var server in _all.Where(server => Faults.InForce.Any(fault => fault.Node == server.Node && fault.Harm != Harm.Hold)))
                Faults.Recover(server.Node);
            if (hasSlowReplies)
                _slowDown(leader, others, 1.Milliseconds());
            Wait(LeaseOdds.MillisecondsAfterRoundMax);
        }
    }

    protected override void DrawAt(SearchPoint point)
    {
        if (point.Message is { IsReply: false } request && request.From == _leaderWhoseRequestsAreHeld?.Node)
            Messages.Hold(SearchFaults.Forever);
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await _cluster.ConvergeAsync();
        await _cluster.ReadsReturnAsync();
    }

    private Task QuietAsync()
    {
        _cluster.EndFaults();
        return EndChecks.QuietAsync(_cluster);
    }

    private async Task HealthyAsync()
    {
        // An order to begin an election may still be under way.
        await _cluster.PassAsync(SlowMessage);
        await EndChecks.HealthyAsync(_cluster, hasCommands: true, _cluster.HasReads ? HealthyChecks.Leases(_hasTransfers) : []);
    }

    private bool HasHeldRequests(RaftServer server) => Messages.Held.Any(request => request.From == server.Node);

    // May slow down the replies to the leader. Then others[0] may become a rival: by a transfer, or by losing contact with the leader.
    // Returns whether the replies are slow now.
    private bool SlowRepliesAndStartRival(RaftServer leader, RaftServer[] others, bool isTransfer)
    {
        bool hasSlowReplies = Dice.Chance(isTransfer ? LeaseOdds.SlowRepliesAtTransfer : LeaseOdds.SlowReplies);
        if (hasSlowReplies)
        {
            int milliseconds = Dice.Pick(isTransfer ? LeaseOdds.ReplyMillisecondsAtTransfer : LeaseOdds.ReplyMilliseconds);
            _slowDown(leader, others, milliseconds.Milliseconds());
            _read(leader);
            Wait(LeaseOdds.MillisecondsOfSlowRepliesMax);
        }

        if (isTransfer)
        {
            // The order may arrive after the leader has given up.
            var delay = Dice.OneOf(0, 0, Dice.Between(1, LeaseOdds.OrderMillisecondsMax)).Milliseconds();
            _slowDown(others[0], [leader], delay);
            _transfer(leader, others[0]);
            _transferTargets.Add(others[0]);
            _slowDown(others[0], [leader], TimeSpan.Zero);
            if (Dice.Chance(LeaseOdds.OrderArrivesFirst))
                Time.Wait(delay);
        }
        else if (Dice.Chance(_hasTransfers || others.Any(HasHeldRequests) ? LeaseOdds.MinorityRunsAfterOthers : LeaseOdds.MinorityRuns))
        {
            // A minority hears no leader, and keeps asking for votes.
            Faults.Separate([leader.Node], Nodes(others.Take(_all.Count - _cluster.Majority)), SearchFaults.Forever);
            // Held requests and their replies can then overtake its requests for votes.
            foreach (var voter in others.Skip(1).Where(HasHeldRequests))
                _slowDown(voter, [others[0]], LeaseOdds.VoteDelayMilliseconds.Milliseconds());
            _untilCall(others[0]);
        }

        return hasSlowReplies;
    }

    private void CutOffOrPause(RaftServer leader, RaftServer[] others)
    {
        var majority = others.Take(_cluster.Majority).ToList();
        if (Dice.Chance(LeaseOdds.Pause))
            Faults.Pause(leader.Node, SearchFaults.Forever);
        else if (Dice.Chance(LeaseOdds.Partition))
            Faults.Separate(Nodes(_cluster.Except(majority)), Nodes(majority), SearchFaults.Forever);
        else
            others.ToList().ForEach(other => Faults.CutLink(leader.Node, other.Node, SearchFaults.Forever));
        if (Dice.Chance(LeaseOdds.LeadersClockIsSetBack))
            Faults.Jump(leader.Node, Dice.Pick(LeaseOdds.SecondsBack));
        if (Dice.Chance(LeaseOdds.OtherClocksAreSetAhead))
            others.ToList().ForEach(other => Faults.Jump(other.Node, 3600));
        if (Dice.Chance(LeaseOdds.FollowersRestart))
            others.Skip(Dice.Between(0, 1)).ToList().ForEach(other => Faults.Crash(other.Node, TimeSpan.Zero));
    }

    // A new leader may have a lease before it has committed anything.
    private void AskSuccessor(int term)
    {
        _untilElected(term);
        Wait(LeaseOdds.MillisecondsAfterElectionMax);
        if (_cluster.Leaders is [.., var successor])
            _read(successor);
    }

    private static SimulatedNode[] Nodes(IEnumerable<RaftServer> servers) => [.. servers.Select(server => server.Node)];

    private void Wait(int millisecondsMax) => Time.Wait(Dice.Between(1, millisecondsMax).Milliseconds());

    private void CommitAfterTerm(int term, TimeSpan atMost)
    {
        Time.WaitUntil(atMost, () => _cluster.LastLedTerm > term && _cluster.Leaders.Count > 0);
        if (_cluster.Leaders is not [.., var leader] || leader.Term <= term)
            return;
        var (committed, command) = (_cluster.LastCommitted, _cluster.NextCommand());
        World.Tester.Start(() => leader.ProposeAsync(command));
        Time.WaitUntil(Rules.Commit.Limit, () => _cluster.LastCommitted > committed);
    }

    private void Read(RaftServer server)
    {
        if (_cluster.HasReads)
            _cluster.BeginRead(server);
        Time.Wait(TimeSpan.Zero);
    }

    private void Transfer(RaftServer leader, RaftServer target)
    {
        if (_hasTransfers)
            World.Tester.Start(() => leader.TransferAsync(target.Id));
        Time.Wait(TimeSpan.Zero);
    }

    private void WaitForCall(RaftServer server)
    {
        long calls = server.Node.Calls;
        Time.WaitUntil(Rules.Election.Limit, () => server.Node.Calls > calls);
    }

    private void SlowDown(RaftServer receiver, IReadOnlyList<RaftServer> senders, TimeSpan time)
    {
        foreach (var sender in senders.Where(sender => sender != receiver && time <= SlowMessage))
            _cluster.Network.SetLatency(sender.Node, receiver.Node, time, time + TimeSpan.FromMicroseconds(500));
    }
}

/// <summary>The probabilities of the search above. They find leases that last too long, and promises that a follower forgets.</summary>
/// <remarks>A single number is a chance in percent, unless its name says otherwise. From a list, one value is drawn.</remarks>
file static class LeaseOdds
{
    public const int Healthy = 15;
    public const int Large = 4;
    public const int HoldRequests = 30;
    public const int VoteDelayMilliseconds = 5;
    public const int Transfer = 85;
    public const int TransferInTheLastRound = 30;
    public const int Drift = 90;
    public const int MillisecondsBeforeReadMax = 250;
    public const int CutDuringTransfer = 30;
    public const int SuccessorIsAsked = 15;
    public const int MillisecondsAfterRoundMax = 150;
    public const int SlowRepliesAtTransfer = 70;
    public const int SlowReplies = 35;
    public const int MillisecondsOfSlowRepliesMax = 400;
    public const int OrderMillisecondsMax = 2500;
    public const int OrderArrivesFirst = 40;
    public const int MinorityRunsAfterOthers = 80;
    public const int MinorityRuns = 40;
    public const int Pause = 25;
    public const int Partition = 60;
    public const int LeadersClockIsSetBack = 30;
    public const int OtherClocksAreSetAhead = 15;
    public const int FollowersRestart = 35;
    public const int MillisecondsAfterElectionMax = 300;

    public static readonly int[] MillisecondsForSuccessor = [700, 2500];
    public static readonly int[] ReplyMillisecondsAtTransfer = [10, 40];
    public static readonly int[] ReplyMilliseconds = [40, 120, 200, 280];
    public static readonly int[] SecondsBack = [-3600, -1];
}
