namespace Labs.Grader.Submissions;

/// <summary>All that the compiler needs, so that it opens no file of the course or of a submission.</summary>
/// <remarks>The same job always gets the same answer from the same grader.</remarks>
/// <param name="Labs">The sources of the lab, then those of the labs that it builds on. For a student's tests, the list has only
/// the lab's own sources, or is empty.</param>
/// <param name="Contracts">The assemblies that the suite shares with submissions.</param>
internal sealed record CompileJob(CompileKind Kind, IReadOnlyList<LabSources> Labs, IReadOnlyList<byte[]> Contracts)
{
    /// <summary>The student's tests; null unless the kind is <see cref="CompileKind.MyTests"/>.</summary>
    public TestSources? Tests { get; init; }
}

/// <summary>A student's tests, and the assembly of the suite that they use.</summary>
internal sealed record TestSources(LabSources Sources, byte[] Suite);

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

/// <summary>The sources of one assembly.</summary>
internal sealed record LabSources(string Lab, string Assembly, IReadOnlyList<SourceFile> Files)
{
    /// <summary>Whether they are the reference solution, and not the student's.</summary>
    public bool IsReference { get; init; }

    /// <summary>The files of the skeleton that the submission lacks. One is added if a compile error quotes its name.</summary>
    public IReadOnlyList<SourceFile> FallbackFiles { get; init; } = [];

    /// <inheritdoc cref="SubmissionSources.Note"/>
    public string? Note { get; init; }

    /// <inheritdoc cref="SubmissionSources.Links"/>
    public IReadOnlyList<string> Links { get; init; } = [];

    /// <summary>The error for a file that the project file takes from outside; null if there is none.</summary>
    public SourceProblem? LinkedFile { get; init; }

    public static SourceFile[] SubmittedFiles(IEnumerable<LabSources> labs) =>
        [.. labs.Where(lab => !lab.IsReference).SelectMany(lab => lab.Files)];
}
