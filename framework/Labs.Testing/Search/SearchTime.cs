using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets virtual time pass during a randomized test, for all nodes or for a single one.</summary>
/// <remarks>
/// <para>The test records its actions as <i>steps</i>, lines such as <c>wait 250 ms</c> from which the run can be replayed. So time may
/// pass only inside a step, and a released step must keep its text and its effect. Every method that runs the simulation goes through
/// <see cref="Pass"/>, which enforces the first rule. Check a change with <c>PlanSearchTests</c> and <c>SavedPlanTests</c>.</para>
/// <para>Usually the nodes' clocks run, and <see cref="Wait"/>, <see cref="WaitUntil"/> and <see cref="Settle"/> are all that a test needs.
/// But a test may stop the clocks, to choose whose timeout fires next. Messages then travel only within a
/// <see cref="SearchMessages.Exchange"/>. For example, this exchange makes A start an election:</para>
/// <list type="number">
/// <item><see cref="TimeOut"/> moves only A's clock, from timer to timer, until A sends its requests for votes.</item>
/// <item><see cref="Settle"/> lets the requests travel. B's handler begins, and awaits a delay of 5 ms, say for its disk.</item>
/// <item>B's clock is stopped, so B would hang. But a timer of up to 30 ms (<c>StoppedClock.ShortWaitTicksMax</c>) is a <i>short wait</i>,
/// which counts as work and not as a timeout. So <see cref="Settle"/> moves B's clock past it, and B replies.</item>
/// </list>
/// <para>A step can also run in the middle of another, at a <i>point</i>, as when a fault strikes just before a message arrives. No time
/// passes there.</para>
/// </remarks>
public sealed class SearchTime
{
    // Bounds TimeOut for a node that keeps setting very short timers.
    private const int TimersMax = 2000;

    // Each round of Settle lasts MessageDelayMax. If you change either, update the 60 ms in Settle's summary.
    private const int SettleRoundsMax = 60;

    private const int SleepMinutesMax = 120;

    // A node that polls is always in a short wait. So Settle stops ending short waits after this many rounds in a row without an effect.
    private const int QuietRoundsMax = 2;

    // A solution without short waits can still seem to have a few, as when it sets a timer for the last milliseconds of a long timeout.
    // This many are put down to that. The number is a heuristic.
    private const int AccidentalShortWaitsMax = 2;

    // The longest time that a message takes on the reliable network.
    private static readonly TimeSpan MessageDelayMax = 1.Milliseconds();

    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly StepKinds _steps;

    // For each stalled node, the last step in which it is still stalled. Steps that run at a point, inside another step, aren't counted.
    private readonly Dictionary<SimulatedNode, int> _lastStalledStep = [];

    private readonly Action<TimeSpan> _wait;

    // These two steps are null unless StopClocks has defined them.
    private Action<SimulatedNode>? _stall;
    private Action<SimulatedNode, int>? _sleep;

    private int _shortWaitsEnded;

    internal SearchTime(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps)
    {
        (_world, _run, _interceptor, _steps) = (world, run, interceptor, steps);
        // Define returns a delegate that records the step and runs it. A StepWord prints and parses the argument for each {}.
        // Passive only labels the step for pictures and quizzes. It doesn't affect the run.
        _wait = steps.Passive.Define("wait {}", StepWord.Time, time => Pass(time, isDone: null));
    }

    /// <summary>Whether the nodes' clocks are stopped, so that only steps fire their timers.</summary>
    public bool AreClocksStopped { get; private set; }

    /// <summary>Whether the solution seems to wait in the middle of its work, for up to 30 ms, while the clocks stand still.</summary>
    public bool HasShortWaits => _shortWaitsEnded > AccidentalShortWaitsMax;

    /// <summary>Whether each wait ends as soon as any time has passed. <see cref="WorkCap"/> sets this when the trial has become too
    /// expensive to simulate.</summary>
    internal bool IsHurried { get; set; }

    // A point is either just before a message arrives, or just after a node's send, save or similar action. The second kind has no message.
    // It interrupts the node's code, so no other event may run there.
    private bool IsNodeCodeOnStack => _run.Point is { Message: null };

    /// <summary>Lets time pass. This is the step <c>wait TIME</c>.</summary>
    public void Wait(TimeSpan time) => _wait(time);

