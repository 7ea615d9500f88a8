using System.ComponentModel;

namespace Labs.Grader.Classes;

/// <summary>Works out from its Git history when the work in a student's clone was done, so that late penalties can be applied.</summary>
/// <remarks>
/// <para>The time is the date of the earliest commit that has the graded files (the <i>sources</i>) as they are now. So later commits that
/// change only other files don't make the work late. <see cref="CloneHistory"/> groups the commits with the same sources into a
/// <see cref="Snapshot"/>.</para>
/// <para>If the sources are not committed, or Git can't read the clone, the time is unknown. That is not an error: the returned
/// <see cref="CloneState"/> has a note for the instructor instead.</para>
/// <para>Always run Git through <see cref="CloneGit"/>, which ignores the student's Git settings, because those can start programs.</para>
/// </remarks>
internal static class Clone
{
    // The size of the file that tests for free disk space. It is larger than Git's index of a large repository.
    private const int SpaceProbeBytes = 4 * 1024 * 1024;

    /// <summary>Finds the checked-out commit, the time of its sources, and any later work on other branches.</summary>
    /// <param name="folder">The root of the clone, which contains a folder or a file named <c>.git</c>.</param>
    /// <param name="paths">The paths in the clone whose C# files are graded.</param>
    /// <param name="files">The files that will be graded, as read from the working tree. They get a time only if they are
    /// committed.</param>
    public static CloneState ReadHeadState(string folder, GradedPaths paths, IReadOnlyList<SourceFile> files)
    {
        var unread =
            new CloneState(Commit: null, At: null) { Note = "Git is not installed or can't read the clone, so its time is unknown." };
        return Read(folder, unread, git => StateOf(git, paths, files));
    }

    /// <summary>Calls <paramref name="read"/> with Git set up for the clone, and deletes Git's temporary files afterwards.</summary>
    /// <param name="unread">The value to return if Git is not installed or can't read the clone.</param>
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
            ThrowIfDiskIsFull(scratch);
            return unread;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    // A full disk must not be blamed on the student's clone, but Git's exit status doesn't tell the two apart. So try to write a file.
    // InTemporary turns a failure into a GraderException.
    private static void ThrowIfDiskIsFull(DirectoryInfo scratch) => Folders.InTemporary(() =>
    {
        File.WriteAllBytes(Path.Combine(scratch.FullName, "space"), new byte[SpaceProbeBytes]);
        return true;
    });

    private static CloneState StateOf(CloneGit git, GradedPaths paths, IReadOnlyList<SourceFile> files)
    {
        // Git prints a line 'ID NAME' for each reference, with HEAD first. Run splits each line into words.
        string[][] references = git.Run(["show-ref", "--head"], mayFail: true);
        if (references is not [[var head, "HEAD"], ..])
            return new CloneState(null, null) { Note = "The clone has no commit checked out, or this version of Git can't read it, so its time is unknown." };

        // Sort aliases such as 'origin/HEAD' last, because a commit is named after the first branch that points to it.
        var branches = references.Where(line => line.Length == 2).Select(line => new Branch(Tip: line[0], Reference: line[1]))
            .OrderBy(branch => branch.Reference.EndsWith("/HEAD", StringComparison.Ordinal)).ToList();
        var history = new CloneHistory(CommitGraph.Read(git, head, branches, paths));

        // A branch has other work if its tip is not merged into HEAD, and has different sources. If the upstream branch is among these,
        // someone has fetched new work without pulling it.
        var withOtherWork = branches.FindAll(branch => history.HasOtherWork(branch.Tip));
        string? upstream = withOtherWork.Count > 0 ? git.FindUpstream() : null;
        var state =
            new CloneState(head, At: null) { History = history, Unpulled = withOtherWork.Find(branch => branch.Reference == upstream) };

        // history.Head is the snapshot of the checked-out commit. HasLab says whether a commit has C# files in the lab's graded folder.
        if (!IsCommitted(git, head, paths.Pathspecs(), files, isDatedByPaths: history.Head.EarliestCommit.HasLab))
            return state with { Note = "The clone has changes that are not committed, so its time is unknown." };

        state = state with { At = history.Head.EarliestCommit.At, Snapshot = history.Head };
        if (history.LaterWork().FirstOrDefault() is not { } later)
            return state;

        return state with
        {
            LaterBranch = later.Branch,
            Note = $"The branch {later.Branch} has later work on this lab, from {Moment.Format(later.At)}, which is not graded.",
        };
    }

    // Whether the content of every graded file is in the checked-out commit, and no committed file at the graded paths has been deleted.
    private static bool IsCommitted(CloneGit git, string head, string[] paths, IReadOnlyList<SourceFile> files, bool isDatedByPaths)
    {
        // ls-files reads the index. CloneGit uses a temporary index, which starts out empty, so load the commit into it.
        git.Run(["read-tree", head]);

        // Usually the date comes from the history of the graded paths. Then search only those paths, because the same content at another
        // path may be newer. But if the commit has no files of the lab at those paths, the date is the commit's own, so search the whole
        // commit.
        string[] searched = isDatedByPaths ? paths : [];
        // Each line is 'MODE BLOB STAGE PATH'.
        var blobs = git.Run(["ls-files", "--stage", "--", .. searched]).Select(entry => entry.ElementAtOrDefault(1) ?? "").ToHashSet();
        // IdsOf computes a file's blob id in two ways: as it is, and with CRLF converted to LF. 'like' only selects the hash algorithm.
        if (!files.All(file => blobs.Overlaps(GitObject.IdsOf(file, like: head))))
            return false;

        string[][] deleted = git.Run(["ls-files", "--deleted", "--", .. paths]);
        return deleted.Length == 0;
    }
}

/// <summary>What Git says about one version of a student's sources, usually the version that is checked out.</summary>
/// <remarks><see cref="Clone"/> leaves <see cref="Name"/>, <see cref="Decisions"/> and <see cref="Commits"/> unset. Its caller adds
/// them.</remarks>
/// <param name="Commit">The id of the commit; null if it is unknown.</param>
/// <param name="At">The date of the earliest commit that has the graded sources; null if it is unknown.</param>
internal sealed record CloneState(string? Commit, DateTimeOffset? At)
{
    /// <summary>The state of a clone that changed after its sources were read, so that its commit may not be theirs.</summary>
    public static readonly CloneState Changed =
        new(Commit: null, At: null) { Note = "The clone changed while it was read, so its time is unknown." };

    /// <summary>The group of commits that have exactly these sources; null if the sources are not committed.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>The name by which the instructor refers to these sources in <c>decisions.csv</c>, such as <c>ana~3f2a91c</c>; null if the
    /// clone can't be read.</summary>
    public string? Name { get; init; }

    /// <summary>The instructor's rows in <c>decisions.csv</c> about the commits that have these sources.</summary>
    public IReadOnlyList<Decision> Decisions { get; init; } = [];

    /// <summary>The clone's history; null unless these are the checked-out sources of a clone that Git can read.</summary>
    public CloneHistory? History { get; init; }

    /// <summary>Gives access to the other commits of <see cref="History"/>, so that they can be graded; null if there is no
    /// history.</summary>
    public CloneCommits? Commits { get; init; }

    /// <summary>The name of an unmerged branch that has later work on the lab; usually null.</summary>
    public string? LaterBranch { get; init; }

    /// <summary>The upstream branch, if it has work that was fetched but is not checked out; usually null.</summary>
    public Branch? Unpulled { get; init; }

    /// <summary>A sentence for the instructor about work that is not graded, or about why the time is unknown; usually null.</summary>
    public string? Note { get; init; }
}
