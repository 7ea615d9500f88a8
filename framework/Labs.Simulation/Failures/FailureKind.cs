namespace Labs.Simulation;

/// <summary>Classifies a failure, which decides how it is graded and reported.</summary>
/// <remarks>A correct solution can fail with <see cref="Liveness"/> or <see cref="Budget"/> by bad luck, so grading may tolerate a few such
/// trials. The last four kinds are not detected by the simulator, but by the <i>host</i>, the code that runs the trial from
/// outside.</remarks>
public enum FailureKind
{
    /// <summary>Something happened that must never happen.</summary>
    /// <remarks>One such run proves a bug.</remarks>
    Safety,

    /// <summary>Something didn't happen in time.</summary>
    Liveness,

    /// <summary>The submission exceeded a limit, such as that for calls, bytes or saved state.</summary>
    Budget,

    /// <summary>An exception escaped from the submission's code, such as a request handler or a background task.</summary>
    Exception,

    /// <summary>The code used a thread, a clock, a timer or a pool that the simulation does not control, or blocked its thread.</summary>
    LeftSimulation,

    /// <summary>The code ran in an endless loop, so that virtual time stopped, or a method called itself endlessly.</summary>
    BusyLoop,

    /// <summary>Two runs with the same seed differed.</summary>
    Nondeterministic,

    /// <summary>The host ended the trial, because it took too much real time.</summary>
    Hang,

    /// <summary>The host ended the trial, because it used too much memory.</summary>
    Memory,

    /// <summary>The process that ran the trial died.</summary>
    Worker,
}
