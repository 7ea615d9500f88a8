namespace Labs.Grader.Submissions;

/// <summary>Reads a submission and the lab's interfaces into a <see cref="CompileJob"/>, because the sandboxed compiler can't open those
/// files itself.</summary>
/// <param name="Choice">The submission that the user has named, and what stands in for the labs that the graded lab builds on.</param>
/// <param name="Lab">The name of the graded lab.</param>
/// <param name="Contracts">The paths of the assemblies with the lab's interfaces.</param>
internal sealed record CompileJobBuilder(SubmissionChoice Choice, string Lab, IReadOnlyList<string> Contracts)
{
    /// <summary>Whether to instrument the code for the simulator, so that endless loops can be stopped; false for real processes.</summary>
    public bool IsSimulated { get; init; } = true;

    /// <summary>Returns the job, and the folder to which its source paths are relative, which is null for an archive.</summary>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public (CompileJob Job, string? Root) Build()
    {
        byte[][] contracts = [.. Contracts.Select(File.ReadAllBytes)];
        // Recorded is set if the sources are already in memory, such as one particular upload of a student.
        var submission = Choice.Recorded ?? SourcesToCompile.Read(Choice, Lab);
        return (new CompileJob(IsSimulated ? CompileKind.Simulated : CompileKind.Real, submission.Labs, contracts), submission.Root);
    }
}
