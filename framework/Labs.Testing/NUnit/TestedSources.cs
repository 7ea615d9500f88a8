using System.Security.Cryptography;
using System.Text;

namespace Labs.Testing;

/// <summary>The versions of the student's code and of the lab with which <c>dotnet test</c> has run.</summary>
/// <param name="SourceHash">The hash of the student's files; empty if the tested code was built from other files.</param>
/// <param name="LabHash">The hash of the suite, its <c>lab.json</c> and the release of Labs.</param>
/// <param name="Models">The lower labs that models have replaced.</param>
internal sealed record TestedSources(string SourceHash, string LabHash, IReadOnlyList<string> Models)
{
    /// <summary>Hashes the files of a repository; returns null if one can't be read.</summary>
    /// <param name="builtAt">The time of the build that is tested, in UTC; null if there is none.</param>
    public static TestedSources? Read(string root, Lab lab, IReadOnlyList<string> models, DateTime? builtAt = null)
    {
        string labs = Path.Combine(root, "labs");
        try
        {
            string[] own = [.. lab.BuildsOn.Except(models).Prepend(lab.Name).SelectMany(name => CodeIn(Path.Combine(labs, name, "src")))];
            string[] suite = [Path.Combine(labs, lab.Name, Lab.FileName), .. CodeIn(Path.Combine(labs, lab.Name, "tests"))];
            bool isSavedAfterBuild = own.Any(file => File.GetLastWriteTimeUtc(file) > builtAt);
            string sourceHash = isSavedAfterBuild ? "" : Hash(own.Select(File.ReadAllText));
            return new TestedSources(sourceHash, Hash(suite.Select(File.ReadAllText).Append(Release.Current)), models);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether two runs have tested the same code with the same scenarios.</summary>
    public bool AreSameAs(TestedSources other) => SourceHash.Length > 0 && SourceHash == other.SourceHash && LabHash == other.LabHash;

    private static IEnumerable<string> CodeIn(string folder) => MyTests.FilesIn(folder, ".cs").Select(file => Path.Combine(folder, file));

    private static string Hash(IEnumerable<string> texts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', texts).ReplaceLineEndings("\n"))));
}
