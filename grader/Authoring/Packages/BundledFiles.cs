using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Lists and reads the files of the Labs repository that the grader needs at run time, such as templates, documents and build
/// files.</summary>
/// <remarks>
/// <para>The grader creates <i>handouts</i> (students' repositories), NuGet packages and new labs from these files. It must also work as an
/// installed tool, without a clone of Labs. So the package <c>Labs.Tool</c> carries a copy of them, the <i>kit</i>, under the same relative
/// paths as in a clone.</para>
/// <para>Whatever is read through <see cref="Files"/> must be included in <see cref="ReadAll"/>. A file that is left out is still found in
/// a clone, and is missing only in the installed tool.</para>
/// </remarks>
internal static class BundledFiles
{
    /// <summary>The folder with the files that only the students' repository has.</summary>
    public const string StudentsFolder = "grader/Authoring/Handouts/students";

    /// <summary>The folder with the fixed files of an autograder for Gradescope.</summary>
    public const string GradescopeFolder = "grader/Authoring/Handouts/gradescope";

    /// <summary>The folder with the launcher scripts and MSBuild files for the root of every repository that uses the packages.</summary>
    public const string CourseFolder = "grader/Authoring/Packages/course";

    /// <summary>The folder with <c>Sdk.props</c> and <c>Sdk.targets</c>, the entry points of the package <c>Labs.Sdk</c>.</summary>
    public const string SdkFolder = "grader/Authoring/Packages/Sdk";

    /// <summary>The folder with the templates of <c>labs new</c>.</summary>
    public const string TemplatesFolder = "grader/Authoring/Scaffolding/Template";

    /// <summary>The README that every package contains.</summary>
    public const string Readme = "grader/Authoring/Packages/README.md";

    /// <summary>The copyright notices and licenses of the third-party libraries in <c>Labs.Tool</c>.</summary>
    public const string Notices = "grader/Authoring/Packages/THIRD-PARTY-NOTICES.txt";

    public const string License = "LICENSE";

    /// <summary>The file that names the version of the .NET SDK.</summary>
    public const string GlobalJson = "global.json";

    /// <summary>The folder with the sources of the API that students program against.</summary>
    public const string ApiFolder = "framework/Labs.Framework";

    private static readonly string[] WholeFolders = [StudentsFolder, GradescopeFolder, CourseFolder, SdkFolder, TemplatesFolder];
    private static readonly string[] RootFileNames = [".editorconfig", ".gitattributes", ".gitignore", License];
    private static readonly string[] Pages =
        ["framework/Labs.Checking/HISTORIES.md", "framework/Labs.Wire/FORMAT.md", "grader/SUBMISSIONS.md"];

    // The files directly in grader/reference that students get. All others there are only for instructors.
    private static readonly string[] ReferencePagesForStudents = ["commands.md", "limits.md", "questions.md", "updates.md"];

    // Fence.props and the BannedSymbols files make it a compile error to use an API that would leave the simulation.
    private static readonly string[] BuildFilesOutsideLabs =
    [
        "Directory.Build.props", "Directory.Packages.props", "framework/Labs.Analyzers/Fence.props", $"{ApiFolder}/BannedSymbols.txt",
        $"{ApiFolder}/BannedSymbols.Scenarios.txt",
    ];

    /// <summary>Reads from the clone in which the grader was built or, in the installed tool, from the kit.</summary>
    public static FileTree Files => new(Installation.Folder);

    /// <summary>Reads every file of the kit, for packing into <c>Labs.Tool</c>.</summary>
    public static IEnumerable<SourceFile> ReadAll() => WholeFolders.SelectMany(folder => Files.ReadMatching(folder, _ => true))
        .Concat([Files.Read(Readme), Files.Read(Notices), .. AuthorsGuides(), Files.Read(GlobalJson)])
        .Concat([.. RootFiles(), .. Documents(), .. BuildFiles()])
        .DistinctBy(file => file.Path);

    /// <summary>Reads the pages for lab authors, which a new course gets.</summary>
    public static SourceFile[] AuthorsGuides() =>
        [Files.Read("framework/LAB-AUTHORS.md"), Files.Read("framework/LAB-REFERENCE.md"), Files.Read("framework/LAB-SUITES.md")];

    /// <summary>Reads the license, and the settings for Git and editors.</summary>
    public static IEnumerable<SourceFile> RootFiles() => RootFileNames.Select(Files.Read);

    /// <summary>Reads the sources of the students' API, and the reference pages to which the tool's messages point.</summary>
    public static IEnumerable<SourceFile> Documents() =>
    [
        .. Files.ReadMatching(ApiFolder, path => IsNonHiddenFileOfType(path, ".cs", ".txt")),
        .. Files.ReadMatching("grader/reference", path => IsNonHiddenFileOfType(path, ".md", ".json")),
        .. Pages.Select(Files.Read),
    ];

    /// <summary>Whether a file from <see cref="Documents"/> is only for instructors, so that a handout leaves it out.</summary>
    public static bool IsForInstructors(string path) =>
        path.Split('/') is ["grader", "reference", var name] && !ReferencePagesForStudents.Contains(name);

    /// <summary>Reads the MSBuild files and their inputs with which labs are built. They are shipped in <c>Labs.Sdk</c>.</summary>
    public static IEnumerable<SourceFile> BuildFiles() => BuildFilesOutsideLabs
        .Concat(Directory.GetFiles(Path.Combine(Installation.Folder, "labs"))
            .Select(path => $"labs/{Path.GetFileName(path)}")
            .Where(IsBuildFile))
        .Select(Files.Read);

    /// <summary>Whether a path is one of the shared build files directly in <c>labs/</c>, which belong to <c>Labs.Sdk</c>.</summary>
    public static bool IsBuildFile(string path) =>
        path.Split('/') is ["labs", var name] && (name == "DebugEntry.cs" || IsNonHiddenFileOfType(path, ".props", ".targets"));

    private static bool IsNonHiddenFileOfType(string path, params string[] extensions) =>
        extensions.Contains(Path.GetExtension(path)) && !Path.GetFileName(path).StartsWith('.');
}
