using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Opens what a student has handed in, and finds the sets of sources that may be the work. It compiles nothing.</summary>
/// <remarks>There are two searches. <see cref="SubmissionLocator"/> finds the <i>default</i> sources, which every command reads. But the
/// work may be elsewhere: Ana has left the skeleton in <c>raft/src</c>, and has put her solution into <c>final</c>. So
/// <see cref="SourceFolders"/> finds all folders that may have work. The first ten are read, and each one that differs from the skeleton
/// and from the other versions becomes a version, too.</remarks>
/// <param name="withReference">The lower labs for which the reference solution or a model replaces the submission.</param>
/// <param name="recordedHashes">The hashes of the attempts that the results folder has recorded; null for none.</param>
internal sealed class SourceInspector(
    LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference, IReadOnlyCollection<string>? recordedHashes = null)
{
    // The files of any further folders are only listed, in UngradedFiles.
    private const int FoldersReadMax = 10;

    private readonly SourceVersionReader _reader = new(catalog, lab, withReference) { RecordedHashes = recordedHashes ?? [] };

    /// <summary>The files of the lab's skeleton.</summary>
    public IReadOnlyList<SourceFile> Skeleton => _reader.Skeleton;

    /// <summary>Returns an inspector that recognizes the attempts with some hashes, even if their files had other names.</summary>
    public SourceInspector Knowing(IReadOnlyCollection<string> hashes) => new(catalog, lab, withReference, hashes);

    /// <summary>Lists the different sets of sources: the default ones, then other folders, and last what can't be read.</summary>
    /// <param name="name">The submission's name, for messages.</param>
    /// <returns>At least one version. If there are no sources, it has the reason.</returns>
    public IReadOnlyList<SourceVersion> Inspect(string name, Func<HandedInFiles> open)
    {
        try
        {
            using var files = open();
            string[] paths = [.. files.Sources.Select(file => file.Path)];
            return [.. FindVersions(name, files).Select(version => version with { Paths = GradedPaths.Of(version.Origins, paths) })];
        }
        catch (Exception error) when (SourceVersion.IsErrorOfSubmission(error))
        {
            return [SourceVersion.Unreadable(place: "", name, error)];
        }
    }

    // Files that may have work, but in a form that the grader doesn't read, such as another kind of archive.
    private static List<SourceVersion> OtherFormsIn(HandedInFiles files) =>
    [
        .. from file in files.All
           let description = OtherForms.Describe(file)
           where description is not null
           select new SourceVersion(file.Path) { Refusal = description },
    ];

    // A folder's entries and the files that were read from them are both sorted by path, so they pair up. An unreadable folder has no
    // LabFiles, and so gives no pairs. Two files have the same key if they have the same name and content, apart from line ends.
    private static Dictionary<string, string> KeysByPath(IReadOnlyList<SourceFolder> folders, List<SourceVersion> ofFolders) =>
        folders.Zip(ofFolders, (folder, version) => folder.Files.Zip(version.LabFiles))
            .SelectMany(pairs => pairs)
            .ToDictionary(pair => pair.First.Path, pair => FormerSkeletons.KeyOf(pair.Second));

    private List<SourceVersion> FindVersions(string name, HandedInFiles files)
    {
        var located = new SubmissionLocator(catalog, lab, _reader.LabNames).Find(files);
        var defaults = FindDefaults(located, name, files);
        var flat = new FlatSources(files);

        // Most submissions have one folder with work, and perhaps the course's other folders. Then nothing more is read.
        var soleWork = defaults is [{ IsUnchanged: false } only] && flat.UnreadableArchives.Count == 0 ? only : null;
        bool hasNoOtherFile = flat.Files.Count == soleWork?.LabFiles.Count && flat.AreInOneFolder;
        if (soleWork is not null && hasNoOtherFile) return [soleWork];

        var folders = FindFolders(flat);
        bool hasNoOtherWork = folders is [var soleFolder] && soleFolder.Files.Count == soleWork?.LabFiles.Count;
        if (soleWork is not null && hasNoOtherWork) return [soleWork];

        if (defaults.Count == 0 && folders.Count == 0)
            return [NotFound() with { IsEmpty = located.UnreadReasons.Count == 0 }];

        // Work in another form matters only if the default sources have none.
        var otherForms = defaults.TrueForAll(version => version.IsUnchanged) ? OtherFormsIn(files) : [];
        var ofFolders = folders.Take(FoldersReadMax).Select(folder => _reader.ReadFolder(folder, name, files, flat)).ToList();
        return Merge(defaults.Count > 0 ? defaults : [NotFound()], folders, ofFolders, [.. flat.UnreadableArchives, .. otherForms]);

        SourceVersion NotFound() => new(Place: "") { Refusal = located.ExplainNotFound(name) };
    }

    // If the locator finds several, they are tied. Other commands then refuse the submission, so none is marked as the default.
    private List<SourceVersion> FindDefaults(LocatedSources located, string name, HandedInFiles files)
    {
        var found = located.Distinct();
        var versions = found.Select(sources => _reader.Read(sources, name, files)).DistinctBy(version => version.Hash).ToList();
        return versions is [var only] ? [only with { IsDefault = true }] : versions.ConvertAll(tied => tied with { IsTied = true });
    }

    private IReadOnlyList<SourceFolder> FindFolders(FlatSources flat) =>
        new SourceFolders(lab.Name, _reader.LabNames, [.. Skeleton.Select(file => Path.GetFileName(file.Path))]).Among(flat.Files);

    // The second search usually finds the default sources again. Of equal versions, the first one stays.
    private List<SourceVersion> Merge(
        List<SourceVersion> defaults, IReadOnlyList<SourceFolder> folders, List<SourceVersion> ofFolders, List<SourceVersion> unreadable)
    {
        var keysByPath = KeysByPath(folders, ofFolders);
        var all = defaults.Concat(ofFolders.Where(version => !version.IsUnchanged)).Concat(unreadable);
        return
        [
            .. all.DistinctBy(version => version.Refusal ?? version.Hash).Select(version => version with
            {
                HasSeveralFolders = folders.Count > 1,
                UngradedFiles = UngradedFiles(version, folders, keysByPath),
            }),
        ];
    }

    // A copy of a file that is graded, or of one of the skeleton, loses nothing. A file that wasn't read has no key, and is listed.
    private string[] UngradedFiles(SourceVersion version, IReadOnlyList<SourceFolder> folders, Dictionary<string, string> keysByPath)
    {
        var harmlessKeys = version.LabFiles.Select(FormerSkeletons.KeyOf).Concat(_reader.SkeletonKeys).ToHashSet();
        var paths = folders.SelectMany(folder => folder.Files).Select(file => file.Path);
        return [.. paths.Where(path => !harmlessKeys.Contains(keysByPath.GetValueOrDefault(path, "")))];
    }
}
