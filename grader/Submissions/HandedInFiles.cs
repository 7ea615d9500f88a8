using System.IO.Enumeration;
using Labs.Grader.Files;

namespace Labs.Grader.Submissions;

/// <summary>Lists the C# files and archives that a student has handed in, so that the search for sources can treat a folder and an archive
/// alike.</summary>
/// <remarks>
/// <para>The input is untrusted. So archives are unpacked by a sandboxed process, nothing is extracted to disk, symbolic links are never
/// followed, and the number and depth of files are limited. Hidden files and folders are not searched for sources.</para>
/// <para>Paths are relative to <see cref="Place"/>, and use slashes. Contents are read on demand, so a file from an archive can be read
/// only until this object is disposed.</para>
/// </remarks>
internal sealed class HandedInFiles : IDisposable
{
    // Deeper files are silently ignored, whereas too many files are an error. grader/SUBMISSIONS.md states both limits.
    private const int DepthMax = 32;
    private const int FilesMax = 20_000;

    private static readonly EnumerationOptions RecursiveListing = new()
    {
        AttributesToSkip = FileAttributes.None,
        IgnoreInaccessible = false,
        MaxRecursionDepth = DepthMax,
        RecurseSubdirectories = true,
    };

    // The process that unpacks archives, which starts on first use. The listings of all nested archives share it, so that the limits on
    // unpacking apply to their total. Only the outermost listing may dispose it.
    private readonly SandboxedArchives _sandbox;

    // By the nested archive's path. Lazy also caches exceptions, so a damaged archive is tried only once.
    private readonly Dictionary<string, Lazy<HandedInFiles>> _nestedListings = [];

    private HandedInFiles(string place, IEnumerable<SourceEntry> files, SandboxedArchives sandbox)
    {
        (Place, _sandbox) = (place, sandbox);
        var listed = files.Take(FilesMax + 1).ToList();
        if (listed.Count > FilesMax)
        {
            throw new InputException(
                $"{Path.GetFileName(place)} has more than the limit of {FilesMax:N0} C# files and archives; {ArchiveLimits.Submission.Fix}");
        }

        // An archive may contain a file twice. Extracting it would keep the last version.
        var distinct = listed.GroupBy(file => file.Path, StringComparer.Ordinal)
            .Select(same => same.Last())
            .OrderBy(file => file.Path, StringComparer.Ordinal)
            .ToList();
        Sources = [.. distinct.Where(file => !file.IsLink && IsSource(file.Path))];
        Archives = [.. distinct.Where(file => !file.IsLink && !IsSource(file.Path))];
        Links = [.. distinct.Where(file => file.IsLink).Select(link => link.Path)];
    }

    /// <summary>The full path of the listed folder or archive.</summary>
    /// <remarks>A nested archive has its path within the enclosing listing. A listing from <see cref="Of"/> has just a name.</remarks>
    public string Place { get; }

    /// <summary>Whether this is a folder on a disk.</summary>
    public bool IsFolder { get; private init; }

    /// <summary>The C# files, sorted by path.</summary>
    public IReadOnlyList<SourceEntry> Sources { get; }

    /// <summary>The archives, sorted by path.</summary>
    public IReadOnlyList<SourceEntry> Archives { get; }

    /// <summary>The paths of the symbolic links, which are listed only so that messages can explain why a file is missing.</summary>
    public IReadOnlyList<string> Links { get; }

    /// <summary>The files of every type, and not just C# files and archives.</summary>
    /// <remarks>For a folder, each enumeration reads the disk again, and stops silently after <see cref="FilesMax"/> files.</remarks>
    public IEnumerable<SourceEntry> All { get; private init; } = [];

    /// <summary>Lists the files of a folder or an archive.</summary>
    /// <exception cref="InputException">The archive is damaged, too large, or of an unknown kind.</exception>
    public static HandedInFiles Open(string path, CancellationToken cancel = default) => Directory.Exists(path)
        ? new(path, ListFolder(path), NewSandbox(cancel)) { IsFolder = true, All = ListAllLazily(path) }
        : Open(SourceEntry.OnDisk(path), cancel);

    /// <summary>Lists the files of an archive.</summary>
    /// <inheritdoc cref="Open(string, CancellationToken)"/>
    public static HandedInFiles Open(SourceEntry archive, CancellationToken cancel = default)
    {
        var sandbox = NewSandbox(cancel);
        try
        {
            return Open(archive, sandbox);
        }
        catch
        {
            sandbox.Dispose();
            throw;
        }
    }