    /// <summary>Lets time pass until a condition holds or the time is over. Call it inside a step.</summary>
    public void WaitUntil(TimeSpan atMost, Func<bool> holds) => Pass(atMost, holds);

    /// <summary>Lets time pass until no new message is under way, for at most 60 ms. Call it inside a step.</summary>
    /// <remarks>Messages that only repeat earlier ones, such as heartbeats, don't count. If the clocks are stopped, it also ends the nodes'
    /// waits of up to 30 ms, which are a part of their work.</remarks>
    public void Settle()
    {
        int quietRounds = 0;
        for (int round = 0; round < SettleRoundsMax && _run.Point is null; round++)
        {
            // A round is quiet if no node sends, saves or does anything else visible. Repeated messages, such as heartbeats, don't count.
            int effectsBefore = _interceptor.EffectCount;
            Pass(MessageDelayMax, isDone: null);
            quietRounds = _interceptor.EffectCount == effectsBefore ? quietRounds + 1 : 0;
            if (quietRounds == 0)
                continue;
            if (quietRounds > QuietRoundsMax)
                break;

            // The round was quiet, but a node with a stopped clock may have more to do after a short wait.
            bool hasEndedWait = EndShortWaits();
            if (!hasEndedWait)
                break;
        }

        // Run the events that are due now, such as a timer that the last round has fired. At a point, the loop is skipped, so this is all.
        Pass(TimeSpan.Zero, isDone: null);
    }

    /// <summary>Fires a node's timers one by one, until the node sends a request, restarts, or has seen the given time pass. Call it inside
    /// a step, while the clocks are stopped.</summary>
    /// <remarks>The other nodes' clocks don't move.</remarks>
    public void TimeOut(SimulatedNode node, TimeSpan atMost)
    {
        ArgumentNullException.ThrowIfNull(node);
        var (calls, incarnation, ticksLeft) = (node.CallsSent, node.Incarnation, atMost.Ticks);
        for (int timers = 0; timers < TimersMax && ticksLeft > 0 && (node.CallsSent, node.Incarnation) == (calls, incarnation); timers++)
        {
            if (node.Clock.StoppedClock is not { TicksToNextTimer: not null } clock || node.IsPaused)
                return;
            // This returns how far the clock has moved. It only queues the timer's event, which Pass then runs.
            ticksLeft -= clock.AdvanceToNextTimer(limit: ticksLeft);
            if (IsNodeCodeOnStack)
                return;
            Pass(TimeSpan.Zero, isDone: null);
        }
    }

    /// <summary>Moves a node's clock to one tick before its next timer, so that time has passed for the node but nothing fires. Call it
    /// inside a step, while the clocks are stopped.</summary>
    public void Age(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (AreClocksStopped && node.Clock.StoppedClock is { TicksToNextTimer: > 1 and long next } clock)
            clock.AdvanceToNextTimer(limit: next - 1);
    }

    /// <summary>Whether a node is in the middle of a wait of up to 30 ms, while the clocks stand still.</summary>
    public bool IsWorking(SimulatedNode node) => AreClocksStopped && node?.Clock.StoppedClock is { ShortWaitsLeft: > 0 };

    /// <summary>Keeps <see cref="Settle"/> from ending a node's short waits until the next step is over, so that the node is stuck in the
    /// middle of its work. This is the step <c>stall NODE</c>, which exists only if the clocks were stopped.</summary>
    public void Stall(SimulatedNode node) => _stall?.Invoke(node);

    /// <summary>Moves a node's stopped clock ahead by some minutes in one jump. This is the step <c>NODE sleeps for N
    /// minutes</c>.</summary>
    /// <remarks>It exposes servers that forget something merely because it is old.</remarks>
    public void Sleep(SimulatedNode node, int minutes) => _sleep?.Invoke(node, minutes);

    /// <summary>Defines the step that lets time pass until a client is ready, or the time is over.</summary>
    internal Action<TClient, TimeSpan> DefineAwait<TClient>(StepWord<TClient> clients, Func<TClient, bool> isReady) =>
        _steps.Passive.Define("wait for the answer to {}, at most {}", clients, StepWord.Time, (client, time) =>
            WaitUntil(time, () => isReady(client)));

