using System.IO.Compression;

namespace Labs.Grader.Authoring;

/// <summary>Writes a set of generated files, such as a handout (the students' repository) or a package, to a folder or a zip
/// archive.</summary>
/// <remarks>A mistyped destination must not damage existing work, so by default a folder that holds anything else is refused. A
/// <see cref="SourceFile"/> carries no permissions, so a file is made executable if it starts with <c>#!</c>.</remarks>
internal static class FileSetWriter
{
    /// <summary>The date of the files in an archive. A fixed date makes archives reproducible.</summary>
    public static readonly DateTimeOffset Date = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static UnixFileMode Readable =>
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static UnixFileMode Executable =>
        Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Writes the files into a folder, and creates the folder if necessary.</summary>
    /// <param name="isAlone">True if the folder must hold nothing but <paramref name="files"/>: any other or different file in it is an
    /// error. False to allow other files, and to overwrite those that differ.</param>
    /// <exception cref="InputException">The folder is refused, or can't be written.</exception>
    public static void Write(UserPath folder, IReadOnlyList<SourceFile> files, bool isAlone = true)
    {
        InputException.WrapFileErrors($"{folder} can't be written", () =>
        {
            if (isAlone) RefuseUnexpectedFiles(folder, files);
            foreach (var file in files) Replace(folder, file);
        });
    }

    /// <summary>Writes one file into a folder, with its permissions. A full disk leaves no half-written file. I/O errors are passed
    /// on.</summary>
    public static void Replace(UserPath folder, SourceFile file)
    {
        string path = Path.Combine(folder, file.Path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        OutputFile.Replace(path, stream => stream.Write(file.Content));
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, file.IsProgram() ? Executable : Readable);
    }

    /// <summary>Writes the files as a zip archive. The same files in the same order always give the same bytes.</summary>
    /// <param name="date">The modification time of all entries; null for <see cref="Date"/>.</param>
    public static void WriteArchive(Stream stream, IReadOnlyList<SourceFile> files, DateTimeOffset? date = null)
    {
        using var archive = new ZipArchive(stream, ZipArchiveMode.Create, leaveOpen: true);
        foreach (var file in files)
        {
            // A NuGet package is itself a zip archive, so it is already compressed.
            bool isPackage = file.Path.Contains(".nupkg", StringComparison.Ordinal);
            var entry = archive.CreateEntry(file.Path, isPackage ? CompressionLevel.NoCompression : CompressionLevel.Optimal);
            entry.LastWriteTime = date ?? Date;
            // The zip format keeps the Unix permissions in the upper 16 bits.
            entry.ExternalAttributes = (int)(file.IsProgram() ? Executable : Readable) << 16;
            using var content = entry.Open();
            content.Write(file.Content);
        }
    }

    /// <summary>Recursively lists a folder's files as relative paths with forward slashes, except for <c>.git</c> and
    /// <see cref="JunkFiles"/> such as editors' backups.</summary>
    public static IEnumerable<string> FilesIn(UserPath folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(found => Path.GetRelativePath(folder, found).Replace(Path.DirectorySeparatorChar, '/'))
        .Where(path => !path.StartsWith(".git/", StringComparison.Ordinal) && !JunkFiles.IsJunk(path));

    // Checks that a folder holds nothing but some of these files, if it exists.
    private static void RefuseUnexpectedFiles(UserPath folder, IReadOnlyList<SourceFile> files)
    {
        if (File.Exists(folder)) throw new InputException($"{folder} can't be written: it is a file; name a new or empty folder");
        if (!Directory.Exists(folder)) return;
        var wanted = files.ToDictionary(file => file.Path, file => file.Content, StringComparer.Ordinal);
        if (InputException.WrapFileErrors($"{folder} can't be read", () => FilesIn(folder).FirstOrDefault(IsUnexpected)) is { } other)
            throw new InputException($"{folder} contains {other}, which is not part of this handout; name a new or empty folder");

        bool IsUnexpected(string path) =>
            !wanted.TryGetValue(path, out var content) || !content.AsSpan().SequenceEqual(File.ReadAllBytes(folder.Combine(path)));
    }
}
