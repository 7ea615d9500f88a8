namespace Labs.EventualLab.Tests;

/// <summary>The base of this lab's randomized tests: generates a random mix of operations, waits and faults, to find changes that the
/// servers lose or merge wrongly.</summary>
/// <remarks>
/// <para>A trial runs as follows. <see cref="ReplicaOdds"/> has the probabilities.</para>
/// <list type="number">
/// <item><see cref="Draw"/> picks the trial's keys, and how frequent its faults and waits are.</item>
/// <item>The subclass runs some operations, such as puts. A fault and a wait may follow each of them.</item>
/// <item>In some trials, a <i>split</i> comes in between: one server is cut off, both sides accept changes, and it is reconnected.</item>
/// <item>The subclass ends all faults, and checks that the servers converge.</item>
/// </list>
/// <para>Each operation, wait and fault is a <i>step</i>, which is recorded as a line of text when it runs. To <i>draw</i> a step is to
/// choose it with <c>Dice</c> and run it at once. The recorded lines are the trial's <i>plan</i>.</para>
/// <para>A failed plan is replayed, and shrunk to fewer steps, without running the <c>Draw</c> methods. So these may change the simulated
/// world only by calling steps, and no check may depend on the fields that they set.</para>
/// </remarks>
internal abstract class ReplicaSearch : PlanSearch
{
    private readonly IReadOnlyList<SimulatedNode> _servers;
    private IReadOnlyList<string> _keys = [];
    private ReplicaOdds _odds = new(Equal: 0, Wait: 0, Fault: 0); // A placeholder until Draw picks the odds.

    // While this is set, all requests from this server (LosesOwnRequests), or else all requests to it, are lost.
    private (SimulatedNode Server, bool LosesOwnRequests)? _oneWayLoss;

    private int _lastValueNumber;

    protected ReplicaSearch(Cluster cluster, IEnumerable<NodeHandle> servers)
        : base(cluster)
    {
        _servers = [.. servers.Select(server => server.Node)];
        // Servers and their messages may suffer every kind of fault, but no server stops for good.
        Faults.Allow(Harm.All, _servers);
        // A typical solution's timeout. The durations of random faults are drawn below, around and above it.
        RandomFaults.Timeout = 600.Milliseconds();
        // Never drawn, because Scale has its own step for long sleeps. Keep it, because saved plans refer to it by its text.
        Steps.Define("all machines sleep for {} minutes", StepWord.Number(1, 120), Sleep);
        // Coverage goals: situations that some trials should reach. They fail no trial. A held message is one that a fault delays.
        Sometimes("a server crashes while a message to it is held", _ => Messages.Held.Any(message => !message.To.IsUp));
        Sometimes("two servers hear of each other only through a third", _ => _servers.Any(one => _servers.Any(other =>
            !World.Network.IsConnected(one, other)
            && _servers.Any(third => World.Network.IsConnected(one, third) && World.Network.IsConnected(third, other)))));
    }

    /// <summary>The percentage of splits with a backlog: more changes than fit into a small message.</summary>
    protected virtual int BacklogPercent => ReplicaOdds.BacklogPercent;

