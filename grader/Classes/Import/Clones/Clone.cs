using System.ComponentModel;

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
        return Read(folder, unread, git => StateOf(git, paths, files));
    }

    /// <summary>Reads something from a clone.</summary>
    /// <param name="unread">The answer if Git can't read it.</param>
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

    private static CloneState StateOf(CloneGit git, GradedPaths paths, IReadOnlyList<SourceFile> files)
    {
        string[][] references = git.Run(["show-ref", "--head"], mayFail: true);
        if (references is not [[var head, "HEAD"], ..])
            return new CloneState(null, null) { Note = "The clone has no commit checked out, or this version of Git can't read it, so its time is unknown." };

        var branches = references.Where(line => line.Length == 2).Select(line => new Branch(Tip: line[0], Reference: line[1]))
            .OrderBy(branch => branch.Reference.EndsWith("/HEAD", StringComparison.Ordinal)).ToList();
        var history = new CloneHistory(CommitGraph.Read(git, head, branches, paths));
        var ahead = branches.FindAll(branch => history.HasOtherWork(branch.Tip));
        string? upstream = ahead.Count > 0 ? git.FindUpstream() : null;
        var state = new CloneState(head, null) { History = history, Unpulled = ahead.Find(branch => branch.Reference == upstream) };
        if (!IsCommitted(git, head, paths.Pathspecs(), files, isDatedByPaths: history.Head.First.HasLab))
            return state with { Note = "The clone has changes that are not committed, so its time is unknown." };

        state = state with { At = history.Head.First.At, Snapshot = history.Head };
        if (history.LaterWork().FirstOrDefault() is not { } later)
            return state;

        return state with
        {
            LaterBranch = later.Branch,
            Note = $"The branch {later.Branch} has later work on this lab, from {Moment.Write(later.At)}, which is not graded.",
        };
    }

    private static bool IsCommitted(CloneGit git, string head, string[] paths, IReadOnlyList<SourceFile> files, bool isDatedByPaths)
    {
        // Git lists files by its index, which this fills.
        git.Run(["read-tree", head]);

        // If the date comes from the history of the graded paths, the same text at another path doesn't count, because it may be newer.
        // But if nothing is committed at those paths, the date is that of the whole commit, and any path will do.
        string[] searched = isDatedByPaths ? paths : [];
        var blobs = git.Run(["ls-files", "--stage", "--", .. searched]).Select(entry => entry.ElementAtOrDefault(1) ?? "").ToHashSet();
        if (!files.All(file => blobs.Overlaps(GitObject.IdsOf(file, like: head))))
            return false;

        string[][] deleted = git.Run(["ls-files", "--deleted", "--", .. paths]);
        return deleted.Length == 0;
    }
}

/// <summary>The commit of some sources, usually of those that a clone has checked out.</summary>
/// <param name="Commit">The commit; null if it is unknown.</param>
/// <param name="At">The date of the first commit that has the graded sources; null if it is unknown.</param>
internal sealed record CloneState(string? Commit, DateTimeOffset? At)
{
    /// <summary>The state of a clone that changed after its sources were read, so that its commit may not be theirs.</summary>
    public static readonly CloneState Changed = new(null, null) { Note = "The clone changed while it was read, so its time is unknown." };

    /// <summary>The place of the sources in the history; null if they are not committed.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>The name of the sources in decisions, such as <c>ana~3f2a91c</c>; null if the clone can't be read.</summary>
    public string? Name { get; init; }

    /// <summary>The instructor's decisions about the commits that have these sources.</summary>
    public IReadOnlyList<Decision> Decisions { get; init; } = [];

    /// <summary>The clone's history; null unless these are the checked-out sources of a clone that Git can read.</summary>
    public CloneHistory? History { get; init; }

    /// <summary>The commits of that history, as versions.</summary>
    public CloneCommits? Commits { get; init; }

    /// <summary>The branch that has later work on the labs; null for most clones.</summary>
    public string? LaterBranch { get; init; }

    /// <summary>The upstream branch if it has work that is not checked out, as after a fetch; null for most clones.</summary>
    public Branch? Unpulled { get; init; }

    /// <summary>A sentence about work that is not graded, or about why the time is unknown; null for most clones.</summary>
    public string? Note { get; init; }
}
