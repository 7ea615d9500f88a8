using System.Reflection;
using System.Runtime.Loader;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A lab's tests (its <i>suite</i>), loaded into this process, together with the files that they came from.</summary>
/// <remarks>
/// <para>A lab is divided into parts (A, B, ...), and each scenario belongs to one part. An instructor may add <i>hidden</i> scenarios. The
/// students' copy of the suite normally lacks those, and knows only their total points in each part.</para>
/// <para>A grade records the hash of the suite's sources, to detect later whether the tests have changed. So changing which files
/// <see cref="ReadSources"/> includes can make existing grades look as if they came from another suite.</para>
/// </remarks>
/// <param name="Sources">The files that define the suite, with paths relative to the lab's folder.</param>
internal sealed record BuiltSuite(Suite Suite, SuiteFiles Files, IReadOnlyList<SourceFile> Sources)
{
    private static readonly string[] SourceFolders = ["api", "tests"];
    private static readonly Lock LoadLock = new();

    /// <summary>The name of the course release that the suite belongs to; null if it is unknown.</summary>
    public string? CourseRelease { get; init; }

    /// <summary>The hash of all sources, which a grade records.</summary>
    public string SourceHash => field ??= Grader.SourceHash.Of(Sources);

    /// <summary>The hashes that early releases of Labs, which treated line ends differently, may have stored for the same
    /// sources.</summary>
    public IReadOnlyList<string> FormerHashes => field ??= Grader.SourceHash.FormerHashesOf(Sources);

    /// <summary>A hash of the sources without <c>lab.json</c>, so that it stays the same when only the points in that file
    /// change.</summary>
    public string CodeHash => field ??= Grader.SourceHash.Of(Sources.Where(source => source.Path != Lab.FileName));

    /// <summary>The instructor's hidden <i>plans</i>: files with the steps of one randomly generated trial, each of which runs as an
    /// additional scenario.</summary>
    public IReadOnlyList<MyPlan> Plans => [.. Suite.Scenarios.Select(scenario => scenario.Plan).OfType<MyPlan>()];

    /// <summary>Describes how much of the lab a grade of the given scenarios covers.</summary>
    /// <returns>Null if the grade counts as complete, because the scenarios that it leaves out, if any, are worth no points.</returns>
    public GradedScope? CoverageOf(IReadOnlyList<Scenario> graded)
    {
        string[] incompleteParts = [.. Suite.Scenarios.Except(graded).Select(scenario => scenario.Part)];
        // Both sums include the points of the hidden scenarios that this copy of the suite lacks. HiddenPointsBeside counts those of a part
        // only if all of that part's visible scenarios are graded.
        int pointsOfLab = Suite.Scenarios.Sum(scenario => scenario.Points) + Suite.Lab.Parts.Sum(part => part.HiddenPoints);
        int gradedPoints = graded.Sum(scenario => scenario.Points) + Suite.HiddenPointsBeside(graded);
        if (incompleteParts.Length == 0 || gradedPoints == pointsOfLab) return null;
        string[] parts = [.. Suite.Lab.Parts.Select(part => part.Name).Intersect(graded.Select(scenario => scenario.Part))];
        // Parts are named only if each of them was graded in full. An empty list stands for "some scenarios".
        bool hasWholeParts = !parts.Intersect(incompleteParts).Any();
        return new GradedScope { Parts = hasWholeParts ? parts : [], LabMaxScore = pointsOfLab };
    }

    /// <summary>Loads a lab's suite from a build that matches its current sources, building it first if necessary.</summary>
    /// <exception cref="InputException">The suite can't be built, or its build is incompatible with this release of Labs.</exception>
    public static BuiltSuite Load(LabCatalog catalog, string lab)
    {
        var files = new SuiteBuild(catalog, lab).FindOrBuild();
        SuiteCompatibility.Check(catalog, lab, files, () => LoadAssembly(files));
        return new BuiltSuite(Load(files), files, ReadSources(Path.Combine(catalog.LabsFolder, lab)))
        {
            CourseRelease = Submissions.CourseRelease.Of(catalog.Root),
        };
    }

    /// <summary>Loads an already built suite and the assemblies with the lab's interfaces, without checking that the build is current or
    /// compatible.</summary>
    public static Suite Load(SuiteFiles files) => Suite.Load(LoadAssembly(files), files.Lab);

    /// <summary>Loads a suite's description of how to run its service as real processes; null if the lab has no such service.</summary>
    public static Deployment? LoadDeployment(SuiteFiles files) => Deployment.Find(LoadAssembly(files));

    /// <summary>Loads a suite's description of how to run a batch job on input files; null if the lab has no such jobs.</summary>
    public static JobDeployment? LoadJobDeployment(SuiteFiles files) => JobDeployment.Find(LoadAssembly(files));

    private static Assembly LoadAssembly(SuiteFiles files)
    {
        var context = AssemblyLoadContext.Default;
        lock (LoadLock)
        {
            // A contract is an assembly with a lab's interfaces. Two suites may each bring their own build of the same contract, but the
            // default context can load only one, so the first wins.
            var loaded = context.Assemblies.Select(assembly => assembly.GetName().Name).ToHashSet();
            foreach (string contract in files.Contracts.Where(path => !loaded.Contains(Path.GetFileNameWithoutExtension(path))))
                context.LoadFromAssemblyPath(contract);
            return context.LoadFromAssemblyPath(files.Assembly);
        }
    }

    /// <summary>Reads a suite's C# files, hidden plans and <c>lab.json</c>, without building it.</summary>
    /// <param name="lab">The path of the lab's folder.</param>
    public static SourceFile[] ReadSources(string lab)
    {
        string hidden = Path.Combine(lab, Lab.HiddenFolder);
        var sources = SourceFolders
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(lab, folder), "*.cs", SearchOption.AllDirectories))
            .Concat(Directory.Exists(hidden) ? Directory.GetFiles(hidden, $"*{PlanFile.Extension}", SearchOption.AllDirectories) : [])
            .Append(Path.Combine(lab, Lab.FileName))
            .Select(path => (Path: Path.GetRelativePath(lab, path).Replace(Path.DirectorySeparatorChar, '/'), Full: path))
            // Skip build output and dot files. Emacs, for example, marks an unsaved file with a dangling link such as '.#RaftCluster.cs'.
            .Where(source => !source.Path.Split('/').Any(name => name is "bin" or "obj" || name.StartsWith('.')));
        return [.. sources.Select(source => new SourceFile(source.Path, File.ReadAllBytes(source.Full)))];
    }
}

/// <summary>The paths of the files that make up a built suite.</summary>
/// <param name="Lab">The path of <c>lab.json</c>.</param>
/// <param name="Assembly">The path of the suite's assembly.</param>
/// <param name="Contracts">The paths of the assemblies with the lab's interfaces, which the suite shares with submissions.</param>
internal sealed record SuiteFiles(string Lab, string Assembly, IReadOnlyList<string> Contracts)
{
    /// <summary>Lists the paths of the assemblies and their symbols.</summary>
    public IEnumerable<string> Binaries() =>
        Contracts.Prepend(Assembly).SelectMany(path => (string[])[path, Path.ChangeExtension(path, ".pdb")]).Where(File.Exists);

    /// <summary>Lists all files that a process reads to run the suite.</summary>
    public IEnumerable<string> All() => Binaries().Append(Lab);
}
