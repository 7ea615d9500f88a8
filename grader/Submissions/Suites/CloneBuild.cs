using System.Globalization;

namespace Labs.Grader.Submissions;

/// <summary>The build of a suite in a clone of Labs, where the framework can change, too.</summary>
/// <param name="catalog">The course.</param>
/// <param name="lab">The lab's name.</param>
/// <param name="output">The folder of the build.</param>
internal sealed class CloneBuild(LabCatalog catalog, string lab, string output)
{
    // labs/Suites.targets writes this file at the end of a build. It has the time at which the build began, in ticks, and
    // then the lab's C# files, one on each line.
    private const string Stamp = "build.stamp";

    /// <summary>The clone that contains the course; null if the course has only copies of builds.</summary>
    public string? Clone { get; } =
        Testing.Repository.RootAbove(catalog.Course) is { } root && Directory.Exists(Path.Combine(root, "framework")) ? root : null;

    /// <summary>Whether the build is newer than its sources, the build files, and the members of the framework.</summary>
    public bool IsCurrent()
    {
        var stamp = new FileInfo(Path.Combine(output, Stamp));
        if (Clone is null) return true;
        string[] lines = stamp.Exists ? File.ReadAllLines(stamp.FullName) : [];
        if (!long.TryParse(lines.FirstOrDefault(), CultureInfo.InvariantCulture, out long begin)) return false;

        string[] sources = [.. SuiteInputs.FilesOf(catalog.LabsFolder, lab)];
        var buildFiles = new[] { Clone, Path.Combine(Clone, "labs") }
            .SelectMany(Directory.EnumerateFiles)
            .Where(path => Path.GetExtension(path) is ".props" or ".targets");
        string own = Path.Combine(catalog.LabsFolder, lab) + Path.DirectorySeparatorChar;
        var listed = lines.Skip(1).Select(path => Path.GetFullPath(path, Path.Combine(own, "tests"))).ToHashSet();
        // The framework may have been built after this build began.
        return listed.SetEquals(sources.Where(path => path.StartsWith(own, StringComparison.Ordinal) && Path.GetExtension(path) == ".cs"))
            && sources.Concat(buildFiles).All(path => File.GetLastWriteTimeUtc(path).Ticks <= begin)
            && ReferenceAssemblies(Clone).All(path => File.GetLastWriteTimeUtc(path) <= stamp.LastWriteTimeUtc);
    }

    /// <summary>Runs a build, and returns whether it has reached its end. MSBuild can report success after a signal has stopped
    /// it.</summary>
    public bool Run(Action build)
    {
        var stamp = new FileInfo(Path.Combine(output, Stamp));
        if (stamp.Exists) stamp.Delete();
        build();
        return File.Exists(stamp.FullName);
    }

    // The compiler rewrites a reference assembly only if the members of its project change.
    private static IEnumerable<string> ReferenceAssemblies(string clone) =>
        from project in Directory.EnumerateDirectories(Path.Combine(clone, "framework"), "Labs.*")
        let built = Path.Combine(project, "obj", SuiteBuild.Configuration, new DirectoryInfo(AppContext.BaseDirectory).Name)
        select Path.Combine(built, "ref", Path.GetFileName(project) + ".dll");
}
