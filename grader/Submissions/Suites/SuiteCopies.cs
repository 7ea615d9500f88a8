using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>Keeps immutable copies of the builds of one lab's test suite, so that a command can use a build while another command rebuilds
/// the suite.</summary>
/// <remarks>Each copy is a folder named after a hash and the release of Labs. The hash is either that of the sources, so that the copy can
/// be found again without building, or that of the built assemblies.</remarks>
/// <param name="folder">The folder that holds the copies, such as <c>.labs/suites/raft</c>.</param>
/// <param name="release">The version of Labs with which the suite is built.</param>
/// <param name="filesIn">Lists the files of the build in a folder; returns null if the folder has no build.</param>
internal sealed class SuiteCopies(string folder, string release, Func<string, SuiteFiles?> filesIn)
{
    private const int HashLength = 16;

    // Copies are not deleted as soon as they are superseded, because a command that is still running may be using them.
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(2);

    /// <summary>Finds the copy that <see cref="KeepBySources"/> has made; returns null if there is none.</summary>
    public SuiteFiles? FindBySources(string sourcesHash) => filesIn(PathOf(sourcesHash));

    /// <summary>Copies a build that depends only on its sources and on the release, and returns the copy.</summary>
    public SuiteFiles KeepBySources(SuiteFiles files, string sourcesHash) => CopyTo(files, PathOf(sourcesHash));

    /// <summary>Finds or makes a copy of a build that may depend on more than its sources, such as on the framework in a clone of
    /// Labs.</summary>
    /// <remarks>If the copy can't be written, this returns the original files.</remarks>
    public SuiteFiles KeepByAssemblies(SuiteFiles files)
    {
        byte[] hashes = [.. files.Contracts.Prepend(files.Assembly).SelectMany(path => SHA256.HashData(File.ReadAllBytes(path)))];
        string copy = PathOf(Convert.ToHexStringLower(SHA256.HashData(hashes)));
        try
        {
            return filesIn(copy) ?? CopyTo(files, copy);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The repository may be read-only.
            return files;
        }
    }

    private string PathOf(string hash) => Path.Combine(folder, $"{hash[..HashLength]}-{release}");

    // Fills a temporary folder and then renames it, so that no other command sees an incomplete copy.
    private SuiteFiles CopyTo(SuiteFiles files, string copy)
    {
        var copies = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        var temporary = copies.CreateSubdirectory(Path.GetRandomFileName());
        foreach (string path in files.Binaries()) File.Copy(path, Path.Combine(temporary.FullName, Path.GetFileName(path)));
        try
        {
            Folders.Move(temporary.FullName, copy);
            DeleteOld(copies);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && Directory.Exists(copy))
        {
            // The copy exists, so the error is harmless: either another command made the same copy first, or an old copy is still in use
            // and can't be deleted.
        }

        return filesIn(copy) ?? throw new InputException($"{copy} is damaged; delete it");
    }

    // A copy's time tells when it was made, not when it was last used. The newest of the old copies may have been the current build until
    // just now, so it is kept.
    private static void DeleteOld(DirectoryInfo copies)
    {
        var old = copies.GetDirectories().Where(copy => DateTime.UtcNow - copy.LastWriteTimeUtc > KeptFor);
        foreach (var copy in old.OrderByDescending(copy => copy.LastWriteTimeUtc).Skip(1)) Folders.Delete(copy.FullName);
    }
}
