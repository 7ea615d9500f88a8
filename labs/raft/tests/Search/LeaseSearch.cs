namespace Labs.RaftLab.Tests;

/// <summary>The search (randomized test) for leases, which looks for a leader that still answers reads from its lease after another leader
/// has committed.</summary>
/// <remarks>
/// <para>A lease rests on the followers' promise not to vote for a while, so it is safe only if it ends before those promises do. Each
/// round gives a leader a lease, cuts the leader off or has it hand over, lets a successor commit as early as possible, and then asks the
/// old leader for a read index. The cluster fails the trial if any index misses an earlier commit.</para>
/// <para>Unlike in the other Raft searches, the clocks run, because leases may rely on them. They must stay within the README's bound on
/// drift, 10 %, or a correct solution would fail. With transfers (part F), the leader sends its target an <i>order</i> to begin an election
/// (<c>TimeoutNow</c>). Voters answer in that election despite their promises, and the order can arrive late.</para>
/// <para>A trial runs <see cref="Draw"/>, which chooses <i>steps</i> at random, and then <see cref="FinishAsync"/>. The steps are recorded
/// as the trial's <i>plan</i>, and a replay runs only that plan. So <see cref="Draw"/> may change the world only through steps: this
/// class's delegates, <c>Time.Wait</c>, and the actions of <c>Faults</c> and <c>Messages</c>. A step itself must not use <c>Dice</c>. A
/// <i>held</i> message stays in the network until a step delivers it.</para>
/// </remarks>
internal sealed class LeaseSearch : PlanSearch
{
    private const int Rounds = 3;

    // The highest latency that a step may give a link; SlowDown ignores a higher one. It needs a bound, because HealthyAsync must wait for
    // the slow messages that are still in flight when all faults end.
    private static readonly TimeSpan LatencyMax = 2500.Milliseconds();

    private readonly RaftCluster _cluster;
    private readonly IReadOnlyList<RaftServer> _all;
    private readonly bool _hasTransfers;
    private readonly List<RaftServer> _transferTargets = [];

    // Calling one of these records the step in the trial's plan, and then runs it. The methods behind them record nothing.
    private readonly Action<int, TimeSpan> _commitAfterTermStep;
    private readonly Action<int> _waitForLeaderStep;
    private readonly Action<RaftServer> _readStep;
    private readonly Action<RaftServer> _waitForRequestStep;
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>, TimeSpan> _slowDownStep;
    private readonly Action<RaftServer, RaftServer> _transferStep;

    // The leader whose requests are being held, so that they can arrive under a later leader; usually null.
    private RaftServer? _leaderWhoseRequestsAreHeld;

    /// <param name="hasTransfers">Whether the search also begins leadership transfers. The solution may then lack reads, which are
    /// skipped.</param>
    public LeaseSearch(RaftCluster cluster, bool hasTransfers)
        : base(cluster)
    {
        (_cluster, _all, _hasTransfers) = (cluster, cluster.Servers, hasTransfers);
        if (cluster.HasReads)
            cluster.UseLeases();
        // A call to an unreachable server fails quickly here, instead of after up to 7 s.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, 100.Milliseconds()) };
        Faults.Allow(Harm.All, _all);
        // Fail the trial if a command is applied before a majority has saved it.
        cluster.DemandCopies(onDisk: true);

        // A step is recorded as its sentence, and a StepWord prints and parses the value for each {}. Saved plans contain the sentences, so
        // don't reword them.
        var server = StepWord.OneOf(_all);
        _commitAfterTermStep = Steps.Define(
            "a leader after term {} commits a command, if one is elected within {}",
            StepWord.Number(0, 100_000),
            StepWord.Time,
            CommitAfterTerm);
        _waitForLeaderStep = Steps.Passive.Define(
            "wait for a leader after term {}",
            StepWord.Number(0, 100_000),
            term => Time.WaitUntil(Rules.Election.Limit, () => _cluster.LastLedTerm > term));
        _readStep = Steps.Define("{} is asked for a read index", server, Read);
        _waitForRequestStep = Steps.Passive.Define("wait until {} sends a request", server, WaitForRequest);
        _slowDownStep = Steps.Passive.Define(
            "from now on, messages to {} from {} take {}", server, StepWord.ListOf(server), StepWord.Time, SlowDown);
        _transferStep = Steps.Define("{} begins a transfer to {}", server, server, Transfer);
        // A coverage goal, which doesn't affect a trial's result. Leaders lists the servers that believe they lead, ordered by term.
        Sometimes("a leader has committed while another server still believes that it leads", _ =>
            _cluster.Leaders is [var old, .., var newest] && newest.LastApplied > old.LastApplied);
        // The numbers are percentages of the trials. Scale.Allow turns some trials into stress tests, and must come last.
        Endings.Quiet(Odds.Ending.Quiet, QuietAsync);
        Endings.HealthyAgain(LeaseOdds.Healthy, HealthyAsync);
        Scale.Allow(Dimensions.All, LeaseOdds.Large);
    }

