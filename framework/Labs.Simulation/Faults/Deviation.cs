namespace Labs.Simulation;

/// <summary>A fault, delay or unusual order in a run, compared to a world without them.</summary>
/// <remarks>Examples are a crash, one lost message, and one operation of a client. Shrinking a failure means finding the fewest
/// deviations with which the run still fails.</remarks>
/// <param name="Key">A unique name, the same in every run with the seed. Its first word is the kind, such as <c>lost</c> or
/// <c>crash</c>.</param>
/// <param name="Text">A description; empty in an untraced run.</param>
/// <param name="At">The virtual time at which it happened first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Deviation(string Key, string Text, TimeSpan At)
{
    /// <summary>The role of a plan's step; <see langword="null"/> for other deviations.</summary>
    public StepRole? Role { get; init; }
}
