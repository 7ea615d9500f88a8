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
internal sealed class Unpacker(string? archive, Encoding? names, CopiesFolder copies)
{
    /// <summary>The largest size of one submission's C# files and archives.</summary>
    public const int MegabytesMax = 256;

    /// <summary>The most C# files and archives in one submission.</summary>
    public const int FilesMax = 20_000;

    // File systems allow 255 bytes per name. Leave room for the suffix that a file has while it is being written.
    private const int NameBytesMax = 230;
    private const int PathBytesMax = 700;

    // The planned copies, by their names.
    private readonly Dictionary<string, Upload[]> _plannedAttempts = [];
    private readonly Dictionary<string, IReadOnlyList<SourceFile>> _plannedSources = [];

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

    /// <summary>Lists sources that were already read, each with its path in the folder of the copy.</summary>
    public static IReadOnlyList<(SourceEntry Entry, string Path)> FilesOf(IEnumerable<SourceFile> files) =>
        [.. files.Select(file => (InMemory(file), SafeName.OfPath(file.Path)))];

    /// <summary>Opens an attempt as if it had already been copied.</summary>
    /// <param name="files">The result of <c>FilesOf</c> for the uploads.</param>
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
    public static string? RefusalOf(string name, IEnumerable<SourceFile> files) => RefusalOf(name, FilesOf(files));

    /// <summary>Plans the copy of an attempt under a name, and returns its path.</summary>
    /// <remarks>If <c>RefusalOf</c> objects to the attempt, the copy is silently skipped later.</remarks>
    public UserPath PlanCopy(string name, Upload[] uploads)
    {
        // An archive is copied as a file, so it keeps its extension, such as '.tar.gz'.
        if (IsOneArchive(uploads)) name += uploads[0].Entry.Name[uploads[0].Entry.NameWithoutArchiveEnding.Length..];
        _plannedAttempts[name] = uploads;
        return PathOf(name);
    }

    /// <summary>Plans a folder with sources that were already read, and returns its path.</summary>
    public UserPath PlanCopy(string name, IReadOnlyList<SourceFile> files)
    {
        _plannedSources[name] = files;
        return PathOf(name);
    }

    /// <summary>Makes the planned copies.</summary>
    /// <param name="only">The submissions whose copies are made; null for all. Shards run at the same time, so each makes only its
    /// own.</param>
    /// <exception cref="InputException">The download is damaged.</exception>
    /// <exception cref="GraderException">A copy can't be written.</exception>
    public void WriteCopies(IEnumerable<ClassSubmission>? only = null)
    {
        var wanted = only?.SelectMany(submission => submission.Versions).Select(version => version.Path.Full).ToHashSet();
        ResultsLayout.RunFileChange(
            $"the submissions can't be copied to {copies.Folder}", () => Copy(isWanted: name => wanted?.Contains(PathOf(name)) != false));
    }

    /// <summary>Returns the full path of a copy.</summary>
    public UserPath PathOf(string name) => copies.Folder.Combine(name);

    private void Copy(Predicate<string> isWanted)
    {
        // Maps the path of each file to copy, in the archive or on the disk, to the function that writes it.
        var writers = new Dictionary<string, Action<SourceEntry>>();
        foreach (var (name, uploads) in _plannedAttempts.Where(planned => isWanted(planned.Key)))
        {
            var files = FilesOf(uploads);
            if (RefusalOf(name, files) is not null) continue;
            var code = files.Where(file => ClassEntry.IsCode(file.Entry.Path)).ToList();
            var write = copies.Renew(name, code.ConvertAll(file => file.Path));
            foreach (var (file, path) in code) writers[file.Path] = reopened => write(reopened, path);
        }

        // The class's archive was closed after planning, so open it again, and copy its files in their own order.
        using var opened = archive is null ? null : Download.OpenArchive(archive, names);
        foreach (var file in (opened?.Files ?? writers.Keys.Select(SourceEntry.OnDisk)).Where(file => !file.IsLink))
            if (writers.TryGetValue(file.Path, out var write)) CopyFile(file, write);

        foreach (var (name, sources) in _plannedSources.Where(planned => isWanted(planned.Key)))
        {
            var files = FilesOf(sources);
            var write = copies.Renew(name, [.. files.Select(file => file.Path)]);
            foreach (var (file, path) in files) write(file, path);
        }
    }

    private static SourceEntry InMemory(SourceFile file) =>
        new(file.Path, file.Content.Length, IsLink: false, () => new MemoryStream(file.Content));

    // An archive that is the whole submission is copied as a file of its own, and not into a folder. Archives may be nested only so deep,
    // and inside a folder it would use up one of those levels.
    private static bool IsOneArchive(Upload[] uploads) => uploads is [{ FileName: null, Entry: { IsFolder: false, IsContainer: true } }];

    private static void CopyFile(SourceEntry file, Action<SourceEntry> write)
    {
        try
        {
            write(file);
        }
        catch (InvalidDataException error)
        {
            throw new InputException($"{file.Path} in the archive of the class can't be read ({error.Message}); download or pack the archive again");
        }
    }
}
