using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>The entries directly in one folder or archive. It need not be the one with the class.</summary>
/// <param name="Entries">The files and folders that may be submissions, sorted by name.</param>
/// <param name="LeftOut">The others, such as hidden files and results.</param>
internal sealed record EntryListing(IReadOnlyList<ClassEntry> Entries, IReadOnlyList<LeftOut> LeftOut) : IDisposable
{
    /// <summary>The path of the archive that <see cref="Reader"/> keeps open; null if this listing has opened none.</summary>
    public string? ArchivePath { get; init; }

    /// <summary>The <see cref="Archive"/> or <see cref="SandboxedArchives"/> that reads the entries. The listing disposes it.</summary>
    public IDisposable? Reader { get; init; }

    /// <summary>Lists a folder on the disk.</summary>
    /// <exception cref="InputException">The results would be inside one of its entries.</exception>
    public static EntryListing OfFolder(UserPath folder, ResultsLayout results)
    {
        List<ClassEntry> entries = [];
        List<LeftOut> leftOut = [];
        foreach (var entry in new DirectoryInfo(folder).EnumerateFileSystemInfos().OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            bool containsOutput = entry is DirectoryInfo && results.IsIn(entry.FullName);
            if (IsHidden(entry.Name))
            {
                leftOut.Add(Hidden(entry.Name));
            }
            else if (results.ContainsOnlyResults(entry.FullName))
            {
                if (!containsOutput) leftOut.Add(new LeftOut(entry.Name, "it contains the results of another batch"));
            }
            else if (containsOutput)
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

    /// <summary>Lists the archive of a whole class.</summary>
    public static EntryListing OfTrustedArchive(string path, Encoding? names)
    {
        var archive = Download.OpenArchive(path, names);
        return OfArchiveFolder(archive.Files, folder: "") with { ArchivePath = path, Reader = archive };
    }

    /// <summary>Lists an archive that may be a student's, in a sandbox.</summary>
    public static EntryListing OfUntrustedArchive(string path, Encoding? names, CancellationToken cancel)
    {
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
        var filesByEntry = files.Where(file => file.Path.Length > folder.Length).GroupBy(file => FirstStepOf(file.Path[folder.Length..]));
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
                // Unpacking keeps the last of several files with one name.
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

    private static (string Name, bool IsFolder) FirstStepOf(string path)
    {
        string[] parts = path.Split('/', 2);
        return (parts[0], parts.Length > 1);
    }

    private static bool IsHidden(string name) => name.StartsWith('.') || name == "__MACOSX";

    private static LeftOut Hidden(string name) => new(name, "it is a hidden file or folder") { IsRoutine = true };
}
