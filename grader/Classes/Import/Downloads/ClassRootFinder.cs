namespace Labs.Grader.Classes;

/// <summary>Finds the folder or archive whose entries (its direct children) are the students' submissions, which may lie deeper than the
/// path that the instructor has named.</summary>
/// <remarks>
/// <para>The difficulty is to tell a wrapper around the class from a single student's submission. The best evidence is names from the
/// roster, or an <i>export</i>: entries that are named in the scheme of a learning platform, such as Canvas or Moodle. The shape of the
/// folders is the last resort.</para>
/// <para>The first of these rules that applies decides. Rules 1 and 2 are recursive.</para>
/// <list type="number">
/// <item>If every folder holds a part of the class, as in <c>Section A/</c> and <c>Section B/</c>, join their entries.</item>
/// <item>If the only folder or archive holds the class, as in <c>Downloads/submissions.zip</c>, take its entries.</item>
/// <item>Otherwise, the entries themselves are the submissions.</item>
/// </list>
/// <para>An <see cref="EntryListing"/> may own an open archive, so each listing that has one must be disposed or handed on.</para>
/// </remarks>
/// <param name="results">The folder for the grader's results. It may lie among the submissions, and is left out of the listings.</param>
/// <param name="trustedArchive">The path that is known to be the class's download. Any other archive may be a student's, and is listed only
/// in a sandbox.</param>
internal sealed class ClassRootFinder(ResultsLayout results, ImportSettings settings, string trustedArchive)
{
    // The most folders that rule 1 joins.
    private const int PartsMax = 100;

    private Roster Roster => settings.Roster;

    /// <summary>Lists the submissions in a folder or an archive on the disk. The caller disposes the listing.</summary>
    public EntryListing FindAt(UserPath path) => FindRoot(File.Exists(path) ? ListArchive(path) : EntryListing.OfFolder(path, results));

    /// <summary>Whether an entry that looks like one submission really holds the work of several students. An entry that is named after a
    /// student on the roster never does.</summary>
    public bool HasClassIn(ClassEntry entry)
    {
        if (entry is not { IsContainer: true, IsLink: false }
            || Roster.Index.Find(Person.FromNameOrId(entry.NameWithoutArchiveEnding)).Candidates.Count > 0)
            return false;
        using var inner = FindRootInside(entry);
        return inner is not null && (IsExport(inner, canvasAuthorsMin: 2) || CountKnownAuthors(inner) > 1);
    }

    // Applies the three rules. A container is a folder or an archive. If the listing has an open archive, the result takes ownership of it.
    private EntryListing FindRoot(EntryListing listing)
    {
        ClassEntry[] containers = [.. listing.Entries.Where(entry => entry.IsContainer)];
        return JoinParts(listing, containers) ?? Unwrap(listing, containers) ?? listing;
    }

    // Returns null if the entry can't be listed. That is no error here: the entry may be one student's broken submission, whose report will
    // explain the problem.
    private EntryListing? FindRootInside(ClassEntry entry)
    {
        EntryListing? listing = null;
        try
        {
            listing = List(entry);
            return listing is null ? null : FindRoot(listing);
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException)
        {
            listing?.Dispose();
            return null;
        }
    }

