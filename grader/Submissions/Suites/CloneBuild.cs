using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>The build of a suite in a clone of Labs, where the framework can change, and any build of the solution writes it.</summary>
/// <param name="clone">The clone that contains the course.</param>
internal sealed class CloneBuild(LabCatalog catalog, string lab, string clone)
{
    /// <summary>The file that <c>labs/Suites.targets</c> writes at the end of a build.</summary>
    /// <remarks>Its first line names the labs that the lab builds on. Each other line has a file's hash, a space and its path.</remarks>
    public const string Stamp = "build.stamp";

    /// <summary>Finds the clone that contains a course; returns null if the course has only copies of builds.</summary>
    public static string? CloneOf(LabCatalog catalog) =>
        Testing.Repository.RootAbove(catalog.Course) is { } root && Directory.Exists(Path.Combine(root, "framework")) ? root : null;

    /// <summary>Whether the build in a folder has the present sources, build files and members of the framework.</summary>
    public bool IsCurrent(string output)
    {
        var stamp = new FileInfo(Path.Combine(output, Stamp));
        string[] lines = stamp.Exists ? File.ReadAllLines(stamp.FullName) : [];
        if (lines.FirstOrDefault()?.TrimEnd(',') != $"buildsOn={string.Join(',', catalog.LabOf(lab).BuildsOn)}") return false;

        string tests = Path.Combine(catalog.LabsFolder, lab, "tests");
        var built = lines.Skip(1).Select(line => line.Split(' ', 2)).ToLookup(line => Path.GetFullPath(line[^1], tests), line => line[0]);
        string[] folders = [.. SuiteInputs.SearchRoots(catalog.LabsFolder, lab).Select(root => root + Path.DirectorySeparatorChar)];
        var sources = built.Select(file => file.Key)
            .Where(path => folders.Any(folder => path.StartsWith(folder, StringComparison.Ordinal)))
            .Union(SuiteInputs.FilesOf(catalog.LabsFolder, lab));
        var buildFiles = new[] { clone, Path.Combine(clone, "labs") }
            .SelectMany(folder => Folders.FilesIn(folder, "*"))
            .Where(path => Path.GetExtension(path) is ".props" or ".targets");
        return sources.Concat(buildFiles).All(path => File.Exists(path) && built[path].Contains(HashOf(path)))
            && ReferenceAssemblies().All(path => File.GetLastWriteTimeUtc(path) <= stamp.LastWriteTimeUtc);
    }

    /// <summary>Hashes a file in the same way as MSBuild.</summary>
    public static string HashOf(string path) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));

    // The compiler rewrites a reference assembly only if the members of its project change.
    private IEnumerable<string> ReferenceAssemblies() =>
        from project in Directory.EnumerateDirectories(Path.Combine(clone, "framework"), "Labs*")
        let built = Path.Combine(project, "obj", SuiteBuild.Configuration, new DirectoryInfo(AppContext.BaseDirectory).Name)
        select Path.Combine(built, "ref", Path.GetFileName(project) + ".dll");
}
