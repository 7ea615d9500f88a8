namespace Labs.Simulation;

/// <summary>How close a run came to one of its scenario's limits, such as 3 s of the 5 s allowed for electing a leader.</summary>
/// <remarks>Margins show a lab's author how much room the limits leave for correct solutions.</remarks>
/// <param name="What">The name of the limit.</param>
/// <param name="Used">The largest value that the run reached: ticks of 100 ns for a time, otherwise a count.</param>
/// <param name="Limit">The allowed value, in the same unit.</param>
/// <param name="IsTime">Whether the limit is a time.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Margin(string What, long Used, long Limit, bool IsTime);
