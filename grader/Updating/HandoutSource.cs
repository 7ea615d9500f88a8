using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Gets a handout from a folder, an archive or a Git repository.</summary>
internal static partial class HandoutSource
{
    private static readonly ArchiveLimits Limits = new(100_000, 2L * NewHandout.BytesMax, "check that it is the course's handout")
    {
        AllowsAllFiles = true,
    };

    /// <summary>Reads a handout.</summary>
    /// <param name="source">The path or URL, as given by the user.</param>
    /// <param name="branch">The branch or tag of a Git repository; null for its default branch, or for a folder's files.</param>
    /// <exception cref="InputException">The source can't be read, or is not a complete handout.</exception>
    public static NewHandout Read(UserPath source, string? branch, CommandContext context)
    {
        var cancel = context.Cancel;
        string name = PlainText.Line(Credentials().Replace(source.Shown, "://"));
        if (File.Exists(source))
            return branch is null ? FromArchive(source, name, cancel) : throw new InputException($"{name} is not a Git repository; remove --branch");
        bool isFolder = Directory.Exists(source);
        if (isFolder && branch is null && !IsBareRepository(source)) return FromFolder(TopFolder(source), name, cancel);
        if (!isFolder && !GitUrl().IsMatch(source.Shown))
            throw new InputException($"{name} does not exist; name a folder, an archive, or a Git URL that begins with https://, ssh://, file:// or git@");
        if (!isFolder && Archive.IsArchive(source.Shown)) throw new InputException($"{name} is the URL of an archive; download it, and name the file");
        using var clone = new GitClone();
        clone.Fetch(isFolder ? Path.GetFullPath(source) : source.Shown, name, branch, context);
        return FromFolder(clone.Folder, name, cancel);
    }

    private static bool IsBareRepository(string folder) =>
        File.Exists(Path.Combine(folder, "HEAD")) && Directory.Exists(Path.Combine(folder, "objects"));

    // Windows unpacks course.zip to course/course/.
    private static string TopFolder(string folder) =>
        !File.Exists(Path.Combine(folder, CourseRelease.ManifestName))
        && Directory.GetDirectories(folder).Where(inner => Path.GetFileName(inner) != "__MACOSX").ToArray() is [var only]
        && File.Exists(Path.Combine(only, CourseRelease.ManifestName))
            ? only
            : folder;

    private static NewHandout FromFolder(string folder, string name, CancellationToken cancel)
    {
        return NewHandout.Read(name, Find, cancel);

        SourceEntry? Find(string path)
        {
            string? link = HandoutPath.Folders(path).Append(path)
                .FirstOrDefault(part => new FileInfo(Path.Combine(folder, part)).LinkTarget is not null);
            if (link is not null) return new SourceEntry(link, 0, IsLink: true, () => Stream.Null);
            string full = Path.Combine(folder, path);
            return File.Exists(full) ? SourceEntry.OnDisk(full) with { Path = path } : null;
        }
    }

    private static NewHandout FromArchive(string path, string name, CancellationToken cancel)
    {
        using var archive = InputException.OnFileError($"{name} can't be read", () => Open(path));
        if (archive.NameOutside is { } outside)
            throw new InputException($"{name} has the path '{PlainText.Line(outside)}', which leads outside the repository; get another copy of the handout");
        var files = archive.Files.ToLookup(file => file.Path, StringComparer.Ordinal);
        // GitHub puts the repository into a folder.
        var tops = files.Select(same => same.Key).Where(found => Path.GetFileName(found) == CourseRelease.ManifestName)
            .GroupBy(found => found.Count('/')).MinBy(depth => depth.Key)?.ToList() ?? [CourseRelease.ManifestName];
        if (tops.Count > 1) throw new InputException($"{name} contains {tops.Count} handouts; unpack it, and name one of them");
        string top = tops[0][..^CourseRelease.ManifestName.Length];
        return NewHandout.Read(name, inner => files[top + inner].LastOrDefault(), cancel);
    }

    private static Archive Open(string path)
    {
        // The length of a link is not that of its file.
        string target = File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)?.FullName ?? path;
        return Archive.Open(SourceEntry.OnDisk(target), Limits);
    }

    // Other forms make Git run a program, such as ext::, or look like its options.
    [GeneratedRegex(@"^((https?|ssh|git|file)://[^-]|\w[\w.-]*@\w[\w.-]*:[^:])",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GitUrl();

    [GeneratedRegex("(?<=^https?)://[^/]*@", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Credentials();
}
