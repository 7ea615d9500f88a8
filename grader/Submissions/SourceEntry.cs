namespace Labs.Grader.Submissions;

/// <summary>A file in a folder or an archive that has been listed but not yet read.</summary>
/// <param name="Path">The path in the folder or archive, with slashes.</param>
/// <param name="Length">The size in bytes, as the file system or the archive states it. An archive may state a wrong size.</param>
/// <param name="IsLink">Whether the file is a symbolic link, which is never followed.</param>
/// <param name="Open">Opens a new stream of the content, which the caller disposes. The stream may be unable to seek.</param>
internal sealed record SourceEntry(string Path, long Length, bool IsLink, Func<Stream> Open)
{
    /// <summary>The path at which the file was found.</summary>
    /// <remarks>The search for sources gives files their standard paths, as in <c>entry with { Path = "raft/src/Raft.cs" }</c>. A
    /// <c>with</c> expression doesn't rerun this initializer, so the copy keeps the original path here.</remarks>
    public string Origin { get; } = Path;

    public static SourceEntry OnDisk(string path) => new(path, new FileInfo(path).Length, IsLink: false, () => File.OpenRead(path));

    /// <summary>Reads the whole file, but enforces a size limit even if the stated size is wrong.</summary>
    /// <returns>The bytes; null if the file is larger than the limit.</returns>
    public byte[]? Read(int bytesMax)
    {
        // Don't open a file of length 0. It may be a pipe or a device, and opening one might block forever.
        if (Length == 0) return [];
        if (Length > bytesMax) return null;
        using var stream = Open();
        return InputFile.ReadAtMost(stream, bytesMax);
    }

    /// <summary>Opens this file, which is an archive, as a seekable stream.</summary>
    /// <remarks>Reading an archive requires seeking. A file inside another archive may be readable only from start to end, and is then
    /// copied into memory.</remarks>
    /// <exception cref="InputException">The archive is empty, too large to copy into memory, or inside a damaged archive.</exception>
    public Stream OpenArchive()
    {
        string name = System.IO.Path.GetFileName(Path);
        // This also refuses pipes and devices, which have no size. Opening one might block forever.
        if (Length <= 0) throw new InputException($"{name} is empty");
        try
        {
            var stream = Open();
            if (stream.CanSeek) return stream;
            using var packed = stream;
            byte[] content = new byte[Length > ArchiveLimits.InnerBytesMax ? throw ArchiveLimits.TooLargeInside(name) : Length];
            packed.ReadExactly(content);
            return new MemoryStream(content);
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            throw Archive.Damaged(name, error.Message);
        }
    }

    /// <summary>Exempts an archive from the size limit of <see cref="OpenArchive"/>, by returning an entry that opens a temporary copy on
    /// disk. Small archives and other files are returned unchanged.</summary>
    /// <remarks>This is for a student's upload inside the archive of a whole class, where the nesting is not the student's doing.</remarks>
    public SourceEntry AsOnDisk() =>
        Length > ArchiveLimits.InnerBytesMax && Archive.IsArchive(Path) ? this with { Open = OpenTemporaryCopy } : this;

    private FileStream OpenTemporaryCopy()
    {
        using var source = Open();
        // InTemporary runs the lambda, and turns its I/O errors into advice about a missing, full or read-only temporary folder.
        return Folders.InTemporary(() =>
        {
            var copy = File.Create(System.IO.Path.GetTempFileName(), bufferSize: 4096, FileOptions.DeleteOnClose);
            source.CopyTo(copy);
            copy.Position = 0;
            return copy;
        });
    }
}
