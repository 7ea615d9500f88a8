namespace Labs.Simulation;

/// <summary>The kind of a failure.</summary>
/// <remarks>The host of the trial detects the last four, not the simulation.</remarks>
public enum FailureKind
{
    /// <summary>Something happened that must never happen.</summary>
    /// <remarks>One such run proves a bug.</remarks>
    Safety,

    /// <summary>Something didn't happen in time.</summary>
    Liveness,

    /// <summary>The submission exceeded a limit, such as that for calls, bytes or saved state.</summary>
    Budget,

    /// <summary>An exception escaped from a handler, an activity or a call.</summary>
    Exception,

    /// <summary>The code used a thread, a clock, a timer or a pool that the simulation does not control, or blocked its thread.</summary>
    LeftSimulation,

    /// <summary>The code ran in an endless loop, so that virtual time stopped, or a method called itself endlessly.</summary>
    BusyLoop,

    /// <summary>Two runs with the same seed differed.</summary>
    Nondeterministic,

    /// <summary>The host ended the trial, because it took too long.</summary>
    Hang,

    /// <summary>The host ended the trial, because it used too much memory.</summary>
    Memory,

    /// <summary>The process that ran the trial died.</summary>
    Worker,
}
