using System.Text.RegularExpressions;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Reads the SOURCE argument of <c>labs update</c>: a folder, an archive or a Git repository with a new release of the course (a
/// <i>handout</i>).</summary>
/// <remarks>Each kind of source is reduced to a function that looks up a file by its path. <see cref="NewHandout"/> uses that function to
/// load and verify the files that are listed in the <i>manifest</i>, the <c>handout.json</c> in the handout's root. The source is not
/// trusted, so symbolic links inside it are refused, and only known forms of URL are passed to Git.</remarks>
internal static partial class HandoutSource
{
    // UnpackedBytesMax also counts files that the manifest doesn't list, so keep it above NewHandout's limit for the listed files.
    // Without AllowsAllFiles, only C# files and nested archives would be sure to be readable.
    private static readonly ArchiveLimits Limits = new(
        EntriesMax: 100_000, UnpackedBytesMax: 2L * NewHandout.BytesMax, Fix: "check that it is the course's handout")
    {
        AllowsAllFiles = true,
    };

    /// <summary>Reads a whole handout into memory.</summary>
    /// <param name="source">The path or URL. Its <c>Shown</c> is the text as typed, and its implicit conversion to a string gives an
    /// absolute path, which is meaningless for a URL.</param>
    /// <param name="branch">The branch or tag to clone. If it is null, a URL or a bare repository is cloned at its default branch, and any
    /// other folder is read as it is on disk.</param>
    /// <exception cref="InputException">The source can't be read, or is not a complete handout.</exception>
    public static NewHandout Read(UserPath source, string? branch, CommandContext context)
    {
        var cancel = context.Cancel;
        // Messages must not reveal a password or token in the URL.
        string name = PlainText.Line(Credentials().Replace(source.Shown, "://"));
        if (File.Exists(source))
            return branch is null ? FromArchive(source, name, cancel) : throw new InputException($"{name} is not a Git repository; remove --branch");
        bool isFolder = Directory.Exists(source);
        if (isFolder && branch is null && !IsBareRepository(source)) return FromFolder(FindHandoutRoot(source), name, cancel);
        if (!isFolder && !GitUrl().IsMatch(source.Shown))
            throw new InputException($"{name} does not exist; name a folder, an archive, or a Git URL that begins with https://, ssh://, file:// or git@");
        if (!isFolder && Archive.IsArchive(source.Shown)) throw new InputException($"{name} is the URL of an archive; download it, and name the file");
        using var clone = new GitClone();
        clone.Fetch(isFolder ? Path.GetFullPath(source) : source.Shown, name, branch, context);
        return FromFolder(clone.Folder, name, cancel);
    }

    private static bool IsBareRepository(string folder) =>
        File.Exists(Path.Combine(folder, "HEAD")) && Directory.Exists(Path.Combine(folder, "objects"));

    // The handout is usually the folder itself, but may be its only subfolder, because Windows unpacks course.zip to course/course/.
    // __MACOSX holds the metadata that macOS adds to zip files, and doesn't count.
    private static string FindHandoutRoot(string folder) =>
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
            // If the file or a folder above it is a symbolic link, return the link, which NewHandout refuses.
            string? link = HandoutPath.Folders(path).Append(path)
                .FirstOrDefault(part => new FileInfo(Path.Combine(folder, part)).LinkTarget is not null);
            if (link is not null) return new SourceEntry(link, Length: 0, IsLink: true, () => Stream.Null);
            string full = Path.Combine(folder, path);
            return File.Exists(full) ? SourceEntry.OnDisk(full) with { Path = path } : null;
        }
    }

    private static NewHandout FromArchive(string path, string name, CancellationToken cancel)
    {
        using var archive = InputException.WrapFileErrors($"{name} can't be read", () => Open(path));
        if (archive.FirstUnsafeName is { } outside)
            throw new InputException($"{name} has the path '{PlainText.Line(outside)}', which leads outside the repository; get another copy of the handout");
        var files = archive.Files.ToLookup(file => file.Path, StringComparer.Ordinal);
        // The handout may be in a subfolder, as in GitHub's downloads, so its root is the folder of the least deeply nested manifest. If
        // there is no manifest, assume the archive's root, and let NewHandout report the missing file.
        var outermostManifests = files.Select(samePath => samePath.Key)
            .Where(found => Path.GetFileName(found) == CourseRelease.ManifestName)
            .GroupBy(found => found.Count('/')).MinBy(depth => depth.Key)?.ToList() ?? [CourseRelease.ManifestName];
        if (outermostManifests.Count > 1)
            throw new InputException($"{name} contains {outermostManifests.Count} handouts; unpack it, and name one of them");
        string rootPrefix = outermostManifests[0][..^CourseRelease.ManifestName.Length];
        return NewHandout.Read(name, inner => files[rootPrefix + inner].LastOrDefault(), cancel);
    }

    private static Archive Open(string path)
    {
        // The archive itself may be a symbolic link. Resolve it, because SourceEntry would otherwise record the size of the link.
        string target = File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)?.FullName ?? path;
        return Archive.Open(SourceEntry.OnDisk(target), Limits);
    }

    // Accepts SCHEME://HOST... and USER@HOST:PATH. This is an allowlist, because other forms can make Git run a program, as ext::COMMAND
    // does, or begin with a dash and be taken for an option.
    [GeneratedRegex(@"^((https?|ssh|git|file)://[^-]|\w[\w.-]*@\w[\w.-]*:[^:])",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GitUrl();

    // Matches the "://user:password@" of an HTTP or HTTPS URL.
    [GeneratedRegex("(?<=^https?)://[^/]*@", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Credentials();
}
