using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds every set of sources in a student's upload that may be the solution, so that work in an unexpected folder isn't
/// overlooked. Each set is called a <i>version</i>. Nothing is compiled.</summary>
/// <remarks>
/// <para>For example, Ana has left the skeleton (the starter code) in <c>raft/src</c>, and has put her solution into <c>final</c>. Both
/// folders become versions, because the results of two searches are merged:</para>
/// <list type="number">
/// <item><see cref="SubmissionLocator"/> finds the <i>default</i> sources, which a grader command reads if it is given the whole upload.
/// Here, that is <c>raft/src</c>.</item>
/// <item><see cref="SourceFolders"/> lists all folders that may hold work. Up to a limit, each folder that differs from the skeleton and
/// from the versions found so far becomes another version.</item>
/// </list>
/// <para>A broken upload must not stop the grading of the class. So whatever can't be read is returned as a version, too, with the reason
/// in its <see cref="InspectedSources.Refusal"/>. The list begins with the outcome of the first search:</para>
/// <code>
/// The locator finds   The list begins with
/// one set             that set, with IsDefault
/// several sets        all of them, each with IsTied
/// nothing             a placeholder with a Refusal, and with IsEmpty if the upload certainly has no work
/// </code>
/// <para>Any set may also be the untouched skeleton (<c>IsUnchanged</c>), or have a refusal because a lab that it builds on is
/// missing.</para>
/// </remarks>
/// <param name="withReference">The earlier labs for which the course supplies the code. For example, a key-value store builds on Raft, so
/// each version includes the student's Raft unless Raft is listed here.</param>
/// <param name="recordedHashes">The source hashes that earlier runs recorded in the results folder; null for none.</param>
internal sealed class SourceInspector(
    LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference, IReadOnlyCollection<string>? recordedHashes = null)
{
    // Bounds the reading for an upload with many copies. Further folders don't become versions; their files only appear in UngradedFiles.
    private const int FoldersReadMax = 10;

    private readonly SourceVersionReader _reader = new(catalog, lab, withReference) { RecordedHashes = recordedHashes ?? [] };

    /// <summary>The files of the lab's skeleton.</summary>
    public IReadOnlyList<SourceFile> Skeleton => _reader.Skeleton;

    /// <summary>Returns an inspector that keeps these hashes of earlier runs valid.</summary>
    /// <remarks>A hash covers file names, and older releases decoded some names in zip archives differently. If an old decoding reproduces
    /// one of the hashes, the inspector uses it, so that old work doesn't look like a new upload.</remarks>
    public SourceInspector WithRecordedHashes(IReadOnlyCollection<string> hashes) => new(catalog, lab, withReference, hashes);

    /// <summary>Lists the distinct versions: first the default sources, then other folders, and last the parts that can't be
    /// read.</summary>
    /// <param name="name">The submission's name, for messages.</param>
    /// <param name="open">Opens the upload. It is a function, so that a failure to open is also caught and returned as a version.</param>
    /// <returns>At least one version. If there are no sources, its <see cref="InspectedSources.Refusal"/> says why.</returns>
    public IReadOnlyList<SourceVersion> Inspect(string name, Func<HandedInFiles> open)
    {
        try
        {
            using var files = open();
            // If the upload is a Git clone, only commits that touch a version's own files may affect its submission time. Record which
            // paths those are, based on where the files were found (Origins).
            string[] paths = [.. files.Sources.Select(file => file.Path)];
            return [.. FindVersions(name, files).Select(version => version with { Paths = GradedPaths.Of(version.Origins, paths) })];
        }
        catch (Exception error) when (SourceVersion.IsErrorOfSubmission(error))
        {
            return [SourceVersion.Unreadable(place: "", name, error)];
        }
    }

    // Makes an unreadable version of each file that may hold work in an unsupported format, such as a patch or a Git bundle.
    private static List<SourceVersion> UnsupportedFilesIn(HandedInFiles files) =>
    [
        .. from file in files.All
           let description = UnsupportedFormats.Describe(file)
           where description is not null
           select new SourceVersion(file.Path) { Refusal = description },
    ];

    // Maps each file's path in the upload to a key of its name and content. FormerSkeletons.KeyOf works for any file, despite its name.
    private static Dictionary<string, string> ContentKeysByPath(
        IReadOnlyList<SourceFolder> folders, List<SourceVersion> folderVersions) =>
        // A folder knows where its files are, and its version has their contents under new paths: final/Raft.cs becomes raft/src/Raft.cs.
        // So they are paired by position, which works only because both lists of files are sorted by path. Zip stops at the shorter list,
        // so folders beyond FoldersReadMax add nothing, and neither do folders that couldn't be read.
        folders.Zip(folderVersions, (folder, version) => folder.Files.Zip(version.LabFiles))
            .SelectMany(pairs => pairs)
            .ToDictionary(pair => pair.First.Path, pair => FormerSkeletons.KeyOf(pair.Second));

    private List<SourceVersion> FindVersions(string name, HandedInFiles files)
    {
        var located = new SubmissionLocator(catalog, lab, _reader.LabNames).Find(files);
        var locatedVersions = ReadLocated(located, name, files);
        // FlatSources lists all C# files and treats nested archives as folders, which gives paths such as 'old.zip/src/Raft.cs'.
        var allCSharp = new FlatSources(files);

        // Two shortcuts avoid reading the files again in the usual upload, which has one solution and no other work. They must apply only
        // if Merge would add nothing: no further version, no second folder and no ungraded file.
        // First shortcut: the upload has no other C# files. The default's files are among those of the upload, so equal counts mean the
        // same files. An upload with subfolders doesn't qualify, because a subfolder may be a backup copy.
        var soleDefault = locatedVersions is [{ IsUnchanged: false } only] && allCSharp.UnreadableArchives.Count == 0 ? only : null;
        bool hasNoOtherFile = allCSharp.Files.Count == soleDefault?.LabFiles.Count && allCSharp.AreInOneFolder;
        if (soleDefault is not null && hasNoOtherFile) return [soleDefault];

        // Second shortcut: the other C# files can't be work, like the course's tests, which FindFolders leaves out. A sole folder with as
        // many files as the default is assumed to be the default.
        var folders = FindFolders(allCSharp);
        bool hasNoOtherWork = folders is [var soleFolder] && soleFolder.Files.Count == soleDefault?.LabFiles.Count;
        if (soleDefault is not null && hasNoOtherWork) return [soleDefault];

        // IsEmpty means that there is certainly no work, so it is set only if the locator has skipped nothing, such as a damaged archive.
        if (locatedVersions.Count == 0 && folders.Count == 0)
            return [NotFound() with { IsEmpty = located.UnreadReasons.Count == 0 }];

        // Files in unsupported formats are worth reporting only if the default sources are missing or are still the skeleton.
        var unsupported = locatedVersions.TrueForAll(version => version.IsUnchanged) ? UnsupportedFilesIn(files) : [];
        var folderVersions = folders.Take(FoldersReadMax).Select(folder => _reader.ReadFolder(folder, name, files, allCSharp)).ToList();
        return Merge(
            locatedVersions.Count > 0 ? locatedVersions : [NotFound()],
            folders,
            folderVersions,
            [.. allCSharp.UnreadableArchives, .. unsupported]);

        SourceVersion NotFound() => new(Place: "") { Refusal = located.ExplainNotFound(name) };
    }

    // Makes versions of what the locator has found. Several different sets of sources are all marked as tied, and none as the default,
    // because a command that is given such an upload refuses to pick one.
    private List<SourceVersion> ReadLocated(LocatedSources located, string name, HandedInFiles files)
    {
        var found = located.Distinct();
        var versions = found.Select(sources => _reader.Read(sources, name, files)).DistinctBy(version => version.Hash).ToList();
        return versions is [var only] ? [only with { IsDefault = true }] : versions.ConvertAll(tied => tied with { IsTied = true });
    }

    private IReadOnlyList<SourceFolder> FindFolders(FlatSources allCSharp) =>
        new SourceFolders(lab.Name, _reader.LabNames, [.. Skeleton.Select(file => Path.GetFileName(file.Path))])
            .GroupFiles(allCSharp.Files);

    // Combines the results of both searches. The folder search usually finds the default sources again. DistinctBy keeps the first of equal
    // versions, so the locator's must come first. An unreadable version has no hash, so its message identifies it.
    private List<SourceVersion> Merge(
        List<SourceVersion> locatedVersions,
        IReadOnlyList<SourceFolder> folders,
        List<SourceVersion> folderVersions,
        List<SourceVersion> unreadable)
    {
        var keysByPath = ContentKeysByPath(folders, folderVersions);
        var all = locatedVersions.Concat(folderVersions.Where(version => !version.IsUnchanged)).Concat(unreadable);
        return
        [
            .. all.DistinctBy(version => version.Refusal ?? version.Hash).Select(version => version with
            {
                HasSeveralFolders = folders.Count > 1,
                UngradedFiles = UngradedFiles(version, folders, keysByPath),
            }),
        ];
    }

    // Lists the files whose work would be lost if this version were graded. Copies of its own files or of the skeleton's don't count. A
    // file that wasn't read has no key, and is always listed.
    private string[] UngradedFiles(SourceVersion version, IReadOnlyList<SourceFolder> folders, Dictionary<string, string> keysByPath)
    {
        var harmlessKeys = version.LabFiles.Select(FormerSkeletons.KeyOf).Concat(_reader.SkeletonKeys).ToHashSet();
        var paths = folders.SelectMany(folder => folder.Files).Select(file => file.Path);
        return [.. paths.Where(path => !harmlessKeys.Contains(keysByPath.GetValueOrDefault(path, "")))];
    }
}
