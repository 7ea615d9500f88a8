namespace Labs.PaxosLab.Tests;

/// <summary>A randomized test in which three clients use a student's Paxos-based key/value service while servers, clients and links
/// fail.</summary>
/// <remarks>
/// <para>It looks for bugs that need an unlucky mix of faults. For example, the reply to an append is lost, all servers restart, and the
/// client's retry is executed a second time. A later get then shows the text twice. A trial goes like this:</para>
/// <list type="number">
/// <item><see cref="Draw"/> runs a few <i>rounds</i>, each with its own random mix of operations and faults. Operations may block.</item>
/// <item>Some trials add a stricter check of progress, an <i>ending</i>. All faults are repaired, and then either no new operation begins,
/// or a minority stays unavailable, or one server's links stay bad.</item>
/// <item><see cref="FinishAsync"/> repairs all faults. All operations must return, and their history must be linearizable.</item>
/// <item>In some trials, <see cref="HealthyAsync"/> checks that the service is as efficient as before the faults.</item>
/// </list>
/// <para>Each method named <c>Draw...</c> picks some <i>steps</i> (operations, faults or waits) at random, and runs them at once. The steps
/// are recorded, and a replay runs only them. So such a method must change the world only through steps: those of <c>Faults</c> and
/// <c>Scale</c>, and the inherited <c>Draw...</c> helpers.</para>
/// </remarks>
internal sealed class ServiceSearch : KvSearch
{
    private readonly KvCluster _cluster;
    private readonly Action _checkTightLimitsAtEndStep;
    private readonly bool _leavesGap;
    private int _crashAfterSavePercent;
    private bool _checksTightLimits;

    public ServiceSearch(KvCluster cluster)
        : base(cluster, [.. cluster.Servers.Select(server => server.Node)], cluster.AddClients(3), cluster.History)
    {
        _cluster = cluster;
        RandomFaults.Timeout = ServiceOdds.Timeout;
        Faults.Allow(Harm.All, World.Nodes);
        // Also check that a majority has saved something to disk before each Paxos decision.
        cluster.DemandSaves();
        // This makes FinishAsync inject faults into a minority, and check limits of a few seconds. In contrast, the ending WithoutMinority
        // below runs right after the random faults, with generous limits. Setting the flag is a step, so that a replay sets it too.
        _checkTightLimitsAtEndStep = Steps.Passive.Define(
            "at the end, the limits with a slow or missing minority must hold", () => _checksTightLimits = true);

        // Neither of these affects a random trial. DefineStart gives the framework's exhaustive mode a small situation in which to try all
        // faults. Sometimes names a situation for the coverage statistics. Max is the highest Paxos instance that a server has heard of.
        DefineStart("two clients append to the same key", () =>
        {
            Append(Clients[0], "a", "k");
            Append(Clients[1], "b", "k");
        });
        Sometimes("a server restarts with a snapshot", point => point?.Node is { Incarnation: > 1, SnapshotSize: > 0 });
        Sometimes("a server is three instances behind another", _ =>
            cluster.Servers.Max(server => server.Max) - cluster.Servers.Min(server => server.Max) >= 3);
        Sometimes("all clients wait for an answer", _ => Clients.All(client => client.IsUp && !IsReady(client)));

        // A trial with a gap (see DrawGap) always gets the quiet ending, which checks that the gap is filled. So the gap must be chosen
        // here, before the endings are defined.
        _leavesGap = Servers.Count >= 3 && new Dice(World.RandomFor("gap")).Chance(ServiceOdds.LogGapPercent);
        Endings.Quiet(_leavesGap ? 100 : ServiceOdds.QuietEndingPercent, QuietAsync);
        Endings.WithoutMinority(
            ServiceOdds.NoMinorityEndingPercent,
            Servers,
            canSpare: absent => Servers.Count - absent.Count >= cluster.Majority,
            // All absent servers have the same fault, so the first stands for all. A call to a paused server can take ten seconds. So
            // pauses get the longer limit of LastingFaults, and missing it only gives a warning. WithHints picks the section of FAILURES.md
            // that the report cites.
            check: absent => ServeDuringFaultAsync(
                absent[0].IsPaused ? Rules.LastingFaults.WithHints("no-answer") : Rules.AnswerAfterFaults.Plus(cluster.CatchUpTime)));
        if (Servers.Count >= 3)
        {
            Endings.OverBadLinks(
                ServiceOdds.BadLinksEndingPercent,
                Servers,
                Durations.SlowLink,
                _ => ServeDuringFaultAsync(Rules.LastingFaults.WithHints("no-answer")));
        }

        Endings.HealthyAgain(Servers.Count == 5 ? ServiceOdds.HealthyEndingOfFivePercent : ServiceOdds.HealthyEndingPercent, HealthyAsync);
        // Some trials are large (stress tests). Scale.Drawn then says in which dimension; otherwise it is None. This call must come last.
        Scale.Allow(Dimensions.All, ServiceOdds.LargeTrialPercent);
    }

