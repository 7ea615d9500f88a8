namespace Labs.PaxosLab.Tests;

/// <summary>The search of part C: a randomized test in which clients use the Paxos-based key/value service while servers, clients and links
/// fail.</summary>
/// <remarks>
/// <para>A trial has a few <i>rounds</i>, each with its own random mix of operations and faults. The clocks run as usual. Operations have
/// no time limit until the end, when all faults are repaired. Then they must return, and their history must be linearizable. Some trials
/// add an <i>ending</i>, a stricter check of progress or of the handout's limits.</para>
/// <para>To <i>draw</i> is to choose steps at random and run them at once. The steps are recorded as a <i>plan</i>, and a replay runs only
/// the plan. So code that draws must change the world only through steps, such as those of <c>Faults</c>. Changing its random choices
/// changes the trial of each seed, and needs a release mark (<c>ChangedIn</c>) on the scenario.</para>
/// </remarks>
internal sealed class ServiceSearch : KvSearch
{
    private readonly KvCluster _cluster;
    private readonly Action _checkMinorityAtEndStep;
    private readonly bool _leavesGap;
    private int _crashAfterSavePercent;
    private bool _checksMinority;

    public ServiceSearch(KvCluster cluster)
        : base(cluster, [.. cluster.Servers.Select(server => server.Node)], cluster.AddClients(3), cluster.History)
    {
        _cluster = cluster;
        RandomFaults.Timeout = ServiceOdds.Timeout;
        Faults.Allow(Harm.All, World.Nodes);
        cluster.DemandSaves();
        _checkMinorityAtEndStep = Steps.Passive.Define(
            "at the end, the limits with a slow or missing minority must hold", () => _checksMinority = true);

        // A starting situation for the exhaustive search, and goals that measure the coverage of the random one.
        DefineStart("two clients append to the same key", () =>
        {
            Append(Clients[0], "a", "k");
            Append(Clients[1], "b", "k");
        });
        Sometimes("a server restarts with a snapshot", point => point?.Node is { Incarnation: > 1, SnapshotSize: > 0 });
        Sometimes("a server is three instances behind another", _ =>
            cluster.Servers.Max(server => server.Max) - cluster.Servers.Min(server => server.Max) >= 3);
        Sometimes("all clients wait for an answer", _ => Clients.All(client => client.IsUp && !IsReady(client)));

        // A trial with a gap (see DrawGap) always gets the quiet ending, which checks that the gap is filled. So choose it already here.
        _leavesGap = Servers.Count >= 3 && new Dice(World.RandomFor("gap")).Chance(ServiceOdds.Gap);
        Endings.Quiet(_leavesGap ? 100 : ServiceOdds.QuietEnding, QuietAsync);
        Endings.WithoutMinority(
            ServiceOdds.EndingWithoutMinority,
            Servers,
            absent => Servers.Count - absent.Count >= cluster.Majority,
            // A call to a paused server can take very long, so only the lenient limit applies, which costs no points.
            absent => ServeDuringFaultAsync(
                absent[0].IsPaused ? Rules.LastingFaults.WithHints("no-answer") : Rules.AnswerAfterFaults.Plus(cluster.CatchUpTime)));
        if (Servers.Count >= 3)
        {
            Endings.OverBadLinks(
                ServiceOdds.EndingOverBadLinks,
                Servers,
                Durations.SlowLink,
                _ => ServeDuringFaultAsync(Rules.LastingFaults.WithHints("no-answer")));
        }

        Endings.HealthyAgain(Servers.Count == 5 ? ServiceOdds.HealthyEndingOfFive : ServiceOdds.HealthyEnding, HealthyAsync);
        Scale.Allow(Dimensions.All, ServiceOdds.Large);
    }

    protected override void Draw()
    {
        DrawInput();
        DrawLargeRound();
        if (Scale.Drawn == Dimensions.None && Servers.Count >= 3 && Dice.Chance(ServiceOdds.ManyKeys))
            DrawManyKeys();
        for (var rounds = Dice.Between(1, ServiceOdds.RoundsMax); rounds > 0; rounds--)
        {
            DrawStyle();
            // Faults are more likely at the pivot than at other nodes.
            (RandomFaults.Pivot, _crashAfterSavePercent) = (Dice.Pick(Servers), Dice.Pick(ServiceOdds.CrashAfterSave));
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
            if (Dice.Chance(ServiceOdds.RestartAfterRound))
                Restart();
            DrawRecovery(ServiceOdds.Recovery);
            if (Dice.Chance(ServiceOdds.Retry))
                DrawRetry(Dice.OneOf(Restart, Restart, Restart, Partition));
        }

        if (_leavesGap)
            DrawGap();
        if (Dice.Chance(ServiceOdds.EndingWithMinorityLimits))
            _checkMinorityAtEndStep();
    }

