using System.Reflection;
using System.Xml.Linq;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds the build of a lab's suite that belongs to its present sources, and builds the suite if there is none.</summary>
/// <remarks>
/// <para>Where a suite comes from depends on the course, and each place has its own test of whether the build is current:</para>
/// <list type="bullet">
/// <item>In a clone of Labs, it is the project's output, if <see cref="CloneBuild"/> finds that nothing has changed.</item>
/// <item>With the packages of Labs, it is the first of these that has the hash of the present sources: the build that came with the
/// handout, the one that came with the installed tool, or a copy of an earlier build.</item>
/// <item>A course with neither has only prebuilt suites. They are used unchecked, and never built.</item>
/// </list>
/// <para>Commands use a copy of what is built here (<see cref="SuiteCopies"/>), which stays as it is while the next build runs.</para>
/// </remarks>
/// <param name="withHidden">Whether to build the hidden scenarios, too.</param>
internal sealed class SuiteBuild(LabCatalog catalog, string lab, bool withHidden = true)
{
    private const int ErrorsMax = 20;

    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);

    /// <summary>The configuration in which the grader was built.</summary>
    public static string Configuration { get; } =
        typeof(SuiteBuild).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Release";

    /// <summary>Whether a loaded assembly can't be replaced, so that using a handout's suite in place would block an update.</summary>
    public bool LocksLoadedFiles { get; init; } = OperatingSystem.IsWindows();

    private string TestsFolder => Path.Combine(catalog.LabsFolder, lab, "tests");

    // Null if the course names no version of the packages.
    private string? PackageVersion => CourseLayout.VersionIn(catalog.Course);

    private bool UsesPackages => Installation.IsPackage || PackageVersion is not null;

    // Null if the course uses packages, or has only prebuilt suites.
    private string? CloneFolder => UsesPackages ? null : CloneBuild.CloneOf(catalog);

    private string BuildsFolder => Path.Combine(CloneFolder ?? catalog.Root, ".labs", "suites");

    private SuiteCopies Copies => new(Path.Combine(BuildsFolder, lab), PackageVersion ?? Release.Current, FilesIn);

    private string SuiteConfiguration => UsesPackages ? "Release" : Configuration;

    // The properties in BuildArguments make MSBuild write to this folder.
    private string OutputFolder => Path.Combine(TestsFolder, "bin", withHidden ? "grading" : "handout", SuiteConfiguration);

    // This reads the files again on each call.
    private string HashSources() => SuiteInputs.HashOf(catalog.LabsFolder, lab, withHidden);

    /// <summary>Builds all outdated suites of some labs in one run of MSBuild, which is faster than a run for each.</summary>
    /// <remarks>It reports no errors of the build. <see cref="Find"/> builds a broken suite again, and names it.</remarks>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public static void BuildTogether(LabCatalog catalog, IEnumerable<string> labs)
    {
        var outdated = labs.Select(lab => new SuiteBuild(catalog, lab)).Where(suite => suite.TryReuse() is null).ToList();
        if (outdated.Count < 2) return;
        var first = outdated[0];
        using var buildLock = first.TakeBuildLock();
        outdated.RemoveAll(suite => suite.TryReuse() is not null);
        if (outdated.Count < 2) return;

        catalog.Progress.WriteLine($"Building the suites of {outdated.Count} labs.");
        var hashes = outdated.ToDictionary(suite => suite, suite => suite.HashSources());
        foreach (var suite in outdated) Folders.Delete(suite.OutputFolder);
        string solution = Path.Combine(first.BuildsFolder, "suites.slnx");
        var projects = outdated.Select(suite => new XElement("Project", new XAttribute("Path", suite.Project())));
        OutputFile.Write(solution, new XElement("Solution", projects).Save);
        // The contracts are not in this solution, but need its configuration.
        string[] options = ["-p:ShouldUnsetParentConfigurationAndPlatform=false", "-p:ImportDirectorySolutionTargets=false"];
        string? errors = Dotnet.Run(catalog.Course, [.. first.BuildArguments(solution), .. options], catalog.Cancel);
        // Editors would offer to open it.
        File.Delete(solution);
        if (errors is not null) return;
        foreach (var (suite, hash) in hashes)
        {
            if (suite.FilesIn(suite.OutputFolder) is { } files) suite.KeepIfCurrent(files, hash);
        }
    }

    /// <summary>Returns the project file of a folder. MSBuild refuses the folder itself if litter there looks like a project.</summary>
    /// <exception cref="InputException">The folder has none, or several.</exception>
    public static string ProjectIn(string folder) => Folders.FilesIn(folder, "*.csproj") is [var only]
        ? only
        : throw new InputException($"{folder} must contain exactly one project file; restore the folder");

    /// <summary>Returns the files of the build.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public SuiteFiles Find()
    {
        if (TryReuse() is { } existing) return existing;

        using var buildLock = TakeBuildLock();
        // Another command may have built the suite while this one waited.
        var files = TryReuse();
        while (files is null)
        {
            string hash = HashSources();
            files = KeepIfCurrent(Build(), hash);
        }

        return files;
    }

    // Only one command builds at a time, because suites share the builds of their contracts.
    private IDisposable TakeBuildLock()
    {
        return FileLock.TryTake(Path.Combine(BuildsFolder, "build.lock"), BuildTimeMax, SayWaiting, catalog.Cancel)
            ?? throw new GraderException($"another command has been building a suite for {BuildTimeMax.TotalMinutes} minutes; end it, and try again");

        void SayWaiting() => catalog.Progress.WriteLine("Waiting for another command, which is building a suite.");
    }

    // Returns null if a source was saved during the build, which must then be repeated.
    private SuiteFiles? KeepIfCurrent(SuiteFiles files, string hashBefore)
    {
        if (HashSources() != hashBefore) return null;
        return UsesPackages ? Copies.KeepBySources(files, hashBefore) : Copies.KeepByAssemblies(files);
    }

    // Returns null if the suite must be built. A build that is reused may be copied first, so this can write files.
    private SuiteFiles? TryReuse()
    {
        if (PackageVersion?.Split('-')[0] is { } release && Release.IsLater(release))
            throw new InputException($"{catalog.Course} needs Labs {release}, but this is {Release.Current}; run its ./lab instead");
        if (UsesPackages) return TryReuseWithPackages();
        return CloneFolder is { } clone ? TryReuseInClone(clone) : Prebuilt();
    }

    private SuiteFiles? TryReuseWithPackages()
    {
        string hash = HashSources();
        if (TryFindHandedOut(catalog.Course, hash) is { } ofHandout)
            return LocksLoadedFiles && !catalog.IsBuiltIn ? Copies.KeepByAssemblies(ofHandout) : ofHandout;
        var ofTool = Installation.IsPackage ? TryFindHandedOut(Installation.Folder, hash) : null;
        return ofTool ?? Copies.FindBySources(hash);
    }

    private SuiteFiles? TryReuseInClone(string clone) =>
        new CloneBuild(catalog, lab, clone).IsCurrent(OutputFolder) && FilesIn(OutputFolder) is { } files
            ? Copies.KeepByAssemblies(files)
            : null;

    private SuiteFiles Prebuilt() =>
        FilesIn(OutputFolder) ?? throw new InputException($"{Project()} has written no suite to {OutputFolder}");

    // Returns the build that came with a course, if it was made from the sources with this hash.
    private SuiteFiles? TryFindHandedOut(string course, string hash)
    {
        string folder = Path.Combine(course, CourseLayout.Suites, lab);
        string stamp = Path.Combine(folder, CourseLayout.SuiteStamp);
        return File.Exists(stamp) && File.ReadAllText(stamp).Trim() == hash ? FilesIn(folder) : null;
    }

    private SuiteFiles Build()
    {
        string suite = withHidden ? $"the suite of {lab}" : $"the suite of {lab} without its hidden scenarios";
        catalog.Progress.WriteLine($"Building {suite}, because labs/{lab}/tests or a contract is new or has changed.");
        // MSBuild can report success after a signal has stopped it, so only new files prove that it has finished.
        Folders.Delete(OutputFolder);
        // A suite waits for its contract, so a second process of MSBuild would only cost its start.
        if (Dotnet.Run(catalog.Course, [.. BuildArguments(Project()), "-m:1"], catalog.Cancel) is { } errors)
            ThrowBuildError(suite, errors);
        return FilesIn(OutputFolder)
            ?? throw new InputException($"the build of {Project()} has written no suite to {OutputFolder}; if it was interrupted, run the command again");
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

    private List<string> BuildArguments(string project)
    {
        List<string> arguments = ["build", project, "-c", SuiteConfiguration, "-p:ForGrading=true", "-v", "q"];
        if (!withHidden) arguments.Add("-p:WithoutHidden=true");
        // In the grader's own clone, the framework was built with the grader, and must stay as it is while commands use it.
        if (CloneFolder is { } clone) arguments.Add($"-p:IsFrameworkBuilt={RealPath.AreSame(clone, Installation.Folder)}");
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

    // Returns null if the folder lacks the suite's assembly.
    private SuiteFiles? FilesIn(string built)
    {
        string assembly = Path.Combine(built, Path.GetFileNameWithoutExtension(Project()) + ".dll");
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

    private string Project() => ProjectIn(TestsFolder);
}
