namespace Labs.Simulation;

/// <summary>The distribution of message delays within the ranges of the network profile or the link.</summary>
public enum Timing
{
    /// <summary>Uniform over the range.</summary>
    Uniform,

    /// <summary>Mostly near the shortest delay, sometimes near the longest.</summary>
    Extremes,

    /// <summary>Constant for each direction of a link and each kind of delay.</summary>
    /// <remarks>There are only a few different delays. So messages arrive in the order in which they were sent, and many events
    /// coincide.</remarks>
    Steady,
}
