using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Copies the code of submissions that have no separate folder, such as those in an archive or several loose files.</summary>
/// <remarks>Copies are planned first, and only <see cref="Write()"/> makes them. The static methods only list and check files.</remarks>
/// <param name="archive">The download's archive; null if it is a folder.</param>
/// <param name="names">The encoding of the names in the archive that are not Unicode; null for none.</param>
/// <param name="folder">The folder for the copies.</param>
internal sealed class Unpacker(string? archive, Encoding? names, UserPath folder)
{
    /// <summary>The largest size of one submission's C# files and archives.</summary>
    public const int MegabytesMax = 256;

    /// <summary>The most C# files and archives in one submission.</summary>
    public const int FilesMax = 20_000;

    // File systems allow 255 bytes, and an incomplete copy has a longer name.
    private const int NameBytesMax = 230;
    private const int PathBytesMax = 700;

    private readonly List<(string Name, Upload[] Uploads)> _attempts = [];
    private readonly Dictionary<string, byte[]> _contents = [];
    private readonly List<string> _folders = [];

    /// <summary>Lists the files of an attempt, each with its path in the folder of the copy.</summary>
    public static IReadOnlyList<(SourceEntry Entry, string Path)> FilesOf(IReadOnlyList<Upload> uploads)
    {
        var files = new List<(SourceEntry, string)>();
        var used = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, upload) in uploads.Index())
        {
            string nameInCopy = upload.FileName ?? (uploads.Count == 1 && upload.Entry.IsContainer ? "" : upload.Entry.Name);
            if (!used.Add(SafeName.OfPath(nameInCopy))) nameInCopy = $"{index}-{nameInCopy}";
            int entryPathLength = upload.Entry.Path.Full.Length;
            files.AddRange(upload.Entry.Contents().Select(file => (file, SafeName.OfPath(nameInCopy + file.Path[entryPathLength..]))));
        }

        return files;
    }

    /// <summary>Opens the files of an attempt as if they were copied.</summary>
    public static HandedInFiles Open(string name, Upload[] uploads, IReadOnlyList<(SourceEntry Entry, string Path)> files) =>
        IsOneArchive(uploads)
            ? HandedInFiles.Open(files[0].Entry.AsOnDisk())
            : HandedInFiles.Of(name, [.. files.Select(file => file.Entry.AsOnDisk() with { Path = file.Path })]);

    /// <summary>Says why the files of an attempt can't be copied; null if they can.</summary>
    public static string? RefusalOf(string name, IReadOnlyList<(SourceEntry Entry, string Path)> files)
    {
        const string Fix = "submit only the lab's sources";
        var code = files.Where(file => ClassEntry.IsCode(file.Entry.Path)).ToList();
        double megabytes = Math.Ceiling(code.Sum(file => (double)file.Entry.Length) / (1024 * 1024));
        if (megabytes > MegabytesMax) return $"the submission has {megabytes:N0} MB, but the limit is {MegabytesMax} MB; {Fix}";
        if (code.Count > FilesMax) return $"the submission has {code.Count:N0} files, but the limit is {FilesMax:N0}; {Fix}";
        var targets = code.Select(file => $"{name}/{file.Path}".TrimEnd('/')).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (string target in targets)
        {
            string[] parts = target.Split('/');
            if (Encoding.UTF8.GetByteCount(target) > PathBytesMax || parts.Any(part => Encoding.UTF8.GetByteCount(part) > NameBytesMax))
                return $"the name {PlainText.Line(target, most: 100)} is too long; rename it";
            var folders = Enumerable.Range(1, parts.Length - 1).Select(count => string.Join('/', parts[..count]));
            if (folders.FirstOrDefault(targets.Contains) is { } both) return $"{both} is both a file and a folder; rename one";
        }

        return null;
    }

    /// <summary>Says why sources that were already read can't be copied; null if they can.</summary>
    public static string? RefusalOf(string name, IEnumerable<SourceFile> files) =>
        RefusalOf(name, files.Select(file => (InMemory(file.Path, file.Content), SafeName.OfPath(file.Path))).ToList());

    /// <summary>Plans the copy of an attempt under a name, and returns its path.</summary>
    public UserPath Plan(string name, Upload[] uploads)
    {
        if (IsOneArchive(uploads)) name += uploads[0].Entry.Name[uploads[0].Entry.Stem.Length..];
        _attempts.Add((name, uploads));
        return PathOf(name);
    }

    /// <summary>Plans a folder with sources that were already read, and returns its path.</summary>
    public UserPath Plan(string name, IReadOnlyList<SourceFile> files)
    {
        foreach (var file in files) _contents[PathOf(SafeName.OfPath($"{name}/{file.Path}"))] = file.Content;
        _folders.Add(PathOf(name));
        return PathOf(name);
    }

    /// <summary>Makes the planned copies, and deletes those of the same students' earlier submissions.</summary>
    /// <exception cref="InputException">The download is damaged.</exception>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void Write() => ResultsLayout.Change($"the submissions can't be copied to {folder}", Copy);

    /// <summary>Returns the path of a copy.</summary>
    public UserPath PathOf(string target) => folder.Combine(target.Split('/', StringSplitOptions.RemoveEmptyEntries));

    private void Copy()
    {
        var targets = new Dictionary<string, string>();
        foreach (var (name, uploads) in _attempts)
        {
            var files = FilesOf(uploads);
            if (RefusalOf(name, files) is not null) continue;
            foreach (var (file, path) in files.Where(file => ClassEntry.IsCode(file.Entry.Path)))
                targets[file.Path] = PathOf($"{name}/{path}");
            if (!IsOneArchive(uploads)) _folders.Add(PathOf(name));
        }

        DeleteOld(kept: targets.Values.Concat(_contents.Keys));
        // A submission without C# files has no copies, but it is not missing.
        foreach (string own in _folders) OutputFile.CreateFolder(own);
        using var opened = archive is null ? null : Download.OpenArchive(archive, names);
        foreach (var file in (opened?.Files ?? targets.Keys.Select(SourceEntry.OnDisk)).Where(file => !file.IsLink))
            if (targets.TryGetValue(file.Path, out string? target)) Write(file, target);
        foreach (var (target, content) in _contents) Write(InMemory(target, content), target);
    }

    private static SourceEntry InMemory(string path, byte[] content) =>
        new(path, content.Length, IsLink: false, () => new MemoryStream(content));

    // An archive that is the whole submission stays one, so that it can contain as many others as on a disk.
    private static bool IsOneArchive(Upload[] uploads) => uploads is [{ FileName: null, Entry: { IsFolder: false, IsContainer: true } }];

    private void DeleteOld(IEnumerable<string> kept) => ResultsLayout.Change($"an old copy in {folder} can't be deleted", () =>
    {
        var files = _folders.Where(Directory.Exists).SelectMany(own => Directory.GetFiles(own, "*", SearchOption.AllDirectories));
        foreach (string file in files.Where(ClassEntry.IsCode).Except(kept)) File.Delete(file);
    });

    private static void Write(SourceEntry file, string target) => ResultsLayout.Change($"{target} can't be written", () =>
    {
        try
        {
            if (File.Exists(target) && HashOf(SourceEntry.OnDisk(target)) == HashOf(file)) return;
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            using var source = Open(file);
            OutputFile.Replace(target, source.CopyTo);
        }
        catch (InvalidDataException error)
        {
            throw new InputException($"{file.Path} in the archive of the class can't be read ({error.Message}); download or pack the archive again");
        }
    });

    // A pipe has no size, and opening it might block forever.
    private static Stream Open(SourceEntry file) => file.Length == 0 ? Stream.Null : file.Open();

    private static string HashOf(SourceEntry file)
    {
        using var stream = Open(file);
        return Convert.ToHexString(SHA256.HashData(stream));
    }
}
