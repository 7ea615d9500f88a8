using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps of a search that let time pass, for all nodes or for one.</summary>
/// <remarks>
/// <para><see cref="Wait"/>, <see cref="WaitUntil"/> and <see cref="Settle"/> run the simulation, and work in any search. The other methods
/// are for stopped clocks. <see cref="TimeOut"/> fires a node's timers one by one, <see cref="Age"/> stops just before the next one,
/// <see cref="Sleep"/> jumps over minutes, and <see cref="Stall"/> keeps <see cref="Settle"/> from moving a node's clock.</para>
/// <para>At a point, no time passes: there, these methods run only what is ready at that instant, and after an effect not even that.</para>
/// </remarks>
public sealed class SearchTime
{
    private const int TimersMax = 2000;
    private const int RoundsMax = 60;
    private const int SleepMinutesMax = 120;

    // A node that polls always has a short wait, so Settle ends such waits only this often in a row without any activity.
    private const int QuietRoundsMax = 2;

    // A long timeout that is nearly over looks like a short wait. So it takes more than this many to show that a solution has any.
    private const int ShortWaitsByChance = 2;

    // No message of the reliable network takes longer.
    private static readonly TimeSpan Hop = 1.Milliseconds();

    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly StepKinds _steps;
    private readonly Dictionary<SimulatedNode, int> _lastStalledStep = [];
    private readonly Action<TimeSpan> _wait;
    private Action<SimulatedNode>? _stall;
    private Action<SimulatedNode, int>? _sleep;
    private int _shortWaitsEnded;

    internal SearchTime(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps)
    {
        (_world, _run, _interceptor, _steps) = (world, run, interceptor, steps);
        _wait = steps.Passive.Define("wait {}", StepWord.Time, time => Pass(time, null));
    }

    /// <summary>Whether the nodes' clocks stand still.</summary>
    public bool AreClocksStopped { get; private set; }

    /// <summary>Whether the solution seems to wait in the middle of its work, for up to 30 ms, while the clocks stand still.</summary>
    public bool HasShortWaits => _shortWaitsEnded > ShortWaitsByChance;

    /// <summary>Whether each wait of the plan ends as soon as any time has passed, because the trial has done too much work.</summary>
    internal bool IsHurried { get; set; }

    // At such a point, the node's code is still running, so no other event may run.
    private bool IsAfterEffect => _run.Point is { Message: null };

    /// <summary>Lets time pass. This is the step <c>wait TIME</c>.</summary>
    public void Wait(TimeSpan time) => _wait(time);

    /// <summary>Lets time pass until a condition holds or the time is over. Call it inside a step.</summary>
    public void WaitUntil(TimeSpan atMost, Func<bool> holds) => Pass(atMost, holds);

    /// <summary>Lets time pass until no new message is under way, for at most 60 ms. Call it inside a step.</summary>
    /// <remarks>If the clocks stand still, it also ends the nodes' waits of up to 30 ms, which are a part of their work.</remarks>
    public void Settle()
    {
        int quietRounds = 0;
        for (int round = 0; round < RoundsMax && _run.Point is null; round++)
        {
            int activity = _interceptor.Activity;
            Pass(Hop, null);
            quietRounds = _interceptor.Activity == activity ? quietRounds + 1 : 0;
            if (quietRounds == 0)
                continue;
            if (quietRounds > QuietRoundsMax)
                break;

            // Nothing has happened, but a node may go on after a short wait.
            bool hasEndedWait = EndShortWaits();
            if (!hasEndedWait)
                break;
        }

        Pass(TimeSpan.Zero, null);
    }

    /// <summary>Lets only this node's time pass, until it sends a request or the time is over. Call it inside a step, while the clocks
    /// stand still.</summary>
    public void TimeOut(SimulatedNode node, TimeSpan atMost)
    {
        ArgumentNullException.ThrowIfNull(node);
        var (calls, life, left) = (node.CallsSent, node.Incarnation, atMost.Ticks);
        for (int timers = 0; timers < TimersMax && left > 0 && (node.CallsSent, node.Incarnation) == (calls, life); timers++)
        {
            if (node.Clock.Stopped is not { Next: not null } clock || node.IsPaused)
                return;
            left -= clock.Advance(left);
            if (IsAfterEffect)
                return;
            Pass(TimeSpan.Zero, null);
        }
    }

