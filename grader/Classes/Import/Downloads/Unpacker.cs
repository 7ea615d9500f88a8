using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Copies the code of submissions that can't be read in place, such as those inside the class's archive or those made of several
/// loose files, so that each has a path of its own.</summary>
/// <remarks>
/// <para>Reading a class must not write anything, so there are two phases. <c>PlanCopy</c> only records a copy and returns its future path.
/// <see cref="WriteCopies"/> later makes all copies, in one pass over the class's archive.</para>
/// <para>A copy is made either of sources that are already in memory, or of an <i>attempt</i>: the files and folders (uploads) that a
/// student handed in together. The static methods let a caller inspect an attempt as if it had been copied.</para>
/// <para>Only <i>code</i>, meaning C# files and archives, is copied. Students choose the file names, so their paths must go through
/// <see cref="SafeName"/>, which keeps them inside the target folder.</para>
/// </remarks>
/// <param name="archive">The path of the archive with the whole class; null if the submissions are on the disk.</param>
/// <param name="names">The encoding of the names in the archive that are not Unicode; null for none.</param>
/// <param name="folder">The folder for the copies.</param>
internal sealed class Unpacker(string? archive, Encoding? names, UserPath folder)
{
    /// <summary>The largest size of one submission's C# files and archives.</summary>
    public const int MegabytesMax = 256;

    /// <summary>The most C# files and archives in one submission.</summary>
    public const int FilesMax = 20_000;

    // File systems allow 255 bytes per name. Leave room for the suffix that a file has while it is being written.
    private const int NameBytesMax = 230;
    private const int PathBytesMax = 700;

    private readonly List<(string Name, Upload[] Uploads)> _plannedAttempts = [];

    // The planned files that are already in memory, by their full destination paths.
    private readonly Dictionary<string, byte[]> _contentsByTarget = [];

    // The folders of the copies. WriteCopies deletes all code in them that is not part of the plan.
    private readonly List<string> _copyFolders = [];

