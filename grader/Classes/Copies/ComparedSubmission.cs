namespace Labs.Grader.Classes;

/// <summary>A submission, or one of the course's solutions, in the check for plagiarism.</summary>
/// <param name="Name">The name that the report shows.</param>
/// <param name="Group">Identifies the team, whose members may share code. A submission without a team has a group of its own.</param>
/// <param name="Versions">The uploads or commits to compare, at least one. The version that counts is the first.</param>
internal sealed record ComparedSubmission(string Name, string Group, IReadOnlyList<ComparedVersion> Versions)
{
    /// <summary>The name of the folder to which the sources are written if the instructor exports them.</summary>
    public string Folder { get; init; } = Name;

    /// <summary>Whether this is work from outside the class, such as last year's. It is not under suspicion, but may have been
    /// copied.</summary>
    public bool IsFromOutsideClass { get; init; }
}

/// <summary>One version of a <see cref="ComparedSubmission"/>, with the fingerprints by which it is compared.</summary>
/// <param name="name">Says which upload or commit this is; empty if the work was not graded, and so has no other version.</param>
internal sealed class ComparedVersion(string name, IReadOnlyList<SourceFile> files, StarterCode starter)
{
    public string Name => name;

    public IReadOnlyList<SourceFile> Files => files;

    public Fingerprints Prints { get; } = new(files, starter);
}
