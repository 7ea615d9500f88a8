namespace Labs.Grader.Classes;

/// <summary>A set of sources that was found in an attempt. It has no path yet, because copies are planned only for the versions that may
/// count.</summary>
/// <param name="Label">The name for messages and decisions.</param>
/// <param name="Uploads">The attempt.</param>
/// <param name="AttemptsAgo">The number of later attempts.</param>
/// <param name="Index">Its index among the versions of the attempt.</param>
internal sealed record FoundVersion(string Label, Upload[] Uploads, int AttemptsAgo, SourceVersion Sources, int Index)
{
    private const string LinkRefusal = "the submission is a symbolic link; submit the folder itself";

    /// <summary>The names of the attempt's uploads.</summary>
    public string[] Entries { get; } = [.. Uploads.Select(upload => upload.Entry.Name)];

    /// <summary>Whether the attempt is one folder or archive on the disk, which can be read where it is.</summary>
    public bool IsOnDisk => IsOneContainerOnDisk(Uploads);

    /// <summary>Opens an attempt, and lists its versions, the default one first. If it can't be read, one version has the reason.</summary>
    public static IEnumerable<FoundVersion> In(string submission, Upload[] attempt, int attemptsAgo, SourceInspector? inspector)
    {
        var versions = Inspect(submission, attempt, inspector);
        var main = attempt.FirstOrDefault(upload => upload.Entry.IsContainer || ClassEntry.IsCode(upload.Entry.Name)) ?? attempt[0];
        return versions.Select((version, index) =>
            new FoundVersion(LabelOf(main.Entry.Name, versions, index), attempt, attemptsAgo, version, index));
    }

    private static bool IsOneContainerOnDisk(Upload[] attempt) => attempt is [{ Entry: { IsInArchive: false, IsContainer: true } }];

    // For example 'lab.zip', 'lab.zip/old', or 'lab.zip/old (3)'.
    private static string LabelOf(string entry, IReadOnlyList<SourceVersion> versions, int index)
    {
        if (versions.Count == 1) return entry;

        // The same folder may be a version with its subfolders, and another without them.
        string place = versions[index].Place;
        bool isPlaceTaken = versions.Take(index).Any(earlier => earlier.Place == place);
        return isPlaceTaken ? $"{entry}/{place} ({index + 1})" : $"{entry}/{place}";
    }

    private static IReadOnlyList<SourceVersion> Inspect(string submission, Upload[] attempt, SourceInspector? inspector)
    {
        if (attempt.All(upload => upload.Aside is not null))
            return [new(Place: "") { Refusal = $"the submission has only {attempt[0].Aside}; submit a zip archive", IsEmpty = true }];
        if (attempt.All(upload => upload.Entry.IsLink))
            return [new(Place: "") { Refusal = LinkRefusal }];

        var filesToCopy = IsOneContainerOnDisk(attempt) ? null : Unpacker.FilesOf(attempt);
        if (Unpacker.RefusalOf(submission, filesToCopy ?? []) is { } refusal)
            return [new(Place: "") { Refusal = refusal }];

        if (inspector is null)
        {
            bool hasNoCode = filesToCopy is not null && !filesToCopy.Any(file => ClassEntry.IsCode(file.Entry.Path));
            return [new(Place: "") { IsDefault = true, IsEmpty = hasNoCode }];
        }

        return filesToCopy is null
            ? inspector.Inspect(submission, attempt[0].Entry.OpenOnDisk)
            : inspector.Inspect(submission, () => Unpacker.Open(submission, attempt, filesToCopy));
    }
}
