namespace Labs.Simulation;

/// <summary>A run's strategy for choosing message delays within the ranges that the network profile or the link allows.</summary>
/// <remarks>
/// The seed usually chooses a strategy by its number (see <see cref="SchedulingStrategy"/>), so don't reorder the members.
/// </remarks>
public enum Timing
{
    /// <summary>Uniform over the range.</summary>
    Uniform,

    /// <summary>Mostly near the shortest delay, sometimes near the longest.</summary>
    Extremes,

    /// <summary>Constant for each sender, receiver and kind of delay, such as the travel time of a request.</summary>
    /// <remarks>So messages arrive in the order in which they were sent. The constants are chosen from only a few values, so many events
    /// coincide.</remarks>
    Steady,
}
