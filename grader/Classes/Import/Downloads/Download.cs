using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>The entries at the top of a folder or an archive with the submissions of a class.</summary>
internal sealed class Download : IDisposable
{
    private const int SectionsMax = 100;
    private const string Hidden = "it is a hidden file or folder";

    private readonly List<LeftOut> _leftOut = [];
    private readonly ResultsLayout _results;
    private readonly ImportSettings _settings;
    private readonly string _ofClass;
    private IDisposable? _archive;

    private Download(ResultsLayout results, ImportSettings settings, string ofClass) =>
        (_results, _settings, _ofClass) = (results, settings, ofClass);

    /// <summary>The path of the archive that contains the entries; null if they are on the disk.</summary>
    public string? ArchivePath { get; private set; }

    /// <summary>The encoding of the names in the archive, in words; null if there is no archive.</summary>
    public string? NamesEncoding => (_archive as Archive)?.Names.Description;

    /// <summary>The entries, sorted by name.</summary>
    public IReadOnlyList<ClassEntry> Entries { get; private set; } = [];

    /// <summary>The hidden files, the results of batches, and the files beside an export.</summary>
    public IReadOnlyList<LeftOut> LeftOut => _leftOut;

    /// <summary>Lists a download. A folder around an export is skipped.</summary>
    /// <exception cref="InputException">It does not exist or is damaged, or the results would be inside a submission.</exception>
    public static Download Open(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        if (!Path.Exists(path))
            throw new InputException($"there is no folder {Path.GetFullPath(path)}; name a folder that contains one submission for each student");
        var download = List(ofClass: path);
        if (download.ArchivePath is not { } archive || download._archive is Archive) return download;
        download.Dispose();
        return List(ofClass: archive);

        Download List(string ofClass)
        {
            var top = new Download(results, settings, ofClass);
            if (File.Exists(path)) top.ListArchive(path);
            else top.ListFolder(path);
            var inner = top.Unwrapped();
            inner.Entries = [.. inner.Entries.Select(entry => entry with { SavedAt = LastSaving(inner.ArchivePath ?? entry.Path) })];
            return inner;
        }
    }

    /// <summary>Opens the archive of a whole class.</summary>
    public static Archive OpenArchive(string path, Encoding? names) => Archive.Open(SourceEntry.OnDisk(path), ArchiveLimits.Class, names);

    /// <summary>Whether an entry is itself a download, or a folder with the work of several students.</summary>
    public bool HasClassIn(ClassEntry entry)
    {
        if (entry is not { IsContainer: true, IsLink: false } || _settings.Roster.Index.Find(Person.Called(entry.Stem)).Rows.Count > 0)
            return false;
        using var inner = Inside(entry);
        return inner is not null && (inner.IsExport(submittersMin: 2) || inner.KnownAuthors() > 1);
    }

    /// <inheritdoc/>
    public void Dispose() => _archive?.Dispose();

