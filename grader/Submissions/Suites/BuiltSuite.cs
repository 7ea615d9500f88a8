using System.Reflection;
using System.Runtime.Loader;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A lab's suite, loaded from its build.</summary>
/// <param name="Sources">The suite's sources, with its <c>lab.json</c>.</param>
internal sealed record BuiltSuite(Suite Suite, SuiteFiles Files, IReadOnlyList<SourceFile> Sources)
{
    private static readonly string[] SourceFolders = ["api", "tests"];
    private static readonly Lock Loading = new();

    /// <summary>The name of the course's release; null if it has none.</summary>
    public string? CourseRelease { get; init; }

    public string SourceHash => field ??= Grader.SourceHash.Of(Sources);

    /// <summary>The hashes that earlier releases may have stored for the same sources.</summary>
    public IReadOnlyList<string> FormerHashes => field ??= Grader.SourceHash.Former(Sources);

    /// <summary>A hash of the sources without <c>lab.json</c>, which a change of points leaves the same.</summary>
    public string CodeHash => field ??= Grader.SourceHash.Of(Sources.Where(source => source.Path != Lab.FileName));

    /// <summary>The hidden plans.</summary>
    public IReadOnlyList<MyPlan> Plans => [.. Suite.Scenarios.Select(scenario => scenario.Plan).OfType<MyPlan>()];

    /// <summary>Returns what a grade of some scenarios covers; null if they have all points of the lab.</summary>
    public Coverage? CoverageOf(IReadOnlyList<Scenario> graded)
    {
        string[] leftOut = [.. Suite.Scenarios.Except(graded).Select(scenario => scenario.Part)];
        int pointsOfLab = Suite.Scenarios.Sum(scenario => scenario.Points) + Suite.Lab.Parts.Sum(part => part.HiddenPoints);
        int points = graded.Sum(scenario => scenario.Points) + Suite.HiddenPointsBeside(graded);
        if (leftOut.Length == 0 || points == pointsOfLab) return null;
        string[] parts = [.. Suite.Lab.Parts.Select(part => part.Name).Intersect(graded.Select(scenario => scenario.Part))];
        bool hasWholeParts = !parts.Intersect(leftOut).Any();
        return new Coverage { Parts = hasWholeParts ? parts : [], LabMaxScore = pointsOfLab };
    }

    /// <summary>Loads a lab's suite from the build that belongs to its sources.</summary>
    /// <exception cref="InputException">The suite can't be built, or its build doesn't fit this release.</exception>
    public static BuiltSuite Load(LabCatalog catalog, string lab)
    {
        var files = new SuiteBuild(catalog, lab).Find();
        SuiteFit.Check(catalog, lab, files, () => LoadAssembly(files));
        return new BuiltSuite(Load(files), files, ReadSources(Path.Combine(catalog.LabsFolder, lab)))
        {
            CourseRelease = Submissions.CourseRelease.Of(catalog.Root),
        };
    }

    /// <summary>Loads a suite and its shared contracts.</summary>
    public static Suite Load(SuiteFiles files) => Suite.Load(LoadAssembly(files), files.Lab);

    /// <summary>Loads a suite's description of its service; returns null if the lab has none that can run.</summary>
    public static Deployment? LoadDeployment(SuiteFiles files) => Deployment.Find(LoadAssembly(files));

    /// <summary>Loads a suite's description of its jobs; returns null if the lab has none.</summary>
    public static JobDeployment? LoadJobDeployment(SuiteFiles files) => JobDeployment.Find(LoadAssembly(files));

    private static Assembly LoadAssembly(SuiteFiles files)
    {
        var context = AssemblyLoadContext.Default;
        lock (Loading)
        {
            // Two suites may have separate builds of one contract, and a process can load only one of them.
            var loaded = context.Assemblies.Select(assembly => assembly.GetName().Name).ToHashSet();
            foreach (string contract in files.Contracts.Where(path => !loaded.Contains(Path.GetFileNameWithoutExtension(path))))
                context.LoadFromAssemblyPath(contract);
            return context.LoadFromAssemblyPath(files.Assembly);
        }
    }

    /// <summary>Reads the sources of the suite in a lab's folder, without building it.</summary>
    public static SourceFile[] ReadSources(string lab)
    {
        string hidden = Path.Combine(lab, Lab.HiddenFolder);
        var sources = SourceFolders
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(lab, folder), "*.cs", SearchOption.AllDirectories))
            .Concat(Directory.Exists(hidden) ? Directory.GetFiles(hidden, $"*{PlanFile.Extension}", SearchOption.AllDirectories) : [])
            .Append(Path.Combine(lab, Lab.FileName))
            .Select(path => (Path: Path.GetRelativePath(lab, path).Replace(Path.DirectorySeparatorChar, '/'), Full: path))
            // Emacs marks an unsaved file with a link that leads nowhere, such as '.#RaftCluster.cs'.
            .Where(source => !source.Path.Split('/').Any(name => name is "bin" or "obj" || name.StartsWith('.')));
        return [.. sources.Select(source => new SourceFile(source.Path, File.ReadAllBytes(source.Full)))];
    }
}

/// <summary>The paths of a built suite.</summary>
/// <param name="Lab">The path of <c>lab.json</c>.</param>
/// <param name="Assembly">The path of the suite's assembly.</param>
/// <param name="Contracts">The paths of the assemblies that it shares with submissions.</param>
internal sealed record SuiteFiles(string Lab, string Assembly, IReadOnlyList<string> Contracts)
{
    /// <summary>Lists the paths of the assemblies and their symbols.</summary>
    public IEnumerable<string> Binaries() =>
        Contracts.Prepend(Assembly).SelectMany(path => (string[])[path, Path.ChangeExtension(path, ".pdb")]).Where(File.Exists);

    /// <summary>Lists all files that a process reads to run the suite.</summary>
    public IEnumerable<string> All() => Binaries().Append(Lab);
}
