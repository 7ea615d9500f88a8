namespace Labs.Testing;

/// <summary>The outcome of a trial, or of all trials of a scenario together.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Verdict
{
    /// <summary>The scenario ran to its end without a failure, and all checks were decided.</summary>
    Passed,

    /// <summary>The submission is wrong.</summary>
    Failed,

    /// <summary>The checks were not decided, for example because the run was stopped early, so the submission may or may not be correct.
    /// This never counts as passed. Messages call it "not checked".</summary>
    Inconclusive,
}
