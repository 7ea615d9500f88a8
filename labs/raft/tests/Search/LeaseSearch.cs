namespace Labs.RaftLab.Tests;

/// <summary>A randomized test that tries to get a stale read from a Raft leader that trusts its lease for too long.</summary>
/// <remarks>
/// <para>A leader with a lease answers reads without asking its followers, because they have promised not to vote for a while. Each round
/// gives a leader a lease, lets a successor commit as early as possible, and then asks the old leader for a read index. The cluster fails
/// the trial if that index misses the commit. <see cref="Draw"/> has three ways to get the successor elected:</para>
/// <list type="bullet">
/// <item>Cut off or pause the leader. This finds a lease that outlasts the promises, and a promise that is lost in a restart.</item>
/// <item>Transfer the leadership (part F). The leader sends its target an <i>order</i> to run for election (<c>TimeoutNow</c>), and the
/// voters answer despite their promises. This finds a lease that survives the transfer, or returns while the order is in flight.</item>
/// <item>Hold the leader's requests in the network. This also prepares the race that is described at <see cref="DrawAt"/>.</item>
/// </list>
/// <para>A replay runs only the recorded <i>steps</i>, and not <see cref="Draw"/>. So change the world only through the <c>_...Step</c>
/// delegates, <c>Time.Wait</c>, <c>Faults</c> and <c>Messages</c>, and never use <c>Dice</c> inside a step.</para>
/// <para>Unlike in the other Raft searches, the clocks run, because leases may rely on them. Keep their drift within the README's 10 %, or
/// correct solutions will fail.</para>
/// </remarks>
internal sealed class LeaseSearch : PlanSearch
{
    private const int Rounds = 3;

    // The highest latency that a step may give a link; a step with a higher one does nothing. The bound tells HealthyAsync how long
    // to wait for the slow messages that are still in flight when all faults end.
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
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>, TimeSpan> _setInboundLatencyStep;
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
        // don't reword them. Passive only labels a step for reports, as one that calls no server.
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
        _setInboundLatencyStep = Steps.Passive.Define(
            "from now on, messages to {} from {} take {}", server, StepWord.ListOf(server), StepWord.Time, SetInboundLatency);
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

            // others[0] will be the rival: the target of a transfer, or the first server to lose contact with the leader.
            // - Prefer the target of an earlier transfer. A buggy one still marks its elections as transfers, so voters break promises.
            // - Avoid a server whose requests are held. The race at DrawAt needs that server as a voter.
            var (term, others) = (leader.Term, Dice.Shuffled(_cluster.Except(leader)).ToArray());
            others = [.. others.OrderBy(other => !_transferTargets.Contains(other)).ThenBy(HasHeldRequests)];
            bool isTransfer = _hasTransfers && Dice.Chance(round < Rounds - 1 ? LeaseOdds.Transfer : LeaseOdds.TransferInTheLastRound);

            // 2. The leader gets a lease. Usually the drift, in percent, is the worst case: a slow clock stretches the leader's lease, and
            // fast clocks shorten the followers' promises.
            foreach (var server in _all.Where(_ => Dice.Chance(LeaseOdds.Drift)))
                Faults.Drift(server.Node, server == leader ? -10 : 10);
            Wait(LeaseOdds.MillisecondsBeforeReadMax);
            _readStep(leader);

