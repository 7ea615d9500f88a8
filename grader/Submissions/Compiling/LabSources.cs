namespace Labs.Grader.Submissions;

/// <summary>The sources of one assembly.</summary>
/// <param name="Lab">The lab's name.</param>
/// <param name="Assembly">The assembly's name.</param>
/// <param name="Files">The files.</param>
internal sealed record LabSources(string Lab, string Assembly, IReadOnlyList<SourceFile> Files)
{
    /// <summary>Whether they are the reference solution, and not the student's.</summary>
    public bool IsReference { get; init; }

    /// <summary>The files of the skeleton that the submission lacks. One is added if the code doesn't compile without it.</summary>
    public IReadOnlyList<SourceFile> Spares { get; init; } = [];

    /// <inheritdoc cref="SubmissionSources.Note"/>
    public string? Note { get; init; }

    /// <inheritdoc cref="SubmissionSources.Links"/>
    public IReadOnlyList<string> Links { get; init; } = [];
}
