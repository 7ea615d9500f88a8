using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Opens the folder or archive with the submissions of a whole class, and lists its <i>entries</i>: the files and folders that
/// students have handed in.</summary>
/// <remarks>The entries may lie deeper than the path that the instructor names, as in <c>Downloads/submissions.zip</c>;
/// <see cref="ClassRootFinder"/> finds the right level. If they are in an archive, it stays open, and they can be read only until this
/// object is disposed.</remarks>
internal sealed class Download : IDisposable
{
    private readonly ClassRootFinder _finder;
    private readonly EntryListing _root;

    private Download(UserPath path, ClassRootFinder finder)
    {
        _finder = finder;
        _root = finder.FindAt(path);
        Entries = [.. _root.Entries.Select(entry => entry with { SavedAt = LatestFileTime(ArchivePath ?? entry.Path) })];
    }

    /// <summary>The path of the archive that contains the entries; null if they are on the disk.</summary>
    public string? ArchivePath => _root.ArchivePath;

    /// <summary>How the names in the archive were decoded; null unless the download is a zip archive.</summary>
    public ZipNames? Names => (_root.Reader as Archive)?.Names;

    /// <summary>The entries, sorted by name.</summary>
    public IReadOnlyList<ClassEntry> Entries { get; }

    /// <summary>What can't be a submission, such as hidden files, other runs' results, and files beside the class's archive.</summary>
    public IReadOnlyList<LeftOut> LeftOut => _root.LeftOut;

    /// <summary>Opens a download, and skips any folder or archive that merely wraps the submissions.</summary>
    /// <param name="results">The folder for the grader's results, which may lie among the submissions.</param>
    /// <exception cref="InputException">It does not exist or is damaged, or the results would be inside a submission.</exception>
    public static Download Open(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        if (!Path.Exists(path))
            throw new InputException($"there is no folder {Path.GetFullPath(path)}; name a folder that contains one submission for each student");

        // The finder reads only the trusted archive directly. Any other archive may be a student's, so a sandboxed process lists it.
        var download = new Download(path, new ClassRootFinder(results, settings, trustedArchive: path));
        if (download._root is not { Reader: SandboxedArchives, ArchivePath: { } classArchive }) return download;

        // The class was found in an archive inside the named folder. The sandbox gives access only to that archive's C# files and archives.
        // The archive has turned out to be the class's, so start over and trust it, as if the instructor had named it.
        download.Dispose();
        return new Download(path, new ClassRootFinder(results, settings, trustedArchive: classArchive));
    }

    /// <summary>Opens the archive of a whole class, without a sandbox. Never use this for a student's archive.</summary>
    /// <param name="names">The encoding of zip entry names that are not Unicode; null if the user has named none.</param>
    public static Archive OpenArchive(string path, Encoding? names) => Archive.Open(SourceEntry.OnDisk(path), ArchiveLimits.Class, names);

    /// <summary>Whether an entry that looks like one submission really holds the work of several students.</summary>
    public bool HasClassIn(ClassEntry entry) => _finder.HasClassIn(entry);

    /// <inheritdoc/>
    public void Dispose() => _root.Dispose();

    // Estimates when the instructor saved or unpacked a path: the latest creation or write time of anything in it. Folders are included,
    // because unpacking may restore the old dates of files, while the folders are new.
    private static Lazy<DateTime> LatestFileTime(string path) => new(() => InputException.WrapFileErrors($"{path} can't be read", () =>
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var inside = Directory.Exists(path) ? Directory.EnumerateFileSystemEntries(path, "*", options) : [];
        return inside.Append(path).SelectMany(file => new[] { File.GetLastWriteTimeUtc(file), File.GetCreationTimeUtc(file) }).Max();
    }));
}
