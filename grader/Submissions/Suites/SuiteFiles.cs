namespace Labs.Grader.Submissions;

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
