namespace Labs.PaxosLab.Tests;

/// <summary>The search in part C. The clocks run, and servers and clients can have faults of all kinds.</summary>
/// <remarks>Progress is demanded only at the end.</remarks>
internal sealed class ServiceSearch : KvSearch
{
    private readonly KvCluster _cluster;
    private readonly Action _checkMinorityAtEnd;
    private int _crashPercent;
    private bool _checksMinority;

    public ServiceSearch(KvCluster cluster)
        : base(cluster, [.. cluster.Servers.Select(server => server.Node)], cluster.AddClients(3), cluster.History)
    {
        _cluster = cluster;
        RandomFaults.Timeout = 500.Milliseconds();
        Faults.Allow(Harm.All, World.Nodes);
        cluster.DecisionLog.DemandSaves(cluster.Servers);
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

        // There is no quiet ending: the usual one first waits for the operations under way, and the handout promises nothing else
        // without a new operation.
        Endings.WithoutMinority(
            ServiceOdds.EndingWithoutMinority,
            Servers,
            away => Servers.Count - away.Count >= cluster.Majority,
            away => ServeAsync(away[0].IsPaused ? Rules.LastingFaults.WithHints("no-answer") : Rules.AnswerAfterFaults));
        if (Servers.Count >= 3)
        {
            Endings.OverBadLinks(
                ServiceOdds.EndingOverBadLinks, Servers, Durations.SlowLink, _ => ServeAsync(Rules.LastingFaults.WithHints("no-answer")));
        }

        Endings.HealthyAgain(ServiceOdds.HealthyEnding, HealthyAsync);
        Scale.Allow(Dimensions.All, ServiceOdds.Large);
    }

    protected override void Draw()
    {
        DrawInput();
        DrawLateRetry();
        for (var rounds = Dice.Between(1, 3); rounds > 0; rounds--)
        {
            DrawStyle();
            (RandomFaults.Pivot, _crashPercent) = (Dice.Pick(Servers), Dice.Pick(ServiceOdds.CrashAfterSave));
            List<Action> moves = [DrawOperation, DrawOperation, DrawOperation, DrawWait, .. Dice.SomeOf<Action>(
                DrawOperation,
                Partition,
                Partition,
                Restart,
                RedirectClient,
                DrawClientFault,
                () => RandomFaults.HarmNode(Dice.Pick(Servers)),
                () => DrawOldMessages(Dice.Pick(Servers)),
                () => DrawSlowLink(Dice.Pick(Servers), Dice.Pick(Servers)))];
            for (var left = Dice.Between(4, 12); left > 0; left--)
                Dice.Pick(moves)();
            if (Dice.Chance(ServiceOdds.RestartAfterRound))
                Restart();
            DrawRecovery(ServiceOdds.Recovery);
            if (Dice.Chance(ServiceOdds.Retry))
                DrawRetry(Dice.OneOf(Restart, Restart, Restart, Partition));
        }

        if (Dice.Chance(ServiceOdds.EndingWithMinorityLimits))
            _checkMinorityAtEnd();
    }

    protected override async Task FinishAsync()
    {
        _cluster.History.Check(SequentialModel.Kv);
        Repair();
        await _cluster.ReturnAsync(Operations);
        // Each server has its own copy, so each must answer once.
        _cluster.PatienceRule = Rules.AnswerAfterFaults;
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
            _crashPercent /= Dice.OneOf(1, 1, 2);
            Faults.Crash(point.Node, TimeSpan.Zero);
        }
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

    // Only one client works. Faults may have spread the clerks over the servers, and a change of the server can be slow.
    private async Task HealthyAsync()
    {
        await CalmDownAsync();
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

    // A client must use another server.
    private void RedirectClient() => Faults.Separate([Dice.Pick(Clients).Node], Dice.Shuffled(Servers)[1..], RandomFaults.Duration());
}

/// <summary>The probabilities with which <see cref="ServiceSearch"/> draws, in percent.</summary>
internal static class ServiceOdds
{
    // Servers and clerks that wait for a server that stays away, or whose links stay bad.
    public const int EndingWithoutMinority = 20;
    public const int EndingOverBadLinks = 6;
    public const int EndingWithMinorityLimits = 6;

    // Pauses that never shrink, and memory that a fault keeps from being freed.
    public const int HealthyEnding = 6;

    // Filters for duplicates that expire or overflow, and servers that catch up on only some of many operations.
    public const int Large = 12;

    // Snapshots that lack something. A wait lets the servers take one first.
    public const int RestartAfterRound = 30;
    public const int WaitBeforeRestart = 60;

    // Filters for duplicates that a restart or another server doesn't have.
    public const int Retry = 25;

    // The other faults last into the next round.
    public const int Recovery = 80;

    // Snapshots and instances that are saved separately. Each round draws one of these values.
    public static readonly int[] CrashAfterSave = [0, 0, 0, 12];
}