    /// <summary>Lets only this node's time pass, until just before its next timer. Call it inside a step, while the clocks stand
    /// still.</summary>
    public void Age(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (AreClocksStopped && node.Clock.Stopped is { Next: > 1 and long next } clock)
            clock.Advance(next - 1);
    }

    /// <summary>Whether a node is in the middle of a wait of up to 30 ms, while the clocks stand still.</summary>
    public bool IsWorking(SimulatedNode node) => AreClocksStopped && node?.Clock.Stopped is { ShortWaitsLeft: > 0 };

    /// <summary>Keeps a node's short waits from ending, until the end of the next step. This is the step <c>stall NODE</c>.</summary>
    public void Stall(SimulatedNode node) => _stall?.Invoke(node);

    /// <summary>Lets some minutes pass at once for a node, while the clocks stand still. This is the step <c>NODE sleeps for N
    /// minutes</c>.</summary>
    /// <remarks>A server must not forget anything because it is old.</remarks>
    public void Sleep(SimulatedNode node, int minutes) => _sleep?.Invoke(node, minutes);

    /// <summary>Defines the step that lets time pass until a client is ready, or the time is over.</summary>
    internal Action<TClient, TimeSpan> DefineAwait<TClient>(StepWord<TClient> clients, Func<TClient, bool> isReady) =>
        _steps.Passive.Define("wait for the answer to {}, at most {}", clients, StepWord.Time, (client, time) =>
            WaitUntil(time, () => isReady(client)));

    internal void StopClocks()
    {
        AreClocksStopped = true;
        _interceptor.IsEveryMessageNew = true;
        _stall = _steps.Passive.Define("stall {}", StepWord.OneOf(_world.Nodes), node => _lastStalledStep[node] = _run.MainStepCount + 1);
        _sleep = _steps.Define("{} sleeps for {} minutes", StepWord.OneOf(_world.Nodes), StepWord.Number(1, SleepMinutesMax), DoSleep);
        foreach (var node in _world.Nodes)
            node.Clock.Stop();
    }

    internal void Repair()
    {
        foreach (var node in _world.Nodes.Where(_ => AreClocksStopped))
            node.Clock.Run();
        AreClocksStopped = false;
    }

    /// <summary>Lets a time pass at once for some nodes, while the clocks stand still.</summary>
    internal void Skip(IReadOnlyList<SimulatedNode> nodes, TimeSpan time)
    {
        if (_run.Point is not null || nodes.All(node => node.IsPaused))
            return;
        foreach (var node in nodes.Where(node => !node.IsPaused))
            node.Clock.Stopped?.Skip(time.Ticks);
        Settle();
    }

    private void DoSleep(SimulatedNode node, int minutes) => Skip([node], TimeSpan.FromMinutes(minutes));

    private bool IsStalled(SimulatedNode node) => _lastStalledStep.TryGetValue(node, out int last) && _run.MainStepCount <= last;

    // Moves the stopped clocks to the end of their short waits, and returns whether any has moved.
    private bool EndShortWaits()
    {
        bool any = false;
        for (int i = 0; AreClocksStopped && i < _world.Nodes.Count; i++)
        {
            var node = _world.Nodes[i];
            if (node.Clock.Stopped is { ShortWaitsLeft: > 0 } clock && !IsStalled(node))
                any |= clock.Advance(clock.ShortWaitsLeft) > 0;
        }

        _shortWaitsEnded += any ? 1 : 0;
        return any;
    }

    // Runs the simulation until the time is over or the condition holds. It ends earlier if the plan has no time left, or is hurried.
    private void Pass(TimeSpan time, Func<bool>? isDone)
    {
        if (!_run.IsInStep)
            throw new InvalidOperationException("Time may pass only inside a step; otherwise the plan would not repeat the run.");
        if (IsAfterEffect)
            return;
        var kernel = _world.Kernel;
        long start = kernel.Now;
        long wanted = _run.Point is null ? Math.Clamp(time.Ticks, 0, PlanTime.LongerThanAnyStep) : 0;
        bool hasHappened = false;
        PlanTime.Wait(kernel, wanted, MayEnd);
        if (kernel.Now - start < wanted && !hasHappened)
            NoteCutShort();

        bool MayEnd()
        {
            hasHappened = isDone?.Invoke() == true;
            return hasHappened || (IsHurried && kernel.Now > start);
        }
    }

    /// <summary>Notes that a step has done less than it says, so that a saved plan can't pass in this run.</summary>
    internal void NoteCutShort() => _world.UpdateSearch(notes => notes with { IsCutShort = true });
}
