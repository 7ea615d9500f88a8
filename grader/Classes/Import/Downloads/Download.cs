using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>The entries at the top of a folder or an archive with the submissions of a class.</summary>
/// <remarks>The class may be deeper than the path that the instructor names; <see cref="ClassRootFinder"/> finds it.</remarks>
internal sealed class Download : IDisposable
{
    private readonly ClassRootFinder _finder;
    private readonly EntryListing _root;

    private Download(UserPath path, ClassRootFinder finder)
    {
        _finder = finder;
        _root = finder.FindAt(path);
        Entries = [.. _root.Entries.Select(entry => entry with { SavedAt = LastSaving(ArchivePath ?? entry.Path) })];
    }

    /// <summary>The path of the archive that contains the entries; null if they are on the disk.</summary>
    public string? ArchivePath => _root.ArchivePath;

    /// <summary>How the names in the archive were decoded; null unless the download is a zip archive.</summary>
    public ZipNames? Names => (_root.Reader as Archive)?.Names;

    /// <summary>The entries, sorted by name.</summary>
    public IReadOnlyList<ClassEntry> Entries { get; }

    /// <summary>The hidden files, the results of batches, and the files beside an export.</summary>
    public IReadOnlyList<LeftOut> LeftOut => _root.LeftOut;

    /// <summary>Lists a download. A folder around an export is skipped.</summary>
    /// <exception cref="InputException">It does not exist or is damaged, or the results would be inside a submission.</exception>
    public static Download Open(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        if (!Path.Exists(path))
            throw new InputException($"there is no folder {Path.GetFullPath(path)}; name a folder that contains one submission for each student");

        var download = new Download(path, new ClassRootFinder(results, settings, trustedArchive: path));
        if (download._root is not { Reader: SandboxedArchives, ArchivePath: { } classArchive }) return download;

        // The class is in an archive inside the named folder. That might have been a student's, so it was only listed in a sandbox.
        // It has turned out to be the class's, so it is listed again, and opened like an archive that the instructor has named.
        download.Dispose();
        return new Download(path, new ClassRootFinder(results, settings, trustedArchive: classArchive));
    }

    /// <summary>Opens the archive of a whole class.</summary>
    public static Archive OpenArchive(string path, Encoding? names) => Archive.Open(SourceEntry.OnDisk(path), ArchiveLimits.Class, names);

    /// <inheritdoc cref="ClassRootFinder.HasClassIn"/>
    public bool HasClassIn(ClassEntry entry) => _finder.HasClassIn(entry);

    /// <inheritdoc/>
    public void Dispose() => _root.Dispose();

    // Unpacking may give files their old dates, but a folder is then new.
    private static Lazy<DateTime> LastSaving(string path) => new(() => InputException.OnFileError($"{path} can't be read", () =>
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var inside = Directory.Exists(path) ? Directory.EnumerateFileSystemEntries(path, "*", options) : [];
        return inside.Append(path).SelectMany(file => new[] { File.GetLastWriteTimeUtc(file), File.GetCreationTimeUtc(file) }).Max();
    }));
}
