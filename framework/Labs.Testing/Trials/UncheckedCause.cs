namespace Labs.Testing;

/// <summary>Why a trial was not checked, that is, ended as <see cref="Verdict.Inconclusive"/>.</summary>
/// <remarks>The cause decides whether the scenario can still get its points. See <c>VerdictRule</c>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum UncheckedCause
{
    /// <summary>The scenario could not go on to its final checks, for example after the submission broke a rule that is only
    /// advisory.</summary>
    Scenario,

    /// <summary>The trial or one of its checks reached a limit of time, memory or work. This is the only cause that a grade can
    /// tolerate.</summary>
    Limit,

    /// <summary>The lab's test code threw an exception, possibly because the submission returned a wrong value.</summary>
    SuiteException,
}
