namespace Labs.KvRaftLab.Tests;

/// <summary>Tests a replicated service with random crashes, partitions and delays, many of them aimed at replacing a leader while its
/// callers wait.</summary>
/// <remarks>
/// <para>This class injects the faults. <see cref="MachineSearch"/> and <see cref="ServiceSearch"/> add the callers' work and the final
/// checks. Clocks stay within their bound on drift throughout, so a solution may rely on that bound.</para>
/// <para>To <i>draw</i> is to choose a step, such as a crash or a wait, at random and run it at once. The steps are recorded as text in the
/// trial's <i>plan</i>, so that a failure can be replayed. A step can be interrupted at a <i>point</i>: just before a message arrives, or
/// just after a node has sent or saved something. A trial goes like this:</para>
/// <list type="number">
/// <item><see cref="Draw"/> draws one step after another. Say that a caller begins a put, and the test waits for the answer.</item>
/// <item>That wait runs the simulation, which calls <see cref="DrawAt"/> at each point. Say that it cuts off the leader just before a
/// follower's reply arrives, and holds that reply back.</item>
/// <item>Back in <see cref="Draw"/>, <see cref="AskOldLeader"/> may then try to get a stale answer from that leader.</item>
/// <item>After the plan, the subclass's <c>FinishAsync</c> ends all faults and demands answers.</item>
/// </list>
/// <para>A replay runs only the recorded steps, and not the code that drew them. So that code may change the world only through steps: the
/// delegates from <c>Steps.Define</c>, and the calls of <c>Faults</c>, <c>RandomFaults</c>, <c>Messages</c>, <c>Time</c> and <c>Scale</c>.
/// A step itself must not use <c>Dice</c>. Saved plans depend on each step's text and effect, so change neither. <see cref="Odds"/> has the
/// probabilities (a single number is a percentage unless it says otherwise), and says how to check a change.</para>
/// </remarks>
internal abstract class GroupSearch : PlanSearch
{
    // The limit for a slow link. Messages that are already on such a link stay late even after all faults have ended.
    private static readonly TimeSpan LatencyMax = 2500.Milliseconds();

    // How long Connect waits for a leader. Most elections are over by then.
    private static readonly TimeSpan ElectionWaitMax = 1500.Milliseconds();

    private readonly ServiceCluster _cluster;
    private readonly Action<SimulatedNode, TimeSpan> _slowDownStep;
    private readonly Action<TimeSpan> _waitForAnswersStep;
    private readonly Action _restartAllStep;
    private readonly List<SimulatedNode> _slowReceivers = [];

    // Faults.Recover(node) ends only the faults that this node owns, and a partition is owned by the first node that it names. For the last
    // Connect, that is the group's first server, so recovering a server outside the group leaves the partition. Null if there is none.
    private Server? _cutOwner;

    // This round's chances, in percent:
    // - Race: that new work begins at a point, or that a held message is delivered there.
    // - CutOffLeader: that the leader is cut off at a point.
    // - AskOldLeader: that the test tries to get a stale answer from a server that it has just cut off.
    private (int Race, int CutOffLeader, int AskOldLeader) _percents;

    // The server, usually the leader, that was cut off during the current move of Draw, and the majority on the other side; otherwise null.
    // DrawAt may set this in the middle of any move, so Draw reads it after each one.
    private (Server Leader, IReadOnlyList<Server> Others)? _split;

