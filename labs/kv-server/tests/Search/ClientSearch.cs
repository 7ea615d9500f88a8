namespace Labs.KvServerLab.Tests;

/// <summary>The common part of this lab's searches (randomized scenarios): it decides which faults happen, and when the clients work.
/// <see cref="ClerkSearch"/> and <see cref="LockSearch"/> supply that work and the final checks.</summary>
/// <remarks>
/// <para>A <i>step</i> is one action, such as a put, a wait or a crash. To <i>draw</i> a step is to choose it at random (with <c>Dice</c>
/// and the tuning in <see cref="Odds"/>) and run it. The steps are recorded as text, and form the trial's <i>plan</i>. A trial runs:</para>
/// <para>1. <see cref="Draw"/>: a few rounds of steps. Each round has its own <i>style</i>, a mix of faults and operations.</para>
/// <para>2. In some trials, an <i>ending</i>: an extra check of progress, such as while one client stays unavailable.</para>
/// <para>3. The subclass's <c>FinishAsync</c>, which repairs all faults and demands progress.</para>
/// <para>4. In some trials, one more ending: <see cref="CheckBudgetsAsync"/>.</para>
/// <para>A failed plan is replayed with steps removed or edited, and the drawing code doesn't run then. So only steps may change the world
/// or the state that the checks read, and a step must do no harm in any state, even with values that would never be drawn. Saved plans are
/// parsed by the steps' sentences, so don't reword those.</para>
/// </remarks>
internal abstract class ClientSearch : PlanSearch
{
    /// <summary>The longest one-way delay on a slow link. In part A, a single message isn't held back for longer either.</summary>
    protected static readonly TimeSpan MessageDelayMax = 2.Seconds();

    // The ways in which a caller can learn that its message was lost. The names appear in saved plans.
    private static readonly (string Name, NetworkProfile Profile)[] LossNotices =
    [
        ("soon", NetworkProfile.Labrpc),
        ("at once", Networks.Prompt),
        ("only by a timeout", NetworkProfile.Labrpc with { IsLossSilent = true }),
    ];

    // Calling one of these records the step in the plan and then runs it.
    private readonly Action<(string Name, NetworkProfile Profile)> _setLossNoticeStep;
    private readonly Action<KvClient, TimeSpan> _slowDownStep;

    private readonly List<Task> _begunWork = [];
    private readonly HashSet<SimulatedNode> _slowClients = [];
    private int _pendingWorkCount;
    private int _overlapPercent;

    protected ClientSearch(KvCluster cluster, bool isReliable)
        : base(cluster)
    {
        (Cluster, IsReliable) = (cluster, isReliable);
        // Lifts the cluster's time limit on operations, and allows a put to return Maybe ("it may or may not have been executed").
        cluster.ExpectFaults();
        // The fault model. In part A (isReliable), messages can only be delayed (Hold). Later, clients can suffer every fault, while the
        // server can only pause, or have its clock drift or jump. A message fault belongs to the calling client, even if it hits the reply.
        Faults.Allow(isReliable ? Harm.Hold : Harm.All, cluster.Clients);
        Faults.Allow(isReliable ? Harm.None : Harm.Pause | Harm.Drift | Harm.Jump, cluster.Server);
        // A further condition on each allowed fault. False vetoes the fault.
        Faults.Permits = (harm, node, duration) => harm switch
        {
            Harm.Hold => !isReliable || duration <= MessageDelayMax,
            // The lab promises that the reply to a duplicate never overtakes the reply to the original. So duplicate a request only while
            // its client awaits no reply at all.
            Harm.Duplicate => !Messages.All.Any(message => message.Caller == node && message.IsAwaited),
            _ => true,
        };
        // Define takes a step's sentence, a StepWord to print and parse each {}, and its action. A Passive step calls no node.
        _setLossNoticeStep = Steps.Passive.Define(
            "from now on, callers notice a loss {}",
            StepWord.Choice("WHEN", LossNotices, loss => loss.Name),
            loss => cluster.Profile = loss.Profile);
        _slowDownStep = Steps.Passive.Define(
            "from now on, messages of {} take up to {} each way", StepWord.OneOf(cluster.Clients), StepWord.Time, SlowDown);
        // This step is never drawn. It is defined so that saved plans that contain it can be replayed.
        Steps.Define("all clients sleep for {}", StepWord.Time, PauseAllClients);
    }

