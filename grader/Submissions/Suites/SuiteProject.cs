using System.Xml.Linq;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Runs MSBuild on the project of a lab's test suite, and turns a failed build into a message that tells the user what to
/// do.</summary>
/// <remarks>
/// <para>The project is in <c>labs/LAB/tests</c>. It refers to the Labs framework and to <i>contracts</i>: the projects in
/// <c>labs/*/api</c>, with the interfaces that a submission implements. The framework comes from NuGet packages in a student's repository
/// (<see cref="CourseKind.Packages"/>), or from its sources in a clone of Labs (<see cref="CourseKind.Clone"/>).</para>
/// <para>This class neither checks whether a build is needed, nor guards against concurrent builds. <see cref="SuiteBuild"/> does
/// both.</para>
/// </remarks>
/// <param name="withHidden">Whether to include the hidden scenarios, which are graded but normally not given to students.</param>
internal sealed class SuiteProject(LabCatalog catalog, string lab, SuiteBuildSetup setup, bool withHidden)
{
    private const int ErrorsMax = 20;

    /// <summary>The folder to which MSBuild writes the suite. It must match the path that <c>labs/Suites.props</c> derives from the
    /// properties in <see cref="BuildArguments"/>.</summary>
    public string OutputFolder => Path.Combine(TestsFolder, "bin", withHidden ? "grading" : "handout", Configuration);

    public string ProjectFile => FileIn(TestsFolder);

    private string TestsFolder => Path.Combine(catalog.LabsFolder, lab, "tests");

    private string Configuration => setup.Kind == CourseKind.Packages ? "Release" : Installation.Configuration;

    /// <summary>Returns the path of the only project file in a folder.</summary>
    /// <remarks>MSBuild is given this file instead of the folder, because it refuses a folder in which a stray file looks like a second
    /// project.</remarks>
    /// <exception cref="InputException">The folder has no project file, or several.</exception>
    public static string FileIn(string folder) => Folders.FilesIn(folder, "*.csproj") is [var only]
        ? only
        : throw new InputException($"{folder} must contain exactly one project file; restore the folder");

    /// <summary>Builds this project and others of the same course in one run of MSBuild, by means of a temporary solution file, and returns
    /// whether the build succeeded.</summary>
    public bool TryBuildWith(IEnumerable<SuiteProject> others)
    {
        SuiteProject[] projects = [this, .. others];
        foreach (var project in projects) Folders.Delete(project.OutputFolder);
        string solution = Path.Combine(setup.BuildsFolder, "suites.slnx");
        var elements = projects.Select(project => new XElement("Project", new XAttribute("Path", project.ProjectFile)));
        OutputFile.Write(solution, new XElement("Solution", elements).Save);
        // The contracts are not listed in the solution, so by default MSBuild wouldn't pass its configuration on to them. The first option
        // changes that. The second skips Directory.Solution.targets, which is meant for the repository's own solution.
        string[] options = ["-p:ShouldUnsetParentConfigurationAndPlatform=false", "-p:ImportDirectorySolutionTargets=false"];
        // Dotnet.Run works in the course's folder. It returns null on success, and otherwise the output.
        string? errors = Dotnet.Run(catalog.Course, [.. BuildArguments(solution), .. options], catalog.Cancel);
        // If the file stayed, editors would offer to open it.
        File.Delete(solution);
        return errors is null;
    }

    /// <summary>Builds the suite, and returns its files in <see cref="OutputFolder"/>.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    public SuiteFiles Build()
    {
        string suite = withHidden ? $"the suite of {lab}" : $"the suite of {lab} without its hidden scenarios";
        catalog.Progress.WriteLine($"Building {suite}, because labs/{lab}/tests or a contract is new or has changed.");
        // MSBuild can report success after a signal has stopped it, so delete the old output: only new files prove a finished build.
        Folders.Delete(OutputFolder);
        // Use a single MSBuild process. The suite has to wait for its contract anyway, so a second process would only add startup time.
        if (Dotnet.Run(catalog.Course, [.. BuildArguments(ProjectFile), "-m:1"], catalog.Cancel) is { } errors)
            ThrowBuildError(suite, errors);
        return FilesIn(OutputFolder)
            ?? throw new InputException($"the build of {ProjectFile} has written no suite to {OutputFolder}; if it was interrupted, run the command again");
    }

