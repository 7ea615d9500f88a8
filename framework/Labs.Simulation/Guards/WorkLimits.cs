namespace Labs.Simulation;

/// <summary>Counts the events and steps of a run, and finds code that never lets it end.</summary>
/// <remarks>A step is a call or a round of a loop in the submission. <see cref="StepBudget"/> counts them down within one instant, and this
/// class adds up the instants. The total has two uses. Above <see cref="WorldOptions.StepLimit"/>, the run is stopped. Above
/// <see cref="SlowSteps"/>, the run goes on, but has reached its <see cref="LoadCutoff"/>.</remarks>
internal sealed class WorkLimits(WorldOptions options)
{
    // The steps are sampled whenever the number of events has grown by this fraction.
    private const int SampleFraction = 8;

    // KernelThread grants the first instant its steps by the same formula.
    private long _stepsPerInstant = options.StepLimitPerInstant / options.LoopLimitDivisor;
    private long _steps;
    private long _eventsAtNextSample;

    /// <summary>The submission's steps before this instant.</summary>
    public long Steps => _steps;

    /// <summary>The submission's steps at the last sample.</summary>
    /// <remarks>Two runs of a trial can differ by a few steps, for example those of a static initializer. Samples are so far apart that
    /// both runs still pass a limit at the same event.</remarks>
    public long SampledSteps { get; private set; }

    /// <summary>The number of steps after which the submission counts as slow.</summary>
    public long SlowSteps { get; set; } = long.MaxValue;

    /// <summary>The number of events after which the submission counted as slow; null if it doesn't.</summary>
    /// <remarks>From then on, a large trial stops growing, so that it stays cheap.</remarks>
    public long? LoadCutoff { get; private set; }

    /// <summary>Begins an instant of virtual time, which has a new budget of steps.</summary>
    public void BeginInstant(Kernel kernel)
    {
        long stepsOfLastInstant = _stepsPerInstant - StepBudget.Left;
        _steps += stepsOfLastInstant;
        StepBudget.Grant(kernel, _stepsPerInstant);
        if (kernel.Events >= _eventsAtNextSample)
            Sample(kernel);
    }

    private void Sample(Kernel kernel)
    {
        _eventsAtNextSample = kernel.Events + 1 + (kernel.Events / SampleFraction);
        SampledSteps = _steps;
        // A repeated run is given the cutoff of the first one, because it may count other steps.
        bool isSlow = options.LoadCutoff is { } given ? kernel.Events >= given : _steps > SlowSteps;
        if (isSlow)
            LoadCutoff ??= kernel.Events;
    }

    /// <summary>Gives this instant and all later ones a multiple of their steps.</summary>
    public void MultiplySteps(int factor)
    {
        long extraSteps = (factor - 1) * _stepsPerInstant;
        // A negative charge adds to the steps that are left, and keeps the count of those that were taken.
        StepBudget.Charge(-extraSteps);
        _stepsPerInstant *= factor;
    }

    /// <summary>Describes the limit of the whole run that is exceeded; null if there is none.</summary>
    public string? ExceededTotal(long events)
    {
        if (events >= options.EventLimit)
            return $"the run reached its limit of {options.EventLimit:N0} events; look for messages or timers that repeat too often";
        return _steps > options.StepLimit
            ? $"the submission's code took {_steps:N0} steps, but a run can have at most {options.StepLimit:N0}; look for a loop that does too much work"
            : null;
    }
}
