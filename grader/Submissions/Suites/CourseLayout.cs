namespace Labs.Grader.Submissions;

/// <summary>The well-known paths, relative to the root, in a course repository that uses Labs as NuGet packages instead of containing its
/// sources.</summary>
/// <remarks>The usual example is a <i>handout</i>, the starter repository that students get.</remarks>
internal static class CourseLayout
{
    /// <summary>The file with the version of the packages.</summary>
    public const string Version = "course/version";

    /// <summary>The local NuGet feed that contains the packages.</summary>
    public const string Packages = "course/packages";

    /// <summary>The folder of the prebuilt test suites, with a subfolder for each lab.</summary>
    public const string Suites = "course/suites";

    /// <summary>The name of a file beside each prebuilt suite. It holds the hash of the suite's sources, to detect an outdated
    /// build.</summary>
    public const string SuiteStamp = "sources.sha256";

    public const string Solution = "Labs.sln";

    /// <summary>Returns the path of the file that lists the parts of a lab that are due, such as <c>A,B</c>.</summary>
    /// <remarks>This repeats a setting of the course, so that the grading workflow can tell from a push's changed files which lab is
    /// affected.</remarks>
    public static string DuePartsOf(string lab) => $"{Suites}/{lab}/due-parts.txt";

    /// <summary>Reads the version of the packages; returns null if the repository has the sources of Labs instead.</summary>
    public static string? VersionIn(string root)
    {
        string path = Path.Combine(root, Version);
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }
}
