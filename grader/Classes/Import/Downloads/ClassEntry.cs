using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>A folder, an archive or another file at the top of a download.</summary>
/// <param name="Path">The entry's path on the disk or, if the download is an archive, in the archive.</param>
/// <param name="Files">The entry's files if the download is an archive; null on a disk.</param>
internal sealed record ClassEntry(string Name, UserPath Path, bool IsFolder, IReadOnlyList<SourceEntry>? Files = null)
{
    /// <summary>Whether it is a symbolic link.</summary>
    public bool IsLink { get; init; }

    /// <summary>When the instructor last saved or unpacked it, in UTC; null if that is unknown.</summary>
    public Lazy<DateTime>? SavedAt { get; init; }

    /// <summary>Whether it is inside the archive of the download, and not on the disk.</summary>
    public bool IsInArchive => Files is not null;

    /// <summary>Whether it is a folder or an archive, and so can be a whole submission.</summary>
    public bool IsContainer => IsFolder || Archive.IsArchive(Name);

    /// <summary>The name without an archive's extension.</summary>
    public string Stem => IsFolder ? Name : Archive.NameOf(Name);

    /// <summary>The name without any extension, even one of several parts, as in <c>bo.tar.zst</c>.</summary>
    public string BareName => IsContainer ? Stem : Archive.NameOf(System.IO.Path.GetFileNameWithoutExtension(Name));

    /// <summary>The entry as a file that can be read while the download is open.</summary>
    public SourceEntry File => Files is [.., var last] ? last : SourceEntry.OnDisk(Path);

    /// <summary>Whether the grader reads a file of this name.</summary>
    public static bool IsCode(string name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) || Archive.IsArchive(name);

    /// <summary>Lists the entry's files, without links. Their paths begin with the entry's path.</summary>
    public IReadOnlyList<SourceEntry> Contents()
    {
        if (IsLink) return [];
        if (Files is not null) return [.. Files.Where(file => !file.IsLink)];
        if (!IsFolder) return [File];
        using var folder = OpenOnDisk();
        var others = folder.All.Where(file => !file.IsLink && !IsCode(file.Path));
        return [.. folder.Sources.Concat(folder.Archives).Concat(others).Select(file => file with { Path = $"{Path.Full}/{file.Path}" })];
    }

    /// <summary>Lists the content of a folder or an archive that is on the disk.</summary>
    /// <exception cref="InputException">The archive is damaged or too large.</exception>
    public HandedInFiles OpenOnDisk() => HandedInFiles.Open(Path);
}
