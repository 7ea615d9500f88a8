namespace Labs.Grader.Authoring;

/// <summary>A list of generated mutants that are known to survive, with the reasons.</summary>
/// <remarks>The file is in the lab's bank. It has the name of a generated mutant on one line, and the reason on the next, indented. Lines
/// that begin with # are comments.</remarks>
/// <param name="FileName">The file's name.</param>
/// <param name="Judgment">What these mutants are, for a message.</param>
internal sealed record SurvivorList(string FileName, string Judgment)
{
    /// <summary>The list of the correct mutants, and the list of the wrong ones that the suite misses.</summary>
    public static readonly IReadOnlyList<SurvivorList> All = [new("equivalent.txt", "equivalent"), new("gaps.txt", "known gaps")];

    /// <summary>Finds the listed mutants; returns none if there is no file.</summary>
    /// <param name="folder">The bank's folder.</param>
    /// <param name="generated">All generated mutants.</param>
    /// <exception cref="InputException">The file is malformed, or lists a mutant that is not generated.</exception>
    public IReadOnlyList<Mutant> Find(string folder, IReadOnlyList<Mutant> generated)
    {
        string path = Path.Combine(folder, FileName);
        var reasons = Read(path);
        if (reasons.Keys.Except(generated.Select(mutant => mutant.Name)).FirstOrDefault() is { } stale)
            throw new InputException($"{path} lists '{stale}', but no such mutant is generated; remove it");
        return [.. generated.Where(mutant => reasons.ContainsKey(mutant.Name))];
    }

    private static Dictionary<string, string> Read(string path)
    {
        var found = new Dictionary<string, string>();
        if (!File.Exists(path)) return found;
        string? name = null;
        int number = 0;
        foreach (string line in File.ReadLines(path))
        {
            number++;
            if (line.Trim().Length == 0 || line[0] == '#') continue;
            if (!char.IsWhiteSpace(line[0]))
            {
                if (name is not null) throw new InputException($"{path}:{number - 1}: '{name}' has no reason; write it on an indented line");
                name = line.TrimEnd();
            }
            else if (name is null || !found.TryAdd(name, line.Trim()))
            {
                throw new InputException($"{path}:{number}: this reason has no name above it; write one name and one reason for each mutant");
            }
            else
            {
                name = null;
            }
        }

        return name is null ? found : throw new InputException($"{path}:{number}: '{name}' has no reason; write it on an indented line");
    }
}
