namespace Labs.Grader.Authoring;

/// <summary>Reads files for a handout or a package. All paths are relative to one folder, with slashes.</summary>
internal sealed class FileTree(string root)
{
    public bool Has(string path) => File.Exists(Path.Combine(root, path));

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">The file can't be read.</exception>
    public SourceFile Read(string path) =>
        new(path, InputException.OnFileError($"{path} can't be handed out", () => File.ReadAllBytes(Path.Combine(root, path))));

    /// <summary>Reads the wanted files in a folder and below it, without litter and the output of builds.</summary>
    /// <exception cref="InputException">There are none, or one can't be read.</exception>
    public IReadOnlyList<SourceFile> Walk(string folder, Func<string, bool> isWanted)
    {
        bool exists = Directory.Exists(Path.Combine(root, folder));
        var files = exists ? Paths(folder).Where(isWanted).Order(StringComparer.Ordinal).ToList() : [];
        return files.Count > 0
            ? files.ConvertAll(Read)
            : throw new InputException($"{Path.Combine(root, folder)} lacks its files, so the handout would be incomplete; restore the folder");
    }

    /// <summary>Reads all files in a folder and below it, with paths that begin at that folder.</summary>
    /// <inheritdoc cref="Walk"/>
    public IEnumerable<SourceFile> ContentOf(string folder) =>
        Walk(folder, _ => true).Select(file => file with { Path = file.Path[(folder.Length + 1)..] });

    private IEnumerable<string> Paths(string folder)
    {
        foreach (var entry in new DirectoryInfo(Path.Combine(root, folder)).EnumerateFileSystemInfos())
        {
            if (Litter.Is(entry.Name)) continue;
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
