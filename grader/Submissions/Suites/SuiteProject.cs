using System.Xml.Linq;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Builds the project of a lab's suite with MSBuild. <see cref="SuiteBuild"/> decides when, and holds the lock.</summary>
/// <param name="withHidden">Whether to build the hidden scenarios, too.</param>
internal sealed class SuiteProject(LabCatalog catalog, string lab, SuiteSupply supply, bool withHidden)
{
    private const int ErrorsMax = 20;

    /// <summary>The folder to which the properties of <see cref="BuildArguments"/> make MSBuild write.</summary>
    public string OutputFolder => Path.Combine(TestsFolder, "bin", withHidden ? "grading" : "handout", Configuration);

    public string ProjectFile => FileIn(TestsFolder);

    private string TestsFolder => Path.Combine(catalog.LabsFolder, lab, "tests");

    private string Configuration => supply.Kind == CourseKind.Packages ? "Release" : Installation.Configuration;

    /// <summary>Returns the project file of a folder. MSBuild refuses the folder itself if litter there looks like a project.</summary>
    /// <exception cref="InputException">The folder has none, or several.</exception>
    public static string FileIn(string folder) => Folders.FilesIn(folder, "*.csproj") is [var only]
        ? only
        : throw new InputException($"{folder} must contain exactly one project file; restore the folder");

    /// <summary>Builds this project and others of the same course in one run of MSBuild; returns whether it has succeeded.</summary>
    public bool TryBuildWith(IEnumerable<SuiteProject> others)
    {
        SuiteProject[] projects = [this, .. others];
        foreach (var project in projects) Folders.Delete(project.OutputFolder);
        string solution = Path.Combine(supply.BuildsFolder, "suites.slnx");
        var elements = projects.Select(project => new XElement("Project", new XAttribute("Path", project.ProjectFile)));
        OutputFile.Write(solution, new XElement("Solution", elements).Save);
        // The contracts are not in this solution, but need its configuration.
        string[] options = ["-p:ShouldUnsetParentConfigurationAndPlatform=false", "-p:ImportDirectorySolutionTargets=false"];
        string? errors = Dotnet.Run(catalog.Course, [.. BuildArguments(solution), .. options], catalog.Cancel);
        // Editors would offer to open it.
        File.Delete(solution);
        return errors is null;
    }

    /// <exception cref="InputException">The suite can't be built.</exception>
    public SuiteFiles Build()
    {
        string suite = withHidden ? $"the suite of {lab}" : $"the suite of {lab} without its hidden scenarios";
        catalog.Progress.WriteLine($"Building {suite}, because labs/{lab}/tests or a contract is new or has changed.");
        // MSBuild can report success after a signal has stopped it, so only new files prove that it has finished.
        Folders.Delete(OutputFolder);
        // A suite waits for its contract, so a second process of MSBuild would only cost its start.
        if (Dotnet.Run(catalog.Course, [.. BuildArguments(ProjectFile), "-m:1"], catalog.Cancel) is { } errors)
            ThrowBuildError(suite, errors);
        return FilesIn(OutputFolder)
            ?? throw new InputException($"the build of {ProjectFile} has written no suite to {OutputFolder}; if it was interrupted, run the command again");
    }

    /// <summary>Lists the build in a folder; returns null if the folder lacks the suite's assembly.</summary>
    public SuiteFiles? FilesIn(string built)
    {
        string assembly = Path.Combine(built, Path.GetFileNameWithoutExtension(ProjectFile) + ".dll");
        if (!File.Exists(assembly)) return null;

        // The folder contains the contracts of the suite's lab and of the labs that it builds on.
        var contracts = Directory.EnumerateDirectories(catalog.LabsFolder)
            .SelectMany(other => Folders.FilesIn(Path.Combine(other, "api"), "*.csproj"))
            .Select(api => Path.Combine(built, Path.GetFileNameWithoutExtension(api) + ".dll"))
            .Where(File.Exists)
            .Distinct()
            .Order(StringComparer.Ordinal);
        return new SuiteFiles(Path.Combine(catalog.LabsFolder, lab, Lab.FileName), assembly, [.. contracts]);
    }

    private void ThrowBuildError(string suite, string output)
    {
        // The SDK's host and a crashed MSBuild print no error of this form.
        if (!output.Contains(": error ", StringComparison.Ordinal))
            throw new GraderException($"dotnet can't build the suite of {lab} on this machine; check the installation of the .NET SDK:\n{output}");
        bool isAuthor = Directory.Exists(Path.Combine(catalog.SolutionsFolder, lab));
        string correction = isAuthor ? "correct these errors" : "correct or undo the changes outside src";
        string fix = withHidden ? correction : $"move the code that other files use out of {Lab.HiddenFolder}";
        // This is NuGet's code for a feed that can't be reached.
        throw output.Contains("error NU1301", StringComparison.Ordinal)
            ? new GraderException($"the packages for the suite of {lab} can't be fetched; check the network, and try again:\n{Errors(output)}")
            : new InputException($"{suite} can't be built; {fix}:\n{Errors(output)}");
    }

    private List<string> BuildArguments(string projectOrSolution)
    {
        List<string> arguments = ["build", projectOrSolution, "-c", Configuration, "-p:ForGrading=true", "-v", "q"];
        if (!withHidden) arguments.Add("-p:WithoutHidden=true");
        // In the grader's own clone, the framework was built with the grader, and must stay as it is while commands use it.
        if (supply.Kind == CourseKind.Clone) arguments.Add($"-p:IsFrameworkBuilt={RealPath.AreSame(supply.Root, Installation.Folder)}");
        return arguments;
    }

    // MSBuild prints each error twice, and its project after it.
    private static string Errors(string output)
    {
        var errors = output.Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.Contains(": error ", StringComparison.Ordinal))
            .Select(line => (Line: line, Project: line.LastIndexOf(" [", StringComparison.Ordinal)))
            .Select(error => error.Project > 0 && error.Line.EndsWith(']') ? error.Line[..error.Project] : error.Line);
        return string.Join('\n', errors.Distinct().Take(ErrorsMax).DefaultIfEmpty(output));
    }
}
