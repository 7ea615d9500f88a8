namespace Labs.Grader.Authoring;

/// <summary>Turns a folder into an instructor's repository that uses the packages, so that a course needs no clone of Labs.</summary>
internal static class NewCourse
{
    public const string Solutions = "solutions-reference";

    private static readonly string[] Projects = ["*.csproj", "*.sln", "*.slnx"];

    /// <summary>Writes the files of a course that has no lab yet.</summary>
    /// <remarks>A license and the settings for Git and editors stay as they are.</remarks>
    /// <exception cref="InputException">The folder is used for something else.</exception>
    public static void Write(string folder)
    {
        const string Fix = "run 'labs new' in a new folder, or in the repository of a course";
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        // The settings of labs would apply to all projects below the folder.
        if ((home.Length > 0 && RealPath.AreSame(folder, home)) || Path.GetDirectoryName(folder) is null)
            throw new InputException($"a course can't be created directly in {folder}; {Fix}");
        var nearby = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 };
        if (Projects.SelectMany(pattern => Directory.EnumerateFiles(folder, pattern, nearby)).FirstOrDefault() is { } project)
            throw new InputException($"a course can't be created here, because it would change the build of {project}; {Fix}");

        SourceFile[] files =
            [.. CourseSetup.Files(Feed.InRepository(PackageSet.ForRepository()), folder), .. Kit.AuthorsGuides()];
        var present = new FileTree(folder);
        var other = files.FirstOrDefault(file => present.Has(file.Path) && !present.Read(file.Path).Content.SequenceEqual(file.Content));
        if (other is not null)
            throw new InputException($"a course can't be created here, because it would overwrite {other.Path}; {Fix}");
        OutputFile.CreateFolder(Path.Combine(folder, Solutions));
        // The solution file marks a repository, so it comes last.
        HandoutFolder.Write(folder, [.. files, SlnFile.Of([])], isAlone: false);
    }
}
