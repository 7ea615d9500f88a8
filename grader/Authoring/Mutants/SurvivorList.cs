namespace Labs.Grader.Authoring;

/// <summary>A file in which a lab's author lists the generated mutants that the suite is known not to catch, so that later runs skip
/// them.</summary>
/// <remarks>
/// <para>In mutation testing, Labs generates mutants by making small changes to the reference solution, such as removing a statement. A
/// mutant that the suite doesn't catch <i>survives</i>, and the author has to find out why. The list records the answer, so that only new
/// survivors need attention.</para>
/// <para>Each entry has two lines: the mutant's name, and then the reason, indented. The reason is mandatory, but is only for human
/// readers. Blank lines, and lines with # in the first column, are ignored.</para>
/// </remarks>
/// <param name="Judgment">What the listed mutants are, in a word or two for the message that says how many were skipped.</param>
internal sealed record SurvivorList(string FileName, string Judgment)
{
    /// <summary>The two standard lists: mutants that are still correct programs, and real bugs that the suite is known to miss.</summary>
    public static readonly IReadOnlyList<SurvivorList> All = [new("equivalent.txt", "equivalent"), new("gaps.txt", "known gaps")];

    /// <summary>Returns those of the generated mutants that this list names. A missing file counts as an empty list.</summary>
    /// <param name="folder">The folder with the lab's mutants, which contains the file.</param>
    /// <param name="generated">All generated mutants of the lab. With only a subset, valid entries would be refused as stale.</param>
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
