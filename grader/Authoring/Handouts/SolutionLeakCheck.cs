namespace Labs.Grader.Authoring;

/// <summary>Stops a reference solution from reaching students, for example because an instructor copied it over the starter code to try it,
/// and forgot to undo that.</summary>
/// <remarks>This is a heuristic: it counts the distinct long statements of each C# file that also occur, as identical lines, anywhere in
/// the solutions.</remarks>
internal static class SolutionLeakCheck
{
    // Starter code and its solution always have a few statements in common, so a file may share this many.
    private const int SharedStatementsMax = 5;

    private const int StatementLengthMin = 30;

    /// <summary>Throws if one of the files looks like a copy of a reference solution.</summary>
    /// <param name="solutions">The folder of the reference solutions. If it doesn't exist, nothing is checked.</param>
    /// <exception cref="InputException">A file contains too many statements of a solution.</exception>
    public static void ThrowIfLeaked(IEnumerable<SourceFile> files, string solutions)
    {
        if (!Directory.Exists(solutions)) return;
        var solutionStatements = Directory.EnumerateFiles(solutions, "*.cs", SearchOption.AllDirectories)
            .Where(path => !Path.GetRelativePath(solutions, path).Split(Path.DirectorySeparatorChar).Any(name => name is "bin" or "obj"))
            .SelectMany(File.ReadLines)
            .Select(line => line.Trim())
            .Where(IsDistinctiveStatement)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var file in files.Where(file => file.Path.EndsWith(".cs", StringComparison.Ordinal)))
        {
            int shared = Lines(file).Where(solutionStatements.Contains).Distinct(StringComparer.Ordinal).Count();
            if (shared > SharedStatementsMax)
                throw new InputException($"{file.Path} contains {shared} statements of a reference solution; restore the skeleton");
        }
    }

    private static IEnumerable<string> Lines(SourceFile file) => file.Text().Split('\n').Select(line => line.Trim());

    // Short lines, using directives, comments and private readonly fields are no evidence of copying, so they don't count.
    private static bool IsDistinctiveStatement(string line) =>
        line.Length >= StatementLengthMin
        && line.EndsWith(';')
        && !line.StartsWith("using ", StringComparison.Ordinal)
        && !line.StartsWith("//", StringComparison.Ordinal)
        && !line.StartsWith("private readonly ", StringComparison.Ordinal);
}
