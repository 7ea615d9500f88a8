namespace Labs.Grader.Classes;

/// <summary>Finds the level of a download whose entries are the submissions.</summary>
/// <remarks>
/// <para>An <i>export</i> is a set of entries with the names of a learning platform. The first of these rules that applies decides. The
/// first two also apply again to the folders that they look into.</para>
/// <list type="number">
/// <item>Each folder has a part of the class, as in <c>Section A/</c> and <c>Section B/</c>. Their entries are joined.</item>
/// <item>The only folder or archive has the class, as in <c>Downloads/submissions.zip</c>. Its entries are taken.</item>
/// <item>The entries are the submissions.</item>
/// </list>
/// </remarks>
/// <param name="trustedArchive">The path that is known to be the class's. Any other archive may be a student's.</param>
internal sealed class ClassRootFinder(ResultsLayout results, ImportSettings settings, string trustedArchive)
{
    private const int PartsMax = 100;

    private Roster Roster => settings.Roster;

    /// <summary>Lists the submissions in a folder or an archive on the disk. The caller disposes the listing.</summary>
    public EntryListing FindAt(UserPath path) => RootOf(File.Exists(path) ? ListArchive(path) : EntryListing.OfFolder(path, results));

    /// <summary>Whether an entry is itself a download, or a folder with the work of several students.</summary>
    public bool HasClassIn(ClassEntry entry)
    {
        if (entry is not { IsContainer: true, IsLink: false } || Roster.Index.Find(Person.Called(entry.Stem)).Rows.Count > 0)
            return false;
        using var inner = RootInside(entry);
        return inner is not null && (IsExport(inner, canvasAuthorsMin: 2) || CountKnownAuthors(inner) > 1);
    }

    // The result takes over the listing's open archive.
    private EntryListing RootOf(EntryListing listing)
    {
        ClassEntry[] containers = [.. listing.Entries.Where(entry => entry.IsContainer)];
        return JoinParts(listing, containers) ?? Unwrap(listing, containers) ?? listing;
    }

    // Null if the entry can't be listed. It may then be one student's submission, whose report explains the problem.
    private EntryListing? RootInside(ClassEntry entry)
    {
        EntryListing? listing = null;
        try
        {
            listing = List(entry);
            return listing is null ? null : RootOf(listing);
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException)
        {
            listing?.Dispose();
            return null;
        }
    }

    // An archive inside an archive is not opened.
    private EntryListing? List(ClassEntry entry) => entry switch
    {
        { IsFolder: true, Files: { } files } => EntryListing.OfArchiveFolder(files, $"{entry.Path.Full}/"),
        { IsInArchive: true } => null,
        { IsFolder: true } => EntryListing.OfFolder(entry.Path, results),
        _ => ListArchive(entry.Path),
    };

    private EntryListing ListArchive(string path) => path == trustedArchive
        ? EntryListing.OfTrustedArchive(path, settings.Encoding)
        : EntryListing.OfUntrustedArchive(path, settings.Encoding, settings.Cancel);

    // Rule 1; null if it doesn't apply.
    private EntryListing? JoinParts(EntryListing listing, ClassEntry[] containers)
    {
        bool areAllFolders = Array.TrueForAll(containers, entry => entry is { IsFolder: true, IsLink: false });
        if (containers.Length is 0 or > PartsMax || !areAllFolders) return null;

        List<EntryListing> parts = [];
        foreach (var folder in containers)
        {
            if (ListPart(folder, isAlone: containers.Length == 1) is not { } part) return null;
            parts.Add(part);
        }

        if (IsExport(listing, canvasAuthorsMin: 1)) return null;
        var joined = listing.Entries.Except(containers).Concat(parts.SelectMany(part => part.Entries));
        return listing with
        {
            Entries = [.. joined.OrderBy(entry => entry.Name, StringComparer.Ordinal)],
            LeftOut = [.. listing.LeftOut, .. parts.SelectMany(part => part.LeftOut)],
        };
    }

