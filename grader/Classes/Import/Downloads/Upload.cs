namespace Labs.Grader.Classes;

/// <summary>An entry of a download, with the authors and the time that its name shows.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Submission">The name for the submission that it is part of.</param>
/// <param name="Authors">The authors.</param>
internal sealed record Upload(ClassEntry Entry, string Submission, IReadOnlyList<Person> Authors)
{
    /// <summary>A text that is the same for all uploads of one student or group, in all attempts.</summary>
    public string Key { get; init; } = Submission;

    /// <summary>The name that the student gave the file; null if the entry is a folder or an archive that the platform made.</summary>
    public string? FileName { get; init; }

    /// <summary>The time, which is the same for all uploads of one attempt; null if the download has none.</summary>
    public Moment? At { get; init; }

    /// <inheritdoc cref="Candidate.ReceiptAt"/>
    public Moment? ReceiptAt { get; init; }

    /// <inheritdoc cref="Candidate.UnreadTime"/>
    public string? UnreadTime { get; init; }

    /// <summary>The kind of entry, if it isn't the student's work, such as "a receipt"; otherwise null.</summary>
    public string? Aside { get; init; }

    /// <summary>The names of the entries that are later versions of this one, if the platform's names have no time.</summary>
    public IReadOnlyList<string> ReplacedBy { get; init; } = [];

    /// <inheritdoc cref="ClassSubmission.Doubt"/>
    public string? Doubt { get; init; }

    /// <summary>The entry's name as Canvas wrote it; null for other platforms.</summary>
    public CanvasDownload? Canvas { get; init; }
}
