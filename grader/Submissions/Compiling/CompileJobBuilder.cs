namespace Labs.Grader.Submissions;

/// <summary>Reads the files of one submission, and makes a <see cref="CompileJob"/> of them.</summary>
/// <param name="Contracts">The assemblies that the lab's suite shares with submissions.</param>
internal sealed record CompileJobBuilder(SubmissionChoice Choice, string Lab, IReadOnlyList<string> Contracts)
{
    /// <summary>Whether to add the step budget, which the simulation needs.</summary>
    public bool IsSimulated { get; init; } = true;

    /// <summary>Returns the job, and the folder to which the paths of its files are relative, if there is one.</summary>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public (CompileJob Job, string? Root) Build()
    {
        byte[][] contracts = [.. Contracts.Select(File.ReadAllBytes)];
        var submission = Choice.Recorded ?? ReadSubmission.Of(Choice, Lab);
        return (new CompileJob(IsSimulated ? CompileKind.Simulated : CompileKind.Real, submission.Labs, contracts), submission.Root);
    }
}
