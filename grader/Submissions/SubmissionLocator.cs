using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds and reads a lab's sources in a submission, however the student has packed them: as a repository, a part of a repository,
/// loose files, or an archive of any of these.</summary>
/// <remarks>
/// <para>A <i>place</i> is a folder that holds the lab's sources in one of three <i>forms</i>: the lab's folder (<c>raft/src/Raft.cs</c>),
/// a bare source folder (<c>src/Raft.cs</c>), or loose files (<c>Raft.cs</c>). <see cref="HandedInFiles"/> lists one folder or archive, and
/// <see cref="SourceLayout"/> picks the best places in that listing. If there is no place, or there are only loose files, the search
/// recurses into the archives in the listing. <see cref="Read"/> refuses a submission whose places have different sources.</para>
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
        // RequireOne throws if there are no sources, or if the places differ.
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

    // kv-raft builds on raft. If the user submits just 'labs/kv-raft', the search for raft must look outside it, in 'labs/raft'. Returns
    // that sibling folder; null if it doesn't exist, if the search is for the graded lab, or if the submitted folder is not another lab's.
    private string? SiblingLabFolder(string folder)
    {
        // Names is ["kv-raft"] for 'labs/kv-raft', ["kv-raft", "src"] for its 'src', and empty for a folder that is not a lab's.
        var prefix = ImpliedPrefix.Of(folder, _labs);
        if (!NeedsLabFolder || prefix.Names is not [var submittedLab, ..] || submittedLab == lab.Name) return null;
        string sibling = prefix.ToDiskPath(folder, [lab.Name]);
        return Directory.Exists(sibling) ? sibling : null;
    }

    private LocatedSources Search(HandedInFiles files, Scope scope)
    {
        // If the submitted folder is 'labs/raft/src', its files are listed as just 'Raft.cs'. The prefix restores the 'raft/src' by which
        // the layout recognizes them. lab.Owns has the glob patterns of the files that the student writes.
        var prefix = files.IsFolder ? ImpliedPrefix.Of(files.Place, _labs) : ImpliedPrefix.None;
        var places = new SourceLayout(lab.Name, lab.Owns, _labs).Find(files.Sources, prefix.Names, NeedsLabFolder);
        if (places.Count > scope.PlacesLeft)
            throw new InputException($"the submission has C# files in more than {PlacesMax} separate places; {ArchiveLimits.Submission.Fix}");
        var inThisListing = places.Count == 0
            ? DescribeOtherFiles(files, scope)
            : new LocatedSources(lab.Name) { Found = [.. places.Select(place => ReadPlace(place, files, prefix, scope))] };
        List<LocatedSources> parts = [inThisListing, NotSearched(DescribeLinks(files, scope))];

        // A lab's folder or a 'src' folder settles the search. Loose C# files could be anything, so archives beside them are searched, too.
        bool hasLabOrSourceFolder = places.Any(place => place.Form != SourceForm.Files);
        if (!hasLabOrSourceFolder) parts.AddRange(SearchArchives(files, scope.After(inThisListing)));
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
        // For 'hw/raft/src/Raft.cs' and for 'hw/src/Raft.cs', place.Folder is just 'hw'. Messages should say 'hw/raft' or 'hw/src'.
        string[] folderOfForm = place.Form switch
        {
            SourceForm.LabFolder => [lab.Name],
            SourceForm.SourceFolder => ["src"],
            _ => [],
        };
        // The constructor reads the files into memory, and throws if they are too large. ToSubmittedPath removes the prefix again.
        return new SubmissionSources(scope.ArchivePath + prefix.ToSubmittedPath([.. place.Folder, .. folderOfForm]), place.Files)
        {
            Root = files.IsFolder ? RootOnDisk(files.Place, place, prefix) : null,
            Links = files.Links,
        };
    }

    // Returns the folder on disk that contains 'raft/src', or null if there is none. Paths in compile errors are relative to that folder.
    private string? RootOnDisk(string folder, SourcePlace place, ImpliedPrefix prefix)
    {
        string root = prefix.ToDiskPath(folder, place.Folder);
        return place.Form == SourceForm.LabFolder && Directory.Exists(Path.Combine(root, lab.Name)) ? root : null;
    }

    // Collects what a listing contains instead of the lab's sources, for the error message: the folders with other C# files, and advice on
    // files that may hold the work in an unsupported format, such as a Git bundle.
    private LocatedSources DescribeOtherFiles(HandedInFiles files, Scope scope) => new(lab.Name)
    {
        FoldersOfOtherFiles = [.. files.Sources.Select(file => scope.ArchivePath + Path.GetDirectoryName(file.Path)?.Replace('\\', '/'))],
        UnreadReasons = [.. files.All.Select(UnsupportedFormats.Describe).OfType<string>().Select(reason => scope.ArchivePath + reason)],
    };

    private static IEnumerable<string> DescribeLinks(HandedInFiles files, Scope scope) =>
        files.Links.Select(link => $"{scope.ArchivePath}{link} is a symbolic link, which is not followed; submit its target");

    private LocatedSources NotSearched(IEnumerable<string> reasons) => new(lab.Name) { UnreadReasons = [.. reasons] };

    // The position of the search, and what is left of its limits. ArchivePath goes before each path in a message. It is "hw.zip/" inside a
    // nested archive of that name, and empty at the top. NestingLeft is how many more levels of archives may be opened.
    private sealed record Scope(string ArchivePath, int NestingLeft, int PlacesLeft)
    {
        public Scope Inside(SourceEntry archive) => new($"{ArchivePath}{archive.Path}/", NestingLeft - 1, PlacesLeft);

        public Scope After(LocatedSources located) => this with { PlacesLeft = PlacesLeft - located.Found.Count };
    }
}
