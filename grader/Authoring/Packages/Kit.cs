using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>The files of a clone that handouts, packages and new labs are made of. <c>Labs.Tool</c> contains a copy of them.</summary>
internal static class Kit
{
    /// <summary>The folder with the files that only the students' repository has.</summary>
    public const string Students = "grader/Authoring/Handouts/students";

    public const string Gradescope = "grader/Authoring/Handouts/gradescope";

    /// <summary>The folder with the root files of each repository that uses the packages.</summary>
    public const string Course = "grader/Authoring/Packages/course";

    /// <summary>The folder with the entry points of <c>Labs.Sdk</c>.</summary>
    public const string Sdk = "grader/Authoring/Packages/Sdk";

    /// <summary>The folder with the templates of <c>labs new</c>.</summary>
    public const string Scaffolding = "grader/Authoring/Scaffolding/Template";

    public const string Readme = "grader/Authoring/Packages/README.md";

    /// <summary>The copyrights and licenses of the other people's libraries in <c>Labs.Tool</c>.</summary>
    public const string Notices = "grader/Authoring/Packages/THIRD-PARTY-NOTICES.txt";

    public const string License = "LICENSE";

    /// <summary>The file that names the version of the .NET SDK.</summary>
    public const string GlobalJson = "global.json";

    public const string Api = "framework/Labs.Framework";

    private static readonly string[] Folders = [Students, Gradescope, Course, Sdk, Scaffolding];
    private static readonly string[] Settings = [".editorconfig", ".gitattributes", ".gitignore", License];
    private static readonly string[] Pages =
        ["framework/Labs.Checking/HISTORIES.md", "framework/Labs.Wire/FORMAT.md", "grader/SUBMISSIONS.md"];

    private static readonly string[] StudentsReference = ["commands.md", "limits.md", "questions.md", "updates.md"];

    private static readonly string[] BuildFilesOutsideLabs =
    [
        "Directory.Build.props", "Directory.Packages.props", "framework/Labs.Analyzers/Fence.props", $"{Api}/BannedSymbols.txt",
        $"{Api}/BannedSymbols.Scenarios.txt",
    ];

    /// <summary>The clone, or the copy in the package.</summary>
    public static FileTree Files => new(Installation.Folder);

    public static IEnumerable<SourceFile> All() => Folders.SelectMany(folder => Files.Walk(folder, _ => true))
        .Concat([Files.Read(Readme), Files.Read(Notices), .. AuthorsGuides(), Files.Read(GlobalJson)])
        .Concat([.. RootFiles(), .. Documents(), .. BuildFiles()])
        .DistinctBy(file => file.Path);

    /// <summary>Reads the pages for lab authors, which a new course gets.</summary>
    public static SourceFile[] AuthorsGuides() =>
        [Files.Read("framework/LAB-AUTHORS.md"), Files.Read("framework/LAB-REFERENCE.md"), Files.Read("framework/LAB-SUITES.md")];

    /// <summary>Reads the license, and the settings for Git and editors.</summary>
    public static IEnumerable<SourceFile> RootFiles() => Settings.Select(Files.Read);

    /// <summary>Reads the students' API, and the pages to which messages refer.</summary>
    public static IEnumerable<SourceFile> Documents() =>
    [
        .. Files.Walk(Api, path => IsShown(path, ".cs", ".txt")),
        .. Files.Walk("grader/reference", path => IsShown(path, ".md", ".json")),
        .. Pages.Select(Files.Read),
    ];

    /// <summary>Whether a document is only for instructors, so that a handout leaves it out.</summary>
    public static bool IsForInstructors(string path) =>
        path.Split('/') is ["grader", "reference", var name] && !StudentsReference.Contains(name);

    /// <summary>Reads the files with which labs are built.</summary>
    public static IEnumerable<SourceFile> BuildFiles() => BuildFilesOutsideLabs
        .Concat(Directory.GetFiles(Path.Combine(Installation.Folder, "labs"))
            .Select(path => $"labs/{Path.GetFileName(path)}")
            .Where(IsBuildFile))
        .Select(Files.Read);

    /// <summary>Whether a file in <c>labs/</c> is part of <c>Labs.Sdk</c>.</summary>
    public static bool IsBuildFile(string path) =>
        path.Split('/') is ["labs", var name] && (name == "DebugEntry.cs" || IsShown(path, ".props", ".targets"));

    private static bool IsShown(string path, params string[] extensions) =>
        extensions.Contains(Path.GetExtension(path)) && !Path.GetFileName(path).StartsWith('.');
}
