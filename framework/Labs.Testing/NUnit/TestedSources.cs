using System.Security.Cryptography;
using System.Text;

namespace Labs.Testing;

/// <summary>A fingerprint of the code that <c>dotnet test</c> ran. It is saved with the results, to tell later whether they are
/// stale.</summary>
/// <param name="SourceHash">The hash of the student's files, including those of the earlier labs that the run used. If a file was saved
/// after the build, the tested code may differ from the files. The hash is then empty, and matches nothing.</param>
/// <param name="LabHash">The hash of the suite's sources, its <c>lab.json</c> and the release of Labs.</param>
/// <param name="Models">The earlier labs whose solutions were replaced by the suite's fakes (<i>models</i>).</param>
internal sealed record TestedSources(string SourceHash, string LabHash, IReadOnlyList<string> Models)
{
    /// <summary>Hashes the files of a repository; returns null if one can't be read.</summary>
    /// <param name="builtAt">The time of the tested build, in UTC; null to hash the files as they are, regardless of any build.</param>
    public static TestedSources? Read(string root, Lab lab, IReadOnlyList<string> models, DateTime? builtAt = null)
    {
        string labs = Path.Combine(root, "labs");
        try
        {
            string[] studentFiles =
                [.. lab.BuildsOn.Except(models).Prepend(lab.Name).SelectMany(name => CodeIn(Path.Combine(labs, name, "src")))];
            string[] labFiles = [Path.Combine(labs, lab.Name, Lab.FileName), .. CodeIn(Path.Combine(labs, lab.Name, "tests"))];
            bool isSavedAfterBuild = studentFiles.Any(file => File.GetLastWriteTimeUtc(file) > builtAt);
            string sourceHash = isSavedAfterBuild ? "" : Hash(studentFiles.Select(File.ReadAllText));
            return new TestedSources(sourceHash, Hash(labFiles.Select(File.ReadAllText).Append(Release.Current)), models);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether two runs have tested the same code with the same scenarios.</summary>
    public bool AreSameAs(TestedSources other) => SourceHash.Length > 0 && SourceHash == other.SourceHash && LabHash == other.LabHash;

    // FilesIn sorts the paths, so the hash doesn't depend on the file system's order.
    private static IEnumerable<string> CodeIn(string folder) => MyTests.FilesIn(folder, ".cs").Select(file => Path.Combine(folder, file));

    private static string Hash(IEnumerable<string> texts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', texts).ReplaceLineEndings("\n"))));
}