    protected sealed override void Draw()
    {
        _keys = Dice.Chance(ReplicaOdds.UnusualKeysPercent) ? Dice.Pick(UnusualTexts.Groups) : Dice.OneOf<string[]>(["k"], ["k", "l"]);
        _odds = ReplicaOdds.Draw(Dice);
        RandomFaults.DrawStyle(); // Chooses this trial's mix of faults, and enables the faults in base.DrawAt.
        DrawStyle(); // Lets the subclass choose how its clients behave.
        // Many plans are short, because later operations can hide the damage that a bug has done.
        int operationCount = Dice.Between(ReplicaOdds.OperationsMin, Dice.Pick(ReplicaOdds.OperationsMax));
        // Scale makes a few trials stress tests. Those with many repeated steps or a long duration always get a split, which is a good
        // place for both.
        bool hasSplit = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations || Dice.Chance(ReplicaOdds.SplitPercent);
        // With a value of n, the split comes just before the nth operation. With 0 it never comes, because the countdown goes negative.
        int operationsUntilSplit = hasSplit ? Dice.Between(1, operationCount) : 0;
        for (int left = operationCount; left > 0; left--)
        {
            if (--operationsUntilSplit == 0)
                DrawSplit(Dice.Pick(_servers));
            DrawOperation();
            if (Dice.Chance(_odds.Fault))
                DrawFault(Dice.Pick(_servers));
            if (Dice.Chance(_odds.Wait))
                Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(ReplicaOdds.WaitMillisecondsMax).Milliseconds()));
        }
    }

    // Can inject a fault in the middle of a step. It is called just before a message (point.Message) arrives, and just after a node has
    // done something, such as a send or a save. Messages.Lose drops that message, and the base class draws random faults.
    protected override void DrawAt(SearchPoint point)
    {
        // While DrawSplit has set _oneWayLoss, drop each request from that server (losesOwn), or else each request to it. Replies pass.
        if (_oneWayLoss is var (server, losesOwn) && point.Message is { IsReply: false } sent && (losesOwn ? sent.From : sent.To) == server)
            Messages.Lose();
        else
            base.DrawAt(point);
    }

    /// <summary>Chooses how the clients behave throughout this trial. It is called once, before the first operation.</summary>
    protected virtual void DrawStyle()
    {
    }

    /// <summary>Draws a client's operation.</summary>
    protected abstract void DrawOperation();

    /// <summary>Draws exactly one step, which writes an element or a key on the given server, so that repeating it creates much
    /// data.</summary>
    /// <remarks>Override this: the default falls back on any operation, and so doesn't keep that promise.</remarks>
    protected virtual void DrawRepeatableWrite(SimulatedNode server) => DrawDivergingChange(server);

    /// <summary>Draws an operation that should give the server a change that the others lack.</summary>
    /// <remarks>Unlike <see cref="DrawRepeatableWrite"/>, this is only a wish: the default draws any operation on any server.</remarks>
    protected virtual void DrawDivergingChange(SimulatedNode server) => DrawOperation();

    protected string DrawKey() => Dice.Pick(_keys);

    // Usually unique, but in some trials often equal to another value, different from it only in case, or empty.
    protected string DrawValue() => Dice.Chance(_odds.Equal) ? Dice.OneOf("x", "x", "X", "") : $"v{++_lastValueNumber}";

    // Lets a long time pass, to catch servers that forget old data. All nodes are paused meanwhile, so there are no events to simulate. The
    // step is skipped if an operation is under way, or a node is down or already paused.
    private void Sleep(int minutes)
    {
        if (!Operations.IsCompleted || World.Nodes.Any(node => !node.IsUp || node.IsPaused))
            return;
        foreach (var node in World.Nodes)
            node.Pause();
        Time.Wait(TimeSpan.FromMinutes(minutes));
        foreach (var node in World.Nodes)
            node.Resume();
        Time.Settle(); // Lets the messages arrive that the resumed nodes send.
    }

    // Cuts one server off, lets operations continue on all servers, and reconnects it. A long time or many changes in between may tempt a
    // server to forget some changes, or to refuse them.
    private void DrawSplit(SimulatedNode isolated)
    {
        if (Dice.Chance(ReplicaOdds.SplitInExchangePercent))
        {
            // First leave an exchange half done, by losing the requests in one direction. Ask for one change on the server that will be cut
            // off, and then for two newer changes on each other server, by going through the list twice.
            _oneWayLoss = (isolated, Dice.Chance(ReplicaOdds.OwnRequestsAreLostPercent));
            DrawDivergingChange(isolated);
            foreach (var other in _servers.Concat(_servers).Where(server => server != isolated))
                DrawDivergingChange(other);
            Time.Wait(Dice.Between(1, ReplicaOdds.ExchangeMillisecondsMax).Milliseconds());
            _oneWayLoss = null;
        }

        Faults.Separate([isolated], _servers, SearchFaults.Forever); // Until Recover, below.
        DrawOperations(Dice.Pick(ReplicaOdds.OperationsInSplit));
        if (Dice.Chance(ReplicaOdds.SleepInSplitPercent))
            Scale.DrawSleep(World.Nodes, ReplicaOdds.SleepSecondsMax.Seconds()); // Pauses all nodes for a random time up to this limit.
        var writer = Dice.Pick(_servers);
        DrawDivergingChange(writer);
        bool hasBacklog = Dice.Chance(BacklogPercent);
        if (hasBacklog)
        {
            // Pile up a backlog: make one write, which DrawFill repeats many times with new keys and values. DrawFill also aims later
            // faults at large messages.
            DrawRepeatableWrite(writer);
            Scale.DrawFill(ReplicaOdds.BacklogMax);
        }
        else
        {
            // In a stress test, repeat the last steps or let a long time pass now, while the server is cut off. Other trials do nothing.
            Scale.DrawNow();
        }

        DrawOperations(Dice.Pick(ReplicaOdds.OperationsInSplit));
        Faults.Recover(isolated);
        // Faults end with the plan, so wait for the transfer of the backlog to begin while they can still hit it.
        if (hasBacklog)
            Time.Wait(RandomFaults.Timeout);
    }

    private void DrawOperations(int count)
    {
        for (int left = count; left > 0; left--)
            DrawOperation();
    }

    // Delivers an old message to the server (a duplicate or a held one), or restarts the server at once, or else draws any fault of the
    // server, its links or its clock.
    private void DrawFault(SimulatedNode server)
    {
        if (Dice.Chance(ReplicaOdds.OldMessagePercent) && RandomFaults.OldMessage(server) is { } old)
            Messages.Deliver(old);
        else if (Dice.Chance(ReplicaOdds.RestartPercent))
            Faults.Crash(server, TimeSpan.Zero);
        else
            RandomFaults.HarmNode(server);
    }
}
