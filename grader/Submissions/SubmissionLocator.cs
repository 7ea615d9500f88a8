using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds a lab's sources in a submission, which may be a repository, a part of one, single files, or an archive of
/// these.</summary>
/// <remarks>All commands read submissions through this class. <c>grader/SUBMISSIONS.md</c> describes the accepted forms.
/// <see cref="SourceLayout"/> chooses among the files of one folder or archive; this class also searches the archives in it. Use one
/// instance for one submission: it counts the places that it finds, and collects the reasons for <see cref="NotFound"/>.</remarks>
/// <param name="labs">The names of the catalog's labs, if they are already known.</param>
internal sealed class SubmissionLocator(LabCatalog catalog, Lab lab, IReadOnlyList<string>? labs = null)
{
    private const int PlacesMax = 100;
    private const int ShownMax = 5;

    private readonly IReadOnlyList<string> _labs = labs ?? catalog.Labs();
    private int _placeCount;

    // Other findings, to explain in the error message why there are no sources.
    private readonly List<string> _foldersOfOtherFiles = [];
    private readonly List<string> _unreadReasons = [];

    /// <summary>Whether the sources must be in the lab's own folder, because files outside it belong to the graded lab.</summary>
    public bool NeedsLabFolder { get; init; }

    /// <summary>Whether a search has met something that it couldn't look into, such as a damaged archive.</summary>
    public bool HasUnread => _unreadReasons.Count > 0;

    /// <summary>Reads the reference solution of a lab.</summary>
    /// <exception cref="InputException">There is no reference solution, as in a student's repository.</exception>
    public static SubmissionSources ReadSolution(LabCatalog catalog, Lab lab) =>
        new SubmissionLocator(catalog, lab).Read(Path.Combine(catalog.SolutionsFolder, lab.Name));

    /// <summary>Reads the original skeleton of a lab from this repository; returns none if there is none.</summary>
    public static IReadOnlyList<SourceFile> ReadSkeleton(LabCatalog catalog, Lab lab)
    {
        string folder = Path.Combine(catalog.LabsFolder, lab.Name, "src");
        bool exists = Folders.FilesIn(folder, "*.cs").Length > 0;
        return exists ? new SubmissionLocator(catalog, lab).Read(folder).Files : [];
    }

