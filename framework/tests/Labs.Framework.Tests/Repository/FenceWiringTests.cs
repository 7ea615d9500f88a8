using System.Diagnostics;
using System.Security;
using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that simulated code is built with the ban list because of its location, regardless of its project file.</summary>
[TestFixture]
internal sealed class FenceWiringTests
{
    private const string Outside = "framework/Labs.Framework/Labs.Framework.csproj";

    private static readonly Lazy<Dictionary<string, Built>> All = new(EvaluateAll);

    // Submissions can use a contract, so it must follow the same rules.
    private static IEnumerable<string> StudentProjects => Projects("^(labs|solutions-private)/[^/]+/(api|src|variants)/");

    private static IEnumerable<string> Suites => Projects("^labs/[^/]+/tests/");

    [TestCaseSource(nameof(StudentProjects))]
    public void A_project_of_student_code_is_inside_the_fence(string project)
    {
        var built = Evaluate(project);

        Assert.That(built.Lists, Has.Some.EndsWith("BannedSymbols.txt"));
        Assert.That(built.Analyzers, Has.Some.EndsWith("Labs.Analyzers.csproj"));
        Assert.That(built.Packages, Has.Member("Microsoft.CodeAnalysis.BannedApiAnalyzers"));
        Assert.That(built.Errors, Has.Member("RS0030"));
    }

    [TestCaseSource(nameof(Suites))]
    public void A_suite_is_built_with_the_ban_list(string project)
    {
        var built = Evaluate(project);

        Assert.That(built.Lists, Has.Some.EndsWith("BannedSymbols.txt"));
        Assert.That(built.Packages, Has.Member("Microsoft.CodeAnalysis.BannedApiAnalyzers"));
        Assert.That(built.Errors, Has.Member("RS0030"));
    }

    [Test]
    public void A_project_of_the_framework_is_outside_the_fence()
    {
        var built = Evaluate(Outside);

        Assert.That(built.Lists, Is.Empty);
        Assert.That(built.Errors, Has.No.Member("RS0030"));
    }

    private static IEnumerable<string> Projects(string pattern) =>
        WorkingTree.Projects.Select(project => project.Path).Where(path => Regex.IsMatch(path, pattern));

    private static Built Evaluate(string project) => All.Value[WorkingTree.FullPath(project)];

    // A single process evaluates all projects, because starting one takes longer than evaluating ten projects.
    private static Dictionary<string, Built> EvaluateAll()
    {
        var folder = Directory.CreateTempSubdirectory("labs-fence-");
        string targets = Path.Combine(folder.FullName, "list.targets"), items = Path.Combine(folder.FullName, "items");
        var projects = StudentProjects.Concat(Suites).Append(Outside).Select(WorkingTree.FullPath);
        File.WriteAllText(targets, $"""
            <Project>
              <Target Name="List">
                <PropertyGroup>
                  <Items>@(AdditionalFiles, ',')|@(ProjectReference, ',')|@(PackageReference, ',')</Items>
                </PropertyGroup>
                <WriteLinesToFile File="{SecurityElement.Escape(items)}" Lines="$(MSBuildProjectFullPath)|$(Items)|$(WarningsAsErrors.Replace(';', ','))" />
              </Target>
            </Project>
            """);
        string all = Path.Combine(folder.FullName, "all.proj");
        File.WriteAllText(all, $"""
            <Project>
              <Target Name="All">
                <MSBuild Projects="{SecurityElement.Escape(string.Join(';', projects))}" Targets="List"
                         Properties="CustomAfterMicrosoftCommonTargets={SecurityElement.Escape(targets)}" />
              </Target>
            </Project>
            """);
        Run("msbuild", all);
        var built = File.ReadLines(items).Select(line => line.Split('|')).ToDictionary(
            fields => fields[0],
            fields => new Built(List(fields[1]), List(fields[2]), List(fields[3]), List(fields[4])));
        folder.Delete(recursive: true);
        return built;

        static string[] List(string field) => field.Split(',', StringSplitOptions.RemoveEmptyEntries);
    }

    private static string Run(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, UseShellExecute = false };
        using var process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.That(process.ExitCode, Is.Zero, output);
        return output;
    }

    private sealed record Built(string[] Lists, string[] Analyzers, string[] Packages, string[] Errors);
}
