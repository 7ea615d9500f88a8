using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The C# files of one lab, read into memory from one place in a submission and checked against the size limits.</summary>
/// <remarks>Each file has its <i>standard path</i>, such as <c>raft/src/Raft.cs</c>, even if the student handed it in as <c>hw/Raft.cs</c>.
/// So the same files have the same hash however they were packed. <see cref="Origins"/> keeps the submitted paths.</remarks>
internal sealed record SubmissionSources
{
    // grader/SUBMISSIONS.md states these three limits to students.
    public const int FileBytesMax = 256 * 1024;

    private const int TotalBytesMax = 1024 * 1024;
    private const int FilesMax = 1000;

    /// <summary>Reads the files.</summary>
    /// <param name="place">The folder in the submission where the files were found; empty for the top folder.</param>
    /// <param name="entries">The files, which already have their standard paths.</param>
    /// <exception cref="InputException">There are too many files, or they are too large, singly or together.</exception>
    public SubmissionSources(string place, IEnumerable<SourceEntry> entries)
    {
        Place = place.Trim('/') is { Length: > 0 } trimmed ? trimmed : "the top folder";
        var files = new List<SourceFile>();
        var origins = new List<SourceOrigin>();
        int total = 0;
        foreach (var entry in entries.OrderBy(entry => entry.Path, StringComparer.Ordinal))
        {
            // A file name is untrusted text that ends up in messages, so sanitize it.
            string path = PlainText.Line(entry.Path);
            if (files.Count == FilesMax) throw new InputException($"there are more than {FilesMax:N0} C# files");
            byte[] content = entry.Read(FileBytesMax) ?? throw new InputException(TooLarge(path, entry.Length));
            total += content.Length;
            if (total > TotalBytesMax) throw new InputException($"the C# files have more than {TotalBytesMax:N0} bytes in total");
            files.Add(new SourceFile(path, content));
            origins.Add(SourceOrigin.Of(entry));
        }

        Files = files;
        Origins = origins;
    }

    /// <summary>Where each file was in the submission. After <see cref="Renamed"/>, the order may differ from that of
    /// <see cref="Files"/>.</summary>
    public IReadOnlyList<SourceOrigin> Origins { get; }

    /// <summary>The folder where the files were found, for messages, such as <c>hw.zip/src</c> or "the top folder".</summary>
    public string Place { get; }

    /// <summary>The folder on disk to which the standard paths are relative; null if there is none, as for an archive or loose
    /// files.</summary>
    public string? Root { get; init; }

    /// <summary>A sentence for the user that says that several places have these same files; null if there are no copies.</summary>
    public string? Note { get; init; }

    /// <summary>The symbolic links in the same submitted folder or archive. They are not followed, which may explain a compile
    /// error.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];

    /// <summary>The files, sorted by their standard paths.</summary>
    public IReadOnlyList<SourceFile> Files { get; private init; }

    /// <summary>Returns the same sources under other paths. <see cref="Origins"/> stays as it is.</summary>
    public SubmissionSources Renamed(Func<SourceFile, SourceFile> rename) =>
        this with { Files = [.. Files.Select(rename).OrderBy(file => file.Path, StringComparer.Ordinal)] };

    // An archive may state a size that is too small, so the message gives the stated size only if that exceeds the limit.
    private static string TooLarge(string path, long length) =>
        $"{path} has {(length > FileBytesMax ? $"{length:N0}" : "too many")} bytes; a file can have at most {FileBytesMax:N0}";
}

/// <summary>Where a source file was in the submission.</summary>
/// <param name="Path">The file's submitted path, such as <c>hw/Log/Entry.cs</c>.</param>
/// <param name="Folder">The submitted folder that plays the role of the lab's <c>src</c>, such as <c>hw</c>; empty for the top
/// folder.</param>
internal sealed record SourceOrigin(string Path, string Folder)
{
    /// <summary>Finds the origin of an entry that has its standard path, such as <c>raft/src/Log/Entry.cs</c>.</summary>
    public static SourceOrigin Of(SourceEntry entry)
    {
        // entry.Path is the standard path, and entry.Origin is the submitted one, such as 'hw/Log/Entry.cs'. Both end in 'Log/Entry.cs',
        // which is the standard path without its first two names. Removing that ending from the submitted path leaves the folder.
        int namesBelowSources = Math.Max(1, entry.Path.Split('/').Length - 2);
        return new(entry.Origin, string.Join('/', entry.Origin.Split('/').SkipLast(namesBelowSources)));
    }
}