    protected override void Draw()
    {
        // DrawInput chooses the trial's keys and values. DrawStyle chooses a round's kinds of operation, and its rate of faults in steps.
        DrawInput();
        DrawLargeRound();
        if (Scale.Drawn == Dimensions.None && Servers.Count >= 3 && Dice.Chance(ServiceOdds.ManyKeysPercent))
            DrawManyKeys();
        for (var rounds = Dice.Between(1, ServiceOdds.RoundsMax); rounds > 0; rounds--)
        {
            DrawStyle();
            // Faults are more likely at the pivot than at other nodes.
            (RandomFaults.Pivot, _crashAfterSavePercent) = (Dice.Pick(Servers), Dice.Pick(ServiceOdds.CrashAfterSavePercents));
            // Each round uses operations, waits, and a random subset of the other moves. A move that is listed twice is more likely.
            var operations = Enumerable.Repeat<Action>(DrawOperation, ServiceOdds.OperationWeight);
            List<Action> moves = [.. operations, DrawWait, .. Dice.SomeOf<Action>(
                DrawOperation,
                Partition,
                Partition,
                Restart,
                DrawClientFault,
                () => RandomFaults.HarmNode(Dice.Pick(Servers)),
                () => DrawOldMessages(Dice.Pick(Servers)),
                () => DrawSlowLink(Dice.Pick(Servers), Dice.Pick(Servers)))];
            for (var left = Dice.Between(ServiceOdds.MovesMin, ServiceOdds.MovesMax); left > 0; left--)
                Dice.Pick(moves)();
            if (Dice.Chance(ServiceOdds.RestartAfterRoundPercent))
                Restart();
            // Ends each node's faults with this chance.
            DrawRecovery(percent: ServiceOdds.Recovery);
            // In DrawRetry, a client loses the reply to an operation, and can retry only after the given fault.
            if (Dice.Chance(ServiceOdds.Retry))
                DrawRetry(Dice.OneOf(Restart, Restart, Restart, Partition));
        }

        if (_leavesGap)
            DrawGap();
        if (Dice.Chance(ServiceOdds.MinorityLimitsEndingPercent))
            _checkTightLimitsAtEndStep();
    }

    protected override async Task FinishAsync()
    {
        _cluster.History.Check(SequentialModel.Kv);
        Repair();
        // Fails the trial unless all pending operations return in time.
        await _cluster.ReturnAsync(Operations);
        // Each server has its own copy of the data, so let the first client read all keys from each of them. PatienceRule limits each later
        // operation, and CatchUpTime allows for a server that must first learn the decisions that it has missed.
        _cluster.PatienceRule = Rules.AnswerAfterFaults.Plus(_cluster.CatchUpTime);
        foreach (var server in Servers)
        {
            Clients[0].ReachOnly(server);
            await ReadAllAsync();
        }

        _cluster.History.Check(SequentialModel.Kv);
        if (!_checksTightLimits || Servers.Count < 3)
            return;
        await CalmDownAsync();
        await ServiceLimits.CheckMinorityAsync(_cluster, Clients[0]);
        _cluster.History.Check(SequentialModel.Kv);
    }

