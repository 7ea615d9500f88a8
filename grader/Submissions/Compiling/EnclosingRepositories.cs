namespace Labs.Grader.Submissions;

/// <summary>Finds the repositories that contain a submitted folder, because their files can't be trusted either.</summary>
/// <remarks>The grader may be pointed at <c>repo/labs/raft</c>, but the student controls all of <c>repo</c>, and could plant a forged
/// compile cache there.</remarks>
internal static class EnclosingRepositories
{
    /// <summary>Lists the repositories' root folders, both for the path as given and for the path with symbolic links resolved.</summary>
    /// <param name="labs">The names of the course's labs.</param>
    public static IEnumerable<string> Of(string submission, IReadOnlyList<string> labs) =>
        new[] { Path.GetFullPath(submission), RealPath.Of(submission) }.Distinct().SelectMany(path => RepositoriesAround(path, labs));

    // A root is marked by '.git' or by the course's .sln file. A student can add such markers anywhere, so don't stop at the innermost
    // root. An upload may have no marker at all, so the parent of a 'labs' folder that contains a lab also counts.
    private static IEnumerable<string> RepositoriesAround(string path, IReadOnlyList<string> labs)
    {
        for (var current = new DirectoryInfo(Path.TrimEndingDirectorySeparator(path));
            current.Parent is { } parent;
            current = parent)
        {
            string here = current.FullName;
            if (Path.Exists(Path.Combine(here, ".git")) || File.Exists(Path.Combine(here, CourseLayout.Solution))) yield return here;
            else if (current.Name == "labs" && labs.Any(lab => IsLab(Path.Combine(here, lab)))) yield return parent.FullName;
        }
    }

    // The name alone is not enough: a user may keep a whole repository in a folder such as ~/labs/raft. A real lab folder has a 'src'
    // folder or C# files directly in it.
    private static bool IsLab(string folder) => Directory.Exists(Path.Combine(folder, "src"))
        || (Directory.Exists(folder) && Directory.EnumerateFiles(folder, "*.cs", new EnumerationOptions()).Any());
}
