namespace Labs.KvRaftLab.Tests;

/// <summary>The faults of this lab's searches. <see cref="MachineSearch"/> and <see cref="ServiceSearch"/> add the work.</summary>
/// <remarks>The clocks run, and keep their bound on drift, so a solution may rely on it. Answers are demanded only at the end of
/// the run, but <see cref="MachineSearch"/> checks all the time that a deposed leader releases its callers.</remarks>
internal abstract class GroupSearch : PlanSearch
{
    // No link is slower, because its messages are still under way when all faults end.
    private static readonly TimeSpan SlowMessage = 2500.Milliseconds();

    // Most elections are over by then.
    private static readonly TimeSpan Election = 1500.Milliseconds();

    private readonly ServiceCluster _cluster;
    private readonly Action<SimulatedNode, TimeSpan> _slowDown;
    private readonly Action<TimeSpan> _waitForAnswers;
    private readonly Action _restartAll;
    private readonly List<SimulatedNode> _slowReceivers = [];

    // The server that owns the cut of the last Connect. The cut ends when this server recovers.
    private Server? _separated;
    private (int Race, int Deposition, int AskOldLeader) _percent;

    // The leader that has lost its majority during the current move, and the servers that have left it.
    private (Server Leader, IReadOnlyList<Server> Others)? _split;

    protected GroupSearch(ServiceCluster cluster)
        : base(cluster)
    {
        (_cluster, Servers, Connected) = (cluster, cluster.Servers, cluster.Servers);
        Faults.Allow(Harm.All, World.Nodes);
        Connect = Steps.Define("only {} are connected, until they have a leader", StepWord.ListOf(StepWord.OneOf(Servers)), DoConnect);
        _slowDown = Steps.Passive.Define(
            "from now on, messages from the servers to {} take up to {}", StepWord.OneOf(World.Nodes), StepWord.Time, SlowDown);
        // Only saved plans have this step.
        Steps.Define("all nodes sleep for {}", StepWord.Time, Sleep);
        _waitForAnswers = Steps.Passive.Define(
            "wait up to {} for the answers", StepWord.Time, time => Time.WaitUntil(time, () => IsAllAnswered));
        _restartAll = Steps.Define(
            "all servers restart", () => Servers.ToList().ForEach(server => Faults.Crash(server.Node, TimeSpan.Zero)));
        Endings.WithoutMinority(
            Odds.WithoutMinority,
            [.. Servers.Select(server => server.Node)],
            away => Servers.Count - away.Count >= cluster.Majority,
            away => WorksWithAsync([.. Servers.Where(server => !away.Contains(server.Node))]));
        Sometimes("two servers believe that they lead", _ => Leaders.Count > 1);
        if (cluster.LogLimit < long.MaxValue)
            Sometimes("a server that has a snapshot is down", _ => Servers.Any(server => server is { IsUp: false, Snapshots: > 0 }));
    }

    protected IReadOnlyList<Server> Servers { get; }

    /// <summary>The step that separates some servers from the others, in place of the last such step, and ends their other faults. If they
    /// are a majority, it waits until one of them leads.</summary>
    protected Action<IReadOnlyList<Server>> Connect { get; }

    /// <summary>The servers of the last <see cref="Connect"/>; at first, all.</summary>
    protected IReadOnlyList<Server> Connected { get; private set; }

    /// <summary>The servers that believe that they lead, the newest one last.</summary>
    protected List<Server> Leaders => [.. Servers.Where(server => server.Leads).OrderBy(server => server.Term)];

    /// <summary>Whether no caller waits for an answer.</summary>
    protected abstract bool IsAllAnswered { get; }

    protected sealed override void Draw()
    {
        DrawOpening();
        if (Scale.Drawn == Dimensions.None && Dice.Chance(Odds.Filled))
            Fill();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            List<Action> moves = [DrawWork, DrawWork, DrawWork, DrawWork, DrawWork, WaitForAnswers, .. Dice.SomeOf<Action>(
                Depose, Depose, Depose, Heal, Heal, Wait, WaitForAnswers, HarmAny, HarmLeader, Slow, DeliverOld, Sleep, Restart)];
            for (int left = Dice.Between(Odds.MovesMin, Odds.MovesMax); left > 0; left--)
            {
                Dice.Pick(moves)();
                if (_split is var (leader, others) && Dice.Chance(_percent.AskOldLeader))
                    AskOldLeader(leader, others);
                _split = null;
            }

            while (Faults.InForce.ToList() is { Count: > 0 } faults && Dice.Chance(Odds.Recovery))
                Faults.Recover(Dice.Pick(faults).Node);
        }

