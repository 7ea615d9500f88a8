using System.IO.Compression;

namespace Labs.Grader.Authoring;

/// <summary>Writes a set of files, such as a handout, packages or a new course.</summary>
/// <remarks>By default, it refuses a folder with other files, such as an existing repository.</remarks>
internal static class HandoutFolder
{
    /// <summary>The date of the files in an archive. A fixed date makes archives reproducible.</summary>
    public static readonly DateTimeOffset Date = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static UnixFileMode Readable =>
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static UnixFileMode Executable =>
        Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Writes the files into a folder.</summary>
    /// <param name="isAlone">Whether to refuse a folder that contains other files.</param>
    /// <exception cref="InputException">The folder is refused, or can't be written.</exception>
    public static void Write(UserPath folder, IReadOnlyList<SourceFile> files, bool isAlone = true)
    {
        InputException.OnFileError($"{folder} can't be written", () =>
        {
            if (isAlone) RefuseOthers(folder, files);
            foreach (var file in files)
            {
                string path = Path.Combine(folder, file.Path);
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                File.WriteAllBytes(path, file.Content);
                if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, file.IsProgram() ? Executable : Readable);
            }
        });
    }

    /// <summary>Writes the files into an archive.</summary>
    /// <remarks>The same files always give the same bytes.</remarks>
    public static void WriteArchive(Stream stream, IReadOnlyList<SourceFile> files, DateTimeOffset? date = null)
    {
        using var archive = new ZipArchive(stream, ZipArchiveMode.Create, leaveOpen: true);
        foreach (var file in files)
        {
            bool isPacked = file.Path.Contains(".nupkg", StringComparison.Ordinal);
            var entry = archive.CreateEntry(file.Path, isPacked ? CompressionLevel.NoCompression : CompressionLevel.Optimal);
            entry.LastWriteTime = date ?? Date;
            entry.ExternalAttributes = (int)(file.IsProgram() ? Executable : Readable) << 16;
            using var content = entry.Open();
            content.Write(file.Content);
        }
    }

    /// <summary>Lists the paths of a folder's files, with slashes. Litter and Git's own files are left out.</summary>
    public static IEnumerable<string> FilesIn(UserPath folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Select(found => Path.GetRelativePath(folder, found).Replace(Path.DirectorySeparatorChar, '/'))
        .Where(path => !path.StartsWith(".git/", StringComparison.Ordinal) && !Litter.Is(path));

    private static void RefuseOthers(UserPath folder, IReadOnlyList<SourceFile> files)
    {
        if (!Directory.Exists(folder)) return;
        var wanted = files.ToDictionary(file => file.Path, file => file.Content, StringComparer.Ordinal);
        foreach (string path in FilesIn(folder))
        {
            if (!wanted.TryGetValue(path, out var content) || !content.AsSpan().SequenceEqual(File.ReadAllBytes(folder.Combine(path))))
                throw new InputException($"{folder} contains {path}, which is not part of this handout; name a new or empty folder");
        }
    }
}