    protected override void Draw()
    {
        for (int round = 0; round < Rounds; round++)
        {
            // 1. Wait for any leader (one after term 0), and for a commit.
            _commitAfterTermStep(0, Rules.Election.Limit);
            if (_cluster.Leaders is not [.., var leader] || _all.Count < 2)
                continue;

            // others[0] will be the rival: the target of a transfer, or the first server to lose contact with the leader. Targets of
            // earlier transfers come first, because their vote requests may wrongly still override the voters' promises. Among equals, a
            // server with held requests comes last.
            var (term, others) = (leader.Term, Dice.Shuffled(_cluster.Except(leader)).ToArray());
            others = [.. others.OrderBy(other => !_transferTargets.Contains(other)).ThenBy(HasHeldRequests)];
            bool isTransfer = _hasTransfers && Dice.Chance(round < Rounds - 1 ? LeaseOdds.Transfer : LeaseOdds.TransferInTheLastRound);

            // 2. The leader gets a lease. Usually the drift, in percent, is the worst case: a slow clock stretches the leader's lease, and
            // fast clocks shorten the followers' promises.
            foreach (var server in _all.Where(_ => Dice.Chance(LeaseOdds.Drift)))
                Faults.Drift(server.Node, server == leader ? -10 : 10);
            Wait(LeaseOdds.MillisecondsBeforeReadMax);
            _readStep(leader);

            // 3. The leader loses its followers, or hands over. Sometimes it loses them because DrawAt holds its requests. DeliverAmong
            // delivers those requests in a later round, when their sender is one of the others.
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
            _commitAfterTermStep(term, Dice.Pick(LeaseOdds.MillisecondsForSuccessor).Milliseconds());
            _readStep(leader);

            // 5. End the faults, but keep the clocks' drift and the held requests. Recover would deliver a server's held requests, so call
            // it only for servers that have another fault.
            _leaderWhoseRequestsAreHeld = null;
            foreach (var server in _all.Where(server => Faults.InForce.Any(fault => fault.Node == server.Node && fault.Harm != Harm.Hold)))
                Faults.Recover(server.Node);
            if (hasSlowReplies)
                _slowDownStep(leader, others, 1.Milliseconds());
            Wait(LeaseOdds.MillisecondsAfterRoundMax);
        }
    }

    // Runs in the middle of each step, for example just before a message arrives. It replaces the base class's random faults.
    protected override void DrawAt(SearchPoint point)
    {
        if (point.Message is { IsReply: false } request && request.From == _leaderWhoseRequestsAreHeld?.Node)
            Messages.Hold(SearchFaults.Forever);
    }

    // Ends all faults. Then all servers must apply a new command, and all reads must return.
    protected override async Task FinishAsync()
    {
        Repair();
        await _cluster.ConvergeAsync();
        await _cluster.WaitForPendingReadsAsync();
    }

    // Some trials run this before FinishAsync: the servers must catch up, and reads must return, without any new command.
    private Task QuietAsync()
    {
        _cluster.EndFaults();
        return EndChecks.CheckCatchUpAsync(_cluster);
    }

    // Some trials run this after FinishAsync: the limits on time and messages for a group without faults must hold again.
    private async Task HealthyAsync()
    {
        // An order may still be in flight, and would depose the leader in the middle of the check.
        await _cluster.PassAsync(LatencyMax);
        await EndChecks.CheckHealthyAsync(_cluster, hasCommands: true, _cluster.HasReads ? HealthyChecks.Leases(_hasTransfers) : []);
    }

    // Whether any requests that this server has sent are being held.
    private bool HasHeldRequests(RaftServer server) => Messages.Held.Any(request => request.From == server.Node);