    // The base class calls this in the middle of steps: before each message arrives, and after effects such as a send or a save. This
    // override sometimes crashes a node right after a save, to find state that is split over two saves and inconsistent between them.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point is { What: "save", Message: null } && Dice.Chance(_crashAfterSavePercent))
        {
            _crashAfterSavePercent /= Dice.Pick(ServiceOdds.CrashDivisors);
            Faults.Crash(point.Node, TimeSpan.Zero);
        }
    }

    // Begins a stress test in which a long time passes (Durations) or many operations run (Repetitions). There are three cases:
    // - No split: a client loses a reply, and retries only after that time or those operations (DrawLateRetry).
    // - A split, with Repetitions: the same, while one server is cut off from the others.
    // - A split, with Durations: all servers are cut off from each other, and a write stays blocked for a long time (Scale.DrawNow).
    private void DrawLargeRound()
    {
        if (Scale.Drawn is not (Dimensions.Durations or Dimensions.Repetitions))
            return;
        var isSplit = Servers.Count >= 3 && Dice.Chance(ServiceOdds.SplitInLargeRoundPercent);
        var hasNoMajority = isSplit && Scale.Drawn == Dimensions.Durations;
        // Isolate all servers but one (which leaves that one alone too), or one server, or none.
        foreach (var server in Dice.Shuffled(Servers).Take(hasNoMajority ? Servers.Count - 1 : isSplit ? 1 : 0))
            Faults.Separate([server], Servers, SearchFaults.Forever);
        if (hasNoMajority)
        {
            DrawOperation(AnyReady(), isWrite: true);
            Scale.DrawNow();
        }
        else
        {
            DrawLateRetry();
        }

        DrawRecovery(percent: 100);
    }

    // A server misses many writes, and must catch up during the faults of the first round. DrawOperation waits for the answer only if it is
    // given a time, and for at most that long.
    private void DrawManyKeys()
    {
        var absent = Dice.Pick(Servers);
        Faults.CutOff(absent, SearchFaults.Forever);
        DrawOperation(Clients[0], isWrite: true, Rules.Operation.Limit);
        DrawOperation(Clients[0], isWrite: true);
        // Repeats the second write many times, with new keys.
        Scale.DrawFill(ServiceOdds.ManyKeysMax);
        Faults.Recover(absent);
    }

    // Leaves a gap in a server's log: it misses one operation, and hears of the next one. The quiet ending then checks that it fills the
    // gap. That check skips restarted servers, whose snapshot may cover the gap, so this picks a server that has never restarted.
    private void DrawGap()
    {
        if (Dice.Shuffled(Servers).FirstOrDefault(server => server.Incarnation == 1) is not { } absent)
            return;
        // End all other faults first. Only the crashes after a save, which DrawAt adds, can still happen.
        DrawNothingAtPoints();
        DrawRecovery(percent: 100);
        Faults.CutOff(absent, SearchFaults.Forever);
        var client = AnyReady();
        DrawOperation(client, isWrite: true, Rules.Operation.Limit);
        Faults.Recover(absent);
        DrawOperation(client, isWrite: true);
    }

    // The ending without new operations: servers must learn the decisions that they have missed, and then make few calls.
    private async Task QuietAsync()
    {
        await _cluster.ReturnAsync(Operations);
        await _cluster.PassAsync(Durations.CalmDown);
        await ServiceLimits.CheckIdleServersLearnAsync(_cluster);
        await ServiceLimits.CheckIdleCallsAsync(_cluster);
    }

    // The ending in which a minority stays unavailable, or a server's links stay bad: pending and new operations must still return.
    private async Task ServeDuringFaultAsync(TimeRule rule)
    {
        await _cluster.WithinAsync(rule, "the pending operations while a fault stays", "all clients", Operations);
        _cluster.PatienceRule = rule;
        await Clients[1].AppendAsync("k", "last;");
        await Clients[2].GetAsync("k");
        _cluster.Patience = null;
    }

    // Prepares for measurements: waits until all earlier calls have returned, and lets the first client find a server with one get.
    private async Task CalmDownAsync()
    {
        _cluster.EndFaults();
        await _cluster.PassAsync(Durations.CalmDown);
        _cluster.PatienceRule = Rules.Operation;
        await Clients[0].GetAsync("k");
    }

    // The ending that checks that the limits for a service without faults hold again. Some limits are stated only for three or for five
    // servers. Only the first of the three clients is used: faults may have left the clients at different servers, and an operation can be
    // slow if it goes to another server than the previous operation.
    private async Task HealthyAsync()
    {
        await CalmDownAsync();
        if (Servers.Count == 5)
        {
            var added = _cluster.AddClients(ServiceLimits.BusyClients).TakeLast(ServiceLimits.BusyClients);
            await ServiceLimits.CheckThroughputAsync(_cluster, [.. added]);
            return;
        }

        await ServiceLimits.CheckCallsAsync(_cluster, [Clients[0]]);
        if (Servers.Count == 3)
        {
            await ServiceLimits.CheckSpeedAsync(_cluster, [Clients[0]]);
            await ServiceLimits.CheckMemoryAsync(_cluster, Clients[0]);
        }

        _cluster.History.Check(SequentialModel.Kv);
    }

    // A minority is cut off from the other servers, but not from the clients.
    private void Partition()
    {
        var order = Dice.Shuffled(Servers);
        var count = Dice.Between(1, Math.Max(1, order.Length / 2));
        Faults.Separate(order[..count], order[count..], RandomFaults.Duration());
    }

    // Crashes one server or all of them. They restart at once.
    private void Restart()
    {
        if (Dice.Chance(ServiceOdds.WaitBeforeRestartPercent))
            DrawWait();
        foreach (var server in Dice.Shuffled(Servers).Take(Dice.OneOf(1, Servers.Count)))
            Faults.Crash(server, TimeSpan.Zero);
    }
}

