using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets virtual time pass during a search (a randomized test), for all nodes or for a single one.</summary>
/// <remarks>
/// <para>A search records what it does as a replayable list of <i>steps</i>, its plan. Time may pass only inside a step, or a replay would
/// differ. Some methods here are steps themselves, and the others are building blocks for a lab's steps.</para>
/// <para><see cref="Wait"/>, <see cref="WaitUntil"/> and <see cref="Settle"/> run the simulation, and work in any search. Most other
/// methods are for a search that has stopped the nodes' clocks. Virtual time still passes then, but a node's timers fire only when a step
/// moves that node's clock. The exception is a <i>short wait</i>, a timer of up to 30 ms such as a disk's delay. It counts as part of the
/// node's work, so <see cref="Settle"/> fires it automatically.</para>
/// <para>One step can interrupt another at a <i>point</i>: just before a message arrives, or just after a node's <i>effect</i>, such as a
/// send or a save. No time passes there. Before a message, these methods run only the events that are ready at that instant. After an
/// effect, they run none.</para>
/// </remarks>
public sealed class SearchTime
{
    // Bounds TimeOut for a node that keeps setting very short timers.
    private const int TimersMax = 2000;

    // Each round of Settle lasts MessageDelayMax, so Settle's summary states the product of the two.
    private const int SettleRoundsMax = 60;

    private const int SleepMinutesMax = 120;

    // A node that polls is always in a short wait. So Settle stops ending short waits after this many rounds in a row without an effect.
    private const int QuietRoundsMax = 2;

    // A long timeout that is nearly over looks like a short wait, so this many short waits don't yet show that a solution uses any.
    private const int ShortWaitsByChance = 2;

    // The longest time that a message takes on the reliable network.
    private static readonly TimeSpan MessageDelayMax = 1.Milliseconds();

    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly StepKinds _steps;

    // For each stalled node, the last step in which it is still stalled. Steps are counted by MainStepCount, which omits those at points.
    private readonly Dictionary<SimulatedNode, int> _lastStalledStep = [];

    private readonly Action<TimeSpan> _wait;

    // These two steps are null unless StopClocks has defined them.
    private Action<SimulatedNode>? _stall;
    private Action<SimulatedNode, int>? _sleep;

    private int _shortWaitsEnded;

    internal SearchTime(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps)
    {
        (_world, _run, _interceptor, _steps) = (world, run, interceptor, steps);
        // Define returns a delegate that records the step in the plan and runs it. A StepWord prints and parses the argument for each {}.
        _wait = steps.Passive.Define("wait {}", StepWord.Time, time => Pass(time, isDone: null));
    }

    /// <summary>Whether the nodes' clocks are stopped, so that only steps fire their timers.</summary>
    public bool AreClocksStopped { get; private set; }

    /// <summary>Whether the solution seems to wait in the middle of its work, for up to 30 ms, while the clocks stand still.</summary>
    public bool HasShortWaits => _shortWaitsEnded > ShortWaitsByChance;

    /// <summary>Whether each wait ends as soon as any time has passed. <see cref="WorkCap"/> sets this when the trial has become too
    /// expensive to simulate.</summary>
    internal bool IsHurried { get; set; }

    // At the point after an effect, the node's code is still on the stack, so no other event may run.
    private bool IsAfterEffect => _run.Point is { Message: null };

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
            // A round is quiet if no node has an effect. EffectCount leaves out the sends of repeated messages.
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
            if (IsAfterEffect)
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
        // Steps cause every message in this mode, so none may be dismissed as a mere repeat, as heartbeats are.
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
            if (node.Clock.StoppedClock is { ShortWaitsLeft: > 0 } clock && !IsStalled(node))
                hasMovedClock |= clock.AdvanceToNextTimer(limit: clock.ShortWaitsLeft) > 0;
        }

        _shortWaitsEnded += hasMovedClock ? 1 : 0;
        return hasMovedClock;
    }

    // Runs the simulation until the time is over or the condition (if any) holds. It ends earlier if IsHurried is set, or if the plan has
    // used up its half of the trial's time limit, which PlanTime.Wait enforces.
    private void Pass(TimeSpan time, Func<bool>? isDone)
    {
        if (!_run.IsInStep)
            throw new InvalidOperationException("Time may pass only inside a step; otherwise the plan would not repeat the run.");
        if (IsAfterEffect)
            return;
        var kernel = _world.Kernel;
        long start = kernel.Now;
        long wantedTicks = _run.Point is null ? Math.Clamp(time.Ticks, 0, PlanTime.LongerThanAnyStep) : 0;
        bool isConditionMet = false;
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
