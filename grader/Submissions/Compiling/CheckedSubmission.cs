using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The result of compiling a submission and checking it for forbidden code: its assemblies, and what to tell the
/// student.</summary>
/// <remarks>It is sent from the compiler's process and cached as JSON, so it must hold only serializable data.</remarks>
/// <param name="Files">The number of submitted source files.</param>
/// <param name="SourceHash">The hash of those files; empty for a student's own tests.</param>
/// <param name="Images">The compiled assemblies: the graded lab's, followed by those of the lower labs that it builds on. For a student's
/// own tests, the tests' assembly comes first.</param>
/// <param name="Violations">The uses of forbidden APIs and constructs. If there are any, the submission must not run.</param>
internal sealed record CheckedSubmission(
    int Files, string SourceHash, IReadOnlyList<SubmissionAssembly> Images, IReadOnlyList<SourceProblem> Violations)
{
    /// <summary>The warnings of the compiler and the analyzers. They don't affect the grade.</summary>
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>The files as they were compiled, in UTF-8: one list for the lab, then one for each submitted lower lab.</summary>
    public IReadOnlyList<IReadOnlyList<SourceFile>> Sources { get; init; } = [];

    /// <summary>The hashes that early releases of Labs, which treated line ends differently, may have stored for the same files.</summary>
    public IReadOnlyList<string> FormerHashes { get; init; } = [];

    /// <summary>Remarks for the student on how the submission was read, for example that missing files came from the starter
    /// code.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>For a student's own tests: whether they include plain unit tests, which the grader leaves out.</summary>
    public bool HasUnitTests { get; init; }

    /// <summary>The protections that the compiler's process had; none if the compiler ran in the grader's own process.</summary>
    public SandboxFeatures Sandbox { get; init; }
}
