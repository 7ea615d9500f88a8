using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The C# files of one lab in a submission.</summary>
internal sealed record SubmissionSources
{
    public const int FileBytesMax = 256 * 1024;

    private const int TotalBytesMax = 1024 * 1024;
    private const int FilesMax = 1000;

    /// <summary>Reads the files.</summary>
    /// <param name="place">The place of the files, for messages.</param>
    /// <param name="entries">The files, with their paths in the lab's layout, such as <c>raft/src/Raft.cs</c>.</param>
    /// <exception cref="InputException">There are too many files, or one is too large.</exception>
    public SubmissionSources(string place, IEnumerable<SourceEntry> entries)
    {
        Place = place.Trim('/') is { Length: > 0 } inner ? inner : "the top folder";
        var files = new List<SourceFile>();
        var origins = new List<SourceOrigin>();
        int total = 0;
        foreach (var entry in entries.OrderBy(entry => entry.Path, StringComparer.Ordinal))
        {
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

    /// <summary>The places of the files in the submission.</summary>
    public IReadOnlyList<SourceOrigin> Origins { get; }

    /// <summary>The place of the files, for messages.</summary>
    public string Place { get; }

    /// <summary>The folder on the disk to which the files' paths are relative; null if there is none.</summary>
    public string? Root { get; init; }

    /// <summary>A sentence about other places with the same files; null if there are none.</summary>
    public string? Note { get; init; }

    /// <summary>Symbolic links beside the files, which are not followed.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];

    /// <summary>The files, sorted by path.</summary>
    /// <remarks>The paths are those of the lab's layout, so the same files have the same hash however they were packed.</remarks>
    public IReadOnlyList<SourceFile> Files { get; private init; }

    /// <summary>Returns the same sources under other paths.</summary>
    public SubmissionSources Renamed(Func<SourceFile, SourceFile> rename) =>
        this with { Files = [.. Files.Select(rename).OrderBy(file => file.Path, StringComparer.Ordinal)] };

    // The size that an archive states may be wrong.
    private static string TooLarge(string path, long length) =>
        $"{path} has {(length > FileBytesMax ? $"{length:N0}" : "too many")} bytes; a file can have at most {FileBytesMax:N0}";
}

/// <summary>The place of a source file in a submission.</summary>
/// <param name="Folder">The folder above it that stands for the lab's <c>src</c>; empty for the top.</param>
internal sealed record SourceOrigin(string Path, string Folder)
{
    /// <summary>Finds the place of a file that has its path in a lab's layout, such as <c>raft/src/Log/Entry.cs</c>.</summary>
    public static SourceOrigin Of(SourceEntry entry)
    {
        int namesBelowSources = Math.Max(1, entry.Path.Split('/').Length - 2);
        return new(entry.Origin, string.Join('/', entry.Origin.Split('/').SkipLast(namesBelowSources)));
    }
}
