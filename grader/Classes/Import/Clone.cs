using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Finds the current commit of a student's clone, and the time at which its sources first existed.</summary>
internal static class Clone
{
    // More than Git's index of a large repository.
    private const int ScratchBytes = 4 * 1024 * 1024;

    /// <summary>Finds the current commit.</summary>
    /// <param name="folder">The clone, which has a folder or a file <c>.git</c>.</param>
    /// <param name="paths">The paths in it whose C# files are graded.</param>
    /// <param name="files">The files that are graded, which have a time only if they are committed.</param>
    public static CloneState HeadOf(string folder, GradedPaths paths, IReadOnlyList<SourceFile> files)
    {
        var unread = new CloneState(null, null) { Note = "Git is not installed or can't read the clone, so its time is unknown." };
        return Read(folder, unread, git => StateOf(git, paths.Pathspecs(), files));
    }

    /// <summary>Reads something from a clone.</summary>
    /// <param name="folder">The clone.</param>
    /// <param name="unread">The answer if Git can't read it.</param>
    /// <param name="read">The work.</param>
    /// <exception cref="GraderException">The folder for temporary files is full.</exception>
    public static T Read<T>(string folder, T unread, Func<CloneGit, T> read)
    {
        var scratch = Folders.CreateTemporary("labs-");
        try
        {
            return read(new CloneGit(folder, scratch.FullName));
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or ArgumentException)
        {
            CheckSpace(scratch);
            return unread;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    // Git's exit status doesn't say whether the disk is full.
    private static void CheckSpace(DirectoryInfo scratch) => Folders.InTemporary(() =>
    {
        File.WriteAllBytes(Path.Combine(scratch.FullName, "space"), new byte[ScratchBytes]);
        return true;
    });

    private static CloneState StateOf(CloneGit git, string[] paths, IReadOnlyList<SourceFile> files)
    {
        string[][] references = git.Run(["show-ref", "--head"], mayFail: true);
        if (references is not [[var head, "HEAD"], ..])
            return new CloneState(null, null) { Note = "The clone has no commit checked out, or this version of Git can't read it, so its time is unknown." };

        if (!IsCommitted(git, head, paths, files))
            return new CloneState(head, null) { Note = "The clone has changes that are not committed, so its time is unknown." };

        var branches = references.Where(line => line.Length == 2).Select(line => new Branch(Tip: line[0], Reference: line[1]));
        var history = new CloneHistory(git, head, branches, paths);
        var state = CloneState.Of(head, history);
        if (history.LaterWork() is not { } later)
            return state;

        string branch = history.BranchOf(later);
        return state with
        {
            LaterBranch = branch,
            Note = $"The branch {branch} has later work on this lab, from {Moment.Write(later.At)}, which is not graded.",
        };
    }

    private static bool IsCommitted(CloneGit git, string head, string[] paths, IReadOnlyList<SourceFile> files)
    {
        var blobs = git.Run(["ls-tree", "-r", head]).Select(entry => entry.ElementAtOrDefault(2) ?? "").ToHashSet();
        var hash = head.Length == 64 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA1;
        // Git finds deleted files by its index, which this fills.
        git.Run(["read-tree", head]);
        if (!files.All(file => IsAmong(file, blobs, hash)))
            return false;

        string[][] deleted = git.Run(["ls-files", "--deleted", "--", .. paths]);
        return deleted.Length == 0;
    }

    // Git may change the line ends when it stores a file.
    private static bool IsAmong(SourceFile file, HashSet<string> blobs, HashAlgorithmName hash)
    {
        byte[] withLineFeeds = [.. file.Content.Where((one, i) => one != '\r' || file.Content.ElementAtOrDefault(i + 1) != '\n')];
        return blobs.Contains(BlobId(file.Content, hash)) || blobs.Contains(BlobId(withLineFeeds, hash));
    }

    private static string BlobId(byte[] content, HashAlgorithmName hash)
    {
        byte[] header = Encoding.ASCII.GetBytes($"blob {content.Length}\0");
        return Convert.ToHexStringLower(CryptographicOperations.HashData(hash, [.. header, .. content]));
    }
}

/// <summary>The commit that a clone has checked out.</summary>
/// <param name="Commit">The commit; null if it is unknown.</param>
/// <param name="At">The date of the first commit that has the graded sources; null if it is unknown.</param>
internal sealed record CloneState(string? Commit, DateTimeOffset? At)
{
    /// <summary>The state of a clone that changed after its sources were read, so that its commit may not be theirs.</summary>
    public static readonly CloneState Changed = new(null, null) { Note = "The clone changed while it was read, so its time is unknown." };

    /// <summary>The start of that commit's id.</summary>
    public string FirstCommit { get; init; } = "";

    /// <summary>Another time that the sources may have, with the reason; null if the history leaves no doubt.</summary>
    public OtherTime? Doubt { get; init; }

    /// <summary>The commits that have other sources, the latest first.</summary>
    public IReadOnlyList<GitCommit> Earlier { get; init; } = [];

    /// <summary>The branch that has later work on the labs; null for most clones.</summary>
    public string? LaterBranch { get; init; }

    /// <summary>A sentence about work that is not graded, or about why the time is unknown; null for most clones.</summary>
    public string? Note { get; init; }

    /// <summary>Makes the state of a commit from its history.</summary>
    public static CloneState Of(string commit, CloneHistory history) =>
        new(commit, history.First.At) { FirstCommit = history.First.ShortId, Doubt = history.Doubt(), Earlier = history.Earlier };
}
