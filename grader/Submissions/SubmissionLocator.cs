using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds and reads a lab's sources in a submission, however the student has packed them: as a repository, a part of a repository,
/// loose files, or an archive of any of these.</summary>
/// <remarks>
/// <para>The search is recursive. <see cref="HandedInFiles"/> lists one folder or archive, and <see cref="SourceLayout"/> picks the
/// <i>places</i> in that listing, which are the folders that best qualify as the lab's sources. If there is no place, or there are only
/// loose files, the search descends into the archives in the listing. Finding different sources in several places is an ambiguity, which
/// <see cref="Read"/> refuses.</para>
/// <para>All commands read submissions through this class, so that they agree on which files count. <c>grader/SUBMISSIONS.md</c> describes
/// the rules to students, and must be kept in line with them.</para>
/// </remarks>
/// <param name="labs">The names of all labs, if the caller already has them; null to ask the catalog.</param>
internal sealed class SubmissionLocator(LabCatalog catalog, Lab lab, IReadOnlyList<string>? labs = null)
{
    // Applies to the whole submission, including its archives. It bounds the work, because the files of every place are read into memory.
    private const int PlacesMax = 100;

    private readonly IReadOnlyList<string> _labs = labs ?? catalog.Labs();

    /// <summary>Whether to accept only sources in a folder with the lab's name, such as <c>raft/src</c>.</summary>
    /// <remarks>Set this when looking for a lab that the graded lab builds on. A bare <c>src</c> or loose files belong to the graded
    /// lab.</remarks>
    public bool NeedsLabFolder { get; init; }

    /// <summary>Reads the reference solution of a lab.</summary>
    /// <exception cref="InputException">There is no reference solution, as in a student's repository.</exception>
    public static SubmissionSources ReadSolution(LabCatalog catalog, Lab lab) =>
        new SubmissionLocator(catalog, lab).Read(Path.Combine(catalog.SolutionsFolder, lab.Name));

    /// <summary>Reads a lab's skeleton (its starter code) from the <c>src</c> folder of the course's lab; empty if that folder has no C#
    /// files.</summary>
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

    /// <summary>Searches files that are already listed. Unlike <see cref="Read"/>, this leaves missing or ambiguous sources to the
    /// caller.</summary>
    /// <exception cref="InputException">The sources are too large, or are in too many places.</exception>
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

    // If the user submits 'labs/kv-raft', then raft, which kv-raft builds on, is outside the submission, in 'labs/raft'. Returns that
    // sibling folder; null if it doesn't exist or this is not such a search.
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
        List<LocatedSources> parts = [outsideArchives, NotSearched(DescribeLinks(files, scope))];

        // A lab's folder or a 'src' folder settles the search. Loose C# files could be anything, so archives beside them are searched, too.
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

    // An archive that can't be opened doesn't end the search, because the sources may be elsewhere. Its error is kept as an explanation.
    private LocatedSources SearchArchive(HandedInFiles outer, SourceEntry archive, Scope scope)
    {
        if (scope.NestingLeft <= 0)
            return NotSearched([$"{scope.ArchivePath}{archive.Path} is nested in too many archives; submit it directly"]);
        HandedInFiles files;
        try
        {
            files = outer.OpenNested(archive);
        }
        catch (InputException error)
        {
            return NotSearched([error.Message]);
        }

        return Search(files, scope.Inside(archive));
    }

    private SubmissionSources ReadPlace(SourcePlace place, HandedInFiles files, ImpliedPrefix prefix, Scope scope)
    {
        // place.Folder stops above the lab's folder or 'src'. Messages should name that folder, too.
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

    // Returns the folder on disk that contains 'raft/src', against which the paths in compile errors can be resolved; null if there is
    // none.
    private string? RootOnDisk(string folder, SourcePlace place, ImpliedPrefix prefix)
    {
        string root = prefix.ToDiskPath(folder, place.Folder);
        return place.Form == SourceForm.LabFolder && Directory.Exists(Path.Combine(root, lab.Name)) ? root : null;
    }

    // Collects what a listing contains instead of the lab's sources, for the error message.
    private LocatedSources DescribeOtherFiles(HandedInFiles files, Scope scope) => new(lab.Name)
    {
        FoldersOfOtherFiles = [.. files.Sources.Select(file => scope.ArchivePath + Path.GetDirectoryName(file.Path)?.Replace('\\', '/'))],
        UnreadReasons = [.. files.All.Select(UnsupportedFormats.Describe).OfType<string>().Select(reason => scope.ArchivePath + reason)],
    };

    private static IEnumerable<string> DescribeLinks(HandedInFiles files, Scope scope) =>
        files.Links.Select(link => $"{scope.ArchivePath}{link} is a symbolic link, which is not followed; submit its target");

    private LocatedSources NotSearched(IEnumerable<string> reasons) => new(lab.Name) { UnreadReasons = [.. reasons] };

    // The position of the search, and what is left of its limits. ArchivePath is the prefix for paths in messages: "hw.zip/" inside that
    // archive, and empty outside all archives.
    private sealed record Scope(string ArchivePath, int NestingLeft, int PlacesLeft)
    {
        public Scope Inside(SourceEntry archive) => new($"{ArchivePath}{archive.Path}/", NestingLeft - 1, PlacesLeft);

        public Scope After(LocatedSources located) => this with { PlacesLeft = PlacesLeft - located.Found.Count };
    }
}
