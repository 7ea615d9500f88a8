namespace Labs.Simulation;

/// <summary>Ends a scenario without a verdict, because the run can't show whether the submission is correct.</summary>
/// <remarks>An inconclusive trial never counts as passed. A single one costs the scenario's points, unless <see cref="IsAtLimit"/> is
/// set.</remarks>
public sealed class InconclusiveException(string reason) : Exception(reason)
{
    /// <summary>Whether a checker gave up because it reached its limit of states to explore. A <i>search</i>, which is a scenario with
    /// random steps, tolerates a few such trials.</summary>
    public bool IsAtLimit { get; init; }
}
