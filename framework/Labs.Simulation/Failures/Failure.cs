namespace Labs.Simulation;

/// <summary>The reason why a run failed.</summary>
/// <param name="Kind">The kind of the failure.</param>
/// <param name="Reason">A sentence that describes the problem.</param>
/// <param name="At">The virtual time at which it was seen.</param>
/// <param name="Details">More lines, such as the student's stack trace; can be empty.</param>
public sealed record Failure(FailureKind Kind, string Reason, TimeSpan At, string Details = "")
{
    /// <summary>The parts of the reason.</summary>
    /// <remarks>Files of earlier releases have only the sentence, so a missing value keeps what was read from it.</remarks>
    public Violation Violation { get; init => field = value ?? field; } = Violation.Read(Reason, Details);

    /// <summary>A sentence that describes the problem.</summary>
    public string Reason { get => Violation.ToString(); init => Violation = Violation.Read(value, Details); }

    /// <inheritdoc cref="Violation.See"/>
    public string? See => Violation.See;

    /// <inheritdoc cref="Violation.Rule"/>
    public string? Rule => Violation.Rule;

    /// <inheritdoc cref="Violation.Cause"/>
    public Violation? Cause => Violation.Cause;

    /// <summary>The submission's line that threw, looped or left the simulation; <see langword="null"/> if none is known.</summary>
    public CodePlace? Place => CodePlace.In(Details);

    /// <summary>Creates a failure from the parts of its reason.</summary>
    public static Failure Of(FailureKind kind, Violation violation, TimeSpan at, string details = "") =>
        new(kind, "", at, details) { Violation = violation };
}
