using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Groups the C# files of a submission into folders that may each hold a student's solution, whatever they are called.</summary>
/// <remarks>
/// <para>Students don't always work in the expected folder, and they leave backups around. A solution may also have subfolders, so the task
/// is to tell a subfolder from a separate copy.</para>
/// <para>Each file is assigned to the nearest enclosing <i>root</i>. A folder is a root if it is named <c>src</c>, or if it has a file with
/// the same name as a file of the skeleton (the lab's starter code). A file without a root is assigned to the outermost enclosing folder
/// that directly contains C# files. For example, if the skeleton has <c>Raft.cs</c>:</para>
/// <code>
/// mine/Raft.cs          mine/       a root, because of the file's name
/// mine/Log/Entry.cs     mine/       the nearest root
/// mine/old/Raft.cs      mine/old/   a root, because of the file's name
/// v2/src/Net/Peer.cs    v2/src/     a root, because of the folder's name
/// try/A.cs              try/        no root
/// try/more/B.cs         try/        no root, so the outermost folder with C# files
/// </code>
/// </remarks>
/// <param name="lab">The name of the graded lab.</param>
/// <param name="labs">The names of all labs of the course.</param>
/// <param name="skeleton">The names of the skeleton's files, without their folders.</param>
internal sealed class SourceFolders(string lab, IReadOnlyList<string> labs, IReadOnlyList<string> skeleton)
{
    // The folders of the course's repository that never hold a solution. MyTests.Folder is for the tests that students write themselves.
    private static readonly string[] CourseFolderNames = ["api", "tests", MyTests.Folder, "framework", "grader"];

    /// <summary>Groups the C# files by folder. Build output, the course's own files and the files of other labs are left out.</summary>
    public IReadOnlyList<SourceFolder> GroupFiles(IReadOnlyList<SourceEntry> sources)
    {
        var files = sources.Where(file => MayBeWork(file.Path)).DistinctBy(file => file.Path)
            .OrderBy(file => file.Path, StringComparer.Ordinal).ToList();
        var foldersWithFiles = files.Select(FolderOf).ToHashSet();
        var withSkeletonName = files.Where(HasSkeletonName).Select(FolderOf);
        var namedSrc = files.SelectMany(file => EnclosingFolders(file.Path)).Where(EndsInSourceFolder);
        var roots = withSkeletonName.Concat(namedSrc).ToHashSet();
        return [.. files.GroupBy(OwningFolderOf).Select(group => new SourceFolder(group.Key, [.. group]))];

        string OwningFolderOf(SourceEntry file) =>
            EnclosingFolders(file.Path).FirstOrDefault(roots.Contains) ?? EnclosingFolders(file.Path).Last(foldersWithFiles.Contains);
    }

    private static string FolderOf(SourceEntry file) => EnclosingFolders(file.Path).First();

    // A folder's path ends in a slash, so its name is the second to last part.
    private static bool EndsInSourceFolder(string folder) => IsSourceFolder(folder.Split('/').SkipLast(1).LastOrDefault(""));

    private static bool IsSourceFolder(string name) => name.Equals("src", StringComparison.OrdinalIgnoreCase);

    // For 'a/b/C.cs', this lists 'a/b/', 'a/' and ''.
    private static IEnumerable<string> EnclosingFolders(string path)
    {
        for (int end = path.Length; end > 0; end--)
            if (path[end - 1] == '/') yield return path[..end];
        yield return "";
    }

    private bool HasSkeletonName(SourceEntry file) => skeleton.Contains(Path.GetFileName(file.Path), StringComparer.OrdinalIgnoreCase);

    // If the graded lab is raft, this rejects 'raft/src/obj/A.cs', 'raft/tests/A.cs' and 'paxos/src/A.cs', but accepts 'raft/src/api/A.cs'.
    private bool MayBeWork(string path)
    {
        string[] folders = path.Split('/')[..^1];
        if (folders.Any(name => name is "bin" or "obj")) return false;

        // Inside src, students may name their folders as they like, so only the folders above it are checked.
        string[] aboveSrc = [.. folders.TakeWhile(name => !IsSourceFolder(name))];
        if (aboveSrc.Any(name => CourseFolderNames.Contains(name, StringComparer.OrdinalIgnoreCase))) return false;

        bool isOfOtherLab = aboveSrc is [.., var last] && !IsNamedAfter(last, lab) && labs.Any(other => IsNamedAfter(last, other));
        return !isOfOtherLab;
    }

    // A copy such as 'raft - Copy' or 'raft2' is named after the lab, too, but 'rafting' is not.
    private static bool IsNamedAfter(string folder, string lab) =>
        folder.StartsWith(lab, StringComparison.OrdinalIgnoreCase) && (folder.Length == lab.Length || !char.IsLetter(folder[lab.Length]));
}

/// <summary>A folder that may hold a solution, with the C# files that were assigned to it, including those in subfolders.</summary>
/// <param name="Path">The path with a trailing slash; empty for the top of the submission.</param>
/// <param name="Files">The files, sorted by their paths in the submission.</param>
internal sealed record SourceFolder(string Path, IReadOnlyList<SourceEntry> Files);