    protected GroupSearch(ServiceCluster cluster)
        : base(cluster)
    {
        (_cluster, Servers, LastConnected) = (cluster, cluster.Servers, cluster.Servers);
        Faults.Allow(Harm.All, World.Nodes);
        // Define takes a step's text, the type of the argument for each {}, and the step's code. Use Passive for a wait or a setting. It
        // only labels the step for pictures and quizzes, and doesn't affect the run.
        Connect = Steps.Define("only {} are connected, until they have a leader", StepWord.ListOf(StepWord.OneOf(Servers)), DoConnect);
        _slowDownStep = Steps.Passive.Define(
            "from now on, messages from the servers to {} take up to {}", StepWord.OneOf(World.Nodes), StepWord.Time, SlowDown);
        // No new plan has this step. It is defined so that plans saved by earlier releases can be replayed.
        Steps.Define("all nodes sleep for {}", StepWord.Time, PauseAllNodes);
        _waitForAnswersStep = Steps.Passive.Define(
            "wait up to {} for the answers", StepWord.Time, time => Time.WaitUntil(time, () => IsAllAnswered));
        _restartAllStep = Steps.Define(
            "all servers restart", () => Servers.ToList().ForEach(server => Faults.Crash(server.Node, TimeSpan.Zero)));
        // Some trials get an extra check after the plan: the service must answer while a minority of the servers ("away") stays down,
        // paused or cut off.
        Endings.WithoutMinority(
            percent: Odds.WithoutMinority,
            nodes: [.. Servers.Select(server => server.Node)],
            canSpare: away => Servers.Count - away.Count >= cluster.Majority,
            check: away => DemandProgressAsync([.. Servers.Where(server => !away.Contains(server.Node))]));
        // A call of Sometimes declares a coverage goal: a situation that some trials should reach. LogLimit is long.MaxValue if snapshots
        // are off.
        Sometimes("two servers believe that they lead", _ => Leaders.Count > 1);
        if (cluster.LogLimit < long.MaxValue)
            Sometimes("a server that has a snapshot is down", _ => Servers.Any(server => server is { IsUp: false, Snapshots: > 0 }));
    }

    protected IReadOnlyList<Server> Servers { get; }

    /// <summary>The step that partitions the given servers from the rest, and ends their crashes and pauses.</summary>
    /// <remarks>It replaces the partition of the previous such step, so passing all servers heals that partition. If the given servers are
    /// a majority, the step waits a while for one of them to lead.</remarks>
    protected Action<IReadOnlyList<Server>> Connect { get; }

    /// <summary>The servers that were passed to the last <see cref="Connect"/>; at first, all servers.</summary>
    /// <remarks>It outlasts <see cref="EndFaults"/>, so that a final check can restore the plan's last partition.</remarks>
    protected IReadOnlyList<Server> LastConnected { get; private set; }

    /// <summary>The servers that believe that they lead, ordered by term, so that the newest leader is last.</summary>
    protected List<Server> Leaders => [.. Servers.Where(server => server.Leads).OrderBy(server => server.Term)];

    /// <summary>Whether no caller waits for an answer.</summary>
    protected abstract bool IsAllAnswered { get; }

    // A plan has a few rounds of "moves", each of which draws one or more steps. As in swarm testing, each round has its own probabilities
    // (its "style"), and only a random subset of the kinds of fault.
    protected sealed override void Draw()
    {
        DrawOpening();
        // The framework turns a few trials into stress tests, and None means that this isn't one. Only ordinary trials get a long log.
        if (Scale.Drawn == Dimensions.None && Dice.Chance(Odds.FillLogPercent))
            FillLog();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            // A move that is listed several times is more likely. SomeOf picks a random subset.
            List<Action> moves = [DrawWork, DrawWork, DrawWork, DrawWork, DrawWork, WaitForAnswers, .. Dice.SomeOf<Action>(
                CutOffServer, CutOffServer, CutOffServer, Heal, Heal, Wait, WaitForAnswers, HarmAny, HarmLeader, SlowLinks,
                DeliverOldMessage, Sleep, Restart)];
            for (int left = Dice.Between(Odds.MovesMin, Odds.MovesMax); left > 0; left--)
            {
                Dice.Pick(moves)();
                if (_split is var (leader, others) && Dice.Chance(_percents.AskOldLeader))
                    AskOldLeader(leader, others);
                _split = null;
            }

            // Recover ends a node's crash, pause and cuts, and delivers the held messages of its calls.
            while (Faults.InForce.ToList() is { Count: > 0 } faults && Dice.Chance(Odds.Recovery))
                Faults.Recover(Dice.Pick(faults).Node);
        }

