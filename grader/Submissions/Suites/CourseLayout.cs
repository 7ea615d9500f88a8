namespace Labs.Grader.Submissions;

/// <summary>The paths in a repository that uses the packages of Labs, such as a handout. They begin at its root.</summary>
internal static class CourseLayout
{
    /// <summary>The file with the version of the packages.</summary>
    public const string Version = "course/version";

    /// <summary>The folder feed.</summary>
    public const string Packages = "course/packages";

    /// <summary>The folder with a built suite for each lab.</summary>
    public const string Suites = "course/suites";

    /// <summary>The file beside a built suite with the hash of the sources from which it was built.</summary>
    public const string SuiteStamp = "sources.sha256";

    public const string Solution = "Labs.sln";

    public static string DuePartsOf(string lab) => $"{Suites}/{lab}/due-parts.txt";

    /// <summary>Reads the version of the packages; returns null if the repository has the sources of Labs instead.</summary>
    public static string? VersionIn(string root)
    {
        string path = Path.Combine(root, Version);
        return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
    }
}