    /// <summary>Stops all nodes' clocks, and defines the steps that need stopped clocks.</summary>
    internal void StopClocks()
    {
        AreClocksStopped = true;
        // Normally, a message that repeats an earlier one is taken for a heartbeat, and mostly ignored. With stopped clocks, a step has
        // asked for each message, so all of them count.
        _interceptor.IsEveryMessageNew = true;
        _stall = _steps.Passive.Define("stall {}", StepWord.OneOf(_world.Nodes), node => _lastStalledStep[node] = _run.MainStepCount + 1);
        _sleep = _steps.Define("{} sleeps for {} minutes", StepWord.OneOf(_world.Nodes), StepWord.Number(1, SleepMinutesMax), DoSleep);
        foreach (var node in _world.Nodes)
            node.Clock.Stop();
    }

    /// <summary>Lets stopped clocks run again, for the last phase of the trial.</summary>
    internal void ResumeClocks()
    {
        foreach (var node in _world.Nodes.Where(_ => AreClocksStopped))
            node.Clock.Resume();
        AreClocksStopped = false;
    }

    /// <summary>Moves the stopped clocks of some nodes ahead in one jump, firing all timers that become due. It skips paused nodes, and
    /// does nothing at a point.</summary>
    internal void AdvanceClocks(IReadOnlyList<SimulatedNode> nodes, TimeSpan time)
    {
        if (_run.Point is not null || nodes.All(node => node.IsPaused))
            return;
        foreach (var node in nodes.Where(node => !node.IsPaused))
            node.Clock.StoppedClock?.AdvanceBy(time.Ticks);
        Settle();
    }

    private void DoSleep(SimulatedNode node, int minutes) => AdvanceClocks([node], TimeSpan.FromMinutes(minutes));

    private bool IsStalled(SimulatedNode node) => _lastStalledStep.TryGetValue(node, out int last) && _run.MainStepCount <= last;

    // Moves each stopped clock that is in a short wait to its next timer, or to the end of its short waits if that comes first. Returns
    // whether any clock has moved.
    private bool EndShortWaits()
    {
        bool hasMovedClock = false;
        for (int i = 0; AreClocksStopped && i < _world.Nodes.Count; i++)
        {
            var node = _world.Nodes[i];
            // ShortWaitsLeft is a time, not a count: the ticks until the node's last short wait is over.
            if (node.Clock.StoppedClock is { ShortWaitsLeft: > 0 } clock && !IsStalled(node))
                hasMovedClock |= clock.AdvanceToNextTimer(limit: clock.ShortWaitsLeft) > 0;
        }

        _shortWaitsEnded += hasMovedClock ? 1 : 0;
        return hasMovedClock;
    }

    // Runs the simulation until the time is over or the condition (if any) holds. With a time of zero, it runs only the events that are due
    // now. It ends early if IsHurried is set.
    private void Pass(TimeSpan time, Func<bool>? isDone)
    {
        if (!_run.IsInStep)
            throw new InvalidOperationException("Time may pass only inside a step; otherwise the plan would not repeat the run.");
        if (IsNodeCodeOnStack)
            return;
        var kernel = _world.Kernel;
        long start = kernel.Now;
        // The upper bound keeps a practically infinite time from overflowing when it is added to the clock.
        long wantedTicks = _run.Point is null ? Math.Clamp(time.Ticks, 0, PlanTime.LongerThanAnyStep) : 0;
        bool isConditionMet = false;
        // This also ends early once the steps have used half of the trial's time limit. The other half is kept for the final checks.
        PlanTime.Wait(kernel, wantedTicks, MayEnd);
        if (kernel.Now - start < wantedTicks && !isConditionMet)
            NoteCutShort();

        bool MayEnd()
        {
            isConditionMet = isDone?.Invoke() == true;
            return isConditionMet || (IsHurried && kernel.Now > start);
        }
    }

    /// <summary>Notes in the run's result that a limit has made a step do less than its text says.</summary>
    /// <remarks>If a saved plan passes in such a run, <see cref="SavedPlanRunner"/> runs it again with higher limits.</remarks>
    internal void NoteCutShort() => _world.UpdateSearch(notes => notes with { IsCutShort = true });
}
