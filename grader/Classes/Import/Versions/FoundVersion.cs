namespace Labs.Grader.Classes;

/// <summary>A set of sources that was found in a student's attempt, before it is known whether it is a candidate for grading.</summary>
/// <remarks>An <i>attempt</i> consists of the files or folders that were handed in together. It usually contains one version, but an
/// archive with a backup folder may contain two. Unlike a <see cref="SubmittedVersion"/>, this record has no path yet, because only the
/// versions that may count are copied out of the download.</remarks>
/// <param name="Label">The version's name in messages and in <c>decisions.csv</c>, such as <c>lab.zip</c> or <c>lab.zip/old</c>.</param>
/// <param name="Uploads">The files and folders of the attempt.</param>
/// <param name="AttemptsAgo">The number of later attempts, so 0 for the latest.</param>
/// <param name="Index">The version's index among those of its attempt.</param>
internal sealed record FoundVersion(string Label, Upload[] Uploads, int AttemptsAgo, SourceVersion Sources, int Index)
{
    private const string LinkRefusal = "the submission is a symbolic link; submit the folder itself";

    /// <summary>The names of the attempt's uploads.</summary>
    public string[] Entries { get; } = [.. Uploads.Select(upload => upload.Entry.Name)];

    /// <summary>Whether the attempt is a single folder or archive on the disk, and so can be read in place without a copy.</summary>
    public bool IsOnDisk => IsOneContainerOnDisk(Uploads);

    /// <summary>Opens an attempt and lists its versions, starting with the default: the sources that a grader command picks when it is
    /// given the whole upload.</summary>
    /// <remarks>The list is never empty. An attempt that can't be read yields one version whose <see cref="InspectedSources.Refusal"/> says
    /// why.</remarks>
    /// <param name="inspector">Finds and hashes the sources. Tests pass null to judge an attempt by its file names alone.</param>
    public static IEnumerable<FoundVersion> FindIn(string submission, Upload[] attempt, int attemptsAgo, SourceInspector? inspector)
    {
        var versions = Inspect(submission, attempt, inspector);
        // The labels begin with the name of the first folder, archive or C# file.
        var mainUpload = attempt.FirstOrDefault(upload => upload.Entry.IsContainer || ClassEntry.IsCode(upload.Entry.Name)) ?? attempt[0];
        return versions.Select((version, index) =>
            new FoundVersion(LabelOf(mainUpload.Entry.Name, versions, index), attempt, attemptsAgo, version, index));
    }

    // A container is a folder or an archive. IsInArchive means that it is still inside the archive of the class's download.
    private static bool IsOneContainerOnDisk(Upload[] attempt) => attempt is [{ Entry: { IsInArchive: false, IsContainer: true } }];

    // An attempt's only version is named after the upload, as in 'lab.zip'. If there are several, the folder is added: 'lab.zip/old'.
    private static string LabelOf(string entry, IReadOnlyList<SourceVersion> versions, int index)
    {
        if (versions.Count == 1) return entry;

        // One folder may yield two versions, with and without its subfolders. The later one gets a number, as in 'lab.zip/old (3)'.
        string place = versions[index].Place;
        bool isPlaceTaken = versions.Take(index).Any(earlier => earlier.Place == place);
        return isPlaceTaken ? $"{entry}/{place} ({index + 1})" : $"{entry}/{place}";
    }

    private static IReadOnlyList<SourceVersion> Inspect(string submission, Upload[] attempt, SourceInspector? inspector)
    {
        // A NonWorkDescription marks an upload such as a receipt, or a text that was typed into the learning platform. Each refusal below
        // is a placeholder version. Its empty Place stands for the whole attempt.
        if (attempt.All(upload => upload.NonWorkDescription is not null))
            return [new(Place: "")
            {
                Refusal = $"the submission has only {attempt[0].NonWorkDescription}; submit a zip archive",
                IsEmpty = true
            }];
        if (attempt.All(upload => upload.Entry.IsLink))
            return [new(Place: "") { Refusal = LinkRefusal }];

        // Null means that the attempt can be read in place. Nothing is copied yet: RefusalOf only checks that the files can be copied, and
        // Unpacker.Open shows them as if they had been.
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
