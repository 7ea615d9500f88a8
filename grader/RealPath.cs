namespace Labs.Grader;

/// <summary>Resolves the symbolic links in paths, like <c>realpath</c> on Unix, so that different paths to the same place compare
/// equal.</summary>
internal static class RealPath
{
    // Stops cycles of links. At this depth, a link is left unresolved.
    private const int LinksMax = 40;

    /// <summary>Returns the absolute path without symbolic links and <c>..</c>. Components that don't exist yet stay unchanged.</summary>
    public static string Of(string path) => Follow(Path.GetFullPath(path), LinksMax);

    /// <summary>Resolves the links in <paramref name="path"/> if the working directory <paramref name="here"/> contains no links, and
    /// otherwise returns the path unchanged.</summary>
    /// <remarks>This keeps the relative path between the two short. If <c>/course</c> links to <c>/data/course</c>, and the user enters
    /// <c>/course</c>, Linux and macOS report <c>/data/course</c> as the working directory. The path <c>/course/raft</c> must then be
    /// resolved too, or it would be shown as <c>../../course/raft</c>. Windows keeps the links in the working directory.</remarks>
    public static string ResolveLike(string here, string path) => Of(here) == Path.TrimEndingDirectorySeparator(here) ? Of(path) : path;

    /// <summary>Whether two paths lead to the same place. On Windows, neither case nor the kind of slash matters.</summary>
    public static bool AreSame(string one, string other) => Path.GetRelativePath(Of(one), Of(other)) == ".";

    /// <summary>Whether <paramref name="path"/> leads to <paramref name="place"/> or to something inside it. Neither has to
    /// exist.</summary>
    public static bool IsIn(string path, string place)
    {
        string relative = Path.GetRelativePath(Of(place), Of(path));
        // The result is absolute if the paths have different roots, such as two drives on Windows.
        return !Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..";
    }

    // Resolves the parent folder first, and then the last component. A link's target may contain further links, so it is resolved again.
    private static string Follow(string path, int linksLeft)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } parent) return path;
        string realParent = Follow(parent, linksLeft), entry = Path.Combine(realParent, Path.GetFileName(path));
        return linksLeft > 0 && Path.Exists(entry) && new FileInfo(entry).LinkTarget is { } target
            ? Follow(Path.GetFullPath(target, realParent), linksLeft - 1)
            : entry;
    }
}
