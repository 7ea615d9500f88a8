namespace Labs.PaxosLab.Tests;

/// <summary>The search in part C. The clocks run, and servers and clients can have faults of all kinds.</summary>
/// <remarks>Progress is demanded only at the end.</remarks>
internal sealed class ServiceSearch : KvSearch
{
    private readonly KvCluster _cluster;
    private readonly Action _checkMinorityAtEnd;
    private readonly bool _leavesGap;
    private int _crashPercent;
    private bool _checksMinority;

    public ServiceSearch(KvCluster cluster)
        : base(cluster, [.. cluster.Servers.Select(server => server.Node)], cluster.AddClients(3), cluster.History)
    {
        _cluster = cluster;
        RandomFaults.Timeout = ServiceOdds.Timeout;
        Faults.Allow(Harm.All, World.Nodes);
        cluster.DemandSaves();
        _checkMinorityAtEnd = Steps.Passive.Define(
            "at the end, the limits with a slow or missing minority must hold", () => _checksMinority = true);

        DefineStart("two clients append to the same key", () =>
        {
            Append(Clients[0], "a", "k");
            Append(Clients[1], "b", "k");
        });
        Sometimes("a server restarts with a snapshot", point => point?.Node is { Incarnation: > 1, SnapshotSize: > 0 });
        Sometimes("a server is three instances behind another", _ =>
            cluster.Servers.Max(server => server.Max) - cluster.Servers.Min(server => server.Max) >= 3);
        Sometimes("all clients wait for an answer", _ => Clients.All(client => client.IsUp && !IsReady(client)));

        _leavesGap = Servers.Count >= 3 && new Dice(World.RandomFor("gap")).Chance(ServiceOdds.Gap);
        Endings.Quiet(_leavesGap ? 100 : ServiceOdds.QuietEnding, QuietAsync);
        Endings.WithoutMinority(
            ServiceOdds.EndingWithoutMinority,
            Servers,
            away => Servers.Count - away.Count >= cluster.Majority,
            away => ServeAsync(
                away[0].IsPaused ? Rules.LastingFaults.WithHints("no-answer") : Rules.AnswerAfterFaults.Plus(cluster.CatchUpTime)));
        if (Servers.Count >= 3)
        {
            Endings.OverBadLinks(
                ServiceOdds.EndingOverBadLinks, Servers, Durations.SlowLink, _ => ServeAsync(Rules.LastingFaults.WithHints("no-answer")));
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
            (RandomFaults.Pivot, _crashPercent) = (Dice.Pick(Servers), Dice.Pick(ServiceOdds.CrashAfterSave));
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
            _checkMinorityAtEnd();
    }

    protected override async Task FinishAsync()
    {
        _cluster.History.Check(SequentialModel.Kv);
        Repair();
        await _cluster.ReturnAsync(Operations);
        // Each server has its own copy, so each must answer once.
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

    // The moment after a save is the one that a restart can get wrong.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point is { What: "save", Message: null } && Dice.Chance(_crashPercent))
        {
            _crashPercent /= Dice.Pick(ServiceOdds.CrashDivisors);
            Faults.Crash(point.Node, TimeSpan.Zero);
        }
    }

    // The long time or the many operations come before a retry, perhaps while a server misses them. Or an operation waits for that long.
    private void DrawLargeRound()
    {
        if (Scale.Drawn is not (Dimensions.Durations or Dimensions.Repetitions))
            return;
        var isSplit = Servers.Count >= 3 && Dice.Chance(ServiceOdds.SplitInLargeRound);
        var isBlocked = isSplit && Scale.Drawn == Dimensions.Durations;
        foreach (var server in Dice.Shuffled(Servers).Take(isBlocked ? Servers.Count - 1 : isSplit ? 1 : 0))
            Faults.Separate([server], Servers, SearchFaults.Forever);
        if (isBlocked)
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
        Scale.DrawFill(ServiceOdds.ManyKeysMax);
        Faults.Recover(absent);
    }

    // A server that has never restarted misses one operation, and hears of the next one.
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

    private async Task QuietAsync()
    {
        await _cluster.ReturnAsync(Operations);
        await _cluster.PassAsync(Durations.CalmDown);
        await ServiceLimits.CheckIdleServersLearnAsync(_cluster);
        await ServiceLimits.CheckIdleCallsAsync(_cluster);
    }

    private async Task ServeAsync(TimeRule rule)
    {
        await _cluster.WithinAsync(rule, "the pending operations while a fault stays", "all clients", Operations);
        _cluster.PatienceRule = rule;
        await Clients[1].AppendAsync("k", "last;");
        await Clients[2].GetAsync("k");
        _cluster.Patience = null;
    }

    private async Task CalmDownAsync()
    {
        _cluster.EndFaults();
        await _cluster.PassAsync(Durations.CalmDown);
        _cluster.PatienceRule = Rules.Operation;
        await Clients[0].GetAsync("k");
    }

    // Only one of the plan's clients works. Faults may have spread the clerks over the servers, and a change of the server can be slow.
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

    private void Restart()
    {
        if (Dice.Chance(ServiceOdds.WaitBeforeRestart))
            DrawWait();
        foreach (var server in Dice.Shuffled(Servers).Take(Dice.OneOf(1, Servers.Count)))
            Faults.Crash(server, TimeSpan.Zero);
    }
}

/// <summary>The probabilities with which <see cref="ServiceSearch"/> draws, in percent unless the name says otherwise.</summary>
internal static class ServiceOdds
{
    public const int RoundsMax = 3;
    public const int MovesMin = 4;
    public const int MovesMax = 12;

    // Each other move has the weight 1.
    public const int OperationWeight = 3;

    // Servers that learn only when a client asks, and proposers that never stop.
    public const int QuietEnding = 6;
    public const int Gap = 8;

    // Servers and clerks that wait for a server that stays away, or whose links stay bad.
    public const int EndingWithoutMinority = 20;
    public const int EndingOverBadLinks = 6;
    public const int EndingWithMinorityLimits = 6;

    // Pauses that never shrink, and memory that a fault keeps from being freed.
    public const int HealthyEnding = 6;

    // The limits for ten clients need five servers, which few trials have.
    public const int HealthyEndingOfFive = 20;

    // Filters for duplicates that expire or overflow, and servers that catch up on only some of many operations.
    public const int Large = 12;
    public const int SplitInLargeRound = 40;

    // Servers that catch up in batches, of which one is lost, late or repeated.
    public const int ManyKeys = 1;
    public const int ManyKeysMax = 110;

    // Snapshots that lack something. A wait lets the servers take one first.
    public const int RestartAfterRound = 30;
    public const int WaitBeforeRestart = 60;

    // Filters for duplicates that a restart or another server doesn't have.
    public const int Retry = 25;

    // The other faults last into the next round.
    public const int Recovery = 80;

    // Snapshots and instances that are saved separately. Each round draws one of these values, and each crash may lower it.
    public static readonly int[] CrashAfterSave = [0, 0, 0, 12];
    public static readonly int[] CrashDivisors = [1, 1, 2];

    // Faults and waits last about as long as a usual clerk waits for a server.
    public static readonly TimeSpan Timeout = 500.Milliseconds();
}
