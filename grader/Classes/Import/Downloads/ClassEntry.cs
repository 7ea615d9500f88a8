using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>A top-level file or folder of a <i>download</i>, the folder or archive with the submissions of a whole class.</summary>
/// <remarks>An entry is typically one student's upload, such as <c>ana/</c> or <c>ana.zip</c>. This record hides whether it is on the disk
/// or inside the download's archive. In an archive, its files can be read only while the download is open.</remarks>
/// <param name="Path">The entry's path on the disk or, if the download is an archive, in the archive.</param>
/// <param name="Files">The entry's files if the download is an archive; null if the entry is on the disk.</param>
internal sealed record ClassEntry(string Name, UserPath Path, bool IsFolder, IReadOnlyList<SourceEntry>? Files = null)
{
    /// <summary>Whether it is a symbolic link.</summary>
    public bool IsLink { get; init; }

    /// <summary>When the entry, or the archive around it, was last written to the instructor's disk, in UTC; null if that is unknown. This
    /// shows how fresh the download is, and is not a submission time.</summary>
    public Lazy<DateTime>? SavedAt { get; init; }

    /// <summary>Whether it is inside the archive of the download, and not on the disk.</summary>
    public bool IsInArchive => Files is not null;

    /// <summary>Whether it is a folder or an archive, and so can be a whole submission.</summary>
    public bool IsContainer => IsFolder || Archive.IsArchive(Name);

    /// <summary>The name without an archive's extension: <c>ana</c> for <c>ana.zip</c>. Other extensions are kept.</summary>
    public string NameWithoutArchiveEnding => IsFolder ? Name : Archive.WithoutExtension(Name);

    /// <summary>The name without the extension of any kind of file: <c>bo</c> for both <c>bo.pdf</c> and <c>bo.tar.zst</c>.</summary>
    public string NameWithoutExtension => IsContainer
        ? NameWithoutArchiveEnding
        : Archive.WithoutExtension(System.IO.Path.GetFileNameWithoutExtension(Name));

    /// <summary>The entry as a readable file. Use this only if the entry is not a folder.</summary>
    public SourceEntry File => Files is [.., var last] ? last : SourceEntry.OnDisk(Path);

    /// <summary>Whether a name is that of a C# file or of an archive, the two kinds of files in which the grader looks for
    /// sources.</summary>
    public static bool IsCode(string name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) || Archive.IsArchive(name);

    /// <summary>Lists the files of a folder, or else the entry itself, even if it is an archive. Symbolic links are left out.</summary>
    /// <remarks>Each returned path begins with the entry's path, and callers rely on that to cut it off.</remarks>
    public IReadOnlyList<SourceEntry> Contents()
    {
        if (IsLink) return [];
        if (Files is not null) return [.. Files.Where(file => !file.IsLink)];
        if (!IsFolder) return [File];
        using var folder = OpenOnDisk();
        // folder.All stops silently at a limit on the number of files, so take the C# files and archives from their own lists.
        var others = folder.All.Where(file => !file.IsLink && !IsCode(file.Path));
        return [.. folder.Sources.Concat(folder.Archives).Concat(others).Select(file => file with { Path = $"{Path.Full}/{file.Path}" })];
    }

    /// <summary>Lists the content of a folder or an archive that is on the disk.</summary>
    /// <exception cref="InputException">The archive is damaged or too large.</exception>
    public HandedInFiles OpenOnDisk() => HandedInFiles.Open(Path);
}
