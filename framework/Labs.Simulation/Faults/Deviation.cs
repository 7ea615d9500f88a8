namespace Labs.Simulation;

/// <summary>One way in which a run differs from an undisturbed run, such as a crash, a lost message, or an unusual order of
/// events.</summary>
/// <remarks>To <i>shrink</i> a failure, Labs looks for the fewest deviations with which the run still fails. A client's operation counts as
/// a deviation too, so that it can be left out in the same way.</remarks>
/// <param name="Key">A name that is unique within the run, and the same in every run of the seed, such as <c>crash raft/1 #2</c>. Its first
/// word is the kind of the deviation.</param>
/// <param name="Text">A description for the report; empty in an untraced run.</param>
/// <param name="At">The virtual time at which the deviation first happened.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Deviation(string Key, string Text, TimeSpan At)
{
    /// <summary>If the deviation is a step of a randomly generated plan, what the step does to the nodes; otherwise
    /// <see langword="null"/>.</summary>
    public StepRole? Role { get; init; }
}
