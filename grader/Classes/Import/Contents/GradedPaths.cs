using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Describes which C# files of a Git clone are graded, so that only commits which change those files affect the submission
/// time.</summary>
/// <remarks>The description consists of folders and exclusions, such as "<c>raft</c>, except <c>raft/tests</c>". A plain list of the
/// current files would not do, because it would miss that a file was deleted after the deadline.</remarks>
/// <param name="Folders">The source folders, including their subfolders. The graded lab's folder must come first, before those of the labs
/// that it builds on. An empty path is the whole clone. No path ends in a slash.</param>
/// <param name="Excluded">The files and folders inside them that are not graded, such as the course's tests.</param>
internal sealed record GradedPaths(IReadOnlyList<string> Folders, IReadOnlyList<string> Excluded)
{
    /// <summary>The whole clone.</summary>
    public static GradedPaths All { get; } = new([""], []);

    /// <summary>Derives the folders and exclusions from the files that are graded now.</summary>
    /// <param name="graded">For each graded file, its path in the submission, such as <c>hw/Log/Entry.cs</c>, and the folder that serves as
    /// its lab's source folder, such as <c>hw</c>. The graded lab's files come first.</param>
    /// <param name="sources">The paths of all C# files of the submission, graded or not.</param>
    public static GradedPaths Of(IReadOnlyList<SourceOrigin> graded, IEnumerable<string> sources)
    {
        if (graded.Count == 0) return All;
        string[] folders = [.. graded.Select(file => file.Folder).Distinct()];
        var gradedAndAncestors = graded.SelectMany(file => AncestorsAndSelf(file.Path)).ToHashSet();
        var ungraded = sources.Where(path => !gradedAndAncestors.Contains(path) && AncestorsAndSelf(path).Intersect(folders).Any());

        // For each ungraded file, exclude its outermost folder that has no graded file: 'raft/tests' for 'raft/tests/unit/A.cs'. If there
        // is no such folder, exclude the file itself.
        return new(
            folders, [.. ungraded.Select(path => AncestorsAndSelf(path).First(part => !gradedAndAncestors.Contains(part))).Distinct()]);
    }

    /// <summary>Lists the folders that contain all graded files, the outermost first. These are the possible roots of the clone.</summary>
    public IEnumerable<string> CommonFolders() => Folders.Select(AncestorsAndSelf).Aggregate(Enumerable.Intersect);

    /// <summary>Makes the paths relative to a folder, which must be one of the <see cref="CommonFolders"/>.</summary>
    public GradedPaths RelativeTo(string folder)
    {
        return new([.. Folders.Select(Relative)], [.. Excluded.Select(Relative)]);

        string Relative(string path) => path[folder.Length..].TrimStart('/');
    }

    /// <summary>Returns the paths as Git pathspecs. A <c>*</c> in a pathspec also matches slashes, so subfolders are included.</summary>
    public string[] Pathspecs() =>
    [
        .. Folders.Select(folder => $":(icase){string.Concat(folder.Select(Escaped))}{(folder.Length == 0 ? "" : "/")}*.cs"),
        .. Excluded.Select(path => $":(exclude,literal){path}"),
    ];

    // A folder's name may contain characters that are special in a pathspec.
    private static string Escaped(char character) => character is '*' or '?' or '[' or '\\' ? $"\\{character}" : $"{character}";

    // For 'a/b/C.cs', this lists '', 'a', 'a/b' and 'a/b/C.cs'.
    private static IEnumerable<string> AncestorsAndSelf(string path)
    {
        string[] names = path.Split('/');
        return Enumerable.Range(0, names.Length + 1).Select(count => string.Join('/', names.Take(count)));
    }
}
