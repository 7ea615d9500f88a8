using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Writes a solution file, with a folder for each lab, and one for the students' API.</summary>
internal static class SlnFile
{
    private const string FolderKind = "{2150E333-8FDC-42A3-9474-1A3956D46DE8}";
    private const string ProjectKind = "{FAE04EC0-301F-11D3-BF4B-00C04F79EFBC}";

    private static readonly string[] Configurations = ["Debug|Any CPU", "Release|Any CPU"];

    /// <summary>Creates the solution file for all projects, pages of labs and sources of the students' API among some paths.</summary>
    public static SourceFile Of(IReadOnlyList<string> paths)
    {
        string[] projects = [.. paths.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
        string[] api = FilesIn(Kit.Api, ".cs");
        string[] lines =
        [
            "Microsoft Visual Studio Solution File, Format Version 12.00",
            "# Visual Studio Version 18",
            .. projects.Select(LabOf).Distinct().Select(lab => Folder(lab, FilesIn($"labs/{lab}", ".md"))),
            .. api.Length == 0 ? [] : new[] { Folder("Labs API", api) },
            .. projects.Select(path => Entry(ProjectKind, Path.GetFileNameWithoutExtension(path), path)),
            "Global",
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

        string[] FilesIn(string folder, string extension) =>
        [
            .. paths.Where(path => path == $"{folder}/{Path.GetFileNameWithoutExtension(path)}{extension}").Order(StringComparer.Ordinal),
        ];
    }

    private static string Folder(string name, string[] files)
    {
        var items = files.Select(path => path.Replace('/', '\\')).Select(path => $"\t\t{path} = {path}\n");
        return Entry(FolderKind, name, name, $"\tProjectSection(SolutionItems) = preProject\n{string.Concat(items)}\tEndProjectSection\n");
    }

    private static string LabOf(string project) => project.Split('/')[1];

    private static string Entry(string kind, string name, string path, string sections = "") =>
        $"Project(\"{kind}\") = \"{name}\", \"{path.Replace('/', '\\')}\", \"{Id(path)}\"\n{sections}EndProject";

    private static IEnumerable<string> Section(string head, IEnumerable<string> lines) =>
        [$"\tGlobalSection({head}", .. lines.Select(line => $"\t\t{line}"), "\tEndGlobalSection"];

    // An id depends only on the path, so the next handout has the same one.
    private static string Id(string path) =>
        new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(path)).AsSpan(0, 16)).ToString("B").ToUpperInvariant();
}