    /// <summary>Makes a listing from files that the caller has collected, as if they were in one folder with the given name.</summary>
    public static HandedInFiles Of(string name, IReadOnlyList<SourceEntry> files) =>
        new(name, files.Where(file => IsWanted(file.Path)), NewSandbox(CancellationToken.None)) { All = files };

    /// <summary>Lists the files in one of the <see cref="Archives"/>. The result is cached and belongs to this object, so the caller must
    /// not dispose it.</summary>
    /// <inheritdoc cref="Open(string, CancellationToken)"/>
    public HandedInFiles OpenNested(SourceEntry archive)
    {
        _nestedListings.TryAdd(archive.Path, new Lazy<HandedInFiles>(() => Open(archive, _sandbox)));
        return _nestedListings[archive.Path].Value;
    }

    /// <inheritdoc/>
    public void Dispose() => _sandbox.Dispose();

    private static SandboxedArchives NewSandbox(CancellationToken cancel) => new(ArchiveLimits.Submission, cancel);

    private static HandedInFiles Open(SourceEntry archive, SandboxedArchives sandbox)
    {
        var files = sandbox.Open(archive);
        return new HandedInFiles(archive.Path, files.Where(file => IsWanted(file.Path)), sandbox) { All = files };
    }

    // Filters archives and collected files as ListFolder filters a folder on disk. Keep the two in line.
    private static bool IsWanted(string path) =>
        (IsSource(path) || Archive.IsArchive(path)) && path.AsSpan().Count('/') <= DepthMax
        && !path.Split('/').Any(name => IsSkipped(name));

    private static bool IsSource(ReadOnlySpan<char> name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase);

    // Git, editors and macOS leave hidden files, such as '.git', '.#Lock.cs' and '._Lock.cs', some of which look like sources.
    private static bool IsSkipped(ReadOnlySpan<char> name) => name.StartsWith('.') || name is "__MACOSX" or "node_modules";

    // A FileSystemEnumerable opens its folder in its constructor, and closes the folder only after an enumeration. Often nobody enumerates
    // All, so this iterator defers the construction to avoid leaking the handle.
    private static IEnumerable<SourceEntry> ListAllLazily(string folder)
    {
        foreach (var file in ListFolder(folder, listsAll: true).Take(FilesMax)) yield return file;
    }

    // Lists the C# files, archives and symbolic links below a folder. With listsAll, files of other types are included, too.
    private static FileSystemEnumerable<SourceEntry> ListFolder(string root, bool listsAll = false) => new(
        root,
        (ref FileSystemEntry entry) =>
        {
            string path = entry.ToFullPath();
            string relative = Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');
            // A file with such a name can't be opened. Report that only if somebody reads the file. Its length must not be 0, or
            // SourceEntry would take the file for empty and never call the function that throws.
            if (HasUndecodableName(ref entry) && !listsAll)
                return new SourceEntry(relative, Length: 1, IsLink: false, () => throw NameError(relative));
            bool isLink = Folders.IsLink(ref entry);
            return new SourceEntry(relative, isLink ? 0 : entry.Length, isLink, () => File.OpenRead(path));
        },
        RecursiveListing)
    {
        ShouldIncludePredicate = (ref FileSystemEntry entry) =>
            !IsSkipped(entry.FileName)
            && (Folders.IsLink(ref entry)
                || (!entry.IsDirectory && (listsAll || IsSource(entry.FileName) || Archive.IsArchive(entry.FileName)))),
        ShouldRecursePredicate = (ref FileSystemEntry entry) =>
        {
            if (Folders.IsLink(ref entry) || IsSkipped(entry.FileName)) return false;
            if (!HasUndecodableName(ref entry)) return true;
            // This folder can't be opened. Below 'src' it may hold sources, so that is an error. Anywhere else, the folder is skipped.
            string relative = Path.GetRelativePath(root, entry.ToFullPath());
            return relative.Split('/').Prepend(Path.GetFileName(root)).Contains("src") ? throw NameError(relative) : false;
        },
    };

    // Linux allows names that are not UTF-8. .NET replaces their invalid bytes with U+FFFD, and then can't find the file under that name.
    // Without this check, such a file or folder would seem to be empty, and the student would get a misleading compile error.
    private static bool HasUndecodableName(ref FileSystemEntry entry) =>
        entry.FileName.Contains(Encodings.ReplacementChar) && !Path.Exists(entry.ToFullPath());

    private static InputException NameError(string path) => new($"{path} can't be read, because its name is not UTF-8; rename it");
}
