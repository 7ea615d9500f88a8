namespace Labs.Simulation;

/// <summary>Ends a scenario without a verdict, because the run can't show whether the submission is correct.</summary>
/// <remarks>This never counts as passed. One such trial costs the scenario's points, unless <see cref="IsAtLimit"/> is set.</remarks>
public sealed class InconclusiveException(string reason) : Exception(reason)
{
    /// <summary>Whether a checker has given up at its limit of states. A search tolerates a few such trials.</summary>
    public bool IsAtLimit { get; init; }
}