    /// <summary>Lists the files of an attempt, each with its path in the folder of the copy.</summary>
    public static IReadOnlyList<(SourceEntry Entry, string Path)> FilesOf(IReadOnlyList<Upload> uploads)
    {
        var files = new List<(SourceEntry, string)>();
        var usedNames = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, upload) in uploads.Index())
        {
            // FileName is the name that the student gave the file. It is null for a folder or an archive that the learning platform made.
            // If such an upload is the only one, it becomes the copy itself, and so gets the empty name.
            string nameInCopy = upload.FileName ?? (uploads.Count == 1 && upload.Entry.IsContainer ? "" : upload.Entry.Name);
            if (!usedNames.Add(SafeName.OfPath(nameInCopy))) nameInCopy = $"{index}-{nameInCopy}";
            // Each path from Contents begins with the upload's own path. Replace that prefix with the upload's name in the copy.
            int entryPathLength = upload.Entry.Path.Full.Length;
            files.AddRange(upload.Entry.Contents().Select(file => (file, SafeName.OfPath(nameInCopy + file.Path[entryPathLength..]))));
        }

        return files;
    }

    /// <summary>Opens an attempt as if it had already been copied.</summary>
    /// <param name="files">The result of <see cref="FilesOf"/> for the uploads.</param>
    /// <remarks>An archive inside an archive has a size limit. <see cref="SourceEntry.AsOnDisk"/> exempts the student's upload from it,
    /// because the nesting in the class's archive is not the student's doing.</remarks>
    public static HandedInFiles Open(string name, Upload[] uploads, IReadOnlyList<(SourceEntry Entry, string Path)> files) =>
        IsOneArchive(uploads)
            ? HandedInFiles.Open(files[0].Entry.AsOnDisk())
            : HandedInFiles.Of(name, [.. files.Select(file => file.Entry.AsOnDisk() with { Path = file.Path })]);

    /// <summary>Returns why the files of an attempt can't be copied, as a message for the student; null if they can.</summary>
    /// <param name="name">The name of the copy, which counts towards the length of each path.</param>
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
    /// <remarks>If <c>RefusalOf</c> objects to the attempt, the copy is silently skipped later.</remarks>
    public UserPath PlanCopy(string name, Upload[] uploads)
    {
        // An archive is copied as a file, so it keeps its extension, such as '.tar.gz'.
        if (IsOneArchive(uploads)) name += uploads[0].Entry.Name[uploads[0].Entry.NameWithoutArchiveEnding.Length..];
        _plannedAttempts.Add((name, uploads));
        return PathOf(name);
    }

    /// <summary>Plans a folder with sources that were already read, and returns its path.</summary>
    public UserPath PlanCopy(string name, IReadOnlyList<SourceFile> files)
    {
        foreach (var file in files) _contentsByTarget[PathOf(SafeName.OfPath($"{name}/{file.Path}"))] = file.Content;
        _copyFolders.Add(PathOf(name));
        return PathOf(name);
    }

    /// <summary>Makes the planned copies, and deletes any other code that earlier runs have left in their folders.</summary>
    /// <exception cref="InputException">The download is damaged.</exception>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void WriteCopies() => ResultsLayout.RunFileChange($"the submissions can't be copied to {folder}", Copy);

    /// <summary>Returns the full path for a slash-separated path within the folder for the copies.</summary>
    public UserPath PathOf(string target) => folder.Combine(target.Split('/', StringSplitOptions.RemoveEmptyEntries));

    private void Copy()
    {
        // Maps the path of each file to copy, in the archive or on the disk, to its destination.
        var targets = new Dictionary<string, string>();
        foreach (var (name, uploads) in _plannedAttempts)
        {
            var files = FilesOf(uploads);
            if (RefusalOf(name, files) is not null) continue;
            foreach (var (file, path) in files.Where(file => ClassEntry.IsCode(file.Entry.Path)))
                targets[file.Path] = PathOf($"{name}/{path}");
            if (!IsOneArchive(uploads)) _copyFolders.Add(PathOf(name));
        }

        DeleteStaleFiles(kept: targets.Values.Concat(_contentsByTarget.Keys));
        // Create the folder even if there is no code to copy, so that the submission appears empty rather than missing.
        foreach (string copy in _copyFolders) OutputFile.CreateFolder(copy);
        // The class's archive was closed after planning, so open it again, and copy its files in their own order.
        using var opened = archive is null ? null : Download.OpenArchive(archive, names);
        foreach (var file in (opened?.Files ?? targets.Keys.Select(SourceEntry.OnDisk)).Where(file => !file.IsLink))
            if (targets.TryGetValue(file.Path, out string? target)) CopyFile(file, target);
        foreach (var (target, content) in _contentsByTarget) CopyFile(InMemory(target, content), target);
    }

    private static SourceEntry InMemory(string path, byte[] content) =>
        new(path, content.Length, IsLink: false, () => new MemoryStream(content));

    // An archive that is the whole submission is copied as a file of its own, and not into a folder. Archives may be nested only so deep,
    // and inside a folder it would use up one of those levels.
    private static bool IsOneArchive(Upload[] uploads) => uploads is [{ FileName: null, Entry: { IsFolder: false, IsContainer: true } }];

    private void DeleteStaleFiles(IEnumerable<string> kept) =>
        ResultsLayout.RunFileChange($"an old copy in {folder} can't be deleted", () =>
        {
            var files = _copyFolders.Where(Directory.Exists).SelectMany(copy => Directory.GetFiles(copy, "*", SearchOption.AllDirectories));
            foreach (string file in files.Where(ClassEntry.IsCode).Except(kept)) File.Delete(file);
        });

    private static void CopyFile(SourceEntry file, string target) => ResultsLayout.RunFileChange($"{target} can't be written", () =>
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

    // Never open a file of length zero: it may be a named pipe, and opening that could block forever.
    private static Stream Open(SourceEntry file) => file.Length == 0 ? Stream.Null : file.Open();

    private static string HashOf(SourceEntry file)
    {
        using var stream = Open(file);
        return Convert.ToHexString(SHA256.HashData(stream));
    }
}
