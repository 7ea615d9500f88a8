using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Finds all folders of a submission that may have work on a lab, whatever they are called.</summary>
/// <param name="lab">The lab's name.</param>
/// <param name="labs">The names of all labs.</param>
/// <param name="skeleton">The names of the lab's files, without their folders.</param>
internal sealed class SourceFolders(string lab, IReadOnlyList<string> labs, IReadOnlyList<string> skeleton)
{
    private static readonly string[] OfCourse = ["api", "tests", MyTests.Folder, "framework", "grader"];

    /// <summary>Groups the C# files by folder, and leaves out those of the course and of other labs.</summary>
    public IReadOnlyList<SourceFolder> Among(IReadOnlyList<SourceEntry> sources)
    {
        var files = sources.Where(file => MayBeWork(file.Path.Split('/')[..^1])).DistinctBy(file => file.Path)
            .OrderBy(file => file.Path, StringComparer.Ordinal).ToList();
        var folders = files.Select(file => FoldersAround(file.Path).First()).ToHashSet();
        // A subfolder belongs to the folder above it, unless it has its own version of a file of the skeleton.
        var roots = files.Where(file => skeleton.Contains(Path.GetFileName(file.Path), StringComparer.OrdinalIgnoreCase))
            .Select(file => FoldersAround(file.Path).First())
            .Concat(files.SelectMany(file => FoldersAround(file.Path))
                .Where(folder => IsSourceFolder(folder.Split('/').SkipLast(1).LastOrDefault(""))))
            .ToHashSet();
        return
        [
            .. files.GroupBy(
                file => FoldersAround(file.Path).FirstOrDefault(roots.Contains) ?? FoldersAround(file.Path).Last(folders.Contains))
                .Select(same => new SourceFolder(same.Key, [.. same])),
        ];
    }

    private static bool IsSourceFolder(string name) => name.Equals("src", StringComparison.OrdinalIgnoreCase);

    // The innermost comes first. Each ends in a slash, except the top.
    private static IEnumerable<string> FoldersAround(string path)
    {
        for (int end = path.Length; end > 0; end--)
            if (path[end - 1] == '/') yield return path[..end];
        yield return "";
    }

    private bool MayBeWork(string[] folders)
    {
        string[] above = [.. folders.TakeWhile(name => !IsSourceFolder(name))];
        if (folders.Any(name => name is "bin" or "obj")) return false;
        if (above.Any(name => OfCourse.Contains(name, StringComparer.OrdinalIgnoreCase))) return false;
        // A copy such as 'raft - Copy' begins with the lab's name, too.
        return above is not [.., var last] || IsNamedAfter(last, lab) || !labs.Any(other => IsNamedAfter(last, other));
    }

    private static bool IsNamedAfter(string folder, string lab) =>
        folder.StartsWith(lab, StringComparison.OrdinalIgnoreCase) && (folder.Length == lab.Length || !char.IsLetter(folder[lab.Length]));
}

/// <summary>A folder of a submission with its C# files.</summary>
/// <param name="Path">The path with a slash at its end; empty for the top.</param>
/// <param name="Files">The files, sorted by their paths in the submission.</param>
internal sealed record SourceFolder(string Path, IReadOnlyList<SourceEntry> Files);