    protected KvCluster Cluster { get; }

    /// <summary>Whether messages can only be slow, as in part A.</summary>
    protected bool IsReliable { get; }

    /// <summary>A task that completes when all work that was passed to <see cref="Begin"/> so far has ended.</summary>
    protected Task AllWorkDone => Task.WhenAll(_begunWork);

    /// <summary>The candidates, in milliseconds, for a round's time scale: the typical length of its faults and waits.</summary>
    protected abstract IReadOnlyList<int> TimeScaleMilliseconds { get; }

    /// <summary>Whether <see cref="IsSlow"/> is true for any client.</summary>
    protected bool HasSlowLinks => _slowClients.Count > 0;

    // A stress test repeats a step only while this count stays low. The base class can't count the work itself; see Begin.
    protected sealed override int PendingOperations => _pendingWorkCount;

    protected sealed override void Draw()
    {
        DrawLargeOpening();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            // HarmNode draws a fault of a random node, of its links or of its clock. Faults of single messages come from DrawAt.
            Action[] optionalMoves = IsReliable ? [Wait, Slow] : [Wait, Slow, () => RandomFaults.HarmNode(), DeliverOldMessage, Recover];
            // A move is a function that may draw a step. It is listed as often as its weight says. Each round uses only a random subset of
            // the optional moves, so that those few interact more (swarm testing).
            List<Action> moves =
                [.. Enumerable.Repeat(Work, Odds.WorkWeight), .. Enumerable.Repeat(Wait, Odds.WaitWeight), .. Dice.SomeOf(optionalMoves)];
            for (int left = Dice.Between(Odds.MovesMin, Odds.MovesMax); left > 0; left--)
                Dice.Pick(moves)();
            while (Faults.InForce.Any() && Dice.Chance(Odds.Recovery))
                Recover();
        }

        void Work() => DrawWork(isAtPoint: false);