        if (Dice.Chance(_cluster.LogLimit < long.MaxValue ? Odds.RestartOftenWithSnapshots : Odds.RestartOften))
            RestartOften();

        void Depose() => Split(Dice.Chance(Odds.DeposeLeader) && Leaders is [.., var leader] ? leader : Dice.Pick(Servers));

        void Heal() => Connect(Servers);

        void Wait() => Time.Wait(Dice.Between(1, Dice.Pick(Odds.WaitMillisecondsMax)).Milliseconds());

        void WaitForAnswers() => WaitForAnswersUpTo(Dice.Pick(Odds.AnswerMilliseconds).Milliseconds());

        void HarmAny() => RandomFaults.HarmNode();

        void HarmLeader() => RandomFaults.HarmNode(Leaders.LastOrDefault()?.Node);

        void Slow() => _slowDown(
            Dice.Chance(Odds.SlowLinksToLeader) && Leaders is [.., var leader] ? leader.Node : Dice.Pick(World.Nodes),
            Dice.Pick(Odds.LinkMilliseconds).Milliseconds());

        void Sleep() => Scale.DrawSleep(World.Nodes, Odds.SleepSecondsMax.Seconds());

        void Restart()
        {
            if (Dice.Chance(Odds.RestartAll))
                _restartAll();
            else
                Faults.Crash(Dice.Pick(World.Nodes), TimeSpan.Zero);
        }
    }

    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.IsIdle)
            return;
        if (Dice.Chance(_percent.Race))
        {
            if (Messages.Held.Count > 0 && Dice.Chance(Odds.RaceWithHeldMessage))
                Messages.Deliver(Dice.Pick(Messages.Held));
            else
                DrawWork();
        }
        else if (_split is null && !IsAllAnswered
            && Dice.Chance(_percent.Deposition * (IsReplyToServer(point) ? Odds.DepositionAtReplyFactor : 1))
            && Leaders is [.., var leader])
        {
            Split(leader);
        }

        // The leader has lost its majority in the middle of its work. The last replies of its followers may still arrive, much later.
        if (point.Message is { IsReply: true, IsHeld: false } reply && reply.To == _split?.Leader.Node && Dice.Chance(Odds.HoldLastReplies))
            Messages.Hold(SearchFaults.Forever);
    }

    protected virtual void DrawStyle()
    {
        RandomFaults.DrawStyle();
        RandomFaults.Timeout = Dice.Pick(Odds.TimeoutMilliseconds).Milliseconds();
        RandomFaults.PerMille = Dice.Pick(Odds.FaultsPerMille);
        RandomFaults.Pivot = Dice.Pick(World.Nodes);
        if (_cluster.LogLimit < long.MaxValue && Dice.Chance(Odds.OnlyCrashesWithSnapshots))
            (RandomFaults.Harms, RandomFaults.Left) = ([Harm.Crash], Odds.CrashesMax);
        _percent = (Dice.Pick(Odds.Races), Dice.Pick(Odds.Depositions), Dice.Pick(Odds.AskOldLeader));
    }

    /// <summary>Draws the steps before the first fault, if any.</summary>
    protected virtual void DrawOpening()
    {
    }

    /// <summary>Draws a step that makes the state grow each time that it is repeated with new texts.</summary>
    protected abstract void DrawGrowth(Server leader);

    /// <summary>Demands an answer from a majority, while the other servers stay away.</summary>
    protected abstract Task WorksWithAsync(IReadOnlyList<Server> majority);

    /// <summary>Draws a step of a caller.</summary>
    protected abstract void DrawWork();

    /// <summary>Draws work that changes the state.</summary>
    protected virtual void DrawChange() => DrawWork();

    /// <summary>Draws the work between two of many restarts.</summary>
    protected virtual void DrawChangeAfterRestart() => DrawChange();

    /// <summary>Draws work whose answer depends on the last <see cref="DrawChange"/>.</summary>
    protected virtual void DrawQuestion() => DrawWork();

    /// <summary>The step that lets time pass until no caller waits, or the time is over.</summary>
    protected void WaitForAnswersUpTo(TimeSpan time)
    {
        if (!IsAllAnswered)
            _waitForAnswers(time);
    }

    /// <summary>Ends all faults, including slow links.</summary>
    protected void EndFaults()
    {
        Repair();
        _cluster.EndFaults();
    }

    /// <summary>Makes the plan's slow links fast again, but keeps the cuts and crashes of an ending.</summary>
    protected void EndSlowLinks()
    {
        foreach (var receiver in _slowReceivers.Distinct())
        {
            foreach (var server in Servers.Where(server => server.Node != receiver))
                _cluster.Network.SetLatency(server.Node, receiver, TimeSpan.Zero, 1.Milliseconds());
        }
    }

    // A minority misses many commands, and must catch up during the faults of the first round.
    private void Fill()
    {
        if (Leaders is not [var leader])
            return;
        Connect([leader, .. Dice.Shuffled(_cluster.Except(leader)).Take(_cluster.Majority - 1)]);
        DrawGrowth(leader);
        Scale.DrawFill(Odds.FillMax);
        Connect(Servers);
    }

    // No server runs for long between two restarts, so a counter that begins at each start stays small.
    private void RestartOften()
    {
        RandomFaults.PerMille = 0;
        _percent = default;
        for (int left = Dice.Between(Odds.RestartsMin, Odds.RestartsMax); left > 0; left--)
        {
            _restartAll();
            Connect(Servers);
            DrawChangeAfterRestart();
            WaitForAnswersUpTo(Odds.AnswerAfterRestartMilliseconds.Milliseconds());
        }
    }

    private bool IsReplyToServer(SearchPoint point) =>
        point.Message is { IsReply: true } && Servers.Any(server => server.Node == point.Node);

    private void Split(Server outsider)
    {
        List<Server> others =
            [.. Dice.Shuffled(Servers).OrderBy(server => server == outsider).Take(_cluster.Majority).OrderBy(server => server.Id)];
        _split = (outsider, others);
        Connect(others);
    }

    // The other servers change the state. Then callers ask, and may still reach the old leader, before and after its held replies arrive.
    private void AskOldLeader(Server leader, IReadOnlyList<Server> others)
    {
        var style = (_percent, RandomFaults.PerMille);
        (_percent, RandomFaults.PerMille) = (default, 0);
        Connect(others);
        DrawChange();
        WaitForAnswersUpTo(1.Seconds());
        for (int left = Dice.Between(0, Odds.QuestionsMax); left > 0; left--)
            DrawQuestion();
        Faults.Recover(leader.Node);
        Time.Wait(1.Milliseconds());
        for (int left = Dice.Between(1, Odds.QuestionsMax); left > 0; left--)
            DrawQuestion();

        (_percent, RandomFaults.PerMille) = style;
    }

    private void DoConnect(IReadOnlyList<Server> group)
    {
        foreach (var server in _separated is null ? group : group.Append(_separated))
            Faults.Recover(server.Node);
        var others = _cluster.Except(group);
        (Connected, _separated) = (group, group.Count > 0 && others.Count > 0 ? group[0] : null);
        if (_separated is not null)
            Faults.Separate([.. group.Select(server => server.Node)], [.. others.Select(server => server.Node)], SearchFaults.Forever);
        for (var end = World.Now + Election; group.Count >= _cluster.Majority && World.Now < end && !HasLeader();)
        {
            // At a point, no time passes.
            var before = World.Now;
            Time.Wait(10.Milliseconds());
            if (World.Now == before)
                return;
        }

        bool HasLeader() => group.Max(server => server.Term) is var term && group.Any(server => server.Leads && server.Term == term);
    }

    private void SlowDown(SimulatedNode receiver, TimeSpan time)
    {
        _slowReceivers.Add(receiver);
        foreach (var server in Servers.Where(server => server.Node != receiver && time > TimeSpan.Zero && time <= SlowMessage))
            _cluster.Network.SetLatency(server.Node, receiver, time / 2, time);
    }

    // Much time passes without the cost of heartbeats.
    private void Sleep(TimeSpan time)
    {
        foreach (var node in World.Nodes)
            Faults.Pause(node, time);
        Time.Wait(time + 10.Milliseconds());
    }

    private void DeliverOld()
    {
        var receiver = Dice.Chance(Odds.OldMessageToLeader) && Leaders is [.., var leader] ? leader : Dice.Pick(Servers);
        if (RandomFaults.OldMessage(receiver.Node, Odds.OldMessagesMax) is { } old)
            Messages.Deliver(old);
    }
}
