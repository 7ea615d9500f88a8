using System.IO.Compression;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>A zip, tar, 7z or RAR archive from a student, with the submissions of a class, or with a handout.</summary>
/// <remarks>No name in it is ever used as a path on the disk. Only <see cref="SandboxedArchives"/> opens a student's archive.</remarks>
internal sealed class Archive : IDisposable
{
    // A longer ending comes before one that it contains.
    private static readonly string[] Endings =
        [".zip", ".tar.gz", ".tar.bz2", ".tar.xz", ".tgz", ".tbz2", ".txz", ".tar", ".7z", ".rar", ".gz", ".bz2", ".xz"];

    private readonly string _name;
    private readonly ArchiveBudget _budget;
    private Stream _stream = Stream.Null;
    private DirectoryInfo? _unpacked;

    private Archive(string name, ArchiveBudget budget) => (_name, _budget) = (name, budget);

    /// <summary>The files, which can be read until the archive is disposed.</summary>
    /// <remarks>Unless a student's archive is a zip archive, only its C# files and archives can be read.</remarks>
    public IEnumerable<SourceEntry> Files { get; private set; } = [];

    /// <summary>How the names were decoded; null unless this is a zip archive.</summary>
    public ZipNames? Names { get; private set; }

    /// <summary>The first name that is absolute or contains <c>..</c>; null if there is none.</summary>
    /// <remarks>Its file is listed without those parts.</remarks>
    public string? NameOutside { get; private set; }

    public static bool IsArchive(ReadOnlySpan<char> name) => EndingOf(name) is not null;

    /// <summary>Returns an archive's name without its extension, or the whole name of any other file.</summary>
    public static string NameOf(string name) => EndingOf(name) is { } ending ? name[..^ending.Length] : name;

    /// <summary>Opens an archive. Its first bytes determine the format.</summary>
    /// <param name="limits">The limits; null for those of a submission.</param>
    /// <param name="names">The encoding of names that are not UTF-8; null for none.</param>
    /// <exception cref="InputException">The archive is damaged or too large, or its format is not supported.</exception>
    public static Archive Open(SourceEntry file, ArchiveLimits? limits = null, Encoding? names = null) =>
        Open(file, new ArchiveBudget(limits ?? ArchiveLimits.Submission), names);

    /// <summary>Opens an archive that shares its limits with others.</summary>
    /// <inheritdoc cref="Open(SourceEntry, ArchiveLimits, Encoding)"/>
    public static Archive Open(SourceEntry file, ArchiveBudget budget, Encoding? names = null)
    {
        string name = Path.GetFileName(file.Path);
        var archive = new Archive(name, budget);
        try
        {
            archive._stream = file.OpenArchive();
            archive.Files = archive.List(names);
            return archive;
        }
        catch (Exception error)
        {
            archive.Dispose();
            if (error is InputException or UnauthorizedAccessException or (IOException and not EndOfStreamException)) throw;
            if (LoadError.Is(error)) throw;
            if (error is SharpCompress.Common.CryptographicException)
                throw new InputException($"{name} is encrypted; create the archive without a password");
            // The readers report wrong headers with many kinds of exceptions, and even try to allocate the sizes in them.
            throw Damaged(name, error.Message);
        }
    }

    /// <summary>Creates the error for an archive that a library can't read. Some valid archives are among these.</summary>
    public static InputException Damaged(string name, string reason) =>
        new($"{name} is damaged, or packed in a way that is not supported ({reason}); create it again, as a plain zip archive");

    /// <inheritdoc/>
    public void Dispose()
    {
        _stream.Dispose();
        _unpacked?.Delete(recursive: true);
        _unpacked = null;
    }

    private static string? EndingOf(ReadOnlySpan<char> name)
    {
        foreach (string ending in Endings)
            if (name.EndsWith(ending, StringComparison.OrdinalIgnoreCase)) return ending;
        return null;
    }

    // Some Windows archivers write backslashes, others './' before every name.
    private string Normalize(string name)
    {
        string[] parts = name.Replace('\\', '/').Split('/');
        if (parts is ["" or [_, ':'], _, ..] || parts.Contains("..")) NameOutside ??= name;
        return string.Join('/', parts.Where(part => part is not ("" or "." or "..")));
    }

