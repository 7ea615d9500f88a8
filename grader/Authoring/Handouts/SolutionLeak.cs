namespace Labs.Grader.Authoring;

/// <summary>Prevents a solution from being handed out, for example after an instructor has tried it in the skeleton's place.</summary>
internal static class SolutionLeak
{
    // A skeleton and its solution always share declarations and a few statements.
    private const int SharedMax = 5;
    private const int LineMin = 30;

    /// <summary>Refuses a handout that contains solutions.</summary>
    /// <param name="solutions">The folder of the solutions, which may be missing.</param>
    /// <exception cref="InputException">A file contains many statements of a solution.</exception>
    public static void Refuse(IEnumerable<SourceFile> files, string solutions)
    {
        if (!Directory.Exists(solutions)) return;
        var secret = Directory.EnumerateFiles(solutions, "*.cs", SearchOption.AllDirectories)
            .Where(path => !Path.GetRelativePath(solutions, path).Split(Path.DirectorySeparatorChar).Any(name => name is "bin" or "obj"))
            .SelectMany(File.ReadLines)
            .Select(line => line.Trim())
            .Where(IsStatement)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var file in files.Where(file => file.Path.EndsWith(".cs", StringComparison.Ordinal)))
        {
            int shared = Lines(file).Where(secret.Contains).Distinct(StringComparer.Ordinal).Count();
            if (shared > SharedMax)
                throw new InputException($"{file.Path} contains {shared} statements of a reference solution; restore the skeleton");
        }
    }

    private static IEnumerable<string> Lines(SourceFile file) => file.Text().Split('\n').Select(line => line.Trim());

    private static bool IsStatement(string line) =>
        line.Length >= LineMin
        && line.EndsWith(';')
        && !line.StartsWith("using ", StringComparison.Ordinal)
        && !line.StartsWith("//", StringComparison.Ordinal)
        && !line.StartsWith("private readonly ", StringComparison.Ordinal);
}
