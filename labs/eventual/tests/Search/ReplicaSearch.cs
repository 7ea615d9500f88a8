namespace Labs.EventualLab.Tests;

/// <summary>The base of this lab's searches: servers can meet every fault, and each plan mixes operations, pauses and faults.</summary>
internal abstract class ReplicaSearch : PlanSearch
{
    private readonly IReadOnlyList<SimulatedNode> _servers;
    private IReadOnlyList<string> _keys = [];
    private ReplicaOdds _odds = new(0, 0, 0);
    private (SimulatedNode Server, bool LosesOwnRequests)? _oneWay;
    private int _values;

    protected ReplicaSearch(Cluster cluster, IEnumerable<NodeHandle> servers)
        : base(cluster)
    {
        _servers = [.. servers.Select(server => server.Node)];
        Faults.Allow(Harm.All, _servers);
        RandomFaults.Timeout = 600.Milliseconds();
        // Saved plans can have this step. Large trials let time pass in its place.
        Steps.Define("all machines sleep for {} minutes", StepWord.Number(1, 120), Sleep);
        Sometimes("a server crashes while a message to it is held", _ => Messages.Held.Any(message => !message.To.IsUp));
        Sometimes("two servers hear of each other only through a third", _ => _servers.Any(one => _servers.Any(other =>
            !World.Network.IsConnected(one, other)
            && _servers.Any(third => World.Network.IsConnected(one, third) && World.Network.IsConnected(third, other)))));
    }

    /// <summary>The share of the splits in which a server misses more changes than fit into a small message.</summary>
    protected virtual int CrowdPercent => ReplicaOdds.CrowdPercent;

    protected sealed override void Draw()
    {
        _keys = Dice.Chance(ReplicaOdds.UnusualKeysPercent) ? Dice.Pick(UnusualTexts.Groups) : Dice.OneOf<string[]>(["k"], ["k", "l"]);
        _odds = ReplicaOdds.Draw(Dice);
        RandomFaults.DrawStyle();
        DrawStyle();
        // In a short plan, no later operation covers the damage.
        int length = Dice.Between(ReplicaOdds.OperationsMin, Dice.Pick(ReplicaOdds.OperationsMax));
        bool hasSplit = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations || Dice.Chance(ReplicaOdds.SplitPercent);
        int split = hasSplit ? Dice.Between(1, length) : 0;
        for (int left = length; left > 0; left--)
        {
            if (--split == 0)
                DrawSplit(Dice.Pick(_servers));
            DrawOperation();
            if (Dice.Chance(_odds.Fault))
                DrawFault(Dice.Pick(_servers));
            if (Dice.Chance(_odds.Wait))
                Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(ReplicaOdds.WaitMillisecondsMax).Milliseconds()));
        }
    }

    protected override void DrawAt(SearchPoint point)
    {
        if (_oneWay is var (server, losesOwn) && point.Message is { IsReply: false } sent && (losesOwn ? sent.From : sent.To) == server)
            Messages.Lose();
        else
            base.DrawAt(point);
    }

    /// <summary>Draws how the clients of this trial behave.</summary>
    protected virtual void DrawStyle()
    {
    }

    /// <summary>Draws a client's operation.</summary>
    protected abstract void DrawOperation();

    /// <summary>Draws a single step that adds an element or a key on a server.</summary>
    protected virtual void DrawWrite(SimulatedNode server) => DrawGrowth(server);

    /// <summary>Draws an operation that makes the data of a server grow. By default, it draws any operation.</summary>
    protected virtual void DrawGrowth(SimulatedNode server) => DrawOperation();

    protected string DrawKey() => Dice.Pick(_keys);

    protected string DrawValue() => Dice.Chance(_odds.Equal) ? Dice.OneOf("x", "x", "X", "") : $"v{++_values}";

    // Nothing may be forgotten because it is old. While all nodes are paused, time costs nothing.
    private void Sleep(int minutes)
    {
        if (!Operations.IsCompleted || World.Nodes.Any(node => !node.IsUp || node.IsPaused))
            return;
        foreach (var node in World.Nodes)
            node.Pause();
        Time.Wait(TimeSpan.FromMinutes(minutes));
        foreach (var node in World.Nodes)
            node.Resume();
        Time.Settle();
    }

    // One server is apart, and all work on. Much time or many changes may tempt a server to forget some, or to refuse them.
    private void DrawSplit(SimulatedNode apart)
    {
        if (Dice.Chance(ReplicaOdds.SplitInExchangePercent))
        {
            // Changes travel in only one direction, and the server's own change is the oldest of them.
            _oneWay = (apart, Dice.Chance(ReplicaOdds.OwnRequestsAreLostPercent));
            DrawGrowth(apart);
            foreach (var other in _servers.Concat(_servers).Where(server => server != apart))
                DrawGrowth(other);
            Time.Wait(Dice.Between(1, ReplicaOdds.ExchangeMillisecondsMax).Milliseconds());
            _oneWay = null;
        }

        Faults.Separate([apart], _servers, SearchFaults.Forever);
        DrawOperations(Dice.Pick(ReplicaOdds.OperationsInSplit));
        if (Dice.Chance(ReplicaOdds.SleepInSplitPercent))
            Scale.DrawSleep(World.Nodes, ReplicaOdds.SleepSecondsMax.Seconds());
        var writer = Dice.Pick(_servers);
        DrawGrowth(writer);
        bool isFilled = Dice.Chance(CrowdPercent);
        if (isFilled)
        {
            // A fill repeats the last step, and a read or a refused put would fill nothing.
            DrawWrite(writer);
            Scale.DrawFill(ReplicaOdds.CrowdMax);
        }
        else
        {
            Scale.DrawNow();
        }

        DrawOperations(Dice.Pick(ReplicaOdds.OperationsInSplit));
        Faults.Recover(apart);
        // The exchange of these changes meets faults only if it begins before the plan ends.
        if (isFilled)
            Time.Wait(RandomFaults.Timeout);
    }

    private void DrawOperations(int count)
    {
        for (int left = count; left > 0; left--)
            DrawOperation();
    }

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
