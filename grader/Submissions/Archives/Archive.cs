using System.IO.Compression;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Presents a zip, tar, 7z or RAR archive as a list of files, and enforces limits on what is unpacked.</summary>
/// <remarks>
/// <para>A zip archive allows random access, so its files are unpacked on demand. The other formats are read once from start to end, so
/// their contents are saved while they are listed. For the archive of a whole class (<see cref="ArchiveLimits.AllowsAllFiles"/>), every
/// file goes to a temporary folder. For a student's archive, only C# files and nested archives are kept, in memory.</para>
/// <para>Against archive bombs, everything that is listed or unpacked is reported to an <see cref="ArchiveBudget"/>. Each of its <c>Add</c>
/// methods throws an <see cref="InputException"/> once a total exceeds its limit.</para>
/// <para>Names in an archive are untrusted, and must never be used as paths on disk. This class runs the decompression libraries in the
/// calling process, so open a student's archive only through <see cref="SandboxedArchives"/>.</para>
/// </remarks>
internal sealed class Archive : IDisposable
{
    // The first match wins, so '.tar.gz' must come before '.gz'. A plain '.gz', '.bz2' or '.xz' must also contain a tar archive.
    private static readonly string[] Extensions =
        [".zip", ".tar.gz", ".tar.bz2", ".tar.xz", ".tgz", ".tbz2", ".txz", ".tar", ".7z", ".rar", ".gz", ".bz2", ".xz"];

    private readonly string _name;
    private readonly ArchiveBudget _budget;
    private Stream _stream = Stream.Null;
    private DirectoryInfo? _temporaryFolder;

    private Archive(string name, ArchiveBudget budget) => (_name, _budget) = (name, budget);

    /// <summary>The files, without folders. They can be read until the archive is disposed.</summary>
    /// <remarks>In a student's tar, 7z or RAR archive, files other than C# files and archives appear to be empty. A file of a zip archive
    /// is unpacked only when it is read, so its damage shows then, and the reader must handle that error.</remarks>
    public IEnumerable<SourceEntry> Files { get; private set; } = [];

    /// <summary>The decoder that was used for the file names; null unless this is a zip archive.</summary>
    public ZipNames? Names { get; private set; }

    /// <summary>The first name that could lead outside the archive, because it is absolute or contains <c>..</c>; null if there is
    /// none.</summary>
    /// <remarks>Such a file is still listed, without its leading slash and <c>..</c> parts. A drive such as <c>C:</c> stays in its path. A
    /// caller may choose to refuse the archive.</remarks>
    public string? FirstUnsafeName { get; private set; }

    /// <summary>Whether a file name has the extension of a supported archive.</summary>
    public static bool IsArchive(ReadOnlySpan<char> name) => ExtensionOf(name) is not null;

    /// <summary>Returns an archive's name without its extension, or the whole name of any other file.</summary>
    public static string WithoutExtension(string name) => ExtensionOf(name) is { } extension ? name[..^extension.Length] : name;

