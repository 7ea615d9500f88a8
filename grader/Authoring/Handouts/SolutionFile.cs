using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Writes a solution file, with a folder for each lab.</summary>
internal static class SolutionFile
{
    private const string FolderKind = "{2150E333-8FDC-42A3-9474-1A3956D46DE8}";
    private const string ProjectKind = "{FAE04EC0-301F-11D3-BF4B-00C04F79EFBC}";

    private static readonly string[] Configurations = ["Debug|Any CPU", "Release|Any CPU"];

    /// <summary>Creates the solution file for all projects among some paths.</summary>
    public static SourceFile Of(IEnumerable<string> paths)
    {
        string[] projects = [.. paths.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
        string[] lines =
        [
            "Microsoft Visual Studio Solution File, Format Version 12.00",
            "# Visual Studio Version 18",
            .. projects.Select(LabOf).Distinct().Select(lab => Entry(FolderKind, lab, lab)),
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
    }

    private static string LabOf(string project) => project.Split('/')[1];

    private static string Entry(string kind, string name, string path) =>
        $"Project(\"{kind}\") = \"{name}\", \"{path.Replace('/', '\\')}\", \"{Id(path)}\"\nEndProject";

    private static IEnumerable<string> Section(string head, IEnumerable<string> lines) =>
        [$"\tGlobalSection({head}", .. lines.Select(line => $"\t\t{line}"), "\tEndGlobalSection"];

    // An id depends only on the path, so the next handout has the same one.
    private static string Id(string path) =>
        new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(path)).AsSpan(0, 16)).ToString("B").ToUpperInvariant();
}