            // 3. The leader hands over, or loses its followers: by a cut, by a pause, or because DrawAt holds its requests. Requests are
            // held only if a later round can use them.
            bool hasSlowReplies = MaybeDelayRepliesAndStartRival(leader, others, isTransfer);
            if (!isTransfer && round < Rounds - 1 && !_all.Any(HasHeldRequests) && Dice.Chance(LeaseOdds.HoldRequests))
                _leaderWhoseRequestsAreHeld = leader;
            else if (!isTransfer || Dice.Chance(LeaseOdds.CutDuringTransfer))
                CutOffOrPause(leader, others);
            // If an earlier round has held a former leader's requests, release them now (stage 3 of the race at DrawAt).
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
            // No step restores a link's default latency, so make the replies fast instead. The small delay of vote requests stays.
            if (hasSlowReplies)
                _setInboundLatencyStep(leader, others, 1.Milliseconds());
            Wait(LeaseOdds.MillisecondsAfterRoundMax);
        }
    }

    // Runs in the middle of each step, for example just before a message arrives, in place of the base class's random faults.
    //
    // The requests that it holds set up a race over two rounds, which finds a follower that forgets its promise on seeing a newer term:
    // 1. A leads, but its requests are held. So B is elected, and A becomes a follower.
    // 2. In a later round, B has a lease that rests on A's promise. C loses contact with B, and runs for election in a newer term.
    // 3. C's vote request to A is delayed. Meanwhile, A's old request reaches C, and C's reply tells A the newer term.
    // 4. If A now forgets its promise, it votes for C. C commits while B still answers reads from its lease.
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

    // Prepares the leader's replacement in two independent stages, and returns whether the first has delayed the replies.
    private bool MaybeDelayRepliesAndStartRival(RaftServer leader, RaftServer[] others, bool isTransfer)
    {
        // First, sometimes delay the replies to the leader. A lease that is counted from a reply's arrival then ends too late.
        bool hasSlowReplies = Dice.Chance(isTransfer ? LeaseOdds.SlowRepliesAtTransfer : LeaseOdds.SlowReplies);
        if (hasSlowReplies)
        {
            int milliseconds = Dice.Pick(isTransfer ? LeaseOdds.ReplyMillisecondsAtTransfer : LeaseOdds.ReplyMilliseconds);
            _setInboundLatencyStep(leader, others, milliseconds.Milliseconds());
            _readStep(leader);
            Wait(LeaseOdds.MillisecondsOfSlowRepliesMax);
        }

        // Second, make others[0] run for election: by a transfer, or sometimes by separating it from the leader.
        if (isTransfer)
        {
            // Slow down the link from the leader to the target only while the transfer begins, so that the order may arrive after the
            // leader has given up.
            var delay = Dice.OneOf(0, 0, Dice.Between(1, LeaseOdds.OrderMillisecondsMax)).Milliseconds();
            _setInboundLatencyStep(others[0], [leader], delay);
            _transferStep(leader, others[0]);
            _transferTargets.Add(others[0]);
            _setInboundLatencyStep(others[0], [leader], TimeSpan.Zero);
            if (Dice.Chance(LeaseOdds.OrderArrivesFirst))
                Time.Wait(delay);
        }
        else if (Dice.Chance(_hasTransfers || others.Any(HasHeldRequests) ? LeaseOdds.MinorityRunsAfterOthers : LeaseOdds.MinorityRuns))
        {
            // The largest minority stops hearing from the leader, and keeps asking for votes.
            Faults.Separate([leader.Node], Nodes(others.Take(_all.Count - _cluster.Majority)), SearchFaults.Forever);
            // Stage 3 of the race at DrawAt: the rival's vote request must reach the former leader after the reply to its old request.
            foreach (var voter in others.Skip(1).Where(HasHeldRequests))
                _setInboundLatencyStep(voter, [others[0]], LeaseOdds.VoteDelayMilliseconds.Milliseconds());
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

    // Sets the latency of the links from the senders to the receiver, until another step sets it or all faults end.
    private void SetInboundLatency(RaftServer receiver, IReadOnlyList<RaftServer> senders, TimeSpan time)
    {
        foreach (var sender in senders.Where(sender => sender != receiver && time <= LatencyMax))
            _cluster.Network.SetLatency(sender.Node, receiver.Node, time, time + TimeSpan.FromMicroseconds(500));
    }
}

/// <summary>The probabilities of <see cref="LeaseSearch"/>, chosen to find leases that last too long, and promises that a follower
/// forgets.</summary>
/// <remarks>The values are heuristics. A number is a chance in percent, unless its name has a unit. From an array, one value is picked at
/// random. Changing any value changes the trial that a seed produces.</remarks>
file static class LeaseOdds
{
    // The shares of the trials that end with HealthyAsync, and that become stress tests.
    public const int Healthy = 15;
    public const int Large = 4;

    public const int HoldRequests = 30; // The leader's requests are held, instead of a cut or a pause.
    public const int VoteDelayMilliseconds = 5; // The delay of the rival's vote request to a former leader with held requests.
    public const int Transfer = 85; // A round is a transfer, if the search has transfers.
    public const int TransferInTheLastRound = 30; // Lower, so that an earlier transfer's target often runs without an order.
    public const int Drift = 90; // For each server: its clock drifts in the direction that endangers the lease.
    public const int MillisecondsBeforeReadMax = 250;
    public const int CutDuringTransfer = 30; // A leader that has begun a transfer is also cut off or paused.
    public const int SuccessorIsAsked = 15; // The successor is asked for a read index before it gets a command.
    public const int MillisecondsAfterRoundMax = 150;
    public const int SlowRepliesAtTransfer = 70; // The replies to the leader are delayed, in a round with a transfer.
    public const int SlowReplies = 35; // The same in any other round.
    public const int MillisecondsOfSlowRepliesMax = 400; // How long the leader works with slow replies before the round goes on.
    public const int OrderMillisecondsMax = 2500; // The order's delay. Keep it at most LeaseSearch.LatencyMax.
    public const int OrderArrivesFirst = 40; // The round waits until the order is due, before it may cut the leader off.

    // The chance that a minority is cut off from the leader and runs for election. "AfterOthers" applies in a search with transfers, or
    // while a former leader's requests are held. It is higher because both attacks need a rival in a later round.
    public const int MinorityRunsAfterOthers = 80;
    public const int MinorityRuns = 40;

    public const int Pause = 25; // CutOffOrPause pauses the leader.
    public const int Partition = 60; // If there is no pause: a partition, rather than cuts of the leader's outgoing links.
    public const int LeadersClockIsSetBack = 30;
    public const int OtherClocksAreSetAhead = 15;
    public const int FollowersRestart = 35;
    public const int MillisecondsAfterElectionMax = 300; // The wait before AskSuccessor's read.

    public static readonly int[] MillisecondsForSuccessor = [700, 2500]; // How long a round waits for the successor's election.
    public static readonly int[] ReplyMillisecondsAtTransfer = [10, 40];
    public static readonly int[] ReplyMilliseconds = [40, 120, 200, 280];
    public static readonly int[] SecondsBack = [-3600, -1];
}