    // Unpacking may give files their old dates, but a folder is then new.
    private static Lazy<DateTime> LastSaving(string path) => new(() => InputException.OnFileError($"{path} can't be read", () =>
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var inside = Directory.Exists(path) ? Directory.EnumerateFileSystemEntries(path, "*", options) : [];
        return inside.Append(path).SelectMany(file => new[] { File.GetLastWriteTimeUtc(file), File.GetCreationTimeUtc(file) }).Max();
    }));

    private static bool IsHidden(string name) => name.StartsWith('.') || name == "__MACOSX";

    // A single submission has sources at the top, or the folders of the course's repository.
    private bool LooksLikeClass(IReadOnlyList<ClassEntry> entries) =>
        entries.Count(entry => entry.IsContainer) > 1
        && !entries.Any(entry => entry.Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        && !entries.Any(entry => entry is { IsFolder: true, Name: "labs" or "src" or "framework" } || entry.Name == _settings.Lab);

    private void ListFolder(UserPath folder)
    {
        var entries = new List<ClassEntry>();
        foreach (var entry in new DirectoryInfo(folder).EnumerateFileSystemInfos().OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            bool containsOutput = entry is DirectoryInfo && _results.IsIn(entry.FullName);
            if (IsHidden(entry.Name))
            {
                _leftOut.Add(new LeftOut(entry.Name, Hidden) { IsRoutine = true });
            }
            else if (_results.ContainsOnlyResults(entry.FullName))
            {
                if (!containsOutput) _leftOut.Add(new LeftOut(entry.Name, "it contains the results of another batch"));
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

        Entries = entries;
    }

    // An archive may be a student's until its names have shown that it has the class.
    private void ListArchive(string path)
    {
        var sandbox = new SandboxedArchives(ArchiveLimits.PossibleClass, _settings.Cancel);
        (ArchivePath, _archive) = (path, path == _ofClass ? OpenArchive(path, _settings.Encoding) : sandbox);
        ListFiles((_archive as Archive)?.Files ?? sandbox.Open(SourceEntry.OnDisk(path), _settings.Encoding), above: "");
    }

    private void ListFiles(IEnumerable<SourceEntry> files, string above)
    {
        var entries = new List<ClassEntry>();
        var tops = files.Where(file => file.Path.Length > above.Length)
            .GroupBy(file => file.Path[above.Length..].Split('/', 2) is var parts ? (Name: parts[0], IsFolder: parts.Length > 1) : default);
        foreach (var same in tops.OrderBy(same => same.Key.Name, StringComparer.Ordinal))
        {
            var (name, isFolder) = same.Key;
            if (IsHidden(name))
            {
                _leftOut.Add(new LeftOut(name, Hidden) { IsRoutine = true });
                continue;
            }

            // Unpacking keeps the last of several files with one name.
            SourceEntry[] own = isFolder ? [.. same.Where(file => !file.Path.Split('/').Any(IsHidden))] : [same.Last()];
            if (!isFolder)
                _leftOut.AddRange(
                    same.Skip(1).Select(_ => new LeftOut(name, "the archive has a later file of this name", Outcome.Replaced)));
            entries.Add(new ClassEntry(name, above + name, isFolder, own) { IsLink = !isFolder && own[0].IsLink });
        }

        Entries = entries;
    }

    // An export may be alone in its download folder, or in the folder that Windows adds when it unpacks or packs it.
    private Download Unwrapped()
    {
        ClassEntry[] containers = [.. Entries.Where(entry => entry.IsContainer)];
        if (Joined(containers) || containers is not [{ IsLink: false } only] || IsExport(submittersMin: 1)) return this;
        if (Inside(only) is not { } inner) return this;
        bool isClass = inner.IsExport(submittersMin: 2) || (!_settings.Roster.Knows(only.Stem) && (inner.KnownAuthors() > 0
            || (LooksLikeClass(inner.Entries) && (only.Files is not null || (only.IsFolder && _settings.Roster.Members.Count == 0)))));
        if (!isClass)
        {
            inner.Dispose();
            return this;
        }

        inner._leftOut.InsertRange(0, _leftOut.Concat(Entries.Where(entry => entry != only).Select(entry =>
            new LeftOut(entry.Name, $"it is not inside {only.Name}") { IsRoutine = !ClassEntry.IsCode(entry.Name) })));
        inner.ArchivePath ??= ArchivePath;
        inner._archive ??= _archive;
        return inner;
    }

    // A class may have a folder for each section, or for each download. The name of any other folder, such as 'late', may mean something.
    private bool Joined(ClassEntry[] folders)
    {
        if (folders.Length is 0 or > SectionsMax || !Array.TrueForAll(folders, folder => folder is { IsFolder: true, IsLink: false }))
            return false;
        var parts = new List<Download>();
        foreach (var folder in folders)
        {
            bool isSection = _settings.Roster.IsSection(folder.Name);
            using var part = isSection || folders.Length > 1 ? Inside(folder) : null;
            if (part is not { ArchivePath: null } || !(part.IsExport(submittersMin: 2) || (isSection && part.KnownAuthors() > 0)))
                return false;
            parts.Add(part);
        }

        if (IsExport(submittersMin: 1)) return false;
        _leftOut.AddRange(parts.SelectMany(part => part._leftOut));
        var inside = parts.SelectMany(part => part.Entries);
        Entries = [.. Entries.Except(folders).Concat(inside).OrderBy(entry => entry.Name, StringComparer.Ordinal)];
        return true;
    }

    private Download? Inside(ClassEntry entry)
    {
        var inner = new Download(_results, _settings, _ofClass);
        try
        {
            if (entry is { IsFolder: true, Files: { } files }) inner.ListFiles(files, $"{entry.Path.Full}/");
            else if (entry.Files is not null) return null;
            else if (entry.IsFolder) inner.ListFolder(entry.Path);
            else inner.ListArchive(entry.Path);
            return inner.Unwrapped();
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException)
        {
            // It may be one student's submission, whose report then explains the problem.
            inner.Dispose();
            return null;
        }
    }

    private int KnownAuthors() => _settings.Roster.Members.Count == 0 ? 0 : Platform.Of(Entries, _settings).Read(Entries, _settings)
        .Where(upload => upload.Entry.IsContainer && upload.Authors.Any(
            author => _settings.Roster.Index.Find(author).IsCertain || _settings.Roster.Group(author.Label).Count > 0))
        .DistinctBy(upload => upload.Key)
        .Count();

    // One name in Canvas's form proves little, because a student's own file can have it.
    private bool IsExport(int submittersMin) => Platform.Of(Entries, _settings) switch
    {
        FolderPlatform => false,
        CanvasPlatform canvas => canvas.Read(Entries, _settings).DistinctBy(upload => upload.Key).Count() >= submittersMin,
        _ => true,
    };
}

/// <summary>A folder, an archive or another file at the top of a download.</summary>
/// <param name="Name">The entry's name.</param>
/// <param name="Path">The entry's path on the disk or, if the download is an archive, in the archive.</param>
/// <param name="IsFolder">Whether it is a folder.</param>
/// <param name="Files">The entry's files if the download is an archive; null on a disk.</param>
internal sealed record ClassEntry(string Name, UserPath Path, bool IsFolder, IReadOnlyList<SourceEntry>? Files = null)
{
    /// <summary>Whether it is a symbolic link.</summary>
    public bool IsLink { get; init; }

    /// <summary>When the instructor last saved or unpacked it, in UTC; null if that is unknown.</summary>
    public Lazy<DateTime>? SavedAt { get; init; }

    /// <summary>Whether it is a folder or an archive, and so can be a whole submission.</summary>
    public bool IsContainer => IsFolder || Archive.IsArchive(Name);

    /// <summary>The name without an archive's extension.</summary>
    public string Stem => IsFolder ? Name : Archive.NameOf(Name);

    /// <summary>The name without any extension, even one of several parts, as in <c>bo.tar.zst</c>.</summary>
    public string BareName => IsContainer ? Stem : Archive.NameOf(System.IO.Path.GetFileNameWithoutExtension(Name));

    /// <summary>The entry as a file that can be read while the download is open.</summary>
    public SourceEntry File => Files is [.., var last] ? last : SourceEntry.OnDisk(Path);

    /// <summary>Whether the grader reads a file of this name.</summary>
    public static bool IsCode(string name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) || Archive.IsArchive(name);

    /// <summary>Lists the entry's files, without links. Their paths begin with the entry's path.</summary>
    public IReadOnlyList<SourceEntry> Contents()
    {
        if (IsLink) return [];
        if (Files is not null) return [.. Files.Where(file => !file.IsLink)];
        if (!IsFolder) return [File];
        using var folder = OpenOnDisk();
        var others = folder.All.Where(file => !file.IsLink && !IsCode(file.Path));
        return [.. folder.Sources.Concat(folder.Archives).Concat(others).Select(file => file with { Path = $"{Path.Full}/{file.Path}" })];
    }

    /// <summary>Lists the content of a folder or an archive that is on the disk.</summary>
    /// <exception cref="InputException">The archive is damaged or too large.</exception>
    public HandedInFiles OpenOnDisk() => HandedInFiles.Open(Path);
}
