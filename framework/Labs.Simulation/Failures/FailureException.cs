namespace Labs.Simulation;

/// <summary>Ends a scenario with a verdict of failure.</summary>
/// <remarks>Suites throw it through <c>Expect</c>.</remarks>
public sealed class FailureException : Exception
{
    /// <summary>Creates the failure from a sentence, which may end with a link to the handout.</summary>
    public FailureException(FailureKind kind, string reason)
        : this(kind, Violation.Read(reason))
    {
    }

    /// <summary>Creates the failure from its text, its section of the handout and its rule.</summary>
    public FailureException(FailureKind kind, Violation violation)
        : base(violation?.ToString())
    {
        ArgumentNullException.ThrowIfNull(violation);
        (Kind, Violation, DependsOnEarlierFaults) = (kind, violation, kind != FailureKind.Liveness);
    }

    /// <summary>The parts of the reason.</summary>
    public Violation Violation { get; }

    /// <summary>The kind of the failure.</summary>
    public FailureKind Kind { get; }

    /// <summary>Whether a fault that is over can have caused what was seen. By default, it is true for all failures except those of
    /// liveness, because a wait depends only on the faults that are still in force.</summary>
    /// <remarks>If a shrunk run leaves out such a fault, a correct solution may fail the check, too. The run is then
    /// inconclusive.</remarks>
    public bool DependsOnEarlierFaults { get; init; }
}
