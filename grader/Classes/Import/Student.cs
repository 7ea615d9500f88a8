namespace Labs.Grader.Classes;

/// <summary>The submission of one student or group.</summary>
/// <param name="Name">The submission's name. The results have a folder of the same name.</param>
/// <param name="Path">The folder or archive.</param>
/// <param name="Refusal">The reason why the submission is not graded; null if it is.</param>
internal sealed record Student(string Name, UserPath Path, string? Refusal = null)
{
    /// <summary>The authors, as the download names them.</summary>
    public IReadOnlyList<Person> Authors { get; init; } = [Person.Called(Name)];

    /// <summary>Why the instructor must confirm the submission, such as a name with two readings; null for most.</summary>
    public string? Doubt { get; init; }

    /// <summary>The files as Canvas named them; empty if they are not from Canvas.</summary>
    public IReadOnlyList<CanvasDownload> Downloads { get; init; } = [];

    /// <summary>The time of the submission, if the export or a decision has it.</summary>
    public Moment? HandedInAt { get; init; }

    /// <summary>Whether the platform marks the submission as late; null if it has no such mark.</summary>
    public bool? IsLate => Downloads.Count == 0 ? null : Downloads.Any(file => file.IsLate);

    /// <summary>The names of the submission's files and folders at the top of the download.</summary>
    public IReadOnlyList<string> Entries { get; init; } = [];

    /// <summary>Whether <see cref="Path"/> is a copy, which exists only once the batch has begun.</summary>
    public bool IsCopy { get; init; }
}
