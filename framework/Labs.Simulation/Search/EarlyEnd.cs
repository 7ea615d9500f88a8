namespace Labs.Simulation;

/// <summary>The reason why a large trial was not checked.</summary>
/// <remarks>Such a trial is inconclusive.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EarlyEnd
{
    /// <summary>The trial did not end early.</summary>
    None,

    /// <summary>It reached the cap on its work.</summary>
    Cap,

    /// <summary>Its scenario could not go on after a budget was exceeded.</summary>
    Budget,

    /// <summary>It reached the simulation's total of events or steps.</summary>
    SimulationLimit,

    /// <summary>A check was undecided, for example because the history is too long.</summary>
    Undecided,

    /// <summary>It came near the host's limit of time or memory. Only this end depends on the machine.</summary>
    HostLimit,
}
