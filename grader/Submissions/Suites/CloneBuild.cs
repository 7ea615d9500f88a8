using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>Checks whether a suite's build in a clone of Labs is current.</summary>
/// <remarks>In a clone, the framework can change, and any build of the solution writes the suite. So <c>labs/Suites.targets</c> ends each
/// build by writing a stamp. Its first line names the labs that the lab builds on, as in <c>buildsOn=a,b</c>. Each other line has the hash
/// of an input file, a space, and the file's path from the folder <c>tests</c>.</remarks>
/// <param name="clone">The root folder of the clone.</param>
internal sealed class CloneBuild(LabCatalog catalog, string lab, string clone)
{
    public const string Stamp = "build.stamp";

    /// <summary>Whether the build in a folder has a stamp, and nothing that it depends on has changed since.</summary>
    public bool IsCurrent(string output)
    {
        var stamp = new FileInfo(Path.Combine(output, Stamp));
        string[] lines = stamp.Exists ? File.ReadAllLines(stamp.FullName) : [];
        return HasSameLowerLabs(lines.FirstOrDefault())
            && HasSameInputs(HashesByPath(lines.Skip(1)))
            && HasSameFrameworkSince(stamp.LastWriteTimeUtc);
    }

    /// <summary>Hashes a file in the same way as MSBuild.</summary>
    public static string HashOf(string path) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));

    private bool HasSameLowerLabs(string? firstLine) =>
        firstLine?.TrimEnd(',') == $"buildsOn={string.Join(',', catalog.LabOf(lab).BuildsOn)}";

    private ILookup<string, string> HashesByPath(IEnumerable<string> lines)
    {
        string tests = Path.Combine(catalog.LabsFolder, lab, "tests");
        var hashesAndPaths = lines.Select(line => line.Split(' ', 2));
        return hashesAndPaths.ToLookup(words => Path.GetFullPath(words[^1], tests), words => words[0]);
    }

    // The present sources reveal an added file, and the stamped ones a deleted file. The stamp may also list files of unrelated labs.
    private bool HasSameInputs(ILookup<string, string> stampedHashes)
    {
        string[] roots = [.. SuiteInputs.SearchRoots(catalog.LabsFolder, lab).Select(root => root + Path.DirectorySeparatorChar)];
        var stampedSources = stampedHashes.Select(file => file.Key)
            .Where(path => roots.Any(root => path.StartsWith(root, StringComparison.Ordinal)));
        var inputs = stampedSources.Union(SuiteInputs.FilesOf(catalog.LabsFolder, lab)).Concat(MSBuildFiles());
        return inputs.All(path => File.Exists(path) && stampedHashes[path].Contains(HashOf(path)));
    }

    private IEnumerable<string> MSBuildFiles() => new[] { clone, Path.Combine(clone, "labs") }
        .SelectMany(folder => Folders.FilesIn(folder, "*"))
        .Where(path => Path.GetExtension(path) is ".props" or ".targets");

    // The compiler rewrites a reference assembly only if the members of its project change.
    private bool HasSameFrameworkSince(DateTime built) => Directory.EnumerateDirectories(Path.Combine(clone, "framework"), "Labs*")
        .All(project => File.GetLastWriteTimeUtc(ReferenceAssemblyOf(project)) <= built);

    // For example, 'framework/Labs.Testing/obj/Release/net10.0/ref/Labs.Testing.dll'.
    private static string ReferenceAssemblyOf(string project)
    {
        string targetFramework = new DirectoryInfo(AppContext.BaseDirectory).Name;
        return Path.Combine(project, "obj", Installation.Configuration, targetFramework, "ref", Path.GetFileName(project) + ".dll");
    }
}
