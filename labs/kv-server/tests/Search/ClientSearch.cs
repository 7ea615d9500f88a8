namespace Labs.KvServerLab.Tests;

/// <summary>The faults of this lab's searches. <see cref="ClerkSearch"/> and <see cref="LockSearch"/> add what the clients do.</summary>
internal abstract class ClientSearch : PlanSearch
{
    /// <summary>The longest time of a message on a slow link. In part A, no single message takes longer either.</summary>
    protected static readonly TimeSpan SlowMessage = 2.Seconds();

    private static readonly (string Name, NetworkProfile Profile)[] Losses =
    [
        ("soon", NetworkProfile.Labrpc),
        ("at once", Networks.Prompt),
        ("only by a timeout", NetworkProfile.Labrpc with { IsLossSilent = true }),
    ];

    private readonly Action<(string Name, NetworkProfile Profile)> _noticeLosses;
    private readonly Action<KvClient, TimeSpan> _slowDown;
    private readonly List<Task> _begun = [];
    private readonly HashSet<SimulatedNode> _slow = [];
    private int _pending;
    private int _overlapPercent;

    protected ClientSearch(KvCluster cluster, bool isReliable)
        : base(cluster)
    {
        (Cluster, IsReliable) = (cluster, isReliable);
        cluster.ExpectFaults();
        Faults.Allow(isReliable ? Harm.Hold : Harm.All, cluster.Clients);
        Faults.Allow(isReliable ? Harm.None : Harm.Pause | Harm.Drift | Harm.Jump, cluster.Server);
        Faults.Permits = (harm, node, duration) => harm switch
        {
            Harm.Hold => !isReliable || duration <= SlowMessage,
            // The reply to a copy must not overtake the reply to the original, so a copy arrives only after its call has ended.
            Harm.Duplicate => !Messages.All.Any(message => message.Caller == node && message.IsAwaited),
            _ => true,
        };
        _noticeLosses = Steps.Passive.Define(
            "from now on, callers notice a loss {}",
            StepWord.Choice("WHEN", Losses, loss => loss.Name),
            loss => cluster.Profile = loss.Profile);
        _slowDown = Steps.Passive.Define(
            "from now on, messages of {} take up to {} each way", StepWord.OneOf(cluster.Clients), StepWord.Time, SlowDown);
        // Only saved plans have this step.
        Steps.Define("all clients sleep for {}", StepWord.Time, Sleep);
    }

    protected KvCluster Cluster { get; }

    /// <summary>Whether messages can only be slow, as in part A.</summary>
    protected bool IsReliable { get; }

    /// <summary>All work that <see cref="Begin"/> has begun, as one task.</summary>
    protected Task Begun => Task.WhenAll(_begun);

    /// <summary>The times in milliseconds from which a round draws the usual length of its faults and waits.</summary>
    protected abstract IReadOnlyList<int> Timeouts { get; }

    /// <summary>Whether a step has slowed down the link of any client.</summary>
    protected bool HasSlowLinks => _slow.Count > 0;

    protected sealed override int PendingOperations => _pending;

    protected sealed override void Draw()
    {
        DrawLargeStart();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            Action[] others = IsReliable ? [Wait, Slow] : [Wait, Slow, () => RandomFaults.HarmNode(), DeliverOld, Recover];
            List<Action> moves =
                [.. Enumerable.Repeat(Work, Odds.WorkWeight), .. Enumerable.Repeat(Wait, Odds.WaitWeight), .. Dice.SomeOf(others)];
            for (int left = Dice.Between(Odds.MovesMin, Odds.MovesMax); left > 0; left--)
                Dice.Pick(moves)();
            while (Faults.InForce.Any() && Dice.Chance(Odds.Recovery))
                Recover();
        }

        void Work() => DrawWork(isAtPoint: false);