        if (Dice.Chance(_cluster.LogLimit < long.MaxValue ? Odds.SnapshotRestartSeriesPercent : Odds.RestartSeriesPercent))
            RestartOften();

        void CutOffServer() =>
            CutOff(Dice.Chance(Odds.SplitAtLeaderPercent) && Leaders is [.., var leader] ? leader : Dice.Pick(Servers));

        void Heal() => Connect(Servers);

        void Wait() => Time.Wait(Dice.Between(1, Dice.Pick(Odds.WaitMillisecondsMax)).Milliseconds());

        void WaitForAnswers() => WaitForAnswersUpTo(Dice.Pick(Odds.AnswerMilliseconds).Milliseconds());

        // HarmNode injects a random fault of a node, its links or its clock. Without a node, it picks one.
        void HarmAny() => RandomFaults.HarmNode();

        void HarmLeader() => RandomFaults.HarmNode(Leaders.LastOrDefault()?.Node);

        void SlowLinks() => _slowDownStep(
            Dice.Chance(Odds.SlowLeaderPercent) && Leaders is [.., var leader] ? leader.Node : Dice.Pick(World.Nodes),
            Dice.Pick(Odds.LinkMilliseconds).Milliseconds());

        // Pauses all nodes for a random time.
        void Sleep() => Scale.DrawSleep(World.Nodes, Odds.SleepSecondsMax.Seconds());

