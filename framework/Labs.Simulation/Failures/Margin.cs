namespace Labs.Simulation;

/// <summary>The largest use of a scenario's limit in one run.</summary>
/// <param name="What">The name of the limit.</param>
/// <param name="Used">The largest value: ticks of 100 ns for a time, otherwise a count.</param>
/// <param name="IsTime">Whether the limit is a time.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Margin(string What, long Used, long Limit, bool IsTime);
