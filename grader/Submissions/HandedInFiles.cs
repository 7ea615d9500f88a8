using System.IO.Enumeration;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>The C# files and archives in a student's folder or archive.</summary>
/// <remarks>Archives are unpacked in a sandbox. Nothing is extracted to a disk, and symbolic links are not followed.</remarks>
internal sealed class HandedInFiles : IDisposable
{
    private const int DepthMax = 32;
    private const int FilesMax = 20_000;

    private static readonly EnumerationOptions Everything = new()
    {
        AttributesToSkip = FileAttributes.None,
        IgnoreInaccessible = false,
        MaxRecursionDepth = DepthMax,
        RecurseSubdirectories = true,
    };

    // The files of an inner archive share this with those around them, which dispose it.
    private readonly SandboxedArchives _archives;
    private readonly Dictionary<string, Lazy<HandedInFiles>> _inner = [];

    private HandedInFiles(string place, IEnumerable<SourceEntry> files, SandboxedArchives archives)
    {
        (Place, _archives) = (place, archives);
        var listed = files.Take(FilesMax + 1).ToList();
        if (listed.Count > FilesMax)
        {
            throw new InputException(
                $"{Path.GetFileName(place)} has more than the limit of {FilesMax:N0} C# files and archives; {ArchiveLimits.Submission.Fix}");
        }

        // An archive may contain a file twice. Extracting it would keep the last version.
        var all = listed.GroupBy(file => file.Path, StringComparer.Ordinal)
            .Select(same => same.Last())
            .OrderBy(file => file.Path, StringComparer.Ordinal)
            .ToList();
        Sources = [.. all.Where(file => !file.IsLink && IsSource(file.Path))];
        Archives = [.. all.Where(file => !file.IsLink && !IsSource(file.Path))];
        Links = [.. all.Where(file => file.IsLink).Select(link => link.Path)];
    }

    /// <summary>The full path of the folder or archive; for an archive inside another, its path there.</summary>
    public string Place { get; }

    /// <summary>Whether this is a folder on a disk.</summary>
    public bool IsFolder { get; private init; }

    /// <summary>The C# files, sorted by path.</summary>
    public IReadOnlyList<SourceEntry> Sources { get; }

    /// <summary>The archives, sorted by path.</summary>
    public IReadOnlyList<SourceEntry> Archives { get; }

    public IReadOnlyList<string> Links { get; }

    /// <summary>All files, including those that are not read. A folder is listed again on each use.</summary>
    public IEnumerable<SourceEntry> All { get; private init; } = [];

    /// <summary>Lists the files of a folder or an archive.</summary>
    /// <exception cref="InputException">The archive is damaged, too large, or of an unknown kind.</exception>
    public static HandedInFiles Open(string path, CancellationToken cancel = default) => Directory.Exists(path)
        ? new(path, ListFolder(path), NewArchives(cancel)) { IsFolder = true, All = AllIn(path) }
        : Open(SourceEntry.OnDisk(path), cancel);

    /// <summary>Lists the files of an archive.</summary>
    /// <inheritdoc cref="Open(string, CancellationToken)"/>
    public static HandedInFiles Open(SourceEntry archive, CancellationToken cancel = default)
    {
        var archives = NewArchives(cancel);
        try
        {
            return Open(archive, archives);
        }
        catch
        {
            archives.Dispose();
            throw;
        }
    }

    /// <summary>Lists files that are in several places as if they were in one folder.</summary>
    public static HandedInFiles Of(string name, IReadOnlyList<SourceEntry> files) =>
        new(name, files.Where(file => IsWanted(file.Path)), NewArchives(CancellationToken.None)) { All = files };

    /// <summary>Opens one of the <see cref="Archives"/>. It is unpacked only once, and is disposed with these files.</summary>
    /// <inheritdoc cref="Open(string, CancellationToken)"/>
    public HandedInFiles Inside(SourceEntry archive)
    {
        _inner.TryAdd(archive.Path, new Lazy<HandedInFiles>(() => Open(archive, _archives)));
        return _inner[archive.Path].Value;
    }

    /// <inheritdoc/>
    public void Dispose() => _archives.Dispose();

    private static SandboxedArchives NewArchives(CancellationToken cancel) => new(ArchiveLimits.Submission, cancel);

    private static HandedInFiles Open(SourceEntry archive, SandboxedArchives archives)
    {
        var files = archives.Open(archive);
        return new HandedInFiles(archive.Path, files.Where(file => IsWanted(file.Path)), archives) { All = files };
    }

    // Ignores hidden files of git, editors and macOS, such as '.git', '.#Lock.cs' and '._Lock.cs'.
    private static bool IsWanted(string path) =>
        (IsSource(path) || Archive.IsArchive(path)) && path.AsSpan().Count('/') <= DepthMax
        && !path.Split('/').Any(name => IsSkipped(name));

    private static bool IsSource(ReadOnlySpan<char> name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase);

    private static bool IsSkipped(ReadOnlySpan<char> name) => name.StartsWith('.') || name is "__MACOSX" or "node_modules";

    // A listing opens its folder when it is created, and closes it only after it was read. So it must not be created before it is needed.
    private static IEnumerable<SourceEntry> AllIn(string folder)
    {
        foreach (var file in ListFolder(folder, listsAll: true).Take(FilesMax)) yield return file;
    }

    private static FileSystemEnumerable<SourceEntry> ListFolder(string root, bool listsAll = false) => new(
        root,
        (ref FileSystemEntry entry) =>
        {
            string path = entry.ToFullPath();
            string relative = Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');
            if (HasLostName(ref entry) && !listsAll)
                return new SourceEntry(relative, Length: 1, IsLink: false, () => throw LostName(relative));
            bool isLink = Folders.IsLink(ref entry);
            return new SourceEntry(relative, isLink ? 0 : entry.Length, isLink, () => File.OpenRead(path));
        },
        Everything)
    {
        ShouldIncludePredicate = (ref FileSystemEntry entry) =>
            !IsSkipped(entry.FileName)
            && (Folders.IsLink(ref entry)
                || (!entry.IsDirectory && (listsAll || IsSource(entry.FileName) || Archive.IsArchive(entry.FileName)))),
        ShouldRecursePredicate = (ref FileSystemEntry entry) =>
        {
            if (Folders.IsLink(ref entry) || IsSkipped(entry.FileName)) return false;
            if (!HasLostName(ref entry)) return true;
            string relative = Path.GetRelativePath(root, entry.ToFullPath());
            return relative.Split('/').Prepend(Path.GetFileName(root)).Contains("src") ? throw LostName(relative) : false;
        },
    };

    // Linux allows names that are not UTF-8, but .NET can't open them. Such a file or folder would seem to be empty, and the student
    // would get a compile error.
    private static bool HasLostName(ref FileSystemEntry entry) =>
        entry.FileName.Contains(Encodings.Invalid) && !Path.Exists(entry.ToFullPath());

    private static InputException LostName(string path) => new($"{path} can't be read, because its name is not UTF-8; rename it");
}