        // A crash that lasts no time is an immediate restart.
        void Restart()
        {
            if (Dice.Chance(Odds.RestartAll))
                _restartAllStep();
            else
                Faults.Crash(Dice.Pick(World.Nodes), TimeSpan.Zero);
        }
    }

    // Runs in the middle of another step. At each point:
    // 1. The base class may inject a general fault. Nothing more happens at a heartbeat (IsIdle).
    // 2. New work or a held message may race with the work in progress. Otherwise, the leader may be cut off.
    // 3. A reply to a leader that was cut off may be held back.
    // No time passes at a point, even in a step that waits. point.Message is null after a send or a save.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.IsIdle)
            return;
        if (Dice.Chance(_percents.Race))
        {
            if (Messages.Held.Count > 0 && Dice.Chance(Odds.RaceWithHeldPercent))
                Messages.Deliver(Dice.Pick(Messages.Held));
            else
                DrawWork();
        }
        // Cut off the leader only if this move hasn't cut off a server yet, and a caller waits. Favor points with a reply to hold back.
        else if (_split is null && !IsAllAnswered
            && Dice.Chance(_percents.CutOffLeader * (IsReplyToServer(point) ? Odds.DepositionAtReplyFactor : 1))
            && Leaders is [.., var leader])
        {
            CutOff(leader);
        }

        // If the leader has been cut off during this move, hold back its followers' last replies. They then arrive much later, when the
        // leader is recovered.
        if (point.Message is { IsReply: true, IsHeld: false } reply && reply.To == _split?.Leader.Node
            && Dice.Chance(Odds.HoldLastRepliesPercent))
            Messages.Hold(SearchFaults.Forever);
    }

    /// <summary>Picks the probabilities and the durations of faults for the next round.</summary>
    protected virtual void DrawStyle()
    {
        RandomFaults.DrawStyle();
        // Faults last about as long as a solution's timeouts, and PerMille is the chance of a fault at an average point.
        RandomFaults.Timeout = Dice.Pick(Odds.FaultMilliseconds).Milliseconds();
        RandomFaults.PerMille = Dice.Pick(Odds.FaultsPerMille);
        // Faults are more likely at this node than at the others.
        RandomFaults.Pivot = Dice.Pick(World.Nodes);
        // With snapshots, some rounds limit the general faults at points to crashes, up to CrashesMax of them.
        if (_cluster.LogLimit < long.MaxValue && Dice.Chance(Odds.OnlyCrashesPercent))
            (RandomFaults.Harms, RandomFaults.Left) = ([Harm.Crash], Odds.CrashesMax);
        _percents = (Dice.Pick(Odds.RacePercents), Dice.Pick(Odds.DeposeAtPointPercents), Dice.Pick(Odds.AskOldLeaderPercents));
    }

    /// <summary>Draws the steps, if any, that come before the first round.</summary>
    protected virtual void DrawOpening()
    {
    }

    /// <summary>Draws one step that adds to the state, which <see cref="FillLog"/> repeats to get a long log and a large
    /// snapshot.</summary>
    protected abstract void DrawLogFiller(Server leader);

    /// <summary>Demands an answer from a majority, while the other servers stay down, paused or cut off.</summary>
    protected abstract Task DemandProgressAsync(IReadOnlyList<Server> majority);

    /// <summary>Draws a step in which a caller begins some work, such as a command or a get.</summary>
    protected abstract void DrawWork();

    /// <summary>Draws work that changes the state.</summary>
    protected virtual void DrawWrite() => DrawWork();

    /// <summary>Draws the work between two restarts, when all servers restart many times in a row.</summary>
    protected virtual void DrawWriteAfterRestart() => DrawWrite();

    /// <summary>Draws work whose answer depends on the last <see cref="DrawWrite"/>, so that a stale answer is noticed.</summary>
    protected virtual void DrawStaleProbe() => DrawWork();

    /// <summary>If any caller is waiting, adds a step that lets time pass until none is, or until the time is over.</summary>
    protected void WaitForAnswersUpTo(TimeSpan time)
    {
        if (!IsAllAnswered)
            _waitForAnswersStep(time);
    }

    /// <summary>Ends all faults, including slow links.</summary>
    protected void EndFaults()
    {
        // Repair ends the faults that the framework's steps have injected. The cluster then resets the network, with its slow links.
        Repair();
        _cluster.EndFaults();
    }

    /// <summary>Makes the links that the plan has slowed down fast again.</summary>
    /// <remarks>Unlike <see cref="EndFaults"/>, it keeps the cuts and crashes under which an ending demands progress.</remarks>
    protected void EndSlowLinks()
    {
        foreach (var receiver in _slowReceivers.Distinct())
        {
            // Up to 1 ms is close to the reliable network's own delay of at most 0.5 ms.
            foreach (var server in Servers.Where(server => server.Node != receiver))
                _cluster.Network.SetLatency(server.Node, receiver, TimeSpan.Zero, 1.Milliseconds());
        }
    }

    // A bare majority commits many commands. The minority misses them, and must catch up during the faults of the first round.
    private void FillLog()
    {
        if (Leaders is not [var leader])
            return;
        Connect([leader, .. Dice.Shuffled(_cluster.Except(leader)).Take(_cluster.Majority - 1)]);
        DrawLogFiller(leader);
        // Repeat the previous step up to FillCommandsMax times, with new keys and values.
        Scale.DrawFill(Odds.FillCommandsMax);
        Connect(Servers);
    }

    // Restarts all servers many times, with a little work in between, and with this class's faults at points turned off. No server runs for
    // long, so a server that counts its log's growth only from its last start never takes a snapshot.
    private void RestartOften()
    {
        RandomFaults.PerMille = 0;
        _percents = default;
        for (int left = Dice.Between(Odds.RestartsMin, Odds.RestartsMax); left > 0; left--)
        {
            _restartAllStep();
            Connect(Servers);
            DrawWriteAfterRestart();
            WaitForAnswersUpTo(Odds.AnswerAfterRestartMilliseconds.Milliseconds());
        }
    }

    private bool IsReplyToServer(SearchPoint point) =>
        point.Message is { IsReply: true } && Servers.Any(server => server.Node == point.Node);

    // Connects a random bare majority without the outsider. False sorts before true, so the outsider is last, and Take leaves it out.
    private void CutOff(Server outsider)
    {
        List<Server> others =
            [.. Dice.Shuffled(Servers).OrderBy(server => server == outsider).Take(_cluster.Majority).OrderBy(server => server.Id)];
        _split = (outsider, others);
        Connect(others);
    }

    // Provokes a stale answer:
    // 1. The majority elects a leader, and changes the state.
    // 2. Callers, who may still reach the old leader, ask about that state.
    // 3. The held replies reach the old leader, and may convince it that it still has a majority.
    // 4. Callers ask again.
    // This class injects no new faults at points meanwhile, but ServiceSearch still disturbs the clients' messages.
    private void AskOldLeader(Server leader, IReadOnlyList<Server> others)
    {
        var savedRates = (_percents, RandomFaults.PerMille);
        (_percents, RandomFaults.PerMille) = (default, 0);
        Connect(others);
        DrawWrite();
        // One second is a heuristic, not a deadline. If the write takes longer, the test just goes on.
        WaitForAnswersUpTo(1.Seconds());
        for (int left = Dice.Between(0, Odds.StaleProbesMax); left > 0; left--)
            DrawStaleProbe();
        // Deliver the held replies. The partition stays, because its owner (_cutOwner) is in the majority, and the leader is not.
        Faults.Recover(leader.Node);
        Time.Wait(1.Milliseconds());
        for (int left = Dice.Between(1, Odds.StaleProbesMax); left > 0; left--)
            DrawStaleProbe();

        (_percents, RandomFaults.PerMille) = savedRates;
    }

    // The code of the Connect step: heals the previous partition, makes the new one, and waits for an election.
    private void DoConnect(IReadOnlyList<Server> group)
    {
        foreach (var server in _cutOwner is null ? group : group.Append(_cutOwner))
            Faults.Recover(server.Node);
        var others = _cluster.Except(group);
        (LastConnected, _cutOwner) = (group, group.Count > 0 && others.Count > 0 ? group[0] : null);
        if (_cutOwner is not null)
            Faults.Separate([.. group.Select(server => server.Node)], [.. others.Select(server => server.Node)], SearchFaults.Forever);
        // Poll until the group has a leader, or the time is over. A minority can't elect one, so it doesn't wait.
        for (var end = World.Now + ElectionWaitMax; group.Count >= _cluster.Majority && World.Now < end && !HasLeader();)
        {
            // If this step runs at a point, waiting lets no time pass, and the loop would never end.
            var before = World.Now;
            Time.Wait(10.Milliseconds());
            if (World.Now == before)
                return;
        }

        // A leader of an older term doesn't count.
        bool HasLeader() => group.Max(server => server.Term) is var term && group.Any(server => server.Leads && server.Term == term);
    }

    // Slows the links from all servers to the receiver. A plan can be edited by hand, so a time outside the allowed range is ignored.
    private void SlowDown(SimulatedNode receiver, TimeSpan time)
    {
        _slowReceivers.Add(receiver);
        foreach (var server in Servers.Where(server => server.Node != receiver && time > TimeSpan.Zero && time <= LatencyMax))
            _cluster.Network.SetLatency(server.Node, receiver, time / 2, time);
    }

    // Lets much time pass without the cost of simulating heartbeats.
    private void PauseAllNodes(TimeSpan time)
    {
        foreach (var node in World.Nodes)
            Faults.Pause(node, time);
        Time.Wait(time + 10.Milliseconds());
    }

    // Delivers a duplicate of an earlier request, or a message that is being held.
    private void DeliverOldMessage()
    {
        var receiver = Dice.Chance(Odds.OldMessageToLeaderPercent) && Leaders is [.., var leader] ? leader : Dice.Pick(Servers);
        if (RandomFaults.OldMessage(receiver.Node, Odds.OldMessagesMax) is { } old)
            Messages.Deliver(old);
    }
}
