namespace Labs.Simulation;

/// <summary>Limits the total work of a run, in events and steps, to stop code that lets virtual time pass but does too much.</summary>
/// <remarks>
/// <para>A <i>step</i> is a method call or a loop iteration in the submission. Each <i>instant</i> (one value of virtual time) gets a fresh
/// budget of steps, which <see cref="StepBudget"/> counts down. This class adds up what the instants have used.</para>
/// <para>The total has two thresholds. Above <see cref="WorldOptions.StepLimit"/>, the run is stopped. Above <see cref="SlowSteps"/>, the
/// run continues, but this class sets <see cref="LoadCutoff"/>. A large trial (a stress test) then stops adding load, so that it stays
/// cheap.</para>
/// <para>Labs replays a failed trial for its report, and the replay must take the same course. Its count of events is exactly the same, but
/// its count of steps may not be.</para>
/// </remarks>
internal sealed class WorkLimits(WorldOptions options)
{
    // The total of steps is sampled each time the number of events has grown by this fraction (1/n), so samples become ever rarer.
    private const int SampleDivisor = 8;

    // KernelThread grants the steps of the first instant by the same formula. Keep the two in sync.
    private long _stepsPerInstant = options.StepLimitPerInstant / options.LoopLimitDivisor;
    private long _steps;
    private long _eventsAtNextSample;

    /// <summary>The submission's steps before this instant.</summary>
    public long Steps => _steps;

    /// <summary>The value of <see cref="Steps"/> at the last sample, for decisions that must be the same in a replay.</summary>
    /// <remarks>Two runs of a trial can differ by a few steps, for example those of a static initializer. Samples are so far apart that
    /// both runs still cross a threshold at the same event.</remarks>
    public long SampledSteps { get; private set; }

    /// <summary>The number of steps after which the submission counts as slow.</summary>
    public long SlowSteps { get; set; } = long.MaxValue;

    /// <summary>The number of events that had run when the submission was found to be slow; null if it has not been.</summary>
    public long? LoadCutoff { get; private set; }

    /// <summary>Begins an instant of virtual time, which has a new budget of steps.</summary>
    public void BeginInstant(Kernel kernel)
    {
        long stepsOfLastInstant = _stepsPerInstant - StepBudget.StepsLeft;
        _steps += stepsOfLastInstant;
        StepBudget.Grant(kernel, _stepsPerInstant);
        if (kernel.Events >= _eventsAtNextSample)
            Sample(kernel);
    }

    private void Sample(Kernel kernel)
    {
        _eventsAtNextSample = kernel.Events + 1 + (kernel.Events / SampleDivisor);
        SampledSteps = _steps;
        // A replay may count more steps, for example because it formats log lines. It must still cut off the load at the same event, so it
        // is given the cutoff of the first run.
        bool isSlow = options.LoadCutoff is { } firstRunsCutoff ? kernel.Events >= firstRunsCutoff : _steps > SlowSteps;
        if (isSlow)
            LoadCutoff ??= kernel.Events;
    }

    /// <summary>Multiplies the budget of steps for the current instant and all later ones.</summary>
    public void MultiplySteps(int factor)
    {
        long extraSteps = (factor - 1) * _stepsPerInstant;
        // A negative charge raises the remaining steps by as much as the budget, so BeginInstant still calculates the right number used.
        StepBudget.Charge(-extraSteps);
        _stepsPerInstant *= factor;
    }

    /// <summary>Returns the reason to fail the run if its total of events or steps is over the limit; otherwise null.</summary>
    public string? DescribeExceededLimit(long events)
    {
        if (events >= options.EventLimit)
            return $"the run reached its limit of {options.EventLimit:N0} events; look for messages or timers that repeat too often";
        return _steps > options.StepLimit
            ? $"the submission's code took {_steps:N0} steps, but a run can have at most {options.StepLimit:N0}; look for a loop that does too much work"
            : null;
    }
}
