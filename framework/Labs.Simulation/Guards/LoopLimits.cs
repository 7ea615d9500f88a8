namespace Labs.Simulation;

/// <summary>Detects endless loops whose iterations are expensive, such as a loop that sends messages without ever waiting.</summary>
/// <remarks>
/// <para><see cref="StepBudget"/> limits a submission's calls and loop iterations (its <i>steps</i>), but an expensive loop would take very
/// long to use them up. So this class adds limits for three periods:</para>
/// <list type="bullet">
/// <item>A <i>turn</i> is the execution of one event. Its effects (such as sends) and its reads (such as of the clock) are limited, which
/// catches a loop that never yields.</item>
/// <item>An <i>instant</i> is one value of virtual time. Its events are limited, which catches a loop around <c>Task.Yield</c>.</item>
/// <item>A <i>standstill</i> is a series of instants that are at most the shortest delay apart, and in which the scenario makes no
/// progress. Its events are limited, which catches a loop around a delay of zero. Nearly every standstill is a single instant.</item>
/// </list>
/// <para>The limits are counts, not real times, so that every machine gives the same verdict. Lowering one can fail a correct submission
/// that does much at once, and raising one makes an endless loop take longer to fail.</para>
/// <para>Tracing an endless loop is slow, so a traced run (the replay for a report) may divide the limits by
/// <see cref="WorldOptions.LoopLimitDivisor"/>. It must still fail with the same text as an untraced run, so messages quote the undivided
/// limits.</para>
/// </remarks>
internal sealed class LoopLimits(Kernel kernel, WorldOptions options)
{
    /// <summary>Reporting loop iterations to the <see cref="Finder"/> is slow, so it begins only in the last 1/n of a limit.</summary>
    public const int WatchDivisor = 16;

    private const int EffectsPerTurn = 100_000;
    private const int ReadsPerTurn = 2_000_000;
    private const int EventsPerStandstill = 500_000;
    private const int EffectsAfterFailure = 5000;

    // The shortest delay is one tick, but on a node whose clock runs slow it is rounded up to two.
    private const int ShortestDelayTicks = 2;

    private readonly int _instantEventsMax = options.EventLimitPerInstant / options.LoopLimitDivisor;
    private int _standstillEventsMax = EventsPerStandstill / options.LoopLimitDivisor;
    private int _effectsMax = EffectsPerTurn / options.LoopLimitDivisor;
    private int _readsMax = ReadsPerTurn / options.LoopLimitDivisor;
    private int _largeTrialFactor = 1;
    private int _standstillEvents;
    private int _effects;
    private int _reads;
    private long _completionsBeforeStandstill;

    /// <summary>Identifies the loop to blame when a limit is exceeded.</summary>
    public LoopFinder Finder { get; } = new();

    /// <summary>The number of events since virtual time has last moved.</summary>
    public int EventsThisInstant { get; private set; }

    /// <summary>The run's hash, by which runs are compared, at the start of the current standstill.</summary>
    /// <remarks>After an endless loop, the hash is reset to this value, so that it doesn't depend on how long the loop ran.</remarks>
    public ulong HashBeforeStandstill { get; private set; } = kernel.Trace.Hash;

    /// <summary>The number of the current standstill's first entry in the trace, where a loop of events would have begun.</summary>
    public int FirstEventOfStandstill { get; private set; }

    /// <summary>The number of the current turn's first entry in the trace.</summary>
    public int FirstEventOfTurn { get; private set; }

    // The tester is the node that runs the scenario. Its effects and reads are not limited.
    private bool IsNodeRunning => kernel.Current is { IsTester: false };

