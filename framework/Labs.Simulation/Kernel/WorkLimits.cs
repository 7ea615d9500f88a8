namespace Labs.Simulation;

/// <summary>Counts the events and steps of a run, and finds code that never lets it end.</summary>
internal sealed class WorkLimits(WorldOptions options)
{
    private int _eventsThisInstant;
    private long _steps;

    /// <summary>Begins an instant of virtual time, which has a new budget of steps.</summary>
    public void BeginInstant(Kernel kernel)
    {
        _eventsThisInstant = 0;
        _steps += options.StepLimitPerInstant - StepBudget.Left;
        StepBudget.Grant(kernel, options.StepLimitPerInstant);
    }

    /// <summary>Counts an event, and describes the limit that is now exceeded; null if there is none.</summary>
    /// <param name="owner">The incarnation whose event it was; null for the world.</param>
    /// <param name="events">The number of all events so far.</param>
    public string? Exceeded(Incarnation? owner, long events)
    {
        if (++_eventsThisInstant > options.EventLimitPerInstant)
            return $"{owner?.Node.Address ?? "the world"} ran {_eventsThisInstant:N0} events without any virtual time passing; wait with node.Delay instead of Task.Yield";
        if (events >= options.EventLimit)
            return $"the run reached its limit of {options.EventLimit:N0} events; look for messages or timers that repeat too often";
        return _steps > options.StepLimit
            ? $"the submission's code took {_steps:N0} steps, but a run can have at most {options.StepLimit:N0}; look for a loop that does too much work"
            : null;
    }
}
