namespace Labs.Grader.Authoring;

/// <summary>A list of generated mutants that are known to survive, with the reasons.</summary>
/// <remarks>The file is in the lab's bank. It has the name of a generated mutant on one line, and the reason on the next, indented. Lines
/// that begin with # are comments.</remarks>
/// <param name="Judgment">What these mutants are, for a message.</param>
internal sealed record SurvivorList(string FileName, string Judgment)
{
    /// <summary>The list of the correct mutants, and the list of the wrong ones that the suite misses.</summary>
    public static readonly IReadOnlyList<SurvivorList> All = [new("equivalent.txt", "equivalent"), new("gaps.txt", "known gaps")];

    /// <summary>Finds the listed mutants; returns none if there is no file.</summary>
    /// <exception cref="InputException">The file is malformed, or lists a mutant that is not generated.</exception>
    public IReadOnlyList<Mutant> Find(string folder, IReadOnlyList<Mutant> generated)
    {
        string path = Path.Combine(folder, FileName);
        var names = ReadNames(path);
        if (names.Except(generated.Select(mutant => mutant.Name)).FirstOrDefault() is { } stale)
            throw new InputException($"{path} lists '{stale}', but no such mutant is generated; remove it");
        return [.. generated.Where(mutant => names.Contains(mutant.Name))];
    }

    private static List<string> ReadNames(string path)
    {
        List<string> names = [];
        if (!File.Exists(path)) return names;
        var lines = File.ReadLines(path)
            .Select((text, index) => (Text: text.TrimEnd(), Number: index + 1))
            .Where(line => line.Text.Length > 0 && line.Text[0] != '#');
        foreach (var entry in lines.Chunk(2))
        {
            var (name, number) = entry[0];
            if (IsReason(name))
                throw new InputException($"{path}:{number}: this reason has no name above it; write one name and one reason for each mutant");
            if (entry.Length == 1 || !IsReason(entry[1].Text))
                throw new InputException($"{path}:{number}: '{name}' has no reason; write it on an indented line");
            if (names.Contains(name))
                throw new InputException($"{path}:{number}: '{name}' is listed twice; remove one entry");
            names.Add(name);
        }

        return names;
    }

    private static bool IsReason(string line) => char.IsWhiteSpace(line[0]);
}