    /// <summary>Begins an instant, and also a new standstill if time has really advanced or the scenario has made progress.</summary>
    /// <param name="ticks">The virtual time since the previous instant.</param>
    public void BeginInstant(long ticks)
    {
        EventsThisInstant = 0;
        // The scenario's progress is measured in Completions: the number of its waits and operations that have ended.
        if (ticks <= ShortestDelayTicks && kernel.Progress.Completions == _completionsBeforeStandstill)
            return;
        _completionsBeforeStandstill = kernel.Progress.Completions;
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
        // WatchLoops makes StepBudget report each loop iteration to the Finder, so that the loop is known if the limit is exceeded.
        if (IsNearLimit(EventsThisInstant, _instantEventsMax) || IsNearLimit(_standstillEvents, _standstillEventsMax))
            StepBudget.WatchLoops();
    }

    /// <summary>Raises the limits per turn and per standstill, but not the limit per instant, for a large trial (a stress test).</summary>
    public void MultiplyLimits(int factor)
    {
        _largeTrialFactor *= factor;
        _effectsMax *= factor;
        _readsMax *= factor;
        _standstillEventsMax *= factor;
    }

    /// <summary>Allows only a few more effects, because the run has already proved a bug and its verdict can't change.</summary>
    /// <remarks>The current turn is then the last, and exceeding this limit only stops the code, without a new failure.</remarks>
    public void LimitAfterFailure() => _effectsMax = _effects + EffectsAfterFailure;

    /// <summary>Counts an effect, such as a send, a reply or a save, or the setting of a delay or a timer.</summary>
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

    /// <summary>Counts a finished event, and returns a reason to fail the run if too many have kept time still; otherwise null.</summary>
    /// <remarks>The event has already returned, so unlike with the limits per turn, there is no running code to stop.</remarks>
    /// <param name="owner">The node for which the event ran; null for an event of the simulator itself.</param>
    public string? CountEvent(Incarnation? owner)
    {
        EventsThisInstant++;
        _standstillEvents++;
        if (EventsThisInstant > _instantEventsMax)
            return $"{NameOf(owner)} ran {options.EventLimitPerInstant + 1:N0} events without any virtual time passing; wait with node.Delay instead of Task.Yield";
        // Count only the standstill's earlier instants, or this fixed limit would also cap the configurable limit per instant.
        if (_standstillEvents - EventsThisInstant > _standstillEventsMax)
            return $"virtual time hardly advances while {NameOf(owner)} runs event after event; look for messages that multiply, or for a delay or timer of zero or less";
        return null;
    }

    private static string NameOf(Incarnation? owner) => owner?.Node.Address ?? "the world";

    private static bool IsNearLimit(int count, int max) => count > max - (max / WatchDivisor);

    // Exceeding the limit doesn't throw, because the submission could catch the exception. Instead, Exhaust takes away the remaining steps,
    // so the thread stops at the next call or loop iteration. If a limit is exceeded again before then, StepBudget.Overrun already holds
    // the first overrun, which is kept.
    private void Check(int count, int max, int undividedMax, string counted)
    {
        if (count > max)
            StepBudget.Exhaust(StepBudget.Overrun ?? DescribeOverrun((long)undividedMax * _largeTrialFactor, counted));
        else if (IsNearLimit(count, max))
            StepBudget.WatchLoops();
    }

    private TurnOverrun DescribeOverrun(long limit, string counted) => new(
        $"{NameOf(kernel.Current)} exceeded the limit of {limit:N0} {counted} in one turn; "
        + "if it is stuck in a loop, fix its condition, and otherwise await node.Delay in between",
        Finder.DescribeStack(StudentFrames.OnStack(needsLines: true)),
        FirstEventOfTurn);
}

/// <summary>Describes a turn that has exceeded a limit, as of the moment when it did so.</summary>
/// <remarks>The thread stops only at the submission's next step. By then the turn may have ended and another node may be running, so these
/// details can't be collected later.</remarks>
/// <param name="Text">The reason for the failure, which names the node and the limit.</param>
/// <param name="Frames">The formatted stack trace, which begins at the endless loop if that is known.</param>
/// <param name="FirstEvent">The number of the turn's first entry in the trace.</param>
internal sealed record TurnOverrun(string Text, string Frames, int FirstEvent);
