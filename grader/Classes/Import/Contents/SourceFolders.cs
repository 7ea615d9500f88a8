using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds all folders of a submission that may have work on a lab, whatever they are called.</summary>
/// <remarks>
/// <para>A file belongs to the nearest <i>root</i> around it. A folder is a root if it has a file that is named like one of the skeleton,
/// or if its own name is <c>src</c>. A file without a root belongs to the outermost folder around it that has C# files.
/// For example, if the skeleton has <c>Raft.cs</c>:</para>
/// <code>
/// mine/Raft.cs          mine/       a root, because of the file's name
/// mine/Log/Entry.cs     mine/       the nearest root
/// mine/old/Raft.cs      mine/old/   a root, because of the file's name
/// v2/src/Net/Peer.cs    v2/src/     a root, because of the folder's name
/// try/A.cs              try/        no root
/// try/more/B.cs         try/        no root, so the outermost folder with C# files
/// </code>
/// </remarks>
/// <param name="labs">The names of all labs.</param>
/// <param name="skeleton">The names of the lab's files, without their folders.</param>
internal sealed class SourceFolders(string lab, IReadOnlyList<string> labs, IReadOnlyList<string> skeleton)
{
    private static readonly string[] OfCourse = ["api", "tests", MyTests.Folder, "framework", "grader"];

    /// <summary>Groups the C# files by folder, and leaves out those of the course and of other labs.</summary>
    public IReadOnlyList<SourceFolder> Among(IReadOnlyList<SourceEntry> sources)
    {
        var files = sources.Where(file => MayBeWork(file.Path)).DistinctBy(file => file.Path)
            .OrderBy(file => file.Path, StringComparer.Ordinal).ToList();
        var foldersWithFiles = files.Select(FolderOf).ToHashSet();
        var withSkeletonName = files.Where(HasSkeletonName).Select(FolderOf);
        var namedSrc = files.SelectMany(file => FoldersAround(file.Path)).Where(EndsInSourceFolder);
        var roots = withSkeletonName.Concat(namedSrc).ToHashSet();
        return [.. files.GroupBy(HomeOf).Select(group => new SourceFolder(group.Key, [.. group]))];

        string HomeOf(SourceEntry file) =>
            FoldersAround(file.Path).FirstOrDefault(roots.Contains) ?? FoldersAround(file.Path).Last(foldersWithFiles.Contains);
    }

    private static string FolderOf(SourceEntry file) => FoldersAround(file.Path).First();

    // A folder's path ends in a slash, so its name is the last part but one.
    private static bool EndsInSourceFolder(string folder) => IsSourceFolder(folder.Split('/').SkipLast(1).LastOrDefault(""));

    private static bool IsSourceFolder(string name) => name.Equals("src", StringComparison.OrdinalIgnoreCase);

    // The innermost comes first. Each ends in a slash, except the top.
    private static IEnumerable<string> FoldersAround(string path)
    {
        for (int end = path.Length; end > 0; end--)
            if (path[end - 1] == '/') yield return path[..end];
        yield return "";
    }

    private bool HasSkeletonName(SourceEntry file) => skeleton.Contains(Path.GetFileName(file.Path), StringComparer.OrdinalIgnoreCase);

    // For the lab raft, this refuses 'raft/src/obj/A.cs', 'raft/tests/A.cs' and 'paxos/src/A.cs', but not 'raft/src/api/A.cs'.
    private bool MayBeWork(string path)
    {
        string[] folders = path.Split('/')[..^1];
        if (folders.Any(name => name is "bin" or "obj")) return false;

        // Inside src, students may name their folders as they like.
        string[] aboveSources = [.. folders.TakeWhile(name => !IsSourceFolder(name))];
        if (aboveSources.Any(name => OfCourse.Contains(name, StringComparer.OrdinalIgnoreCase))) return false;

        bool isOfOtherLab = aboveSources is [.., var last] && !IsNamedAfter(last, lab) && labs.Any(other => IsNamedAfter(last, other));
        return !isOfOtherLab;
    }

    // A copy such as 'raft - Copy' or 'raft2' is named after the lab, too, but 'rafting' is not.
    private static bool IsNamedAfter(string folder, string lab) =>
        folder.StartsWith(lab, StringComparison.OrdinalIgnoreCase) && (folder.Length == lab.Length || !char.IsLetter(folder[lab.Length]));
}

/// <summary>A folder of a submission with its C# files.</summary>
/// <param name="Path">The path with a slash at its end; empty for the top.</param>
/// <param name="Files">The files, sorted by their paths in the submission.</param>
internal sealed record SourceFolder(string Path, IReadOnlyList<SourceEntry> Files);
