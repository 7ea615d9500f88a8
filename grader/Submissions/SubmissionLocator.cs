using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds a lab's sources in a submission, which may be a repository, a part of one, single files, or an archive of
/// these.</summary>
/// <remarks>All commands read submissions through this class. <c>grader/SUBMISSIONS.md</c> describes the accepted forms.
/// <see cref="SourceLayout"/> chooses among the files of one folder or archive; this class also searches the archives in it.</remarks>
/// <param name="labs">The names of the catalog's labs, if they are already known.</param>
internal sealed class SubmissionLocator(LabCatalog catalog, Lab lab, IReadOnlyList<string>? labs = null)
{
    private const int PlacesMax = 100;

    private readonly IReadOnlyList<string> _labs = labs ?? catalog.Labs();

    /// <summary>Whether the sources must be in the lab's own folder, because files outside it belong to the graded lab.</summary>
    public bool NeedsLabFolder { get; init; }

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

    /// <summary>Reads the lab's sources from a folder or an archive.</summary>
    /// <exception cref="InputException">There are no sources, they are ambiguous, or they are too large.</exception>
    public SubmissionSources Read(string path)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (!Path.Exists(full))
            throw new InputException($"there is no file or folder {full}; give --submission a repository, a folder of it or an archive");
        var located = FindOnDisk(full);
        if (located.Found.Count > 0 || SiblingLabFolder(full) is not { } sibling) return located.RequireOne(full);
        return LocatedSources.Combine([located, FindOnDisk(sibling)]).RequireOne(sibling);
    }

    /// <summary>Reads the sources that count: none, one set, or several if the choice is ambiguous.</summary>
    /// <exception cref="InputException">The sources are too large.</exception>
    public LocatedSources Find(HandedInFiles files) => Search(files, new Scope(ArchivePath: "", ArchiveLimits.NestingMax, PlacesMax));

    private LocatedSources FindOnDisk(string path)
    {
        try
        {
            using var files = HandedInFiles.Open(path, catalog.Cancel);
            return Find(files);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InputException($"{path} can't be read: {error.Message}");
        }
    }

    // If 'labs/kv-raft' was submitted, its lower lab is in 'labs/raft'.
    private string? SiblingLabFolder(string folder)
    {
        var prefix = ImpliedPrefix.Of(folder, _labs);
        if (!NeedsLabFolder || prefix.Names is not [var submittedLab, ..] || submittedLab == lab.Name) return null;
        string sibling = prefix.ToDiskPath(folder, [lab.Name]);
        return Directory.Exists(sibling) ? sibling : null;
    }

    private LocatedSources Search(HandedInFiles files, Scope scope)
    {
        var prefix = files.IsFolder ? ImpliedPrefix.Of(files.Place, _labs) : ImpliedPrefix.None;
        var places = new SourceLayout(lab.Name, lab.Owns, _labs).Find(files.Sources, prefix.Names, NeedsLabFolder);
        if (places.Count > scope.PlacesLeft)
            throw new InputException($"the submission has C# files in more than {PlacesMax} separate places; {ArchiveLimits.Submission.Fix}");
        var outsideArchives = places.Count == 0
            ? DescribeOtherFiles(files, scope)
            : new LocatedSources(lab.Name) { Found = [.. places.Select(place => ReadPlace(place, files, prefix, scope))] };
        List<LocatedSources> parts = [outsideArchives, Unread(DescribeLinks(files, scope))];

        // Loose files could be anything, so archives beside them are searched, too.
        bool hasLabOrSourceFolder = places.Any(place => place.Form != SourceForm.Files);
        if (!hasLabOrSourceFolder) parts.AddRange(SearchArchives(files, scope.After(outsideArchives)));
        return LocatedSources.Combine(parts);
    }

    private IEnumerable<LocatedSources> SearchArchives(HandedInFiles files, Scope scope)
    {
        foreach (var archive in files.Archives)
        {
            var located = SearchArchive(files, archive, scope);
            scope = scope.After(located);
            yield return located;
        }
    }

    private LocatedSources SearchArchive(HandedInFiles outer, SourceEntry archive, Scope scope)
    {
        if (scope.NestingLeft <= 0) return Unread([$"{scope.ArchivePath}{archive.Path} is nested in too many archives; submit it directly"]);
        HandedInFiles files;
        try
        {
            files = outer.Inside(archive);
        }
        catch (InputException error)
        {
            return Unread([error.Message]);
        }

        return Search(files, scope.Inside(archive));
    }

    private SubmissionSources ReadPlace(SourcePlace place, HandedInFiles files, ImpliedPrefix prefix, Scope scope)
    {
        string[] folderOfForm = place.Form switch
        {
            SourceForm.LabFolder => [lab.Name],
            SourceForm.SourceFolder => ["src"],
            _ => [],
        };
        return new SubmissionSources(scope.ArchivePath + prefix.ToSubmittedPath([.. place.Folder, .. folderOfForm]), place.Files)
        {
            Root = files.IsFolder ? RootOnDisk(files.Place, place, prefix) : null,
            Links = files.Links,
        };
    }

    // Returns the folder on the disk that has 'raft/src', from which the paths in compiler errors can be opened; null if there is none.
    private string? RootOnDisk(string folder, SourcePlace place, ImpliedPrefix prefix)
    {
        string root = prefix.ToDiskPath(folder, place.Folder);
        return place.Form == SourceForm.LabFolder && Directory.Exists(Path.Combine(root, lab.Name)) ? root : null;
    }

    private LocatedSources DescribeOtherFiles(HandedInFiles files, Scope scope) => new(lab.Name)
    {
        FoldersOfOtherFiles = [.. files.Sources.Select(file => scope.ArchivePath + Path.GetDirectoryName(file.Path)?.Replace('\\', '/'))],
        UnreadReasons = [.. files.All.Select(OtherForms.Describe).OfType<string>().Select(reason => scope.ArchivePath + reason)],
    };

    private static IEnumerable<string> DescribeLinks(HandedInFiles files, Scope scope) =>
        files.Links.Select(link => $"{scope.ArchivePath}{link} is a symbolic link, which is not followed; submit its target");

    private LocatedSources Unread(IEnumerable<string> reasons) => new(lab.Name) { UnreadReasons = [.. reasons] };

    // Where a search is, and what is left of its limits. ArchivePath is "hw.zip/" inside that archive, and empty outside all archives.
    private sealed record Scope(string ArchivePath, int NestingLeft, int PlacesLeft)
    {
        public Scope Inside(SourceEntry archive) => new($"{ArchivePath}{archive.Path}/", NestingLeft - 1, PlacesLeft);

        public Scope After(LocatedSources located) => this with { PlacesLeft = PlacesLeft - located.Found.Count };
    }
}
