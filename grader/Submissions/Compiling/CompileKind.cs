namespace Labs.Grader.Submissions;

/// <summary>The kind of the sources in a <see cref="CompileJob"/>.</summary>
internal enum CompileKind
{
    /// <summary>A submission for the simulation, which needs the step budget.</summary>
    Simulated,

    /// <summary>A submission for real processes.</summary>
    Real,

    /// <summary>A copy of a checked submission, with a planted bug.</summary>
    ChangedCopy,

    /// <summary>A student's own tests.</summary>
    MyTests,
}
