namespace Labs.Simulation;

/// <summary>Describes why and when a run failed.</summary>
/// <remarks>The reason is stored once, in structured form, as the <see cref="Violation"/>. The constructor has to parse it from a sentence,
/// which can't recover every part. So use <see cref="Of"/> if you already have a violation.</remarks>
/// <param name="Kind">The kind of the failure.</param>
/// <param name="Reason">A sentence that describes the problem.</param>
/// <param name="At">The virtual time at which the problem was detected.</param>
/// <param name="Details">More lines, such as the student's stack trace; can be empty.</param>
public sealed record Failure(FailureKind Kind, string Reason, TimeSpan At, string Details = "")
{
    /// <summary>The reason in structured form.</summary>
    /// <remarks>Files saved by earlier releases contain only the sentence. So setting null is ignored, which keeps the violation that was
    /// parsed from the sentence.</remarks>
    public Violation Violation { get; init => field = value ?? field; } = Violation.Read(Reason, Details);

    /// <summary>The <see cref="Violation"/> as one sentence. Setting it replaces the violation with one parsed from the sentence.</summary>
    public string Reason { get => Violation.ToString(); init => Violation = Violation.Read(value, Details); }

    /// <summary>The section of the lab's README that explains the problem; <see langword="null"/> if there is none.</summary>
    public string? See => Violation.See;

    /// <summary>The id of the lab's rule that was broken; <see langword="null"/> if the check names none.</summary>
    public string? Rule => Violation.Rule;

    /// <summary>An earlier wrong state inside a server, which probably led to the failure; <see langword="null"/> if none was
    /// seen.</summary>
    public Violation? Cause => Violation.Cause;

    /// <summary>The submission's line that threw, looped or left the simulation; <see langword="null"/> if none is known.</summary>
    /// <remarks>It is parsed from the stack trace in <see cref="Details"/>.</remarks>
    public CodePlace? Place => CodePlace.In(Details);

    /// <summary>Creates a failure from a structured reason, without parsing any text.</summary>
    public static Failure Of(FailureKind kind, Violation violation, TimeSpan at, string details = "") =>
        new(kind, Reason: "", at, details) { Violation = violation };
}
