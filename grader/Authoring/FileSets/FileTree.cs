namespace Labs.Grader.Authoring;

/// <summary>Reads the files that go into a handout (the students' repository) or a NuGet package from a folder on disk.</summary>
/// <remarks>All paths are relative to <c>root</c>, and use forward slashes on every system.</remarks>
internal sealed class FileTree(string root)
{
    public bool Has(string path) => File.Exists(Path.Combine(root, path));

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">The file can't be read.</exception>
    public SourceFile Read(string path) =>
        new(path, InputException.WrapFileErrors($"{path} can't be handed out", () => File.ReadAllBytes(Path.Combine(root, path))));

    /// <summary>Recursively reads the files of a folder whose paths <paramref name="isWanted"/> accepts, sorted by path.</summary>
    /// <remarks>It skips the output folders of builds, and <see cref="JunkFiles"/> such as <c>.DS_Store</c> and editors' backups.</remarks>
    /// <exception cref="InputException">No file is found, a file can't be read, or the folder contains a symbolic link.</exception>
    public IReadOnlyList<SourceFile> ReadMatching(string folder, Func<string, bool> isWanted)
    {
        bool exists = Directory.Exists(Path.Combine(root, folder));
        var files = exists ? Paths(folder).Where(isWanted).Order(StringComparer.Ordinal).ToList() : [];
        return files.Count > 0
            ? files.ConvertAll(Read)
            : throw new InputException($"{Path.Combine(root, folder)} lacks its files, so the handout would be incomplete; restore the folder");
    }

    /// <summary>Recursively reads all files of a folder, and returns them with paths relative to that folder instead of the root.</summary>
    /// <inheritdoc cref="ReadMatching"/>
    public IEnumerable<SourceFile> ReadFolder(string folder) =>
        ReadMatching(folder, _ => true).Select(file => file with { Path = file.Path[(folder.Length + 1)..] });

    private IEnumerable<string> Paths(string folder)
    {
        foreach (var entry in new DirectoryInfo(Path.Combine(root, folder)).EnumerateFileSystemInfos())
        {
            if (JunkFiles.IsJunk(entry.Name)) continue;
            string path = $"{folder}/{entry.Name}";
            if (entry.LinkTarget is not null) throw new InputException($"{path} is a symbolic link, which can't be handed out; replace it with a file");
            if (entry is FileInfo)
            {
                yield return path;
            }
            else if (!Folders.BuildOutput.Contains(entry.Name))
            {
                foreach (string below in Paths(path)) yield return below;
            }
        }
    }
}
