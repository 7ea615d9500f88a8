using System.Reflection;
using System.Security.Cryptography;
using System.Xml.Linq;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds the build of a lab's suite that belongs to its present sources, and builds the suite if there is none.</summary>
/// <remarks>Commands use a copy of the build in <c>.labs/suites</c>, which stays as it is while the next build runs.</remarks>
/// <param name="catalog">The course.</param>
/// <param name="lab">The lab's name.</param>
/// <param name="withHidden">Whether to build the hidden scenarios, too.</param>
internal sealed class SuiteBuild(LabCatalog catalog, string lab, bool withHidden = true)
{
    private const int HashLength = 16;
    private const int ErrorsMax = 20;

    // A command that is still running may use a build that was replaced.
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(2);
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);

    /// <summary>The configuration in which the grader was built.</summary>
    public static string Configuration { get; } =
        typeof(SuiteBuild).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Release";

    /// <summary>Whether a loaded assembly can't be replaced, so that using a handout's suite in place would block an update.</summary>
    public bool LocksLoadedFiles { get; init; } = OperatingSystem.IsWindows();

    private string Tests => Path.Combine(catalog.LabsFolder, lab, "tests");

    private string? Version => CourseLayout.VersionIn(catalog.Course);

    // Whether the suites are built with the sources of the framework, and not with its packages.
    private bool IsInClone => !Installation.IsPackage && Version is null;

    private string? Clone => IsInClone ? CloneBuild.CloneOf(catalog) : null;

    private string Builds => Path.Combine(Clone ?? catalog.Root, ".labs", "suites");

    private string Output => Path.Combine(Tests, "bin", withHidden ? "grading" : "handout", IsInClone ? Configuration : "Release");

    private string SourcesHash => SuiteInputs.HashOf(catalog.LabsFolder, lab, withHidden);

    /// <summary>Builds all outdated suites of some labs in one run of MSBuild, which is faster than a run for each.</summary>
    /// <remarks>It reports no errors of the build. <see cref="Find"/> builds a broken suite again, and names it.</remarks>
    /// <exception cref="OperationCanceledException">The command was interrupted.</exception>
    public static void BuildTogether(LabCatalog catalog, IEnumerable<string> labs)
    {
        var outdated = labs.Select(lab => new SuiteBuild(catalog, lab)).Where(suite => suite.Existing() is null).ToList();
        if (outdated.Count < 2) return;
        var first = outdated[0];
        using var turn = first.TakeTurn();
        outdated.RemoveAll(suite => suite.Existing() is not null);
        if (outdated.Count < 2) return;

        catalog.Progress.WriteLine($"Building the suites of {outdated.Count} labs.");
        var hashes = outdated.ToDictionary(suite => suite, suite => suite.SourcesHash);
        foreach (var suite in outdated) Folders.Delete(suite.Output);
        string solution = Path.Combine(first.Builds, "suites.slnx");
        var projects = outdated.Select(suite => new XElement("Project", new XAttribute("Path", suite.Project())));
        OutputFile.Write(solution, new XElement("Solution", projects).Save);
        // The contracts are not in this solution, but need its configuration.
        string[] options = ["-p:ShouldUnsetParentConfigurationAndPlatform=false", "-p:ImportDirectorySolutionTargets=false"];
        string? errors = Dotnet.Run(catalog.Course, [.. first.Arguments(solution), .. options], catalog.Cancel);
        // Editors would offer to open it.
        File.Delete(solution);
        if (errors is not null) return;
        foreach (var (suite, hash) in hashes)
        {
            if (suite.FilesIn(suite.Output) is { } files) suite.KeepIfCurrent(files, hash);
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
        if (Existing() is { } existing) return existing;

        using var turn = TakeTurn();
        var files = Existing();
        while (files is null)
        {
            string hash = SourcesHash;
            files = KeepIfCurrent(Build(), hash);
        }

        return files;
    }

    // Suites share the builds of their contracts.
    private IDisposable TakeTurn()
    {
        return FileLock.TryTake(Path.Combine(Builds, "build.lock"), BuildTimeMax, SayWaiting, catalog.Cancel)
            ?? throw new GraderException($"another command has been building a suite for {BuildTimeMax.TotalMinutes} minutes; end it, and try again");

        void SayWaiting() => catalog.Progress.WriteLine("Waiting for another command, which is building a suite.");
    }

    // A source may have been saved during the build.
    private SuiteFiles? KeepIfCurrent(SuiteFiles files, string hashBefore)
    {
        if (SourcesHash != hashBefore) return null;
        return IsInClone ? KeepCopy(files) : Keep(files, CopyOf(hashBefore));
    }

    private SuiteFiles? Existing()
    {
        if (Version?.Split('-')[0] is { } release && Release.IsLater(release))
            throw new InputException($"{catalog.Course} needs Labs {release}, but this is {Release.Current}; run its ./lab instead");
        if (!IsInClone)
        {
            string hash = SourcesHash;
            if (HandedOut(catalog.Course, hash) is { } handed) return LocksLoadedFiles && !catalog.IsBuiltIn ? KeepCopy(handed) : handed;
            return (Installation.IsPackage ? HandedOut(Installation.Folder, hash) : null) ?? FilesIn(CopyOf(hash));
        }

        if (Clone is not { } clone) return FilesIn(Output) ?? throw new InputException($"{Project()} has written no suite to {Output}");
        return new CloneBuild(catalog, lab, clone).IsCurrent(Output) && FilesIn(Output) is { } files ? KeepCopy(files) : null;
    }

    private SuiteFiles? HandedOut(string course, string hash)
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
        Folders.Delete(Output);
        // A suite waits for its contract, so a second process of MSBuild would only cost its start.
        if (Dotnet.Run(catalog.Course, [.. Arguments(Project()), "-m:1"], catalog.Cancel) is { } output)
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

        return FilesIn(Output)
            ?? throw new InputException($"the build of {Project()} has written no suite to {Output}; if it was interrupted, run the command again");
    }

    private List<string> Arguments(string project)
    {
        List<string> arguments = ["build", project, "-c", Path.GetFileName(Output), "-p:ForGrading=true", "-v", "q"];
        if (!withHidden) arguments.Add("-p:WithoutHidden=true");
        if (Clone is { } clone) arguments.Add($"-p:IsFrameworkBuilt={RealPath.AreSame(clone, Installation.Folder)}");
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

    private string CopyOf(string hash) => Path.Combine(Builds, lab, $"{hash[..HashLength]}-{Version ?? Release.Current}");

    // A build may depend on more than the sources, such as the framework of a clone, so this copy is named after the assemblies.
    private SuiteFiles KeepCopy(SuiteFiles files)
    {
        byte[] hashes = [.. files.Contracts.Prepend(files.Assembly).SelectMany(path => SHA256.HashData(File.ReadAllBytes(path)))];
        string folder = CopyOf(Convert.ToHexStringLower(SHA256.HashData(hashes)));
        try
        {
            return FilesIn(folder) ?? Keep(files, folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The repository may be read-only.
            return files;
        }
    }

    // The copy appears at once.
    private SuiteFiles Keep(SuiteFiles files, string folder)
    {
        var builds = Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        var part = builds.CreateSubdirectory(Path.GetRandomFileName());
        foreach (string path in files.Binaries()) File.Copy(path, Path.Combine(part.FullName, Path.GetFileName(path)));
        try
        {
            Folders.Move(part.FullName, folder);
            // The newest of the old builds may have been replaced only now.
            var old = builds.GetDirectories().Where(build => DateTime.UtcNow - build.LastWriteTimeUtc > KeptFor);
            foreach (var build in old.OrderByDescending(build => build.LastWriteTimeUtc).Skip(1)) Folders.Delete(build.FullName);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && Directory.Exists(folder))
        {
            // Another command has copied the same build, or still uses an old one.
        }

        return FilesIn(folder) ?? throw new InputException($"{folder} is damaged; delete it");
    }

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

    private string Project() => ProjectIn(Tests);
}
