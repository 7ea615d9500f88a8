using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>The release of the course (a <i>handout</i>) that <c>labs update</c> is about to install, held completely in memory.</summary>
/// <remarks>A handout's <i>manifest</i>, <c>handout.json</c>, lists its files and their hashes. Every listed file is read and verified
/// before the update starts, so a damaged or incomplete download can't leave a repository half updated. Other files are ignored.</remarks>
/// <param name="ManifestContent">The manifest's original bytes. The update installs these bytes, and doesn't serialize the manifest again,
/// because a newer version of Labs may have written members that this version doesn't know.</param>
/// <param name="Contents">The bytes of each file that the manifest lists, by path.</param>
internal sealed record NewHandout(Manifest Manifest, byte[] ManifestContent, IReadOnlyDictionary<string, byte[]> Contents)
{
    /// <summary>The limit on the total size of the files that the manifest lists.</summary>
    public const int BytesMax = 512 * ArchiveLimits.Megabyte;

    /// <summary>Reads a manifest and all the files that it lists, and verifies their hashes.</summary>
    /// <param name="source">The handout's name in messages.</param>
    /// <param name="find">Looks up a file by its path relative to the handout's root, and returns null if there is no such file.</param>
    /// <exception cref="InputException">This is not a handout, or it is incomplete, damaged or too large.</exception>
    public static NewHandout Read(string source, Func<string, SourceEntry?> find, CancellationToken cancel)
    {
        var manifestFile = find(CourseRelease.ManifestName) ?? throw new InputException(
            $"{source} has no {CourseRelease.ManifestName}, so it is not a handout of Labs 1.2.0 or later; name what 'labs handout' has written");
        byte[] manifestContent = Read(source, manifestFile, ManifestFile.BytesMax);
        var manifest = ReadManifest(source, manifestContent);
        var contents = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        int bytesLeft = BytesMax;
        foreach (var entry in manifest.Files)
        {
            cancel.ThrowIfCancellationRequested();
            var file = find(entry.Path) ?? throw new InputException(
                $"{source} lacks {entry.Path}, which its manifest lists; get a complete copy, or tell your instructor");
            byte[] content = contents[entry.Path] = Read(source, file, bytesLeft);
            bytesLeft -= content.Length;
            if (FileContent.Hash(content) != entry.Hash)
                throw new InputException($"{entry.Path} in {source} was changed or damaged after 'labs handout' wrote it; get a new copy, or tell your instructor");
        }

        return new NewHandout(manifest, manifestContent, contents);
    }

    private static Manifest ReadManifest(string source, byte[] content)
    {
        try
        {
            return ManifestFile.Read(content);
        }
        catch (FormatException error)
        {
            throw new InputException($"{CourseRelease.ManifestName} in {source} can't be used: {error.Message}; get a new copy, or tell your instructor");
        }
        catch (NotSupportedException error)
        {
            throw new InputException(
                $"{source} needs a later release of Labs: {error.Message}; put it into a folder NEW, and run 'NEW/lab update NEW --into .'");
        }
    }

    private static byte[] Read(string source, SourceEntry file, int bytesMax)
    {
        string name = $"{PlainText.Line(file.Path)} in {source}";
        if (file.IsLink) throw new InputException($"{name} is a link, which could lead outside the repository; get a handout without links");
        try
        {
            return file.Read(bytesMax) ?? throw new InputException(
                $"{name} is too large: the limits are {ManifestFile.BytesMax / ArchiveLimits.Megabyte} MB for the manifest, and {BytesMax / ArchiveLimits.Megabyte} MB for all files");
        }
        catch (Exception error) when (error is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new InputException($"{name} can't be read: {error.Message}");
        }
    }
}
