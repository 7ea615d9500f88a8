using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds a lab's sources in a submission, which may be a repository, a part of one, single files, or an archive of
/// these.</summary>
/// <remarks>All commands read submissions through this class. <c>grader/SUBMISSIONS.md</c> describes the accepted forms.</remarks>
/// <param name="catalog">The repository's labs.</param>
/// <param name="lab">The lab whose sources to find.</param>
/// <param name="labs">The names of the catalog's labs, if they are already known.</param>
internal sealed class SubmissionLocator(LabCatalog catalog, Lab lab, IReadOnlyList<string>? labs = null)
{
    private const int PlacesMax = 100;
    private const int ShownMax = 5;

    private readonly IReadOnlyList<string> _labs = labs ?? catalog.Labs();
    private int _places;

    // Other findings, to explain in the error message why there are no sources.
    private readonly List<string> _elsewhere = [];
    private readonly List<string> _unread = [];

    /// <summary>Whether the sources must be in the lab's own folder, because files outside it belong to the graded lab.</summary>
    public bool NeedsLabFolder { get; init; }

    /// <summary>Whether a search has met something that it couldn't look into, such as a damaged archive.</summary>
    public bool HasUnread => _unread.Count > 0;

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
            if (found.Count == 0) return Beside(full) is { } beside ? Read(beside) : throw new InputException(NotFound(full));
            return Distinct(found) is [var only]
                ? only
                : throw new InputException($"{full} has different {Places(found)}; keep only the one that counts");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InputException($"{full} can't be read: {error.Message}");
        }
    }

    /// <summary>Reads the sources that count: none, one set, or several if the choice is ambiguous.</summary>
    /// <exception cref="InputException">The sources are too large.</exception>
    public IReadOnlyList<SubmissionSources> Find(HandedInFiles files) => Find(files, within: "", ArchiveLimits.NestingMax);

    /// <summary>Leaves out exact copies among the sources that were found. If one set is left, it has a note about its copies.</summary>
    public IReadOnlyList<SubmissionSources> Distinct(IReadOnlyList<SubmissionSources> found)
    {
        if (found.Count < 2) return found;
        SubmissionSources[] distinct = [.. found.DistinctBy(sources => SourceHash.Of(sources.Files))];
        return distinct is [var only] ? [only with { Note = $"The submission has the same {Places(found)}." }] : distinct;
    }

    /// <summary>Says why <see cref="Find(HandedInFiles)"/> has found no sources in a submission.</summary>
    public string NotFound(string path)
    {
        string text = $"{path} has no C# files for the lab {lab.Name}";
        string[] elsewhere = [.. _elsewhere.Distinct()];
        if (elsewhere.Length > 0) text += $", only other files in {Shown(elsewhere.Select(folder => folder.Length == 0 ? "its top folder" : folder))}";
        return _unread.Count > 0
            ? $"{text}; {string.Join("; ", _unread.Distinct().Take(ShownMax))}"
            : $"{text}; submit the repository, the folder {lab.Name}/src or a zip archive of it (grader/SUBMISSIONS.md lists all forms)";
    }

    private string Places(IReadOnlyList<SubmissionSources> found) =>
        $"sources of {lab.Name} in {found.Count} places: {Shown(found.Select(sources => sources.Place))}";

    // For 'labs/kv-raft', the lower lab is in 'labs/raft'.
    private string? Beside(string folder)
    {
        if (!NeedsLabFolder || Above(folder) is not { Length: > 0 } above || above[0] == lab.Name) return null;
        string beside = Path.GetFullPath(Path.Combine([folder, .. above.Select(_ => ".."), lab.Name]));
        return Directory.Exists(beside) ? beside : null;
    }

    private List<SubmissionSources> Find(HandedInFiles files, string within, int nestedMax)
    {
        string[] above = files.IsFolder ? Above(files.Place) : [];
        var places = new SourceLayout(lab.Name, lab.Owns, _labs).Find(files.Sources, above, NeedsLabFolder);
        if ((_places += places.Count) > PlacesMax)
            throw new InputException($"the submission has C# files in more than {PlacesMax} separate places; {ArchiveLimits.Submission.Fix}");
        List<SubmissionSources> found =
        [
            .. places.Select(place => new SubmissionSources(within + PathOf(place, above), place.Files)
            {
                Root = files.IsFolder ? Root(files.Place, place, above) : null,
                Links = files.Links,
            }),
        ];
        if (found.Count == 0)
            _elsewhere.AddRange(files.Sources.Select(file => within + Path.GetDirectoryName(file.Path)?.Replace('\\', '/')));
        if (found.Count == 0) _unread.AddRange(files.All.Select(OtherForms.Describe).OfType<string>().Select(form => within + form));
        _unread.AddRange(files.Links.Select(link => $"{within}{link} is a symbolic link, which is not followed; submit its target"));
        // Single files could be anything, so archives beside them are searched, too.
        if (places.Any(place => place.Form != SourceForm.Files)) return found;
        if (nestedMax > 0) found.AddRange(files.Archives.SelectMany(archive => Find(files, archive, within, nestedMax - 1)));
        else _unread.AddRange(files.Archives.Select(archive => $"{within}{archive.Path} is nested in too many archives; submit it directly"));
        return found;
    }

    private List<SubmissionSources> Find(HandedInFiles outer, SourceEntry archive, string within, int nestedMax)
    {
        HandedInFiles files;
        try
        {
            files = outer.Inside(archive);
        }
        catch (InputException error)
        {
            _unread.Add(error.Message);
            return [];
        }

        return Find(files, $"{within}{archive.Path}/", nestedMax);
    }

    // The names of 'labs/raft' and 'labs/raft/src' show which lab they belong to.
    private string[] Above(string folder)
    {
        string name = Path.GetFileName(folder);
        string parent = Path.GetFileName(Path.GetDirectoryName(folder)) ?? "";
        if (_labs.Contains(name)) return [name];
        return SourceLayout.LabFolders.Contains(name) && _labs.Contains(parent) ? [parent, name] : [];
    }

    private string PathOf(SourcePlace place, string[] above)
    {
        string[] form = place.Form switch
        {
            SourceForm.LabFolder => [lab.Name],
            SourceForm.SourceFolder => ["src"],
            _ => [],
        };
        return string.Join('/', place.Folder.Concat(form).Skip(above.Length));
    }

    // Compiler errors contain paths in the lab's layout. If the folder has this layout, they become clickable paths.
    private string? Root(string folder, SourcePlace place, string[] above)
    {
        string root = Path.GetFullPath(Path.Combine([folder, .. above.Select(_ => ".."), .. place.Folder]));
        return place.Form == SourceForm.LabFolder && Directory.Exists(Path.Combine(root, lab.Name)) ? root : null;
    }

    private static string Shown(IEnumerable<string> places)
    {
        string[] all = [.. places.Select(place => PlainText.Line(place))];
        string more = all.Length > ShownMax ? $" and {all.Length - ShownMax} more" : "";
        return string.Join(", ", all.Take(ShownMax)) + more;
    }
}
