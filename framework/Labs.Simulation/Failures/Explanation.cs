namespace Labs.Simulation;

/// <summary>The first wrong state that a node's probe shows.</summary>
/// <remarks>It explains a failure, but never causes one.</remarks>
/// <param name="Reason">A sentence that describes the state.</param>
/// <param name="At">The virtual time at which it was seen.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Explanation(string Reason, TimeSpan At)
{
    /// <inheritdoc cref="Failure.Violation"/>
    public Violation Violation { get; init => field = value ?? field; } = Violation.Read(Reason);

    /// <summary>A sentence that describes the state.</summary>
    public string Reason { get => Violation.ToString(); init => Violation = Violation.Read(value); }
}