    // Sometimes slows down the replies to the leader, which exposes a lease that is counted from a reply's arrival. Then others[0] may
    // become a rival, by a transfer or by losing contact with the leader. Returns whether the replies have been slowed down.
    private bool SlowRepliesAndStartRival(RaftServer leader, RaftServer[] others, bool isTransfer)
    {
        bool hasSlowReplies = Dice.Chance(isTransfer ? LeaseOdds.SlowRepliesAtTransfer : LeaseOdds.SlowReplies);
        if (hasSlowReplies)
        {
            int milliseconds = Dice.Pick(isTransfer ? LeaseOdds.ReplyMillisecondsAtTransfer : LeaseOdds.ReplyMilliseconds);
            _slowDownStep(leader, others, milliseconds.Milliseconds());
            _readStep(leader);
            Wait(LeaseOdds.MillisecondsOfSlowRepliesMax);
        }

        if (isTransfer)
        {
            // Slow down the link from the leader to the target only while the transfer begins, so that the order may arrive after the
            // leader has given up.
            var delay = Dice.OneOf(0, 0, Dice.Between(1, LeaseOdds.OrderMillisecondsMax)).Milliseconds();
            _slowDownStep(others[0], [leader], delay);
            _transferStep(leader, others[0]);
            _transferTargets.Add(others[0]);
            _slowDownStep(others[0], [leader], TimeSpan.Zero);
            if (Dice.Chance(LeaseOdds.OrderArrivesFirst))
                Time.Wait(delay);
        }
        else if (Dice.Chance(_hasTransfers || others.Any(HasHeldRequests) ? LeaseOdds.MinorityRunsAfterOthers : LeaseOdds.MinorityRuns))
        {
            // The largest minority stops hearing from the leader, and keeps asking for votes.
            Faults.Separate([leader.Node], Nodes(others.Take(_all.Count - _cluster.Majority)), SearchFaults.Forever);
            // A server with held requests is the leader of an earlier round. Delay the rival's vote requests to that server, so that its
            // held requests and their replies can overtake them.
            foreach (var voter in others.Skip(1).Where(HasHeldRequests))
                _slowDownStep(voter, [others[0]], LeaseOdds.VoteDelayMilliseconds.Milliseconds());
            // A follower that sends a request has begun to ask for votes.
            _waitForRequestStep(others[0]);
        }

        return hasSlowReplies;
    }

    // Pauses the leader, partitions it from a majority, or cuts its outgoing links, until the end of the round. Then adds faults that a
    // lease must survive: jumps in the time of day (in seconds), and instant restarts, in which a buggy follower forgets its promise.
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

    // Asks the next leader for a read index before it gets a command. It may already have a lease, but must not return an index yet.
    private void AskSuccessor(int term)
    {
        _waitForLeaderStep(term);
        Wait(LeaseOdds.MillisecondsAfterElectionMax);
        if (_cluster.Leaders is [.., var successor])
            _readStep(successor);
    }

    private static SimulatedNode[] Nodes(IEnumerable<RaftServer> servers) => [.. servers.Select(server => server.Node)];

    private void Wait(int millisecondsMax) => Time.Wait(Dice.Between(1, millisecondsMax).Milliseconds());

    // Waits for a leader of a term later than the given one and, if there is one in time, for it to commit a new command. LastLedTerm is
    // the highest term in which any server has led. WaitUntil just gives up after its time, and never fails the trial.
    private void CommitAfterTerm(int term, TimeSpan atMost)
    {
        Time.WaitUntil(atMost, () => _cluster.LastLedTerm > term && _cluster.Leaders.Count > 0);
        if (_cluster.Leaders is not [.., var leader] || leader.Term <= term)
            return;
        var (committed, command) = (_cluster.LastCommitted, _cluster.NextCommand());
        World.Tester.Start(() => leader.ProposeAsync(command));
        Time.WaitUntil(Rules.Commit.Limit, () => _cluster.LastCommitted > committed);
    }

    // Begins a read without waiting for its answer. Here and in Transfer, the wait of zero lets the call start before the step ends.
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

    private void WaitForRequest(RaftServer server)
    {
        long calls = server.Node.Calls;
        Time.WaitUntil(Rules.Election.Limit, () => server.Node.Calls > calls);
    }

    private void SlowDown(RaftServer receiver, IReadOnlyList<RaftServer> senders, TimeSpan time)
    {
        foreach (var sender in senders.Where(sender => sender != receiver && time <= LatencyMax))
            _cluster.Network.SetLatency(sender.Node, receiver.Node, time, time + TimeSpan.FromMicroseconds(500));
    }
}

/// <summary>The probabilities of <see cref="LeaseSearch"/>, chosen to find leases that last too long, and promises that a follower
/// forgets.</summary>
/// <remarks>A number is a chance in percent, unless its name has a unit. From an array, one value is picked at random. Changing any value
/// changes the trial that a seed produces. A latency above <c>LeaseSearch.LatencyMax</c> has no effect.</remarks>
file static class LeaseOdds
{
    // The shares of the trials that end with HealthyAsync, and that become stress tests.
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

    // The chance that a minority is cut off from the leader and runs for election. The first value applies in a search with transfers, or
    // while an old leader's requests are held.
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
