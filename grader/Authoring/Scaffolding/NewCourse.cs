namespace Labs.Grader.Authoring;

/// <summary>Sets up a folder as a <i>course</i>: an instructor's repository that uses the NuGet packages of Labs instead of a
/// clone.</summary>
/// <remarks>This happens when <c>labs new</c> runs outside any repository. The user may simply be in the wrong folder, so all checks come
/// before the first write, and no existing file may be replaced by different content.</remarks>
internal static class NewCourse
{
    /// <summary>The name of the folder for the reference solutions of a course's labs.</summary>
    public const string Solutions = "solutions-reference";

    private static readonly string[] ProjectPatterns = ["*.csproj", "*.sln", "*.slnx"];

    /// <summary>Writes the files of a course that has no lab yet.</summary>
    /// <remarks>An existing license, and existing settings for Git and editors, are kept.</remarks>
    /// <exception cref="InputException">The folder is the home or root folder, or contains other projects or conflicting files.</exception>
    public static void Write(string folder)
    {
        const string Fix = "run 'labs new' in a new folder, or in the repository of a course";
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        // MSBuild would apply the course's Directory.Build.props to every project below the folder. So refuse the home folder, the root of
        // a file system (which has no parent), and a folder with other projects in its top levels.
        if ((home.Length > 0 && RealPath.AreSame(folder, home)) || Path.GetDirectoryName(folder) is null)
            throw new InputException($"a course can't be created directly in {folder}; {Fix}");
        var topLevels = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 };
        if (ProjectPatterns.SelectMany(pattern => Directory.EnumerateFiles(folder, pattern, topLevels)).FirstOrDefault() is { } project)
            throw new InputException($"a course can't be created here, because it would change the build of {project}; {Fix}");

        // The launcher scripts, build settings and documents, and the packages themselves in a local feed. CourseSetup prefers the folder's
        // own license and settings for Git and editors, so those never conflict.
        SourceFile[] files =
            [.. CourseSetup.Files(Feed.InRepository(PackageSet.ForRepository()), folder), .. BundledFiles.AuthorsGuides()];
        var existing = new FileTree(folder);
        var conflict = files.FirstOrDefault(file =>
            existing.Has(file.Path) && !existing.Read(file.Path).Content.SequenceEqual(file.Content));
        if (conflict is not null)
            throw new InputException($"a course can't be created here, because it would overwrite {conflict.Path}; {Fix}");
        OutputFile.CreateFolder(Path.Combine(folder, Solutions));
        // Labs recognizes a repository by its .sln file. Write that last, so that an interrupted setup isn't mistaken for a course.
        // "isAlone: false" allows unrelated files in the folder.
        FileSetWriter.Write(folder, [.. files, SlnFile.Create([])], isAlone: false);
    }
}
