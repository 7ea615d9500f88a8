using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Lists the direct children of one folder or archive in a uniform way, for the search for a class's submissions.</summary>
/// <remarks>Children that can't be submissions are set aside with a reason. A listing that has opened an archive owns it: its entries can
/// be read only until the listing is disposed. A copy made by <c>with</c> shares that archive.</remarks>
/// <param name="Entries">The files and folders that may be submissions, sorted by name.</param>
/// <param name="LeftOut">The other children, such as hidden files and the results of other grading runs.</param>
internal sealed record EntryListing(IReadOnlyList<ClassEntry> Entries, IReadOnlyList<LeftOut> LeftOut) : IDisposable
{
    /// <summary>The path of the archive that <see cref="Reader"/> keeps open; null if this listing has opened none.</summary>
    public string? ArchivePath { get; init; }

    /// <summary>The <see cref="Archive"/> or <see cref="SandboxedArchives"/> that reads the entries. The listing disposes it.</summary>
    public IDisposable? Reader { get; init; }

    /// <summary>Lists a folder on the disk.</summary>
    /// <param name="results">The folder for this run's results, which may be inside the listed folder.</param>
    /// <exception cref="InputException">The results would be written into one of the entries.</exception>
    public static EntryListing OfFolder(UserPath folder, ResultsLayout results)
    {
        List<ClassEntry> entries = [];
        List<LeftOut> leftOut = [];
        foreach (var entry in new DirectoryInfo(folder).EnumerateFileSystemInfos().OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            // This run's own results are skipped silently, and those of other runs with a reason. But a folder that has both this run's
            // results and anything else would be a submission, into which the grader must not write.
            bool containsOwnResults = entry is DirectoryInfo && results.IsIn(entry.FullName);
            if (IsHidden(entry.Name))
            {
                leftOut.Add(Hidden(entry.Name));
            }
            else if (results.ContainsOnlyResults(entry.FullName))
            {
                if (!containsOwnResults) leftOut.Add(new LeftOut(entry.Name, "it contains the results of another batch"));
            }
            else if (containsOwnResults)
            {
                throw new InputException($"the results would be written into the submission {entry.Name}; choose another folder with --out");
            }
            else
            {
                var path = folder.Combine(entry.Name);
                entries.Add(new ClassEntry(entry.Name, path, entry is DirectoryInfo) { IsLink = entry.LinkTarget is not null });
            }
        }

        return new EntryListing(entries, leftOut);
    }

    /// <summary>Lists an archive that is known to be the class's download, without a sandbox.</summary>
    /// <param name="names">The encoding of zip entry names that are not Unicode; null if the user has named none.</param>
    public static EntryListing OfTrustedArchive(string path, Encoding? names)
    {
        var archive = Download.OpenArchive(path, names);
        return OfArchiveFolder(archive.Files, folder: "") with { ArchivePath = path, Reader = archive };
    }

    /// <summary>Lists an archive that may be a student's. It may be damaged or malicious, so a sandboxed process reads it.</summary>
    public static EntryListing OfUntrustedArchive(string path, Encoding? names, CancellationToken cancel)
    {
        // These limits allow an archive as large as a class's, but otherwise trust it no more than a student's.
        var sandbox = new SandboxedArchives(ArchiveLimits.PossibleClass, cancel);
        try
        {
            return OfArchiveFolder(sandbox.Open(SourceEntry.OnDisk(path), names), folder: "") with { ArchivePath = path, Reader = sandbox };
        }
        catch
        {
            sandbox.Dispose();
            throw;
        }
    }

    /// <summary>Lists a folder of an archive that is already open.</summary>
    /// <param name="files">All files below the folder, with their paths in the archive.</param>
    /// <param name="folder">The folder's path with a slash at its end; empty for the top.</param>
    public static EntryListing OfArchiveFolder(IEnumerable<SourceEntry> files, string folder)
    {
        List<ClassEntry> entries = [];
        List<LeftOut> leftOut = [];
        var filesByEntry = files.Where(file => file.Path.Length > folder.Length)
            .GroupBy(file => FirstSegmentOf(file.Path[folder.Length..]));
        foreach (var group in filesByEntry.OrderBy(group => group.Key.Name, StringComparer.Ordinal))
        {
            var (name, isFolder) = group.Key;
            if (IsHidden(name))
            {
                leftOut.Add(Hidden(name));
            }
            else if (isFolder)
            {
                SourceEntry[] visible = [.. group.Where(file => !file.Path.Split('/').Any(IsHidden))];
                entries.Add(new ClassEntry(name, folder + name, IsFolder: true, visible));
            }
            else
            {
                // An archive can have several files with the same name. Keep the last, as unpacking the archive would.
                var last = group.Last();
                entries.Add(new ClassEntry(name, folder + name, IsFolder: false, [last]) { IsLink = last.IsLink });
                leftOut.AddRange(
                    group.Skip(1).Select(_ => new LeftOut(name, "the archive has a later file of this name", MatchingOutcome.Replaced)));
            }
        }

        return new EntryListing(entries, leftOut);
    }

    /// <inheritdoc/>
    public void Dispose() => Reader?.Dispose();

    // An archive is a flat list of paths, so its folders are inferred: 'ana/src/A.cs' gives the folder 'ana'.
    private static (string Name, bool IsFolder) FirstSegmentOf(string path)
    {
        string[] parts = path.Split('/', 2);
        return (parts[0], parts.Length > 1);
    }

    private static bool IsHidden(string name) => name.StartsWith('.') || name == "__MACOSX";

    private static LeftOut Hidden(string name) => new(name, "it is a hidden file or folder") { IsRoutine = true };
}
