namespace Labs.Grader;

/// <summary>Compares paths after following their symbolic links.</summary>
internal static class RealPath
{
    private const int LinksMax = 40;

    /// <summary>Returns a path without symbolic links and <c>..</c>. Parts that don't exist yet stay unchanged.</summary>
    public static string Of(string path) => Follow(Path.GetFullPath(path), LinksMax);

    /// <summary>Returns a path in the form that is nearest to a working directory.</summary>
    /// <remarks>On Linux and macOS, that has no links, even if the user has entered it through one. On Windows, it keeps them.</remarks>
    public static string Like(string here, string path) => Of(here) == Path.TrimEndingDirectorySeparator(here) ? Of(path) : path;

    /// <summary>Whether two paths lead to the same place. On Windows, neither case nor the kind of slash matters.</summary>
    public static bool AreSame(string one, string other) => Path.GetRelativePath(Of(one), Of(other)) == ".";

    /// <summary>Whether a path leads to a place, or to something inside it. Neither has to exist.</summary>
    public static bool IsIn(string path, string place)
    {
        string relative = Path.GetRelativePath(Of(place), Of(path));
        return !Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..";
    }

    private static string Follow(string path, int linksLeft)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } above) return path;
        string folder = Follow(above, linksLeft), entry = Path.Combine(folder, Path.GetFileName(path));
        return linksLeft > 0 && Path.Exists(entry) && new FileInfo(entry).LinkTarget is { } target
            ? Follow(Path.GetFullPath(target, folder), linksLeft - 1)
            : entry;
    }
}
