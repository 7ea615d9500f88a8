namespace Labs.Simulation;

/// <summary>The reason why a large trial has passed without reaching the checks at its end.</summary>
public enum EarlyEnd
{
    /// <summary>The trial did not end early.</summary>
    None,

    /// <summary>It reached the cap on its work.</summary>
    Cap,

    /// <summary>It exceeded a budget of the handout.</summary>
    Budget,

    /// <summary>It exceeded a limit of the simulation, such as the number of events at one instant.</summary>
    SimulationLimit,

    /// <summary>It would have been inconclusive, for example because its history is too long to check.</summary>
    Undecided,
}