    protected override async Task FinishAsync()
    {
        _cluster.History.Check(SequentialModel.Kv);
        Repair();
        await _cluster.ReturnAsync(Operations);
        // Each server has its own copy of the data, so read all keys from each of them.
        _cluster.PatienceRule = Rules.AnswerAfterFaults.Plus(_cluster.CatchUpTime);
        foreach (var server in Servers)
        {
            Clients[0].ReachOnly(server);
            await ReadAllAsync();
        }

        _cluster.History.Check(SequentialModel.Kv);
        if (!_checksMinority || Servers.Count < 3)
            return;
        await CalmDownAsync();
        await ServiceLimits.CheckMinorityAsync(_cluster, Clients[0]);
        _cluster.History.Check(SequentialModel.Kv);
    }

    // Sometimes crashes a node right after a save. This finds state that is split over two saves, and is inconsistent between them.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point is { What: "save", Message: null } && Dice.Chance(_crashAfterSavePercent))
        {
            _crashAfterSavePercent /= Dice.Pick(ServiceOdds.CrashDivisors);
            Faults.Crash(point.Node, TimeSpan.Zero);
        }
    }

    // In a trial that was chosen to be large, puts the long time or the many operations between a request and its retry, perhaps while one
    // server is cut off. Or cuts all servers off from each other, so that an operation is blocked for the long time.
    private void DrawLargeRound()
    {
        if (Scale.Drawn is not (Dimensions.Durations or Dimensions.Repetitions))
            return;
        var isSplit = Servers.Count >= 3 && Dice.Chance(ServiceOdds.SplitInLargeRound);
        var hasNoMajority = isSplit && Scale.Drawn == Dimensions.Durations;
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

        DrawRecovery(100);
    }

    // A server misses many writes, and must catch up during the faults of the first round.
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

    // Leaves a gap in a server's log: it misses one operation, and hears of the next one. The server must never have restarted, because the
    // quiet ending checks only such servers.
    private void DrawGap()
    {
        if (Dice.Shuffled(Servers).FirstOrDefault(server => server.Incarnation == 1) is not { } absent)
            return;
        DrawNothingAtPoints();
        DrawRecovery(100);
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
    // servers. Of the plan's clients, it uses only the first: faults may have left the clients at different servers, and an operation can
    // be slow if it goes to another server than the previous one.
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
        if (Dice.Chance(ServiceOdds.WaitBeforeRestart))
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

    // Finds servers that learn decisions only when a client asks, and proposers that never stop.
    public const int QuietEnding = 6;
    public const int Gap = 8;

    // Finds servers and clients that wait for a server that stays unreachable, or whose links stay bad.
    public const int EndingWithoutMinority = 20;
    public const int EndingOverBadLinks = 6;
    public const int EndingWithMinorityLimits = 6;

    // Finds backoff that is never reset, and memory that is no longer freed after a fault.
    public const int HealthyEnding = 6;

    // The limits for ten clients apply only to five servers. Few trials have five, so more of those get this ending.
    public const int HealthyEndingOfFive = 20;

    // Finds duplicate detection that expires or overflows, and servers that catch up on only some of many operations.
    public const int Large = 12;
    public const int SplitInLargeRound = 40;

    // Finds servers that catch up in batches, and go wrong if a batch is lost, late or repeated.
    public const int ManyKeys = 1;
    public const int ManyKeysMax = 110;

    // Finds incomplete snapshots. The wait gives the servers time to take a snapshot before they restart.
    public const int RestartAfterRound = 30;
    public const int WaitBeforeRestart = 60;

    // Finds duplicate detection that doesn't survive a restart, or that works only at the server which got the first request.
    public const int Retry = 25;

    // The chance that a node's faults end with the round. Otherwise they last into the next round.
    public const int Recovery = 80;

    // Finds snapshots and Paxos instances that are saved separately. Each round picks a chance of a crash after a save, and each such crash
    // divides that chance by one of the divisors.
    public static readonly int[] CrashAfterSave = [0, 0, 0, 12];
    public static readonly int[] CrashDivisors = [1, 1, 2];

    // The time for which a typical client waits for a server. The durations of faults and waits are chosen around it.
    public static readonly TimeSpan Timeout = 500.Milliseconds();
}
