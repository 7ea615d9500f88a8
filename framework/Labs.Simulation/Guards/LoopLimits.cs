namespace Labs.Simulation;

/// <summary>Finds endless loops with costly rounds, long before they have used up their steps.</summary>
/// <remarks>
/// <para>The classes in this folder stop code that runs away: endless loops and recursion, floods of events or log lines, and code that
/// leaves the simulation's thread. They decide by counting, and not by real time, so that each machine gives the same verdict. The limits
/// of real time in <see cref="TimeLimits"/> are enforced outside the simulator.</para>
/// <para><see cref="StepBudget"/> limits the rounds of loops. But a loop that sends a message in each round would take very long to reach
/// that limit, so this class also counts such costly actions. It also counts the events of a <i>standstill</i>: a part of a run in which
/// virtual time moves by no more than the shortest delay at once, and no operation or wait ends. Nearly every standstill is a single
/// instant.</para>
/// </remarks>
internal sealed class LoopLimits(Kernel kernel, WorldOptions options)
{
    /// <summary>Loops are watched when only this fraction of a limit is left.</summary>
    public const int WatchedFraction = 16;

    private const int EffectsPerTurn = 100_000;
    private const int ReadsPerTurn = 2_000_000;
    private const int EventsPerStandstill = 500_000;
    private const int EffectsAfterFailure = 5000;

    // The shortest delay is one tick, which a slow clock rounds up.
    private const int ShortestDelayTicks = 2;

    private readonly int _instantEventsMax = options.EventLimitPerInstant / options.LoopLimitDivisor;
    private int _standstillEventsMax = EventsPerStandstill / options.LoopLimitDivisor;
    private int _effectsMax = EffectsPerTurn / options.LoopLimitDivisor;
    private int _readsMax = ReadsPerTurn / options.LoopLimitDivisor;
    private int _factor = 1;
    private int _standstillEvents;
    private int _effects;
    private int _reads;
    private long _completions;

    public LoopFinder Finder { get; } = new();

    /// <summary>The number of events since virtual time has last moved.</summary>
    public int EventsThisInstant { get; private set; }

    /// <summary>The trace's hash at the start of the current standstill.</summary>
    public ulong HashBeforeStandstill { get; private set; } = kernel.Trace.Hash;

    /// <summary>The number that the trace gives to the first event of the current standstill.</summary>
    public int FirstEventOfStandstill { get; private set; }

    /// <summary>The number that the trace gives to the first event of the current turn.</summary>
    public int FirstEventOfTurn { get; private set; }

    private bool IsNodeRunning => kernel.Current is { IsTester: false };

    /// <summary>Begins an instant, a number of ticks after the previous one.</summary>
    public void BeginInstant(long ticks)
    {
        EventsThisInstant = 0;
        if (ticks <= ShortestDelayTicks && kernel.Progress.Completions == _completions)
            return;
        _completions = kernel.Progress.Completions;
        _standstillEvents = 0;
        HashBeforeStandstill = kernel.Trace.Hash;
        FirstEventOfStandstill = kernel.Trace.NextNumber;
        Finder.Clear();
    }

    public void BeginTurn()
    {
        _effects = 0;
        _reads = 0;
        FirstEventOfTurn = kernel.Trace.NextNumber;
        if (IsNear(EventsThisInstant, _instantEventsMax) || IsNear(_standstillEvents, _standstillEventsMax))
            StepBudget.WatchLoops();
    }

    /// <summary>Raises the limits for a large trial.</summary>
    public void Multiply(int factor)
    {
        _factor *= factor;
        _effectsMax *= factor;
        _readsMax *= factor;
        _standstillEventsMax *= factor;
    }

    /// <summary>Lowers the limit of effects, because the run has failed for good.</summary>
    public void LimitAfterFailure() => _effectsMax = _effects + EffectsAfterFailure;

    /// <summary>Counts an effect, a delay or the setting of a timer.</summary>
    public void CountEffect()
    {
        if (!IsNodeRunning)
            return;
        _effects++;
        Check(_effects, _effectsMax, EffectsPerTurn, "sends, saves, callbacks, started activities and timers");
    }

    /// <summary>Counts a read of the clock, of the disk, or of the result of an await.</summary>
    public void CountRead()
    {
        if (!IsNodeRunning)
            return;
        _reads++;
        Check(_reads, _readsMax, ReadsPerTurn, "awaits and reads of the clock or the disk");
    }

    /// <summary>Counts an event, and describes the loop that keeps virtual time from passing; null if there is none.</summary>
    /// <param name="owner">The incarnation whose event it was; null for the world.</param>
    public string? CountEvent(Incarnation? owner)
    {
        EventsThisInstant++;
        _standstillEvents++;
        if (EventsThisInstant > _instantEventsMax)
            return $"{NameOf(owner)} ran {options.EventLimitPerInstant + 1:N0} events without any virtual time passing; wait with node.Delay instead of Task.Yield";
        // Within one instant, only the limit of the options applies.
        if (_standstillEvents - EventsThisInstant > _standstillEventsMax)
            return $"virtual time hardly advances while {NameOf(owner)} runs event after event; look for messages that multiply, or for a delay or timer of zero or less";
        return null;
    }

    private static string NameOf(Incarnation? owner) => owner?.Node.Address ?? "the world";

    private static bool IsNear(int count, int max) => count > max - (max / WatchedFraction);

    // The thread stops at its next step, in the submission's own code.
    private void Check(int count, int max, int usualMax, string counted)
    {
        if (count > max)
            StepBudget.End(StepBudget.Overrun ?? DescribeOverrun((long)usualMax * _factor, counted));
        else if (IsNear(count, max))
            StepBudget.WatchLoops();
    }

    // A traced run stops at a fraction of the limit, but must give the same text.
    private Overrun DescribeOverrun(long limit, string counted) => new(
        $"{NameOf(kernel.Current)} exceeded the limit of {limit:N0} {counted} in one turn; "
        + "if it is stuck in a loop, fix its condition, and otherwise await node.Delay in between",
        Finder.DescribeOn(StudentFrames.OnStack(needsLines: true)),
        FirstEventOfTurn);
}

/// <summary>A turn that has exceeded a limit.</summary>
/// <remarks>It may end before its next step, and then the code that is stopped is another node's.</remarks>
/// <param name="Text">The node and the limit.</param>
/// <param name="FirstEvent">The number that the trace gives to the turn's first event.</param>
internal sealed record Overrun(string Text, string Frames, int FirstEvent);
