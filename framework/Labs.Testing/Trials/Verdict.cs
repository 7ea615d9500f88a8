namespace Labs.Testing;

/// <summary>The result of a trial.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Verdict
{
    /// <summary>The scenario ran to its end, without a failure.</summary>
    Passed,

    /// <summary>The submission is wrong.</summary>
    Failed,

    /// <summary>The trial can't show whether the submission is correct. This never counts as passed.</summary>
    Inconclusive,
}
