using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Generates the Visual Studio solution (<c>Labs.sln</c>) of a course's repository.</summary>
/// <remarks>Each lab gets a solution folder with its projects and Markdown pages, and another folder shows the sources of the API that
/// students program against.</remarks>
internal static class SlnFile
{
    // Visual Studio's fixed project type GUIDs for a solution folder and a C# project.
    private const string FolderGuid = "{2150E333-8FDC-42A3-9474-1A3956D46DE8}";
    private const string CSharpGuid = "{FAE04EC0-301F-11D3-BF4B-00C04F79EFBC}";

    private static readonly string[] Configurations = ["Debug|Any CPU", "Release|Any CPU"];

    /// <summary>Creates the solution from the paths of a repository's files, which are relative to its root. Each project must be below
    /// <c>labs/LAB/</c>.</summary>
    public static SourceFile Create(IReadOnlyList<string> paths)
    {
        string[] projects = [.. paths.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
        string[] api = FilesIn(BundledFiles.ApiFolder, ".cs");
        string[] lines =
        [
            "Microsoft Visual Studio Solution File, Format Version 12.00",
            "# Visual Studio Version 18",
            .. projects.Select(LabOf).Distinct().Select(lab => Folder(lab, FilesIn($"labs/{lab}", ".md"))),
            .. api.Length == 0 ? [] : new[] { Folder("Labs API", api) },
            .. projects.Select(path => Entry(CSharpGuid, Path.GetFileNameWithoutExtension(path), path)),
            "Global",
            // Section writes "GlobalSection(" before each of these strings, which explains their unmatched ")".
            .. Section("SolutionConfigurationPlatforms) = preSolution", Configurations.Select(name => $"{name} = {name}")),
            .. Section(
                "ProjectConfigurationPlatforms) = postSolution",
                from path in projects
                from name in Configurations
                from setting in (string[])["ActiveCfg", "Build.0"]
                select $"{Id(path)}.{name}.{setting} = {name}"),
            .. Section("NestedProjects) = preSolution", projects.Select(path => $"{Id(path)} = {Id(LabOf(path))}")),
            "EndGlobal",
        ];
        return SourceFile.OfText(CourseLayout.Solution, string.Join('\n', lines));

        // Lists the files directly in a folder, and not those in its subfolders.
        string[] FilesIn(string folder, string extension) =>
        [
            .. paths.Where(path => path == $"{folder}/{Path.GetFileNameWithoutExtension(path)}{extension}").Order(StringComparer.Ordinal),
        ];
    }

    private static string Folder(string name, string[] files)
    {
        var items = files.Select(path => path.Replace('/', '\\')).Select(path => $"\t\t{path} = {path}\n");
        return Entry(FolderGuid, name, name, $"\tProjectSection(SolutionItems) = preProject\n{string.Concat(items)}\tEndProjectSection\n");
    }

    private static string LabOf(string project) => project.Split('/')[1];

    private static string Entry(string typeGuid, string name, string path, string sections = "") =>
        $"Project(\"{typeGuid}\") = \"{name}\", \"{path.Replace('/', '\\')}\", \"{Id(path)}\"\n{sections}EndProject";

    private static IEnumerable<string> Section(string head, IEnumerable<string> lines) =>
        [$"\tGlobalSection({head}", .. lines.Select(line => $"\t\t{line}"), "\tEndGlobalSection"];

    // The GUID of a project or a solution folder is a hash of its path or name, so regenerating the solution doesn't change it.
    private static string Id(string path) =>
        new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(path)).AsSpan(0, 16)).ToString("B").ToUpperInvariant();
}
