namespace Labs.KvServerLab.Tests;

/// <summary>The base of this lab's randomized tests: it mixes the clients' work with random faults, and records both for replay.</summary>
/// <remarks>
/// <para>Each action is a <i>step</i>. To <i>draw</i> a step is to choose it at random and run it. The steps are recorded as text, the
/// trial's <i>plan</i>. A step can interrupt another, as the second one does here:</para>
/// <code>
/// 1. client/0 puts "x" in "k" with the newest version
/// 2. after the 1st request of client/0: cut off client/0 for 250 ms
/// 3. wait 1 s
/// </code>
/// <para>A trial first runs a few rounds of steps (<see cref="Draw"/>). Then the subclass's <c>FinishAsync</c> repairs all faults and
/// demands progress. Some trials run an extra check before or after it (<see cref="DefineEndings"/>).</para>
/// <para>A failed plan is replayed with steps removed or edited, and the <c>Draw…</c> methods don't run then. Hence these rules:</para>
/// <list type="bullet">
/// <item>Until the plan is over, only steps may change the world, or the state that the checks read. The actions of <c>Faults</c>,
/// <c>RandomFaults</c>, <c>Messages</c>, <c>Time</c> and <c>Scale</c> record steps, but those of <c>Cluster</c> don't.</item>
/// <item>A step must be harmless in any state, even with values that would never be drawn.</item>
/// <item>Saved plans are parsed by the steps' sentences, so don't reword those. <c>SavedPlanTests</c> replays such plans.</item>
/// </list>
/// </remarks>
internal abstract class ClientSearch : PlanSearch
{
    /// <summary>The longest one-way delay on a slow link. In part A, a single message isn't held back for longer either.</summary>
    protected static readonly TimeSpan MessageDelayMax = 2.Seconds();

    // The ways in which a caller can learn that its message was lost. Labrpc is the default network. The names appear in saved plans.
    private static readonly (string Name, NetworkProfile Profile)[] LossDetectionModes =
    [
        ("soon", NetworkProfile.Labrpc),
        ("at once", Networks.Prompt),
        ("only by a timeout", NetworkProfile.Labrpc with { IsLossSilent = true }),
    ];

    // Calling one of these records the step in the plan and then runs it.
    private readonly Action<(string Name, NetworkProfile Profile)> _setLossDetectionStep;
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
        // Each {} in a step's sentence is an argument, which the matching StepWord converts to and from text. Passive labels a step that
        // calls no node. The label affects only how a run is presented.
        _setLossDetectionStep = Steps.Passive.Define(
            "from now on, callers notice a loss {}",
            StepWord.Choice("WHEN", LossDetectionModes, loss => loss.Name),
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

    // A stress test stops repeating a step when unfinished work piles up. Begin hides that work from the base class, so report it here.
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
            // Usually end most faults, so that the next round's clients get answers. Recovery is in percent.
            while (Faults.InForce.Any() && Dice.Chance(Odds.Recovery))
                Recover();
        }

        void Work() => DrawWork(isAtPoint: false);