    /// <summary>Opens an archive. Its first bytes determine the format, whatever its extension.</summary>
    /// <param name="limits">The limits; null for those of a student's submission.</param>
    /// <param name="names">The encoding of zip entry names that are not UTF-8; null if the user has named none.</param>
    /// <exception cref="InputException">The archive is damaged, encrypted or too large, or its format is not supported.</exception>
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
            // Pass on an InputException, which already has a good message. Also pass on what is the machine's fault: a failing disk, or a
            // library that can't be loaded (LoadError). An EndOfStreamException is an IOException, but means a truncated archive.
            if (error is InputException or UnauthorizedAccessException or (IOException and not EndOfStreamException)) throw;
            if (LoadError.Is(error)) throw;
            if (error is SharpCompress.Common.CryptographicException)
                throw new InputException($"{name} is encrypted; create the archive without a password");
            // The libraries report bad headers with many kinds of exceptions, and may even run out of memory by trusting a size in a
            // header. So everything else counts as damage.
            throw Damaged(name, error.Message);
        }
    }

    /// <summary>Creates the error for an archive that a library can't read. The message allows that the archive may be valid, because the
    /// libraries don't support every variant.</summary>
    public static InputException Damaged(string name, string reason) =>
        new($"{name} is damaged, or packed in a way that is not supported ({reason}); create it again, as a plain zip archive");

    /// <inheritdoc/>
    public void Dispose()
    {
        _stream.Dispose();
        _temporaryFolder?.Delete(recursive: true);
        _temporaryFolder = null;
    }

    private static string? ExtensionOf(ReadOnlySpan<char> name)
    {
        foreach (string extension in Extensions)
            if (name.EndsWith(extension, StringComparison.OrdinalIgnoreCase)) return extension;
        return null;
    }

    // Turns an entry's name into a relative path with slashes, and sets FirstUnsafeName if necessary. Some Windows archivers write
    // backslashes, and others put './' before every name.
    private string Normalize(string name)
    {
        string[] parts = name.Replace('\\', '/').Split('/');
        // The pattern matches an absolute path: '/x' or 'C:/x'.
        if (parts is ["" or [_, ':'], _, ..] || parts.Contains("..")) FirstUnsafeName ??= name;
        return string.Join('/', parts.Where(part => part is not ("" or "." or "..")));
    }

    private List<SourceEntry> List(Encoding? userEncoding)
    {
        byte[] start = new byte[PackedFile.StartBytes];
        _ = _stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        _stream.Position = 0;
        // A zip archive starts with "PK", but so does a tar archive whose first file is called 'PKumar'.
        if (start.AsSpan().StartsWith("PK"u8) && !PackedFile.IsPlainTar(start)) return ListZip(userEncoding);
        // AllOf returns null for an unknown format. Otherwise it unpacks lazily, and reports every byte, even of files that are skipped.
        return PackedFile.AllOf(start, _stream, bytes => _budget.AddUnpacked(_name, bytes)) is { } files
            ? ListSequential(files)
            : throw new InputException($"{_name} is damaged, or not an archive; submit a zip archive");
    }

    private List<SourceEntry> ListZip(Encoding? userEncoding)
    {
        // ZipArchive loads its whole table of contents before the entries can be counted. So limit the bytes that it reads for that, and
        // then switch the meter off.
        var metered = new MeteredStream(_stream) { Meter = bytes => _budget.AddIndexBytes(_name, bytes) };
        var entries = new ZipArchive(metered, ZipArchiveMode.Read, leaveOpen: true, ZipNames.RawEncoding).Entries;
        metered.Meter = null;
        _budget.AddEntries(_name, entries.Count);
        // A zip archive may not say how its names are encoded. RawEncoding has kept their bytes, which ZipNames now decodes.
        var nameDecoder = new ZipNames(entries.Select(entry => entry.FullName), userEncoding);
        Names = nameDecoder;
        return
        [
            .. entries.Select(entry => (Entry: entry, Name: nameDecoder.Decode(entry.FullName)))
                .Where(file => file.Name is not [.., '/' or '\\'])
                .Select(file => ToSourceEntry(file.Entry, Normalize(file.Name))),
        ];
    }

    // The file is unpacked each time that it is read, and each read counts against the budget. CheckedStream verifies the CRC-32.
    private SourceEntry ToSourceEntry(ZipArchiveEntry entry, string path) => new(
        path,
        entry.Length,
        PackedFile.IsUnixLink(entry.ExternalAttributes),
        () => entry.IsEncrypted
            ? throw new InputException($"{path} is encrypted; create the archive without a password")
            : new MeteredStream(new CheckedStream(entry.Open(), path, entry.Length, entry.Crc32))
            {
                Meter = bytes => _budget.AddKept(_name, bytes),
            });

    // Lists a tar, 7z or RAR archive. An entry's content is gone once the reader moves on, so it has to be saved right away.
    private List<SourceEntry> ListSequential(IEnumerable<PackedFile> packed)
    {
        var files = new List<SourceEntry>();
        var garbledPaths = new HashSet<string>();
        foreach (var entry in packed)
        {
            _budget.AddEntries(_name, 1);
            _budget.AddIndexBytes(_name, entry.Name.Length);
            // Folders and metadata have no content.
            if (entry.Content is not { } content) continue;
            string path = Normalize(entry.Name);
            // TarReader turns the bytes of a name that is not UTF-8 into U+FFFD, so two different files can end up with the same path. Make
            // the later path unique by inserting the file's number.
            if (path.Contains(Encodings.ReplacementChar) && !garbledPaths.Add(path))
                path = path.Insert(path.LastIndexOf(Encodings.ReplacementChar), $"{files.Count}");
            var open = _budget.AllowsAllFiles ? KeepOnDisk(entry.Name, content, files.Count) : KeepInMemory(path, content, entry.Length);
            files.Add(new SourceEntry(path, entry.Length, entry.IsLink, open));
        }

        return files;
    }

    // Saves a C# file or an archive, and returns the function that opens it. For a file that exceeds a limit, the returned function throws.
    // The error is deferred so that a large file that nobody needs doesn't fail the submission.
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

    // Saves a file under its number, since its name is untrusted, and returns the function that opens it.
    private Func<Stream> KeepOnDisk(string name, Stream content, int number)
    {
        // In the archive of a class, names identify students. TarReader garbles names that are not UTF-8, so two students could be
        // confused.
        if (name.Contains(Encodings.ReplacementChar))
            throw new InputException($"{_name} has names that are not UTF-8, such as {name}; pack the class as a zip archive");
        _temporaryFolder ??= Folders.CreateTemporary("labs-class-");
        string copy = Path.Combine(_temporaryFolder.FullName, $"{number}");
        // The budget limits this copy, too, because reading the content calls AddUnpacked.
        using (var file = File.Create(copy)) content.CopyTo(file);
        return () => File.OpenRead(copy);
    }
}