        void Slow() => _slowDownStep(Dice.Pick(Cluster.Clients), Dice.Pick(Odds.LinkMilliseconds).Milliseconds());
    }

    // Runs at each point: a moment inside a step, such as just before a message arrives. The base method may inject a fault there. New
    // client work can begin there too, so that calls overlap, but not at an idle point, whose message only repeats an earlier one.
    protected sealed override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (!point.IsIdle && Dice.Chance(_overlapPercent))
            DrawWork(isAtPoint: true);
    }

    /// <summary>Picks the style of the next round: the kinds, frequency and length of its faults, and how often calls overlap.</summary>
    protected virtual void DrawStyle()
    {
        // RandomFaults generates the faults. Their durations are drawn around Timeout, and PerMille is the chance of one at each point.
        RandomFaults.DrawStyle();
        (RandomFaults.Timeout, RandomFaults.PerMille) = (Dice.Pick(TimeScaleMilliseconds).Milliseconds(), Dice.Pick(Odds.FaultsPerMille));
        _overlapPercent = Dice.Pick(Odds.OverlapPercents);
        if (!IsReliable && Dice.Chance(Odds.NewLossNoticePercent))
            _setLossNoticeStep(Dice.Pick(LossNotices));
    }

    /// <summary>Defines the endings, and lets some trials be <i>large</i> (stress tests). Call it at the end of the constructor.</summary>
    /// <param name="dimensions">The ways in which a large trial may grow.</param>
    /// <param name="largePercent">The share of the trials that are large.</param>
    protected void DefineEndings(Dimensions dimensions, int largePercent)
    {
        SimulatedNode[] clients = [.. Cluster.Clients.Select(client => client.Node)];
        // In these two endings, exactly one client stays cut off, down or paused, or one client's link stays slow or lossy. Part A has no
        // such lasting faults. The first argument of each ending is the percentage of trials that get it.
        if (!IsReliable)
        {
            Endings.WithoutMinority(Odds.ClientAwayPercent, clients, unavailable => unavailable.Count == 1, CheckWithoutClientAsync);
            Endings.OverBadLinks(Odds.BadLinkPercent, clients, MessageDelayMax, CheckOverBadLinkAsync);
        }

        Endings.HealthyAgain(Odds.HealthyAgain, CheckBudgetsAsync);
        Scale.Allow(dimensions, largePercent);
    }

    /// <summary>Has a client do some new work during an ending, and fails the trial if a call exceeds its time limit.</summary>
    /// <param name="client">The client.</param>
    /// <param name="hasBadLink">Whether the client's link stays slow or lossy; otherwise it is fast and reliable.</param>
    protected abstract Task DemandProgressAsync(KvClient client, bool hasBadLink);

    /// <summary>An ending that runs after <c>FinishAsync</c>: checks that the limits for a healthy system, such as on requests, hold
    /// again.</summary>
    protected abstract Task CheckBudgetsAsync();

    /// <summary>Whether a step has ever set the delay of a client's link, however small that delay is.</summary>
    protected bool IsSlow(SimulatedNode client) => _slowClients.Contains(client);

    /// <summary>In a large trial, may draw the first steps: those to repeat many times, or after which a long time passes.</summary>
    protected abstract void DrawLargeOpening();

    /// <summary>Draws a client's next action, such as a put or the release of a lock.</summary>
    /// <param name="isAtPoint">Whether this happens in the middle of another step, where no time can pass.</param>
    protected abstract void DrawWork(bool isAtPoint);

    /// <summary>Makes each message on a client's link take from half of the given time up to that time.</summary>
    /// <remarks>An edited plan may give a time that the lab doesn't allow. The link's delay then stays as it is.</remarks>
    protected virtual void SlowDown(KvClient client, TimeSpan time)
    {
        if (time > TimeSpan.Zero && time <= MessageDelayMax)
            client.SlowDown(time / 2, time);
        _slowClients.Add(client.Node);
    }

    /// <summary>Starts work of a client in the background, unless the client is down or paused. Call it inside a step.</summary>
    /// <remarks>The inherited <c>Operate</c> ignores a client whose previous task is still running. So this method hands it a completed
    /// task and tracks the real work itself, which lets the calls of one client overlap.</remarks>
    protected void Begin(NodeHandle client, Func<Task> work) => Operate(client, () =>
    {
        _begunWork.Add(Cluster.RunAsync(() => RunIgnoringCrashAsync(work)));
        return Task.CompletedTask;
    });

    /// <summary>Checks that clients send nothing when they have no work.</summary>
    /// <remarks>The first wait is the grace period that <see cref="Rules.Quiet"/> grants, and the second is the measurement.</remarks>
    protected async Task CheckNoRequestsAsync()
    {
        await Cluster.PassAsync(15.Seconds());
        long before = Cluster.Network.Calls;
        await Cluster.PassAsync(15.Seconds());
        Rules.Quiet.Check(World, Cluster.Network.Calls - before, "requests in 15 s without an operation");
    }

    // The other clients must keep the time limits of a fast link, so clients with a slowed link are left out.
    private async Task CheckWithoutClientAsync(IReadOnlyList<SimulatedNode> unavailable)
    {
        Cluster.Profile = Cluster.Reliable;
        foreach (var client in Cluster.Clients.Where(client => !unavailable.Contains(client.Node) && !IsSlow(client.Node)))
            await DemandProgressAsync(client, hasBadLink: false);
    }

    private Task CheckOverBadLinkAsync(SimulatedNode node)
    {
        Cluster.Profile = Cluster.Reliable;
        return DemandProgressAsync(Cluster.Clients.First(client => client.Node == node), hasBadLink: true);
    }

    private async Task RunIgnoringCrashAsync(Func<Task> work)
    {
        _pendingWorkCount++;
        try
        {
            await work();
        }
        catch (NodeDownException)
        {
            // The work may have had its effect, or not.
        }

        _pendingWorkCount--;
    }

    // Lets a long time pass cheaply, because paused clients send no requests.
    private void PauseAllClients(TimeSpan time)
    {
        foreach (var client in Cluster.Clients)
            Faults.Pause(client.Node, time);
        Time.Wait(time + 100.Milliseconds());
    }

    private void Wait() => Time.Wait(Dice.Between(1.Milliseconds(), Dice.Pick(Odds.WaitUpperBounds(RandomFaults.Timeout))));

    // Delivers one of the earlier requests to the server: late if it is still held back, and otherwise as a duplicate.
    private void DeliverOldMessage()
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