        void Slow() => _slowDownStep(Dice.Pick(Cluster.Clients), Dice.Pick(Odds.LinkMilliseconds).Milliseconds());
    }

    // Runs in the middle of a step: just before a message arrives, or just after a node has acted, as by sending. The base method may
    // inject a fault at such a point. New client work can begin there too, so that calls overlap. Points whose message only repeats an
    // earlier one, as in a retry loop, are "idle" and get no new work.
    protected sealed override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (!point.IsIdle && Dice.Chance(_overlapPercent))
            DrawWork(isAtPoint: true);
    }

    /// <summary>Picks the next round's settings: the kinds, frequency and length of its faults, and how often calls overlap.</summary>
    protected virtual void DrawStyle()
    {
        // Despite its name, Timeout limits nothing: it is the typical length of a fault. PerMille is the chance of a fault in DrawAt.
        RandomFaults.DrawStyle();
        (RandomFaults.Timeout, RandomFaults.PerMille) = (Dice.Pick(TimeScaleMilliseconds).Milliseconds(), Dice.Pick(Odds.FaultsPerMille));
        _overlapPercent = Dice.Pick(Odds.OverlapPercents);
        if (!IsReliable && Dice.Chance(Odds.NewLossNoticePercent))
            _setLossDetectionStep(Dice.Pick(LossDetectionModes));
    }

    /// <summary>Enables the <i>endings</i>, the extra checks that some trials run after their plan, and the stress tests.</summary>
    /// <remarks>Call it at the end of the constructor. A step of the plan selects each ending, so a replay runs it too.</remarks>
    /// <param name="dimensions">The ways in which a stress test may grow, such as by many repetitions or a long wait.</param>
    /// <param name="largePercent">The share of the trials that are stress tests ("large").</param>
    protected void DefineEndings(Dimensions dimensions, int largePercent)
    {
        SimulatedNode[] clients = [.. Cluster.Clients.Select(client => client.Node)];
        // Before FinishAsync, at most one of these runs: one client stays cut off, down or paused, or one client's link stays slow or
        // lossy. Part A has no such lasting faults. The first argument of each ending is the percentage of trials that get it.
        if (!IsReliable)
        {
            Endings.WithoutMinority(Odds.ClientAwayPercent, clients, unavailable => unavailable.Count == 1, CheckWithoutClientAsync);
            Endings.OverBadLinks(Odds.BadLinkPercent, clients, MessageDelayMax, CheckOverBadLinkAsync);
        }

        Endings.HealthyAgain(Odds.HealthyAgain, CheckBudgetsAsync); // Runs after FinishAsync.
        Scale.Allow(dimensions, largePercent);
    }

    /// <summary>Has a client do some new work during an ending, and fails the trial if a call exceeds its time limit.</summary>
    /// <param name="client">The client.</param>
    /// <param name="hasBadLink">Whether the client's link stays slow or lossy; otherwise it is fast and reliable.</param>
    protected abstract Task DemandProgressAsync(KvClient client, bool hasBadLink);

    /// <summary>An ending that runs after <c>FinishAsync</c>: checks that the limits for a healthy system, such as on requests, hold
    /// again.</summary>
    protected abstract Task CheckBudgetsAsync();

    /// <summary>Whether <see cref="SlowDown"/> was ever called for a client, which relaxes its time limits.</summary>
    protected bool IsSlow(SimulatedNode client) => _slowClients.Contains(client);

    /// <summary>In a stress test, may begin the plan with some work, and then repeat it many times or wait for a long time.</summary>
    protected abstract void DrawLargeOpening();

    /// <summary>Draws a client's next action, such as a put or the release of a lock.</summary>
    /// <param name="isAtPoint">Whether this happens in the middle of another step, where no time can pass.</param>
    protected abstract void DrawWork(bool isAtPoint);

    /// <summary>Makes each message on a client's link take from half of the given time up to that time.</summary>
    /// <remarks>An edited plan may give a time that the lab doesn't allow. The link's delay then stays as it is. The client still counts as
    /// slow, which is harmless because that only relaxes checks.</remarks>
    protected virtual void SlowDown(KvClient client, TimeSpan time)
    {
        if (time > TimeSpan.Zero && time <= MessageDelayMax)
            client.SlowDown(time / 2, time);
        _slowClients.Add(client.Node);
    }

    /// <summary>Starts work of a client in the background, unless the client is down or paused. Call it inside a step.</summary>
    /// <remarks>The inherited <c>Operate</c> allows a client only one task at a time, but here the calls of one client must overlap. So
    /// <c>Operate</c> gets a task that is already complete, and the real work is tracked in <see cref="AllWorkDone"/>.</remarks>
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
        Cluster.Profile = Cluster.Reliable; // Restores the default network. The plan is over, so this needs no step.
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

        _pendingWorkCount--; // This needs no finally block, because any other exception fails the trial at once.
    }

    // Lets a long time pass cheaply, because paused clients send no requests.
    private void PauseAllClients(TimeSpan time)
    {
        foreach (var client in Cluster.Clients)
            Faults.Pause(client.Node, time);
        Time.Wait(time + 100.Milliseconds()); // Outlasts the pauses. Keep the margin, because saved plans replay with it.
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