    // Returns null for an archive inside an archive, which is not opened. Only an entry inside an archive has Files.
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
            if (ListPart(folder, isOnlyFolder: containers.Length == 1) is not { } part) return null;
            parts.Add(part);
        }

        // If the names at this level already form an export, the folders are submissions, whatever they contain.
        if (IsExport(listing, canvasAuthorsMin: 1)) return null;
        var joined = listing.Entries.Except(containers).Concat(parts.SelectMany(part => part.Entries));
        return listing with
        {
            Entries = [.. joined.OrderBy(entry => entry.Name, StringComparer.Ordinal)],
            LeftOut = [.. listing.LeftOut, .. parts.SelectMany(part => part.LeftOut)],
        };
    }

    // Lists a folder if it holds a part of the class, and otherwise returns null. A folder is a part in two cases:
    // - It contains an export.
    // - It is named after a section of the roster, and has work of a known student.
    // Other folders are not joined, because that would lose a name such as 'late', which may matter.
    private EntryListing? ListPart(ClassEntry folder, bool isOnlyFolder)
    {
        // A lone folder is left to rule 2, unless it is named after a section.
        bool isSection = Roster.IsSection(folder.Name);
        if (isOnlyFolder && !isSection) return null;

        var part = FindRootInside(folder);
        if (part is not { ArchivePath: null })
        {
            // A download can keep only one archive open, so a part that had to open its own archive can't be joined.
            part?.Dispose();
            return null;
        }

        return IsExport(part, canvasAuthorsMin: 2) || (isSection && CountKnownAuthors(part) > 0) ? part : null;
    }

    // Rule 2; null if it doesn't apply. A typical wrapper is the export's archive, or the extra folder that Windows makes when it unpacks
    // that archive.
    private EntryListing? Unwrap(EntryListing outer, ClassEntry[] containers)
    {
        if (containers is not [{ IsLink: false } wrapper] || IsExport(outer, canvasAuthorsMin: 1)) return null;
        if (FindRootInside(wrapper) is not { } inner) return null;
        if (!WrapsClass(wrapper, inner))
        {
            inner.Dispose();
            return null;
        }

        // Files beside the wrapper are not graded. The instructor is warned only about C# files and archives; the rest is routine.
        var besideWrapper = outer.Entries.Where(entry => entry != wrapper)
            .Select(entry => new LeftOut(entry.Name, $"it is not inside {wrapper.Name}") { IsRoutine = !ClassEntry.IsCode(entry.Name) });
        // At most one of the two listings has opened an archive. The result takes it over.
        return inner with
        {
            LeftOut = [.. outer.LeftOut, .. besideWrapper, .. inner.LeftOut],
            ArchivePath = inner.ArchivePath ?? outer.ArchivePath,
            Reader = inner.Reader ?? outer.Reader,
        };
    }

    // Decides whether a lone folder or archive holds the class. It could also be the submission of the only student who has handed in
    // anything.
    private bool WrapsClass(ClassEntry wrapper, EntryListing inner)
    {
        if (IsExport(inner, canvasAuthorsMin: 2)) return true;
        if (Roster.Knows(wrapper.NameWithoutArchiveEnding)) return false;
        // A name in a platform's scheme that fits a student is evidence even with a doubt. The instructor is then asked about that doubt.
        if (CountKnownAuthors(inner, mayBeDoubtful: IsExport(inner, canvasAuthorsMin: 1)) > 0) return true;

        // No name settles it. Fall back on the shape only if the wrapper is inside an archive, or is a folder and there is no roster.
        bool mayDecideByShape = wrapper.IsInArchive || (wrapper.IsFolder && Roster.Members.Count == 0);
        return mayDecideByShape && HasShapeOfClass(inner.Entries);
    }

    // A class has several folders or archives. A single submission gives itself away by C# files at the top, or by the folders of the
    // course's repository.
    private bool HasShapeOfClass(IReadOnlyList<ClassEntry> entries) =>
        entries.Count(entry => entry.IsContainer) > 1
        && !entries.Any(entry => entry.Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        && !entries.Any(entry => entry is { IsFolder: true, Name: "labs" or "src" or "framework" } || entry.Name == settings.Lab);

    // Counts the students and groups of the roster that have a folder or an archive in the listing.
    private int CountKnownAuthors(EntryListing listing, bool mayBeDoubtful = false)
    {
        if (Roster.Members.Count == 0) return 0;
        // The platform parses each entry's name into an upload with authors. All uploads of one student or group have the same Key.
        return Platform.Detect(listing.Entries, settings).Read(listing.Entries, settings)
            .Where(upload => upload.Entry.IsContainer && upload.Authors.Any(IsKnown))
            .DistinctBy(upload => upload.Key)
            .Count();

        bool IsKnown(Person author) => Roster.MembersOfGroup(author.Label).Count > 0
            || (Roster.Index.Find(author) is { Candidates.Count: > 0 } match && (match.IsCertain || mayBeDoubtful));
    }

    // Whether the entries are named in a learning platform's scheme. Detect returns a FolderPlatform if it recognizes no scheme.
    // A single name in Canvas's form proves little, because a student's own file can look like that. So canvasAuthorsMin is 1 for the
    // decision to stay at the current level, but 2 for the decision to take an inner folder or archive for the class.
    private bool IsExport(EntryListing listing, int canvasAuthorsMin) => Platform.Detect(listing.Entries, settings) switch
    {
        FolderPlatform => false,
        CanvasPlatform canvas => canvas.Read(listing.Entries, settings).DistinctBy(upload => upload.Key).Count() >= canvasAuthorsMin,
        _ => true,
    };
}
