namespace Labs.Testing;

/// <summary>The result of a trial.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Verdict
{
    /// <summary>The scenario ran to its end without a failure, and all checks were decided.</summary>
    Passed,

    /// <summary>The submission is wrong.</summary>
    Failed,

    /// <summary>The trial was not checked, so it can't show whether the submission is correct. This never counts as passed.</summary>
    Inconclusive,
}
