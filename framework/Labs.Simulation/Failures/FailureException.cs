namespace Labs.Simulation;

/// <summary>Thrown by a lab's test code when a check fails, to end the run with a verdict of failure.</summary>
/// <remarks>Suites usually throw it through the assertions of <c>Expect</c>.</remarks>
public sealed class FailureException : Exception
{
    /// <summary>Creates the exception from a sentence, which may end with a link to a section of the lab's README.</summary>
    public FailureException(FailureKind kind, string reason)
        : this(kind, Violation.Read(reason))
    {
    }

    /// <summary>Creates the exception from a structured reason.</summary>
    public FailureException(FailureKind kind, Violation violation)
        : base(violation?.ToString())
    {
        ArgumentNullException.ThrowIfNull(violation);
        (Kind, Violation, DependsOnEarlierFaults) = (kind, violation, kind != FailureKind.Liveness);
    }

    /// <summary>The reason in structured form.</summary>
    public Violation Violation { get; }

    /// <summary>The kind of the failure.</summary>
    public FailureKind Kind { get; }

    /// <summary>Whether the check relies on faults that the scenario injected earlier, even if they have ended since.</summary>
    /// <remarks>
    /// <para>To simplify a failure, Labs repeats the run with some faults left out. Even a correct solution may then fail a check that
    /// relies on such a fault, so the run counts as inconclusive instead of failed.</para>
    /// <para>The default is true, except for liveness failures, because a wait usually depends only on the faults that are still in
    /// force.</para>
    /// </remarks>
    public bool DependsOnEarlierFaults { get; init; }
}
