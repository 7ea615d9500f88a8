using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>The copies of the builds of one lab's suite. A copy never changes, so a command can use it while the next build runs.</summary>
/// <param name="folder">The folder of the copies, such as <c>.labs/suites/raft</c>. Each is named after a hash and the release.</param>
/// <param name="filesIn">Lists the build in a folder; returns null if there is none.</param>
internal sealed class SuiteCopies(string folder, string release, Func<string, SuiteFiles?> filesIn)
{
    private const int HashLength = 16;

    // A command that is still running may use a build that was replaced.
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(2);

    /// <summary>Finds the copy that <see cref="KeepBySources"/> has made; returns null if there is none.</summary>
    public SuiteFiles? FindBySources(string sourcesHash) => filesIn(PathOf(sourcesHash));

    /// <summary>Copies a build that depends only on its sources and on the release, and returns the copy.</summary>
    public SuiteFiles KeepBySources(SuiteFiles files, string sourcesHash) => CopyTo(files, PathOf(sourcesHash));

    /// <summary>Returns a copy of a build that may depend on more than its sources, such as the framework of a clone.</summary>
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
            // The repository may be read-only, so the original has to do.
            return files;
        }
    }

    private string PathOf(string hash) => Path.Combine(folder, $"{hash[..HashLength]}-{release}");

    // The files are copied to another folder first, so that no command sees half of a copy.
    private SuiteFiles CopyTo(SuiteFiles files, string copy)
    {
        var copies = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        var part = copies.CreateSubdirectory(Path.GetRandomFileName());
        foreach (string path in files.Binaries()) File.Copy(path, Path.Combine(part.FullName, Path.GetFileName(path)));
        try
        {
            Folders.Move(part.FullName, copy);
            DeleteOld(copies);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && Directory.Exists(copy))
        {
            // Another command has copied the same build, or still uses an old one.
        }

        return filesIn(copy) ?? throw new InputException($"{copy} is damaged; delete it");
    }

    // The newest of the old copies stays, because it may have been replaced only now.
    private static void DeleteOld(DirectoryInfo copies)
    {
        var old = copies.GetDirectories().Where(copy => DateTime.UtcNow - copy.LastWriteTimeUtc > KeptFor);
        foreach (var copy in old.OrderByDescending(copy => copy.LastWriteTimeUtc).Skip(1)) Folders.Delete(copy.FullName);
    }
}