    private List<SourceEntry> List(Encoding? names)
    {
        byte[] start = new byte[PackedFile.StartBytes];
        _ = _stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        _stream.Position = 0;
        if (start.AsSpan().StartsWith("PK"u8) && !PackedFile.IsPlainTar(start)) return ListZip(names);
        return PackedFile.AllOf(start, _stream, bytes => _budget.AddUnpacked(_name, bytes)) is { } files
            ? ListInOrder(files)
            : throw new InputException($"{_name} is damaged, or not an archive; submit a zip archive");
    }

    private List<SourceEntry> ListZip(Encoding? named)
    {
        var metered = new MeteredStream(_stream) { Meter = bytes => _budget.AddContents(_name, bytes) };
        var entries = new ZipArchive(metered, ZipArchiveMode.Read, leaveOpen: true, ZipNames.Undecided).Entries;
        metered.Meter = null;
        _budget.AddEntries(_name, entries.Count);
        var names = new ZipNames(entries.Select(entry => entry.FullName), named);
        Names = names;
        return
        [
            .. entries.Select(entry => (Entry: entry, Name: names.Decode(entry.FullName)))
                .Where(file => file.Name is not [.., '/' or '\\'])
                .Select(file => ZipFile(file.Entry, Normalize(file.Name))),
        ];
    }

    private SourceEntry ZipFile(ZipArchiveEntry entry, string path) => new(
        path,
        entry.Length,
        PackedFile.IsUnixLink(entry.ExternalAttributes),
        () => entry.IsEncrypted
            ? throw new InputException($"{path} is encrypted; create the archive without a password")
            : new MeteredStream(new CheckedStream(entry.Open(), path, entry.Length, entry.Crc32))
            {
                Meter = bytes => _budget.AddKept(_name, bytes),
            });

    // The files can't be opened later, so they are read on the way.
    private List<SourceEntry> ListInOrder(IEnumerable<PackedFile> packed)
    {
        var files = new List<SourceEntry>();
        var replacedPaths = new HashSet<string>();
        foreach (var entry in packed)
        {
            _budget.AddEntries(_name, 1);
            _budget.AddContents(_name, entry.Name.Length);
            if (entry.Content is not { } content) continue;
            string path = Normalize(entry.Name);
            // TarReader replaces the bytes of a name in a code page, so two different files can get the same name.
            if (path.Contains(Encodings.Invalid) && !replacedPaths.Add(path))
                path = path.Insert(path.LastIndexOf(Encodings.Invalid), $"{files.Count}");
            var open = _budget.AllowsAllFiles ? KeepOnDisk(entry.Name, content, files.Count) : KeepInMemory(path, content, entry.Length);
            files.Add(new SourceEntry(path, entry.Length, entry.IsLink, open));
        }

        return files;
    }

    // A file that doesn't fit is an error only if it is needed.
    private Func<Stream> KeepInMemory(string path, Stream stream, long length)
    {
        if (!IsArchive(path) && !path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)) return () => Stream.Null;
        if (length > (IsArchive(path) ? ArchiveLimits.InnerBytesMax : SubmissionSources.FileBytesMax))
            return () => throw ArchiveLimits.TooLargeInside(Path.GetFileName(path));
        if (!_budget.CanKeep(length)) return () => throw _budget.TooMuchToKeep(_name);
        _budget.AddKept(_name, length);
        byte[] content = new byte[length];
        stream.ReadExactly(content);
        return () => new MemoryStream(content);
    }

    private Func<Stream> KeepOnDisk(string name, Stream content, int number)
    {
        // TarReader replaces the bytes of other encodings, so two students could get the same name.
        if (name.Contains(Encodings.Invalid))
            throw new InputException($"{_name} has names that are not UTF-8, such as {name}; pack the class as a zip archive");
        _unpacked ??= Folders.CreateTemporary("labs-class-");
        string copy = Path.Combine(_unpacked.FullName, $"{number}");
        using (var file = File.Create(copy)) content.CopyTo(file);
        return () => File.OpenRead(copy);
    }
}
