namespace Labs.Grader.Updating;

/// <summary>Looks up what a student's repository has on disk at a given path, so that it can be compared with the course's files.</summary>
/// <remarks>
/// <para>Names are matched without regard to case, even on Linux, because the repository must also work on Windows and macOS. Symbolic
/// links are reported but never followed. Paths are relative to the root and use forward slashes.</para>
/// <para>Results are cached, so don't use an instance after changing the repository.</para>
/// </remarks>
internal sealed class WorkTree(string root)
{
    private readonly Dictionary<string, ILookup<string, FileSystemInfo>> _entriesByFolder = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LocalFile?> _foundByPath = new(StringComparer.Ordinal);

    /// <summary>Returns the current <see cref="FileContent.Hash"/> of a file, without any caching; null if there is no such file.</summary>
    public static string? HashOf(string fullPath) => new FileInfo(fullPath) switch
    {
        { Exists: false } => null,
        // Don't open a file of length 0. It may be a pipe or a device, and opening one can block forever.
        { Length: 0 } => FileContent.Hash([]),
        _ => FileContent.Hash(InputFile.Read(fullPath, NewHandout.BytesMax, "move it out of the repository")),
    };

    /// <summary>Returns the file at a path, or the obstacle that would prevent writing a file there; null if the path is free.</summary>
    public LocalFile? Find(string path) =>
        _foundByPath.TryGetValue(path, out var found) ? found : _foundByPath[path] = FindBelow("", path.Split('/'));

    /// <summary>Lists the files and links in a folder and below it.</summary>
    /// <param name="folder">The folder's path in the repository.</param>
    /// <param name="isSkipped">Given the name of a file or folder, without its path, says whether to leave it out.</param>
    public IEnumerable<string> FilesIn(string folder, Func<string, bool> isSkipped) => Entries(folder + "/")
        .SelectMany(sameName => sameName)
        .Where(entry => !isSkipped(entry.Name))
        .SelectMany(entry => entry is DirectoryInfo { LinkTarget: null }
            ? FilesIn($"{folder}/{entry.Name}", isSkipped)
            : [$"{folder}/{entry.Name}"]);

    // Descends by one name of the path per call. The folder is empty for the root, and otherwise ends with a slash.
    private LocalFile? FindBelow(string folder, string[] remainingNames)
    {
        // On Linux, several entries can match that differ only in case. Try the exact spelling first.
        foreach (var entry in Entries(folder)[remainingNames[0]]
            .OrderBy(entry => entry.Name != remainingNames[0]).ThenBy(entry => entry.Name, StringComparer.Ordinal))
        {
            string path = folder + entry.Name;
            var found = (entry, remainingNames.Length) switch
            {
                ({ LinkTarget: not null }, _) => new LocalFile(path, null, IsLink: true),
                (FileInfo, 1) => new LocalFile(path, HashOf(entry.FullName)),
                (DirectoryInfo, > 1) => FindBelow(path + "/", remainingNames[1..]),
                // An obstacle: a folder where the file should be, or a file where a folder should be.
                _ => new LocalFile(path, null),
            };
            if (found is not null) return found;
        }

        return null;
    }

    private ILookup<string, FileSystemInfo> Entries(string folder)
    {
        if (_entriesByFolder.TryGetValue(folder, out var entries)) return entries;
        var directory = new DirectoryInfo(Path.Combine(root, folder));
        return _entriesByFolder[folder] = (directory.Exists ? directory.GetFileSystemInfos() : [])
            .ToLookup(entry => entry.Name, HandoutPath.Comparer);
    }
}

/// <summary>What a repository has at a requested path: a regular file, or an obstacle to writing one.</summary>
/// <param name="Path">The path as it is spelled on disk. If a link or a file takes the place of a parent folder, this is the path of that
/// obstacle, and so shorter than the requested path.</param>
/// <param name="Hash">The file's hash; null for an obstacle, which is a link, a folder, or a file in the place of a parent folder.</param>
internal sealed record LocalFile(string Path, string? Hash, bool IsLink = false)
{
    /// <summary>Whether this is a regular file at the requested path, rather than an obstacle.</summary>
    public bool IsFile => Hash is not null;
}
