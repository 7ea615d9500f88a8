namespace Labs.Testing;

/// <summary>The reason why a trial was not checked.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum UncheckedCause
{
    /// <summary>The scenario could not go on.</summary>
    Scenario,

    /// <summary>The trial reached a limit of time, memory or work, or a checker reached its limit. Only this can be tolerated.</summary>
    Limit,

    /// <summary>The suite threw an exception. A wrong value of the submission may have caused it.</summary>
    SuiteException,
}
