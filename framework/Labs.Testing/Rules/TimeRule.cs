using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A rule that something happens within a virtual time. A cluster's methods for waiting check it.</summary>
public sealed record TimeRule : Rule
{
    internal TimeRule(string id, string table, string sentence, string hints, string path)
        : base(FailureKind.Liveness, id, table, sentence, hints, path)
    {
    }

    /// <summary>The time.</summary>
    public TimeSpan Limit { get; internal init; }

    /// <summary>Returns the same rule with more time, for a wait that also includes something else.</summary>
    public TimeRule Plus(TimeSpan time) => this with { Limit = Limit + time };

    /// <inheritdoc/>
    public override TimeRule WithHints(string anchor) => (TimeRule)base.WithHints(anchor);
}