/// <summary>The probabilities and sizes with which <see cref="ServiceSearch"/> generates its trials. Probabilities are in
/// percent.</summary>
internal static class ServiceOdds
{
    public const int RoundsMax = 3;
    public const int MovesMin = 4;
    public const int MovesMax = 12;

    // The weight of an operation among a round's moves. Each other entry in the list of moves has the weight 1.
    public const int OperationWeight = 3;

    // The ending without new operations. Finds servers that learn decisions only when a client asks, and proposers that never stop.
    public const int QuietEndingPercent = 6;

    // The chance that a server misses one operation just before the end. Such a trial always gets the quiet ending.
    public const int LogGapPercent = 8;

    // Finds servers and clients that wait for a server that stays unreachable, or whose links stay bad.
    public const int NoMinorityEndingPercent = 20;
    public const int BadLinksEndingPercent = 6;

    // The chance that FinishAsync also checks the time limits with a slow or cut-off minority.
    public const int MinorityLimitsEndingPercent = 6;

    // Finds backoff that is never reset, and memory that is no longer freed after a fault.
    public const int HealthyEndingPercent = 6;

    // The limits for ten clients apply only to five servers. Few trials have five, so more of those get this ending.
    public const int HealthyEndingOfFivePercent = 20;

    // The share of large trials. Finds duplicate detection that expires or overflows, and servers that catch up on only some operations.
    public const int LargeTrialPercent = 12;

    // The chance that servers are cut off in DrawLargeRound.
    public const int SplitInLargeRoundPercent = 40;

    // The chance that a server misses many writes, and the largest number of them. Finds servers that catch up in batches, and go wrong if
    // a batch is lost, late or repeated.
    public const int ManyKeysPercent = 1;
    public const int ManyKeysMax = 110;

    // Finds incomplete snapshots. The wait gives the servers time to take a snapshot before they restart.
    public const int RestartAfterRoundPercent = 30;
    public const int WaitBeforeRestartPercent = 60;

    // The chance that a round ends with a lost reply and a retry. Finds duplicate detection that doesn't survive a restart, or that works
    // only at the server which got the first request.
    public const int Retry = 25;

    // The chance that a node's faults end with the round. Otherwise they last into the next round.
    public const int Recovery = 80;

    // Finds snapshots and Paxos instances that are saved separately. Each round picks a chance of a crash after a save, and each such crash
    // divides that chance by one of the divisors.
    public static readonly int[] CrashAfterSavePercents = [0, 0, 0, 12];
    public static readonly int[] CrashDivisors = [1, 1, 2];

    // The time for which a typical client waits for a server. The durations of faults and waits are chosen around it.
    public static readonly TimeSpan Timeout = 500.Milliseconds();
}
