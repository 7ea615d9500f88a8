using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A submission that was read, compiled and checked against the rules.</summary>
/// <param name="Files">The number of its files.</param>
/// <param name="Images">The lab's assembly, then those of the labs that it builds on.</param>
/// <param name="Violations">The broken rules. If there are any, the submission must not run.</param>
internal sealed record CheckedSubmission(
    int Files, string SourceHash, IReadOnlyList<SubmissionAssembly> Images, IReadOnlyList<SourceProblem> Violations)
{
    /// <summary>The warnings of the compiler and the analyzers, which change no result.</summary>
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>The submitted files as they were compiled, in UTF-8: a list for the lab, then one for each lower lab.</summary>
    public IReadOnlyList<IReadOnlyList<SourceFile>> Sources { get; init; } = [];

    /// <summary>The hashes that earlier releases may have stored for the same files.</summary>
    public IReadOnlyList<string> FormerHashes { get; init; } = [];

    /// <summary>Explanations of how the submission was read, if it was ambiguous.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether the sources are a student's own tests, and have plain tests, which were left out.</summary>
    public bool HasUnitTests { get; init; }

    /// <summary>The sandbox of the compiler; none if it ran in the grader's process.</summary>
    public SandboxFeatures Sandbox { get; init; }
}
