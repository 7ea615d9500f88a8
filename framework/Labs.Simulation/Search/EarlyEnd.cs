namespace Labs.Simulation;

/// <summary>The reason why a large trial has passed without reaching the end of its scenario.</summary>
/// <remarks>Its history up to that moment was still checked.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EarlyEnd
{
    /// <summary>The trial did not end early.</summary>
    None,

    /// <summary>It reached the cap on its work.</summary>
    Cap,

    /// <summary>It exceeded a budget of the handout.</summary>
    Budget,

    /// <summary>It reached the simulation's total of events or steps.</summary>
    SimulationLimit,

    /// <summary>It would have been inconclusive, for example because its history is too long to check.</summary>
    Undecided,

    /// <summary>It came near the host's limit of time or memory. Only this end depends on the machine.</summary>
    HostLimit,
}
