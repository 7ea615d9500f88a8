using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>The paths in a clone at which a change of a C# file changes the graded sources.</summary>
/// <remarks>A list of the graded files would miss a file that was deleted after the deadline.</remarks>
/// <param name="Folders">The folders of the sources with their subfolders, the lab's own first; an empty path is the whole clone. No path
/// ends in a slash.</param>
/// <param name="Excluded">The files and folders in them that are not graded, such as the course's tests.</param>
internal sealed record GradedPaths(IReadOnlyList<string> Folders, IReadOnlyList<string> Excluded)
{
    /// <summary>The whole clone.</summary>
    public static GradedPaths All { get; } = new([""], []);

    /// <summary>Finds the paths of some graded files.</summary>
    /// <param name="sources">The paths of all C# files of the submission.</param>
    public static GradedPaths Of(IReadOnlyList<SourceOrigin> graded, IEnumerable<string> sources)
    {
        if (graded.Count == 0) return All;
        string[] folders = [.. graded.Select(file => file.Folder).Distinct()];
        var gradedAndAbove = graded.SelectMany(file => AncestorsAndSelf(file.Path)).ToHashSet();
        var others = sources.Where(path => !gradedAndAbove.Contains(path) && AncestorsAndSelf(path).Intersect(folders).Any());

        // For each other file, the outermost folder or file with nothing graded is excluded.
        return new(folders, [.. others.Select(path => AncestorsAndSelf(path).First(step => !gradedAndAbove.Contains(step))).Distinct()]);
    }

    /// <summary>Lists the folders that contain all graded files, the top first.</summary>
    public IEnumerable<string> CommonFolders() => Folders.Select(AncestorsAndSelf).Aggregate(Enumerable.Intersect);

    /// <summary>Returns the paths as seen from one of the <see cref="CommonFolders"/>.</summary>
    public GradedPaths Within(string folder)
    {
        return new([.. Folders.Select(Relative)], [.. Excluded.Select(Relative)]);

        string Relative(string path) => path[folder.Length..].TrimStart('/');
    }

    /// <summary>Returns the paths as Git's pathspecs.</summary>
    public string[] Pathspecs() =>
    [
        .. Folders.Select(folder => $":(icase){string.Concat(folder.Select(Escaped))}{(folder.Length == 0 ? "" : "/")}*.cs"),
        .. Excluded.Select(path => $":(exclude,literal){path}"),
    ];

    private static string Escaped(char letter) => letter is '*' or '?' or '[' or '\\' ? $"\\{letter}" : $"{letter}";

    // Lists the top, each folder above a file, and the file.
    private static IEnumerable<string> AncestorsAndSelf(string path)
    {
        string[] names = path.Split('/');
        return Enumerable.Range(0, names.Length + 1).Select(count => string.Join('/', names.Take(count)));
    }
}
