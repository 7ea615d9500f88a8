using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>Decides, without starting MSBuild, whether a lab's built test suite is up to date in a clone of the Labs repository.</summary>
/// <remarks>
/// <para>In a clone, a suite depends on the framework's API as well as on its own sources, and any build of the solution can rewrite it.
/// The grader therefore can't keep track of the builds itself. Instead, <c>labs/Suites.targets</c> ends each build by writing a
/// <i>stamp</i> file that describes the build's inputs. This class compares the stamp with the files on disk, so it must agree with
/// <c>Suites.targets</c> on the format.</para>
/// <para>The first line names the labs that the lab builds on, as in <c>buildsOn=a,b</c>. Every other line holds the hash of an input file,
/// a space, and the file's path relative to the lab's <c>tests</c> folder.</para>
/// </remarks>
/// <param name="clone">The root folder of the clone.</param>
internal sealed class CloneBuild(LabCatalog catalog, string lab, string clone)
{
    public const string Stamp = "build.stamp";

    /// <summary>Whether the build in the folder <paramref name="output"/> has a stamp, and nothing that the build depends on has changed
    /// since.</summary>
    public bool IsCurrent(string output)
    {
        var stamp = new FileInfo(Path.Combine(output, Stamp));
        string[] lines = stamp.Exists ? File.ReadAllLines(stamp.FullName) : [];
        return BuildsOnSameLabs(lines.FirstOrDefault())
            && HasSameInputs(HashesByPath(lines.Skip(1)))
            && HasSameFrameworkSince(stamp.LastWriteTimeUtc);
    }

    /// <summary>Hashes a file in the same way as MSBuild's <c>GetFileHash</c> task, which computes the hashes in the stamp.</summary>
    public static string HashOf(string path) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));

    // Only this setting of lab.json is compared, so that a change of points doesn't cause a rebuild. MSBuild copies the list from lab.json
    // as text, including any trailing comma. firstLine is null if there is no stamp.
    private bool BuildsOnSameLabs(string? firstLine) =>
        firstLine?.TrimEnd(',') == $"buildsOn={string.Join(',', catalog.LabOf(lab).BuildsOn)}";

    private ILookup<string, string> HashesByPath(IEnumerable<string> lines)
    {
        string tests = Path.Combine(catalog.LabsFolder, lab, "tests");
        var hashesAndPaths = lines.Select(line => line.Split(' ', 2));
        return hashesAndPaths.ToLookup(words => Path.GetFullPath(words[^1], tests), words => words[0]);
    }

    // Checks both the files that exist now (FilesOf), to notice an added file, and the files in the stamp, to notice a deleted one. The
    // stamp lists the files of all labs. Only those below the search roots count, which are the folders with this suite's sources and with
    // those of its dependencies.
    private bool HasSameInputs(ILookup<string, string> stampedHashes)
    {
        string[] roots = [.. SuiteInputs.SearchRoots(catalog.LabsFolder, lab).Select(root => root + Path.DirectorySeparatorChar)];
        var stampedSources = stampedHashes.Select(file => file.Key)
            .Where(path => roots.Any(root => path.StartsWith(root, StringComparison.Ordinal)));
        var inputs = stampedSources.Union(SuiteInputs.FilesOf(catalog.LabsFolder, lab)).Concat(MSBuildFiles());
        return inputs.All(path => File.Exists(path) && stampedHashes[path].Contains(HashOf(path)));
    }

    // The build settings that all suites share.
    private IEnumerable<string> MSBuildFiles() => new[] { clone, Path.Combine(clone, "labs") }
        .SelectMany(folder => Folders.FilesIn(folder, "*"))
        .Where(path => Path.GetExtension(path) is ".props" or ".targets");

    // A suite runs against the grader's copy of the framework, so only a change of the framework's API requires a rebuild. The compiler
    // rewrites a project's reference assembly only if the project's members change, so that file's time tells when this last happened.
    private bool HasSameFrameworkSince(DateTime built) => Directory.EnumerateDirectories(Path.Combine(clone, "framework"), "Labs*")
        .All(project => File.GetLastWriteTimeUtc(ReferenceAssemblyOf(project)) <= built);

    // For example, 'framework/Labs.Testing/obj/Release/net10.0/ref/Labs.Testing.dll'.
    private static string ReferenceAssemblyOf(string project)
    {
        string targetFramework = new DirectoryInfo(AppContext.BaseDirectory).Name;
        return Path.Combine(project, "obj", Installation.Configuration, targetFramework, "ref", Path.GetFileName(project) + ".dll");
    }
}
