namespace Labs.Grader.Updating;

/// <summary>The files of a student's repository before an update.</summary>
/// <remarks>It ignores the case of names on all systems, because a repository must work on each. It never follows a link.</remarks>
/// <param name="root">The repository's folder.</param>
internal sealed class WorkTree(string root)
{
    private readonly Dictionary<string, ILookup<string, FileSystemInfo>> _folders = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LocalFile?> _found = new(StringComparer.Ordinal);

    /// <summary>Returns the hash of a file on the disk; null if there is none.</summary>
    public static string? HashOf(string fullPath) => new FileInfo(fullPath) switch
    {
        { Exists: false } => null,
        // A pipe or a device has no size, and opening it might block forever.
        { Length: 0 } => FileContent.Hash([]),
        _ => FileContent.Hash(InputFile.Read(fullPath, NewHandout.BytesMax, "move it out of the repository")),
    };

    /// <summary>Finds a file, or what is in its way; returns null if the path is free.</summary>
    public LocalFile? Find(string path) => _found.TryGetValue(path, out var found) ? found : _found[path] = Find("", path.Split('/'));

    /// <summary>Lists the files and links in a folder and below it.</summary>
    /// <param name="folder">The folder's path in the repository.</param>
    /// <param name="isSkipped">Whether to leave out the file or folder with a name.</param>
    public IEnumerable<string> FilesIn(string folder, Func<string, bool> isSkipped) => Entries(folder + "/")
        .SelectMany(same => same)
        .Where(entry => !isSkipped(entry.Name))
        .SelectMany(entry => entry is DirectoryInfo { LinkTarget: null }
            ? FilesIn($"{folder}/{entry.Name}", isSkipped)
            : [$"{folder}/{entry.Name}"]);

    private LocalFile? Find(string folder, string[] rest)
    {
        foreach (var entry in Entries(folder)[rest[0]]
            .OrderBy(entry => entry.Name != rest[0]).ThenBy(entry => entry.Name, StringComparer.Ordinal))
        {
            string path = folder + entry.Name;
            var found = (entry, rest.Length) switch
            {
                ({ LinkTarget: not null }, _) => new LocalFile(path, null, IsLink: true),
                (FileInfo, 1) => new LocalFile(path, HashOf(entry.FullName)),
                (DirectoryInfo, > 1) => Find(path + "/", rest[1..]),
                _ => new LocalFile(path, null),
            };
            if (found is not null) return found;
        }

        return null;
    }

    private ILookup<string, FileSystemInfo> Entries(string folder)
    {
        if (_folders.TryGetValue(folder, out var entries)) return entries;
        var directory = new DirectoryInfo(Path.Combine(root, folder));
        return _folders[folder] = (directory.Exists ? directory.GetFileSystemInfos() : [])
            .ToLookup(entry => entry.Name, HandoutPath.Comparer);
    }
}

/// <summary>The thing that a repository has at a path of a handout.</summary>
/// <param name="Path">Its path as it is spelled on the disk. A link or a file in the place of a folder has a shorter one.</param>
/// <param name="Hash">The file's hash; null for a link, a folder, or a file in the place of a folder.</param>
internal sealed record LocalFile(string Path, string? Hash, bool IsLink = false)
{
    /// <summary>Whether it is a file at the path, and not something in its way.</summary>
    public bool IsFile => Hash is not null;
}
