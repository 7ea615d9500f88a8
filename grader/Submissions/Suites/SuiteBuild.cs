using System.Reflection;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Finds the build of a lab's suite that belongs to its present sources, and builds the suite if there is none.</summary>
/// <param name="catalog">The course.</param>
/// <param name="lab">The lab's name.</param>
internal sealed class SuiteBuild(LabCatalog catalog, string lab)
{
    private const int HashLength = 16;
    private const int ErrorsMax = 20;

    // A command that is still running may use an older build.
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(2);
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);

    /// <summary>The configuration in which the grader was built.</summary>
    public static string Configuration { get; } =
        typeof(SuiteBuild).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? "Release";

    private string Tests => Path.Combine(catalog.LabsFolder, lab, "tests");

    /// <summary>Whether the suites are built with the sources of the framework, as in a clone, and not with its packages.</summary>
    public static bool IsInClone(LabCatalog catalog) => !Installation.IsPackage && CourseLayout.VersionIn(catalog.Course) is null;

    /// <summary>Returns the files of the build.</summary>
    /// <exception cref="InputException">The suite can't be built.</exception>
    public SuiteFiles Find()
    {
        if (IsInClone(catalog)) return InClone();
        string? version = CourseLayout.VersionIn(catalog.Course);
        if (version?.Split('-')[0] is { } release && Release.IsLater(release))
            throw new InputException($"{catalog.Course} needs Labs {release}, but this is {Release.Current}; run its ./lab instead");

        while (true)
        {
            string hash = SuiteInputs.HashOf(catalog.LabsFolder, lab);
            if ((HandedOut(hash) ?? Built(hash, version ?? Release.Current)) is { } files) return files;
        }
    }

    private SuiteFiles InClone()
    {
        var build = new CloneBuild(catalog, lab, Output(Configuration));
        if (!build.IsCurrent())
        {
            // Suites share the builds of their contracts.
            using var turn = FileLock.Take(Path.Combine(build.Clone!, ".labs", "suites", "build.lock"), BuildTimeMax);
            if (!build.IsCurrent() && !build.Run(() => Build(Configuration, $"-p:IsFrameworkBuilt={build.Clone == Installation.Folder}")))
                throw new InputException($"the build of the suite of {lab} was interrupted; run the command again");
        }

        return FilesIn(Output(Configuration)) ?? throw NotWritten(Configuration);
    }

    private SuiteFiles? HandedOut(string hash) => (
        from course in Installation.IsPackage ? [catalog.Course, Installation.Folder] : new[] { catalog.Course }
        let folder = Path.Combine(course, CourseLayout.Suites, lab)
        let stamp = Path.Combine(folder, CourseLayout.SuiteStamp)
        where File.Exists(stamp) && File.ReadAllText(stamp).Trim() == hash
        select FilesIn(folder)).FirstOrDefault(files => files is not null);

    // Returns null if the sources have changed during the build.
    private SuiteFiles? Built(string hash, string version)
    {
        string folder = Path.Combine(catalog.Root, ".labs", "suites", lab, $"{hash[..HashLength]}-{version}");
        if (FilesIn(folder) is { } earlier) return earlier;

        Build("Release");
        if (SuiteInputs.HashOf(catalog.LabsFolder, lab) != hash) return null;
        Keep(FilesIn(Output("Release")) ?? throw NotWritten("Release"), folder);
        return FilesIn(folder) ?? throw new InputException($"{folder} is damaged; delete it");
    }

    private void Build(string configuration, params string[] options)
    {
        catalog.Progress.WriteLine($"Building the suite of {lab}, because labs/{lab}/tests or a contract is new or has changed.");
        string[] arguments = ["build", Project(), "-c", configuration, "-p:ForGrading=true", "-v", "q", .. options];
        if (Dotnet.Run(catalog.Course, arguments) is { } output)
            throw new InputException($"the suite of {lab} can't be built; correct or undo the changes outside src:\n{Errors(output)}");
    }

    private InputException NotWritten(string configuration) => new($"{Project()} has written no suite to {Output(configuration)}");

    // MSBuild prints each error twice, and its project after it.
    private static string Errors(string output)
    {
        var errors = output.Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.Contains(": error ", StringComparison.Ordinal))
            .Select(line => (Line: line, Project: line.LastIndexOf(" [", StringComparison.Ordinal)))
            .Select(error => error.Project > 0 && error.Line.EndsWith(']') ? error.Line[..error.Project] : error.Line);
        return string.Join('\n', errors.Distinct().Take(ErrorsMax).DefaultIfEmpty(output));
    }

    // The copy stays as it is while the next build runs, and appears at once.
    private static void Keep(SuiteFiles files, string folder)
    {
        var builds = Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        var part = builds.CreateSubdirectory(Path.GetRandomFileName());
        foreach (string path in files.Binaries()) File.Copy(path, Path.Combine(part.FullName, Path.GetFileName(path)));
        try
        {
            part.MoveTo(folder);
            foreach (var old in builds.GetDirectories().Where(build => DateTime.UtcNow - build.LastWriteTimeUtc > KeptFor))
                old.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && Directory.Exists(folder))
        {
            // Another command has built the same sources, or still uses an old build.
        }
    }

    private SuiteFiles? FilesIn(string built)
    {
        string assembly = Path.Combine(built, Path.GetFileNameWithoutExtension(Project()) + ".dll");
        if (!File.Exists(assembly)) return null;

        // The folder contains the contracts of the suite's lab and of the labs that it builds on.
        var contracts = Directory.EnumerateDirectories(catalog.LabsFolder)
            .Select(other => Path.Combine(other, "api"))
            .Where(Directory.Exists)
            .SelectMany(api => Directory.EnumerateFiles(api, "*.csproj"))
            .Select(api => Path.Combine(built, Path.GetFileNameWithoutExtension(api) + ".dll"))
            .Where(File.Exists)
            .Distinct()
            .Order(StringComparer.Ordinal);
        return new SuiteFiles(Path.Combine(catalog.LabsFolder, lab, Lab.FileName), assembly, [.. contracts]);
    }

    private string Output(string configuration) => Path.Combine(Tests, "bin", "grading", configuration);

    private string Project() => Directory.Exists(Tests) && Directory.GetFiles(Tests, "*.csproj") is [var only]
        ? only
        : throw new InputException($"{Tests} must contain exactly one project file; restore the folder");
}
