using System.ComponentModel;

namespace Labs.Reporting;

/// <summary>The first wrong state that a probe showed before a failure.</summary>
public sealed record ProbeFinding
{
    /// <summary>A description of the state.</summary>
    [Description("What the probe showed. The wording can change between releases.")]
    public required string Text { get; init; }

    /// <inheritdoc cref="TrialFailure.See"/>
    [Description("The section of the handout that explains it.")]
    public string? See { get; init; }

    /// <inheritdoc cref="TrialFailure.Rule"/>
    [Description("The id of the lab's rule that the state breaks.")]
    public string? Rule { get; init; }
}
