namespace Labs.Grader.Submissions;

/// <summary>A file in a folder or an archive, before it is read.</summary>
/// <param name="Path">The path in the folder or archive, with slashes.</param>
/// <param name="Length">The size in bytes, as the file system or the archive states it.</param>
/// <param name="IsLink">Whether it is a symbolic link, which is never followed.</param>
internal sealed record SourceEntry(string Path, long Length, bool IsLink, Func<Stream> Open)
{
    /// <summary>The path at which the file was found. It stays when the file gets its path in a lab's layout.</summary>
    public string Origin { get; } = Path;

    public static SourceEntry OnDisk(string path) => new(path, new FileInfo(path).Length, IsLink: false, () => File.OpenRead(path));

    /// <summary>Reads the file up to a limit, whatever its stated size.</summary>
    /// <returns>The bytes; null if the file is larger than the limit.</returns>
    public byte[]? Read(int bytesMax)
    {
        // A pipe or a device has no size, and opening it might block forever.
        if (Length == 0) return [];
        if (Length > bytesMax) return null;
        using var stream = Open();
        return InputFile.ReadAtMost(stream, bytesMax);
    }

    /// <summary>Opens an archive as a stream that can seek.</summary>
    /// <exception cref="InputException">It is empty, or lies in another archive and is too large for the memory.</exception>
    public Stream OpenArchive()
    {
        string name = System.IO.Path.GetFileName(Path);
        // A pipe or a device has no size either, and opening it might block forever.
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

    /// <summary>Returns an entry that opens a temporary copy if this is an archive that doesn't fit into memory.</summary>
    public SourceEntry AsOnDisk() => Length > ArchiveLimits.InnerBytesMax && Archive.IsArchive(Path) ? this with { Open = OpenCopy } : this;

    private FileStream OpenCopy()
    {
        using var source = Open();
        return Folders.InTemporary(() =>
        {
            var copy = File.Create(System.IO.Path.GetTempFileName(), 4096, FileOptions.DeleteOnClose);
            source.CopyTo(copy);
            copy.Position = 0;
            return copy;
        });
    }
}
