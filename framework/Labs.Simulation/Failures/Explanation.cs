namespace Labs.Simulation;

/// <summary>The first wrong state seen inside a server during a run, which tells the student where a later failure probably
/// began.</summary>
/// <remarks>The state comes from a <i>probe</i>, an optional interface through which a student's server exposes its state. An explanation
/// never fails a run by itself.</remarks>
/// <param name="Reason">A sentence that describes the state.</param>
/// <param name="At">The virtual time at which the state was seen.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Explanation(string Reason, TimeSpan At)
{
    /// <summary>The description of the state in structured form, by default parsed from the constructor's sentence.</summary>
    /// <remarks>Files saved by earlier releases contain only the sentence. So setting null is ignored, which keeps the parsed
    /// violation.</remarks>
    public Violation Violation { get; init => field = value ?? field; } = Violation.Read(Reason);

    /// <summary>The <see cref="Violation"/> as one sentence. Setting it replaces the violation with one parsed from the sentence.</summary>
    public string Reason { get => Violation.ToString(); init => Violation = Violation.Read(value); }
}