    /// <summary>Reads the lab's sources.</summary>
    /// <param name="path">The submitted folder or archive.</param>
    /// <exception cref="InputException">There are no sources, they are ambiguous, or they are too large.</exception>
    public SubmissionSources Read(string path)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (!Path.Exists(full))
            throw new InputException($"there is no file or folder {full}; give --submission a repository, a folder of it or an archive");
        try
        {
            using var files = HandedInFiles.Open(full, catalog.Cancel);
            var found = Find(files);
            if (found.Count == 0) return Read(SiblingLabFolder(full) ?? throw new InputException(NotFound(full)));
            return Distinct(found) is [var only]
                ? only
                : throw new InputException($"{full} has different {DescribePlaces(found)}; keep only the one that counts");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InputException($"{full} can't be read: {error.Message}");
        }
    }

    /// <summary>Reads the sources that count: none, one set, or several if the choice is ambiguous.</summary>
    /// <exception cref="InputException">The sources are too large.</exception>
    public IReadOnlyList<SubmissionSources> Find(HandedInFiles files) => Search(files, archivePath: "", ArchiveLimits.NestingMax);

    /// <summary>Leaves out exact copies among the sources that were found. If one set is left, it has a note about its copies.</summary>
    public IReadOnlyList<SubmissionSources> Distinct(IReadOnlyList<SubmissionSources> found)
    {
        if (found.Count < 2) return found;
        SubmissionSources[] distinct = [.. found.DistinctBy(sources => SourceHash.Of(sources.Files))];
        return distinct is [var only] ? [only with { Note = $"The submission has the same {DescribePlaces(found)}." }] : distinct;
    }

    /// <summary>Says why <see cref="Find(HandedInFiles)"/> has found no sources in a submission.</summary>
    public string NotFound(string path)
    {
        string text = $"{path} has no C# files for the lab {lab.Name}";
        string[] elsewhere = [.. _foldersOfOtherFiles.Distinct()];
        if (elsewhere.Length > 0) text += $", only other files in {ShortList(elsewhere.Select(folder => folder.Length == 0 ? "its top folder" : folder))}";
        return _unreadReasons.Count > 0
            ? $"{text}; {string.Join("; ", _unreadReasons.Distinct().Take(ShownMax))}"
            : $"{text}; submit the repository, the folder {lab.Name}/src or a zip archive of it (grader/SUBMISSIONS.md lists all forms)";
    }

    private string DescribePlaces(IReadOnlyList<SubmissionSources> found) =>
        $"sources of {lab.Name} in {found.Count} places: {ShortList(found.Select(sources => sources.Place))}";

    // If 'labs/kv-raft' was submitted, its lower lab is in 'labs/raft'.
    private string? SiblingLabFolder(string folder)
    {
        if (!NeedsLabFolder || ImpliedPrefix(folder) is not [var submittedLab, ..] prefix || submittedLab == lab.Name) return null;
        string sibling = PathFromPrefixStart(folder, prefix, [lab.Name]);
        return Directory.Exists(sibling) ? sibling : null;
    }

    // 'archivePath' leads from the submission to these files, such as "hw.zip/". It is empty for the submission's own files.
    private List<SubmissionSources> Search(HandedInFiles files, string archivePath, int nestingLeft)
    {
        string[] prefix = files.IsFolder ? ImpliedPrefix(files.Place) : [];
        var places = new SourceLayout(lab.Name, lab.Owns, _labs).Find(files.Sources, prefix, NeedsLabFolder);
        _placeCount += places.Count;
        if (_placeCount > PlacesMax)
            throw new InputException($"the submission has C# files in more than {PlacesMax} separate places; {ArchiveLimits.Submission.Fix}");
        List<SubmissionSources> found =
        [
            .. places.Select(place => new SubmissionSources(archivePath + ShownPath(place, prefix), place.Files)
            {
                Root = files.IsFolder ? RootOnDisk(files.Place, place, prefix) : null,
                Links = files.Links,
            }),
        ];
        if (found.Count == 0) NoteOtherFiles(files, archivePath);
        NoteUnread(archivePath, files.Links.Select(link => $"{link} is a symbolic link, which is not followed; submit its target"));

        // Loose files could be anything, so archives beside them are searched, too.
        bool hasLabOrSourceFolder = places.Any(place => place.Form != SourceForm.Files);
        if (hasLabOrSourceFolder) return found;
        if (nestingLeft > 0) found.AddRange(files.Archives.SelectMany(inner => SearchArchive(files, inner, archivePath, nestingLeft - 1)));
        else NoteUnread(archivePath, files.Archives.Select(inner => $"{inner.Path} is nested in too many archives; submit it directly"));
        return found;
    }

    private List<SubmissionSources> SearchArchive(HandedInFiles outer, SourceEntry archive, string outerPath, int nestingLeft)
    {
        HandedInFiles files;
        try
        {
            files = outer.Inside(archive);
        }
        catch (InputException error)
        {
            _unreadReasons.Add(error.Message);
            return [];
        }

        return Search(files, $"{outerPath}{archive.Path}/", nestingLeft);
    }

    private void NoteOtherFiles(HandedInFiles files, string archivePath)
    {
        _foldersOfOtherFiles.AddRange(files.Sources.Select(file => archivePath + Path.GetDirectoryName(file.Path)?.Replace('\\', '/')));
        NoteUnread(archivePath, files.All.Select(OtherForms.Describe).OfType<string>());
    }

    // Each reason begins with a file's path.
    private void NoteUnread(string archivePath, IEnumerable<string> reasons) =>
        _unreadReasons.AddRange(reasons.Select(reason => archivePath + reason));

    // The paths in a submitted folder lack that folder's own name, which may show the lab. So they are read as if they began with the
    // prefix ["raft"] for the folder 'labs/raft', or ["raft", "src"] for 'labs/raft/src'. A place's Folder is part of such a longer path.
    private string[] ImpliedPrefix(string folder)
    {
        string name = Path.GetFileName(folder);
        string parent = Path.GetFileName(Path.GetDirectoryName(folder)) ?? "";
        if (_labs.Contains(name)) return [name];
        return SourceLayout.LabFolders.Contains(name) && _labs.Contains(parent) ? [parent, name] : [];
    }

    // The path of a place in the submitted folder or archive: 'labs/raft' in a whole repository, and empty if 'labs/raft' was submitted.
    private string ShownPath(SourcePlace place, string[] prefix)
    {
        string[] folderOfForm = place.Form switch
        {
            SourceForm.LabFolder => [lab.Name],
            SourceForm.SourceFolder => ["src"],
            _ => [],
        };
        return string.Join('/', place.Folder.Concat(folderOfForm).Skip(prefix.Length));
    }

    // Returns the folder on the disk that has 'raft/src', from which the paths in compiler errors can be opened; null if there is none.
    private string? RootOnDisk(string folder, SourcePlace place, string[] prefix)
    {
        string root = PathFromPrefixStart(folder, prefix, place.Folder);
        return place.Form == SourceForm.LabFolder && Directory.Exists(Path.Combine(root, lab.Name)) ? root : null;
    }

    // Goes up one folder for each name of the prefix, and then down the names. From 'labs/kv-raft/src', whose prefix is
    // ["kv-raft", "src"], the names ["raft"] lead to 'labs/raft'.
    private static string PathFromPrefixStart(string folder, string[] prefix, IEnumerable<string> names) =>
        Path.GetFullPath(Path.Combine([folder, .. prefix.Select(_ => ".."), .. names]));

    private static string ShortList(IEnumerable<string> places)
    {
        string[] all = [.. places.Select(place => PlainText.Line(place))];
        string more = all.Length > ShownMax ? $" and {all.Length - ShownMax} more" : "";
        return string.Join(", ", all.Take(ShownMax)) + more;
    }
}