    /// <summary>Lists the files of the build in the folder <paramref name="built"/>; returns null if it lacks the suite's
    /// assembly.</summary>
    public SuiteFiles? FilesIn(string built)
    {
        string assembly = Path.Combine(built, Path.GetFileNameWithoutExtension(ProjectFile) + ".dll");
        if (!File.Exists(assembly)) return null;

        // The folder contains the contracts of the suite's lab and of the labs that it builds on. To find them, look there for the contract
        // of every lab in the course.
        var contracts = Directory.EnumerateDirectories(catalog.LabsFolder)
            .SelectMany(other => Folders.FilesIn(Path.Combine(other, "api"), "*.csproj"))
            .Select(api => Path.Combine(built, Path.GetFileNameWithoutExtension(api) + ".dll"))
            .Where(File.Exists)
            .Distinct()
            .Order(StringComparer.Ordinal);
        return new SuiteFiles(Path.Combine(catalog.LabsFolder, lab, Lab.FileName), assembly, [.. contracts]);
    }

    // Throws an InputException if the user can fix the sources, or a GraderException if the machine or the network is at fault.
    private void ThrowBuildError(string suite, string output)
    {
        // Errors in the sources or the project contain this text. Without it, the dotnet host has failed or MSBuild has crashed.
        if (!output.Contains(": error ", StringComparison.Ordinal))
            throw new GraderException($"dotnet can't build the suite of {lab} on this machine; check the installation of the .NET SDK:\n{output}");
        // Whoever has the lab's reference solution is taken to be its author. Anyone else is a student, who should edit only src.
        bool isAuthor = Directory.Exists(Path.Combine(catalog.SolutionsFolder, lab));
        string correction = isAuthor ? "correct these errors" : "correct or undo the changes outside src";
        // The suite without hidden scenarios is built only after the full suite has compiled. So if that second build fails, visible code
        // must be using hidden code.
        string fix = withHidden ? correction : $"move the code that other files use out of {Lab.HiddenFolder}";
        // NU1301 is NuGet's code for a feed that can't be reached.
        throw output.Contains("error NU1301", StringComparison.Ordinal)
            ? new GraderException($"the packages for the suite of {lab} can't be fetched; check the network, and try again:\n{Errors(output)}")
            : new InputException($"{suite} can't be built; {fix}:\n{Errors(output)}");
    }

    private List<string> BuildArguments(string projectOrSolution)
    {
        // ForGrading builds the suite without the submission, which the grader compiles itself.
        List<string> arguments = ["build", projectOrSolution, "-c", Configuration, "-p:ForGrading=true", "-v", "q"];
        if (!withHidden) arguments.Add("-p:WithoutHidden=true");
        // IsFrameworkBuilt=True keeps MSBuild from rebuilding the framework. That is needed if the running grader comes from this very
        // clone, because other commands may be using the framework's assemblies.
        if (setup.Kind == CourseKind.Clone) arguments.Add($"-p:IsFrameworkBuilt={RealPath.AreSame(setup.Root, Installation.Folder)}");
        return arguments;
    }

    // Extracts the errors from MSBuild's output, or returns all of the output if it has none. MSBuild prints each error twice, and appends
    // the project's path in square brackets, so the duplicates and that suffix are removed.
    private static string Errors(string output)
    {
        var errors = output.Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.Contains(": error ", StringComparison.Ordinal))
            .Select(line => (Line: line, Suffix: line.LastIndexOf(" [", StringComparison.Ordinal)))
            .Select(error => error.Suffix > 0 && error.Line.EndsWith(']') ? error.Line[..error.Suffix] : error.Line);
        return string.Join('\n', errors.Distinct().Take(ErrorsMax).DefaultIfEmpty(output));
    }
}