    // Lists a folder if it holds a part of the class; otherwise returns null. It does if it is named after a section and has a known
    // author, or if it has an export. But an only folder must be named after a section; rule 2 handles the others. Other folders are not
    // joined, because that would lose a name such as 'late', which may matter.
    private EntryListing? ListPart(ClassEntry folder, bool isAlone)
    {
        bool isSection = Roster.IsSection(folder.Name);
        if (isAlone && !isSection) return null;

        var part = RootInside(folder);
        if (part is not { ArchivePath: null })
        {
            // A download has only one open archive, so a part can't bring its own.
            part?.Dispose();
            return null;
        }

        return IsExport(part, canvasAuthorsMin: 2) || (isSection && CountKnownAuthors(part) > 0) ? part : null;
    }

    // Rule 2; null if it doesn't apply. An export may be the only archive in a folder, or be inside the extra folder that Windows makes
    // when it unpacks an archive.
    private EntryListing? Unwrap(EntryListing outer, ClassEntry[] containers)
    {
        if (containers is not [{ IsLink: false } wrapper] || IsExport(outer, canvasAuthorsMin: 1)) return null;
        if (RootInside(wrapper) is not { } inner) return null;
        if (!WrapsClass(wrapper, inner))
        {
            inner.Dispose();
            return null;
        }

        var beside = outer.Entries.Where(entry => entry != wrapper)
            .Select(entry => new LeftOut(entry.Name, $"it is not inside {wrapper.Name}") { IsRoutine = !ClassEntry.IsCode(entry.Name) });
        return inner with
        {
            LeftOut = [.. outer.LeftOut, .. beside, .. inner.LeftOut],
            ArchivePath = inner.ArchivePath ?? outer.ArchivePath,
            Reader = inner.Reader ?? outer.Reader,
        };
    }

    // The only folder or archive may also be the submission of the only student who has handed in anything.
    private bool WrapsClass(ClassEntry wrapper, EntryListing inner)
    {
        if (IsExport(inner, canvasAuthorsMin: 2)) return true;
        if (Roster.Knows(wrapper.Stem)) return false;
        if (CountKnownAuthors(inner) > 0) return true;

        // No name helps. The shape alone decides only inside an archive, or for a folder if there is no roster.
        bool mayGoByShape = wrapper.IsInArchive || (wrapper.IsFolder && Roster.Members.Count == 0);
        return mayGoByShape && HasShapeOfClass(inner.Entries);
    }

    // A single submission has sources at the top, or the folders of the course's repository.
    private bool HasShapeOfClass(IReadOnlyList<ClassEntry> entries) =>
        entries.Count(entry => entry.IsContainer) > 1
        && !entries.Any(entry => entry.Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        && !entries.Any(entry => entry is { IsFolder: true, Name: "labs" or "src" or "framework" } || entry.Name == settings.Lab);

    // Counts the students and groups of the roster that have a folder or an archive in the listing.
    private int CountKnownAuthors(EntryListing listing)
    {
        if (Roster.Members.Count == 0) return 0;
        return Platform.Of(listing.Entries, settings).Read(listing.Entries, settings)
            .Where(upload => upload.Entry.IsContainer && upload.Authors.Any(IsKnown))
            .DistinctBy(upload => upload.Key)
            .Count();

        bool IsKnown(Person author) => Roster.Index.Find(author).IsCertain || Roster.Group(author.Label).Count > 0;
    }

    // One name in Canvas's form proves little, because a student's own file can have such a name. So one author is enough to stay at the
    // current level, but two are needed to take an inner folder or archive for the class.
    private bool IsExport(EntryListing listing, int canvasAuthorsMin) => Platform.Of(listing.Entries, settings) switch
    {
        FolderPlatform => false,
        CanvasPlatform canvas => canvas.Read(listing.Entries, settings).DistinctBy(upload => upload.Key).Count() >= canvasAuthorsMin,
        _ => true,
    };
}
