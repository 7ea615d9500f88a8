namespace Labs.Grader.Submissions;

/// <summary>A request to read, compile and check one submission.</summary>
/// <param name="Choice">The submission, with an absolute path.</param>
/// <param name="Lab">The lab's name.</param>
/// <param name="Contracts">The assemblies that the lab's suite shares with submissions.</param>
internal sealed record CompileOrder(SubmissionChoice Choice, string Lab, IReadOnlyList<string> Contracts)
{
    /// <summary>Whether to add the step budget, which the simulation needs.</summary>
    public bool IsSimulated { get; init; } = true;

    /// <summary>The student's own tests, to compile in place of the submission; null for the submission.</summary>
    public MyTestsSources? MyTests { get; init; }

    /// <summary>The files of a checked submission with a planted bug, to compile instead; null to read the submission.</summary>
    public IReadOnlyList<SourceFile>? Changed { get; init; }

    /// <summary>Reads all that the compiler needs.</summary>
    /// <returns>The compiler's job, and the folder to which the paths of its files are relative, if there is one.</returns>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public (CompileJob Job, string? Root) Prepare()
    {
        if (MyTests is not null) return (MyTests.ToJob(), null);
        byte[][] contracts = [.. Contracts.Select(File.ReadAllBytes)];
        if (Changed is not null)
            return (new CompileJob(CompileKind.ChangedCopy, [new(Lab, Choice.Catalog.LabOf(Lab).Assembly, Changed)], contracts), null);
        var submission = ReadSubmission.Of(Choice, Lab);
        return (new CompileJob(IsSimulated ? CompileKind.Simulated : CompileKind.Real, submission.Labs, contracts), submission.Root);
    }
}