        void Slow() => _slowDown(Dice.Pick(Cluster.Clients), Dice.Pick(Odds.LinkMilliseconds).Milliseconds());
    }

    protected sealed override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (!point.IsIdle && Dice.Chance(_overlapPercent))
            DrawWork(isAtPoint: true);
    }

    protected virtual void DrawStyle()
    {
        RandomFaults.DrawStyle();
        (RandomFaults.Timeout, RandomFaults.PerMille) = (Dice.Pick(Timeouts).Milliseconds(), Dice.Pick(Odds.FaultsPerMille));
        _overlapPercent = Dice.Pick(Odds.Overlaps);
        if (!IsReliable && Dice.Chance(Odds.OtherLossNotice))
            _noticeLosses(Dice.Pick(Losses));
    }

    /// <summary>Defines the endings and the large trials. Call it at the end of the constructor.</summary>
    protected void DefineEndings(Dimensions dimensions, int largePercent)
    {
        SimulatedNode[] clients = [.. Cluster.Clients.Select(client => client.Node)];
        // Part A has no faults that could stay.
        if (!IsReliable)
        {
            Endings.WithoutMinority(Odds.ClientStaysAway, clients, away => away.Count == 1, WorkWithoutAsync);
            Endings.OverBadLinks(Odds.LinkStaysBad, clients, SlowMessage, WorkOverBadLinkAsync);
        }

        Endings.HealthyAgain(Odds.HealthyAgain, CheckBudgetsAsync);
        Scale.Allow(dimensions, largePercent);
    }

    /// <summary>Lets a client do some new work, of which each call must keep a time limit.</summary>
    /// <param name="client">The client.</param>
    /// <param name="hasBadLink">Whether the client's link is bad; otherwise it is fast and reliable.</param>
    protected abstract Task WorkAsync(KvClient client, bool hasBadLink);

    /// <summary>Checks the limits that hold without faults. It runs after the usual end.</summary>
    protected abstract Task CheckBudgetsAsync();

    /// <summary>Whether a step has slowed down the link of a client.</summary>
    protected bool IsSlow(SimulatedNode client) => _slow.Contains(client);

    /// <summary>Draws the steps that a large trial should repeat, or after which a long time should pass.</summary>
    protected abstract void DrawLargeStart();

    /// <summary>Draws a step of a client.</summary>
    /// <param name="isAtPoint">Whether the step happens in the middle of another one, where no time can pass.</param>
    protected abstract void DrawWork(bool isAtPoint);

    /// <summary>Changes the speed of a client's link, unless the time is too long.</summary>
    protected virtual void SlowDown(KvClient client, TimeSpan time)
    {
        if (time > TimeSpan.Zero && time <= SlowMessage)
            client.SlowDown(time / 2, time);
        _slow.Add(client.Node);
    }

    /// <summary>Begins work of a client, even if it has other work under way. Call it inside a step.</summary>
    protected void Begin(NodeHandle client, Func<Task> work) => Operate(client, () =>
    {
        _begun.Add(Cluster.RunAsync(() => UnlessItCrashesAsync(work)));
        return Task.CompletedTask;
    });

    /// <summary>Checks that clients send nothing when they have no work.</summary>
    protected async Task StaysQuietAsync()
    {
        await Cluster.PassAsync(15.Seconds());
        long before = Cluster.Network.Calls;
        await Cluster.PassAsync(15.Seconds());
        Rules.Quiet.Check(World, Cluster.Network.Calls - before, "requests in 15 s without an operation");
    }

    private async Task WorkWithoutAsync(IReadOnlyList<SimulatedNode> away)
    {
        Cluster.Profile = Cluster.Reliable;
        foreach (var client in Cluster.Clients.Where(client => !away.Contains(client.Node) && !IsSlow(client.Node)))
            await WorkAsync(client, hasBadLink: false);
    }

    private Task WorkOverBadLinkAsync(SimulatedNode node)
    {
        Cluster.Profile = Cluster.Reliable;
        return WorkAsync(Cluster.Clients.First(client => client.Node == node), hasBadLink: true);
    }

    private async Task UnlessItCrashesAsync(Func<Task> work)
    {
        _pending++;
        try
        {
            await work();
        }
        catch (NodeDownException)
        {
            // The work may have had its effect, or not.
        }

        _pending--;
    }

    // Much time passes without the cost of requests.
    private void Sleep(TimeSpan time)
    {
        foreach (var client in Cluster.Clients)
            Faults.Pause(client.Node, time);
        Time.Wait(time + 100.Milliseconds());
    }

    private void Wait() => Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(Odds.WaitsMax(RandomFaults.Timeout))));

    private void DeliverOld()
    {
        if (RandomFaults.OldMessage(Cluster.Server) is { } old)
            Messages.Deliver(old);
    }

    private void Recover()
    {
        if (Faults.InForce.ToList() is { Count: > 0 } faults)
            Faults.Recover(Dice.Pick(faults).Node);
    }
}
