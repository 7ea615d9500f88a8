namespace Labs.Grader.Submissions;

/// <summary>Finds the repositories around a submitted folder, all of whose files may be the student's.</summary>
internal static class EnclosingRepositories
{
    /// <summary>Lists their roots, for the path as it was given and for its real path.</summary>
    /// <param name="labs">The names of the course's labs.</param>
    public static IEnumerable<string> Of(string submission, IReadOnlyList<string> labs) =>
        new[] { Path.GetFullPath(submission), RealPath.Of(submission) }.Distinct().SelectMany(path => RepositoriesAround(path, labs));

    // A student can add files that mark a root, so all roots count. An upload may have none, but it still has the folder 'labs'.
    private static IEnumerable<string> RepositoriesAround(string path, IReadOnlyList<string> labs)
    {
        for (var at = new DirectoryInfo(Path.TrimEndingDirectorySeparator(path)); at.Parent is { } above; at = above)
        {
            string here = at.FullName;
            if (Path.Exists(Path.Combine(here, ".git")) || File.Exists(Path.Combine(here, CourseLayout.Solution))) yield return here;
            else if (at.Name == "labs" && labs.Any(lab => IsLab(Path.Combine(here, lab)))) yield return above.FullName;
        }
    }

    // A user's own folder 'labs' may have a whole repository that is named after a lab.
    private static bool IsLab(string folder) => Directory.Exists(Path.Combine(folder, "src"))
        || (Directory.Exists(folder) && Directory.EnumerateFiles(folder, "*.cs", new EnumerationOptions()).Any());
}
